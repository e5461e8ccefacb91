//! The timers of a replica, and how long they take.

use vopr::{Cluster, Time};

use crate::consensus::Wait;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// A timeout of the core in a round.
    Core(Wait, u32),
    /// The block for a height and a round is built.
    Built(u64, u32),
    /// The replica tells its height, and asks for a decision that it lacks.
    Status,
}

impl Timer {
    /// Timeouts grow with the round, as malachite's do.
    fn span(self, cluster: &Cluster) -> Time {
        let twelfths = |first: u64, more: u64, round: u32| {
            cluster.view_change_timeout / 12 * (first + more * u64::from(round.min(64)))
        };
        match self {
            Timer::Core(Wait::Propose, round) => twelfths(12, 1, round),
            Timer::Core(Wait::Prevote | Wait::Precommit, round) => twelfths(3, 1, round),
            Timer::Core(Wait::Rebroadcast, round) => twelfths(18, 3, round),
            Timer::Built(..) => cluster.heartbeat,
            Timer::Status => cluster.view_change_timeout,
        }
    }
}

/// The running timers with their deadlines, the next one first.
#[derive(Default)]
pub struct Timers(Vec<(Time, Timer)>);

impl Timers {
    pub fn start(&mut self, timer: Timer, now: Time, cluster: &Cluster) {
        let deadline = now + timer.span(cluster);
        self.0.retain(|(_, other)| *other != timer);
        self.0.insert(self.0.partition_point(|(other, _)| *other <= deadline), (deadline, timer));
    }

    /// Cancels a timeout of the core, or all of them.
    pub fn cancel(&mut self, only: Option<(Wait, u32)>) {
        self.0.retain(
            |(_, it)| !matches!(*it, Timer::Core(wait, round) if only.is_none_or(|only| only == (wait, round))),
        );
    }

    pub fn deadline(&self) -> Option<Time> {
        self.0.first().map(|(deadline, _)| *deadline)
    }

    pub fn take_due(&mut self, now: Time) -> Option<Timer> {
        (self.deadline()? <= now).then(|| self.0.remove(0).1)
    }
}
