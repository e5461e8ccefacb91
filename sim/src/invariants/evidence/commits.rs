//! The reasons of acknowledgements and commits.
//!
//! 1. An acknowledgement names an entry that the primary of its view holds (`log_consistency`).
//! 2. A replica keeps what it has acknowledged as long as it stays in that view (`vsr_recovery_safety`).
//! 3. A primary commits only when a quorum's acknowledgements have reached it (`commit_quorum`).
//! 4. Raft: an entry of an earlier view is committed only when a quorum has acknowledged an entry of this one (`commit_quorum`).
//! 5. A primary removes no entry of its view as long as it leads: others may hold it (`log_consistency`).
//! 6. Raft: a primary changes the members in one step only after it has committed an entry of its view. Until then, a change of an
//!    earlier primary may come into force, whose quorums miss its own (`reconfiguration_safety`).
//!
//! Source: Ongaro's thesis, sections 3.5 and 3.6.2, and his correction of chapter 4 (raft-dev, 2015). Not checked: rule 1 once that primary has left the view.

use crate::base::ids::{REPLICAS_MAX, ReplicaId};
use crate::config::membership::{Configuration, lacking};
use crate::config::spec::Cluster;
use crate::invariants::replication::{commit_quorum, log_consistency, reconfiguration_safety, vsr_recovery_safety};
use crate::invariants::support::{ByView, Context, Violation, short};
use crate::protocol::observation::{EntryHash, Observation};
use crate::protocol::profile::Family;

use super::knowledge::Knowledge;
use super::those;

#[derive(Clone, Debug, Default)]
struct View {
    primary: Option<ReplicaId>,
    /// The op of its first entry.
    first: Option<u64>,
    /// The highest op that each replica has acknowledged in it.
    acknowledged: [u64; REPLICAS_MAX],
}

#[derive(Clone, Debug, Default)]
pub(super) struct Commits {
    views: ByView<View>,
}

impl Commits {
    pub(super) fn observe(
        &mut self,
        context: &Context<'_>,
        family: Family,
        cluster: &Cluster,
        knowledge: &Knowledge,
    ) -> Option<Box<Violation>> {
        match context.seen.what {
            Observation::ViewStarted { view, primary: true, .. } => self.views.at(view).primary = Some(context.id),
            Observation::Appended { op, view, .. } => {
                let first = &mut self.views.at(view).first;
                *first = Some(first.map_or(op, |first| first.min(op)));
            }
            Observation::Acknowledged { view, op, entry } => return self.acknowledged(context, view, op, entry),
            Observation::Truncated { op } if !context.me.loading => return truncated(context, op, knowledge),
            Observation::Committed { op, .. } if op == context.cluster_view.committed.len() as u64 + 1 => {
                return self.committed(context, op, family, cluster, knowledge);
            }
            Observation::ConfigurationAppended { op, old, new } if family == Family::Raft => {
                return self.changed(context, Configuration { op, old, new });
            }
            _ => {}
        }
        None
    }

    fn changed(&self, context: &Context<'_>, next: Configuration) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, .. } = *context;
        let (last, first) = (cluster_view.configuration(me), self.views.get(me.view)?.first?);
        let is_one_step = !last.is_joint() && !next.is_joint() && last.new != next.new;
        // A change that is in force only once it is applied has been committed by then.
        if !is_one_step || !me.primary || me.loading || next.op < first || me.commit >= first {
            return None;
        }
        context.violation(
            reconfiguration_safety::NAME,
            "changed the members before it had committed in its view",
            format!("{id} commits an entry of view {} before it changes the members in one step", me.view),
            format!("it appended {next} with commit number {}, and the view begins at op {first}", me.commit),
        )
    }

    fn acknowledged(&mut self, context: &Context<'_>, view: u64, op: u64, entry: EntryHash) -> Option<Box<Violation>> {
        let (id, known) = (context.id, self.views.at(view));
        known.acknowledged[id.index()] = op.max(known.acknowledged[id.index()]);
        let primary = known.primary.filter(|primary| *primary != id)?;
        let state = &context.cluster_view.replicas[primary.index()];
        let held = state.entry(op).map(|held| held.entry);
        if !state.primary || state.loading || state.view != view || held == Some(entry) {
            return None;
        }
        context.violation_with(
            primary,
            log_consistency::NAME,
            "acknowledges what its primary does not hold",
            format!("{id} acknowledges in view {view} only entries of {primary}, which leads it"),
            match held {
                Some(held) => {
                    format!("it acknowledged {} at op {op}, where {primary} has {}", short(entry), short(held))
                }
                None => format!("it acknowledged op {op}, and the log of {primary} ends at op {}", state.op()),
            },
        )
    }

    fn committed(
        &self,
        context: &Context<'_>,
        op: u64,
        family: Family,
        cluster: &Cluster,
        knowledge: &Knowledge,
    ) -> Option<Box<Violation>> {
        let Context { id, me, cluster_view, .. } = *context;
        let (view, configuration) = (me.view, cluster_view.configuration(me));
        let known = self.views.get(view)?;
        let lacks = |those| lacking(cluster, &configuration, those, cluster.replication_quorum).is_some();
        let needed = if family == Family::Raft { known.first.unwrap_or(u64::MAX).max(op) } else { op };
        let holders = |op| those(cluster, |other| known.acknowledged[other.index()] >= op);
        let has_told = |other, op| other == id || knowledge.told(id, other).acknowledged >= (view, op);
        let arrived = |op| holders(op).and(those(cluster, |other| has_told(other, op)));
        let known_to_hold = |op| if me.primary { arrived(op) } else { holders(op) };
        if !lacks(known_to_hold(needed)) || commit_quorum::is_deciders_quorum(context, cluster, holders(needed)) {
            return None;
        }
        if lacks(holders(needed)) || !lacks(known_to_hold(op)) {
            // Otherwise, this is the first rule of `commit_quorum`.
            let prepared = me.entry(op).map(|held| held.view).filter(|_| needed > op)?;
            return context.violation(
                commit_quorum::NAME,
                "committed an entry of an earlier view by its copies alone",
                format!(
                    "op {op} of view {prepared} is committed once a quorum has acknowledged an entry of view {view}"
                ),
                format!("{id} committed it when {} had acknowledged one", known_to_hold(needed)),
            );
        }
        context.violation(
            commit_quorum::NAME,
            "committed before the acknowledgements had arrived",
            format!("{id} commits op {op} in view {view} once it has heard that a quorum holds op {needed}"),
            format!("it could know that of {} only", arrived(needed)),
        )
    }
}

fn truncated(context: &Context<'_>, op: u64, knowledge: &Knowledge) -> Option<Box<Violation>> {
    let Context { id, me, .. } = *context;
    let (view, acknowledged) = knowledge.acknowledged(id);
    if view != me.view || acknowledged <= op {
        me.entry(op + 1).filter(|removed| me.primary && removed.view == me.view)?;
        return context.violation(
            log_consistency::NAME,
            "a primary removed entries of its own view",
            format!("{id} only appends to its log as long as it leads view {}", me.view),
            format!("it truncated its log from op {} to op {op}", me.op()),
        );
    }
    context.violation(
        vsr_recovery_safety::NAME,
        "dropped an entry that it had acknowledged in this view",
        format!("{id} keeps its log up to op {acknowledged} as long as it is in view {view}"),
        format!("it truncated its log to op {op}"),
    )
}
