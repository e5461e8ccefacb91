//! The roles and operations of a deployment, and the named actions that its cases get.

use std::collections::BTreeMap;
use std::ops::Range;

use sim::plan::detail::TIME_UNIT;
use sim::plan::label::Label;
use sim::plan::named::Bounds;
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, ReplicaId, ReplicaSet, Target, When};

use crate::neutral::{IDLE, KILL};
use crate::{Draw, Scenario};

/// The percentage of random runs that get an exact fault.
const EXACT: u64 = 50;

/// When an upgrade may be undone.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Rollback {
    /// The deployment does not promise that.
    #[default]
    Never,
    /// As long as some node still has the old version.
    WhileMixed,
    /// At any time.
    Always,
}

/// What scenarios have to know of a deployment besides its [`Layout`](crate::Layout).
#[derive(Clone, Debug, Default)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a cluster")]
pub struct Roster {
    /// The names of its own administrative commands, in the order of its file.
    pub commands: Vec<Label>,
    /// Whether a node can be upgraded.
    pub has_upgrade: bool,
    /// The nodes with which an upgrade may begin, if its roles have an order. Only a procedure keeps that order.
    pub upgraded_first: Vec<u8>,
    /// When an upgrade may be undone.
    pub rollback: Rollback,
    /// Whether its file says how to restore a backup.
    pub has_restore: bool,
    /// The nodes from which it can be rebuilt after a lost quorum.
    pub survivors: Vec<u8>,
    /// The nodes of each role that faults may hit, if it has several roles.
    pub roles: Vec<Range<u8>>,
    /// The nodes that no fault may hit.
    pub exempt: ReplicaSet,
    /// Whether its file says how to find the leader.
    pub has_leader: bool,
    /// Whether its nodes use sockets.
    pub has_connections: bool,
    /// Whether each run carries out a whole test, which may take seconds.
    pub has_test: bool,
    /// Whether its file says that it survives the loss of a node.
    pub has_failover: bool,
    /// Whether its file states the time for a recovery.
    pub has_deadline: bool,
    /// Whether the file has the command `healthy`.
    pub has_health_check: bool,
    /// Whether it has several nodes of one role, so that it might.
    pub has_replicas: bool,
    /// Whether a node may return at a new address.
    pub has_new_addresses: bool,
    /// The second at which its wall clocks begin; 0 for the default.
    pub date: u64,
    /// Whether its workload may move on to new keys.
    pub has_new_keys: bool,
    /// Whether the length of its faults has no limit, so that a connection may stay silent for good.
    pub has_endless_faults: bool,
    /// How far a campaign may go with the traffic and the time.
    pub bounds: Bounds,
    /// The names of the machines that have a role, or that run the driver.
    pub names: BTreeMap<u8, String>,
}

impl Roster {
    /// What people call a machine.
    pub fn name(&self, machine: u8) -> String {
        self.names.get(&machine).cloned().unwrap_or_else(|| format!("node {machine}"))
    }

    /// The named action that an action means in a cluster of this many nodes. Plans and files of earlier releases have `Kill`,
    /// `Starve` and `Tune` in the place of such actions, and this is the only function that reads them.
    pub fn named(&self, what: &ActionKind, nodes: u8) -> Option<ActionKind> {
        match *what {
            ActionKind::Kill { target } => Some(ActionKind::Restart { target }),
            ActionKind::Starve { target, duration } => Some(ActionKind::HoldThreads { target, duration }),
            // The tens count operations, and the last digit nodes.
            ActionKind::Tune { draws } => {
                let target = Target::Replica(ReplicaId((draws % 10) as u8 % nodes));
                let operations = self.operations(target);
                operations.get(usize::from(draws / 10).checked_rem(operations.len())?).copied()
            }
            what => what.is_named().then_some(what),
        }
    }

    /// Each of its own operations, on this node.
    pub fn operations(&self, target: Target) -> Vec<ActionKind> {
        let commands = self.commands.iter().map(|name| ActionKind::Admin { name: *name, target });
        let has_single_upgrades = self.has_upgrade && self.upgraded_first.is_empty();
        commands.chain(has_single_upgrades.then_some(ActionKind::Upgrade { target })).collect()
    }

    /// Another target for a random fault, if that spreads the faults evenly over the roles or spares an exempt node.
    fn spread(&self, target: Target, draw: &mut Draw) -> Target {
        let is_moved = match target {
            Target::Replica(id) => !self.has_leader || self.exempt.has(id),
            Target::Primary => !self.has_leader,
            Target::Subject => false,
        };
        if !is_moved || self.roles.is_empty() {
            return target;
        }
        let role = &self.roles[draw.below(self.roles.len() as u64) as usize];
        Target::Replica(ReplicaId(role.start + draw.below(role.len() as u64) as u8))
    }
}

/// The scenario for a deployment with this roster. Call [`Scenario::in_layout`] first.
pub fn with_roster(scenario: Scenario, roster: Option<&'static Roster>) -> Scenario {
    Scenario { roster, ..scenario }
}

