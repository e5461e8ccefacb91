//! Virtual time: nanoseconds since the start of a run. Nothing inside a run ever reads another clock.

/// A point in simulated time, or a span of it, in nanoseconds.
pub type Time = u64;

/// One microsecond of simulated time.
pub const MICROSECOND: Time = 1_000;
/// One millisecond of simulated time.
pub const MILLISECOND: Time = 1_000_000;
/// One second of simulated time.
pub const SECOND: Time = 1_000_000_000;

/// The time that `bytes` take at a bandwidth in bytes per second; no time if there is no limit, which is 0.
pub fn transfer(bytes: u64, bandwidth: u64) -> Time {
    bytes.saturating_mul(SECOND).checked_div(bandwidth).unwrap_or(0)
}
