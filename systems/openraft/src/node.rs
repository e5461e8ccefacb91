//! A node: starts `openraft` on its storage, and passes calls and requests to it.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use openraft::error::{Fatal, RaftError};
use openraft::raft::{AppendEntriesRequest, InstallSnapshotRequest};
use openraft::{Config, Raft, SnapshotPolicy};
use vopr::async_host::{Library, Planted, Port, Start, spawn, time};
use vopr::host::NodeSet;
use vopr::host::machine::{Said, command};
use vopr::properties::unreachable as neglected;
use vopr::{
    Case, Cluster, CustomKind, DerivedLies, Feature, Mark, MessageKind, Observation, Options, Phase, Profile,
    ReplicaId, ReplicaSet, Request, Terms,
};

use crate::network::{Message, Network};
use crate::runtime::{IS_TOKIO, Types};
use crate::storage::Storage;
use crate::store::State;

type Metrics = openraft::RaftMetrics<u64, ()>;

/// `openraft` as a [`Library`].
#[derive(Clone)]
pub struct Node {
    raft: Raft<Types>,
    storage: Storage,
    port: Port<Message>,
    /// How often it looks for members with an empty disk.
    interval: Duration,
    /// Whether reads of keys have no entry in the log, and whether the user forgets to ask for that.
    reads_past_log: bool,
    hasty: bool,
}

/// The crate's own settings, which it reads from an empty command line.
static DEFAULTS: LazyLock<Config> = LazyLock::new(Config::default);

/// The settings for a cluster. A follower waits for the lease of its leader, which is the longest election timeout, and then
/// for its own timeout: together up to the cluster's timeout.
fn settings(cluster: &Cluster, options: Options) -> Config {
    let milliseconds = |time: vopr::Time| (time / 1_000_000).max(1);
    let heartbeat_interval = milliseconds(cluster.heartbeat);
    let election_timeout_min = (milliseconds(cluster.view_change_timeout) / 4).max(heartbeat_interval + 1);
    let config = Config {
        heartbeat_interval,
        election_timeout_min,
        election_timeout_max: election_timeout_min * 2,
        snapshot_policy: match cluster.checkpoint_interval {
            0 => SnapshotPolicy::Never,
            interval => SnapshotPolicy::LogsSinceLast(interval.into()),
        },
        max_payload_entries: options.pick("max_payload_entries", &[DEFAULTS.max_payload_entries, 1, 3]),
        snapshot_max_chunk_size: options
            .pick("snapshot_max_chunk_size", &[DEFAULTS.snapshot_max_chunk_size, 256, 2048]),
        max_in_snapshot_log_to_keep: options.pick("max_in_snapshot_log_to_keep", &[0, 2, 20]),
        purge_batch_size: options.pick("purge_batch_size", &[1, 5]),
        // How far behind a learner may be when it becomes a member.
        replication_lag_threshold: options
            .pick("replication_lag_threshold", &[0, 3, DEFAULTS.replication_lag_threshold]),
        install_snapshot_timeout: options
            .pick("install_snapshot_timeout", &[DEFAULTS.install_snapshot_timeout, 2 * heartbeat_interval]),
        ..DEFAULTS.clone()
    };
    config.validate().expect("valid settings")
}

/// The reports of the settings that were drawn.
fn report(config: &Config, triggers: bool) -> [Observation; 2] {
    static SIZES: CustomKind<4> = CustomKind::new(
        "options",
        ["max_payload_entries", "snapshot_max_chunk_size", "max_in_snapshot_log_to_keep", "purge_batch_size"],
    );
    static OTHERS: CustomKind<3> =
        CustomKind::new("more options", ["replication_lag_threshold", "install_snapshot_timeout", "triggers"]);
    let Config { max_payload_entries: entries, snapshot_max_chunk_size: chunk, .. } = *config;
    [
        SIZES.with([entries, chunk, config.max_in_snapshot_log_to_keep, config.purge_batch_size]),
        OTHERS.with([config.replication_lag_threshold, config.install_snapshot_timeout, triggers.into()]),
    ]
    .map(|what| Observation::Custom { what })
}

