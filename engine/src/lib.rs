//! What is behind the command line: it runs cases of any system, searches for failures, keeps them in files, and says what
//! led to them. It is internal; depend on the crate `vopr`.
//!
//! - [`base`]: errors, exit codes, reading and writing, the terminal, words for values.
//! - [`migrate`]: what the files of earlier releases mean today.
//! - [`cases`]: seeds, limits, violations and their causes.
//! - [`systems`]: the systems under test behind one type.
//! - [`stored`]: `.kmb` files, packed corpora, known bugs.
//! - [`campaigns`]: findings, the log of a campaign, data directories.
//! - [`execute`]: the one way from a case to its verdict.
//! - [`process`]: runs in a process that may die.
//! - [`analysis`]: minimizing, bisecting, explaining and drawing a failure.
//! - [`search`]: random and guided search.
//! - [`entry`]: the entry points for tests and other fuzzers.
//! - [`measure`]: measurements of vopr itself.
//!
//! Each imports only those before it.
#![warn(unreachable_pub)]
#![deny(unsafe_code)]

pub mod analysis;
pub mod base;
pub mod campaigns;
pub mod cases;
pub mod entry;
pub mod execute;
pub mod measure;
pub mod migrate;
pub mod process;
pub mod search;
pub mod stored;
pub mod systems;
