//! What the world keeps of a plan's rounds, which `rounds` plays.

use educe::Educe;

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::observers::facts::{FactFinder, FactsAt, SiteKinds};
use crate::plan::round::RoundStep;
use crate::protocol::observation::MessageKind;
use crate::world::event::Event;

/// What a round stops, with each of its groups resolved.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Stops {
    pub side: ReplicaSet,
    pub mute: ReplicaSet,
    pub deaf: ReplicaSet,
    pub blocked: Option<MessageKind>,
    pub blocked_to: ReplicaSet,
    pub stalled_disks: ReplicaSet,
    pub stopped_timers: ReplicaSet,
    pub holds: bool,
    pub copies: bool,
    pub retries: bool,
}

impl Stops {
    /// Whether this message does not arrive.
    #[inline]
    pub(crate) fn stop(&self, from: ReplicaId, to: ReplicaId, kind: MessageKind) -> bool {
        self.side.has(from) != self.side.has(to)
            || self.mute.has(from)
            || self.deaf.has(to)
            || self.blocked == Some(kind) && self.blocked_to.has(to)
    }
}

/// The round that is being played.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Current {
    /// Its index among the actions. The replicas start in a round that has none.
    pub action: Option<u16>,
    /// The requests that are left to send, and their receiver.
    pub requests: u8,
    pub asked: ReplicaId,
    /// Until when it waits for timers.
    pub deadline: Time,
    /// Whether it has become an election, since no replica led. It then waits only until one does.
    pub awaits_leader: bool,
    pub until: RoundStep,
    pub count: u8,
    /// The steps of each kind so far.
    pub steps: [u16; RoundStep::ALL.len()],
    /// The steps that have sent messages since the last notable one.
    pub idle_steps: u32,
}

impl Current {
    /// The round in which the replicas start.
    pub(crate) const START: Current = Current {
        action: None,
        requests: 0,
        asked: ReplicaId(0),
        deadline: 0,
        awaits_leader: false,
        until: RoundStep::None,
        count: 1,
        steps: [0; _],
        idle_steps: 0,
    };
}

#[derive(Debug, Educe)]
#[educe(Clone, Default(bound(false)))]
pub(crate) struct Rounds {
    /// Whether the plan has rounds, and the heal phase has not begun.
    pub are_running: bool,
    /// The index from which the next action is looked for.
    pub next_action: usize,
    /// `None` between two rounds.
    pub current: Option<Current>,
    pub stops: Stops,
    /// The events that rounds have held, each with its time, the oldest first.
    pub held: Vec<(Time, Event)>,
    /// How many of them are messages.
    pub held_messages: usize,
    /// What happened in the last event.
    pub site_kinds: SiteKinds,
    /// The replica of the last notable step, and a kind of messages that it sent there.
    pub subject: ReplicaId,
    pub subject_sent: Option<MessageKind>,
    /// The number of requests so far, by which the clients take turns.
    pub requests: u16,
    pub fact_finder: FactFinder,
    /// The facts since the last branch of the plan.
    pub facts: Vec<FactsAt>,
}

impl Rounds {
    /// A replica crashes with unsynced writes in these zones. Its disk runs again, so that it can restart.
    pub(crate) fn crashes(&mut self, id: ReplicaId, unsynced: u8) {
        self.fact_finder.crashes(id, unsynced);
        self.stops.stalled_disks.0 &= !(1 << id.0);
    }
}
