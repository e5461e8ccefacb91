//! `vopr bench`: benchmarks of vopr itself.

use std::time::Duration;

use clap::{Args, Subcommand};
use sim::Bug;

use crate::arguments::limits::parse_duration;
use crate::arguments::{Common, Format, stop_at_interrupt};
use crate::commands::search::bench_options::{TrialArguments, progress_of};
use crate::commands::search::{bench_blind, bench_canaries, bench_together};
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::terminal;
use engine::base::{exit, files, format};
use engine::measure::bench::report::Report;
use engine::measure::bench::trial::Arm;
use engine::measure::bench::{Benchmark, Settings, needles, plot};
use engine::systems::{SystemEntry, default_system};

/// The version of the file of trials.
const VERSION: u32 = 1;
/// The budget of a trial if none is given.
const LIMIT: Duration = Duration::from_mins(1);

/// The arguments of `vopr bench`.
#[derive(Args)]
#[command(args_conflicts_with_subcommands = true)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    what: Option<ActionKind>,
    #[command(flatten)]
    blind: bench_blind::Arguments,
}

#[derive(Subcommand)]
enum ActionKind {
    /// Search for each planted bug in its own fuzz target, with guidance and at random
    Bugs(Bugs),
    /// Count the bugs that one campaign triggers in servers with canaries, with guidance and at random
    Canaries(bench_canaries::Arguments),
    /// Count the planted bugs that one campaign finds when all are switched on, with feedback and without
    Together(bench_together::Arguments),
    /// The same as `bugs` for the needles, a fixed set of benchmark bugs; the random search gets a larger budget
    #[command(hide = true)]
    Needles(Bugs),
}

/// How many times the budget of guided search the others have for a needle.
const NEEDLES_FACTOR: u32 = 20;

/// The arguments of `vopr bench bugs`.
#[derive(Args)]
struct Bugs {
    /// The planted bug to search for (repeatable) [default: all]
    #[arg(long = "bug", value_name = "NAME")]
    names: Vec<String>,
    /// The number of searches for each bug and method (`--arm`)
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    trials: u32,
    /// The CPU time of a search: 90, 60s, 5m [default: 60s, if --runs is not given]
    #[arg(long, value_parser = parse_duration, value_name = "TIME")]
    limit: Option<Duration>,
    /// The number of runs of a search; with it, the findings do not depend on the speed of the machine
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    runs: Option<u64>,
    /// Multiply the budget of unguided searches by this factor [default: 20 for needles, otherwise 1]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    random_factor: Option<u32>,
    /// Stop an unguided search after N times the median CPU time of the guided searches
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000))]
    ratio: Option<u32>,
    /// The method of search (repeatable) [default: guided and random]
    #[arg(long = "arm", value_enum, value_name = "ARM")]
    arms: Vec<Arm>,
    /// The fuzz target, scenario (also with some kinds of faults only: `NAME:Crash,Delay`) or scenario file to search [default: the target that is made to find the bug]
    #[arg(long, value_name = "NAME")]
    target: Option<String>,
    #[command(flatten)]
    each: TrialArguments,
    /// The system under test
    #[arg(long, value_name = "NAME", default_value = default_system().name)]
    system: String,
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: Arguments) -> Result<u8, Error> {
    let Some(what) = arguments.what else { return bench_blind::run(common, arguments.blind) };
    let (without, benchmark) = match what {
        ActionKind::Bugs(bugs) => (bugs.each.without.clone(), bugs.benchmark(false)?),
        ActionKind::Canaries(canaries) => return bench_canaries::run(common, canaries),
        ActionKind::Together(together) => return bench_together::run(common, together),
        ActionKind::Needles(mut bugs) => {
            if bugs.names.is_empty() {
                bugs.names = needles::of_system(&bugs.system).map(str::to_string).collect();
            }
            if bugs.names.is_empty() {
                return Err(Error::usage(format!("system {} has no needles", format::printable(&bugs.system))));
            }
            (bugs.each.without.clone(), bugs.benchmark(true)?)
        }
    };
    let directory = &benchmark.directory;
    let next = "choose another with --output-dir";
    std::fs::create_dir_all(directory).map_err(|error| Error::io("create", directory, &error, next))?;
    let stop = stop_at_interrupt()?;
    let trials = without.split().1.bugs(&benchmark, &stop, &progress_of("trials"))?;
    let report = Report::new(&benchmark, &trials);
    let save = |name: &str, text: &str| {
        let path = directory.join(name);
        files::write(&path, Existing::Output, text.as_bytes()).map_err(|error| Error::io("write", &path, &error, next))
    };
    save("bugs.json", &format!("{}\n", without.named_in(report.json())))?;
    save("bugs.md", &report.markdown())?;
    save("bugs.svg", &plot::svg(&benchmark.arms, &trials))?;
    match common.format {
        Format::Human => terminal::print(&report.human())?,
        Format::Json => terminal::print_json(&without.named_in(report.json()))?,
        Format::Compact => terminal::print(&report.compact())?,
    }
    Ok(exit::CLEAN)
}

impl Bugs {
    fn benchmark(self, are_needles: bool) -> Result<Benchmark, Error> {
        let system = SystemEntry::find(&self.system)?;
        let bugs: Vec<&'static Bug> = if self.names.is_empty() {
            system.bugs.iter().collect()
        } else {
            let names = system.normalized_bugs(&self.names)?;
            names.iter().map(|name| system.find_bug(name)).collect::<Result<_, _>>()?
        };
        if bugs.is_empty() {
            return Err(Error::usage(format!("system {} has no planted bugs to look for", system.name)));
        }
        let target = |bug: &Bug| match &self.target {
            Some(target) => target.clone(),
            None if are_needles => needles::target_of(system.name, bug).to_string(),
            None => bug.target.to_string(),
        };
        let bugs: Vec<(&'static Bug, String)> = bugs.into_iter().map(|bug| (bug, target(bug))).collect();
        for (_, target) in &bugs {
            needles::target(system, target)?;
        }
        let mut arms = if self.arms.is_empty() { vec![Arm::Guided, Arm::Random] } else { self.arms };
        arms.sort_unstable();
        arms.dedup();
        if self.ratio.is_some() && !arms.contains(&Arm::Guided) {
            return Err(Error::usage("--ratio needs guided searches; add --arm guided"));
        }
        let limit = self.limit.or((self.runs.is_none()).then_some(LIMIT));
        let settings = Settings {
            version: VERSION,
            system: system.name.to_string(),
            system_version: system.version.to_string(),
            seed: self.each.seed,
            cpu_milliseconds: limit.map(|limit| limit.as_millis() as u64),
            runs: self.runs,
            random_factor: self.random_factor.unwrap_or(if are_needles { NEEDLES_FACTOR } else { 1 }),
            target: self.target,
            without: self.each.without.split().0,
        };
        let directory = self.each.output_dir;
        Ok(Benchmark {
            system,
            bugs,
            arms,
            trials: self.trials,
            ratio: self.ratio,
            settings,
            directory,
            jobs: self.each.jobs,
        })
    }
}
