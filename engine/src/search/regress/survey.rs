//! The first part of a comparison: both builds run the scenarios, the kept corpus and a short search.

use serde::Serialize;
use sim::Case;

use super::{Builds, Regress};
use crate::base::error::Error;
use crate::cases::seeds;
use crate::process::judge::{Ended, Judged};
use crate::search::fuzzing::INPUT_BYTES_MAX;
use crate::search::mutator::Mutator;
use crate::search::targets::Target;
use crate::stored::kmb::Origin;

/// The survey ends after so many deaths of this build, since a run that hangs takes as long as a thousand others.
const DEATHS_MAX: u64 = 3;

/// A case whose runs end differently in the two builds.
pub(super) struct Flip {
    pub case: Case,
    pub origin: Origin,
    pub results: [Judged; 2],
}

/// How many cases were compared, and how they differ.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct Counts {
    /// All of them.
    pub cases: u64,
    /// Those whose traces differ.
    pub changed: u64,
    /// Those that passed before and fail now.
    pub worse: u64,
    /// Those that failed before and pass now.
    pub better: u64,
    /// The same two among the random runs of the scenarios, which nobody chose for their results.
    #[serde(skip)]
    pub(super) at_random: (u64, u64),
    /// Those at which this build died.
    pub deaths: u64,
}

/// The results of the first part.
#[derive(Default)]
pub(super) struct Survey {
    pub flips: Vec<Flip>,
    pub counts: Counts,
}

impl Survey {
    pub fn of(regress: &Regress<'_>, builds: &mut Builds<'_>, progress: &mut dyn FnMut(&str)) -> Result<Self, Error> {
        let mut survey = Survey::default();
        for scenario in &regress.scenarios {
            progress(scenario.name);
            for iteration in 0..regress.iterations {
                let seed = seeds::of_iteration(regress.seed, scenario.name, iteration);
                let origin = Origin::Run { seed, scenario: scenario.name.to_string() };
                survey.add(builds, scenario.random_case(regress.system.name, &[], seed), origin, false)?;
            }
        }
        survey.counts.at_random = (survey.counts.worse, survey.counts.better);
        let mut mutator = Mutator::new(&regress.target.choice);
        for (target, inputs) in &regress.corpora {
            progress(&format!("the corpus of {}", target.name));
            let mut mutator = Some(&mut mutator).filter(|_| target.name == regress.target.name);
            for input in inputs {
                survey.add_input(builds, target, input, mutator.as_deref_mut())?;
            }
        }
        progress(&format!("a search in {}", regress.target.name));
        let mut data = [0; INPUT_BYTES_MAX];
        for run in 0..regress.runs {
            let size =
                mutator.mutate(&mut data, 0, INPUT_BYTES_MAX, seeds::mix(regress.seed, "regress", run) as u32, None);
            survey.add_input(builds, &regress.target, &data[..size], Some(&mut mutator))?;
        }
        Ok(survey)
    }

    /// Runs an input. The mutator is steered toward inputs that the earlier build passes, since only those can flip.
    fn add_input(
        &mut self,
        builds: &mut Builds<'_>,
        target: &Target,
        input: &[u8],
        mutator: Option<&mut Mutator>,
    ) -> Result<(), Error> {
        let origin = Origin::Fuzz { target: target.name.clone(), input: input.to_vec() };
        let results = self.add(builds, target.case(&[], input), origin, mutator.is_some())?;
        if let (Some([before, now]), Some(mutator)) = (results, mutator) {
            let saw = if before.is_clean { Mutator::saw } else { Mutator::saw_known };
            saw(mutator, input, &now.reached, &now.moments, now.events);
        }
        Ok(())
    }

    /// Runs a case in both builds, unless there were too many deaths.
    fn add(
        &mut self,
        builds: &mut Builds<'_>,
        case: Case,
        origin: Origin,
        with_coverage: bool,
    ) -> Result<Option<[Judged; 2]>, Error> {
        let counts = &mut self.counts;
        if counts.deaths >= DEATHS_MAX {
            return Ok(None);
        }
        let results = builds.run(&case, with_coverage)?;
        let [before, now] = &results;
        counts.cases += 1;
        counts.changed += u64::from(before.digest != now.digest);
        counts.worse += u64::from(now.failed() && before.is_clean);
        counts.better += u64::from(before.failed() && now.is_clean);
        counts.deaths += u64::from(matches!(now.ended, Ended::Died(_)));
        if before.ended != now.ended {
            let results =
                results.each_ref().map(|it| Judged { reached: Vec::new(), moments: Vec::new(), ..it.clone() });
            self.flips.push(Flip { case, origin, results });
        }
        Ok(Some(results))
    }
}
