//! Raft: a candidate asks each of its members for a vote (`view_quorum`).
//!
//! This shows by which members a replica counts, long before it wins on too few votes. The rule is owed if its log has named the
//! same members for half of `view_change_timeout`, and it has that long to ask all of them. Not owed after a disk was replaced,
//! or by a replica that has had a slow disk or a crash in the middle of an event. Source: Ongaro's thesis, sections 3.4 and 4.1.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::spec::Config;
use crate::invariants::replication::view_quorum::NAME;
use crate::invariants::support::{Context, Violation};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::{Fault, Observation};
use crate::protocol::profile::{Family, Profile};

/// The requests that a replica has sent for an election.
#[derive(Clone, Copy, Debug)]
struct Requests {
    since: Time,
    members: ReplicaSet,
    asked: ReplicaSet,
}

#[derive(Clone, Debug)]
pub(super) struct Candidates {
    bound: Time,
    /// The replicas that owe it.
    judged: ReplicaSet,
    /// When the members in the log of each replica may have changed last.
    changed: [Time; REPLICAS_MAX],
    requests: [Option<Requests>; REPLICAS_MAX],
}

impl Candidates {
    pub(super) fn new(config: &Config, profile: &Profile) -> Self {
        let bound = config.cluster.view_change_timeout / 2;
        let guaranteed = profile.family() == Some(Family::Raft) && 8 * config.sync_max() <= bound;
        let judged = ReplicaSet::first(if guaranteed { config.cluster.replicas } else { 0 });
        Candidates { bound, judged, changed: [0; REPLICAS_MAX], requests: [None; REPLICAS_MAX] }
    }

    /// A replica asks another one for its vote.
    pub(super) fn asks(&mut self, from: ReplicaId, to: ReplicaId, at: Time, cluster_view: &ClusterView) {
        let (me, requests) = (&cluster_view.replicas[from.index()], &mut self.requests[from.index()]);
        let is_settled = at - self.changed[from.index()] >= self.bound;
        if requests.is_none() && self.judged.has(from) && is_settled {
            let members = cluster_view.configuration(me).members();
            *requests = Some(Requests { since: at, members, asked: ReplicaSet::default() });
        }
        if let Some(requests) = requests {
            requests.asked.insert(from);
            requests.asked.insert(to);
        }
    }

    pub(super) fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { id, me, seen, .. } = *context;
        let requests = &mut self.requests[id.index()];
        match seen.what {
            Observation::DiskReplaced => self.judged = ReplicaSet::default(),
            Observation::Injected { fault: Fault::DiskSlow | Fault::CrashMidway } => {
                self.judged = self.judged.without(ReplicaSet(1 << id.0));
            }
            // It may have stopped halfway.
            Observation::Loading | Observation::Paused => *requests = None,
            _ if !me.up || me.paused => *requests = None,
            _ => {}
        }
        let ended = requests.take_if(|requests| seen.at - requests.since > self.bound);
        if let Observation::ConfigurationAppended { .. }
        | Observation::Truncated { .. }
        | Observation::StateInstalled { .. }
        | Observation::Loading
        | Observation::Paused = seen.what
        {
            (*requests, self.changed[id.index()]) = (None, seen.at);
        }
        let Requests { members, asked, .. } = ended.filter(|_| self.judged.has(id))?;
        let left_out = members.without(asked).iter().next()?;
        context.violation_with(
            left_out,
            NAME,
            "a candidate does not ask a member",
            format!("{id} asks each of the members {members}, which its log names, for a vote"),
            format!("it has not asked {left_out}"),
        )
    }
}
