//! A lock, as a plain mutex or with a lease and fencing tokens.
//!
//! A lease can end while its holder is paused, so two clients may both believe that they hold the lock. That violates a
//! mutex. With fencing, it is allowed: each grant has a higher token, and the guarded resource, a list, refuses a write
//! once it has accepted one with a higher token. Only the proof checks a refusal.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::peaks::Peaks;
use super::replies::{conforms, field, is_refusal, list, no_such, refusal};
use crate::base::ids::ClientId;
use crate::history::import::{Entry, Importable, Names};
use crate::history::proof::{Halt, Proof, Proven};
use crate::history::{Call, End, Footprint, History, Model, StateMachine, Turn, Verdict, Witness, Workload};

/// A state machine has no clock, so its lease ends when it has refused this many acquisitions.
const LEASE_REFUSALS: u8 = 2;
/// The owner that never acquires the lock. The calls of a file, which name no owner, also have it.
const NOBODY: u64 = 0;
const STALE: &str = "a write with a stale token is accepted";

type Calls = History<Operation, Output>;

/// Each acquisition has a new `owner`, and each write a new `value`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Operation {
    Acquire { owner: u64 },
    Release { owner: u64 },
    Write { token: u64, value: u64 },
    Read,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Output {
    AcquireOk {
        token: Option<u64>,
    },
    ReleaseOk,
    WriteOk,
    ReadOk {
        values: Vec<u64>,
    },
    /// The lock is held, the owner does not hold it, or the token is stale.
    Refused,
}

/// The lock and its resource on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct State<const HAS_LEASE: bool> {
    holder: Option<u64>,
    refusals: u8,
    grants: u64,
    /// The highest token of a write.
    fence: u64,
    values: Vec<u64>,
}

impl<const HAS_LEASE: bool> Model for State<HAS_LEASE> {
    type Operation = Operation;
    type Output = Output;

    fn step(&self, operation: &Operation) -> impl IntoIterator<Item = (Output, Self)> {
        let mut next = self.clone();
        let output = match *operation {
            Operation::Acquire { .. } if self.holder.is_some() && self.refusals < LEASE_REFUSALS => {
                next.refusals += u8::from(HAS_LEASE);
                Output::Refused
            }
            Operation::Acquire { owner } => {
                (next.holder, next.refusals, next.grants) = (Some(owner), 0, self.grants + 1);
                Output::AcquireOk { token: HAS_LEASE.then_some(next.grants) }
            }
            Operation::Release { owner } if self.holder == Some(owner) => {
                next.holder = None;
                Output::ReleaseOk
            }
            Operation::Write { token, value } if token >= self.fence => {
                next.fence = token;
                next.values.push(value);
                Output::WriteOk
            }
            Operation::Release { .. } | Operation::Write { .. } => Output::Refused,
            Operation::Read => Output::ReadOk { values: self.values.clone() },
        };
        [(output, next)]
    }
}

#[derive(Clone, Debug, Default)]
struct Client {
    /// The owner and the token with which the client believes that it holds the lock.
    holds: Option<(u64, Option<u64>)>,
    /// Its owners that may hold the lock. The client releases them, since a lock without a lease would stay held.
    unsettled: BTreeSet<u64>,
}

/// The workload.
#[derive(Clone, Debug)]
pub(crate) struct Lock {
    has_fencing: bool,
    clients: BTreeMap<ClientId, Client>,
    /// In a file, the value with which each process began its acquisition, and whether the first grant had a token.
    asked: BTreeMap<u32, Value>,
    has_tokens: Option<bool>,
}

impl Lock {
    pub(super) fn new(has_fencing: bool) -> Self {
        Lock { has_fencing, clients: BTreeMap::new(), asked: BTreeMap::new(), has_tokens: None }
    }

