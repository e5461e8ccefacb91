//! `vopr bench` without a subcommand: the blind benchmark.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use engine::base::error::{Error, suggestion};
use engine::base::terminal;
use engine::base::{exit, files};
use engine::measure::bench::blind::{Blind, HIDDEN, Hidden, Report, Search, Settings, listed};
use engine::systems::SystemEntry;

use crate::arguments::limits::parse_duration;
use crate::arguments::{Common, Format, stop_at_interrupt};
use crate::commands::search::bench_options::{TrialArguments, progress_of};

/// The version of the file of trials.
const VERSION: u32 = 1;

#[derive(Args)]
#[group(skip)]
pub(super) struct Arguments {
    /// Only this bug (repeatable) [default: all of the systems that this build has]
    #[arg(long = "bug", value_name = "NAME")]
    names: Vec<String>,
    /// Search for the results in this list of unmodified servers, such as examples/servers/published.toml
    #[arg(long, value_name = "FILE", conflicts_with = "earlier")]
    servers: Option<PathBuf>,
    /// Only this command (repeatable) [default: fuzz, run, and earlier if there is one]
    #[arg(long = "search", value_enum, value_name = "COMMAND", requires_if("earlier", "earlier"))]
    searches: Vec<Search>,
    /// Another build of vopr with the same systems, whose `fuzz combined` is measured, too
    #[arg(long, value_name = "PROGRAM")]
    earlier: Option<PathBuf>,
    /// The number of searches for each bug and command; no more are made once half of them have missed
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    trials: u32,
    /// The CPU time of a search: 90, 60s, 5m
    #[arg(long, value_parser = parse_duration, value_name = "TIME", default_value = "60s")]
    limit: Duration,
    #[command(flatten)]
    each: TrialArguments,
}

/// Runs the command.
pub(super) fn run(common: &Common, arguments: Arguments) -> Result<u8, Error> {
    let Arguments { names, servers, mut searches, earlier, trials, limit, each } = arguments;
    let TrialArguments { without, seed, jobs, output_dir } = each;
    if searches.is_empty() {
        searches =
            [Search::Fuzz, Search::Run].into_iter().chain(earlier.is_some().then_some(Search::Earlier)).collect();
    }
    searches.sort_unstable();
    searches.dedup();
    let (changes, others) = without.split();
    let settings = Settings { version: VERSION, seed, cpu_milliseconds: limit.as_millis() as u64, without: changes };
    let bugs = servers.map_or_else(|| bugs(&names), |list| results(listed(&list)?, &names))?;
    let blind = Blind { bugs, searches, earlier, trials, settings, directory: output_dir, jobs };
    let next = "choose another with --output-dir";
    files::prepare(&blind.directory, next)?;
    let stop = stop_at_interrupt()?;
    let trials = others.blind(&blind, &stop, &progress_of("medians"))?;
    let report = Report::new(&blind, &trials);
    match common.format {
        Format::Human => terminal::print(&report.human())?,
        Format::Json => terminal::print_json(&without.named_in(report.json()))?,
        Format::Compact => terminal::print(&report.compact())?,
    }
    Ok(exit::CLEAN)
}

/// The results with these names. Without names: all.
fn results(all: &'static [Hidden], names: &[String]) -> Result<Vec<&'static Hidden>, Error> {
    if let Some(name) = names.iter().find(|name| all.iter().all(|result| result.name != *name)) {
        let next = suggestion(name, all.iter().map(|result| result.name), "leave out --bug");
        return Err(Error::usage(format!("`{}` is not in the list; {next}", name.escape_debug())));
    }
    Ok(all.iter().filter(|result| names.is_empty() || names.iter().any(|name| name == result.name)).collect())
}

/// The bugs with these names. Without names: all that this build has.
fn bugs(names: &[String]) -> Result<Vec<&'static Hidden>, Error> {
    if names.is_empty() {
        let (here, absent): (Vec<&Hidden>, Vec<&Hidden>) =
            HIDDEN.iter().partition(|bug| SystemEntry::find(bug.system).is_ok());
        let mut systems: Vec<_> = absent.iter().map(|bug| bug.system).collect();
        systems.dedup();
        if !systems.is_empty() {
            terminal::tell(&format!(
                "{} bugs are left out, since this build lacks {}",
                absent.len(),
                systems.join(", ")
            ));
        }
        return Ok(here);
    }
    for name in names {
        let bug = HIDDEN.iter().find(|bug| bug.name == name).ok_or_else(|| {
            let next = suggestion(name, HIDDEN.iter().map(|bug| bug.name), "`vopr bench bugs` takes any planted bug");
            Error::usage(format!("`{}` is not in the blind benchmark; {next}", name.escape_debug()))
        })?;
        SystemEntry::find(bug.system)?;
    }
    Ok(HIDDEN.iter().filter(|bug| names.iter().any(|name| name == bug.name)).collect())
}
