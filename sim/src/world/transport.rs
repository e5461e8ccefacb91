//! Messages between replicas: how they leave, how a liar changes them, and how they arrive.
//!
//! A message is observed when it leaves (`Sent`) and when it arrives (`Delivered`) or is lost (`Dropped`, an
//! observation of its sender). A message that a liar holds back was never sent. Cuts apply at both ends of a link;
//! clogs and pauses apply at the far end, where the message waits.
//!
//! Messages move as values. Only a message that is damaged in transit becomes bytes: some of its bits flip, and the
//! receiver's decoder either refuses it, which is a loss, or decodes another message, which is then delivered instead.

use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::faults::liars;
use crate::observers::exercised::Awaited;
use crate::observers::marks::Marks;
use crate::observers::notes::PacketLabel;
use crate::protocol::lie::{Field, How, LieClass};
use crate::protocol::observation::{DropReason, MessageKind, Observation, Who};
use crate::world::core::{Core, Mishap};
use crate::world::event::Event;
use crate::world::message::Message;

impl Core {
    /// A replica sends a message. A message to a replica that does not exist is dropped and not observed.
    pub(crate) fn send(&mut self, from: ReplicaId, to: ReplicaId, message: Message) {
        if to.0 >= self.replicas() || self.has_crashed() || !self.twin_reaches(from, to) {
            return;
        }
        let kind = message.kind();
        if self.liars.has(from) {
            self.lie(from, to, kind, &message);
        } else {
            if self.printed.is_some()
                && let Some(words) = message.describe()
            {
                let label = PacketLabel {
                    part: None,
                    connection: None,
                    channel: "message".into(),
                    words: format!("`{words}`"),
                };
                self.trace.label_packet((self.now, self.event), from, label);
            }
            self.transmit(from, to, kind, message, 0);
        }
    }

    /// A liar sends a message. All of its lies that apply to the message change it, one after the other.
    #[cold]
    fn lie(&mut self, from: ReplicaId, to: ReplicaId, kind: MessageKind, message: &Message) {
        let (mut instead, mut second) = (message.clone(), None);
        let (mut copies, mut silent, mut next) = (1, false, 0);
        let mut told = std::mem::take(&mut self.told);
        told.clear();
        while let Some((place, lie)) = self.lies.find(next, from, to, kind) {
            next = place + 1;
            let class = match lie.how {
                How::Silence => {
                    silent = true;
                    LieClass::Contradiction
                }
                // The message goes out once as it is, and once with this field changed.
                How::Flood
                    if lie.field != Field::Message
                        && let Some(liar) = self.lies.liar(from)
                        && let Some((changed, class)) = instead.tamper(lie, liar) =>
                {
                    second = Some(changed);
                    class
                }
                How::Flood => {
                    copies = liars::flood(lie.amount);
                    LieClass::Contradiction
                }
                How::Replay => {
                    let Some(past) = self.lies.past(from, kind, lie.amount) else { continue };
                    instead = past.clone();
                    LieClass::Contradiction
                }
                How::Agree => {
                    let Some(said) = self.lies.claim_of_others(from, kind).cloned() else { continue };
                    let Some(liar) = self.lies.liar(from) else { continue };
                    let Some(agreed) = message.agree(&said.message, liar) else { continue };
                    instead = agreed;
                    told.clear();
                    told.extend(said.lies.iter().map(|(field, _)| (*field, How::Agree)));
                    LieClass::FalseClaim
                }
                _ => {
                    let Some(liar) = self.lies.liar(from) else { continue };
                    let Some((changed, class)) = instead.tamper(lie, liar) else { continue };
                    instead = changed;
                    class
                }
            };
            if self.lies.told(place) {
                next = place;
            }
            told.push((lie.field, lie.how));
            self.lied(from, class);
            self.observe(Who::Replica(from), Observation::Lied { kind, field: lie.field, how: lie.how, class });
        }
        self.lies.remember(from, kind, self.event, message);
        let falsified = self.falsify(from, to, kind, &mut instead);
        self.liar_knows(from, Some(kind), message);
        told.extend(falsified.told.iter().map(|_| (Field::Message, How::Forge)));
        silent |= falsified.is_withheld;
        // Another variant is another kind.
        let kind = if falsified.told.is_empty() { kind } else { instead.kind() };
        if !silent {
            self.lies.claims(from, kind, &told, &instead);
        }
        if silent {
            copies = 0;
            let why = DropReason::Silenced;
            self.observe(Who::Replica(from), Observation::Dropped { to, kind, why });
        }
        for message in std::iter::repeat_n(instead, copies as usize).chain(second.filter(|_| !silent)) {
            let number = self.transmit(from, to, kind, message, falsified.late);
            self.coverage.lies_sent(number, &falsified.told);
            if self.split.is_some_and(|split| split.is_twin && split.liars.has(to)) {
                self.between_twins.push(number);
            }
            self.all_marks().for_each(|marks| marks.lie_sent(number, kind, &told));
        }
        self.told = told;
    }

