//! A replica takes the snapshots that the configuration asks for (`state_transfer`), or else its log grows without limit.
//!
//! Once it has executed two intervals since its last one, it has a new one within four times `view_change_timeout`. Owed while the
//! replica has no fault. Source: Ongaro's thesis, section 5.1.2.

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
}

impl Snapshots {
    pub fn new(config: &Config) -> Self {
        let cluster = &config.cluster;
        let owed = 8 * config.sync_max() <= cluster.view_change_timeout;
        Snapshots {
            interval: if owed { cluster.checkpoint_interval.into() } else { 0 },
            bound: 4 * cluster.view_change_timeout,
            overdue: [None; REPLICAS_MAX],
        }
    }

    pub fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { id, me, seen, .. } = *context;
        let overdue = &mut self.overdue[id.index()];
        let is_fault = matches!(seen.what, Observation::Conditions { .. } | Observation::Paused | Observation::Loading);
        // The world reports faults of a replica that is paused or down, too.
        let is_able = me.sound && me.up && !me.paused && !is_fault;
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
