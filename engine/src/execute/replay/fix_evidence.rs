//! Whether a run without a violation has put the stored bug to the test.

use scenarios::remarks::{CRASH_IN, UNHEALTHY};
use sim::observers::outcomes::ActionOutcome;
use sim::protocol::observation::{Fault, SkipReason};
use sim::world::failover::NO_FAILOVER;
use sim::{Action, ActionKind, Case, Mark, Observation, When};

use crate::base::format;
use crate::cases::needs::Needs;
use crate::cases::violation::Violation;
use crate::execute::replay::Replay;
use crate::execute::result::RunResult;
use crate::stored::kmb::Failure;
use crate::stored::kmb::provenance::operations_of;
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
    /// The kinds of faults that the failure needs, if the file says.
    pub needs: Option<Needs>,
    pub needs_failed_call: bool,
    /// Whether it needs each fault of its plan.
    pub is_minimized: bool,
    /// What the stored run made of its steps, if the file says.
    pub operations: &'a [String],
}

/// Whether an action does something to the cluster, and not only to the plan.
pub(crate) fn is_fault(action: &Action) -> bool {
    !matches!(action.what, ActionKind::Branch { .. } | ActionKind::Heal)
}

/// Whether a file's failure needs a call to fail. Such a fault counts as done while it still waits for its call, so only the
/// record of a run shows that it has come.
pub(super) fn needs_failed_call(file: &Failure) -> bool {
    let mut kinds = file.case.actions.iter().map(|it| Needs::of(&it.what)).filter(|it| *it != Needs::NONE);
    let has_no_other = kinds.next() == Some(Needs::FAILED_CALL) && kinds.all(|kind| kind == Needs::FAILED_CALL);
    let is_crash = file.expected.as_ref().is_some_and(|it| it.rule.contains(CRASH_IN));
    file.needs().map_or(is_crash && has_no_other, |needs| needs.has(Needs::FAILED_CALL))
}