    /// The marks of the case, and those of the goal. No observation tells them which message carries which lie.
    pub(super) fn all_marks(&mut self) -> impl Iterator<Item = &mut Marks> {
        std::iter::once(&mut self.marks).chain(self.coverage.goal.as_mut().map(|goal| &mut goal.marks))
    }

    /// Sends a message over the network, so much too late. Returns its number.
    fn transmit(&mut self, from: ReplicaId, to: ReplicaId, kind: MessageKind, mut message: Message, late: Time) -> u32 {
        self.observe(Who::Replica(from), Observation::Sent { to, kind });
        let number = self.outcomes.departs(self.trace.recorded().len());
        self.coverage.sent = number + 1;
        if self.system.has_family {
            self.checkers.departs((from, to, kind), (self.now, self.event), &self.cluster_view);
        }
        if self.checkers.sent(self.event, self.liars.has(from)) {
            self.answer_of_many(from, to, kind, &message);
        }
        let mut mishap = None;
        if self.deployment().is_some() {
            mishap = self.nodes[from.index()].next_message.take();
            self.meet_faults(Awaited::Packet, from, to);
        }
        let late = if let Some(Mishap::Late(by)) = mishap { by } else { late };
        let effects = self.faults.effects();
        let leaves = if self.network.is_limited(effects) {
            self.network.queue(effects, self.now, from, to, message.size())
        } else {
            Some(self.now)
        };
        let arrivals = self.network.send(&self.keys, effects, leaves.unwrap_or(self.now), from, to);
        let lost = if effects.cut[from.index()].has(to) {
            Some(DropReason::Cut)
        } else if leaves.is_none() {
            Some(DropReason::Full)
        } else if matches!(mishap, Some(Mishap::Lost)) {
            Some(DropReason::Lost)
        } else {
            arrivals.garbled.and_then(|draw| self.garble(from, to, &mut message, draw))
        };
        match (arrivals.first, lost) {
            (Some(first), None) => {
                if let Some(second) = arrivals.second {
                    self.queue.push(second + late, Event::Deliver { from, to, number, message: message.clone() });
                }
                self.queue.push(first + late, Event::Deliver { from, to, number, message });
            }
            (_, lost) => {
                let why = lost.unwrap_or(DropReason::Lost);
                self.observe(Who::Replica(from), Observation::Dropped { to, kind, why });
                self.outcomes.ends(number, self.trace.recorded().len());
                if why == DropReason::Full
                    && let Some(violation) =
                        self.checkers.link_full((from, to), self.now, self.event, &self.cluster_view)
                {
                    self.broken(*violation);
                }
            }
        }
        number
    }

    /// A message is sent that belongs to a long chain of answers.
    #[cold]
    fn answer_of_many(&mut self, from: ReplicaId, to: ReplicaId, kind: MessageKind, message: &Message) {
        self.bytes.clear();
        message.encode(&mut self.bytes);
        if self.bytes.is_empty() {
            return;
        }
        // FNV-1a.
        let content =
            self.bytes.iter().fold(0x811C_9DC5, |hash: u32, byte| (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193));
        if let Some(violation) = self.checkers.answered_again(content, (from, to, kind), self.now) {
            self.broken(*violation);
        }
    }

    /// A message is damaged in transit: the receiver decodes another message, or detects the damage and drops it.
    #[cold]
    fn garble(&mut self, from: ReplicaId, to: ReplicaId, message: &mut Message, draw: u64) -> Option<DropReason> {
        self.bytes.clear();
        message.encode(&mut self.bytes);
        debug_assert!(self.comes_back(message.kind()), "a sound message is decoded, and encoded to the same bytes");
        flip_burst(&mut self.bytes, draw);
        // The receiver decodes the message, so a panic is the receiver's.
        let sender = self.running.replace(to);
        let garbled = (self.system.decode)(&self.bytes, self.bugs);
        self.running = sender;
        let Some(garbled) = garbled else { return Some(DropReason::Garbled) };
        self.observe(Who::Replica(from), Observation::Garbled { to, kind: garbled.kind() });
        *message = garbled;
        None
    }

