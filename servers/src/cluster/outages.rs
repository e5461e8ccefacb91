//! The faults that a machine outlives: suspended servers, a stalled disk, a silent connection and a new address.

use sim::config::symptoms::Symptom;
use sim::recovery::phase::RunPhase;
use sim::world::recovery::moment;
use sim::world::traffic::{out_of_reach, stalls};
use sim::{IoId, Observation, ReplicaId, ReplicaSet};

use super::node::Message;
use super::replica::{Servers, World};
use crate::model::network::Body;
use crate::model::tcp::Segment;

impl Servers {
    /// Tells the machine which of these faults last. That has to come before it handles an event.
    pub(super) fn apply_outages(&mut self, env: &mut World<'_>) {
        let (is_suspended, is_disk_stalled) = stalls(env);
        if std::mem::replace(&mut self.is_suspended, is_suspended) != is_suspended {
            env.observe(if is_suspended { Observation::Paused } else { Observation::Resumed });
            if !is_suspended && self.site.run().symptoms.has(Symptom::Interruption) {
                let commands = std::mem::take(&mut self.node.machine.exact_faults().suspended);
                let processes = self.node.machine.processes_of(&commands);
                if self.node.machine.interrupt_after_stop(&processes) {
                    self.print(env, "vopr: the servers go on, and their waits fail with EINTR");
                }
            }
        }
        self.node.machine.exact_faults().suspended = if is_suspended { self.node.servers() } else { Vec::new() };
        self.node.machine.set_moved(self.site.run().lasting.moved);
        self.apply_symptoms(env);
        if !is_disk_stalled {
            for (io, succeeds) in std::mem::take(&mut self.finished_syncs) {
                self.end_sync(env, io, succeeds);
            }
        }
    }

    fn apply_symptoms(&mut self, env: &World<'_>) {
        let (symptoms, machine) = (self.site.run().symptoms, &mut self.node.machine);
        if symptoms.has(Symptom::BackOff) {
            machine.back_off();
        }
        if symptoms.has(Symptom::NoRoute) {
            let (down, cut_off) = out_of_reach(env);
            machine.set_silent(down.or(cut_off));
        }
        if symptoms.has(Symptom::VanishedName) {
            // A server may exit after a failed lookup, so it could not serve while another node stays away.
            let has_faults = moment(env).phase == RunPhase::Faults;
            machine.exact_faults().vanished = if has_faults { out_of_reach(env).0 } else { ReplicaSet::default() };
        }
    }

    fn end_sync(&mut self, env: &mut World<'_>, io: IoId, succeeds: bool) {
        if succeeds {
            env.observe(Observation::Synced);
        } else {
            self.failed_call_at = Some(moment(env).now);
        }
        for (_, sync) in self.syncs.extract_if(.., |(own, _)| *own == io) {
            self.node.machine.synced(sync, succeeds);
        }
    }

    /// Sends a message, unless its connection is silent.
    pub(super) fn send(&self, env: &mut World<'_>, target: u8, message: Message) {
        if let Message::Packet(packet) = &message
            && let Body::Segment((connection, _), segment) = &packet.body
        {
            let has_data = matches!(segment, Segment::Data { bytes, .. } if !bytes.is_empty());
            let silencing = self.site.run().lasting.silencing;
            if has_data && silencing.has(self.id) && self.site.run().lasting.silent.insert(*connection) {
                self.site.run().lasting.silencing = silencing.without(ReplicaSet(1 << self.id.0));
                let words = format!("the connection from {} to {}", packet.source, packet.target);
                self.print(env, &format!("vopr: {words} goes silent"));
                self.site.run().lasting.last_silenced = Some(words);
            }
            if self.site.run().lasting.silent.contains(connection) {
                return;
            }
        }
        env.send(ReplicaId(target), message);
    }

    /// Gives the machine its second address. Its servers are restarted there.
    pub(super) fn change_address(&mut self, env: &mut World<'_>) {
        self.kill(env);
        self.site.run().lasting.moved.insert(self.id);
        self.apply_outages(env);
        self.print(env, &format!("vopr: the machine gets the address {}", self.node.machine.address()));
    }
}
