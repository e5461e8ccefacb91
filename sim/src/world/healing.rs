//! The end of the faults, and the time that the cluster then has.

use crate::base::ids::ReplicaId;
use crate::base::time::{SECOND, Time};
use crate::protocol::observation::{Observation, Who};
use crate::world::World;
use crate::world::core::Core;
use crate::world::deployment::Period;
use crate::world::event::Event;
use crate::world::system::System;

/// On the clocks of servers. The usual deadline of a slow cluster is minutes, and nine of those cost minutes of CPU time.
const PATIENCE_MAX: Time = 600 * SECOND;

impl<S: System> World<S> {
    /// The faults end. The heal phase begins, or first the failover phase.
    pub(super) fn heal(&mut self) {
        if self.core.healed {
            return;
        }
        let core = &mut self.core;
        if core.rounds.are_running {
            core.end_rounds(false);
        }
        let were_paused = core.are_clients_paused();
        core.healed = true;
        self.twins.clear();
        (core.midway, core.split) = (None, None);
        core.plan_failover();
        let cut_off = core.failover.is_running.then(|| core.cut_off());
        core.triggers.clear();
        core.sites.heal();
        core.nodes.iter_mut().for_each(|node| node.next_message = None);
        core.lies.heal();
        if !core.bears(core.liars) {
            core.falsifier.heal();
        }
        core.network.heal(core.now);
        core.faults.end_all();
        core.keep_away();
        core.faults_changed();
        core.nodes.iter_mut().for_each(|node| node.device.heal());
        core.clocks_heal();
        if !core.failover.is_running {
            core.observe(Who::World, Observation::Healed);
        }
        core.bring_back();
        if were_paused {
            core.resume_clients();
        }
        core.enter(Period::Healed);
        core.queue.push(core.now, Event::Check);
        match cut_off {
            Some(cut_off) => self.ask_core(cut_off),
            None => core.limit_heal_phase(),
        }
    }
}

impl<S: System> Core<S> {
    /// Starts the replicas that are down, and lets the clients ask again.
    pub(super) fn bring_back(&mut self) {
        for id in (0..self.replicas()).map(ReplicaId).filter(|id| !self.nodes[id.index()].up) {
            self.queue.push(self.now, Event::Boot(id));
        }
        self.retry_now();
    }

    pub(super) fn limit_heal_phase(&mut self) {
        // A cluster that owes no progress needs only the time for the lies to take effect.
        let share = if self.tests_hardening() { 16 } else { 1 };
        self.queue.push(self.now + self.config.heal_max / share / 2, Event::Stop);
        self.queue.push(self.now + self.time_to_serve() / share, Event::End);
        self.set_deadline();
    }

    /// The time after which missing service is a stall.
    pub(super) fn time_to_serve(&self) -> Time {
        let usual = self.config.heal_max;
        let patient = usual.saturating_mul(self.ending.patience());
        match self.deployment() {
            None => patient,
            Some(servers) if servers.time_past_deadline().is_some() => usual,
            Some(_) => patient.min((PATIENCE_MAX / self.trace.timing.speed.max(1)).max(usual.saturating_mul(2))),
        }
    }
}
