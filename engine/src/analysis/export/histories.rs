//! What clients asked and were told, for checkers of linearizability and of isolation.

use std::collections::BTreeMap;
use std::fmt::Write;

use serde_json::{Value, json};
use sim::{Answer, ClientId, Observation, Operation, OperationKind, Seen, Time};

/// A request with its answer.
struct Asked {
    client: ClientId,
    operation: Operation,
    at: Time,
    answered: Option<(Time, Answer)>,
}

/// The requests in the order in which they were sent first.
fn requests(recorded: &[Seen]) -> Vec<Asked> {
    let mut requests = Vec::new();
    let mut open = BTreeMap::new();
    for Seen { at, what, .. } in recorded {
        match *what {
            Observation::Invoked { client, session, number, operation } => {
                open.insert((client, session, number), requests.len());
                requests.push(Asked { client, operation, at: *at, answered: None });
            }
            Observation::Answered { client, session, number, answer } => {
                if let Some(index) = open.remove(&(client, session, number)) {
                    requests[index].answered = Some((*at, answer));
                }
            }
            _ => {}
        }
    }
    requests
}

/// A Jepsen history in EDN, with one operation a line: transactions of one read or write of a register. Appends, reads of a
/// stream and reads of the past are no operations on registers, and are left out. A process has one request at a time, and ends with
/// one that was never answered, as Jepsen has it.
pub(super) fn elle(recorded: &[Seen]) -> String {
    let requests = requests(recorded);
    // When the last request of each process was answered.
    let mut processes: Vec<(ClientId, Option<Time>)> = Vec::new();
    let mut lines = Vec::new();
    for Asked { client, operation, at, answered } in &requests {
        let register = |key: u16| u64::from(operation.tenant) << 16 | u64::from(key);
        let (asked, told) = match operation.kind {
            OperationKind::Put { key, value } => {
                let write = format!("[[:w {} {value}]]", register(key));
                (write.clone(), write)
            }
            OperationKind::Get { key } => {
                let read = |value: &str| format!("[[:r {} {value}]]", register(key));
                let value = answered.map(|(_, answer)| answer).filter(|answer| answer.version > 0);
                (read("nil"), read(&value.map_or("nil".to_string(), |answer| answer.value.to_string())))
            }
            OperationKind::GetAsOf { .. }
            | OperationKind::Append { .. }
            | OperationKind::Read { .. }
            | OperationKind::Own { .. } => continue,
        };
        let is_free = |(of, end): &(ClientId, Option<Time>)| of == client && end.is_some_and(|end| end <= *at);
        let process = processes.iter().position(is_free).unwrap_or(processes.len());
        processes.resize(processes.len().max(process + 1), (*client, None));
        processes[process].1 = answered.map(|(at, _)| at);
        let line = |kind: &str, value: &str, at: Time| {
            (at, format!(":type {kind}, :process {process}, :time {at}, :f :txn, :value {value}}}"))
        };
        lines.push(line(":invoke", &asked, *at));
        if let Some((at, _)) = answered {
            lines.push(line(":ok", &told, *at));
        }
    }
    lines.sort_by_key(|(at, _)| *at);
    (0..).zip(lines).fold(String::new(), |mut text, (index, (_, line))| {
        let _ = writeln!(text, "{{:index {index}, {line}");
        text
    })
}

/// A JSON list that Go's `encoding/json` reads as `[]porcupine.Operation`. A request that was never answered returns after
/// everything else, with the output `null`.
pub(super) fn porcupine(recorded: &[Seen]) -> String {
    let end = recorded.last().map_or(0, |seen| seen.at) + 1;
    let operations = requests(recorded).into_iter().map(|Asked { client, operation, at, answered, .. }| {
        let own;
        let (kind, place, number) = match operation.kind {
            OperationKind::Own { code, key, value } => {
                own = code.to_string();
                (own.as_str(), key, value)
            }
            OperationKind::Put { key, value } => ("put", key, value),
            OperationKind::Get { key } => ("get", key, 0),
            OperationKind::GetAsOf { key, position } => ("get-as-of", key, position),
            OperationKind::Append { stream, value } => ("append", stream, value),
            OperationKind::Read { stream, index } => ("read", stream, index),
        };
        let output = answered.map_or(Value::Null, |(_, Answer { position, version, value })| {
            json!({ "Position": position, "Version": version, "Value": value })
        });
        json!({
            "ClientId": client.0, "Call": at, "Return": answered.map_or(end, |(at, _)| at),
            "Input": { "Tenant": operation.tenant, "Kind": kind, "Key": place, "Number": number }, "Output": output,
        })
    });
    format!("{}\n", Value::Array(operations.collect()))
}
