//! One trial: a search for one planted bug in a separate process, until the bug is found or the budget is used up.

use std::path::PathBuf;
use std::time::Duration;

use cpu_time::ProcessTime;
use scenarios::Draw;
use serde::{Deserialize, Serialize};
use sim::plan::RECORD_BYTES;
use sim::{Case, Verdict};

use crate::base::error::Error;
use crate::base::terminal;
use crate::cases::seeds;
use crate::cases::systems::{Engine, SystemEntry};
use crate::search::bench::needles;
use crate::search::counters;
use crate::search::fuzzing::opening;
use crate::search::fuzzing::worker::libfuzzer_flags;
use crate::search::fuzzing::{Driver, Harness, Next};
use crate::search::mutator::{Change, MutateBytes, Mutator};
use crate::search::summary::Slots;
use crate::search::targets::Target;

/// An upper bound on the actions of a random input (exclusive). The fresh plans of the guided search have the same
/// bound.
const RANDOM_ACTIONS_MAX: u64 = 16;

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
    /// How many coverage slots were reached.
    pub states: usize,
}

struct Trial {
    engine: Engine,
    target: Target,
    bugs: Vec<String>,
    caught_by: Vec<&'static str>,
    runs_max: u64,
    time_max: Duration,
    mutator: Mutator,
    slots: Slots,
    runs: u64,
}

/// Runs a trial and prints its result as a line of JSON.
pub fn run(options: &Options, driver: Driver) -> Result<u8, Error> {
    let (system, bugs) = (options.system, options.bugs.clone());
    let known = system.bugs.iter().filter(|bug| bugs.iter().any(|name| name == bug.name));
    let target = needles::target(system, &options.target)?;
    let mut trial = Trial {
        engine: Engine::for_search(system),
        mutator: Mutator::new(&target.choice).without(&options.without),
        target,
        caught_by: known.flat_map(|bug| bug.caught_by.iter().copied()).collect(),
        bugs,
        runs_max: options.runs.unwrap_or(u64::MAX),
        time_max: options.cpu_milliseconds.map_or(Duration::MAX, Duration::from_millis),
        slots: Slots::default(),
        runs: 0,
    };
    if options.arm.is_guided() {
        let seed = seeds::mix(options.seed, "guided", 0) as u32;
        let mut flags = libfuzzer_flags(seed.max(1));
        flags.extend(["-reload=0".into(), "-timeout=10".into()]);
        flags.push(options.corpus.clone().into_os_string());
        let code = match options.arm {
            Arm::Continued => driver(&flags, Box::new(trial)),
            _ => opening::search(&flags, driver, Box::new(trial), seed, &options.corpus),
        };
        return Ok(code as u8);
    }
    loop {
        let seed = seeds::mix(options.seed, "random", trial.runs);
        let case = match options.arm {
            Arm::Baselines => {
                let scenarios = trial.target.choice.scenarios();
                let picked = Draw::new(seed, "scenario").below(scenarios.len() as u64) as usize;
                scenarios[picked].random_case(system.name, &trial.bugs, seed)
            }
            _ => trial.target.case(&trial.bugs, &random_input(seed)),
        };
        if let Next::Leave(code) = trial.run(&case) {
            return Ok(code as u8);
        }
    }
}

/// A header and some actions, of random bytes.
fn random_input(seed: u64) -> Vec<u8> {
    let mut draw = Draw::new(seed, "input");
    let records = 1 + draw.below(RANDOM_ACTIONS_MAX) as usize;
    (0..records * RECORD_BYTES).map(|_| draw.below(256) as u8).collect()
}

impl Trial {
    /// Whether the case passes without the planted bug. Otherwise, the search has found something else.
    fn needs_the_bug(&self, case: &Case) -> bool {
        let correct = Case { bugs: Vec::new(), ..case.clone() };
        !matches!(Engine::new(self.engine.system()).run(&correct, false).verdict, Verdict::Violated(_))
    }

    fn run(&mut self, case: &Case) -> Next {
        let outcome = self.engine.run(case, false);
        self.runs += 1;
        for slot in self.engine.reached() {
            self.slots.insert(*slot);
        }
        let invariant = match &outcome.verdict {
            Verdict::Violated(violation) => Some(violation.invariant),
            _ => None,
        };
        let invariant = invariant.filter(|name| self.caught_by.contains(name) && self.needs_the_bug(case));
        let time = ProcessTime::now().as_duration();
        if invariant.is_none() && self.runs < self.runs_max && time < self.time_max {
            return Next::Continue;
        }
        let found = Found {
            runs: self.runs,
            seconds: time.as_secs_f64(),
            invariant: invariant.map(str::to_string),
            states: self.slots.count(),
        };
        match terminal::print_json(&found) {
            Ok(()) => Next::Leave(0),
            Err(_) => Next::Leave(i32::from(crate::base::exit::IO)),
        }
    }
}

impl Harness for Trial {
    fn test(&mut self, input: &[u8]) -> Next {
        let case = self.target.case(&self.bugs, input);
        let next = self.run(&case);
        counters::publish(self.engine.reached());
        self.mutator.saw(input, self.engine.reached(), self.engine.moments(), self.engine.simulated());
        next
    }

    fn reached(&self) -> &[u32] {
        self.engine.reached()
    }

    fn mutate(&mut self, data: &mut [u8], size: usize, max: usize, seed: u32, bytes: Option<MutateBytes>) -> usize {
        self.mutator.mutate(data, size, max, seed, bytes)
    }
}
