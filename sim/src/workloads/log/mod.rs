//! Logs with offsets, as in Kafka: each offset has one message, none is lost or reordered, and readers never skip or go back.
//!
//! Offsets may have gaps. A poll returns consecutive messages from the offset that it asks for, and may be stale. After the calm
//! period, a poll that returns nothing says that the log has ended. A watch is such a reader.

mod import;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::replies::{conforms, field};
use crate::base::ids::ClientId;
use crate::base::random::hash;
use crate::history::proof::{Proof, Proven};
use crate::history::{Footprint, History, Model, StateMachine, Turn, Verdict, Witness, Workload, evidence};

const KEYS: u64 = 2;

/// An offset for each of some logs.
pub type Offsets = BTreeMap<String, u64>;
/// Offsets with their messages, for each of some logs.
pub type Messages = BTreeMap<String, Vec<(u64, u64)>>;

/// What a client asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[non_exhaustive]
#[allow(missing_docs, reason = "the variants explain their fields")]
pub enum Operation {
    /// Appends the message `msg` to the log `key`.
    Send { key: String, msg: u64 },
    /// Returns the messages from these `offsets` on.
    Poll { offsets: Offsets },
    /// Stores the `offsets` up to which messages are processed. Only [`Log::kafka`] asks for it.
    CommitOffsets { offsets: Offsets },
    /// Returns the stored offsets of these `keys`. Only [`Log::kafka`] asks for it.
    ListCommittedOffsets { keys: Vec<String> },
}

/// What a client gets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[non_exhaustive]
#[allow(missing_docs, reason = "the variants explain their fields")]
pub enum Output {
    /// The message has this `offset`.
    SendOk { offset: u64 },
    /// The messages; a log without any may be left out.
    PollOk { msgs: Messages },
    /// The offsets are stored.
    CommitOffsetsOk,
    /// The stored `offsets`.
    ListCommittedOffsetsOk { offsets: Offsets },
}

/// The logs on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct State {
    logs: BTreeMap<String, Vec<u64>>,
    committed: Offsets,
}

impl Model for State {
    type Operation = Operation;
    type Output = Output;

    fn step(&self, operation: &Operation) -> impl IntoIterator<Item = (Output, Self)> {
        let mut next = self.clone();
        let output = match operation {
            Operation::Send { key, msg } => {
                let log = next.logs.entry(key.clone()).or_default();
                log.push(*msg);
                Output::SendOk { offset: log.len() as u64 - 1 }
            }
            Operation::Poll { offsets } => {
                let tail =
                    |key, from: u64| (0..).zip(self.logs.get(key).into_iter().flatten().copied()).skip(from as usize);
                Output::PollOk {
                    msgs: offsets.iter().map(|(key, from)| (key.clone(), tail(key, *from).collect())).collect(),
                }
            }
            Operation::CommitOffsets { offsets } => {
                next.committed.extend(offsets.clone());
                Output::CommitOffsetsOk
            }
            Operation::ListCommittedOffsets { keys } => {
                let offsets = keys.iter().filter_map(|key| Some((key.clone(), *self.committed.get(key)?))).collect();
                Output::ListCommittedOffsetsOk { offsets }
            }
        };
        [(output, next)]
    }
}

/// The workload.
#[derive(Clone, Debug, Default)]
pub struct Log {
    is_kafka: bool,
    /// The offsets from which each client polls next.
    positions: BTreeMap<u32, Offsets>,
    /// The readers of a file, by process.
    readers: BTreeMap<u32, import::Reader>,
}

impl Log {
    /// Clients send and poll. Offsets follow real time, and the final polls have to return every known message.
    pub fn new() -> Self {
        Log::default()
    }

    /// Maelstrom's workload `kafka`. Clients also commit offsets. Offsets follow only the order of each session, and it is
    /// enough that some poll returns each acknowledged message.
    pub fn kafka() -> Self {
        Log { is_kafka: true, ..Log::default() }
    }

    fn advance(&mut self, client: u32, msgs: &Messages) {
        let next = msgs.iter().filter_map(|(key, pairs)| Some((key.clone(), pairs.last()?.0.saturating_add(1))));
        self.positions.entry(client).or_default().extend(next);
    }
}

type Calls = History<Operation, Output>;

impl Workload for Log {
    type Operation = Operation;
    type Output = Output;

