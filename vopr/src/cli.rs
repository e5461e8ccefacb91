//! The command line: dispatches to the commands, and prints the error that one of them ended with.

use std::ffi::OsString;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::process::ExitCode;
#[cfg(unix)]
use std::sync::Arc;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};

use crate::arguments::{Common, Format};
use crate::commands::{check, failure, init, known, new, overview, search};
use crate::line::Line;
use crate::suites::{Suites, build, kimberlite, share};
use crate::{defaults, divide, help, man_pages, spellings, system_option};
use engine::base::error::Error;
use engine::base::{exit, files, project, system_file, terminal, text};
use engine::process::subprocess::exit_code_here;
use engine::systems::{self, SystemEntry};
use sim::System;

/// Finds bugs in distributed systems by deterministic simulation.
#[derive(Parser)]
#[command(name = "vopr", version = &*version().leak(), max_term_width = 110, after_help = AFTER_HELP)]
struct Arguments {
    #[command(flatten)]
    common: Common,
    #[command(subcommand)]
    command: Command,
}

const AFTER_HELP: &str = "\
`help COMMAND` describes a command and its options.
Exit codes: 0 all passed, 1 a violation was found or nothing was checked, 2 wrong usage, 3 an I/O error.
`repro`, `regress` and `check` exit with 4, 5 or 6 if they cannot decide; see docs/reference/verdicts.md.
Environment variables: VOPR_SYSTEM, VOPR_KNOWN, VOPR_DATA_DIR, VOPR_SEED, VOPR_ITERATIONS, VOPR_NO_COLOR, NO_COLOR.
The nearest vopr.toml can set the systems, the known bugs and the data directory.";

#[derive(Subcommand)]
enum Command {
    /// Run the scenarios with random faults
    Run(search::run::Arguments),
    /// Search for bugs, guided by coverage of protocol states
    Fuzz(search::fuzz::Arguments),
    /// Compare this build with an earlier build, and report regressions and fixes
    Regress(search::regress::Arguments),
    /// Replay failure files, and check whether they still fail
    Repro(failure::repro::Arguments),
    /// Print the content of a failure file
    Show(failure::show::Arguments),
    /// Draw a failure: a lane for each client and each replica
    Timeline(failure::timeline::Arguments),
    /// Shrink a failure to the smallest test case with the same signature
    Minimize(failure::minimize::Arguments),
    /// Find the event after which the failure is certain
    Bisect(failure::bisect::Arguments),
    /// Replay a failure with other versions of a library
    Hunt(failure::hunt::Arguments),
    /// Explain a failure in numbered sentences
    Explain(failure::explain::Arguments),
    /// Write a folder about a failure for the maintainers of the system: steps, picture, logs, and how to replay it
    Report(failure::report::Arguments),
    /// Write the run of a failure in the format of another tool
    Export(failure::export::Arguments),
    /// Check a history that Jepsen or another tool recorded, and draw what is wrong with it
    Check(check::Arguments),
    /// Import, export, minimize and pack the inputs that campaigns have kept
    #[command(subcommand)]
    Corpus(search::corpus::Command),
    /// Record bugs as known, so that they do not fail later commands
    #[command(subcommand)]
    Known(known::Command),
    /// Measure which scenario catches which planted bug
    Matrix(search::matrix::Arguments),
    /// Measure how much CPU time the search needs to find bugs
    Bench(search::bench::Arguments),
    /// Print the coverage and the findings of campaigns
    Stats(overview::stats::Arguments),
    /// Show campaigns, failures and coverage in the browser
    #[cfg(feature = "dashboard")]
    Dashboard(overview::dashboard::Arguments),
    /// Run campaigns, browse failures and step through them, in the terminal
    #[cfg(feature = "tui")]
    Tui(overview::tui::Arguments),
    /// List the scenarios
    Scenarios(overview::scenarios::Arguments),
    /// List the planted bugs
    Bugs(overview::bugs::Arguments),
    /// Create a project that tests your own system
    New(new::Arguments),
    /// Add vopr, fuzz targets and a CI workflow to an existing workspace
    Init(init::Arguments),
    /// Print a script that completes commands and options in a shell
    Completions {
        /// The shell
        shell: clap_complete::Shell,
    },
    /// Write a manual page for each command
    Man {
        /// The folder to write them to, such as ~/.local/share/man/man1
        folder: PathBuf,
    },
    /// Print the digests of runs, to compare two processes
    #[command(hide = true)]
    Digests(search::digests::Arguments),
    /// One process of `vopr dashboard`
    #[cfg(feature = "dashboard")]
    #[command(hide = true)]
    WorkerDashboard,
    /// Record a run for `vopr tui`
    #[cfg(feature = "tui")]
    #[command(hide = true)]
    WorkerTui,
    /// Builds a cluster for the `vopr regress` of a later build
    #[command(hide = true)]
    WorkerServer,
    /// One search of `vopr bench bugs`
    #[command(hide = true)]
    WorkerBench(search::bench_trial::Arguments),
}

