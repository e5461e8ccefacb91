//! Primary-backup replication, an example of a system under test. [`replica`] has the protocol and its adapter.

// `vopr new` copies the modules, so they name the crate that users depend on.
extern crate api as vopr;

mod counted_on;
mod locks;
mod record;
pub mod replica;

pub use replica::{Message, PrimaryBackup};

const NAME: &str = "primary-backup";

/// A world of [`PrimaryBackup`]. Its generic code is compiled here, at the level of this crate.
pub fn world() -> Box<dyn vopr::Runner> {
    vopr::runner::<PrimaryBackup>()
}
