//! The storage that `raft` 0.7 reads: the log after the last dropped entry, the newest snapshot, and the membership.
//!
//! The crate's own `MemStorage` is for tests: it forgets the term of the last dropped entry, and its snapshots have no
//! content. This one is a copy in memory of what the adapter writes to the disk.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use raft::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft::{Error, GetEntriesContext, RaftState, Result, Storage, StorageError};

/// The content of the storage.
#[derive(Clone, Debug, Default)]
pub struct Store {
    /// Term, vote, commit index.
    pub hard_state: HardState,
    /// The newest snapshot; its index is 0 if there is none.
    snapshot: Snapshot,
    /// The index and the term of the last dropped entry.
    dropped: (u64, u64),
    entries: Vec<Entry>,
    /// The memberships by the index at which each was applied; the first is that of the snapshot.
    members: Vec<(u64, ConfState)>,
    /// Whether a node needs a snapshot that is newer than its membership.
    outdated: Cell<bool>,
    /// For a planted bug: such a node gets the old one.
    pub sends_outdated: bool,
    /// Whether entries are not at hand where the crate can wait for them.
    pub is_slow: bool,
    /// What it waits for.
    fetching: Rc<RefCell<Vec<GetEntriesContext>>>,
}

impl Store {
    /// A storage that begins with this snapshot, which may have only a membership.
    pub fn new(snapshot: Snapshot) -> Self {
        let mut store = Store::default();
        store.install(snapshot);
        store
    }

    /// The entries after an index, the last one first.
    pub(crate) fn after(&self, index: u64) -> impl Iterator<Item = &Entry> {
        self.entries.iter().rev().take_while(move |entry| entry.index > index)
    }

    /// Replaces log and membership by a snapshot.
    pub fn install(&mut self, snapshot: Snapshot) {
        let metadata = snapshot.get_metadata();
        self.dropped = (metadata.index, metadata.term);
        self.entries.clear();
        self.members = vec![(metadata.index, metadata.get_conf_state().clone())];
        self.hard_state.commit = self.hard_state.commit.max(metadata.index);
        self.snapshot = snapshot;
    }

    /// Appends entries; the first may replace those from its index on.
    pub fn append(&mut self, entries: &[Entry]) {
        let Some(first) = entries.first() else { return };
        let place = first.index.checked_sub(self.dropped.0 + 1).expect("an entry that was not dropped") as usize;
        assert!(place <= self.entries.len(), "entries without a gap");
        self.entries.truncate(place);
        self.entries.extend_from_slice(entries);
    }

    /// Whether the newest snapshot cannot be sent to a node that needs one. Once asked, it forgets that.
    pub fn takes_outdated(&self) -> bool {
        self.outdated.take()
    }

    /// Takes the reads of entries that the crate waits for.
    pub fn fetched(&self) -> Vec<GetEntriesContext> {
        self.fetching.take()
    }

    /// A new membership, applied at `index`.
    pub fn changed(&mut self, index: u64, members: ConfState) {
        self.members.push((index, members));
    }

    /// The state machine had the state `data` after `index`: makes a snapshot of it, and drops the log up to `drop`.
    /// Returns the snapshot and the entries that follow it.
    pub fn compact(&mut self, index: u64, data: Vec<u8>, drop: u64) -> (&Snapshot, &[Entry]) {
        let term = self.term(index).expect("an entry that was applied");
        let place = self.members.iter().rposition(|applied| applied.0 <= index).expect("that of the last snapshot");
        self.members.drain(..place);
        let metadata = self.snapshot.mut_metadata();
        (metadata.index, metadata.term) = (index, term);
        metadata.set_conf_state(self.members[0].1.clone());
        self.snapshot.data = data.into();
        if drop > self.dropped.0 {
            let term = self.term(drop).expect("an entry that was applied");
            self.entries.drain(..(drop - self.dropped.0) as usize);
            self.dropped = (drop, term);
        }
        (&self.snapshot, &self.entries[(index - self.dropped.0) as usize..])
    }
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState::new(self.hard_state.clone(), self.members[0].1.clone()))
    }

    fn entries(&self, low: u64, high: u64, max: impl Into<Option<u64>>, why: GetEntriesContext) -> Result<Vec<Entry>> {
        let before = self.dropped.0 + 1;
        if low < before {
            return Err(Error::Store(StorageError::Compacted));
        }
        if self.is_slow && why.can_async() {
            self.fetching.borrow_mut().push(why);
            return Err(Error::Store(StorageError::LogTemporarilyUnavailable));
        }
        let mut entries = self.entries[(low - before) as usize..(high - before) as usize].to_vec();
        raft::util::limit_size(&mut entries, max.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        match index.checked_sub(self.dropped.0) {
            None => Err(Error::Store(StorageError::Compacted)),
            Some(0) => Ok(self.dropped.1),
            Some(place) => {
                let entry = self.entries.get(place as usize - 1);
                entry.map(|entry| entry.term).ok_or(Error::Store(StorageError::Unavailable))
            }
        }
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.dropped.0 + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.dropped.0 + self.entries.len() as u64)
    }

    fn snapshot(&self, request_index: u64, to: u64) -> Result<Snapshot> {
        let metadata = self.snapshot.get_metadata();
        let members = metadata.get_conf_state();
        // A node rejects a snapshot of which it is no member, however often it gets it.
        let nodes = members.voters.iter().chain(&members.learners).chain(&members.voters_outgoing);
        let is_too_old = metadata.index > 0 && nodes.into_iter().all(|node| *node != to);
        if is_too_old && self.sends_outdated {
            // Finding 6 in results/findings/raft.md.
            properties::suspect("a node is sent a snapshot from before it joined");
        }
        let outdated = is_too_old && !self.sends_outdated;
        self.outdated.set(self.outdated.get() || outdated);
        if outdated || metadata.index == 0 || metadata.index < request_index {
            return Err(Error::Store(StorageError::SnapshotTemporarilyUnavailable));
        }
        Ok(self.snapshot.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_replaces_the_log_before_it() {
        let members = ConfState { voters: vec![1, 2, 3], ..ConfState::default() };
        let mut snapshot = Snapshot::default();
        snapshot.mut_metadata().set_conf_state(members);
        let mut store = Store::new(snapshot);
        let entry = |index, term| Entry { index, term, ..Entry::default() };
        store.append(&(1..=6).map(|index| entry(index, index)).collect::<Vec<_>>());
        store.changed(5, ConfState { voters: vec![1], ..ConfState::default() });
        assert!(store.snapshot(0, 2).is_err());
        let (snapshot, rest) = store.compact(4, vec![7], 2);
        assert_eq!((snapshot.get_metadata().term, rest.len()), (4, 2));
        assert_eq!(snapshot.get_metadata().get_conf_state().voters, [1, 2, 3], "as it was at index 4");
        assert_eq!((store.first_index(), store.term(2), store.term(6)), (Ok(3), Ok(2), Ok(6)));
        assert!(store.term(1).is_err() && store.snapshot(5, 2).is_err());
        store.append(&[entry(5, 9)]);
        assert_eq!(store.last_index(), Ok(5));
    }
}
