//! Analyses of one failure: minimization, bisection, explanation, the timeline, and exports for other tools.
//! `check` reads the history that another tool recorded, and `picture` draws a history. `story` has what servers sent and logged.

pub mod bisect;
pub mod check;
pub mod explain;
pub mod export;
pub mod minimize;
pub mod picture;
pub(crate) mod story;
pub mod timeline;