impl Demands<'_> {
    /// The evidence of the engine's last run.
    pub(super) fn evidence(&self, engine: &Engine, replay: &Replay) -> Evidence {
        if let Some(why) = &replay.cut_off {
            return Evidence::None(why.clone());
        }
        if let Some(why) = shows_nothing(replay) {
            return Evidence::None(why.into());
        }
        if let Some(why) = self.skipped_check(engine, &replay.case) {
            return Evidence::None(why.into());
        }
        let rule = &self.expected.rule;
        if self.needs_assertion && !engine.properties().iter().any(|met| met.reached && met.property.message == rule) {
            return Evidence::None(format!("no process has reached the assertion `{rule}`"));
        }
        let today = operations_of(engine);
        if let Some((place, then)) =
            self.operations.iter().enumerate().find(|(place, then)| today.get(*place) != Some(then))
        {
            let now = today.get(place).map_or("did not run".into(), |now| format!("is `{now}`"));
            return Evidence::None(format!("operation {} was `{then}`, and {now}", place + 1));
        }
        self.of_faults(engine, &replay.case.actions)
    }

    /// Why the engine's last run has not had the phase or the command in which the stored run has failed.
    fn skipped_check(&self, engine: &Engine, case: &Case) -> Option<&'static str> {
        let Violation { invariant, rule, .. } = self.expected;
        let description = engine.system().description();
        let roster = description.and_then(|it| it.roster());
        // A replica that is cut off for good breaks the same rule without that phase.
        let is_stranded = case.actions.iter().any(|action| action.what.fault() == Fault::Stranding);
        let has_phase = case.tests_failover;
        match roster {
            Some(roster) if has_phase && !roster.has_failover => {
                Some("the stored run had a failover phase, and the cluster file no longer has `survives`")
            }
            // A library's phase ends untested only if vopr finds that its members owe no service.
            Some(_)
                if has_phase
                    && !is_stranded
                    && rule.starts_with(NO_FAILOVER)
                    && engine.exercised().failover.is_none() =>
            {
                Some("the failure is one of the failover phase, and that phase has tested nothing")
            }
            Some(roster) if rule == UNHEALTHY && !roster.has_health_check => {
                Some("the cluster file no longer has `healthy`")
            }
            _ if description.is_some_and(|it| it.is_blind_to(invariant)) => {
                Some("the cluster file no longer has the check that failed")
            }
            _ => None,
        }
    }

    /// Whether the action at this position may have had a part in the violation.
    fn matters(&self, place: usize, action: &Action) -> bool {
        let is_needed =
            |needs: Needs| self.is_minimized || needs.keeps(&action.what) && Needs::of(&action.what) != Needs::NONE;
        let is_kill = |needs: Needs| needs == Needs::RESTART && Needs::of(&action.what).completed().has(needs);
        // A test may inject its fault less often than it could.
        let is_optional = self.ruled_out.contains(&place) || scenarios::is_cued(action);
        is_fault(action) && !is_optional && self.needs.is_none_or(|it| is_needed(it) || is_kill(it))
    }

    /// The positions of the faults that have waited in vain for a site of servers in the engine's last run. A campaign saves
    /// only the faults whose sites its run has come to.
    pub(super) fn missed_sites(&self, engine: &Engine, actions: &[Action]) -> Vec<usize> {
        let is_missed = |place: &usize| {
            let has_come = engine.tally().hits.iter().any(|hit| usize::from(hit.action) == *place);
            !has_come && actions[*place].when.site().is_some() && self.matters(*place, &actions[*place])
        };
        (0..actions.len()).filter(|_| engine.system().is_described()).filter(is_missed).collect()
    }

    fn of_faults(&self, engine: &Engine, actions: &[Action]) -> Evidence {
        let all = actions.iter().zip(engine.outcomes().actions()).enumerate();
        let faults = all.filter(|(place, (action, _))| self.matters(*place, action));
        let (done, missed): (Vec<_>, Vec<_>) =
            faults.map(|(_, fault)| fault).partition(|(_, outcome)| matches!(outcome, ActionOutcome::Done { .. }));
        // Such a hold counts as done at once, and a race needs it.
        let is_gone =
            |what| matches!(what, ActionKind::HoldIn { name, .. } if !engine.exercised().functions.contains(&name));
        if let Some((action, _)) = done.iter().find(|(action, _)| is_gone(action.what) && self.is_minimized) {
            return Evidence::None(format!(
                "the fault \"{}\" has found no such function",
                engine.wording().action(action)
            ));
        }
        let mut evidence = Evidence::Full;
        for (action, outcome) in missed {
            let (at, why) = match (*outcome, action.when) {
                (ActionOutcome::Skipped { at, why, .. }, _) => (at, Some(why)),
                (_, When::At(at)) => (at, None),
                _ => (0, None),
            };
            // A later fault had no part in the violation.
            if at > self.expected.at && !self.is_minimized {
                continue;
            }
            let is_unsupported = why == Some(SkipReason::NotAllowed)
                && done.iter().all(|(other, _)| other.what.fault() != action.what.fault());
            let kind = Needs::of(&action.what);
            let has_kind = |(other, _): &(&Action, _)| Needs::of(&other.what).completed().has(kind);
            let lacks_kind = self.needs.is_some_and(|needs| needs.has(kind)) && !done.iter().any(has_kind);
            if done.is_empty() || is_unsupported || lacks_kind || self.is_minimized {
                let how = why.map_or("never became due".into(), |why| format!("was skipped: {}", format::skipped(why)));
                return Evidence::None(format!("the fault \"{}\" {how}", engine.wording().action(action)));
            }
            evidence = Evidence::Partial;
        }
        if self.needs_failed_call && !engine.recorded().iter().any(|seen| seen.what == Observation::DiskFailed) {
            return Evidence::None("the failure needs a failed disk call, and no call has failed".into());
        }
        evidence
    }
}
