//! One trial: a search for one planted bug in a separate process, until the bug is found or the budget is used up.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;

use scenarios::Draw;
use scenarios::remarks::CANARY;
use serde::{Deserialize, Serialize};
use sim::plan::RECORD_BYTES;

use crate::base::error::Error;
use crate::base::{descendants, exit, terminal};
use crate::cases::seeds;
use crate::execute::executor::{Executor, Job, Run};
use crate::execute::tally::Slots;
use crate::measure::bench::needles;
use crate::measure::bench::without::Without;
use crate::process::subprocess::Limits;
use crate::search::counters;
use crate::search::fuzzing::opening;
use crate::search::fuzzing::worker::libfuzzer_flags;
use crate::search::fuzzing::{Driver, Harness, Next};
use crate::search::mutator::{Change, MutateBytes, Mutator};
use crate::search::targets::Target;
use crate::stored::kmb::Origin;
use crate::stored::known::{Known, KnownBug};
use crate::systems::{Engine, SystemEntry};

/// An upper bound on the actions of a random input (exclusive). The fresh plans of the guided search have the same
/// bound.
const RANDOM_ACTIONS_MAX: u64 = 16;

/// As the rule of a wanted cause, this stands for any violation.
pub const ANY_RULE: &str = "*";

/// A way to search.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "clap", derive(clap::ValueEnum))]
#[serde(rename_all = "kebab-case")]
pub enum Arm {
    /// Guided by coverage as in `vopr fuzz`, from an empty corpus.
    Guided,
    /// Random bytes as inputs, with the same decoder.
    Random,
    /// Random cases as in `vopr run`.
    Baselines,
    /// Guided, from the corpus that a search of the correct system left, as where a project is fuzzed all the time.
    Continued,
}

impl Arm {
    /// Its name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Arm::Guided => "guided",
            Arm::Random => "random",
            Arm::Baselines => "baselines",
            Arm::Continued => "continued",
        }
    }

    /// Whether coverage guides it.
    pub fn is_guided(self) -> bool {
        matches!(self, Arm::Guided | Arm::Continued)
    }
}

/// The parameters of a trial.
#[derive(Clone)]
pub struct Options {
    /// The fuzz target.
    pub target: String,
    /// How to search.
    pub arm: Arm,
    /// The system under test.
    pub system: &'static SystemEntry,
    /// The planted bugs that are switched on.
    pub bugs: Vec<String>,
    /// The seed from which all random decisions are derived.
    pub seed: u64,
    /// The CPU time of this process after which the trial ends.
    pub cpu_milliseconds: Option<u64>,
    /// The number of runs after which the trial ends.
    pub runs: Option<u64>,
    /// The directory where libFuzzer keeps its inputs. It begins with those that are there.
    pub corpus: PathBuf,
    /// The directory for violations that need no planted bug.
    pub failures: PathBuf,
    /// The changes that are switched off in the mutator.
    pub without: Vec<Change>,
}

/// The result of a trial.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Found {
    /// How many cases it ran.
    pub runs: u64,
    /// The CPU time used, in seconds.
    pub seconds: f64,
    /// The broken invariant; `None` if the budget was used up first.
    pub invariant: Option<String>,
    /// How many coverage slots were reached; 0 without guidance.
    pub states: usize,
    /// How many rules were broken without the planted bug. A case for each is saved.
    #[serde(default)]
    pub unplanted: usize,
}

/// The result of a trial, with the CPU time at which each canary of the system was first triggered, if it was.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct WithCanaries {
    #[serde(flatten)]
    pub found: Found,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub canaries: BTreeMap<String, Option<f64>>,
    /// For servers that take steps: the number of edges that they have reached,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    edges: Option<usize>,
    /// and the CPU time at which each rule was first broken.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    broken: BTreeMap<String, f64>,
}

struct Trial {
    executor: Executor,
    target: Target,
    wanted: Wanted,
    runs_max: u64,
    time_max: Duration,
    mutator: Mutator,
    slots: Slots,
    runs: u64,
    canaries: BTreeMap<String, Option<f64>>,
    broken: BTreeMap<String, f64>,
}

/// What a trial looks for.
struct Wanted {
    bugs: Vec<String>,
    /// The cause that is looked for in a system without a planted bug.
    cause: Known,
    /// Whether the last run ended at another cause, which the user would know.
    met_another: bool,
    failures: PathBuf,
    /// The invariants and rules that were broken without the planted bug.
    unplanted: BTreeSet<(&'static str, &'static str)>,
}

/// Runs a trial and prints its result as a line of JSON.
pub fn run(options: &Options, driver: Driver) -> Result<u8, Error> {
    run_until(options, None, driver)
}

/// The same; with a cause, the trial looks for that instead of a planted bug.
pub fn run_until(options: &Options, wanted: Option<KnownBug>, driver: Driver) -> Result<u8, Error> {
    run_without(options, &Without::default(), wanted, driver)
}

