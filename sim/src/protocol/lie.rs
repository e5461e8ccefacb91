//! Lies: changes of a Byzantine replica's outgoing messages.
//!
//! The liar runs the ordinary code. Its messages are changed on the way out: by the world (silence, replay, flooding),
//! or by the system ([`crate::System::tamper`]), which knows its messages and signs the result with the liar's own
//! key. Lies are small by default (a field ± 1, an older value, a shorter tail), because these find more bugs than
//! random bytes.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::base::ids::ReplicaId;
use crate::base::words::spaced;
use crate::protocol::message::MessageKind;

/// The part of a message that a lie changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[repr(u8)]
pub enum Field {
    /// The message as a whole (for silence, replay, flooding).
    Message,
    /// The view.
    View,
    /// The op number.
    Op,
    /// The commit number.
    Commit,
    /// The last view in which the sender was normal.
    LastNormalView,
    /// The log or its tail.
    Tail,
    /// The stated length of the tail.
    TailLength,
    /// The view of a log entry.
    EntryView,
    /// The hash of a log entry, or of its parent.
    EntryHash,
    /// The command in a log entry.
    Command,
    /// The first op of a range.
    RangeStart,
    /// The last op of a range.
    RangeEnd,
    /// The sender.
    Sender,
    /// The signature.
    Signature,
    /// The messages that prove a claim.
    Reasons,
    /// The sender's id in the content of a message, for messages that contain one in addition to the sender.
    Identity,
    /// The number that matches an answer to its request.
    Nonce,
    /// The reading of a clock.
    Clock,
    /// The version of the software.
    Version,
    /// The members of the cluster.
    Members,
    /// A state that is transferred, or its hash.
    State,
    /// The reason for which an answer is refused.
    Refusal,
}

/// The way in which a lie changes a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[repr(u8)]
pub enum How {
    /// Larger by the amount.
    Increase,
    /// Smaller by the amount.
    Decrease,
    /// A very large value.
    Huge,
    /// Zero, or empty.
    Zero,
    /// Shorter by the amount.
    Truncate,
    /// Longer: the last element is repeated as many times as the amount.
    Extend,
    /// Well formed and signed by the liar, but never sent by a correct replica.
    Forge,
    /// A flipped bit.
    Corrupt,
    /// The message is not sent.
    Silence,
    /// An earlier message of the same kind is sent instead.
    Replay,
    /// The message is sent as many times as the amount. If `System::tamper` changes a field for this lie, the changed
    /// message follows the true one instead.
    Flood,
    /// The liar says what another liar has said falsely, in its own name.
    Agree,
}

/// The class of a lie, which determines the guarantees that remain (`invariants/guarantees.rs`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[repr(u8)]
pub enum LieClass {
    /// A message that contradicts itself, silence, replay or flooding. For a receiver that checks messages, it is no
    /// worse than message loss.
    Contradiction,
    /// Well formed and false.
    FalseClaim,
    /// Two entries for one view and op. Viewstamped Replication does not guarantee to survive this.
    Equivocation,
}

/// An allowed lie: the kind of message, the field, and the way.
pub type LieRule = (MessageKind, Field, How);

/// A lie that a liar is to tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lie {
    /// The kind of messages that it changes.
    pub kind: MessageKind,
    /// The field that it changes.
    pub field: Field,
    /// The way in which it changes the field.
    pub how: How,
    /// The amount of the change, or the number of copies.
    pub amount: u8,
    /// The receiver of the lie; every receiver if `None`.
    pub to: Option<ReplicaId>,
    /// The number of messages that it changes, from now on.
    pub count: u8,
}

/// The smallest result of [`How::Huge`].
const HUGE: u64 = 1 << 40;

impl Lie {
    /// The number that replaces `value`; `None` if it would be the same, or if the lie does not concern numbers.
    pub fn number(&self, value: u64) -> Option<u64> {
        let amount = u64::from(self.amount.max(1));
        let lied = match self.how {
            How::Increase => value.saturating_add(amount),
            How::Decrease => value.saturating_sub(amount),
            How::Huge => HUGE + value % HUGE,
            How::Zero => 0,
            _ => return None,
        };
        (lied != value).then_some(lied)
    }

    /// Whether the lie makes a log about as long as a message may be, or longer.
    pub fn is_about_size(&self) -> bool {
        self.field == Field::Tail && matches!(self.how, How::Huge | How::Increase | How::Decrease)
    }
}

impl fmt::Display for Lie {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let to = self.to.map_or(String::new(), |to| format!(" to {to}"));
        let [how, field] = [format!("{:?}", self.how), format!("{:?}", self.field)].map(|name| spaced(&name));
        write!(f, "mutate {} {:?} message(s){to}: {how} {field} by {}", self.count, self.kind, self.amount)
    }
}

/// The data that a liar can use: its identity, its key, and what it has signed.
#[derive(Clone, Debug)]
pub struct Liar {
    /// The liar.
    pub id: ReplicaId,
    /// The number of replicas.
    pub replicas: u8,
    /// The liar's own key; it has no other.
    pub key: [u8; 32],
    /// The positions that it has assigned as a primary: the view, the first op, the last op. Another entry for one of
    /// them would be an equivocation.
    pub assigned: Vec<(u64, u64, u64)>,
    /// (view, op, entry) of each forged entry that it signed.
    pub forged: Vec<(u64, u64, u128)>,
}

impl Liar {
    /// A liar that has signed nothing yet.
    pub fn new(id: ReplicaId, replicas: u8, key: [u8; 32]) -> Self {
        Liar { id, replicas, key, assigned: Vec::new(), forged: Vec::new() }
    }

    /// Whether the liar is the primary of `view`, if the primary is the view modulo the number of replicas.
    pub fn leads(&self, view: u64) -> bool {
        view % u64::from(self.replicas) == u64::from(self.id.0)
    }

    /// Whether the liar has assigned the position `op` as the primary of `view`.
    pub fn has_assigned(&self, view: u64, op: u64) -> bool {
        self.assigned.iter().any(|(led, first, last)| *led == view && (*first..=*last).contains(&op))
    }
}
