//! `vopr bench together`: how many planted bugs one campaign finds, with feedback and without.

use std::time::Duration;

use clap::Args;
use engine::base::error::Error;
use engine::base::{exit, files, terminal};
use engine::measure::bench::blind::HIDDEN;
use engine::measure::bench::needles;
use engine::measure::bench::together::Together;
use engine::systems::{SystemEntry, default_system};

use crate::arguments::limits::parse_duration;
use crate::arguments::{Common, Format, stop_at_interrupt};
use crate::commands::search::bench_options::{TrialArguments, progress_of};

const SEARCHES: [&str; 2] = ["fuzz", "control"];

#[derive(Args)]
pub(super) struct Arguments {
    /// A planted bug to switch on (repeatable) [default: those of the blind benchmark, or else all]
    #[arg(long = "bug", value_name = "NAME")]
    names: Vec<String>,
    /// Only this search (repeatable); `control` has the generators of `fuzz` and no feedback [default: both]
    #[arg(long = "search", value_name = "NAME", value_parser = SEARCHES)]
    searches: Vec<String>,
    /// The number of campaigns for each search
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    trials: u32,
    /// The CPU time of a campaign: 90, 60s, 5m
    #[arg(long, value_parser = parse_duration, value_name = "TIME", default_value = "10s")]
    limit: Duration,
    /// End a campaign after N simulated events instead, so that its result does not depend on the machine
    #[arg(long, value_name = "N", conflicts_with = "limit", value_parser = clap::value_parser!(u64).range(1..))]
    events: Option<u64>,
    /// The fuzz target, scenario or scenario file to search
    #[arg(long, value_name = "NAME", default_value = scenarios::swarm::NAME)]
    target: String,
    #[command(flatten)]
    each: TrialArguments,
    /// The system under test
    #[arg(long, value_name = "NAME", default_value = default_system().name)]
    system: String,
}

/// Runs the command.
pub(super) fn run(common: &Common, arguments: Arguments) -> Result<u8, Error> {
    let Arguments { names, searches, trials, limit, events, target, each, system } = arguments;
    let system = SystemEntry::find(&system)?;
    let hidden = HIDDEN.iter().filter(|bug| bug.system == system.name && bug.cause.is_none());
    let lists = [
        system.normalized_bugs(&names)?,
        hidden.map(|bug| bug.name.to_string()).collect(),
        system.bugs.iter().map(|bug| bug.name.to_string()).collect(),
    ];
    let Some(bugs) = lists.into_iter().find(|bugs| !bugs.is_empty()) else {
        return Err(Error::usage(format!("system {} has no planted bugs to look for", system.name)));
    };
    needles::target(system, &target)?;
    files::prepare(&each.output_dir, "choose another with --output-dir")?;
    let benchmark = Together {
        system: system.name.to_string(),
        target,
        bugs,
        seed: each.seed,
        cpu_milliseconds: events.is_none().then_some(limit.as_millis() as u64),
        events,
        without: each.without.without,
        searches: SEARCHES
            .map(String::from)
            .into_iter()
            .filter(|it| searches.is_empty() || searches.contains(it))
            .collect(),
        trials,
        directory: each.output_dir,
        jobs: each.jobs,
    };
    let stop = stop_at_interrupt()?;
    let report = benchmark.run(&stop, &progress_of("campaigns"))?;
    match common.format {
        Format::Human => terminal::print(&report.human())?,
        Format::Json => terminal::print_json(&report.json())?,
        Format::Compact => terminal::print(&report.compact())?,
    }
    Ok(exit::CLEAN)
}
