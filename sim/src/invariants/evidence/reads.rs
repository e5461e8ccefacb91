//! The reasons of a read that has no entry in the log (`linearizability`).
//!
//! 1. A primary answers it from a state that has the whole log with which its view started.
//! 2. After the read was sent, a primary has sent messages that a quorum has answered from no later view, and the replica that
//!    answers the read has heard of that. Not owed with leases.
//!
//! Source: Ongaro's thesis, section 6.4.

use crate::base::ids::{ClientId, REPLICAS_MAX, ReplicaId};
use crate::base::time::Time;
use crate::config::spec::Cluster;
use crate::config::workload::Reply;
use crate::invariants::clients::linearizability::NAME;
use crate::invariants::support::{Context, Violation, set};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::Observation;

/// Whether reads past the log wait for a quorum.
pub(super) fn are_confirmed(cluster: &Cluster) -> bool {
    matches!(cluster.reads_past_log, 1 | 3)
}

#[derive(Clone, Debug, Default)]
pub(super) struct Reads {
    /// Each client's last request, if that is a read: its session and number, and the event in which it was sent.
    sent: Vec<Option<((u32, u32), u64)>>,
    /// The last view that each replica started as the primary, the end of its log then, and the event.
    started: [(u64, u64, u64); REPLICAS_MAX],
}

impl Reads {
    pub(super) fn observe(&mut self, context: &Context<'_>) {
        if let Observation::ViewStarted { view, op, primary: true, .. } = context.seen.what {
            self.started[context.id.index()] = (view, op, context.seen.event);
        }
    }

    pub(super) fn invoked(&mut self, client: ClientId, request: (u32, u32), event: u64, writes: bool) {
        self.sent.resize(self.sent.len().max(client.index() + 1), None);
        self.sent[client.index()] = (!writes).then_some((request, event));
    }

    /// `confirmed` is the latest moment after which the replica can know of a quorum's answers; `None` if it needs none.
    pub(super) fn replied(
        &self,
        id: ReplicaId,
        reply: &Reply,
        confirmed: Option<u64>,
        (at, event): (Time, u64),
        cluster_view: &ClusterView,
    ) -> Option<Box<Violation>> {
        let Reply { client, session, number, answer, .. } = *reply;
        let (_, sent) = (*self.sent.get(client.index())?).filter(|(request, _)| *request == (session, number))?;
        let (me, (view, op, started)) = (&cluster_view.replicas[id.index()], self.started[id.index()]);
        let read = || format!("request {number} of client {}", client.0);
        let (rule, expected, seen) = if me.primary && me.view == view && started < sent && answer.position < op {
            (
                "a new primary answered a read before it had committed its log",
                format!("{id} answers {} from the state after op {op}, with which view {view} started", read()),
                format!("it answered from the state after op {}", answer.position),
            )
        } else if confirmed.is_some_and(|confirmed| confirmed <= sent) {
            (
                "a read was answered before a quorum had confirmed the primary",
                format!("{id} answers {} once a quorum has answered what a primary sent after it", read()),
                format!("it could know of no such quorum in view {}", me.view),
            )
        } else {
            return None;
        };
        Some(Box::new(Violation { invariant: NAME, rule, at, event, replicas: set([id]), expected, seen }))
    }
}
