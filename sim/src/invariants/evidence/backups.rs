//! A backup learns of commits (`liveness`): with each entry, a primary tells it how much is committed.
//!
//! So once a backup has acknowledged an entry, it commits within `view_change_timeout` what the primary had committed before it
//! appended that entry. Owed while the backup has no fault, and if the configured network loses nothing. Source: `leaderCommit` in
//! Ongaro's thesis, figure 3.1; the decided index in "Omni-Paxos" (2023).

use crate::base::ids::REPLICAS_MAX;
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::progress::liveness::NAME;
use crate::invariants::support::{Context, Violation};
use crate::protocol::observation::Observation;

/// A state of the primary that a backup has to hear of.
#[derive(Clone, Copy, Debug)]
struct Goal {
    view: u64,
    commit: u64,
    op: u64,
    /// When the backup acknowledged a later op.
    told: Option<Time>,
}

#[derive(Clone, Debug)]
pub(super) struct Backups {
    /// `None` if it is not owed.
    bound: Option<Time>,
    goals: [Option<Goal>; REPLICAS_MAX],
    /// The op of each replica's last installed state. Raft need not raise its commit index to that (thesis, figure 5.3).
    installed: [u64; REPLICAS_MAX],
}

impl Backups {
    pub(super) fn new(config: &Config) -> Self {
        let bound = config.cluster.view_change_timeout;
        let guaranteed = config.network.loss == 0 && 8 * config.sync_max() <= bound;
        Backups { bound: guaranteed.then_some(bound), goals: [None; REPLICAS_MAX], installed: [0; REPLICAS_MAX] }
    }

    pub(super) fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, seen, .. } = *context;
        let (bound, goal) = (self.bound?, &mut self.goals[id.index()]);
        let (view, op) = match seen.what {
            Observation::Acknowledged { view, op, .. } if me.sound && !me.primary => (view, op),
            Observation::Conditions { .. } | Observation::Paused => {
                *goal = None;
                return None;
            }
            Observation::StateInstalled { op, .. } => {
                self.installed[id.index()] = op;
                return None;
            }
            // A primary that restarts may know of fewer commits.
            Observation::Loading => {
                self.goals = [None; REPLICAS_MAX];
                return None;
            }
            _ => return None,
        };
        let primary = cluster_view.primary.filter(|_| cluster_view.primary_view == view)?;
        let Some(open) = goal.as_mut().filter(|goal| goal.view == view && goal.commit > me.commit) else {
            let leader = &cluster_view.replicas[primary.index()];
            let leads = leader.up && leader.primary && leader.view == view;
            let has_committed = leader.commit > self.installed[primary.index()];
            *goal = (leads && has_committed).then(|| Goal { view, commit: leader.commit, op: leader.op(), told: None });
            return None;
        };
        open.told = open.told.or((op > open.op).then_some(seen.at));
        let waited = seen.at - open.told?;
        if waited <= bound {
            return None;
        }
        context.violation_with(
            primary,
            NAME,
            "a backup takes entries and learns of no commit",
            format!("{id} commits op {} within {}, since it has later entries of {primary}", open.commit, time(bound)),
            format!("{} later it is at commit number {}", time(waited), me.commit),
        )
    }
}
