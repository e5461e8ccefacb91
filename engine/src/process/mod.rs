//! Runs in another process, so that a system may abort, hang or take all memory.

pub mod crash;
pub mod needed;
pub(crate) mod pool;
pub mod replay_worker;
pub mod report;
pub mod subprocess;
pub(crate) mod worker;
