//! Runs single cases in a worker process, which may be one of another build.
//!
//! A request is a `.kmb` file, and an answer is JSON. So two builds understand each other as long as they read each
//! other's files.

use std::fmt;
use std::path::Path;
use std::process::Stdio;
use std::sync::atomic::AtomicBool;

use serde::{Deserialize, Serialize};
use sim::invariants::process::no_panic;
use sim::observers::coverage::Moment;
use sim::observers::trace::Trace;
use sim::{Branch, Case, Observation, Onward, ReplicaId, RunOptions, Time};

use crate::base::error::Error;
use crate::base::format;
use crate::cases::cause::Cause;
use crate::cases::played::starts_of_rounds;
use crate::cases::violation::Violation;
use crate::execute::executor::{Executor, Job, Run};
use crate::execute::idle::Fate;
use crate::execute::result::RunResult;
use crate::execute::tally::Tally;
use crate::process::subprocess::Limits;
use crate::process::worker::{self, Died, Worker};
use crate::stored::kmb::provenance::Identity;
use crate::stored::kmb::{Failure, Origin};
use crate::stored::known::Known;
use crate::systems::Engine;

/// The hidden command that calls [`serve`].
pub const COMMAND: &str = "worker-judge";
/// The last byte of a frame with a case: run it, also return its coverage, or run a branch of it. Before the last two stand the
/// event and the seed of the branch, with eight bytes each.
pub(crate) const PLAIN: u8 = 0;
pub(crate) const COVERAGE: u8 = 1;
const PLANLESS: u8 = 2;
const RESEEDED: u8 = 3;
/// Also return its tally. The case's marks count only there.
pub(crate) const COUNTED: u8 = 4;
/// Return only its course, if the build says that it can.
pub(crate) const TRACED: u8 = 5;
/// The most observations in a course.
const COURSE_MAX: usize = 50_000;

/// How a run ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Ended {
    /// Without a violation; it may be vacuous.
    #[default]
    Passed,
    /// At a violation.
    Violated(Cause),
    /// With the death of its process, in these words. Those of a crash have its [cause](crate::cases::crash::cause_in).
    Died(String),
}

impl fmt::Display for Ended {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ended::Passed => f.write_str("no violation"),
            Ended::Violated(cause) => cause.fmt(f),
            Ended::Died(how) => write!(f, "the system died ({how})"),
        }
    }
}

/// What a run showed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Judged {
    /// How it ended.
    pub ended: Ended,
    /// Whether it passed with all its marks, to its end, and without a violation outside the fault model.
    pub is_clean: bool,
    /// The violation, if it ended at one.
    pub violation: Option<Violation>,
    /// The digest of its trace.
    pub digest: u64,
    /// The number of its events.
    pub events: u64,
    /// The slots of the coverage map that it reached, if they were asked for.
    pub reached: Vec<u32>,
    /// When and where it reached them.
    pub moments: Vec<Moment>,
}

impl Judged {
    /// Runs a case, or a branch of it, in this process. The coverage is left out.
    pub(crate) fn of(executor: &mut Executor, case: &Case, branch: Option<Branch>) -> Self {
        let options = RunOptions { branch, ..RunOptions::PLAIN };
        Judged::of_run(&executor.run_once(Job { case: case.clone(), options, origin: no_origin(case) }))
    }

    fn of_run(run: &Run<'_>) -> Self {
        Judged {
            ended: run.result.cause().cloned().map_or(Ended::Passed, Ended::Violated),
            violation: run.violation().map(Violation::from),
            is_clean: run.result == RunResult::Held && run.outcome.beyond_the_promise.is_none(),
            digest: run.outcome.digest,
            events: run.outcome.events,
            ..Judged::default()
        }
    }

    /// Whether the run ended at a violation or a death.
    pub fn failed(&self) -> bool {
        self.ended != Ended::Passed
    }

    /// The failure file of the case whose run this was.
    pub fn kmb(&self, case: Case, system_version: &str, origin: Origin) -> Failure {
        let step = if let Ended::Violated(cause) = &self.ended { cause.step.clone() } else { None };
        let digest = (!matches!(self.ended, Ended::Died(_))).then_some(self.digest);
        Failure { expected: self.violation.clone(), digest, step, ..Failure::new(case, system_version, origin, None) }
    }
}

fn no_origin(case: &Case) -> Origin {
    Origin::Run { seed: case.seed, scenario: String::new() }
}

