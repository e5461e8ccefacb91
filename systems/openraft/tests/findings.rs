//! The findings in openraft 0.9.25, shown with the crate alone, on tokio: results/findings/openraft.md. One node runs, and the test plays its peers.
//!
//! The tests assert what the crate does, not what it should do.

#![allow(clippy::result_large_err, reason = "the errors are those of the library")]

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::future::pending;
use std::io::Cursor;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

use openraft::error::{Fatal, InstallSnapshotError, RPCError, RaftError};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse, VoteRequest,
    VoteResponse,
};
use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{
    CommittedLeaderId, Config, Entry, EntryPayload, LogId, LogState, Membership, Raft, RaftLogReader, RaftNetwork,
    RaftNetworkFactory, RaftSnapshotBuilder, ServerState, Snapshot, SnapshotMeta, StorageError, StoredMembership, Vote,
};
use tokio::sync::oneshot;

openraft::declare_raft_types!(Types: D = (), R = (), NodeId = u64, Node = ());

type Stored<T> = Result<T, StorageError<u64>>;

/// What survives a crash. The state machine does not: it begins with the snapshot.
#[derive(Clone, Default)]
struct Disk {
    vote: Option<Vote<u64>>,
    committed: Option<LogId<u64>>,
    purged: Option<LogId<u64>>,
    log: BTreeMap<u64, Entry<Types>>,
    snapshot: Option<SnapshotMeta<u64, ()>>,
}

/// A call to a peer, which waits for the test's answer.
type Call = (AppendEntriesRequest<Types>, oneshot::Sender<AppendEntriesResponse<u64>>);

/// Storage, state machine and network of the node.
#[derive(Clone, Default)]
struct User {
    disk: Arc<Mutex<Disk>>,
    /// Whether `purge` waits until a snapshot covers the entries.
    careful: bool,
    /// The calls to node 2.
    calls: Arc<Mutex<Vec<Call>>>,
    /// What node 2 answers at once, if anything.
    answer: Arc<Mutex<Option<AppendEntriesResponse<u64>>>>,
    /// Whether node 3 accepts all entries; otherwise it is silent.
    third_accepts: bool,
}

impl User {
    fn with(disk: Disk) -> Self {
        User { disk: Arc::new(Mutex::new(disk)), ..User::default() }
    }

    fn disk(&self) -> MutexGuard<'_, Disk> {
        self.disk.lock().unwrap()
    }

    /// Starts node 1. No timeout expires during a test.
    async fn start(&self) -> Result<Raft<Types>, Fatal<u64>> {
        let config = Config {
            heartbeat_interval: 600_000,
            election_timeout_min: 700_000,
            election_timeout_max: 800_000,
            ..Config::default()
        };
        Raft::new(1, Arc::new(config), self.clone(), self.clone(), self.clone()).await
    }

    /// The call to node 2, once the node has nothing else to do.
    async fn call(&self) -> Option<Call> {
        settle().await;
        self.calls.lock().unwrap().pop()
    }
}

impl RaftLogReader<Types> for User {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + Send>(
        &mut self,
        range: R,
    ) -> Stored<Vec<Entry<Types>>> {
        Ok(self.disk().log.range(range).map(|(_, entry)| entry.clone()).collect())
    }

    /// One entry fits into a message.
    async fn limited_get_log_entries(&mut self, start: u64, _: u64) -> Stored<Vec<Entry<Types>>> {
        self.try_get_log_entries(start..=start).await
    }
}

