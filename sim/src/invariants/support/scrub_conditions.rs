//! The time since which a replica has had everything that its scrubber needs to keep its deadlines.
//!
//! The time begins when the replica has started and read its disk. It begins again after a pause and after a new view,
//! which may replace the log during a tour. It does not run while the replica's disk may be failing: until
//! the heal phase has ended all faults, and reads and syncs that a slow disk has delayed are done. For a replica without
//! such faults the heal phase changes nothing. A round that holds a replica's disk or timers is such a fault.
//!
//! A scrubber keeps its deadlines by its replica's clock. So that is the time that counts, and it begins again when the clock's
//! rate changes. Where the world does not report the clocks, since they are not compared, a wrong rate is like a failing disk.

use super::context::Context;
use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::devices::clock::RATE_TRUE;
use crate::protocol::kinds;
use crate::protocol::observation::{Fault, Observation};

pub(in crate::invariants) const INTERESTS: u128 = kinds::RESTARTED
    | kinds::RESUMED
    | kinds::INJECTED
    | kinds::RECOVERED
    | kinds::VIEW_STARTED
    | kinds::TRUNCATED
    | kinds::CLOCK_SET
    | kinds::CONDITIONS;

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct ScrubConditions {
    since: [Time; REPLICAS_MAX],
    /// The rate of each clock in parts per million, if it is known.
    rates: [Option<u64>; REPLICAS_MAX],
    excused: ReplicaSet,
    /// The replicas whose devices or links have a fault now.
    unsound: ReplicaSet,
    healed: bool,
}

impl ScrubConditions {
    pub(crate) fn observe(&mut self, context: &Context<'_>) {
        let (id, at) = (context.id, context.seen.at);
        match context.seen.what {
            Observation::Restarted
            | Observation::Resumed
            | Observation::Recovered { .. }
            | Observation::ViewStarted { .. }
            | Observation::Truncated { .. } => self.since[id.index()] = at,
            Observation::ClockSet { rate, .. } => {
                let before = self.rates[id.index()].replace(rate);
                if before != Some(rate) {
                    self.since[id.index()] = at;
                }
            }
            Observation::Injected { fault: Fault::ClockDrift | Fault::ClockFreeze }
                if self.rates[id.index()].is_some() => {}
            Observation::Injected {
                fault: Fault::DiskError | Fault::DiskSlow | Fault::DiskFull | Fault::ClockDrift | Fault::ClockFreeze,
            } => self.excused.insert(id),
            Observation::Conditions { sound: false, .. } => self.unsound.insert(id),
            Observation::Conditions { sound: true, .. } => {
                self.unsound.0 &= !(1 << id.0);
                if self.healed && self.excused.has(id) {
                    self.excused.0 &= !(1 << id.0);
                    self.since[id.index()] = at;
                }
            }
            _ => {}
        }
    }

    /// A round holds the disks or the timers of these replicas.
    pub(crate) fn held_up(&mut self, replicas: ReplicaSet) {
        self.excused = self.excused.or(replicas);
    }

    /// All faults end.
    pub(crate) fn healed(&mut self, at: Time) {
        self.healed = true;
        for id in self.excused.iter() {
            self.since[id.index()] = at;
        }
        self.excused.0 &= self.unsound.0;
    }

    /// How long the replica could work without interruption on what it started at `from`, by its own clock; `None` if
    /// something interrupts it now.
    pub(crate) fn waited(&self, id: ReplicaId, from: Time, now: Time) -> Option<Time> {
        let span = now - from.max(self.since[id.index()]).min(now);
        let rate = self.rates[id.index()].unwrap_or(RATE_TRUE);
        (!self.excused.has(id)).then(|| (u128::from(span) * u128::from(rate) / u128::from(RATE_TRUE)) as Time)
    }
}
