//! The part of the crate's interface that changed, for version 0.2.3 and later: indexes are `usize`, and a log is
//! synchronized with `write_atomically`.

use std::cell::Cell;

use omnipaxos::ServerConfig;
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::Message;
use omnipaxos::messages::sequence_paxos::PaxosMsg;
use omnipaxos::storage::{Entry, Snapshot, StopSign, Storage, StorageOp, StorageResult};
use omnipaxos::util::LogEntry;
use vopr::properties::always_or_unreachable;
use vopr::{DerivedLies, Options, Shape};

use crate::adapter::{Compaction, Packet};
use crate::storage::{Command, Op, Shared};

/// The ids of the replicas. They have gaps, but are small: the crate's memory grows with the highest.
pub const PIDS: [u64; 8] = [2, 3, 5, 9, 10, 14, 17, 23];

/// Any field of a message may lie but its sender, whom the connection tells.
pub const DERIVED_LIES: Option<DerivedLies<Packet>> = Some(DerivedLies::through(
    |packet| Shape::of(&packet.message),
    |packet, shape| match shape.build::<Message<Command>>()? {
        message if message.get_sender() == packet.message.get_sender() => Ok(Packet { message, ..*packet }),
        _ => Err("another sender".to_string()),
    },
));

/// A replica.
pub type Library = omnipaxos::OmniPaxos<Command, Shared>;

/// A snapshot: all of its commands, so that any difference from the log shows.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct History(pub Vec<Command>);

thread_local! {
    static USES_SNAPSHOTS: Cell<bool> = const { Cell::new(false) };
}

impl Entry for Command {
    type Snapshot = History;
}

impl Snapshot<Command> for History {
    fn create(entries: &[Command]) -> Self {
        History(entries.to_vec())
    }
    fn merge(&mut self, delta: Self) {
        self.0.extend(delta.0);
    }
    fn use_snapshots() -> bool {
        USES_SNAPSHOTS.get()
    }
}

/// Whether the next calls synchronize logs by snapshots. The crate asks a type for that, and here it is an option.
pub fn use_snapshots(uses: bool) {
    USES_SNAPSHOTS.set(uses);
}

/// Drops as much of the log as the crate allows. It refuses what is too early.
pub fn compact(library: &mut Library, how: Compaction) {
    let _ = match how {
        Compaction::Never => Ok(()),
        Compaction::Trim => library.trim(None),
        Compaction::Snapshot => library.snapshot(None, true),
        Compaction::SnapshotEverywhere => library.snapshot(Some(library.get_decided_idx()), false),
    };
    if matches!(how, Compaction::Snapshot | Compaction::SnapshotEverywhere) {
        let covers = library.get_compacted_idx() >= library.get_decided_idx();
        always_or_unreachable!(covers, "a snapshot replaces the decided entries");
    }
}

/// Takes the messages to send.
pub fn outgoing(library: &mut Library) -> Vec<Message<Command>> {
    let mut messages = Vec::new();
    library.take_outgoing_messages(&mut messages);
    messages
}

/// The decided entries after so many.
pub fn decided(library: &Library, from: u64) -> Vec<LogEntry<Command>> {
    library.read_decided_suffix(from as usize).unwrap_or_default()
}

/// The entry after so many.
pub fn read(library: &Library, index: u64) -> Option<LogEntry<Command>> {
    library.read(index as usize)
}

/// The settings that options choose.
pub fn settings(options: Options) -> ServerConfig {
    ServerConfig {
        batch_size: options.pick("batch_size", &[1, 2, 5]),
        flush_batch_tick_timeout: options.pick("flush_batch_tick_timeout", &[2, 1, 4]),
        buffer_size: options.pick("buffer_size", &[ServerConfig::default().buffer_size, 1]),
        ..ServerConfig::default()
    }
}

/// The entries with which a message synchronizes a log.
pub fn suffix(message: &PaxosMsg<Command>) -> &[Command] {
    match message {
        PaxosMsg::Promise(promise) => promise.log_sync.as_ref().map_or(&[], |sync| &sync.suffix),
        PaxosMsg::AcceptSync(accept) => &accept.log_sync.suffix,
        _ => &[],
    }
}

