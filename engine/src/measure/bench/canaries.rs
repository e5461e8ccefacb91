//! The benchmark behind `vopr bench canaries`: how many bugs of a server one campaign triggers.
//!
//! A canary is a `reachable` property that says that a bug would have struck, while the server stays correct. So one campaign
//! measures all bugs, and none hides another. Source: Hazimeh et al., "Magma: A Ground-Truth Fuzzing Benchmark", 2020.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::base::error::Error;
use crate::base::table::Table;
use crate::base::{system_file, terminal, text};
use crate::cases::seeds;
use crate::measure::bench::blind::{Search, Settings};
use crate::measure::bench::journal::{Journal, cannot, result_of};
use crate::measure::bench::statistics::median;
use crate::measure::bench::trial::{Arm, WithCanaries};
use crate::measure::bench::without::Without;

/// What to measure.
pub struct Canaries {
    /// The cluster files.
    pub clusters: Vec<String>,
    /// The commands; not [`Search::Earlier`].
    pub searches: Vec<Search>,
    /// The number of campaigns for each pair of cluster and command.
    pub trials: u32,
    /// The parameters of all campaigns.
    pub settings: Settings,
    /// The further strategies that are switched off.
    pub without: Without,
    /// The directory of the results.
    pub directory: PathBuf,
    /// The number of campaigns that run at the same time.
    pub jobs: usize,
}

/// One campaign and its result: one line in the file.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Trial {
    cluster: String,
    search: Search,
    number: u32,
    #[serde(flatten)]
    result: WithCanaries,
}

/// The results of one command on one cluster.
#[derive(Debug, Serialize)]
struct Outcome {
    cluster: String,
    search: Search,
    trials: usize,
    /// The means over the campaigns.
    bugs: f64,
    runs: f64,
    /// The campaigns with a violation, although the server should be correct.
    with_violations: usize,
    canaries: BTreeMap<String, Triggered>,
}

#[derive(Debug, Serialize)]
struct Triggered {
    found: usize,
    /// `None` if it is beyond the limit.
    median_seconds: Option<f64>,
}

/// The results of all commands on all clusters.
pub struct CanaryReport<'a> {
    benchmark: &'a Canaries,
    outcomes: Vec<Outcome>,
}

impl Canaries {
    /// Runs the missing campaigns until all are complete or `stop` is set, and reports how many are done.
    pub fn run(&self, stop: &AtomicBool, progress: &(dyn Fn(usize, usize) + Sync)) -> Result<CanaryReport<'_>, Error> {
        let (journal, known) =
            Journal::open::<_, Trial>(self.directory.join("canaries.jsonl"), &self.without.header(&self.settings))?;
        let pairs: Vec<_> =
            self.clusters.iter().flat_map(|it| self.searches.iter().map(move |search| (it, *search))).collect();
        let wanted: Vec<_> =
            (0..self.trials).flat_map(|number| pairs.iter().map(move |pair| (*pair, number))).collect();
        let done = AtomicUsize::new(0);
        let trials = Journal::in_parallel(&wanted, self.jobs, |&((cluster, search), number)| {
            let earlier = known.iter().find(|it| (&it.cluster, it.search, it.number) == (cluster, search, number));
            let trial = match earlier {
                Some(trial) => Some(trial.clone()),
                None => journal.record(stop, || self.trial(cluster, search, number))?,
            };
            progress(done.fetch_add(1, Ordering::Relaxed) + 1, wanted.len());
            Ok(trial)
        })?;
        let trials: Vec<_> = trials.into_iter().flatten().collect();
        let outcomes =
            pairs.into_iter().filter_map(|(cluster, search)| Outcome::of(&trials, cluster, search)).collect();
        Ok(CanaryReport { benchmark: self, outcomes })
    }

    fn failures(&self) -> PathBuf {
        self.directory.join("failures")
    }

    fn trial(&self, cluster: &str, search: Search, number: u32) -> Result<Trial, Error> {
        let cannot = cannot("run a campaign");
        let (corpus, seed) =
            (tempfile::tempdir().map_err(cannot)?, seeds::mix(self.settings.seed, "canaries", number.into()));
        let arm = if search == Search::Fuzz { Arm::Guided } else { Arm::Baselines };
        let mut command = std::process::Command::new(std::env::current_exe().map_err(cannot)?);
        command.env(system_file::VARIABLE, cluster);
        command.args(["worker-bench", scenarios::swarm::NAME, "--system", system_file::SYSTEM, "--arm", arm.name()]);
        command.arg("--corpus").arg(corpus.path()).arg("--failures").arg(self.failures());
        command.args(["--seed", &seed.to_string(), "--cpu-milliseconds", &self.settings.cpu_milliseconds.to_string()]);
        command.args(self.without.arguments(&self.settings.without));
        let what = format!("the canaries of {} ({}, seed {seed})", cluster.escape_debug(), search.name());
        Ok(Trial { cluster: cluster.into(), search, number, result: result_of(command, &what, &self.failures())? })
    }
}

