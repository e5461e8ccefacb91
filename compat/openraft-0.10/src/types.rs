//! The types of `openraft` with the parameters of this cluster, as in the adapter for 0.9.

use openraft::type_config::alias;

use crate::runtime::Types;

pub(crate) type Entry = alias::EntryOf<Types>;
pub(crate) type LeaderId = alias::LeaderIdOf<Types>;
pub(crate) type LogId = alias::LogIdOf<Types>;
pub(crate) type SnapshotMeta = alias::SnapshotMetaOf<Types>;
pub(crate) type StoredMembership = alias::StoredMembershipOf<Types>;
pub(crate) type Vote = alias::VoteOf<Types>;

/// What identifies a snapshot that a node takes after `last`.
pub(crate) fn meta(_: u64, last: Option<LogId>, members: StoredMembership) -> SnapshotMeta {
    SnapshotMeta { last_log_id: last, last_membership: members }
}
