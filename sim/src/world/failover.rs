//! The failover phase, between the faults and the heal phase: only a *core* is healed, and it has to serve alone.
//!
//! The others stay down, paused or cut off. If a library has no core when its faults end, all replicas are healed until
//! it has one. A core that does not serve is reported after the heal phase, so a cluster that is stuck
//! with all its replicas, too, keeps that simpler cause.

use crate::base::ids::{ClientId, ReplicaSet};
use crate::base::words::time;
use crate::invariants::bft::PROGRESS;
use crate::invariants::{Violation, liveness};
use crate::plan::named::Named;
use crate::plan::{ActionKind, Target};
use crate::protocol::custom::CustomKind;
use crate::protocol::observation::{Observation, Seen, Who};
use crate::protocol::profile::Feature;
use crate::world::World;
use crate::world::core::Core;
use crate::world::deployment::Deployment;
use crate::world::event::Event;
use crate::world::failover_state::Failover;
use crate::world::system::{Env, System};

/// The faults have ended, except for the replicas in this set of bits.
static STAY_AWAY: CustomKind<1> = CustomKind::new("replicas stay away", ["set"]);
/// Without checkpoints, the new requests need this much room in the log.
const LOG_ROOM: u32 = 16;

/// If the phase begins with this observation, the replicas outside of its core.
pub fn staying_away(seen: &Seen) -> Option<ReplicaSet> {
    let Observation::Custom { what } = &seen.what else { return None };
    STAY_AWAY.numbers(what).map(|[away]| ReplicaSet(away as u8))
}

/// Whether this is the violation of a core that has not served.
pub fn is_of_failover(violation: &Violation) -> bool {
    violation.invariant == liveness::NAME && violation.rule.starts_with(liveness::NO_FAILOVER)
}

/// The replicas that stay away for now or for good, and whether the failover phase is running.
pub fn absent<S: System>(env: &Env<'_, S>) -> (ReplicaSet, bool) {
    (env.core.lasting_faults(), env.core.failover.is_running)
}

/// Whether the dead servers of this machine must not be restarted yet.
pub fn stays_dead<S: System>(env: &Env<'_, S>) -> bool {
    env.core.failover.is_running && env.core.failover.dead.has(env.id)
}

/// Ends the phase after this event. `Ok(false)` means that nothing has asked the core for service.
pub fn end_failover<S: System>(env: &mut Env<'_, S>, verdict: Result<bool, String>) {
    (env.core.failover.verdict, env.core.progress) = (Some(verdict), true);
}

impl<S: System> Core<S> {
    /// Decides at the end of the faults whether the run gets the phase, and chooses the core.
    pub(super) fn plan_failover(&mut self) {
        let cluster = &self.config.cluster;
        let entries = self.cluster_view.committed.len() as u32 + self.config.workload.requests;
        let has_room = cluster.checkpoint_interval > 0 || entries + LOG_ROOM < cluster.log_slots;
        // A system without a profile has not said that its leader can change, so it has to have shown that.
        let elects = (S::PROFILE.is_declared() || self.cluster_view.view_max > 0)
            && (!S::PROFILE.misses(Feature::Elections) || S::PROFILE.has(Feature::Bft));
        let is_library = elects && has_room && self.callers.as_ref().is_none_or(|it| it.recorder().is_some());
        // The phase's own crash and election must not count as the marks of the scenario.
        if self.ending.tests_failover
            && (is_library || self.deployment().is_some())
            && self.owed.liveness
            && !self.cluster_view.has_stranded()
            && self.has_reached_its_situation()
        {
            let (away, deadline) = (self.choose_away(), self.now + self.config.heal_max / 8);
            self.failover =
                Failover { is_running: is_library || !away.is_empty(), away, deadline, ..Failover::default() };
            for id in away.without(self.cut_off()).iter() {
                let node = &self.nodes[id.index()];
                if self.deployment().is_none() || !node.up || node.paused {
                    continue;
                }
                if !self.cluster_view.replicas[id.index()].up {
                    self.failover.dead.insert(id);
                } else if self.faults.suspends(id) {
                    self.failover.suspended.insert(id);
                }
            }
        }
    }

    /// Keeps the replicas outside of the core as they are, and cuts off those that could serve.
    pub(super) fn keep_away(&mut self) {
        for id in self.failover.away.without(self.failover.dead).iter() {
            let (target, duration) = (Target::Replica(id), 0);
            if self.failover.suspended.has(id) {
                self.faults.begin(u16::MAX, Named::Suspend { target, duration }.into(), id);
                continue;
            }
            self.faults.begin(u16::MAX, ActionKind::Isolate { target, duration }, id);
            if self.nodes[id.index()].paused {
                self.faults.begin(u16::MAX, ActionKind::Pause { target, duration }, id);
            }
        }
    }

    fn send_probes(&mut self) {
        match &mut self.callers {
            Some(callers) => callers.ask_core(self.failover.away).into_iter().for_each(|client| self.give_up(client)),
            None => self.clients.probe(),
        }
        let allowed = self.stated_time().unwrap_or_else(|| self.time_to_serve());
        self.failover.deadline = self.delayed_until().max(self.now).saturating_add(allowed);
        (0..self.clients().0).for_each(|id| self.think(ClientId(id)));
    }

