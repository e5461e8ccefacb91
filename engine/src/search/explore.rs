//! Random exploration of one scenario: a number of runs, distributed over threads that each own an engine.
//!
//! [`Exploration::explore_under`] does it in a process of its own (`explore_process.rs`).

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use scenarios::Scenario;
use serde::{Deserialize, Serialize};
use sim::Case;

use crate::base::error::Error;
use crate::base::format;
use crate::campaigns::counts;
use crate::campaigns::unchecked::Example;
use crate::cases::cause::Stepped;
use crate::cases::fault_classes::{FaultClass, restrict};
use crate::cases::seeds;
use crate::search::fuzzing::last_input::LastInput;
use crate::search::summary::Tally;
use crate::search::{idle, past_known};
use crate::stored::known::Known;
use crate::systems::{Engine, SystemEntry};

/// A setting of a scenario file is named if it changes none of so many runs.
const SETTINGS_RUNS: u64 = 10;

/// What to explore, and how.
#[derive(Clone)]
pub struct Exploration {
    /// The system under test.
    pub system: &'static SystemEntry,
    /// The planted bugs that are switched on.
    pub bugs: Vec<String>,
    /// The known violations that the runs ignore.
    pub ignored: Vec<String>,
    /// The seed from which all other seeds are derived.
    pub seed: u64,
    /// The number of runs of each scenario.
    pub iterations: u64,
    /// The faults to keep; all of them if `None`.
    pub faults: Option<Vec<FaultClass>>,
    /// Whether every case is run twice, in two engines.
    pub check_determinism: bool,
    /// Whether coverage is counted.
    pub coverage: bool,
    /// The number of threads.
    pub jobs: usize,
}

/// The result of one scenario.
#[derive(Default, Serialize, Deserialize)]
pub struct Explored {
    /// The totals.
    pub tally: Tally,
    /// The elapsed real time.
    pub elapsed: Duration,
}

/// The file in which the thread with this number notes the index of its run, and how many runs it has done.
pub(super) fn note(notes: &Path, thread: usize) -> PathBuf {
    notes.join(thread.to_string())
}

/// How long a run may go on after an interrupt, at least.
const PATIENCE: Duration = Duration::from_secs(1);

