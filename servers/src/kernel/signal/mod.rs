//! Signals, their handlers, and the timers that send them.

pub(super) mod fatal;
pub(super) mod handlers;
pub(super) mod sigio;
pub(super) mod signals;
pub(super) mod timers;