/// The content of a frame on the way out.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Answer {
    #[serde(flatten)]
    pub judged: Judged,
    /// The number of requests that the run has committed.
    pub committed: Option<u64>,
    /// The tally of the run, and what became of each action.
    pub counted: Option<(Tally, Vec<Fate>)>,
    /// The cluster that has run it, in the first answer of a process.
    pub cluster: Option<Identity>,
    /// For each observation before the heal phase: its time, its replica, and the digest so far. Empty unless it was
    /// asked for, and `None` from a build that cannot tell it.
    pub course: Option<Vec<(Time, Option<ReplicaId>, u32)>>,
    /// With the course: the time at which each round began, and the index of its action.
    #[serde(default)]
    pub rounds: Vec<(Time, u16)>,
}

/// A program that runs cases.
pub struct ReplayWorker {
    worker: Worker,
    /// The request of the current case, for a second try.
    request: Vec<u8>,
    /// Whether a run that exceeds the time limit is tried again before that counts.
    confirms_timeouts: bool,
}

impl ReplayWorker {
    /// Starts a process of this program.
    pub fn of_this_program(limits: Limits) -> Result<Self, Error> {
        ReplayWorker::of(&worker::own_program()?, limits)
    }

    /// Starts a process of a build of vopr.
    pub fn of(program: &Path, limits: Limits) -> Result<Self, Error> {
        let mut worker = Worker::new(program, COMMAND, Stdio::null, limits);
        worker.start()?;
        Ok(ReplayWorker { worker, request: Vec::new(), confirms_timeouts: true })
    }

    /// A judge of the same program with these limits. Its process starts with its first case. It is for variants of a case,
    /// whose timeouts are no findings and get no second try.
    pub(crate) fn another(&self, limits: Limits) -> Self {
        let worker = Worker::new(&self.worker.program, COMMAND, Stdio::null, limits);
        ReplayWorker { worker, request: Vec::new(), confirms_timeouts: false }
    }

    /// Runs a case.
    ///
    /// # Errors
    /// If the program cannot be started, or lacks the system or a planted bug.
    pub fn run(&mut self, case: &Case) -> Result<Judged, Error> {
        self.begin(case, false)?;
        self.finish()
    }

    /// Hands a case over, so that another judge can work at the same time. [`ReplayWorker::finish`] has to follow.
    pub fn begin(&mut self, case: &Case, with_coverage: bool) -> Result<(), Error> {
        self.hand_over(case, &[if with_coverage { COVERAGE } else { PLAIN }])
    }

    /// Runs a case, or a branch of it.
    pub(crate) fn run_branch(&mut self, case: &Case, branch: Option<Branch>) -> Result<Judged, Error> {
        let Some(Branch { after, onward }) = branch else { return self.run(case) };
        let (seed, kind) = match onward {
            Onward::Planless => (0, PLANLESS),
            Onward::Reseeded(seed) => (seed, RESEEDED),
        };
        self.hand_over(case, &[&after.to_le_bytes()[..], &seed.to_le_bytes(), &[kind]].concat())?;
        self.finish()
    }

    /// `end` is what follows the case in its frame.
    pub(crate) fn hand_over(&mut self, case: &Case, end: &[u8]) -> Result<(), Error> {
        let kmb = Failure::new(case.clone(), "", no_origin(case), None);
        self.request = kmb.encode_as_it_is().map_err(|error| Error::usage(error.to_string()))?;
        self.request.extend_from_slice(end);
        self.worker.send(&self.request)
    }

    /// Waits for the end of the run that [`ReplayWorker::begin`] began.
    pub fn finish(&mut self) -> Result<Judged, Error> {
        self.answer().map(|answer| answer.judged)
    }

    /// The same, with all that the process says.
    pub(crate) fn answer(&mut self) -> Result<Answer, Error> {
        let never = AtomicBool::new(false);
        let mut frame = self.worker.receive(&never);
        if self.confirms_timeouts && frame.as_ref().is_err_and(Died::is_timeout) {
            self.worker.send(&self.request)?;
            frame = self.worker.receive(&never);
        }
        let answer: Result<Answer, String> = match frame.map_err(|died| Ended::Died(died.words())) {
            Ok(frame) => serde_json::from_slice(&frame).unwrap_or_else(|error| Err(error.to_string())),
            Err(ended) => Ok(Answer { judged: Judged { ended, ..Judged::default() }, ..Answer::default() }),
        };
        let program = format::path(&self.worker.program);
        answer.map_err(|why| match format::printable(&why) {
            why if why.starts_with(".kmb version") || why.starts_with("malformed") => Error::Undecided(format!(
                "{program} is built with an earlier vopr, and cannot read the cases of this one; \
                 merge the upgrade of vopr alone, and compare later changes with that"
            )),
            why => Error::usage(format!("{program}: {why}")),
        })
    }
}

