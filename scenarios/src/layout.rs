//! Fits a scenario to a deployment that the user has described, such as a cluster of servers. The scenario gets the size of the
//! deployment, and no action aims at a machine, a fault or an event that the deployment lacks.

use sim::config::servers::ServerSettings;
use sim::config::spec::Cluster;
use sim::plan::{Detail, Target};
use sim::protocol::observation::Fault;
use sim::{Action, ActionKind, Case, Mark, MessageKind, ReplicaId, ReplicaSet, Trigger, When};

use crate::neutral::{self, ADMINISTRATION, IDLE, KILL, MIXED, PAUSE, POWER_LOSS};
use crate::script::at;
use crate::{Scenario, Setup};

/// A plan counts few events before an action. A deployment has many more packets and requests than, say, elections.
const EVENTS_PER_COUNT: u8 = 9;

/// What a deployment consists of, and what may be done to it.
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// The number of nodes; `None` if each scenario decides that.
    pub nodes: Option<u8>,
    /// Whether the clients drive themselves. They then have a machine behind the nodes, and the world sends no requests.
    pub has_driver: bool,
    /// The faults that it lacks, each with the reason.
    pub lacks: Vec<(Fault, &'static str)>,
    /// Why a crash is never more than a killed process, if that is so.
    pub only_kills: Option<&'static str>,
    /// The faults that stand for its administrative operations.
    pub operations: Vec<Fault>,
}

impl Layout {
    /// Why it lacks this fault, if it does.
    pub fn lacks(&self, fault: Fault) -> Option<&'static str> {
        self.lacks.iter().find(|(lacking, _)| *lacking == fault).map(|(_, why)| *why)
    }

    /// Whether the world sends requests. It sends none to a driver's servers, or to programs that only check themselves.
    pub(crate) fn has_clients(&self) -> bool {
        !self.has_driver && self.lacks(Fault::ClientCrash).is_none()
    }

    /// The same cluster with this many nodes, majority quorums, and the machine of the driver.
    pub(crate) fn resize(&self, cluster: &mut Cluster, nodes: u8) {
        cluster.replicas = nodes + u8::from(self.has_driver);
        let majority = cluster.replicas / 2 + 1;
        (cluster.replication_quorum, cluster.view_change_quorum) = (majority, majority);
        (cluster.members, cluster.preferred_leader) = (0, 0);
    }

    /// The action for a cluster of this many nodes; `None` if there is nothing like it.
    fn fit(&self, Action { when, mut what }: Action, nodes: u8) -> Option<Action> {
        let all = ReplicaSet::first(nodes);
        what.details(|detail| {
            if let Detail::Target(Target::Replica(id)) | Detail::Peer(Target::Replica(id)) = detail {
                id.0 %= nodes;
            }
        });
        let what = match what {
            _ if self.lacks(what.fault()).is_some() => return None,
            ActionKind::Partition { side, duration } if side.and(all).is_empty() || side.and(all) == all => {
                ActionKind::Isolate { target: Target::Replica(ReplicaId(side.0 % nodes)), duration }
            }
            ActionKind::Partition { side, duration } => ActionKind::Partition { side: side.and(all), duration },
            ActionKind::Strand { target, .. } => ActionKind::Kill { target },
            // One node at a time is outside of the cluster.
            ActionKind::Reconfigure { members } => {
                let leaving = all.without(members).iter().nth(usize::from(members.0) % 2);
                ActionKind::Reconfigure { members: leaving.map_or(all, |id| all.without(ReplicaSet(1 << id.0))) }
            }
            what => what,
        };
        Some(Action { when: self.when(when, nodes), what })
    }

    /// An action that waits for an event which no server reports waits for a request or a packet instead.
    fn when(&self, mut when: When, nodes: u8) -> When {
        if let Some(Some(id)) = when.replica_mut() {
            id.0 %= nodes;
        }
        let When::After { watch, replica, count, delay } = when else { return when };
        let (request, packet) = (Trigger::Delivered(MessageKind::Request), Trigger::Delivered(MessageKind::Other));
        let seen = match watch {
            Trigger::Wrote | Trigger::Synced | Trigger::Renamed if self.lacks(Fault::DiskSlow).is_none() => watch,
            Trigger::Crashed if self.lacks(Fault::Crash).is_none() => watch,
            _ if self.has_driver => packet,
            _ if !self.has_clients() && nodes > 1 => packet,
            _ if !self.has_clients() => Trigger::Wrote,
            Trigger::Sent(_) | Trigger::Delivered(_) if watch != request && nodes > 1 => packet,
            _ => request,
        };
        let count = if seen == watch { count } else { count.saturating_mul(EVENTS_PER_COUNT) };
        When::After { watch: seen, replica, count, delay }
    }

    /// The script with this name, if it has administrative operations of the deployment.
    pub(crate) fn script(&self, name: &str, scenario: &Scenario, setup: &mut Setup<'_>) -> Option<Vec<Action>> {
        let operation = |fault, setup: &mut Setup<'_>| scenario.palette.random(fault, &mut setup.draw, setup.config);
        match name {
            _ if self.operations.is_empty() => None,
            ADMINISTRATION => Some(Vec::from([200, 800, 1_400, 2_000].map(|begin| {
                let fault = setup.draw.pick(&self.operations);
                at(setup.span(begin, begin + 400), operation(fault, setup))
            }))),
            IDLE => Some(neutral::idle(setup, |setup| Some(operation(setup.draw.pick(&self.operations), setup)))),
            _ => None,
        }
    }
}