impl Storage<Command> for Shared {
    fn write_atomically(&mut self, ops: Vec<StorageOp<Command>>) -> StorageResult<()> {
        let mut translated = Vec::new();
        for op in ops {
            let op = match op {
                StorageOp::AppendEntry(entry) => Op::Append(vec![entry]),
                StorageOp::AppendEntries(entries) => Op::Append(entries),
                StorageOp::AppendOnPrefix(from, entries) => Op::Replace(from as u64, entries),
                StorageOp::SetPromise(ballot) => Op::Promise(ballot),
                StorageOp::SetDecidedIndex(index) => Op::Decided(index as u64),
                StorageOp::SetAcceptedRound(ballot) => Op::Accepted(ballot),
                StorageOp::Trim(index) => Op::Trim(index as u64),
                StorageOp::SetCompactedIdx(index) => Op::Compacted(index as u64),
                StorageOp::SetSnapshot(Some(History(commands))) => {
                    let covers = translated.contains(&Op::Compacted(commands.len() as u64));
                    always_or_unreachable!(covers, "a snapshot has as many entries as it replaces");
                    let store = &mut *self.0.borrow_mut();
                    store.has_objected |= !covers;
                    let held = commands.iter().zip(&store.log).take_while(|(new, old)| new == old).count();
                    if held < commands.len() {
                        translated.push(Op::Replace(held as u64, commands[held..].to_vec()));
                    }
                    // Another replica may have been started with snapshots.
                    use_snapshots(true);
                    Op::Snapshot
                }
                // There is only one configuration.
                StorageOp::SetStopsign(_) | StorageOp::SetSnapshot(None) => continue,
            };
            translated.push(op);
        }
        self.write(translated);
        Ok(())
    }
    fn append_entry(&mut self, entry: Command) -> StorageResult<()> {
        self.append_entries(vec![entry])
    }
    fn append_entries(&mut self, entries: Vec<Command>) -> StorageResult<()> {
        if !entries.is_empty() {
            self.write(vec![Op::Append(entries)]);
        }
        Ok(())
    }
    fn append_on_prefix(&mut self, from: usize, entries: Vec<Command>) -> StorageResult<()> {
        self.write(vec![Op::Replace(from as u64, entries)]);
        Ok(())
    }
    fn set_promise(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.write(vec![Op::Promise(ballot)]);
        Ok(())
    }
    fn set_decided_idx(&mut self, index: usize) -> StorageResult<()> {
        self.write(vec![Op::Decided(index as u64)]);
        Ok(())
    }
    fn get_decided_idx(&self) -> StorageResult<usize> {
        Ok(self.0.borrow().decided as usize)
    }
    fn set_accepted_round(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.write(vec![Op::Accepted(ballot)]);
        Ok(())
    }
    fn get_accepted_round(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().accepted)
    }
    fn get_entries(&self, from: usize, to: usize) -> StorageResult<Vec<Command>> {
        Ok(self.0.borrow().entries(from as u64, to as u64))
    }
    fn get_log_len(&self) -> StorageResult<usize> {
        let store = self.0.borrow();
        Ok(store.log.len() - store.trimmed as usize)
    }
    fn get_suffix(&self, from: usize) -> StorageResult<Vec<Command>> {
        let store = self.0.borrow();
        Ok(store.entries(from as u64, store.log.len() as u64))
    }
    fn get_promise(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().promise)
    }
    fn set_stopsign(&mut self, _: Option<StopSign>) -> StorageResult<()> {
        Ok(())
    }
    fn get_stopsign(&self) -> StorageResult<Option<StopSign>> {
        Ok(None)
    }
    fn trim(&mut self, index: usize) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::Trim(index)])
    }
    fn set_compacted_idx(&mut self, index: usize) -> StorageResult<()> {
        self.write_atomically(vec![StorageOp::SetCompactedIdx(index)])
    }
    fn get_compacted_idx(&self) -> StorageResult<usize> {
        Ok(self.0.borrow().compacted as usize)
    }
    fn set_snapshot(&mut self, snapshot: Option<History>) -> StorageResult<()> {
        let index = self.get_compacted_idx()?;
        self.write_atomically(vec![StorageOp::SetCompactedIdx(index), StorageOp::SetSnapshot(snapshot)])
    }
    fn get_snapshot(&self) -> StorageResult<Option<History>> {
        let store = self.0.borrow();
        Ok((store.snapshots && store.compacted > 0)
            .then(|| History(store.log.iter().take(store.compacted as usize).cloned().collect())))
    }
}
