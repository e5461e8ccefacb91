//! The search for failures: random exploration, coverage-guided fuzzing, and the comparison of two builds.

pub mod batches;
pub mod corpus;
pub mod corpus_runs;
pub mod counters;
pub mod explore;
pub mod explore_process;
pub mod formats;
pub mod fuzzing;
pub mod input_paths;
pub mod mutator;
pub(crate) mod order;
pub mod ranking;
pub mod regress;
pub mod sharing;
pub mod targets;
pub mod tolerance;