/// The fault without which no run shows this mark.
fn needed_for(mark: Mark) -> Option<Fault> {
    match mark {
        Mark::Injected(fault, _) => Some(fault),
        Mark::CrashedWhile(_) | Mark::CrashedWithUncommitted | Mark::RecoveredWith(_) => Some(Fault::Crash),
        Mark::FoundDamage | Mark::Misread | Mark::HoleFilled => Some(Fault::BitFlip),
        Mark::DiskFailed => Some(Fault::DiskError),
        Mark::TwoPrimaries | Mark::ConcurrentViewChanges | Mark::CommittedDuringViewChange => Some(Fault::Partition),
        _ => None,
    }
}

impl Scenario {
    /// The scenario as it is for this deployment. Call [`Scenario::of_system`] first.
    #[must_use]
    pub fn in_layout(mut self, layout: &'static Layout) -> Scenario {
        let of_system = std::mem::take(&mut self.palette.system_faults);
        if self.layout.replace(layout).is_some() {
            return self;
        }
        let mut faults = [self.palette.faults, of_system].concat();
        if self.file.is_none() && Scenario::is_neutral(self.name) {
            // The machine of a driver is added to each case. A palette cannot draw links for a single node.
            let nodes = layout.nodes.unwrap_or(self.config.cluster.replicas).max(2);
            Layout::default().resize(&mut self.config.cluster, nodes);
            faults.retain(|fault| *fault != Fault::Starvation);
            match self.name {
                MIXED => faults.extend([Fault::Stranding, Fault::Starvation].iter().chain(&layout.operations)),
                PAUSE => faults.extend([Fault::Starvation; 2]),
                ADMINISTRATION | IDLE => faults.extend(&layout.operations),
                _ => {}
            }
        }
        faults.retain(|fault| layout.lacks(*fault).is_none());
        // A program makes few scenarios, and needs them to its end.
        self.palette.faults = faults.leak();
        self
    }

    /// Whether the scenario was fitted to a deployment.
    pub fn has_layout(&self) -> bool {
        self.layout.is_some()
    }

    /// The number of nodes in its cases, without the machine of a driver.
    pub(crate) fn nodes(&self) -> u8 {
        self.layout.and_then(|layout| layout.nodes).unwrap_or(self.config.cluster.replicas)
    }

