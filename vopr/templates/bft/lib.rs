//! malachite as a system under test, an example of BFT consensus.
//!
//! [`replica`] has the log, the timers, the blocks and catching up, and reports what is signed, received and decided. [`message`] has
//! the messages, from which vopr derives the lies. Replace [`current`], which implements [`consensus::Consensus`] with the library.
#![forbid(unsafe_code)]

mod bugs;
pub mod consensus;
pub mod current;
pub mod message;
pub mod replica;

/// The system's name.
const NAME: &str = env!("CARGO_PKG_NAME");

/// A validator.
pub type Validator = replica::Replica<current::Core>;