/// The roster of the scenario's deployment.
pub fn roster_of(scenario: &Scenario) -> Option<&'static Roster> {
    scenario.roster
}

/// The number of nodes in the scenario's cases, without the machine of a driver.
pub fn nodes_of(scenario: &Scenario) -> u8 {
    scenario.nodes()
}

/// Whether the world sends requests to the deployment.
pub fn has_clients(layout: &crate::Layout) -> bool {
    layout.has_clients()
}

/// Whether a search of this scenario may try this action on its deployment.
pub fn admits(scenario: &Scenario, what: &ActionKind) -> bool {
    let (Some(layout), Some(roster)) = (scenario.layout, scenario.roster) else { return false };
    let faults = scenario.palette.faults;
    let only_kills = layout.only_kills.is_some() || scenario.own.script.is_some_and(|script| script.name == KILL);
    match *what {
        ActionKind::NewAddress { .. } if !roster.has_new_addresses => false,
        ActionKind::SilenceConnection { .. } if !(roster.has_connections && roster.has_endless_faults) => false,
        ActionKind::Restart { .. }
        | ActionKind::KillOne { .. }
        | ActionKind::Terminate { .. }
        | ActionKind::NewAddress { .. }
            if faults.contains(&Fault::Stranding) =>
        {
            true
        }
        ActionKind::ResetConnection { .. } if !roster.has_connections => false,
        _ if is_ruled_out(what.within(&roster.bounds)) => false,
        ActionKind::Crash { .. } if only_kills => false,
        _ => faults.contains(&what.fault()),
    }
}

fn is_ruled_out(bounded: ActionKind) -> bool {
    matches!(
        bounded,
        ActionKind::Load { count: 0 } | ActionKind::LargeValues { bytes: 0 } | ActionKind::Linger { seconds: 0 }
    )
}

/// The action that ends the faults when they would end anyway, and lets the clients drop the rest of their requests. Those would
/// take a third of a run. `None` if the user has chosen the requests.
pub fn last_heal(scenario: &Scenario) -> Option<Action> {
    let is_neutral = scenario.file.is_none() && Scenario::is_neutral(scenario.name);
    let applies = is_neutral && scenario.layout.is_some_and(crate::Layout::has_clients);
    applies.then(|| Action { when: When::At(scenario.config.heal_at - TIME_UNIT), what: ActionKind::Heal })
}

/// An exact fault that the scenario admits, at a random moment.
pub fn exact_fault(scenario: &Scenario, draw: &mut Draw) -> Option<Action> {
    scenario.roster?;
    let Action { when, .. } = scenario.palette.random_action(draw, &scenario.config)?;
    let ActionKind::Pause { target, duration } = scenario.palette.random(Fault::Pause, draw, &scenario.config) else {
        return None;
    };
    let all = [
        ActionKind::Terminate { target },
        ActionKind::NoSpace { target },
        ActionKind::IoError { target },
        ActionKind::ShortWrite { target },
        ActionKind::HoldThread { target, duration },
        ActionKind::DropMessage { target },
        ActionKind::DelayMessage { target, duration },
        ActionKind::ResetConnection { target },
    ];
    let admitted: Vec<_> = all.into_iter().filter(|what| admits(scenario, what)).collect();
    (!admitted.is_empty()).then(|| Action { when, what: draw.pick(&admitted) })
}

impl Scenario {
    /// Whether the palette is passed over for this action. A search tries the faults of all its scenarios at each site.
    pub(crate) fn is_at_a_site(&self, action: &Action) -> bool {
        let is_possible = self.layout.is_some_and(|layout| layout.lacks(action.what.fault()).is_none());
        is_possible && action.when.site().is_some()
    }

    /// Whether a plan for servers says here when the silent clients of `idle` ask. Random runs draw no such action.
    pub(crate) fn breaks_silence(&self, action: &Action) -> bool {
        self.name == IDLE && self.file.is_none() && self.roster.is_some() && action.what.fault() == Fault::Burst
    }

    /// Changes the actions of a random case of a neutral scenario for its deployment.
    pub(crate) fn draw_for_roster(&self, actions: &mut Vec<Action>, seed: u64) {
        let Some(roster) = self.roster.filter(|_| self.file.is_none() && Scenario::is_neutral(self.name)) else {
            return;
        };
        let mut draw = Draw::new(seed, "roster");
        if draw.chance(EXACT) {
            actions.extend(exact_fault(self, &mut draw));
        }
        // Faults at the same time are meant for different nodes, such as all of them.
        let times: Vec<_> = actions.iter().filter(|it| it.what.target().is_some()).map(|it| it.when).collect();
        actions.extend(last_heal(self));
        let freezes_machines = Draw::new(seed, "pauses").chance(50);
        for action in actions {
            if !(freezes_machines && matches!(action.what, ActionKind::Pause { .. })) {
                action.what = self.as_written(action.what);
            }
            // A set of members cannot name each node.
            if matches!(action.what, ActionKind::Reconfigure { .. }) {
                let node = ReplicaId(draw.below(self.nodes().into()) as u8);
                action.what = ActionKind::Readmit { target: Target::Replica(node) };
            }
            if let Some(target) = action.what.target_mut()
                && times.iter().filter(|when| **when == action.when).count() == 1
            {
                *target = roster.spread(*target, &mut draw);
            }
        }
    }

