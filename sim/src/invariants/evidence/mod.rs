//! The safety arguments of Raft and Paxos, step by step: each decisive step needs its reason, and the replica has to know it.
//!
//! A wrong step rarely has a consequence, so these rules find in a few runs what takes the others thousands. They judge a system
//! that names its [`Family`], and are reported under the invariant whose guarantee they protect.

mod backups;
mod ballots;
mod beginnings;
mod candidates;
mod commits;
mod knowledge;
mod leaders;
mod members;
mod promises;
mod reads;
mod requests;
mod snapshots;
mod stalls;
#[cfg(test)]
mod tests;
mod transfers;
mod votes;

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::membership::lacking;
use crate::config::spec::{Cluster, Config};
use crate::config::workload::Reply;
use crate::invariants::support::{Context, Syncs, Violation, kinds};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::{Fault, MessageKind, Observation, Seen};
use crate::protocol::profile::{Family, Profile};

use backups::Backups;
use beginnings::Beginnings;
use candidates::Candidates;
use commits::Commits;
use knowledge::Knowledge;
use leaders::Leaders;
use members::Members;
use promises::Promises;
use reads::Reads;
use requests::Requests;
use snapshots::Snapshots;
use stalls::Stalls;
use transfers::Transfers;
use votes::Votes;

/// The observations of replicas that the rules need.
pub(in crate::invariants) const INTERESTS: u128 = kinds::APPENDED
    | kinds::TRUNCATED
    | kinds::ACKNOWLEDGED
    | kinds::COMMITTED
    | kinds::CONFIGURATION_APPENDED
    | kinds::CHECKPOINTED
    | kinds::STATE_TRANSFER_STARTED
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
    | kinds::RESUMED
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
    promises: Promises,
    members: Members,
    stalls: Stalls,
    /// The events in which each replica's last configuration, and the one before it, came into force.
    reconfigured: [[u64; 2]; REPLICAS_MAX],
    /// The replicas of which a task was starved. That outlasts the heal phase, so they owe nothing in time.
    starved: ReplicaSet,
}

impl Evidence {
    /// `None` if the profile names no family.
    pub(super) fn new(profile: &Profile, config: &Config) -> Option<Self> {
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
            promises: Promises::default(),
            members: Members::new(config),
            stalls: Stalls::default(),
            reconfigured: [[0; 2]; REPLICAS_MAX],
            starved: ReplicaSet::default(),
        })
    }

    /// Checks an observation of a replica. Each part sees it, whatever the others find.
    pub(super) fn observe(&mut self, context: &Context<'_>, syncs: &Syncs) -> [Option<Box<Violation>>; 11] {
        let (event, reconfigured) = (context.seen.event, &mut self.reconfigured[context.id.index()]);
        match context.seen.what {
            Observation::Injected { fault: Fault::Starvation } => self.starved.insert(context.id),
            Observation::ConfigurationAppended { .. } => *reconfigured = [event, reconfigured[0]],
            Observation::StateInstalled { .. } => *reconfigured = [event; 2],
            _ => {}
        }
        self.stalls.observe(context);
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
            promises,
            members,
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
            // A starved task reports its changes late.
            timed(promises.observe(context, syncs)),
            if *family == Family::Raft { members.observe(context, self.starved) } else { None },
        ];
        reads.observe(context);
        knowledge.observe(context);
        found
    }

    /// Notes an observation of a client.
    pub(super) fn observe_client(&mut self, seen: &Seen) {
        if let Observation::Invoked { client, session, number, operation } = seen.what {
            self.reads.invoked(client, (session, number), seen.event, operation.writes());
        }
    }

    /// A request that is not executed yet reaches a replica.
    pub(super) fn asked(&mut self, id: ReplicaId, at: Time, cluster_view: &ClusterView) {
        self.requests.asked(id, at, cluster_view);
    }

    /// A replica sends the next message.
    pub(super) fn sent(
        &mut self,
        (from, to, kind): (ReplicaId, ReplicaId, MessageKind),
        (at, event): (Time, u64),
        cluster_view: &ClusterView,
    ) {
        if matches!(kind, MessageKind::Prepare | MessageKind::Commit) {
            self.stalls.sends_as_leader(from, cluster_view);
        }
        match kind {
            MessageKind::Request => self.requests.forwarded(from),
            MessageKind::StartViewChange => {
                self.candidates.asks(from, to, at, cluster_view);
                self.members.asks(from);
            }
            MessageKind::State => self.stalls.sends_snapshot(from, cluster_view),
            MessageKind::Commit => self.stalls.sends_heartbeat(to, cluster_view),
            _ => {}
        }
        self.confirm(from, event, cluster_view);
        self.knowledge.sent(from, to, event, cluster_view);
    }

    /// The message with this number arrives.
    pub(super) fn delivered(
        &mut self,
        (from, to, kind): (ReplicaId, ReplicaId, MessageKind),
        number: u32,
        (at, event): (Time, u64),
        cluster_view: &ClusterView,
    ) {
        let sender = self.knowledge.delivered(from, to, number, event, cluster_view);
        self.leaders.delivered(sender, to, kind, at, cluster_view);
        self.promises.delivered(sender, to, event, cluster_view.replicas[from.index()].view);
        self.members.delivered(to, at);
        self.confirm(to, event, cluster_view);
    }

    /// Checks a reply to a request that is not in the log.
    pub(super) fn replied(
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

    /// The state in which a Raft has stalled, if it is a familiar one.
    pub(super) fn diagnose(&self, cluster_view: &ClusterView) -> Option<&'static str> {
        if self.family == Family::Raft { self.stalls.diagnose(&self.cluster, cluster_view) } else { None }
    }

    /// The state in which a Paxos breaks this rule, if it is a familiar one.
    pub(super) fn diagnose_ballots(&self, rule: &str, cluster_view: &ClusterView) -> Option<&'static str> {
        if self.family == Family::Paxos { ballots::diagnose(rule, &self.cluster, cluster_view) } else { None }
    }

    fn confirm(&mut self, id: ReplicaId, event: u64, cluster_view: &ClusterView) {
        if reads::are_confirmed(&self.cluster) {
            // A read may be confirmed by the members that were in force when it arrived.
            let logged = cluster_view.replicas[id.index()].configurations.iter().rev();
            let (cluster, [last, before]) = (&self.cluster, self.reconfigured[id.index()]);
            for (of, until) in logged.chain([&cluster_view.initial]).zip([event, last, before]) {
                let is_quorum = |those| lacking(cluster, of, those, cluster.replication_quorum).is_none();
                self.knowledge.confirm(id, (event, until), is_quorum);
            }
        }
    }
}

/// The replicas for which something holds.
fn those(cluster: &Cluster, holds: impl Fn(ReplicaId) -> bool) -> ReplicaSet {
    let mut those = ReplicaSet::default();
    ReplicaSet::first(cluster.replicas).iter().filter(|id| holds(*id)).for_each(|id| those.insert(id));
    those
}
