//! The operator has to finish the steps that are left after the faults, and their commands have to succeed.

use sim::Time;
use sim::invariants::liveness;
use sim::recovery::deadline::Reason;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::{Missing, Moment, Service, Shortfall};

use super::members::Members;
use super::setting::Setting;
use crate::cluster::operator::{Duty, Operator, TIMEOUTS_OF_A_HANG, Task};

const KEEPS_FAILING: &str = "an administrative command no longer succeeds";

pub(in crate::cluster) struct Operation<'a> {
    pub operator: &'a Operator,
    pub members: &'a Members,
    pub setting: &'a Setting,
    /// The phase in which commands are repeated.
    pub repeats_in: RunPhase,
}

impl Service for Operation<'_> {
    fn begin(&mut self, _: &Moment) {}

    fn missing(&self, moment: &Moment) -> Option<Missing> {
        // No client can be served while these commands fail.
        let is_stopped =
            self.operator.step().is_some_and(|step| matches!(step.task, Task::Restore(_) | Task::Rebuild(_)));
        if is_stopped && self.operator.last_failure.is_some() && moment.overdue_since.is_some() {
            return Some(Missing::LastAttempt);
        }
        let has_repetition = self.operator.steps.iter().any(|step| step.duty == Duty::Repetition);
        let is_open = match self.operator.step() {
            // The node that is not back is the cause, if the step waits for it.
            Some(step) if (step.waits || step.duty == Duty::Repetition) && !self.members.are_back(moment) => false,
            Some(step) if step.duty == Duty::Repetition => moment.phase == self.repeats_in,
            Some(_) => moment.phase == RunPhase::Heal || has_repetition && moment.phase == self.repeats_in,
            None => moment.phase == self.repeats_in && !self.operator.repetitions.is_empty(),
        };
        is_open.then_some(Missing::Work)
    }

    fn shortfall(&self, moment: &Moment) -> Shortfall {
        match (&self.operator.last_failure, self.operator.step().map_or("", |step| step.task.name())) {
            (Some(failure), _) => Shortfall::Broken {
                rule: (liveness::NAME, KEEPS_FAILING),
                expected: "a command that works without faults works after them".into(),
                seen: failure.clone(),
                is_of_client: false,
            },
            _ if moment.phase == RunPhase::FinalReads => Shortfall::Harmless,
            (None, "") => Shortfall::Undecided("an administrative operation has not ended in time".into()),
            (None, name) => Shortfall::Undecided(format!("the command `{name}` of `[admin]` has not ended in time")),
        }
    }

    fn has_asked(&self) -> bool {
        false
    }

    fn needs_time(&self, _: &Moment) -> Vec<(Reason, Time)> {
        // A command that has not failed outright may be slow, and gets time for attempts that double.
        let doublings = if self.operator.last_failure.is_some() { 0 } else { TIMEOUTS_OF_A_HANG };
        vec![(Reason::Operator, (self.setting.command_max << doublings) + self.setting.command_max)]
    }
}
