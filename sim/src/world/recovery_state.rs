//! What the world keeps of the phases after the faults, which `recovery.rs` and `failover.rs` run.

use crate::base::ids::ReplicaSet;
use crate::invariants::Violation;
use crate::protocol::step::Step;
use crate::recovery::phases::Phases;
use crate::world::backlog::Backlog;

#[derive(Clone, Debug, Default)]
pub(crate) struct Recovery {
    pub phases: Phases,
    /// Of the replicas that stay away, those whose servers are suspended, and those whose servers are dead. Their kernels
    /// still answer.
    pub suspended: ReplicaSet,
    pub dead: ReplicaSet,
    pub further_requests: FurtherRequests,
    pub backlog: Option<Backlog>,
    /// Whether the run no longer waits for nodes that have not come back.
    pub has_given_up_members: bool,
    pub held: Option<Held>,
}

/// Who still gets new requests, once the replicas that do without the others have served.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum FurtherRequests {
    #[default]
    Nobody,
    /// These again, since they have served before they could notice the loss.
    Survivors,
    /// All replicas, once they have converged.
    All,
}

/// A violation that waits for the end of the run, which may show a simpler cause.
#[derive(Clone, Debug)]
pub(crate) struct Held {
    pub violation: Violation,
    pub step: Option<Step>,
    pub yields_to: YieldsTo,
}

/// The later violations that are reported instead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum YieldsTo {
    Stalls,
    All,
}
