//! Commands that list scenarios and planted bugs, and that show what campaigns reached and found.

pub(crate) mod bugs;
mod compare;
#[cfg(feature = "dashboard")]
pub(crate) mod dashboard;
pub(crate) mod scenarios;
mod source;
pub(crate) mod stats;
#[cfg(feature = "tui")]
pub(crate) mod tui;
