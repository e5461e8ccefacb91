//! The time of each phase after the faults. No other file sets a deadline; `world/recovery.rs` extends one that has passed.

use crate::base::time::Time;
use crate::recovery::deadline::{Deadline, Reason};
use crate::recovery::phase::RunPhase;
use crate::world::core::Core;
use crate::world::event::Event;

impl Core {
    /// The deadline that the present phase gets if its time begins now.
    pub(super) fn deadline_of_phase(&self) -> Deadline {
        let usual_and = |reason, span| {
            let mut deadline = self.recovery.phases.usual_deadline(self.now);
            deadline.extend(reason, span);
            deadline
        };
        let (clients, is_library) = (self.workload_clients.as_deref(), self.deployment().is_none());
        match self.phase() {
            RunPhase::Faults => unreachable!("the plan ends the faults"),
            RunPhase::AwaitQuorum if is_library => Deadline::new(self.now, self.config.heal_max / 8),
            RunPhase::Heal if is_library && self.tests_hardening() => Deadline::new(self.now, self.time_to_heal()),
            RunPhase::Heal if is_library => self.recovery.phases.usual_deadline(self.now),
            // No system can serve while a fault still delays it.
            RunPhase::AwaitQuorum | RunPhase::Failover { .. } | RunPhase::Heal | RunPhase::FinalReads => {
                usual_and(Reason::Delay, self.delayed_until().saturating_sub(self.now))
            }
            // The final reads go on with this deadline.
            RunPhase::Calm => {
                let (_, end) = clients.and_then(|it| it.calm).expect("the calm period has its end");
                self.recovery.phases.usual_deadline(end)
            }
            // For each step. A write may need a calm period to show, and the pauses take some time to grow that long.
            RunPhase::ServiceCheck => {
                usual_and(Reason::Calm, clients.map_or(0, |it| it.settings.calm.saturating_mul(4)))
            }
        }
    }

    /// The time of a library's heal phase. A cluster that owes no progress needs only the time for the lies to take effect.
    pub(super) fn time_to_heal(&self) -> Time {
        (self.config.heal_max + self.recovery.phases.allowed()) / if self.tests_hardening() { 16 } else { 1 }
    }

    /// Gives the present phase its whole time from now on.
    pub(super) fn start_deadline(&mut self) {
        self.recovery.phases.set_deadline(self.deadline_of_phase());
        self.queue_end();
    }

    /// Before the heal phase, the checks for convergence notice the deadline.
    pub(super) fn queue_end(&mut self) {
        let is_polled = matches!(self.phase(), RunPhase::AwaitQuorum | RunPhase::Failover { .. });
        if let Some(end) = self.recovery.phases.end().filter(|_| !is_polled) {
            self.queue.push(end.max(self.now), Event::End);
        }
    }
}