    /// The token of a grant in a file.
    fn token_of(&mut self, entry: &Entry, names: &mut Names) -> Option<u64> {
        let is_repeated = self
            .asked
            .remove(&entry.process)
            .is_some_and(|asked| asked == entry.value || asked == entry.value[1] && entry.value.is_array());
        // In a file with several locks, the value is `[key token]`.
        let value = entry.value.get(1).unwrap_or(&entry.value);
        let token = match (value.get("fence"), value.get("token")) {
            // Hazelcast's test writes 0 for a lock without tokens.
            (Some(fence), _) if *fence == 0 => &Value::Null,
            (Some(token), _) | (_, Some(token)) => token,
            _ if is_repeated && !value.is_number() => &Value::Null,
            _ => value,
        };
        let number = whole_number(token);
        let is_unread = number.is_none() && !token.is_null() && !token.is_boolean();
        if self.has_fencing && is_unread {
            names.doubt(entry, "returns no whole number as its token; without tokens, add `--consistency mutex`");
        } else if self.has_fencing && *self.has_tokens.get_or_insert(number.is_some()) != number.is_some() {
            names.doubt(entry, "cannot be compared with the first one, since only one of them has a token");
        }
        number
    }

    /// A file without tokens is the history of a mutex.
    fn checks_tokens(&self, history: &Calls) -> bool {
        self.has_fencing && (tokens(history).next().is_some() || accepted(history).next().is_some())
    }
}

impl Workload for Lock {
    type Operation = Operation;
    type Output = Output;

    fn invariant(&self) -> &'static str {
        "lock"
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> Operation {
        let client = self.clients.entry(turn.client()).or_default();
        // A holder goes on after a call that timed out, so a fault can keep it waiting until its lease has ended.
        let keeps = turn.below(8) < 4 + turn.per_run("tenure", 3);
        match (client.holds, client.unsettled.first()) {
            (Some((owner, _)), _) if !keeps => {
                client.holds = None;
                return Operation::Release { owner };
            }
            (Some((_, Some(_))), _) if turn.below(4) == 0 => return Operation::Read,
            (Some((_, Some(token))), _) => return Operation::Write { token, value: turn.unique() },
            (None, Some(&owner)) if turn.below(4) != 0 => return Operation::Release { owner },
            _ => {}
        }
        let owner = turn.unique();
        client.unsettled.insert(owner);
        Operation::Acquire { owner }
    }

    fn succeeded(&mut self, client: ClientId, operation: &Operation, output: &Output) {
        let client = self.clients.entry(client).or_default();
        match (operation, output) {
            (Operation::Acquire { owner }, Output::AcquireOk { token }) => client.holds = Some((*owner, *token)),
            (Operation::Acquire { owner } | Operation::Release { owner }, _) => drop(client.unsettled.remove(owner)),
            (Operation::Write { .. }, Output::Refused) => client.holds = None,
            _ => {}
        }
    }

    fn final_reads(&self) -> Vec<Operation> {
        // The set-up of servers sends a final read to see whether they serve, so it must not take the lock.
        vec![if self.has_fencing { Operation::Read } else { Operation::Release { owner: NOBODY } }]
    }

    fn prove_service(&self, proof: &mut Proof<'_, Operation, Output>) -> Proven {
        let mut grant = acquire(proof)?;
        if self.has_fencing {
            let old = proof.fresh();
            let mut is_stale = false;
            proof.until(|proof| {
                if is_stale {
                    grant = acquire(proof)?;
                }
                is_stale = true;
                let end = proof.offer(|value| Operation::Write { token: grant.1, value })?.ok_or(Halt::Again)?;
                proof.require(*end == Output::WriteOk, "a write of the lock's holder is always refused")
            })?;
            proof.until(|proof| {
                let read = proof.ask(|_| Operation::Read)?;
                let is_seen = matches!(read, Output::ReadOk { values } if values.iter().any(|value| *value > old));
                proof.require(is_seen, "a write is never seen")
            })?;
        }
        let mut held = Some(grant);
        proof.until(|proof| {
            let (owner, _) = held.take().map_or_else(|| acquire(proof), Ok)?;
            // A refusal is right if the lease has ended. The lock is free in either case.
            proof.offer(|_| Operation::Release { owner })?;
            let next = proof.offer(|owner| Operation::Acquire { owner })?.ok_or(Halt::Again)?;
            proof.require(*next != Output::Refused, "a release never frees the lock")
        })
    }

