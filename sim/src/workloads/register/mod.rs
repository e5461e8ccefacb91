//! Registers: reads, writes and compare-and-sets of a few keys, linearizable or sequentially consistent.
//!
//! Sequential consistency is checked for each session, and the final reads have to see everything before the calm period.

mod real_time;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::replies::{conforms, field, no_such};
use crate::base::ids::ClientId;
use crate::history::import::{Entry, Importable, Names};
use crate::history::proof::{Halt, Proof, Proven};
use crate::history::sequential::{self, Access, Finds, Order};
use crate::history::{
    Call, Footprint, History, Model, StateMachine, Turn, Verdict, Witness, Workload, essential, evidence,
};

const KEYS: u64 = 3;
/// The key of a file's operations if they have none.
const NO_KEY: u64 = u64::MAX;

/// What a client asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[non_exhaustive]
#[allow(missing_docs, reason = "the variants explain their fields")]
pub enum Operation {
    /// Returns the value of `key`.
    Read { key: u64 },
    /// Sets `key` to `value`.
    Write { key: u64, value: u64 },
    /// Sets `key` to `to` if it holds `from`.
    Cas { key: u64, from: u64, to: u64 },
}

/// What a client gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[non_exhaustive]
#[allow(missing_docs, reason = "the variants explain their fields")]
pub enum Output {
    /// The `value` of the key, if it has one.
    ReadOk { value: Option<u64> },
    /// The value is written.
    WriteOk,
    /// The key held the expected value, and holds the new one.
    CasOk,
    /// The key held another value or none, and is unchanged.
    CasMismatch,
}

impl Operation {
    /// Its key.
    pub fn key(&self) -> u64 {
        let (Operation::Read { key } | Operation::Write { key, .. } | Operation::Cas { key, .. }) = *self;
        key
    }

    /// The value that it writes if it takes effect.
    fn writes(&self) -> Option<u64> {
        match *self {
            Operation::Read { .. } => None,
            Operation::Write { value, .. } | Operation::Cas { to: value, .. } => Some(value),
        }
    }

    /// What it finds in its register if it has this output, or if it takes effect without one.
    fn finds(&self, output: Option<&Output>) -> Finds {
        match (*self, output) {
            (_, Some(Output::ReadOk { value })) => Finds::Value(*value),
            (Operation::Cas { from, .. }, Some(Output::CasMismatch)) => Finds::OtherThan(from),
            (Operation::Cas { from, .. }, _) => Finds::Value(Some(from)),
            _ => Finds::Anything,
        }
    }
}

/// One register.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Cell(Option<u64>);

impl Model for Cell {
    type Operation = Operation;
    type Output = Output;

    fn step(&self, operation: &Operation) -> impl IntoIterator<Item = (Output, Self)> {
        [match *operation {
            Operation::Read { .. } => (Output::ReadOk { value: self.0 }, *self),
            Operation::Write { value, .. } => (Output::WriteOk, Cell(Some(value))),
            Operation::Cas { from, to, .. } if self.0 == Some(from) => (Output::CasOk, Cell(Some(to))),
            Operation::Cas { .. } => (Output::CasMismatch, *self),
        }]
    }

    fn only_reads(operation: &Operation, output: Option<&Output>) -> bool {
        operation.writes().is_none() || output == Some(&Output::CasMismatch)
    }
}

/// The registers on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct State(BTreeMap<u64, Cell>);

impl Model for State {
    type Operation = Operation;
    type Output = Output;

    fn step(&self, operation: &Operation) -> impl IntoIterator<Item = (Output, Self)> {
        let mut next = self.clone();
        [(next.0.entry(operation.key()).or_default().apply(operation), next)]
    }
}

/// The workload.
#[derive(Clone, Debug)]
pub struct Register {
    is_sequential: bool,
    /// The value of each key before its first write.
    initial: Option<u64>,
    /// Whether clients read, write, and compare-and-set.
    uses: [bool; 3],
    /// For each key so far, the last two values that outputs have shown, the later one first.
    latest: BTreeMap<u64, [u64; 2]>,
}

impl Register {
    /// Each operation takes effect at one moment between its request and its reply.
    pub fn linearizable() -> Self {
        let latest = (0..KEYS).map(|key| (key, [0; 2])).collect();
        Register { is_sequential: false, initial: None, uses: [true; 3], latest }
    }

    /// All operations take effect in one order that keeps the order of each session. Reads may be stale.
    pub fn sequential() -> Self {
        Register { is_sequential: true, ..Register::linearizable() }
    }

