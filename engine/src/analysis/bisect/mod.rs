//! Bisection: after which event of a failing run is the failure certain?
//!
//! For an event, it measures how likely the same invariant breaks, given everything that happened up to that event. The
//! measurement is a share of runs. Each of them is identical to the failing run up to the event, and then continues
//! with other random choices and without the remaining actions of the plan (`sim/src/world/branch.rs`). An event at
//! which this probability jumps caused the failure.
//!
//! `search.rs` selects the events to measure, and `draw.rs` draws the curve. All events are measured with the same
//! random choices, so that the difference between two neighbouring events is caused by what happened between them and
//! not by chance.
//!
//! It measures the whole curve several times, each time with more runs for an event, so that an estimate comes early.
//!
//! In addition, it finds the shortest prefix of the plan: the number of actions, in the order in which they began, that
//! are enough to break the invariant.

pub mod draw;
pub mod search;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};

use serde::Serialize;
use sim::{Begun, Branch, Case, Onward, RunOptions, Seen};

use crate::base::error::Error;
use crate::base::terminal::{DOUBTFUL, count, styled, tell};
use crate::cases::violation::Violation;
use crate::process::pool::Pool;
use crate::process::replay_worker::Ended;
use crate::process::subprocess::Limits;
use crate::systems::Engine;
use search::{Curve, Point, Search};

/// The runs for each event in the passes before the last.
const EARLY_SAMPLES: [u32; 2] = [3, 15];

/// The result of a bisection.
#[derive(Debug)]
pub struct Bisected {
    /// The violation of the failing run.
    pub violation: Violation,
    /// The probability of the failure after each measured event.
    pub curve: Curve,
    /// The observations of the failing run.
    pub recorded: Vec<Seen>,
    /// The actions that the failing run carried out.
    pub begun: Vec<Begun>,
    /// The shortest prefix of these actions that breaks the same invariant without the rest of the plan.
    pub prefix: Prefix,
    /// The number of runs it took.
    pub runs: u64,
}

/// A prefix of the actions of a plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Prefix {
    /// The number of actions that are needed.
    pub needed: usize,
    /// The number of actions that were carried out.
    pub of: usize,
}

/// Measures how likely a failure is after the events of a run.
pub struct Bisecter<'a> {
    /// The distance between the events that are measured first; derived from the length of the run if `None`.
    pub interval: Option<u64>,
    /// The number of runs for each event.
    pub samples: u32,
    /// The seed of the random choices with which the runs continue.
    pub seed: u64,
    /// The number of threads.
    pub jobs: usize,
    /// Ends the bisection early when it is set.
    pub stop: &'a AtomicBool,
    /// Called with the number of measured events.
    pub progress: &'a mut dyn FnMut(u64),
}

impl Bisecter<'_> {
    /// Bisects a case. With `limits`, that happens in other processes of this program, so that a branch may crash or
    /// hang. If the case breaks no invariant, returns how its run ended instead. `estimate` is shown each early curve.
    /// If the bisection was stopped, its curve is the last of those, which has no points before the first.
    ///
    /// # Errors
    /// If the case cannot be run.
    pub fn bisect(
        &mut self,
        case: &Case,
        limits: Option<Limits>,
        estimate: &mut dyn FnMut(&Curve),
    ) -> Result<Result<Bisected, Ended>, Error> {
        let (pool, judged) = Pool::start(case, self.jobs, limits)?;
        let Some(violation) = judged.violation else { return Ok(Err(judged.ended)) };
        let mut engine = Engine::for_case(case)?;
        engine.run(case, RunOptions::RECORDED);
        let (recorded, begun) = (engine.recorded().to_vec(), engine.outcomes().begun());
        let mut branches = Branches { pool, case, invariant: &violation.invariant, stop: self.stop, runs: 0, died: 0 };
        let prefix = branches.prefix(&begun)?;
        let search = Search { last: violation.event, interval: self.interval };
        let (mut curve, mut points, mut failed) = (Curve { points: Vec::new() }, BTreeMap::new(), None);
        for samples in EARLY_SAMPLES.into_iter().filter(|early| *early < self.samples).chain([self.samples]) {
            let measured = search.run(&mut |events| {
                let mut point = |&event: &u64| {
                    // The runs of earlier passes count again.
                    let point = points.entry(event).or_insert(Point { event, failed: 0, runs: 0 });
                    let more = branches.breaking(event, point.runs..samples, self.seed);
                    point.failed += more.map_err(|error| failed = Some(error)).unwrap_or(0);
                    point.runs = samples;
                    *point
                };
                let measured = events.iter().map(&mut point).collect();
                (self.progress)(points.len() as u64);
                measured
            });
            if self.stop.load(Ordering::Relaxed) || failed.is_some() {
                break;
            }
            curve = measured;
            if samples < self.samples {
                estimate(&curve);
            }
        }
        let Branches { runs, died, .. } = branches;
        if died > 0 {
            let (warning, died) = (styled(DOUBTFUL, "warning:"), count(died, "run", "runs"));
            tell(&format!("{warning} the system crashed or hung in {died}; they count as runs without this violation"));
        }
        failed.map_or(Ok(Ok(Bisected { violation, curve, recorded, begun, prefix, runs })), Err)
    }
}

