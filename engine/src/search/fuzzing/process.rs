//! A worker from the view of its parent: a child process, its messages, its limits, and what it leaves when it dies.

use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::mpsc::Sender;
use std::time::Duration;

use crate::base::error::Error;
use crate::base::files::append_to;
use crate::process::crash::CrashFile;
use crate::process::subprocess::{Excess, Limits, Supervised, this_program};
use crate::process::worker::framed;
use crate::search::fuzzing::Report;
use crate::search::fuzzing::last_input::{Left, has_stalled};
use crate::search::fuzzing::worker::STATUS_EVERY;

/// An event from a worker.
pub(super) enum Event {
    /// The worker sent a message.
    Said(Box<Report>),
    /// A run of the worker has ended.
    Heartbeat,
    /// The worker's output ended, so it has exited or is about to exit.
    Ended,
}

/// The parameters of a worker process.
pub(super) struct Start<'a> {
    /// Its order and its search, encoded.
    pub order: Vec<u8>,
    /// The log file for libFuzzer's output.
    pub log: &'a Path,
    /// The file in which the worker notes its input.
    pub last_input: PathBuf,
}

/// A running worker.
pub(super) struct Process {
    /// Its time is that since it last said something. It does so between runs only.
    worker: Supervised,
    last_input: PathBuf,
    crash: CrashFile,
}

impl Process {
    /// Starts a worker. Its messages go to `events`, with its number.
    pub(super) fn start(start: Start<'_>, number: usize, events: Sender<(usize, Event)>) -> Result<Self, Error> {
        let log = append_to(start.log);
        let log = log.map_err(|error| Error::io("write", start.log, &error, "choose another --output-dir"))?;
        let cannot = |error: std::io::Error| Error::Io(format!("cannot start a worker process: {error}; try again"));
        let mut command = this_program().map_err(cannot)?;
        let crash = CrashFile::of(&mut command);
        let mut child = command
            .arg("worker-fuzz")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(log)
            .spawn()
            .map_err(cannot)?;
        if let Some(stdout) = child.stdout.take() {
            std::thread::spawn(move || {
                for line in BufReader::new(stdout).lines().map_while(Result::ok) {
                    // A line truncated by a crash is not a message.
                    if let Ok(message) = serde_json::from_str(&line) {
                        let _ = events.send((number, Event::Said(Box::new(message))));
                    } else if line.is_empty() {
                        let _ = events.send((number, Event::Heartbeat));
                    }
                }
                let _ = events.send((number, Event::Ended));
            });
        }
        // An error means that the process is gone, which the end of its output tells.
        child.stdin.iter_mut().for_each(|stdin| _ = stdin.write_all(&framed(&start.order)));
        Ok(Process { worker: Supervised::new(child), last_input: start.last_input, crash })
    }

    /// Notes that the worker has said something.
    pub(super) fn hear(&mut self) {
        self.worker.time.restart();
    }

    /// Kills the worker if a run takes too long, or the process too much memory.
    pub(super) fn enforce_limits(&mut self, limits: Limits) {
        self.worker.enforce(Limits { time: limits.time.map(|time| time + STATUS_EVERY), ..limits });
    }

    /// Whether the worker was killed because a run took too long.
    pub(super) fn has_timed_out(&self) -> bool {
        matches!(self.worker.exceeded, Some(Excess::Time(_)))
    }

    /// Asks the worker to exit after the current input.
    pub(super) fn ask_to_leave(&mut self) {
        self.worker.child.stdin = None;
    }

    /// Kills a worker that does not exit.
    pub(super) fn kill(&mut self) {
        let _ = self.worker.child.kill();
    }

    /// Waits for a worker whose output has ended.
    pub(super) fn wait(&mut self) {
        let _ = self.worker.child.wait();
    }

    /// How it ended, in words that follow "a worker died". This reads the symbols of the program, which is slow.
    pub(super) fn death(&mut self) -> String {
        let status = self.worker.child.wait();
        match (self.worker.exceeded, status) {
            (Some(Excess::Time(time)), _) => format!("in a run without an end after {} s", time.as_secs()),
            (Some(excess @ Excess::Memory(_)), _) => format!("with {excess}"),
            (None, Ok(status)) => format!("with {}", self.crash.words(status)),
            (None, Err(_)) => "in an unknown way".to_string(),
        }
    }

    /// What the worker was doing when it died.
    pub(super) fn left(&self) -> Left {
        Left::read(&self.last_input)
    }

    /// Whether its last run was a stall that still had to be confirmed.
    pub(crate) fn has_stalled(&self) -> bool {
        has_stalled(&self.last_input)
    }
}

/// How long a worker that was asked to leave may take before it is killed.
pub(super) const PATIENCE: Duration = Duration::from_secs(5);
