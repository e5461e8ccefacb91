//! What the workloads share: reading a reply, and short words for lists.

use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::history::FromJson;
use crate::history::import::Entry;

/// A list in words has at most this many elements.
const SHOWN_MAX: usize = 8;

/// The field with one of these names. A reply that is no object is the value itself.
pub(super) fn field<T: DeserializeOwned>(reply: &Value, names: &[&str]) -> Result<T, String> {
    let Some(object) = reply.as_object() else { return T::deserialize_from(reply) };
    let value = names.iter().find_map(|name| object.get(*name)).ok_or_else(|| format!("it has no `{}`", names[0]))?;
    T::deserialize_from(value).map_err(|why| format!("`{}` is wrong: {why}", names[0]))
}

/// Checks the reply of a Maelstrom node against its schema: the type answers `request`, and the result is in `field`.
/// Only such replies have `in_reply_to`.
pub(super) fn conforms(reply: &Value, request: &str, field: Option<&str>) -> Result<(), String> {
    if reply.get("in_reply_to").is_none() {
        return Ok(());
    }
    if reply["type"].as_str().and_then(|kind| kind.strip_suffix("_ok")) != Some(request) {
        return Err(format!("its type has to be `{request}_ok` or `error`"));
    }
    match field.map(|name| (name, reply.get(name))) {
        Some((name, None)) => Err(format!("it has no `{name}`")),
        // Maelstrom takes `null` for an empty list, but not for an empty map.
        Some((name @ ("msgs" | "offsets"), Some(Value::Null))) => Err(format!("`{name}` has to be an object")),
        _ => Ok(()),
    }
}

/// The elements of a list, or its ends if it is long.
pub(super) fn list(elements: &[u64]) -> String {
    let join = |part: &[u64]| part.iter().map(u64::to_string).collect::<Vec<_>>().join(" ");
    match elements.len() {
        0..=SHOWN_MAX => join(elements),
        length => format!("{} \u{2026} {}", join(&elements[..2]), join(&elements[length - SHOWN_MAX + 3..])),
    }
}

/// The error for an entry of a file whose `:f` the workload does not have.
pub(super) fn no_such(entry: &Entry, workload: &str, functions: &str) -> String {
    format!("the workload `{workload}` has no operation `{}`, only {functions}", entry.function)
}

/// The reply that Maelstrom's error 22 stands for: the state of the data does not allow the operation.
pub(super) fn refusal(code: u64) -> Option<Value> {
    (code == 22).then(|| json!({ "type": "refused" }))
}

/// Whether the reply is a [`refusal`].
pub(super) fn is_refusal(reply: &Value) -> bool {
    reply["type"] == "refused" && reply.get("in_reply_to").is_none()
}
