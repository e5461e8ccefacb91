//! The types of `openraft` with the parameters of this cluster. Those of another version have the same names here, so that the
//! modules that do not call the crate can be shared.

use crate::runtime::Types;

pub(crate) type Entry = openraft::Entry<Types>;
pub(crate) type LeaderId = openraft::LeaderId<u64>;
pub(crate) type LogId = openraft::LogId<u64>;
pub(crate) type SnapshotMeta = openraft::SnapshotMeta<u64, ()>;
pub(crate) type StoredMembership = openraft::StoredMembership<u64, ()>;
pub(crate) type Vote = openraft::Vote<u64>;

/// What identifies a snapshot that a node takes after `last`.
pub(crate) fn meta(node: u64, last: Option<LogId>, members: StoredMembership) -> SnapshotMeta {
    let snapshot_id = format!("{node}-{}-{:x}", last.map_or(0, |last| last.index + 1), vopr::async_host::random());
    SnapshotMeta { last_log_id: last, last_membership: members, snapshot_id }
}
