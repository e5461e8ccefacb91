//! The time for a recovery that the user of a deployment has stated. It may be shorter than the run's own `heal_max`.

use crate::base::time::Time;
use crate::base::words::time;
use crate::invariants::liveness;
use crate::world::core::Core;
use crate::world::deployment::Deployment;
use crate::world::system::System;

impl<S: System> Core<S> {
    /// How long the clients of a workload may take to find a node that serves: each of the others may let them time out.
    fn time_to_notice(&self) -> Option<Time> {
        let callers = self.callers.as_ref().filter(|callers| callers.recorder().is_some())?;
        Some(self.config.workload.timeout * Time::from(callers.settings.nodes.len()))
    }

    /// The time in which the workload has to be served, if the user has stated one.
    pub(super) fn stated_time(&self) -> Option<Time> {
        let spare = self.deployment()?.time_past_deadline()?;
        Some(self.config.heal_max.saturating_sub(spare) + self.time_to_notice()?)
    }

    /// The heal phase begins.
    pub(super) fn set_deadline(&mut self) {
        self.failover.stated_deadline = self.stated_time().map(|it| self.delayed_until().max(self.now) + it);
    }

    /// Notes a workload that is still without service at the deadline. The run goes on, since it may show more.
    #[cold]
    pub(super) fn meet_deadline(&mut self) {
        self.failover.stated_deadline = None;
        let before = self.now.saturating_sub(self.time_to_notice().unwrap_or(0));
        let Some(callers) = self.callers.as_ref().filter(|callers| callers.has_failed_since(before)) else { return };
        let speed = self.trace.timing.speed;
        let (waited, missing) = (time(self.stated_time().unwrap_or(0) * speed), callers.unanswered());
        let seen = format!("after {waited}, {}; service came back later", missing.unwrap_or_default());
        self.failover.late = Some(liveness::unserved(seen, false, (self.now, self.event), &self.cluster_view));
    }

    /// At the end of a run that would pass, reports that its service came too late.
    pub(super) fn report_late_service(&mut self) {
        let is_judged = self.violation.is_none() && self.trace.cut_off.is_none();
        let is_owed = is_judged && self.deployment().is_some_and(Deployment::owes_service);
        if let Some(violation) = self.failover.late.take().filter(|_| is_owed) {
            self.step = self.stall();
            self.broken(violation);
        }
    }
}
