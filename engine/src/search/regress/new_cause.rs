//! A cause that only this build has shown: did the change bring it, or was it hidden behind another bug?
//!
//! Such a cause is a regression unless the earlier build shows it, too, when its runs go on past all other violations.

use sim::Case;
use sim::invariants::resource_limits;

use super::signs::wrong_at;
use super::survey::{Flip, Survey};
use super::{Basis, Builds, Regress, Side};
use crate::base::error::Error;
use crate::cases::cause::Cause;
use crate::cases::seeds;
use crate::execute::past_known::{brief, checking_only};
use crate::process::replay_worker::Ended;
use crate::stored::kmb::Failure;

/// The earlier build runs at most so many of the cases that show the cause in this build.
const CASES_MAX: usize = 30;
/// It then runs their plans under so many fresh seeds in all.
const SEEDS: u64 = 300;
/// The same number once a regression is certain, since the exit code then is, too.
const SEEDS_AFTER_A_REGRESSION: u64 = 30;
/// With fewer stalls of this build, it means nothing that the earlier build has even fewer.
const STALLS_MIN: u32 = 8;

impl Regress<'_> {
    /// Decides on the cause at which these cases end in this build. `small` is the first of them, minimized.
    pub(super) fn judge_new_cause(
        &self,
        builds: &mut Builds<'_>,
        survey: &Survey,
        flips: &[&Flip],
        small: &Case,
    ) -> Result<Basis, Error> {
        let ended = &flips[0].results[1].ended;
        let unmasked = flips.iter().filter(|flip| flip.is_unmasked(builds)).count();
        let evidence = match survey.hidden.get(ended) {
            Some(file) => Ok(file.clone()),
            None => self.find_in_earlier_build(builds, flips, small)?,
        };
        // After other violations, a rule that is not local may break as a mere consequence of them. That is evidence only if the
        // change has removed what ended these runs before.
        let is_convincing = self.is_local(ended) || 2 * unmasked > flips.len() || survey.gets_further(Side::Now);
        Ok(match evidence {
            Ok(file) if is_convincing && !self.is_another_stall(builds, flips[0], small)? => {
                Basis::HiddenBefore(Box::new(file))
            }
            Ok(file) => Basis::PerhapsAConsequence(Box::new(file)),
            Err(runs) if unmasked == flips.len() => Basis::NotReachedBefore { runs },
            Err(runs) => Basis::NeverBefore { runs },
        })
    }

    /// Whether the cause is a stall, and the earlier build stalls under other seeds than this build. Almost any bug can stall a
    /// cluster later, so the stalls of the earlier build may then come from the bug that the change has removed.
    fn is_another_stall(&self, builds: &mut Builds<'_>, flip: &Flip, small: &Case) -> Result<bool, Error> {
        let run = &flip.results[1];
        let (Ended::Violated(failure), None) = (&run.ended, wrong_at(run)) else { return Ok(false) };
        // The seeds that this build passes, and those under which it stalls; and how many of each stall the earlier build.
        let (mut seeds, mut stalled_before) = ([0, 0], [0, 0]);
        for (number, plan) in (0..CASES_MAX as u64).zip([small, &flip.case].into_iter().cycle()) {
            let case = Case { seed: seeds::mix(self.seed, "control", number), ..plan.clone() };
            let now = builds.case(Side::Now, &case);
            let now = builds.judges[1].run(&now)?;
            if now.is_clean || now.ended == run.ended {
                let before = builds.case(Side::Before, &checking_only(&case, &rule_of(failure)));
                seeds[usize::from(now.failed())] += 1;
                stalled_before[usize::from(now.failed())] += u32::from(builds.judges[0].run(&before)?.failed());
            }
        }
        let stalls_anyway = 4 * stalled_before[0] > seeds[0];
        Ok(stalls_anyway || seeds[1] >= STALLS_MIN && 4 * stalled_before[1] < seeds[1])
    }

    fn is_local(&self, ended: &Ended) -> bool {
        let Ended::Violated(cause) = ended else { return true };
        self.system.local_rules().contains(&rule_of(&cause.symptom()))
    }

    /// A run of the earlier build that shows the cause, or the number of runs that did not.
    fn find_in_earlier_build(
        &self,
        builds: &mut Builds<'_>,
        flips: &[&Flip],
        small: &Case,
    ) -> Result<Result<Failure, u64>, Error> {
        let ended = &flips[0].results[1].ended;
        let (checked, seeds) = match ended {
            Ended::Violated(cause) if self.is_local(ended) => (cause.to_string(), SEEDS),
            // The step of any other rule only says where a wrong state was noticed.
            Ended::Violated(cause) => (rule_of(cause), SEEDS),
            // Each further run might hang.
            Ended::Died(_) | Ended::Passed => (resource_limits::NAME.to_string(), 0),
        };
        let seeds = if builds.has_regression { seeds.min(SEEDS_AFTER_A_REGRESSION) } else { seeds };
        let plans: Vec<&Case> = flips.iter().take(CASES_MAX).map(|flip| &flip.case).collect();
        // Every other fresh seed is for the small plan, whose few faults aim at the cause.
        let fresh = (0..seeds).map(|number| {
            let plan = if number % 2 == 0 { small } else { plans[number as usize / 2 % plans.len()] };
            Case { seed: seeds::mix(self.seed, "hidden", number), ..plan.clone() }
        });
        // What fails to happen shows only at the end of a whole run.
        let is_stall = wrong_at(&flips[0].results[1]).is_none();
        let mut runs = 0;
        for case in plans.iter().map(|case| (*case).clone()).chain(fresh) {
            let case = builds.case(Side::Before, &checking_only(&case, &checked));
            let result = builds.judges[0].run(&if is_stall { case.clone() } else { brief(case.clone()) })?;
            runs += 1;
            let is_same = match (&result.ended, ended) {
                (Ended::Violated(shown), Ended::Violated(_)) => [shown.to_string(), rule_of(shown)].contains(&checked),
                (shown, _) => shown == ended,
            };
            if is_same {
                return Ok(Ok(result.kmb(case, self.system.version, flips[0].origin.clone())));
            }
        }
        Ok(Err(runs))
    }
}

/// A cause without its step.
fn rule_of(cause: &Cause) -> String {
    format!("{}: {}", cause.invariant, cause.rule)
}
