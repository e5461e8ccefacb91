//! Invariants of disks: damage is detected, searched for within a budget, and repaired.

pub mod corruption_detection;
pub(crate) mod redundancy;
pub mod scrub_completeness;
pub mod scrub_rate;
pub mod scrub_repair;
