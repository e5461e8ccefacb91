//! Runs the phases after the faults: asks the [services](crate::recovery::service) what is missing, and carries out what
//! the [phases](crate::recovery::phases) decides. No other file reports that a deadline has passed.

use crate::base::ids::{ClientId, ReplicaId, ReplicaSet};
use crate::base::time::{SECOND, Time};
use crate::invariants::bft::PROGRESS;
use crate::invariants::{Violation, liveness};
use crate::observers::cut_off::{CutOff, CutOffKind};
use crate::recovery::deadline::{CAME_BACK, Reason};
use crate::recovery::phase::RunPhase;
use crate::recovery::phases::{Extension, Limits, Open};
use crate::recovery::service::{Missing, Moment, Service, Shortfall};
use crate::world::core::Core;
use crate::world::deployment::Deployment;
use crate::world::event::Event;
use crate::world::recovery_state::{Held, YieldsTo};
use crate::world::system::{Env, System};

/// On the clocks of servers. The usual deadline of a slow cluster is minutes, and nine of those cost minutes of CPU time.
const PATIENCE_MAX: Time = 600 * SECOND;

/// Where the run stands.
pub fn moment<S: System>(env: &Env<'_, S>) -> Moment {
    env.core.moment()
}

/// How much of its own time the system has left in this phase. A pause between two attempts must not be longer.
pub fn time_left<S: System>(env: &Env<'_, S>) -> Time {
    env.core.recovery.phases.time_left(env.core.now)
}

/// Whether this run confirms a stall.
pub fn is_confirming<S: System>(env: &Env<'_, S>) -> bool {
    env.core.run_options.waits_longer
}

/// A client has finished one of its steps, each of which has the whole time of a phase.
pub fn renew_deadline<S: System>(env: &mut Env<'_, S>) {
    if env.core.phase().is_recovery() {
        env.core.start_deadline();
    }
}

impl Core {
    #[inline]
    pub(crate) fn phase(&self) -> RunPhase {
        self.recovery.phases.phase()
    }

    #[inline]
    pub(crate) fn have_faults_ended(&self) -> bool {
        self.phase() != RunPhase::Faults
    }

    #[inline]
    pub(super) fn moment(&self) -> Moment {
        let phases = &self.recovery.phases;
        Moment {
            phase: phases.phase(),
            since: phases.since(),
            healed_at: phases.healed_at(),
            now: self.now,
            overdue_since: phases.overdue_since(),
            absent: self.lasting_faults(),
            damaged: self.deployment().map_or_default(Deployment::damaged),
            has_faults: self.sites.faults > 0,
            is_excused: self.deployment().is_some_and(|it| !it.guarantees_service()),
        }
    }

    /// Calls the function for the world's own clients, and then for the services of servers.
    #[inline]
    pub(super) fn each_service(&self, mut visit: impl FnMut(&dyn Service)) {
        match &self.workload_clients {
            Some(workload_clients) => visit(&**workload_clients),
            None => visit(&self.clients),
        }
        if let Some(servers) = self.deployment() {
            servers.each_service(&mut |service| visit(service));
        }
    }

    /// What the system has not shown at this moment.
    #[inline]
    pub(super) fn open_at(&self, moment: &Moment) -> Open {
        let mut open = Open::default();
        self.each_service(|service| open.add(service.missing(moment)));
        open.add(self.is_deployment_busy().then_some(Missing::Work));
        open.lacks_member &= !self.recovery.has_given_up_members;
        open
    }

    /// The words of the first service that misses this.
    pub(super) fn shortfall(&self, missing: Missing) -> Option<Shortfall> {
        let (moment, mut first) = (self.moment(), None);
        self.each_service(|service| {
            if first.is_none() && service.missing(&moment) == Some(missing) {
                first = Some(service.shortfall(&moment));
            }
        });
        first
    }

    /// The times for all phases. They are fixed when the faults end.
    pub(super) fn limits(&self) -> Limits {
        let (base, is_stated) = self.deployment().map_or((self.config.heal_max, false), Deployment::time_to_recover);
        let patient = base.saturating_mul(self.run_options.patience());
        let longest = match self.deployment() {
            None => patient,
            Some(_) => patient.min((PATIENCE_MAX / self.trace.timing.speed.max(1)).max(base.saturating_mul(2))),
        };
        // Each node but one may let a client time out.
        let nodes = self
            .workload_clients
            .as_ref()
            .filter(|_| self.deployment().is_some())
            .map_or(0, |it| it.settings.nodes.len());
        Limits {
            base,
            is_stated,
            confirmation: longest - base,
            notice: self.config.workload.timeout * Time::from(nodes),
        }
    }

    /// Tells all services that the present phase begins, or begins anew.
    pub(super) fn begin_services(&mut self) {
        let moment = self.moment();
        match &mut self.workload_clients {
            Some(workload_clients) => workload_clients.begin(&moment),
            None => self.clients.begin(&moment),
        }
        if let Some(servers) = self.deployment() {
            servers.each_service(&mut |service| service.begin(&moment));
        }
        self.wake_deployment();
    }

