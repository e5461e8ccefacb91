//! Kimberlite's published consensus crate, `kimberlite-vsr` 0.9.1, unmodified, as a system under test.
//!
//! The adapter is the host that the crate needs. It passes every message, timeout and request to
//! `ReplicaState::process`, sends the resulting messages, and returns to a replica its messages to itself
//! (`replica.rs`). It reports observations by reading the crate's public state after each step (`observe.rs`). Requests
//! of the simulated workload are encoded in kernel commands (`command.rs`), and what the crate's kernel has applied is
//! executed by the model of the store. `steps` judges each step by the messages that the replica had received.
//! `tamper.rs` and `own_lies.rs` have the lies. `kernel` adds the other commands of the kernel.
//!
//! After a crash, a replica keeps what `ReplicaEvent::Crash` keeps: the committed log and nothing else. It gets the
//! rest from the others (`ReplicaState::start_recovery`), so at most a minority may be down or recovering at a time.
//! The simulated disk is empty: the crate's superblock contains three numbers that are never read back into a
//! `ReplicaState`, and the crate stores nothing of its log.
//!
//! Left out: standbys, upgrades, and what `not_applicable` lists. The crate reads clocks and draws random numbers, so a
//! run has to be inside `hermetic::run`.

// In a checkout of Kimberlite, the modules come from the copy that `build.rs` makes.
#[cfg(in_checkout)]
include!(concat!(env!("OUT_DIR"), "/adapter/lib.rs"));

#[cfg(not(in_checkout))]
mod applicable;
#[cfg(not(in_checkout))]
mod command;
#[cfg(not(in_checkout))]
mod kernel;
#[cfg(not(in_checkout))]
mod marker;
#[cfg(not(in_checkout))]
mod marks;
#[cfg(not(in_checkout))]
mod members;
#[cfg(not(in_checkout))]
mod new_messages;
#[cfg(not(in_checkout))]
mod observe;
#[cfg(not(in_checkout))]
mod own_lies;
#[cfg(not(in_checkout))]
mod parts;
#[cfg(feature = "planted")]
mod planted {
    //! The planted bugs of the corrected crate: `BUGS`, and `switch`, which sets them for this thread.
    include!("../corrected/bugs.in");
}
#[cfg(not(in_checkout))]
mod repairs;
#[cfg(not(in_checkout))]
mod replica;
#[cfg(not(in_checkout))]
mod shapes;
#[cfg(not(in_checkout))]
mod steps;
#[cfg(not(in_checkout))]
mod tamper;
#[cfg(not(in_checkout))]
mod world;

/// Whether runs can be deterministic on this machine; if not, why.
pub use hermetic::supported;
pub use parts::KimberliteParts;
pub use replica::Kimberlite;
pub use steps::rules::LOCAL_TO_KERNEL;
pub use world::{WithParts, kernel_world, parts_world, world};