    fn invariant(&self) -> &'static str {
        "log"
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> Operation {
        let keys: Vec<String> = (0..=turn.per_run("keys", KEYS)).map(|key| key.to_string()).collect();
        let positions = self.positions.entry(turn.client().0.into()).or_default();
        match turn.below(16) {
            0..9 => {
                return Operation::Send {
                    key: keys[turn.below(keys.len() as u64) as usize].clone(),
                    msg: turn.unique(),
                };
            }
            9 if self.is_kafka => return Operation::ListCommittedOffsets { keys },
            10 if self.is_kafka => {
                let offsets =
                    positions.iter().filter_map(|(key, next)| Some((key.clone(), next.checked_sub(1)?))).collect();
                return Operation::CommitOffsets { offsets };
            }
            // A new reader begins at the start.
            9 => positions.clear(),
            _ => {}
        }
        Operation::Poll {
            offsets: keys.into_iter().map(|key| (key.clone(), positions.get(&key).copied().unwrap_or(0))).collect(),
        }
    }

    fn succeeded(&mut self, client: ClientId, _: &Operation, output: &Output) {
        match output {
            Output::PollOk { msgs } => self.advance(client.0.into(), msgs),
            Output::ListCommittedOffsetsOk { offsets } => drop(self.positions.insert(client.0.into(), offsets.clone())),
            _ => {}
        }
    }

    fn final_reads(&self) -> Vec<Operation> {
        vec![Operation::Poll { offsets: (0..KEYS).map(|key| (key.to_string(), 0)).collect() }]
    }

    fn next_final_read(&self, read: &Operation, output: &Output) -> Option<Operation> {
        let (Operation::Poll { offsets }, Output::PollOk { msgs }) = (read, output) else { return None };
        let next = |(key, from): (&String, &u64)| {
            Some((key.clone(), msgs.get(key)?.last().filter(|last| last.0 >= *from)?.0.checked_add(1)?))
        };
        let offsets: Offsets = offsets.iter().filter_map(next).collect();
        (!offsets.is_empty()).then_some(Operation::Poll { offsets })
    }

    fn prove_service(&self, proof: &mut Proof<'_, Operation, Output>) -> Proven {
        let key = proof.pick(KEYS).to_string();
        if self.is_kafka {
            // A commit of the offset 0 would look like none.
            proof.ask(|msg| Operation::Send { key: key.clone(), msg })?;
        }
        let sent = proof.ask(|msg| Operation::Send { key: key.clone(), msg })?;
        let offset = if let Output::SendOk { offset } = sent { *offset } else { 0 };
        let offsets = || Offsets::from([(key.clone(), offset)]);
        proof.until(|proof| {
            let polled = proof.ask(|_| Operation::Poll { offsets: offsets() })?;
            let pairs = if let Output::PollOk { msgs } = polled { msgs.get(&key) } else { None };
            proof.require(pairs.is_some_and(|pairs| !pairs.is_empty()), "a new message is never polled")
        })?;
        if !self.is_kafka {
            return Ok(());
        }
        proof.until(|proof| {
            proof.ask(|_| Operation::CommitOffsets { offsets: offsets() })?;
            let listed = match proof.ask(|_| Operation::ListCommittedOffsets { keys: vec![key.clone()] })? {
                Output::ListCommittedOffsetsOk { offsets } => offsets.get(&key).copied(),
                _ => None,
            };
            proof.require(listed.unwrap_or(0) >= offset, "a committed offset is never listed")
        })
    }

    fn check(&self, history: &Calls) -> Verdict {
        let checked = place_messages(history).and_then(|places| {
            self.check_sends(history)?;
            history.succeeded().try_for_each(|(index, ..)| self.check_poll(history, &places, index))?;
            check_unseen(history)
        });
        checked.map_or_else(Verdict::Invalid, |()| Verdict::Valid)
    }

    fn examined(&self, history: &Calls) -> (u64, &'static str) {
        let found = polls(history).map(|(index, _, msgs)| (index, 0, msgs.values().any(|pairs| !pairs.is_empty())));
        evidence::reads(history, |operation| matches!(operation, Operation::Send { .. }).then_some(0), found)
    }