    /// The run has nothing more to show.
    pub(crate) fn close_run(&mut self) {
        self.recovery.phases.close(self.now);
        self.queue.push(self.now, Event::End);
    }

    /// Starts the replicas that are down, and lets the clients ask again.
    pub(super) fn bring_back(&mut self) {
        for id in (0..self.replicas()).map(ReplicaId).filter(|id| !self.nodes[id.index()].up) {
            self.queue.push(self.now, Event::Boot(id));
        }
        self.retry_now();
    }

    /// The heal phase has begun. With `has_time_left`, it goes on with the deadline of the last phase.
    pub(super) fn limit_heal_phase(&mut self, has_time_left: bool) {
        self.queue.push(self.now + self.time_to_heal() / 2, Event::Stop);
        if has_time_left { self.queue_end() } else { self.start_deadline() }
    }

    /// Looks whether the present phase is complete, and begins the next one if so. Returns whether the run is over.
    pub(super) fn advance(&mut self) -> bool {
        let open = self.open_at(&self.moment());
        if open.of_clients == Some(Missing::LastAttempt) {
            return true;
        }
        open.is_empty() && self.checkers.converged(&self.cluster_view) && !self.ask_all() && self.end_phase()
    }

    /// Nothing is missing, and the cluster has converged. Returns whether the run is over.
    #[cold]
    fn end_phase(&mut self) -> bool {
        let Some(calm) = self.workload_clients.as_ref().map(|workload_clients| workload_clients.settings.calm) else {
            return true;
        };
        if self.phase() != RunPhase::Heal {
            return self.phase() == RunPhase::FinalReads;
        }
        let undisturbed = self.delayed_until().max(self.now);
        // A correct node could give a stale final read.
        if undisturbed > self.now.saturating_add(self.config.heal_max) {
            return true;
        }
        let end = undisturbed.saturating_add(calm);
        self.recovery.phases.enter(RunPhase::Calm, self.now);
        self.workload_clients.iter_mut().for_each(|workload_clients| workload_clients.calm = Some((self.now, end)));
        self.begin_services();
        self.queue.push(end, Event::FinalReads);
        self.start_deadline();
        false
    }

    /// The calm period has ended. Its deadline was that of the final reads.
    pub(super) fn begin_final_reads(&mut self) {
        self.recovery.phases.enter(RunPhase::FinalReads, self.now);
        self.begin_services();
        self.tell_deployment();
        (0..self.clients().0).for_each(|id| self.think(ClientId(id)));
    }

    /// A call has ended. Servers that only promise to converge have the whole time of a recovery for that.
    pub(super) fn repeat_final_reads(&mut self) {
        if self.phase() != RunPhase::FinalReads || self.deployment().is_none() {
            return;
        }
        let (now, absent, limit) = (self.now, self.lasting_faults(), self.limits().base);
        if self.workload_clients.as_mut().is_some_and(|it| it.repeat_final_reads(now, limit, absent)) {
            self.start_deadline();
            (0..self.clients().0).for_each(|id| self.think(ClientId(id)));
        }
    }

    /// An event for a deadline has come. Returns whether the run goes on.
    #[cold]
    pub(super) fn passes_deadline(&mut self) -> bool {
        if !self.recovery.phases.is_due(self.now) {
            return true;
        }
        if let Some(end) = self.recovery.backlog.and_then(|it| it.later_end(&self.cluster_view, self.now)) {
            self.recovery.phases.await_backlog(end);
            self.queue_end();
            return true;
        }
        if self.deployment().is_none() {
            return false;
        }
        let open = self.open_at(&self.moment());
        if self.extend(open) {
            return true;
        } else if open.of_clients.is_some() || !open.lacks_member {
            return false;
        }
        // The final checks may show what has kept the node out.
        if let Some(violation) = self.shortfall(Missing::Member).and_then(|it| self.violation_of(it)) {
            self.hold_back(violation, YieldsTo::All);
        }
        self.recovery.has_given_up_members = true;
        !self.advance() && !self.recovery.phases.is_due(self.now)
    }

    /// The time is over. Returns whether a service has got more.
    pub(super) fn extend(&mut self, open: Open) -> bool {
        let (moment, mut wanted) = (self.moment(), Vec::new());
        self.each_service(|service| {
            if service.missing(&moment).is_some() {
                wanted.extend(service.needs_time(&moment));
            }
        });
        let has_workload = self.workload_clients.as_ref().is_some_and(|it| it.recorder().is_some());
        if has_workload && self.deployment().is_some() && !moment.phase.is_failover() {
            // A short `recovery` limits the outage, and not the clients' share of the workload.
            wanted.push((Reason::Work(0), self.config.heal_max.saturating_sub(self.limits().base)));
        }
        let before = self.deadline_in_words();
        let Some(Extension { reason, is_late }) = self.recovery.phases.extend(self.now, open, &wanted) else {
            return false;
        };
        if is_late && !moment.is_excused {
            self.hold_lateness(open, &before);
        }
        if let Some(servers) = self.deployment() {
            servers.each_service(&mut |service| service.got_time(reason));
        }
        self.wake_deployment();
        self.queue_end();
        true
    }