impl Command {
    /// Whether it draws on the terminal itself. No system runs in its process.
    #[cfg_attr(not(feature = "tui"), allow(clippy::unused_self, reason = "only `tui` draws"))]
    fn draws(&self) -> bool {
        #[cfg(feature = "tui")]
        return matches!(self, Command::Tui(_));
        #[cfg(not(feature = "tui"))]
        return false;
    }
}

/// Runs the program with a system of one's own beside those that are built in. It is the one where none is named.
pub fn main_with<S: System>() -> ExitCode {
    systems::add(const { &[SystemEntry::of::<S>()] });
    main()
}

/// Runs the program that a `vopr.toml` means by `command`, where its system is built in and patched to be the project's code.
pub fn main_of_project() -> ExitCode {
    start(true)
}

/// Runs the program.
pub fn main() -> ExitCode {
    start(systems::default_system().name != systems::REFERENCE.name)
}

/// `is_own`: this program contains the code of a project.
fn start(is_own: bool) -> ExitCode {
    crate::built_in::register();
    // By default the signal ends the process when a file reaches its size limit. With a handler the write fails instead, as
    // on a full disk.
    #[cfg(unix)]
    let _ = signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default());
    engine::process::crash::record();
    ExitCode::from(serve().unwrap_or_else(|| run_line(is_own)).unwrap_or_else(|error| report(&error)))
}

fn report(error: &Error) -> u8 {
    // vopr has written this set-up, and the published code passes it. So the checkout's code has broken it.
    if let Some(what) = engine::systems::described::misbehaviour(error).filter(|_| kimberlite::is_server_named()) {
        terminal::tell(&text::printable(&format!(
            "FAILED: the server of this checkout does not work without faults: {what}"
        )));
        return exit::VIOLATION;
    }
    terminal::tell_error(error);
    error.exit_code()
}

/// Works for the parent, if this is a worker without options. Setting clap up would take as long as dozens of runs.
fn serve() -> Option<Result<u8, Error>> {
    let serve: fn() -> Result<u8, Error> = match std::env::args_os().nth(1)?.to_str()? {
        engine::search::batches::COMMAND => engine::search::batches::child::serve,
        engine::process::replay_worker::COMMAND => engine::process::replay_worker::serve,
        "worker-fuzz" => || engine::search::fuzzing::worker::serve(crate::libfuzzer::drive),
        _ => return None,
    };
    terminal::claim_output();
    Some(serve())
}

/// Reads the command line, and runs its command.
fn run_line(is_own: bool) -> Result<u8, Error> {
    let (command, line) = spellings::accept(help::arrange(commands()), std::env::args_os().collect());
    let command = match prepare(command, &line, is_own)? {
        ControlFlow::Continue(command) => command,
        ControlFlow::Break(code) => return Ok(code),
    };
    let arguments = match parse(command, line) {
        Ok(arguments) => arguments,
        Err(error) if let Some(error) = left_out(&error) => return Err(error),
        Err(error) => {
            // Help and version arrive here as well. clap selects the stream for each.
            let _ = error.print();
            return Ok(if error.use_stderr() { exit::USAGE } else { exit::CLEAN });
        }
    };
    arguments.common.color.apply();
    text::name_program();
    if !arguments.command.draws() {
        terminal::claim_output();
    }
    let here = arguments.common.here.is_some();
    if here {
        terminal::hand_on();
    }
    let code = run(arguments).unwrap_or_else(|error| report(&error));
    Ok(if here { exit_code_here(code) } else { code })
}

fn commands() -> clap::Command {
    let all = system_option::add(Arguments::command());
    let hidden = all.get_arguments().find(|it| it.get_id() == "trace_calls").map(|it| it.clone().hide(true));
    // These run no server.
    all.mut_subcommands(|it| match it.get_name() {
        "new" | "init" | "completions" | "man" => it.args(hidden.clone()),
        _ => it,
    })
}

/// Applies the project to the command. Ends with an exit code if the processes of its suites have carried it out.
fn prepare(command: clap::Command, words: &[OsString], is_own: bool) -> Result<ControlFlow<u8, clap::Command>, Error> {
    let Some(line) = Line::of(&defaults::each_argument(command.clone(), &system_option::unparsed), words) else {
        return Ok(ControlFlow::Continue(command));
    };
    share::receive(&line.name);
    let option = line.get::<OsString>("system").filter(|_| line.has("system") && share::own().is_none());
    let option = match option.or_else(|| Some(project::system_variable()?.into())) {
        None if system_file::named().is_none() => crate::rust_test::cluster_file(&line)?.map(Into::into),
        option => option,
    };
    let chosen = option.map(system_option::take);
    // These have to work beside a `vopr.toml` with a mistake. Workers are told everything by their parents.
    if line.is(&["new", "init", "completions", "man"]) || line.name.starts_with("worker-") {
        return Ok(ControlFlow::Continue(command));
    }
    let suites = Suites::here()?;
    match divide::run(&line, &suites, chosen.as_deref(), is_own || suites.project.command.is_none())? {
        Some(code) => Ok(ControlFlow::Break(code)),
        None => defaults::apply(command, &line, &suites, chosen.as_deref(), is_own).map(ControlFlow::Continue),
    }
}

