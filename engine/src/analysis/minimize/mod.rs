//! Minimization: finds a smaller case that breaks the same invariant.
//!
//! It reduces these things, in rounds, until a whole round finds no further reduction: the actions, the steps, the
//! parameters of each action (durations, amounts, delays, counts), and the configuration (requests, clients, tenants,
//! losses, replicas). A candidate is kept if it has the same cause: the same rule at the same step; the time and the replicas of the
//! violation may change. Random decisions are local, so removing one action leaves all unrelated ones as they were.
//! When no action can be removed, a similar run may need fewer actions: see `Shrink::escape` and `reductions::alike`.
//!
//! The result is 1-minimal: no single action can be removed. Candidates are run in parallel and the first one in order
//! that fails is kept, so the result does not depend on the number of threads. A crash is minimized like a violation,
//! and a candidate that dies in any other way is not kept.

use std::path::Path;
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use scenarios::Draw;
use sim::config::servers::ServerSettings;
use sim::invariants::is_absence;
use sim::{Case, Outcome, RunOptions};

use crate::base::error::Error;
use crate::base::{exit, terminal, text};
use crate::campaigns::finding::Smaller;
use crate::cases::{crash, limits};
use crate::process::pool::Pool;
use crate::process::replay_worker::{Ended, Judged};
use crate::process::subprocess::{self, Ending, Limits};
use crate::stored::kmb::read_bounded;
use crate::systems::{Engine, SystemEntry};

pub mod reductions;
mod rounds;
pub(crate) mod shrink;
mod steps;

pub use shrink::Strategy;
use shrink::{Shrink, Test};

/// A finding is minimized automatically for as long as so many runs of its search have taken, within these limits.
const RUNS_BESIDE: f64 = 40.0;
const TIME_BESIDE_MIN: Duration = Duration::from_secs(10);
const TIME_BESIDE_MAX: Duration = Duration::from_secs(120);
/// A dozen faults take about a hundred runs to shrink. So a finding gets more runs, as far as they fit into this time.
const RUNS_ENOUGH: f64 = 160.0;
const TIME_ENOUGH_MAX: Duration = Duration::from_secs(40);
/// With at most so many actions, a file is worth reading even if it is not minimal.
const READABLE: usize = 5;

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

