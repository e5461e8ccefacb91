//! The built-in workloads, one file each, with their generators and checkers.
//!
//! Their operations and outputs are Maelstrom's messages when they are written as JSON, or have the same form where
//! Maelstrom lacks the workload. So the same workload serves a Rust type, a server's client and a Maelstrom node. Each
//! also has a correct `State` on one node, which a system may replicate.

mod bank;
pub mod counter;
pub mod echo;
#[cfg(test)]
mod evidence_tests;
pub mod ids;
mod lock;
pub mod log;
mod modelled;
mod named;
mod peaks;
mod queue;
pub mod register;
mod replies;
#[cfg(test)]
mod rule_tests;
pub mod set;
#[cfg(test)]
mod tests;
pub mod transactions;
mod watch;

pub use counter::Counter;
pub use echo::Echo;
pub use ids::UniqueIds;
pub use log::Log;
pub use modelled::Modelled;
#[doc(hidden)]
pub use named::{INVARIANTS, names};
pub use named::{Named, named};
pub use register::Register;
pub use set::Set;
pub use transactions::{Isolation, Transactions};
