//! Fresh plans, which have nothing to do with earlier ones. No way to draw them suits all bugs, so there are several.

use scenarios::{Draw, Scenario};
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Plan, ReplicaId, Target, When};

use super::stage::Stage;
use super::{aimed, at, lying, rules};

/// The most random actions that a plan adds to a script.
const ADDED_MAX: u64 = 4;
/// The percentage of plans, where replicas may lie, of which half of the actions are lies. There are many more lies than other
/// faults.
const LYING: u64 = 30;
/// The percentage of plans, where replicas may lie, that make the liar speak.
const SPEAKING: u64 = 25;
/// The percentage of plans whose lies are told in several kinds of messages.
const COHERENT: u64 = 50;
/// The percentage of plans of a named target that are its script with little else.
const SCRIPTED: u64 = 25;
/// The percentage of plans of `swarm` with an attack on BFT consensus.
const ATTACKING: u64 = 40;
/// The percentage of plans without options that get some.
const TUNED: u64 = 60;
/// The percentage of plans of `swarm` whose clients come late. As many have a pause, and as many a replica that clients miss.
const QUIET: u64 = 10;

/// A plan for the scenario, without its number and its seed.
pub(super) fn plan(scenario: &Stage<'_>, is_aimed: bool, actions_max: usize, draw: &mut Draw) -> Plan {
    if scenario.is_bft() && scenario.is_swarm && scenario.config.cluster.byzantine > 0 && draw.chance(ATTACKING) {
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
    let mut plan = scripted(scenario, actions_max, draw);
    if scenario.is_swarm || !draw.chance(SCRIPTED) {
        // While logs are empty, each entry is the first one and the last one.
        let begin = if draw.chance(50) { 0 } else { draw.between(0, scenario.config.heal_at / 4) };
        plan.actions = if is_aimed { aimed::from(begin, None, scenario, draw) } else { rules::plan(scenario, draw) };
        // Without a palette, a bare plan would have no fault at all.
        plan.bare = draw.chance(50) && !scenario.palette.faults.is_empty();
    }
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
pub(super) fn scripted(scenario: &Stage<'_>, actions_max: usize, draw: &mut Draw) -> Plan {
    let count = draw.below(ADDED_MAX + 1).min(actions_max as u64);
    let actions = (0..count).filter_map(|_| scenario.action(draw)).collect();
    Plan { liar: draw.below(256) as u8, actions, ..Plan::default() }
}

/// Sometimes lets the clients come late, pause, or miss a replica, each for several timeouts.
pub(super) fn quiet_clients(scenario: &Scenario, draw: &mut Draw) -> Vec<Action> {
    let (config, mut actions) = (&scenario.config, Vec::new());
    let long = |draw: &mut Draw| draw.magnitude(config.cluster.view_change_timeout, 3);
    if draw.chance(QUIET) {
        actions.push(at(0, ActionKind::PauseClients { duration: long(draw) }));
    }
    if draw.chance(QUIET) {
        actions.push(at(draw.below(config.heal_at), ActionKind::PauseClients { duration: long(draw) }));
    }
    if draw.chance(QUIET) {
        let target = Target::Replica(ReplicaId(draw.below(config.cluster.replicas.into()) as u8));
        let begin = if draw.chance(50) { 0 } else { draw.below(config.heal_at) };
        actions.push(at(begin, ActionKind::CutClients { target, duration: long(draw) }));
    }
    actions
}

/// Often lets a plan begin with other options, if the system has any and the plan has none.
pub(super) fn tune(scenario: &Scenario, actions: &mut Vec<Action>, draw: &mut Draw) {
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
