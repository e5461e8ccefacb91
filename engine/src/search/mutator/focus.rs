//! The kinds of states from which one of several campaigns mostly goes on.
//!
//! A deep state is reached by a chain of continuations, each from the one before. Campaigns that all follow every trail of the
//! frontier build the same short chains. With a quarter of the trails each, they build longer ones.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use sim::__private::Label;
use sim::observers::coverage::Region;

/// The regions of the coverage map in each part but the last, which has all others and the waypoints.
const NAMED: [&[&str]; 3] =
    [&["cluster states", "replica transitions", "replica states"], &["relations of logs", "late messages"], &["steps"]];
/// The number of parts.
pub const PARTS: u64 = NAMED.len() as u64 + 1;
/// A trail in focus counts so many times. The others still get a turn when it leads to nothing.
const WEIGHT: u64 = 32;

/// Some of the parts; by default, all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Focus(Range<u64>);

impl Default for Focus {
    fn default() -> Self {
        Focus(0..PARTS)
    }
}

impl Focus {
    /// The parts of these workers, if the parts are spread evenly over `all` workers.
    pub fn of(workers: Range<u64>, all: u64) -> Self {
        Focus(workers.start * PARTS / all..(workers.end * PARTS).div_ceil(all))
    }

    /// How many times the pairs of a site count. Each site belongs to one part.
    pub(super) fn weight_of_site(&self, site: Label) -> u64 {
        if self.0.contains(&(u64::from(site.0 >> 8) % PARTS)) { WEIGHT } else { 1 }
    }

    /// How many times the trail of a region counts, or with `None` that of a waypoint.
    pub(super) fn weight(&self, region: Option<&Region>) -> u64 {
        let part = || region.and_then(|region| NAMED.iter().position(|names| names.contains(&region.name)));
        if *self != Focus::default() && self.0.contains(&(part().unwrap_or(NAMED.len()) as u64)) { WEIGHT } else { 1 }
    }
}

#[cfg(test)]
mod tests {
    use sim::observers::coverage::REGIONS;

    use super::*;

    #[test]
    fn the_parts_name_regions_of_the_map() {
        for name in NAMED.concat() {
            assert!(REGIONS.iter().any(|region| region.name == name), "{name}");
        }
    }

    #[test]
    fn campaigns_cover_all_parts_in_proportion_to_their_workers() {
        let equal = |all| (0..all).map(|first| Focus::of(first..first + 1, all).0).collect::<Vec<_>>();
        assert_eq!(equal(2), [0..2, 2..4]);
        assert_eq!(equal(3), [0..2, 1..3, 2..4]);
        assert_eq!(equal(4), [0..1, 1..2, 2..3, 3..4]);
        assert_eq!([Focus::of(0..64, 65), Focus::of(64..65, 65)], [Focus::default(), Focus(3..4)]);
    }
}
