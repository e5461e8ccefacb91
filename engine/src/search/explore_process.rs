//! Explores a scenario in a process of its own: the system under test may abort, hang or take all memory, and this ends the
//! scenario and not the command.
//!
//! After a death, the runs that were under way are repeated, each in a process of its own, to find the one that did it. If
//! its crash is known, new processes make the runs before it, whose results were lost, and those after it. If the
//! process exceeded the time limit and no run does so alone, the host has stalled, and a new process makes the runs again.

use std::collections::BTreeSet;
use std::io;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use scenarios::Scenario;
use serde::{Deserialize, Serialize};

use crate::base::error::Error;
use crate::base::exit;
use crate::base::terminal;
use crate::cases::fault_classes::FaultClass;
use crate::cases::violation::Violation;
use crate::cases::{crash, seeds};
use crate::process::crash::{CrashFile, leave_no_core_file};
use crate::process::subprocess::{self, Ending, Excess, Limits};
use crate::search::explore::{Exploration, Explored, note};
use crate::search::fuzzing::last_input::Left;
use crate::search::summary::{Failure, Tally};
use crate::search::targets;
use crate::search::tolerance::Tolerance;
use crate::stored::kmb::{Kmb, KmbFile, Origin};
use crate::stored::known::Known;
use crate::systems::SystemEntry;

/// The hidden command that calls [`work`].
pub const COMMAND: &str = "worker-explore";
/// The exit code of the process if a run takes longer.
const HANGS: i32 = 102;
/// How often the runs of a scenario are begun again after a timeout that none of them repeats.
const STALLS_MAX: u32 = 3;
/// How often the progress is read.
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// What the process has to do.
#[derive(Serialize, Deserialize)]
struct Order {
    system: String,
    bugs: Vec<String>,
    ignored: Vec<String>,
    tolerance: Tolerance,
    seed: u64,
    iterations: Range<u64>,
    faults: Option<Vec<FaultClass>>,
    check_determinism: bool,
    coverage: bool,
    jobs: usize,
    /// The name of a built-in scenario.
    scenario: String,
    /// The text of the scenario, if it is not built in.
    text: Option<String>,
    notes: PathBuf,
}

/// The death of the process that explored a scenario.
#[derive(Debug)]
pub struct Death {
    /// How it died, for instance `signal: 6 (SIGABRT)`.
    pub how: String,
    /// The case that is deadly; `None` if none of the runs that were under way died when it was repeated.
    pub kmb: Option<Box<Kmb>>,
    /// How many runs had ended.
    pub runs: u64,
    /// For how long the process had run.
    pub elapsed: Duration,
}

/// Why a process died.
#[derive(Clone, Copy)]
enum Culprit {
    /// The run with this index, which dies alone, too.
    Run(u64),
    /// The time limit, which no run exceeds alone.
    Stall,
    Unknown,
}

impl Exploration {
    /// Runs the scenario until all runs are done or `stop` is set. Calls `progress` from time to time with the number of
    /// completed runs.
    ///
    /// # Errors
    /// If the process cannot be started, or if vopr fails in it.
    pub fn explore_under(
        &self,
        tolerance: &Tolerance,
        scenario: &Scenario,
        stop: &AtomicBool,
        progress: &mut dyn FnMut(u64),
    ) -> Result<Result<Explored, Death>, Error> {
        let (started, mut tally, mut parts) = (Instant::now(), Tally::default(), Vec::new());
        parts.push(0..self.iterations);
        let mut tolerance = tolerance.clone();
        let mut stalls = 0;
        while let Some(part) = parts.pop() {
            let before = tally.runs;
            match self.explore_part(&tolerance, scenario, part.clone(), stop, &mut |runs| progress(before + runs))? {
                Ok(explored) if part == (0..self.iterations) => return Ok(Ok(explored)),
                Ok(explored) => {
                    tally.ignored_settings.extend_from_slice(&explored.tally.ignored_settings);
                    tally.merge(explored.tally);
                }
                Err((_, Culprit::Stall)) if stalls < STALLS_MAX => {
                    terminal::tell("a run exceeded the time limit, but not when it was tried again alone");
                    stalls += 1;
                    // The run may be close to the limit.
                    tolerance.limits.time = Some(tolerance.limits.time_of_a_run().saturating_mul(2));
                    parts.push(part);
                }
                Err((death, culprit)) => {
                    let deadly = if let Culprit::Run(index) = culprit { Some(index) } else { None };
                    let known =
                        deadly.and_then(|it| Some((it, self.known_crash(&tolerance.known, scenario, it, &death)?)));
                    let Some((deadly, crashed)) = known else {
                        return Ok(Err(Death { runs: before + death.runs, elapsed: started.elapsed(), ..death }));
                    };
                    tally.merge(crashed);
                    parts.extend([deadly + 1..part.end, part.start..deadly].into_iter().filter(|it| !it.is_empty()));
                }
            }
            if stop.load(Ordering::Relaxed) {
                break;
            }
        }
        Ok(Ok(Explored { tally, elapsed: started.elapsed() }))
    }

