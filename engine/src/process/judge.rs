//! Runs many cases, one after another, in a process of this program or of another build of it. The process is replaced when the
//! system under test aborts, hangs or takes all memory.
//!
//! Both directions carry frames: a length of four bytes, then a `.kmb` file on the way in, and JSON on the way out. So two builds
//! understand each other as long as they read each other's files.

use std::fmt;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use sim::invariants::process::no_panic;
use sim::observers::coverage::Moment;
use sim::{Branch, Case, Onward};

use crate::base::error::Error;
use crate::base::{exit, format, terminal};
use crate::cases::cause::{Cause, Stepped};
use crate::cases::violation::Violation;
use crate::process::crash::{CrashFile, leave_no_core_file};
use crate::process::subprocess::{Excess, Limits, Supervised};
use crate::stored::kmb::{Kmb, KmbFile, Origin};
use crate::systems::Engine;

/// The hidden command that calls [`serve`].
pub const COMMAND: &str = "worker-judge";
/// The first frame of the process.
const GREETING: &[u8] = b"vopr judge 1";
/// The last byte of a frame with a case: run it, also return its coverage, or run a branch of it. Before the last two stand the
/// event and the seed of the branch, with eight bytes each.
const PLAIN: u8 = 0;
const COVERAGE: u8 = 1;
const PLANLESS: u8 = 2;
const RESEEDED: u8 = 3;
/// No frame is longer.
const FRAME_BYTES_MAX: u64 = 64 << 20;
/// How often a process that has not answered is looked at.
const LOOK_EVERY: Duration = Duration::from_millis(100);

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
    /// Whether it passed with all its marks, to its end, and without a violation beyond the promise.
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
    pub(crate) fn of(engine: &mut Engine, case: &Case, branch: Option<Branch>) -> Self {
        let outcome = engine.run_branch_with_step(case, branch, false);
        Judged::of_last_run(engine, &outcome)
    }

    fn of_last_run(engine: &Engine, outcome: &Stepped) -> Self {
        Judged {
            ended: Cause::of(outcome).map_or(Ended::Passed, Ended::Violated),
            violation: if let sim::Verdict::Violated(it) = &outcome.verdict { Some(it.into()) } else { None },
            is_clean: outcome.verdict == sim::Verdict::Passed
                && outcome.beyond_the_promise.is_none()
                && engine.cut_off().is_none(),
            digest: outcome.digest,
            events: outcome.events,
            ..Judged::default()
        }
    }

    /// Whether the run ended at a violation or a death.
    pub fn failed(&self) -> bool {
        self.ended != Ended::Passed
    }

    /// The failure file of the case whose run this was.
    pub fn kmb(&self, case: Case, system_version: &str, origin: Origin) -> KmbFile {
        let step = if let Ended::Violated(cause) = &self.ended { cause.step.clone() } else { None };
        let digest = (!matches!(self.ended, Ended::Died(_))).then_some(self.digest);
        let kmb = Kmb { expected: self.violation.clone(), digest, ..Kmb::new(case, system_version, origin, None) };
        KmbFile::of_this_revision(kmb, step)
    }
}

/// The content of a frame on the way out. The builds of earlier releases send the first part alone.
#[derive(Serialize, Deserialize)]
struct Answer {
    #[serde(flatten)]
    judged: Judged,
    committed: Option<u64>,
}

/// A program that runs cases.
pub struct Judge {
    program: PathBuf,
    limits: Limits,
    process: Option<(Supervised, Receiver<Vec<u8>>, CrashFile)>,
    /// The frame of the current case, for a second try.
    order: Vec<u8>,
    /// Whether a run that exceeds the time limit is tried again before that counts.
    confirms_timeouts: bool,
    has_timed_out: bool,
}

impl Judge {
    /// Starts a process of this program.
    pub fn of_this_program(limits: Limits) -> Result<Self, Error> {
        let program = std::env::current_exe()
            .map_err(|error| Error::Io(format!("cannot start a process: {error}; try again")))?;
        Judge::of(&program, limits)
    }

    /// Starts a process of a build of vopr.
    pub fn of(program: &Path, limits: Limits) -> Result<Self, Error> {
        let mut judge = Judge::unstarted(program, limits);
        judge.confirms_timeouts = true;
        judge.start().map(|()| judge)
    }

