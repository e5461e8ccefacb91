//! A counter: each read is a possible sum of the additions, and all nodes converge.
//!
//! A sum is possible if it has all additions that the read must see, and any of those that it may see.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::modelled::Modelled;
use super::replies::{conforms, field, no_such};
use crate::history::budget::{Budget, GaveUp};
use crate::history::import::{Entry, Importable, Names};
use crate::history::proof::{Proof, Proven};
use crate::history::subset_sum::{Sizes, has_sum};
use crate::history::{Footprint, History, Model, StateMachine, Turn, Verdict, Witness, Workload, evidence};

/// The steps that the search for sums may take for each read, besides the patience of the history.
const STEPS_PER_READ: u64 = 8192;

/// What a client asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[non_exhaustive]
pub enum Operation {
    /// Adds to the counter.
    Add {
        /// Negative only in a workload with decrements.
        delta: i64,
    },
    /// Returns the sum.
    Read,
}

/// What a client gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[non_exhaustive]
pub enum Output {
    /// The number is added.
    AddOk,
    /// The counter.
    ReadOk {
        /// Its value.
        value: i64,
    },
}

/// The counter on one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct State(i64);

impl Model for State {
    type Operation = Operation;
    type Output = Output;

    fn step(&self, operation: &Operation) -> impl IntoIterator<Item = (Output, Self)> {
        [match *operation {
            Operation::Add { delta } => (Output::AddOk, State(self.0.wrapping_add(delta))),
            Operation::Read => (Output::ReadOk { value: self.0 }, *self),
        }]
    }
}

/// The workload.
#[derive(Clone, Debug)]
pub struct Counter {
    is_strong: bool,
    is_linearizable: bool,
    decrements: bool,
    initial: i128,
}

impl Counter {
    /// Reads may be stale until the calm period has ended. Then every node has to return the same, complete sum.
    pub fn eventual() -> Self {
        Counter { is_strong: false, is_linearizable: false, decrements: false, initial: 0 }
    }

    /// Every read has to include the additions that had succeeded when it began.
    pub fn strong() -> Self {
        Counter { is_strong: true, ..Counter::eventual() }
    }

    /// One order of all operations, which respects real time, has to explain every read.
    pub(super) fn linearizable() -> Self {
        Counter { is_linearizable: true, ..Counter::strong() }
    }

    /// Clients also add negative numbers.
    #[must_use]
    pub fn with_decrements(self) -> Self {
        Counter { decrements: true, ..self }
    }
}

type Calls = History<Operation, Output>;

impl Workload for Counter {
    type Operation = Operation;
    type Output = Output;

    fn invariant(&self) -> &'static str {
        "counter"
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> Operation {
        if turn.below(10) < 2 + turn.per_run("reads", 4) {
            return Operation::Read;
        }
        // With large numbers, few sums are possible by chance.
        let size = 1 + turn.below(if turn.per_run("large", 2) == 0 { 5 } else { 1000 }) as i64;
        Operation::Add { delta: if self.decrements && turn.below(2) == 0 { -size } else { size } }
    }

    fn final_reads(&self) -> Vec<Operation> {
        vec![Operation::Read]
    }

    fn is_about_each_node(&self) -> bool {
        !self.is_strong
    }

    fn prove_service(&self, proof: &mut Proof<'_, Operation, Output>) -> Proven {
        let sum = |output: &Output| if let Output::ReadOk { value } = output { *value } else { 0 };
        let mut before = sum(proof.ask(|_| Operation::Read)?);
        let kinds = [(1, "an addition is never seen"), (-1, "a subtraction is never seen")];
        for (delta, rule) in kinds.into_iter().take(1 + usize::from(self.decrements)) {
            proof.until(|proof| {
                proof.ask(|_| Operation::Add { delta })?;
                let found = sum(proof.ask(|_| Operation::Read)?);
                let change = found.saturating_sub(std::mem::replace(&mut before, found));
                proof.require(change.signum() == delta, rule)
            })?;
        }
        Ok(())
    }

