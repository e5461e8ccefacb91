//! What a replica knows of the disks of all replicas (`replica/recovery/new_disk.rs`).

use serde::{Deserialize, Serialize};
use sim::ReplicaId;
use sim::base::ids::REPLICAS_MAX;

/// How often each replica's disk was replaced, as far as a replica knows: a byte for each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disks(pub [u8; REPLICAS_MAX]);

impl Disks {
    /// How often the disk of `replica` was replaced.
    pub fn of(self, replica: ReplicaId) -> u8 {
        self.0[replica.index()]
    }

    /// Adds what somebody else knows.
    pub fn learn(&mut self, other: Disks) {
        for (known, said) in self.0.iter_mut().zip(other.0) {
            *known = said.max(*known);
        }
    }
}