    /// The return of a replica can stop a cluster that looks converged, so it gets new requests. Returns whether it does
    /// now. A workload has its own final service check.
    pub(super) fn ask_all(&mut self) -> bool {
        let is_due = std::mem::take(&mut self.failover.asks_all) && self.callers.is_none();
        if is_due {
            self.send_probes();
            self.failover.last_deadline = self.failover.deadline;
            self.queue.push(self.failover.deadline, Event::End);
        }
        is_due
    }

    /// Whether the phase is over. A core that has served before it could notice the loss is asked once more after that.
    fn judge_core(&mut self) -> bool {
        let waited = self.now - self.failover.since;
        let has_noticed = waited > self.config.cluster.view_change_timeout * 3 / 2;
        if self.failover.asks_again && has_noticed {
            self.failover.asks_again = false;
            self.send_probes();
        }
        match self.failover_verdict() {
            None => return false,
            Some(Ok(false)) => {}
            Some(Ok(true)) => {
                self.trace.exercised.failover.get_or_insert(waited * self.trace.timing.speed);
                (self.failover.asks_again, self.failover.asks_all) = (!has_noticed, has_noticed);
                return has_noticed;
            }
            Some(Err(_)) if self.has_lost_its_quorum(self.failover.away) => self.trace.exercised.failover = None,
            Some(Err(seen)) => {
                self.trace.exercised.failover = None;
                self.hold_failure(seen);
            }
        }
        true
    }

    /// Whether the core has served; `None` while that is open.
    fn failover_verdict(&mut self) -> Option<Result<bool, String>> {
        let has_served = match &self.callers {
            Some(callers) if callers.recorder().is_none() => return self.failover.verdict.take(),
            Some(callers) => callers.is_served_by_core(),
            None => self.clients.has_probed(),
        };
        let missing = || {
            let what = self.callers.as_ref().and_then(|callers| callers.unanswered());
            let waited = time((self.now - self.failover.since) * self.trace.timing.speed);
            format!(
                "after {waited}, {}",
                what.as_deref()
                    .map_or("new requests have no reply", |it| it.trim_end_matches(" since the faults ended"))
            )
        };
        if has_served { Some(Ok(true)) } else { (self.now >= self.failover.deadline).then(|| Err(missing())) }
    }

    fn hold_failure(&mut self, seen: String) {
        let (at, event, away) = (self.now, self.event, self.failover.away);
        let names: Vec<String> = away.iter().map(|id| id.to_string()).collect();
        let expected = format!("service goes on without {}", names.join(" and "));
        self.step = self.stall();
        let rule = liveness::NO_FAILOVER;
        self.broken(Violation { invariant: liveness::NAME, rule, at, event, replicas: away, expected, seen });
        self.failover.failure = self.violation.take().map(|violation| (violation, self.wrong_step.take()));
        self.step = None;
    }

    /// At the end of a run, reports a core that did not serve, unless all replicas do not either.
    pub(super) fn report_failover(&mut self) {
        let is_stuck =
            self.violation.as_ref().is_some_and(|later| [liveness::NAME, PROGRESS].contains(&later.invariant));
        if let Some((violation, step)) = self.failover.failure.take().filter(|_| !is_stuck) {
            (self.violation, self.wrong_step, self.witness) = (Some(violation), step, None);
        }
    }
}

impl<S: System> World<S> {
    /// The core is on its own from now on, and gets new requests.
    pub(super) fn ask_core(&mut self, cut_off: ReplicaSet) {
        let away = self.core.failover.away;
        self.core.observe(Who::World, Observation::Custom { what: STAY_AWAY.with([away.0.into()]) });
        if away.is_empty() {
            return;
        }
        let leader = self.core.deployment().map_or(self.core.cluster_view.primary, Deployment::leader);
        self.core.trace.exercised.is_leader_away = leader.map(|id| away.has(id));
        // A run without crashes may be that of a system which survives none. A server that is cut off is as silent as
        // one without power, and loses no data.
        let may_crash = self.core.deployment().is_none() && self.core.nodes.iter().any(|node| node.incarnation > 0);
        for id in away.without(cut_off).iter().filter(|_| may_crash) {
            let node = &self.core.nodes[id.index()];
            if node.up && !node.paused && self.core.survives(1, Some(id)) {
                self.crash(id, self.core.now);
            }
        }
        self.core.failover.since = self.core.now;
        self.core.send_probes();
    }

    /// Looks whether there is a core by now, or whether the phase is over.
    #[cold]
    pub(super) fn watch_failover(&mut self, is_check: bool) {
        let core = &mut self.core;
        if core.failover.away.is_empty() {
            if !is_check {
                return;
            }
            core.failover.away = core.choose_away();
            if !core.failover.away.is_empty() {
                core.keep_away();
                core.faults_changed();
                core.clocks_heal();
                return self.ask_core(ReplicaSet::default());
            } else if core.now < core.failover.deadline && !core.checkers.converged(&core.cluster_view) {
                return;
            }
        } else if !core.judge_core() {
            return;
        }
        (core.failover.is_running, core.failover.away) = (false, ReplicaSet::default());
        core.callers.iter_mut().for_each(|callers| callers.ask_all_nodes());
        core.faults.end_all();
        core.faults_changed();
        core.observe(Who::World, Observation::Healed);
        core.bring_back();
        core.wake_deployment();
        core.limit_heal_phase();
    }
}
