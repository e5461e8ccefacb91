//! Which of a replica's reports its disk can have made durable.
//!
//! The content of a write is not read. A change counts as durable once a sync has succeeded that began in the event of its report or
//! later, so the real change is never durable sooner than is assumed here. Moments are numbers of events.

use crate::base::ids::{REPLICAS_MAX, ReplicaId};
use crate::base::storage::IoId;

#[derive(Clone, Debug, Default)]
pub(crate) struct Syncs {
    /// Whether the system keeps everything that survives a crash on the simulated disk. If not, every change counts as durable.
    is_tracked: bool,
    /// The syncs in progress, each with the event in which it began.
    pending: Vec<(ReplicaId, IoId, u64)>,
    /// The last event whose changes are durable.
    covered: [u64; REPLICAS_MAX],
    /// The last event in which a read or a sync ended.
    ended: [u64; REPLICAS_MAX],
}

impl Syncs {
    pub(crate) fn new(is_tracked: bool) -> Self {
        Syncs { is_tracked, ..Syncs::default() }
    }

    pub(crate) fn reset(&mut self) {
        *self = Syncs::new(self.is_tracked);
    }

    pub(crate) fn sync_begins(&mut self, id: ReplicaId, io: IoId, event: u64) {
        if self.is_tracked {
            self.pending.push((id, io, event));
        }
    }

    /// A read or a sync ends.
    pub(crate) fn io_ends(&mut self, id: ReplicaId, io: IoId, has_succeeded: bool, event: u64) {
        self.ended[id.index()] = event;
        if let Some(place) = self.pending.iter().position(|sync| (sync.0, sync.1) == (id, io)) {
            let (.., began) = self.pending.swap_remove(place);
            if has_succeeded {
                self.covered[id.index()] = began.max(self.covered[id.index()]);
            }
        }
    }

    /// After a crash, each earlier change is either durable or gone.
    pub(crate) fn crashed(&mut self, id: ReplicaId, event: u64) {
        self.pending.retain(|sync| sync.0 != id);
        self.covered[id.index()] = event;
    }

    /// The moment of a change that a replica reports in this event. An adapter may report a change only when it has become durable,
    /// so a report at the end of a read or a sync gets the moment 0.
    pub(crate) fn moment(&self, id: ReplicaId, event: u64) -> u64 {
        if self.ended[id.index()] == event { 0 } else { event }
    }

    /// Whether a change of this moment may be durable.
    pub(crate) fn covers(&self, id: ReplicaId, moment: u64) -> bool {
        !self.is_tracked || moment <= self.covered[id.index()]
    }
}
