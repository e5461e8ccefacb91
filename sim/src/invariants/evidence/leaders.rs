//! Raft: a replica that hears its primary begins no election (`needless_view_change`).
//!
//! It hears the primary if it has had no fault, and has received entries or heartbeats in its view for half of
//! `view_change_timeout`, without a gap of more than a quarter. Source: Ongaro's thesis, section 3.4. Not owed once the
//! administrator has asked for another primary, or if the primary is no member any more.

use crate::base::ids::{REPLICAS_MAX, ReplicaId};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::progress::needless_view_change::NAME;
use crate::invariants::support::{Context, Violation};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::{Fault, MessageKind, Observation};

#[derive(Clone, Debug)]
pub(super) struct Leaders {
    owed: bool,
    gap_max: Time,
    /// The highest view that a replica has left for.
    highest: u64,
    /// Since when each replica has heard its primary, and when it did last.
    heard: [Option<(Time, Time)>; REPLICAS_MAX],
}

impl Leaders {
    pub fn new(config: &Config) -> Self {
        let gap_max = config.cluster.view_change_timeout / 4;
        // A replica that is busy with its disk reads messages long after they have arrived.
        let owed = config.clock.drift_max <= 10_000 && 8 * config.sync_max() <= gap_max;
        Leaders { owed, gap_max, highest: 0, heard: [None; REPLICAS_MAX] }
    }

    /// A replica receives a message from the primary of its view.
    pub fn heard(&mut self, id: ReplicaId, kind: MessageKind, at: Time, cluster_view: &ClusterView) {
        let (me, heard) = (&cluster_view.replicas[id.index()], &mut self.heard[id.index()]);
        if matches!(kind, MessageKind::Prepare | MessageKind::Commit | MessageKind::StartView)
            && me.sound
            && !me.loading
        {
            let since = heard.filter(|(_, last)| at - last <= self.gap_max).map_or(at, |(since, _)| since);
            *heard = Some((since, at));
        }
    }

    pub fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let (id, now) = (context.id, context.seen.at);
        match context.seen.what {
            Observation::Injected { fault: Fault::Transfer } => self.owed = false,
            Observation::Conditions { .. } | Observation::Paused | Observation::Loading => {
                self.heard[id.index()] = None;
            }
            Observation::ViewChangeStarted { view } => {
                let is_first = view > self.highest;
                self.highest = view.max(self.highest);
                let (since, last) = self.heard[id.index()].take()?;
                let members = context.cluster_view.configuration(context.me);
                let is_member = context.cluster_view.primary.is_some_and(|primary| members.has(primary));
                if self.owed && is_first && is_member && now - last <= self.gap_max && now - since >= 2 * self.gap_max {
                    return context.violation(
                        NAME,
                        "left a primary that it hears",
                        format!(
                            "{id} stays in view {}, whose primary it has heard for {}",
                            context.me.view,
                            time(now - since)
                        ),
                        format!("it left for view {view}, {} after the last message", time(now - last)),
                    );
                }
            }
            _ => {}
        }
        None
    }
}