    fn describe(&self, operation: &Operation, output: Option<&Output>) -> String {
        let offsets =
            |all: &Offsets| all.iter().map(|(key, at)| format!("log {key} at {at}")).collect::<Vec<_>>().join(", ");
        let pair = |(offset, msg): &(u64, u64)| format!("{offset}:{msg}");
        let pairs = |all: &Vec<(u64, u64)>| match all.as_slice() {
            [first, _, _, _, .., last] => format!("[{} \u{2026} {}]", pair(first), pair(last)),
            all => format!("[{}]", all.iter().map(pair).collect::<Vec<_>>().join(" ")),
        };
        match (operation, output) {
            (Operation::Send { key, msg }, Some(Output::SendOk { offset })) => {
                format!("send {msg} to log {key} \u{2192} offset {offset}")
            }
            (Operation::Send { key, msg }, _) => format!("send {msg} to log {key}"),
            (Operation::Poll { offsets: from }, Some(Output::PollOk { msgs })) => {
                let keys: BTreeSet<_> = from.keys().chain(msgs.keys()).collect();
                let part = |key: &String| {
                    let from = from.get(key).map_or_else(String::new, |from| format!(" at {from}"));
                    format!("log {key}{from} \u{2192} {}", msgs.get(key).map_or_else(|| "[]".into(), pairs))
                };
                format!("poll {}", keys.into_iter().map(part).collect::<Vec<_>>().join(", "))
            }
            (Operation::Poll { offsets: from }, _) => format!("poll {}", offsets(from)),
            (Operation::CommitOffsets { offsets: all }, _) => format!("commit {}", offsets(all)),
            (_, Some(Output::ListCommittedOffsetsOk { offsets: all })) => {
                format!("list commits \u{2192} {}", offsets(all))
            }
            _ => "list commits".into(),
        }
    }

    fn footprint(&self, operation: &Operation, output: Option<&Output>) -> Footprint {
        match (operation, output) {
            (Operation::Send { key, msg }, _) => Footprint::of("send", hash(key.as_bytes())).writing(*msg),
            (Operation::Poll { offsets }, _) => {
                let key = offsets.keys().next().map_or("", String::as_str);
                let last = if let Some(Output::PollOk { msgs }) = output {
                    msgs.get(key).and_then(|all| all.last())
                } else {
                    None
                };
                Footprint::of("poll", hash(key.as_bytes())).reading(last.map(|last| last.1))
            }
            (Operation::CommitOffsets { .. }, _) => Footprint::of("commit", 0),
            (Operation::ListCommittedOffsets { .. }, _) => Footprint::of("list", 0),
        }
    }

    fn state_machine(&self) -> Option<StateMachine> {
        Some(StateMachine::of(State::default()))
    }

    fn output(&self, operation: &Operation, reply: &Value) -> Result<Output, String> {
        match operation {
            Operation::Send { .. } => conforms(reply, "send", Some("offset"))?,
            Operation::Poll { .. } => conforms(reply, "poll", Some("msgs"))?,
            Operation::CommitOffsets { .. } => conforms(reply, "commit_offsets", None)?,
            Operation::ListCommittedOffsets { .. } => conforms(reply, "list_committed_offsets", Some("offsets"))?,
        }
        Ok(match operation {
            Operation::Send { .. } => Output::SendOk { offset: field(reply, &["offset"])? },
            Operation::Poll { .. } => {
                let msgs = field::<Option<BTreeMap<String, Option<Vec<_>>>>>(reply, &["msgs"])?.unwrap_or_default();
                Output::PollOk { msgs: msgs.into_iter().map(|(key, all)| (key, all.unwrap_or_default())).collect() }
            }
            Operation::CommitOffsets { .. } => Output::CommitOffsetsOk,
            Operation::ListCommittedOffsets { .. } => {
                Output::ListCommittedOffsetsOk { offsets: field::<Option<_>>(reply, &["offsets"])?.unwrap_or_default() }
            }
        })
    }

    fn in_jepsen(&self, operation: &Operation, output: Option<&Output>) -> (&'static str, Value) {
        match (operation, output) {
            (Operation::Send { key, msg }, Some(Output::SendOk { offset })) => {
                ("send", json!([["send", key, [offset, msg]]]))
            }
            (Operation::Send { key, msg }, _) => ("send", json!([["send", key, msg]])),
            (_, Some(Output::PollOk { msgs })) => ("poll", json!([["poll", msgs]])),
            (Operation::Poll { offsets }, _) => ("poll", json!([["poll", offsets]])),
            (Operation::CommitOffsets { offsets }, _) => ("commit", json!(offsets)),
            (Operation::ListCommittedOffsets { keys }, _) => ("assign", json!(keys)),
        }
    }
}

/// For each log and offset, its message and the first call that ended with it.
type Places<'a> = BTreeMap<(&'a str, u64), (u64, usize)>;
type Checked<T = ()> = Result<T, Box<Witness>>;

