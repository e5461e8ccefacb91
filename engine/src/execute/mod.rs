//! The one way from a case to its verdict.
//!
//! A source gives a case and its origin. The [executor](executor::Executor) runs the case to a
//! [result](result::RunResult), a [tally](tally::Tally) adds the results up, and a [policy](policy::Policy) makes a
//! verdict of the tally. Commands differ in their source, their policy and their report.

pub mod executor;
pub mod idle;
pub mod needed;
pub mod past_known;
pub mod patience;
pub mod policy;
mod remedied;
pub mod replay;
pub mod result;
pub mod tally;
pub mod vacuity;
