//! What all benchmarks and the matrix share: options, and the display of their progress.

use std::path::PathBuf;
use std::sync::Mutex;

use clap::Args;
use clap::builder::PossibleValuesParser;
use engine::base::terminal::Progress;
use engine::measure::bench::without::Without;
use engine::search::mutator::Change;

use crate::commands::search::run::parse_jobs;

#[derive(Args, Clone)]
pub(super) struct TrialArguments {
    #[command(flatten)]
    pub without: WithoutArguments,
    /// The seed from which the seeds of all searches are derived
    #[arg(long, env = "VOPR_SEED", value_name = "S", default_value_t = 1)]
    pub seed: u64,
    /// The number of parallel searches, one core each
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = parse_jobs)]
    pub jobs: usize,
    /// The folder for the results; an interrupted benchmark continues from them
    #[arg(long, value_name = "DIR", default_value = "./bench/")]
    pub output_dir: PathBuf,
}

#[derive(Args, Clone)]
pub(super) struct WithoutArguments {
    /// Switch off one strategy or one kind of mutation (repeatable), to measure its effect
    #[arg(long, value_name = "NAME", value_parser = PossibleValuesParser::new(Without::names()))]
    #[arg(hide_possible_values = true)]
    pub without: Vec<String>,
}

impl WithoutArguments {
    pub fn split(&self) -> (Vec<Change>, Without) {
        Without::split(&self.without)
    }

    /// A report whose settings have all the names.
    pub fn named_in(&self, mut report: serde_json::Value) -> serde_json::Value {
        report["settings"]["without"] = self.without.clone().into();
        report
    }
}

/// Shows how many of these things are done, until it is dropped.
pub(super) fn progress_of(things: &'static str) -> impl Fn(usize, usize) + Sync {
    let progress = Mutex::new(Progress::new(0));
    move |done, of| {
        if let Ok(mut progress) = progress.lock() {
            progress.set(done as u64, || format!("{done} of {of} {things}"));
        }
    }
}
