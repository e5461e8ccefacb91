//! `vopr worker-bench` (hidden): one trial of `vopr bench`, which supplies the arguments.

use std::path::PathBuf;

use clap::Args;
use engine::base::error::Error;
use engine::measure::bench::trial::{self, Arm, Options};
use engine::process::subprocess;
use engine::stored::known::KnownBug;
use engine::stored::named;

use crate::arguments::SystemArguments;
use crate::commands::search::bench_options::WithoutArguments;
use crate::libfuzzer;

#[derive(Args)]
pub(crate) struct Arguments {
    /// The fuzz target
    target: String,
    /// How to search
    #[arg(long, value_enum)]
    arm: Arm,
    /// Which system, with which bug
    #[command(flatten)]
    system: SystemArguments,
    /// The seed of all decisions
    #[arg(long)]
    seed: u64,
    /// End after so much CPU time of this process
    #[arg(long)]
    cpu_milliseconds: Option<u64>,
    /// End after so many runs
    #[arg(long)]
    runs: Option<u64>,
    /// Where libFuzzer keeps its inputs
    #[arg(long)]
    corpus: PathBuf,
    /// Where violations go that need no planted bug
    #[arg(long)]
    failures: PathBuf,
    #[command(flatten)]
    without: WithoutArguments,
    /// The rule to look for, instead of a planted bug
    #[arg(long)]
    rule: Option<String>,
    /// The step at which it is broken
    #[arg(long, requires = "rule")]
    step: Option<String>,
}

/// Runs the command.
pub(crate) fn run(arguments: Arguments) -> Result<u8, Error> {
    subprocess::end_with_parent();
    let (system, bugs) = arguments.system.resolve()?;
    let Arguments { target, arm, seed, cpu_milliseconds, runs, corpus, failures, without, rule, step, .. } = arguments;
    // The rule of a cluster comes from the user's list. A misspelt one would look like a bug that was not found.
    if let Some(rule) = rule.as_ref().filter(|rule| system.is_described() && *rule != trial::ANY_RULE) {
        named::of_option(system, "`breaks`", rule)?;
    }
    let (without, others) = without.split();
    let options = Options { target, arm, system, bugs, seed, cpu_milliseconds, runs, corpus, failures, without };
    others.trial(&options, rule.map(|rule| KnownBug { rule, step, reason: String::new() }), libfuzzer::drive)
}