/// The result of a minimization whose runs were made in other processes.
#[derive(Debug)]
#[non_exhaustive]
pub struct Shrunk {
    /// The smallest case found.
    pub case: Case,
    /// Its run: the same violation, or the same crash.
    pub judged: Judged,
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

/// The time for minimizing one finding of a search that has taken so long for so many runs.
pub fn time_for_one(search: Duration, runs: u64) -> Duration {
    let time_of = |count: f64| search.mul_f64(count / runs.max(1) as f64);
    time_of(RUNS_BESIDE).max(time_of(RUNS_ENOUGH).min(TIME_ENOUGH_MAX)).clamp(TIME_BESIDE_MIN, TIME_BESIDE_MAX)
}

/// The time for the next of `left` findings, when `spent` has gone into minimizing the others. All together get a quarter of
/// the campaign's time, but at least as much as a single finding. `None` if it is used up.
pub fn time_for_next((search, runs): (Duration, u64), spent: Duration, left: usize) -> Option<Duration> {
    let of_one = time_for_one(search, runs);
    let rest = (search / 4).max(of_one).checked_sub(spent)?;
    // Less than a few runs would shrink nothing.
    Some((rest / left.max(1) as u32).clamp(of_one / 10, of_one))
}

/// Minimizes a failure file that was just written into `NAME.min.kmb` next to it, within a time limit in whole seconds.
/// Returns `None` if no smaller case was found. The finding itself is already saved, so an error here is not reported.
///
/// This runs in another process, because the system under test may die there. It ends early, with the
/// smallest case so far, when `stop` is set.
pub fn beside(file: &Path, jobs: usize, time: Duration, stop: &AtomicBool) -> Option<Smaller> {
    let smaller = file.with_extension("min.kmb");
    let mut command = subprocess::command(None).ok()?;
    command
        .args(["minimize", "--format", "json", "--time", &format!("{}s", time.as_secs())])
        .args(["--jobs", &jobs.to_string(), "--output"])
        .args([&text::not_an_option(&smaller), Path::new("--"), file])
        .stderr(Stdio::null());
    let child = subprocess::start(&mut command, &read_bounded(file).ok()?).ok()?;
    // It limits each of its runs itself, and sleeps while it waits for them.
    let limits = Limits { time: Some(time + 2 * Limits::usual().time_of_a_run()), ..Limits::usual() };
    let Ending::Exited(exit::CLEAN, output) = subprocess::wait(child, limits, stop).ok()? else { return None };
    let value: serde_json::Value = serde_json::from_slice(&output).ok()?;
    let actions = |side: &str| value[side]["actions"].as_u64().map(|actions| actions as usize);
    let smaller = Smaller { file: smaller, actions: actions("after")?, actions_before: actions("before")? };
    if let Some(note) = note_on_time(&smaller, value["minimal"] != false) {
        terminal::tell(&note);
    }
    Some(smaller)
}

/// What to say if a minimization has not finished, and its result is long or no shorter.
fn note_on_time(smaller: &Smaller, is_minimal: bool) -> Option<String> {
    (!is_minimal && (smaller.actions > READABLE || smaller.actions > 1 && smaller.actions == smaller.actions_before))
        .then(|| {
            let command = crate::base::format::about("minimize", &smaller.file);
            format!(
                "the time for minimizing ran out, so the failure may not need all of its faults; to go on: {command}"
            )
        })
}

/// The limits of the search when no action can be removed: this number of similar cases,
const ALIKE_MAX: u64 = 8_192;
/// or cases with this number of events in total, which takes some seconds.
const ALIKE_EVENTS: u64 = 16_000_000;
/// Both are divided by this for a system on the async host. The search would take a minute there, mostly to find nothing.
const ASYNC_COST: u64 = 8;
/// And by this for the last action. Only the seed is left to vary, and a bug that needs no fault mostly shows soon.
const LAST_ACTION_COST: u64 = 16;
/// The number of similar cases per batch.
const ALIKE_AT_ONCE: u64 = 64;

/// A candidate that crashes or hangs costs a process or a time limit, and counts as so many events.
const CRASH_EVENTS: u64 = ALIKE_EVENTS / 256;
const HANG_EVENTS: u64 = ALIKE_EVENTS / 8;

/// Tests candidates.
struct Work<'m, 'a> {
    minimizer: &'m mut Minimizer<'a>,
    pool: Pool,
    /// The run of the smallest case so far.
    best: Judged,
    runs: u64,
    /// The number of events of these runs.
    events: u64,
    failed: Option<Error>,
}

impl Minimizer<'_> {
    /// Minimizes a case in this process. Returns `None` if the case breaks no invariant.
    ///
    /// # Errors
    /// If the case cannot be run.
    pub fn minimize(&mut self, case: &Case) -> Result<Option<Minimized>, Error> {
        let Ok(Shrunk { case, runs, minimal, .. }) = self.shrink(case, None)? else { return Ok(None) };
        let outcome = Engine::for_case(&case)?.run(&case, RunOptions::PLAIN);
        Ok(Some(Minimized { case, outcome, runs: runs + 1, minimal }))
    }

    /// Minimizes a case in other processes of this program, each under these limits, so that a candidate may crash or hang.
    /// If the case neither breaks an invariant nor crashes the system, returns how its run ended instead.
    ///
    /// # Errors
    /// If the case cannot be run.
    pub fn minimize_under(&mut self, case: &Case, limits: Limits) -> Result<Result<Shrunk, Ended>, Error> {
        self.shrink(case, Some(limits))
    }