    /// The tally of the run with this index, if its death is a known crash.
    fn known_crash(&self, known: &Known, scenario: &Scenario, iteration: u64, death: &Death) -> Option<Tally> {
        let (name, cause) = (known.of_death(&death.how)?.to_string(), crash::cause_in(&death.how)?);
        // A crash leaves no trace, and so neither a time nor a digest.
        let (at, event, replicas, expected) = Default::default();
        let (invariant, rule) = (cause.invariant.clone(), cause.rule.clone());
        let violation = Violation { invariant, rule, at, event, replicas, expected, seen: String::new() };
        let seed = seeds::of_iteration(self.seed, scenario.name, iteration);
        let mut tally = Tally::default();
        tally.runs = 1;
        tally.known.insert(name.clone(), 1);
        tally.first_known.insert(name, (cause, Failure { iteration, seed, violation, digest: 0 }));
        Some(tally)
    }

    /// Makes the runs with these indices in one process.
    fn explore_part(
        &self,
        tolerance: &Tolerance,
        scenario: &Scenario,
        part: Range<u64>,
        stop: &AtomicBool,
        progress: &mut dyn FnMut(u64),
    ) -> Result<Result<Explored, (Death, Culprit)>, Error> {
        let cannot = |error: io::Error| Error::Io(format!("cannot start a process: {error}; try again"));
        let scratch = tempfile::tempdir().map_err(cannot)?;
        let notes = || (0..self.jobs.max(1)).map(|thread| Left::read(&note(scratch.path(), thread)));
        let runs = || notes().map(|left| left.runs).sum();
        let mut command = subprocess::command(None).map_err(cannot)?;
        let (started, crash) = (Instant::now(), CrashFile::of(&mut command));
        let child = subprocess::start(command.arg(COMMAND), &self.order(tolerance, scenario, part, scratch.path())?)
            .map_err(cannot)?;
        let limits = Limits { time: None, megabytes: tolerance.limits.megabytes.saturating_mul(self.jobs as u64) };
        let ending = std::thread::scope(|scope| {
            let (sender, ended) = mpsc::channel();
            scope.spawn(move || sender.send(subprocess::wait(child, limits, stop)));
            loop {
                match ended.recv_timeout(LOOK_EVERY) {
                    Err(RecvTimeoutError::Timeout) => progress(runs()),
                    Err(RecvTimeoutError::Disconnected) => break Err(cannot(io::ErrorKind::Other.into())),
                    Ok(ending) => break ending.map_err(cannot),
                }
            }
        })?;
        progress(runs());
        let mut culprit = Culprit::Unknown;
        let how = match ending {
            Ending::Exited(exit::CLEAN, output) => {
                let explored = bincode::serde::decode_from_slice(&output, bincode::config::standard());
                return explored
                    .map(|(explored, _)| Ok(explored))
                    .map_err(|error| Error::Internal(format!("no result of a scenario: {error}")));
            }
            // It has said why.
            Ending::Exited(..) => return Err(Error::Internal(format!("the runs of {} failed", scenario.name))),
            // The interrupt has come before its handler was in place.
            Ending::Died(_)
                if stop.load(Ordering::Relaxed) && notes().all(|left| left.runs == 0 && left.input.is_none()) =>
            {
                return Ok(Ok(Explored { tally: Tally::default(), elapsed: started.elapsed() }));
            }
            Ending::Exceeded(excess) => excess.to_string(),
            Ending::Died(status) if status.code() == Some(HANGS) => {
                culprit = Culprit::Stall;
                Excess::Time(tolerance.limits.time_of_a_run()).to_string()
            }
            Ending::Died(status) => crash.words(status),
        };
        let (runs, elapsed) = (runs(), started.elapsed());
        let under_way = notes().filter_map(|left| Some(u64::from_le_bytes(left.input?.try_into().ok()?)));
        let deadly = under_way.collect::<BTreeSet<_>>().into_iter().find_map(|iteration| {
            let seed = seeds::of_iteration(self.seed, scenario.name, iteration);
            Some((self.deadly(scenario, seed, tolerance.limits, stop)?, iteration))
        });
        Ok(Err(match deadly {
            Some(((how, kmb), iteration)) => {
                (Death { how, kmb: Some(Box::new(kmb)), runs, elapsed }, Culprit::Run(iteration))
            }
            None => (Death { how, kmb: None, runs, elapsed }, culprit),
        }))
    }

