//! The storage and the state machine that `openraft` asks for, as a careful user writes them.
//!
//! Votes, entries and the committed index are durable before the crate hears so. `append` returns at once, so the crate itself has to wait
//! for the callback. It hears there if the write fails, and has to stop. A purge is written, and nobody waits for it. The state machine is in memory: a restart begins with the snapshot, and the crate applies the
//! log up to the committed index again.

use std::borrow::Cow;
use std::fmt::Debug;
use std::io::Cursor;
use std::ops::{Bound, RangeBounds};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use openraft::storage::{LogFlushed, RaftLogStorage, RaftStateMachine};
use openraft::{EntryPayload, LogState, OptionalSend, RaftLogReader, RaftSnapshotBuilder, Snapshot, StorageError};
use tokio::sync::Notify;
use vopr::BugSet;
use vopr::async_host::{Planted, beside, spawn, time};
use vopr::properties::{suspect, unreachable as neglected};

use crate::content::{Record, Taken};
use crate::runtime::Types;
use crate::store::State;
use crate::types::{Entry, LogId, SnapshotMeta, StoredMembership, Vote, round_of_vote};

/// The storage of a replica; all clones are the same one.
#[derive(Clone)]
pub struct Storage {
    state: Arc<Mutex<State>>,
    /// Wakes the core when a snapshot is installed.
    installed: Arc<Notify>,
    /// The bytes of commands in a message, if that is more than one.
    message_bytes_max: u64,
    /// Whether a write has failed.
    failed: Arc<AtomicBool>,
    bugs: BugSet,
    /// Whether a purge waits for the snapshot that is being installed, or returns and leaves the log to that snapshot.
    purge_waits: bool,
    in_progress: Arc<Mutex<InProgress>>,
    /// For the reader of a replication task: the round of its leader, and [`InProgress::truncations`] when the task began.
    reads_for: Option<((u64, u64), u64)>,
    /// For that reader: how often in a row it has found no entry.
    empty_reads: u32,
}

/// What the storage and the node that calls the crate have to know of each other.
#[derive(Default)]
pub(crate) struct InProgress {
    /// The first index of each append that is not durable.
    pub appends: Vec<u64>,
    /// The ends of the snapshots that the crate has received whole and not answered, and how many it has received.
    pub snapshots: Vec<Option<LogId>>,
    pub snapshots_received: u64,
    /// The ends of the last snapshot that was installed, and of the last purge that the crate has asked for.
    installed: Option<LogId>,
    purged: Option<LogId>,
    truncations: u64,
}

/// How long a process goes on after a failed write, in which the crate must promise nothing, and how long it is down then.
const RESTART: Duration = Duration::from_millis(30);

/// After so many reads without an entry, a replication task has sent heartbeats for longer than an election timeout.
const EMPTY_READS: u32 = 20;

type Stored<T> = Result<T, StorageError<u64>>;

impl Storage {
    pub(crate) fn new(state: State, message_bytes_max: u64, bugs: BugSet) -> Self {
        let purge_waits = state.port.options().pick("purge_waits_for_install", &[true, true, false]);
        let (state, (installed, failed, in_progress)) = (Arc::new(Mutex::new(state)), Default::default());
        Storage {
            state,
            installed,
            message_bytes_max,
            failed,
            bugs,
            purge_waits,
            in_progress,
            reads_for: None,
            empty_reads: 0,
        }
    }

    pub(crate) fn in_progress(&self) -> MutexGuard<'_, InProgress> {
        self.in_progress.lock().expect("no task panicked before")
    }

    /// The round of the stored vote, and how often the log was truncated.
    fn reign(&self) -> Option<((u64, u64), u64)> {
        let round = round_of_vote(&self.state().content.vote?);
        Some((round, self.in_progress().truncations))
    }

    /// A leader that has removed itself steps down without another vote.
    fn is_removed(&self) -> bool {
        let state = self.state();
        let leader = state.content.vote.and_then(|vote| vote.leader_id().voted_for());
        leader.is_some_and(|leader| state.voters().iter().all(|voter| voter != leader))
    }

    /// Whether the state machine has yet to install a snapshot that the crate has received, and that reaches `last`.
    fn awaits_snapshot(&self, last: LogId) -> bool {
        self.state().applied < Some(last) && self.in_progress().snapshots.iter().any(|end| *end >= Some(last))
    }

    /// Whether a write has failed, so that the process is about to end.
    pub(crate) fn has_failed(&self) -> bool {
        self.failed.load(Ordering::Relaxed)
    }

    fn fail(&self) {
        self.failed.store(true, Ordering::Relaxed);
        let port = self.state().port.clone();
        spawn(async move {
            time::sleep(RESTART).await;
            port.exit(RESTART.as_nanos() as u64);
        });
    }

    /// The state, which is not held while a task waits.
    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no task panicked before")
    }
}

impl RaftLogReader<Types> for Storage {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> Stored<Vec<Entry>> {
        let content = &self.state().content;
        let from = match range.start_bound() {
            Bound::Included(index) => *index,
            Bound::Excluded(index) => index + 1,
            Bound::Unbounded => 0,
        };
        let entries = content.entries.iter().skip(from.saturating_sub(content.first()) as usize);
        Ok(entries.take_while(|entry| range.contains(&entry.log_id.index)).cloned().collect())
    }

