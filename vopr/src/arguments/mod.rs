//! Arguments that several commands share: the format, the system with its bugs, the output directory, and the handling
//! of Ctrl-C.

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::{files, terminal};
use engine::cases::limits::IGNORED_MAX;
use engine::process::subprocess::Limits;
use engine::search::targets;
use engine::stored::ignored;
use engine::systems::{SystemEntry, default_system};
use scenarios::Scenario;
use serde_json::Value;

use crate::suites::share;
use crate::{defaults, spellings};

pub(crate) mod known;
pub(crate) mod limits;
pub(crate) mod partition;
pub(crate) mod picture;
pub(crate) mod release;
pub(crate) mod signals;

pub(crate) use signals::stop_at_interrupt;

/// The heading of these options in the help of a command.
const EVERYWHERE: &str = "Options of every command";

/// What every command understands.
#[derive(Args)]
pub(crate) struct Common {
    /// The format of the results
    #[arg(long, global = true, value_enum, default_value = "human", help_heading = EVERYWHERE)]
    pub format: Format,
    /// The same as --format json
    #[arg(long, global = true, hide = true, conflicts_with = "format")]
    pub json: bool,
    /// When to use colours
    #[arg(long, global = true, value_enum, default_value = "auto", value_name = "WHEN", help_heading = EVERYWHERE)]
    pub color: Color,
    /// Print more details
    #[arg(short, long, global = true, help_heading = EVERYWHERE)]
    pub verbose: bool,
    /// For servers: write each system call to this file, as strace does
    #[arg(long, global = true, hide_short_help = true, value_name = "FILE", help_heading = EVERYWHERE)]
    pub trace_calls: Option<PathBuf>,
    /// Run the case that the parent process hands over in this process, and write the outcome into a file
    #[arg(long, global = true, hide = true, num_args = 0..=1, require_equals = true, value_name = "FILE")]
    #[allow(clippy::option_option, reason = "`--here` is not `--here=FILE`")]
    pub here: Option<Option<PathBuf>>,
}

/// The format of results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Text for people.
    Human,
    /// One JSON document, with a version number.
    Json,
    /// One line for each result.
    Compact,
}

/// A result that can be printed in every format.
pub(crate) trait Printed {
    /// For people.
    fn human(&self) -> String;
    /// For programs.
    fn json(&self) -> Value;
    /// One line for each thing.
    fn compact(&self) -> String;

    /// Prints it to the standard output.
    fn print(&self, format: Format) -> Result<(), Error> {
        match format {
            Format::Human => terminal::print(&self.human()),
            Format::Json => terminal::print_json(&self.json()),
            Format::Compact => terminal::print(&self.compact()),
        }
    }
}

/// When to use colours.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Color {
    /// On a terminal.
    Auto,
    /// Even in a pipe.
    Always,
    /// Not at all.
    Never,
}

impl Color {
    /// Applies the choice to all output from now on.
    pub fn apply(self) {
        // An empty variable counts as not set: https://no-color.org.
        let refused = std::env::var_os("VOPR_NO_COLOR").is_some_and(|value| !value.is_empty());
        match self {
            Color::Auto if refused => anstream::ColorChoice::Never,
            Color::Auto => anstream::ColorChoice::Auto,
            Color::Always => anstream::ColorChoice::Always,
            Color::Never => anstream::ColorChoice::Never,
        }
        .write_global();
    }
}

/// Which scenarios a command is about.
#[derive(Args)]
pub(crate) struct ScenarioArguments {
    /// The scenarios to run, separated by commas [default: all]
    #[arg(long = "scenario", value_name = "NAMES", value_delimiter = ',', conflicts_with = "phase")]
    scenarios: Vec<String>,
    /// Run the scenarios of this numbered group; `vopr scenarios` lists the groups
    #[arg(long, value_name = "N")]
    phase: Option<u8>,
    /// Run a scenario from a TOML file (repeatable); see docs/reference/scenarios.md
    #[arg(long = "scenario-file", value_name = "FILE")]
    files: Vec<PathBuf>,
}

impl ScenarioArguments {
    /// The selected scenarios as this system runs them, those from files last. An unknown name is an error.
    pub fn resolve(&self, system: &SystemEntry) -> Result<Vec<Scenario>, Error> {
        let (names, phase, files) = match share::own() {
            Some(share) => (&share.names, None, &share.scenario_files),
            None => (&self.scenarios, self.phase, &self.files),
        };
        let mut names: Vec<_> = names.iter().map(|name| spellings::scenario(name)).collect();
        if names.is_empty() && phase.is_none() && files.is_empty() {
            names.push("all".into());
        }
        let mut selection = targets::scenarios_of(system, &names, phase)?;
        for path in files {
            selection.push(targets::scenario_file(path)?);
        }
        selection.iter().try_for_each(|scenario| engine::systems::described::check_first_leader(system, scenario))?;
        Ok(selection.into_iter().map(|scenario| system.scenario(scenario)).collect())
    }
}

