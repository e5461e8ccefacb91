//! What the machines of a run have checked since their restarts and since the faults. `proof.rs` judges that.

use std::collections::{BTreeMap, BTreeSet};

use sim::base::ids::REPLICAS_MAX;
use sim::base::time::SECOND;
use sim::{ReplicaId, ReplicaSet, Time};

/// A driver that has run for this long without an error works.
const SURVIVAL_MAX: Time = 10 * SECOND;

/// What a machine has checked. A check is known by the hash of its message.
#[derive(Clone, Debug, Default)]
pub(super) struct Checks {
    /// Whether it has stated an `always`, and whether it did so before it had got any message.
    pub is_unprompted: Option<bool>,
    /// Whether it has stated no check since its servers were restarted.
    pub is_silent: bool,
    /// When each `always` first held since then.
    pub held: BTreeMap<u64, Time>,
    /// Those that have held at several times without a restart.
    pub recurring: BTreeSet<u64>,
    /// Whether a check has held after the faults, and whether a recurring one has.
    pub has_held_again: bool,
    pub has_recurred: bool,
}

/// How far the processes are with the steps of the case. The times are the world's.
#[derive(Clone, Debug, Default)]
pub(super) struct Steps {
    /// The machines on which a process has asked for a step, until one has exited after the last step.
    pub unfinished: ReplicaSet,
    pub is_done: bool,
    /// Whether the driver has ended after its last step without the checks that it states then.
    pub lacks_last_checks: bool,
    pub last_step: Time,
    /// When each machine was last told that no step is left.
    pub last_end: [Time; REPLICAS_MAX],
}

#[derive(Clone, Debug, Default)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a run")]
pub(super) struct Proof {
    pub steps: Steps,
    /// Whether the run has to go on.
    pub is_open: bool,
    pub machines: [Checks; REPLICAS_MAX],
    /// How often servers were restarted.
    pub restarts: u64,
    /// The world's time of the last restart, until the cluster works again.
    pub restarted_at: Option<Time>,
    /// When the driver was started, if it runs.
    pub driver_started: Option<Time>,
    /// The error with which it last ended, and how long it had run.
    pub driver_error: Option<(String, Time)>,
    /// How many packets it had sent a while after the faults.
    pub driver_sent: u64,
    /// How long after the faults vopr has replaced a driver that should have recovered by itself.
    pub helped_driver_after: Option<Time>,
    /// Whether checks count for the core of the failover phase, and whether a test has run against that core.
    pub has_asked_core: bool,
    pub has_tested_core: bool,
}

impl Proof {
    pub fn restarted(&mut self, id: ReplicaId, at: Time) {
        let checks = &mut self.machines[id.index()];
        checks.is_silent = !checks.has_held_again;
        checks.held.clear();
        self.restarts += 1;
        self.restarted_at = Some(at);
    }

    pub fn begin_again(&mut self) {
        for checks in &mut self.machines {
            (checks.has_held_again, checks.has_recurred) = (false, false);
        }
    }

    pub fn driver_ended(&mut self, now: Time, error: Option<String>) {
        let life = now - self.driver_started.take().unwrap_or(now);
        self.driver_error = error.map(|error| (error, life));
    }

    /// The driver's last error, unless it has clearly outlived that attempt since.
    pub fn lasting_error(&self, now: Time) -> Option<String> {
        let (error, life) = self.driver_error.clone()?;
        let has_survived = self.driver_started.is_some_and(|at| now > at + (life * 3 / 2).min(SURVIVAL_MAX) + SECOND);
        (!has_survived).then_some(error)
    }
}
