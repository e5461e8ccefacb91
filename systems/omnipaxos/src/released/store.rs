//! The content of the storage, and its records.

use std::cell::RefCell;
use std::rc::Rc;

use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::storage::{Entry, NoSnapshot};

use crate::storage;

/// An entry of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    /// Tells apart two entries with one command, as where a client has asked twice: the crate's entries have no ballot.
    pub proposal: u32,
    /// What the host decodes.
    pub bytes: Rc<[u8]>,
}

impl Entry for Command {
    type Snapshot = NoSnapshot;
}

/// An operation on the storage.
#[derive(Clone, Debug, PartialEq)]
pub enum Op {
    /// The ballot that was promised.
    Promise(Ballot),
    /// The ballot in which the log was accepted.
    Accepted(Ballot),
    /// How much of the log is decided.
    Decided(u64),
    /// Entries at the end of the log.
    Append(Vec<Command>),
    /// Entries that replace everything from this index on.
    Replace(u64, Vec<Command>),
}

/// The content, and the transactions written since they were last taken.
#[derive(Clone, Debug, Default)]
pub struct Store {
    /// The ballot that was promised.
    pub promise: Option<Ballot>,
    /// The ballot in which the log was accepted.
    pub accepted: Option<Ballot>,
    /// How much of the log is decided.
    pub decided: u64,
    /// The log.
    pub log: Vec<Command>,
    /// The transactions that are not on the disk yet.
    pub written: Vec<Vec<Op>>,
}

/// The storage, shared by the crate and the adapter.
#[derive(Clone, Debug, Default)]
pub struct Shared(pub Rc<RefCell<Store>>);

impl Shared {
    /// Applies these operations as one transaction.
    pub fn write(&self, ops: Vec<Op>) {
        let store = &mut *self.0.borrow_mut();
        for op in &ops {
            store.apply(op);
        }
        store.written.push(ops);
    }
}

impl Store {
    /// Applies one operation.
    pub fn apply(&mut self, op: &Op) {
        match op {
            Op::Promise(ballot) => self.promise = Some(*ballot),
            Op::Accepted(ballot) => self.accepted = Some(*ballot),
            Op::Decided(index) => self.decided = *index,
            Op::Append(entries) => self.log.extend_from_slice(entries),
            Op::Replace(from, entries) => {
                // Past the end of the log there is nothing to replace. The crate's own storages append in this case as
                // well.
                self.log.truncate(usize::try_from(*from).unwrap_or(usize::MAX));
                self.log.extend_from_slice(entries);
            }
        }
    }

    /// The entries between two indexes; empty unless all of them exist.
    pub fn entries(&self, from: u64, to: u64) -> Vec<Command> {
        self.log.get(from as usize..to as usize).map(<[Command]>::to_vec).unwrap_or_default()
    }
}

/// Encodes a transaction as a record.
pub fn encode(ops: &[Op]) -> Vec<u8> {
    let commands = |entries: &[Command]| {
        entries.iter().map(|entry| storage::Command { proposal: entry.proposal, bytes: entry.bytes.clone() }).collect()
    };
    let translate = |op: &Op| match op {
        Op::Promise(ballot) => storage::Op::Promise(*ballot),
        Op::Accepted(ballot) => storage::Op::Accepted(*ballot),
        Op::Decided(index) => storage::Op::Decided(*index),
        Op::Append(entries) => storage::Op::Append(commands(entries)),
        Op::Replace(from, entries) => storage::Op::Replace(*from, commands(entries)),
    };
    storage::encode(&ops.iter().map(translate).collect::<Vec<_>>())
}

/// Decodes the transaction of a record.
pub fn decode(record: &[u8]) -> Vec<Op> {
    let commands = |entries: Vec<storage::Command>| {
        entries.into_iter().map(|entry| Command { proposal: entry.proposal, bytes: entry.bytes }).collect()
    };
    let translate = |op| match op {
        storage::Op::Promise(ballot) => Some(Op::Promise(ballot)),
        storage::Op::Accepted(ballot) => Some(Op::Accepted(ballot)),
        storage::Op::Decided(index) => Some(Op::Decided(index)),
        storage::Op::Append(entries) => Some(Op::Append(commands(entries))),
        storage::Op::Replace(from, entries) => Some(Op::Replace(from, commands(entries))),
        // The whole log stays.
        storage::Op::Trim(_) | storage::Op::Compacted(_) | storage::Op::Snapshot => None,
    };
    storage::decode(record).into_iter().filter_map(translate).collect()
}