/// The core of the crate has ended by itself. Its user would restart the process.
fn stopped(why: &Fatal<u64>) -> ! {
    panic!("openraft has stopped: {why}")
}

impl Node {
    /// The answer, or the crate's refusal; `None` if it has stopped at a failed write.
    fn answered<T, E>(&self, answer: Result<T, RaftError<u64, E>>) -> Option<Result<T, E>> {
        match answer {
            Ok(answer) => Some(Ok(answer)),
            Err(RaftError::APIError(refusal)) => Some(Err(refusal)),
            Err(RaftError::Fatal(_)) if self.storage.has_failed() => None,
            Err(RaftError::Fatal(why)) => stopped(&why),
        }
    }

    /// The answer, if the crate gives one and it is no refusal.
    fn granted<T, E>(&self, answer: Result<T, RaftError<u64, E>>) -> Option<T> {
        self.answered(answer)?.ok()
    }

    /// Leader: gives the cluster these members.
    async fn change(&self, members: NodeSet) {
        let voters = self.storage.state().voters();
        let view = self.storage.state().view();
        for added in members.without(voters).iter() {
            // New members receive the log first, as learners. One that is down, or has got yet another disk, may never have it.
            let receives = time::timeout(time::sleep(4 * self.interval), self.raft.add_learner(added, (), true)).await;
            // In a later view, the administrator may have been told that this change is refused.
            if !receives.is_ok_and(|answer| self.granted(answer).is_some()) || self.storage.state().view() != view {
                return;
            }
        }
        let changed = self.granted(self.raft.change_membership(members.iter().collect::<BTreeSet<_>>(), false).await);
        // The administrator would ask again, and so end the joint membership for the crate. Only a new disk or a new leader starts
        // another change meanwhile.
        let is_alone = self.storage.state().view() == view && self.port.disks() == vopr::host::Disks::default();
        if is_alone && changed.and_then(|it| it.membership).is_some_and(|it| it.get_joint_config().len() > 1) {
            neglected!("change_membership returns in a joint membership");
        }
    }

    async fn append(&self, request: &AppendEntriesRequest<Types>) -> Option<Message> {
        let answer = self.granted(self.raft.append_entries(request.clone()).await)?;
        let last = request.entries.last().map(|entry| entry.log_id).or(request.prev_log_id);
        let is_unsynced =
            last.is_some_and(|last| self.storage.in_progress().appends.iter().any(|first| *first <= last.index));
        let mut state = self.storage.state();
        // The storage reports an acknowledgement when its entries are durable. This answer makes one sooner.
        if answer.is_success() && is_unsynced && state.content.vote == Some(request.vote) {
            state.acknowledge();
        }
        Some(Message::Appended(Arc::new(answer)))
    }

    async fn install(&self, request: &InstallSnapshotRequest<Types>) -> Option<Message> {
        let end = request.meta.last_log_id;
        // The crate answers a second snapshot at once, while it still installs the first.
        let alone_at = request.done.then(|| {
            let mut in_progress = self.storage.in_progress();
            in_progress.snapshots.push(end);
            in_progress.snapshots_received += 1;
            (in_progress.snapshots.len() == 1).then_some(in_progress.snapshots_received)
        });
        let answer = self.answered(self.raft.install_snapshot(request.clone()).await)?.map(|answer| answer.vote);
        if let Some(alone_at) = alone_at {
            let (state, mut in_progress) = (self.storage.state(), self.storage.in_progress());
            let is_accepted = answer.as_ref().is_ok_and(|vote| *vote == request.vote);
            let is_held = state.applied.max(state.content.committed) >= end;
            if is_accepted && !is_held && alone_at == Some(in_progress.snapshots_received) {
                neglected!("acknowledges a snapshot before it is durable");
            }
            if let Some(place) = in_progress.snapshots.iter().position(|other| *other == end) {
                in_progress.snapshots.remove(place);
            }
        }
        Some(Message::Received(answer))
    }

    /// Observations come from the storage, so they do not show if the core counts by older members than it has applied.
    fn check_members(&self) {
        let applied = *self.storage.state().membership.log_id();
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow();
        let is_known = metrics.last_applied < applied || *metrics.membership_config.log_id() >= applied;
        assert!(is_known, "openraft counts by older members than it has applied");
    }

