//! Builds a history from the entries of a Jepsen history, and checks it. The engine parses the file.

use std::collections::BTreeMap;

use serde_json::Value;

use super::evidence::Conclusion;
use super::{End, History, Transcript, Verdict, Witness, Workload, closing_reads};
use crate::base::time::Time;

/// The number of steps without progress after which the check of a file gives up. It takes some seconds.
const PATIENCE: u64 = 3_000_000;
/// A transcript has at most this many calls besides its witness.
const DESCRIBED_MAX: usize = 2_000;
/// Numbers from here on stand for other values. They all have 19 digits.
const FIRST_NAME: u64 = 9_100_000_000_000_000_000;
const RECORDED: &str = "the run has recorded a violation";
pub(crate) const NO_INITIAL_VALUE: &str = "only registers, counters and banks have an initial value";

/// The `:type` of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Kind {
    /// A call begins.
    Invoke,
    /// It succeeds.
    Ok,
    /// It fails.
    Fail,
    /// Its outcome is unknown.
    Info,
}

/// An entry of a client in a Jepsen history.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Entry {
    /// The `:type`.
    pub kind: Kind,
    /// The `:process`.
    pub process: u32,
    /// The `:f`; empty if there is none.
    pub function: String,
    /// The `:value`.
    pub value: Value,
    /// The `:key`, if the entry has one beside its value.
    pub key: Option<Value>,
    /// Whether it has `:final? true`.
    pub is_final: bool,
    /// Whether it has no `:value` at all, not even `nil`.
    pub lacks_value: bool,
    /// Whether it lets a reader of logs begin anew, by `:seek-to-beginning?` or a `:rebalance-log`.
    pub moves_reader: bool,
    /// The map `:vopr` of an export, with what the run knew and Jepsen's fields cannot say.
    pub notes: Value,
    /// The `:time`, and the line in the file.
    pub place: (Time, u64),
}

impl Entry {
    /// An entry without a key or a place.
    pub fn new(kind: Kind, process: u32, function: String, value: Value) -> Self {
        Entry {
            kind,
            process,
            function,
            value,
            key: None,
            is_final: false,
            lacks_value: false,
            moves_reader: false,
            notes: Value::Null,
            place: (0, 0),
        }
    }
}

/// Numbers for the keys and values of a file that are not natural numbers, such as keywords.
#[derive(Debug, Default)]
pub struct Names {
    numbers: BTreeMap<String, u64>,
    texts: Vec<String>,
    /// Whether the operations have keys, once the first one has shown it.
    has_keys: Option<bool>,
    /// The first value that no checker has used, although it may show a violation. The file is then not valid.
    doubt: Option<String>,
}

impl Names {
    /// The number of a value.
    pub(crate) fn number(&mut self, value: &Value) -> u64 {
        if let Some(number) = value.as_u64().filter(|number| *number < FIRST_NAME) {
            return number;
        }
        *self.numbers.entry(value.to_string()).or_insert_with_key(|json| {
            // The string "1" keeps its quotes, since it differs from the number.
            let name = value.as_str().filter(|text| !text.is_empty() && text.parse::<i128>().is_err());
            self.texts.push(name.map_or_else(|| json.clone(), str::to_string));
            FIRST_NAME + self.texts.len() as u64 - 1
        })
    }

    /// The numbers of a list, or of `nil` as an empty one.
    pub(crate) fn numbers(&mut self, list: &Value) -> Result<Vec<u64>, String> {
        match list {
            Value::Null => Ok(Vec::new()),
            Value::Array(all) => Ok(all.iter().map(|value| self.number(value)).collect()),
            _ => Err("a read has to return a list or a set".into()),
        }
    }

    /// Refuses a file in which only some operations have a key. A value that is a pair would be taken for a key there.
    pub(crate) fn note_key(&mut self, has_key: bool) -> Result<(), String> {
        if *self.has_keys.get_or_insert(has_key) == has_key {
            return Ok(());
        }
        let which =
            if has_key { "has a key, but the earlier ones have none" } else { "has no key, but the earlier ones have" };
        Err(format!(
            "this operation {which}; a value that is a pair is read as `[key value]` unless the entry has a `key`"
        ))
    }

