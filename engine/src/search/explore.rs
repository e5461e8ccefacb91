//! The source of random cases: each seed gives one case of a scenario.

use std::time::Duration;

use scenarios::Scenario;
use serde::{Deserialize, Serialize};
use sim::Case;
use sim::invariants::check_filter::CheckFilter;

use crate::cases::fault_classes::{FaultClass, restrict};
use crate::cases::seeds;
use crate::execute::executor::Job;
use crate::execute::tally::Tally;
use crate::stored::kmb::Origin;
use crate::systems::SystemEntry;

/// What to explore, and how.
#[derive(Clone)]
pub struct Exploration {
    /// The system under test.
    pub system: &'static SystemEntry,
    /// The planted bugs that are switched on.
    pub bugs: Vec<String>,
    /// The known violations that the runs ignore.
    pub ignored: Vec<String>,
    /// The seed from which all other seeds are derived.
    pub seed: u64,
    /// The number of runs of each scenario.
    pub iterations: u64,
    /// The faults to keep; all of them if `None`.
    pub faults: Option<Vec<FaultClass>>,
    /// Whether every case is run twice, in two engines.
    pub check_determinism: bool,
    /// Whether coverage is counted.
    pub coverage: bool,
    /// The number of worker processes.
    pub jobs: usize,
}

/// The result of one scenario.
#[derive(Default, Serialize, Deserialize)]
pub struct Explored {
    /// The totals.
    pub tally: Tally,
    /// The elapsed real time.
    pub elapsed: Duration,
}

impl Exploration {
    /// One run of each scenario with exactly this seed, all faults and no bug.
    pub fn new(system: &'static SystemEntry, seed: u64) -> Self {
        Exploration {
            system,
            bugs: Vec::new(),
            ignored: Vec::new(),
            seed,
            iterations: 1,
            faults: None,
            check_determinism: false,
            coverage: false,
            jobs: 1,
        }
    }

    /// Generates the case of a seed.
    pub fn case(&self, scenario: &Scenario, seed: u64) -> Case {
        self.job(scenario, seed).case
    }

    fn job(&self, scenario: &Scenario, seed: u64) -> Job {
        let mut case = scenario.random_case(self.system.name, &self.bugs, seed);
        if let Some(classes) = &self.faults {
            restrict(&mut case, classes);
        }
        case.checks = CheckFilter::of(&self.ignored);
        let mut job = Job::drawn(scenario, case, Origin::Run { seed, scenario: scenario.name.to_string() });
        // The phase crashes nodes and cuts links, whichever classes were asked for.
        job.case.tests_failover &= self.faults.is_none();
        job
    }

    /// The case of the run with this number.
    pub(crate) fn numbered(&self, scenario: &Scenario, number: u64) -> Job {
        self.job(scenario, seeds::of_iteration(self.seed, scenario.name, number))
    }
}
