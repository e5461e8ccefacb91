//! What clients ask of servers: reads, writes and compare-and-sets of a few keys, in the JSON of Maelstrom's workload `lin-kv`.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use sim::{ClientId, Code, OperationKind, Workload};

use super::cluster::Kind;

const READ: Code = Code(*b"read");
const WRITE: Code = Code(*b"save");
/// Its value has two digits: the expected value and the new one.
const CAS: Code = Code(*b"swap");
const KEYS: u64 = 3;

/// The model. A key without a value reads as 0; a write answers 0, and a compare-and-set 1 if it took effect.
#[derive(Clone, Debug, Default)]
pub(crate) struct Registers(BTreeMap<u16, u64>);

impl Workload for Registers {
    const INDEPENDENT_KEYS: bool = true;

    fn operation(_: ClientId, below: &mut dyn FnMut(u64) -> u64) -> OperationKind {
        let kinds = &super::chosen().settings.operations;
        // Only among few values does a compare-and-set ever succeed.
        let values = if kinds.contains(&Kind::Cas) { 5 } else { 999 };
        let (code, value) = match kinds[below(kinds.len() as u64) as usize] {
            Kind::Read => (READ, 0),
            Kind::Write => (WRITE, 1 + below(values)),
            Kind::Cas => (CAS, 10 * (1 + below(values)) + 1 + below(values)),
        };
        OperationKind::Own { code, key: below(KEYS) as u16, value }
    }

    fn execute(&mut self, operation: &OperationKind) -> u64 {
        let OperationKind::Own { code, key, value } = *operation else { return 0 };
        let held = self.0.get(&key).copied().unwrap_or(0);
        match code {
            READ => held,
            WRITE => self.0.insert(key, value).map_or(0, |_| 0),
            _ if held == value / 10 => self.0.insert(key, value % 10).map_or(1, |_| 1),
            _ => 0,
        }
    }
}

/// What became of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Answered(u64),
    /// It has no effect, and never will.
    Failed,
    /// It may have taken effect, or may yet.
    Unknown,
}

/// The outcome of a request that got no reply.
pub(crate) fn unanswered(operation: OperationKind) -> Outcome {
    if matches!(operation, OperationKind::Own { code: READ, .. }) { Outcome::Failed } else { Outcome::Unknown }
}

pub(crate) fn body(operation: OperationKind) -> Value {
    match operation {
        OperationKind::Own { code: READ, key, .. } => json!({"type": "read", "key": key}),
        OperationKind::Own { code: WRITE, key, value } => json!({"type": "write", "key": key, "value": value}),
        OperationKind::Own { key, value, .. } => {
            json!({"type": "cas", "key": key, "from": value / 10, "to": value % 10})
        }
        _ => Value::Null,
    }
}

/// What a reply means; `None` if it is none to this operation.
pub(crate) fn outcome(operation: OperationKind, reply: &Value) -> Option<Outcome> {
    let OperationKind::Own { code, .. } = operation else { return None };
    Some(match (code, reply["type"].as_str()?) {
        (READ, "read_ok") if reply.get("value")?.is_null() => Outcome::Answered(0),
        (READ, "read_ok") => Outcome::Answered(reply["value"].as_u64()?),
        (WRITE, "write_ok") => Outcome::Answered(0),
        (CAS, "cas_ok") => Outcome::Answered(1),
        (_, "error") => match (code, reply["code"].as_u64()?) {
            // The key does not exist, or has another value.
            (READ | CAS, 20) | (CAS, 22) => Outcome::Answered(0),
            (_, 1 | 10 | 11 | 12 | 14 | 20 | 21 | 22 | 30) => Outcome::Failed,
            _ => unanswered(operation),
        },
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_is_an_answer_a_failure_or_leaves_the_outcome_open() {
        for (code, reply, expected) in [
            (READ, json!({"type": "read_ok", "value": 7}), Some(Outcome::Answered(7))),
            (READ, json!({"type": "read_ok", "value": null}), Some(Outcome::Answered(0))),
            (READ, json!({"type": "read_ok", "value": "7"}), None),
            (READ, json!({"type": "read_ok"}), None),
            (READ, json!({"type": "error", "code": 0}), Some(Outcome::Failed)),
            (WRITE, json!({"type": "error", "code": 0}), Some(Outcome::Unknown)),
            (WRITE, json!({"type": "error", "code": 11}), Some(Outcome::Failed)),
            (WRITE, json!({"type": "cas_ok"}), None),
            (CAS, json!({"type": "error", "code": 22}), Some(Outcome::Answered(0))),
        ] {
            assert_eq!(outcome(OperationKind::Own { code, key: 0, value: 12 }, &reply), expected, "{reply}");
        }
    }

    #[test]
    fn a_compare_and_set_takes_effect_only_on_the_expected_value() {
        let mut model = Registers::default();
        let steps = [(CAS, 12), (WRITE, 1), (CAS, 23), (CAS, 12), (READ, 0)];
        assert_eq!(
            steps.map(|(code, value)| model.execute(&OperationKind::Own { code, key: 0, value })),
            [0, 0, 0, 1, 2]
        );
    }
}
