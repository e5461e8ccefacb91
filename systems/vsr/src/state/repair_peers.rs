//! Which peer a backup asks for missing entries. The choice is adaptive.
//!
//! For each peer there is an exponentially weighted moving average of its response time, in nanoseconds. An expired
//! request counts as twice the expiry. The peer with the lowest average is preferred, and a peer that was never asked is
//! preferred to all others. If the best peer has a pending request, and the next one is much slower, the replica waits.
//! Sometimes it chooses the peer that was asked longest ago instead, so that a peer that was slow once is tried again.

use sim::base::ids::REPLICAS_MAX;
use sim::config::spec::Cluster;
use sim::{ReplicaId, Time};

use crate::bugs::{Bugs, PlantedBug};

/// The weight of a new measurement in the average is one divided by this.
const EWMA_PARTS: i64 = 4;
/// A peer that is more than this many times slower than the best is not asked while the best has a pending request.
const MUCH_SLOWER: Time = 4;

/// A pending request for missing entries.
#[derive(Clone, Copy, Debug)]
pub struct Asked {
    /// Its number.
    pub number: u64,
    /// The first entry that it asks for.
    pub from: u64,
    /// The last one.
    pub to: u64,
    /// When it was sent, by the monotonic clock.
    pub at: Time,
}

/// How a request for missing entries ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AskedEnd {
    /// Some of the entries have arrived.
    Answered,
    /// They did not arrive in time.
    Expired,
    /// They are no longer needed.
    Dropped,
}

/// Chooses the peers that a backup asks for missing entries.
pub trait RepairPeers: Clone {
    /// The choice of a replica that starts.
    fn new(id: ReplicaId, cluster: &Cluster, bugs: Bugs) -> Self;

    /// The peer for the next request, of `peers`; `None` if it is better to wait. `asked` has the pending request to each
    /// replica.
    fn choose(
        &mut self,
        peers: impl Iterator<Item = ReplicaId> + Clone,
        asked: &[Option<Asked>; REPLICAS_MAX],
        now: Time,
        random: impl FnMut() -> u64,
    ) -> Option<ReplicaId>;

    /// A request was sent to the chosen peer.
    fn asked(&mut self, _peer: ReplicaId, _asked: Asked) {}

    /// A request has ended.
    fn ended(&mut self, peer: ReplicaId, asked: Asked, now: Time, end: AskedEnd);
}

/// What a replica of the reference protocol knows about its peers.
#[derive(Clone, Debug)]
pub struct Latencies {
    expiry: Time,
    explore: u64,
    bugs: Bugs,
    /// The average response time of each peer; 0 if it was never asked.
    latency: [Time; REPLICAS_MAX],
    /// The number of the last request to each peer; 0 if it was never asked.
    last: [u64; REPLICAS_MAX],
    /// The number of requests so far.
    requests: u64,
    /// The number of the last request that went to the peer asked longest ago.
    explored: u64,
    /// Whether the last choice was such a peer.
    is_exploring: bool,
}

impl RepairPeers for Latencies {
    fn new(_: ReplicaId, cluster: &Cluster, bugs: Bugs) -> Self {
        Latencies {
            expiry: cluster.repair_expiry,
            explore: cluster.repair_explore.into(),
            bugs,
            latency: [0; REPLICAS_MAX],
            last: [0; REPLICAS_MAX],
            requests: 0,
            explored: 0,
            is_exploring: false,
        }
    }

    fn choose(
        &mut self,
        peers: impl Iterator<Item = ReplicaId> + Clone,
        asked: &[Option<Asked>; REPLICAS_MAX],
        now: Time,
        mut random: impl FnMut() -> u64,
    ) -> Option<ReplicaId> {
        let free = |peer: &ReplicaId| asked[peer.index()].is_none();
        let number = self.requests + 1;
        let explores = number >= self.explored + self.explore || random().is_multiple_of(2 * self.explore);
        self.is_exploring = explores && !self.bugs.on(PlantedBug::EwmaNeverExplores);
        let peer = if self.is_exploring {
            peers.filter(free).min_by_key(|peer| self.last[peer.index()])?
        } else {
            let average = |peer: &ReplicaId| match asked[peer.index()] {
                Some(asked) => self.latency[peer.index()].max(now - asked.at),
                None => self.latency[peer.index()],
            };
            let inverted = self.bugs.on(PlantedBug::EwmaInverted);
            let rank = |peer: &ReplicaId| if inverted { Time::MAX - average(peer) } else { average(peer) };
            let peer = peers.clone().filter(free).min_by_key(rank)?;
            let best = peers.min_by_key(rank)?;
            if average(&peer) > MUCH_SLOWER * average(&best) {
                return None;
            }
            peer
        };
        self.requests = number;
        Some(peer)
    }

    // A choice alone does not count: the replica may ask for a state instead, and the peer would then lose its turn.
    fn asked(&mut self, peer: ReplicaId, _: Asked) {
        self.last[peer.index()] = self.requests;
        if self.is_exploring {
            self.explored = self.requests;
        }
    }

    fn ended(&mut self, peer: ReplicaId, asked: Asked, now: Time, end: AskedEnd) {
        let took = match end {
            AskedEnd::Answered => now - asked.at,
            AskedEnd::Expired => 2 * self.expiry,
            AskedEnd::Dropped => return,
        };
        let average = &mut self.latency[peer.index()];
        *average = match *average {
            0 => took.max(1),
            old => old.saturating_add_signed((took as i64 - old as i64) / EWMA_PARTS).max(1),
        };
    }
}