    /// A judge of the same program with these limits. Its process starts with its first case. It is for variants of a case,
    /// whose timeouts are no findings and get no second try.
    pub(crate) fn another(&self, limits: Limits) -> Self {
        Judge::unstarted(&self.program, limits)
    }

    fn unstarted(program: &Path, limits: Limits) -> Self {
        let program = program.to_path_buf();
        Judge { program, limits, process: None, order: Vec::new(), confirms_timeouts: false, has_timed_out: false }
    }

    fn start(&mut self) -> Result<(), Error> {
        let mut command = Command::new(&self.program);
        command.envs(crate::base::system_file::variables());
        command.arg(COMMAND).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        // Ctrl-C is for the parent: it would look like a death of the system here.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let crash = CrashFile::of(&mut command);
        let mut child = command.spawn().map_err(|error| Error::io("start", &self.program, &error, "check the path"))?;
        let (sender, frames) = mpsc::channel();
        if let Some(mut stdout) = child.stdout.take() {
            std::thread::spawn(move || while read_frame(&mut stdout).is_ok_and(|frame| sender.send(frame).is_ok()) {});
        }
        self.process = Some((Supervised::new(child), frames, crash));
        // The time of a run may be too short for a start.
        if self.frame(Limits::OF_A_RUN).is_ok_and(|frame| frame == GREETING) {
            return Ok(());
        }
        let program = format::path(&self.program);
        Err(Error::usage(format!(
            "{program} is no build of vopr that has `regress`; build both with this version of vopr"
        )))
    }

    /// Runs a case.
    ///
    /// # Errors
    /// If the program cannot be started, or lacks the system or a planted bug.
    pub fn run(&mut self, case: &Case) -> Result<Judged, Error> {
        self.begin(case, false)?;
        self.finish()
    }

    /// Hands a case over, so that another judge can work at the same time. [`Judge::finish`] has to follow.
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
    fn hand_over(&mut self, case: &Case, end: &[u8]) -> Result<(), Error> {
        let kmb = KmbFile::new(case.clone(), "", Origin::Run { seed: case.seed, scenario: String::new() }, None);
        let mut bytes = kmb.encode().map_err(|error| Error::usage(error.to_string()))?;
        bytes.extend_from_slice(end);
        self.order = framed(&bytes);
        self.send()
    }

    fn send(&mut self) -> Result<(), Error> {
        if self.process.is_none() {
            self.start()?;
        }
        if let Some(stdin) = self.process.as_mut().and_then(|(process, ..)| process.child.stdin.as_mut()) {
            // An error means that the process is gone, which `finish` notices.
            let _ = stdin.write_all(&self.order);
        }
        Ok(())
    }

    /// Waits for the end of the run that [`Judge::begin`] began.
    pub fn finish(&mut self) -> Result<Judged, Error> {
        self.finish_with_progress().map(|(judged, _)| judged)
    }

    /// The same, with the number of requests that the run has committed, if the process says that.
    pub(crate) fn finish_with_progress(&mut self) -> Result<(Judged, Option<u64>), Error> {
        let mut frame = self.frame(self.limits);
        if frame.is_err() && self.has_timed_out && self.confirms_timeouts {
            self.send()?;
            frame = self.frame(self.limits);
        }
        let frame = match frame {
            Ok(frame) => frame,
            Err(how) => return Ok((Judged { ended: Ended::Died(how), ..Judged::default() }, None)),
        };
        let answer =
            serde_json::from_slice::<Result<Answer, String>>(&frame).unwrap_or_else(|error| Err(error.to_string()));
        answer
            .map(|it| (it.judged, it.committed))
            .map_err(|why| Error::usage(format!("{}: {}", format::path(&self.program), format::printable(&why))))
    }

