//! The first part of a comparison: both builds run the scenarios, the kept corpus and a short search. A case that ends at a bug of
//! the earlier build in both is also run [past that bug](crate::execute::past_known).

use std::collections::BTreeMap;

use serde::Serialize;
use sim::{Case, RunOptions};

use super::directed::Directed;
use super::progress::Setback;
use super::signs::{Signs, gets_further, wrong_at};
use super::{Builds, Regress, Side};
use crate::base::error::Error;
use crate::cases::{crash, seeds};
use crate::execute::executor::Job;
use crate::execute::past_known::{case_past, case_showing};
use crate::execute::tally::Tally;
use crate::process::replay_worker::{Answer, COUNTED, Ended, Judged, PLAIN};
use crate::search::explore::Exploration;
use crate::search::fuzzing::WITH_STEPS_MAX;
use crate::search::mutator::Mutator;
use crate::search::targets::Target;
use crate::stored::kmb::{Failure, Origin};
use crate::stored::known::{Known, KnownBug};
use crate::systems::Engine;

/// The survey ends after so many deaths of this build other than crashes, since a run that hangs takes as long as a thousand others.
const DEATHS_MAX: u64 = 3;
/// For each run of the search, a difference that has not led to a failure gets up to so many more.
const FURTHER_RUNS: u64 = 10;

/// A case whose runs end differently in the two builds.
pub(super) struct Flip {
    pub case: Case,
    pub origin: Origin,
    pub results: [Judged; 2],
    /// The runs of the case up to their first violations. They differ from `results` if the case goes on past known bugs.
    pub first: [Judged; 2],
}

impl Flip {
    /// Whether the change may only have uncovered this failure: the earlier build had failed or stalled before.
    pub(super) fn is_unmasked(&self, builds: &Builds<'_>) -> bool {
        let [before, now] = &self.first;
        let is_same_step = wrong_at(before).is_some() && wrong_at(before) == wrong_at(now);
        // One step can break two rules, and only the first is reported.
        !gets_further(before, now) && (!is_same_step || !builds.seen[1].contains(&before.ended))
    }
}

/// How many cases were compared, and how they differ.
#[derive(Clone, Copy, Debug, Default, Serialize)]
#[non_exhaustive]
pub struct Counts {
    /// All of them.
    pub cases: u64,
    /// Those whose traces differ.
    pub changed: u64,
    /// Those that passed before and fail now.
    pub worse: u64,
    /// Those that failed before and pass now.
    pub better: u64,
    /// Those at which this build died.
    pub deaths: u64,
    /// Those that were left out, since this build had hung too often.
    pub left_out: u64,
    /// Those that were also run past a bug of the earlier build.
    pub past_known: u64,
    /// Whether the earlier build cannot do that, since its vopr is too old.
    pub stops_at_known: bool,
    /// The further cases that only this build ran, since they showed nothing new.
    pub further: u64,
}

impl Counts {
    /// Counts the runs of a case in both builds.
    pub(super) fn add(&mut self, [before, now]: &[Judged; 2]) {
        self.cases += 1;
        self.changed += u64::from(before.digest != now.digest);
        self.worse += u64::from(now.failed() && before.is_clean);
        self.better += u64::from(before.failed() && now.is_clean);
    }
}

/// The results of the first part.
#[derive(Default)]
pub(super) struct Survey {
    pub flips: Vec<Flip>,
    /// The cases in which this build commits far less.
    pub setbacks: Vec<Setback>,
    /// Whether either build has served a request.
    pub has_progress: bool,
    pub counts: Counts,
    /// This build's random runs of each scenario, and how many of its other runs have passed or broken a rule.
    pub scenarios: Vec<(&'static str, Tally)>,
    pub decided: u64,
    /// Whether most runs of a library differ.
    pub is_shifted: bool,
    /// The causes that the earlier build showed only after another cause, each with a run that does.
    pub hidden: BTreeMap<Ended, Failure>,
    /// The deaths of this build that were no crash.
    hangs: u64,
    /// The events of the runs in both builds, as a measure of their cost.
    events: u64,
    /// The listed causes, and all that the earlier build has shown.
    older: Known,
    /// The random runs of the scenarios, which nobody chose for their results: how many this build fails sooner, and how many
    /// later. In all, and by how the run that fails sooner ends.
    at_random: Signs,
    at_random_by_end: BTreeMap<Ended, Signs>,
}

impl Survey {
    pub(super) fn of(
        regress: &Regress<'_>,
        builds: &mut Builds<'_>,
        progress: &mut dyn FnMut(&str),
    ) -> Result<Self, Error> {
        let mut survey = Survey { older: regress.known.clone(), ..Survey::default() };
        let exploration = Exploration::new(regress.system, regress.seed);
        for scenario in &regress.scenarios {
            progress(scenario.name);
            let mut tally = Tally::default();
            for iteration in 0..regress.iterations {
                let Job { case, origin, .. } = exploration.numbered(scenario, iteration);
                let Some([before, now]) = survey.add(builds, &case, origin, COUNTED)? else { continue };
                if let Some((run, fates)) = now.counted {
                    tally.merge(run);
                    tally.fates.add_fates(scenario, &case, &fates);
                }
                let (before, now) = (before.judged, now.judged);
                let (worse, better) = (gets_further(&before, &now), gets_further(&now, &before));
                survey.at_random.add(worse, better);
                let sooner = if worse { now.ended } else { before.ended };
                survey.at_random_by_end.entry(sooner).or_default().add(worse, better);
            }
            survey.scenarios.push((scenario.name, tally));
        }
        if regress.system.is_described() {
            survey.search_servers(regress, builds, progress)?;
        } else {
            survey.search_library(regress, builds, progress)?;
        }
        Ok(survey)
    }

