//! The search for failures: random exploration, coverage-guided fuzzing, and the comparison of two builds.

pub mod corpus;
pub mod counters;
pub mod explore;
pub mod explore_process;
pub mod formats;
pub mod fuzzing;
pub mod idle;
pub mod input_paths;
pub(crate) mod judgement;
pub mod mutator;
pub mod past_known;
pub mod regress;
pub mod sharing;
pub mod summary;
pub mod targets;
pub mod tolerance;
pub mod vacuity;

// Paths of earlier releases.
#[doc(hidden)]
pub use crate::{
    entry::{check, fuzz_entry},
    measure::{bench, matrix},
    stored::packed,
};