pub(super) fn run_without(
    options: &Options,
    without: &Without,
    wanted: Option<KnownBug>,
    driver: Driver,
) -> Result<u8, Error> {
    let mut trial = Trial::new(options)?;
    if let Some(name) = without.0.iter().find(|name| !trial.mutator.switch_off(name)) {
        return Err(Error::usage(format!("--without: the search of {} has no strategy {name}", options.system.name)));
    }
    if let Some(wanted) = wanted {
        trial.wanted.cause.add(wanted);
    }
    if options.arm.is_guided() {
        let seed = seeds::mix(options.seed, "guided", 0) as u32;
        let mut flags = libfuzzer_flags(seed.max(1));
        let timeout = Limits::usual().time_of_a_run().as_secs();
        flags.extend(["-reload=0".into(), format!("-timeout={timeout}").into()]);
        flags.push(options.corpus.clone().into_os_string());
        let code = match options.arm {
            Arm::Continued => driver(&flags, Box::new(trial)),
            _ => opening::search(&flags, driver, Box::new(trial), seed, &options.corpus),
        };
        return Ok(code as u8);
    }
    loop {
        let seed = seeds::mix(options.seed, "random", trial.runs);
        let next = if options.arm == Arm::Baselines {
            let scenarios = trial.target.choice.scenarios();
            let picked = Draw::new(seed, "scenario").below(scenarios.len() as u64) as usize;
            let case = scenarios[picked].random_case(options.system.name, &trial.wanted.bugs, seed);
            let origin = Origin::Run { seed, scenario: case.scenario.clone() };
            trial.run(Job::plain(case, origin))
        } else {
            trial.run_input(&random_input(seed))
        };
        if let Next::Leave(code) = next {
            return Ok(code as u8);
        }
    }
}

/// The CPU time of this process, with that of its nodes.
fn cpu_time() -> Duration {
    let usage = descendants::usage(std::process::id());
    usage.map_or_else(crate::base::run_time::used, |usage| Duration::from_millis(10 * usage.ticks))
}

/// A header and some actions, of random bytes.
fn random_input(seed: u64) -> Vec<u8> {
    let mut draw = Draw::new(seed, "input");
    let records = 1 + draw.below(RANDOM_ACTIONS_MAX) as usize;
    (0..records * RECORD_BYTES).map(|_| draw.below(256) as u8).collect()
}

impl Wanted {
    /// The broken invariant, if the run is a find. Saves the first run of each other kind of failure.
    fn found_by(&mut self, run: &Run<'_>) -> std::io::Result<Option<&'static str>> {
        let system = run.engine.system();
        let broken = |run: &Run<'_>| run.violation().map(|violation| (violation.invariant, violation.rule));
        let wanted = self.cause.entries().first();
        let is_another = |wanted: &KnownBug| wanted.rule != ANY_RULE && self.cause.ends(&run.outcome).is_none();
        self.met_another = broken(run).is_some() && wanted.is_some_and(is_another);
        let found = broken(run).filter(|_| !self.met_another).map(|(invariant, _)| invariant);
        if found.is_some() && wanted.is_none() {
            // A case that also fails without the planted bug shows a fault of the system itself, or a false alarm.
            let mut correct = run.case.clone();
            correct.bugs.retain(|bug| !self.bugs.contains(bug));
            let mut executor = Executor::new(Engine::new(system), Known::default());
            let control = executor.run(Job { case: correct, options: run.options, origin: run.origin.clone() });
            let Some(ending) = broken(&control) else { return Ok(found) };
            if self.unplanted.insert(ending) {
                control.kmb().write_new(&self.failures)?;
            }
            return Ok(None);
        }
        // Several bugs of a server may break one rule, so somebody has to look at the run.
        let ending = broken(run).or(run.result.failing_cut_off().map(|_| ("", "cut off")));
        if system.is_described() && ending.is_some_and(|ending| found.is_some() || self.unplanted.insert(ending)) {
            run.kmb().write_new(&self.failures)?;
        }
        Ok(found)
    }
}

impl Trial {
    fn new(options: &Options) -> Result<Self, Error> {
        let system = options.system;
        let target = needles::target(system, &options.target)?;
        // A search without guidance must not pay for coverage and snapshots, which it does not use.
        let engine = if options.arm.is_guided() { Engine::for_search } else { Engine::without_coverage };
        Ok(Trial {
            executor: Executor::new(engine(system), Known::default()),
            mutator: Mutator::new(&target.choice).without(&options.without),
            target,
            wanted: Wanted {
                bugs: options.bugs.clone(),
                cause: Known::default(),
                met_another: false,
                failures: options.failures.clone(),
                unplanted: BTreeSet::new(),
            },
            runs_max: options.runs.unwrap_or(u64::MAX),
            time_max: options.cpu_milliseconds.map_or(Duration::MAX, Duration::from_millis),
            slots: Slots::default(),
            runs: 0,
            canaries: BTreeMap::new(),
            broken: BTreeMap::new(),
        })
    }

