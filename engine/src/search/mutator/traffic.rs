//! The traffic and the time of runs of servers: more clients, rushes, large values, loads, long faults and preempted threads.
//!
//! The last three make a run many times as costly. So they begin small, and grow with the campaign.

use scenarios::roster::{admits, roster_of};
use scenarios::{Choice, Draw, FAILOVER, Scenario};
use sim::base::time::MILLISECOND;
use sim::observers::timing::Timing;
use sim::{Action, ActionKind, Plan, ReplicaId, Target, Time, When};

use super::at;
use super::long_faults::LongFaults;
use super::pairs::RECOVERY_AT;
use super::pairs::menu::short;
use super::races::is_of_races;

/// The requests of the first load. Most servers compact or rotate something within a few thousand.
const LOAD_MIN: u32 = 1_500;
/// So many loads are plain. They are the first of each size, and one of them is in bulk.
const GROWING: u32 = 4;
/// The number of loads before the first one in bulk, which costs about as much as 6,000 small requests.
const BEFORE_BULK: u32 = 2;
/// The sum of the sizes in the requests of a load, if all had one. About a third of that is written. In bulk, it is
/// enough to roll a log's segment of 64 MiB, which is the usual size.
const LOAD_BYTES: u32 = 8 << 20;
const BULK_BYTES: u32 = 256 << 20;
const BULK_REQUESTS: u32 = 2_048;
/// A request of a load takes at most about this long.
const REQUEST_TIME: Time = 4 * MILLISECOND;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Costly {
    Linger,
    Preempt,
    Load,
}

impl Costly {
    fn of(action: &Action) -> Option<Costly> {
        match action.what {
            ActionKind::Linger { .. } => Some(Costly::Linger),
            ActionKind::Preempt { .. } => Some(Costly::Preempt),
            ActionKind::Load { .. } => Some(Costly::Load),
            _ => None,
        }
    }
}

pub(super) fn is_costly(action: &Action) -> bool {
    Costly::of(action).is_some() || is_of_races(action)
}

/// What a campaign has learned about time.
#[derive(Default)]
pub(super) struct Traffic {
    /// The events of all runs.
    events: u64,
    /// How many loads were made.
    loads: u32,
    long_faults: LongFaults,
    /// The seconds of the slowest recovery that has outlasted the faults.
    slow_recovery: Option<u32>,
}

impl Traffic {
    /// Takes in a run that has simulated so many events.
    pub(super) fn saw(&mut self, plan: &Plan, events: u64, timing: &Timing) {
        self.long_faults.saw(plan, events, timing);
        self.slow_recovery = self.slow_recovery.max(timing.slow_recovery);
        self.events += events;
    }

    /// How many times as costly as the last load the next one is.
    pub(super) fn growth(&self) -> u64 {
        if self.loads < GROWING { 2 } else { 1 }
    }

    /// A plan that restarts the servers, and then waits for their slow recovery.
    pub(super) fn recovery(&self, choice: &Choice, draw: &mut Draw) -> Option<Plan> {
        let (seconds, begin) = (self.slow_recovery?, draw.between(FAILOVER / 2, 2 * FAILOVER));
        let nodes = scenarios::roster::nodes_of(&choice.scenarios()[0]);
        let kill = |id| at(begin, ActionKind::Restart { target: Target::Replica(ReplicaId(id)) });
        let crash = |id| at(begin, ActionKind::Crash { target: Target::Replica(ReplicaId(id)), down: MILLISECOND });
        let mut actions: Vec<_> =
            if draw.chance(50) { (0..nodes).map(kill).collect() } else { (0..nodes).map(crash).collect() };
        // Its end then comes while the plan runs again, so faults at its last steps have their usual lengths.
        actions.push(at(RECOVERY_AT, ActionKind::Linger { seconds: seconds.saturating_sub(1).max(1) }));
        fitted(choice, Costly::Linger, actions, draw)
    }

    /// A plan of this kind; `None` if the target admits none.
    pub(super) fn costly(&mut self, kind: Costly, choice: &Choice, draw: &mut Draw) -> Option<Plan> {
        let first = &choice.scenarios()[0];
        let (nodes, bounds) = (first.config.cluster.replicas, roster_of(first)?.bounds);
        let node = Target::Replica(ReplicaId(draw.below(nodes.into()) as u8));
        let actions = match kind {
            Costly::Linger => self.long_faults.next(choice, self.events, draw),
            Costly::Preempt => preemptions(if draw.chance(50) { Target::Primary } else { node }, draw),
            Costly::Load => {
                let (count, bytes) = self.size_of_load(bounds.requests, draw);
                load((node, nodes), (count, bytes), self.loads < GROWING, draw)
            }
        };
        fitted(choice, kind, actions, draw).inspect(|_| self.loads += u32::from(kind == Costly::Load))
    }

