//! Which replicas a cluster has to do without: the choice of the core for the failover phase.

use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::random::Domain;
use crate::config::membership::lacking;
use crate::protocol::observation::Status;
use crate::protocol::profile::Feature;
use crate::world::core::Core;

impl Core {
    /// Whether the others owe their service while these replicas stay away.
    pub(super) fn may_lose(&self, away: ReplicaSet) -> bool {
        if let Some(deployment) = self.deployment() {
            return deployment.may_lose(away);
        }
        let (cluster, view) = (&self.config.cluster, &self.cluster_view);
        let core = view.decided.members().without(away);
        let is_ready = |id: ReplicaId| {
            let state = &view.replicas[id.index()];
            let is_running = state.up && state.status != Status::Recovering;
            // A replica without a disk recovers from a quorum of others.
            (is_running || (self.system.crashes_max)(cluster) >= cluster.replicas)
                && (view.configurations.is_empty() || is_running && state.commit >= view.decided.op)
                && (!self.system.founded || core.has(ReplicaId(0)) || state.commit > 0)
        };
        let is_settled = view.asked.is_empty() && !view.decided.is_joint() && !view.has_open_change();
        let is_quorum = if self.system.profile.has(Feature::Bft) {
            self.bears(away)
        } else {
            lacking(cluster, &view.decided, core, cluster.replication_quorum.max(cluster.view_change_quorum)).is_none()
        };
        is_settled
            && is_quorum
            && core.and(self.liars.or(self.damage_budget.hit())).is_empty()
            && core.iter().all(is_ready)
    }

    /// Whether the members have changed since the core was chosen, so that it is no quorum. One leader may have begun a
    /// change that another has refused, and some libraries report a change only when they apply it.
    pub(super) fn has_lost_its_quorum(&self, away: ReplicaSet) -> bool {
        let (cluster, view) = (&self.config.cluster, &self.cluster_view);
        let core = ReplicaSet::first(self.replicas()).without(away);
        let quorum = cluster.replication_quorum.max(cluster.view_change_quorum);
        let held = view.replicas.iter().map(|replica| view.configuration(replica));
        let mut in_force = held.chain([view.decided]).filter(|it| it.op > 0 && it.op >= view.decided.op);
        in_force.any(|configuration| lacking(cluster, &configuration, core, quorum).is_some())
    }

    /// The replicas that exchange messages with no majority.
    pub(super) fn cut_off(&self) -> ReplicaSet {
        let (all, cut) = (ReplicaSet::first(self.replicas()), &self.faults.effects().cut);
        let links = |id: ReplicaId| all.without(cut[id.index()]).iter().filter(|it| !cut[it.index()].has(id)).count();
        ReplicaSet(all.iter().filter(|id| 2 * links(*id) <= self.replicas().into()).map(|id| 1 << id.0).sum())
    }

    /// The replicas that are down, paused or cut off.
    pub(super) fn out_of_service(&self) -> ReplicaSet {
        let is_stopped = |id: &ReplicaId| {
            let state = &self.cluster_view.replicas[id.index()];
            !state.up || state.paused || self.faults.suspends(*id)
        };
        self.cut_off()
            .or(ReplicaSet(ReplicaSet::first(self.replicas()).iter().filter(is_stopped).map(|id| 1 << id.0).sum()))
    }

    /// As many members as may stay away: first those that are away already, and then mostly the leader.
    pub(super) fn choose_away(&self) -> ReplicaSet {
        let (out_of_service, members) = (self.out_of_service(), self.cluster_view.decided.members());
        let draw =
            |id: ReplicaId, detail, most| self.keys.uniform(Domain::PowerLoss, (id.0.into(), 0, detail), 1, most);
        let weight = |id: ReplicaId| {
            let is_away = out_of_service.has(id);
            let is_leader = id == self.believed_primary() && draw(id, 1, 2) == 1;
            u64::from(is_away) << 16 | u64::from(is_leader) << 12 | draw(id, 2, 256)
        };
        let sets = (1..=members.0).map(ReplicaSet).filter(|away| away.without(members).is_empty());
        sets.filter(|away| self.may_lose(*away))
            .max_by_key(|away| away.iter().map(weight).sum::<u64>())
            .unwrap_or_default()
    }
}
