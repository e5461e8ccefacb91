//! Compares how many requests the builds commit. A change can cost most of them without a new cause: both builds may stall at
//! the same rule, or the runs may pass although they do little.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use sim::Case;

use super::signs::{BATCH, BATCHES_MAX, Signs, wrong_at};
use super::{Basis, Builds, Difference, Kind, Rates, Regress, Side, TRIES};
use crate::base::error::Error;
use crate::cases::seeds;
use crate::process::replay_worker::{Answer, Judged, PLAIN};
use crate::stored::kmb::Origin;

/// A case in which this build commits far less than the earlier build.
pub(super) struct Setback {
    case: Case,
    origin: Origin,
    now: Judged,
    lost: u64,
}

impl Setback {
    /// The setback that these runs of a case show. A run that fails only now is examined for its cause instead.
    pub(super) fn of(case: &Case, origin: &Origin, runs: &[Answer; 2]) -> Option<Self> {
        let [before, now] = comparable(runs)?;
        let fails_only_now = runs[0].judged.is_clean && runs[1].judged.failed();
        (is_far_less(now, before) && !fails_only_now).then(|| Setback {
            case: case.clone(),
            origin: origin.clone(),
            now: runs[1].judged.clone(),
            lost: before - now,
        })
    }
}

/// What both runs have committed, unless a wrong step has ended one of them early.
fn comparable(runs: &[Answer; 2]) -> Option<[u64; 2]> {
    runs.iter().all(|run| wrong_at(&run.judged).is_none()).then_some([runs[0].committed?, runs[1].committed?])
}

fn is_far_less(one: u64, other: u64) -> bool {
    one < other - other / 4
}

impl Regress<'_> {
    /// Runs the plans of the largest setbacks under fresh seeds. Returns the first whose loss is no chance.
    pub(super) fn loss_of_progress(
        &self,
        builds: &mut Builds<'_>,
        setbacks: &[Setback],
    ) -> Result<Option<(Difference, Basis)>, Error> {
        let mut largest: Vec<_> = setbacks.iter().collect();
        largest.sort_by_key(|setback| Reverse(setback.lost));
        let mut scenarios = BTreeSet::new();
        for setback in largest.into_iter().filter(|setback| scenarios.insert(&setback.case.scenario)).take(TRIES) {
            let Some(basis) = self.confirm(builds, &setback.case)? else { continue };
            let case = builds.case(Side::Now, &setback.case);
            let difference = Difference {
                kind: Kind::Regression,
                ended: setback.now.ended.clone(),
                cases: setbacks.len(),
                kmb: setback.now.kmb(case, self.system.version, setback.origin.clone()),
                rates: Rates::default(),
            };
            return Ok(Some((difference, basis)));
        }
        Ok(None)
    }

    fn confirm(&self, builds: &mut Builds<'_>, case: &Case) -> Result<Option<Basis>, Error> {
        let mut signs = Signs::default();
        let mut sums = [0, 0];
        for batch in 0..BATCHES_MAX {
            for number in 0..BATCH {
                let seed = seeds::mix(self.seed, "progress", batch * BATCH + number);
                let runs = builds.ask(&Case { seed, ..case.clone() }, PLAIN)?;
                let Some([before, now]) = comparable(&runs) else { continue };
                signs.add(is_far_less(now, before), is_far_less(before, now));
                sums = [sums[0] + before, sums[1] + now];
            }
            let [before, now] = sums;
            if !signs.is_promising() || !is_far_less(now, before) {
                break;
            }
            if signs.is_significant() {
                return Ok(Some(Basis::LessProgress { before, now }));
            }
        }
        Ok(None)
    }
}
