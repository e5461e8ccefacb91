//! What the nodes of a recorded run did, in their own order. A history has the order that clients saw, which the network
//! has changed. No entry is an observation, so none is part of the digest.

use crate::base::ids::{ClientId, ReplicaId};
use crate::base::time::Time;
use crate::observers::sites::Site;

/// A step of a node. A request is named by its client, its session and its number.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum NodeStep {
    /// A request has arrived.
    Asked(ClientId, u32, u32),
    /// The node has replied, perhaps with an error.
    Replied(ClientId, u32, u32),
    /// A server has come to a site before the heal phase.
    Visited(Site),
}

/// A step with its time and its event, and its node.
pub type JournalEntry = ((Time, u64), ReplicaId, NodeStep);