    fn check(&self, history: &Calls) -> Verdict {
        let witness = if self.checks_tokens(history) {
            check_tokens(history).or_else(|| check_writes(history)).or_else(|| check_reads(history))
        } else {
            check_exclusion(history).or_else(|| self.has_fencing.then(|| check_reads(history))?)
        };
        witness.map_or(Verdict::Valid, Verdict::from)
    }

    fn examined(&self, history: &Calls) -> (u64, &'static str) {
        if !self.checks_tokens(history) {
            let grants = history.succeeded().filter(|(.., output)| matches!(output, Output::AcquireOk { .. }));
            let count = grants.skip(1).count() as u64;
            let lacks_tokens = self.has_fencing && count > 0;
            return (count, if lacks_tokens { "handovers of a mutex without tokens" } else { "handovers of the lock" });
        }
        let handovers = tokens(history).skip(1).count() as u64;
        if !history.iter().any(|call| matches!(call.operation, Operation::Write { .. })) {
            return (handovers, "handovers of the lock");
        }
        let is_read = history.succeeded().any(|(_, call, _)| call.operation == Operation::Read && call.is_final);
        let writes = accepted(history).count() as u64;
        (if is_read || handovers > 0 { writes } else { 0 }, "guarded writes")
    }

    fn describe(&self, operation: &Operation, output: Option<&Output>) -> String {
        let asked = match operation {
            Operation::Acquire { owner: NOBODY } => "acquire".into(),
            Operation::Release { owner: NOBODY } => "release".into(),
            Operation::Acquire { owner } => format!("acquire as {owner}"),
            Operation::Release { owner } => format!("release as {owner}"),
            Operation::Write { token, value } => format!("write {value} with token {token}"),
            Operation::Read => "read".into(),
        };
        match output {
            Some(Output::AcquireOk { token: Some(token) }) => format!("{asked} \u{2192} token {token}"),
            Some(Output::ReadOk { values }) => format!("{asked} \u{2192} [{}]", list(values)),
            Some(Output::Refused) => format!("{asked} \u{2192} refused"),
            _ => asked,
        }
    }

    fn footprint(&self, operation: &Operation, output: Option<&Output>) -> Footprint {
        let footprint = Footprint::of(function(operation), 0);
        match (operation, output) {
            (Operation::Write { value, .. }, _) => footprint.writing(*value),
            (_, Some(Output::ReadOk { values })) => footprint.reading(values.last().copied().or(Some(0))),
            _ => footprint,
        }
    }

    fn state_machine(&self) -> Option<StateMachine> {
        Some(if self.has_fencing {
            StateMachine::of(State::<true>::default())
        } else {
            StateMachine::of(State::<false>::default())
        })
    }

    fn output(&self, operation: &Operation, reply: &Value) -> Result<Output, String> {
        if *operation != Operation::Read && is_refusal(reply) {
            return Ok(Output::Refused);
        }
        conforms(reply, function(operation), None)?;
        Ok(match operation {
            Operation::Acquire { .. } => {
                Output::AcquireOk { token: self.has_fencing.then(|| field(reply, &["token"])).transpose()? }
            }
            Operation::Release { .. } => Output::ReleaseOk,
            Operation::Write { .. } => Output::WriteOk,
            Operation::Read => Output::ReadOk { values: field::<Option<_>>(reply, &["values"])?.unwrap_or_default() },
        })
    }

    fn reply_of_error(&self, operation: &Operation, code: u64) -> Option<Value> {
        refusal(code).filter(|_| *operation != Operation::Read)
    }

