//! The storage of `omnipaxos`: in memory, and as transactions that the host writes to the disk, one record each.
//!
//! The crate calls its storage while it handles an event. The host waits for the disk before anything that follows from
//! the event leaves the replica. So a call is durable, or the replica has crashed and no other replica has seen its
//! effect. A crash between two calls keeps the first. The writes of one call of `write_atomically` are durable as a
//! whole or not at all.

use std::cell::RefCell;
use std::rc::Rc;

use omnipaxos::ballot_leader_election::Ballot;

/// An entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Command {
    /// Tells apart two entries with one command, as where a client has asked twice: the crate's entries have no ballot.
    pub proposal: u32,
    /// What the host decodes.
    pub bytes: Rc<[u8]>,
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
    /// The crate reads no entry before this index any more.
    Trim(u64),
    /// The index that it remembers for that.
    Compacted(u64),
    /// A snapshot stands for the entries before it.
    Snapshot,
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
    /// The log, from its beginning: the trimmed entries stand for the state machine's own snapshot.
    pub log: Vec<Command>,
    /// The number of entries that the crate has trimmed.
    pub trimmed: u64,
    /// The number that it has stored for that.
    pub compacted: u64,
    /// Whether a snapshot stands for them.
    pub snapshots: bool,
    /// The transactions that are not on the disk yet.
    pub written: Vec<Vec<Op>>,
    /// Whether one of them has broken a property. The replica then does nothing more.
    pub has_objected: bool,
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
            Op::Trim(index) => self.trimmed = *index,
            Op::Compacted(index) => self.compacted = *index,
            Op::Snapshot => self.snapshots = true,
        }
    }

    /// The entries between two indexes; empty unless all of them exist.
    pub fn entries(&self, from: u64, to: u64) -> Vec<Command> {
        // Finding 11 has a message of its own, so that its entry in known.toml hides no other read of trimmed entries.
        if self.decided < self.trimmed && self.trimmed <= self.log.len() as u64 {
            assert!(
                from >= self.trimmed,
                "omnipaxos has compacted past its decided index, and reads what it has dropped"
            );
        }
        assert!(from >= self.trimmed, "omnipaxos reads entries that it has trimmed");
        self.log.get(from as usize..to as usize).map_or_default(<[Command]>::to_vec)
    }
}

/// Encodes a transaction as a record.
pub fn encode(ops: &[Op]) -> Vec<u8> {
    let mut record = Vec::new();
    let ballot = |record: &mut Vec<u8>, tag: u8, ballot: &Ballot| {
        record.push(tag);
        record.extend([ballot.config_id, ballot.n, ballot.priority].into_iter().flat_map(u32::to_le_bytes));
        record.extend(ballot.pid.to_le_bytes());
    };
    let number = |record: &mut Vec<u8>, tag: u8, number: u64| {
        record.push(tag);
        record.extend(number.to_le_bytes());
    };
    for op in ops {
        match op {
            Op::Promise(promised) => ballot(&mut record, 1, promised),
            Op::Accepted(accepted) => ballot(&mut record, 2, accepted),
            Op::Decided(index) => number(&mut record, 3, *index),
            Op::Trim(index) => number(&mut record, 5, *index),
            Op::Compacted(index) => number(&mut record, 6, *index),
            Op::Snapshot => record.push(7),
            Op::Append(entries) | Op::Replace(_, entries) => {
                let from = if let Op::Replace(from, _) = op { *from } else { u64::MAX };
                number(&mut record, 4, from);
                record.extend((entries.len() as u64).to_le_bytes());
                for Command { proposal, bytes } in entries {
                    record.extend(proposal.to_le_bytes());
                    record.extend((bytes.len() as u32).to_le_bytes());
                    record.extend(&**bytes);
                }
            }
        }
    }
    record
}

/// Decodes the transaction of a record.
pub fn decode(mut record: &[u8]) -> Vec<Op> {
    let mut ops = Vec::new();
    while let Some(tag) = take(&mut record, 1).first() {
        let word = |record: &mut &[u8]| u64::from_le_bytes(take(record, 8).try_into().expect("8 bytes"));
        let half = |record: &mut &[u8]| u32::from_le_bytes(take(record, 4).try_into().expect("4 bytes"));
        ops.push(match tag {
            1 | 2 => {
                let [config, n, priority] = std::array::from_fn(|_| half(&mut record));
                let ballot = Ballot::with(config, n, priority, word(&mut record));
                if *tag == 1 { Op::Promise(ballot) } else { Op::Accepted(ballot) }
            }
            3 => Op::Decided(word(&mut record)),
            5 => Op::Trim(word(&mut record)),
            6 => Op::Compacted(word(&mut record)),
            7 => Op::Snapshot,
            _ => {
                let (from, count) = (word(&mut record), word(&mut record));
                let entry = |_| {
                    let (proposal, length) = (half(&mut record), half(&mut record));
                    Command { proposal, bytes: take(&mut record, length as usize).into() }
                };
                let entries = (0..count).map(entry).collect();
                if from == u64::MAX { Op::Append(entries) } else { Op::Replace(from, entries) }
            }
        });
    }
    ops
}

fn take<'a>(record: &mut &'a [u8], length: usize) -> &'a [u8] {
    let (front, rest) = record.split_at(length.min(record.len()));
    *record = rest;
    front
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn transactions_are_decoded_to_themselves() {
        let command = |byte| Command { proposal: u32::from(byte) << 20, bytes: [byte; 5].as_slice().into() };
        let ops = vec![
            Op::Promise(Ballot::with(1, 2, 3, 4)),
            Op::Accepted(Ballot::with(5, 6, 7, 8)),
            Op::Decided(9),
            Op::Append(vec![command(10), command(11)]),
            Op::Replace(1, vec![command(12)]),
            Op::Trim(13),
            Op::Compacted(14),
            Op::Snapshot,
        ];
        assert_eq!(decode(&encode(&ops)), ops);
    }
}
