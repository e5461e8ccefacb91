//! What the world does around each call of a replica.

use properties::simulation;

use crate::base::ids::ReplicaId;
use crate::invariants::process::property;
use crate::protocol::observation::Who;
use crate::world::core::Core;

impl Core {
    /// Counts what a replica did in this event, when it has handled it or before it crashes.
    #[inline]
    pub(super) fn step_ends(&mut self, id: ReplicaId) {
        self.coverage.step_ends(id, self.now, self.event, || self.nodes[id.index()].device.disk.pending_zones());
    }

    /// Runs code of a replica: its panics and its properties are those of the replica.
    #[inline]
    pub(super) fn run_code<T>(&mut self, id: ReplicaId, code: impl FnOnce(&mut Self) -> T) -> T {
        self.running = Some(id);
        if let Some(set_clocks) = self.set_clocks {
            set_clocks(self.monotonic(id), self.wall_clock(id));
        }
        simulation::listen();
        let result = code(self);
        self.take_output();
        #[cfg(vopr_edges)]
        self.coverage.edges_taken(id, self.now, self.event);
        self.running = None;
        if simulation::end() {
            self.judge_properties(id);
        }
        result
    }

    /// Observes the properties to which the replica's code came, and judges them.
    #[inline(never)]
    pub(super) fn judge_properties(&mut self, id: ReplicaId) {
        let mut reports = Vec::new();
        simulation::take(&mut reports);
        self.checkers.note_suspicion();
        // What a replica does after it crashed in the middle of an event does not happen.
        let crashed = self.effects_left == 0;
        for report in reports.iter().filter(|_| !crashed) {
            if let Some(what) = self.properties.take_in(report) {
                self.observe(Who::Replica(id), what);
            }
            if report.is_broken() && !self.liars.has(id) {
                self.broken(property::violation(self.now, self.event, id, report));
            }
        }
    }
}