    fn run_input(&mut self, input: &[u8]) -> Next {
        self.run(self.target.decoded(&self.wanted.bugs, input))
    }

    fn run(&mut self, input: Job) -> Next {
        let run = self.executor.run(input);
        self.runs += 1;
        for slot in run.engine.reached() {
            self.slots.insert(*slot);
        }
        let Ok(invariant) = self.wanted.found_by(&run) else { return Next::Leave(exit::IO.into()) };
        let time = cpu_time();
        for met in run.engine.properties() {
            if let Some(name) = met.property.message.strip_prefix(CANARY) {
                let first = self.canaries.entry(name.into()).or_default();
                *first = first.or(met.reached.then_some(time.as_secs_f64()));
            }
        }
        if let Some(violation) = run.violation().filter(|_| run.engine.step_feed().steps().is_some()) {
            self.broken.entry(violation.rule.into()).or_insert(time.as_secs_f64());
        }
        if invariant.is_none() && self.runs < self.runs_max && time < self.time_max {
            return Next::Continue;
        }
        let found = Found {
            runs: self.runs,
            seconds: time.as_secs_f64(),
            invariant: invariant.map(str::to_string),
            states: self.slots.count(),
            unplanted: self.wanted.unplanted.len(),
        };
        let (canaries, broken) = (std::mem::take(&mut self.canaries), std::mem::take(&mut self.broken));
        let edges = self.mutator.edges();
        match terminal::print_json(&WithCanaries { found, canaries, edges, broken }) {
            Ok(()) => Next::Leave(0),
            Err(_) => Next::Leave(exit::IO.into()),
        }
    }
}

impl Harness for Trial {
    fn test(&mut self, input: &[u8]) -> Next {
        let next = self.run_input(input);
        self.mutator.saw_run(input, &self.executor.engine, self.wanted.met_another);
        if self.mutator.was_new() {
            counters::publish(self.executor.engine.reached());
        }
        next
    }

    fn reached(&self) -> &[u32] {
        self.executor.engine.reached()
    }

    fn mutate(&mut self, data: &mut [u8], size: usize, max: usize, seed: u32, bytes: Option<MutateBytes>) -> usize {
        self.mutator.mutate(data, size, max, seed, bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stored::kmb::Failure;
    use crate::systems::default_system;

    fn options(bug: &str, failures: &tempfile::TempDir) -> Options {
        Options {
            target: "baseline".into(),
            arm: Arm::Random,
            system: default_system(),
            bugs: vec![bug.into()],
            seed: 0,
            cpu_milliseconds: None,
            runs: None,
            corpus: PathBuf::new(),
            failures: failures.path().into(),
            without: Vec::new(),
        }
    }

    #[test]
    fn a_bug_is_found_by_an_invariant_that_its_list_lacks() {
        let failures = tempfile::tempdir().expect("a folder");
        let options = options("commit-quorum-minus-one", &failures);
        let listed = options.system.find_bug(&options.bugs[0]).expect("a bug").caught_by;
        let scenario = scenarios::ScenarioType::CrashDuringCommit.create_scenario();
        let mut trial = Trial::new(&options).expect("a trial");
        assert!((0..200).any(|seed| {
            let checks = sim::invariants::check_filter::CheckFilter::of(listed);
            let case = sim::Case { checks, ..scenario.random_case("vsr", &options.bugs, seed) };
            !matches!(trial.run(Job::plain(case, Origin::Run { seed, scenario: scenario.name.into() })), Next::Continue)
        }));
    }

    #[test]
    fn a_violation_that_needs_no_planted_bug_is_saved_once_and_does_not_end_the_trial() {
        let failures = tempfile::tempdir().expect("a folder");
        let options = options("one-liar-expected", &failures);
        let mut trial = Trial::new(&options).expect("a trial");
        // Another bug stands for a fault of the system itself.
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../corpus/needles/view-led-twice.kmb");
        let faulty = Failure::read(path.as_ref()).expect("a failure").case;
        let case = sim::Case { bugs: [options.bugs, faulty.bugs.clone()].concat(), ..faulty.clone() };
        for _ in 0..2 {
            let next = trial.run(Job::plain(case.clone(), Origin::Run { seed: 0, scenario: case.scenario.clone() }));
            assert!(matches!(next, Next::Continue));
        }
        let files = failures.path().read_dir().expect("a folder").flatten();
        let saved: Vec<_> = files.map(|file| Failure::read(&file.path()).expect("a failure").case).collect();
        assert_eq!(saved, [faulty]);
    }
}