    /// Notes that the value of this entry cannot be checked.
    pub(crate) fn doubt(&mut self, entry: &Entry, why: &str) {
        self.doubt.get_or_insert_with(|| format!("the `{}` of line {} {why}", entry.function, entry.place.1));
    }

    /// Puts the values back in the place of their numbers. A key with a name loses the `k` that marks the number of a key.
    fn restore(&self, text: &mut String) {
        let mut restored = String::new();
        for part in text.split_inclusive(|symbol: char| !symbol.is_ascii_digit()) {
            let digits = part.trim_end_matches(|symbol: char| !symbol.is_ascii_digit());
            let place = digits.parse::<u64>().ok().and_then(|number| number.checked_sub(FIRST_NAME));
            let name = place.and_then(|place| self.texts.get(place as usize));
            if name.is_some() && restored.ends_with(" k") {
                restored.pop();
            }
            restored += name.map_or(digits, String::as_str);
            restored += &part[digits.len()..];
        }
        *text = restored;
    }
}

/// A workload whose calls can be read from Jepsen's histories.
pub(crate) trait Importable: Workload {
    /// Whether a value `[key value]` means that the file has an independent history for each key.
    const SPLITS: bool = false;

    /// The operation of an invocation; `None` if it does not concern the data.
    fn operation(&mut self, entry: &Entry, names: &mut Names) -> Result<Option<Self::Operation>, String>;
    /// The output of a successful completion. It may add to the operation what only the completion shows.
    fn completion(
        &mut self,
        operation: &mut Self::Operation,
        entry: &Entry,
        names: &mut Names,
    ) -> Result<Self::Output, String>;

    /// Whether this is a read that stands for the final reads if it is the last one, and the file marks none as final.
    fn may_be_final(_operation: &Self::Operation) -> bool {
        false
    }

    /// Whether a successful completion of this operation needs a value.
    fn returns_a_value(_operation: &Self::Operation) -> bool {
        true
    }

    /// Whether a successful completion of this operation only repeats the value of its invocation.
    fn repeats_its_value(operation: &Self::Operation) -> bool {
        !Self::returns_a_value(operation)
    }

    /// The output of a refusal that an export records as a failure, if the checker uses it.
    fn refusal(_operation: &Self::Operation) -> Option<Self::Output> {
        None
    }

    /// The file is the export of a run, whose data begins as the workload says.
    fn begin_as_a_run(&mut self) {}

    /// Sets the value that each key has before its first write.
    fn begin_with(&mut self, _value: &Value, _names: &mut Names) -> Result<(), String> {
        Err(NO_INITIAL_VALUE.into())
    }

    /// The value that the call `culprit` has found, if an initial value would explain it.
    fn likely_initial(&self, _history: &History<Self::Operation, Self::Output>, _culprit: usize) -> Option<i128> {
        None
    }

    /// What a file without a violation leaves unchecked, since it lacks the final reads of a run.
    fn unchecked(_history: &History<Self::Operation, Self::Output>) -> Option<String> {
        None
    }
}

/// Collects the entries of a file.
pub trait Import {
    /// Adds the next entry. The error says what is wrong with it.
    fn add(&mut self, entry: Entry) -> Result<(), String>;
    /// Checks the history. The transcript has the witness, too.
    fn check(self: Box<Self>) -> (Verdict, Transcript);

    /// Sets the value that each key has before its first write. Call it before the first entry.
    fn begin_with(&mut self, _value: &Value) -> Result<(), String> {
        Err(NO_INITIAL_VALUE.into())
    }