/// The error for a command that needs a feature which this build lacks.
fn left_out(error: &clap::Error) -> Option<Error> {
    let name = error.get(clap::error::ContextKind::InvalidSubcommand)?.to_string();
    let is_left_out =
        name == "dashboard" && cfg!(not(feature = "dashboard")) || name == "tui" && cfg!(not(feature = "tui"));
    is_left_out
        .then(|| Error::usage(format!("this build lacks `{name}`; `cargo run --features {name} -- {name}` has it")))
}

/// The version, with the commit if the build knew it.
fn version() -> String {
    let commit = option_env!("VOPR_COMMIT").map(|commit| format!(" ({commit:.8})"));
    format!("{}{}", engine::base::version::VERSION, commit.unwrap_or_default())
}

/// Reads the command line. A program with a system of its own says so in its version.
fn parse(mut command: clap::Command, line: Vec<OsString>) -> Result<Arguments, clap::Error> {
    let system = systems::default_system();
    if system.name != systems::REFERENCE.name {
        let version = format!("{}, with the system {} {}", version(), system.name, system.version);
        command = command.version(&*version.leak());
    }
    // The examples call this program by its name.
    command = command.mut_subcommands(|subcommand| {
        let examples = subcommand.get_after_help().map(ToString::to_string);
        let named = examples.map(|text| text.replace("  vopr ", &format!("  {} ", text::program())));
        if let Some(named) = named { subcommand.after_help(named) } else { subcommand }
    });
    let mut matches = command.try_get_matches_from_mut(line)?;
    for note in spellings::idle(&matches) {
        terminal::tell(&format!("note: {note}"));
    }
    let mut arguments = Arguments::from_arg_matches_mut(&mut matches).map_err(|error| error.format(&mut command))?;
    if arguments.common.json {
        arguments.common.format = Format::Json;
    }
    Ok(arguments)
}

fn run(arguments: Arguments) -> Result<u8, Error> {
    arguments.common.trace_calls.as_deref().map(system_option::trace_calls).transpose()?;
    #[cfg(vopr_edges)]
    systems::edges::check()?;
    let common = &arguments.common;
    match arguments.command {
        Command::Run(arguments) => search::run::run(common, arguments),
        Command::Fuzz(arguments) => search::fuzz::run(common, arguments),
        Command::Regress(arguments) => search::regress::run(common, &arguments),
        Command::Repro(arguments) => failure::repro::run(common, &arguments),
        Command::Show(arguments) => failure::show::run(common, &arguments),
        Command::Timeline(arguments) => failure::timeline::run(common, &arguments),
        Command::Minimize(arguments) => failure::minimize::run(common, &arguments),
        Command::Bisect(arguments) => failure::bisect::run(common, &arguments),
        Command::Hunt(arguments) => failure::hunt::run(common, &arguments),
        Command::Explain(arguments) => failure::explain::run(common, &arguments),
        Command::Report(arguments) => failure::report::run(common, &arguments),
        Command::Export(arguments) => failure::export::run(common, &arguments),
        Command::Check(arguments) => check::run(common, &arguments),
        Command::Corpus(command) => search::corpus::run(common, &command),
        Command::Known(command) => known::run(common, &command),
        Command::Matrix(arguments) => search::matrix::run(common, &arguments),
        Command::Bench(arguments) => search::bench::run(common, arguments),
        Command::Stats(arguments) => overview::stats::run(common, &arguments),
        #[cfg(feature = "dashboard")]
        Command::Dashboard(arguments) => overview::dashboard::run(common, &arguments),
        #[cfg(feature = "dashboard")]
        Command::WorkerDashboard => overview::dashboard::replay(),
        #[cfg(feature = "tui")]
        Command::Tui(arguments) => overview::tui::run(arguments),
        Command::Scenarios(arguments) => overview::scenarios::run(common, &arguments),
        Command::Bugs(arguments) => overview::bugs::run(common, &arguments),
        Command::New(arguments) => new::run(common, &arguments),
        Command::Init(arguments) => init::run(common, &arguments),
        Command::Completions { shell } => {
            let mut script = Vec::new();
            clap_complete::generate(shell, &mut commands(), text::program(), &mut script);
            terminal::print(&String::from_utf8_lossy(&script)).map(|()| exit::CLEAN)
        }
        Command::Man { folder } => {
            files::prepare(&folder, "name another folder")?;
            man_pages::write(commands().name(text::program()), &folder)
                .map_err(|error| Error::io("write to", &folder, &error, "name another folder"))?;
            Ok(exit::CLEAN)
        }
        Command::Digests(arguments) => search::digests::run(&arguments),
        #[cfg(feature = "tui")]
        Command::WorkerTui => overview::tui::steps(),
        Command::WorkerServer => build::for_later_program(),
        Command::WorkerBench(arguments) => search::bench_trial::run(arguments),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_arguments_are_valid() {
        spellings::accept(help::arrange(commands()), Vec::new()).0.debug_assert();
    }
}