    fn shrink(&mut self, case: &Case, limits: Option<Limits>) -> Result<Result<Shrunk, Ended>, Error> {
        let (mut pool, best) = Pool::start(case, self.jobs, limits)?;
        if best.violation.is_none() && !is_crash(&best) {
            return Ok(Err(best.ended));
        }
        // Steps that follow from the seed can be removed only once they are stored. Most systems never ask for one.
        let stepless = pool.map(1, |_, run| run(&steps::with_steps(case, &[]), None).map(Some))?;
        let takes_steps = stepless.into_iter().any(|(_, it)| (it.digest, &it.ended) != (best.digest, &best.ended));
        let case = if takes_steps { steps::with_steps(case, &case.given_steps()) } else { case.clone() };
        let strategy = self.strategy;
        let work = Work { minimizer: self, pool, best, runs: 2, events: 0, failed: None };
        let mut shrink = Shrink::new(case, strategy, work);
        if shrink.best.tests_failover {
            shrink.keep(vec![Case { tests_failover: false, ..shrink.best.clone() }]);
        }
        if shrink.best.servers.new_keys {
            let servers = ServerSettings { new_keys: false, ..shrink.best.servers };
            shrink.keep(vec![Case { servers, ..shrink.best.clone() }]);
        }
        for (symptom, _) in shrink.best.servers.symptoms.iter() {
            let mut fewer = shrink.best.clone();
            fewer.servers.symptoms = fewer.servers.symptoms.iter().map(|it| it.0).filter(|it| *it != symptom).collect();
            shrink.keep(vec![fewer]);
        }
        if takes_steps {
            shrink.pin_steps()?;
        }
        shrink.fewer_steps(steps::COARSE);
        shrink.pin_rounds()?;
        let first = shrink.kept;
        let minimal = loop {
            let before = shrink.kept;
            shrink.fewer_actions();
            if before == first {
                shrink.keep(reductions::early_visits(&shrink.best));
            }
            shrink.keep(reductions::at_sites_of_others(&shrink.best));
            shrink.fewer_steps(1);
            shrink.simpler_actions();
            shrink.simpler_steps();
            shrink.smaller_configuration();
            if shrink.test.is_over() {
                break false;
            }
            if shrink.kept == before && !shrink.escape()? {
                break true;
            }
        };
        let Work { best: judged, runs, failed, .. } = shrink.test;
        failed.map_or(Ok(Ok(Shrunk { case: shrink.best, judged, runs, minimal })), Err)
    }
}

impl Test for Work<'_, '_> {
    fn is_over(&self) -> bool {
        self.failed.is_some() || is_over(self.minimizer.deadline, self.minimizer.stop)
    }

    fn first_failing(&mut self, candidates: &[Case]) -> Option<usize> {
        let (first, wanted) = (AtomicUsize::new(usize::MAX), &self.best);
        let (deadline, stop) = (self.minimizer.deadline, self.minimizer.stop);
        let results = self.pool.map(candidates.len(), |index, run| {
            // Candidates after one that fails need not be run. Those before it have been started.
            if index > first.load(Ordering::Relaxed) || is_over(deadline, stop) {
                return Ok(None);
            }
            let judged = run(&candidates[index], None)?;
            if is_same(&judged, wanted) {
                first.fetch_min(index, Ordering::Relaxed);
            }
            Ok(Some(judged))
        });
        let first = first.into_inner();
        for (index, judged) in results.map_err(|error| self.failed = Some(error)).ok()? {
            self.runs += 1;
            self.events += match judged.ended {
                Ended::Died(_) if is_crash(&judged) => CRASH_EVENTS,
                Ended::Died(_) => HANG_EVENTS,
                _ => judged.events,
            };
            if index == first {
                self.best = judged;
                return Some(index);
            }
        }
        None
    }

    fn note(&mut self, best: &Case) {
        (self.minimizer.progress)(best.actions.len(), self.runs);
    }
}

impl Shrink<Work<'_, '_>> {
    /// Pins the steps of a library's clients to their calls. Clients that cannot leave a node could feign a lack of service,
    /// so failures of that kind keep their steps in turn.
    fn pin_steps(&mut self) -> Result<(), Error> {
        let is_wrong_answer = self.test.best.violation.as_ref().is_some_and(|it| !is_absence(&it.invariant));
        if is_wrong_answer && !SystemEntry::find(&self.best.system)?.is_described() {
            self.test.runs += 1;
            let mut engine = Engine::for_case(&self.best)?;
            engine.run(&self.best, RunOptions::PLAIN);
            self.keep(engine.step_feed().pinned().iter().map(|pinned| steps::with_steps(&self.best, pinned)).collect());
        }
        Ok(())
    }

    /// Names the replicas in each round, so that removing a round changes the others less.
    fn pin_rounds(&mut self) -> Result<(), Error> {
        // A run that crashes leaves no observations.
        if self.test.best.violation.is_some() && rounds::are_in(&self.best) {
            self.test.runs += 1;
            let mut engine = Engine::for_case(&self.best)?;
            engine.run(&self.best, RunOptions::RECORDED);
            self.keep(rounds::pinned(&self.best, engine.outcomes()));
        }
        Ok(())
    }

    /// Called when no action can be removed: looks for a similar run that needs fewer actions.
    /// In such a run, actions may be anchored to the observation before them, and random decisions and parameters of
    /// actions may differ.
    fn escape(&mut self) -> Result<bool, Error> {
        let mut sources = [self.best.clone(), self.best.clone()];
        // A run that crashes leaves no observations.
        if self.test.best.violation.is_some() {
            self.test.runs += 1;
            let mut engine = Engine::for_case(&self.best)?;
            engine.run(&self.best, RunOptions::RECORDED);
            sources[0] = reductions::anchored(&self.best, engine.recorded());
        }
        Ok(!self.best.actions.is_empty() && self.keep_alike(&sources))
    }

