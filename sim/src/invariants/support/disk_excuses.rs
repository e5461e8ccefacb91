//! When a replica does not owe an intact disk (`disks/redundancy.rs`).

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::invariants::support::context::{Context, set};
use crate::protocol::kinds;
use crate::protocol::observation::{Fault, Observation};

pub(crate) const INTERESTS: u128 = kinds::INJECTED | kinds::RESTARTED | kinds::DISK_FAILED;

/// What may keep a replica from having repaired its disk.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Excuses {
    /// The replicas whose disk was damaged after their last start.
    unread: ReplicaSet,
    /// The replicas that have had stale reads, which may hide damage from a start.
    misled: ReplicaSet,
    /// The replicas whose clocks have been frozen, so that their timer for repeating a failed write may not have expired.
    frozen: ReplicaSet,
    failed_at: [Option<Time>; REPLICAS_MAX],
}

impl Excuses {
    pub(crate) fn observe(&mut self, context: &Context<'_>) {
        match context.seen.what {
            Observation::Injected { fault: Fault::StaleRead } => self.misled.insert(context.id),
            Observation::Injected { fault: Fault::ClockFreeze } => self.frozen.insert(context.id),
            Observation::Injected { fault } if fault.damages() => self.unread.insert(context.id),
            Observation::Restarted => self.unread = self.unread.without(set([context.id])),
            Observation::DiskFailed => self.failed_at[context.id.index()] = Some(context.seen.at),
            _ => {}
        }
    }

    /// Whether the replica has none, if failures of its disk before `settled` do not count.
    pub(crate) fn none(&self, id: ReplicaId, settled: Time) -> bool {
        let has_retried = self.failed_at[id.index()].is_none_or(|at| at < settled && !self.frozen.has(id));
        !self.unread.has(id) && !self.misled.has(id) && has_retried
    }
}
