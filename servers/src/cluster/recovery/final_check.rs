//! The command `final` has to succeed after quiescence. It also tests a failover that nothing else has tested.

use std::rc::Rc;

use sim::Time;
use sim::recovery::deadline::Reason;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::{Missing, Moment, Service, Shortfall};

use super::setting::Setting;

pub(in crate::cluster) const INVARIANT: &str = "final_check";
/// Its attempts are numbered apart from those of a test.
const FIRST_ATTEMPT: u32 = 1 << 16;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::cluster) enum FinalState {
    /// This phase does not need it, or no longer.
    #[default]
    Idle,
    /// It runs once the other checks are complete, if they have asked the nodes for nothing.
    OnStandby,
    Due,
    Running,
    Passed,
    Failed(Shortfall),
}

#[derive(Clone)]
pub(in crate::cluster) struct FinalCheck {
    setting: Rc<Setting>,
    pub state: FinalState,
    attempts: u32,
    /// Whether the last attempt began after the deadline.
    pub is_last_attempt: bool,
}

impl FinalCheck {
    pub(crate) fn new(setting: Rc<Setting>) -> FinalCheck {
        FinalCheck { setting, state: FinalState::Idle, attempts: 0, is_last_attempt: false }
    }

    pub(crate) fn start(&mut self, moment: &Moment) {
        assert_eq!(self.state, FinalState::Due, "only a command that is due runs");
        (self.state, self.is_last_attempt) = (FinalState::Running, moment.overdue_since.is_some());
        self.attempts += 1;
    }

    /// Whether the driver has to stand still for it.
    pub(crate) fn has_the_machine(&self) -> bool {
        !matches!(self.state, FinalState::Idle | FinalState::OnStandby)
    }
}

impl Service for FinalCheck {
    fn begin(&mut self, moment: &Moment) {
        self.state = match moment.phase {
            RunPhase::Failover { .. } => FinalState::OnStandby,
            RunPhase::FinalReads => FinalState::Due,
            _ => FinalState::Idle,
        };
    }

    fn missing(&self, _: &Moment) -> Option<Missing> {
        match self.state {
            FinalState::Idle | FinalState::Passed => None,
            FinalState::Failed(_) => Some(Missing::LastAttempt),
            _ => Some(Missing::Work),
        }
    }

    fn shortfall(&self, moment: &Moment) -> Shortfall {
        match &self.state {
            _ if moment.is_excused => Shortfall::Harmless,
            FinalState::Failed(shortfall) => shortfall.clone(),
            _ => Shortfall::Broken {
                rule: (INVARIANT, "the final command ended with a timeout"),
                expected: "exit code 0".into(),
                seen: "the command `final` had not ended".into(),
                is_of_client: false,
            },
        }
    }

    fn has_asked(&self) -> bool {
        self.state == FinalState::Passed
    }

    fn needs_time(&self, _: &Moment) -> Vec<(Reason, Time)> {
        let attempt = FIRST_ATTEMPT + self.attempts + u32::from(self.state == FinalState::Due);
        Vec::from_iter(self.has_the_machine().then_some((Reason::Work(attempt), self.setting.command_max)))
    }
}

#[cfg(test)]
mod tests {
    use sim::ReplicaSet;

    use super::super::setting::healing_at;
    use super::*;
    use crate::cluster::file::Habits;

    #[test]
    fn the_command_stands_by_in_a_failover_and_is_due_after_the_calm_period() {
        let mut check = FinalCheck::new(Setting::of_shop(Habits::default()));
        let in_phase = |phase| Moment { phase, ..healing_at(1) };
        let phases = [RunPhase::Failover { away: ReplicaSet(2) }, RunPhase::Heal, RunPhase::Calm, RunPhase::FinalReads];
        let states = phases.map(|phase| {
            check.begin(&in_phase(phase));
            (check.missing(&in_phase(phase)).is_some(), check.has_the_machine())
        });
        assert_eq!(states, [(true, false), (false, false), (false, false), (true, true)]);
        let overdue = Moment { overdue_since: Some(0), ..in_phase(RunPhase::FinalReads) };
        let time = check.needs_time(&overdue);
        check.start(&overdue);
        assert!(check.is_last_attempt && check.needs_time(&overdue) == time, "one attempt gets its time once");
    }
}
