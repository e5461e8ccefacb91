//! Commit quorum: an op is committed only when a quorum has acknowledged its entry in one view.
//!
//! 1. The first correct replica that commits an op does so after a replication quorum has acknowledged its entry. While the
//!    membership changes, this is a quorum of the old members and one of the new members.
//! 2. The acknowledgements are of the view in which the op is committed. In a cluster with liars, those of an earlier view
//!    suffice: a lying primary may send the proof of a commit late.
//!
//! Each replica counts once. Liars count as if they had acknowledged everything. The check is made at each commit, so it finds
//! wrong commits whose log turns out right later. Source: "Viewstamped Replication Revisited", section 4.1, step 4: the
//! primary waits for f PrepareOk messages from different backups.
//!
//! Not checked: whether the acknowledgements have reached the replica; systems that report none.

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::config::membership::{Configuration, lacking};
use crate::config::spec::{Cluster, Config};
use crate::invariants::support::{ByView, Context, Invariant, Violation, kinds};
use crate::protocol::observation::{EntryHash, Observation};

/// The invariant's name.
pub const NAME: &str = "commit_quorum";
const INTERESTS: u128 = kinds::ACKNOWLEDGED | kinds::COMMITTED;

/// The highest op that each replica has acknowledged in a view, and the entry there.
type Acknowledged = [(u64, EntryHash); REPLICAS_MAX];

#[derive(Clone, Debug)]
pub(in crate::invariants) struct CommitQuorum {
    cluster: Cluster,
    liars: ReplicaSet,
    acknowledged: ByView<Acknowledged>,
}

impl Default for CommitQuorum {
    fn default() -> Self {
        let (cluster, liars, acknowledged) = (Config::default().cluster, ReplicaSet::default(), ByView::default());
        CommitQuorum { cluster, liars, acknowledged }
    }
}

impl Invariant for CommitQuorum {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "Commit quorum: an op is committed only when a quorum has acknowledged its entry in one view.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, config: &Config, liars: ReplicaSet) {
        self.cluster.clone_from(&config.cluster);
        self.liars = liars;
        self.acknowledged.clear();
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        match context.seen.what {
            Observation::Acknowledged { view, op, entry } => {
                let highest = &mut self.acknowledged.at(view)[context.id.index()];
                if op >= highest.0 {
                    *highest = (op, entry);
                }
                None
            }
            Observation::Committed { op, entry }
                if op == context.cluster_view.committed.len() as u64 + 1 && !self.acknowledged.is_empty() =>
            {
                self.committed(context, op, entry)
            }
            _ => None,
        }
    }
}

/// Whether these replicas may have been a quorum for the primary whose commit a backup reports first. That primary had
/// the last committed configuration, or had not applied that one yet. A crash can cut off its own reports.
pub(in crate::invariants) fn is_deciders_quorum(context: &Context<'_>, cluster: &Cluster, holders: ReplicaSet) -> bool {
    let view = context.cluster_view;
    let suffices = |it: &Configuration| lacking(cluster, it, holders, cluster.replication_quorum).is_none();
    view.when_applied
        && !context.me.primary
        && view.configurations.iter().rev().chain([&view.initial]).take(2).any(suffices)
}

