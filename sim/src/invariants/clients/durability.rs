//! Durability: an acknowledged request is never lost.
//!
//! 1. When a client receives a reply with position p, correct replicas have committed op p.
//! 2. When the cluster has converged at the end, the log of every correct member starts with the whole committed log,
//!    and so contains the position of every reply. If the primary is a liar that cannot tell others of the last committed
//!    entry, a log may end before it, as long as another one holds it.
//!
//! Source: "Viewstamped Replication Revisited", section 4.1: the primary replies after it has committed.
//! An honest reply of a liar, which runs the ordinary code, may be ahead of the commit numbers of all correct replicas.
//! With liars, rule 1 is therefore checked at the end, with the same exception as rule 2. Not checked: clusters that do not
//! converge (see `liveness`).

use crate::base::ids::ReplicaSet;
use crate::base::time::Time;
use crate::config::spec::Config;
use crate::invariants::support::{Answered, Invariant, Violation, kinds, set, short};
use crate::observers::cluster_view::ClusterView;

/// The invariant's name.
pub const NAME: &str = "durability";
const INTERESTS: u128 = kinds::ANSWERED;

const NOT_COMMITTED: &str = "a client was told what is not committed";

#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct Durability {
    /// The highest position in a reply.
    told: u64,
}

impl Invariant for Durability {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "Durability: an acknowledged request is never lost.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        self.told = 0;
    }
}

impl Durability {
    /// Whether correct replicas have committed all that clients were told.
    pub(crate) fn is_backed(&self, cluster_view: &ClusterView) -> bool {
        self.told <= cluster_view.committed.len() as u64
    }

    pub(crate) fn answered(&mut self, answered: &Answered<'_>) -> Option<Box<Violation>> {
        let position = answered.answer.position;
        self.told = self.told.max(position);
        let committed = answered.cluster_view.committed.len() as u64;
        if position <= committed || !answered.cluster_view.liars.is_empty() {
            return None;
        }
        answered.violation(
            NAME,
            NOT_COMMITTED,
            format!("a reply has a position of at most {committed}, the last committed op"),
            format!("it has position {position}"),
        )
    }

    pub(crate) fn finish(&self, at: Time, event: u64, cluster_view: &ClusterView) -> Option<Box<Violation>> {
        let violation = |rule, replicas, expected, seen| {
            Some(Box::new(Violation { invariant: NAME, rule, at, event, replicas, expected, seen }))
        };
        let committed = cluster_view.committed.len() as u64;
        let can_tell = |(_, primary)| cluster_view.can_tell_of_last_commit(primary);
        let all_can_learn = cluster_view.latest_view().is_none_or(can_tell);
        let is_in_a_log = |op| cluster_view.correct_replicas().any(|(_, state)| state.op() >= op);
        if self.told > committed && (all_can_learn || !is_in_a_log(self.told)) {
            return violation(
                NOT_COMMITTED,
                cluster_view.liars,
                format!("the committed log reaches op {}, the highest position in a reply", self.told),
                format!("it ends at op {committed}"),
            );
        }
        let is_held = |op, entry| {
            cluster_view.correct_replicas().any(|(_, state)| state.entry(op).is_some_and(|held| held.entry == entry))
        };
        for (id, state) in cluster_view.correct_replicas().filter(|(id, _)| cluster_view.is_member(*id)) {
            for (op, first) in (1..).zip(&cluster_view.committed) {
                let held = state.entry(op);
                let is_lost = match held {
                    Some(held) if held.entry == first.entry => false,
                    Some(_) if op <= state.commit => true,
                    _ => all_can_learn || !is_held(op, first.entry),
                };
                if is_lost {
                    return violation(
                        "a committed entry is lost",
                        set([id, first.by]),
                        format!("{id} holds {} at op {op}, which {} committed", short(first.entry), first.by),
                        match held {
                            Some(held) => format!("it holds {} there", short(held.entry)),
                            None => format!("its log ends at op {}", state.op()),
                        },
                    );
                }
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::{Script, entry, found, put};
    use crate::protocol::observation::Observation as O;

    fn invoked(mut script: Script) -> Script {
        script.invoke(1, put(1));
        script
    }

    #[test]
    fn an_answer_after_the_commit_passes() {
        let mut script = invoked(Script::new());
        script.committed(&[1], 1..=1);
        script.ok(1, Script::executed(1, 1, put(1), found(1, 1, 1)));
        assert_eq!(script.answer(1, found(1, 1, 1)), None);
    }

    #[test]
    fn an_answer_before_the_commit_is_caught() {
        let mut script = invoked(Script::new());
        script.append(0, 1..=1);
        script.answer_caught(1, found(1, 1, 1), NAME, NOT_COMMITTED);
    }

    #[test]
    fn a_liar_may_answer_first_but_not_for_ever() {
        let mut script = invoked(Script::with_liar(0));
        assert_eq!(script.answer(1, found(1, 1, 1)), None);
        let violation = script.checkers.each.durability.finish(0, 0, &script.cluster_view).unwrap();
        assert_eq!((violation.invariant, violation.rule), (NAME, NOT_COMMITTED));
        script.committed(&[1, 2], 1..=1);
        assert_eq!(script.checkers.each.durability.finish(0, 0, &script.cluster_view), None);
    }

    #[test]
    fn what_only_a_lying_primary_committed_may_be_uncommitted_if_it_has_forgotten_it() {
        let mut script = invoked(Script::with_liar(0));
        script.committed(&[1, 2], 1..=1);
        script.append(2, 2..=2);
        assert_eq!(script.answer(1, found(2, 2, 1)), None);
        assert_eq!(script.checkers.each.durability.finish(0, 0, &script.cluster_view), None);
        script.append(0, 1..=1);
        let violation = script.checkers.each.durability.finish(0, 0, &script.cluster_view).unwrap();
        assert_eq!((violation.invariant, violation.rule), (NAME, NOT_COMMITTED));
    }

    #[test]
    fn a_log_may_end_before_what_a_lying_primary_cannot_tell_of() {
        let mut script = Script::with_liar(0);
        script.committed(&[1, 2], 1..=1);
        script.append(2, 2..=2);
        script.ok(2, O::Committed { op: 2, entry: entry(2) });
        assert_eq!(script.checkers.each.durability.finish(0, 0, &script.cluster_view), None);
        script.append(0, 1..=2);
        let violation = script.checkers.each.durability.finish(0, 0, &script.cluster_view).unwrap();
        assert_eq!((violation.invariant, violation.rule), (NAME, "a committed entry is lost"));
    }

    #[test]
    fn a_committed_entry_that_a_replica_lost_is_caught_at_the_end() {
        let mut script = Script::new();
        script.committed(&[0, 1], 1..=2);
        script.append(2, 1..=1);
        let other = O::Appended { op: 2, view: 1, entry: 9, parent: entry(1) };
        assert_eq!(
            script.checkers.each.durability.finish(0, 0, &script.cluster_view).unwrap().rule,
            "a committed entry is lost"
        );
        script.ok(2, other);
        let violation = script.checkers.each.durability.finish(0, 0, &script.cluster_view).unwrap();
        assert_eq!((violation.invariant, violation.rule), (NAME, "a committed entry is lost"));
    }
}
