//! Processes: how they start, are copied and end.

pub(super) mod commands;
pub(super) mod crashes;
pub(super) mod exec;
pub(super) mod priorities;
pub(super) mod processes;
pub(super) mod snapshot;
pub(super) mod spare;