    fn check(&self, history: &Calls) -> Verdict {
        let begun = Sums::of(additions(history).map(|(index, delta)| (history[index].invoked.order, delta)));
        let done =
            Sums::of(additions(history).filter_map(|(index, delta)| Some((history[index].succeeded_at()?, delta))));
        let mut ended: Vec<_> = reads(history).collect();
        ended.sort_by_key(|(index, _)| history[*index].succeeded_at());
        let mut sweep = Sweep::of(history);
        let mut budget = Budget::of(history.patience);
        let mut sums = Verdict::Valid;
        for (index, value) in ended {
            let read = &history[index];
            let from = if self.is_strong || read.is_final { read.invoked.order } else { 0 };
            let until = read.succeeded_at().unwrap_or(0);
            let [must_down, must_up] = done.before(from);
            let [down, up] = begun.before(until);
            let lowest = self.initial + must_up + down;
            let highest = self.initial + must_down + up;
            sweep.advance(until);
            budget.grant(STEPS_PER_READ);
            let is_possible = if !(lowest..=highest).contains(&value) {
                Ok(false)
            } else if value == lowest || value == highest || from == 0 && sweep.past.contains(&(value - self.initial)) {
                Ok(true)
            } else {
                // Leaving out a negative addition raises the lowest sum, as taking a positive one does.
                let most = history.patience + STEPS_PER_READ;
                budget.share(most, |budget| sweep.has_sum(from, value.abs_diff(lowest), budget))
            };
            match is_possible {
                Ok(true) => drop(sweep.past.insert(value - self.initial)),
                Ok(false) => return impossible(history, (index, value), (lowest, highest), from).into(),
                Err(gave_up) => sums = gave_up.verdict(&format!("additions with the sum that #{index} returns")),
            }
        }
        let across_reads = if self.is_strong {
            goes_back(history, &begun, &done).map_or(Verdict::Valid, Verdict::from)
        } else {
            converges(history, &begun)
        };
        match Verdict::worst([sums, across_reads]) {
            Verdict::Valid if self.is_linearizable => Modelled::new(State(self.initial as i64), |_| Operation::Read)
                .described_by(|operation, output| Counter::strong().describe(operation, output))
                .check(history),
            verdict => verdict,
        }
    }

    fn examined(&self, history: &Calls) -> (u64, &'static str) {
        let found = reads(history).map(|(index, sum)| (index, 0, sum != self.initial));
        evidence::reads(history, |it| (*it != Operation::Read).then_some(0), found)
    }

    fn describe(&self, operation: &Operation, output: Option<&Output>) -> String {
        match (operation, output) {
            (Operation::Add { delta }, _) => format!("add {delta}"),
            (_, Some(Output::ReadOk { value })) => format!("read \u{2192} {value}"),
            _ => "read".into(),
        }
    }

    fn footprint(&self, operation: &Operation, _: Option<&Output>) -> Footprint {
        Footprint::of(if *operation == Operation::Read { "read" } else { "add" }, 0)
    }

    fn state_machine(&self) -> Option<StateMachine> {
        Some(StateMachine::of(State::default()))
    }

    fn output(&self, operation: &Operation, reply: &Value) -> Result<Output, String> {
        match operation {
            Operation::Read => conforms(reply, "read", Some("value"))?,
            Operation::Add { .. } => conforms(reply, "add", None)?,
        }
        Ok(if *operation == Operation::Read {
            Output::ReadOk { value: field(reply, &["value"])? }
        } else {
            Output::AddOk
        })
    }

    fn in_jepsen(&self, operation: &Operation, output: Option<&Output>) -> (&'static str, Value) {
        match (operation, output) {
            (Operation::Add { delta }, _) => ("add", json!(delta)),
            (_, Some(Output::ReadOk { value })) => ("read", json!(value)),
            _ => ("read", Value::Null),
        }
    }
}

/// The additions that have not failed.
fn additions(history: &Calls) -> impl Iterator<Item = (usize, i128)> {
    history.iter().enumerate().filter_map(|(index, call)| match call.operation {
        Operation::Add { delta } if !call.has_failed() => Some((index, delta.into())),
        _ => None,
    })
}

fn reads(history: &Calls) -> impl Iterator<Item = (usize, i128)> {
    history.succeeded().filter_map(|(index, _, output)| match output {
        Output::ReadOk { value } => Some((index, (*value).into())),
        Output::AddOk => None,
    })
}

/// The sums of the negative and of the positive additions up to each moment.
struct Sums(Vec<(u64, [i128; 2])>);

