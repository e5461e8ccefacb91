//! What a change did: runs the same cases in the build before it and in this one.
//!
//! In code with bugs, a case that passed before and fails now proves nothing: any change, a correct one too, leads some runs into
//! bugs that were there all along. So `survey.rs` only collects the cases whose result flipped. `examine.rs` minimizes one of each
//! cause, and compares both builds on that small plan under fresh seeds. `new_cause.rs` decides on a cause that the earlier
//! build has not shown at all. `progress.rs` compares how much the runs commit.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use scenarios::Scenario;
use sim::Case;

use crate::base::error::Error;
use crate::execute::past_known::brief;
use crate::process::replay_worker::{Answer, COUNTED, Ended, Judged, PLAIN, ReplayWorker};
use crate::process::subprocess::Limits;
use crate::search::targets::Target;
use crate::stored::kmb::Failure;
use crate::stored::known::Known;
use crate::systems::SystemEntry;

mod clusters;
mod directed;
mod examine;
pub mod failures;
mod new_cause;
pub mod outcome;
mod progress;
mod signs;
mod survey;

pub use examine::Rates;
use outcome::Compared;
pub use survey::Counts;
use survey::{Flip, Survey};

/// So many flipped cases of a cause are examined, as long as no regression is found.
const TRIES: usize = 3;

/// The parameters of a comparison.
pub struct Regress<'a> {
    /// The system under test.
    pub system: &'static SystemEntry,
    /// The program that was built before the change, or the cluster file of the earlier servers.
    pub before: &'a Path,
    /// The planted bugs that are switched on in that build, and in this one.
    pub bugs: [Vec<String>; 2],
    /// Causes that both builds are known to have.
    pub known: Known,
    /// The scenarios that are run at random.
    pub scenarios: Vec<Scenario>,
    /// How often each of them is run.
    pub iterations: u64,
    /// The kept inputs of some targets.
    pub corpora: Vec<(Target, Vec<Vec<u8>>)>,
    /// The target of the search.
    pub target: Target,
    /// The number of runs of the search.
    pub runs: u64,
    /// The seed from which all other seeds are derived.
    pub seed: u64,
    /// What a run may take.
    pub limits: Limits,
}

/// What a difference between the builds is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// The change makes a plan fail, or that [cannot be ruled out](Basis::is_undecided).
    Regression,
    /// The change makes a plan pass.
    Fix,
    /// A case fails at a bug that the earlier build has, too, and its plan does not fail more often.
    NewlyVisible,
}

/// A difference between the builds.
pub struct Difference {
    /// What it is.
    pub kind: Kind,
    /// How the runs end in the build in which they fail.
    pub ended: Ended,
    /// How many of the compared cases flipped so.
    pub cases: usize,
    /// The minimized case, with its result in that build.
    pub kmb: Failure,
    /// How often its plan fails under fresh seeds.
    pub rates: Rates,
}

/// Why a difference is of its kind.
#[non_exhaustive]
pub enum Basis {
    /// How often its plan fails under fresh seeds.
    Rates,
    /// How often its plan shows a new cause under fresh seeds, while the earlier build is still correct.
    RatesOfNewCause,
    /// Both builds have the cause, but it ends significantly more random runs first in this build.
    Sooner {
        /// The runs that it ends in this build while those of the earlier build are still correct.
        now: u64,
        /// The runs in which it is the other way round.
        before: u64,
    },
    /// The earlier build is still correct where this build fails, and never shows the cause.
    NeverBefore {
        /// The number of runs of the earlier build that went on past all other violations to look for the cause.
        runs: u64,
    },
    /// Undecided: the earlier build never shows the cause, but fails sooner in each case that does.
    NotReachedBefore {
        /// The number of runs of the earlier build that went on past all other violations to look for the cause.
        runs: u64,
    },
    /// The earlier build shows the cause in this run, which goes on past other violations.
    HiddenBefore(Box<Failure>),
    /// Undecided: the earlier build breaks the rule in this run, but perhaps only as a consequence of other violations.
    PerhapsAConsequence(Box<Failure>),
    /// The earlier build fails the same case with the same cause.
    SameBefore,
    /// Under significantly many fresh seeds, this build commits far fewer requests.
    LessProgress {
        /// The requests that the earlier build commits under all of the seeds.
        before: u64,
        /// The requests that this build commits.
        now: u64,
    },
}

