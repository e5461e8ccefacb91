//! Makes a verdict of a tally. Sources of cases differ in how many of their runs may prove nothing.

use crate::base::verdict::{Check, Doubt};
use crate::execute::tally::Tally;
use crate::execute::vacuity;

/// How many runs may prove nothing.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Policy {
    /// The random runs of a scenario: nearly all have to reach its situation.
    Scenario,
    /// The same with only some classes of its faults, so most runs may lack its marks.
    SomeFaults,
    /// A fuzzer's plans need not reach the situation of their scenario, as long as some do.
    Search,
}

impl Policy {
    /// The verdict on these runs.
    pub fn check(self, tally: &Tally) -> Check {
        if tally.violated > 0 || !tally.unstable.is_empty() { Check::Violated } else { self.check_evidence(tally) }
    }

    /// The same apart from their violations.
    pub(crate) fn check_evidence(self, tally: &Tally) -> Check {
        let Tally { runs, passed, vacuous, undecided, .. } = *tally;
        let are_too_many = vacuity::is_too_many(vacuous, runs);
        let is_vacuous = match self {
            Policy::Scenario => are_too_many,
            Policy::SomeFaults => are_too_many && vacuous == runs,
            Policy::Search => are_too_many && vacuous == runs || vacuity::are_too_many_undecided(undecided, runs),
        };
        if tally.unchecked.fails() {
            Check::Undecided(Doubt::CutOff)
        } else if runs == 0 {
            Check::Undecided(Doubt::NotRun)
        } else if is_vacuous || passed > 0 && tally.fates.leave_the_file_untested() {
            Check::Undecided(Doubt::Vacuous)
        } else {
            let known = tally.known.values().filter(|runs| **runs > 0).map(|_| Check::Excused);
            Check::all(known.chain([Check::held(passed)]))
        }
    }
}
