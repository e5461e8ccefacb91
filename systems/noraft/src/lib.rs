//! The published crate `noraft`, a Raft without I/O, as a system under test.
//!
//! It is the successor of `raftbare`, whose adapter it shares by links. What was found in both is in results/findings/raftbare.md.
#![forbid(unsafe_code)]

mod adapter;
mod bugs;
mod held;
mod record;
mod version;

/// A replica: the library with its host.
pub type Noraft = host::Host<adapter::Adapter>;

/// A world of [`Noraft`]. Its generic code is compiled here, at the level of this crate.
pub fn world() -> Box<dyn sim::Runner> {
    sim::runner::<Noraft>()
}
