//! The benchmark behind `vopr bench bugs`. It measures whether coverage guidance finds planted bugs faster than random
//! search.
//!
//! A trial is one search in a separate process, on one core, with a fixed budget of CPU time or runs. The result of
//! each trial is one line in a file, so an interrupted benchmark continues where it stopped.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use serde::{Deserialize, Serialize};
use sim::Bug;

use crate::base::error::Error;
use crate::cases::seeds;
use crate::measure::bench::without::Without;
use crate::search::mutator::Change;
use crate::systems::SystemEntry;
use journal::{Journal, cannot, result_of};
use statistics::Time;
use trial::{Arm, Found};

pub mod blind;
pub mod canaries;
pub mod control;
mod journal;
pub mod needles;
mod partial;
pub mod plot;
pub mod report;
pub mod statistics;
pub mod together;
pub mod trial;
pub mod without;

/// What to measure.
pub struct Benchmark {
    /// The system under test.
    pub system: &'static SystemEntry,
    /// The bugs to look for, and the target of each search.
    pub bugs: Vec<(&'static Bug, String)>,
    /// The ways to search.
    pub arms: Vec<Arm>,
    /// The number of trials for each pair of bug and arm.
    pub trials: u32,
    /// A trial without guidance ends after this many times the median CPU time of the guided trials of its bug, which is
    /// enough to show that ratio.
    pub ratio: Option<u32>,
    /// The settings that must be the same when a benchmark is continued.
    pub settings: Settings,
    /// The directory of the results.
    pub directory: PathBuf,
    /// The number of trials that run at the same time.
    pub jobs: usize,
}

/// The parameters of all trials, except bug, arm and number. The first line of the file of trials.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Settings {
    /// The version of the file.
    pub version: u32,
    /// The system under test.
    pub system: String,
    /// Its version.
    pub system_version: String,
    /// The seed from which the seeds of all trials are derived.
    #[serde(with = "crate::measure::bench::text")]
    pub seed: u64,
    /// The CPU time of a trial, in milliseconds.
    pub cpu_milliseconds: Option<u64>,
    /// The runs of a trial.
    pub runs: Option<u64>,
    /// The fuzz target, if all bugs are searched for in the same one.
    pub target: Option<String>,
    /// How many times this budget the searches have that are not guided.
    #[serde(default = "once")]
    pub random_factor: u32,
    /// The changes that are switched off in the mutator.
    #[serde(default)]
    pub without: Vec<Change>,
}

fn once() -> u32 {
    1
}

/// One trial and its result: one line in the file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Trial {
    /// The bug.
    pub bug: String,
    /// How it was searched for.
    pub arm: Arm,
    /// The index of the trial, from 0.
    #[serde(rename = "trial")]
    pub number: u32,
    /// The result.
    #[serde(flatten)]
    pub found: Found,
}

impl Trial {
    /// The CPU time that it took, in seconds.
    pub fn seconds(&self) -> Time {
        (self.found.seconds, self.found.invariant.is_some())
    }

    /// The runs that it took.
    pub fn runs(&self) -> Time {
        (self.found.runs as f64, self.found.invariant.is_some())
    }
}

/// When a search ends that finds nothing.
#[derive(Clone, Copy)]
struct Budget {
    cpu_milliseconds: Option<u64>,
    runs: Option<u64>,
}

impl Budget {
    /// Whether a search with this budget would not have gone further.
    fn ends(self, found: &Found) -> bool {
        found.invariant.is_some()
            || self.runs.is_some_and(|runs| found.runs >= runs)
            || self.cpu_milliseconds.is_some_and(|time| (found.seconds * 1000.0).round() >= time as f64)
    }
}

/// Serializes seeds as text, because not every JSON reader preserves 64-bit integers.
mod text {
    use serde::{Deserialize, Deserializer, Serializer, de::Error};

    #[allow(clippy::trivially_copy_pass_by_ref, reason = "serde asks for it")]
    pub(super) fn serialize<S: Serializer>(seed: &u64, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&seed.to_string())
    }

    pub(super) fn deserialize<'a, D: Deserializer<'a>>(from: D) -> Result<u64, D::Error> {
        String::deserialize(from)?.parse().map_err(D::Error::custom)
    }
}

/// The name of the file of trials in the directory.
const TRIALS: &str = "trials.jsonl";
/// The runs of the search of the correct system whose corpus `Arm::Continued` goes on from.
const RUNS_BEFORE: u64 = 40_000;

type Key = (String, Arm, u32);

impl Benchmark {
    /// Runs the missing trials until all are complete or `stop` is set. Returns all trials in order.
    pub fn run(&self, stop: &AtomicBool, progress: &(dyn Fn(usize, usize) + Sync)) -> Result<Vec<Trial>, Error> {
        self.run_without(&Without::default(), stop, progress)
    }

