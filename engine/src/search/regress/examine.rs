//! The second part of a comparison: is a flipped case the change's doing, or chance?
//!
//! The case is minimized while it stays flipped. Its plan then runs under fresh seeds in both builds, and a sign test compares the
//! seeds that only one build survives (the exact form of the test of `McNemar`). The fresh seeds had no part in choosing the case.

use serde::Serialize;
use sim::Case;
use statrs::distribution::{Binomial, DiscreteCDF};

use super::survey::{Counts, Flip};
use super::{Builds, Difference, Kind, Regress, Side};
use crate::analysis::minimize::Strategy;
use crate::analysis::minimize::shrink::{Shrink, Test};
use crate::base::error::Error;
use crate::cases::seeds;
use crate::process::judge::{Ended, Judged};

/// The minimization of a case tries at most so many others.
const CANDIDATES_MAX: u32 = 80;
/// Fresh seeds are run in batches, until the result is clear.
const BATCH: u64 = 30;
const BATCHES_MAX: u64 = 8;
/// The chance that one test calls two builds different that are not. A comparison makes some tens of tests.
const CHANCE_MAX: f64 = 1e-5;

/// How often a plan fails under fresh seeds.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct Rates {
    /// The number of seeds.
    pub seeds: u64,
    /// Under how many the earlier build fails.
    pub before: u64,
    /// Under how many this build fails.
    pub now: u64,
}

/// The seeds under which one build does worse than the other, and those under which it does better.
#[derive(Clone, Copy, Default)]
struct Signs(u64, u64);

impl Signs {
    fn add(&mut self, worse: bool, better: bool) {
        *self = Signs(self.0 + u64::from(worse), self.1 + u64::from(better));
    }

    /// Whether the first number is larger than chance explains.
    fn is_significant(self) -> bool {
        let Signs(worse, better) = self;
        worse > better && Binomial::new(0.5, worse + better).is_ok_and(|coin| coin.sf(worse - 1) < CHANCE_MAX)
    }

    /// Whether more seeds could make it so.
    fn is_promising(self) -> bool {
        self.0 > 2 * self.1
    }
}

/// Tests whether a smaller case flips as the first one did.
struct Flips<'a, 'b> {
    builds: &'a mut Builds<'b>,
    side: Side,
    /// The results of the smallest case so far.
    results: [Judged; 2],
    left: u32,
    failed: Option<Error>,
}

impl Test for Flips<'_, '_> {
    fn first_failing(&mut self, candidates: &[Case]) -> Option<usize> {
        candidates.iter().position(|case| {
            if self.is_over() {
                return false;
            }
            self.left -= 1;
            let Ok(results) = self.builds.run(case, false).map_err(|error| self.failed = Some(error)) else {
                return false;
            };
            let ((here, there), (wanted, other)) = (self.side.first(&results), self.side.first(&self.results));
            let flips = here.ended == wanted.ended && there.ended != wanted.ended && there.is_clean >= other.is_clean;
            if flips {
                self.results = results;
            }
            flips
        })
    }

    fn is_over(&self) -> bool {
        self.left == 0 || self.failed.is_some()
    }
}

impl Regress<'_> {
    /// Examines a case that fails on this side. `cases` flipped in the same way.
    pub(super) fn examine(
        &self,
        builds: &mut Builds<'_>,
        side: Side,
        flip: &Flip,
        cases: usize,
        counts: &Counts,
    ) -> Result<Difference, Error> {
        let (here, there) = side.first(&flip.results);
        let (case, results, rates, is_worse) = if matches!(here.ended, Ended::Died(_)) {
            // Each further run might hang.
            (
                flip.case.clone(),
                flip.results.clone(),
                Rates::default(),
                there.is_clean && self.is_own(builds, side, &here.ended),
            )
        } else {
            let (case, results) = minimize(builds, side, flip)?;
            let (rates, is_worse) = self.compare(builds, side, &case, &here.ended, counts)?;
            (case, results, rates, is_worse)
        };
        // If the other build never failed, it has no bug that could have become visible.
        let kind = match side {
            _ if !is_worse && !side.first(&builds.seen).1.is_empty() => Kind::NewlyVisible,
            Side::Now => Kind::Regression,
            Side::Before => Kind::Fix,
        };
        let kmb = side.first(&results).0.kmb(builds.case(side, &case), self.system.version, flip.origin.clone());
        Ok(Difference { kind, ended: here.ended.clone(), cases, kmb, rates })
    }

    /// Runs a plan under fresh seeds. Returns whether the build of this side does worse.
    fn compare(
        &self,
        builds: &mut Builds<'_>,
        side: Side,
        case: &Case,
        ended: &Ended,
        counts: &Counts,
    ) -> Result<(Rates, bool), Error> {
        // How many random runs fail only in the earlier build, and only in this one.
        let only = [counts.at_random.1, counts.at_random.0];
        let (&worse, &better) = side.first(&only);
        // Runs that a fix lets get further reach older bugs, some of them under every seed.
        let is_expected = Signs(better, worse).is_significant() && !self.is_own(builds, side, ended);
        let (mut rates, mut signs) = (Rates::default(), Signs::default());
        for _ in 0..BATCHES_MAX {
            for _ in 0..BATCH {
                let seed = seeds::mix(self.seed, "fresh", rates.seeds);
                let results = builds.run(&Case { seed, ..case.clone() }, false)?;
                rates.seeds += 1;
                rates.before += u64::from(results[0].failed());
                rates.now += u64::from(results[1].failed());
                let (here, there) = side.first(&results);
                signs.add(here.failed() && there.is_clean, there.failed() && here.is_clean);
            }
            // A plan that mostly failed anyway has not been broken by the change.
            let is_doubled = side == Side::Before || rates.now > 2 * rates.before;
            if is_expected || !is_doubled || !signs.is_promising() {
                break;
            }
            if signs.is_significant() {
                return Ok((rates, true));
            }
        }
        Ok((rates, false))
    }
}

/// A smaller case that flips in the same way. Its faults stay as long and as strong as they are: the weakest ones that still work
/// would work under this seed alone.
fn minimize(builds: &mut Builds<'_>, side: Side, flip: &Flip) -> Result<(Case, [Judged; 2]), Error> {
    let test = Flips { builds, side, results: flip.results.clone(), left: CANDIDATES_MAX, failed: None };
    let mut shrink = Shrink::new(flip.case.clone(), Strategy::Delta, test);
    shrink.fewer_actions();
    shrink.smaller_configuration();
    shrink.test.failed.map_or(Ok((shrink.best, shrink.test.results)), Err)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_clear_excess_is_significant() {
        assert!(Signs(17, 0).is_significant() && Signs(60, 15).is_significant());
        assert!(![Signs(0, 0), Signs(16, 0), Signs(60, 40), Signs(0, 17)].iter().any(|signs| signs.is_significant()));
    }
}