    /// Like `check`, and also returns what was [examined](Workload::examined) if the history is valid.
    fn conclude(self: Box<Self>) -> (Verdict, Transcript, Option<(u64, &'static str)>) {
        let (verdict, transcript) = self.check();
        (verdict, transcript, None)
    }
}

/// The call that a process waits for.
struct Open {
    function: String,
    /// The key of its history, and its index there; `None` if it does not concern the data.
    call: Option<(Option<u64>, usize)>,
    line: u64,
    value: Value,
}

/// What a value that is a pair means in a file.
enum Pairs {
    /// It is `[key value]`.
    AreKeyed,
    /// It is a value like any other, such as an element of a set.
    AreValues,
    /// All values so far were pairs, and no read has succeeded. These entries are added again if the pairs turn out to be values.
    Unsure(Vec<Entry>),
}

pub(crate) struct Importer<W: Importable> {
    workload: W,
    pairs: Pairs,
    names: Names,
    histories: BTreeMap<Option<u64>, History<W::Operation, W::Output>>,
    open: BTreeMap<u32, Open>,
    /// How many entries there were. Moments of all histories are on this one scale.
    entries: u64,
    /// Whether the file is the export of a run, which marks all of its final reads.
    is_run: bool,
    /// A violation that the run has found and that no entry can show, such as a bound of time that has passed.
    recorded: Option<Witness>,
}

impl<W: Importable> Importer<W> {
    pub(crate) fn new(workload: W) -> Self {
        Importer::with(workload, if W::SPLITS { Pairs::Unsure(Vec::new()) } else { Pairs::AreValues })
    }

    fn with(workload: W, pairs: Pairs) -> Self {
        let (names, histories, open) = Default::default();
        Importer { workload, pairs, names, histories, open, entries: 0, is_run: false, recorded: None }
    }

    /// Whether the file has keys in its values, if this entry shows it. It does if its reads return `[key value]`.
    fn shows_keys(&mut self, entry: &Entry) -> Option<bool> {
        let first = entry.value.as_array().filter(|pair| pair.len() == 2 && entry.key.is_none()).map(|pair| &pair[0]);
        if entry.kind == Kind::Invoke {
            return first.is_none().then_some(false);
        }
        let (key, index) = self.open.get(&entry.process)?.call?;
        let is_read = entry.kind == Kind::Ok && W::may_be_final(&self.histories[&key][index].operation);
        is_read.then(|| first.map(|first| self.names.number(first)) == key)
    }

    fn invoke(&mut self, mut entry: Entry) -> Result<(), String> {
        if let Some(Open { line, .. }) = self.open.get(&entry.process) {
            return Err(format!("process {} begins a call, but its call of line {line} has not ended", entry.process));
        }
        let mut whole = None;
        let mut key = entry.key.as_ref().filter(|_| W::SPLITS).map(|key| self.names.number(key));
        if !matches!(self.pairs, Pairs::AreValues)
            && key.is_none()
            && let Some([first, second]) = entry.value.as_array_mut().map(Vec::as_mut_slice)
        {
            whole = Some(Value::Array(vec![first.clone(), second.clone()]));
            (key, entry.value) = (Some(self.names.number(first)), second.take());
        }
        if W::SPLITS {
            self.names.note_key(key.is_some())?;
        }
        let call = self.workload.operation(&entry, &mut self.names)?.map(|operation| {
            let history = self.histories.entry(key).or_default();
            let index = history.invoke(entry.process, operation);
            let call = &mut history.calls[index];
            (call.invoked.order, call.is_final) = (self.entries, entry.is_final || entry.function == "final-read");
            (call.invoked.at, call.invoked.event) = entry.place;
            (key, index)
        });
        if let Some(seen) = entry.notes["violation"].as_str() {
            let expected = "each operation is served in time, with a reply that fits";
            self.recorded = Some(Witness::new(RECORDED, expected, seen).calls(call.map(|it| it.1)));
        }
        let value = whole.unwrap_or(entry.value);
        self.open.insert(entry.process, Open { function: entry.function, call, line: entry.place.1, value });
        Ok(())
    }

