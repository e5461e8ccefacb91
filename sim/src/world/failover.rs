//! The failover phase, between the faults and the heal phase: only a quorum is healed, and it has to serve alone.
//!
//! The others stay down, paused or cut off. If no quorum is ready when the faults end, all replicas are healed until one
//! is. A quorum that does not serve is reported after the heal phase, so a cluster that is stuck with all its replicas,
//! too, keeps that simpler cause.

use crate::base::ids::{ClientId, ReplicaSet};
use crate::base::words::time;
use crate::invariants::{Violation, liveness};
use crate::plan::{ActionKind, Target};
use crate::protocol::custom::CustomKind;
use crate::protocol::observation::{Observation, Seen, Who};
use crate::protocol::profile::Feature;
use crate::recovery::phase::RunPhase;
use crate::recovery::service::{Missing, Moment};
use crate::world::World;
use crate::world::core::Core;
use crate::world::deployment::{Deployment, Visit};
use crate::world::recovery_state::{FurtherRequests, YieldsTo};
use crate::world::system::{Env, System};

/// The faults have ended, except for the replicas in this set of bits.
static STAY_AWAY: CustomKind<1> = CustomKind::new("replicas stay away", ["set"]);
/// The rule that replicas break if they do not serve in this phase.
pub const NO_FAILOVER: &str = liveness::NO_FAILOVER;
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

/// Whether the dead servers of this machine must not be restarted yet.
pub fn stays_dead<S: System>(env: &Env<'_, S>) -> bool {
    env.core.phase().is_failover() && env.core.recovery.dead.has(env.id)
}

impl Core {
    /// Decides whether the run gets the failover phase, and who stays away in it.
    pub(super) fn phase_after_faults(&self) -> RunPhase {
        let cluster = &self.config.cluster;
        let entries = self.cluster_view.committed.len() as u32 + self.config.workload.requests;
        let has_room = cluster.checkpoint_interval > 0 || entries + LOG_ROOM < cluster.log_slots;
        // A system without a profile has not said that its leader can change, so it has to have shown that.
        let elects = (self.system.profile.is_declared() || self.cluster_view.view_max > 0)
            && (!self.system.profile.misses(Feature::Elections) || self.system.profile.has(Feature::Bft));
        let is_library = elects && has_room && self.workload_clients.as_ref().is_none_or(|it| it.recorder().is_some());
        // The phase's own crash and election must not count as the marks of the scenario.
        let is_tested = self.tests_failover
            && (is_library || self.deployment().is_some())
            && self.guaranteed.liveness
            && !self.cluster_view.has_stranded()
            && self.has_reached_its_situation();
        let away = if is_tested { self.choose_away() } else { ReplicaSet::default() };
        if away.is_empty() {
            return if is_tested && is_library { RunPhase::AwaitQuorum } else { RunPhase::Heal };
        }
        // No further node is taken away while one of the others may still be starting or catching up.
        let already = away.and(self.out_of_service());
        let without = Moment { phase: RunPhase::AwaitQuorum, since: self.now, absent: away, ..self.moment() };
        if away == already || !self.open_at(&without).lacks_member {
            RunPhase::Failover { away }
        } else if !already.is_empty() && self.may_lose(already) {
            RunPhase::Failover { away: already }
        } else {
            RunPhase::AwaitQuorum
        }
    }

    /// Notes which servers the faults have left dead or suspended on a machine that runs.
    pub(super) fn note_how_they_stay_away(&mut self) {
        for id in self.phase().away().without(self.cut_off()).iter() {
            let node = &self.nodes[id.index()];
            if self.deployment().is_none() || !node.up || node.paused {
                continue;
            }
            if !self.cluster_view.replicas[id.index()].up {
                self.recovery.dead.insert(id);
            } else if self.faults.suspends(id) {
                self.recovery.suspended.insert(id);
            }
        }
    }

    /// Keeps the replicas that stay away as they are, and cuts off those that could serve.
    pub(super) fn keep_away(&mut self) {
        for id in self.phase().away().without(self.recovery.dead).iter() {
            let (target, duration) = (Target::Replica(id), 0);
            if self.recovery.suspended.has(id) {
                self.faults.begin(u16::MAX, ActionKind::Suspend { target, duration }, id);
                continue;
            }
            self.faults.begin(u16::MAX, ActionKind::Isolate { target, duration }, id);
            if self.nodes[id.index()].paused {
                self.faults.begin(u16::MAX, ActionKind::Pause { target, duration }, id);
            }
        }
    }

    /// All replicas are healed for now.
    pub(super) fn await_quorum(&mut self) {
        self.begin_services();
        if self.deployment().is_none() {
            self.observe(Who::World, Observation::Custom { what: STAY_AWAY.with([0]) });
        }
        self.start_deadline();
    }

    fn send_probes(&mut self) {
        self.begin_services();
        let stranded =
            self.workload_clients.as_ref().map(|workload_clients| workload_clients.waiting_at(self.phase().away()));
        stranded.into_iter().flatten().for_each(|client| self.give_up(client));
        self.start_deadline();
        (0..self.clients().0).for_each(|id| self.think(ClientId(id)));
    }

