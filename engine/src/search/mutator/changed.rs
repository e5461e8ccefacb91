//! Small changes of a plan, action by action.

use scenarios::settings::drawn_settings;
use scenarios::{Draw, Scenario};
use sim::plan::codec;
use sim::{Action, ActionKind, Plan};

use super::stage::Stage;
use super::{Change, Mutator, aimed, any_seed, by_weight, rules};
use crate::cases::action_changes::{retarget, shift, step};

/// The changes of a plan, with their weights.
pub(super) const CHANGES: [(Change, u64); 10] = [
    (Change::Add, 6),
    (Change::Drop, 4),
    (Change::Duplicate, 2),
    (Change::Move, 5),
    (Change::Retarget, 2),
    (Change::Tweak, 5),
    (Change::Replace, 3),
    (Change::Seed, 4),
    (Change::Scenario, 1),
    (Change::Header, 1),
];

/// The percentage of added actions that are aimed.
const AIMED_ADDED: u64 = 70;
/// The percentage of changed plans that also get another seed.
const RESEEDED: u64 = 50;
/// The percentage of changes that are immediately followed by another change.
const FOLLOWED: u64 = 40;

impl Mutator {
    /// A plan after one or more changes.
    pub(super) fn changed(&self, mut plan: Plan, actions_max: usize, draw: &mut Draw) -> Plan {
        loop {
            self.change(&mut plan, draw);
            if !draw.chance(FOLLOWED) {
                break;
            }
        }
        if self.makes(Change::Reseed) && draw.chance(RESEEDED) {
            plan.seed = self.reseeded(&plan, draw);
        }
        plan.actions.truncate(actions_max);
        plan
    }

    fn change(&self, plan: &mut Plan, draw: &mut Draw) {
        let scenario = &Stage::of(self.choice.pick(plan.scenario), plan);
        let replicas = u64::from(scenario.config.cluster.replicas);
        let at = draw.below(plan.actions.len().max(1) as u64) as usize;
        let random = |draw: &mut Draw| scenario.action(draw);
        match self.pick(plan.actions.is_empty(), draw) {
            Change::Add if has_rules(plan) && draw.chance(70) => plan.actions.extend(rules::any(scenario, draw)),
            Change::Add if self.makes(Change::Aim) && draw.chance(AIMED_ADDED) => {
                let at = draw.below(plan.actions.len() as u64 + 1) as usize;
                plan.actions.splice(at..at, aimed::reaction(None, scenario, draw));
            }
            Change::Add => {
                if let Some(action) = random(draw) {
                    plan.actions.insert(draw.below(plan.actions.len() as u64 + 1) as usize, action);
                }
            }
            Change::Drop => drop(plan.actions.remove(at)),
            Change::Duplicate => {
                let mut twin = plan.actions[at];
                match &twin.what {
                    ActionKind::Lie(lie) if let Some(same) = scenario.palette.same_lie_elsewhere(lie, draw) => {
                        twin.what = ActionKind::Lie(same);
                    }
                    _ => shift(&mut twin.when, draw),
                }
                plan.actions.insert(at + 1, twin);
            }
            Change::Move => match random(draw) {
                Some(other) if plan.actions[at].when.every().is_none() && draw.chance(30) => {
                    plan.actions[at].when = other.when;
                }
                _ => shift(&mut plan.actions[at].when, draw),
            },
            Change::Retarget => retarget(&mut plan.actions[at], replicas, draw),
            Change::Tweak => tweak(scenario, &mut plan.actions[at], draw),
            Change::Replace => {
                if let Some(other) = random(draw) {
                    plan.actions[at].what = other.what;
                }
            }
            Change::Scenario if scenario.is_swarm => plan.seed = any_seed(draw),
            Change::Header if scenario.is_swarm => plan.actions.insert(0, drawn_settings(draw)),
            Change::Scenario => plan.scenario = self.any_scenario(draw),
            Change::Header if draw.chance(50) => plan.bare = !plan.bare,
            Change::Header => plan.liar = draw.below(replicas) as u8,
            // Of the other variants, only `Seed` is a change of a plan.
            _ => plan.seed = self.reseeded(plan, draw),
        }
    }

    /// A random change of a plan. If the plan is empty, a change that needs no action.
    fn pick(&self, empty: bool, draw: &mut Draw) -> Change {
        let needs_none = [Change::Add, Change::Seed, Change::Scenario, Change::Header];
        let possible =
            CHANGES.iter().filter(|(change, _)| self.makes(*change) && (!empty || needs_none.contains(change)));
        by_weight(possible.copied(), draw).unwrap_or(Change::Seed)
    }
}

fn has_rules(plan: &Plan) -> bool {
    plan.actions.iter().any(|action| action.when.every().is_some())
}

/// Changes one of the meaningful numbers of a record by a small step, after the scenario has replaced the action if
/// necessary.
fn tweak(scenario: &Scenario, action: &mut Action, draw: &mut Draw) {
    let Some(what) = scenario.allow(action) else { return };
    action.what = what;
    // A record does not have the name of a site.
    if action.when.site().is_some() {
        return shift(&mut action.when, draw);
    }
    let record = codec::encode_action(action);
    // A change to an unused number has no effect, so another number is tried.
    for _ in 0..8 {
        let mut changed = record;
        match draw.below(10) {
            wide @ 0..3 => {
                let at = [8, 10, 12][wide as usize];
                let number = u16::from_le_bytes([record[at], record[at + 1]]);
                let number = number.wrapping_add_signed(step(draw, 2_048) as i16);
                changed[at..at + 2].copy_from_slice(&number.to_le_bytes());
            }
            byte => {
                let at = [2, 8, 9, 10, 11, 14, 15][byte as usize - 3];
                changed[at] = changed[at].wrapping_add_signed(step(draw, 8) as i8);
            }
        }
        let changed = codec::decode_action(&changed);
        if changed != *action && scenario.palette.allows(&changed.what) {
            *action = changed;
            return;
        }
    }
}
