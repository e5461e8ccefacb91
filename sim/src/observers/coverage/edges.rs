//! Edges of the system's code, in a build with `--vopr-edges`. Other builds have none of this.
//!
//! The world asks for the new edges after calls of replicas, so an edge has a moment like any other slot. In a large program,
//! asking costs more than an event, so the moment may be a few events late. A snapshot has all edges before it.
//!
//! Left out: how often an edge was taken. Generic code of the simulator that is compiled in a chosen crate counts as that crate's.
//! A copy of a replica has other capacities and reference counts, so a few edges behind a snapshot differ from those of a whole run.

use std::sync::OnceLock;

use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::observers::coverage::{Coverage, EDGES};

/// What reads the compiler's flags, which takes unsafe code.
pub trait Edges: Sync {
    /// Calls `taken` with the number of each edge that was first taken since the last call.
    fn new_ones(&self, taken: &mut dyn FnMut(u32));
    /// From now on, every edge is new again.
    fn forget(&self);
    /// The world asks once in so many events.
    fn interval(&self) -> u64 {
        1
    }
}

static SOURCE: OnceLock<&dyn Edges> = OnceLock::new();

/// All worlds of this process count these edges. Only one of them may run at a time.
pub fn count(edges: &'static dyn Edges) {
    SOURCE.get_or_init(|| edges);
}

impl Coverage {
    /// Notes a call of a replica in this event, and counts the new edges if that is due.
    #[inline(never)]
    pub(crate) fn edges_taken(&mut self, id: ReplicaId, at: Time, event: u64) {
        if let Some(edges) = SOURCE.get().filter(|_| self.counted) {
            self.last_call = (at, id);
            if event.is_multiple_of(edges.interval()) {
                self.count_edges();
            }
        }
    }

    /// Counts the new edges as those of the last call of a replica.
    #[inline(never)]
    pub(crate) fn count_edges(&mut self) {
        if let Some(edges) = SOURCE.get().filter(|_| self.counted) {
            (self.now.at, self.now.replica) = (self.last_call.0, Some(self.last_call.1));
            edges.new_ones(&mut |edge| self.mark(EDGES.start + edge % EDGES.size));
        }
    }

    /// Leaves out the edges since the last call of a replica: dropping and copying replicas is no part of a run.
    pub(crate) fn forget_edges(&self) {
        if let Some(edges) = SOURCE.get().filter(|_| self.counted) {
            edges.forget();
        }
    }
}
