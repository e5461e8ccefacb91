//! Faults of servers that outlast timeouts and leases, or that last for good.

use std::collections::{BTreeMap, BTreeSet};

use scenarios::roster::{admits, nodes_of, roster_of};
use scenarios::{Choice, Draw, FAILOVER, Scenario};
use sim::observers::timing::Timing;
use sim::plan::detail::TIME_UNIT;
use sim::{Action, ActionKind, Plan, ReplicaId, Target, Time};

use super::at;
use super::pairs::menu::long;

/// Lengths in seconds that are tried whatever the timers are, since a lease need not be a timer.
const USUAL: [u32; 4] = [15, 60, 180, 3_600];
/// The percentage of plans that have their fault twice. The first one may use up a spare, or leave a timer behind.
const DOUBLE: u64 = 25;

/// What a campaign has learned about time, and what it has tried.
#[derive(Default)]
pub(super) struct LongFaults {
    /// The seconds of the timers that the servers have set.
    timers: BTreeSet<u32>,
    /// How often each kind of fault was tried with each length.
    tries: BTreeMap<(usize, u32), u32>,
    /// The seconds and the events of the longest fault so far.
    longest: (u32, u64),
}

impl LongFaults {
    pub(super) fn saw(&mut self, plan: &Plan, events: u64, timing: &Timing) {
        self.timers.extend(&timing.timers);
        let seconds = |it: &Action| if let ActionKind::Linger { seconds } = it.what { Some(seconds) } else { None };
        if let Some(seconds) = plan.actions.iter().filter_map(seconds).reduce(u32::saturating_add) {
            self.longest = self.longest.max((seconds, events));
        }
    }

    /// The lengths that take at most about so many events, and the first usual one in any case.
    fn lengths(&self, most: u32, events: u64) -> Vec<u32> {
        let around = self.timers.iter().flat_map(|timer| [timer + timer / 4 + 1, timer * 3 / 4]);
        let affordable = (events * u64::from(self.longest.0) / self.longest.1.max(1)).max(USUAL[0].into());
        USUAL.into_iter().chain(around).map(|it| it.min(most)).filter(|it| u64::from(*it) <= affordable).collect()
    }

    /// The least tried fault and length. Clients ask before its long part, and after it.
    pub(super) fn next(&mut self, choice: &Choice, events: u64, draw: &mut Draw) -> Vec<Action> {
        let is_double = self.tries.len() > 1 && draw.chance(DOUBLE);
        let (begin, duration) = if is_double {
            (draw.between(FAILOVER / 2, FAILOVER), 3 * FAILOVER / 2)
        } else {
            (draw.between(FAILOVER / 2, 2 * FAILOVER), FAILOVER + long(draw))
        };
        let target = any_target(choice, draw);
        let kinds = [
            Some(ActionKind::Suspend { target, duration }),
            Some(ActionKind::Isolate { target, duration }),
            Some(ActionKind::StallDisk { target, duration }),
            Some(ActionKind::Crash { target, down: duration }),
            Some(ActionKind::Cut { target, outgoing: draw.chance(50), duration }),
            Some(ActionKind::Pause { target, duration }),
            None,
        ];
        let is_admitted = |what: ActionKind| choice.scenarios().iter().any(|scenario| admits(scenario, &what));
        let admitted: Vec<usize> = (0..kinds.len()).filter(|kind| kinds[*kind].is_none_or(is_admitted)).collect();
        let lengths = self.lengths(roster_of(&choice.scenarios()[0]).map_or(0, |it| it.bounds.seconds), events);
        // The first kinds get their further lengths before the last kinds get any.
        let pairs = admitted.iter().enumerate().flat_map(|(rank, kind)| {
            lengths.iter().enumerate().map(move |(place, seconds)| (rank + 3 * place.min(3), (*kind, *seconds)))
        });
        let least = pairs.min_by_key(|(rank, pair)| (self.tries.get(pair).copied().unwrap_or(0), *rank));
        let (_, (kind, seconds)) = least.expect("a calm period of the first length is always possible");
        *self.tries.entry((kind, seconds)).or_default() += 1;
        let mut actions = Vec::from_iter(kinds[kind].map(|fault| at(begin, fault)));
        actions.push(at(begin + draw.between(1, FAILOVER), ActionKind::Linger { seconds }));
        if is_double {
            // The clients are served between the two.
            let again = begin + duration + 5 * FAILOVER / 2;
            actions.extend(kinds[kind].map(|fault| at(again, fault)));
            actions.push(at(again + draw.between(1, FAILOVER), ActionKind::Linger { seconds }));
            actions.push(at(again + duration + FAILOVER / 2, ActionKind::Heal));
            return actions;
        }
        // A replaced machine has another address, by which time its clients may have stopped looking for one.
        if matches!(kinds[kind], Some(ActionKind::Crash { .. })) && draw.chance(75) {
            actions.push(at(begin + duration + 2 * TIME_UNIT, ActionKind::NewAddress { target }));
        }
        actions.push(at(begin + duration + FAILOVER, ActionKind::Heal));
        actions
    }
}

