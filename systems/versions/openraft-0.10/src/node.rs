//! A node: starts `openraft` 0.10 on its storage, and passes calls and requests to it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use vopr::async_host::{Library, Planted, Port, Start, spawn, time};
use vopr::host::machine::{Said, command};
use vopr::host::NodeSet;
use openraft::errors::{Fatal, RaftError};
use openraft::{Config, Raft, ReadPolicy, SnapshotPolicy};
use vopr::{Cluster, Phase, Feature, Profile, Terms, Mark, MessageKind, ReplicaId, ReplicaSet, Request};

use crate::network::{Message, Network};
use crate::runtime::{Command, Types};
use crate::storage::Storage;
use crate::store::State;

/// `openraft` as a [`Library`].
#[derive(Clone)]
pub struct Node {
    raft: Raft<Types, Storage>,
    storage: Storage,
    port: Port<Message>,
    /// How often it looks for members with an empty disk.
    interval: Duration,
    /// Whether reads of keys have no entry in the log, and whether the user forgets to ask for that.
    reads_past_log: bool,
    hasty: bool,
}

/// The settings for a cluster. A follower waits for the lease of its leader, which is the longest election timeout, and then
/// for its own timeout: together up to the cluster's timeout.
fn settings(cluster: &Cluster) -> Config {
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
        max_in_snapshot_log_to_keep: 0,
        // How far behind a learner may be when it becomes a member.
        replication_lag_threshold: 0,
        // A replica that has not answered is called again after a heartbeat. By default, the leader waits longer each time, up
        // to a second.
        backoff: Some(format!("{heartbeat_interval}ms {heartbeat_interval}ms {heartbeat_interval}ms")),
        ..Config::default()
    };
    config.validate().expect("valid settings")
}

/// The core of the crate has ended by itself. Its user would restart the process.
fn stopped(why: &Fatal<Types>) -> ! {
    panic!("openraft has stopped: {why}")
}

/// The answer, or the crate's refusal.
fn answered<T, E>(answer: Result<T, RaftError<Types, E>>) -> Result<T, E> {
    match answer {
        Ok(answer) => Ok(answer),
        Err(RaftError::APIError(refusal)) => Err(refusal),
        Err(RaftError::Fatal(why)) => stopped(&why),
    }
}

impl Node {
    /// Leader: gives the cluster these members.
    async fn change(&self, members: NodeSet) {
        let voters = self.storage.state().voters();
        let view = self.storage.state().view();
        for added in members.without(voters).iter() {
            // New members receive the log first, as learners. One that is down, or has got yet another disk, may never have it.
            let receives = time::timeout(time::sleep(4 * self.interval), self.raft.add_learner(added, (), true)).await;
            // In a later view, the administrator may have been told that this change is refused.
            if !receives.is_ok_and(|answer| answered(answer).is_ok()) || self.storage.state().view() != view {
                return;
            }
        }
        let _ = answered(self.raft.change_membership(members.iter().collect::<BTreeSet<_>>(), false).await);
    }

    /// Looks now and then whether a member has an empty disk. The leader then replaces its node.
    /// It also ends an abandoned change.
    async fn replace_nodes(self) {
        loop {
            time::sleep(self.interval).await;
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
    const NAME: &'static str = "openraft";
    const VERSION: &'static str = env!("CARGO_PKG_VERSION");
    const EXEMPT: &'static [(&'static str, &'static str)] = &[(
        "a replica became a member before it had caught up",
        "a learner may become a member when it lacks what was committed in the last moment",
    )];
    /// A round is the number that `store.rs` makes of a term and its leader.
    const PROFILE: Profile = Profile::RAFT
        .with(&[Feature::Snapshots, Feature::Membership, Feature::JointConsensus, Feature::Reads])
        .with(&[Feature::Transfer, Feature::NewDisks, Feature::SettledLogs, Feature::KeepsUp])
        .in_terms(Terms::RAFT.view("round"));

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
        let storage = Storage::new(State::open(port.clone(), id, &cluster, &records), cluster.message_bytes_max.into());
        let network = Network(port.clone());
        let raft =
            Raft::new(vopr::host::node(id, disk), Arc::new(settings(&cluster)), network, storage.clone(), storage.clone())
                .await;
        let raft = answered(raft).expect("valid settings");
        // One member founds the cluster, and the others hear of it. This has no effect on a node with a log. With a new disk,
        // the same replica would found another cluster.
        if cluster.initial().iter().next() == Some(id) && (disk == 0 || bugs.has(Planted::FoundedAgain as usize)) {
            let raft = raft.clone();
            let members: BTreeSet<u64> = NodeSet::of(cluster.initial(), &port.disks()).iter().collect();
            spawn(async move { answered(raft.initialize(members).await) });
        }
        let reads_past_log = cluster.reads_past_log > 0 && cluster.sessions_max == 0;
        let interval = Duration::from_nanos(cluster.view_change_timeout);
        let hasty = bugs.has(Planted::ReadWithoutAsking as usize);
        let node = Node { raft, storage, port, interval, reads_past_log, hasty };
        spawn(node.clone().replace_nodes());
        node
    }

    async fn serve(self, _: ReplicaId, call: Message) -> Option<Message> {
        match call {
            Message::Append(request) => {
                let answer = answered(self.raft.append_entries(Arc::unwrap_or_clone(request)).await);
                answer.ok().map(Message::Appended)
            }
            Message::Vote(request) => {
                let vote = request.vote;
                let answer = answered(self.raft.vote(request).await).ok()?;
                if answer.vote_granted {
                    self.storage.state().voted(&vote);
                }
                Some(Message::Voted(answer))
            }
            Message::Snapshot(vote, snapshot) => {
                let answer = self.raft.install_full_snapshot(vote, Arc::unwrap_or_clone(snapshot)).await;
                Some(Message::Received(answer.unwrap_or_else(|why| stopped(&why))))
            }
            Message::Transfer(request) => {
                let answer = self.raft.handle_transfer_leader(request).await;
                Some(Message::Transferred(answer.unwrap_or_else(|why| stopped(&why))))
            }
            Message::Appended(_) | Message::Voted(_) | Message::Received(_) | Message::Transferred(_) => None,
        }
    }

    async fn request(self, request: Request) {
        let asked = (request.client, request.session, request.number);
        if self.reads_past_log && self.storage.state().read(&command(&request)).is_some() {
            // A refusal names the leader, which the client asks, too.
            let leads = if self.hasty {
                self.storage.state().leads()
            } else {
                answered(self.raft.ensure_linearizable(ReadPolicy::ReadIndex).await).is_ok()
            };
            let state = self.storage.state();
            if leads && let Some(answer) = state.read(&command(&request)) {
                self.port.tell(state.view(), asked, Said::Answer(answer));
            }
            return;
        }
        if self.storage.state().answer(asked).is_none() {
            // A refusal names the leader, which the client asks, too.
            if answered(self.raft.client_write(Command(command(&request))).await).is_err() {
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
        let to = vopr::host::node(to, self.port.disks()[to.index()]);
        self.raft.trigger().transfer_leader(to).await.unwrap_or_else(|why| stopped(&why));
    }

    fn kind(message: &Message) -> MessageKind {
        message.kind()
    }
}
