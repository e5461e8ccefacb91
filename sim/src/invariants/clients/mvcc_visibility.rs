//! MVCC visibility: a read returns the newest version within its bound, and no later one.
//!
//! The bound of a read at position p is p - 1, or the position that the read asks for if that is lower.
//!
//! 1. A read returns no version above the bound.
//! 2. It returns the newest version of the key up to the bound, with the value that was written.
//!
//! Source: the user's invariant of that name (Kimberlite reads as of a position in the log). The versions are those of
//! the executed writes. Not checked: streams, which have no versions (see `linearizability`).

use educe::Educe;

use crate::base::ids::ReplicaSet;
use crate::config::model::Shelf;
use crate::config::spec::Config;
use crate::config::workload::{Answer, Operation, OperationKind};
use crate::invariants::support::{Context, Invariant, Violation, kinds};
use crate::protocol::observation::Observation;

/// The invariant's name.
pub const NAME: &str = "mvcc_visibility";
const INTERESTS: u128 = kinds::EXECUTED;

#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub(in crate::invariants) struct MvccVisibility {
    /// The versions of all keys, up to the last op that a correct replica has executed.
    versions: Shelf,
}

impl Invariant for MvccVisibility {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "MVCC visibility: a read returns the newest version within its bound, and no later one.";
    const INTERESTS: u128 = INTERESTS;

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        self.versions.reset();
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Observation::Executed { op, operation: Some(operation), answer, .. } = context.seen.what else {
            return None;
        };
        let next = context.history.next();
        let (key, bound) = match operation.kind {
            OperationKind::Put { key, value } => {
                if op == next {
                    self.versions.push(operation.tenant, key, op, value);
                }
                return None;
            }
            OperationKind::Get { key } => (key, op.saturating_sub(1)),
            OperationKind::GetAsOf { key, position } => (key, position.min(op.saturating_sub(1))),
            OperationKind::Append { .. } | OperationKind::Read { .. } | OperationKind::Own { .. } => return None,
        };
        // Versions are only known up to the next op. An execution beyond it is a violation of another invariant.
        if op > next {
            return None;
        }
        let newest = self.versions.newest(operation.tenant, key, bound).unwrap_or((0, 0));
        if newest == (answer.version, answer.value) {
            return None;
        }
        wrong(context, op, &operation, key, bound, newest, &answer)
    }
}

#[cold]
fn wrong(
    context: &Context<'_>,
    op: u64,
    operation: &Operation,
    key: u16,
    bound: u64,
    (version, value): (u64, u64),
    answer: &Answer,
) -> Option<Box<Violation>> {
    let place = format!("key {key} of tenant {}", operation.tenant);
    let seen = format!("it returned version {} with value {:#x}", answer.version, answer.value);
    if answer.version > bound {
        return context.violation(
            NAME,
            "sees the future",
            format!("{} reads {place} at op {op} and returns no version above {bound}", context.id),
            seen,
        );
    }
    context.violation(
        NAME,
        "misses a version",
        format!("{} reads {place} at op {op} and returns version {version} with value {value:#x}", context.id),
        seen,
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::{Script, found, get, put};

    fn as_of(position: u64) -> Operation {
        Operation { tenant: 1, kind: OperationKind::GetAsOf { key: 1, position } }
    }

    /// Key 1 was written at ops 1 and 3, with a read in between. Replica 0 has executed all of them, replica 1 none.
    fn script(last: Operation) -> Script {
        let mut script = Script::new();
        script.committed(&[0, 1], 1..=4);
        for (number, operation) in (1..).zip([put(1), get(), put(3), last]) {
            script.invoke(number, operation);
        }
        script.ok(0, Script::executed(1, 1, put(1), found(1, 1, 1)));
        script.ok(0, Script::executed(2, 2, get(), found(2, 1, 1)));
        script.ok(0, Script::executed(3, 3, put(3), found(3, 3, 3)));
        script
    }

    #[test]
    fn reads_within_their_bounds_pass() {
        script(get()).ok(0, Script::executed(4, 4, get(), found(4, 3, 3)));
        script(as_of(2)).ok(0, Script::executed(4, 4, as_of(2), found(4, 1, 1)));
        script(as_of(9)).ok(0, Script::executed(4, 4, as_of(9), found(4, 3, 3)));
        let nothing = Answer { position: 4, version: 0, value: 0 };
        script(as_of(0)).ok(0, Script::executed(4, 4, as_of(0), nothing));
    }

    #[test]
    fn a_version_of_the_future_is_caught() {
        let rule = "sees the future";
        script(as_of(2)).caught(0, Script::executed(4, 4, as_of(2), found(4, 3, 3)), NAME, rule);
        let mut late = script(get());
        late.ok(1, Script::executed(1, 1, put(1), found(1, 1, 1)));
        late.caught(1, Script::executed(2, 2, get(), found(2, 3, 3)), NAME, rule);
    }

    #[test]
    fn a_missed_version_is_caught() {
        let rule = "misses a version";
        script(get()).caught(0, Script::executed(4, 4, get(), found(4, 1, 1)), NAME, rule);
        script(get()).caught(0, Script::executed(4, 4, get(), found(4, 3, 1)), NAME, rule);
    }
}
