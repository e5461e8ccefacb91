//! The storage and the state machine that `openraft` asks for, as a careful user writes them.
//!
//! Votes, entries and the committed index are durable before the crate hears so. It hears if a write of entries fails, and has to stop.
//! The beginning of the log is written,
//! and nobody waits for it. The state machine is in memory: a restart begins with the snapshot, and the crate applies the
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
use vopr::async_host::{Planted, spawn, time};

use crate::content::{Record, Taken};
use crate::runtime::Types;
use crate::store::State;
use crate::types::{Entry, LogId, SnapshotMeta, StoredMembership, Vote};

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
}

/// How long a process goes on after a failed write, in which the crate must promise nothing, and how long it is down then.
const RESTART: Duration = Duration::from_millis(30);

type Stored<T> = Result<T, StorageError<u64>>;

impl Storage {
    pub(crate) fn new(state: State, message_bytes_max: u64, bugs: BugSet) -> Self {
        let (installed, failed) = Default::default();
        Storage { state: Arc::new(Mutex::new(state)), installed, message_bytes_max, failed, bugs }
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
        self.clone()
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
        let written = {
            let entries: Vec<Entry> = entries.into_iter().collect();
            let mut state = self.state();
            state.append(&entries);
            state.write(Record::Append(Cow::Owned(entries)))
        };
        let result = written.or_failure().await;
        match result {
            Ok(()) => self.state().acknowledge(),
            Err(_) => self.fail(),
        }
        callback.log_io_completed(result);
        Ok(())
    }

    async fn truncate(&mut self, from: LogId) -> Stored<()> {
        let written = self.state().truncate(from.index);
        written.await;
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> Stored<()> {
        // The crate drops the log while its state machine still installs the snapshot that replaces it. A crash between the
        // two would leave neither (docs/findings/openraft.md).
        let hasty = self.bugs.has(Planted::DroppedBeforeInstalled as usize);
        while !hasty && !self.state().covers(upto) {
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