    fn keep_alike(&mut self, sources: &[Case; 2]) -> bool {
        // The seed comes from the case, so that the result is deterministic.
        let mut draw = Draw::new(self.best.seed, "alike");
        let system = SystemEntry::find(&self.best.system).ok();
        let cost = if system.is_some_and(SystemEntry::is_async) { ASYNC_COST } else { 1 };
        let cost = if self.best.actions.len() == 1 { LAST_ACTION_COST } else { cost };
        // A run of real processes takes as long as hundreds of others, with no more events.
        let most = if system.is_some_and(SystemEntry::is_described) { ALIKE_AT_ONCE / 2 } else { ALIKE_MAX / cost };
        let (runs, events) = (self.test.runs + most, self.test.events + ALIKE_EVENTS / cost);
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

fn is_crash(judged: &Judged) -> bool {
    matches!(&judged.ended, Ended::Died(how) if crash::cause_in(how).is_some())
}

/// Whether two runs have the same cause. A panic also has to be at the same line.
fn is_same(one: &Judged, other: &Judged) -> bool {
    let [rule, other_rule] = [one, other].map(|judged| judged.violation.as_ref().map(|violation| &violation.rule));
    one.ended == other.ended && rule == other_rule
}

#[cfg(test)]
mod tests {
    use super::*;
    use scenarios::ScenarioType;
    use sim::{Verdict, When};

    use crate::cases::cause::Cause;

    #[test]
    fn an_unfinished_minimization_says_how_to_go_on_unless_its_result_is_short() {
        let note = |actions, is_minimal| {
            note_on_time(&Smaller { file: "a.min.kmb".into(), actions, actions_before: 5 }, is_minimal)
        };
        assert!(note(5, false).is_some_and(|it| it.contains("ran out") && it.ends_with("minimize a.min.kmb")));
        assert_eq!([note(5, true), note(2, false)], [None, None]);
    }

    /// What a case breaks.
    fn broken(engine: &mut Engine, case: &Case) -> Option<Cause> {
        Cause::of(&engine.run(case, RunOptions::PLAIN))
    }

    /// A case that breaks an invariant and has more actions than it needs.
    fn failing() -> Case {
        let scenario = ScenarioType::CrashDuringCommit.create_scenario();
        let mut engine = Engine::new(&crate::systems::REFERENCE);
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
        let mut engine = Engine::new(&crate::systems::REFERENCE);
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
                assert_ne!(
                    broken(&mut engine, &less).as_ref(),
                    Some(&wanted),
                    "{strategy:?}: action {index} is not needed"
                );
            }
        }
    }

    #[test]
    fn a_campaign_spends_a_bounded_time_on_its_findings() {
        let seconds = Duration::from_secs;
        let cheap = [(1, 1, 10), (45, 10, 11), (240, 10, 60), (3_600, 10, 100)].map(|row| (row, 1_000_000));
        let costly = [(60, 1, 80), (3_600, 1, 120), (3_600, 10, 900)].map(|row| (row, 30));
        let of_tests = [((5, 1, 20), 40), ((20, 1, 40), 40)];
        for ((search, findings, all), runs) in cheap.into_iter().chain(costly).chain(of_tests) {
            let next = |spent, left| {
                spent + time_for_next((seconds(search), runs), seconds(spent), left).map_or(0, |it| it.as_secs())
            };
            assert_eq!((1..=findings).rev().fold(0, next), all);
        }
    }

    #[test]
    fn anchored_actions_happen_as_before() {
        let scenario = ScenarioType::SwizzleClogging.create_scenario();
        let mut engine = Engine::new(&crate::systems::REFERENCE);
        let mut fastened = 0;
        for seed in 0..20 {
            let case = scenario.random_case("vsr", &[], seed);
            engine.run(&case, RunOptions::RECORDED);
            let anchored = reductions::anchored(&case, engine.recorded());
            fastened += anchored.actions.iter().filter(|action| matches!(action.when, When::After { .. })).count();
            // The event numbers may differ, because an anchored action is not an event of its own.
            let mut seen = |case| {
                engine.run(case, RunOptions::RECORDED);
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