/// Plans with one fault that lasts for good, for the start of a campaign.
pub(super) fn endless(choice: &Choice, draw: &mut Draw) -> Vec<Plan> {
    let target = any_target(choice, draw);
    let plan = |what| alone(choice, what, 3 * FAILOVER, draw);
    [ActionKind::SilenceConnection { target }, ActionKind::NewAddress { target }].into_iter().filter_map(plan).collect()
}

/// Plans that kill or suspend each node just as the faults end, so that the failover phase keeps it so. Nothing says which
/// node a driver depends on. A workload gets probes instead.
pub(super) fn losses(choice: &Choice, draw: &mut Draw) -> Vec<Plan> {
    let first = &choice.scenarios()[0];
    let has_workload = choice.scenarios().iter().any(|it| admits(it, &ActionKind::Clients { count: 1 }));
    if has_workload || !roster_of(first).is_some_and(|roster| roster.has_failover) {
        return Vec::new();
    }
    let ways = |target| [ActionKind::Restart { target }, ActionKind::Suspend { target, duration: FAILOVER }];
    let faults = targets(first).into_iter().map(Target::Replica).flat_map(ways);
    faults.filter_map(|what| alone(choice, what, 2 * TIME_UNIT, draw)).collect()
}

/// A plan whose only fault comes this long before the end of the faults.
fn alone(choice: &Choice, what: ActionKind, span: Time, draw: &mut Draw) -> Option<Plan> {
    let index = choice.scenarios().iter().position(|it| it.file.is_none() && admits(it, &what))?;
    let begin = draw.between(FAILOVER / 2, 2 * FAILOVER);
    let actions = vec![at(begin, what), at(begin + span, ActionKind::Heal)];
    Some(Plan { scenario: choice.byte(index), seed: super::any_seed(draw), bare: true, actions, ..Plan::default() })
}

/// The nodes that faults may hit.
fn targets(scenario: &Scenario) -> Vec<ReplicaId> {
    let exempt = roster_of(scenario).map_or_default(|roster| roster.exempt);
    (0..nodes_of(scenario)).map(ReplicaId).filter(|id| !exempt.has(*id)).collect()
}

/// The leader, or any node that faults may hit.
fn any_target(choice: &Choice, draw: &mut Draw) -> Target {
    let first = &choice.scenarios()[0];
    let nodes = targets(first);
    let knows_leader = roster_of(first).is_none_or(|roster| roster.exempt.is_empty() || roster.has_leader);
    if knows_leader && draw.chance(50) { Target::Primary } else { Target::Replica(draw.pick(&nodes)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lengths_lie_around_the_timers_and_reach_an_hour_only_if_waiting_is_cheap() {
        let mut faults = LongFaults { timers: [8, 40].into(), ..LongFaults::default() };
        assert_eq!(faults.lengths(3_600, 10_000), [15, 11, 6]);
        faults.longest = (15, 1_500);
        assert_eq!(faults.lengths(3_600, 10_000), [15, 60, 11, 6, 51, 30]);
        assert!(faults.lengths(3_600, 400_000).contains(&3_600));
        assert_eq!(faults.lengths(20, 400_000).iter().max(), Some(&20));
    }
}
