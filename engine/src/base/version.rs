//! The version of vopr.

/// The version of all of vopr's crates.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
