//! A replica takes the snapshots that the configuration asks for (`state_transfer`), or else its log grows without limit.
//!
//! Once it has executed two intervals since its last one, it has a new one within four times `view_change_timeout`. Owed while the
//! replica has no fault. Source: Ongaro's thesis, section 5.1.2.
//!
//! A library may decide only at a commit, and not while it still writes a snapshot or starts. So after either, none is
//! owed until a commit that comes a `view_change_timeout` later.

use crate::base::ids::REPLICAS_MAX;
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::replication::state_transfer::NAME;
use crate::invariants::support::{Context, Violation};
use crate::protocol::observation::Observation;

#[derive(Clone, Debug)]
pub(super) struct Snapshots {
    /// 0 if none are owed.
    interval: u64,
    bound: Time,
    /// The op of each replica's last snapshot, and since when the next one is overdue.
    overdue: [Option<(u64, Time)>; REPLICAS_MAX],
    /// Until when each replica may be too busy to decide; `None` once it has committed something later.
    busy_until: [Option<Time>; REPLICAS_MAX],
}

impl Snapshots {
    pub(super) fn new(config: &Config) -> Self {
        let cluster = &config.cluster;
        let guaranteed = 8 * config.sync_max() <= cluster.view_change_timeout;
        Snapshots {
            interval: if guaranteed { cluster.checkpoint_interval.into() } else { 0 },
            bound: 4 * cluster.view_change_timeout,
            overdue: [None; REPLICAS_MAX],
            busy_until: [None; REPLICAS_MAX],
        }
    }

    pub(super) fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { id, me, seen, .. } = *context;
        let (overdue, busy_until) = (&mut self.overdue[id.index()], &mut self.busy_until[id.index()]);
        match seen.what {
            Observation::Checkpointed { .. }
            | Observation::StateInstalled { .. }
            | Observation::Recovered { op: 1.., .. } => {
                *busy_until = Some(seen.at + self.bound / 4);
            }
            Observation::Committed { .. } => *busy_until = busy_until.filter(|until| seen.at < *until),
            _ => {}
        }
        let is_fault = matches!(seen.what, Observation::Conditions { .. } | Observation::Paused | Observation::Loading);
        // The world reports faults of a replica that is paused or down, too.
        let is_able = me.sound && me.up && !me.paused && !is_fault && busy_until.is_none();
        if self.interval == 0 || !is_able || me.executed < me.checkpoint + 2 * self.interval {
            *overdue = None;
            return None;
        }
        let (op, since) = overdue.filter(|(op, _)| *op == me.checkpoint).unwrap_or((me.checkpoint, seen.at));
        *overdue = Some((op, since));
        if seen.at - since <= self.bound {
            return None;
        }
        context.violation(
            NAME,
            "takes no snapshot",
            format!("{id} takes a snapshot after every {} ops", self.interval),
            format!("it has executed op {}, and one has been overdue for {}", me.executed, time(seen.at - since)),
        )
    }
}
