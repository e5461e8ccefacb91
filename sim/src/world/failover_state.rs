//! What the world keeps of the failover phase, which `failover.rs` runs.

use crate::base::ids::ReplicaSet;
use crate::base::time::Time;
use crate::invariants::Violation;
use crate::protocol::step::Step;

#[derive(Clone, Debug, Default)]
pub(crate) struct Failover {
    pub is_running: bool,
    /// The replicas outside of the core; none while there is no core.
    pub away: ReplicaSet,
    /// Those of them whose servers are suspended, and those whose servers are dead. Their kernels still answer.
    pub suspended: ReplicaSet,
    pub dead: ReplicaSet,
    /// Whether the core has served too early, and gets further requests.
    pub asks_again: bool,
    /// Whether the core has served, so that all replicas get new requests once they have converged.
    pub asks_all: bool,
    /// Until when they may answer those.
    pub last_deadline: Time,
    pub since: Time,
    pub deadline: Time,
    /// Whether the core has served, by the word of a deployment without clients. An error says what is missing.
    pub verdict: Option<Result<bool, String>>,
    /// The violation that waits for the end of the run.
    pub failure: Option<(Violation, Option<Step>)>,
    /// The user's deadline for the heal phase that follows, and the violation of a workload that has missed it.
    pub stated_deadline: Option<Time>,
    pub late: Option<Violation>,
}
