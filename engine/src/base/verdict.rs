//! The one place that turns the results of checks into the verdict and the exit code of a command.
//!
//! A pass needs evidence: [`Check::Held`] cannot be built without the number of things that were examined, and a command
//! without any check is undecided.

use std::num::NonZeroU64;

use serde::{Deserialize, Serialize};

use crate::base::error::Error;
use crate::base::{exit, terminal};

/// How a check ended: that of a run, a scenario, a history, a replay, or a whole command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Check {
    /// The system broke a guarantee, crashed, or is not deterministic.
    Violated,
    /// Nothing is wrong with this number of runs or operations.
    Held(NonZeroU64),
    /// The user has accepted the result, for example by listing its cause as known.
    Excused,
    /// The check shows neither.
    Undecided(Doubt),
}

/// Why a check is undecided. Of several doubts, the last in this list is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Doubt {
    /// Nothing was run.
    NotRun,
    /// A few runs examined nothing, which may be chance. Like `NotRun`, this gives way to the evidence of other checks.
    Thin,
    /// The command was stopped before its end.
    Interrupted,
    /// The simulator or the environment differs from that of a failure file.
    Changed,
    /// A search or a comparison ended without an answer.
    GaveUp,
    /// The runs did not test what they are for.
    Vacuous,
    /// Runs could not be checked to their ends.
    CutOff,
}

/// The kinds of commands with a verdict. They differ in their exit codes for an undecided result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Asker {
    /// `run` and `fuzz`.
    Search,
    /// `repro`.
    Replay,
    /// `check` and `regress`.
    Analysis,
}

impl Check {
    /// The result of a check that found nothing wrong with this number of things.
    pub fn held(examined: u64) -> Check {
        NonZeroU64::new(examined).map_or(Check::Undecided(Doubt::Thin), Check::Held)
    }

    /// The result of several checks together.
    pub fn all(checks: impl IntoIterator<Item = Check>) -> Check {
        checks.into_iter().fold(Check::Undecided(Doubt::NotRun), |sum, check| match (sum, check) {
            (Check::Held(some), Check::Held(more)) => Check::Held(some.saturating_add(more.get())),
            _ => std::cmp::max_by_key(sum, check, |check| check.weight()),
        })
    }

    fn weight(self) -> (u8, Option<Doubt>) {
        match self {
            Check::Undecided(doubt @ (Doubt::NotRun | Doubt::Thin)) => (0, Some(doubt)),
            Check::Excused => (1, None),
            Check::Held(_) => (2, None),
            Check::Undecided(doubt) => (3, Some(doubt)),
            Check::Violated => (4, None),
        }
    }

    /// The exit code of a command with this result.
    pub fn exit_code(self, asker: Asker) -> u8 {
        match (self, asker) {
            (Check::Held(_) | Check::Excused, _) => exit::CLEAN,
            (Check::Violated, _) | (Check::Undecided(_), Asker::Search) => exit::VIOLATION,
            (Check::Undecided(Doubt::Changed), Asker::Replay) => exit::CHANGED,
            (Check::Undecided(Doubt::CutOff), Asker::Replay) => exit::CUT_OFF,
            (Check::Undecided(_), _) => exit::UNDECIDED,
        }
    }

    /// Whether a command with this result exits with 0.
    pub fn is_green(self) -> bool {
        self.exit_code(Asker::Search) == exit::CLEAN
    }

    /// The exit code once the results are written. A violation outranks an error in writing; other results do not.
    pub fn conclude(self, asker: Asker, written: impl IntoIterator<Item = Result<(), Error>>) -> Result<u8, Error> {
        terminal::exit_code(self == Check::Violated, written).map(|_| self.exit_code(asker))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_command_passes_without_evidence() {
        for checks in [vec![], vec![Check::held(0)], vec![Check::held(0), Check::Undecided(Doubt::NotRun)]] {
            let check = Check::all(checks);
            assert_eq!([Asker::Search, Asker::Replay, Asker::Analysis].map(|it| check.exit_code(it)), [1, 6, 6]);
        }
    }

    #[test]
    fn evidence_outweighs_a_thin_run_and_no_other_doubt() {
        assert_eq!(Check::all([Check::held(2), Check::held(0), Check::Excused, Check::held(3)]), Check::held(5));
        for doubt in [Doubt::Interrupted, Doubt::Changed, Doubt::GaveUp, Doubt::Vacuous, Doubt::CutOff] {
            let undecided = Check::Undecided(doubt);
            assert_eq!(Check::all([Check::held(9), undecided, Check::Excused]), undecided);
            assert_eq!(Check::all([Check::Violated, undecided]), Check::Violated);
        }
    }
}
