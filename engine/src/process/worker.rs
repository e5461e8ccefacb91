//! A child process that answers requests, one after another. It is replaced when the system under test aborts, hangs
//! or takes all memory.
//!
//! Both directions carry frames: a length of four bytes, and then the content. An empty frame says that a run has ended.

use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

use crate::base::error::Error;
use crate::base::{exit, format, system_file, terminal};
use crate::process::crash::{CrashFile, leave_no_core_file};
use crate::process::subprocess::{Excess, Limits, Supervised};
use crate::systems::runs_ended;

/// The first frame of the process. The builds of earlier releases send it, too.
const GREETING: &[u8] = b"vopr judge 1";
/// No frame is longer.
const FRAME_BYTES_MAX: u64 = 64 << 20;
/// How often a process that has not answered is looked at.
pub(crate) const LOOK_EVERY: Duration = Duration::from_millis(100);
/// How long a process may take to end by itself.
const PATIENCE: Duration = Duration::from_secs(2);

/// The parent's side. The process starts with the first request.
pub(crate) struct Worker {
    /// A build of vopr, or a cluster file for this build.
    pub program: PathBuf,
    command: &'static str,
    stderr: fn() -> Stdio,
    limits: Limits,
    process: Option<Process>,
}

struct Process {
    supervised: Supervised,
    frames: Receiver<Vec<u8>>,
    crash: CrashFile,
}

/// The end of a process before its answer.
pub(crate) struct Died {
    status: String,
    exceeded: Option<Excess>,
    crash: CrashFile,
}

impl Died {
    pub(crate) fn is_timeout(&self) -> bool {
        matches!(self.exceeded, Some(Excess::Time(_)))
    }

    /// How it died. This reads the symbols of the program, which is slow.
    pub(crate) fn words(&self) -> String {
        self.exceeded.map_or_else(|| self.crash.words(&self.status), |excess| excess.to_string())
    }
}

/// The path of this program.
pub(crate) fn own_program() -> Result<PathBuf, Error> {
    std::env::current_exe().map_err(|error| Error::Io(format!("cannot start a process: {error}; try again")))
}

impl Worker {
    pub(crate) fn new(program: &Path, command: &'static str, stderr: fn() -> Stdio, limits: Limits) -> Self {
        Worker { program: program.to_path_buf(), command, stderr, limits, process: None }
    }

    /// Starts the process, unless it runs.
    pub(crate) fn start(&mut self) -> Result<(), Error> {
        if self.process.is_some() {
            return Ok(());
        }
        let cluster = Some(&self.program).filter(|program| system_file::is_one(program));
        let mut command = Command::new(if cluster.is_some() { own_program()? } else { self.program.clone() });
        command.envs(system_file::variables()).envs(cluster.map(|file| (system_file::VARIABLE, file)));
        command.arg(self.command).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr((self.stderr)());
        // Ctrl-C is for the parent: it would look like a death of the system here.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let crash = CrashFile::of(&mut command);
        let mut child = command.spawn().map_err(|error| Error::io("start", &self.program, &error, "check the path"))?;
        let (sender, frames) = mpsc::channel();
        if let Some(mut stdout) = child.stdout.take() {
            std::thread::spawn(move || while read_frame(&mut stdout).is_ok_and(|frame| sender.send(frame).is_ok()) {});
        }
        self.process = Some(Process { supervised: Supervised::new(child), frames, crash });
        // The time of a run may be too short for a start.
        if self.frame(Limits::OF_A_RUN, &AtomicBool::new(false)).is_ok_and(|frame| frame == GREETING) {
            return Ok(());
        }
        let program = format::path(&self.program);
        Err(Error::usage(format!(
            "{program} is no build of vopr that has `{}`; build it with this version of vopr",
            self.command
        )))
    }

