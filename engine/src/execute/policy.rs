//! Makes a verdict of a tally. Sources of cases differ in how many of their runs may prove nothing.

use scenarios::remarks::{BEFORE_ANY_FAULT, RAN_AGAIN, REMARK};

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
            Policy::Search => {
                are_too_many && vacuous == runs
                    || vacuity::are_too_many_undecided(undecided, runs)
                    || lacks_faults(tally)
            }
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

/// Whether a cluster's test has ended before any fault in all runs, and these are too many for chance.
fn lacks_faults(tally: &Tally) -> bool {
    let runs_with = |remark| tally.properties.get(&format!("reachable \"{REMARK}{remark}\"")).copied().unwrap_or(0);
    runs_with(BEFORE_ANY_FAULT) == tally.runs
        && runs_with(RAN_AGAIN) == 0
        && vacuity::is_too_many(tally.runs, tally.runs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_campaign_whose_test_never_meets_a_fault_proves_nothing() {
        let check = |untouched| {
            let mut tally = Tally::default();
            (tally.runs, tally.passed) = (10, 10);
            tally.properties.insert("reachable \"vopr: the test passed before any fault\"".into(), untouched);
            Policy::Search.check(&tally)
        };
        assert_eq!([check(10), check(9)], [Check::Undecided(Doubt::Vacuous), Check::held(10)]);
    }
}
