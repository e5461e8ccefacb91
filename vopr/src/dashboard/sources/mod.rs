//! The sources of the pages: the data directory, its system, replays, and the campaign that a page starts.

pub(super) mod campaign;
mod progress;
pub(crate) mod replay;
pub(super) mod store;
pub(super) mod subject;
