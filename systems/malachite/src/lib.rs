//! The consensus core of malachite (Tendermint) as a system under test, unmodified.
//!
//! [`replica`] does what malachite's engine and its application do: the log and its replay, timers, blocks and catching up.
//! [`consensus`] is what it needs of the core, and [`current`] and [`earlier`] implement that for two versions.
//!
//! Left out: vote extensions, a target time for heights, the mode `PartsOnly` of 0.5.0, and gossip: nobody relays a message.
#![forbid(unsafe_code)]

// `vopr new` copies the modules, so they name the crate that users depend on.
extern crate api as vopr;

mod bugs;
pub mod consensus;
pub mod current;
pub mod earlier;
pub mod message;
pub mod replica;

/// The name of the current version as a system.
const NAME: &str = "malachite";

/// Version 0.8.2.
pub type Malachite = replica::Replica<current::Core>;
/// Version 0.5.0.
pub type EarlierMalachite = replica::Replica<earlier::Core>;

/// A world of [`Malachite`]. Its generic code is compiled here, at the level of this crate.
pub fn world() -> Box<dyn vopr::Runner> {
    vopr::runner::<Malachite>()
}

/// A world of [`EarlierMalachite`].
pub fn earlier_world() -> Box<dyn vopr::Runner> {
    vopr::runner::<EarlierMalachite>()
}
