//! The traffic and the time of runs of servers: more clients, rushes, large values, loads, long faults and preempted threads.
//!
//! The last three make a run many times as costly. So they share a part of the campaign's events, and grow with the campaign.

use scenarios::__private::{admits, roster_of};
use scenarios::{Choice, Draw, FAILOVER, Scenario};
use sim::__private::{Named, Timing};
use sim::base::time::MILLISECOND;
use sim::{Action, ActionKind, Plan, ReplicaId, Target, Time, When};

use super::long_faults::{LongFaults, at};
use super::pairs::menu::short;
use super::pairs::{RECOVERY_AT, awaits_recovery};
use super::races::is_of_races;

/// The other plans get so many times the events of the costly ones.
const OTHERS: u64 = 4;
/// The single steps of a `Preempt` take about as long as so many events.
const EVENTS_OF_PREEMPTING: u64 = 2_000;
/// The requests of the first load. Most servers compact or rotate something within a few thousand.
const LOAD_MIN: u32 = 1_500;
/// So many loads are plain. They are the first of each size.
const GROWING: u32 = 3;
/// The most bytes that the values of a load have together.
const LOAD_BYTES_MAX: u32 = 8 << 20;
/// A request of a load takes at most about this long.
const REQUEST_TIME: Time = 4 * MILLISECOND;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Costly {
    Linger,
    Preempt,
    Load,
}

const KINDS: [Costly; 3] = [Costly::Linger, Costly::Preempt, Costly::Load];

impl Costly {
    fn of(action: &Action) -> Option<Costly> {
        match Named::of(&action.what)? {
            Named::Linger { .. } => Some(Costly::Linger),
            Named::Preempt { .. } => Some(Costly::Preempt),
            Named::Load { .. } => Some(Costly::Load),
            _ => None,
        }
    }
}

pub fn is_costly(action: &Action) -> bool {
    Costly::of(action).is_some() || is_of_races(action)
}

/// What a campaign has spent, and what it has learned about time.
#[derive(Default)]
pub(super) struct Traffic {
    /// The events of the plans that are not costly, and of each costly kind.
    others: u64,
    spent: [u64; KINDS.len()],
    /// The events of the plans that try a fault within a load. If they counted as loads, no larger load would get its turn.
    at_sites: u64,
    /// How many plans of each kind were made.
    made: [u32; KINDS.len()],
    long_faults: LongFaults,
    /// The seconds of the slowest recovery that has outlasted the faults, and the events of the plans that wait for it.
    slow_recovery: Option<u32>,
    in_recoveries: u64,
}

impl Traffic {
    /// Takes in a run that has simulated so many events.
    pub fn saw(&mut self, plan: &Plan, events: u64, timing: &Timing) {
        self.long_faults.saw(plan, events, timing);
        self.slow_recovery = self.slow_recovery.max(timing.slow_recovery);
        match plan.actions.iter().find_map(Costly::of) {
            Some(Costly::Linger) if awaits_recovery(&plan.actions) => self.in_recoveries += events,
            Some(Costly::Preempt) => self.spent[Costly::Preempt as usize] += events + EVENTS_OF_PREEMPTING,
            Some(Costly::Load) if plan.actions.iter().any(super::is_branch) => self.at_sites += events,
            Some(kind) => self.spent[kind as usize] += events,
            None if plan.actions.iter().any(is_of_races) => {}
            None => self.others += events,
        }
    }

    /// Whether a recovery is so slow that no other plan has its steps as sites, and has had fewer events than the rest.
    pub fn is_turn_of_recovery(&self) -> bool {
        self.slow_recovery.is_some() && self.in_recoveries < self.others
    }

    /// A plan that restarts the servers, and then waits for their slow recovery.
    pub fn recovery(&self, choice: &Choice, draw: &mut Draw) -> Option<Plan> {
        let (seconds, begin) = (self.slow_recovery?, draw.between(FAILOVER / 2, 2 * FAILOVER));
        let nodes = scenarios::__private::nodes_of(&choice.scenarios()[0]);
        let kill = |id| at(begin, Named::Restart { target: Target::Replica(ReplicaId(id)) });
        let crash = |id| at(begin, ActionKind::Crash { target: Target::Replica(ReplicaId(id)), down: MILLISECOND });
        let mut actions: Vec<_> =
            if draw.chance(50) { (0..nodes).map(kill).collect() } else { (0..nodes).map(crash).collect() };
        // Its end then comes while the plan runs again, so faults at its last steps have their usual lengths.
        actions.push(at(RECOVERY_AT, Named::Linger { seconds: seconds.saturating_sub(1).max(1) }));
        fitted(choice, Costly::Linger, actions, draw)
    }