    /// Hands a request over. [`Worker::receive`] has to follow.
    pub(crate) fn send(&mut self, request: &[u8]) -> Result<(), Error> {
        self.start()?;
        if let Some(stdin) = self.process.as_mut().and_then(|process| process.supervised.child.stdin.as_mut()) {
            // An error means that the process is gone, which `receive` notices.
            let _ = stdin.write_all(&framed(request));
        }
        Ok(())
    }

    /// Waits for the answer. When `stop` is set, the process is killed.
    pub(crate) fn receive(&mut self, stop: &AtomicBool) -> Result<Vec<u8>, Died> {
        self.frame(self.limits, stop)
    }

    fn frame(&mut self, limits: Limits, stop: &AtomicBool) -> Result<Vec<u8>, Died> {
        let mut process = self.process.take().expect("a request comes before its answer");
        process.supervised.time.restart();
        loop {
            match process.frames.recv_timeout(LOOK_EVERY) {
                Ok(frame) if frame.is_empty() => process.supervised.time.restart(),
                Ok(frame) => {
                    self.process = Some(process);
                    return Ok(frame);
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => break,
            }
            if process.supervised.enforce(limits).is_some() || stop.load(Ordering::Relaxed) {
                break;
            }
        }
        let status = process.supervised.end().map_or_else(|error| error.to_string(), |status| status.to_string());
        Err(Died { status, exceeded: process.supervised.exceeded, crash: process.crash })
    }
}

/// Lets the process end by itself, since an instrumented build writes its code coverage only then.
impl Drop for Worker {
    fn drop(&mut self) {
        if let Some(process) = &mut self.process {
            process.supervised.child.stdin = None;
            while process.frames.recv_timeout(PATIENCE).is_ok_and(|frame| frame.is_empty()) {}
        }
    }
}

pub(crate) fn framed(bytes: &[u8]) -> Vec<u8> {
    [&(bytes.len() as u32).to_le_bytes(), bytes].concat()
}

pub(crate) fn read_frame(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let (mut length, mut bytes) = ([0; 4], Vec::new());
    from.read_exact(&mut length)?;
    let length = u64::from(u32::from_le_bytes(length));
    from.take(length.min(FRAME_BYTES_MAX)).read_to_end(&mut bytes)?;
    if bytes.len() as u64 == length { Ok(bytes) } else { Err(io::ErrorKind::UnexpectedEof.into()) }
}

/// The child's side: answers the requests that arrive at the standard input, until it ends.
pub(crate) fn serve(mut answer: impl FnMut(&[u8]) -> Result<Vec<u8>, Error>) -> Result<u8, Error> {
    leave_no_core_file();
    let (sender, frames) = mpsc::channel();
    std::thread::spawn(move || {
        while read_frame(&mut io::stdin()).is_ok_and(|frame| sender.send(frame).is_ok()) {}
        drop(sender);
        // The parent may be gone, and then nobody would end a run that hangs.
        std::thread::sleep(PATIENCE);
        std::process::exit(exit::CLEAN.into());
    });
    Error::output(tell_parent(&framed(GREETING)))?;
    for frame in frames {
        Error::output(tell_parent(&framed(&answer(&frame)?)))?;
    }
    Ok(exit::CLEAN)
}

/// Sends these bytes whenever runs have ended. A case may take several runs, and each has its own time limit.
pub(crate) fn send_heartbeats(heartbeat: Vec<u8>, every: Duration) {
    std::thread::spawn(move || {
        let mut before = 0;
        loop {
            std::thread::sleep(every);
            if std::mem::replace(&mut before, runs_ended()) != before {
                let _ = tell_parent(&heartbeat);
            }
        }
    });
}

pub(crate) fn tell_parent(bytes: &[u8]) -> io::Result<()> {
    // A pipe takes a long message in pieces, and no heartbeat may come between them.
    static WRITING: Mutex<()> = Mutex::new(());
    let _writing = WRITING.lock();
    terminal::write(bytes)
}
