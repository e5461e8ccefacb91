//! The published crate `raftbare`, a Raft without I/O, as a system under test.
//!
//! The crate is used as its documentation says, except for reads: see [`adapter`]. What was found in it is in
//! results/findings/raftbare.md.
#![forbid(unsafe_code)]

mod adapter;
mod bugs;
mod held;
mod record;
mod version;

/// A replica: the library with its host.
pub type Raftbare = host::Host<adapter::Adapter>;

/// A world of [`Raftbare`]. Its generic code is compiled here, at the level of this crate.
pub fn world() -> Box<dyn sim::Runner> {
    sim::runner::<Raftbare>()
}
