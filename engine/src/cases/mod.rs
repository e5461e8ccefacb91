//! Cases outside of a run: their seeds and limits, changes of their actions, and the violations that come of them.

pub mod action_changes;
pub mod cause;
pub mod crash;
pub mod fault_classes;
pub mod headline;
pub mod limits;
pub(crate) mod needs;
pub mod observed;
pub(crate) mod played;
pub mod seeds;
pub mod violation;
