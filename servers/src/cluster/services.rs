//! Maelstrom's services, as its `doc/services.md` describes them: the key-value stores `lin-kv`, `seq-kv` and `lww-kv`, and the
//! timestamp oracle `lin-tso`. No fault hits them.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use sim::base::random::{below, prf};

pub(crate) const NAMES: [&str; 4] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

/// Maelstrom's error codes.
const NOT_SUPPORTED: u64 = 10;
const KEY_DOES_NOT_EXIST: u64 = 20;
const PRECONDITION_FAILED: u64 = 22;

/// A node of `seq-kv` sees one of this many latest states.
const STATES: u64 = 32;
/// The number of independent replicas of `lww-kv`.
const REPLICAS: usize = 5;

/// A key as JSON text.
type Key = String;

/// The state of all four services, and what else all machines have in common.
#[derive(Clone, Debug, Default)]
pub(crate) struct Services {
    pub(super) script: super::script::Script,
    pub(super) recorded: super::recorded::Recorded,
    /// The content of `$VOPR_SHARED_NOTES`.
    pub(super) notes: Vec<u8>,
    pub seed: u64,
    draws: u64,
    linearizable: BTreeMap<Key, Value>,
    /// For each key of `seq-kv`, its values with the numbers of the states that introduced them.
    versions: BTreeMap<Key, Vec<(u64, Value)>>,
    latest: u64,
    /// The state that each node saw last.
    seen: BTreeMap<u8, u64>,
    /// The replicas of `lww-kv`. Each value has the time of its write.
    replicas: [BTreeMap<Key, (u64, Value)>; REPLICAS],
    timestamps: u64,
}

/// Applies a request to the value of its key. Returns the reply, and the new value if there is one.
fn apply(request: &Value, held: Option<&Value>) -> (Value, Option<Value>) {
    let error = |code, text: String| (json!({"type": "error", "code": code, "text": text}), None);
    let swapped = || (json!({"type": "cas_ok"}), Some(request["to"].clone()));
    match (request["type"].as_str().unwrap_or_default(), held) {
        ("write", _) => (json!({"type": "write_ok"}), Some(request["value"].clone())),
        ("read", Some(value)) => (json!({"type": "read_ok", "value": value}), None),
        ("cas", Some(value)) if *value == request["from"] => swapped(),
        ("cas", Some(value)) => error(PRECONDITION_FAILED, format!("current value {value} is not {}", request["from"])),
        ("cas", None) if request["create_if_not_exists"] == true => swapped(),
        ("read" | "cas", None) => error(KEY_DOES_NOT_EXIST, "key does not exist".into()),
        (other, _) => error(NOT_SUPPORTED, format!("the service has no request `{other}`")),
    }
}

impl Services {
    /// The body of the reply to a node's request.
    pub(super) fn serve(&mut self, service: &str, node: u8, request: &Value) -> Value {
        let key = request["key"].to_string();
        let mut reply = match service {
            "lin-kv" => {
                let (reply, written) = apply(request, self.linearizable.get(&key));
                self.linearizable.extend(written.map(|value| (key, value)));
                reply
            }
            "seq-kv" => self.sequential(node, key, request),
            "lww-kv" => self.last_write_wins(key, request),
            _ if request["type"] == "ts" => {
                self.timestamps += 1;
                json!({"type": "ts_ok", "ts": self.timestamps - 1})
            }
            _ => json!({"type": "error", "code": NOT_SUPPORTED, "text": "the service has only the request `ts`"}),
        };
        reply["in_reply_to"] = request["msg_id"].clone();
        reply
    }

    pub(super) fn below(&mut self, bound: u64) -> u64 {
        self.draws += 1;
        below(prf(self.seed, self.draws, 0, 0), bound)
    }

    /// A request that changes nothing may take place in an earlier state, but not before the node's previous request.
    fn sequential(&mut self, node: u8, key: Key, request: &Value) -> Value {
        let oldest = self.seen.get(&node).copied().unwrap_or(0).max(self.latest.saturating_sub(STATES - 1));
        let state = oldest + self.below(self.latest - oldest + 1);
        let versions = self.versions.entry(key).or_default();
        let held = versions.iter().rev().find(|(since, _)| *since <= state).map(|(_, value)| value);
        let (reply, written) = apply(request, held);
        if written.is_none() || written.as_ref() == held {
            self.seen.insert(node, state);
            return reply;
        }
        let (reply, written) = apply(request, versions.last().map(|(_, value)| value));
        self.latest += 1;
        versions.extend(written.map(|value| (self.latest, value)));
        if versions.len() as u64 > STATES {
            versions.remove(0);
        }
        self.seen.insert(node, self.latest);
        reply
    }

    /// Before each request, one replica gossips its values to another.
    fn last_write_wins(&mut self, key: Key, request: &Value) -> Value {
        let [source, target, asked] = [(); 3].map(|()| self.below(REPLICAS as u64) as usize);
        for (key, version) in self.replicas[source].clone() {
            if self.replicas[target].get(&key).is_none_or(|(time, _)| *time < version.0) {
                self.replicas[target].insert(key, version);
            }
        }
        let (reply, written) = apply(request, self.replicas[asked].get(&key).map(|(_, value)| value));
        self.replicas[asked].extend(written.map(|value| (key, (self.draws, value))));
        reply
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What node 1 reads after each write of node 0.
    fn reads(service: &str) -> Vec<u64> {
        let mut services = Services::default();
        let step = |value: u64| {
            services.serve(service, 0, &json!({"type": "write", "key": "k", "value": value}));
            services.serve(service, 1, &json!({"type": "read", "key": "k"}))["value"].as_u64().unwrap_or(0)
        };
        (1..=50).map(step).collect()
    }

    #[test]
    fn each_store_is_exactly_as_consistent_as_its_name() {
        let [linearizable, sequential, eventual] = ["lin-kv", "seq-kv", "lww-kv"].map(reads);
        assert_eq!(linearizable, (1..=50).collect::<Vec<_>>());
        assert!(sequential.is_sorted() && sequential != linearizable && sequential[49] > 40, "{sequential:?}");
        assert!(!eventual.is_sorted() && eventual[49] > 30, "{eventual:?}");
    }

    #[test]
    fn a_compare_and_set_creates_a_key_only_if_asked_to() {
        let mut services = Services::default();
        let mut swap = |from: u64, creates: bool| {
            let request = json!({"type": "cas", "key": 1, "from": from, "to": 5, "create_if_not_exists": creates});
            services.serve("lin-kv", 0, &request)["code"].as_u64()
        };
        assert_eq!([swap(0, false), swap(0, true), swap(0, true), swap(5, false)], [Some(20), None, Some(22), None]);
    }

    #[test]
    fn timestamps_count_from_zero() {
        let mut services = Services::default();
        let replies = [7, 8].map(|id| services.serve("lin-tso", 0, &json!({"type": "ts", "msg_id": id})));
        assert_eq!(replies[1], json!({"type": "ts_ok", "ts": 1, "in_reply_to": 8}));
    }
}
