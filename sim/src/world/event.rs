//! The events of a run, crashes in the middle of one, and which events concern the second instance of a liar that runs twice
//! (`world/twins.rs`).

use std::rc::Rc;

use serde_json::Value;

use crate::base::ids::{ClientId, REPLICAS_MAX, ReplicaId, ReplicaSet, TimerId};
use crate::base::storage::IoId;
use crate::base::time::Time;
use crate::config::workload::{Reply, Request};
use crate::devices::device::Sync;
use crate::protocol::observation::Observation;
use crate::world::message::Message;

/// An event in the queue.
#[derive(Clone, Debug)]
pub(crate) enum Event {
    /// A message between replicas arrives; `number` is its index in `Outcomes`.
    Deliver { from: ReplicaId, to: ReplicaId, number: u32, message: Message },
    /// A request arrives at a replica.
    Request { to: ReplicaId, request: Request },
    /// A reply arrives at its client.
    Reply(Reply),
    /// The end of a call of a workload arrives at its client.
    Response(Rc<Response>),
    /// A client learns that its session has ended.
    SessionOver { client: ClientId, session: u32 },
    /// A timer may have expired.
    Timer { id: ReplicaId, timer: TimerId, generation: u32 },
    /// A sync ends.
    Sync { id: ReplicaId, io: IoId, incarnation: u32, sync: Sync },
    /// A read ends.
    Read { id: ReplicaId, io: IoId, incarnation: u32, offset: u64, length: u32 },
    /// A client sends its next request.
    Ask(ClientId),
    /// The deadline of a client's request may have passed.
    Deadline(ClientId),
    /// An action is carried out.
    Act { action: u16, subject: Option<ReplicaId> },
    /// The fault of an action ends.
    ActEnd(u16),
    /// A replica starts.
    Boot(ReplicaId),
    /// The administrator asks for these members, if that is still needed.
    Admin(ReplicaSet),
    /// The time service sets a wall clock.
    Ntp(ReplicaId),
    /// Checks whether the heal phase can begin early.
    Settle,
    /// The heal phase begins.
    Heal,
    /// The clients stop sending new requests.
    Stop,
    /// Checks whether the cluster has converged.
    Check,
    /// The calm period ends.
    FinalReads,
    /// The heal phase ends.
    End,
}

/// A replica's word on a call of a workload.
#[derive(Debug)]
pub(crate) struct Response {
    pub(crate) from: ReplicaId,
    pub(crate) reply: Reply,
    pub(crate) said: Said,
}

#[derive(Debug)]
pub(crate) enum Said {
    Ok(Value),
    Fail,
    Unknown,
    /// One of Maelstrom's error codes.
    Error(u64),
}

/// A replica that is going to crash while it handles an event.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Midway {
    pub(crate) target: ReplicaId,
    /// The number of effects of that event that still happen.
    pub(crate) effects: u32,
    /// The time until it restarts.
    pub(crate) down: Time,
}

/// The incarnation of the second instance of a liar (`world/twins.rs`), and the first generation of its timers. The first
/// instance never gets that far, so the numbers tell whose an event is.
pub(crate) const TWIN: u32 = 1 << 31;

/// Whom the second instance of a liar exchanges messages with.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Split {
    /// The liars that run twice.
    pub(crate) liars: ReplicaSet,
    pub(crate) side: ReplicaSet,
    /// The number of reads and syncs that the first instance had started before: their ends concern both.
    pub(crate) ios: [u32; REPLICAS_MAX],
    /// Whether the second instance is running now.
    pub(crate) is_twin: bool,
}

impl Split {
    /// Whether the observers do not learn of this.
    #[cold]
    pub(crate) fn hides(self, what: &Observation) -> bool {
        let message =
            matches!(what, Observation::Sent { .. } | Observation::Delivered { .. } | Observation::Dropped { .. });
        self.is_twin
            && !message
            && !matches!(what, Observation::Lied { .. } | Observation::Falsified { .. } | Observation::Garbled { .. })
    }

    /// The end of a read or a sync of the first instance, for the second one, if that has started it, too.
    #[cold]
    pub(crate) fn shared(self, event: &Event) -> Option<Event> {
        let concerns = |id, io: IoId| self.liars.has(id) && !self.is_twin && io.0 <= self.ios[id.index()];
        match *event {
            Event::Sync { id, io, sync, .. } if concerns(id, io) => {
                Some(Event::Sync { id, io, incarnation: TWIN, sync })
            }
            Event::Read { id, io, offset, length, .. } if concerns(id, io) => {
                Some(Event::Read { id, io, incarnation: TWIN, offset, length })
            }
            _ => None,
        }
    }

    /// Whether the second instance has to handle the event.
    #[cold]
    pub(crate) fn concerns(self, event: &Event, between_twins: &[u32]) -> bool {
        match event {
            Event::Deliver { from, number, .. } if self.liars.has(*from) => between_twins.binary_search(number).is_ok(),
            Event::Deliver { from, to, .. } => self.liars.has(*to) && self.side.has(*from),
            Event::Request { to, request } => self.liars.has(*to) && request.client.0 % 2 == 1,
            Event::Timer { id, generation: number, .. }
            | Event::Sync { id, incarnation: number, .. }
            | Event::Read { id, incarnation: number, .. } => self.liars.has(*id) && *number >= TWIN,
            _ => false,
        }
    }
}