impl Sums {
    fn of(additions: impl Iterator<Item = (u64, i128)>) -> Self {
        let mut sums: Vec<_> = additions.map(|(at, delta)| (at, [delta.min(0), delta.max(0)])).collect();
        sums.sort_unstable();
        let mut total = [0, 0];
        for (_, sum) in &mut sums {
            total = [total[0] + sum[0], total[1] + sum[1]];
            *sum = total;
        }
        Sums(sums)
    }

    fn before(&self, moment: u64) -> [i128; 2] {
        self.0[..self.0.partition_point(|(at, _)| *at < moment)].last().map_or([0, 0], |(_, sums)| *sums)
    }
}

/// The additions that a read may or may not include. It must include those that succeeded before `from`.
fn optional(history: &Calls, read: usize, from: u64) -> impl Iterator<Item = (usize, i128)> {
    additions(history).filter(move |(index, _)| {
        history[*index].succeeded_at().is_none_or(|at| at >= from) && !history[read].precedes(&history[*index])
    })
}

/// The additions up to a moment that moves through the history.
#[derive(Default)]
struct Sweep {
    /// The beginnings and successes still to come, the next one last: the moment, whether it is a success, the number.
    events: Vec<(u64, bool, i128)>,
    begun: Sizes,
    /// The additions that have begun and not succeeded.
    open: Sizes,
    /// The moment and the size of each success.
    successes: Vec<(u64, u128)>,
    total: i128,
    /// Sums that were possible at some time, so that a stale read needs no search.
    past: BTreeSet<i128>,
}

impl Sweep {
    fn of(history: &Calls) -> Self {
        let mut events = Vec::new();
        for (index, delta) in additions(history).filter(|(_, delta)| *delta != 0) {
            events.push((history[index].invoked.order, false, delta));
            events.extend(history[index].succeeded_at().map(|at| (at, true, delta)));
        }
        events.sort_unstable_by(|one, other| other.cmp(one));
        Sweep { events, ..Sweep::default() }
    }

    fn advance(&mut self, until: u64) {
        while let Some((at, is_success, delta)) = self.events.pop_if(|event| event.0 < until) {
            let size = delta.unsigned_abs();
            if is_success {
                let others = self.open.remove(&size).filter(|count| *count > 1);
                self.open.extend(others.map(|count| (size, count - 1)));
                self.successes.push((at, size));
                self.total += delta;
                self.past.insert(self.total);
            } else {
                *self.begun.entry(size).or_default() += 1;
                *self.open.entry(size).or_default() += 1;
            }
        }
    }

    /// Whether the sizes of some additions that had not succeeded before `from` have this sum.
    fn has_sum(&self, from: u64, sum: u128, budget: &mut Budget) -> Result<bool, GaveUp> {
        if from == 0 {
            budget.spend(self.begun.len())?;
            return has_sum(&self.begun, sum, budget);
        }
        let recent = &self.successes[self.successes.partition_point(|(at, _)| *at < from)..];
        budget.spend(self.open.len() + recent.len())?;
        let mut sizes = self.open.clone();
        for (_, size) in recent {
            *sizes.entry(*size).or_default() += 1;
        }
        has_sum(&sizes, sum, budget)
    }
}

fn impossible(history: &Calls, (read, value): (usize, i128), (lowest, highest): (i128, i128), from: u64) -> Witness {
    let must: Vec<_> =
        additions(history).filter(|(index, _)| history[*index].succeeded_at().is_some_and(|at| at < from)).collect();
    let (sum, may) =
        (must.iter().map(|(_, delta)| delta).sum::<i128>(), optional(history, read, from).collect::<Vec<_>>());
    let range =
        if lowest == highest { lowest.to_string() } else { format!("a possible sum from {lowest} to {highest}") };
    let rule = if history[read].is_final { "a final read is no possible sum" } else { "a read is no possible sum" };
    let shown = must.iter().rev().take(4).rev().chain(may.iter().take(4)).map(|(index, _)| *index);
    let place = history[read].node.map_or_else(String::new, |node| format!(" at node {}", node.0));
    let others = match may.len() {
        0 => "No other addition can have taken effect".to_string(),
        count => format!("It may include any of the other additions ({count}), but no choice of them gives {value}"),
    };
    Witness::new(rule, format!("the read{place} returns {range}"), format!("it returned {value}"))
        .calls(shown.chain([read]))
        .because(format!("The additions that #{read} has to include ({}) have the sum {sum}.", must.len()))
        .because(others + ".")
}

