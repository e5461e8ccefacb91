//! Raft: a new primary appends an entry of its own at once (`liveness`), or else earlier entries wait for the next request.
//!
//! Owed with `Feature::SettledLogs`, if the primary has no fault and holds entries that nobody has committed. The bound is a quarter
//! of `view_change_timeout`. Source: Ongaro's thesis, section 6.4.

use crate::base::ids::REPLICAS_MAX;
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::progress::liveness::NAME;
use crate::invariants::support::{Context, Violation};
use crate::protocol::observation::Observation;
use crate::protocol::profile::{Family, Feature, Profile};

#[derive(Clone, Debug)]
pub(super) struct Beginnings {
    /// `None` if it is not owed.
    bound: Option<Time>,
    /// When each replica has started a view in which it has appended nothing yet.
    started: [Option<Time>; REPLICAS_MAX],
}

impl Beginnings {
    pub(super) fn new(config: &Config, profile: &Profile) -> Self {
        let bound = config.cluster.view_change_timeout / 4;
        let promised = profile.family() == Some(Family::Raft) && profile.has(Feature::SettledLogs);
        Beginnings {
            bound: (promised && 8 * config.sync_max() <= bound).then_some(bound),
            started: [None; REPLICAS_MAX],
        }
    }

    pub(super) fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, seen, .. } = *context;
        let (bound, started) = (self.bound?, &mut self.started[id.index()]);
        match seen.what {
            Observation::ViewStarted { view, primary: true, .. } => {
                let is_unsettled = me.op() > cluster_view.committed.len() as u64;
                let has_own = me.log.last().is_some_and(|last| last.view == view);
                *started = (me.sound && is_unsettled && !has_own).then_some(seen.at);
            }
            Observation::Appended { .. } => {
                let waited = seen.at - started.take().filter(|at| me.primary && seen.at - at > bound)?;
                return context.violation(
                    NAME,
                    "a new primary waits for a request before it commits its log",
                    format!("{id} appends an entry within {} of starting view {}", time(bound), me.view),
                    format!("it appended the first one after {}", time(waited)),
                );
            }
            Observation::Conditions { .. }
            | Observation::Paused
            | Observation::Loading
            | Observation::Injected { .. } => {
                *started = None;
            }
            _ => {}
        }
        None
    }
}
