//! The history of a workload in Jepsen's EDN, with the faults as entries of the nemesis. `vopr check` reads it.

use std::fmt::Write;

use serde_json::{Value, json};
use sim::history::{Described, Transcript};
use sim::invariants::liveness;
use sim::world::calls::MISFIT;
use sim::{Time, Verdict};

use crate::analysis::timeline::model::Fault;

/// One entry a line. A call without an end has no completion, as in the history of a test that was stopped.
pub(super) fn history(transcript: &Transcript, faults: &[Fault], verdict: &Verdict) -> String {
    let mut entries: Vec<((Time, u64), String)> = Vec::new();
    for call in &transcript.calls {
        let (function, invoked, completed) = &call.jepsen;
        let words = Value::from(call.asked.as_str());
        let invoked = if is_numbers(call) { &words } else { invoked };
        let completed = if is_numbers(call) && call.outcome != "ok" { &words } else { completed };
        let kind = match call.outcome {
            "unknown" => "info",
            // Jepsen has no output for a refusal, such as that of a compare-and-set that found another value.
            _ if call.fails_in_jepsen || call.output["type"] == "cas_mismatch" => "fail",
            outcome => outcome,
        };
        let node = call.node.map_or_else(String::new, |node| format!(", :node \"n{node}\""));
        let is_final = if call.is_final { ", :final? true" } else { "" };
        for (moment, kind, value) in [(Some(call.invoked), "invoke", invoked), (call.ended, kind, completed)] {
            let Some(moment) = moment else { continue };
            let (process, at, value) = (call.process, moment.at, edn(value, *function == "call"));
            let entry = format!(":type :{kind}, :process {process}, :time {at}, :f :{function}, :value {value}");
            let notes = if kind == "invoke" {
                notes(transcript, call, verdict)
            } else {
                json!({ "refused": (call.outcome == "ok" && kind == "fail").then_some(true) })
            };
            entries.push(((at, moment.order), entry + &node + is_final + &field_of(notes)));
        }
    }
    for fault in faults.iter().filter(|fault| fault.skipped.is_none()) {
        let first = if fault.until.is_some() { "start-fault" } else { "fault" };
        for (at, function) in [(fault.at, first), (fault.until, "stop-fault")] {
            let Some(at) = at else { continue };
            let (number, words) = (fault.number, Value::from(fault.words.as_str()));
            let entry = format!(":type :info, :process :nemesis, :time {at}, :f :{function}-{number}, :value {words}");
            // A nemesis logs the beginning and the end of each of its operations.
            entries.extend([((at, 0), entry.clone()), ((at, 0), entry)]);
        }
    }
    entries.sort_by_key(|(place, _)| *place);
    (0..).zip(entries).fold(String::new(), |mut text, (index, (_, entry))| {
        let _ = writeln!(text, "{{:index {index}, {entry}}}");
        text
    })
}

/// What `vopr check` needs to know at the invocation of a call to come to the verdict of the run.
fn notes(transcript: &Transcript, call: &Described, verdict: &Verdict) -> Value {
    let culprit = transcript.witness.as_ref().and_then(|witness| witness.calls.last().copied());
    let violation = match verdict {
        // A history has neither the bounds of time nor the replies that do not fit.
        Verdict::Violated(it) if call.index + 1 == culprit.map_or(transcript.total, |index| index + 1) => {
            (it.invariant == liveness::NAME || it.rule == MISFIT).then(|| format!("{}: {}", it.rule, it.seen))
        }
        _ => None,
    };
    json!({ "run": (call.index == 0).then_some(true), "owner": call.request["owner"].as_u64(), "violation": violation })
}

/// The field `:vopr` with the notes that have a value. Other checkers ignore it.
fn field_of(mut notes: Value) -> String {
    notes.as_object_mut().into_iter().for_each(|all| all.retain(|_, value| !value.is_null()));
    if notes == json!({}) { String::new() } else { format!(", :vopr {}", edn(&notes, false)) }
}

/// Whether a call is of the older kind of workload, whose request is three numbers.
pub(super) fn is_numbers(call: &Described) -> bool {
    call.request["Own"]["code"].is_array()
}

/// JSON as EDN. Names of fields become keywords. So does the name that begins a step such as `["append", 1, 2]`, unless the value
/// is of a user's own workload, whose strings are data.
fn edn(value: &Value, is_own: bool) -> String {
    let keyword = |text: &str| {
        let is_name = text.starts_with(|first: char| first.is_ascii_alphabetic())
            && text.chars().all(|symbol| symbol.is_ascii_alphanumeric() || "-_".contains(symbol));
        if is_name { format!(":{text}") } else { Value::from(text).to_string() }
    };
    match value {
        Value::Null => "nil".to_string(),
        Value::Array(all) => {
            let element = |(place, value): (usize, &Value)| match value {
                Value::String(name) if place == 0 && !is_own => keyword(name),
                _ => edn(value, is_own),
            };
            format!("[{}]", all.iter().enumerate().map(element).collect::<Vec<_>>().join(" "))
        }
        Value::Object(fields) => {
            let field = |(name, value): (&String, &Value)| format!("{} {}", keyword(name), edn(value, is_own));
            format!("{{{}}}", fields.iter().map(field).collect::<Vec<_>>().join(", "))
        }
        // The escapes of JSON are those of Clojure.
        _ => value.to_string(),
    }
}
