//! The log: entries behind a snapshot, and the memberships in them.

use std::rc::Rc;

use serde::{Deserialize, Serialize};
use sim::{EntryHash, ReplicaSet};

/// An entry. Its index follows from its place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that made it.
    pub term: u64,
    /// What it says.
    pub content: Content,
}

/// The content of an entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Content {
    /// Nothing: the first entry of a leader.
    Nothing,
    /// A command of a client.
    Command(#[serde(serialize_with = "at_once")] Rc<[u8]>),
    /// The members from here on.
    Members(ReplicaSet),
}

/// The state that replaces the beginning of a log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snapshot {
    /// The last entry that it contains.
    pub index: u64,
    /// The term of this entry.
    pub term: u64,
    /// The identity of this entry.
    pub hash: EntryHash,
    /// The members at this entry.
    pub members: ReplicaSet,
    /// How many times they had been changed.
    pub epoch: u64,
    /// The state of the machine.
    #[serde(serialize_with = "at_once")]
    pub state: Rc<[u8]>,
}

/// Writes the same as a list of bytes, and not one by one.
fn at_once<S: serde::Serializer>(bytes: &[u8], to: S) -> Result<S::Ok, S::Error> {
    to.serialize_bytes(bytes)
}

/// The log of a replica.
#[derive(Clone, Debug)]
pub struct Log {
    /// What is before the entries.
    pub snapshot: Snapshot,
    entries: Vec<(Entry, EntryHash)>,
    /// The entries that change the members: each with its index.
    changes: Vec<(u64, ReplicaSet)>,
}

impl Log {
    /// An empty log behind a snapshot.
    pub fn new(snapshot: Snapshot) -> Self {
        Log { snapshot, entries: Vec::new(), changes: Vec::new() }
    }

    /// The index of the last entry.
    pub fn last(&self) -> u64 {
        self.snapshot.index + self.entries.len() as u64
    }

    /// The term of the last entry.
    pub fn last_term(&self) -> u64 {
        self.entries.last().map_or(self.snapshot.term, |(entry, _)| entry.term)
    }

    fn at(&self, index: u64) -> Option<&(Entry, EntryHash)> {
        self.entries.get(index.checked_sub(self.snapshot.index + 1)? as usize)
    }

    /// The entry at an index.
    pub fn entry(&self, index: u64) -> Option<&Entry> {
        self.at(index).map(|(entry, _)| entry)
    }

    /// The term of the entry at an index, also of the last one in the snapshot.
    pub fn term(&self, index: u64) -> Option<u64> {
        if index == self.snapshot.index { Some(self.snapshot.term) } else { self.entry(index).map(|entry| entry.term) }
    }

    /// The identity of the entry at an index, also of the last one in the snapshot; 0 if there is none.
    pub fn hash(&self, index: u64) -> EntryHash {
        if index == self.snapshot.index { self.snapshot.hash } else { self.at(index).map_or(0, |(_, hash)| *hash) }
    }

    /// The entries from `index` on, `most` at most.
    pub fn from(&self, index: u64, most: usize) -> Rc<[Entry]> {
        let skip = index.saturating_sub(self.snapshot.index + 1) as usize;
        self.entries.iter().skip(skip).take(most).map(|(entry, _)| entry.clone()).collect()
    }

    /// Appends an entry. Returns its identity.
    pub fn push(&mut self, entry: Entry) -> EntryHash {
        let members;
        let content: &[u8] = match &entry.content {
            Content::Nothing => &[],
            Content::Command(command) => command,
            Content::Members(set) => {
                members = [set.0];
                &members
            }
        };
        let hash = host::entry_hash(self.hash(self.last()), entry.term, content);
        if let Content::Members(members) = entry.content {
            self.changes.push((self.last() + 1, members));
        }
        self.entries.push((entry, hash));
        hash
    }

    /// Drops the entries after `index`.
    pub fn truncate(&mut self, index: u64) {
        self.entries.truncate(index.saturating_sub(self.snapshot.index) as usize);
        self.changes.retain(|(changed, _)| *changed <= index);
    }

    /// Replaces the beginning of the log, up to the last entry in `snapshot`.
    pub fn compact(&mut self, snapshot: Snapshot) {
        self.entries.drain(..(snapshot.index - self.snapshot.index) as usize);
        self.changes.retain(|(changed, _)| *changed > snapshot.index);
        self.snapshot = snapshot;
    }

    /// The members at `index`, the index at which they came into force, and how many times they had been changed.
    pub fn members_at(&self, index: u64) -> (ReplicaSet, u64, u64) {
        let Snapshot { index: first, members, epoch, .. } = self.snapshot;
        let changes = self.changes.iter().take_while(|(changed, _)| *changed <= index);
        changes.fold((members, first, epoch), |(_, _, epoch), (changed, members)| (*members, *changed, epoch + 1))
    }
}