    /// The requests of the next load, and the sum of their sizes if it has large values.
    fn size_of_load(&self, most: u32, draw: &mut Draw) -> (u32, Option<u32>) {
        if self.loads == BEFORE_BULK {
            return (most.min(BULK_REQUESTS), Some(BULK_BYTES));
        }
        // A load repeats all that a smaller one does, so every other size is left out at first.
        let count = grown((LOAD_MIN, most), 2 * (self.loads - u32::from(self.loads > BEFORE_BULK)), draw);
        let has_large_values = self.loads >= GROWING && draw.chance(25);
        (count, has_large_values.then(|| draw.pick(&[LOAD_BYTES, BULK_BYTES])))
    }
}

/// A size for the plan after so many of its kind. Sizes double until they reach `most`, and then small ones are drawn more often.
fn grown((least, most): (u32, u32), made: u32, draw: &mut Draw) -> u32 {
    let steps = most.div_ceil(least).next_power_of_two().ilog2() + 1;
    let step = if made < steps { made } else { draw.below(steps.into()).min(draw.below(steps.into())) as u32 };
    ((least << step) + draw.below(u64::from(least << step) / 2) as u32).min(most)
}

/// The plan in the scenario that admits the most of these actions, if that admits the costly one.
fn fitted(choice: &Choice, kind: Costly, mut actions: Vec<Action>, draw: &mut Draw) -> Option<Plan> {
    let is_admitted = |it: &Scenario, action: &Action| action.what == ActionKind::Heal || admits(it, &action.what);
    let neutral = choice.scenarios().iter().enumerate().filter(|(_, scenario)| scenario.file.is_none());
    let has_costly = |it: &Scenario| actions.iter().any(|at| Costly::of(at) == Some(kind) && is_admitted(it, at));
    let admitted = |it: &Scenario| actions.iter().filter(|action| is_admitted(it, action)).count();
    // The clients of `idle` are too slow for these plans.
    let rank = |(_, it): &(usize, &Scenario)| (admitted(it), it.config.workload.requests);
    let (index, scenario) = neutral.filter(|(_, scenario)| has_costly(scenario)).max_by_key(rank)?;
    let is_in_time = |action: &Action| matches!(action.when, When::At(at) if at < scenario.config.heal_at);
    actions.retain(|action| is_admitted(scenario, action) && is_in_time(action));
    Some(Plan { scenario: choice.byte(index), seed: super::any_seed(draw), bare: true, actions, ..Plan::default() })
}

/// Threads of one node are preempted while its requests overlap.
fn preemptions(target: Target, draw: &mut Draw) -> Vec<Action> {
    let (begin, duration) = (draw.between(FAILOVER / 8, FAILOVER), draw.between(FAILOVER / 8, FAILOVER));
    let mut actions = vec![at(begin, ActionKind::Clients { count: draw.pick(&[4, 8]) })];
    actions.push(at(begin, ActionKind::Preempt { target, duration }));
    actions.push(at(begin, ActionKind::Rush { target, count: draw.between(2, 8) as u32 }));
    actions.push(at(begin + duration + FAILOVER / 2, ActionKind::Heal));
    actions
}

/// Many requests, while a node may fall behind by all of them. A plain load has no other fault.
fn load(
    (node, nodes): (Target, u8),
    (count, bytes): (u32, Option<u32>),
    is_plain: bool,
    draw: &mut Draw,
) -> Vec<Action> {
    let clients = (count / 200).clamp(8, 32);
    let begin = draw.between(FAILOVER / 8, FAILOVER / 4);
    // An election may interrupt it.
    let lasts = (2 * FAILOVER + Time::from(count / clients) * REQUEST_TIME).min(9 * FAILOVER / 2);
    let mut actions = vec![at(begin, ActionKind::Clients { count: clients }), at(begin, ActionKind::Load { count })];
    if let Some(bytes) = bytes {
        actions.insert(0, at(begin, ActionKind::LargeValues { bytes: bytes / count.max(1) }));
    }
    // By then, the new clients have their sessions at the node.
    let lag = begin + FAILOVER / 8;
    let (end, down) = (lag + lasts, short(draw));
    let amid = draw.between(lag, end - FAILOVER);
    match if is_plain { 0 } else { draw.below(4) } {
        // The others have to be a majority. The node then has to catch up by a snapshot.
        0 | 1 if nodes < 3 => {}
        0 => actions.push(at(lag, ActionKind::Isolate { target: node, duration: lasts })),
        1 => actions.push(at(lag, ActionKind::Crash { target: node, down: lasts })),
        2 => actions.push(at(amid, ActionKind::PowerLoss { down })),
        _ => actions.push(at(amid, ActionKind::Crash { target: node, down })),
    }
    // The clients have left the node, and return when it has caught up.
    actions.push(at(end + 2 * FAILOVER, ActionKind::Rush { target: node, count: 4 }));
    actions.push(at(end + FAILOVER * 5 / 2, ActionKind::Heal));
    actions
}

