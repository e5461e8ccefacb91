//! The way of a system call to its handler, and calls in words.

pub(super) mod arguments;
pub(super) mod control;
pub(super) mod dispatch;
pub(super) mod table;
pub(super) mod tracing;
pub(super) mod waits;
