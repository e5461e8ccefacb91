//! A cluster at the end of its set-up. A set-up is the same in many runs, so a world pays for it once and then copies its result.

use std::collections::BTreeMap;

use sim::Time;

use super::file::{Cluster, SetupEnd};
use super::leader::Leader;
use super::node::{Event, Node};
use super::services::Services;
use super::setup::Setup;
use super::shared::Shared;

/// The machines that the set-up has left, each with its events so far.
pub(super) type Machines = BTreeMap<u8, (Node, Vec<Event>)>;

pub(super) struct Ready {
    pub machines: Machines,
    pub services: Services,
    /// How long the set-up took.
    pub origin: Time,
    pub leader: Leader,
    /// The number of requests so far.
    pub tickets: u64,
    pub replies: Vec<serde_json::Value>,
}

impl Ready {
    /// `nodes` are those of the set-up, or copies of them.
    fn of(shared: &Shared, setup: &Setup, nodes: Vec<Node>) -> Ready {
        let mut machines: Machines = (0..).zip(nodes.into_iter().map(|node| (node, Vec::new()))).collect();
        for (id, event) in setup.kept.iter().chain(&setup.stage.under_way) {
            machines.get_mut(id).expect("an event has a machine").1.push(event.clone());
        }
        let (services, leader, replies) =
            (shared.services.borrow().clone(), setup.leader.clone(), setup.replies.clone());
        Ready { machines, services, origin: setup.stage.now, leader, tickets: setup.tickets, replies }
    }

    fn copy(&self) -> Result<Ready, String> {
        let machines = self.machines.iter().map(|(id, (node, events))| Ok((*id, (node.copy()?, events.clone()))));
        let (services, leader, replies) = (self.services.clone(), self.leader.clone(), self.replies.clone());
        Ok(Ready { machines: machines.collect::<Result<_, String>>()?, services, leader, replies, ..*self })
    }
}

/// The numbers of nodes and of machines, how the set-up ends, its seed and its date.
type Kind = ((u8, u8), Option<SetupEnd>, u8, u64);

/// A server that draws a number at its start would draw the same one in all runs, so set-ups have this many seeds.
const SEEDS: u8 = 4;
/// A set-up with more turns of threads has one seed. Further ones would cost as much as many runs, and much memory.
const TURNS_MAX: u64 = 2_000;

pub(super) fn setup_seeds(cluster: &'static Cluster) -> u8 {
    let (turns, nodes) = (&cluster.dry_runs.turns_of_setup, cluster.usual_nodes());
    if turns.get().is_none() {
        let _ = Setup::run(&Shared::new(cluster), nodes, nodes + u8::from(cluster.keys.has_driver()), false);
    }
    if *turns.get_or_init(|| u64::MAX) <= TURNS_MAX { SEEDS } else { 1 }
}

/// The ready clusters that a world keeps.
#[derive(Default)]
pub(super) struct Originals {
    /// The one that was used last is at the end.
    kept: Vec<(Kind, Ready)>,
}

impl Originals {
    /// Each takes the memory of a whole cluster. Most files need only one for each seed.
    const KEPT_MAX: usize = 2;

    /// A ready cluster for one run. If there is no copy yet, the run gets the processes of the set-up itself.
    pub(super) fn next(&mut self, shared: &Shared, size: (u8, u8), keeps_calls: bool) -> Result<Ready, String> {
        let kind = (size, shared.setup_end.get(), shared.setup_seed.get(), shared.date.get());
        if let Some(place) = self.kept.iter().position(|(own, _)| *own == kind) {
            let (_, mut original) = self.kept.remove(place);
            original.machines.values_mut().for_each(|(node, _)| node.machine.renew_breakpoints());
            // Otherwise the host has killed one of its processes, as for lack of memory, and the cluster is set up anew.
            if let Ok(copy) = original.copy() {
                self.kept.push((kind, original));
                return Ok(copy);
            }
        }
        let mut setup = self.set_up(shared, size, keeps_calls)?;
        let nodes = std::mem::take(&mut setup.stage.nodes);
        Ok(Ready::of(shared, &setup, nodes))
    }

    /// Sets a cluster up, and keeps a copy of it for later runs.
    pub(super) fn set_up(&mut self, shared: &Shared, size: (u8, u8), keeps_calls: bool) -> Result<Setup, String> {
        shared.services.take();
        let setup = Setup::run(shared, size.0, size.1, keeps_calls)?;
        let kind = (size, shared.setup_end.get(), shared.setup_seed.get(), shared.date.get());
        self.kept.retain(|(own, _)| *own != kind);
        let mut surplus =
            (self.kept.iter().filter(|(own, _)| own.2 == kind.2).count() + 1).saturating_sub(Self::KEPT_MAX);
        self.kept.retain(|(own, _)| own.2 != kind.2 || std::mem::take(&mut surplus) == 0);
        let copies = setup.stage.nodes.iter().map(Node::copy).collect::<Result<_, _>>()?;
        self.kept.push((kind, Ready::of(shared, &setup, copies)));
        Ok(setup)
    }
}

#[cfg(test)]
mod tests {
    use rustix::process::{Pid, Signal, kill_process};

    use super::*;

    #[test]
    fn a_cluster_is_set_up_anew_if_the_host_has_killed_its_copy() {
        let text = "nodes = 1\nnode = 'sleep infinity'\ndriver = 'sleep infinity'";
        let shared = Shared::new(Box::leak(Box::new(Cluster::parse(text, "/cluster.toml".as_ref()).unwrap())));
        let mut originals = Originals::default();
        originals.next(&shared, (1, 2), false).unwrap();
        let (node, _) = &originals.kept[0].1.machines[&0];
        let (_, process) = node.machine.real_processes(&node.servers()).into_iter().next().unwrap();
        kill_process(Pid::from_raw(process.id()).unwrap(), Signal::KILL).unwrap();
        for _ in 0..2 {
            assert!(originals.next(&shared, (1, 2), false).unwrap().machines[&0].0.server(0).is_some());
        }
    }
}
