//! The storage without compaction, for programs of earlier releases. Its types have no room for snapshots.

pub mod library;
pub mod store;
