//! What replicas print, and what packets carry. Only a recorded run has this, and it is not part of the digest.

use std::ops::Range;

use crate::base::ids::ReplicaId;
use crate::base::time::Time;

/// Something that the code of a replica printed in a recorded run. It is not part of the digest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// How many observations were recorded before.
    pub place: usize,
    /// The simulated time.
    pub at: Time,
    /// During which event.
    pub event: u64,
    /// Whose code it was.
    pub replica: ReplicaId,
    /// One line.
    pub line: String,
}

/// What a machine says about a packet.
#[derive(Clone, Debug)]
pub struct PacketLabel {
    /// Its stream and its positions in that, if it may be sent again.
    pub part: Option<(String, Range<u64>)>,
    /// Its connection, if it has one.
    pub connection: Option<u64>,
    /// The port of the server, or the type of a message of Maelstrom.
    pub channel: String,
    /// Its content; empty if it continues the packet before it.
    pub words: String,
}

/// A packet in a recorded run.
#[derive(Clone, Debug)]
pub struct SentPacket {
    /// The sender and the moment, without a line. The observation at its place is that the packet is sent.
    pub note: Note,
    /// What it carries.
    pub label: PacketLabel,
}
