//! Raft: the [diagnosis](crate::invariants::diagnosis) of a stall, from the logs, members and links of the replicas.
//!
//! A diagnosis is never a violation by itself. Lists of known causes store these words, so they never change.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::config::membership::{lacking, quorum};
use crate::config::spec::Cluster;
use crate::invariants::support::{Context, set};
use crate::observers::cluster_view::{ClusterView, ReplicaView};
use crate::protocol::observation::Observation;

use super::those;

/// A snapshot that so many leaders in a row have sent after the faults never arrives.
const INTERRUPTIONS: u32 = 4;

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
}

impl Stalls {
    pub fn observe(&mut self, context: &Context<'_>) {
        match context.seen.what {
            Observation::DiskReplaced => self.replaced.insert(context.id),
            Observation::StateInstalled { .. } if !context.me.loading => {
                self.restored.insert(context.id);
                self.snapshots.1 = 0;
            }
            Observation::Loading => self.restored = self.restored.without(set([context.id])),
            Observation::Committed { .. } => self.leading = self.leading.without(set([context.id])),
            _ => {}
        }
    }

    pub fn sends_snapshot(&mut self, from: ReplicaId, cluster_view: &ClusterView) {
        let view = cluster_view.replicas[from.index()].view;
        if cluster_view.healed && view > self.snapshots.0 {
            self.snapshots = (view, self.snapshots.1 + 1);
        }
    }

    pub fn sends_heartbeat(&mut self, to: ReplicaId, cluster_view: &ClusterView) {
        if cluster_view.healed {
            self.led.insert(to);
        }
    }

    pub fn sends_as_leader(&mut self, from: ReplicaId, cluster_view: &ClusterView) {
        if cluster_view.healed {
            self.leading.insert(from);
        }
    }

    /// Whether a member has used up the term of a better candidate, and sends it no request that would tell it so.
    fn outruns(&self, member: ReplicaId, candidate: ReplicaId, cluster_view: &ClusterView) -> bool {
        let [its, theirs] = [member, candidate].map(|id| &cluster_view.replicas[id.index()]);
        let is_unknown = !cluster_view.configuration(its).members().without(self.replaced).has(candidate);
        is_unknown
            && cluster_view.configuration(theirs).has(member)
            && its.view >= theirs.view
            && rank(its) < rank(theirs)
    }

    /// Whether a replica ignores the leader for its term, and asks none of the leader's members for a vote.
    fn is_estranged(&self, id: ReplicaId, leader: ReplicaId, inside: ReplicaSet, cluster_view: &ClusterView) -> bool {
        let [its, leaders] = [id, leader].map(|id| &cluster_view.replicas[id.index()]);
        let shared = cluster_view.configuration(its).members().and(cluster_view.configuration(leaders).members());
        its.view > leaders.view && (shared.without(self.replaced).without(set([id])).is_empty() || !inside.has(id))
    }

