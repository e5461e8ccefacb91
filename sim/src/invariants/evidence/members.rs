//! Raft: who takes part while the members change.
//!
//! 1. A learner, or a replica that has committed its own removal, does not stand for election (`reconfiguration_safety`).
//! 2. Each member of a joint configuration, also one that is being removed, stands for election if it hears nobody. It may have the only
//!    log that can win (`availability`). The bound is three election timeouts.
//! 3. A primary that has begun a joint configuration ends it (`liveness`). The bound is two election timeouts from when the
//!    configuration is committed and all new members hold it, and the primary has to have executed an entry from after that.
//!
//! Source: Ongaro's thesis, sections 4.2.1, 4.2.2 and 4.3. Rules 2 and 3 are owed while the replica has no fault, until a disk is
//! replaced. Not checked: a joint configuration that a primary has inherited, since some libraries leave that one to their user.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::progress::{availability, liveness};
use crate::invariants::replication::reconfiguration_safety::{self, may_lead};
use crate::invariants::support::{Context, Violation};
use crate::protocol::observation::Observation;

/// A joint configuration that its primary could end.
#[derive(Clone, Copy, Debug)]
struct Joint {
    op: u64,
    since: Time,
    /// The first op that the primary has appended after the bound.
    late: Option<u64>,
}

#[derive(Clone, Debug)]
pub(super) struct Members {
    /// The election timeout; `None` if nothing is owed in time.
    timeout: Option<Time>,
    /// The view that each replica has entered although it may not lead.
    outside: [Option<u64>; REPLICAS_MAX],
    /// The replicas that receive a snapshot, which may name other members than their log does.
    receiving: ReplicaSet,
    /// Since when each replica has neither heard nor done anything; `None` if it has asked for votes since it last heard another.
    idle: [Option<Time>; REPLICAS_MAX],
    joint: [Option<Joint>; REPLICAS_MAX],
}

impl Members {
    pub(super) fn new(config: &Config) -> Self {
        // Libraries raise an election timeout that is too close to their heartbeats.
        let timeout = config.cluster.view_change_timeout.max(4 * config.cluster.heartbeat);
        let is_guaranteed = config.clock.drift_max <= 10_000 && 8 * config.sync_max() <= timeout;
        Members {
            timeout: is_guaranteed.then_some(timeout),
            outside: [None; REPLICAS_MAX],
            receiving: ReplicaSet::default(),
            idle: [None; REPLICAS_MAX],
            joint: [None; REPLICAS_MAX],
        }
    }

    pub(super) fn delivered(&mut self, to: ReplicaId, at: Time) {
        self.idle[to.index()] = Some(at);
    }

    /// A replica asks for a vote or a pre-vote.
    pub(super) fn asks(&mut self, from: ReplicaId) {
        self.idle[from.index()] = None;
    }

    pub(super) fn observe(&mut self, context: &Context<'_>, starved: ReplicaSet) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, seen, .. } = *context;
        self.idle[id.index()] = self.idle[id.index()].map(|_| seen.at);
        let is_outside = || !self.receiving.has(id) && !may_lead(id, cluster_view);
        match seen.what {
            Observation::DiskReplaced => self.timeout = None,
            Observation::StateTransferStarted { .. } => self.receiving.insert(id),
            Observation::StateInstalled { .. } => self.receiving = self.receiving.without(ReplicaSet(1 << id.0)),
            Observation::Conditions { .. } | Observation::Paused | Observation::Resumed | Observation::Loading => {
                self.joint[id.index()] = None;
            }
            Observation::ViewChangeStarted { view } => {
                self.outside[id.index()] = is_outside().then_some(view);
                return self.silent(context, starved);
            }
            Observation::VotedFor { view, candidate }
                if candidate == id && !me.loading && self.outside[id.index()] == Some(view) && is_outside() =>
            {
                return context.violation(
                    reconfiguration_safety::NAME,
                    "a replica that is no member stands for election",
                    format!("only the members {} stand for view {view}", cluster_view.configuration(me).members()),
                    format!("{id} voted for itself"),
                );
            }
            Observation::Appended { op, .. } if me.primary && !starved.has(id) => {
                return self.lingers(context, op).or_else(|| self.silent(context, starved));
            }
            _ => {}
        }
        None
    }

    /// Rule 2. A silent replica reports nothing, so the steps of the others are the occasion.
    fn silent(&self, context: &Context<'_>, starved: ReplicaSet) -> Option<Box<Violation>> {
        let Context { cluster_view, seen, .. } = *context;
        let bound = 3 * self.timeout?;
        let (id, waited) = cluster_view.correct_replicas().find_map(|(id, state)| {
            let (waited, members) = (seen.at - self.idle[id.index()]?, cluster_view.configuration(state));
            let is_able = state.up && state.sound && !state.paused && !state.loading && !starved.has(id);
            let is_due = waited > bound && members.is_joint() && members.has(id) && !state.primary;
            (is_able && is_due && !self.receiving.has(id)).then_some((id, waited))
        })?;
        context.violation_with(
            id,
            availability::NAME,
            "a member of a joint configuration does not stand for election",
            format!("{id} asks for votes when it has heard nobody for {}", time(bound)),
            format!("it has not done so for {}", time(waited)),
        )
    }

    /// Rule 3, when a primary appends `op`.
    fn lingers(&mut self, context: &Context<'_>, op: u64) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, seen, .. } = *context;
        let (bound, members) = (2 * self.timeout?, cluster_view.configuration(me));
        let before = self.joint[id.index()].take().filter(|joint| joint.op == members.op);
        let holds = |other: ReplicaId| {
            let acknowledged = cluster_view.replicas.get(other.index()).and_then(|state| state.acknowledged);
            acknowledged.is_some_and(|(_, op, _)| op >= members.op)
        };
        let is_own = || me.entry(members.op).is_some_and(|entry| entry.view == me.view);
        let can_end = || me.sound && members.op <= me.commit && members.new.has(id) && members.new.iter().all(holds);
        if !members.is_joint() || !is_own() || !can_end() {
            return None;
        }
        let joint =
            self.joint[id.index()].insert(before.unwrap_or(Joint { op: members.op, since: seen.at, late: None }));
        let waited = seen.at - joint.since;
        joint.late = joint.late.or((waited > bound).then_some(op));
        joint.late.filter(|late| *late <= me.executed)?;
        context.violation(
            liveness::NAME,
            "a primary does not end its joint configuration",
            format!("{id} completes {members} within {}", time(bound)),
            format!("it has gone on in the joint configuration for {}", time(waited)),
        )
    }
}
