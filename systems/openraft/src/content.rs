//! What a replica stores: its vote, its log and its snapshot, and the records on the disk that change them.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use crate::types::{Entry, LogId, SnapshotMeta, Vote};

/// A snapshot: the state of the store, behind the identity of the last entry that it covers.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Taken {
    pub meta: SnapshotMeta,
    pub data: Vec<u8>,
}

/// What is stored.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Content {
    pub vote: Option<Vote>,
    pub committed: Option<LogId>,
    /// The last entry that was dropped.
    pub purged: Option<LogId>,
    /// The entries after it.
    pub entries: Vec<Entry>,
    pub snapshot: Option<Taken>,
}

/// A record on the disk.
#[derive(Debug, Serialize, Deserialize)]
#[allow(clippy::large_enum_variant, reason = "records are encoded or applied where they are made")]
pub(crate) enum Record<'a> {
    Vote(Vote),
    Committed(Option<LogId>),
    Append(Cow<'a, [Entry]>),
    /// The log ends before this index.
    Truncate(u64),
    /// The log begins after this entry.
    Purge(LogId),
    /// Everything, with a new snapshot.
    Snapshot(Cow<'a, Content>),
}

impl Record<'_> {
    /// The record in bytes.
    pub fn encode(&self) -> Vec<u8> {
        postcard::to_vec(self).expect("a record in memory")
    }

    /// The record with these bytes, which [`Record::encode`] has made: the disk detects damaged ones.
    pub fn decode(bytes: &[u8]) -> Record<'static> {
        postcard::from_bytes(bytes).expect("a record from this program")
    }
}

impl Content {
    /// The index of the first entry.
    pub fn first(&self) -> u64 {
        self.purged.map_or(0, |purged| purged.index + 1)
    }

    /// The last entry of the log.
    pub fn last(&self) -> Option<LogId> {
        self.entries.last().map_or(self.purged, |entry| Some(entry.log_id))
    }

    /// The place of an index in `entries`, if the log could have it.
    pub fn place(&self, index: u64) -> Option<usize> {
        index.checked_sub(self.first()).map(|place| place as usize)
    }

    /// Applies a record.
    pub fn apply(&mut self, record: Record<'_>) {
        match record {
            Record::Vote(vote) => self.vote = Some(vote),
            Record::Committed(committed) => self.committed = committed,
            Record::Append(entries) => self.entries.extend(entries.into_owned()),
            Record::Truncate(index) => self.entries.truncate(self.place(index).unwrap_or(0)),
            Record::Purge(upto) => {
                if let Some(place) = self.place(upto.index) {
                    self.entries.drain(..self.entries.len().min(place + 1));
                    self.purged = Some(upto);
                }
            }
            Record::Snapshot(content) => {
                *self = content.into_owned();
                // The log may end before the snapshot, and the next entry then follows the snapshot.
                if let Some(last) = self.snapshot.as_ref().and_then(|taken| taken.meta.last_log_id) {
                    self.apply(Record::Purge(last));
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(index: u64) -> Entry {
        Entry { log_id: LogId { index, ..LogId::default() }, ..Entry::default() }
    }

    #[test]
    fn entries_follow_a_snapshot_that_is_ahead_of_the_log() {
        let meta = SnapshotMeta { last_log_id: Some(entry(7).log_id), ..SnapshotMeta::default() };
        let snapshot = Some(Taken { meta, data: Vec::new() });
        let before = Content { entries: vec![entry(0), entry(1)], snapshot, ..Content::default() };
        let mut content = Content::default();
        for record in [Record::Snapshot(Cow::Owned(before)), Record::Append(Cow::Owned(vec![entry(8), entry(9)]))] {
            content.apply(Record::decode(&record.encode()));
        }
        assert_eq!((content.first(), content.entries.len(), content.last()), (8, 2, Some(entry(9).log_id)));
    }
}
