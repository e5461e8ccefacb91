//! Unmodified servers as a system under test: real processes, whose system calls a model of Linux answers.
//!
//! | folder | contents |
//! |---|---|
//! | `process` | a real process under the loader (`loader/`); all unsafe code of this crate is in its `raw.rs` and `same_traps.rs` |
//! | `secrets` | finds the credentials of a cluster, and masks them |
//! | `root` | the files that a machine starts with: those of the host, of a folder or of an archive |
//! | `model` | files, TCP and ports, without processes |
//! | `functions` | the functions of executable files, whose entries are sites |
//! | `kernel` | a machine: its threads, and their system calls |
//! | `cluster` | machines as the replicas of a world; the file that describes a cluster; clients |
//!
//! The crate is empty except on Linux for x86-64. Its items are internal to vopr.
#![warn(unreachable_pub)]
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

mod cluster;
mod functions;
mod kernel;
mod model;
mod process;
mod root;
mod secrets;

pub use cluster::{Servers, describe};
pub use kernel::{Effect, Ending, Machine, Returned, prepare};
pub use model::files::{FileSystem, Files, Losses};
pub use process::{Launch, Program};
