//! Compares the work of a test with that of its rehearsal. An exit code of 0 is no evidence: a test that skips itself
//! has it, too.

use sim::base::time::SECOND;
use sim::{ReplicaId, ReplicaSet, Time};

use super::file::{Cluster, Work};
use crate::model::network::{Body, Packet};
use crate::model::tcp::Segment;

/// The line with which vopr's plugin for pytest reports a skipped test.
pub(super) const SKIPPED: &str = "vopr skipped";
/// A test that sends this many times fewer requests than in its rehearsal has left most of its work out.
const SHRINKAGE: u64 = 3;

impl Work {
    pub(super) fn send(&mut self, target: u8, packet: &Packet, now: Time) {
        if packet.is_traffic() {
            (self.first, self.last) = (if self.requests == 0 { now } else { self.first }, now);
            self.asked |= 1 << target;
            self.requests += 1;
        }
    }

    pub(super) fn receive(&mut self, source: u8, packet: &Packet) {
        let is_answer = packet.is_traffic() && !matches!(packet.body, Body::Segment(_, Segment::Open));
        self.answered |= u8::from(is_answer) << source;
        if is_answer || matches!(packet.body, Body::Segment(_, Segment::Accept { .. })) {
            self.reached |= 1 << source;
        } else if matches!(packet.body, Body::Segment(_, Segment::Reset)) {
            self.refused |= (1 << source) & !self.reached;
        }
    }

    /// What this work lacks of the rehearsed one. Any node of a role may answer, and those that are `away` need not.
    pub(super) fn shortfall(&self, rehearsed: &Work, cluster: &Cluster, nodes: u8, away: ReplicaSet) -> Option<String> {
        let is_silent = |id: &ReplicaId| {
            let role = &cluster.role(id.0, nodes).name;
            let peers: u8 = (0..nodes).filter(|it| cluster.role(*it, nodes).name == *role).map(|it| 1 << it).sum();
            rehearsed.answered & peers != 0 && self.answered & peers == 0 && (!away.has(*id) || self.answered == 0)
        };
        // A test that works for a fixed time makes fewer requests on a slower network. Its start and its end take as long
        // if it skips itself, so they do not count.
        let usual = rehearsed.last - rehearsed.first;
        let is_timed = usual >= SECOND / 20 && (usual * 4 / 5..usual * 2).contains(&(self.last - self.first));
        if let Some(id) = ReplicaSet(self.asked).and(ReplicaSet::first(nodes)).iter().find(is_silent) {
            Some(format!("got no answer from {}", cluster.roster.name(id.0)))
        } else if self.skipped > rehearsed.skipped {
            Some("skipped tests that run without faults".into())
        } else if self.checks == 0 && rehearsed.checks > 0 {
            Some("stated none of its checks".into())
        } else {
            (self.requests * SHRINKAGE < rehearsed.requests && !is_timed)
                .then(|| "left out most of its requests".into())
        }
    }
}
