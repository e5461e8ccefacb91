//! `omnipaxos` as a system under test, an example of a library that leaves disk, network and state machine to its user.
//!
//! [`adapter`] implements `host::Library`: it translates the library's states into observations, and what it asks for into
//! acts of the host. [`storage`] and [`version`] are the storage that this library wants, `links` the connections. `duties` is
//! optional.
#![forbid(unsafe_code)]

pub mod adapter;
mod duties;
mod links;
pub mod storage;
pub mod version;

/// The system's name.
const NAME: &str = env!("CARGO_PKG_NAME");
/// The version of the library.
const VERSION: &str = "0.2.4";

/// A replica: the library with its host.
pub type OmniPaxos = vopr::host::Host<adapter::Adapter>;
