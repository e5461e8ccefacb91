//! Twins: a liar that runs twice under one identity, as a virtual machine does that was cloned while it ran.
//!
//! The second instance is a copy of the first one, of its disk and its timers, and has the same keys. Both run the
//! ordinary code. Some of the other replicas, and every other client, exchange messages with the second instance only, the
//! rest with the first. So a twin that leads gives different entries to different replicas without a single false field.
//!
//! The two have clocks, faults and name in common. While the second instance handles an event, it takes the place of the first
//! (`World::as_twin`), and the observers learn only which messages it sends and receives: what a liar holds is its own affair.
//!
//! In a BFT system, all liars run twice, and their second instances talk to each other: so they agree on both stories.
//!
//! Source: Bano et al., "Twins: BFT Systems Made Robust", 2021.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::protocol::lie::LieClass;
use crate::protocol::profile::Feature;
use crate::world::World;
use crate::world::core::{Core, Node};
use crate::world::event::{Event, Split};
use crate::world::system::erased::Replica;

/// The second instance of a liar, while it does not run.
pub(crate) struct Twin {
    id: ReplicaId,
    replica: Option<Box<dyn Replica>>,
    node: Node,
}

impl Twin {
    /// Copies of these instances; `None` if the system cannot be copied.
    pub(super) fn copies(twins: &[Twin]) -> Option<Vec<Twin>> {
        let copy = |Twin { id, replica, node }: &Twin| {
            let replica = match replica {
                Some(replica) => Some(replica.copy()?),
                None => None,
            };
            Some(Twin { id: *id, replica, node: node.clone() })
        };
        twins.iter().map(copy).collect()
    }
}

impl World {
    /// Starts or ends the second instances, or changes whom they exchange messages with, as the active faults
    /// say.
    #[inline]
    pub(crate) fn twins_change(&mut self) {
        let side = self.core.faults.effects().twins;
        if side != self.core.split.map(|split| split.side) {
            self.split(side);
        }
    }

    #[cold]
    fn split(&mut self, side: Option<ReplicaSet>) {
        let Some(side) = side else {
            self.twins.clear();
            self.core.split = None;
            return;
        };
        if let Some(split) = &mut self.core.split {
            split.side = side;
            return;
        }
        let mut split = Split { liars: ReplicaSet::default(), side, ios: [0; REPLICAS_MAX], is_twin: false };
        for id in self.core.lies.liars().take(if self.core.system.profile.has(Feature::Bft) { REPLICAS_MAX } else { 1 })
        {
            let (node, replica) =
                (&self.core.nodes[id.index()], self.replicas[id.index()].as_ref().and_then(|it| it.copy()));
            split.liars.insert(id);
            split.ios[id.index()] = node.device.ios();
            self.twins.push(Twin { id, replica, node: node.twin() });
        }
        self.core.split = Some(split);
        self.as_twin(|world| {
            for liar in split.liars.iter() {
                world.core.lied(liar, LieClass::Equivocation);
                if world.replicas[liar.index()].is_some() {
                    world.core.queue_timers(liar);
                } else {
                    world.core.fall(liar);
                    world.boot(liar);
                }
            }
        });
    }

    /// Runs `handle` with the second instances in the place of the first.
    #[cold]
    pub(crate) fn as_twin(&mut self, handle: impl FnOnce(&mut Self)) {
        self.swap_twins();
        handle(self);
        self.swap_twins();
    }

    fn swap_twins(&mut self) {
        for Twin { id, replica, node } in &mut self.twins {
            std::mem::swap(replica, &mut self.replicas[id.index()]);
            std::mem::swap(node, &mut self.core.nodes[id.index()]);
        }
        self.core.split.iter_mut().for_each(|split| split.is_twin = !split.is_twin);
    }
}

impl Core {
    /// Whether the second instance of a liar has to handle the event.
    #[inline]
    pub(crate) fn concerns_twin(&self, event: &Event) -> bool {
        self.split.is_some_and(|split| split.concerns(event, &self.between_twins))
    }

    /// Whether a message from the replica that is running reaches `to`, as far as twins are concerned.
    pub(crate) fn twin_reaches(&self, from: ReplicaId, to: ReplicaId) -> bool {
        self.split
            .is_none_or(|split| !split.liars.has(from) || split.liars.has(to) || split.side.has(to) == split.is_twin)
    }
}
