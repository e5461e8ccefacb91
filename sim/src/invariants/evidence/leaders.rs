//! Raft: a primary that is in touch with its backups stays (`needless_view_change`).
//!
//! 1. A replica that hears its primary begins no election.
//! 2. With `Feature::LoyalVoters`, or `Feature::Leases` and `check_quorum`, it does not vote for another replica either.
//! 3. A primary that hears the answers of a quorum does not step down, unless a replica has left for a later view.
//!
//! A replica hears another if it has had no fault, and has received its messages in this view for half of
//! `view_change_timeout`, without a gap of more than a quarter. Source: Ongaro's thesis, sections 3.4, 4.2.3 and 6.2. Not owed once
//! the administrator has asked for another primary, or if the primary is no member any more; 2 and 3 need fixed members.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::progress::needless_view_change::NAME;
use crate::invariants::support::{Context, Violation};
use crate::observers::cluster_view::ClusterView;
use crate::protocol::observation::{Fault, MessageKind, Observation};
use crate::protocol::profile::{Feature, Profile};

use super::knowledge::Sender;

/// Since when a replica has heard another, and when it did last.
type Heard = Option<(Time, Time)>;

#[derive(Clone, Debug)]
pub(super) struct Leaders {
    guaranteed: bool,
    is_fixed: bool,
    has_leases: bool,
    /// The replicas with a new disk. What reaches them may be meant for the node that they were.
    replaced: ReplicaSet,
    quorum: usize,
    gap_max: Time,
    /// The highest view that a replica has left for.
    highest: u64,
    /// How each replica hears its primary.
    heard: [Heard; REPLICAS_MAX],
    /// By primary and backup.
    answered: [[Heard; REPLICAS_MAX]; REPLICAS_MAX],
    /// The view for which each replica has left a primary that it heard.
    left: [Option<u64>; REPLICAS_MAX],
    /// When each replica last had a message from a later view, other than a request for its vote.
    overtaken: [Option<Time>; REPLICAS_MAX],
}

impl Leaders {
    pub(super) fn new(config: &Config, profile: &Profile) -> Self {
        let cluster = &config.cluster;
        let gap_max = cluster.view_change_timeout / 4;
        Leaders {
            // A replica that is busy with its disk reads messages long after they have arrived.
            guaranteed: config.clock.drift_max <= 10_000 && 8 * config.sync_max() <= gap_max,
            is_fixed: !cluster.reconfigures(),
            has_leases: profile.has(Feature::LoyalVoters) || profile.has(Feature::Leases) && cluster.check_quorum == 1,
            replaced: ReplicaSet::default(),
            quorum: cluster.replication_quorum.into(),
            gap_max,
            highest: 0,
            heard: [None; REPLICAS_MAX],
            answered: [[None; REPLICAS_MAX]; REPLICAS_MAX],
            left: [None; REPLICAS_MAX],
            overtaken: [None; REPLICAS_MAX],
        }
    }

    pub(super) fn delivered(&mut self, sender: Sender, id: ReplicaId, kind: MessageKind, at: Time, by: &ClusterView) {
        let me = &by.replicas[id.index()];
        if sender.view > me.view && kind != MessageKind::StartViewChange {
            self.overtaken[id.index()] = Some(at);
        }
        if sender.view != me.view || !me.sound || me.loading || self.replaced.has(id) {
            return;
        }
        let heard = match kind {
            MessageKind::Prepare | MessageKind::Commit | MessageKind::StartView if sender.leads => {
                &mut self.heard[id.index()]
            }
            MessageKind::PrepareOk | MessageKind::Pong if me.primary => {
                &mut self.answered[id.index()][sender.id.index()]
            }
            _ => return,
        };
        let since = heard.filter(|(_, last)| at - last <= self.gap_max).map_or(at, |(since, _)| since);
        *heard = Some((since, at));
    }

    pub(super) fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let me = context.id.index();
        match context.seen.what {
            Observation::Injected { fault: Fault::Transfer } => self.guaranteed = false,
            Observation::DiskReplaced => {
                self.is_fixed = false;
                self.replaced.insert(context.id);
            }
            Observation::Conditions { .. } | Observation::Paused | Observation::Loading => {
                (self.heard[me], self.answered[me], self.left[me]) = (None, [None; REPLICAS_MAX], None);
            }
            Observation::ViewChangeStarted { view } => return self.leaves(context, view),
            Observation::VotedFor { view, candidate } if self.left[me].take() == Some(view) => {
                return context.violation_with(
                    candidate,
                    NAME,
                    "voted against a primary that it hears",
                    format!("{} ignores requests for its vote while its primary has the lease", context.id),
                    format!("it voted for {candidate} in view {view}"),
                );
            }
            Observation::Abdicated { view } => return self.abdicates(context, view),
            _ => {}
        }
        None
    }

    fn steady(&self, heard: Heard, now: Time) -> Heard {
        heard.filter(|(since, last)| self.guaranteed && now - last <= self.gap_max && now - since >= 2 * self.gap_max)
    }

    fn leaves(&mut self, context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
        let (id, now) = (context.id, context.seen.at);
        let is_first = view > self.highest;
        self.highest = view.max(self.highest);
        self.answered[id.index()] = [None; REPLICAS_MAX];
        let heard = self.heard[id.index()].take();
        let (since, last) = self.steady(heard, now)?;
        let is_overtaken = self.overtaken[id.index()].is_some_and(|at| now - at <= self.gap_max);
        self.left[id.index()] = (self.has_leases && self.is_fixed && !is_overtaken).then_some(view);
        let members = context.cluster_view.configuration(context.me);
        if !is_first || !context.cluster_view.primary.is_some_and(|primary| members.has(primary)) {
            return None;
        }
        context.violation(
            NAME,
            "left a primary that it hears",
            format!("{id} stays in view {}, whose primary it has heard for {}", context.me.view, time(now - since)),
            format!("it left for view {view}, {} after the last message", time(now - last)),
        )
    }

    fn abdicates(&mut self, context: &Context<'_>, view: u64) -> Option<Box<Violation>> {
        let answered = std::mem::take(&mut self.answered[context.id.index()]);
        let backups = answered.into_iter().filter_map(|heard| self.steady(heard, context.seen.at)).count();
        if !self.is_fixed || self.highest > view || backups + 1 < self.quorum.max(2) {
            return None;
        }
        context.violation(
            NAME,
            "stepped down although a quorum answers",
            format!("{} leads view {view} as long as a quorum answers it", context.id),
            format!("it stepped down while it heard {backups} of the others"),
        )
    }
}
