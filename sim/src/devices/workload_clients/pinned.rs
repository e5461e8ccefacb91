//! Clients whose steps are pinned to their calls, so that removing a step moves no other one to another client, node or time.
//!
//! After the faults, only the client is kept. A late call, or one at a node that is gone, could look like a stall.

use std::ops::Range;

use super::WorkloadClients;
use crate::base::ids::ClientId;
use crate::base::steps::StepFeed;
use crate::base::time::Time;
use crate::recovery::phase::RunPhase;

/// The number of a client's first turn after its last step.
const STEPLESS_TURN: u64 = 1 << 32;

impl WorkloadClients {
    /// Takes the place of [`WorkloadClients::think`] for what is `left` of the time of the faults.
    pub(crate) fn wait_for_pin(&mut self, id: ClientId, feed: &StepFeed, left: Range<Time>) -> Option<Time> {
        let (client, pin) = (&mut self.all[id.index()], feed.next_of(id).and_then(|step| step.pin));
        if pin.is_none() {
            client.unasked = 0;
        }
        let is_free = client.waiting.is_none() && client.unasked > 0;
        client.wake_at = pin.filter(|_| is_free).map(|pin| pin.at.min(left.end).max(left.start));
        client.wake_at
    }

    /// Makes a client's next call independent of how many steps it has taken.
    pub(super) fn follow_steps(&mut self, id: ClientId, feed: &StepFeed) {
        let pin = feed.next_of(id).and_then(|step| step.pin);
        if feed.is_used_up() || feed.is_pinned() && pin.is_none() {
            let turns = &mut self.all[id.index()].turns;
            *turns = STEPLESS_TURN.max(*turns);
        }
        let pin = pin.filter(|_| self.phase == RunPhase::Faults);
        if let Some(pin) = pin.filter(|pin| self.settings.nodes.iter().any(|node| node == pin.node)) {
            self.move_to(id, pin.node);
        }
    }
}