    fn complete(&mut self, mut entry: Entry) -> Result<(), String> {
        let process = entry.process;
        let open = self.open.remove(&process).ok_or(format!("process {process} ends a call that it has not begun"))?;
        if open.function != entry.function {
            let Open { function, line, .. } = open;
            return Err(format!("process {process} ends `{}`, but began `{function}` in line {line}", entry.function));
        }
        let Some((key, index)) = open.call else { return Ok(()) };
        let history = self.histories.entry(key).or_default();
        let is_read = entry.kind == Kind::Ok && W::may_be_final(&history[index].operation);
        if entry.kind == Kind::Ok && entry.lacks_value && W::returns_a_value(&history[index].operation) {
            return Err("the entry has no `value`; write `nil` or `null` if the operation returned nothing".into());
        }
        if W::SPLITS && entry.key.as_ref().is_some_and(|own| Some(self.names.number(own)) != key) {
            return Err(format!("the key differs from the key of line {}", open.line));
        }
        entry.is_final |= history[index].is_final;
        let operation = &history[index].operation;
        if entry.kind == Kind::Ok && !W::returns_a_value(operation) && entry.value != open.value {
            if entry.value == false || entry.value["type"] == "error" || entry.value["type"] == "refused" {
                self.names.doubt(&entry, "is `ok`, but its value looks like a refusal; record a refusal as `fail`");
            } else if W::repeats_its_value(operation) && contradicts(&open.value, &entry.value) {
                self.names.doubt(&entry, "ends with another value than it began with; repeat the value, or omit it");
            }
        }
        if is_read && entry.key.is_none() && !matches!(self.pairs, Pairs::AreValues) {
            entry.value = match entry.value.as_array_mut().map(Vec::as_mut_slice) {
                Some([first, second]) if Some(self.names.number(first)) == key => second.take(),
                _ => return Err(format!("the value has to be `[key value]`, with the key of line {}", open.line)),
            };
        }
        let end = match entry.kind {
            Kind::Ok => {
                End::Ok(self.workload.completion(&mut history.calls[index].operation, &entry, &mut self.names)?)
            }
            Kind::Fail if entry.notes["refused"] == true => {
                W::refusal(&history[index].operation).map_or(End::Fail, End::Ok)
            }
            Kind::Fail => End::Fail,
            _ => End::Unknown,
        };
        let call = &mut history.calls[index];
        (call.end, call.ended) = (end, Some(super::Moment::new(self.entries, entry.place.0, entry.place.1)));
        call.is_final = entry.is_final;
        Ok(())
    }
}

/// Whether a completion has other data in the form of its invocation. A value of another form is a mere receipt.
fn contradicts(asked: &Value, got: &Value) -> bool {
    match (asked, got) {
        (Value::Object(asked), Value::Object(got)) => {
            asked.iter().any(|(name, one)| got.get(name).is_some_and(|other| contradicts(one, other)))
        }
        (Value::Array(asked), Value::Array(got)) => asked.iter().zip(got).any(|(one, other)| contradicts(one, other)),
        _ => asked != got && (*got == false || std::mem::discriminant(asked) == std::mem::discriminant(got)),
    }
}

impl<W: Importable> Import for Importer<W> {
    fn add(&mut self, entry: Entry) -> Result<(), String> {
        let shown = matches!(self.pairs, Pairs::Unsure(_)).then(|| self.shows_keys(&entry)).flatten();
        match (&mut self.pairs, shown) {
            (Pairs::Unsure(earlier), None) => earlier.push(entry.clone()),
            (Pairs::Unsure(_), Some(true)) => self.pairs = Pairs::AreKeyed,
            (Pairs::Unsure(earlier), Some(false)) => {
                let earlier = std::mem::take(earlier);
                *self = Importer::with(self.workload.clone(), Pairs::AreValues);
                for entry in earlier {
                    let line = entry.place.1;
                    self.add(entry).map_err(|mistake| {
                        format!(
                            "the value is not `[key value]`, so the file has no keys; but in line {line}, {mistake}"
                        )
                    })?;
                }
            }
            _ => {}
        }
        if self.entries == 0 && entry.notes["run"] == true {
            self.is_run = true;
            self.workload.begin_as_a_run();
        }
        self.entries += 1;
        if entry.kind == Kind::Invoke { self.invoke(entry) } else { self.complete(entry) }
    }