    fn in_jepsen(&self, operation: &Operation, output: Option<&Output>) -> (&'static str, Value) {
        let value = match (operation, output) {
            (Operation::Write { token, value }, _) => json!({ "token": token, "value": value }),
            (_, Some(Output::AcquireOk { token })) => json!(token),
            (_, Some(Output::ReadOk { values })) => json!(values),
            _ => Value::Null,
        };
        (function(operation), value)
    }

    fn fails_in_jepsen(&self, output: &Output) -> bool {
        *output == Output::Refused
    }
}

/// Gets the lock in a proof, and returns the owner and the token. Whoever may hold the lock releases it first.
fn acquire(proof: &mut Proof<'_, Operation, Output>) -> Proven<(u64, u64)> {
    let mut was_refused = false;
    proof.until(|proof| {
        let is_grant = |call: &Call<_, _>| matches!(call.output(), Some(Output::AcquireOk { .. }));
        let last_grant = proof.calls().iter().rfind(|call| is_grant(call));
        for call in proof.calls().iter().rev().filter(|_| was_refused) {
            let Operation::Acquire { owner } = call.operation else { continue };
            if is_grant(call) && last_grant.is_some_and(|last| !call.precedes(last)) {
                // The lock may belong to the client's connection.
                proof.at_node_of(call);
            } else if call.end != End::Unknown {
                continue;
            }
            proof.as_client_of(call);
            proof.offer(|_| Operation::Release { owner })?;
        }
        was_refused = true;
        let output = proof.offer(|owner| Operation::Acquire { owner })?.ok_or(Halt::Again)?;
        let grant = match (proof.calls().last().map(|call| call.operation), output) {
            (Some(Operation::Acquire { owner }), Output::AcquireOk { token }) => Some((owner, token.unwrap_or(0))),
            _ => None,
        };
        proof.require(grant.is_some(), "the lock is never granted again").map(|()| grant.unwrap_or_default())
    })
}

fn function(operation: &Operation) -> &'static str {
    match operation {
        Operation::Acquire { .. } => "acquire",
        Operation::Release { .. } => "release",
        Operation::Write { .. } => "write",
        Operation::Read => "read",
    }
}

/// The grants: the moments of their ends, their tokens and their calls.
fn tokens(history: &Calls) -> impl Iterator<Item = (u64, u64, usize)> {
    history.succeeded().filter_map(|(index, call, output)| match output {
        Output::AcquireOk { token } => Some((call.succeeded_at()?, (*token)?, index)),
        _ => None,
    })
}

/// The accepted writes: the moments of their ends, their tokens and their calls.
fn accepted(history: &Calls) -> impl Iterator<Item = (u64, u64, usize)> {
    history.succeeded().filter_map(|(index, call, output)| match (call.operation, output) {
        (Operation::Write { token, .. }, Output::WriteOk) => Some((call.succeeded_at()?, token, index)),
        _ => None,
    })
}

