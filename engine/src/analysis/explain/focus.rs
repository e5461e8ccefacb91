//! The focus of a violation: the ops, views, replicas, clients and sessions that it names.
//!
//! The texts of a violation use a fixed vocabulary ("op 5", "view 3", "client 2"), which is parsed here. If a violation
//! names no view, the focus has the views of its replicas. If it names a committed op, the focus also has the replica
//! that committed it, because that is the other side of the contradiction.

use std::collections::{BTreeMap, BTreeSet};

use sim::history::Transcript;
use sim::invariants::RequestId;
use sim::invariants::clients::{linearizability, mvcc_visibility};
use sim::observers::cluster_view::ClusterView;
use sim::{Case, Feature, Observation, ReplicaId, Seen, Violation};

use crate::systems::SystemEntry;

/// The maximum number of ops in a focus. The lowest ones are kept.
const OPS_MAX: usize = 3;

/// What a violation is about.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Focus {
    /// The ops.
    pub ops: BTreeSet<u64>,
    /// The views.
    pub views: BTreeSet<u64>,
    /// The replicas.
    pub replicas: BTreeSet<u8>,
    /// The clients.
    pub clients: BTreeSet<u64>,
    /// The request numbers.
    pub requests: BTreeSet<u64>,
    /// The kinds of observations that its invariant uses: bit k stands for `Observation::kind` k.
    pub kinds: u128,
    /// The events, with their replicas, whose causes are followed back.
    pub roots: Vec<(u64, ReplicaId)>,
    /// Whether the violation is that something does not happen.
    pub absence: bool,
    /// Its ops at which replicas acknowledged different entries.
    pub contested: BTreeSet<u64>,
    /// If no order explains the answers: the few requests that show it.
    pub witness: Vec<RequestId>,
    /// Whether the transcript has a witness with calls or notes, which tell what the clients did.
    pub has_witness: bool,
    /// Whether the system reports its state.
    pub reports: bool,
    /// In BFT consensus: the height that the violation is about.
    pub height: Option<u64>,
}

impl Focus {
    /// Computes the focus of this violation.
    pub(super) fn of(case: &Case, recorded: &[Seen], violation: &Violation, transcript: Option<&Transcript>) -> Self {
        let texts = [violation.expected.as_str(), violation.seen.as_str()];
        let named = |name| -> BTreeSet<u64> { texts.iter().flat_map(|text| numbers(text, name)).collect() };
        let mut focus = Focus {
            ops: named("op").union(&named("position")).copied().collect(),
            views: named("view"),
            replicas: violation.replicas.iter().map(|id| id.0).collect(),
            clients: named("client"),
            requests: named("request"),
            kinds: sim::invariants::interests(violation.invariant),
            absence: sim::invariants::is_absence(violation.invariant),
            ..Focus::default()
        };
        // The version of a key is the op that wrote it.
        if violation.invariant == mvcc_visibility::NAME {
            focus.ops.extend(named("version"));
        }
        focus.ops.remove(&0);
        focus.ops = focus.ops.into_iter().take(OPS_MAX).collect();
        let mut cluster_view = ClusterView::default();
        cluster_view.reset(&case.config, case.liars);
        let mut acknowledged = BTreeMap::new();
        for seen in recorded.iter().take_while(|seen| seen.event < violation.event) {
            cluster_view.apply(seen);
            if let (Observation::Acknowledged { op, .. }, Some(id)) = (seen.what, seen.who.replica()) {
                for op in focus.ops.range(..=op) {
                    let entry = cluster_view.replicas[id.index()].entry(*op).map(|held| held.entry);
                    if *acknowledged.entry(*op).or_insert(entry) != entry {
                        focus.contested.insert(*op);
                    }
                }
            }
        }
        if focus.absence {
            focus.ops.extend(first_stuck(&cluster_view));
        }
        let system = SystemEntry::find(&case.system).ok();
        focus.reports = system.is_none_or(|system| system.reports_commits(recorded));
        let height = |seen: &Seen| match (seen.who.replica(), seen.what) {
            (Some(id), Observation::RoundStarted { height, .. }) if focus.names(id) => Some(height),
            _ => None,
        };
        focus.height = named("height").last().copied().or_else(|| recorded.iter().rev().find_map(height));
        focus.reports &= system.is_none_or(|system| !system.profile.has(Feature::Bft));
        let witness = transcript.and_then(|transcript| transcript.witness.as_ref());
        focus.has_witness = witness.is_some_and(|witness| !witness.calls.is_empty() || !witness.notes.is_empty());
        if let Some(workload) = system.and_then(|system| system.workload).filter(|_| !focus.has_witness)
            && violation.rule == linearizability::NO_ORDER
        {
            let end = recorded.partition_point(|seen| seen.event <= violation.event);
            focus.witness = sim::invariants::witness(workload, &recorded[..end]);
        }
        for id in 0..case.config.cluster.replicas {
            let id = ReplicaId(id);
            // Any node may have had a part in the calls of a witness.
            if focus.has_witness || focus.replicas.is_empty() || focus.replicas.contains(&id.0) {
                focus.roots.push((violation.event, id));
            }
        }
        if focus.views.is_empty() {
            focus.views = violation.replicas.iter().map(|id| cluster_view.replicas[id.index()].view).collect();
        }
        for op in &focus.ops {
            let Some(committed) = cluster_view.committed_at(*op) else { continue };
            focus.views.insert(committed.prepared);
            let commit = recorded.iter().find(|seen| {
                seen.who.replica() == Some(committed.by)
                    && matches!(seen.what, Observation::Committed { op: at, .. } if at == *op)
            });
            focus.roots.extend(commit.map(|seen| (seen.event, committed.by)));
        }
        focus
    }

    /// Whether the invariant of the violation uses observations of this kind.
    pub(super) fn judges_by(&self, what: &Observation) -> bool {
        what.is_one_of(self.kinds)
    }

    /// Whether the violation names the replica.
    pub(super) fn names(&self, replica: ReplicaId) -> bool {
        self.replicas.contains(&replica.0)
    }
}

/// The first op that some log has and no replica has committed, or else the first that some log lacks.
fn first_stuck(cluster_view: &ClusterView) -> Option<u64> {
    let ends = || cluster_view.correct_replicas().map(|(_, replica)| replica.op());
    let (shortest, longest, committed) = (ends().min()?, ends().max()?, cluster_view.committed.len() as u64);
    [committed, shortest].into_iter().find(|op| *op < longest).map(|op| op + 1)
}

/// The numbers that follow the word `name` in a text.
fn numbers<'a>(text: &'a str, name: &'a str) -> impl Iterator<Item = u64> + 'a {
    let words = text.split(|symbol: char| !symbol.is_alphanumeric()).filter(|word| !word.is_empty());
    words.clone().zip(words.skip(1)).filter(move |(word, _)| *word == name).filter_map(|(_, next)| next.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_names_in_a_violation_are_parsed() {
        let text = "replica 1 starts view 4 with 19215dd8 at op 12, which replica 0 committed; opera 7, op x";
        assert_eq!(numbers(text, "op").collect::<Vec<_>>(), [12]);
        assert_eq!(numbers(text, "view").collect::<Vec<_>>(), [4]);
        assert_eq!(numbers(text, "replica").collect::<Vec<_>>(), [1, 0]);
        assert_eq!(numbers(text, "client").count(), 0);
    }
}
