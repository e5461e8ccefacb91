//! The requests for missing entries that a replica has in progress, as its messages show them.

use kimberlite_vsr::{Message, MessagePayload, Nonce};
use sim::base::time::MILLISECOND;
use sim::{Observation, ReplicaId, Time};

/// The crate gives a request up after this time.
const EXPIRY: Time = 500 * MILLISECOND;
/// The crate's budget for each peer.
pub const TO_A_PEER_MAX: usize = 2;

/// The requests: the peer, the nonce, and the time on the replica's monotonic clock.
#[derive(Default)]
pub struct Repairs(Vec<(ReplicaId, Nonce, Time)>);

impl Repairs {
    /// The replica sends a message. Returns the observation if it is such a request.
    pub fn sent(&mut self, message: &Message, now: Time) -> Option<Observation> {
        let MessagePayload::RepairRequest(asked) = &message.payload else { return None };
        let peer = ReplicaId(message.to?.as_u8());
        self.0.push((peer, asked.nonce, now));
        let (from, to) = (asked.op_range_start.as_u64(), asked.op_range_end.as_u64().saturating_sub(1));
        Some(Observation::RepairRequested { peer, from, to })
    }

    /// The replica receives a message. Returns the observation if it ends a request.
    pub fn received(&mut self, message: &Message) -> Option<Observation> {
        let nonce = match &message.payload {
            MessagePayload::RepairResponse(answer) => answer.nonce,
            MessagePayload::Nack(answer) => answer.nonce,
            _ => return None,
        };
        let (peer, ..) = self.0.remove(self.0.iter().position(|(_, asked, _)| *asked == nonce)?);
        Some(Observation::RepairEnded { peer, answered: true })
    }

    /// Ends the requests that have expired.
    pub fn expire(&mut self, now: Time) -> impl Iterator<Item = Observation> {
        let expired = self.0.extract_if(.., move |(.., at)| now >= *at + EXPIRY);
        expired.map(|(peer, ..)| Observation::RepairEnded { peer, answered: false })
    }

    /// Whether the newest request is one too many.
    pub fn exceeds_budget(&self) -> bool {
        let to_it = |peer: &ReplicaId| self.0.iter().filter(|(asked, ..)| asked == peer).count();
        self.0.last().is_some_and(|(peer, ..)| to_it(peer) > TO_A_PEER_MAX)
    }
}
