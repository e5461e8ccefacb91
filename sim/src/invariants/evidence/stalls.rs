//! Raft: the [diagnosis](crate::invariants::diagnosis) of a stall, from the logs, members and links of the replicas.
//!
//! A diagnosis is never a violation by itself. Lists of known bugs store these words, so they never change.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::config::membership::{Configuration, lacking, quorum};
use crate::config::spec::Cluster;
use crate::invariants::support::{Context, set};
use crate::observers::cluster_view::{ClusterView, ReplicaView};
use crate::protocol::observation::Observation;

use super::those;

/// A snapshot that so many leaders in a row have sent after the faults never arrives.
const INTERRUPTIONS: u32 = 4;

/// A candidate without a quorum that gets so many votes after the faults takes them from the others.
const WASTED_VOTES: u32 = 10;

const NEEDS_REMOVED: &str = "the members need the vote of a removed replica that has a newer log";
const ESTRANGED: &str = "a member in a later term than the leader asks none of the present members for a vote";
const OUTRUNS: &str = "a member with an older log stays ahead of the terms of a candidate that it does not know";

#[derive(Clone, Debug, Default)]
pub(super) struct Stalls {
    /// The replicas with a new disk. The members that a log names may be the nodes that these replicas were before.
    replaced: ReplicaSet,
    /// The replicas that have installed another replica's snapshot since their last start.
    restored: ReplicaSet,
    /// The last view in which a snapshot was sent, and in how many views of the heal phase one was since the last one arrived.
    snapshots: (u64, u32),
    /// The replicas to which a leader has sent a heartbeat after the faults.
    led: ReplicaSet,
    /// The replicas that have sent entries or a heartbeat after the faults, and since their last commit.
    leading: ReplicaSet,
    /// How many votes of others each replica has got after the faults.
    votes: [u32; REPLICAS_MAX],
}

impl Stalls {
    pub(super) fn observe(&mut self, context: &Context<'_>) {
        match context.seen.what {
            Observation::DiskReplaced => self.replaced.insert(context.id),
            Observation::StateInstalled { .. } if !context.me.loading => {
                self.restored.insert(context.id);
                self.snapshots.1 = 0;
            }
            Observation::VotedFor { candidate, .. } if context.cluster_view.healed && candidate != context.id => {
                self.votes.get_mut(candidate.index()).into_iter().for_each(|votes| *votes += 1);
            }
            Observation::Loading => self.restored = self.restored.without(set([context.id])),
            Observation::Committed { .. } => self.leading = self.leading.without(set([context.id])),
            _ => {}
        }
    }

    pub(super) fn sends_snapshot(&mut self, from: ReplicaId, cluster_view: &ClusterView) {
        let view = cluster_view.replicas[from.index()].view;
        if cluster_view.healed && view > self.snapshots.0 {
            self.snapshots = (view, self.snapshots.1 + 1);
        }
    }

    pub(super) fn sends_heartbeat(&mut self, to: ReplicaId, cluster_view: &ClusterView) {
        if cluster_view.healed {
            self.led.insert(to);
        }
    }

    pub(super) fn sends_as_leader(&mut self, from: ReplicaId, cluster_view: &ClusterView) {
        if cluster_view.healed {
            self.leading.insert(from);
        }
    }

    pub(super) fn diagnose(&self, cluster: &Cluster, cluster_view: &ClusterView) -> Option<&'static str> {
        let state = |id: ReplicaId| &cluster_view.replicas[id.index()];
        let up = those(cluster, |id| state(id).up && !state(id).loading);
        let inside = up.and(those(cluster, |id| cluster_view.configuration(state(id)).has(id)));
        let joining = cluster_view.asked.first().copied().unwrap_or_default();
        Stall { past: self, cluster, cluster_view, up, inside, joining }.diagnose()
    }
}

/// A cluster that has stalled.
#[derive(Clone, Copy)]
struct Stall<'a> {
    past: &'a Stalls,
    cluster: &'a Cluster,
    cluster_view: &'a ClusterView,
    up: ReplicaSet,
    /// The running replicas that are members by their own logs.
    inside: ReplicaSet,
    /// The members of the change that is due.
    joining: ReplicaSet,
}

