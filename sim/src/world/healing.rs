//! The end of the faults.

use crate::protocol::observation::{Observation, Who};
use crate::recovery::phase::RunPhase;
use crate::world::World;
use crate::world::event::Event;

impl World {
    /// The faults end. The heal phase begins, or first the failover phase.
    pub(super) fn heal(&mut self) {
        if self.core.have_faults_ended() {
            return;
        }
        let core = &mut self.core;
        if core.rounds.are_running {
            core.end_rounds(false);
        }
        let were_paused = core.are_clients_paused();
        self.twins.clear();
        (core.midway, core.split) = (None, None);
        let (phase, cut_off) = (core.phase_after_faults(), core.cut_off());
        core.recovery.phases.set_limits(core.limits());
        core.recovery.phases.enter(phase, core.now);
        core.note_how_they_stay_away();
        core.prolong_idle_cuts();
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
        if phase == RunPhase::Heal {
            core.observe(Who::World, Observation::Healed);
        }
        core.bring_back();
        if were_paused {
            core.resume_clients();
        }
        core.tell_deployment();
        core.queue.push(core.now, Event::Check);
        match phase {
            RunPhase::Failover { .. } => self.ask_survivors(cut_off),
            RunPhase::AwaitQuorum => core.await_quorum(),
            _ => {
                core.begin_services();
                core.limit_heal_phase(false);
            }
        }
    }
}
