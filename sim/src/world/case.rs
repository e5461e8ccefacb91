//! A case contains everything that a run depends on; an outcome contains all of its results. A run is a function from
//! case to outcome.

use serde::{Deserialize, Serialize};

use crate::base::ids::ReplicaSet;
use crate::base::random::{below, prf};
use crate::base::steps::{InputStep, Recipe, STEPS_MAX, StepFeed};
use crate::base::time::Time;
use crate::config::servers::ServerSettings;
use crate::config::spec::Config;
use crate::invariants::Violation;
use crate::invariants::check_filter::CheckFilter;
use crate::observers::mark::Mark;
use crate::observers::service::Service;
use crate::plan::{ACTIONS_MAX, Action};
use crate::protocol::step::Step;

/// Everything that a run depends on.
///
/// Releases add fields, so end a literal with `..Case::default()`.
// A failure file stores a further field by its name, unless it has its default. So that has to mean "as before".
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// The system under test, by name.
    pub system: String,
    /// The name of the scenario that it was built from.
    pub scenario: String,
    /// The whole effective configuration.
    pub config: Config,
    /// The seed of all random decisions.
    pub seed: u64,
    /// The replicas that lie.
    pub liars: ReplicaSet,
    /// The actions: the scenario's own, then the plan's.
    pub actions: Vec<Action>,
    /// The names of the planted bugs that are switched on.
    pub bugs: Vec<String>,
    /// The marks that the run has to show; otherwise it is vacuous.
    pub marks: Vec<Mark>,
    /// The steps; with `None`, they follow from the seed.
    pub steps: Option<Vec<InputStep>>,
    /// What the run checks.
    pub checks: CheckFilter,
    /// The settings that only servers have.
    pub servers: ServerSettings,
    /// Whether a core has to serve before all replicas are healed.
    pub tests_failover: bool,
}

/// The event at which a run branches off, and what changes after it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Branch {
    /// The last event that both runs share; 0 for none.
    pub after: u64,
    /// What changes after it.
    pub onward: Onward,
}

/// The changes after the branch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Onward {
    /// Actions of the plan that have not begun are left out. Those that have begun continue: a fault until it ends, a
    /// lie until it was told as often as ordered.
    Planless,
    /// The same, with a new seed for all random decisions. Liars tell no further lies, since a lie has no effect before
    /// it is told.
    Reseeded(u64),
}

/// How a case is run. No file stores this.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "independent settings")]
pub struct RunOptions {
    /// Whether the trace keeps every observation.
    pub record: bool,
    /// The event after which the run becomes another one.
    pub branch: Option<Branch>,
    /// Whether the executor confirms a stall by a longer run. A stored stall needs no such run.
    pub confirms_stall: bool,
    /// Whether this is that longer run.
    pub waits_longer: bool,
    /// Whether the first violation outside the fault model ends the run, if it has a diagnosis.
    pub stops_at_diagnosis: bool,
}

impl RunOptions {
    /// The case as it is.
    pub const PLAIN: RunOptions = RunOptions {
        record: false,
        branch: None,
        confirms_stall: false,
        waits_longer: false,
        stops_at_diagnosis: false,
    };
    /// The same with every observation.
    pub const RECORDED: RunOptions = RunOptions { record: true, ..RunOptions::PLAIN };

    /// By how much the time for a recovery is multiplied.
    pub(crate) fn patience(self) -> u64 {
        if self.waits_longer { 9 } else { 1 }
    }
}

impl Case {
    /// The steps that its run gets: those that it stores, or else those of its seed.
    pub fn given_steps(&self) -> Vec<InputStep> {
        self.feed().ask().to_vec()
    }

    pub(super) fn feed(&self) -> StepFeed {
        let Case { seed, ref config, .. } = *self;
        let (count, spares) = if self.servers.has_phases {
            let least = 16 << below(prf(seed, 0, 0, 6), 4);
            ((least + below(prf(seed, 1, 0, 6), least)) as usize, 0)
        } else {
            let requests = STEPS_MAX.min(config.workload.requests as usize);
            (requests, 3 * requests)
        };
        StepFeed::new(Recipe { seed, count, spares, heal_at: config.heal_at }, self.steps.clone())
    }

    /// The case as its scenario has made it: without its failover phase, and what else the engine adds for servers.
    #[must_use]
    pub fn without_draws(&self) -> Case {
        let ServerSettings { paced, kills, only_kills, has_phases, .. } = self.servers;
        let servers = ServerSettings { paced, kills, only_kills, has_phases, ..ServerSettings::default() };
        Case { servers, tests_failover: false, ..self.clone() }
    }

    /// Checks that the case can be run within bounded time and memory, and that a correct cluster can pass it.
    ///
    /// # Errors
    /// One line that says what is wrong.
    pub fn check(&self) -> Result<(), String> {
        self.config.check()?;
        self.check_bounds()
    }

    /// Checks only that it can be run within bounded time and memory.
    ///
    /// # Errors
    /// One line that says what is wrong.
    pub fn check_bounds(&self) -> Result<(), String> {
        self.config.check_bounds()?;
        if self.actions.len() > ACTIONS_MAX {
            return Err(format!("{} actions; at most {ACTIONS_MAX} are allowed", self.actions.len()));
        }
        if self.liars.len() > u32::from(self.config.cluster.byzantine) {
            return Err(format!(
                "{} Byzantine replicas; the configuration allows {}",
                self.liars.len(),
                self.config.cluster.byzantine
            ));
        }
        if self.marks.len() > 16 {
            return Err(format!("{} coverage goals; at most 16 are allowed", self.marks.len()));
        }
        let steps = self.steps.as_deref().unwrap_or_default();
        if steps.len() > STEPS_MAX || steps.iter().any(|step| step.pin.is_some() != steps[0].pin.is_some()) {
            return Err(format!("the steps are malformed, or more than {STEPS_MAX}"));
        }
        Ok(())
    }
}

/// The verdict of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Every invariant held and every mark was seen.
    Passed,
    /// Every invariant held, but these marks are missing.
    Vacuous(Vec<Mark>),
    /// An invariant that is owed was broken.
    Violated(Violation),
}

/// The results of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The verdict.
    pub verdict: Verdict,
    /// The digest of the whole trace.
    pub digest: u64,
    /// The number of simulated events.
    pub events: u64,
    /// The number of observations.
    pub observations: u64,
    /// The length of the run in simulated time.
    pub time: Time,
    /// The number of committed requests.
    pub committed: u64,
    /// The service that the clients got.
    pub service: Service,
    /// The number of actions that were carried out.
    pub actions_done: u32,
    /// The number of actions that were skipped.
    pub actions_skipped: u32,
    /// The step that broke the invariant, if the violation has one.
    pub step: Option<Step>,
    /// The entries of [`Case::checks`] whose violations the run saw.
    pub ignored: Vec<String>,
    /// The first violation outside the fault model, if any; it is never a failure.
    pub beyond_the_promise: Option<Violation>,
}
