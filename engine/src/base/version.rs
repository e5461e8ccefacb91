//! The version of vopr.

/// The version that the changelog gives this code. The packages stay at 0.1.0, because a manifest that asks for `vopr = "0.1"`
/// would refuse any other.
pub const VERSION: &str = "0.9.0-dev";
