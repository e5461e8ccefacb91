//! What a comparison has examined. Two builds that agree on runs which prove nothing have not been compared.

use super::{Basis, Counts, Difference, Regress};
use crate::base::error::Error;
use crate::base::verdict::{Check, Doubt};
use crate::execute::policy::Policy;
use crate::execute::tally::Tally;

/// The result of a comparison, apart from the differences between the builds.
#[derive(Default)]
pub struct Compared {
    /// How many cases were compared.
    pub counts: Counts,
    /// This build's random runs of each scenario.
    pub(super) scenarios: Vec<(&'static str, Tally)>,
    /// How many of the other cases have passed or broken a rule in this build.
    pub(super) decided: u64,
    /// Whether so many runs differ that the search could not aim at the change.
    pub is_shifted: bool,
}

impl Compared {
    /// As [`Regress::compare_builds`].
    pub fn of(
        regress: &Regress<'_>,
        progress: &mut dyn FnMut(&str),
        found: &mut dyn FnMut(Difference, Basis) -> Result<(), Error>,
    ) -> Result<Self, Error> {
        regress.compare_all(progress, found)
    }

    /// Whether the runs are evidence.
    pub fn check(&self) -> Check {
        let incomplete = (self.counts.left_out > 0).then_some(Check::Undecided(Doubt::GaveUp));
        let scenarios = self.scenarios.iter().map(|(_, tally)| check(tally));
        Check::all(scenarios.chain(incomplete).chain([Check::held(self.decided)]))
    }

    /// The scenarios whose runs prove nothing.
    pub fn untested(&self) -> impl Iterator<Item = &(&'static str, Tally)> {
        self.scenarios.iter().filter(|(_, tally)| tally.runs > 0 && !check(tally).is_green())
    }
}

/// A violation counts as evidence here, since it is compared with the earlier build.
fn check(tally: &Tally) -> Check {
    Check::all([Policy::Scenario.check_evidence(tally), Check::held(tally.violated)])
}
