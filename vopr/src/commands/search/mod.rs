//! Commands that search for failures: random exploration, guided fuzzing, the kill matrix, and their helpers.

pub(crate) mod bench;
mod bench_blind;
mod bench_canaries;
mod bench_options;
mod bench_together;
pub(crate) mod bench_trial;
pub(crate) mod corpus;
pub(crate) mod digests;
pub(crate) mod fuzz;
pub(crate) mod matrix;
pub(crate) mod regress;
pub(crate) mod run;
