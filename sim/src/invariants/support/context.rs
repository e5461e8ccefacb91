//! The input of an invariant for one observation, and the functions that report a violation.
#![allow(clippy::unnecessary_wraps, reason = "a violation is made where a rule returns, as that rule's result")]

use super::history::History;
use super::nearness::Nearness;
use super::violation::Violation;
use crate::base::ids::{ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::config::workload::Answer;
use crate::observers::cluster_view::{ClusterView, ReplicaView};
use crate::protocol::observation::Seen;

/// The input of an invariant: one observation of a correct replica, and the state before it.
pub struct Context<'a> {
    /// The observation, with its time and event.
    pub seen: &'a Seen,
    /// The replica.
    pub id: ReplicaId,
    /// The state of the replica.
    pub me: &'a ReplicaView,
    /// The state of the cluster.
    pub cluster_view: &'a ClusterView,
    pub(in crate::invariants) history: &'a History,
    pub(in crate::invariants) nearness: &'a Nearness,
}

impl Context<'_> {
    /// A violation by this replica: the rule as a short fixed phrase, what it requires, and what happened instead.
    #[cold]
    pub fn violation(
        &self,
        invariant: &'static str,
        rule: &'static str,
        expected: String,
        seen: String,
    ) -> Option<Box<Violation>> {
        self.violation_with(self.id, invariant, rule, expected, seen)
    }

    /// A violation by this replica that also concerns another one.
    #[cold]
    pub fn violation_with(
        &self,
        other: ReplicaId,
        invariant: &'static str,
        rule: &'static str,
        expected: String,
        seen: String,
    ) -> Option<Box<Violation>> {
        let Seen { at, event, .. } = *self.seen;
        let replicas = set([self.id, other]);
        Some(Box::new(Violation { invariant, rule, at, event, replicas, expected, seen }))
    }
}

/// The input of an invariant at the end of a run.
#[non_exhaustive]
pub struct Finish<'a> {
    /// The time.
    pub at: Time,
    /// The state of the cluster.
    pub cluster_view: &'a ClusterView,
}

/// The input of an invariant when a client accepts a reply.
pub(in crate::invariants) struct Answered<'a> {
    pub seen: &'a Seen,
    pub cluster_view: &'a ClusterView,
    pub history: &'a History,
    /// The index of the request in the history; `None` if no client sent it.
    pub asked: Option<usize>,
    pub answer: Answer,
}

impl Answered<'_> {
    #[cold]
    pub(crate) fn violation(
        &self,
        invariant: &'static str,
        rule: &'static str,
        expected: String,
        seen: String,
    ) -> Option<Box<Violation>> {
        let Seen { at, event, .. } = *self.seen;
        Some(Box::new(Violation { invariant, rule, at, event, replicas: ReplicaSet::default(), expected, seen }))
    }
}

pub(in crate::invariants) fn set<const N: usize>(members: [ReplicaId; N]) -> ReplicaSet {
    let mut set = ReplicaSet::default();
    for member in members {
        set.insert(member);
    }
    set
}
