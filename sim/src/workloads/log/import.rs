//! Reads Jepsen's histories of logs, whose polls do not say at which offsets they begin.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::{Calls, Log, Messages, Offsets, Operation, Output, unseen};
use crate::history::FromJson;
use crate::history::import::{Entry, Importable, Names};
use crate::workloads::replies::no_such;

/// Where a process goes on reading.
#[derive(Clone, Debug, Default)]
pub(super) struct Reader {
    positions: Offsets,
    /// The logs that it has advanced in since its last final poll.
    advanced: BTreeSet<String>,
    /// A subscriber may be rebalanced between any two polls, and then goes on elsewhere.
    is_subscribed: bool,
}

impl Reader {
    /// Advances behind these messages. Returns where the poll began, but only in the logs that it says something new
    /// about, since a reader may have thousands.
    fn poll(&mut self, msgs: &Messages, is_final: bool) -> Offsets {
        let ended = if is_final { std::mem::take(&mut self.advanced) } else { BTreeSet::new() };
        let began =
            msgs.keys().chain(&ended).filter_map(|key| Some((key.clone(), *self.positions.get(key)?))).collect();
        for (key, pairs) in msgs.iter().filter(|_| !self.is_subscribed) {
            if let Some((last, _)) = pairs.last() {
                self.positions.insert(key.clone(), last.saturating_add(1));
                self.advanced.insert(key.clone());
            }
        }
        began
    }
}

/// The one step of a call in Jepsen's histories of logs, without its name.
fn step(entry: &Entry) -> Result<&[Value], String> {
    match entry.value.as_array().map(Vec::as_slice) {
        Some([Value::Array(step)]) if !step.is_empty() => Ok(&step[1..]),
        _ => {
            Err("the value has to be one `[[:send key message]]` or `[[:poll]]`; transactions on logs are not checked"
                .into())
        }
    }
}

fn key_of(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_string)
}

impl Importable for Log {
    fn operation(&mut self, entry: &Entry, names: &mut Names) -> Result<Option<Operation>, String> {
        let reader = self.readers.entry(entry.process).or_default();
        if entry.moves_reader {
            reader.positions.clear();
        }
        match entry.function.as_str() {
            "send" | "poll" | "txn" => {
                return Ok(Some(
                    match (entry.value[0][0].as_str().map(|name| name.trim_start_matches(':')), step(entry)?) {
                        (Some("send"), [key, msg]) => Operation::Send { key: key_of(key), msg: names.number(msg) },
                        (Some("poll"), [] | [Value::Null]) => Operation::Poll { offsets: Offsets::new() },
                        (Some("poll"), [offsets]) => Operation::Poll { offsets: Offsets::deserialize_from(offsets)? },
                        _ => return Err("the step has to be `[:send key message]` or `[:poll]`".into()),
                    },
                ));
            }
            "assign" => {
                let kept: BTreeSet<String> = entry.value.as_array().into_iter().flatten().map(key_of).collect();
                reader.positions.retain(|key, _| kept.contains(key));
                reader.is_subscribed = false;
            }
            "subscribe" => *reader = Reader { is_subscribed: true, ..Reader::default() },
            "crash" => reader.positions.clear(),
            "commit" | "debug-topic-partitions" => {}
            _ => return Err(no_such(entry, "log", "send, poll, assign and subscribe")),
        }
        Ok(None)
    }

    fn completion(&mut self, operation: &mut Operation, entry: &Entry, names: &mut Names) -> Result<Output, String> {
        match (operation, step(entry)?) {
            (Operation::Poll { offsets }, rest) => {
                let all = rest.first().unwrap_or(&Value::Null);
                let all = Option::<BTreeMap<String, Vec<(u64, Value)>>>::deserialize_from(all)?;
                let mut numbered =
                    |all: Vec<(u64, Value)>| all.iter().map(|(offset, msg)| (*offset, names.number(msg))).collect();
                let msgs = all.into_iter().flatten().map(|(key, all)| (key, numbered(all))).collect();
                let reader = self.readers.entry(entry.process).or_default();
                if entry.moves_reader || !offsets.is_empty() {
                    reader.positions.clone_from(offsets);
                }
                offsets.extend(reader.poll(&msgs, entry.is_final));
                Ok(Output::PollOk { msgs })
            }
            (operation, rest) => {
                if let (Operation::Send { key, msg }, [log, pair]) = (operation, rest)
                    && (key_of(log) != *key || pair.get(1).is_some_and(|sent| names.number(sent) != *msg))
                {
                    names.doubt(entry, "ends with another log or message than it began with");
                }
                let offset = rest.get(1).and_then(|pair| pair[0].as_u64());
                Ok(Output::SendOk { offset: offset.ok_or("a send has to end with `[[:send key [offset message]]]`")? })
            }
        }
    }

    fn unchecked(history: &Calls) -> Option<String> {
        let unseen = unseen(history);
        let ((key, offset), _) = unseen.first_key_value()?;
        Some(format!(
            "acknowledged messages are unseen ({}): no poll returned offset {offset} of log {key}",
            unseen.len()
        ))
    }
}
