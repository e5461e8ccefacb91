//! Plans that go on from a run in which a change of the system has acted.

use scenarios::Draw;
use scenarios::rounds::has_rounds;
use sim::base::time::MILLISECOND;
use sim::observers::coverage::Moment;
use sim::plan::codec;
use sim::plan::codec::steps::{join_input, split_input};
use sim::plan::detail::TIME_UNIT;
use sim::{Action, ActionKind, Plan, ReplicaId, ReplicaSet, Target, When};

use super::frontier::Place;
use super::stage::Stage;
use super::{Mutator, at, is_branch, open_ended};

/// As many as an input of a campaign has room for.
const ACTIONS_MAX: usize = 127;

/// Where the runs of two builds part.
#[derive(Clone, Copy)]
pub(crate) struct Difference {
    pub moment: Moment,
    /// In a plan of rounds, the index of that round among the actions of the case.
    pub round: Option<u16>,
}

impl Mutator {
    /// An input that repeats its parent up to a moment, and then has other faults. Without a moment, it is a variant of
    /// the whole plan.
    pub(crate) fn child(&self, parent: &[u8], difference: Option<Difference>, draw: &mut Draw) -> Vec<u8> {
        let (input, steps) = split_input(parent);
        let plan = match difference.map(|it| it.moment) {
            _ if has_rounds(&codec::decode(input)) => {
                self.with_other_rounds(open_ended(input), difference.and_then(|it| it.round), draw)
            }
            None => self.changed(open_ended(input), ACTIONS_MAX, draw),
            Some(moment) if draw.chance(50) => self.relying_on(open_ended(input), moment, draw),
            Some(moment) => self.continued(&Place { input: input.into(), moment }, ACTIONS_MAX, draw),
        };
        join_input(codec::encode(&plan), steps.as_deref())
    }

    /// Makes the cluster rely on what a replica has just done: by a restart, another leader, or a bare quorum with it.
    fn relying_on(&self, mut plan: Plan, moment: Moment, draw: &mut Draw) -> Plan {
        let stage = Stage::of(self.choice.pick(plan.scenario), &plan);
        let (cluster, replica) = (&stage.config.cluster, moment.replica.unwrap_or_default());
        let (mut now, down, duration) = (moment.at + TIME_UNIT, 5 * MILLISECOND, 3 * cluster.view_change_timeout);
        let is_later = |it: &Action| is_branch(it) && matches!(it.when, When::At(then) if then > now);
        plan.actions.truncate(plan.actions.iter().position(is_later).unwrap_or(usize::MAX));
        let mut further = vec![at(now, ActionKind::Branch { draws: draw.between(1, u16::MAX.into()) as u16 })];
        now += draw.magnitude(MILLISECOND / 8, 9);
        if draw.chance(60) {
            let crash = ActionKind::Crash { target: Target::Replica(replica), down };
            further.push(at(now, draw.pick(&[crash, ActionKind::PowerLoss { down }])));
        }
        if draw.chance(70) {
            let mut side = ReplicaSet::default();
            side.insert(replica);
            while side.len() < cluster.view_change_quorum.into() {
                side.insert(ReplicaId(draw.below(cluster.replicas.into()) as u8));
            }
            let deposition = ActionKind::Isolate { target: Target::Primary, duration };
            further.push(at(now, draw.pick(&[deposition, ActionKind::Partition { side, duration }])));
            now += duration;
        }
        further.push(at(now + 2 * down, ActionKind::Heal));
        plan.actions.extend(further.iter().filter(|it| matches!(it.when, When::At(at) if at < stage.config.heal_at)));
        plan
    }
}
