//! A backup asks its primary for what clients ask of it (`liveness`), in a system with `Feature::Forwarding`.
//!
//! A client that gets no answer asks every replica, so it is served even if nothing is forwarded. The rule is owed by a backup
//! without a fault that goes on to acknowledge entries in its view, for requests that are not executed anywhere. Only entries
//! that are newer than the requests count: these may wait in a queue behind older ones.

use crate::base::ids::{REPLICAS_MAX, ReplicaId};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::progress::liveness::NAME;
use crate::invariants::support::{Context, Violation};
use crate::observers::cluster_view::{ClusterView, ReplicaView};
use crate::protocol::observation::Observation;
use crate::protocol::profile::{Feature, Profile};

/// A single request may be lost on its way through the library.
const KEPT_MAX: u32 = 2;

/// A time in which a backup has forwarded nothing.
#[derive(Clone, Copy, Debug)]
struct Silence {
    view: u64,
    /// When it last acknowledged an entry. Long after that, it may no longer know of a primary.
    heard: Time,
    /// The requests that have reached it.
    requests: u32,
    /// When they became too many, and the last op of the primary then.
    since: Option<(Time, u64)>,
}

#[derive(Clone, Debug)]
pub(super) struct Requests {
    /// `None` if it is not owed.
    bound: Option<Time>,
    silences: [Option<Silence>; REPLICAS_MAX],
}

impl Requests {
    pub(super) fn new(config: &Config, profile: &Profile) -> Self {
        let bound = config.cluster.view_change_timeout;
        let promised = profile.has(Feature::Forwarding) && profile.has(Feature::MessageKinds);
        // A backup that answers reads asks for them by another message.
        let guaranteed = promised && config.cluster.reads_past_log != 3 && 8 * config.sync_max() <= bound;
        Requests { bound: guaranteed.then_some(bound), silences: [None; REPLICAS_MAX] }
    }

    /// A request that is not executed yet reaches a replica.
    pub(super) fn asked(&mut self, id: ReplicaId, at: Time, cluster_view: &ClusterView) {
        let primary = cluster_view.primary.map(|primary| &cluster_view.replicas[primary.index()]);
        // The request may be committed already. A backup that executes it sooner answers it by itself.
        if primary.is_some_and(|primary| primary.executed < primary.commit) {
            return;
        }
        if let (Some(bound), Some(silence)) = (self.bound, &mut self.silences[id.index()])
            && at - silence.heard <= bound / 4
        {
            silence.requests += 1;
            let last = primary.map_or(0, ReplicaView::op);
            silence.since = silence.since.or((silence.requests >= KEPT_MAX).then_some((at, last)));
        }
    }

    pub(super) fn forwarded(&mut self, id: ReplicaId) {
        self.silences[id.index()] = None;
    }

    pub(super) fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, seen, .. } = *context;
        let (bound, silence) = (self.bound?, &mut self.silences[id.index()]);
        match seen.what {
            Observation::Acknowledged { view, op, .. }
                if me.sound && !me.primary && cluster_view.primary_view == view =>
            {
                let begun = Silence { view, heard: seen.at, requests: 0, since: None };
                let open = silence.filter(|open| open.view == view).unwrap_or(begun);
                *silence = Some(Silence { heard: seen.at, ..open });
                let (since, last) = open.since?;
                let waited = seen.at - since;
                (waited > bound && op > last).then_some(())?;
                context.violation(
                    NAME,
                    "a backup forwards no request",
                    format!("{id} forwards the requests of clients to the primary whose entries it takes"),
                    format!("it has forwarded none of {} within {}", open.requests, time(waited)),
                )
            }
            // A backup may know that a request would be refused, or that the primary is a node of the past.
            Observation::SessionEvicted { .. } | Observation::DiskReplaced => {
                self.bound = None;
                None
            }
            Observation::Conditions { .. }
            | Observation::Paused
            | Observation::Loading
            | Observation::ViewChangeStarted { .. } => {
                *silence = None;
                None
            }
            _ => None,
        }
    }
}