    /// Why the scenario is about something that its deployment lacks.
    pub(crate) fn lacking_in_layout(&self) -> Option<&'static str> {
        let is_named = |name| self.own.script.is_some_and(|script| script.name == name);
        if is_named(ADMINISTRATION) && self.layout.is_none_or(|layout| layout.operations.is_empty()) {
            return Some("it runs the operations under `[admin]` in a cluster file, and there are none");
        }
        let layout = self.layout?;
        if is_named(IDLE) && layout.has_driver {
            return Some("it silences the clients, and a `driver` chooses its own pace");
        }
        if is_named(IDLE) && !layout.has_clients() {
            return Some("it silences the clients, and there are none");
        }
        let of_marks = self.marks.iter().find_map(|mark| layout.lacks(needed_for(*mark)?));
        let script: Vec<Action> = (0..8).flat_map(|seed| self.script_actions(seed, None)).collect();
        let faults = script.iter().map(|action| action.what.fault()).filter(|fault| *fault != Fault::Burst);
        let reasons: Option<Vec<_>> = faults.map(|fault| layout.lacks(fault)).collect();
        let of_script = reasons.and_then(|reasons| reasons.first().copied());
        of_marks.or(of_script).or(layout.only_kills.filter(|_| is_named(POWER_LOSS)))
    }

    /// Fits a case of this scenario to its deployment. The actions that a scenario file spells out stay as they are, so a run
    /// shows those that it had to skip.
    pub(crate) fn fit_to_layout(&self, mut case: Case) -> Case {
        let Some(layout) = self.layout else { return case };
        let nodes = layout.nodes.unwrap_or(case.config.cluster.replicas);
        layout.resize(&mut case.config.cluster, nodes);
        case.servers = ServerSettings { has_phases: !layout.has_clients(), ..self.servers };
        let (spelled_out, kills) = (self.rule_actions(case.seed), self.own.script.is_some_and(|it| it.name == KILL));
        let fitted = |action: &Action| match action.what {
            _ if spelled_out.contains(&Some(*action)) => Some(*action),
            ActionKind::Crash { target, .. } if kills && action.when.site().is_none() => {
                let (when, target) = match action.when {
                    // A short test has too few packets for either kill of the script, so the later one gets a time.
                    When::After { watch: Trigger::Delivered(MessageKind::Request), count: count @ 30.., .. }
                        if !layout.has_clients() =>
                    {
                        (When::At(u64::from(count) * neutral::REQUEST_EVERY), Target::Replica(ReplicaId(count)))
                    }
                    when => (when, target),
                };
                layout.fit(Action { when, what: ActionKind::Kill { target } }, nodes)
            }
            _ => layout.fit(*action, nodes),
        };
        case.actions = case.actions.iter().filter_map(fitted).map(|action| self.with_name(action, nodes)).collect();
        case.marks.retain(|mark| match mark {
            Mark::Committed(_) => layout.has_clients(),
            // Some of the faults that would overlap are left out.
            Mark::Overlapping(_) => false,
            _ => true,
        });
        case
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ScenarioType;

    fn layout(nodes: u8, lacking: &[Fault]) -> &'static Layout {
        let lacks = lacking.iter().map(|fault| (*fault, "it lacks that")).collect();
        Box::leak(Box::new(Layout { nodes: Some(nodes), lacks, operations: vec![Fault::Tuning], ..Layout::default() }))
    }

    #[test]
    fn no_action_aims_at_a_missing_node_or_is_a_fault_that_the_cluster_lacks() {
        for nodes in [1, 2, 5] {
            let layout = layout(nodes, &[Fault::Pause]);
            for scenario in Scenario::neutral().chain([ScenarioType::GrayFailures.create_scenario()]) {
                let scenario = scenario.in_layout(layout);
                for case in (0..50).map(|seed| scenario.random_case("servers", &[], seed)) {
                    assert_eq!((case.check(), case.config.cluster.replicas), (Ok(()), nodes));
                    for Action { what, .. } in case.actions {
                        let is_missing = matches!(what.target(), Some(Target::Replica(id)) if id.0 >= nodes);
                        assert!(!is_missing && what.fault() != Fault::Pause, "{}: {what}", scenario.name);
                    }
                }
            }
        }
    }

    #[test]
    fn a_scenario_about_crashes_does_not_apply_without_them() {
        let layout = layout(3, &[Fault::Crash, Fault::PowerLoss]);
        let applies = |name| Scenario::find(name).unwrap().in_layout(layout).lacking_in_layout().is_none();
        let names = ["crash_during_view_change", "kill", "power_loss", "partition", "mixed", "baseline"];
        assert_eq!(names.map(applies), [false, false, false, true, true, true]);
    }

    #[test]
    fn in_idle_a_fault_follows_an_operation_without_a_request_between_them() {
        let scenario = Scenario::find(IDLE).unwrap().in_layout(layout(3, &[]));
        for seed in 0..20 {
            let script = scenario.script_actions(seed, None);
            let is_operation = |pair: &&[Action]| pair[0].what.fault() == Fault::Tuning;
            let next: Vec<_> = script.windows(2).filter(is_operation).map(|pair| pair[1].what.fault()).collect();
            assert!(next.len() == 2 && !next.contains(&Fault::Burst), "{script:?}");
        }
    }

    #[test]
    fn a_campaign_begins_with_a_power_failure_of_all_nodes() {
        let (name, seed) = Scenario::classics(&mut crate::Draw::new(1, "test"))[0];
        let case = Scenario::find(name).unwrap().random_case("vsr", &[], seed.into());
        assert!(matches!(case.actions[0].what, ActionKind::PowerLoss { .. }), "{:?}", case.actions);
    }
}