impl Outcome {
    fn of(all: &[Trial], cluster: &str, search: Search) -> Option<Outcome> {
        let of_cluster = || all.iter().filter(|trial| trial.cluster == cluster);
        let own: Vec<_> = of_cluster().filter(|trial| trial.search == search).map(|trial| &trial.result).collect();
        let names: BTreeSet<_> = of_cluster().flat_map(|trial| trial.result.canaries.keys()).collect();
        let triggered = |name: &String| {
            let time = |it: &&WithCanaries| {
                it.canaries.get(name).copied().flatten().map_or((it.found.seconds, false), |at| (at, true))
            };
            let times: Vec<_> = own.iter().map(time).collect();
            (
                name.clone(),
                Triggered { found: times.iter().filter(|time| time.1).count(), median_seconds: median(&times) },
            )
        };
        let canaries: BTreeMap<_, _> = names.into_iter().map(triggered).collect();
        let trials = Some(own.len()).filter(|trials| *trials > 0)?;
        Some(Outcome {
            cluster: cluster.into(),
            search,
            trials,
            bugs: canaries.values().map(|it| it.found).sum::<usize>() as f64 / trials as f64,
            runs: own.iter().map(|it| it.found.runs).sum::<u64>() as f64 / trials as f64,
            with_violations: own.iter().filter(|it| it.found.unplanted > 0).count(),
            canaries,
        })
    }
}

impl CanaryReport<'_> {
    /// A table for each cluster.
    pub fn human(&self) -> String {
        let mut report = String::new();
        for outcomes in self.outcomes.chunk_by(|one, other| one.cluster == other.cluster) {
            let cluster = text::printable(&outcomes[0].cluster);
            let mut table =
                Table::new([cluster.as_str()].into_iter().chain(outcomes.iter().map(|it| it.search.name())));
            let mut add = |name: &str, cell: &dyn Fn(&Outcome) -> String| {
                table.add_row([name.to_string()].into_iter().chain(outcomes.iter().map(cell)));
            };
            for name in outcomes[0].canaries.keys() {
                add(name, &|outcome| {
                    let Triggered { found, median_seconds } = outcome.canaries[name];
                    let time = median_seconds.map_or_default(|seconds| format!(" ({seconds:.1} s)"));
                    format!("{found}/{}{time}", outcome.trials)
                });
            }
            add("bugs in a campaign", &|outcome| format!("{:.1}", outcome.bugs));
            add("runs in a campaign", &|outcome| format!("{:.0}", outcome.runs));
            let _ = writeln!(report, "{table}\n");
            if outcomes[0].canaries.is_empty() {
                let _ = writeln!(report, "no process of {cluster} stated a `reachable` property `canary NAME`\n");
            }
        }
        report.push_str("how many campaigns triggered each canary, and the median CPU time\n");
        if self.outcomes.iter().any(|outcome| outcome.with_violations > 0) {
            let _ = writeln!(report, "some runs broke an invariant: see {}", text::path(&self.benchmark.failures()));
        }
        report
    }

    /// A line for each cluster and command: cluster, command, campaigns, bugs and runs in a campaign.
    pub fn compact(&self) -> String {
        let line = |it: &Outcome| {
            format!(
                "{} {} {} {:.2} {:.0}\n",
                text::printable(&it.cluster),
                it.search.name(),
                it.trials,
                it.bugs,
                it.runs
            )
        };
        self.outcomes.iter().map(line).collect()
    }

    /// The report as JSON.
    pub fn json(&self) -> serde_json::Value {
        let settings = &self.benchmark.settings;
        json!({ "version": terminal::JSON_VERSION, "command": "bench", "settings": settings, "results": self.outcomes })
    }
}