    /// The next frame of the process, or how it died.
    fn frame(&mut self, limits: Limits) -> Result<Vec<u8>, String> {
        let (process, frames, crash) = self.process.as_mut().ok_or("no process")?;
        process.time.restart();
        loop {
            match frames.recv_timeout(LOOK_EVERY) {
                Ok(frame) => return Ok(frame),
                Err(RecvTimeoutError::Timeout) if process.enforce(limits).is_none() => {}
                Err(_) => break,
            }
        }
        let status = process.end().map_or_else(|error| error.to_string(), |status| status.to_string());
        let how = process.exceeded.map_or_else(|| crash.words(status), |excess| excess.to_string());
        self.has_timed_out = matches!(process.exceeded, Some(Excess::Time(_)));
        self.process = None;
        Err(how)
    }
}

fn framed(bytes: &[u8]) -> Vec<u8> {
    [&(bytes.len() as u32).to_le_bytes(), bytes].concat()
}

fn read_frame(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let (mut length, mut bytes) = ([0; 4], Vec::new());
    from.read_exact(&mut length)?;
    let length = u64::from(u32::from_le_bytes(length));
    from.take(length.min(FRAME_BYTES_MAX)).read_to_end(&mut bytes)?;
    if bytes.len() as u64 == length { Ok(bytes) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
}

/// Runs the cases that arrive at the standard input, until it ends.
pub fn serve() -> Result<u8, Error> {
    leave_no_core_file();
    let (sender, frames) = mpsc::channel();
    std::thread::spawn(move || {
        while read_frame(&mut io::stdin()).is_ok_and(|frame| sender.send(frame).is_ok()) {}
        // The parent is gone, so nobody would end a run that hangs.
        std::process::exit(exit::CLEAN.into());
    });
    Error::output(terminal::write(&framed(GREETING)))?;
    let mut engines = [None, None];
    for frame in frames {
        let answer = judge(&mut engines, &frame).map_err(|error| error.to_string());
        let answer = serde_json::to_vec(&answer).map_err(|error| Error::Internal(format!("no result: {error}")))?;
        Error::output(terminal::write(&framed(&answer)))?;
    }
    Ok(exit::CLEAN)
}

/// Runs the case in a frame. An engine without coverage and one with it are kept for the next case of the same system and bugs.
fn judge(kept: &mut [Option<(Engine, Vec<String>)>; 2], frame: &[u8]) -> Result<Answer, Error> {
    let (bytes, kind, branch) = parts(frame).ok_or_else(|| Error::usage("a frame without a case"))?;
    let Kmb { case, .. } = Kmb::decode(bytes).map_err(|error| Error::usage(error.to_string()))?;
    let kept = &mut kept[usize::from(kind == COVERAGE)];
    let same = kept.take().filter(|(engine, bugs)| engine.system().name == case.system && *bugs == case.bugs);
    let (engine, _) = kept.insert(match same {
        Some(same) => same,
        None if kind == COVERAGE => (Engine::for_case(&case)?, case.bugs.clone()),
        None => (Engine::for_variants(Engine::for_case(&case)?.system()), case.bugs.clone()),
    });
    let outcome = engine.run_branch_with_step(&case, branch, false);
    let mut judged = Judged::of_last_run(engine, &outcome);
    // A system that spins, or does what is not simulated, has not passed. Numbers would make each such run another failure.
    if let Some(cut_off) = engine.cut_off().filter(|cut_off| cut_off.kind.fails()) {
        judged.ended = Ended::Died(format!("cut off: {}", no_panic::message(&cut_off.to_string())));
    }
    if kind == COVERAGE {
        (judged.reached, judged.moments) = (engine.reached().to_vec(), engine.moments().to_vec());
    }
    // A system without a log reports no commits.
    Ok(Answer { judged, committed: Some(outcome.committed.max(outcome.service.answered)) })
}

/// The failure file in a frame, the frame's last byte, and its branch.
fn parts(frame: &[u8]) -> Option<(&[u8], u8, Option<Branch>)> {
    let (&kind, bytes) = frame.split_last()?;
    if [PLAIN, COVERAGE].contains(&kind) {
        return Some((bytes, kind, None));
    }
    let (bytes, seed) = bytes.split_last_chunk()?;
    let (bytes, after) = bytes.split_last_chunk()?;
    let onward = if kind == RESEEDED { Onward::Reseeded(u64::from_le_bytes(*seed)) } else { Onward::Planless };
    Some((bytes, kind, Some(Branch { after: u64::from_le_bytes(*after), onward })))
}
