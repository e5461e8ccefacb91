//! The run that tells a slow system from a stalled one.

use sim::invariants::{availability, diagnosis, liveness};
use sim::{Action, ActionKind, Case, Feature, Violation, When};

use crate::stored::stalls::is_unmarked_stall;
use crate::systems::Engine;

/// Whether the engine's last run has ended in this violation since it ran out of time.
pub(super) fn is_stall(engine: &Engine, violation: &Violation) -> bool {
    violation.invariant == liveness::NAME || engine.exercised().stalled_rule == Some(violation.rule)
}

/// The case for a run with more time to recover; `None` if waiting cannot clear this violation.
pub(super) fn longer(engine: &Engine, case: &Case, violation: &Violation) -> Option<Case> {
    let (has, rule) = (|feature| engine.system().profile.has(feature), diagnosis::split(violation.rule).0);
    // Random elections have no deadline. But the failover phase would end a partial partition, and with it a real stall.
    let is_outage = violation.invariant == availability::NAME
        && is_unmarked_stall(violation.invariant, rule)
        && (has(Feature::RaftRules) || has(Feature::PaxosRules))
        && !(has(Feature::Timeouts) || has(Feature::PartialPartitions));
    let mut longer = (is_outage || is_stall(engine, violation)).then(|| case.clone())?;
    if is_outage {
        // The failover phase begins within the outage, so the replicas that are away stay away.
        let actions = &mut longer.actions;
        let is_later =
            |it: &Action| matches!((it.what, it.when), (ActionKind::Branch { .. }, When::At(at)) if at > violation.at);
        actions.truncate(actions.iter().position(is_later).unwrap_or(usize::MAX));
        actions.push(Action { when: When::At(violation.at), what: ActionKind::Heal });
        longer.tests_failover = true;
        longer.checks.ignore([format!("{}: {rule}", violation.invariant)]);
    }
    Some(longer)
}
