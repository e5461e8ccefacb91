//! Invariants of progress: requests are answered, without needless view changes or repairs.

pub mod availability;
pub mod keeping_up;
pub mod livelock;
pub mod liveness;
pub mod needless_view_change;
mod overload;
pub mod primary_abdication;
pub mod repair_budget;
pub mod repair_efficiency;
