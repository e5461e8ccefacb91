//! The part of the crate's interface that changed, for the versions before 0.2.3: indexes are `u64`, appending returns
//! the length of the log, and no write is atomic.

use omnipaxos::ServerConfig;
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::Message;
use omnipaxos::messages::sequence_paxos::PaxosMsg;
use omnipaxos::storage::{Entry, NoSnapshot, StopSign, Storage, StorageResult};
use omnipaxos::util::LogEntry;
use vopr::Options;

use crate::adapter::Compaction;
use crate::storage::{Command, Op, Shared};

/// The ids of the replicas. With gaps, these versions send messages to ids that do not exist.
pub const PIDS: [u64; 8] = [1, 2, 3, 4, 5, 6, 7, 8];

/// These versions are not lied to.
pub const DERIVED_LIES: Option<vopr::DerivedLies<crate::adapter::Packet>> = None;

/// A replica.
pub type Library = omnipaxos::OmniPaxos<Command, Shared>;

impl Entry for Command {
    type Snapshot = NoSnapshot;
}

/// These versions run without snapshots.
pub fn use_snapshots(_: bool) {}

/// Nor is their log trimmed.
pub fn compact(_: &mut Library, _: Compaction) {}

/// Takes the messages to send.
pub fn outgoing(library: &mut Library) -> Vec<Message<Command>> {
    library.outgoing_messages()
}

/// The decided entries after so many.
pub fn decided(library: &Library, from: u64) -> Vec<LogEntry<Command>> {
    library.read_decided_suffix(from).unwrap_or_default()
}

/// No entry: these versions read the first undecided one as decided, and that would end most runs before their other faults.
pub fn read(_: &Library, _: u64) -> Option<LogEntry<Command>> {
    None
}

/// The settings that options choose: none, since no timer ends a batch in these versions.
pub fn settings(_: Options) -> ServerConfig {
    ServerConfig::default()
}

/// The entries with which a message synchronizes a log.
pub fn suffix(message: &PaxosMsg<Command>) -> &[Command] {
    match message {
        PaxosMsg::Promise(promise) => &promise.suffix,
        PaxosMsg::AcceptSync(accept) => &accept.suffix,
        _ => &[],
    }
}

impl Storage<Command> for Shared {
    fn append_entry(&mut self, entry: Command) -> StorageResult<u64> {
        self.append_entries(vec![entry])
    }
    fn append_entries(&mut self, entries: Vec<Command>) -> StorageResult<u64> {
        if !entries.is_empty() {
            self.write(vec![Op::Append(entries)]);
        }
        self.get_log_len()
    }
    fn append_on_prefix(&mut self, from: u64, entries: Vec<Command>) -> StorageResult<u64> {
        self.write(vec![Op::Replace(from, entries)]);
        self.get_log_len()
    }
    fn set_promise(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.write(vec![Op::Promise(ballot)]);
        Ok(())
    }
    fn set_decided_idx(&mut self, index: u64) -> StorageResult<()> {
        self.write(vec![Op::Decided(index)]);
        Ok(())
    }
    fn get_decided_idx(&self) -> StorageResult<u64> {
        Ok(self.0.borrow().decided)
    }
    fn set_accepted_round(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.write(vec![Op::Accepted(ballot)]);
        Ok(())
    }
    fn get_accepted_round(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().accepted)
    }
    fn get_entries(&self, from: u64, to: u64) -> StorageResult<Vec<Command>> {
        Ok(self.0.borrow().entries(from, to))
    }
    fn get_log_len(&self) -> StorageResult<u64> {
        Ok(self.0.borrow().log.len() as u64)
    }
    fn get_suffix(&self, from: u64) -> StorageResult<Vec<Command>> {
        let store = self.0.borrow();
        Ok(store.entries(from, store.log.len() as u64))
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
    fn trim(&mut self, _: u64) -> StorageResult<()> {
        Ok(())
    }
    fn set_compacted_idx(&mut self, _: u64) -> StorageResult<()> {
        Ok(())
    }
    fn get_compacted_idx(&self) -> StorageResult<u64> {
        Ok(0)
    }
    fn set_snapshot(&mut self, _: Option<NoSnapshot>) -> StorageResult<()> {
        Ok(())
    }
    fn get_snapshot(&self) -> StorageResult<Option<NoSnapshot>> {
        Ok(None)
    }
}