    /// Runs a single case in a process. Returns how that died, if it did.
    fn deadly(&self, scenario: &Scenario, seed: u64, limits: Limits, stop: &AtomicBool) -> Option<(String, Kmb)> {
        let origin = Origin::Run { seed, scenario: scenario.name.to_string() };
        let kmb = Kmb::new(self.case(scenario, seed), self.system.version, origin, None);
        let mut command = subprocess::command(None).ok()?;
        command.args(["repro", "run.kmb"]).stderr(Stdio::null());
        let crash = CrashFile::of(&mut command);
        let child = subprocess::start(&mut command, &KmbFile::from(kmb.clone()).encode().ok()?).ok()?;
        match subprocess::wait(child, limits, stop).ok()? {
            Ending::Exited(..) => None,
            Ending::Exceeded(excess) => Some((excess.to_string(), kmb)),
            Ending::Died(status) => Some((crash.words(status), kmb)),
        }
    }

    fn order(
        &self,
        tolerance: &Tolerance,
        scenario: &Scenario,
        iterations: Range<u64>,
        notes: &Path,
    ) -> Result<Vec<u8>, Error> {
        let order = Order {
            system: self.system.name.to_string(),
            bugs: self.bugs.clone(),
            ignored: self.ignored.clone(),
            tolerance: tolerance.clone(),
            seed: self.seed,
            iterations,
            faults: self.faults.clone(),
            check_determinism: self.check_determinism,
            coverage: self.coverage,
            jobs: self.jobs,
            scenario: scenario.name.to_string(),
            text: scenario.file.as_ref().map(|file| file.text.clone()),
            notes: notes.to_path_buf(),
        };
        bincode::serde::encode_to_vec(order, bincode::config::standard())
            .map_err(|error| Error::Internal(format!("no order for a process: {error}")))
    }
}

/// Explores the scenario that the parent names at the standard input, and returns the result through the standard output.
pub fn work(stop: &Arc<AtomicBool>) -> Result<u8, Error> {
    let bytes = subprocess::handed_over();
    let order = bytes.ok().and_then(|bytes| {
        Some(bincode::serde::decode_from_slice::<Order, _>(&bytes, bincode::config::standard()).ok()?.0)
    });
    let order = order.ok_or_else(|| Error::usage("`vopr run` starts this command"))?;
    leave_no_core_file();
    subprocess::stop_with_parent(stop.clone());
    // A thread that hangs cannot be ended. The parent finds the run by its note.
    subprocess::watch_runs(order.tolerance.limits.time_of_a_run(), |_| std::process::exit(HANGS));
    let scenario = match &order.text {
        Some(text) => targets::scenario_of(text, Path::new(&order.scenario))?,
        None => targets::scenario(&order.scenario)?,
    };
    let system = SystemEntry::find(&order.system)?;
    let exploration = Exploration {
        system,
        bugs: order.bugs,
        ignored: order.ignored,
        seed: order.seed,
        iterations: order.iterations.end,
        faults: order.faults,
        check_determinism: order.check_determinism,
        coverage: order.coverage,
        jobs: order.jobs,
    };
    let (scenario, first) = (system.scenario(scenario), order.iterations.start);
    let abandon =
        |explored| std::process::exit(subprocess::exit_code_here(hand_over(explored).unwrap_or(exit::IO)).into());
    hand_over(exploration.explore_here(&scenario, &order.tolerance.known, stop, &order.notes, first, abandon)?)
}

fn hand_over(explored: Explored) -> Result<u8, Error> {
    let bytes = bincode::serde::encode_to_vec(explored, bincode::config::standard())
        .map_err(|error| Error::Internal(format!("no result: {error}")))?;
    Error::output(terminal::write(&bytes))?;
    Ok(exit::CLEAN)
}
