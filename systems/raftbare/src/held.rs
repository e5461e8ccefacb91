//! The adapter's copy of the log. The library knows where commands are, and not what they say. The copy has their content,
//! the identity of each entry, and the state that the log begins with.

use host::{entry_hash, replica};
use sim::{EntryHash, Observation, ReplicaSet};

use crate::record::{Item, Members, Snapshot};

/// An entry.
#[derive(Clone, Debug)]
pub struct Entry {
    pub term: u64,
    pub hash: EntryHash,
    pub item: Item,
}

/// The log.
#[derive(Clone, Debug, Default)]
pub struct Held {
    pub snapshot: Option<Snapshot>,
    /// The entries after the snapshot.
    pub entries: Vec<Entry>,
}

impl Held {
    /// The op that the snapshot was taken after.
    pub fn base(&self) -> u64 {
        self.snapshot.as_ref().map_or(0, |snapshot| snapshot.index)
    }

    pub fn last(&self) -> u64 {
        self.base() + self.entries.len() as u64
    }

    pub fn entry(&self, op: u64) -> Option<&Entry> {
        self.entries.get(usize::try_from(op.checked_sub(self.base() + 1)?).ok()?)
    }

    /// The term of the last entry.
    pub fn last_term(&self) -> u64 {
        let first = self.snapshot.as_ref().map_or(0, |snapshot| snapshot.term);
        self.entries.last().map_or(first, |entry| entry.term)
    }

    pub fn hash(&self, op: u64) -> EntryHash {
        match &self.snapshot {
            Some(snapshot) if snapshot.index == op => snapshot.entry,
            _ => self.entry(op).map_or(0, |entry| entry.hash),
        }
    }

    /// Appends an entry. Returns what there is to report.
    pub fn append(&mut self, term: u64, item: Item) -> impl Iterator<Item = Observation> + use<> {
        let parent = self.hash(self.last());
        let hash = entry_hash(parent, term, &postcard::to_vec(&item).expect("memory"));
        self.entries.push(Entry { term, hash, item });
        let op = self.last();
        let changed = self.change(op).map(|(old, new)| Observation::ConfigurationAppended { op, old, new });
        [Observation::Appended { op, view: term, entry: hash, parent }].into_iter().chain(changed)
    }

    /// Replaces the log up to a snapshot by it. Entries behind it stay if they follow it.
    pub fn begin_with(&mut self, snapshot: Snapshot) {
        let follows = self.entry(snapshot.index).is_some_and(|entry| entry.term == snapshot.term);
        let covered = if follows { (snapshot.index - self.base()) as usize } else { self.entries.len() };
        self.entries.drain(..covered);
        self.snapshot = Some(snapshot);
    }

    /// The change of the members that the entry at `op` makes: the joint configuration, or the one that ends it.
    pub fn change(&self, op: u64) -> Option<(ReplicaSet, ReplicaSet)> {
        let Item::Config(members) = &self.entry(op)?.item else { return None };
        let (old, new) = (replicas(&members.voters), replicas(&members.new_voters));
        if !members.new_voters.is_empty() {
            // Where only disks are new, the replicas stay the same.
            return (old != new).then_some((old, new));
        }
        let before = self.members_before(op);
        (!before.new_voters.is_empty() && replicas(&before.voters) != old).then_some((old, old))
    }

    /// The members whose entry is the last one before `op`.
    pub fn members_before(&self, op: u64) -> Members {
        let earlier = self.entries[..(op - self.base() - 1) as usize].iter().rev();
        let mut members = earlier.filter_map(|entry| match &entry.item {
            Item::Config(members) => Some(members),
            _ => None,
        });
        let first = || self.snapshot.as_ref().map_or_default(|snapshot| snapshot.config.clone());
        members.next().cloned().unwrap_or_else(first)
    }

    /// How often the membership had been changed after `op`.
    pub fn epoch(&self, op: u64) -> u64 {
        let ended = |at: &u64| self.change(*at).is_some_and(|(old, new)| old == new);
        let since = (self.base() + 1..=op).filter(ended).count() as u64;
        self.snapshot.as_ref().map_or(0, |snapshot| snapshot.epoch) + since
    }
}

/// The replicas of these nodes.
pub fn replicas(nodes: &[u64]) -> ReplicaSet {
    let mut replicas = ReplicaSet::default();
    for id in nodes {
        replicas.insert(replica(*id).0);
    }
    replicas
}