    /// Clients only read and write.
    #[must_use]
    pub fn without_cas(self) -> Self {
        self.using([true, true, false])
    }

    /// Sets whether clients read, write, and compare-and-set.
    #[doc(hidden)]
    #[must_use]
    pub fn using(self, uses: [bool; 3]) -> Self {
        Register { uses, ..self }
    }
}

type Calls = History<Operation, Output>;

impl Workload for Register {
    type Operation = Operation;
    type Output = Output;

    fn invariant(&self) -> &'static str {
        if self.is_sequential { "sequential_consistency" } else { "linearizability" }
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> Operation {
        let key = turn.first_key + turn.below(1 + turn.per_run("keys", KEYS));
        let latest = *self.latest.entry(key).or_default();
        let [reads, writes, swaps] = self.uses;
        if reads && (turn.below(10) < 3 + turn.per_run("reads", 6) || !writes && !swaps) {
            Operation::Read { key }
        } else if swaps && (!writes || turn.below(2) == 0) {
            // Mostly the latest value, so that clients race for it; otherwise the one before, which a stale node accepts.
            let from = latest[usize::from(turn.below(5) == 0)].max(1);
            Operation::Cas { key, from, to: turn.unique() }
        } else {
            Operation::Write { key, value: turn.unique() }
        }
    }

    fn succeeded(&mut self, _: ClientId, operation: &Operation, output: &Output) {
        let shown = match output {
            Output::ReadOk { value } => *value,
            Output::CasMismatch => None,
            _ => operation.writes(),
        };
        let latest = self.latest.entry(operation.key()).or_default();
        if let Some(value) = shown.filter(|value| *value != latest[0]) {
            *latest = [value, latest[0]];
        }
    }

    fn final_reads(&self) -> Vec<Operation> {
        self.latest.keys().filter(|_| self.uses[0]).map(|&key| Operation::Read { key }).collect()
    }

    fn prove_service(&self, proof: &mut Proof<'_, Operation, Output>) -> Proven {
        let [true, true, swaps] = self.uses else { return proof.each_kind(self) };
        let key = proof.pick(KEYS);
        let (write, read) = (|value| Operation::Write { key, value }, Operation::Read { key });
        let found = |output: &Output| if let Output::ReadOk { value } = output { *value } else { None };
        let mut from = proof.write_and_read("a write is never seen", (write, &read), found)?;
        if !swaps {
            return Ok(());
        }
        let old = proof.fresh();
        proof.until(|proof| {
            let end = proof.offer(|to| Operation::Cas { key, from, to })?;
            from = found(proof.ask(|_| read)?).unwrap_or(from);
            end.ok_or(Halt::Again)?;
            proof.require(from > old, "a compare-and-set is never seen")
        })
    }

    fn check(&self, history: &Calls) -> Verdict {
        if !self.is_sequential {
            real_time::check(self, history)
        } else if real_time::has_order(self, history) {
            // Such an order also keeps the order of each session, and is much easier to find.
            Verdict::Valid
        } else {
            self.check_sequential(history)
        }
    }

    fn examined(&self, history: &Calls) -> (u64, &'static str) {
        let found = history.succeeded().filter_map(|(index, call, output)| match call.operation.finds(Some(output)) {
            Finds::Anything => None,
            Finds::Value(value) => Some((index, call.operation.key(), value != self.initial)),
            Finds::OtherThan(_) => Some((index, call.operation.key(), false)),
        });
        evidence::reads(history, |operation| operation.writes().map(|_| operation.key()), found)
    }

    fn describe(&self, operation: &Operation, output: Option<&Output>) -> String {
        let key = if operation.key() == NO_KEY { "x".into() } else { format!("k{}", operation.key()) };
        match (*operation, output) {
            (_, Some(Output::ReadOk { value: Some(value) })) => format!("read {key} \u{2192} {value}"),
            (_, Some(Output::ReadOk { value: None })) => format!("read {key} \u{2192} nothing"),
            (Operation::Read { .. }, _) => format!("read {key}"),
            (Operation::Write { value, .. }, _) => format!("write {key} = {value}"),
            (Operation::Cas { from, to, .. }, Some(Output::CasMismatch)) => {
                format!("cas {key} {from} to {to} \u{2192} mismatch")
            }
            (Operation::Cas { from, to, .. }, _) => format!("cas {key} {from} to {to}"),
        }
    }

