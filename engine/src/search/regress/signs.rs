//! Paired comparisons of the two builds: which run of a case got further, and whether one build does so more often than chance.

use sim::invariants::is_absence;
use statrs::distribution::{Binomial, DiscreteCDF};

use crate::process::replay_worker::Judged;

/// The chance that one test calls two builds different that are not. A comparison makes some tens of tests.
const CHANCE_MAX: f64 = 1e-5;
/// Fresh seeds are run in batches, until the result is clear.
pub(super) const BATCH: u64 = 30;
pub(super) const BATCHES_MAX: u64 = 8;

/// The number of cases in which one build does worse than the other, and the number in which it does better.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Signs(pub u64, pub u64);

impl Signs {
    pub(super) fn add(&mut self, worse: bool, better: bool) {
        *self = Signs(self.0 + u64::from(worse), self.1 + u64::from(better));
    }

    /// The same cases, seen from the other build.
    pub(super) fn reversed(self) -> Self {
        Signs(self.1, self.0)
    }

    /// Whether the first number is larger than chance explains: a sign test, which is the exact form of the test of `McNemar`.
    pub(super) fn is_significant(self) -> bool {
        let Signs(worse, better) = self;
        worse > better && Binomial::new(0.5, worse + better).is_ok_and(|coin| coin.sf(worse - 1) < CHANCE_MAX)
    }

    /// Whether more cases could make the difference significant.
    pub(super) fn is_promising(self) -> bool {
        self.0 > 2 * self.1
    }
}

/// The simulated time at which a run took a wrong step. A stall has no such time: it is reported long after it began.
pub(super) fn wrong_at(run: &Judged) -> Option<sim::Time> {
    run.violation.as_ref().filter(|violation| !is_absence(&violation.invariant)).map(|violation| violation.at)
}

/// Whether the first run of a case was still correct when the second one had failed.
pub(super) fn gets_further(one: &Judged, other: &Judged) -> bool {
    other.failed() && (one.is_clean || wrong_at(one).zip(wrong_at(other)).is_some_and(|(one, other)| one > other))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_clear_excess_is_significant() {
        assert!(Signs(17, 0).is_significant() && Signs(60, 15).is_significant());
        assert!(![Signs(0, 0), Signs(16, 0), Signs(60, 40), Signs(0, 17)].iter().any(|signs| signs.is_significant()));
    }
}