/// A violation of two calls, or of one; the last reveals it. `seen` is also the explanation.
fn broken<T>(rule: &'static str, expected: String, seen: String, calls: &[usize]) -> Checked<T> {
    let names = calls.iter().map(|call| format!("#{call}")).collect::<Vec<_>>().join(" and ");
    let reason = format!("{names}: {seen}.");
    Err(Box::new(Witness::new(rule, expected, seen).calls(calls.iter().copied()).because(reason)))
}

/// Collects the offsets that sends and polls have shown, and checks that they agree.
fn place_messages(history: &Calls) -> Checked<Places<'_>> {
    let (mut sends, mut places, mut offsets) = (BTreeMap::<_, Vec<usize>>::new(), Places::new(), BTreeMap::new());
    for (index, call) in history.iter().enumerate() {
        if let Operation::Send { key, msg } = &call.operation {
            sends.entry((key.as_str(), *msg)).or_default().push(index);
        }
    }
    let mut ended: Vec<_> = history.succeeded().collect();
    ended.sort_by_key(|(_, call, _)| call.succeeded_at());
    for (index, call, output) in ended {
        let shown: Vec<(&str, u64, u64)> = match (&call.operation, output) {
            (Operation::Send { key, msg }, Output::SendOk { offset }) => vec![(key, *offset, *msg)],
            (_, Output::PollOk { msgs }) => msgs
                .iter()
                .flat_map(|(key, all)| all.iter().map(|(offset, msg)| (key.as_str(), *offset, *msg)))
                .collect(),
            _ => continue,
        };
        for (key, offset, msg) in shown {
            let senders = sends.get(&(key, msg)).map_or(&[][..], Vec::as_slice);
            if senders.iter().all(|sender| history[*sender].is_invisible_to(call)) {
                let has_failed = senders.iter().any(|sender| history[*sender].has_failed());
                let (rule, why) = if has_failed {
                    ("a failed send takes effect", "its send failed")
                } else {
                    ("a message is invented", "nobody had sent it")
                };
                let seen = format!("a poll of log {key} returned {msg}, although {why}");
                return broken(
                    rule,
                    "a poll returns only messages that were sent".into(),
                    seen,
                    &[senders, &[index]].concat(),
                );
            }
            let (other, by) = *places.entry((key, offset)).or_insert((msg, index));
            if other != msg {
                let seen = format!("offset {offset} of log {key} holds {other}, and then {msg}");
                return broken(
                    "an offset has two messages",
                    "each offset has one message for good".into(),
                    seen,
                    &[by, index],
                );
            }
            let (other, by) = *offsets.entry((key, msg)).or_insert((offset, index));
            if other != offset && senders.len() == 1 {
                let seen = format!("message {msg} is at the offsets {other} and {offset} of log {key}");
                return broken(
                    "a message has two offsets",
                    "a message that is sent once has one offset".into(),
                    seen,
                    &[by, index],
                );
            }
        }
    }
    Ok(places)
}

impl Log {
    /// Checks that a send gets a higher offset than those that ended before it began.
    fn check_sends(&self, history: &Calls) -> Checked {
        let mut events = Vec::new();
        for (index, call, output) in history.succeeded() {
            if let (Operation::Send { key, .. }, Output::SendOk { offset }) = (&call.operation, output) {
                let group = (key, self.is_kafka.then_some(call.process));
                events.extend(
                    [(Some(call.invoked.order), false), (call.succeeded_at(), true)]
                        .map(|at| (at, group, *offset, index)),
                );
            }
        }
        events.sort_unstable();
        let mut highest = BTreeMap::new();
        for ((_, is_end), group, offset, index) in events {
            match highest.get(&group).copied() {
                Some((before, by)) if !is_end && before > offset => {
                    let seen = format!("a send to log {} got offset {offset} after another had got {before}", group.0);
                    return broken(
                        "messages are reordered",
                        "a later send gets a higher offset".into(),
                        seen,
                        &[by, index],
                    );
                }
                before if is_end && before < Some((offset, index)) => drop(highest.insert(group, (offset, index))),
                _ => {}
            }
        }
        Ok(())
    }

