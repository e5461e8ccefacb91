//! Minimization: finds a smaller case that breaks the same invariant.
//!
//! It reduces three things, in rounds, until a whole round finds no further reduction: the list of actions, the
//! parameters of each action (durations, amounts, delays, counts), and the configuration (requests, clients, tenants,
//! losses, replicas). A candidate is kept if it has the same cause: the same rule at the same step; the time and the replicas of the
//! violation may change. Random decisions are local, so removing one action leaves all unrelated ones as they were.
//! When no action can be removed, a similar run may need fewer actions: see `Shrink::escape` and `reductions::alike`.
//!
//! The result is 1-minimal: no single action can be removed. Candidates are run in parallel and the first one in order
//! that fails is kept, so the result does not depend on the number of threads.

use std::path::Path;
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use scenarios::Draw;
use sim::{Case, Outcome, Step, Verdict};

use crate::base::error::Error;
use crate::base::{exit, text};
use crate::campaigns::finding::Smaller;
use crate::cases::cause::Stepped;
use crate::cases::limits;
use crate::process::subprocess::{self, Ending, Limits};
use crate::stored::kmb::read_bounded;
use crate::systems::{Engine, servers};

mod reductions;
pub(crate) mod shrink;

pub use shrink::Strategy;
use shrink::{Shrink, Test};

/// The time limit for minimizing a finding automatically.
const TIME_BESIDE: Duration = Duration::from_secs(10);

/// The result of a minimization.
#[derive(Debug)]
pub struct Minimized {
    /// The smallest case found.
    pub case: Case,
    /// Its outcome: a violation of the same invariant.
    pub outcome: Outcome,
    /// The number of runs it took.
    pub runs: u64,
    /// Whether no action can be removed; false if it was interrupted.
    pub minimal: bool,
}

/// Minimizes a failing case.
pub struct Minimizer<'a> {
    /// The order in which actions are removed.
    pub strategy: Strategy,
    /// The number of threads.
    pub jobs: usize,
    /// When to stop with the best case so far.
    pub deadline: Option<Instant>,
    /// Stops with the best case so far when it is set.
    pub stop: &'a AtomicBool,
    /// Called with the number of actions left and the number of runs so far.
    pub progress: &'a mut dyn FnMut(usize, u64),
}

/// Minimizes a failure file that was just written, within a time limit, into `NAME.min.kmb` next to it. Returns `None`
/// if no smaller case was found. The finding itself is already saved, so an error here is not reported.
///
/// This runs in another process, because the system under test may hang or die on a smaller case. It ends early, with the
/// smallest case so far, when `stop` is set.
pub fn beside(file: &Path, jobs: usize, stop: &AtomicBool) -> Option<Smaller> {
    let smaller = file.with_extension("min.kmb");
    let mut command = subprocess::command(None).ok()?;
    command
        .args(["minimize", "--format", "json", "--time", &format!("{}s", TIME_BESIDE.as_secs())])
        .args(["--jobs", &jobs.to_string(), "--output"])
        .args([&text::not_an_option(&smaller), Path::new("--"), file])
        .stderr(Stdio::null());
    let child = subprocess::start(&mut command, &read_bounded(file).ok()?).ok()?;
    // Each thread has its own engine.
    let limits = Limits { time: Some(2 * TIME_BESIDE), megabytes: Limits::OF_A_RUN.megabytes * jobs as u64 };
    let Ending::Exited(exit::CLEAN, output) = subprocess::wait(child, limits, stop).ok()? else { return None };
    let value: serde_json::Value = serde_json::from_slice(&output).ok()?;
    let actions = |side: &str| value[side]["actions"].as_u64().map(|actions| actions as usize);
    Some(Smaller { file: smaller, actions: actions("after")?, actions_before: actions("before")? })
}

/// The limits of the search when no action can be removed: this number of similar cases,
const ALIKE_MAX: u64 = 8_192;
/// or cases with this number of events in total, which takes some seconds.
const ALIKE_EVENTS: u64 = 16_000_000;
/// The number of similar cases per batch.
const ALIKE_AT_ONCE: u64 = 64;

/// What a smaller case has to break.
#[derive(Clone, Copy, PartialEq)]
struct Wanted {
    invariant: &'static str,
    /// The rule of the invariant. That of a panic has its line.
    rule: &'static str,
    step: Option<Step>,
}

impl Wanted {
    fn of(outcome: &Stepped) -> Option<Self> {
        let Verdict::Violated(violation) = &outcome.verdict else { return None };
        Some(Wanted { invariant: violation.invariant, rule: violation.rule, step: outcome.step })
    }
}