    pub fn diagnose(&self, cluster: &Cluster, cluster_view: &ClusterView) -> Option<&'static str> {
        let state = |id: ReplicaId| &cluster_view.replicas[id.index()];
        let members = |id| cluster_view.configuration(state(id));
        let up = those(cluster, |id| state(id).up && !state(id).loading);
        // The replicas that are members by their own logs.
        let inside = up.and(those(cluster, |id| members(id).has(id)));
        let votes_for = |candidate: ReplicaId, voters: ReplicaSet| {
            let willing = those(cluster, |voter| rank(state(voter)) <= rank(state(candidate)));
            voters.and(willing).or(set([candidate]))
        };
        let can_elect = |voters: ReplicaSet| {
            inside.iter().any(|candidate| {
                lacking(cluster, &members(candidate), votes_for(candidate, voters), cluster.view_change_quorum)
                    .is_none()
            })
        };
        let lacks_links = |id: ReplicaId| {
            let linked = up.and(those(cluster, |other| other == id || cluster_view.linked(id, other)));
            lacking(cluster, &members(id), linked, cluster.replication_quorum).is_some()
        };
        let is_obeyed = |leader: ReplicaId| {
            let follows = |other| state(other).view == state(leader).view && state(other).hears.has(leader);
            up.without(set([leader])).iter().any(follows)
        };
        if up.iter().any(|id| state(id).primary && lacks_links(id) && is_obeyed(id)) {
            return Some("a leader without a quorum keeps its followers from electing another");
        }
        let is_disruptive = |id: ReplicaId| {
            let disturbs = |other| other != id && state(other).hears.has(id) && !state(id).hears.has(other);
            !state(id).primary && lacks_links(id) && up.iter().any(disturbs)
        };
        if inside.iter().any(is_disruptive) {
            return Some("a candidate that hears no quorum keeps disrupting the elections");
        }
        if !can_elect(up) && up.without(inside).iter().any(|id| state(id).op() > 0) {
            return Some(NEEDS_REMOVED);
        }
        if self.snapshots.1 >= INTERRUPTIONS {
            return Some("elections keep interrupting a snapshot");
        }
        // A leader counts as long as most of its members have not left its view.
        let is_followed = |leader: ReplicaId| {
            let left = members(leader).members().iter().filter(|id| state(*id).view > state(leader).view);
            2 * left.count() <= members(leader).members().len() as usize
        };
        // Not every library reports that a removed leader has stepped down.
        let has_left = |id| !inside.has(id) && members(id).op <= state(id).commit && !self.leading.has(id);
        let leaders = up.iter().filter(|id| state(*id).primary && is_followed(*id) && !has_left(*id));
        let joining = cluster_view.asked.first().copied().unwrap_or_default();
        let Some(leader) = leaders.max_by_key(|id| state(*id).view) else {
            let is_ahead = |id: ReplicaId| inside.iter().all(|member| rank(state(id)) > rank(state(member)));
            if !inside.is_empty() && !can_elect(up.without(self.replaced)) && up.without(inside).iter().any(is_ahead) {
                return Some(NEEDS_REMOVED);
            }
            if can_elect(up) && !can_elect(inside.without(self.replaced)) {
                return Some("the candidates need the vote of a replica that is no member by its own log");
            }
            // A replica with a new disk is a new node, so it has no vote among the old members of a joint configuration.
            let needs_removed = |candidate: ReplicaId| {
                let (joint, votes) = (members(candidate), votes_for(candidate, up).without(self.replaced));
                let is_refused =
                    joint.old.and(up).without(inside).iter().any(|id| rank(state(id)) > rank(state(candidate)));
                joint.is_joint()
                    && is_refused
                    && votes.and(joint.old).len() < quorum(cluster, joint.old, cluster.view_change_quorum)
            };
            if !inside.is_empty() && inside.iter().all(needs_removed) {
                return Some(NEEDS_REMOVED);
            }
            let voters = up.without(self.replaced);
            let is_needed = |id: &ReplicaId| can_elect(up) && !can_elect(voters.without(set([*id])));
            let outruns = |id| inside.iter().any(|candidate| self.outruns(id, candidate, cluster_view));
            if inside.iter().filter(is_needed).any(outruns) {
                return Some(OUTRUNS);
            }
            // The run may end between two terms of a leader that waits for a learner.
            let last = inside.and(self.leading).iter().max_by_key(|id| rank(state(*id)))?;
            let is_estranged = |id| self.is_estranged(id, last, inside, cluster_view);
            return joining.and(self.led).iter().any(is_estranged).then_some(ESTRANGED);
        };
        let (current, is_committed) = (members(leader), members(leader).op <= state(leader).commit);
        let is_estranged = |id| self.is_estranged(id, leader, inside, cluster_view);
        let is_settled = || current.members().iter().all(|id| state(id).commit == state(leader).op());
        if is_committed && !current.has(leader) {
            Some("a leader that has committed its removal stays in office")
        } else if is_committed && current.is_joint() {
            Some("the leader does not end a committed joint configuration")
        } else if current.members().iter().any(is_estranged) {
            Some(ESTRANGED)
        } else if current.members() == set([leader]) && state(leader).commit < state(leader).op() {
            Some("a leader that is the only member does not commit")
        } else if is_committed
            && !cluster_view.asked.is_empty()
            && self.restored.has(leader)
            && is_settled()
            && !joining.and(self.led).iter().any(is_estranged)
        {
            Some("a leader that has installed a snapshot does not begin a change of the members")
        } else if joining.iter().any(is_estranged) {
            // The change waits for a learner that ignores the leader.
            Some(ESTRANGED)
        } else {
            None
        }
    }
}

/// Voters compare logs by this: the view and the op of the last entry.
fn rank(state: &ReplicaView) -> (u64, u64) {
    (state.log.last().map_or(0, |last| last.view), state.op())
}
