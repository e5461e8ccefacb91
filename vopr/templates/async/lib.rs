//! `openraft`, unmodified, as a system under test on the host for async libraries.
//!
//! The crate brings the core of Raft as a set of tasks, and asks its user for a runtime ([`runtime`]), a network
//! ([`network`]), a storage and a state machine ([`storage`]). `store.rs` reports what the replica does, in the simulator's
//! terms; [`node`] starts it.
//!
//! Left out: errors of connections and disks.
#![forbid(unsafe_code)]

mod content;
mod members;
mod moment;
pub mod network;
pub mod node;
pub mod runtime;
pub mod storage;
mod store;
mod types;

const NAME: &str = env!("CARGO_PKG_NAME");

/// The version that is used in production.
pub type OpenRaft = vopr::async_host::Host<node::Node>;
