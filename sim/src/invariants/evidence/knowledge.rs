//! What each replica can know of the others, from the messages that have reached it.
//!
//! The content of a message is not read. Each counts as if it told all that its sender had reported, so a replica never knows
//! more than is assumed here. Moments are numbers of events.

use std::collections::VecDeque;

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::invariants::support::Context;
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::Observation;

/// An older message counts as if it were sent when it arrives. This bounds what a search copies with each kept state.
const MESSAGES_KEPT: usize = 512;

/// What a message can tell its receiver.
#[derive(Clone, Copy, Debug, Default)]
struct Stamp {
    view: u64,
    leads: bool,
    confirmed: u64,
    told: Told,
}

/// The sender of a message, as it was then.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sender {
    pub id: ReplicaId,
    pub view: u64,
    pub leads: bool,
}

/// What one replica has told another.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Told {
    /// When the message was sent.
    pub sent: u64,
    /// The sender's highest acknowledgement: its view and its op.
    pub acknowledged: (u64, u64),
    /// When the receiver had sent the newest message that the sender got while it was in no later view.
    echo: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Knowledge {
    /// The last messages, and the number of the first of them.
    stamps: VecDeque<Stamp>,
    first: u32,
    /// By receiver and sender.
    told: [[Told; REPLICAS_MAX]; REPLICAS_MAX],
    /// By receiver and sender: when the newest message was sent that found its receiver in no later view.
    accepted: [[u64; REPLICAS_MAX]; REPLICAS_MAX],
    acknowledged: [(u64, u64); REPLICAS_MAX],
    /// The highest acknowledgement of each replica on its earlier disks. An old message may still tell of it.
    forgotten: [(u64, u64); REPLICAS_MAX],
    confirmed: [u64; REPLICAS_MAX],
}

impl Knowledge {
    /// The most that `from` has told `to`.
    pub(super) fn told(&self, to: ReplicaId, from: ReplicaId) -> Told {
        self.told[to.index()][from.index()]
    }

    /// The highest acknowledgement of a replica: its view and its op.
    pub(super) fn acknowledged(&self, id: ReplicaId) -> (u64, u64) {
        self.acknowledged[id.index()]
    }

    /// The latest moment after which a quorum still followed some replica, as far as this one can know.
    pub(super) fn confirmed(&self, id: ReplicaId) -> u64 {
        self.confirmed[id.index()]
    }

    pub(super) fn observe(&mut self, context: &Context<'_>) {
        let highest = &mut self.acknowledged[context.id.index()];
        match context.seen.what {
            Observation::Acknowledged { view, op, .. } => *highest = (view, op).max(*highest),
            Observation::DiskReplaced => {
                let forgotten = &mut self.forgotten[context.id.index()];
                *forgotten = std::mem::take(highest).max(*forgotten);
            }
            _ => {}
        }
    }

    pub(super) fn sent(&mut self, from: ReplicaId, to: ReplicaId, event: u64, cluster_view: &ClusterView) {
        if self.stamps.len() == MESSAGES_KEPT {
            self.stamps.pop_front();
            self.first += 1;
        }
        self.stamps.push_back(self.stamp(from, to, event, cluster_view));
    }

    pub(super) fn delivered(
        &mut self,
        from: ReplicaId,
        to: ReplicaId,
        number: u32,
        event: u64,
        by: &ClusterView,
    ) -> Sender {
        let kept = number.checked_sub(self.first).and_then(|place| self.stamps.get(place as usize)).copied();
        let stamp = kept.unwrap_or_else(|| {
            let mut stamp = Stamp { view: u64::MAX, ..self.stamp(from, to, event, by) };
            stamp.told.acknowledged = stamp.told.acknowledged.max(self.forgotten[from.index()]);
            stamp
        });
        let (told, view) = (&mut self.told[to.index()][from.index()], by.replicas[to.index()].view);
        *told = Told {
            sent: told.sent.max(stamp.told.sent),
            acknowledged: told.acknowledged.max(stamp.told.acknowledged),
            echo: told.echo.max(stamp.told.echo),
        };
        // A replica that restarts may come back in a lower view than it has reported.
        if view <= stamp.view || by.replicas[to.index()].loading {
            let accepted = &mut self.accepted[to.index()][from.index()];
            *accepted = stamp.told.sent.max(*accepted);
        }
        self.confirmed[to.index()] = self.confirmed[to.index()].max(stamp.confirmed);
        Sender { id: from, view: stamp.view, leads: stamp.leads }
    }

    /// Brings [`Knowledge::confirmed`] up to date with the answers that a replica has. Its quorums confirm no moment after `last`.
    pub(super) fn confirm(&mut self, id: ReplicaId, (event, last): (u64, u64), is_quorum: impl Fn(ReplicaSet) -> bool) {
        let mut echoes = self.told[id.index()].map(|told| told.echo);
        echoes[id.index()] = event;
        let confirmed = &mut self.confirmed[id.index()];
        for moment in echoes {
            let since = || (0..).zip(echoes).fold(0, |set, (other, echo)| set | u8::from(echo >= moment) << other);
            if moment.min(last) > *confirmed && is_quorum(ReplicaSet(since())) {
                *confirmed = moment.min(last);
            }
        }
    }

    fn stamp(&self, from: ReplicaId, to: ReplicaId, event: u64, cluster_view: &ClusterView) -> Stamp {
        let (sender, echo) = (&cluster_view.replicas[from.index()], self.accepted[from.index()][to.index()]);
        let told = Told { sent: event, acknowledged: self.acknowledged(from), echo };
        Stamp { view: sender.view, leads: sender.primary, confirmed: self.confirmed(from), told }
    }
}