/// Finds a call at whose end no order of the calls lets acquisitions and releases alternate.
///
/// Calls of one kind differ only in their ends. So no search is needed: each call takes effect as late as it can, and
/// if the other kind has to come first, the open call of that kind that ends first does.
fn check_exclusion(history: &Calls) -> Option<Witness> {
    let mut unreleased = BTreeSet::new();
    for (_, call, output) in history.succeeded() {
        match (call.operation, output) {
            (Operation::Acquire { owner }, Output::AcquireOk { .. }) => drop(unreleased.insert(owner)),
            (Operation::Release { owner }, Output::ReleaseOk) => drop(unreleased.remove(&owner)),
            _ => {}
        }
    }
    let mut moments = Vec::new();
    for (index, call) in history.iter().enumerate() {
        let acquires = match (call.operation, &call.end) {
            (Operation::Acquire { .. }, End::Ok(Output::AcquireOk { .. }) | End::Unknown) => true,
            (Operation::Release { .. }, End::Ok(Output::ReleaseOk)) => false,
            // A release that timed out can only have ended the grant of its own owner.
            (Operation::Release { owner }, End::Unknown) if owner == NOBODY || unreleased.remove(&owner) => false,
            _ => continue,
        };
        moments.extend([call.invoked.order].into_iter().chain(call.succeeded_at()).map(|at| (at, index, acquires)));
    }
    moments.sort_unstable();
    let (mut open, mut is_held, mut last) = ([BTreeSet::new(), BTreeSet::new()], false, None);
    for (at, index, acquires) in moments {
        let entry = (history[index].succeeded_at().unwrap_or(u64::MAX), index);
        if at != entry.0 {
            open[usize::from(acquires)].insert(entry);
        } else if open[usize::from(acquires)].remove(&entry) {
            if is_held == acquires && open[usize::from(!acquires)].pop_first().is_none() {
                return Some(no_alternation(history, last, index, acquires));
            }
            (is_held, last) = (acquires, Some(index));
        }
    }
    None
}

fn no_alternation(history: &Calls, last: Option<usize>, index: usize, acquires: bool) -> Witness {
    let (rule, expected, verb, other) = if acquires {
        ("the lock has two holders", "the lock is granted only while it is free", "acquired", "release")
    } else {
        ("a free lock is released", "only a lock that is held can be released", "released", "acquisition")
    };
    let client = history[index].client;
    let (seen, reason) = match last {
        Some(last) => (
            format!("client {client} {verb} the lock, which client {} had {verb}", history[last].client),
            format!("#{last} and #{index} both {verb} the lock, and no {other} is left that can come between them."),
        ),
        None => (format!("client {client} {verb} the lock"), format!("No {other} can come before #{index}.")),
    };
    Witness::new(rule, expected, seen).calls(last).calls([index]).because(reason)
}

fn check_tokens(history: &Calls) -> Option<Witness> {
    let (highest, mut grants) = (Peaks::of(tokens(history)), BTreeMap::new());
    tokens(history).find_map(|(_, token, index)| {
        let same = grants.insert(token, index).map(|other| (token, other));
        let (before, other) = same.or(highest.before(history[index].invoked.order).filter(|it| it.0 > token))?;
        let rule = if same.is_some() { "a token is granted twice" } else { "a token goes back" };
        let (first, second) = (history[other].client, history[index].client);
        let seen = format!("client {first} got the token {before}, and client {second} then got {token}");
        let witness = Witness::new(rule, "each grant has a higher token than all earlier ones", seen);
        Some(witness.calls([other, index]).because(format!("#{other} gets {before}, and #{index} gets {token}.")))
    })
}

fn stale(history: &Calls, (fence, newer): (u64, usize), (token, index): (u64, usize)) -> Witness {
    let expected = format!("after a write with the token {fence}, a write with a lower token is refused");
    let seen = format!("a write of client {} with the token {token} took effect", history[index].client);
    let grants = tokens(history).filter(|grant| [token, fence].contains(&grant.1)).map(|grant| grant.2);
    Witness::new(STALE, expected, seen).calls(grants).calls([newer, index])
}

fn check_writes(history: &Calls) -> Option<Witness> {
    let fences = Peaks::of(accepted(history));
    accepted(history).find_map(|(_, token, index)| {
        let (fence, newer) = fences.before(history[index].invoked.order).filter(|fence| fence.0 > token)?;
        let reason = format!("#{newer} wrote with the token {fence} before #{index} began, which writes with {token}.");
        Some(stale(history, (fence, newer), (token, index)).arrow(newer, index, "ended before").because(reason))
    })
}