    fn footprint(&self, operation: &Operation, output: Option<&Output>) -> Footprint {
        match (*operation, output) {
            (Operation::Read { key }, Some(Output::ReadOk { value })) => {
                Footprint::of("read", key).reading(value.or(Some(0)))
            }
            (Operation::Read { key }, _) => Footprint::of("read", key),
            (Operation::Write { key, value }, _) => Footprint::of("write", key).writing(value),
            (Operation::Cas { key, .. }, Some(Output::CasMismatch)) => Footprint::of("mismatch", key),
            (Operation::Cas { key, from, to }, _) => {
                Footprint::of("cas", key).writing(to).reading(output.map(|_| from))
            }
        }
    }

    fn state_machine(&self) -> Option<StateMachine> {
        Some(StateMachine::of(State::default()))
    }

    fn output(&self, operation: &Operation, reply: &Value) -> Result<Output, String> {
        match operation {
            Operation::Read { .. } => conforms(reply, "read", Some("value"))?,
            Operation::Write { .. } => conforms(reply, "write", None)?,
            Operation::Cas { .. } => conforms(reply, "cas", None)?,
        }
        Ok(match operation {
            Operation::Read { .. } => Output::ReadOk { value: field(reply, &["value"])? },
            Operation::Write { .. } => Output::WriteOk,
            Operation::Cas { .. } if reply["type"] == "cas_mismatch" || *reply == false => Output::CasMismatch,
            Operation::Cas { .. } => Output::CasOk,
        })
    }

    fn reply_of_error(&self, operation: &Operation, code: u64) -> Option<Value> {
        match (operation, code) {
            (Operation::Read { .. }, 20) => Some(Value::Null),
            (Operation::Cas { .. }, 20 | 22) => Some(false.into()),
            _ => None,
        }
    }

    fn in_jepsen(&self, operation: &Operation, output: Option<&Output>) -> (&'static str, Value) {
        match (*operation, output) {
            (Operation::Read { key }, Some(Output::ReadOk { value })) => ("read", json!([key, value])),
            (Operation::Read { key }, _) => ("read", json!([key, null])),
            (Operation::Write { key, value }, _) => ("write", json!([key, value])),
            (Operation::Cas { key, from, to }, _) => ("cas", json!([key, [from, to]])),
        }
    }

    fn fails_in_jepsen(&self, output: &Output) -> bool {
        *output == Output::CasMismatch
    }
}

impl Register {
    fn words(&self, history: &Calls, index: usize) -> String {
        self.describe(&history[index].operation, history[index].output())
    }

    fn check_sequential(&self, history: &Calls) -> Verdict {
        let last_final = history.iter().rposition(|call| call.is_final);
        let access = |(index, call): (usize, &Call<Operation, Output>)| {
            let (operation, output) = (&call.operation, call.output());
            let writes = operation.writes().filter(|_| !Cell::only_reads(operation, output));
            let (process, key, finds, is_final) =
                (call.process, operation.key(), operation.finds(output), call.is_final);
            let is_late = last_final.is_some_and(|last| last < index);
            let access =
                Access { index, process, key, finds, writes, is_optional: output.is_none(), is_final, is_late };
            (!call.has_failed() && (output.is_some() || writes.is_some())).then_some(access)
        };
        let accesses: Vec<_> = history.iter().enumerate().filter_map(access).collect();
        let refuted = match sequential::order(&accesses, self.initial, history.patience) {
            Ok(Order::Exists) => return Verdict::Valid,
            Ok(Order::Refuted(refuted)) => refuted,
            Err(gave_up) => return gave_up.verdict("a sequential order"),
        };
        let left_out = refuted.len().saturating_sub(2 * essential::CALLS_MAX);
        let calls: Vec<_> = refuted[left_out..].iter().map(|it| it.index).collect();
        let last = calls.last().copied().unwrap_or_default();
        let seen =
            format!("client {} got `{}`, which fits no such order", history[last].client, self.words(history, last));
        let expected = "one order of all operations, which keeps the order of each session, explains all outputs";
        let mut witness =
            Witness::new("no order of the sessions explains the answers", expected, seen).calls(calls.clone());
        witness.reasons.extend(calls.iter().filter_map(|reader| origin(history, self.initial, *reader)));
        for (place, from) in calls.iter().copied().enumerate() {
            if let Some(to) = calls[place + 1..].iter().find(|to| history[**to].process == history[from].process) {
                witness = witness
                    .arrow(from, *to, "same session")
                    .because(format!("#{from} comes before #{to} in one session."));
            }
        }
        if left_out > 0 {
            witness = witness.because(format!("{left_out} earlier operations may take part, and are not listed."));
        }
        if history[last].is_final {
            witness = witness
                .because(format!("#{last} is a final read, so it comes after the operations before quiescence."));
        }
        witness.into()
    }
}

