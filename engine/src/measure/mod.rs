//! Measurements of vopr itself: which scenario finds which planted bug, and how fast a search does.

pub mod bench;
pub mod matrix;
