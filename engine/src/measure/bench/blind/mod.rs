//! The benchmark behind `vopr bench`: the CPU time to a bug for the commands that a user types, who knows neither the bug nor
//! where to look for it.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::Command;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use serde::{Deserialize, Serialize};

use crate::base::error::Error;
use crate::base::{system_file, terminal};
use crate::cases::seeds;
use crate::measure::bench::journal::{Journal, cannot, result_of};
use crate::measure::bench::trial::{Arm, Found};
use crate::measure::bench::without::Without;
use crate::search::mutator::Change;

pub use hidden::{HIDDEN, Hidden};
pub use listed::listed;
pub use report::Report;

mod hidden;
mod listed;
mod report;

/// A command whose search is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
#[serde(rename_all = "kebab-case")]
pub enum Search {
    /// `vopr fuzz --no-seeds`, without a target.
    Fuzz,
    /// `vopr run --scenario all`, with the scenarios in a random order.
    Run,
    /// `vopr fuzz combined --no-seeds` of another build.
    Earlier,
}

impl Search {
    /// Its name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Search::Fuzz => "fuzz",
            Search::Run => "run",
            Search::Earlier => "earlier",
        }
    }
}

/// What has to be the same when a benchmark is continued. The first line of the file of trials.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Settings {
    /// The version of the file.
    pub version: u32,
    /// The seed from which the seeds of all trials are derived.
    #[serde(with = "crate::measure::bench::text")]
    pub seed: u64,
    /// The CPU time of a trial, in milliseconds.
    pub cpu_milliseconds: u64,
    /// The parts of today's mutator that are switched off.
    pub without: Vec<Change>,
}

/// One trial and its result: one line in the file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Trial {
    /// The bug.
    pub bug: String,
    /// How it was searched for.
    pub search: Search,
    /// The index of the trial, from 0.
    pub trial: u32,
    /// The result.
    #[serde(flatten)]
    pub found: Found,
}

/// What to measure.
pub struct Blind {
    /// The bugs, all of systems that this build has.
    pub bugs: Vec<&'static Hidden>,
    /// The commands.
    pub searches: Vec<Search>,
    /// The program of [`Search::Earlier`].
    pub earlier: Option<PathBuf>,
    /// The number of trials for each pair of bug and command.
    pub trials: u32,
    /// The parameters of all trials.
    pub settings: Settings,
    /// The directory of the results.
    pub directory: PathBuf,
    /// The number of trials that run at the same time.
    pub jobs: usize,
}

impl Blind {
    /// Runs the missing trials until all are complete or `stop` is set, and reports how many pairs are done.
    pub fn run(&self, stop: &AtomicBool, progress: &(dyn Fn(usize, usize) + Sync)) -> Result<Vec<Trial>, Error> {
        self.run_without(&Without::default(), stop, progress)
    }

    pub(crate) fn run_without(
        &self,
        without: &Without,
        stop: &AtomicBool,
        progress: &(dyn Fn(usize, usize) + Sync),
    ) -> Result<Vec<Trial>, Error> {
        let (journal, known) =
            Journal::open::<_, Trial>(self.directory.join("blind.jsonl"), &without.header(&self.settings))?;
        let known: BTreeMap<_, _> = known.iter().map(|it| ((it.bug.as_str(), it.search, it.trial), it)).collect();
        // An earlier release cannot be told to wait for one cause.
        let is_possible = |(bug, search): &(&Hidden, Search)| match search {
            Search::Fuzz => true,
            Search::Run => !bug.is_safe(),
            Search::Earlier => bug.cause.is_none(),
        };
        let pairs = self.bugs.iter().flat_map(|bug| self.searches.iter().map(move |search| (*bug, *search)));
        let pairs: Vec<_> = pairs.filter(is_possible).collect();
        let done = AtomicUsize::new(0);
        let trials = Journal::in_parallel(&pairs, self.jobs, |(bug, search)| {
            let mut trials: Vec<Trial> = Vec::new();
            for number in 0..if bug.is_safe() { 1 } else { self.trials } {
                let missed = trials.iter().filter(|trial| trial.found.invariant.is_none()).count() as u32;
                let trial = match known.get(&(bug.name, *search, number)) {
                    Some(trial) => Ok(Some((*trial).clone())),
                    // No further trial can bring the median within the limit.
                    None if 2 * missed >= self.trials => break,
                    None => journal.record(stop, || self.trial(bug, *search, number, without)),
                };
                // An earlier build may lack the bug or its system.
                if let (Err(Error::Usage(why)), Search::Earlier) = (&trial, search) {
                    terminal::tell(&format!("left out: {why}"));
                    break;
                }
                let Some(trial) = trial? else { break };
                trials.push(trial);
            }
            progress(done.fetch_add(1, Ordering::Relaxed) + 1, pairs.len());
            Ok(trials)
        })?;
        Ok(trials.concat())
    }

    /// The folder for violations that need no planted bug.
    pub fn failures(&self) -> PathBuf {
        self.directory.join("failures")
    }

    /// Runs a trial in a separate process. A guided one gets no seeds: those that are built in show many of the bugs.
    fn trial(&self, bug: &Hidden, search: Search, trial: u32, without: &Without) -> Result<Trial, Error> {
        let cannot = cannot("run a trial");
        let corpus = tempfile::tempdir().map_err(cannot)?;
        let (target, arm) = match search {
            Search::Fuzz => (scenarios::swarm::NAME, Arm::Guided),
            Search::Run if bug.is_cluster() => (scenarios::swarm::NAME, Arm::Baselines),
            Search::Run => ("combined", Arm::Baselines),
            Search::Earlier => ("combined", Arm::Guided),
        };
        let program = self.earlier.clone().filter(|_| search == Search::Earlier);
        let mut command = Command::new(program.map_or_else(std::env::current_exe, Ok).map_err(cannot)?);
        let system = if bug.is_cluster() { system_file::SYSTEM } else { bug.system };
        command.envs(bug.is_cluster().then_some((system_file::VARIABLE, bug.system)));
        command.args(["worker-bench", target, "--system", system, "--arm", arm.name()]);
        command.arg("--corpus").arg(corpus.path()).arg("--failures");
        command.arg(if bug.is_cluster() { self.failures().join(bug.name) } else { self.failures() });
        let seed = seeds::mix(self.settings.seed, bug.name, trial.into());
        command.args(["--seed", &seed.to_string(), "--cpu-milliseconds", &self.settings.cpu_milliseconds.to_string()]);
        match bug.cause {
            Some((rule, step)) => command.args(["--rule", rule]).args(step.iter().flat_map(|step| ["--step", step])),
            None => command.args(["--bug", bug.name]),
        };
        if search == Search::Fuzz {
            command.args(without.arguments(&self.settings.without));
        }
        let what = format!("{} of {} ({}, seed {seed})", bug.name, bug.system, search.name());
        let found = result_of(command, &what, &self.failures())?;
        Ok(Trial { bug: bug.name.to_string(), search, trial, found })
    }
}
