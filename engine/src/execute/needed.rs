//! Finds out which [kinds of faults](Needs) a failure of servers needs, by running its case without one kind after another.

use std::collections::{BTreeMap, BTreeSet};

use scenarios::is_cued;
use scenarios::remarks::CRASH_IN;
use sim::observers::outcomes::ActionOutcome;
use sim::{Action, ActionKind, Case};

use crate::cases::cause::Cause;
use crate::cases::needs::Needs;
use crate::cases::seeds;
use crate::systems::{Engine, SystemEntry};

/// A failure that needs more than a familiar bug is another bug only if so many seeds pass with just the familiar bug's faults.
const SEEDS: u64 = 6;
/// A search may spend so many runs on failures that a familiar bug may explain, and one more for every `SHARE` of its own.
const ALLOWANCE: u64 = 48;
const SHARE: u64 = 4;

/// Whether the cause that a run has shown is incomplete without its faults.
pub(crate) fn applies(system: &SystemEntry, cause: &Cause) -> bool {
    system.is_described() && cause.step.is_none() && !cause.rule.contains(CRASH_IN)
}

/// The kinds of faults that a case has.
pub(crate) fn kinds_in(system: &SystemEntry, case: &Case) -> Needs {
    let network = &case.config.network;
    // The failover phase cuts nodes off.
    let steady =
        if case.tests_failover || network.loss > 0 || network.duplication > 0 { Needs::NETWORK } else { Needs::NONE };
    let all = case.actions.iter().map(|action| Needs::of(&action.what)).fold(steady, Needs::with).completed();
    if system.description().is_some_and(|it| it.layout().only_kills.is_some()) {
        all.without(Needs::POWER)
    } else {
        all
    }
}

/// The case of the engine's last run, without the faults that never came.
pub(crate) fn as_run(case: &Case, engine: &Engine) -> Case {
    let fates = case.actions.iter().zip(engine.outcomes().actions());
    let done = fates.filter(|(it, fate)| {
        Needs::of(&it.what) == Needs::NONE || is_cued(it) || matches!(fate, ActionOutcome::Done { .. })
    });
    Case { actions: done.map(|(action, _)| *action).collect(), ..case.clone() }
}

/// The case without the faults of other kinds.
pub(crate) fn reduced(case: &Case, kinds: Needs) -> Case {
    let mut case = case.clone();
    case.actions.retain(|action| kinds.keeps(&action.what) || is_cued(action));
    if !kinds.has(Needs::NETWORK) {
        (case.config.network.loss, case.config.network.duplication) = (0, 0);
        case.tests_failover = false;
    }
    case
}

/// The same with kills for the faults of the kinds `replaced`, which may matter only as a reason for a restart.
pub(crate) fn with_kills(case: &Case, kinds: Needs, replaced: &[Needs]) -> Case {
    let as_kill = |action: &Action| match (Needs::of(&action.what), action.what.target()) {
        _ if is_cued(action) => *action,
        (kind, Some(target)) if replaced.contains(&kind) && !kinds.has(kind) => {
            Action { what: ActionKind::Restart { target }, ..*action }
        }
        _ => *action,
    };
    reduced(&Case { actions: case.actions.iter().map(as_kill).collect(), ..case.clone() }, kinds)
}

/// The ways to run a case with only these kinds.
fn variants(case: &Case, kinds: Needs) -> Vec<Case> {
    let mut all = vec![reduced(case, kinds), with_kills(case, kinds, &[Needs::SHUTDOWN, Needs::FAILED_CALL])];
    all.dedup();
    for case in &mut all {
        let has_crash = case.actions.iter().any(|action| Needs::of(&action.what) == Needs::POWER);
        case.servers.only_kills |= has_crash && !kinds.has(Needs::POWER);
    }
    all
}

/// What the failure of a case needs. `fails` runs a case, and says whether it shows that failure. `familiar` has the needs of
/// the bugs that are known to show it.
pub(crate) fn find(
    system: &SystemEntry,
    case: &Case,
    familiar: &[Needs],
    mut fails: impl FnMut(&Case) -> bool,
) -> Needs {
    let mut results = vec![(case.clone(), true)];
    let mut fails = |case: &Case| {
        let result = results.iter().find(|(tried, _)| tried == case).map_or_else(|| fails(case), |(_, result)| *result);
        results.push((case.clone(), result));
        result
    };
    let (mut smallest, mut needs) = (case.clone(), kinds_in(system, case));
    // Guesses come first, since a right one saves a run for each other kind. A plan may provoke both a familiar bug and a new
    // one, so it is tried without the faults of the familiar ones before it is tried with only those.
    let unfamiliar = familiar.iter().copied().fold(needs, Needs::avoiding);
    let guesses =
        [Needs::NONE, unfamiliar].into_iter().chain(familiar.iter().copied()).map(|guess| (Some(guess), Needs::NONE));
    for (guess, left_out) in guesses.chain(Needs::KINDS.map(|(kind, _)| (None, kind))) {
        let fewer = guess.unwrap_or(needs.without(left_out));
        if fewer != needs
            && needs.has(fewer)
            && let Some(failing) = variants(&smallest, fewer).into_iter().find(&mut fails)
        {
            (smallest, needs) = (failing, fewer);
        }
    }
    let is_enough = |fewer: &&Needs| {
        let mut cases = (0..SEEDS).zip(variants(&smallest, **fewer).into_iter().cycle());
        needs.has(**fewer)
            && cases.any(|(number, it)| fails(&Case { seed: seeds::mix(it.seed, "needs", number), ..it }))
    };
    let explaining = familiar.iter().filter(|it| it.explains(needs)).max();
    explaining.or_else(|| familiar.iter().find(is_enough)).copied().unwrap_or(needs)
}

/// What a search remembers of its failures, so that a frequent bug does not use up its time.
#[derive(Default)]
pub(crate) struct Examined {
    /// By the cause that a single run shows.
    pub needs: BTreeMap<Cause, BTreeSet<Needs>>,
    /// How many failures had no other faults than those of a familiar bug.
    plain: BTreeMap<Cause, u64>,
    /// The runs that it took to find these.
    pub runs: u64,
    /// The events that may still go into the present stall; `None` if there is no limit.
    pub events_for_stalls: Option<u64>,
}

impl Examined {
    pub(crate) fn spend_on_stall(&mut self, events: u64) {
        self.events_for_stalls = self.events_for_stalls.map(|left| left.saturating_sub(events));
    }

    /// Counts a failure whose run had only the faults of a familiar bug. Returns whether it is worth examining.
    pub(crate) fn add_plain(&mut self, cause: Cause) -> bool {
        let count = self.plain.entry(cause).or_default();
        *count += 1;
        count.is_power_of_two()
    }

    /// Whether a search can afford to examine a familiar failure, after so many runs of its own.
    pub(crate) fn has_room(&self, runs: u64) -> bool {
        self.runs < ALLOWANCE + runs / SHARE
    }
}

/// The same for the random run with this number. The answer must not depend on which worker has made the other runs.
pub(crate) fn is_sampled(number: u64) -> bool {
    number < 8 || number.is_multiple_of(16)
}