    fn all_spent(&self) -> u64 {
        self.at_sites + self.spent.iter().sum::<u64>()
    }

    /// Whether the faults within loads have had fewer events than the loads themselves.
    pub fn is_turn_of_sites(&self) -> bool {
        self.at_sites < self.spent[Costly::Load as usize]
    }

    /// Whether the costly plans have had less than their share.
    pub fn is_due(&self) -> bool {
        OTHERS * self.all_spent() < self.others
    }

    /// Whether they have had more than twice their share.
    pub fn is_overdrawn(&self) -> bool {
        OTHERS * self.all_spent() > 2 * self.others
    }

    /// A plan of the costly kind that has had the fewest events; `None` if the target admits none.
    pub fn costly(&mut self, choice: &Choice, draw: &mut Draw) -> Option<Plan> {
        let (mut kinds, first) = (KINDS, &choice.scenarios()[0]);
        let (nodes, bounds) = (first.config.cluster.replicas, roster_of(first)?.bounds);
        kinds.sort_by_key(|kind| self.spent[*kind as usize]);
        kinds.into_iter().find_map(|kind| {
            let made = self.made[kind as usize];
            let node = Target::Replica(ReplicaId(draw.below(nodes.into()) as u8));
            let target = if draw.chance(50) { Target::Primary } else { node };
            let actions = match kind {
                Costly::Linger => self.long_faults.next(choice, self.others + self.all_spent(), draw),
                Costly::Preempt => preemptions(target, draw),
                Costly::Load => {
                    // A load repeats all that a smaller one does, so every other size is left out at first.
                    let count = grown((LOAD_MIN, bounds.requests), 2 * made, draw);
                    load((node, nodes), count, made < GROWING, draw)
                }
            };
            let plan = fitted(choice, kind, actions, draw)?;
            self.made[kind as usize] += 1;
            Some(plan)
        })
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
    let mut actions = vec![at(begin, Named::Clients { count: draw.pick(&[4, 8]) })];
    actions.push(at(begin, Named::Preempt { target, duration }));
    actions.push(at(begin, Named::Rush { target, count: draw.between(2, 8) as u32 }));
    actions.push(at(begin + duration + FAILOVER / 2, ActionKind::Heal));
    actions
}

/// Many requests, while a node may fall behind by all of them. A plain load has no other fault, and no large values.
fn load((node, nodes): (Target, u8), count: u32, is_plain: bool, draw: &mut Draw) -> Vec<Action> {
    let clients = (count / 200).clamp(8, 32);
    let begin = draw.between(FAILOVER / 8, FAILOVER / 4);
    // An election may interrupt it.
    let lasts = (2 * FAILOVER + Time::from(count / clients) * REQUEST_TIME).min(9 * FAILOVER / 2);
    let mut actions = vec![at(begin, Named::Clients { count: clients }), at(begin, Named::Load { count })];
    if !is_plain && draw.chance(25) {
        actions.insert(0, at(begin, Named::LargeValues { bytes: LOAD_BYTES_MAX / count.max(1) }));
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
    actions.push(at(end + 2 * FAILOVER, Named::Rush { target: node, count: 4 }));
    actions.push(at(end + FAILOVER * 5 / 2, ActionKind::Heal));
    actions
}

/// Other traffic for a random plan, which costs little more than the usual one. Often there is none.
pub fn varied(scenario: &Scenario, draw: &mut Draw) -> Vec<Action> {
    if scenario.file.is_some() || roster_of(scenario).is_none() {
        return Vec::new();
    }
    let mut actions = Vec::new();
    if draw.chance(25) {
        actions.push(at(0, Named::Clients { count: draw.between(5, 12) as u32 }));
    }
    if draw.chance(30) {
        actions.push(at(0, Named::LargeValues { bytes: draw.magnitude(1 << 10, 7) as u32 }));
    }
    while actions.len() < 4 && draw.chance(30) {
        let target = Target::Replica(ReplicaId(draw.below(scenario.config.cluster.replicas.into()) as u8));
        let rush = Named::Rush { target, count: draw.between(1, 4) as u32 };
        actions.push(at(draw.below(scenario.config.heal_at), rush));
    }
    actions.retain(|action| admits(scenario, &action.what));
    actions
}

#[cfg(test)]
mod tests {
    use scenarios::__private::{Roster, with_roster};
    use scenarios::Layout;
    use sim::__private::Bounds;

    use super::*;

    /// The actions of the cases of a campaign's costly plans. Each run takes as many events as its number says.
    fn costly_actions(bounds: Bounds, timers: &[u32]) -> Vec<Named> {
        let layout = &*Box::leak(Box::new(Layout { nodes: Some(3), ..Layout::default() }));
        let roster = &*Box::leak(Box::new(Roster { bounds, ..Roster::default() }));
        let choice = Choice::of_neutral(|it| Some(with_roster(it.in_layout(layout), Some(roster)))).unwrap();
        let (mut traffic, timing) =
            (Traffic::default(), Timing { timers: timers.iter().copied().collect(), ..Timing::default() });
        let mut all = Vec::new();
        for seed in 0..300 {
            let plan = traffic.costly(&choice, &mut Draw::new(seed, "")).unwrap();
            traffic.saw(&plan, 2_000, &timing);
            let case = choice.pick(plan.scenario).planned_case("servers", &[], &plan);
            all.extend(case.actions.iter().filter_map(|action| Named::of(&action.what)));
        }
        all
    }

    #[test]
    fn loads_and_long_faults_grow_up_to_their_bounds() {
        let all = costly_actions(Bounds::default(), &[]);
        let loads: Vec<_> =
            all.iter().filter_map(|it| if let Named::Load { count } = it { Some(*count) } else { None }).collect();
        assert!(loads[0] < 2_500 && loads.iter().max() == Some(&30_000), "{loads:?}");
        assert!(all.contains(&Named::Linger { seconds: 180 }) && all.contains(&Named::Clients { count: 32 }));
    }

    #[test]
    fn a_bound_of_zero_rules_a_kind_out() {
        for named in costly_actions(Bounds { clients: 6, requests: 0, bytes: 0, seconds: 20 }, &[]) {
            assert!(!matches!(named, Named::Load { .. } | Named::LargeValues { .. }), "{named}");
            assert!(!matches!(named, Named::Clients { count: 7.. } | Named::Linger { seconds: 21.. }), "{named}");
        }
    }

    #[test]
    fn a_long_fault_often_just_outlasts_a_timer_of_the_servers() {
        let outlasting = |timers| {
            costly_actions(Bounds::default(), timers).into_iter().filter(|it| *it == Named::Linger { seconds: 6 })
        };
        assert!(outlasting(&[4]).count() > 20 && outlasting(&[]).count() == 0);
    }

    #[test]
    fn faults_within_a_load_get_as_many_events_as_the_loads() {
        let (mut traffic, load) = (Traffic::default(), at(0, Named::Load { count: 1 }));
        let within = vec![load, at(1, ActionKind::Branch { draws: 0 })];
        let turns = [vec![load], within, vec![load]].map(|actions| {
            traffic.saw(&Plan { actions, ..Plan::default() }, 1_000, &Timing::default());
            traffic.is_turn_of_sites()
        });
        assert_eq!(turns, [true, false, true]);
    }

    #[test]
    fn costly_plans_wait_for_their_share() {
        let (mut traffic, timing) = (Traffic::default(), Timing::default());
        let load = Plan { actions: vec![at(0, Named::Load { count: 1 })], ..Plan::default() };
        traffic.saw(&load, 1_000, &timing);
        traffic.saw(&Plan::default(), 4_000, &timing);
        assert!(!traffic.is_due());
        traffic.saw(&Plan::default(), 1, &timing);
        assert!(traffic.is_due());
    }
}
