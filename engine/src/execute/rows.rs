//! The rows of a summary. Each run is in exactly one of them.

use std::fmt;

use serde::Serialize;

use crate::base::terminal::{count, grouped};

/// How many runs ended in each way.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct Rows {
    /// They were checked to their end, and broke no rule.
    pub passed: u64,
    pub(super) failed: u64,
    pub(super) known: u64,
    /// Without those that were cut off.
    pub(super) vacuous: u64,
    pub(super) cut_off: u64,
    /// Their process died before it had reported them.
    pub(super) unreported: u64,
}

impl Rows {
    fn others(self) -> [(u64, &'static str); 5] {
        [
            (self.failed, "failed"),
            (self.known, "ended at a known bug"),
            (self.cut_off, "cut off"),
            (self.unreported, "lost with their process"),
            (self.vacuous, "vacuous"),
        ]
    }

    /// The number of all runs.
    pub fn runs(self) -> u64 {
        self.passed + self.others().iter().map(|(runs, _)| runs).sum::<u64>()
    }
}

impl fmt::Display for Rows {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {} passed", count(self.runs() as usize, "run", "runs"), grouped(self.passed))?;
        let mut others = self.others().into_iter().filter(|(runs, _)| *runs > 0);
        others.try_for_each(|(runs, words)| write!(f, ", {} {words}", grouped(runs)))?;
        f.write_str(if self.vacuous > 0 { " (did not reach what their scenario tests)" } else { "" })
    }
}
