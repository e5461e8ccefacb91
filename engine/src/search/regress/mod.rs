//! What a change did: runs the same cases in the build before it and in this one.
//!
//! In code with bugs, a case that passed before and fails now proves nothing: any change, a correct one too, leads some runs into
//! bugs that were there all along. So `survey.rs` only collects the cases whose result flipped. `examine.rs` minimizes one of each
//! cause, and compares both builds on that small plan under fresh seeds.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use scenarios::Scenario;
use sim::Case;

use crate::base::error::Error;
use crate::process::judge::{Ended, Judge, Judged};
use crate::process::subprocess::Limits;
use crate::search::targets::Target;
use crate::stored::kmb::KmbFile;
use crate::stored::known::Known;
use crate::systems::SystemEntry;

mod examine;
mod survey;

pub use examine::Rates;
pub use survey::Counts;
use survey::{Flip, Survey};

/// So many flipped cases of a cause are examined, as long as no regression is found.
const TRIES: usize = 3;

/// The parameters of a comparison.
pub struct Regress<'a> {
    /// The system under test.
    pub system: &'static SystemEntry,
    /// The program that was built before the change.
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
    /// The change makes a plan fail.
    Regression,
    /// The change makes a plan pass.
    Fix,
    /// A case fails in a way in which it did not before, but its plan does not fail more often.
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
    pub kmb: KmbFile,
    /// How often its plan fails under fresh seeds.
    pub rates: Rates,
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
    judges: [Judge; 2],
    bugs: &'a [Vec<String>; 2],
    /// The ways in which the runs of each have failed so far.
    seen: [BTreeSet<Ended>; 2],
}

impl Builds<'_> {
    /// The case as the build of a side runs it. A searched or minimized plan need not show the marks of its scenario to pass.
    fn case(&self, side: Side, case: &Case) -> Case {
        Case { marks: Vec::new(), bugs: side.first(self.bugs).0.clone(), ..case.clone() }
    }

    /// Runs a case in both at the same time; `with_coverage` is about this build.
    fn run(&mut self, case: &Case, with_coverage: bool) -> Result<[Judged; 2], Error> {
        let [before, now] = [Side::Before, Side::Now].map(|side| self.case(side, case));
        self.judges[0].begin(&before, false)?;
        self.judges[1].begin(&now, with_coverage)?;
        let results = [self.judges[0].finish()?, self.judges[1].finish()?];
        for (seen, result) in self.seen.iter_mut().zip(&results).filter(|(_, result)| result.failed()) {
            seen.insert(result.ended.clone());
        }
        Ok(results)
    }
}

impl Regress<'_> {
    /// Compares the builds. `progress` is told what is being done, and `found` each difference as soon as it is established.
    pub fn run(
        &self,
        progress: &mut dyn FnMut(&str),
        found: &mut dyn FnMut(Difference) -> Result<(), Error>,
    ) -> Result<Counts, Error> {
        let judges = [Judge::of(self.before, self.limits)?, Judge::of_this_program(self.limits)?];
        let mut builds = Builds { judges, bugs: &self.bugs, seen: Default::default() };
        let survey = Survey::of(self, &mut builds, progress)?;
        for side in [Side::Now, Side::Before] {
            let mut open = self.flips(side, &survey, &builds);
            let (mut settled, mut visible) = (false, BTreeMap::new());
            for number in 0..TRIES {
                for (ended, flips) in std::mem::take(&mut open) {
                    let Some(flip) = flips.get(number) else { continue };
                    progress(&format!("examining {ended}"));
                    let difference = self.examine(&mut builds, side, flip, flips.len(), &survey.counts)?;
                    if difference.kind == Kind::NewlyVisible {
                        visible.entry(ended).or_insert(difference);
                        open.insert(ended, flips);
                    } else {
                        settled = true;
                        visible.remove(ended);
                        found(difference)?;
                    }
                }
                if settled {
                    break;
                }
            }
            // A case that passes now by chance is of no interest.
            visible.into_values().filter(|_| side == Side::Now).try_for_each(&mut *found)?;
        }
        Ok(survey.counts)
    }

    /// Whether only the build of this side is known to fail so.
    fn is_own(&self, builds: &Builds<'_>, side: Side, ended: &Ended) -> bool {
        let is_known = matches!(ended, Ended::Violated(cause) if side == Side::Now && self.known.covers(cause));
        !is_known && !side.first(&builds.seen).1.contains(ended)
    }

    /// The cases that fail on this side and pass on the other, or fail in a way that the other never shows. They are grouped
    /// by how they end; the most promising of a group come first.
    fn flips<'s>(&self, side: Side, survey: &'s Survey, builds: &Builds<'_>) -> BTreeMap<&'s Ended, Vec<&'s Flip>> {
        let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for flip in &survey.flips {
            let (here, there) = side.first(&flip.results);
            if here.failed() && (there.is_clean || self.is_own(builds, side, &here.ended)) {
                groups.entry(&here.ended).or_default().push(flip);
            }
        }
        for flips in groups.values_mut() {
            flips.sort_by_key(|flip| {
                let (here, there) = side.first(&flip.results);
                (!there.is_clean, flip.case.actions.len(), here.events)
            });
        }
        groups
    }
}
