//! The second part of a comparison: is a flipped case the change's doing, or chance?
//!
//! The case is minimized while it stays flipped. Its plan then runs under fresh seeds in both builds, and a sign test compares the
//! seeds that only one build survives. The fresh seeds had no part in choosing the case.

use serde::Serialize;
use sim::Case;

use super::signs::{BATCH, BATCHES_MAX, Signs, gets_further};
use super::survey::{Flip, Survey};
use super::{Basis, Builds, Difference, Kind, Regress, Side};
use crate::analysis::minimize::Strategy;
use crate::analysis::minimize::shrink::{Shrink, Test};
use crate::base::error::Error;
use crate::cases::seeds;
use crate::process::replay_worker::{Ended, Judged};

/// The minimization of a case tries at most so many others.
const CANDIDATES_MAX: u32 = 80;

/// How often a plan fails under fresh seeds. For a cause that the earlier build had not shown, only failures with that cause count.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct Rates {
    /// The number of seeds.
    pub seeds: u64,
    /// Under how many the earlier build fails.
    pub before: u64,
    /// Under how many this build fails.
    pub now: u64,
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
            let Ok(results) = self.builds.run(case).map_err(|error| self.failed = Some(error)) else {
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
    /// Examines the first of the cases that fail on this side, all in the same way.
    pub(super) fn examine(
        &self,
        builds: &mut Builds<'_>,
        survey: &Survey,
        side: Side,
        flips: &[&Flip],
    ) -> Result<(Difference, Basis), Error> {
        let flip = flips[0];
        let (here, there) = side.first(&flip.results);
        let is_own = self.is_own(builds, side, &here.ended);
        let (case, results, rates, is_worse) = if matches!(here.ended, Ended::Died(_)) {
            // Each further run might hang.
            (flip.case.clone(), flip.results.clone(), Rates::default(), there.is_clean && is_own)
        } else {
            let (case, results) = minimize(builds, side, flip)?;
            let (rates, is_worse) = self.compare(builds, survey, side, &case, &here.ended)?;
            (case, results, rates, is_worse)
        };
        let basis = match side {
            Side::Now if is_worse && is_own => Basis::RatesOfNewCause,
            _ if is_worse => Basis::Rates,
            Side::Now if is_own => self.judge_new_cause(builds, survey, flips, &case)?,
            Side::Now => {
                survey.sooner(&here.ended).map_or(Basis::Rates, |Signs(now, before)| Basis::Sooner { now, before })
            }
            Side::Before => Basis::Rates,
        };
        // If the other build never failed, it has no bug that could have become visible.
        let is_chance = !is_worse && !side.first(&builds.seen).1.is_empty();
        let kind = match (&basis, side) {
            (Basis::HiddenBefore(_), _) => Kind::NewlyVisible,
            (Basis::Rates, _) if is_chance => Kind::NewlyVisible,
            (_, Side::Now) => Kind::Regression,
            (_, Side::Before) => Kind::Fix,
        };
        let kmb = side.first(&results).0.kmb(builds.case(side, &case), self.system.version, flip.origin.clone());
        Ok((Difference { kind, ended: here.ended.clone(), cases: flips.len(), kmb, rates }, basis))
    }

    /// Runs a plan under fresh seeds. Returns whether the build of this side does worse.
    fn compare(
        &self,
        builds: &mut Builds<'_>,
        survey: &Survey,
        side: Side,
        case: &Case,
        ended: &Ended,
    ) -> Result<(Rates, bool), Error> {
        let is_own = self.is_own(builds, side, ended);
        // Runs that a fix lets get further reach older bugs, some of them under every seed.
        let is_expected = survey.gets_further(side) && !is_own;
        // A new cause also counts in runs that the earlier build fails later, for another cause.
        let is_new = side == Side::Now && is_own;
        let (mut rates, mut signs) = (Rates::default(), Signs::default());
        for _ in 0..BATCHES_MAX {
            for _ in 0..BATCH {
                let seed = seeds::mix(self.seed, "fresh", rates.seeds);
                let results = builds.run(&Case { seed, ..case.clone() })?;
                rates.seeds += 1;
                let [before, now] =
                    results.each_ref().map(|run| if is_new { run.ended == *ended } else { run.failed() });
                rates.before += u64::from(before);
                rates.now += u64::from(now);
                let (here, there) = side.first(&results);
                if is_new {
                    signs.add(here.ended == *ended && gets_further(there, here), gets_further(here, there));
                } else {
                    signs.add(here.failed() && there.is_clean, there.failed() && here.is_clean);
                }
            }
            // A plan that mostly failed anyway has not been broken by the change.
            let is_doubled = side == Side::Before || rates.now > 2 * rates.before;
            // Behind a known bug, a fix also changes which plans reach an older bug, so the rates decide nothing.
            if is_expected || !is_doubled || !signs.is_promising() || case.checks.is_selective() {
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
    shrink.fewer_steps(1);
    shrink.smaller_configuration();
    shrink.test.failed.map_or(Ok((shrink.best, shrink.test.results)), Err)
}
