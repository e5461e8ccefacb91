//! Steps: what a replica did while it handled one event.
//!
//! The kinds of its observations and messages in one event stand for the path that its code took, without any instrumentation.
//! Where it promises or discards something, or crashes, the zones of its disk with unsynced writes count too.

use crate::protocol::kinds;
use crate::protocol::observation::{MessageKind, Observation, Seen};

/// What the world decides, or what follows from other observations. These would only multiply the steps.
const INCIDENTAL: u128 = kinds::DROPPED
    | kinds::GARBLED
    | kinds::LIED
    | kinds::FALSIFIED
    | kinds::CONDITIONS
    | kinds::HELD_UP_BY_SCRUBBER
    | kinds::HOLDING
    | kinds::VOTED_FOR
    | kinds::EXECUTED
    | kinds::TIMESTAMP_ASSIGNED
    | kinds::TIMESTAMPED
    | kinds::SESSION_REGISTERED
    | kinds::SESSION_EVICTED;

/// The observations beside which unsynced writes count.
const RELIES_ON_DISK: u128 = kinds::ACKNOWLEDGED
    | kinds::INJECTED
    | kinds::VOTED
    | kinds::STATUS_CHANGED
    | kinds::TRUNCATED
    | kinds::CHECKPOINTED
    | kinds::STATE_INSTALLED
    | kinds::LOG_DROPPED;

const _: () = assert!(MessageKind::ALL.len() <= 32, "a bit for each kind that is sent");

/// The observations of one event.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CoveredStep {
    event: u64,
    kinds: u128,
    /// From the lowest bit: the kinds of messages sent (32 bits), the kind delivered (8), and the zones misread (8).
    details: u64,
}

impl CoveredStep {
    /// What became of the message of this step: whether the replica refused it, sent something, and reported a change.
    pub(super) fn outcome(&self) -> u64 {
        let changes = !(INCIDENTAL | kinds::REJECTED | kinds::SENT | kinds::DELIVERED | kinds::RECEIVED);
        [kinds::REJECTED, kinds::SENT, changes]
            .iter()
            .fold(0, |bits, those| bits << 1 | u64::from(self.kinds & those != 0))
    }

    /// Adds an observation. The first one of an event begins a new step.
    #[inline]
    pub(super) fn observe(&mut self, seen: &Seen) {
        if self.event != seen.event {
            *self = CoveredStep { event: seen.event, ..CoveredStep::default() };
        }
        self.kinds |= 1 << seen.what.kind();
        self.details |= match seen.what {
            Observation::Sent { kind, .. } => 1 << kind as u32,
            Observation::Delivered { kind, .. } => (kind as u64) << 32,
            Observation::Misread { zone, .. } => 1 << (40 + zone % 8),
            _ => 0,
        };
    }

    /// The step of this event as a word; `None` if nothing was observed in it. `unsynced` returns a bit for each zone.
    #[inline]
    pub(super) fn word(&self, event: u64, unsynced: impl FnOnce() -> u8) -> Option<u64> {
        (self.event == event).then(|| {
            let kinds = self.kinds & !INCIDENTAL;
            let unsynced = if kinds & RELIES_ON_DISK == 0 { 0 } else { unsynced() };
            // An odd factor loses no bit, and the map mixes the result.
            let spread = |word: u64| word.wrapping_mul(0x9E37_79B9_7F4A_7C15).rotate_left(32);
            spread(spread(spread(kinds as u64) ^ (kinds >> 64) as u64) ^ self.details ^ u64::from(unsynced) << 48)
        })
    }
}