/// Finds a read that returns less than an earlier one, although no negative addition can come between them.
fn goes_back(history: &Calls, begun: &Sums, done: &Sums) -> Option<Witness> {
    let mut ended: Vec<_> =
        reads(history).map(|(index, value)| (history[index].succeeded_at(), value, index)).collect();
    ended.sort_unstable();
    let mut ended = ended.into_iter().peekable();
    // The highest read for each sum of the negative additions that it has to include.
    let mut highest = BTreeMap::new();
    for (index, value) in reads(history) {
        while let Some((_, value, index)) = ended.next_if(|(at, ..)| *at < Some(history[index].invoked.order)) {
            let known = highest.entry(done.before(history[index].invoked.order)[0]).or_insert((value, index));
            *known = (value, index).max(*known);
        }
        let [down, _] = begun.before(history[index].succeeded_at()?);
        if let Some((before, earlier)) = highest.get(&down).copied().filter(|(before, _)| *before > value) {
            let expected = format!("a read returns at least {before}, as an earlier read did");
            let witness = Witness::new("the counter goes back", expected, format!("it returned {value}"));
            let reason = format!("#{earlier} ended before #{index} began, and no addition between them is negative.");
            return Some(witness.calls([earlier, index]).arrow(earlier, index, "ended before").because(reason));
        }
    }
    None
}

fn converges(history: &Calls, begun: &Sums) -> Verdict {
    if !reads(history).any(|(index, _)| history[index].is_final) {
        return Verdict::Undecided("no final read has succeeded".into());
    }
    let end = |index: usize| history[index].ended.unwrap_or(history[index].invoked).order;
    let ended = Sums::of(additions(history).map(|(index, delta)| (end(index), delta)));
    // Final reads have to agree if they follow the same additions, and overlap none.
    let mut firsts = BTreeMap::new();
    let differing = reads(history).filter(|(index, _)| history[*index].is_final).find_map(|(index, value)| {
        let sums = Some(begun.before(end(index))).filter(|sums| *sums == ended.before(history[index].invoked.order))?;
        let first = *firsts.entry(sums).or_insert((index, value));
        (first.1 != value).then_some((first, (index, value)))
    });
    differing.map_or(Verdict::Valid, |((first, one), (second, other))| {
        Witness::new(
            "the nodes do not converge",
            "all final reads return the same sum",
            format!("they returned {one} and {other}"),
        )
        .calls([first, second])
        .because(format!("#{first} and #{second} come after quiescence, and differ."))
        .into()
    })
}

impl Importable for Counter {
    const SPLITS: bool = true;

    fn operation(&mut self, entry: &Entry, _: &mut Names) -> Result<Option<Operation>, String> {
        let sign = match entry.function.as_str() {
            "add" | "incr" | "increment" => 1,
            "decr" | "decrement" => -1,
            "read" | "final-read" => return Ok(Some(Operation::Read)),
            _ => return Err(no_such(entry, "counter", "add and read")),
        };
        let delta = entry.value.as_i64().ok_or("an addition needs a whole number")?;
        Ok(Some(Operation::Add { delta: delta.saturating_mul(sign) }))
    }

    fn completion(&mut self, operation: &mut Operation, entry: &Entry, _: &mut Names) -> Result<Output, String> {
        if *operation != Operation::Read {
            return Ok(Output::AddOk);
        }
        let value = entry.value.as_i64().or(entry.value.is_null().then_some(0));
        Ok(Output::ReadOk { value: value.ok_or("a read has to return a whole number")? })
    }

    fn returns_a_value(operation: &Operation) -> bool {
        *operation == Operation::Read
    }

    fn begin_with(&mut self, value: &Value, _: &mut Names) -> Result<(), String> {
        self.initial = value.as_i64().ok_or("a counter begins with a whole number")?.into();
        Ok(())
    }

    fn likely_initial(&self, history: &Calls, culprit: usize) -> Option<i128> {
        let (_, value) = reads(history).next().filter(|(first, _)| *first == culprit && self.initial == 0)?;
        let earlier = additions(history).filter(|(index, _)| history[*index].precedes(&history[culprit]));
        Some(value - earlier.map(|(_, delta)| delta).sum::<i128>()).filter(|initial| *initial > 0)
    }

    fn may_be_final(operation: &Operation) -> bool {
        *operation == Operation::Read
    }
}