    /// A leader that has taken a snapshot since the look `before` drops its log once all others have those entries.
    fn check_log(&self, before: &Metrics, now: &Metrics) {
        let Some((others, snapshot)) = now.replication.as_ref().zip(now.snapshot) else { return };
        let is_own = before.replication.is_some() && before.vote == now.vote && before.last_applied < now.snapshot;
        let is_held = others.values().all(|matched| *matched >= now.snapshot);
        if is_own && is_held && before.membership_config == now.membership_config {
            let (config, purged) = (self.raft.config(), now.purged.map_or(0, |last| last.index));
            let is_dropped = snapshot.index <= purged + config.max_in_snapshot_log_to_keep + config.purge_batch_size;
            assert!(is_dropped, "a leader of openraft keeps entries that nobody needs");
        }
    }

    /// Asks for a heartbeat, a snapshot and a shorter log at moments of its own, as the crate's user may.
    async fn trigger(self, snapshots: bool) {
        loop {
            time::sleep(self.interval / 3).await;
            let trigger = self.raft.trigger();
            let done = match vopr::async_host::random() % 3 {
                0 if snapshots => trigger.snapshot().await,
                1 if snapshots => trigger.purge_log(u64::MAX - 1).await,
                _ => trigger.heartbeat().await,
            };
            self.granted(done.map_err(RaftError::<u64>::Fatal));
        }
    }

    /// Looks now and then whether a member has an empty disk. The leader then replaces its node.
    /// It also ends an abandoned change.
    async fn replace_nodes(self) {
        loop {
            let before = self.raft.metrics().borrow().clone();
            time::sleep(self.interval).await;
            self.check_members();
            self.check_log(&before, &self.raft.metrics().borrow());
            let abandoned = self.storage.state().abandoned();
            if let Some(members) = abandoned {
                spawn(self.clone().reconfigure(members));
            }
            let members = self.storage.state().replaced();
            if let Some(members) = members {
                let _ = time::timeout(time::sleep(4 * self.interval), self.change(members)).await;
            }
        }
    }
}

