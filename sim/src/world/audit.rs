//! The checks that compare what a replica does or stores with what only the world knows: which message is false, and which
//! bytes of a disk are.

use crate::Handling;
use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::invariants::disks::redundancy;
use crate::invariants::process::message_authentication;
use crate::protocol::observation::Status;
use crate::world::World;
use crate::world::core::Core;
use crate::world::message::Message;

impl World {
    /// Delivers a message that the replica may have to refuse, since its size is near the limit or beyond it, or its signature
    /// is wrong. Checks whether the replica takes in what it may and nothing else. A replica that does nothing has ignored the
    /// message.
    #[cold]
    pub(super) fn deliver_unacceptable(
        &mut self,
        from: ReplicaId,
        to: ReplicaId,
        message: Message,
        wrong_signature: bool,
    ) {
        // An action that this event sets off makes one observation, which is not the replica's.
        let observed = |core: &Core| core.trace.len() - u64::from(core.actions_done + core.actions_skipped);
        let before = observed(&self.core);
        self.call(to, Handling::Message(message.kind()), |replica, core, id| replica.deliver(core, id, from, message));
        let observations = observed(&self.core) - before;
        let Core { now, event, checkers, liars, message_bytes, .. } = &self.core;
        // A replica that crashed in the middle may not have come to the refusal.
        if observations == 0 || liars.has(to) || !self.core.nodes[to.index()].up {
            return;
        }
        let forged = wrong_signature.then(|| checkers.with_wrong_signature(to, *now, *event, observations)).flatten();
        let large = *message_bytes > self.core.system.message_bytes_max / 2;
        let handled = || checkers.handled(to, *now, *event, *message_bytes, self.core.system.message_bytes_max);
        if let Some(violation) = forged.or_else(|| large.then(handled).flatten()) {
            self.core.broken(*violation);
        }
    }

    /// Delivers a message whose proof a liar has spoiled ([`System::SPOILED_PROOFS`]).
    #[cold]
    pub(super) fn deliver_unproven(&mut self, from: ReplicaId, to: ReplicaId, message: Message) {
        let before = message_authentication::Proven::by(&self.core.cluster_view.replicas[to.index()]);
        self.call(to, Handling::Message(message.kind()), |replica, core, id| replica.deliver(core, id, from, message));
        let Core { now, event, cluster_view, .. } = &self.core;
        if let Some(violation) = before.after_spoiled_proof(to, &cluster_view.replicas[to.index()], *now, *event) {
            self.core.broken(*violation);
        }
    }

    /// Checks at the end of a run that each disk has all copies of what its replica needs.
    pub(super) fn audit_disks(&mut self) {
        let Core { now, event, config, checkers, nodes, liars, cluster_view, .. } = &self.core;
        let settled = now.saturating_sub(config.cluster.view_change_timeout);
        let mut found = None;
        for id in ReplicaSet::first(self.core.replicas()).without(*liars).iter() {
            let (disk, me) = (&nodes[id.index()].device.disk, &cluster_view.replicas[id.index()]);
            if let Some(replica) = &self.replicas[id.index()]
                && cluster_view.is_member(id)
                && disk.pending() == 0
                && me.executed == me.op()
                && !(me.lost && me.status == Status::Recovering)
                && checkers.knows_its_disk(id, settled)
            {
                replica.needs_on_disk(&mut |copies| {
                    found = found.take().or_else(|| redundancy::check(id, disk, copies, *now, *event));
                });
            }
        }
        if let Some(violation) = found {
            self.core.broken(*violation);
        }
    }
}
