//! Rounds: a plan that orders the protocol's steps, where other plans name times.
//!
//! Such a plan is a list of actions that are carried out [one after the other](super::When::InOrder). A [`Round`] among them says who hears
//! whom, whose timers and disks run, what the clients ask, and at which step of the protocol the list goes on. The others are
//! ordinary crashes, damage and lies. `world/rounds` plays them.
//!
//! A round names replicas by their roles and its end by a kind of step, so it keeps its sense when the system changes a little.

mod group_text;
mod packed;
mod words;

pub use packed::PackedRound;

use serde::{Deserialize, Serialize};

use crate::base::ids::ReplicaSet;
use crate::base::time::{MILLISECOND, Time};
use crate::protocol::observation::MessageKind;

/// One round. In the default one, all that is in flight arrives, and no time passes beyond that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[allow(clippy::struct_excessive_bools, reason = "independent settings")]
pub struct Round {
    /// These replicas are cut off from the others, both ways.
    pub side: Group,
    /// The messages from these replicas are stopped.
    pub mute: Group,
    /// The messages to these replicas are stopped.
    pub deaf: Group,
    /// Messages of this kind are stopped on their way to `blocked_to`.
    pub blocked: Blocked,
    /// Their receivers.
    pub blocked_to: Group,
    /// Whether stopped messages are held for a later round. Otherwise they are lost.
    pub holds: bool,
    /// Whether copies of some delivered messages are held, too.
    pub copies: bool,
    /// What becomes of the messages that earlier rounds have held.
    pub held: Held,
    /// No sync or read of these replicas ends.
    pub stalled_disks: Group,
    /// No timer of these replicas expires.
    pub stopped_timers: Group,
    /// The number of requests. Each is sent when nothing is in flight.
    pub requests: u8,
    /// Their receiver: the first of these replicas, or else the primary.
    pub asked: Group,
    /// Whether clients send a request again when its timeout has passed.
    pub retries: bool,
    /// Whether the round is an election in a bare quorum instead, if no replica leads.
    pub elects: bool,
    /// For so long the round waits for timers.
    pub wait: Time,
    /// The round ends early at a step of this kind.
    pub until: RoundStep,
    /// The number of such steps, from 1.
    pub count: u8,
}

impl Round {
    /// A wait is a multiple of this.
    pub const WAIT_UNIT: Time = 10 * MILLISECOND;
    /// The most requests.
    pub const REQUESTS_MAX: u8 = 15;
    /// The round that stops nothing and asks nothing.
    pub const PLAIN: Round = Round {
        side: Group::Nobody,
        mute: Group::Nobody,
        deaf: Group::Nobody,
        blocked: Blocked::Nothing,
        blocked_to: Group::Nobody,
        holds: false,
        copies: false,
        held: Held::Stay,
        stalled_disks: Group::Nobody,
        stopped_timers: Group::Nobody,
        requests: 0,
        asked: Group::Nobody,
        retries: false,
        elects: false,
        wait: 0,
        until: RoundStep::None,
        count: 1,
    };
}

impl Default for Round {
    fn default() -> Self {
        Round::PLAIN
    }
}

/// Some replicas. The world finds out which when the round begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(remote = "Self")]
#[non_exhaustive]
pub enum Group {
    /// No replica.
    Nobody,
    /// These, out of the first seven.
    Replicas(ReplicaSet),
    /// A bare quorum with the primary. The number, below [`Group::PICKS`], picks the others.
    PrimaryQuorum(u8),
    /// A bare quorum with as few primaries as possible.
    Electors(u8),
    /// The same with the subject, unless that leads.
    SubjectElectors(u8),
    /// All replicas.
    All,
    /// Those that this field had in the round before.
    Same,
    /// The replica that took the last notable step.
    Subject,
    /// The replica that leads the highest view.
    Primary,
    /// The replica that leads the lowest view.
    OldPrimary,
    /// Those outside of the round's `side`, if it has one.
    Outside,
    /// Those, and all that lead.
    OutsideAndPrimaries,
}

impl Group {
    /// The number of ways to pick a quorum.
    pub const PICKS: u8 = 32;

    /// The group of exactly these replicas.
    pub fn of(set: ReplicaSet) -> Group {
        if set.is_empty() { Group::Nobody } else { Group::Replicas(set) }
    }
}

/// The kind of messages that a round stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Blocked {
    /// None.
    Nothing,
    /// That of the round before.
    Same,
    /// One that the subject sent in its last notable step.
    JustSent,
    /// This one.
    Kind(MessageKind),
}

/// What a round does with the held messages whose way is free.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Held {
    /// They stay held.
    Stay,
    /// They arrive.
    Deliver,
    /// About half of them arrive, and the others stay held.
    DeliverSome,
    /// All held messages are lost.
    Lose,
}

macro_rules! round_steps {
    ($($step:ident $words:literal,)*) => {
        /// A kind of step that a replica takes. Inputs have its number, so a new one goes to the end.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[non_exhaustive]
        pub enum RoundStep { $(#[doc = $words] $step,)* }

        impl RoundStep {
            /// All kinds, roughly from the most frequent to the rarest.
            pub const ALL: &[RoundStep] = &[$(RoundStep::$step),*];

            fn words(self) -> &'static str {
                match self { $(RoundStep::$step => $words,)* }
            }
        }
    };
}

round_steps! {
    None "no step",
    Notable "a notable step",
    Rare "a rare step",
    Sent "a step that sends a message",
    Appended "an append",
    Acknowledged "an acknowledgement",
    Committed "a commit",
    ViewChangeStarted "the start of a view change",
    Voted "a vote",
    RepairRequested "a request for repair",
    LogDropped "a compaction of the log",
    ViewStarted "the start of a view",
    Recovered "the end of a restart",
    Repaired "a repair",
    Checkpointed "a checkpoint",
    ConfigurationAppended "the append of a configuration",
    Reconfigured "a change of the members",
    Truncated "a truncation",
    StateTransferStarted "the start of a state transfer",
    StateArrived "the arrival of a state",
    StateInstalled "the installation of a state",
    Damaged "the discovery of damage",
}