impl Basis {
    /// Whether the failure may be a regression as well as an older bug.
    pub fn is_undecided(&self) -> bool {
        matches!(self, Basis::NotReachedBefore { .. } | Basis::PerhapsAConsequence(_))
    }
}

/// One of the two builds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Side {
    Before,
    Now,
}

impl Side {
    /// Of a pair that begins with the earlier build: the value of this side, and that of the other.
    fn first<T>(self, [before, now]: &[T; 2]) -> (&T, &T) {
        match self {
            Side::Before => (before, now),
            Side::Now => (now, before),
        }
    }
}

/// Both builds, the earlier one first.
struct Builds<'a> {
    system: &'static SystemEntry,
    judges: [ReplayWorker; 2],
    bugs: &'a [Vec<String>; 2],
    /// The ways in which the runs of each have failed so far, at their first violation.
    seen: [BTreeSet<Ended>; 2],
    /// Whether a regression has been established.
    has_regression: bool,
}

impl Builds<'_> {
    /// The case as the build of a side runs it. A searched or minimized plan need not show the marks of its scenario to pass.
    fn case(&self, side: Side, case: &Case) -> Case {
        Case { marks: Vec::new(), bugs: side.first(self.bugs).0.clone(), ..case.clone() }
    }

    /// Runs a case in both at the same time.
    fn run(&mut self, case: &Case) -> Result<[Judged; 2], Error> {
        Ok(self.ask(case, PLAIN)?.map(|answer| answer.judged))
    }

    /// The same with their whole answers. This build gets this kind of request.
    fn ask(&mut self, case: &Case, kind: u8) -> Result<[Answer; 2], Error> {
        for (side, judge) in [(Side::Before, 0), (Side::Now, 1)] {
            let own = self.case(side, case);
            let mut own = if own.checks.is_selective() { brief(own) } else { own };
            // A run waits for its marks, so both builds need them.
            if kind == COUNTED {
                own.marks.clone_from(&case.marks);
            }
            self.judges[judge].hand_over(&own, &[if side == Side::Now || kind == COUNTED { kind } else { PLAIN }])?;
        }
        let answers = [self.judges[0].answer()?, self.judges[1].answer()?];
        for (seen, Answer { judged, .. }) in self.seen.iter_mut().zip(&answers) {
            seen.extend((judged.failed() && !case.checks.is_selective()).then(|| judged.ended.clone()));
        }
        Ok(answers)
    }
}

