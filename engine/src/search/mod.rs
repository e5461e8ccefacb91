//! The search for failures: random exploration, coverage-guided fuzzing, and the comparison of two builds.

pub(crate) mod batches;
pub mod corpus;
pub(crate) mod corpus_runs;
pub mod counters;
pub mod explore;
pub mod explore_process;
pub mod formats;
pub mod fuzzing;
pub mod input_paths;
pub mod mutator;
pub(crate) mod order;
pub(crate) mod ranking;
pub mod regress;
pub mod sharing;
pub mod targets;
pub mod tolerance;

// Paths of earlier releases.
#[doc(hidden)]
pub use crate::{
    entry::{check, fuzz_entry},
    execute::{idle, past_known, tally as summary, vacuity},
    measure::{bench, matrix},
    stored::packed,
};