impl CommitQuorum {
    fn committed(&self, context: &Context<'_>, op: u64, entry: EntryHash) -> Option<Box<Violation>> {
        let configuration = context.cluster_view.configuration(context.me);
        let view = context.me.view;
        let holders = |acknowledged: &Acknowledged| {
            let mut holders = self.liars;
            for (id, (highest, held)) in (0..).map(ReplicaId).zip(acknowledged) {
                if *highest > op || *highest == op && *held == entry {
                    holders.insert(id);
                }
            }
            holders
        };
        let now = self.acknowledged.get(view).map_or(self.liars, holders);
        let part = lacking(&self.cluster, &configuration, now, self.cluster.replication_quorum)?;
        let enough = |acknowledged| {
            lacking(&self.cluster, &configuration, holders(acknowledged), self.cluster.replication_quorum).is_none()
        };
        if !self.liars.is_empty() && self.acknowledged.up_to(view).any(enough) {
            return None;
        }
        if is_deciders_quorum(context, &self.cluster, now) {
            return None;
        }
        context.violation(
            NAME,
            "committed without a quorum",
            format!("a quorum of the members {part} acknowledges op {op} in view {view} before it is committed"),
            format!("{} committed it when {now} had acknowledged it there or are Byzantine", context.id),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::{Script, entry};
    use Observation as O;

    const RULE: &str = "committed without a quorum";

    fn acknowledged(view: u64, op: u64) -> O {
        O::Acknowledged { view, op, entry: entry(op) }
    }

    fn committed(op: u64) -> O {
        O::Committed { op, entry: entry(op) }
    }

    #[test]
    fn a_quorum_of_this_view_commits_and_others_may_follow() {
        let mut script = Script::new();
        (0..3).for_each(|id| script.append(id, 1..=2));
        script.ok(0, acknowledged(0, 2));
        script.ok(1, acknowledged(0, 2));
        script.ok(0, committed(1));
        script.ok(0, committed(2));
        script.ok(2, committed(1));
    }

    #[test]
    fn repeated_and_old_acknowledgements_and_those_of_less_count_for_nothing() {
        let mut script = Script::new();
        (0..3).for_each(|id| script.append(id, 1..=2));
        script.ok(0, acknowledged(0, 2));
        script.ok(0, acknowledged(0, 2));
        script.ok(1, acknowledged(0, 1));
        script.ok(0, committed(1));
        script.caught(0, committed(2), NAME, RULE);

        let mut script = Script::new();
        (0..3).for_each(|id| script.append(id, 1..=1));
        script.ok(1, acknowledged(0, 1));
        (0..3).for_each(|id| script.ok(id, O::ViewChangeWanted { view: 3 }));
        script.ok(0, O::ViewChangeStarted { view: 3 });
        script.ok(0, acknowledged(3, 1));
        script.caught(0, committed(1), NAME, RULE);
    }

    #[test]
    fn a_backup_may_learn_of_a_commit_under_the_configuration_before_its_applied_one() {
        let rule = |committer: u8, holders: &[u8]| {
            let mut script = Script::new();
            script.cluster_view.replicas[0].primary = true;
            (0..3).for_each(|id| script.append(id, 1..=2));
            (0..3).for_each(|id| script.ok(id, acknowledged(0, 1)));
            script.ok(committer, committed(1));
            script.ok(committer, O::ConfigurationAppended { op: 1, old: ReplicaSet(0b111), new: ReplicaSet(0b100) });
            for id in holders {
                script.ok(*id, acknowledged(0, 2));
            }
            script.say(committer, committed(2)).map(|violation| violation.rule)
        };
        assert_eq!([rule(1, &[0, 1]), rule(1, &[1]), rule(0, &[0, 1])], [None, Some(RULE), Some(RULE)]);
    }

    #[test]
    fn an_acknowledgement_of_another_entry_counts_for_nothing() {
        let mut script = Script::new();
        script.append(0, 1..=1);
        script.ok(0, acknowledged(1, 1));
        script.ok(0, O::StatusChanged { status: crate::Status::Normal, view: 1, primary: false });
        script.ok(1, O::Appended { op: 1, view: 1, entry: 9, parent: 0 });
        script.ok(1, O::Acknowledged { view: 1, op: 1, entry: 9 });
        script.caught(0, committed(1), NAME, RULE);
    }

    #[test]
    fn a_liar_may_have_said_anything_and_its_proof_may_come_late() {
        let mut script = Script::with_liar(2);
        script.append(0, 1..=2);
        script.ok(0, acknowledged(0, 1));
        script.ok(0, O::StatusChanged { status: crate::Status::Normal, view: 1, primary: false });
        script.ok(0, committed(1));
        script.caught(0, committed(2), NAME, RULE);
    }
}