/// Tests candidates in this process.
struct Work<'m, 'a> {
    minimizer: &'m mut Minimizer<'a>,
    engine: Engine,
    wanted: Wanted,
    runs: u64,
    /// The number of events of these runs.
    events: u64,
}

impl Minimizer<'_> {
    /// Minimizes a case. Returns `None` if the case breaks no invariant.
    ///
    /// # Errors
    /// If the case cannot be run.
    pub fn minimize(&mut self, case: &Case) -> Result<Option<Minimized>, Error> {
        let mut engine = Engine::for_case(case)?;
        let Some(wanted) = Wanted::of(&engine.run_with_step(case, false)) else { return Ok(None) };
        let strategy = self.strategy;
        let mut shrink =
            Shrink::new(case.clone(), strategy, Work { minimizer: self, engine, wanted, runs: 1, events: 0 });
        let minimal = loop {
            let before = shrink.kept;
            shrink.fewer_actions();
            shrink.simpler_actions();
            shrink.smaller_configuration();
            if shrink.test.is_over() {
                break false;
            }
            if shrink.kept == before && !shrink.escape() {
                break true;
            }
        };
        let outcome = shrink.test.engine.run(&shrink.best, false);
        Ok(Some(Minimized { case: shrink.best, outcome, runs: shrink.test.runs + 1, minimal }))
    }
}

impl Test for Work<'_, '_> {
    fn is_over(&self) -> bool {
        is_over(self.minimizer.deadline, self.minimizer.stop)
    }

    fn first_failing(&mut self, candidates: &[Case]) -> Option<usize> {
        let jobs = self.minimizer.jobs.min(candidates.len());
        if jobs <= 1 {
            for (index, case) in candidates.iter().enumerate() {
                if self.is_over() {
                    return None;
                }
                self.runs += 1;
                let (fails, events) = fails(&mut self.engine, case, self.wanted);
                self.events += events;
                if fails {
                    return Some(index);
                }
            }
            return None;
        }
        let (next, first) = (AtomicUsize::new(0), AtomicUsize::new(usize::MAX));
        let (runs, sum) = (AtomicU64::new(0), AtomicU64::new(0));
        let (system, wanted) = (self.engine.system(), self.wanted);
        let (deadline, stop) = (self.minimizer.deadline, self.minimizer.stop);
        std::thread::scope(|scope| {
            for _ in 0..jobs {
                scope.spawn(|| {
                    let mut engine = Engine::without_coverage(system);
                    while !is_over(deadline, stop) {
                        let index = next.fetch_add(1, Ordering::Relaxed);
                        // Candidates after one that fails need not be run. Those before it have been started.
                        let Some(case) = candidates.get(index).filter(|_| index < first.load(Ordering::Relaxed)) else {
                            break;
                        };
                        runs.fetch_add(1, Ordering::Relaxed);
                        let (fails, events) = fails(&mut engine, case, wanted);
                        sum.fetch_add(events, Ordering::Relaxed);
                        if fails {
                            first.fetch_min(index, Ordering::Relaxed);
                        }
                    }
                });
            }
        });
        self.runs += runs.into_inner();
        self.events += sum.into_inner();
        Some(first.into_inner()).filter(|first| *first < candidates.len())
    }

    fn note(&mut self, best: &Case) {
        (self.minimizer.progress)(best.actions.len(), self.runs);
    }
}

impl Shrink<Work<'_, '_>> {
    /// Called when no action can be removed: looks for a similar run that needs fewer actions.
    /// In such a run, actions may be anchored to the observation before them, and random decisions and parameters of
    /// actions may differ.
    fn escape(&mut self) -> bool {
        self.test.runs += 1;
        self.test.engine.run(&self.best, true);
        let sources = [reductions::anchored(&self.best, self.test.engine.recorded()), self.best.clone()];
        !self.best.actions.is_empty() && self.keep_alike(&sources)
    }

    fn keep_alike(&mut self, sources: &[Case; 2]) -> bool {
        // The seed comes from the case, so that the result is deterministic.
        let mut draw = Draw::new(self.best.seed, "alike");
        // A run of real processes takes as long as hundreds of others, with no more events.
        let most = if self.best.system == servers::NAME { ALIKE_AT_ONCE / 2 } else { ALIKE_MAX };
        let (runs, events) = (self.test.runs + most, self.test.events + ALIKE_EVENTS);
        while self.test.runs < runs && self.test.events < events && !self.test.is_over() {
            let alike =
                (0..ALIKE_AT_ONCE.min(most)).map(|_| reductions::alike(&sources[draw.below(2) as usize], &mut draw));
            if self.keep(alike.filter(|case| limits::check(case).is_ok()).collect()) {
                return true;
            }
        }
        false
    }
}

