//! Threads, and which of them runs.

pub(super) mod choice;
pub(super) mod effort;
pub(super) mod futex;
pub(super) mod scheduler;
pub(super) mod spinning;
pub(super) mod threads;