impl RaftLogStorage<Types> for User {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        let disk = self.disk();
        let last = disk.log.values().next_back().map(|entry| entry.log_id);
        Ok(LogState { last_purged_log_id: disk.purged, last_log_id: last.or(disk.purged) })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Stored<()> {
        self.disk().vote = Some(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> Stored<Option<Vote<u64>>> {
        Ok(self.disk().vote)
    }

    async fn save_committed(&mut self, committed: Option<LogId<u64>>) -> Stored<()> {
        self.disk().committed = committed;
        Ok(())
    }

    async fn read_committed(&mut self) -> Stored<Option<LogId<u64>>> {
        Ok(self.disk().committed)
    }

    async fn append<I: IntoIterator<Item = Entry<Types>>>(
        &mut self,
        entries: I,
        done: LogFlushed<Types>,
    ) -> Stored<()> {
        self.disk().log.extend(entries.into_iter().map(|entry| (entry.log_id.index, entry)));
        done.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, from: LogId<u64>) -> Stored<()> {
        self.disk().log.retain(|index, _| *index < from.index);
        Ok(())
    }

    async fn purge(&mut self, upto: LogId<u64>) -> Stored<()> {
        while self.careful && self.disk().snapshot.as_ref().and_then(|meta| meta.last_log_id) < Some(upto) {
            tokio::task::yield_now().await;
        }
        let mut disk = self.disk();
        disk.log.retain(|index, _| *index > upto.index);
        disk.purged = Some(upto);
        Ok(())
    }
}

impl RaftStateMachine<Types> for User {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Stored<(Option<LogId<u64>>, StoredMembership<u64, ()>)> {
        let meta = self.disk().snapshot.clone().unwrap_or_default();
        Ok((meta.last_log_id, meta.last_membership))
    }

    async fn apply<I: IntoIterator<Item = Entry<Types>>>(&mut self, entries: I) -> Stored<Vec<()>> {
        Ok(entries.into_iter().map(drop).collect())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Stored<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }

    /// It takes longer than any test.
    async fn install_snapshot(&mut self, _: &SnapshotMeta<u64, ()>, _: Box<Cursor<Vec<u8>>>) -> Stored<()> {
        pending().await
    }

    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot<Types>>> {
        Ok(self.disk().snapshot.clone().map(|meta| Snapshot { meta, snapshot: Box::default() }))
    }
}

impl RaftSnapshotBuilder<Types> for User {
    async fn build_snapshot(&mut self) -> Stored<Snapshot<Types>> {
        Ok(Snapshot { meta: self.disk().snapshot.clone().unwrap_or_default(), snapshot: Box::default() })
    }
}

struct Peer(u64, User);

impl RaftNetworkFactory<Types> for User {
    type Network = Peer;

    async fn new_client(&mut self, target: u64, (): &()) -> Peer {
        Peer(target, self.clone())
    }
}

type Answer<T, E = openraft::error::Infallible> = Result<T, RPCError<u64, (), RaftError<u64, E>>>;

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Answer<AppendEntriesResponse<u64>> {
        let Peer(id, user) = self;
        if *id == 3 {
            return if user.third_accepts { Ok(AppendEntriesResponse::Success) } else { pending().await };
        }
        if let Some(answer) = user.answer.lock().unwrap().take() {
            return Ok(answer);
        }
        let (sender, answer) = oneshot::channel();
        user.calls.lock().unwrap().push((request, sender));
        Ok(answer.await.expect("the test answers"))
    }

    async fn vote(&mut self, _: VoteRequest<u64>, _: RPCOption) -> Answer<VoteResponse<u64>> {
        pending().await
    }

    async fn install_snapshot(
        &mut self,
        _: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Answer<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        pending().await
    }
}

/// Runs a test on one thread, so that the order of the tasks is fixed.
fn run<T>(test: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap().block_on(test)
}

/// Lets all tasks run until they wait for the test.
async fn settle() {
    for _ in 0..1_000 {
        tokio::task::yield_now().await;
    }
}

/// Node 1 leads term 1, and node 3 leads term 2.
fn id(term: u64, index: u64) -> LogId<u64> {
    LogId::new(CommittedLeaderId::new(term, 2 * term - 1), index)
}

fn members() -> Membership<u64, ()> {
    Membership::new(vec![BTreeSet::from([1, 2, 3])], None)
}

/// The first entry names the members.
fn entry(term: u64, index: u64) -> Entry<Types> {
    let payload = if index == 0 { EntryPayload::Membership(members()) } else { EntryPayload::Blank };
    Entry { log_id: id(term, index), payload }
}

/// The disk of the leader of term 1, with these entries.
fn of_a_leader(indexes: impl Iterator<Item = u64>) -> Disk {
    let log = indexes.map(|index| (index, entry(1, index))).collect();
    Disk { vote: Some(Vote::new_committed(1, 1)), log, ..Disk::default() }
}

fn snapshot(last: LogId<u64>) -> SnapshotMeta<u64, ()> {
    let last_membership = StoredMembership::new(Some(id(1, 0)), members());
    SnapshotMeta { last_log_id: Some(last), last_membership, snapshot_id: last.to_string() }
}

/// The node crashes while it installs a snapshot, and starts again.
async fn restart_during_an_installation(careful: bool) -> Result<(), Fatal<u64>> {
    let vote = Vote::new_committed(2, 3);
    let disk = Disk { vote: Some(vote), committed: Some(id(1, 1)), ..of_a_leader(0..2) };
    let user = User { careful, ..User::with(disk) };
    let raft = user.start().await.expect("a sound disk");
    let snapshot = Snapshot { meta: snapshot(id(2, 5)), snapshot: Box::default() };
    tokio::spawn(async move { raft.install_full_snapshot(vote, snapshot).await });
    settle().await;
    let disk = user.disk().clone();
    User::with(disk).start().await.map(drop)
}

#[test]
fn a_crash_while_a_snapshot_is_installed_leaves_a_node_that_does_not_start() {
    let error = run(restart_during_an_installation(false)).expect_err("the log is gone, and no snapshot is there");
    assert!(error.to_string().contains("Failed to get log entries"), "{error}");
    assert_eq!(run(restart_during_an_installation(true)), Ok(()));
}

/// Node 2 answers that it lacks what the leader has purged, and then answers a heartbeat with a higher vote. `at_once`: before
/// the core has read the first answer. Returns what becomes of the leader.
async fn deposed_before_a_snapshot(at_once: bool) -> Result<ServerState, Fatal<u64>> {
    let disk = Disk { purged: Some(id(1, 5)), snapshot: Some(snapshot(id(1, 5))), ..of_a_leader(6..7) };
    let user = User { third_accepts: true, ..User::with(disk) };
    let raft = user.start().await.expect("a sound disk");
    let (_, first) = user.call().await.expect("a probe");
    assert_eq!(user.disk().committed, Some(id(1, 6)), "so a heartbeat with the commit index follows");
    let higher = AppendEntriesResponse::HigherVote(Vote::new(2, 3));
    if at_once {
        *user.answer.lock().unwrap() = Some(higher);
        first.send(AppendEntriesResponse::Conflict).unwrap();
    } else {
        first.send(AppendEntriesResponse::Conflict).unwrap();
        user.call().await.expect("a heartbeat").1.send(higher).unwrap();
    }
    settle().await;
    let metrics = raft.metrics().borrow().clone();
    metrics.running_state.map(|()| metrics.state)
}

#[test]
fn a_leader_that_is_deposed_when_it_wants_to_send_a_snapshot_stops() {
    assert_eq!(run(deposed_before_a_snapshot(false)), Ok(ServerState::Follower));
    let error = run(deposed_before_a_snapshot(true)).expect_err("it has stopped");
    assert!(error.to_string().contains("replication channel closed"), "{error}");
}

#[test]
fn a_deposed_leader_sends_an_entry_of_its_successor_behind_one_of_its_own() {
    run(async {
        let user = User::with(of_a_leader(0..3));
        let raft = user.start().await.expect("a sound disk");
        user.call().await.expect("entry 0").1.send(AppendEntriesResponse::Success).unwrap();
        let (_, answer) = user.call().await.expect("entry 1");
        let (vote, entries) = (Vote::new_committed(2, 3), vec![entry(2, 1), entry(2, 2)]);
        let replaces = AppendEntriesRequest { vote, prev_log_id: Some(id(1, 0)), entries, leader_commit: None };
        assert!(raft.append_entries(replaces).await.unwrap().is_success());
        answer.send(AppendEntriesResponse::Success).unwrap();
        let (sent, _) = user.call().await.expect("it goes on to send");
        assert_eq!(sent.vote, Vote::new_committed(1, 1));
        assert_eq!((sent.prev_log_id, sent.entries[0].log_id), (Some(id(1, 1)), id(2, 2)), "no leader had this log");
    });
}
