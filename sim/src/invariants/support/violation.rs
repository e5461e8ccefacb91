//! A violation: a broken invariant, as a run reports it. Names are not copied here; `engine` has the form that leaves a run.

use crate::base::ids::ReplicaSet;
use crate::base::time::Time;

/// A broken invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The invariant's name.
    pub invariant: &'static str,
    /// The time of the violation.
    pub rule: &'static str,
    /// When, in simulated time.
    pub at: Time,
    /// The event of the run, from 1.
    pub event: u64,
    /// The replicas concerned.
    pub replicas: ReplicaSet,
    /// What the rule requires.
    pub expected: String,
    /// What happened instead.
    pub seen: String,
}