fn lock(tally: &Mutex<Tally>) -> MutexGuard<'_, Tally> {
    tally.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Exploration {
    /// One run of each scenario with exactly this seed, all faults and no bug.
    pub fn new(system: &'static SystemEntry, seed: u64) -> Self {
        Exploration {
            system,
            bugs: Vec::new(),
            ignored: Vec::new(),
            seed,
            iterations: 1,
            faults: None,
            check_determinism: false,
            coverage: false,
            jobs: 1,
        }
    }

    /// Generates the case of a seed.
    pub fn case(&self, scenario: &Scenario, seed: u64) -> Case {
        let mut case = scenario.random_case(self.system.name, &self.bugs, seed);
        if let Some(classes) = &self.faults {
            restrict(&mut case, classes);
        }
        case.ignored.clone_from(&self.ignored);
        case
    }

    /// Runs the scenario from the run with the index `first` on, until all are done or `stop` is set. Each thread keeps a
    /// [note] of its current run in `notes`.
    ///
    /// A thread cannot be ended. If a run goes on for long after `stop`, `abandon` gets the runs that have ended.
    pub(super) fn explore_here(
        &self,
        scenario: &Scenario,
        known: &Known,
        stop: &AtomicBool,
        notes: &Path,
        first: u64,
        abandon: fn(Explored) -> !,
    ) -> Result<Explored, Error> {
        let started = Instant::now();
        let next = AtomicU64::new(first);
        let tallies: Vec<Mutex<Tally>> = (0..self.jobs.max(1)).map(|_| Mutex::default()).collect();
        let merged = || {
            let mut all = Tally::default();
            for tally in &tallies {
                all.merge(std::mem::take(&mut lock(tally)));
            }
            all
        };
        std::thread::scope(|scope| {
            let (sender, results) = mpsc::channel();
            for (number, tally) in tallies.iter().enumerate() {
                let (next, sender) = (&next, sender.clone());
                scope.spawn(move || sender.send(self.work(scenario, known, stop, next, &note(notes, number), tally)));
            }
            drop(sender);
            loop {
                let was_stopped = stop.load(Ordering::Relaxed);
                match results.recv_timeout(PATIENCE) {
                    Ok(result) => result?,
                    Err(RecvTimeoutError::Disconnected) => return Ok::<_, Error>(()),
                    Err(_) if was_stopped => abandon(Explored { tally: merged(), elapsed: started.elapsed() }),
                    Err(_) => {}
                }
            }
        })?;
        let mut tally = merged();
        let elapsed = started.elapsed();
        // After a failure nobody is misled by a pass.
        if first == 0
            && scenario.file.is_some()
            && tally.passed > 0
            && tally.violated == 0
            && !stop.load(Ordering::Relaxed)
        {
            let seeds = (0..self.iterations.min(SETTINGS_RUNS))
                .map(|number| seeds::of_iteration(self.seed, scenario.name, number));
            let cases: Vec<_> = seeds.map(|seed| self.case(scenario, seed)).collect();
            tally.ignored_settings =
                idle::ignored_settings(scenario, &cases, &mut Engine::without_coverage(self.system));
        }
        Ok(Explored { tally, elapsed })
    }

    fn work(
        &self,
        scenario: &Scenario,
        known: &Known,
        stop: &AtomicBool,
        next: &AtomicU64,
        note: &Path,
        tally: &Mutex<Tally>,
    ) -> Result<(), Error> {
        let mut engine = if self.coverage { Engine::new(self.system) } else { Engine::without_coverage(self.system) };
        lock(tally).properties = counts::of_properties(self.system.properties());
        let mut note =
            LastInput::create(note).map_err(|error| Error::io("write", note, &error, "make room, or set TMPDIR"))?;
        let mut begin = |input: &[u8]| {
            let tally = lock(tally);
            note.begin(tally.runs, tally.violated, false, input);
        };
        while !stop.load(Ordering::Relaxed) {
            let iteration = next.fetch_add(1, Ordering::Relaxed);
            if iteration >= self.iterations {
                break;
            }
            let seed = seeds::of_iteration(self.seed, scenario.name, iteration);
            begin(&iteration.to_le_bytes());
            // A panic of a replica is a finding and is caught by the simulator. A panic that arrives here is a bug of
            // vopr itself.
            let run = AssertUnwindSafe(|| {
                let outcome = self.run_one(&mut engine, scenario, seed, known, tally);
                lock(tally).add_run(iteration, seed, outcome, known, engine.cut_off().is_some());
            });
            if catch_unwind(run).is_err() {
                stop.store(true, Ordering::Relaxed);
                let scenario = scenario.name;
                return Err(Error::Internal(format!("vopr panicked in scenario {scenario} with seed {seed}")));
            }
        }
        begin(&[]);
        Ok(())
    }

    fn run_one(
        &self,
        engine: &mut Engine,
        scenario: &Scenario,
        seed: u64,
        known: &Known,
        shared: &Mutex<Tally>,
    ) -> Stepped {
        let case = self.case(scenario, seed);
        let outcome = engine.run_with_step(&case, false);
        let mut tally = lock(shared);
        tally.fates.add(scenario, &case, engine);
        tally.unchecked.add(engine, Example { seed, digest: outcome.digest });
        tally.unchecked.evidence.add(engine, &outcome);
        counts::add_properties(&mut tally.properties, engine.properties());
        if self.coverage {
            for slot in engine.reached() {
                tally.slots.insert(*slot);
            }
        }
        drop(tally);
        if self.check_determinism {
            // Uses another engine, so that state which leaks from one run into the next is detected as well.
            let again = Engine::new(self.system).run_with_step(&case, false);
            if again != outcome {
                let difference = self.difference(&case);
                lock(shared).unstable.push((seed, difference));
            }
        }
        let behind = past_known::violation_behind(engine, &case, &outcome, known);
        let mut tally = lock(shared);
        tally.reached_situation += u64::from(engine.reached_its_situation());
        tally.behind_known.extend(behind.as_ref().map(|_| seed));
        behind.map_or(outcome, |(_, outcome)| outcome)
    }

    /// Where two traces of the same case part, in one line.
    fn difference(&self, case: &Case) -> String {
        if let Some(call) = self.system.description().and_then(|it| it.difference(case)) {
            return call;
        }
        let record = || {
            let mut engine = Engine::new(self.system);
            engine.run(case, true);
            engine.recorded().iter().map(format::observation).collect::<Vec<_>>()
        };
        let (one, other) = (record(), record());
        let Some(at) = (0..one.len().max(other.len())).find(|at| one.get(*at) != other.get(*at)) else {
            return "two more runs gave the same trace".to_string();
        };
        let text =
            |trace: &[String], at: usize| trace.get(at).map_or("the end".to_string(), |line| line.trim().to_string());
        let before = at.checked_sub(1).map_or("the start".to_string(), |before| text(&one, before));
        format!("after \"{before}\" comes once \"{}\", once \"{}\"", text(&one, at), text(&other, at))
    }
}