/// Runs the cases that arrive at the standard input, until it ends.
pub fn serve() -> Result<u8, Error> {
    let mut executors = [None, None, None];
    worker::serve(|frame| {
        let answer = judge(&mut executors, frame).map_err(|error| error.to_string());
        serde_json::to_vec(&answer).map_err(|error| Error::Internal(format!("no result: {error}")))
    })
}

/// Runs the case in a frame. A plain engine, one with coverage and one for branches are kept for the next case of the same
/// system and bugs.
fn judge(kept: &mut [Option<(Executor, Vec<String>)>; 3], frame: &[u8]) -> Result<Answer, Error> {
    let (bytes, kind, branch) = parts(frame).ok_or_else(|| Error::usage("a frame without a case"))?;
    let Failure { case, origin, .. } = Failure::decode(bytes).map_err(|error| Error::usage(error.to_string()))?;
    let is_first = kept.iter().all(Option::is_none);
    let kept = &mut kept[if branch.is_some() { 2 } else { usize::from(kind == COVERAGE) }];
    let same = kept.take().filter(|(it, bugs)| it.engine.system().name == case.system && *bugs == case.bugs);
    let new = |engine| (Executor::new(engine, Known::default()), case.bugs.clone());
    let (executor, _) = kept.insert(match same {
        Some(same) => same,
        None if kind == COVERAGE => new(Engine::for_case(&case)?),
        None => new(Engine::for_variants(Engine::for_case(&case)?.system(), branch.is_some())),
    });
    if kind == TRACED {
        executor.engine.run(&case, RunOptions::RECORDED);
        let mut trace = Trace::default();
        let course =
            executor.engine.recorded().iter().take_while(|seen| seen.what != Observation::Healed).map(|seen| {
                trace.observe(seen);
                (seen.at, seen.who.replica(), trace.digest() as u32)
            });
        let course = Some(course.take(COURSE_MAX).collect());
        return Ok(Answer { course, rounds: starts_of_rounds(executor.engine.outcomes()), ..Answer::default() });
    }
    let run = executor.run_once(Job { case, options: RunOptions { branch, ..RunOptions::PLAIN }, origin });
    let mut judged = Judged::of_run(&run);
    // A system that spins, or does what is not simulated, has not passed. Numbers would make each such run another failure.
    if let Some(cut_off) = run.result.failing_cut_off() {
        judged.ended = Ended::Died(format!("cut off: {}", no_panic::message(&cut_off.to_string())));
    }
    if kind == COVERAGE {
        (judged.reached, judged.moments) = (run.engine.reached().to_vec(), run.engine.moments().to_vec());
    }
    let counted = (kind == COUNTED).then(|| {
        judged.is_clean = run.holds_without_marks() && run.outcome.beyond_the_promise.is_none();
        let mut tally = Tally::default();
        tally.add_run(0, &run, None);
        (tally, Fate::of_actions(&run.case, run.engine))
    });
    let cluster = is_first.then(|| Identity::of(run.engine.system(), &run.case)).flatten();
    // A system without a log reports no commits.
    Ok(Answer {
        judged,
        committed: Some(run.outcome.committed.max(run.outcome.service.answered)),
        counted,
        cluster,
        course: Some(Vec::new()),
        rounds: Vec::new(),
    })
}

/// The failure file in a frame, the frame's last byte, and its branch.
fn parts(frame: &[u8]) -> Option<(&[u8], u8, Option<Branch>)> {
    let (&kind, bytes) = frame.split_last()?;
    if [PLAIN, COVERAGE, COUNTED, TRACED].contains(&kind) {
        return Some((bytes, kind, None));
    }
    let (bytes, seed) = bytes.split_last_chunk()?;
    let (bytes, after) = bytes.split_last_chunk()?;
    let onward = if kind == RESEEDED { Onward::Reseeded(u64::from_le_bytes(*seed)) } else { Onward::Planless };
    Some((bytes, kind, Some(Branch { after: u64::from_le_bytes(*after), onward })))
}
