//! `omnipaxos` as a system under test, unmodified: the newest 0.2.
//!
//! [`adapter`] translates it into the simulator's vocabulary. [`storage`] is its in-memory storage, with the transactions
//! that are written to the disk. `since_0_2_3` implements the crate's storage trait for it. A ballot is a view, a
//! position in the log an op.
//!
//! Cargo allows only one of several compatible versions, so earlier versions are built in workspaces of their own,
//! in `systems/versions/`, from the same files with `before_0_2_3` instead.
//!
//! Left out: the change to a next configuration (stop signs).
#![forbid(unsafe_code)]

// `vopr new` copies the modules, so they name the crate that users depend on.
extern crate api as vopr;

pub mod adapter;
mod duties;
mod links;
pub mod storage;
#[path = "since_0_2_3.rs"]
pub mod version;

/// The system's name.
const NAME: &str = "omnipaxos";
/// The crate's version.
const VERSION: &str = "0.2.4";

/// The version that is used in production.
pub type OmniPaxos = vopr::host::Host<adapter::Adapter>;
/// The same, but every replica has to catch up, which the crate does not promise.
pub type OmniPaxosStrict = vopr::host::Host<adapter::Adapter<true>>;

/// A world of [`OmniPaxos`]. Its generic code is compiled here, at the level of this crate.
pub fn world() -> Box<dyn vopr::Runner> {
    vopr::runner::<OmniPaxos>()
}

/// A world of [`OmniPaxosStrict`]. Its generic code is compiled here, at the level of this crate.
pub fn strict_world() -> Box<dyn vopr::Runner> {
    vopr::runner::<OmniPaxosStrict>()
}
