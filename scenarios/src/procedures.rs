//! The procedures that a deployment has, as the actions of a run.

use sim::{Action, ActionKind, ReplicaId, Target};

use crate::neutral::ADMINISTRATION;
use crate::roster::{Rollback, admits};
use crate::script::at;
use crate::{Draw, FAILOVER, Scenario};

/// The percentage of the random runs of `administration` that begin with a procedure.
const SHARE: u64 = 50;

/// What an operator carries through.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Procedure {
    /// An upgrade of all nodes.
    Upgrade,
    /// An upgrade that is undone.
    Rollback,
    /// A backup and its restore.
    Restore,
    /// The recovery from a lost quorum.
    LostQuorum,
    /// An upgrade that halts at mixed versions.
    Halt,
}

impl Procedure {
    /// Those of the scenario's deployment.
    pub fn of(scenario: &Scenario) -> Vec<Procedure> {
        let Some(roster) = scenario.roster else { return Vec::new() };
        let is_replicated = scenario.nodes() > 1;
        let all = [
            (Procedure::Upgrade, roster.has_upgrade),
            (
                Procedure::Rollback,
                roster.rollback == Rollback::Always || roster.rollback == Rollback::WhileMixed && is_replicated,
            ),
            (Procedure::Restore, roster.has_restore),
            (Procedure::LostQuorum, !roster.survivors.is_empty()),
            (Procedure::Halt, roster.has_upgrade && is_replicated),
        ];
        all.into_iter().filter(|(_, has_it)| *has_it).map(|(procedure, _)| procedure).collect()
    }

    /// Its actions. They come once the clients have written something, and leave time for further faults.
    pub fn actions(self, scenario: &Scenario, draw: &mut Draw) -> Vec<Action> {
        let Some(roster) = scenario.roster else { return Vec::new() };
        let (nodes, begin) = (u64::from(scenario.nodes()), draw.between(FAILOVER / 2, 3 * FAILOVER / 2));
        let target = Target::Replica(ReplicaId(draw.below(nodes) as u8));
        let some = draw.between(1, nodes.max(2) - 1) as u32;
        let has_order = !roster.upgraded_first.is_empty();
        let first = if has_order { Target::Replica(ReplicaId(draw.pick(&roster.upgraded_first))) } else { target };
        let upgrade = |count| ActionKind::RollingUpgrade { target: first, count };
        let mut all = match self {
            Procedure::Upgrade => vec![upgrade(nodes as u32)],
            Procedure::Halt => vec![upgrade(some)],
            Procedure::Rollback if roster.rollback == Rollback::Always && draw.chance(50) => {
                vec![upgrade(nodes as u32), ActionKind::RollBack {}]
            }
            Procedure::Rollback => vec![upgrade(some), ActionKind::RollBack {}],
            Procedure::Restore => vec![ActionKind::Restore { target }],
            Procedure::LostQuorum => {
                vec![ActionKind::LoseQuorum { target: Target::Replica(ReplicaId(draw.pick(&roster.survivors))) }]
            }
        };
        // A server reads what it has written only when it starts.
        let restart = ActionKind::RollingRestart {};
        all.extend(((self == Procedure::Upgrade || draw.chance(50)) && admits(scenario, &restart)).then_some(restart));
        all.into_iter().map(|named| at(begin, named)).collect()
    }
}

impl Scenario {
    /// The procedure with which the random case of this seed begins. Often there is none.
    pub(crate) fn draw_procedure(&self, seed: u64) -> Vec<Action> {
        if self.name != ADMINISTRATION || self.file.is_some() {
            return Vec::new();
        }
        let (all, mut draw) = (Procedure::of(self), Draw::new(seed, "procedure"));
        if all.is_empty() || !draw.chance(SHARE) { Vec::new() } else { draw.pick(&all).actions(self, &mut draw) }
    }
}

#[cfg(test)]
mod tests {
    use sim::protocol::observation::Fault;

    use super::*;
    use crate::Layout;
    use crate::roster::{Roster, with_roster};

    /// How many nodes the random runs of three nodes upgrade before they go back.
    fn counts_before_a_rollback(rollback: Rollback) -> Vec<u32> {
        let layout = Layout { nodes: Some(3), operations: vec![Fault::Tuning], ..Layout::default() };
        let scenario = Scenario::find(ADMINISTRATION).unwrap().in_layout(Box::leak(Box::new(layout)));
        let roster = Roster { has_upgrade: true, rollback, ..Roster::default() };
        let scenario = with_roster(scenario, Some(Box::leak(Box::new(roster))));
        let count = |seed| {
            let actions = scenario.random_case("servers", &[], seed).actions;
            match [0, 1].map(|place| actions[place].what) {
                [ActionKind::RollingUpgrade { count, .. }, ActionKind::RollBack {}] => Some(count),
                _ => None,
            }
        };
        (0..200).filter_map(count).collect::<std::collections::BTreeSet<_>>().into_iter().collect()
    }

    #[test]
    fn random_runs_go_back_as_far_as_the_deployment_promises() {
        let seen = [Rollback::Never, Rollback::WhileMixed, Rollback::Always].map(counts_before_a_rollback);
        assert_eq!(seen, [vec![], vec![1, 2], vec![1, 2, 3]]);
    }
}