/// A read shows the order of writes that overlap or timed out. A final read has every acknowledged write.
fn check_reads(history: &Calls) -> Option<Witness> {
    let mut writes = BTreeMap::new();
    for (index, call) in history.iter().enumerate() {
        if let Operation::Write { token, value } = call.operation {
            writes.insert(value, (token, index));
        }
    }
    let mut acknowledged: Vec<_> = accepted(history).collect();
    acknowledged.sort_unstable();
    history.succeeded().find_map(|(index, read, output)| {
        let Output::ReadOk { values } = output else { return None };
        let (mut held, mut previous) = (BTreeSet::new(), None::<(u64, usize)>);
        for value in values {
            let write = writes.get(value).copied();
            let (rule, why) = match write {
                None => ("a write is invented", "although nobody wrote it".into()),
                Some((_, by)) if read.precedes(&history[by]) => ("a write is invented", format!("before #{by} begins")),
                Some((_, by)) if history[by].has_failed() || history[by].output() == Some(&Output::Refused) => {
                    ("a refused write takes effect", format!("although #{by} did not succeed"))
                }
                Some((_, by)) if !held.insert(by) => ("a write takes effect twice", "twice".into()),
                Some(write) => {
                    let Some(newer) = previous.replace(write).filter(|newer| newer.0 > write.0) else { continue };
                    let reason = format!("#{index} has the value of #{} after the value of #{}.", write.1, newer.1);
                    return Some(stale(history, newer, write).calls([index]).because(reason));
                }
            };
            let seen = format!("a read of client {} returned {value} {why}", read.client);
            let witness = Witness::new(rule, "a read returns each accepted write once, and nothing else", seen);
            let witness = witness.calls(write.map(|write| write.1)).calls([index]);
            return Some(witness.because(format!("#{index} returns {value} {why}.")));
        }
        let mut due = acknowledged.iter().take_while(|write| read.is_final && write.0 < read.invoked.order);
        let (.., by) = *due.find(|write| !held.contains(&write.2))?;
        let seen = format!("it lacks a write of client {}", history[by].client);
        let witness = Witness::new("a write is lost", "a final read has every accepted write", seen).calls([by, index]);
        Some(witness.arrow(by, index, "ended before").because(format!("#{index} lacks the value that #{by} wrote.")))
    })
}

/// JSON often has large numbers as strings.
fn whole_number(value: &Value) -> Option<u64> {
    value.as_u64().or_else(|| value.as_str()?.parse().ok())
}

impl Importable for Lock {
    const SPLITS: bool = true;

    fn operation(&mut self, entry: &Entry, names: &mut Names) -> Result<Option<Operation>, String> {
        let owner = entry.notes["owner"].as_u64().unwrap_or(NOBODY);
        Ok(Some(match (entry.function.as_str(), whole_number(&entry.value["token"]), &entry.value["value"]) {
            ("acquire", ..) => {
                self.asked.insert(entry.process, entry.value.clone());
                Operation::Acquire { owner }
            }
            ("release", ..) => Operation::Release { owner },
            ("read" | "final-read", ..) => Operation::Read,
            ("write", None, _) | ("write", _, Value::Null) => return Err("a write needs `token` and `value`".into()),
            ("write", Some(token), value) => Operation::Write { token, value: names.number(value) },
            _ => return Err(no_such(entry, "lock", "acquire, release, write and read")),
        }))
    }

    fn completion(&mut self, operation: &mut Operation, entry: &Entry, names: &mut Names) -> Result<Output, String> {
        Ok(match operation {
            Operation::Acquire { .. } => Output::AcquireOk { token: self.token_of(entry, names) },
            Operation::Release { .. } => Output::ReleaseOk,
            Operation::Write { .. } => Output::WriteOk,
            Operation::Read => Output::ReadOk { values: names.numbers(&entry.value)? },
        })
    }

    fn returns_a_value(operation: &Operation) -> bool {
        *operation == Operation::Read
    }

    fn repeats_its_value(operation: &Operation) -> bool {
        matches!(operation, Operation::Write { .. })
    }

    fn may_be_final(operation: &Operation) -> bool {
        *operation == Operation::Read
    }
}
