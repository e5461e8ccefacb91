//! The memory of processes.

pub(super) mod mapping;
pub(super) mod memory;
pub(super) mod segments;
