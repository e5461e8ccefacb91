//! Runs a command about a failure file in a process of its own, with limits: the case is untrusted, and the system under
//! test may die or hang at it.

use std::path::Path;
use std::sync::atomic::AtomicBool;

use engine::base::clock::Clock;
use engine::base::error::Error;
use engine::base::{exit, format, terminal};
use engine::execute::replay::Replayer;
use engine::migrate::revision::REVISION;
use engine::process::crash::CrashFile;
use engine::process::subprocess::{self, Excess, Limits};
use engine::stored::kmb::Failure;
use engine::stored::known::Known;
use engine::systems::Engine;

use crate::arguments::limits::LimitArguments;
use crate::arguments::{Common, stop_at_interrupt};
use crate::commands::failure::read_kmb;

/// How the other process ended.
pub(crate) enum Ending {
    /// With an exit code of vopr, after it has printed this.
    Exited(u8, Vec<u8>),
    /// It was killed, since it took too much.
    Exceeded(Excess),
    /// It died, in these words. Those of a crash have its cause.
    Died(String),
}

/// Runs `command` with the failure file in another process that makes a single run. Returns the exit code.
pub(crate) fn run(
    common: &Common,
    limits: &LimitArguments,
    file: &Path,
    command: impl FnOnce(&Failure) -> Result<u8, Error>,
) -> Result<u8, Error> {
    run_if(common, limits, file, |_| true, |kmb, _| command(&restored(kmb)?))
}

/// The same for a command that need not run every case. If it does not, it gets the clock that the file records.
pub(crate) fn run_if(
    common: &Common,
    limits: &LimitArguments,
    file: &Path,
    runs: impl FnOnce(&Failure) -> bool,
    command: impl FnOnce(&Failure, Clock) -> Result<u8, Error>,
) -> Result<u8, Error> {
    if common.here.is_some() {
        let kmb = handed_over()?;
        subprocess::end_with_parent();
        return command(&kmb, Clock::default());
    }
    let kmb = read_kmb(file)?;
    if !runs(&kmb) {
        return command(&kmb, kmb.clock());
    }
    Engine::for_case(&kmb.case)?;
    exit_code(file, &start(&kmb, Handed::default(), limits.of_a_run(), &AtomicBool::new(false))?)
}

/// The same for a command that makes many runs, in processes of its own that it watches. It is told when the
/// user wants it to end.
pub(crate) fn run_many(
    common: &Common,
    limits: &LimitArguments,
    file: &Path,
    command: impl FnOnce(&Failure, &AtomicBool) -> Result<u8, Error>,
) -> Result<u8, Error> {
    let stop = stop_at_interrupt()?;
    if common.here.is_some() {
        let kmb = handed_over()?;
        subprocess::stop_with_parent(stop.clone());
        return command(&kmb, &stop);
    }
    let kmb = read_kmb(file)?;
    Engine::for_case(&kmb.case)?;
    let limits = Limits { time: None, megabytes: limits.memory_limit };
    exit_code(file, &start(&kmb, Handed::default(), limits, &stop)?)
}

/// The file with the case that shows its violation today, which may differ if an earlier revision wrote it.
pub(crate) fn restored(kmb: &Failure) -> Result<Failure, Error> {
    let mut restored = kmb.clone();
    if kmb.expected.is_some() && kmb.revision != Some(REVISION) {
        let replay = Replayer::new(kmb, &Known::default()).replay(&mut Engine::for_case(&kmb.case)?);
        replay.adjustments().iter().for_each(|line| terminal::tell(line));
        restored.case = replay.case;
    }
    Ok(restored)
}