    /// Whether the encoded message decodes to one of this kind with the same bytes.
    fn comes_back(&self, kind: MessageKind) -> bool {
        let mut again = Vec::new();
        self.bytes.is_empty()
            || (self.system.decode)(&self.bytes, self.bugs).is_some_and(|message| {
                message.encode(&mut again);
                again == self.bytes && message.kind() == kind
            })
    }

    /// A message arrives at the receiver's end of the link. Returns it if the replica receives it.
    pub(crate) fn arrive(&mut self, from: ReplicaId, to: ReplicaId, number: u32, message: Message) -> Option<Message> {
        let effects = self.faults.effects();
        let node = &mut self.nodes[to.index()];
        let is_stopped = self.rounds.are_running && self.rounds.stops.stop(from, to, message.kind());
        let why = if effects.cut[from.index()].has(to) || is_stopped {
            self.meet_faults(Awaited::Packet, from, to);
            DropReason::Cut
        } else if effects.clogged[from.index()].has(to) {
            self.meet_faults(Awaited::Packet, from, to);
            self.held.push((from, to, number, message));
            return None;
        } else if node.paused {
            node.deferred.push(Event::Deliver { from, to, number, message });
            return None;
        } else if node.up {
            let kind = message.kind();
            if self.liars.has(from) && !self.liars.has(to) {
                let event = self.event;
                self.all_marks().for_each(|marks| marks.lie_delivered(number, event, kind));
                self.coverage.lies_delivered(number, event);
            } else if self.liars.has(to) {
                self.liar_knows(to, None, &message);
            }
            self.observe(Who::Replica(to), Observation::Delivered { from, kind });
            self.coverage.arrives(from, to, number, kind, &self.cluster_view);
            self.outcomes.ends(number, self.trace.recorded().len());
            self.checkers.delivered(number, self.event);
            if self.system.has_family {
                self.checkers.arrives((from, to, kind), number, (self.now, self.event), &self.cluster_view);
            }
            return Some(message);
        } else {
            DropReason::Down
        };
        let kind = message.kind();
        self.observe(Who::Replica(from), Observation::Dropped { to, kind, why });
        self.outcomes.ends(number, self.trace.recorded().len());
        None
    }
}

/// The longest burst of damaged bits in a message. A CRC of 32 bits detects all bursts of this length (Peterson and
/// Brown, Cyclic Codes for Error Detection, 1961). So a receiver that checks one accepts no damaged message.
const BURST_BITS_MAX: u64 = 32;

/// Flips at least one and at most [`BURST_BITS_MAX`] adjacent bits, counted from the lowest of each byte.
fn flip_burst(bytes: &mut [u8], draw: u64) {
    let bits = bytes.len() as u64 * 8;
    if bits == 0 {
        return;
    }
    let width = (1 + draw % BURST_BITS_MAX).min(bits);
    let start = (draw >> 32) % (bits - width + 1);
    // The bits of the draw from bit 5 on select the bits between the first and the last flipped one.
    let pattern = draw >> 5 | 1 | 1 << (width - 1);
    for bit in (0..width).filter(|bit| pattern >> bit & 1 == 1).map(|bit| start + bit) {
        bytes[(bit / 8) as usize] ^= 1 << (bit % 8);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::random::prf;

    #[test]
    fn a_burst_is_short_and_never_empty() {
        let mut widths = [0_u32; 33];
        for draw in (0..20_000).map(|number| prf(1, number, 0, 0)) {
            for length in [1, 2, 90] {
                let mut bytes = vec![0; length];
                flip_burst(&mut bytes, draw);
                let bits: Vec<usize> = (0..length * 8).filter(|bit| bytes[bit / 8] >> (bit % 8) & 1 == 1).collect();
                let (first, last) = (bits[0], bits[bits.len() - 1]);
                assert!(last - first < 32, "{bits:?}");
                widths[last - first + 1] += u32::from(length == 90);
            }
        }
        assert!(widths[1..].iter().all(|times| *times > 400), "{widths:?}");
        flip_burst(&mut [], 7);
    }
}
