//! A command in a process of its own, for the run of a case at which the system under test may abort, hang or take all
//! memory: this process survives it and says what happened. Whoever starts a process for a case from a file (a command about
//! a failure file, the dashboard, the terminal interface, the minimizer beside a finding) watches it by the same measure.
//!
//! The process gets the failure file through its standard input, so a file that can be read only once is read only once.
//! Afterwards the pipe stays open: its end tells the process that nobody waits for it any more.
//!
//! What it prints is collected, and counts only if the process comes to its end: one that takes too much while it exits has
//! printed a result already, and the command must not report two.

use std::ffi::OsStr;
use std::fmt;
use std::io::{self, Read, Write};
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::base::error::Error;
use crate::base::run_time::RunTime;
use crate::base::{descendants, exit, system_file, terminal};
use crate::stored::kmb::FILE_BYTES_MAX;
use crate::systems::runs_ended;

/// The hidden option of the process that runs a case itself: `--here`, or `--here=FILE` to write the outcome into that file.
pub const HERE: &str = "--here";
/// The exit codes of a process that runs a case itself are this much higher. So an exit that the system under test asks for is
/// not taken for a result.
const EXIT_CODES: u8 = 200;
/// How often the process is looked at, and how soon for the first time. Its end is noticed at once.
const LOOK_EVERY: Duration = Duration::from_millis(50);
const FIRST_LOOK: Duration = Duration::from_millis(1);
/// How long a process that was asked to end may take.
const PATIENCE: Duration = Duration::from_secs(5);

/// The [time](RunTime) that a run may take.
pub const TIME_OF_A_RUN: Duration = Duration::from_secs(10);

/// What a process may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limits {
    /// The time; none for a process that makes many runs, which [watches](watch_runs) them itself.
    pub time: Option<Duration>,
    /// The memory.
    pub megabytes: u64,
}

impl Limits {
    /// A run takes milliseconds, and an engine some ten megabytes. A process that takes so much never stops.
    pub const OF_A_RUN: Limits = Limits { time: Some(TIME_OF_A_RUN), megabytes: 1024 };

    /// A run of real processes takes seconds, and each of them up to a gigabyte.
    const OF_PROCESSES: Limits = Limits { time: Some(Duration::from_mins(2)), megabytes: 8192 };

    /// The limits of a run if the user sets none.
    pub fn usual() -> Limits {
        if system_file::named().is_some() { Limits::OF_PROCESSES } else { Limits::OF_A_RUN }
    }

    /// The time that a run may take under these limits.
    pub fn time_of_a_run(self) -> Duration {
        self.time.or(Limits::usual().time).unwrap_or(TIME_OF_A_RUN)
    }

    /// The options that give another command these limits, each with a space before it; none for the defaults.
    pub fn options(self) -> String {
        let time = self.time.filter(|_| self.time != Limits::usual().time);
        let megabytes = Some(self.megabytes).filter(|megabytes| *megabytes != Limits::usual().megabytes);
        let time = time.map(|time| format!(" --time-limit {}s", time.as_secs()));
        time.into_iter().chain(megabytes.map(|megabytes| format!(" --memory-limit {megabytes}"))).collect()
    }

    /// What a process that has taken this time takes too much of, if it does.
    pub fn exceeded(self, child: &Child, taken: Duration) -> Option<Excess> {
        self.exceeded_by(child.id(), taken)
    }

    /// Does some work in this process. If it takes too much, the process ends with an error about `subject`.
    pub fn enforce<T>(self, subject: &str, work: impl FnOnce() -> T) -> T {
        let (done, is_done) = mpsc::channel::<()>();
        std::thread::scope(|scope| {
            scope.spawn(move || {
                let mut time = RunTime::start(std::process::id());
                while is_done.recv_timeout(LOOK_EVERY) == Err(mpsc::RecvTimeoutError::Timeout) {
                    let Some(excess) = self.exceeded_by(std::process::id(), time.elapsed()) else { continue };
                    let option = if matches!(excess, Excess::Time(_)) { "--time-limit" } else { "--memory-limit" };
                    terminal::tell_error(&Error::usage(format!(
                        "{subject}: {excess}; if that is right, raise {option}"
                    )));
                    std::process::exit(exit::USAGE.into());
                }
            });
            let _done = done;
            work()
        })
    }

