//! `vopr bench canaries`: how many bugs of a server one campaign triggers.

use std::path::Path;
use std::time::Duration;

use clap::Args;
use engine::base::error::Error;
use engine::base::terminal;
use engine::base::{exit, files};
use engine::measure::bench::blind::{Search, Settings};
use engine::measure::bench::canaries::Canaries;

use crate::arguments::limits::parse_duration;
use crate::arguments::{Common, Format, stop_at_interrupt};
use crate::commands::search::bench_options::{TrialArguments, progress_of};

/// The version of the file of trials.
const VERSION: u32 = 1;

#[derive(Args)]
pub(super) struct Arguments {
    /// Cluster files whose servers state `reachable` properties with the names `canary NAME`
    #[arg(value_name = "FILE", required = true)]
    clusters: Vec<String>,
    /// Only this command (repeatable) [default: fuzz and run]
    #[arg(long = "search", value_name = "COMMAND", value_parser = ["fuzz", "run"])]
    searches: Vec<String>,
    /// The number of campaigns for each cluster and command
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    trials: u32,
    /// The CPU time of a campaign: 90, 60s, 5m
    #[arg(long, value_parser = parse_duration, value_name = "TIME", default_value = "10s")]
    limit: Duration,
    #[command(flatten)]
    each: TrialArguments,
}

/// Runs the command.
pub(super) fn run(common: &Common, arguments: Arguments) -> Result<u8, Error> {
    let Arguments { mut clusters, searches, trials, limit, each } = arguments;
    let TrialArguments { without, seed, jobs, output_dir } = each;
    clusters.sort_unstable();
    clusters.dedup();
    for cluster in &clusters {
        files::read_toml(Path::new(cluster), "a cluster file")?;
    }
    let is_wanted = |search: &Search| searches.is_empty() || searches.iter().any(|name| name == search.name());
    let searches = [Search::Fuzz, Search::Run].into_iter().filter(is_wanted).collect();
    let (changes, others) = without.split();
    let settings = Settings { version: VERSION, seed, cpu_milliseconds: limit.as_millis() as u64, without: changes };
    files::prepare(&output_dir, "choose another with --output-dir")?;
    let benchmark = Canaries { clusters, searches, trials, settings, without: others, directory: output_dir, jobs };
    let stop = stop_at_interrupt()?;
    let report = benchmark.run(&stop, &progress_of("campaigns"))?;
    match common.format {
        Format::Human => terminal::print(&report.human())?,
        Format::Json => terminal::print_json(&without.named_in(report.json()))?,
        Format::Compact => terminal::print(&report.compact())?,
    }
    Ok(exit::CLEAN)
}
