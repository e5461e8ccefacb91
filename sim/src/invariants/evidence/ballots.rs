//! Paxos: the [diagnosis](crate::invariants::diagnosis) of replicas that stay out of a ballot in which a quorum serves.
//!
//! A diagnosis is never a violation by itself. Lists of known bugs store these words, so they never change.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::config::spec::Cluster;
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::Status;

use super::those;

/// The rules of `liveness` that such replicas break.
const SYMPTOMS: [&str; 2] = ["a replica is not normal", "replicas are in different views"];

/// Whether all replicas outside the leader's ballot have promised a higher one, whose owner has restarted and left it idle.
pub(super) fn diagnose(rule: &str, cluster: &Cluster, cluster_view: &ClusterView) -> Option<&'static str> {
    let (all, state) = (ReplicaSet::first(cluster.replicas), |id: ReplicaId| &cluster_view.replicas[id.index()]);
    let led = all.iter().filter(|id| state(*id).leads()).map(|id| state(id).view).max()?;
    let following = those(cluster, |id| (state(id).status, state(id).view) == (Status::Normal, led));
    let is_idle = |ballot: u64| {
        let owner = state(ReplicaId((ballot % u64::from(cluster.replicas)) as u8));
        // An owner that has promised a still higher ballot is outside too, and is judged by that one.
        ballot > led && (owner.view > ballot || (owner.view, owner.status) == (ballot, Status::Recovering))
    };
    let outside = all.without(following);
    let serves = following.len() >= u32::from(cluster.replication_quorum);
    (SYMPTOMS.contains(&rule) && serves && !outside.is_empty() && outside.iter().all(|id| is_idle(state(id).view)))
        .then_some("a restarted server that has promised to itself ignores the leader")
}
