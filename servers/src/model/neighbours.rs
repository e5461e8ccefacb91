//! What a machine knows of the others in its subnet. Linux gives a neighbour up if that has long been silent, and then
//! fails each new connection to it as soon as three requests for its address have had no answer.

use sim::base::ids::REPLICAS_MAX;
use sim::base::time::SECOND;
use sim::{ReplicaId, ReplicaSet, Time};

/// The mean time for which an entry is valid, and then the 5 s before the first probe, and three probes.
const EXPIRY: Time = 38 * SECOND;
/// How long a connection waits for the address.
pub(crate) const RESOLUTION: Time = 3 * SECOND;

#[derive(Clone, Debug, Default)]
pub(crate) struct Neighbours {
    /// For each machine, since when its first address and its second one have been out of reach.
    silent_since: [[Option<Time>; REPLICAS_MAX]; 2],
}

impl Neighbours {
    /// These machines cannot be reached now, and those have left their first address.
    pub(crate) fn note(&mut self, silent: ReplicaSet, moved: ReplicaSet, now: Time) {
        for (all, silent) in self.silent_since.iter_mut().zip([silent.or(moved), silent]) {
            for (id, since) in (0..).zip(all) {
                *since = silent.has(ReplicaId(id)).then(|| since.unwrap_or(now));
            }
        }
    }

    pub(crate) fn is_lost(&self, machine: u8, is_second_address: bool, now: Time) -> bool {
        self.silent_since[usize::from(is_second_address)][usize::from(machine)]
            .is_some_and(|since| now >= since + EXPIRY)
    }
}
