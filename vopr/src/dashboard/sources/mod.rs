//! The sources of the pages: the data directory, replays of its failures, the campaign that a page starts, and the measured kill matrix.

pub(super) mod campaign;
pub(super) mod kills;
mod progress;
pub(crate) mod replay;
pub(super) mod store;
