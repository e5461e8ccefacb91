//! The order in which smaller cases are tried, whatever the test that they have to fail.
//!
//! Source of `Strategy::Delta`: Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input" (2002). This
//! is ddmin with complements only: a part alone hardly ever fails here, and a complement that does not fail is soon
//! halved.

use sim::Case;

use super::reductions;

/// The order in which actions are removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
pub enum Strategy {
    /// Remove halves, quarters, eighths ... of the list; restart with halves after each removal that succeeds
    Delta,
    /// Remove parts of the same sizes; try each size only once, from the end of the list
    Binary,
    /// Remove single actions, from the end of the list
    Linear,
}

/// What a smaller case has to fail.
pub(crate) trait Test {
    /// The index of the first candidate that fails.
    fn first_failing(&mut self, candidates: &[Case]) -> Option<usize>;
    /// Whether no more candidates are to be tried.
    fn is_over(&self) -> bool;
    /// Is told the smallest case so far, after each batch of candidates.
    fn note(&mut self, _best: &Case) {}
}

/// A case that gets smaller.
pub(crate) struct Shrink<T> {
    /// The smallest case so far.
    pub best: Case,
    /// The number of candidates that were kept.
    pub kept: u64,
    pub test: T,
    strategy: Strategy,
}

impl<T: Test> Shrink<T> {
    pub(crate) fn new(best: Case, strategy: Strategy, test: T) -> Self {
        Shrink { best, kept: 0, test, strategy }
    }

    /// Keeps the first candidate that still fails. Returns whether there is one.
    pub(crate) fn keep(&mut self, mut candidates: Vec<Case>) -> bool {
        let cued = |case: &Case| case.actions.iter().copied().filter(scenarios::is_cued).collect::<Vec<_>>();
        let (wanted, heal_at) = (cued(&self.best), self.best.config.heal_at);
        candidates.retain(|case| wanted.is_empty() || cued(case) == wanted && case.config.heal_at == heal_at);
        let found = self.test.first_failing(&candidates);
        if let Some(found) = found {
            self.best = candidates.into_iter().nth(found).unwrap_or_else(|| self.best.clone());
            self.kept += 1;
        }
        self.test.note(&self.best);
        found.is_some()
    }

    fn without(&self, from: usize, to: usize) -> Case {
        let mut case = self.best.clone();
        case.actions.drain(from..to);
        case
    }

    pub(crate) fn fewer_actions(&mut self) {
        match self.strategy {
            Strategy::Delta => self.delta(),
            Strategy::Binary => {
                let mut size = self.best.actions.len().div_ceil(2);
                while size > 0 {
                    self.sweep(size);
                    size /= 2;
                }
            }
            Strategy::Linear => self.sweep(1),
        }
    }

    fn delta(&mut self) {
        let mut parts = 1;
        while !self.best.actions.is_empty() && !self.test.is_over() {
            let count = self.best.actions.len();
            parts = parts.min(count);
            let bounds = |part: usize| (part * count / parts, (part + 1) * count / parts);
            let candidates = (0..parts).map(|part| self.without(bounds(part).0, bounds(part).1)).collect();
            if self.keep(candidates) {
                parts = (parts - 1).max(2);
            } else if parts == count {
                break;
            } else {
                parts *= 2;
            }
        }
    }

    /// Removes sequences of `size` actions where possible, starting at the end of the list.
    fn sweep(&mut self, size: usize) {
        let mut end = self.best.actions.len();
        while end > 0 && !self.test.is_over() {
            let from = end.saturating_sub(size);
            let candidate = self.without(from, end);
            self.keep(vec![candidate]);
            end = from;
        }
    }

    pub(crate) fn simpler_actions(&mut self) {
        let mut index = 0;
        while index < self.best.actions.len() && !self.test.is_over() {
            let simpler = reductions::simpler(&self.best.actions[index]);
            let with = |action| {
                let mut case = self.best.clone();
                case.actions[index] = action;
                case
            };
            let candidates = simpler.into_iter().map(with).collect();
            if !self.keep(candidates) {
                index += 1;
            }
        }
    }

    pub(crate) fn smaller_configuration(&mut self) {
        while !self.test.is_over() {
            let candidates = reductions::smaller(&self.best);
            if !self.keep(candidates) {
                break;
            }
        }
    }
}
