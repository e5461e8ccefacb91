//! The types of `openraft` with the parameters of this cluster. Those of another version have the same names here, so that the
//! modules that do not call the crate can be shared.

use crate::runtime::Types;

pub(crate) type Entry = openraft::Entry<Types>;
pub(crate) type LogId = openraft::LogId<u64>;
pub(crate) type SnapshotMeta = openraft::SnapshotMeta<u64, ()>;
pub(crate) type StoredMembership = openraft::StoredMembership<u64, ()>;
pub(crate) type Vote = openraft::Vote<u64>;

/// What identifies a snapshot that a node takes after `last`.
pub(crate) fn meta(node: u64, last: Option<LogId>, members: StoredMembership) -> SnapshotMeta {
    let snapshot_id = format!("{node}-{}-{:x}", last.map_or(0, |last| last.index + 1), vopr::async_host::random());
    SnapshotMeta { last_log_id: last, last_membership: members, snapshot_id }
}

/// The node that a vote is for.
pub(crate) fn candidate(vote: &Vote) -> u64 {
    vote.leader_id.node_id
}

/// The term of a vote, and its candidate, since a term can have several leaders.
pub(crate) fn round_of_vote(vote: &Vote) -> (u64, u64) {
    (vote.leader_id.term, vote.leader_id.node_id)
}

/// The term of an entry, and its leader.
pub(crate) fn round_of_entry(entry: LogId) -> (u64, u64) {
    (entry.leader_id.term, entry.leader_id.node_id)
}
