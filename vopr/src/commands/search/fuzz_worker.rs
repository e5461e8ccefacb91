//! `vopr worker-fuzz` (hidden): a worker process of `vopr fuzz`, which supplies the arguments.

use std::path::PathBuf;

use clap::Args;
use engine::base::error::Error;
use engine::search::fuzzing::worker::{Judging, Options};
use engine::search::sharing::inbox::Inbox;
use sim::observers::coverage::Goal;

use crate::arguments::SystemArguments;
use crate::libfuzzer;

#[derive(Args)]
pub(crate) struct Arguments {
    /// The fuzz target
    target: String,
    /// The file that it is read from
    #[arg(long)]
    scenario_file: Option<PathBuf>,
    /// Which system, with which bugs
    #[command(flatten)]
    system: SystemArguments,
    /// Known violations that the runs ignore
    #[arg(long)]
    ignore: Vec<String>,
    /// What the search tries to reach
    #[arg(long, value_parser = scenarios::read_goal)]
    toward: Option<Goal>,
    /// Where findings go
    #[arg(long)]
    output_dir: PathBuf,
    /// The corpus that all workers share
    #[arg(long)]
    corpus: PathBuf,
    /// More folders of inputs to begin with (repeatable)
    #[arg(long)]
    seeds: Vec<PathBuf>,
    /// Where the worker notes the input that it runs
    #[arg(long)]
    last_input: PathBuf,
    /// The hashes of inputs that are not to be run
    #[arg(long)]
    shut_out: PathBuf,
    /// The seed of libFuzzer's own decisions
    #[arg(long)]
    seed: u32,
    /// End after so many inputs
    #[arg(long)]
    runs: Option<u64>,
    /// End after so many milliseconds
    #[arg(long)]
    milliseconds: Option<u64>,
    /// Whether others add to the corpus at the same time
    #[arg(long)]
    shared: bool,
    /// End at the first violation
    #[arg(long)]
    stop_on_first: bool,
    /// The file with the campaign's part of the search, if it shares a store
    #[arg(long)]
    focus: Option<PathBuf>,
    /// Where the store's inputs arrive
    #[arg(long)]
    inbox: Option<PathBuf>,
    /// The files of what was found before and need not be saved again
    #[arg(long)]
    found: Vec<PathBuf>,
    /// The known causes, as JSON
    #[arg(long)]
    causes: PathBuf,
    /// The memory limit
    #[arg(long)]
    megabytes: u64,
}

/// Runs the command.
pub(crate) fn run(arguments: Arguments) -> Result<u8, Error> {
    let (system, bugs) = arguments.system.look_up()?;
    let Arguments { target, scenario_file, output_dir, corpus, seeds, last_input, shut_out, .. } = arguments;
    let Arguments { seed, runs, milliseconds, shared, found, megabytes, ignore: ignored, toward, .. } = arguments;
    let known = std::fs::read(&arguments.causes).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
    let known = known.ok_or_else(|| Error::usage("`vopr fuzz` starts this command"))?;
    let inbox = arguments.focus.map(|file| Inbox::new(system.name, &bugs, arguments.inbox).with_focus(file));
    let options = Options {
        target,
        scenario_file,
        system,
        bugs,
        ignored,
        toward,
        output_dir,
        corpus,
        seeds,
        last_input,
        shut_out,
        seed,
        runs,
        milliseconds,
        shared,
        known: Vec::new(),
    };
    engine::__private::work(
        &options,
        Judging { found, known, megabytes },
        inbox,
        arguments.stop_on_first,
        libfuzzer::drive,
    )
}
