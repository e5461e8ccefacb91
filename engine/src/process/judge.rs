//! Runs many cases, one after another, in a process of this program or of another build of it. The process is replaced when the
//! system under test aborts, hangs or takes all memory.
//!
//! Both directions carry frames: a length of four bytes, then a `.kmb` file on the way in, and JSON on the way out. So two builds
//! understand each other as long as they read each other's files.

use std::fmt;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use sim::Case;
use sim::observers::coverage::Moment;

use crate::base::error::Error;
use crate::base::run_time::RunTime;
use crate::base::{exit, format, terminal};
use crate::cases::cause::Cause;
use crate::cases::violation::Violation;
use crate::process::subprocess::Limits;
use crate::stored::kmb::{Kmb, KmbFile, Origin};
use crate::systems::Engine;

/// The hidden command that calls [`serve`].
pub const COMMAND: &str = "worker-judge";
/// The first frame of the process.
const GREETING: &[u8] = b"vopr judge 1";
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
    /// With the death of its process, in these words.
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
    /// Whether it passed with all its marks, and without a violation beyond the promise.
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

/// A program that runs cases.
pub struct Judge {
    program: PathBuf,
    limits: Limits,
    process: Option<(Child, Receiver<Vec<u8>>)>,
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
        let mut judge = Judge { program: program.to_path_buf(), limits, process: None };
        judge.start().map(|()| judge)
    }

    fn start(&mut self) -> Result<(), Error> {
        let mut command = Command::new(&self.program);
        command.arg(COMMAND).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        // Ctrl-C is for the parent: it would look like a death of the system here.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let mut child = command.spawn().map_err(|error| Error::io("start", &self.program, &error, "check the path"))?;
        let (sender, frames) = mpsc::channel();
        if let Some(mut stdout) = child.stdout.take() {
            std::thread::spawn(move || while read_frame(&mut stdout).is_ok_and(|frame| sender.send(frame).is_ok()) {});
        }
        self.process = Some((child, frames));
        if self.frame().is_ok_and(|frame| frame == GREETING) {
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
        if self.process.is_none() {
            self.start()?;
        }
        let kmb = KmbFile::new(case.clone(), "", Origin::Run { seed: case.seed, scenario: String::new() }, None);
        let mut bytes = kmb.encode().map_err(|error| Error::usage(error.to_string()))?;
        bytes.push(with_coverage.into());
        if let Some(stdin) = self.process.as_mut().and_then(|(child, _)| child.stdin.as_mut()) {
            // An error means that the process is gone, which `finish` notices.
            let _ = stdin.write_all(&framed(&bytes));
        }
        Ok(())
    }

    /// Waits for the end of the run that [`Judge::begin`] began.
    pub fn finish(&mut self) -> Result<Judged, Error> {
        let frame = match self.frame() {
            Ok(frame) => frame,
            Err(how) => return Ok(Judged { ended: Ended::Died(how), ..Judged::default() }),
        };
        let answer =
            serde_json::from_slice::<Result<Judged, String>>(&frame).unwrap_or_else(|error| Err(error.to_string()));
        answer.map_err(|why| Error::usage(format!("{}: {}", format::path(&self.program), format::printable(&why))))
    }

    /// The next frame of the process, or how it died.
    fn frame(&mut self) -> Result<Vec<u8>, String> {
        let (child, frames) = self.process.as_mut().ok_or("no process")?;
        let mut time = RunTime::start(child.id());
        let excess = loop {
            match frames.recv_timeout(LOOK_EVERY) {
                Ok(frame) => return Ok(frame),
                Err(RecvTimeoutError::Disconnected) => break None,
                Err(RecvTimeoutError::Timeout) => {}
            }
            if let Some(excess) = self.limits.exceeded(child, time.elapsed()) {
                break Some(excess.to_string());
            }
        };
        let status = self.end();
        Err(excess.unwrap_or(status))
    }

    /// Ends the process. Returns its exit status in words.
    fn end(&mut self) -> String {
        let Some((mut child, _)) = self.process.take() else { return String::new() };
        let _ = child.kill();
        child.wait().map_or_else(|error| error.to_string(), |status| status.to_string())
    }
}

impl Drop for Judge {
    fn drop(&mut self) {
        self.end();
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
    let (sender, frames) = mpsc::channel();
    std::thread::spawn(move || {
        while read_frame(&mut io::stdin()).is_ok_and(|frame| sender.send(frame).is_ok()) {}
        // The parent is gone, so nobody would end a run that hangs.
        std::process::exit(exit::CLEAN.into());
    });
    Error::output(terminal::write(&framed(GREETING)))?;
    let mut engine = None;
    for frame in frames {
        let answer = judge(&mut engine, &frame).map_err(|error| error.to_string());
        let answer = serde_json::to_vec(&answer).map_err(|error| Error::Internal(format!("no result: {error}")))?;
        Error::output(terminal::write(&framed(&answer)))?;
    }
    Ok(exit::CLEAN)
}

/// Runs the case in a frame. The engine is kept for the next case of the same system and bugs.
fn judge(kept: &mut Option<(Engine, Vec<String>)>, frame: &[u8]) -> Result<Judged, Error> {
    let (with_coverage, bytes) = frame.split_last().ok_or_else(|| Error::usage("an empty frame"))?;
    let Kmb { case, .. } = Kmb::decode(bytes).map_err(|error| Error::usage(error.to_string()))?;
    let (engine, _) =
        match kept.take().filter(|(engine, bugs)| engine.system().name == case.system && *bugs == case.bugs) {
            Some(same) => kept.insert(same),
            None => kept.insert((Engine::for_case(&case)?, case.bugs.clone())),
        };
    let outcome = engine.run_with_step(&case, false);
    let (reached, moments) =
        if *with_coverage == 1 { (engine.reached().to_vec(), engine.moments().to_vec()) } else { Default::default() };
    Ok(Judged {
        ended: Cause::of(&outcome).map_or(Ended::Passed, Ended::Violated),
        violation: if let sim::Verdict::Violated(violation) = &outcome.verdict { Some(violation.into()) } else { None },
        is_clean: outcome.verdict == sim::Verdict::Passed && outcome.beyond_the_promise.is_none(),
        digest: outcome.digest,
        events: outcome.events,
        reached,
        moments,
    })
}
