//! What the totals of a scenario or a fuzz target show, if none of its runs has failed.

use crate::base::verdict::{Check, Doubt};
use crate::campaigns::counts::Counts;
use crate::campaigns::unchecked::Unchecked;
use crate::search::idle::Fates;
use crate::search::summary::Tally;
use crate::search::vacuity;

/// The totals that `run` and `fuzz` both keep.
pub(crate) struct Totals<'a> {
    pub runs: u64,
    pub passed: u64,
    pub is_too_vacuous: bool,
    pub known: &'a Counts,
    pub unchecked: &'a Unchecked,
    pub fates: &'a Fates,
}

impl Totals<'_> {
    pub fn check(&self) -> Check {
        if self.unchecked.fails() {
            Check::Undecided(Doubt::CutOff)
        } else if self.runs == 0 {
            Check::Undecided(Doubt::NotRun)
        } else if self.is_too_vacuous || self.passed > 0 && self.fates.leave_the_file_untested() {
            Check::Undecided(Doubt::Vacuous)
        } else {
            let known = self.known.values().filter(|runs| **runs > 0).map(|_| Check::Excused);
            Check::all(known.chain([Check::held(self.passed)]))
        }
    }
}

/// The result of a scenario's runs. If only some classes of its faults were kept (`is_restricted`), they may lack most marks.
pub fn check_scenario(tally: &Tally, is_restricted: bool) -> Check {
    if tally.violated > 0 || !tally.unstable.is_empty() {
        return Check::Violated;
    }
    let Tally { runs, passed, vacuous, ref known, ref unchecked, ref fates, .. } = *tally;
    let is_too_vacuous = vacuity::is_too_many(vacuous, runs) && (!is_restricted || vacuous == runs);
    Totals { runs, passed, is_too_vacuous, known, unchecked, fates }.check()
}
