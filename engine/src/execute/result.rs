//! What a single run has shown. The simulator's own verdict knows nothing of cut-off runs or of known bugs.

use sim::observers::cut_off::CutOff;
use sim::{Mark, Verdict};

use crate::cases::cause::Cause;
use crate::stored::known::{Known, KnownBug};
use sim::Outcome;

/// The result of a run that did not end its process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunResult {
    /// It showed all its marks, was checked to its end, and broke no rule.
    Held,
    /// It broke no rule, but it missed these marks, or was cut off, or both.
    Undecided {
        /// The marks that it did not show.
        missing: Vec<Mark>,
        /// Why it was not checked to its end.
        cut_off: Option<CutOff>,
    },
    /// It ended at a cause that this entry excuses.
    Known(Cause, KnownBug),
    /// It ended at a cause that is not known.
    Violated(Cause),
}

impl RunResult {
    /// The result of a run with this outcome.
    pub fn of(outcome: &Outcome, cut_off: Option<&CutOff>, known: &Known) -> Self {
        if let Some(cause) = Cause::of(outcome) {
            return match known.ends(outcome) {
                Some(entry) => RunResult::Known(cause, entry.clone()),
                None => RunResult::Violated(cause),
            };
        }
        match (&outcome.verdict, cut_off.cloned()) {
            (Verdict::Passed, None) => RunResult::Held,
            (Verdict::Vacuous(missing), cut_off) => RunResult::Undecided { missing: missing.clone(), cut_off },
            (_, cut_off) => RunResult::Undecided { missing: Vec::new(), cut_off },
        }
    }

    /// That of the last run of an engine, without known bugs.
    pub fn of_last_run(engine: &crate::systems::Engine, outcome: &Outcome) -> Self {
        RunResult::of(outcome, engine.cut_off(), &Known::default())
    }

    /// The result of a run that has ended at this cause.
    pub fn of_cause(cause: Cause, known: &Known) -> Self {
        match known.find(&cause) {
            Some(entry) => RunResult::Known(cause, entry.clone()),
            None => RunResult::Violated(cause),
        }
    }

    /// The cause at which the run ended, known or not.
    pub fn cause(&self) -> Option<&Cause> {
        match self {
            RunResult::Known(cause, _) | RunResult::Violated(cause) => Some(cause),
            RunResult::Held | RunResult::Undecided { .. } => None,
        }
    }

    /// Why the run was not checked to its end, if a bug may hide behind that reason. One such run fails a search.
    pub fn failing_cut_off(&self) -> Option<&CutOff> {
        let RunResult::Undecided { cut_off, .. } = self else { return None };
        cut_off.as_ref().filter(|cut_off| cut_off.kind.fails())
    }
}
