//! Takes over the clocks and the random numbers of a system that declares `Feature::Hermetic`.

use sim::Time;
use sim::base::time::SECOND;
use sim::runner::Isolation;

/// Monotonic clocks begin at a year, since libraries subtract spans from them.
const BOOTED: Time = 365 * 24 * 3600 * SECOND;
/// Wall clocks begin in the year 2023.
const EPOCH: Time = 1_700_000_000 * SECOND;

pub(super) struct Hermetic;

impl Isolation for Hermetic {
    const SET_CLOCKS: Option<fn(Time, Time)> =
        Some(|monotonic, wall| hermetic::set_clocks(BOOTED + monotonic, EPOCH.saturating_add(wall)));

    fn run<T: Send>(seed: u64, body: impl FnOnce() -> T + Send) -> T {
        hermetic::run(seed, body)
    }
}
