//! The crate's repair budget, which chooses the peers that a replica asks for missing entries.

use std::time::Instant;

use kimberlite_vsr::OpNumber;
use kimberlite_vsr::repair_budget::RepairBudget;
use properties::{Kind, Property};
use rand::SeedableRng;
use rand::rngs::StdRng;
use sim::base::ids::REPLICAS_MAX;
use sim::base::time::MILLISECOND;
use sim::config::spec::Cluster;
use sim::{ReplicaId, Time};
use vsr::bugs::Bugs;
use vsr::parts::{Asked, AskedEnd, RepairPeers};

use crate::replica::EPOCH;

const PLACE: (&str, &str, u32) = (module_path!(), "kimberlite-vsr/src/repair_budget.rs", 0);
static FOLLOWS: Property =
    Property::new(Kind::Always, "a peer's average latency follows its answers", "follows", PLACE);
static PREFERS: Property = Property::new(Kind::Always, "most repairs go to the fastest peer", "prefers", PLACE);

/// The crate documents that nine choices in ten go to the fastest peer. Of so many, more than half have to.
const CHOICES: usize = 32;

/// Reports only a failure, so that other runs keep their traces.
fn require(property: &'static Property, holds: bool, budget: &RepairBudget) {
    if !holds {
        let averages: Vec<_> = ids().filter_map(|id| budget.replica_latency(id)).collect();
        properties::simulation::report(property, false, &[("averages in ns", &averages)]);
    }
}

fn ids() -> impl Iterator<Item = kimberlite_vsr::ReplicaId> {
    (0..REPLICAS_MAX as u8).map(kimberlite_vsr::ReplicaId::new)
}

fn prefers_fastest(budget: &RepairBudget) -> bool {
    let idle = ids().filter(|id| budget.replica_inflight(*id) == Some(0));
    let Some(least) = idle.filter_map(|id| budget.replica_latency(id)).min() else { return true };
    let mut random = StdRng::seed_from_u64(0);
    let chosen = (0..CHOICES).filter_map(|_| budget.replica_latency(budget.select_replica(&mut random)?));
    chosen.filter(|latency| *latency <= least).count() > CHOICES / 2
}

/// Whether an average has moved towards a sample, where rounding cannot hide that.
fn follows(before: Time, sample: Time, after: Time) -> bool {
    before.abs_diff(sample) < MILLISECOND || after.abs_diff(sample) < before.abs_diff(sample)
}

/// The crate's repair budget in one replica.
#[derive(Clone, Debug)]
pub struct Peers {
    budget: RepairBudget,
}

/// The crate's time at `now`, in nanoseconds.
fn instant(now: Time) -> Instant {
    hermetic::set_clocks(now, EPOCH);
    Instant::now()
}

fn range(asked: Asked) -> (OpNumber, OpNumber) {
    (OpNumber::new(asked.from), OpNumber::new(asked.to + 1))
}

impl RepairPeers for Peers {
    fn new(id: ReplicaId, cluster: &Cluster, _: Bugs) -> Self {
        Peers { budget: RepairBudget::new(kimberlite_vsr::ReplicaId::new(id.0), cluster.replicas.into()) }
    }

    /// Waits if the budget chooses a peer that has a pending request: the protocol has at most one to each.
    fn choose(
        &mut self,
        mut peers: impl Iterator<Item = ReplicaId> + Clone,
        asked: &[Option<Asked>; REPLICAS_MAX],
        _: Time,
        _: impl FnMut() -> u64,
    ) -> Option<ReplicaId> {
        let chosen = ReplicaId(self.budget.select_replica(&mut rand::thread_rng())?.as_u8());
        peers.find(|peer| *peer == chosen).filter(|peer| asked[peer.index()].is_none())
    }

    fn asked(&mut self, peer: ReplicaId, asked: Asked) {
        let (from, to) = range(asked);
        self.budget.record_repair_sent(kimberlite_vsr::ReplicaId::new(peer.0), from, to, instant(asked.at));
    }

    fn ended(&mut self, peer: ReplicaId, asked: Asked, now: Time, end: AskedEnd) {
        let (from, to) = range(asked);
        let peer = kimberlite_vsr::ReplicaId::new(peer.0);
        match end {
            AskedEnd::Answered => {
                let before = self.budget.replica_latency(peer);
                self.budget.record_repair_completed(peer, from, to, instant(now));
                if let Some((before, after)) = before.zip(self.budget.replica_latency(peer)) {
                    require(&FOLLOWS, follows(before, now.saturating_sub(asked.at), after), &self.budget);
                }
                require(&PREFERS, prefers_fastest(&self.budget), &self.budget);
            }
            // The budget has no other way to give the place back.
            AskedEnd::Expired | AskedEnd::Dropped => self.budget.record_repair_expired(peer, from, to),
        }
    }
}
