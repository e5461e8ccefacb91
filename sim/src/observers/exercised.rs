//! What a run has exercised: the evidence behind its verdict.

use crate::base::time::Time;
use crate::protocol::derived_lie::Path;

/// What a run has exercised.
#[derive(Clone, Debug, Default)]
pub struct Exercised {
    /// What its checks examined: a number above zero and a plural noun, for each kind. A run passes only if there is one.
    pub examined: Vec<(u64, &'static str)>,
    /// The fields, as its actions name them, that a liar has falsified.
    pub falsified: Vec<Path>,
    /// How long a core took to serve without the other replicas, on their clocks.
    pub failover: Option<Time>,
    /// Whether the leader was one of those replicas; `None` if no leader was known.
    pub is_leader_away: Option<bool>,
}