fn is_over(deadline: Option<Instant>, stop: &AtomicBool) -> bool {
    stop.load(Ordering::Relaxed) || deadline.is_some_and(|deadline| Instant::now() >= deadline)
}

/// Whether a case breaks the wanted rule at the wanted step, and the number of events of its run.
fn fails(engine: &mut Engine, case: &Case, wanted: Wanted) -> (bool, u64) {
    let outcome = engine.run_with_step(case, false);
    (Wanted::of(&outcome) == Some(wanted), outcome.events)
}

#[cfg(test)]
mod tests {
    use super::*;
    use scenarios::ScenarioType;
    use sim::When;

    /// What a case breaks.
    fn broken(engine: &mut Engine, case: &Case) -> Option<Wanted> {
        Wanted::of(&engine.run_with_step(case, false))
    }

    /// A case that breaks an invariant and has more actions than it needs.
    fn failing() -> Case {
        let scenario = ScenarioType::CrashDuringCommit.create_scenario();
        let mut engine = Engine::new(&crate::systems::SYSTEMS[0]);
        (0..200)
            .map(|seed| scenario.random_case("vsr", &["skipped-fsync".to_string()], seed))
            .filter(|case| case.actions.len() >= 5)
            .find(|case| broken(&mut engine, case).is_some_and(|it| it.invariant == "vsr_recovery_safety"))
            .expect("some seed finds the bug")
    }

    fn minimize(case: &Case, strategy: Strategy, jobs: usize) -> Minimized {
        let stop = AtomicBool::new(false);
        let mut minimizer = Minimizer { strategy, jobs, deadline: None, stop: &stop, progress: &mut |_, _| () };
        minimizer.minimize(case).expect("it can be run").expect("it fails")
    }

    #[test]
    fn the_result_breaks_the_same_rule_and_needs_every_action() {
        let case = failing();
        let mut engine = Engine::new(&crate::systems::SYSTEMS[0]);
        let wanted = broken(&mut engine, &case).expect("it fails");
        for strategy in [Strategy::Delta, Strategy::Binary, Strategy::Linear] {
            let small = minimize(&case, strategy, 1);
            assert!(small.minimal && small.case.actions.len() < case.actions.len(), "{strategy:?}");
            assert!(matches!(&small.outcome.verdict, Verdict::Violated(it) if it.rule == wanted.rule));
            assert!(small.case.config.workload.requests < case.config.workload.requests);
            assert_eq!(small.case.bugs, case.bugs);
            for index in 0..small.case.actions.len() {
                let mut less = small.case.clone();
                less.actions.remove(index);
                assert!(!fails(&mut engine, &less, wanted).0, "{strategy:?}: action {index} is not needed");
            }
        }
    }

    #[test]
    fn anchored_actions_happen_as_before() {
        let scenario = ScenarioType::SwizzleClogging.create_scenario();
        let mut engine = Engine::new(&crate::systems::SYSTEMS[0]);
        let mut fastened = 0;
        for seed in 0..20 {
            let case = scenario.random_case("vsr", &[], seed);
            engine.run(&case, true);
            let anchored = reductions::anchored(&case, engine.recorded());
            fastened += anchored.actions.iter().filter(|action| matches!(action.when, When::After { .. })).count();
            // The event numbers may differ, because an anchored action is not an event of its own.
            let mut seen = |case| {
                engine.run(case, true);
                engine.recorded().iter().map(|seen| (seen.at, seen.who, seen.what)).collect::<Vec<_>>()
            };
            assert_eq!(seen(&anchored), seen(&case), "seed {seed}");
        }
        assert!(fastened > 50, "{fastened}");
    }

    #[test]
    fn the_result_does_not_depend_on_the_number_of_threads() {
        let case = failing();
        assert_eq!(minimize(&case, Strategy::Delta, 1).case, minimize(&case, Strategy::Delta, 3).case);
    }

    #[test]
    fn an_interrupted_minimization_returns_the_best_so_far_and_a_passing_case_none() {
        let case = failing();
        let stop = AtomicBool::new(true);
        let mut minimizer =
            Minimizer { strategy: Strategy::Delta, jobs: 1, deadline: None, stop: &stop, progress: &mut |_, _| () };
        let same = minimizer.minimize(&case).expect("it can be run").expect("it fails");
        assert!(!same.minimal && same.case == case);
        let correct = Case { bugs: Vec::new(), ..case };
        assert!(minimizer.minimize(&correct).expect("it can be run").is_none());
    }
}
