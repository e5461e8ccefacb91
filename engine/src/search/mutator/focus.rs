//! The part of the search that one of several campaigns mostly takes: some pairs and triples of facts, or some sites.
//!
//! A deep state is reached by a chain of continuations, each from the one before. Campaigns that all go on from everywhere build
//! the same short chains. With a quarter of the places each, they build longer ones.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use sim::base::random::prf;
use sim::plan::label::Label;

/// The number of parts.
pub(crate) const PARTS: u64 = 4;
/// A site in focus counts so many times. The others still get a turn when it leads to nothing.
const WEIGHT: u64 = 32;

/// Some of the parts; by default, all.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Focus(Range<u64>);

impl Default for Focus {
    fn default() -> Self {
        Focus(0..PARTS)
    }
}

impl Focus {
    /// The parts of these workers, if the parts are spread evenly over `all` workers.
    pub(crate) fn of(workers: Range<u64>, all: u64) -> Self {
        Focus(workers.start * PARTS / all..(workers.end * PARTS).div_ceil(all))
    }

    /// How many times the pairs of a site count. Each site belongs to one part.
    pub(super) fn weight_of_site(&self, site: Label) -> u64 {
        if self.0.contains(&(u64::from(site.0 >> 8) % PARTS)) { WEIGHT } else { 1 }
    }

    /// Whether it has the combination of facts with this key. Each belongs to one part.
    pub(super) fn has(&self, key: u32) -> bool {
        self.0.contains(&(prf(0, key.into(), 0, 0) % PARTS))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn campaigns_cover_all_parts_in_proportion_to_their_workers() {
        let equal = |all| (0..all).map(|first| Focus::of(first..first + 1, all).0).collect::<Vec<_>>();
        assert_eq!(equal(2), [0..2, 2..4]);
        assert_eq!(equal(3), [0..2, 1..3, 2..4]);
        assert_eq!(equal(4), [0..1, 1..2, 2..3, 3..4]);
        assert_eq!([Focus::of(0..64, 65), Focus::of(64..65, 65)], [Focus::default(), Focus(3..4)]);
    }
}