    fn search_library(
        &mut self,
        regress: &Regress<'_>,
        builds: &mut Builds<'_>,
        progress: &mut dyn FnMut(&str),
    ) -> Result<(), Error> {
        let mut directed = Directed::new(&regress.target, regress.seed);
        for (target, inputs) in &regress.corpora {
            progress(&format!("the corpus of {}", target.name));
            for input in inputs {
                self.add_input(builds, target, input)?.inspect(|answers| directed.saw(target, input, answers));
            }
        }
        progress("a search from the runs that differ");
        // The children of a parent say nothing on how much of all runs the change shifts.
        let (mut cases, mut changed) = (self.counts.cases, self.counts.changed);
        for _ in 0..regress.runs {
            self.is_shifted = 2 * changed > cases;
            let (target, input) = directed.next(builds, !self.is_shifted)?;
            let Some(answers) = self.add_input(builds, target, &input)? else { continue };
            directed.saw(target, &input, &answers);
            if !directed.is_following() {
                (cases, changed) =
                    (cases + 1, changed + u64::from(answers[0].judged.digest != answers[1].judged.digest));
            }
        }
        if directed.has_parents() && !self.is_shifted {
            self.search_further(regress, builds, &mut directed)?;
        }
        Ok(())
    }

    /// Follows the differences until this build fails in a new way, or the comparison has taken three times its events.
    /// A branch is known to differ, so the earlier build runs it only after such a failure.
    fn search_further(
        &mut self,
        regress: &Regress<'_>,
        builds: &mut Builds<'_>,
        directed: &mut Directed<'_>,
    ) -> Result<(), Error> {
        let is_new = |builds: &Builds<'_>, now: &Judged| now.failed() && regress.is_own(builds, Side::Now, &now.ended);
        let events_max = 3 * self.events;
        for _ in 0..regress.runs.saturating_mul(FURTHER_RUNS) {
            if self.events >= events_max || self.flips.iter().any(|flip| is_new(builds, &flip.results[1])) {
                break;
            }
            let (target, input) = directed.next(builds, true)?;
            if directed.is_branch() {
                let case = builds.case(Side::Now, &target.case(&[], &input));
                let now = builds.judges[1].run(&case)?;
                if !is_new(builds, &now) {
                    self.events += now.events;
                    self.counts.further += 1;
                    directed.charge(target, now.events);
                    continue;
                }
            }
            self.add_input(builds, target, &input)?.inspect(|answers| directed.saw(target, &input, answers));
        }
        Ok(())
    }

    /// Two builds of a server differ in all runs, so they get the search of a campaign.
    fn search_servers(
        &mut self,
        regress: &Regress<'_>,
        builds: &mut Builds<'_>,
        progress: &mut dyn FnMut(&str),
    ) -> Result<(), Error> {
        for (target, inputs) in &regress.corpora {
            progress(&format!("the corpus of {}", target.name));
            inputs.iter().try_for_each(|input| self.add_input(builds, target, input).map(drop))?;
        }
        let (target, mut data) = (&regress.target, vec![0; WITH_STEPS_MAX]);
        progress(&format!("a search in {}", target.name));
        let (mut mutator, mut engine) = (Mutator::new(&target.choice), Engine::for_search(builds.system));
        for run in 0..regress.runs {
            let size =
                mutator.mutate(&mut data, 0, WITH_STEPS_MAX, seeds::mix(regress.seed, "regress", run) as u32, None);
            if let Some([before, now]) = self.add_input(builds, target, &data[..size])?
                && !matches!(now.judged.ended, Ended::Died(_))
            {
                // Only in this process can the mutator see the sites of the run.
                engine.run(&builds.case(Side::Now, &target.case(&[], &data[..size])), RunOptions::PLAIN);
                mutator.saw_run(&data[..size], &engine, !before.judged.is_clean);
            }
        }
        Ok(())
    }

