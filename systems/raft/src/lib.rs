//! tikv's `raft` as a system under test, unmodified.
//!
//! [`adapter`] translates it into the simulator's vocabulary, for every version of the crate that [`node`] is
//! implemented for. [`current`] is the version that is used in production. [`alpha`] is a version with a known safety
//! bug, which the fuzzer has to find. A term is a view, an index an op.
#![forbid(unsafe_code)]

pub mod adapter;
pub mod alpha;
pub mod current;
mod duties;
mod lies;
pub mod membership;
pub mod node;
pub mod record;
pub mod store;
pub mod tuning;

/// The version that is used in production.
pub type Raft = host::Host<adapter::Adapter<current::Current>>;
/// The same, with other options in each case.
pub type RaftOptions = host::Host<adapter::Adapter<current::Current<1>>>;
/// The same as [`Raft`], with a user who stores entries and hard state one after the other.
pub type RaftTwoWrites = host::Host<adapter::Adapter<current::Current<2>>>;
/// The same as [`Raft`], with a user who lets the crate go on while the disk writes.
pub type RaftAsyncWrites = host::Host<adapter::Adapter<current::Current<3>>>;
/// 0.6.0-alpha: `Ready::must_sync` is false for entries alone, and a crash loses what was promised.
pub type RaftAlpha = host::Host<adapter::Adapter<alpha::Alpha>>;
/// A rolling upgrade from 0.6.0-alpha, whose user syncs all entries, to the version that is used in production.
pub type RaftUpgrade = host::Host<host::Upgrade<FromAlpha>>;

/// The versions of [`RaftUpgrade`].
pub struct FromAlpha;

impl host::Versions for FromAlpha {
    const NAME: &'static str = "raft+upgrade";
    type Old = adapter::Adapter<alpha::Alpha<true>>;
    type New = adapter::Adapter<current::Current>;
}

/// A logger that passes on what the library says, if the program listens to the crate `log`.
fn logger() -> slog::Logger {
    if log::max_level() == log::LevelFilter::Off {
        slog::Logger::root(slog::Discard, slog::o!())
    } else {
        slog::Logger::root(slog::Drain::fuse(slog_stdlog::StdLog), slog::o!())
    }
}

/// A world of each system. The simulator is compiled for them here.
pub mod worlds {
    use sim::{Runner, runner};

    /// Of [`Raft`](super::Raft).
    pub fn raft() -> Box<dyn Runner> {
        runner::<super::Raft>()
    }
    /// Of [`RaftOptions`](super::RaftOptions).
    pub fn options() -> Box<dyn Runner> {
        runner::<super::RaftOptions>()
    }
    /// Of [`RaftTwoWrites`](super::RaftTwoWrites).
    pub fn two_writes() -> Box<dyn Runner> {
        runner::<super::RaftTwoWrites>()
    }
    /// Of [`RaftAsyncWrites`](super::RaftAsyncWrites).
    pub fn async_writes() -> Box<dyn Runner> {
        runner::<super::RaftAsyncWrites>()
    }
    /// Of [`RaftUpgrade`](super::RaftUpgrade).
    pub fn upgrade() -> Box<dyn Runner> {
        runner::<super::RaftUpgrade>()
    }
    /// Of [`RaftAlpha`](super::RaftAlpha).
    pub fn alpha() -> Box<dyn Runner> {
        runner::<super::RaftAlpha>()
    }
}
