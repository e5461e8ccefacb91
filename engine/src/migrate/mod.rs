//! What the files of earlier releases mean today. Other code sees only today's types and names.
//!
//! | file | what has changed |
//! |---|---|
//! | `kmb.rs` | the layout of failure files |
//! | `causes.rs` | the words of causes. The old ones have lost information, so they are compared, and not converted |
//! | `data.rs` | the logs and tables of a data directory |
//! | `revision.rs` | the rules, the planted bugs and the course of runs |
//!
//! Other crates have a `migrate` for what cannot be converted when a file is read: `scenarios` for the scenarios of
//! 0.1.0, `sim` and `servers` for the old names by which a case ignores a violation in its run, and `vopr` for suites.

pub(crate) mod causes;
pub(crate) mod data;
pub(crate) mod kmb;
pub mod revision;
