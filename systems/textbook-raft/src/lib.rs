//! Raft as its author describes it, with bugs that other implementations have had.
//!
//! The protocol follows Ongaro's thesis ("Consensus: Bridging Theory and Practice", 2014): elections with pre-votes, log
//! replication, changes of the membership by one server at a time, snapshots, and reads past the log. [`raft`] is the protocol
//! without disk and network, [`log`] its log, [`library`] the connection with the host that all libraries here have.
//!
//! [`bugs`] lists what real implementations got wrong, each as one condition at one place. Some of these bugs need several rare
//! steps in a row, and random runs take long to find them. So they measure a guided search (`vopr bench bugs --system
//! textbook-raft`).
#![forbid(unsafe_code)]

pub mod bugs;
pub mod library;
pub mod log;
pub mod message;
pub mod raft;

/// The system under test.
pub type TextbookRaft = host::Host<library::Replica>;

/// A world of [`TextbookRaft`]. Its generic code is compiled here, at the level of this crate.
// Inlined, it is compiled in the caller, and its edges are not taken for those of this crate.
#[cfg_attr(vopr_edges, inline)]
pub fn world() -> Box<dyn sim::Runner> {
    sim::runner::<TextbookRaft>()
}
