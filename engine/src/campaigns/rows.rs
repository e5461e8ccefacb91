//! The rows of a summary. Each run is in exactly one of them.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::terminal::{count, grouped};

/// How many runs ended in each way.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Rows {
    /// They were checked to their end, and broke no rule.
    pub passed: u64,
    /// They broke a rule.
    pub failed: u64,
    /// They ended at a known bug.
    pub known: u64,
    /// Without those that were cut off.
    pub vacuous: u64,
    /// They could not be checked to their end.
    pub cut_off: u64,
    /// Their process died before it had reported them.
    pub unreported: u64,
    /// They passed or were vacuous. The logs of earlier releases do not say which.
    #[serde(skip)]
    pub unsorted: u64,
}

impl Rows {
    fn others(self) -> [(u64, &'static str); 6] {
        [
            (self.failed, "failed"),
            (self.known, "ended at a known bug"),
            (self.cut_off, "not checked to the end"),
            (self.unreported, "lost with their process"),
            (self.unsorted, "without a recorded result"),
            (self.vacuous, "inconclusive"),
        ]
    }

    /// The number of all runs.
    pub fn runs(self) -> u64 {
        self.others().iter().fold(self.passed, |sum, (runs, _)| sum.saturating_add(*runs))
    }

    /// The runs that showed neither a pass nor a bug.
    pub fn inconclusive(self) -> u64 {
        self.vacuous.saturating_add(self.cut_off).saturating_add(self.unreported)
    }

    /// Adds other runs. A log may have any numbers.
    pub fn merge(&mut self, other: Rows) {
        let Rows { passed, failed, known, vacuous, cut_off, unreported, unsorted } = self;
        for (sum, more) in [
            (passed, other.passed),
            (failed, other.failed),
            (known, other.known),
            (vacuous, other.vacuous),
            (cut_off, other.cut_off),
            (unreported, other.unreported),
            (unsorted, other.unsorted),
        ] {
            *sum = sum.saturating_add(more);
        }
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