    fn exceeded_by(self, process: u32, taken: Duration) -> Option<Excess> {
        if let Some(time) = self.time.filter(|time| taken > *time) {
            return Some(Excess::Time(time));
        }
        megabytes(process).filter(|megabytes| *megabytes > self.megabytes).map(|_| Excess::Memory(self.megabytes))
    }
}

/// The limit that a process has exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Excess {
    /// It takes longer.
    Time(Duration),
    /// It takes more megabytes.
    Memory(u64),
}

impl fmt::Display for Excess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Excess::Time(time) => write!(f, "no end after {} s", time.as_secs()),
            Excess::Memory(megabytes) => write!(f, "more than {megabytes} megabytes of memory"),
        }
    }
}

/// How the process ended.
pub enum Ending {
    /// With an exit code of its own, after it has printed this.
    Exited(u8, Vec<u8>),
    /// It was killed, since it took too much.
    Exceeded(Excess),
    /// Not by itself, or with an exit code that is the system's doing.
    Died(ExitStatus),
}

/// The command that runs this program, about the same system.
pub fn this_program() -> io::Result<Command> {
    let mut command = Command::new(std::env::current_exe()?);
    // The commands that the child prints name this program as the user has called it.
    #[cfg(unix)]
    if let Some(name) = std::env::args_os().next() {
        std::os::unix::process::CommandExt::arg0(&mut command, name);
    }
    command.envs(system_file::variables());
    Ok(command)
}

/// The command that runs this program with `--here` before its arguments. With `record`, it writes the outcome there.
pub fn command(record: Option<&Path>) -> io::Result<Command> {
    let mut command = this_program()?;
    let mut here = OsStr::new(HERE).to_os_string();
    if let Some(path) = record {
        here.push("=");
        here.push(path);
    }
    command.arg(here);
    Ok(command)
}

/// Starts such a command and hands the failure file over to it. The process ends when the standard input of `Child` closes.
/// Its standard output has to be read.
pub fn start(command: &mut Command, kmb: &[u8]) -> io::Result<Child> {
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
    if let Some(stdin) = &mut child.stdin {
        // An error means that the process is gone, which its exit status tells.
        let _ = stdin.write_all(&(kmb.len() as u32).to_le_bytes()).and_then(|()| stdin.write_all(kmb));
    }
    Ok(child)
}

/// Waits for the end of a process, or ends it at a limit. When `stop` is set, the process is asked to end by itself.
pub fn wait(child: Child, limits: Limits, stop: &AtomicBool) -> io::Result<Ending> {
    // A process builds its output in memory before it prints it.
    Supervised::new(child).finish(limits, limits.megabytes.saturating_mul(1 << 20), stop)
}

/// A child process under limits of time and memory. Dropping it kills the process.
pub(crate) struct Supervised {
    pub child: Child,
    /// The time of its present task.
    pub time: RunTime,
    /// The limit for which it was killed.
    pub exceeded: Option<Excess>,
}

impl Supervised {
    pub(crate) fn new(child: Child) -> Self {
        Supervised { time: RunTime::start(child.id()), child, exceeded: None }
    }

    /// Kills the process if it has exceeded a limit, and returns that limit. Call this several times a second.
    pub(crate) fn enforce(&mut self, limits: Limits) -> Option<Excess> {
        if self.exceeded.is_none() {
            self.exceeded = Some(limits.exceeded(&self.child, self.time.elapsed())?);
            let _ = self.child.kill();
        }
        self.exceeded
    }

    /// [`wait`], which reads at most so many bytes of the output.
    pub(crate) fn finish(mut self, limits: Limits, bytes_max: u64, stop: &AtomicBool) -> io::Result<Ending> {
        let mut output = Output::read(self.child.stdout.take(), bytes_max);
        loop {
            if let Some(status) = self.child.try_wait()? {
                return Ok(exit_code(status).map_or(Ending::Died(status), |code| Ending::Exited(code, output.whole())));
            }
            if let Some(excess) = self.enforce(limits) {
                return Ok(Ending::Exceeded(excess));
            }
            if stop.load(Ordering::Relaxed) {
                self.child.stdin = None;
            }
            output.pause();
        }
    }

