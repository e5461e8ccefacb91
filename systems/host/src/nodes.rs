//! The nodes that the libraries know. A replica whose disk was replaced by an empty one has forgotten what it promised, so
//! it is another node from then on, with an id of its own.

use sim::base::ids::REPLICAS_MAX;
use sim::{ReplicaId, ReplicaSet};

/// The ids with the first disk, as users choose them: not from 1, with gaps, and of up to 64 bits. They are in order, since
/// some libraries compare them.
const NODES: [u64; REPLICAS_MAX] = [3, 4, 10, 700, 701, 1 << 32, (1 << 32) + 1, 1 << 60];
/// The place of the disk's number in an id.
const DISK: u32 = 61;

/// How often the disk of each replica was replaced.
pub type Disks = [u8; REPLICAS_MAX];

/// The node id that a library uses for a replica. `disk` is how often its disk was replaced: 0 without `Feature::NewDisks`.
pub fn node(replica: ReplicaId, disk: u8) -> u64 {
    NODES[replica.index()] | u64::from(disk) << DISK
}

/// The inverse of [`node`]. Panics if there is none: a library that sends something to nobody has a bug, unless a liar has made
/// the node up. The simulator knows the words of this panic.
pub fn replica(node: u64) -> (ReplicaId, u8) {
    let place = NODES.iter().position(|known| *known == node & ((1 << DISK) - 1));
    (ReplicaId(place.unwrap_or_else(|| panic!("there is no node {node}")) as u8), (node >> DISK) as u8)
}

/// A set of nodes: a byte for each disk, with a bit for each replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodeSet(pub u64);

impl NodeSet {
    /// The current nodes of these replicas.
    pub fn of(replicas: ReplicaSet, disks: &Disks) -> Self {
        replicas.iter().map(|replica| node(replica, disks[replica.index()])).collect()
    }

    /// The replicas that the nodes run on.
    pub fn replicas(self) -> ReplicaSet {
        ReplicaSet(self.0.to_le_bytes().into_iter().fold(0, |replicas, of_a_disk| replicas | of_a_disk))
    }

    /// The node ids, in ascending order.
    pub fn iter(self) -> impl Iterator<Item = u64> {
        let there = (0..u64::BITS as u8).filter(move |place| self.0 & 1 << place != 0);
        there.map(|place| node(ReplicaId(place % REPLICAS_MAX as u8), place / REPLICAS_MAX as u8))
    }

    /// Whether the set contains the node.
    pub fn has(self, node: u64) -> bool {
        self.0 & bit(node) != 0
    }

    /// Whether the set is empty.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The union of the two sets.
    #[must_use]
    pub fn or(self, other: NodeSet) -> Self {
        NodeSet(self.0 | other.0)
    }

    /// The nodes of this set that are not in `other`.
    #[must_use]
    pub fn without(self, other: NodeSet) -> Self {
        NodeSet(self.0 & !other.0)
    }
}

impl FromIterator<u64> for NodeSet {
    fn from_iter<T: IntoIterator<Item = u64>>(nodes: T) -> Self {
        NodeSet(nodes.into_iter().fold(0, |set, node| set | bit(node)))
    }
}

fn bit(node: u64) -> u64 {
    let (replica, disk) = replica(node);
    1 << (usize::from(disk) * REPLICAS_MAX + replica.index())
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::base::ids::DISKS_MAX;

    #[test]
    fn every_replica_has_an_id_of_its_own_with_each_disk() {
        assert_eq!(usize::from(DISKS_MAX) * REPLICAS_MAX, u64::BITS as usize);
        assert!(NodeSet(u64::MAX).iter().is_sorted_by(|one, next| one < next));
        let all = ReplicaSet::first(REPLICAS_MAX as u8);
        for disk in 0..DISKS_MAX {
            let nodes = NodeSet::of(all, &[disk; REPLICAS_MAX]);
            assert_eq!((nodes.0, nodes.replicas()), (0xff << (8 * disk), all));
        }
    }
}
