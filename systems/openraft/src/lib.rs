//! `openraft`, unmodified, as a system under test on the host for async libraries.
//!
//! The crate brings the core of Raft as a set of tasks, and asks its user for a runtime ([`runtime`]), a network
//! ([`network`]), a storage and a state machine ([`storage`]). `store.rs` reports what the replica does, in the simulator's
//! terms; [`node`] starts it.
//!
//! Left out: errors of connections, and of other writes than those of entries.
#![forbid(unsafe_code)]

// `vopr new` copies the modules, so they name the crate that users depend on.
extern crate api as vopr;

mod content;
mod members;
mod moment;
pub mod network;
pub mod node;
pub mod runtime;
pub mod storage;
mod store;
mod types;

const NAME: &str = "openraft";

/// The version that is used in production.
pub type OpenRaft = vopr::async_host::Host<node::Node>;

/// A world of [`OpenRaft`]. Its generic code is compiled here, at the level of this crate.
pub fn world() -> Box<dyn vopr::Runner> {
    vopr::runner::<OpenRaft>()
}