    /// Kills the process unless it has ended, and returns its status.
    pub(crate) fn end(&mut self) -> io::Result<ExitStatus> {
        let _ = self.child.kill();
        self.child.wait()
    }
}

impl Drop for Supervised {
    fn drop(&mut self) {
        let _ = self.end();
    }
}

/// What a process prints. Another thread reads it, so that the process does not block.
pub struct Output {
    end: Receiver<Vec<u8>>,
    whole: Option<Vec<u8>>,
    pause: Duration,
}

impl Output {
    /// Reads a pipe up to this number of bytes.
    pub fn read(pipe: Option<impl Read + Send + 'static>, bytes_max: u64) -> Self {
        let (sender, end) = mpsc::channel();
        std::thread::spawn(move || {
            let mut bytes = Vec::new();
            if let Some(pipe) = pipe {
                let _ = pipe.take(bytes_max).read_to_end(&mut bytes);
            }
            let _ = sender.send(bytes);
        });
        Output { end, whole: None, pause: FIRST_LOOK }
    }

    /// Waits until it is time to look at the process again. A process closes its output when it ends.
    pub fn pause(&mut self) {
        if self.whole.is_some() {
            std::thread::sleep(FIRST_LOOK);
        } else {
            self.whole = self.end.recv_timeout(self.pause).ok();
            self.pause = (2 * self.pause).min(LOOK_EVERY);
        }
    }

    /// Everything, once the process has closed its output.
    pub fn whole(self) -> Vec<u8> {
        self.whole.or_else(|| self.end.recv().ok()).unwrap_or_default()
    }
}

/// The exit code of vopr in a process that runs a case itself, if vopr has come to the end.
pub fn exit_code(status: ExitStatus) -> Option<u8> {
    u8::try_from(status.code()?).ok()?.checked_sub(EXIT_CODES)
}

/// The exit code with which a process that runs a case itself tells this one of vopr.
pub fn exit_code_here(code: u8) -> u8 {
    code.saturating_add(EXIT_CODES)
}

/// The failure file that [`start`] handed over to this process.
pub fn handed_over() -> io::Result<Vec<u8>> {
    let mut stdin = io::stdin().lock();
    let mut length = [0; 4];
    stdin.read_exact(&mut length)?;
    let mut bytes = vec![0; (u32::from_le_bytes(length) as usize).min(FILE_BYTES_MAX)];
    stdin.read_exact(&mut bytes)?;
    Ok(bytes)
}

/// Ends this process when the one that started it is gone: nobody is left to stop a run that hangs.
pub fn end_with_parent() {
    std::thread::spawn(|| {
        wait_for_parent();
        std::process::exit(exit::INTERNAL.into());
    });
}

/// Sets `stop` when the process that started this one is gone or closes the pipe, and ends this process if it does not end
/// soon.
pub fn stop_with_parent(stop: Arc<AtomicBool>) {
    std::thread::spawn(move || {
        wait_for_parent();
        stop.store(true, Ordering::Relaxed);
        // Ending a slow run would lose the results of all runs before it.
        std::thread::sleep(PATIENCE + Limits::usual().time_of_a_run().saturating_sub(TIME_OF_A_RUN));
        std::process::exit(exit::INTERNAL.into());
    });
}

fn wait_for_parent() {
    let mut byte = [0];
    while matches!(io::stdin().read(&mut byte), Ok(1)) {}
}

/// Calls `end` once no run of this process has ended for so long: one of them hangs, and a thread cannot be ended.
pub fn watch_runs(time: Duration, end: impl FnOnce(Excess) + Send + 'static) {
    std::thread::spawn(move || {
        let mut last = (runs_ended(), RunTime::start(std::process::id()));
        while last.1.elapsed() <= time {
            std::thread::sleep(LOOK_EVERY);
            let ended = runs_ended();
            if ended != last.0 {
                last.0 = ended;
                last.1.restart();
            }
        }
        end(Excess::Time(time));
    });
}

/// The memory of a process with its nodes; unknown on other systems than Linux.
fn megabytes(process: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let of_nodes = descendants::usage(process).unwrap_or_default().megabytes;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    Some(line.trim().trim_end_matches(" kB").parse::<u64>().ok()? / 1024 + of_nodes)
}
