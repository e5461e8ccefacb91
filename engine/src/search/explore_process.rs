//! Explores a scenario in a process of its own: the system under test may abort, hang or take all memory, and this ends the
//! scenario and not the command.
//!
//! After a death, the runs that were under way are repeated, each in a process of its own, to find the one that did it.

use std::io;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use scenarios::Scenario;
use serde::{Deserialize, Serialize};

use crate::base::error::Error;
use crate::base::exit;
use crate::base::terminal;
use crate::cases::fault_classes::FaultClass;
use crate::process::subprocess::{self, Ending, Excess, Limits};
use crate::search::explore::{Exploration, Explored, note};
use crate::search::fuzzing::last_input::Left;
use crate::search::targets;
use crate::search::tolerance::Tolerance;
use crate::stored::kmb::{Kmb, KmbFile, Origin};
use crate::systems::SystemEntry;

/// The hidden command that calls [`work`].
pub const COMMAND: &str = "worker-explore";
/// The exit code of the process if a run takes longer.
const HANGS: i32 = 102;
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
    iterations: u64,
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
        let cannot = |error: io::Error| Error::Io(format!("cannot start a process: {error}; try again"));
        let scratch = tempfile::tempdir().map_err(cannot)?;
        let notes = || (0..self.jobs.max(1)).map(|thread| Left::read(&note(scratch.path(), thread)));
        let runs = || notes().map(|left| left.runs).sum();
        let mut command = subprocess::command(None).map_err(cannot)?;
        let started = Instant::now();
        let child = subprocess::start(command.arg(COMMAND), &self.order(tolerance, scenario, scratch.path())?)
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
        let how = match ending {
            Ending::Exited(exit::CLEAN, output) => {
                let explored = bincode::serde::decode_from_slice(&output, bincode::config::standard());
                return explored
                    .map(|(explored, _)| Ok(explored))
                    .map_err(|error| Error::Internal(format!("no result of a scenario: {error}")));
            }
            // It has said why.
            Ending::Exited(..) => return Err(Error::Internal(format!("the runs of {} failed", scenario.name))),
            Ending::Exceeded(excess) => excess.to_string(),
            Ending::Died(status) if status.code() == Some(HANGS) => {
                Excess::Time(tolerance.limits.time_of_a_run()).to_string()
            }
            Ending::Died(status) => status.to_string(),
        };
        let (runs, elapsed) = (runs(), started.elapsed());
        let seeds = notes().filter_map(|left| Some(u64::from_le_bytes(left.input?.try_into().ok()?)));
        let deadly =
            seeds.collect::<Vec<_>>().into_iter().find_map(|seed| self.deadly(scenario, seed, tolerance.limits, stop));
        let (how, kmb) = deadly.map_or((how, None), |(how, kmb)| (how, Some(Box::new(kmb))));
        Ok(Err(Death { how, kmb, runs, elapsed }))
    }

    /// Runs a single case in a process. Returns how that died, if it did.
    fn deadly(&self, scenario: &Scenario, seed: u64, limits: Limits, stop: &AtomicBool) -> Option<(String, Kmb)> {
        let origin = Origin::Run { seed, scenario: scenario.name.to_string() };
        let kmb = Kmb::new(self.case(scenario, seed), self.system.version, origin, None);
        let mut command = subprocess::command(None).ok()?;
        command.args(["repro", "run.kmb"]).stderr(Stdio::null());
        let child = subprocess::start(&mut command, &KmbFile::from(kmb.clone()).encode().ok()?).ok()?;
        match subprocess::wait(child, limits, stop).ok()? {
            Ending::Exited(..) => None,
            Ending::Exceeded(excess) => Some((excess.to_string(), kmb)),
            Ending::Died(status) => Some((status.to_string(), kmb)),
        }
    }

    fn order(&self, tolerance: &Tolerance, scenario: &Scenario, notes: &Path) -> Result<Vec<u8>, Error> {
        let order = Order {
            system: self.system.name.to_string(),
            bugs: self.bugs.clone(),
            ignored: self.ignored.clone(),
            tolerance: tolerance.clone(),
            seed: self.seed,
            iterations: self.iterations,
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
        iterations: order.iterations,
        faults: order.faults,
        check_determinism: order.check_determinism,
        coverage: order.coverage,
        jobs: order.jobs,
    };
    let explored = exploration.explore_here(&system.scenario(scenario), &order.tolerance.known, stop, &order.notes)?;
    let bytes = bincode::serde::encode_to_vec(explored, bincode::config::standard())
        .map_err(|error| Error::Internal(format!("no result: {error}")))?;
    Error::output(terminal::write(&bytes))?;
    Ok(exit::CLEAN)
}