    /// What an action of a scenario file or of a random run means for the deployment. In a stored plan, a full disk fails only
    /// syncs, and a pause freezes the whole machine.
    pub(crate) fn as_written(&self, what: ActionKind) -> ActionKind {
        match what {
            ActionKind::DiskFull { target, duration } if self.roster.is_some() => {
                ActionKind::FillDisk { target, duration }
            }
            ActionKind::Pause { target, duration } if self.roster.is_some() => ActionKind::Suspend { target, duration },
            what => what,
        }
    }

    /// An action of a plan, with its number within the bounds of the deployment.
    pub(crate) fn bounded(&self, what: ActionKind) -> ActionKind {
        let bounds = self.roster.map_or_default(|roster| roster.bounds);
        what.within(&bounds)
    }

    /// The action under its name for the deployment, if it has one.
    pub(crate) fn with_name(&self, action: Action, nodes: u8) -> Action {
        let named = self.roster.and_then(|roster| roster.named(&action.what, nodes));
        Action { what: named.unwrap_or(action.what), ..action }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Layout;

    fn scenario(name: &str, roster: Roster) -> Scenario {
        let layout = Layout { nodes: Some(4), operations: vec![Fault::Tuning], ..Layout::default() };
        let scenario = Scenario::find(name).unwrap().in_layout(Box::leak(Box::new(layout)));
        with_roster(scenario, Some(Box::leak(Box::new(roster))))
    }

    fn actions(scenario: &Scenario) -> impl Iterator<Item = ActionKind> {
        (0..600).flat_map(|seed| scenario.random_case("servers", &[], seed).actions).map(|action| action.what)
    }

    #[test]
    fn a_case_has_the_name_of_a_command_and_not_its_number() {
        let [compact, defrag] = ["compact", "defrag"].map(Label::of);
        let roster = Roster { commands: vec![compact, defrag], has_upgrade: true, ..Roster::default() };
        let named = [10, 21, 37].map(|draws| roster.named(&ActionKind::Tune { draws }, 3).unwrap().to_string());
        assert_eq!(named, ["run `defrag` on replica 0", "upgrade replica 1", "run `compact` on replica 1"]);
        for what in actions(&scenario("mixed", roster)) {
            assert!(!matches!(what, ActionKind::Tune { .. } | ActionKind::Kill { .. } | ActionKind::Starve { .. }));
        }
    }

    #[test]
    fn without_a_leader_each_role_is_hit_as_often_and_an_exempt_one_never() {
        let roster = Roster { roles: vec![0..2, 2..3], exempt: ReplicaSet(8), ..Roster::default() };
        let mut hits = [0; 4];
        for what in actions(&scenario("pause", roster)) {
            if let ActionKind::Pause { target: Target::Replica(id), .. } = what {
                hits[id.index()] += 1;
            }
        }
        assert!((90..=110).contains(&(100 * (hits[0] + hits[1]) / hits[2])) && hits[3] == 0, "{hits:?}");
    }

    #[test]
    fn each_node_leaves_the_cluster_as_often() {
        let layout = Layout { nodes: Some(4), operations: vec![Fault::Reconfiguration], ..Layout::default() };
        let scenario = Scenario::find("administration").unwrap().in_layout(Box::leak(Box::new(layout)));
        let mut removals = [0; 4];
        for what in actions(&with_roster(scenario, Some(Box::leak(Box::default())))) {
            assert!(!matches!(what, ActionKind::Reconfigure { .. }));
            if let ActionKind::Readmit { target: Target::Replica(id) } = what {
                removals[id.index()] += 1;
            }
        }
        let mean = removals.iter().sum::<u32>() / 4;
        assert!(mean > 100 && removals.iter().all(|it| it.abs_diff(mean) < mean / 5), "{removals:?}");
    }

    #[test]
    fn random_runs_get_the_exact_faults_that_their_scenario_is_about() {
        let has = |name, is_it: fn(ActionKind) -> bool| {
            let roster = Roster { has_connections: true, ..Roster::default() };
            actions(&scenario(name, roster)).any(is_it)
        };
        let names = ["mixed", "partition", "kill"];
        assert_eq!(names.map(|name| has(name, |it| matches!(it, ActionKind::NoSpace { .. }))), [true, false, false]);
        assert_eq!(names.map(|name| has(name, |it| matches!(it, ActionKind::Terminate { .. }))), [true, false, true]);
        assert_eq!(
            names.map(|name| has(name, |it| matches!(it, ActionKind::ResetConnection { .. }))),
            [true, true, false]
        );
    }
}
