//! Decides whether a system has recovered in time. Nothing here knows the world or a process.
//!
//! | file | contents |
//! |---|---|
//! | `phase` | the phases of a run, and which may follow which |
//! | `service` | how each kind of client says what the system has not shown yet |
//! | `deadline` | the time that a phase has, with the reason for each extension |
//! | `phases` | the phase and the deadline of one run |
//!
//! `world/recovery.rs` asks the services, and carries out what the course decides.

pub mod deadline;
pub mod phase;
pub(crate) mod phases;
pub mod service;