impl Regress<'_> {
    /// Compares the builds. `progress` is told what is being done, and `found` each difference as soon as it is established.
    pub fn compare_builds(
        &self,
        progress: &mut dyn FnMut(&str),
        found: &mut dyn FnMut(Difference, Basis) -> Result<(), Error>,
    ) -> Result<Counts, Error> {
        self.compare_all(progress, found).map(|compared| compared.counts)
    }

    fn compare_all(
        &self,
        progress: &mut dyn FnMut(&str),
        found: &mut dyn FnMut(Difference, Basis) -> Result<(), Error>,
    ) -> Result<Compared, Error> {
        let mut builds = self.start_builds()?;
        let survey = Survey::of(self, &mut builds, progress)?;
        for side in [Side::Now, Side::Before] {
            let mut open = self.flips(side, &survey, &builds);
            let (mut settled, mut visible) = (false, BTreeMap::new());
            for number in 0..TRIES {
                for (ended, mut flips) in std::mem::take(&mut open) {
                    if number >= flips.len() {
                        continue;
                    }
                    flips.swap(0, number);
                    progress(&format!("examining {ended}"));
                    let (difference, basis) = self.examine(&mut builds, &survey, side, &flips)?;
                    if difference.kind == Kind::NewlyVisible {
                        // Another case of the cause may fail more often.
                        if matches!(basis, Basis::Rates) {
                            open.push((ended, flips));
                        }
                        visible.entry(ended).or_insert((difference, basis));
                    } else {
                        settled |= !basis.is_undecided();
                        builds.has_regression = settled;
                        visible.remove(ended);
                        found(difference, basis)?;
                    }
                }
                if settled {
                    break;
                }
            }
            // A case that passes now by chance is of no interest.
            visible
                .into_values()
                .filter(|_| side == Side::Now)
                .try_for_each(|(difference, basis)| found(difference, basis))?;
        }
        progress("comparing the progress of runs");
        if let Some((difference, basis)) = self.loss_of_progress(&mut builds, &survey.setbacks)? {
            found(difference, basis)?;
        }
        if survey.counts.cases > 0 && survey.flips.is_empty() && !survey.has_progress {
            return Err(Error::usage("no request succeeded in either build, so there is nothing to compare"));
        }
        Ok(Compared {
            counts: survey.counts,
            scenarios: survey.scenarios,
            decided: survey.decided,
            is_shifted: survey.is_shifted,
        })
    }

    fn start_builds(&self) -> Result<Builds<'_>, Error> {
        let mut builds = Builds {
            system: self.system,
            judges: [ReplayWorker::of(self.before, self.limits)?, ReplayWorker::of_this_program(self.limits)?],
            bugs: &self.bugs,
            seen: Default::default(),
            has_regression: false,
        };
        self.check_clusters(&mut builds)?;
        Ok(builds)
    }

    #[doc(hidden)]
    pub fn run(
        &self,
        progress: &mut dyn FnMut(&str),
        found: &mut dyn FnMut(Difference) -> Result<(), Error>,
    ) -> Result<Counts, Error> {
        self.compare_builds(progress, &mut |difference, _| found(difference))
    }

    /// Whether only the build of this side is known to fail so.
    fn is_own(&self, builds: &Builds<'_>, side: Side, ended: &Ended) -> bool {
        (side == Side::Before || !self.is_listed(ended)) && !side.first(&builds.seen).1.contains(ended)
    }

    fn is_listed(&self, ended: &Ended) -> bool {
        match ended {
            Ended::Violated(cause) => self.known.covers(cause) || self.known.needs_of(cause).next().is_some(),
            Ended::Died(how) => self.known.of_death(how).is_some(),
            Ended::Passed => false,
        }
    }

    /// The cases that fail on this side and pass on the other, or fail in a way that the other shows never or less often. They
    /// are grouped by how they end. The largest group of a new cause comes first, and in each group the most promising case.
    fn flips<'s>(&self, side: Side, survey: &'s Survey, builds: &Builds<'_>) -> Vec<(&'s Ended, Vec<&'s Flip>)> {
        let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for flip in &survey.flips {
            let (here, there) = side.first(&flip.results);
            let is_own = self.is_own(builds, side, &here.ended);
            let counts = match side {
                _ if flip.case.checks.is_selective() => side == Side::Now && is_own,
                Side::Now => there.is_clean || is_own || survey.sooner(&here.ended).is_some(),
                Side::Before => there.is_clean || is_own,
            };
            if here.failed() && counts {
                groups.entry(&here.ended).or_default().push(flip);
            }
        }
        let mut groups: Vec<_> = groups.into_iter().collect();
        for (_, flips) in &mut groups {
            flips.sort_by_key(|flip| {
                let (here, there) = side.first(&flip.results);
                let doubts = (flip.case.checks.is_selective(), !there.is_clean, !signs::gets_further(there, here));
                (doubts, flip.case.actions.len(), here.events)
            });
        }
        groups.sort_by_key(|(ended, flips)| (!self.is_own(builds, side, ended), Reverse(flips.len())));
        groups
    }
}