impl Library for Node {
    type Message = Message;
    const NAME: &'static str = crate::NAME;
    const VERSION: &'static str = "0.9.25";
    const EXEMPT: &'static [(&'static str, &'static str)] = &[(
        "a replica became a member before it had caught up",
        "a learner may become a member when it lacks what was committed in the last moment",
    )];
    const DERIVED_LIES: Option<DerivedLies<Message>> = Some(DerivedLies::new());
    const TOKIO: bool = IS_TOKIO;
    /// A round is the number that `store.rs` makes of a term and its leader.
    const PROFILE: Profile = Profile::RAFT
        .with(&[Feature::Snapshots, Feature::Membership, Feature::JointConsensus, Feature::Reads])
        .with(&[Feature::Transfer, Feature::NewDisks, Feature::SettledLogs, Feature::KeepsUp])
        .with(&[Feature::Options, Feature::PartialPartitions, Feature::SureTransfers, Feature::LoyalVoters])
        .in_terms(Terms::RAFT.view("round"));

    fn not_applicable(case: &Case) -> Option<&'static str> {
        // `swarm` draws only clusters that apply to `combined`. A scenario file may be about slow links, and allow more time.
        if case.scenario == "combined" && 2 * case.config.network.delay_max > case.config.cluster.heartbeat {
            return Some("a round trip may outlast the heartbeat interval, after which the crate gives up a call");
        }
        vopr::host::not_applicable(Self::OFFERS, case)
    }

    fn shows(mark: Mark) -> Option<Mark> {
        match mark {
            // A call that takes longer than the heartbeat interval has failed, and its answer is not read. So less is
            // committed over slow links, and a leader hardly ever commits while the others replace it.
            Mark::CommittedInTrouble(count) => Some(Mark::CommittedInTrouble(count / 2)),
            // Nor in a joint configuration, which a change leaves as soon as that is committed.
            Mark::CommittedDuringViewChange | Mark::CommittedIn(Phase::Joint) => None,
            mark => Some(mark),
        }
    }

    async fn start(start: Start<Message>) -> Self {
        let Start { id, cluster, bugs, records, port } = start;
        let disk = port.disks()[id.index()];
        let storage =
            Storage::new(State::open(port.clone(), id, &cluster, &records), cluster.message_bytes_max.into(), bugs);
        let (network, config) = (Network(port.clone()), settings(&cluster, port.options()));
        let triggers = port.options().pick("triggers", &[false, false, true]);
        if port.options() != Options::DEFAULT {
            for report in report(&config, triggers) {
                port.observe(report);
            }
        }
        let raft =
            Raft::new(vopr::host::node(id, disk), Arc::new(config), network, storage.clone(), storage.clone()).await;
        let raft = raft.unwrap_or_else(|why| stopped(&why));
        let reads_past_log = cluster.reads_past_log > 0 && cluster.sessions_max == 0;
        let interval = Duration::from_nanos(cluster.view_change_timeout);
        let hasty = bugs.has(Planted::ReadWithoutAsking as usize);
        let node = Node { raft, storage, port, interval, reads_past_log, hasty };
        // One member founds the cluster, and the others hear of it. This has no effect on a node with a log. With a new disk,
        // the same replica would found another cluster.
        if cluster.initial().iter().next() == Some(id) && (disk == 0 || bugs.has(Planted::FoundedAgain as usize)) {
            let node = node.clone();
            let members: BTreeSet<u64> = NodeSet::of(cluster.initial(), &node.port.disks()).iter().collect();
            spawn(async move { node.granted(node.raft.initialize(members).await) });
        }
        spawn(node.clone().replace_nodes());
        if triggers {
            spawn(node.clone().trigger(cluster.checkpoint_interval > 0));
        }
        node
    }

    async fn serve(self, _: ReplicaId, call: Message) -> Option<Message> {
        match call {
            Message::Append(request) => self.append(&request).await,
            Message::Vote(request) => {
                let vote = request.vote;
                let answer = self.granted(self.raft.vote(request).await)?;
                if answer.vote_granted {
                    self.storage.state().voted(&vote);
                }
                Some(Message::Voted(answer))
            }
            Message::Snapshot(request) => self.install(&request).await,
            Message::Elect => {
                self.granted(self.raft.trigger().elect().await.map_err(RaftError::<u64>::Fatal));
                None
            }
            Message::Appended(_) | Message::Voted(_) | Message::Received(_) => None,
        }
    }

    async fn request(self, request: Request) {
        let asked = (request.client, request.session, request.number);
        if self.reads_past_log && self.storage.state().read(&command(&request)).is_some() {
            // A refusal names the leader, which the client asks, too.
            let leads = if self.hasty {
                self.storage.state().leads()
            } else {
                self.granted(self.raft.ensure_linearizable().await).is_some()
            };
            let state = self.storage.state();
            if leads && let Some(answer) = state.read(&command(&request)) {
                self.port.tell(state.view(), asked, Said::Answer(answer));
            }
            return;
        }
        if self.storage.state().answer(asked).is_none() {
            // A refusal names the leader, which the client asks, too.
            if self.granted(self.raft.client_write(command(&request)).await).is_none() {
                return;
            }
        }
        let state = self.storage.state();
        if state.leads()
            && let Some(said) = state.answer(asked)
        {
            self.port.tell(state.view(), asked, said);
        }
    }

    async fn reconfigure(self, members: ReplicaSet) {
        if self.storage.state().wish(members) {
            let view = self.storage.state().view();
            self.change(NodeSet::of(members, &self.port.disks())).await;
            self.storage.state().wish_ended(view);
        }
    }

    async fn transfer(self, to: ReplicaId) {
        // There is no answer.
        drop(self.port.call(vopr::host::node(to, self.port.disks()[to.index()]), Message::Elect));
    }

    fn describe_message(message: &Message) -> Option<String> {
        Some(format!("{message:?}"))
    }

    fn kind(message: &Message) -> MessageKind {
        message.kind()
    }

    fn size(message: &Message) -> u64 {
        message.size()
    }

    fn encode(message: &Message, into: &mut Vec<u8>) {
        into.extend(postcard::to_vec(message).expect("a message has a length"));
    }

    fn decode(bytes: &[u8]) -> Option<Message> {
        postcard::from_bytes(bytes).ok()
    }
}
