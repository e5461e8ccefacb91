//! Tests of runs: determinism, and processes that die.

mod crashes;
pub mod deaths;
mod determinism;
mod hostile;
mod limits;
mod pipes;
mod signals;
mod stalls;
