//! Primary-backup replication, an example of a system under test. [`replica`] has the protocol and its adapter.

mod counted_on;
mod locks;
mod record;
pub mod replica;

pub use replica::{Message, PrimaryBackup};

const NAME: &str = env!("CARGO_PKG_NAME");
