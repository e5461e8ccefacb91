//! The entry points for other programs: `#[test]` functions, cargo-fuzz and AFL++.

pub mod check;
pub mod fuzz_entry;
