//! Consensus code in C, or in any language that exports C functions, as a system under test.
//!
//! The code is a table of functions, as `vopr.h` declares it. [`Replica`] calls them for a replica's events, and carries out
//! what they ask for. It gives the code what [`host`] gives to a library in Rust: a log of records on the disk, a store that
//! executes committed commands once, and answers for the clients. Unlike there, the code goes on while a record is being written,
//! unless it waits for that.
//!
//! All unsafe code is in `abi.rs`. Left out: messages that are damaged on the way.
#![deny(unsafe_code)]

mod abi;
mod effects;
#[cfg(feature = "raft")]
mod raft;
mod replica;

use std::path::Path;
use std::sync::OnceLock;

pub use abi::Functions;
#[cfg(feature = "raft")]
pub use raft::Raft;
pub use replica::Replica;

/// Code that exports the functions of `vopr.h`.
pub trait Code: 'static {
    /// Its name on the command line.
    const NAME: &'static str;
    /// Its version.
    const VERSION: &'static str;
    /// The words in which its runs are described.
    const TERMS: sim::Terms = sim::Terms::VSR;
    /// What it promises beside what the table of its functions says, such as [`Feature::RaftRules`](sim::Feature::RaftRules).
    const FEATURES: &'static [sim::Feature] = &[];
    /// The mistakes that can be switched on: bit i of `vopr_start.bugs` is the i-th.
    const BUGS: &'static [sim::Bug] = &[];
    /// What it does not promise, beside [`EXEMPT`].
    const EXEMPT: &'static [(&'static str, &'static str)] = EXEMPT;
    /// Its functions.
    ///
    /// # Errors
    /// The reason why there are none, in one line.
    fn functions() -> Result<&'static Functions, &'static str>;
}

/// The variable that names the shared library of [`Library`].
pub const VARIABLE: &str = "VOPR_C_LIBRARY";

/// The code in the shared library that an environment variable names ([`VARIABLE`]).
pub struct Library;

impl Code for Library {
    const NAME: &'static str = "c-library";
    const VERSION: &'static str = "1";

    fn functions() -> Result<&'static Functions, &'static str> {
        static LOADED: OnceLock<Result<Functions, String>> = OnceLock::new();
        let load = || {
            let file = std::env::var_os(VARIABLE);
            let file = file.ok_or_else(|| format!("{VARIABLE} names no shared library; set it to the file"))?;
            Functions::load(Path::new(&file))
        };
        LOADED.get_or_init(load).as_ref().map_err(String::as_str)
    }
}

/// What code behind `vopr.h` does not promise.
pub const EXEMPT: &[(&str, &str)] = &[
    ("message_deduplication", "that a request takes effect once is up to the state machine, which vopr provides"),
    ("resource_limits", "the log grows until the code takes a snapshot, which only some cases ask for"),
    (
        "recovered without the view that it acknowledged in",
        "a replica's last normal view is the view of its last entry, and entries of earlier views are acknowledged, too",
    ),
    (
        "a vote does not say what its sender holds",
        "a vote names the view of the last entry, and not the last view with a primary",
    ),
    ("availability", "the bound counts timeouts of the reference protocol"),
    ("primary_abdication", "a primary without a quorum steps down after a time of its own, or never"),
];

/// A world of [`Library`]. Its generic code is compiled here, at the level of this crate.
pub fn library_world() -> Box<dyn sim::Runner> {
    sim::runner::<Replica<Library>>()
}

/// A world of [`Raft`].
#[cfg(feature = "raft")]
pub fn raft_world() -> Box<dyn sim::Runner> {
    sim::runner::<Replica<Raft>>()
}