    /// One message has so much of the log.
    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> Stored<Vec<Entry>> {
        let mut entries = self.try_get_log_entries(start..end).await?;
        let mut bytes = 0;
        let size = |entry: &Entry| if let EntryPayload::Normal(command) = &entry.payload { command.len() } else { 0 };
        let fit = entries.iter().take_while(|entry| {
            bytes += size(entry) as u64;
            bytes <= self.message_bytes_max
        });
        let fit = fit.count().max(1);
        entries.truncate(fit);
        self.empty_reads = if entries.is_empty() { self.empty_reads.saturating_add(1) } else { 0 };
        // Finding 3 in results/findings/openraft.md.
        if let Some((before, now)) = self.reads_for.zip(self.reign())
            && (before.0 != now.0 || self.is_removed())
        {
            if entries.first().is_some_and(|first| before.1 != now.1 || first.log_id.index != start) {
                suspect("a deposed leader sends entries from a log that has changed since");
            } else if self.empty_reads >= EMPTY_READS {
                suspect("a deposed leader keeps sending heartbeats in the place of entries that it has dropped");
            }
        }
        Ok(entries)
    }
}

impl RaftLogStorage<Types> for Storage {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        let content = &self.state().content;
        Ok(LogState { last_purged_log_id: content.purged, last_log_id: content.last() })
    }

    async fn get_log_reader(&mut self) -> Self {
        Storage { reads_for: self.reign(), ..self.clone() }
    }

    async fn save_vote(&mut self, vote: &Vote) -> Stored<()> {
        let written = self.state().save_vote(*vote);
        written.await;
        self.state().saved_vote(*vote);
        Ok(())
    }

    async fn read_vote(&mut self) -> Stored<Option<Vote>> {
        Ok(self.state().content.vote)
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> Stored<()> {
        let written = {
            let mut state = self.state();
            if let Some(last) = committed {
                state.commit(last);
            }
            state.write(Record::Committed(committed))
        };
        // Clients are answered next. A leader that restarts goes on in its term, and serves reads from this index.
        if !self.bugs.has(Planted::COMMIT_INDEX_NOT_DURABLE) {
            written.await;
        }
        Ok(())
    }

    async fn read_committed(&mut self) -> Stored<Option<LogId>> {
        Ok(self.state().content.committed)
    }

    async fn append<I>(&mut self, entries: I, callback: LogFlushed<Types>) -> Stored<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<Entry> = entries.into_iter().collect();
        let first = entries.first().map_or(u64::MAX, |entry| entry.log_id.index);
        let written = {
            let (mut state, mut in_progress) = (self.state(), self.in_progress());
            // Installing a snapshot has dropped those entries already, so nothing else would show this.
            if in_progress.purged < in_progress.installed {
                neglected!("does not purge the log that a snapshot replaces");
            }
            in_progress.appends.push(first);
            state.append(&entries);
            state.write(Record::Append(Cow::Owned(entries)))
        };
        let storage = self.clone();
        let calls_back = async move {
            let result = written.or_failure().await;
            if result.is_ok() {
                storage.in_progress().appends.retain(|other| *other != first);
                if storage.in_progress().appends.is_empty() {
                    storage.state().acknowledge();
                }
            } else {
                storage.fail();
            }
            callback.log_io_completed(result);
        };
        beside(calls_back).await;
        Ok(())
    }

    async fn truncate(&mut self, from: LogId) -> Stored<()> {
        self.in_progress().truncations += 1;
        let written = self.state().truncate(from.index);
        written.await;
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> Stored<()> {
        self.in_progress().purged = Some(upto);
        // Finding 1 in results/findings/openraft.md: the crate drops the log while its state machine still installs the snapshot that
        // replaces it. A crash between the two would leave neither. No other purge waits.
        while self.awaits_snapshot(upto) {
            if self.bugs.has(Planted::DroppedBeforeInstalled as usize) {
                // Without a report, the run goes on to the harm.
                self.state().drop_log(upto, false);
                return Ok(());
            }
            // Waiting holds up the crate's core, and so hides whether the crate itself waits before it answers the leader.
            if !self.purge_waits {
                return Ok(());
            }
            self.installed.notified().await;
        }
        self.state().purge(upto);
        Ok(())
    }
}

fn snapshot(taken: Taken) -> Snapshot<Types> {
    Snapshot { meta: taken.meta, snapshot: Box::new(Cursor::new(taken.data)) }
}

impl RaftStateMachine<Types> for Storage {
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> Stored<(Option<LogId>, StoredMembership)> {
        let state = self.state();
        Ok((state.applied, state.membership.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> Stored<Vec<()>>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut state = self.state();
        Ok(entries.into_iter().map(|entry| state.apply(&entry)).collect())
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        let taken = self.state().take();
        Builder { storage: self.clone(), taken }
    }

    async fn begin_receiving_snapshot(&mut self) -> Stored<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, data: Box<Cursor<Vec<u8>>>) -> Stored<()> {
        let taken = Taken { meta: meta.clone(), data: data.into_inner() };
        let written = self.state().receive(&taken);
        if let Some(written) = written {
            written.await;
        }
        self.state().installed(&taken);
        self.in_progress().installed = meta.last_log_id;
        self.installed.notify_one();
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot<Types>>> {
        Ok(self.state().content.snapshot.clone().map(snapshot))
    }
}

/// Stores a snapshot, which has the state at the time when the builder was made.
pub struct Builder {
    storage: Storage,
    taken: Taken,
}

impl RaftSnapshotBuilder<Types> for Builder {
    async fn build_snapshot(&mut self) -> Stored<Snapshot<Types>> {
        let written = self.storage.state().write_snapshot(&self.taken);
        if let Some(written) = written {
            written.await;
            self.storage.state().checkpointed(&self.taken);
        }
        Ok(snapshot(self.taken.clone()))
    }
}