    /// The run goes on, since it may show more. If the system does not come back, the report says that instead.
    fn hold_lateness(&mut self, open: Open, deadline: &str) {
        let missing = open.of_clients.filter(|it| *it == Missing::Service).unwrap_or(Missing::Member);
        let shortfall = match self.shortfall(missing) {
            Some(Shortfall::Broken { .. }) if missing == Missing::Service => {
                Shortfall::Unanswered("no server had answered".into())
            }
            shortfall => shortfall.unwrap_or(Shortfall::Harmless),
        };
        if let Some(mut violation) = self.violation_without_deadline(shortfall) {
            violation.seen = format!("{}; {CAME_BACK}; {deadline}", violation.seen);
            self.hold_back(violation, YieldsTo::All);
        }
    }

    /// The violation of a system whose time is over, if it has one.
    pub(super) fn violation_of(&mut self, shortfall: Shortfall) -> Option<Violation> {
        self.violation_without_deadline(shortfall).map(|violation| self.with_deadline(violation))
    }

    fn violation_without_deadline(&mut self, shortfall: Shortfall) -> Option<Violation> {
        let (at, event, phase) = (self.now, self.event, self.phase());
        Some(match shortfall {
            Shortfall::Unanswered(seen) if phase.is_failover() => self.without_failover(&seen),
            Shortfall::Broken { seen, is_of_client: false, .. } if phase.is_failover() => self.without_failover(&seen),
            Shortfall::Unanswered(seen) => {
                liveness::unserved(seen, phase == RunPhase::FinalReads, (at, event), &self.cluster_view)
            }
            Shortfall::Broken { rule: (invariant, rule), expected, seen, .. } => {
                Violation { invariant, rule, at, event, replicas: ReplicaSet::default(), expected, seen }
            }
            Shortfall::Undecided(why) => {
                self.trace.cut_off.get_or_insert(CutOff::new(CutOffKind::Unclear, why));
                return None;
            }
            Shortfall::Harmless => return None,
        })
    }

    /// Adds to the report of a stall how its deadline came about.
    pub(super) fn with_deadline(&mut self, violation: Violation) -> Violation {
        self.trace.exercised.stalled_rule = Some(violation.rule);
        let phases = &self.recovery.phases;
        if !phases.is_due(self.now) && phases.overdue_since().is_none() {
            return violation;
        }
        Violation { seen: format!("{}; {}", violation.seen, self.deadline_in_words()), ..violation }
    }

    fn deadline_in_words(&self) -> String {
        let phases = &self.recovery.phases;
        let source = match self.deployment() {
            None => "`heal_max`",
            Some(_) if phases.is_stated() => "`recovery`",
            Some(_) => "the default `recovery`",
        };
        phases.deadline().map_or_default(|it| it.in_words(source, self.trace.timing.speed))
    }

    /// At the end of a run, what the clients of a workload or the user's own checks have not got.
    pub(super) fn stall_of_clients(&mut self) -> Option<Violation> {
        // The invariant `liveness` knows more about the built-in clients.
        self.workload_clients.as_ref()?;
        let missing = self.open_at(&self.moment()).of_clients?;
        let violation = self.shortfall(missing).and_then(|it| self.violation_without_deadline(it))?;
        Some(self.with_deadline(violation))
    }

    /// Keeps a violation for the end of the run, unless it is ignored.
    pub(super) fn hold_back(&mut self, violation: Violation, yields_to: YieldsTo) {
        self.step = self.stall();
        self.broken(violation);
        self.step = None;
        let held = self.violation.take().map(|violation| Held { violation, step: self.wrong_step.take(), yields_to });
        if held.is_some() && self.recovery.held.as_ref().is_none_or(|earlier| earlier.yields_to == YieldsTo::All) {
            self.recovery.held = held;
        }
    }

    /// At the end of a run, reports the violation that has waited, unless the run has shown a simpler cause.
    pub(super) fn report_held(&mut self) {
        let Some(Held { violation, step, yields_to }) = self.recovery.held.take() else { return };
        let is_stall = |later: &Violation| [liveness::NAME, PROGRESS].contains(&later.invariant);
        let has_yielded = match yields_to {
            YieldsTo::Stalls => self.violation.as_ref().is_some_and(is_stall),
            YieldsTo::All => self.violation.is_some() || self.trace.cut_off.is_some(),
        };
        if !has_yielded {
            (self.violation, self.wrong_step, self.witness) = (Some(violation), step, None);
        }
    }
}
