//! Runs in another process, so that a system may abort, hang or take all memory.

pub mod judge;
pub mod subprocess;