    pub(crate) fn run_without(
        &self,
        without: &Without,
        stop: &AtomicBool,
        progress: &(dyn Fn(usize, usize) + Sync),
    ) -> Result<Vec<Trial>, Error> {
        let (journal, known) = Journal::open::<_, Trial>(self.directory.join(TRIALS), &without.header(&self.settings))?;
        let mut known: BTreeMap<Key, Trial> =
            known.into_iter().map(|it| ((it.bug.clone(), it.arm, it.number), it)).collect();
        let wanted = self.wanted();
        if wanted.iter().any(|key| key.1 == Arm::Continued && !known.contains_key(key)) {
            let targets: BTreeSet<&String> = self.bugs.iter().map(|(_, target)| target).collect();
            for target in targets.into_iter().filter(|_| !stop.load(Ordering::Relaxed)) {
                self.search_before(target, without)?;
            }
        }
        let (first, second): (Vec<&Key>, _) = wanted.iter().partition(|key| self.ratio.is_none() || key.1.is_guided());
        let done = AtomicUsize::new(0);
        for keys in [first, second] {
            let budgets = keys.iter().map(|key| (*key, self.budget(key, &known)));
            // A trial that a smaller ratio has ended is repeated. Its last line in the file counts.
            let missing: Vec<_> =
                budgets.filter(|(key, budget)| !known.get(key).is_some_and(|it| budget.ends(&it.found))).collect();
            done.fetch_add(keys.len() - missing.len(), Ordering::Relaxed);
            let made = Journal::in_parallel(&missing, self.jobs, |(key, budget)| {
                let trial = journal.record(stop, || self.trial(key, *budget, without))?;
                progress(done.fetch_add(1, Ordering::Relaxed) + 1, wanted.len());
                Ok(trial.map(|trial| ((*key).clone(), trial)))
            })?;
            known.extend(made.into_iter().flatten());
        }
        Ok(wanted.iter().filter_map(|key| known.remove(key)).collect())
    }

    /// The budget of a trial, given the guided trials so far.
    fn budget(&self, (bug, arm, _): &Key, known: &BTreeMap<Key, Trial>) -> Budget {
        let Settings { cpu_milliseconds, runs, random_factor, .. } = self.settings;
        if arm.is_guided() {
            return Budget { cpu_milliseconds, runs };
        }
        let larger = |budget: u64| budget.saturating_mul(random_factor.into());
        let enough = self.ratio.and_then(|ratio| {
            let guided = known.range((bug.clone(), Arm::Guided, 0)..(bug.clone(), Arm::Guided, self.trials));
            let median = statistics::median(&guided.map(|(_, trial)| trial.seconds()).collect::<Vec<_>>())?;
            Some((median * 1000.0 * f64::from(ratio)).ceil() as u64)
        });
        Budget {
            cpu_milliseconds: cpu_milliseconds.map(larger).into_iter().chain(enough).min(),
            runs: runs.map(larger),
        }
    }

    /// The folder for violations that need no planted bug.
    pub fn failures(&self) -> PathBuf {
        self.directory.join("failures")
    }

    /// The trials in order of their number, so that a benchmark which is stopped early has some trials of every bug.
    fn wanted(&self) -> Vec<Key> {
        let mut wanted = Vec::new();
        for trial in 0..self.trials {
            for (bug, _) in &self.bugs {
                wanted.extend(self.arms.iter().map(|arm| (bug.name.to_string(), *arm, trial)));
            }
        }
        wanted
    }

    /// The folder with the corpus that a search of the correct system left for this target.
    fn corpus_before(&self, target: &str) -> PathBuf {
        self.directory.join("corpus").join(target.replace(|c: char| !c.is_ascii_alphanumeric(), "_"))
    }

    /// Searches the correct system, unless an earlier call did.
    fn search_before(&self, target: &str, without: &Without) -> Result<(), Error> {
        let (folder, cannot) = (self.corpus_before(target), cannot("search the correct system"));
        if folder.is_dir() {
            return Ok(());
        }
        fs::create_dir_all(self.directory.join("corpus")).map_err(cannot)?;
        // Only a complete corpus gets its name.
        let corpus = tempfile::tempdir_in(self.directory.join("corpus")).map_err(cannot)?;
        let budget = Budget { cpu_milliseconds: None, runs: Some(RUNS_BEFORE) };
        self.search((target, None), without, Arm::Guided, self.settings.seed, budget, corpus.path())?;
        fs::rename(corpus.keep(), folder).map_err(cannot)
    }

    /// Runs a trial in a separate process.
    fn trial(&self, (bug, arm, number): &Key, budget: Budget, without: &Without) -> Result<Trial, Error> {
        let (settings, cannot) = (&self.settings, cannot("run a trial"));
        // The inputs that libFuzzer keeps are deleted after the trial.
        let corpus = tempfile::tempdir().map_err(cannot)?;
        let target = self.bugs.iter().find(|(entry, _)| entry.name == bug).map_or("combined", |(_, target)| target);
        if *arm == Arm::Continued {
            for entry in fs::read_dir(self.corpus_before(target)).map_err(cannot)? {
                let entry = entry.map_err(cannot)?;
                fs::copy(entry.path(), corpus.path().join(entry.file_name())).map_err(cannot)?;
            }
        }
        let seed = seeds::mix(settings.seed, bug, u64::from(*number));
        let found = self.search((target, Some(bug)), without, *arm, seed, budget, corpus.path())?;
        Ok(Trial { bug: bug.clone(), arm: *arm, number: *number, found })
    }

    /// Searches in a separate process.
    fn search(
        &self,
        (target, bug): (&str, Option<&str>),
        without: &Without,
        arm: Arm,
        seed: u64,
        budget: Budget,
        corpus: &Path,
    ) -> Result<Found, Error> {
        let (settings, cannot) = (&self.settings, cannot("run a search"));
        let mut command = crate::process::subprocess::this_program().map_err(cannot)?;
        command.args(["worker-bench", target, "--system", &settings.system, "--arm", arm.name()]);
        command.arg("--corpus").arg(corpus).arg("--failures").arg(self.failures());
        let mut option = |name: &str, value: String| {
            command.args([name.to_string(), value]);
        };
        option("--seed", seed.to_string());
        if let Some(bug) = bug {
            option("--bug", bug.to_string());
        }
        if let Some(time) = budget.cpu_milliseconds {
            option("--cpu-milliseconds", time.to_string());
        }
        if let Some(runs) = budget.runs {
            option("--runs", runs.to_string());
        }
        command.args(without.arguments(&settings.without));
        let what = format!("{} ({}, seed {seed})", bug.unwrap_or("no bug"), arm.name());
        result_of(command, &what, &self.failures())
    }
}