    fn check_poll(&self, history: &Calls, places: &Places<'_>, index: usize) -> Checked {
        let call = &history[index];
        let (Operation::Poll { offsets }, Some(Output::PollOk { msgs })) = (&call.operation, call.output()) else {
            return Ok(());
        };
        for (key, pairs) in msgs {
            let mut next = offsets.get(key).copied();
            for (offset, _) in pairs {
                let from = next.unwrap_or(*offset);
                let expected = || format!("the reader gets the next message of log {key} from offset {from} on");
                if *offset < from {
                    return broken(
                        "a reader goes back",
                        expected(),
                        format!("it got offset {offset} of log {key}"),
                        &[index],
                    );
                }
                if let Some(((_, skipped), (msg, by))) =
                    places.range((key.as_str(), from)..(key.as_str(), *offset)).next()
                {
                    let seen =
                        format!("a poll of log {key} goes on at offset {offset}, but offset {skipped} holds {msg}");
                    return broken("a reader skips a message", expected(), seen, &[*by, index]);
                }
                next = Some(offset.saturating_add(1));
            }
        }
        let ends = offsets.iter().filter(|(key, _)| msgs.get(*key).is_none_or(Vec::is_empty));
        for (key, from) in ends.filter(|_| call.is_final && !self.is_kafka) {
            let mut later = places.range((key.as_str(), *from)..=(key.as_str(), u64::MAX));
            if let Some(((_, offset), (msg, by))) = later.find(|(_, (_, by))| history[*by].precedes(call)) {
                let mut seen = format!(
                    "a final poll of log {key} from offset {from} returned nothing, but offset {offset} held {msg}"
                );
                if is_in_a_final_poll(history, key, (*offset, *msg)) {
                    seen.push_str("; another final poll returned the message, so the first poll may only be stale");
                }
                return broken(
                    "a message is lost",
                    format!("log {key} still has {msg} at offset {offset}"),
                    seen,
                    &[*by, index],
                );
            }
        }
        Ok(())
    }
}

fn is_in_a_final_poll(history: &Calls, key: &str, message: (u64, u64)) -> bool {
    history.succeeded().any(|(_, call, output)| match output {
        Output::PollOk { msgs } if call.is_final => msgs.get(key).is_some_and(|pairs| pairs.contains(&message)),
        _ => false,
    })
}

/// The polls that succeeded, each with its index, the offsets that it asked for, and its messages.
fn polls(history: &Calls) -> impl Iterator<Item = (usize, &Offsets, &Messages)> {
    history.succeeded().filter_map(|(index, call, output)| match (&call.operation, output) {
        (Operation::Poll { offsets }, Output::PollOk { msgs }) => Some((index, offsets, msgs)),
        _ => None,
    })
}

/// The acknowledged messages that no poll has returned.
fn unseen(history: &Calls) -> Places<'_> {
    let mut unseen = Places::new();
    for (index, call, output) in history.succeeded() {
        if let (Operation::Send { key, msg }, Output::SendOk { offset }) = (&call.operation, output) {
            unseen.insert((key, *offset), (*msg, index));
        }
    }
    for (key, pairs) in polls(history).flat_map(|(.., msgs)| msgs) {
        for (offset, _) in pairs {
            unseen.remove(&(key.as_str(), *offset));
        }
    }
    unseen
}

/// A message that nobody has seen is lost if a reader began behind it, or if a final poll ended before it.
fn check_unseen(history: &Calls) -> Checked {
    let unseen = unseen(history);
    // A run that was cut off has not asked every node yet.
    let is_over = history.iter().all(|call| !call.is_final || call.ended.is_some());
    for (index, offsets, msgs) in polls(history).filter(|_| !unseen.is_empty()) {
        let begun = msgs.iter().filter(|(key, _)| !offsets.contains_key(*key));
        for (key, first) in begun.filter_map(|(key, pairs)| Some((key.as_str(), pairs.first()?.0))) {
            if let Some(((_, offset), (msg, by))) = unseen.range((key, 0)..(key, first)).next() {
                let expected = format!("some poll of log {key} returns {msg} at offset {offset}");
                let seen = format!("a poll of log {key} returned offset {first}, but none returned offset {offset}");
                return broken("a message is lost", expected, seen, &[*by, index]);
            }
        }
        let ends = offsets.iter().filter(|(key, _)| msgs.get(*key).is_none_or(Vec::is_empty));
        for (key, from) in ends.filter(|_| is_over && history[index].is_final) {
            let mut later = unseen.range((key.as_str(), *from)..=(key.as_str(), u64::MAX));
            if let Some(((_, offset), (msg, by))) = later.find(|(_, (_, by))| history[*by].precedes(&history[index])) {
                let expected = format!("some poll of log {key} returns {msg} at offset {offset}");
                let seen = format!("no poll returned {msg}, and a final poll from offset {from} returned nothing");
                return broken("a message is never seen", expected, seen, &[*by, index]);
            }
        }
    }
    Ok(())
}