    /// The return of a replica can stop a cluster that looks converged, so it gets new requests. Returns whether it does
    /// now. A workload has its own final service check.
    pub(super) fn ask_all(&mut self) -> bool {
        let further = std::mem::take(&mut self.recovery.further_requests);
        let is_due = further == FurtherRequests::All && self.workload_clients.is_none();
        if is_due {
            self.clients.probe();
            (0..self.clients().0).for_each(|id| self.think(ClientId(id)));
            self.start_deadline();
        }
        is_due
    }

    /// The replicas have served without the others. Returns whether the phase is over.
    fn note_service(&mut self, has_noticed: bool) -> bool {
        let mut has_asked = false;
        self.each_service(|service| has_asked |= service.has_asked());
        if !has_asked {
            self.trace.exercised.has_idle_failover = true;
            return true;
        }
        let waited = self.now - self.recovery.phases.since();
        self.trace.exercised.failover.get_or_insert(waited * self.trace.timing.speed);
        self.recovery.further_requests = if has_noticed { FurtherRequests::All } else { FurtherRequests::Survivors };
        has_noticed
    }

    /// The violation of replicas that have not served without the others.
    pub(super) fn without_failover(&self, seen: &str) -> Violation {
        let (at, event, away) = (self.now, self.event, self.phase().away());
        let names: Vec<String> = away.iter().map(|id| id.to_string()).collect();
        let expected = format!("service goes on without {}", names.join(" and "));
        let seen = format!("after {}, {seen}", time((at - self.recovery.phases.since()) * self.trace.timing.speed));
        Violation { invariant: liveness::NAME, rule: liveness::NO_FAILOVER, at, event, replicas: away, expected, seen }
    }
}

impl World {
    /// The others are on their own from now on, and get new requests. `cut_off` were so before the phase.
    pub(super) fn ask_survivors(&mut self, cut_off: ReplicaSet) {
        let away = self.core.phase().away();
        self.core.observe(Who::World, Observation::Custom { what: STAY_AWAY.with([away.0.into()]) });
        let leader = self.core.deployment().map_or(self.core.cluster_view.primary, Deployment::leader);
        self.core.trace.exercised.is_leader_away = leader.map(|id| away.has(id));
        // A run without crashes may be that of a system which survives none. A server that is cut off is as silent as
        // one without power, and loses no data.
        let may_crash = self.core.deployment().is_none() && self.core.nodes.iter().any(|node| node.incarnation > 0);
        if may_crash {
            for id in away.without(cut_off).iter() {
                let node = &self.core.nodes[id.index()];
                if node.up && !node.paused && self.core.survives(1, Some(id)) {
                    self.crash(id, self.core.now);
                }
            }
        }
        self.core.send_probes();
    }

    /// Begins the failover phase if a quorum is ready by now, or the heal phase if none will be.
    #[cold]
    pub(super) fn watch_for_quorum(&mut self) {
        let core = &mut self.core;
        let (is_of_servers, is_due) = (core.deployment().is_some(), core.recovery.phases.is_due(core.now));
        let lacks_member = is_of_servers && core.open_at(&core.moment()).lacks_member;
        let away = if lacks_member { ReplicaSet::default() } else { core.choose_away() };
        if !away.is_empty() {
            core.recovery.phases.enter(RunPhase::Failover { away }, core.now);
            core.keep_away();
            core.faults_changed();
            core.clocks_heal();
            return self.ask_survivors(ReplicaSet::default());
        }
        let may_get_ready = if is_of_servers { lacks_member } else { !core.checkers.converged(&core.cluster_view) };
        if is_due || !may_get_ready {
            // Servers have had all their nodes since the faults.
            self.heal_all(is_of_servers);
        }
    }

    /// Begins the heal phase if the failover phase is over.
    #[cold]
    pub(super) fn watch_failover(&mut self) {
        let core = &mut self.core;
        let waited = core.now - core.recovery.phases.since();
        let has_noticed = waited > core.config.cluster.view_change_timeout * 3 / 2;
        if has_noticed && core.recovery.further_requests == FurtherRequests::Survivors {
            core.recovery.further_requests = FurtherRequests::Nobody;
            core.send_probes();
        }
        let open = core.open_at(&core.moment());
        match open.of_clients {
            None if !core.note_service(has_noticed) => return,
            None => {}
            Some(Missing::LastAttempt) => self.report_failover(Missing::LastAttempt),
            Some(_) if !core.recovery.phases.is_due(core.now) || core.extend(open) => return,
            Some(missing) => self.report_failover(missing),
        }
        if self.core.violation.is_none() {
            self.heal_all(false);
        }
    }

    fn report_failover(&mut self, missing: Missing) {
        self.visit(Visit::Stall);
        let core = &mut self.core;
        core.trace.exercised.failover = None;
        if core.has_lost_its_quorum(core.phase().away()) {
            return;
        }
        match core.shortfall(missing).and_then(|it| core.violation_of(it)) {
            Some(violation) if is_of_failover(&violation) => core.hold_back(violation, YieldsTo::Stalls),
            Some(violation) => core.broken(violation),
            None => {}
        }
    }

    fn heal_all(&mut self, has_time_left: bool) {
        let core = &mut self.core;
        core.recovery.phases.enter(RunPhase::Heal, core.now);
        core.begin_services();
        core.faults.end_all();
        core.faults_changed();
        core.observe(Who::World, Observation::Healed);
        core.bring_back();
        core.limit_heal_phase(has_time_left);
    }
}
