//! Fresh plans, which have nothing to do with earlier ones. No way to draw them suits all bugs, so there are several.
//!
//! Source of [`repeated`]: Groce et al., "Swarm testing", 2012.

use scenarios::{Draw, Scenario};
use sim::plan::{RECORD_BYTES, Target, codec};
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Plan, ReplicaId, When};

use super::stage::Stage;
use super::{aimed, lying};

/// An upper bound on the actions of a fresh plan (exclusive).
const ACTIONS_MAX: u64 = 16;
/// The same for a plan that adds to the scenario's own faults.
const ADDED_MAX: u64 = 4;
/// The percentage of plans, where replicas may lie, of which half of the actions are lies. There are many more lies than other
/// faults.
const LYING: u64 = 30;
/// The percentage of plans, where replicas may lie, that make the liar speak.
const SPEAKING: u64 = 25;
/// The percentage of plans whose lies are told in several kinds of messages.
const COHERENT: u64 = 50;
/// The percentages of the first two ways, among the plans whose faults are not aimed.
const MIXED: u64 = 40;
const REPEATED: u64 = 30;
/// The percentage of plans of `swarm` in which each new leader is hit.
const CHASING: u64 = 35;
/// The same for those in which messages are held over several changes of the leader.
const ECHOING: u64 = 15;
/// The same for those in which an election or a change of the members is interrupted.
const INTERRUPTING: u64 = 30;
/// The same for those with an attack on BFT consensus.
const ATTACKING: u64 = 40;
/// The percentage of plans without options that get some.
const TUNED: u64 = 60;

/// A plan for the scenario, without its number and its seed.
pub fn plan(scenario: &Stage<'_>, is_aimed: bool, actions_max: usize, draw: &mut Draw) -> Plan {
    if scenario.is_bft() && scenario.is_narrow() && scenario.config.cluster.byzantine > 0 && draw.chance(ATTACKING) {
        let liar = draw.below(256) as u8;
        let mut actions = scenario.any_attack(liar, draw);
        actions.extend((0..draw.below(ADDED_MAX)).filter_map(|_| scenario.action(draw)));
        actions.truncate(actions_max);
        return Plan { bare: true, liar, actions, ..Plan::default() };
    }
    if !scenario.palette.lies.is_empty() && scenario.palette.faults.contains(&Fault::Partition) && draw.chance(SPEAKING)
    {
        let mut actions = lying::actions(scenario, draw);
        actions.truncate(actions_max);
        return Plan { bare: true, liar: draw.below(256) as u8, actions, ..Plan::default() };
    }
    // The last way adds to a script.
    let way = draw.below(if scenario.is_narrow() { MIXED + REPEATED } else { 100 });
    let count = draw.below(if way < MIXED + REPEATED { ACTIONS_MAX } else { ADDED_MAX }).min(actions_max as u64);
    let (bare, liar) = (way < MIXED + REPEATED && draw.chance(50), draw.below(256) as u8);
    let actions = match way {
        _ if scenario.is_narrow() && draw.chance(ECHOING) => aimed::echo(scenario, draw),
        _ if scenario.is_narrow() && draw.chance(INTERRUPTING) => aimed::interruption(scenario, draw),
        _ if scenario.is_narrow() && draw.chance(CHASING) => aimed::chase(scenario, draw),
        _ if is_aimed => {
            // While logs are empty, each entry is the first one and the last one.
            let begin = if draw.chance(50) { 0 } else { draw.between(0, scenario.config.heal_at / 4) };
            aimed::from(begin, None, scenario, draw)
        }
        0..MIXED => mixed(scenario, count, draw),
        _ if way < MIXED + REPEATED => repeated(scenario, count, draw),
        // What the scenario does by itself, with little else.
        _ => (0..count).filter_map(|_| scenario.action(draw)).collect(),
    };
    let mut plan = Plan { bare, liar, actions, ..Plan::default() };
    if !scenario.palette.lies.is_empty() && draw.chance(LYING) {
        for action in &mut plan.actions {
            if draw.chance(50) {
                action.what = scenario.palette.random(Fault::Lie, draw, &scenario.config);
            }
        }
    }
    if draw.chance(COHERENT) {
        tell_elsewhere(scenario, &mut plan.actions, draw);
    }
    plan.actions.truncate(actions_max);
    plan
}

/// The scenario's own faults and up to four random ones, as in `vopr run`.
pub fn scripted(scenario: &Stage<'_>, actions_max: usize, draw: &mut Draw) -> Plan {
    let count = draw.below(ADDED_MAX + 1).min(actions_max as u64);
    let actions = (0..count).filter_map(|_| scenario.action(draw)).collect();
    Plan { liar: draw.below(256) as u8, actions, ..Plan::default() }
}

/// Often lets a plan begin with other options, if the system has any and the plan has none.
pub fn tune(scenario: &Scenario, actions: &mut Vec<Action>, draw: &mut Draw) {
    let is_tuned = actions.iter().any(|action| (action.when, action.what.fault()) == (When::At(0), Fault::Tuning));
    if scenario.palette.system_faults.contains(&Fault::Tuning) && !is_tuned && draw.chance(TUNED) {
        let what = scenario.palette.random(Fault::Tuning, draw, &scenario.config);
        actions.insert(0, Action { when: When::At(0), what });
    }
}

/// Adds to each lie the same one about another kind of messages. A lie that contradicts what the liar says elsewhere is mostly
/// refused.
fn tell_elsewhere(scenario: &Scenario, actions: &mut Vec<Action>, draw: &mut Draw) {
    for at in 0..actions.len() {
        if let ActionKind::Lie(lie) = &actions[at].what
            && let Some(same) = scenario.palette.same_lie_elsewhere(lie, draw)
        {
            actions.push(Action { what: ActionKind::Lie(same), ..actions[at] });
        }
    }
}

/// Half of the actions are drawn as in random runs, and half are random bytes.
fn mixed(scenario: &Stage<'_>, count: u64, draw: &mut Draw) -> Vec<Action> {
    let action = |_| {
        if scenario.is_narrow() || draw.chance(50) {
            return scenario.action(draw);
        }
        let record = [(); RECORD_BYTES].map(|()| draw.below(256) as u8);
        Some(codec::decode_action(&record))
    };
    (0..count).filter_map(action).collect()
}

/// A few kinds of actions, each several times and often at the same replica. Some bugs need the same fault again and again,
/// and other faults only get in the way.
fn repeated(scenario: &Stage<'_>, count: u64, draw: &mut Draw) -> Vec<Action> {
    let (palette, config) = (&scenario.palette, &scenario.config);
    let kinds: Vec<Action> = (0..draw.between(1, 4)).filter_map(|_| scenario.action(draw)).collect();
    let replica = Target::Replica(ReplicaId(draw.below(config.cluster.replicas.into()) as u8));
    let same_replica = draw.chance(50);
    let action = |_| {
        let Action { when, .. } = scenario.action(draw)?;
        let kind = draw.pick(&kinds).what;
        let mut what = if draw.chance(50) { kind } else { palette.random(kind.fault(), draw, config) };
        if let Some(target) = what.target_mut().filter(|_| same_replica) {
            *target = replica;
        }
        Some(Action { when, what })
    };
    (0..count).filter_map(action).collect()
}
