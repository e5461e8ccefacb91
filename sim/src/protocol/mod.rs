//! The terms of protocols: messages, lies, and the observations that report everything that happens in a run.

#[macro_use]
mod declare;
pub mod bft;
pub mod custom;
pub mod derived_lie;
pub(crate) mod digest;
pub mod fault;
pub mod lie;
pub mod message;
pub mod observation;
pub mod options;
pub mod profile;
pub mod property;
pub mod reason;
pub mod step;
pub mod terms;

pub use observation::kinds;
