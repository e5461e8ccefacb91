//! The common parts of all pages: the frame and the charts.

pub(super) mod charts;
pub(super) mod frame;
pub(super) mod known;
pub(super) mod pairs;
pub(super) mod summary;
pub(super) mod verdicts;
