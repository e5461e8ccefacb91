//! What the files of earlier releases mean today. Other code sees only today's types and names.
//!
//! | file | what has changed |
//! |---|---|
//! | `kmb.rs` | the layout of failure files |
//! | `causes.rs` | the words of causes. The old ones have lost information, so they are compared, and not converted |
//! | `logs.rs` | the counts in the log of a campaign |
//! | `revision.rs` | the rules, the planted bugs and the course of runs |
//!
//! The scenarios of 0.1.0 are in `scenarios/src/migrate`, since they are made of that crate's private parts.

pub(crate) mod causes;
pub(crate) mod kmb;
pub(crate) mod logs;
pub mod revision;