/// Runs branches of a case that breaks an invariant.
struct Branches<'a> {
    pool: Pool,
    case: &'a Case,
    invariant: &'a str,
    stop: &'a AtomicBool,
    runs: u64,
    /// How many of them crashed or hung the system.
    died: usize,
}

impl Branches<'_> {
    /// How many of these branches break the invariant.
    fn run(&mut self, count: usize, branch: impl Fn(usize) -> Branch + Sync) -> Result<u32, Error> {
        let (case, stop, invariant) = (self.case, self.stop, self.invariant);
        let results = self.pool.map(count, |number, run| {
            let judged = (!stop.load(Ordering::Relaxed)).then(|| run(case, Some(branch(number)))).transpose()?;
            Ok(judged.map(|it| {
                (it.violation.is_some_and(|it| it.invariant == invariant), matches!(it.ended, Ended::Died(_)))
            }))
        })?;
        self.runs += results.len() as u64;
        self.died += results.iter().filter(|(_, (_, died))| *died).count();
        Ok(results.iter().filter(|(_, (breaks, _))| *breaks).count() as u32)
    }

    /// How many of the runs with these numbers break the invariant. They continue after an event with other random choices.
    fn breaking(&mut self, after: u64, samples: Range<u32>, seed: u64) -> Result<u32, Error> {
        let own = self.case.seed;
        let onward = |sample| Onward::Reseeded(sim::base::random::prf(seed, own, sample as u64, 0));
        self.run(samples.len(), |place| Branch { after, onward: onward(samples.start as usize + place) })
    }

    /// The shortest failing prefix of the actions.
    fn prefix(&mut self, begun: &[Begun]) -> Result<Prefix, Error> {
        let of = begun.len();
        // Actions that begin during the same event belong together: a prefix has all of them or none.
        for needed in (0..of).filter(|count| *count == 0 || begun[*count].event != begun[count - 1].event) {
            let after = needed.checked_sub(1).map_or(0, |last| begun[last].event);
            if self.run(1, |_| Branch { after, onward: Onward::Planless })? > 0 {
                return Ok(Prefix { needed, of });
            }
        }
        Ok(Prefix { needed: of, of })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use scenarios::ScenarioType;
    use sim::Verdict;

    /// A primary that commits with one acknowledgement too few.
    fn failing() -> Case {
        let scenario = ScenarioType::CrashDuringCommit.create_scenario();
        let mut engine = Engine::new(&crate::systems::REFERENCE);
        let bugs = ["skipped-fsync".to_string()];
        (0..200)
            .map(|seed| scenario.random_case("vsr", &bugs, seed))
            .find(|case| matches!(engine.run(case, RunOptions::PLAIN).verdict, Verdict::Violated(_)))
            .expect("some seed finds the bug")
    }

    fn bisect(case: &Case, jobs: usize) -> Bisected {
        let stop = AtomicBool::new(false);
        let mut bisecter = Bisecter { interval: None, samples: 20, seed: 1, jobs, stop: &stop, progress: &mut |_| () };
        bisecter.bisect(case, None, &mut |_| ()).expect("it can be run").expect("it fails")
    }

    #[test]
    fn a_bisection_that_is_stopped_has_its_last_estimate() {
        let (case, stop, mut first) = (failing(), AtomicBool::new(false), None);
        let mut bisecter =
            Bisecter { interval: None, samples: 100, seed: 1, jobs: 1, stop: &stop, progress: &mut |_| () };
        let result = bisecter.bisect(&case, None, &mut |curve| {
            first = Some(curve.points.clone());
            stop.store(true, Ordering::Relaxed);
        });
        let curve = result.unwrap().unwrap().curve;
        assert!(curve.largest().is_some() && curve.points.iter().all(|point| point.runs == EARLY_SAMPLES[0]));
        assert_eq!(Some(curve.points), first);
    }

    #[test]
    fn the_result_is_the_same_with_any_number_of_threads() {
        let case = failing();
        let (one, two) = (bisect(&case, 1), bisect(&case, 3));
        assert_eq!((&one.curve, one.prefix, one.runs), (&two.curve, two.prefix, two.runs));
        assert_eq!(one.curve.points.last().map(|point| (point.event, point.failed)), Some((one.violation.event, 20)));
        assert_eq!(one.curve.points[0].failed, 0, "no crash, no loss of what was not synced");
        assert!((1..=one.prefix.of).contains(&one.prefix.needed), "{:?}", one.prefix);
    }

    #[test]
    fn a_passing_case_is_not_bisected() {
        let mut case = failing();
        case.bugs.clear();
        let stop = AtomicBool::new(false);
        let mut bisecter =
            Bisecter { interval: None, samples: 1, seed: 1, jobs: 1, stop: &stop, progress: &mut |_| () };
        assert!(bisecter.bisect(&case, None, &mut |_| ()).expect("it can be run").is_err());
    }
}