impl Stall<'_> {
    fn diagnose(&self) -> Option<&'static str> {
        if let Some(found) = self.by_links() {
            Some(found)
        } else if !self.can_elect(self.up) && self.outside().iter().any(|id| self.state(id).op() > 0) {
            Some(NEEDS_REMOVED)
        } else if self.past.snapshots.1 >= INTERRUPTIONS {
            Some("elections keep interrupting a snapshot")
        } else if let Some(leader) = self.leader() {
            self.under(leader)
        } else {
            self.without_leader()
        }
    }

    fn by_links(&self) -> Option<&'static str> {
        let (Stall { cluster, up, .. }, state) = (*self, |id| self.state(id));
        let lacks = |id: ReplicaId, among: ReplicaSet| {
            let linked = among.and(those(cluster, |other| other == id || self.cluster_view.linked(id, other)));
            lacking(cluster, &self.members(id), linked, cluster.replication_quorum).is_some()
        };
        let lacks_links = |id| lacks(id, up);
        let is_obeyed = |leader: ReplicaId| {
            let follows = |other| state(other).view == state(leader).view && state(other).hears.has(leader);
            up.without(set([leader])).iter().any(follows)
        };
        if up.iter().any(|id| state(id).primary && lacks_links(id) && is_obeyed(id)) {
            return Some("a leader without a quorum keeps its followers from electing another");
        }
        let is_disruptive = |id: ReplicaId| {
            let disturbs = |other| other != id && state(other).hears.has(id) && !state(id).hears.has(other);
            let wastes_votes =
                self.past.votes[id.index()] >= WASTED_VOTES && lacks(id, ReplicaSet::first(cluster.replicas));
            !state(id).primary && (lacks_links(id) && up.iter().any(disturbs) || wastes_votes)
        };
        self.inside
            .iter()
            .any(is_disruptive)
            .then_some("a candidate that hears no quorum keeps disrupting the elections")
    }

    fn without_leader(&self) -> Option<&'static str> {
        let Stall { past, up, inside, .. } = *self;
        let voters = up.without(past.replaced);
        let is_ahead = |id: ReplicaId| inside.iter().all(|member| self.rank(id) > self.rank(member));
        let is_needed = |id: &ReplicaId| self.can_elect(up) && !self.can_elect(voters.without(set([*id])));
        let has_winner = inside.and(voters).iter().any(|candidate| self.wins(candidate, voters));
        if !inside.is_empty() && !has_winner && self.outside().iter().any(is_ahead) {
            Some(NEEDS_REMOVED)
        } else if self.can_elect(up) && !self.can_elect(inside.without(past.replaced)) {
            Some("the candidates need the vote of a replica that is no member by its own log")
        } else if !inside.is_empty() && inside.iter().all(|candidate| self.lacks_old_members(candidate)) {
            Some(NEEDS_REMOVED)
        } else if inside.iter().filter(is_needed).any(|id| inside.iter().any(|candidate| self.outruns(id, candidate))) {
            Some(OUTRUNS)
        } else {
            // The run may end between two terms of a leader that waits for a learner.
            let last = inside.and(past.leading).iter().max_by_key(|id| self.rank(*id))?;
            self.joining.and(past.led).iter().any(|id| self.is_estranged(id, last)).then_some(ESTRANGED)
        }
    }

    fn under(&self, leader: ReplicaId) -> Option<&'static str> {
        let (current, state) = (self.members(leader), self.state(leader));
        let is_committed = current.op <= state.commit;
        let is_estranged = |id| self.is_estranged(id, leader);
        let is_settled = || current.members().iter().all(|id| self.state(id).commit == state.op());
        // The entry that ends a joint configuration may be among those that wait.
        let is_held_up = state.commit < state.op() && current.members().iter().any(is_estranged);
        if is_committed && !current.has(leader) {
            Some("a leader that has committed its removal stays in office")
        } else if is_committed && current.is_joint() && !is_held_up {
            Some("the leader does not end a committed joint configuration")
        } else if current.members().iter().any(is_estranged) {
            Some(ESTRANGED)
        } else if current.members() == set([leader]) && state.commit < state.op() {
            Some("a leader that is the only member does not commit")
        } else if is_committed
            && !self.cluster_view.asked.is_empty()
            && self.past.restored.has(leader)
            && is_settled()
            && !self.joining.and(self.past.led).iter().any(is_estranged)
        {
            Some("a leader that has installed a snapshot does not begin a change of the members")
        } else {
            // The change waits for a learner that ignores the leader.
            self.joining.iter().any(is_estranged).then_some(ESTRANGED)
        }
    }

    fn state(&self, id: ReplicaId) -> &ReplicaView {
        &self.cluster_view.replicas[id.index()]
    }

    fn members(&self, id: ReplicaId) -> Configuration {
        self.cluster_view.configuration(self.state(id))
    }

    /// Voters compare logs by this: the view and the op of the last entry.
    fn rank(&self, id: ReplicaId) -> (u64, u64) {
        (self.state(id).log.last().map_or(0, |last| last.view), self.state(id).op())
    }

    fn outside(&self) -> ReplicaSet {
        self.up.without(self.inside)
    }

    /// A leader counts as long as most of its members have not left its view.
    fn leader(&self) -> Option<ReplicaId> {
        let is_followed = |leader: ReplicaId| {
            let members = self.members(leader).members();
            let left = members.iter().filter(|id| self.state(*id).view > self.state(leader).view);
            2 * left.count() <= members.len() as usize
        };
        // Not every library reports that a removed leader has stepped down.
        let has_left =
            |id| !self.inside.has(id) && self.members(id).op <= self.state(id).commit && !self.past.leading.has(id);
        let leaders = self.up.iter().filter(|id| self.state(*id).primary && is_followed(*id) && !has_left(*id));
        leaders.max_by_key(|id| self.state(*id).view)
    }

    fn votes_for(&self, candidate: ReplicaId, voters: ReplicaSet) -> ReplicaSet {
        voters.and(those(self.cluster, |voter| self.rank(voter) <= self.rank(candidate))).or(set([candidate]))
    }

    fn wins(&self, candidate: ReplicaId, voters: ReplicaSet) -> bool {
        let granted = self.votes_for(candidate, voters);
        lacking(self.cluster, &self.members(candidate), granted, self.cluster.view_change_quorum).is_none()
    }

    fn can_elect(&self, voters: ReplicaSet) -> bool {
        self.inside.iter().any(|candidate| self.wins(candidate, voters))
    }

    /// Whether a removed replica denies a candidate the quorum of the old members of its joint configuration. A replica
    /// with a new disk is a new node, so it has no vote among those.
    fn lacks_old_members(&self, candidate: ReplicaId) -> bool {
        let (joint, votes) = (self.members(candidate), self.votes_for(candidate, self.up).without(self.past.replaced));
        joint.is_joint()
            && joint.old.and(self.outside()).iter().any(|id| self.rank(id) > self.rank(candidate))
            && votes.and(joint.old).len() < quorum(self.cluster, joint.old, self.cluster.view_change_quorum)
    }

    /// Whether a member has used up the term of a better candidate, and sends it no request that would tell it so.
    fn outruns(&self, member: ReplicaId, candidate: ReplicaId) -> bool {
        !self.members(member).members().without(self.past.replaced).has(candidate)
            && self.members(candidate).has(member)
            && self.state(member).view >= self.state(candidate).view
            && self.rank(member) < self.rank(candidate)
    }

    /// Whether a replica ignores the leader for its term, and asks none of the leader's members for a vote.
    fn is_estranged(&self, id: ReplicaId, leader: ReplicaId) -> bool {
        let shared = self.members(id).members().and(self.members(leader).members());
        self.state(id).view > self.state(leader).view
            && (shared.without(self.past.replaced).without(set([id])).is_empty() || !self.inside.has(id))
    }
}