/// Which system is tested, and what is wrong with it.
#[derive(Args, Clone)]
pub(crate) struct SystemArguments {
    /// The system to test: its name, or a .toml file that describes a cluster of servers. VOPR_SYSTEM and vopr.toml set the default
    #[arg(long, value_name = "NAME", default_value = default_system().name)]
    pub system: String,
    /// Switch on a planted bug, to check that vopr catches it (repeatable); `vopr bugs` lists them
    #[arg(long = "bug", value_name = "NAME")]
    pub bugs: Vec<String>,
}

impl SystemArguments {
    /// Whether the option, `VOPR_SYSTEM`, `vopr.toml` or a program of one's own has named the system.
    pub fn was_named(&self) -> bool {
        defaults::is_system_named() || self.system != default_system().name
    }

    /// What the option names, if that is neither the default nor this system.
    pub fn other_than(&self, system: &str) -> Option<String> {
        let named = SystemEntry::find(&self.system).map_or(self.system.as_str(), |it| it.name);
        (named != system && named != default_system().name).then(|| engine::base::format::printable(named))
    }

    /// Looks up the system and the bugs. An unknown name is an error.
    pub fn look_up(&self) -> Result<(&'static SystemEntry, Vec<String>), Error> {
        let system = SystemEntry::find(&self.system)?;
        Ok((system, system.normalized_bugs(&self.bugs)?))
    }

    /// The same, and a system that a file describes is tried out.
    pub fn resolve(&self) -> Result<(&'static SystemEntry, Vec<String>), Error> {
        self.resolve_within(Limits::usual())
    }

    /// The same with these limits for the trial.
    pub fn resolve_within(&self, limits: Limits) -> Result<(&'static SystemEntry, Vec<String>), Error> {
        let (system, bugs) = self.look_up()?;
        if system.is_described() {
            limits.enforce("the first run, without faults", || system.try_out())?;
        }
        Ok((system, bugs))
    }
}

/// The known violations that do not end a run.
#[derive(Args)]
pub(crate) struct IgnoreArguments {
    /// Let runs continue after violations of this invariant, or of one rule given as "invariant: rule" (repeatable)
    #[arg(long, value_name = "RULE")]
    ignore: Vec<String>,
    /// Ignore the rules that this TOML file lists; see docs/guides/known-bugs.md
    #[arg(long, value_name = "FILE")]
    ignore_file: Vec<PathBuf>,
    /// Check only this invariant, rule or signature, and continue after all other violations (repeatable)
    #[arg(long, value_name = "RULE")]
    only: Vec<String>,
}

impl IgnoreArguments {
    /// All of them. An unknown invariant or an expired entry is an error.
    pub fn resolve(&self, system: &SystemEntry) -> Result<Vec<String>, Error> {
        let named = self.ignore.iter().map(|entry| ignored::stored(system, entry, "--ignore"));
        let only = self.only.iter().map(|entry| engine::stored::only::only_entry(system, entry));
        let mut all = named.chain(only).collect::<Result<Vec<_>, _>>()?;
        for file in &self.ignore_file {
            all.extend(ignored::read(system, file)?);
        }
        all.sort();
        all.dedup();
        // No failure file could hold more.
        if all.len() > IGNORED_MAX {
            return Err(Error::usage(format!("{} violations to ignore; at most {IGNORED_MAX} are allowed", all.len())));
        }
        Ok(all)
    }
}

/// Where findings go.
#[derive(Args)]
pub(crate) struct OutputDirectory {
    /// The data directory, in which failure files, corpora and logs are saved
    #[arg(
        long = "output-dir",
        alias = "data-dir",
        env = "VOPR_DATA_DIR",
        value_name = "DIR",
        default_value = "./failures/"
    )]
    pub path: PathBuf,
}

impl OutputDirectory {
    /// Checks that findings can be written there, before hours of work.
    pub fn prepare(&self) -> Result<(), Error> {
        let next = "choose another with --output-dir";
        files::prepare(&self.path, next)?;
        engine::stored::by_system::create_system_folder(&self.path)
            .map_err(|error| Error::io("write to", &self.path, &error, next))
    }

    /// The folder with a corpus for each target of the tested system.
    pub fn corpora(&self) -> PathBuf {
        engine::stored::by_system::system_folder(&self.path).join("corpus")
    }
}

/// The directory that a command reads: the one given, or where `vopr run` and `vopr fuzz` write.
#[derive(Args)]
pub(crate) struct DataDirectory {
    /// The data directory, in which `run` and `fuzz` have saved their results
    #[arg(
        long = "data-dir",
        alias = "output-dir",
        env = "VOPR_DATA_DIR",
        value_name = "DIR",
        default_value = "./failures/"
    )]
    pub path: PathBuf,
}

/// Writes the file given by `--output`, as a whole.
pub(crate) fn write_output(path: &Path, bytes: &[u8]) -> Result<(), Error> {
    files::write(path, Existing::Output, bytes)
        .map_err(|error| Error::io("write", path, &error, "choose another with --output"))
}
