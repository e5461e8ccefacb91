//! Whether a run without a violation has put the stored bug to the test.

use sim::observers::outcomes::ActionOutcome;
use sim::protocol::observation::SkipReason;
use sim::{Action, ActionKind, Mark, When};

use crate::base::format;
use crate::cases::violation::Violation;
use crate::execute::replay::Replay;
use crate::execute::result::RunResult;
use crate::systems::Engine;

/// What a run shows about a stored violation that it does not have.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Evidence {
    /// The faults happened, and the run was checked.
    Full,
    /// Some faults were skipped. The stored run may have skipped them, too.
    Partial,
    /// Nothing, for this reason.
    None(String),
}

/// Why a run without a violation shows nothing at all. A minimized plan is too short for the other marks of its scenario.
pub(super) fn shows_nothing(replay: &Replay) -> Option<&'static str> {
    let RunResult::Undecided { missing, .. } = &replay.result else { return None };
    if missing.contains(&Mark::OrderDecided) {
        return Some("a check has decided nothing");
    }
    let has_requests = replay.case.config.workload.requests > 0;
    (has_requests && missing.contains(&Mark::Committed(1))).then_some("no request has succeeded")
}

/// What a run has to do to count.
pub(super) struct Demands<'a> {
    pub expected: &'a Violation,
    /// The positions of the actions that the stored run has certainly skipped.
    pub ruled_out: Vec<usize>,
    /// Whether the run has to reach the assertion that was broken.
    pub needs_assertion: bool,
}

impl Demands<'_> {
    /// The evidence of the engine's last run.
    pub fn evidence(&self, engine: &Engine, replay: &Replay) -> Evidence {
        if let Some(why) = &replay.cut_off {
            return Evidence::None(why.clone());
        }
        if let Some(why) = shows_nothing(replay) {
            return Evidence::None(why.into());
        }
        let rule = &self.expected.rule;
        if self.needs_assertion && !engine.properties().iter().any(|met| met.reached && met.property.message == rule) {
            return Evidence::None(format!("no process has reached the assertion `{rule}`"));
        }
        self.of_faults(engine, &replay.case.actions)
    }

    fn of_faults(&self, engine: &Engine, actions: &[Action]) -> Evidence {
        let all = actions.iter().zip(engine.outcomes().actions()).enumerate();
        let faults = all.filter(|(place, (action, _))| {
            !self.ruled_out.contains(place) && !matches!(action.what, ActionKind::Branch { .. } | ActionKind::Heal)
        });
        let (done, missed): (Vec<_>, Vec<_>) =
            faults.map(|(_, fault)| fault).partition(|(_, outcome)| matches!(outcome, ActionOutcome::Done { .. }));
        let mut evidence = Evidence::Full;
        for (action, outcome) in missed {
            let (at, why) = match (*outcome, action.when) {
                (ActionOutcome::Skipped { at, why, .. }, _) => (at, Some(why)),
                (_, When::At(at)) => (at, None),
                _ => (0, None),
            };
            // A later fault had no part in the violation.
            if at > self.expected.at {
                continue;
            }
            let is_unsupported = why == Some(SkipReason::NotAllowed)
                && done.iter().all(|(other, _)| other.what.fault() != action.what.fault());
            if done.is_empty() || is_unsupported {
                let how = why.map_or("never became due".into(), |why| format!("was skipped: {}", format::skipped(why)));
                return Evidence::None(format!("the fault \"{}\" {how}", engine.wording().action(action)));
            }
            evidence = Evidence::Partial;
        }
        evidence
    }
}
