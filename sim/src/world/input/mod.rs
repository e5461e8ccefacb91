//! All that a run depends on, in plain fields. The executor and the world take this type.
//!
//! [`Case`] is a released struct, so it gets no further field. A new setting goes here, and into `encoding.rs`.

pub mod encoding;

use crate::base::random::{below, prf};
use crate::base::steps::{InputStep, Recipe, STEPS_MAX, StepFeed};
use crate::config::servers::ServerInput;
use crate::invariants::check_filter::CheckFilter;
use crate::world::case::Case;

/// The input of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunInput {
    /// The cluster, the seed and the actions. Unlike [`RunInput::to_case`], it encodes none of the other fields.
    pub plain: Case,
    /// The steps; with `None`, they follow from the seed.
    pub steps: Option<Vec<InputStep>>,
    /// What the run checks.
    pub checks: CheckFilter,
    /// The settings that only servers have.
    pub servers: ServerInput,
    /// How the run is judged after its faults.
    pub ending: RunEnding,
}

/// What follows the faults. The default is the ending of the cases that earlier releases stored.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "independent settings")]
pub struct RunEnding {
    /// Whether a core has to serve before all replicas are healed.
    pub tests_failover: bool,
    /// Whether the executor confirms a stall by a longer run. No case encodes this: a stored stall needs no such run.
    pub confirms_stall: bool,
    /// Whether this is that longer run.
    pub waits_longer: bool,
    /// Whether the first violation beyond the promise ends the run, if it has a diagnosis. No case encodes this either.
    pub stops_at_diagnosis: bool,
}

impl RunEnding {
    /// By how much the time for a recovery is multiplied.
    pub fn patience(self) -> u64 {
        if self.waits_longer { 9 } else { 1 }
    }

    /// The same for the events that the run may have.
    pub(super) fn length(self) -> u64 {
        self.patience() << u8::from(self.tests_failover)
    }
}

impl RunInput {
    pub(super) fn feed(&self) -> StepFeed {
        let Case { seed, ref config, .. } = self.plain;
        let (count, spares) = if self.servers.has_phases {
            let least = 16 << below(prf(seed, 0, 0, 6), 4);
            ((least + below(prf(seed, 1, 0, 6), least)) as usize, 0)
        } else {
            let requests = STEPS_MAX.min(config.workload.requests as usize);
            (requests, 3 * requests)
        };
        StepFeed::new(Recipe { seed, count, spares, heal_at: config.heal_at }, self.steps.clone())
    }
}

/// The steps that a case stores, if any.
pub fn stored_steps(case: &Case) -> Option<Vec<InputStep>> {
    RunInput::from(case).steps
}

/// The steps that a run of the case gets: those that it stores, or else those of its seed.
pub fn steps_of(case: &Case) -> Vec<InputStep> {
    RunInput::from(case).feed().ask().to_vec()
}

/// Replaces the steps that a case stores.
pub fn store_steps(case: &mut Case, steps: Option<&[InputStep]>) {
    *case = RunInput { steps: steps.map(<[_]>::to_vec), ..RunInput::from(&*case) }.into();
}