/// The call that most likely wrote the value which `reader` found.
fn source(history: &Calls, reader: usize) -> Option<usize> {
    let call = &history[reader];
    let Finds::Value(value @ Some(_)) = call.operation.finds(Some(call.output()?)) else { return None };
    let writes = |(_, other): &(usize, &Call<Operation, Output>)| {
        (other.operation.key(), other.operation.writes()) == (call.operation.key(), value)
    };
    let rank = |(_, other): &(usize, &Call<Operation, Output>)| {
        (!other.is_invisible_to(call) && other.output() != Some(&Output::CasMismatch), !call.precedes(other))
    };
    history.iter().enumerate().filter(writes).max_by_key(rank).map(|(index, _)| index)
}

/// Says where the value that `reader` found comes from.
fn origin(history: &Calls, initial: Option<u64>, reader: usize) -> Option<String> {
    let Finds::Value(Some(value)) = history[reader].operation.finds(Some(history[reader].output()?)) else {
        return None;
    };
    Some(match source(history, reader) {
        _ if initial == Some(value) => format!("#{reader} finds {value}, which is the initial value."),
        None => format!("#{reader} finds {value}, which nobody wrote."),
        Some(writer) if history[writer].has_failed() || history[writer].output() == Some(&Output::CasMismatch) => {
            format!("#{reader} finds {value}, but the write of it in #{writer} had no effect.")
        }
        Some(writer) => format!("#{reader} finds {value}, which #{writer} wrote."),
    })
}

impl Importable for Register {
    fn operation(&mut self, entry: &Entry, names: &mut Names) -> Result<Option<Operation>, String> {
        let is_cas = matches!(entry.function.as_str(), "cas" | "compare-and-set");
        let (key, value) = match (&entry.key, entry.value.as_array().map(Vec::as_slice)) {
            (Some(key), _) => (names.number(key), &entry.value),
            (None, Some([key, value])) if !is_cas || value.is_array() => (names.number(key), value),
            _ => (NO_KEY, &entry.value),
        };
        let operation = match (entry.function.as_str(), value.as_array().map(Vec::as_slice)) {
            ("read" | "get" | "r", _) => Operation::Read { key },
            ("write" | "put" | "set" | "w", _) if !value.is_null() => {
                Operation::Write { key, value: names.number(value) }
            }
            ("write" | "put" | "set" | "w", _) => return Err("a write needs a value".into()),
            (_, Some([from, to])) if is_cas && !from.is_null() => {
                Operation::Cas { key, from: names.number(from), to: names.number(to) }
            }
            _ if is_cas => return Err("the value of a compare-and-set has to be `[old new]`".into()),
            _ => return Err(no_such(entry, "register", "read, write and cas")),
        };
        names.note_key(key != NO_KEY)?;
        Ok(Some(operation))
    }

    fn completion(&mut self, operation: &mut Operation, entry: &Entry, names: &mut Names) -> Result<Output, String> {
        let (key, value) = match entry.value.as_array().map(Vec::as_slice) {
            Some([key, value]) if operation.key() != NO_KEY && entry.key.is_none() => (Some(key), value),
            _ => (entry.key.as_ref(), &entry.value),
        };
        if Self::returns_a_value(operation) && key.is_some_and(|key| names.number(key) != operation.key()) {
            return Err("the read ends with another key than it began with".into());
        }
        Ok(match operation {
            Operation::Read { .. } => Output::ReadOk { value: (!value.is_null()).then(|| names.number(value)) },
            Operation::Write { .. } => Output::WriteOk,
            Operation::Cas { .. } => Output::CasOk,
        })
    }

    fn returns_a_value(operation: &Operation) -> bool {
        operation.writes().is_none()
    }

    fn refusal(operation: &Operation) -> Option<Output> {
        matches!(operation, Operation::Cas { .. }).then_some(Output::CasMismatch)
    }

    fn begin_with(&mut self, value: &Value, names: &mut Names) -> Result<(), String> {
        self.initial = (!value.is_null()).then(|| names.number(value));
        Ok(())
    }

    fn likely_initial(&self, history: &Calls, culprit: usize) -> Option<i128> {
        let call = &history[culprit];
        let Finds::Value(Some(value)) = call.operation.finds(call.output()) else { return None };
        let mut others = history.iter().filter(|other| other.operation.key() == call.operation.key());
        let is_first = !others
            .any(|other| other.precedes(call) && other.operation.finds(other.output()) != Finds::Value(Some(value)));
        (is_first && self.initial.is_none()).then_some(value.into())
    }
}
