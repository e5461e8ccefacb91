//! Plans that repeat a run up to a rare state, and go on differently.

use scenarios::Draw;
use sim::base::time::MILLISECOND;
use sim::observers::coverage::Moment;
use sim::plan::codec;
use sim::plan::detail::TIME_UNIT;
use sim::{Action, ActionKind, Plan, Time, When};

use super::frontier::Place;
use super::stage::Stage;
use super::{Change, Mutator, aimed, is_branch, open_ended, rules};

/// The percentage of these plans whose faults are aimed.
const AIMED_CONTINUED: u64 = 80;
/// The percentage of plans that go on from a rare state for only 25 to 800 ms. Most of what follows from it shows by then.
const HEALED: u64 = 70;
/// The percentage of a library's resumed plans that add no fault, and only have other orders of messages and timers.
const REORDERED: u64 = 30;
/// The percentage of the others that add a repeating fault.
const RULED: u64 = 50;
/// An upper bound on the random actions behind a rare state (exclusive).
const FURTHER_MAX: u64 = 4;
/// The percentage of resumed plans that repeat the actions which led up to the rare state.
const AGAIN: u64 = 25;
/// The first time after a rare state, in which half of the new actions with a fixed time happen.
const SOON: Time = 100 * MILLISECOND;

impl Mutator {
    /// The plan of an input, with other actions and other random decisions from some moment on.
    pub(super) fn continued(&self, place: &Place, actions_max: usize, draw: &mut Draw) -> Plan {
        let mut plan = open_ended(&place.input);
        let scenario = &Stage::of(self.choice.pick(plan.scenario), &plan);
        // Encoded times are rounded down. A state of the heal phase cannot be gone on from: there, nothing happens any more.
        let heal_at = scenario.config.heal_at;
        let Moment { at, replica, .. } = place.moment;
        // Without its early heal phase, the run is only the same until that began.
        let at = codec::decode(&place.input).actions.iter().fold(at, |at, action| match *action {
            Action { when: When::At(healed), what: ActionKind::Heal } => at.min(healed),
            _ => at,
        });
        let begin = if at + TIME_UNIT < heal_at { at + TIME_UNIT } else { draw.below(heal_at) };
        // The new branch would wait for a later one, and miss the state.
        let is_later = |action: &Action| is_branch(action) && matches!(action.when, When::At(at) if at > begin);
        if let Some(later) = plan.actions.iter().position(is_later) {
            plan.actions.truncate(later);
        }
        let draws = draw.between(1, u16::MAX.into()) as u16;
        let mut further = vec![Action { when: When::At(begin), what: ActionKind::Branch { draws } }];
        further.extend(if !scenario.has_layout() && draw.chance(REORDERED) {
            Vec::new()
        } else if !scenario.has_layout() && draw.chance(RULED) {
            rules::any(scenario, draw)
        } else if self.makes(Change::Aim) && draw.chance(AIMED_CONTINUED) {
            aimed::from(begin, replica, scenario, draw)
        } else {
            scattered(begin, scenario, draw)
        });
        // What has led to the state may lead on from it.
        if draw.chance(AGAIN) {
            further.extend(last_part(&plan.actions, begin));
        }
        if scenario.has_layout() {
            further.truncate(super::FURTHER_OF_SERVERS + 1);
        }
        if self.makes(Change::Heal) && draw.chance(HEALED) {
            further
                .push(Action { when: When::At(begin + draw.magnitude(25 * MILLISECOND, 5)), what: ActionKind::Heal });
        }
        // The scenario would wrap these times around.
        further.retain(|action| !matches!(action.when, When::At(at) if at >= heal_at));
        further.truncate(actions_max);
        plan.actions.truncate(actions_max - further.len());
        plan.actions.extend(further);
        plan
    }
}

/// A few random actions between the time `begin` and the heal phase.
fn scattered(begin: Time, scenario: &Stage<'_>, draw: &mut Draw) -> Vec<Action> {
    let (count, left) = (draw.below(FURTHER_MAX), scenario.config.heal_at - begin);
    let action = |_| {
        let mut action = scenario.action(draw)?;
        if let When::At(at) = &mut action.when {
            // Half of them soon: what is rare may not last.
            let within = if draw.chance(50) { left.min(SOON) } else { left };
            *at = draw.between(begin, begin + within);
        }
        Some(action)
    };
    (0..count).filter_map(action).collect()
}

/// The actions behind the last branch of a plan, or all if it has none, for a branch at time `begin`.
fn last_part(actions: &[Action], begin: Time) -> Vec<Action> {
    let last = actions.iter().rposition(is_branch);
    let (before, part) = match last {
        Some(last) => (actions[last].when, &actions[last + 1..]),
        None => (When::At(0), actions),
    };
    let again = |action: &Action| match (before, action.when) {
        (When::At(before), When::At(at)) => Action { when: When::At(begin + at.saturating_sub(before)), ..*action },
        _ => *action,
    };
    part.iter().map(again).collect()
}