/// Other traffic for a random plan, which costs little more than the usual one. Often there is none.
pub(super) fn varied(scenario: &Scenario, draw: &mut Draw) -> Vec<Action> {
    if scenario.file.is_some() || roster_of(scenario).is_none() {
        return Vec::new();
    }
    let mut actions = Vec::new();
    if draw.chance(25) {
        actions.push(at(0, ActionKind::Clients { count: draw.between(5, 12) as u32 }));
    }
    if draw.chance(30) {
        actions.push(at(0, ActionKind::LargeValues { bytes: draw.magnitude(1 << 10, 7) as u32 }));
    }
    while actions.len() < 4 && draw.chance(30) {
        let target = Target::Replica(ReplicaId(draw.below(scenario.config.cluster.replicas.into()) as u8));
        let rush = ActionKind::Rush { target, count: draw.between(1, 4) as u32 };
        actions.push(at(draw.below(scenario.config.heal_at), rush));
    }
    actions.retain(|action| admits(scenario, &action.what));
    actions
}

#[cfg(test)]
mod tests {
    use scenarios::Layout;
    use scenarios::roster::{Roster, with_roster};
    use sim::plan::named::Bounds;

    use super::*;

    /// The actions of the cases of a campaign's costly plans. Each run takes as many events as its number says.
    fn costly_actions(bounds: Bounds, timers: &[u32]) -> Vec<ActionKind> {
        let layout = &*Box::leak(Box::new(Layout { nodes: Some(3), ..Layout::default() }));
        let roster = &*Box::leak(Box::new(Roster { bounds, ..Roster::default() }));
        let choice = Choice::of_neutral(|it| Some(with_roster(it.in_layout(layout), Some(roster)))).unwrap();
        let (mut traffic, timing) =
            (Traffic::default(), Timing { timers: timers.iter().copied().collect(), ..Timing::default() });
        let mut all = Vec::new();
        let kinds = [Costly::Linger, Costly::Preempt, Costly::Load, Costly::Linger, Costly::Load];
        for (seed, kind) in (0..300).zip(kinds.into_iter().cycle()) {
            let Some(plan) = traffic.costly(kind, &choice, &mut Draw::new(seed, "")) else { continue };
            traffic.saw(&plan, 2_000, &timing);
            let case = choice.pick(plan.scenario).planned_case("servers", &[], &plan);
            all.extend(case.actions.iter().map(|action| action.what).filter(ActionKind::is_named));
        }
        all
    }

    #[test]
    fn loads_and_long_faults_grow_up_to_their_bounds() {
        let all = costly_actions(Bounds::default(), &[]);
        let loads: Vec<_> =
            all.iter().filter_map(|it| if let ActionKind::Load { count } = it { Some(*count) } else { None }).collect();
        assert!(loads[0] < 2_500 && loads.iter().max() == Some(&30_000), "{loads:?}");
        assert!(all.contains(&ActionKind::Linger { seconds: 180 }) && all.contains(&ActionKind::Clients { count: 32 }));
    }

    #[test]
    fn an_early_load_writes_more_than_a_segment_of_a_log() {
        let all = costly_actions(Bounds::default(), &[]);
        let (mut bytes, mut written) = (0, Vec::new());
        for named in all {
            match named {
                ActionKind::LargeValues { bytes: size } => bytes = u64::from(size),
                ActionKind::Load { count } => written.push(std::mem::take(&mut bytes) * u64::from(count) / 3),
                _ => {}
            }
        }
        assert!(written[2] > 64 << 20 && written.iter().all(|bytes| *bytes < 128 << 20), "{written:?}");
    }

    #[test]
    fn some_plans_have_two_long_faults_before_their_heal_phase() {
        let layout = &*Box::leak(Box::new(Layout { nodes: Some(3), ..Layout::default() }));
        let roster = &*Box::leak(Box::new(Roster::default()));
        let choice = Choice::of_neutral(|it| Some(with_roster(it.in_layout(layout), Some(roster)))).unwrap();
        let mut traffic = Traffic::default();
        let is_double = |seed: &u64| {
            let plan = traffic.costly(Costly::Linger, &choice, &mut Draw::new(*seed, "")).unwrap();
            plan.actions.iter().filter(|it| is_costly(it)).count() == 2
                && plan.actions.last().unwrap().what == ActionKind::Heal
        };
        assert!((15..=35).contains(&(0..100).filter(is_double).count()));
    }

    #[test]
    fn a_bound_of_zero_rules_a_kind_out() {
        for named in costly_actions(Bounds { clients: 6, requests: 0, bytes: 0, seconds: 20 }, &[]) {
            assert!(!matches!(named, ActionKind::Load { .. } | ActionKind::LargeValues { .. }), "{named}");
            assert!(
                !matches!(named, ActionKind::Clients { count: 7.. } | ActionKind::Linger { seconds: 21.. }),
                "{named}"
            );
        }
    }

    #[test]
    fn a_long_fault_often_just_outlasts_a_timer_of_the_servers() {
        let outlasting = |timers| {
            costly_actions(Bounds::default(), timers).into_iter().filter(|it| *it == ActionKind::Linger { seconds: 6 })
        };
        assert!(outlasting(&[4]).count() > 20 && outlasting(&[]).count() == 0);
    }
}