/// Runs this very command line in another process.
pub(crate) fn start(kmb: &Failure, handed: Handed<'_>, limits: Limits, stop: &AtomicBool) -> Result<Ending, Error> {
    let cannot = |error: std::io::Error| Error::Io(format!("cannot start a process: {error}; try again"));
    let bytes = kmb.encode_as_it_is().map_err(|error| Error::usage(error.to_string()))?;
    let mut command = subprocess::command(handed.record).map_err(cannot)?;
    command.env(IS_REGRESSION, handed.is_regression.to_string());
    match terminal::columns() {
        Some(columns) => command.env(terminal::COLUMNS, columns.to_string()),
        None => command.env_remove(terminal::COLUMNS),
    };
    command.args(std::env::args_os().skip(1));
    let mut run = || {
        let crash = CrashFile::of(&mut command);
        subprocess::wait(subprocess::start(&mut command, &bytes)?, limits, stop).map(|ending| (ending, crash))
    };
    let result = match run() {
        // A stalled host looks like a hang.
        Ok((subprocess::Ending::Exceeded(Excess::Time(_)), _)) => run(),
        result => result,
    };
    let (ending, crash) = result.map_err(cannot)?;
    Ok(match ending {
        subprocess::Ending::Exited(code, output) => Ending::Exited(code, output),
        subprocess::Ending::Exceeded(excess) => Ending::Exceeded(excess),
        subprocess::Ending::Died(status) => Ending::Died(crash.words(status)),
    })
}

/// What the other process has to know besides the content of the file.
#[derive(Clone, Copy, Default)]
pub(crate) struct Handed<'a> {
    /// The file that it may write.
    pub record: Option<&'a Path>,
    pub is_regression: bool,
}

const IS_REGRESSION: &str = "VOPR_IS_REGRESSION";

/// Whether the file that this process was started for is among the regressions.
pub(crate) fn is_regression() -> bool {
    std::env::var_os(IS_REGRESSION).is_some_and(|it| it == "true")
}

/// The failure file that this process was started for.
pub(crate) fn handed_over() -> Result<Failure, Error> {
    let bytes = subprocess::handed_over();
    let bytes =
        bytes.map_err(|error| Error::Io(format!("no failure file at the standard input: {error}; try again")))?;
    Failure::decode(&bytes).map_err(|error| Error::usage(error.to_string()))
}

fn exit_code(file: &Path, ending: &Ending) -> Result<u8, Error> {
    match ending {
        Ending::Exited(code, output) => print_output(*code, output),
        Ending::Exceeded(excess) => Err(exceeded(file, *excess)),
        Ending::Died(how) => Err(died(file, how)),
    }
}

/// The error for a file whose own run died in these words, under these limits.
pub(crate) fn did_not_end(file: &Path, how: &str, limits: Limits) -> Error {
    let excesses = [Excess::Time(limits.time_of_a_run()), Excess::Memory(limits.megabytes)];
    excesses.into_iter().find(|it| it.to_string() == how).map_or_else(|| died(file, how), |it| exceeded(file, it))
}

fn died(file: &Path, how: &str) -> Error {
    let (name, replay) = (format::path(file), format::replay(file));
    Error::usage(format!("{name}: the system, or vopr, died at it ({how}); see `{replay}`"))
}

/// Prints what the other process has printed, and returns the exit code of the command.
pub(crate) fn print_output(code: u8, output: &[u8]) -> Result<u8, Error> {
    match code {
        exit::CLEAN | exit::VIOLATION => {
            terminal::exit_code(code == exit::VIOLATION, [terminal::print(&String::from_utf8_lossy(output))])
        }
        exit::CHANGED | exit::CUT_OFF | exit::UNDECIDED => {
            terminal::print(&String::from_utf8_lossy(output)).map(|()| code)
        }
        // It has printed an error.
        _ => Ok(code),
    }
}

fn exceeded(file: &Path, excess: Excess) -> Error {
    let option = match excess {
        Excess::Time(_) => "--time-limit",
        Excess::Memory(_) => "--memory-limit",
    };
    Error::usage(format!("{}: its run was ended: {excess}; {option} allows more", format::path(file)))
}