    fn begin_with(&mut self, value: &Value) -> Result<(), String> {
        self.workload.begin_with(value, &mut self.names)
    }

    fn check(self: Box<Self>) -> (Verdict, Transcript) {
        let (verdict, transcript, _) = self.conclude();
        (verdict, transcript)
    }

    fn conclude(self: Box<Self>) -> (Verdict, Transcript, Option<(u64, &'static str)>) {
        let total = self.histories.values().map(|history| history.len()).sum();
        let has_succeeded = self.histories.values().any(|history| history.succeeded().next().is_some());
        let mut worst: Option<(u8, Verdict, _, _)> = None;
        let patience = PATIENCE / self.histories.len().max(1) as u64;
        let mut examined = (0, "");
        for (key, mut history) in self.histories {
            history.patience = patience;
            let verdict = if self.is_run {
                self.workload.check(&history)
            } else {
                closing_reads::check(&self.workload, &mut history, W::may_be_final)
            };
            let verdict = match verdict {
                Verdict::Valid if self.is_run && history.iter().any(|call| call.is_final) => Verdict::Valid,
                Verdict::Valid => W::unchecked(&history).map_or(Verdict::Valid, Verdict::Undecided),
                verdict => verdict,
            };
            let (count, noun) = self.workload.examined(&history);
            if count > 0 || examined.0 == 0 {
                examined = (examined.0 + count, noun);
            }
            let rank = u8::from(verdict != Verdict::Valid) + u8::from(matches!(verdict, Verdict::Invalid(_)));
            if worst.as_ref().is_none_or(|(worst, ..)| *worst < rank) {
                worst = Some((rank, verdict, key, history));
            }
        }
        let Some((_, mut verdict, key, history)) = worst else {
            return (
                Verdict::Undecided("the history has no operation of a client".into()),
                Transcript::default(),
                None,
            );
        };
        if !has_succeeded {
            verdict = Verdict::Undecided("no operation succeeded".into());
        }
        match (&verdict, self.recorded, &self.names.doubt) {
            (Verdict::Valid | Verdict::Undecided(_), Some(witness), _) if key.is_none() => verdict = witness.into(),
            (Verdict::Valid, _, Some(doubt)) => verdict = Verdict::Undecided(doubt.clone()),
            _ => {}
        }
        let conclusion = Conclusion::of(verdict, examined);
        let examined = conclusion.examined();
        let mut verdict = conclusion.verdict();
        let of_key = key.map_or_else(String::new, |key| format!(" (key {key})"));
        let mut witness = None;
        if let Verdict::Invalid(found) = &mut verdict {
            found.seen += &of_key;
            if let Some(value) = found
                .calls
                .last()
                .filter(|_| !self.is_run)
                .and_then(|last| self.workload.likely_initial(&history, *last))
            {
                found
                    .reasons
                    .push(format!("If the test begins with the value {value}, add `--initial-value {value}`."));
            }
            let labels = found.arrows.iter_mut().map(|arrow| &mut arrow.label);
            let texts = [&mut found.expected, &mut found.seen].into_iter().chain(&mut found.reasons).chain(labels);
            texts.for_each(|text| self.names.restore(text));
            witness = Some((**found).clone());
        } else if let Verdict::Undecided(why) = &mut verdict {
            *why += &of_key;
            self.names.restore(why);
        }
        let mut transcript = Transcript { total, ..Transcript::of(&self.workload, &history, witness, DESCRIBED_MAX) };
        for call in &mut transcript.calls {
            self.names.restore(&mut call.words);
            self.names.restore(&mut call.asked);
            // They would have numbers in the place of the file's values.
            (call.request, call.output) = (Value::Null, Value::Null);
        }
        (verdict, transcript, examined)
    }
}
