//! The recent plans, of which the search changes and crosses those that have reached the most rare states for their
//! cost.
//!
//! A plan of standing rules behaves alike under other seeds, so its variants reach such states again, in other
//! combinations.

use std::collections::VecDeque;
use std::rc::Rc;

use scenarios::{Draw, Scenario};
use sim::plan::codec;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Plan};

const MEMBERS_MAX: usize = 2_000;
/// The best of so many members is picked. With more, one family of plans takes over.
const DRAWN: u32 = 16;
/// What a run costs besides its events, in events.
pub const START_COST: u64 = 300;

#[derive(Default)]
pub struct Population {
    /// Each with its score.
    members: VecDeque<(u64, Rc<[u8]>)>,
}

impl Population {
    /// A plan that resumes or heals another run is no member, since any change would lead away from that run.
    pub fn add(&mut self, input: &Rc<[u8]>, rarity: impl FnOnce() -> u64, events: u64) {
        if !codec::decode(input).actions.iter().any(|it| super::is_branch(it) || it.what == ActionKind::Heal) {
            self.members.push_front((rarity() / (events + START_COST), input.clone()));
            self.members.truncate(MEMBERS_MAX);
        }
    }

    pub fn pick(&self, draw: &mut Draw) -> Option<Plan> {
        let drawn = (0..DRAWN).filter_map(|_| self.members.get(draw.below(self.members.len().max(1) as u64) as usize));
        drawn.max_by_key(|member| member.0).filter(|member| member.0 > 0).map(|member| codec::decode(&member.1))
    }
}

/// Three quarters of a plan's actions with all of its settings, and a quarter of another's. Actions of one moment stay
/// together.
pub fn crossed(own: &[Action], other: &[Action], scenario: &Scenario, draw: &mut Draw) -> Vec<Action> {
    let is_setting = |action: &Action| action.what.fault() == Fault::Tuning;
    let [own, other] = [own, other].map(|actions| actions.chunk_by(|one, next| one.when == next.when));
    let mut all: Vec<_> = own.filter(|it| is_setting(&it[0]) || draw.chance(75)).flatten().copied().collect();
    let added = other.filter(|_| draw.chance(25)).flatten();
    all.extend(added.filter(|it| !is_setting(it) && scenario.palette.allows(&it.what)));
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crossed_plan_has_its_own_settings_and_whole_moments_of_both() {
        let (scenario, draw) = (Scenario::swarm(), &mut Draw::new(1, ""));
        let [own, other] = [1, 2].map(|at| {
            let what = ActionKind::Crash { target: sim::Target::Primary, down: 1 };
            let crash = Action { when: sim::When::At(at), what };
            [scenarios::__private::drawn_settings(draw), crash, crash]
        });
        let count = |_| {
            let all = crossed(&own, &other, &scenario, draw);
            [own[0], other[0], own[1], other[1]].map(|action| all.iter().filter(|it| **it == action).count())
        };
        let counts: std::collections::BTreeSet<_> = (0..200).map(count).collect();
        assert_eq!(counts, [[1, 0, 0, 0], [1, 0, 0, 2], [1, 0, 2, 0], [1, 0, 2, 2]].into());
    }

    #[test]
    fn the_whole_plan_with_the_most_rare_states_for_its_cost_is_picked() {
        let (mut population, draw) = (Population::default(), &mut Draw::new(1, ""));
        assert_eq!(population.pick(draw), None);
        let healed = vec![Action { when: sim::When::At(0), what: ActionKind::Heal }];
        for (seed, actions, rarity, events) in
            [(1, vec![], 1, 0), (2, vec![], 4, 0), (3, vec![], 8, 5_000), (4, healed, 99, 0)]
        {
            population.add(&codec::encode(&Plan { seed, actions, ..Plan::default() }).into(), || rarity << 20, events);
        }
        assert_eq!(population.pick(draw).expect("a member").seed, 2);
    }
}
