//! Bounds the work of a check. It is counted in steps, so that a verdict is the same on every machine.

use super::Verdict;

/// A search has reached a limit. That says nothing about the history, so its only verdict is undecided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct GaveUp;

impl GaveUp {
    /// `sought` is what the search was for, such as "a sequential order".
    #[allow(clippy::unused_self, reason = "only a search that gave up has this verdict")]
    pub(crate) fn verdict(self, sought: &str) -> Verdict {
        Verdict::Undecided(format!("the search for {sought} gave up"))
    }
}

/// The steps that are left. All searches for a verdict share one budget, and all searches for its witness another.
#[derive(Debug)]
pub(crate) struct Budget(u64);

impl Budget {
    pub(crate) fn of(steps: u64) -> Self {
        Budget(steps)
    }

    pub(crate) fn left(&self) -> u64 {
        self.0
    }

    /// Adds the steps that a part of a history brings along, so that a hard part cannot starve the easy ones.
    pub(crate) fn grant(&mut self, steps: u64) {
        self.0 += steps;
    }

    /// Counts steps that were already taken.
    pub(crate) fn charge(&mut self, steps: u64) {
        self.0 = self.0.saturating_sub(steps);
    }

    pub(crate) fn spend(&mut self, steps: usize) -> Result<(), GaveUp> {
        self.charge(steps as u64);
        if self.0 == 0 { Err(GaveUp) } else { Ok(()) }
    }

    /// Lets `work` take at most `most` of the steps.
    pub(crate) fn share<T>(&mut self, most: u64, work: impl FnOnce(&mut Budget) -> T) -> T {
        let mut part = Budget(most.min(self.0));
        self.0 -= part.0;
        let result = work(&mut part);
        self.0 += part.0;
        result
    }
}
