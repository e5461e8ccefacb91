//! Membership changes, as a careful user of `raft` makes them.
//!
//! New members become learners first, and vote once they have caught up. Two or more changes at once take the joint way,
//! which the crate leaves by itself; a single one does not. A leader that has removed itself steps down at once: 0.7.0 leaves
//! it in office, where it refuses all proposals, and panics at the next answer or entry (results/findings/raft.md).
//!
//! A configuration is in force when it is applied, not when it is in the log.

use host::{Act, NodeSet, Planted};
use sim::{Observation, RejectReason, ReplicaSet};

use crate::adapter::Adapter;
use crate::node::{Change, Entry, Members, Node};

/// What the adapter knows of the membership.
#[derive(Clone, Debug, Default)]
pub struct Membership {
    /// As it was last applied.
    pub members: Members,
    /// How many times the voters had been changed when the log began.
    epoch: u64,
    /// The ops at which they have been changed since.
    changed: Vec<u64>,
    /// Leader: the members that the administrator wants.
    wanted: Option<ReplicaSet>,
}

impl Membership {
    /// A membership in force.
    pub fn new(members: Members, epoch: u64) -> Self {
        Membership { members, epoch, ..Membership::default() }
    }

    /// How many times the voters have been changed up to `op`.
    pub fn epoch(&self, op: u64) -> u64 {
        self.epoch + self.changed.iter().filter(|changed| **changed <= op).count() as u64
    }
}

impl Members {
    /// The replicas of the old and the new voters; equal if no change is in progress, or only one of disks.
    pub fn voters(&self) -> (ReplicaSet, ReplicaSet) {
        let old = if self.outgoing.is_empty() { self.voters } else { self.outgoing };
        (old.replicas(), self.voters.replicas())
    }
}

impl<N: Node> Adapter<N> {
    /// Handles the administrator's request for these members.
    pub(crate) fn wish(&mut self, members: ReplicaSet, acts: &mut Vec<Act<N::Message>>) {
        if !self.role.leads || self.membership.wanted == Some(members) {
            return;
        }
        let known = members.without(ReplicaSet::first(self.settings.nodes as u8)).is_empty();
        let why = if members.is_empty() || !known {
            RejectReason::BadCommand
        } else if self.membership.wanted.is_some() {
            RejectReason::ReconfigurationUnderWay
        } else {
            acts.push(Act::Observe(Observation::ReconfigurationStarted { members }));
            self.membership.wanted = Some(members);
            return;
        };
        acts.push(Act::Observe(Observation::ReconfigurationRefused { members, why }));
    }

    /// Leader: takes the next step towards the wanted members, each with the disk that it has, if it is possible.
    pub(crate) fn advance_change(&mut self) {
        let Members { voters, learners, outgoing, .. } = self.membership.members;
        if !self.role.leads {
            self.membership.wanted = None;
            return;
        }
        let wanted = NodeSet::of(self.membership.wanted.unwrap_or(voters.replicas()), &self.disks);
        if voters == wanted && outgoing.is_empty() {
            self.membership.wanted = None;
            return;
        }
        // The crate has to end a joint membership by itself.
        if self.node.changing() || !outgoing.is_empty() {
            return;
        }
        let (added, removed) = (wanted.without(voters), voters.or(learners).without(wanted));
        let unknown = added.without(learners);
        let steps = |nodes: NodeSet, change: Change| nodes.iter().map(move |id| (change, id));
        let changes: Vec<_> = if unknown.is_empty() {
            if !added.iter().all(|id| self.node.caught_up(id)) {
                return;
            }
            steps(added, Change::Voter).chain(steps(removed, Change::Removed)).collect()
        } else {
            steps(unknown, Change::Learner).collect()
        };
        self.node.change(&changes);
    }

    /// Applies a committed membership change. Returns what is to be reported once all entries that were committed with it
    /// are: the old configuration decided on these.
    pub(crate) fn apply_change(&mut self, entry: &Entry) -> Vec<Observation> {
        let before = self.membership.members;
        let members = self.node.apply(entry.index, &entry.data);
        self.membership.members = members;
        let Members { voters, learners, outgoing, .. } = members;
        let removed = !voters.or(learners).or(outgoing).has(self.settings.id);
        if removed && self.node.role().leads && !self.bugs.has(Planted::LeaderStaysAfterRemoval as usize) {
            self.node.step_down();
        }
        let (old, new) = members.voters();
        let mut reports = Vec::new();
        if before.voters() == (old, new) {
            return reports;
        }
        reports.push(Observation::ConfigurationAppended { op: entry.index, old, new });
        if old == new {
            self.membership.changed.push(entry.index);
            let epoch = self.membership.epoch(entry.index);
            reports.push(Observation::Reconfigured { epoch, members: new });
            let (left, stayed) = before.voters();
            let (me, _) = host::replica(self.settings.id);
            if left.or(stayed).has(me) && !new.has(me) {
                reports.push(Observation::Retired { epoch });
            }
        }
        reports
    }
}