    /// Whether significantly more random runs get further in the build of this side than in the other.
    pub(super) fn gets_further(&self, side: Side) -> bool {
        side.first(&[self.at_random, self.at_random.reversed()]).0.is_significant()
    }

    /// If random runs of this build end so significantly more often while those of the earlier build are still correct: how many
    /// do, and how many the other way round.
    pub(super) fn sooner(&self, ended: &Ended) -> Option<Signs> {
        let signs = *self.at_random_by_end.get(ended)?;
        (signs.is_significant() && self.at_random.is_significant()).then_some(signs)
    }

    fn add_input(
        &mut self,
        builds: &mut Builds<'_>,
        target: &Target,
        input: &[u8],
    ) -> Result<Option<[Answer; 2]>, Error> {
        let Job { case, origin, .. } = target.decoded(&[], input);
        self.add(builds, &case, origin, PLAIN)
    }

    /// Runs a case in both builds, unless there were too many deaths.
    fn add(
        &mut self,
        builds: &mut Builds<'_>,
        case: &Case,
        origin: Origin,
        kind: u8,
    ) -> Result<Option<[Answer; 2]>, Error> {
        let counts = &mut self.counts;
        if self.hangs >= DEATHS_MAX {
            counts.left_out += 1;
            return Ok(None);
        }
        let answers = builds.ask(case, kind)?;
        let first = answers.each_ref().map(|it| it.judged.clone());
        let [before, now] = &first;
        counts.add(&first);
        self.events += before.events + now.events;
        self.decided += u64::from(kind != COUNTED && (now.is_clean || now.violation.is_some()));
        self.note_death(now);
        self.setbacks.extend(Setback::of(case, &origin, &answers));
        self.has_progress |= answers.iter().any(|it| it.judged.is_clean || it.committed != Some(0));
        self.note_older(before);
        self.add_past_known(builds, case, &origin, &first)?;
        if before.ended != now.ended {
            self.flips.push(Flip { case: case.clone(), origin, results: first.clone(), first });
        }
        Ok(Some(answers))
    }

    fn note_death(&mut self, now: &Judged) {
        if let Ended::Died(how) = &now.ended {
            self.counts.deaths += 1;
            self.hangs += u64::from(crash::cause_in(how).is_none());
        }
    }

    fn note_older(&mut self, before: &Judged) {
        if let Ended::Violated(cause) = &before.ended {
            self.older.add(KnownBug::of(cause, ""));
        }
    }

    /// If this build ends a case at a bug of the earlier build, runs the case past all such bugs in both.
    fn add_past_known(
        &mut self,
        builds: &mut Builds<'_>,
        case: &Case,
        origin: &Origin,
        first: &[Judged; 2],
    ) -> Result<(), Error> {
        let Ended::Violated(ended_at) = &first[1].ended else { return Ok(()) };
        let past = case_past(builds.system, case, ended_at, &self.older);
        let Some(past) = past.filter(|_| self.older.covers(ended_at) && !self.counts.stops_at_known) else {
            return Ok(());
        };
        let results = builds.run(&past)?;
        let [before, now] = &results;
        if matches!(before.ended, Ended::Violated(_)) && before.ended == first[0].ended {
            self.counts.stops_at_known = true;
            return Ok(());
        }
        self.counts.past_known += 1;
        self.counts.changed += u64::from(first[0].digest == first[1].digest && before.digest != now.digest);
        self.note_death(now);
        let older = self.older.clone();
        let showing = |run: &Judged| match &run.ended {
            Ended::Violated(behind) => case_showing(case.clone(), behind, &older),
            _ => past.clone(),
        };
        if before.failed() && !self.hidden.contains_key(&before.ended) {
            let case = builds.case(Side::Before, &showing(before));
            self.hidden.insert(before.ended.clone(), before.kmb(case, builds.system.version, origin.clone()));
        }
        self.note_older(before);
        if now.failed() && now.ended != before.ended {
            self.flips.push(Flip { case: showing(now), origin: origin.clone(), results, first: first.clone() });
        }
        Ok(())
    }
}
