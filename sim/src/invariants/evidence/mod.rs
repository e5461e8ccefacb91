//! The safety arguments of Raft and Paxos, step by step: each decisive step needs its reason, and the replica has to know it.
//!
//! A wrong step rarely has a consequence, so these rules find in a few runs what takes the others thousands. They judge a system
//! that names its [`Family`], and are reported under the invariant whose guarantee they protect.

mod backups;
mod beginnings;
mod candidates;
mod commits;
mod knowledge;
mod leaders;
mod reads;
mod requests;
mod snapshots;
#[cfg(test)]
mod tests;
mod transfers;
mod votes;

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::membership::lacking;
use crate::config::spec::{Cluster, Config};
use crate::config::workload::Reply;
use crate::invariants::support::{Context, Violation, kinds};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::{Fault, MessageKind, Observation, Seen};
use crate::protocol::profile::{Family, Profile};

use backups::Backups;
use beginnings::Beginnings;
use candidates::Candidates;
use commits::Commits;
use knowledge::Knowledge;
use leaders::Leaders;
use reads::Reads;
use requests::Requests;
use snapshots::Snapshots;
use transfers::Transfers;
use votes::Votes;

/// The observations of replicas that the rules need.
pub(in crate::invariants) const INTERESTS: u128 = kinds::APPENDED
    | kinds::TRUNCATED
    | kinds::ACKNOWLEDGED
    | kinds::COMMITTED
    | kinds::CONFIGURATION_APPENDED
    | kinds::STATE_INSTALLED
    | kinds::VOTED
    | kinds::VOTED_FOR
    | kinds::VIEW_CHANGE_STARTED
    | kinds::VIEW_STARTED
    | kinds::ABDICATED
    | kinds::LOADING
    | kinds::RECOVERED
    | kinds::DISK_REPLACED
    | kinds::CONDITIONS
    | kinds::PAUSED
    | kinds::SESSION_EVICTED
    | kinds::INJECTED;

/// The state of the rules in a run.
#[derive(Clone, Debug)]
pub(in crate::invariants) struct Evidence {
    family: Family,
    cluster: Cluster,
    knowledge: Knowledge,
    commits: Commits,
    votes: Votes,
    reads: Reads,
    leaders: Leaders,
    backups: Backups,
    beginnings: Beginnings,
    snapshots: Snapshots,
    requests: Requests,
    transfers: Transfers,
    candidates: Candidates,
    /// The replicas of which a task was starved. That outlasts the heal phase, so they owe nothing in time.
    starved: ReplicaSet,
}

impl Evidence {
    /// `None` if the profile names no family.
    pub fn new(profile: &Profile, config: &Config) -> Option<Self> {
        Some(Evidence {
            family: profile.family()?,
            cluster: config.cluster.clone(),
            knowledge: Knowledge::default(),
            commits: Commits::default(),
            votes: Votes::default(),
            reads: Reads::default(),
            leaders: Leaders::new(config, profile),
            backups: Backups::new(config),
            beginnings: Beginnings::new(config, profile),
            snapshots: Snapshots::new(config),
            requests: Requests::new(config, profile),
            transfers: Transfers::new(config, profile),
            candidates: Candidates::new(config, profile),
            starved: ReplicaSet::default(),
        })
    }

    /// Checks an observation of a replica. Each part sees it, whatever the others find.
    pub fn observe(&mut self, context: &Context<'_>) -> [Option<Box<Violation>>; 9] {
        if context.seen.what == (Observation::Injected { fault: Fault::Starvation }) {
            self.starved.insert(context.id);
        }
        let Evidence {
            family,
            cluster,
            knowledge,
            commits,
            votes,
            reads,
            leaders,
            backups,
            beginnings,
            snapshots,
            requests,
            transfers,
            candidates,
            ..
        } = self;
        let timed = |found: Option<Box<Violation>>| found.filter(|_| !self.starved.has(context.id));
        let found = [
            commits.observe(context, *family, cluster, knowledge),
            votes.observe(context, *family, cluster, knowledge),
            timed(if *family == Family::Raft { leaders.observe(context) } else { None }),
            timed(backups.observe(context)),
            timed(beginnings.observe(context)),
            timed(snapshots.observe(context)),
            timed(requests.observe(context)),
            timed(transfers.observe(context)),
            timed(candidates.observe(context)),
        ];
        reads.observe(context);
        knowledge.observe(context);
        found
    }

    /// Notes an observation of a client.
    pub fn observe_client(&mut self, seen: &Seen) {
        if let Observation::Invoked { client, session, number, operation } = seen.what {
            self.reads.invoked(client, (session, number), seen.event, operation.writes());
        }
    }

    /// A request that is not executed yet reaches a replica.
    pub fn asked(&mut self, id: ReplicaId, at: Time, cluster_view: &ClusterView) {
        self.requests.asked(id, at, cluster_view);
    }

    /// A replica sends the next message.
    pub fn sent(
        &mut self,
        (from, to, kind): (ReplicaId, ReplicaId, MessageKind),
        (at, event): (Time, u64),
        cluster_view: &ClusterView,
    ) {
        match kind {
            MessageKind::Request => self.requests.forwarded(from),
            MessageKind::StartViewChange => self.candidates.asks(from, to, at, cluster_view),
            _ => {}
        }
        self.confirm(from, event, cluster_view);
        self.knowledge.sent(from, to, event, cluster_view);
    }

    /// The message with this number arrives.
    pub fn delivered(
        &mut self,
        (from, to, kind): (ReplicaId, ReplicaId, MessageKind),
        number: u32,
        (at, event): (Time, u64),
        cluster_view: &ClusterView,
    ) {
        let sender = self.knowledge.delivered(from, to, number, event, cluster_view);
        self.leaders.delivered(sender, to, kind, at, cluster_view);
        self.confirm(to, event, cluster_view);
    }

    /// Checks a reply to a request that is not in the log.
    pub fn replied(
        &mut self,
        id: ReplicaId,
        reply: &Reply,
        (at, event): (Time, u64),
        cluster_view: &ClusterView,
    ) -> Option<Box<Violation>> {
        if self.cluster.reads_past_log == 0 {
            return None;
        }
        self.confirm(id, event, cluster_view);
        let confirmed = reads::are_confirmed(&self.cluster).then(|| self.knowledge.confirmed(id));
        self.reads.replied(id, reply, confirmed, (at, event), cluster_view)
    }

    fn confirm(&mut self, id: ReplicaId, event: u64, cluster_view: &ClusterView) {
        if reads::are_confirmed(&self.cluster) {
            // The members may have changed since the read arrived, by way of a joint configuration.
            let logged = cluster_view.replicas[id.index()].configurations.iter().rev();
            let (recent, cluster) = (logged.chain([&cluster_view.initial]).take(3), &self.cluster);
            let is_quorum =
                |those| recent.clone().any(|of| lacking(cluster, of, those, cluster.replication_quorum).is_none());
            self.knowledge.confirm(id, event, is_quorum);
        }
    }
}

/// The replicas for which something holds.
fn those(cluster: &Cluster, holds: impl Fn(ReplicaId) -> bool) -> ReplicaSet {
    let mut those = ReplicaSet::default();
    ReplicaSet::first(cluster.replicas).iter().filter(|id| holds(*id)).for_each(|id| those.insert(id));
    those
}
