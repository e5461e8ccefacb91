//! A queue: every acknowledged element comes out, and nothing else does. The final reads dequeue until it is empty.
//!
//! A dequeue with an unknown outcome may have taken an element, so each such dequeue excuses one missing element. The
//! elements of a file need not be unique.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::peaks::Peaks;
use super::replies::{conforms, field, list, no_such};
use crate::base::ids::ClientId;
use crate::history::import::{Entry, Importable, Names};
use crate::history::proof::{Proof, Proven};
use crate::history::{End, Footprint, History, Model, StateMachine, Turn, Verdict, Witness, Workload};

/// The final reads give up on a queue that has delivered this many elements for each enqueue.
const DELIVERIES_MAX: u64 = 8;

type Calls = History<Operation, Output>;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Operation {
    Enqueue {
        element: u64,
    },
    Dequeue,
    /// Dequeues all elements. Only files have it.
    Drain,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type")]
pub(crate) enum Output {
    #[serde(rename = "enqueue_ok")]
    Enqueued,
    /// Without an element, the queue was empty.
    #[serde(rename = "dequeue_ok")]
    Dequeued { element: Option<u64> },
    #[serde(rename = "drain_ok")]
    Drained { elements: Vec<u64> },
}

impl Output {
    pub(super) fn elements(&self) -> &[u64] {
        match self {
            Output::Enqueued => &[],
            Output::Dequeued { element } => element.as_slice(),
            Output::Drained { elements } => elements,
        }
    }
}

/// The queue on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct State(Vec<u64>);

impl Model for State {
    type Operation = Operation;
    type Output = Output;

    fn step(&self, operation: &Operation) -> impl IntoIterator<Item = (Output, Self)> {
        let mut all = self.0.iter().copied();
        [match *operation {
            Operation::Enqueue { element } => (Output::Enqueued, State(all.chain([element]).collect())),
            Operation::Dequeue => (Output::Dequeued { element: all.next() }, State(all.collect())),
            Operation::Drain => (Output::Drained { elements: all.collect() }, State::default()),
        }]
    }
}

/// Each level also requires what the earlier ones do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Delivery {
    AtLeastOnce,
    ExactlyOnce,
    Fifo,
}

/// The workload.
#[derive(Clone, Debug)]
pub(crate) struct Queue {
    delivery: Delivery,
    enqueues: u64,
    deliveries: u64,
    /// The first `key` of a file.
    key: Option<Value>,
}

impl Queue {
    pub(super) fn new(delivery: Delivery) -> Self {
        Queue { delivery, enqueues: 0, deliveries: 0, key: None }
    }

    /// Finds a dequeue of an element that was not in the queue.
    fn check_origins(&self, history: &Calls, element: u64, trip: &Trip) -> Option<Witness> {
        trip.dequeues.iter().enumerate().find_map(|(place, &index)| {
            let is_early = |enqueue: &usize| history[index].precedes(&history[*enqueue]);
            let (rule, why, other) = match (trip.enqueues.first(), trip.failed) {
                (None, None) => ("an element is invented", "although nobody enqueued it".into(), None),
                (None, Some(by)) => {
                    ("a failed enqueue takes effect", format!("although #{by} failed to enqueue it"), Some(by))
                }
                (Some(by), _) if is_early(by) => {
                    ("an element is invented", format!("before #{by} enqueues it"), Some(*by))
                }
                _ if self.delivery > Delivery::AtLeastOnce && trip.enqueues.get(place).is_none_or(is_early) => {
                    let by = trip.dequeues[place - 1];
                    ("an element is duplicated", format!("although #{by} has dequeued it"), Some(by))
                }
                _ => return None,
            };
            let seen = format!("client {} dequeued {element} {why}", history[index].client);
            let witness = Witness::new(rule, "a dequeue returns an element that is in the queue", seen);
            Some(witness.calls(other).calls([index]).because(format!("#{index} returns {element} {why}.")))
        })
    }
}

impl Workload for Queue {
    type Operation = Operation;
    type Output = Output;

    fn invariant(&self) -> &'static str {
        "queue"
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> Operation {
        // In some runs the queue grows, and in others it is often empty.
        if turn.below(10) < 3 + turn.per_run("dequeues", 3) {
            return Operation::Dequeue;
        }
        self.enqueues += 1;
        Operation::Enqueue { element: turn.unique() }
    }

    fn succeeded(&mut self, _: ClientId, _: &Operation, output: &Output) {
        self.deliveries += output.elements().len() as u64;
    }

    fn final_reads(&self) -> Vec<Operation> {
        vec![Operation::Dequeue]
    }

    fn next_final_read(&self, _: &Operation, output: &Output) -> Option<Operation> {
        let goes_on = !output.elements().is_empty() && self.deliveries <= DELIVERIES_MAX * self.enqueues;
        goes_on.then_some(Operation::Dequeue)
    }

    fn prove_service(&self, proof: &mut Proof<'_, Operation, Output>) -> Proven {
        const UNSEEN: &str = "a new element never comes out";
        let (old, mut enqueued, mut taken) = (proof.fresh(), 0, BTreeSet::new());
        proof.until(|proof| {
            proof.ask(|element| Operation::Enqueue { element })?;
            enqueued += 1;
            drain(proof, &mut taken)?;
            proof.require(taken.last() > Some(&old), UNSEEN)
        })?;
        proof.until(|proof| {
            let is_empty = drain(proof, &mut taken)?;
            proof.require(is_empty, "the queue never becomes empty")?;
            let unknown =
                proof.calls().iter().filter(|it| it.operation == Operation::Dequeue && it.end == End::Unknown);
            proof.require(taken.range(old..).count() + unknown.count() >= enqueued, UNSEEN)
        })
    }

    fn check(&self, history: &Calls) -> Verdict {
        let trips = trips(history);
        let of_origins = trips.iter().filter_map(|(element, trip)| self.check_origins(history, *element, trip));
        let first = of_origins.min_by_key(|witness| witness.calls.last().copied());
        let of_order = || (self.delivery == Delivery::Fifo).then(|| check_order(history, &trips))?;
        first.or_else(of_order).map_or_else(|| check_losses(history, &trips), Verdict::from)
    }

    fn examined(&self, history: &Calls) -> (u64, &'static str) {
        (history.succeeded().map(|(.., output)| output.elements().len() as u64).sum(), "dequeued elements")
    }

    fn describe(&self, operation: &Operation, output: Option<&Output>) -> String {
        match (operation, output.map(Output::elements)) {
            (Operation::Enqueue { element }, _) => format!("enqueue {element}"),
            (Operation::Dequeue, None) => "dequeue".into(),
            (Operation::Dequeue, Some([])) => "dequeue \u{2192} empty".into(),
            (Operation::Dequeue, Some(all)) => format!("dequeue \u{2192} {}", list(all)),
            (Operation::Drain, None) => "drain".into(),
            (Operation::Drain, Some(all)) => format!("drain \u{2192} [{}]", list(all)),
        }
    }

    fn footprint(&self, operation: &Operation, output: Option<&Output>) -> Footprint {
        match operation {
            Operation::Enqueue { element } => Footprint::of("enqueue", 0).writing(*element),
            _ => Footprint::of("dequeue", 0).reading(output.and_then(|output| output.elements().last().copied())),
        }
    }

    fn state_machine(&self) -> Option<StateMachine> {
        Some(StateMachine::of(State::default()))
    }

    fn output(&self, operation: &Operation, reply: &Value) -> Result<Output, String> {
        if let Operation::Enqueue { .. } = operation {
            return conforms(reply, "enqueue", None).map(|()| Output::Enqueued);
        }
        conforms(reply, "dequeue", Some("element"))?;
        Ok(Output::Dequeued { element: field(reply, &["element"])? })
    }

    fn in_jepsen(&self, operation: &Operation, output: Option<&Output>) -> (&'static str, Value) {
        match operation {
            Operation::Enqueue { element } => ("enqueue", json!(element)),
            Operation::Dequeue => ("dequeue", json!(output.and_then(|output| output.elements().first()))),
            Operation::Drain => ("drain", json!(output.map(Output::elements))),
        }
    }
}

/// Dequeues in a proof until an element comes again, or none comes. Returns whether the queue is empty.
fn drain(proof: &mut Proof<'_, Operation, Output>, taken: &mut BTreeSet<u64>) -> Proven<bool> {
    loop {
        match proof.ask(|_| Operation::Dequeue)?.elements().first() {
            Some(element) if taken.insert(*element) => {}
            element => return Ok(element.is_none()),
        }
    }
}

/// The calls that concern one element.
#[derive(Default)]
struct Trip {
    /// Those that have not failed, in the order of their beginnings.
    enqueues: Vec<usize>,
    failed: Option<usize>,
    /// In the order of their ends.
    dequeues: Vec<usize>,
}

fn trips(history: &Calls) -> BTreeMap<u64, Trip> {
    let mut trips = BTreeMap::<u64, Trip>::new();
    for (index, call) in history.iter().enumerate() {
        match call.operation {
            Operation::Enqueue { element } if call.has_failed() => {
                trips.entry(element).or_default().failed = Some(index);
            }
            Operation::Enqueue { element } => trips.entry(element).or_default().enqueues.push(index),
            _ => {
                for element in call.output().into_iter().flat_map(Output::elements) {
                    trips.entry(*element).or_default().dequeues.push(index);
                }
            }
        }
    }
    for trip in trips.values_mut() {
        trip.dequeues.sort_by_key(|index| history[*index].succeeded_at());
    }
    trips
}

/// Finds a dequeue that passes over an element: that element was ahead in the queue, and only a later dequeue took it.
/// Elements that were enqueued more than once are left out.
fn check_order(history: &Calls, trips: &BTreeMap<u64, Trip>) -> Option<Witness> {
    let single = |trip: &Trip| match (&trip.enqueues[..], &trip.dequeues[..]) {
        ([enqueue], [dequeue]) => Some((*enqueue, *dequeue)),
        _ => None,
    };
    let stays = |(enqueue, dequeue): (usize, usize)| Some((history[enqueue].succeeded_at()?, dequeue as u64, enqueue));
    // Calls are in the order of their beginnings, so the highest index is the dequeue that began last.
    let latest = Peaks::of(trips.values().filter_map(single).filter_map(stays));
    history.succeeded().find_map(|(index, call, output)| {
        let is_empty = *output == Output::Dequeued { element: None };
        let enqueues = output.elements().iter().filter_map(|element| single(&trips[element])).map(|it| it.0);
        // The element that was passed over was in the queue before this call began.
        let behind = if is_empty { index } else { enqueues.max()? };
        let (taker, ahead) = latest.before(history[behind].invoked.order)?;
        let taker = Some(taker as usize).filter(|taker| call.precedes(&history[*taker]))?;
        let Operation::Enqueue { element } = history[ahead].operation else { return None };
        let (rule, got) = match history[behind].operation {
            Operation::Enqueue { element } => ("elements are reordered", element.to_string()),
            _ => ("a queue with an element seems empty", "nothing".into()),
        };
        let expected = format!("{element} is ahead in the queue, and comes out first");
        let witness = Witness::new(rule, expected, format!("client {} dequeued {got}", call.client));
        let witness = witness.calls([ahead, behind, index, taker]).arrow(ahead, behind, "ended before");
        let witness = witness.because(format!("#{ahead} enqueued {element} before #{behind} began."));
        let reason = format!("#{index} returns {got}, and ends before #{taker} begins, which returns {element}.");
        Some(witness.arrow(index, taker, "ended before").because(reason))
    })
}

/// The acknowledged enqueues whose elements never came out, each with its element.
fn missing(history: &Calls, trips: &BTreeMap<u64, Trip>) -> Vec<(usize, u64)> {
    let mut missing = Vec::new();
    for (element, trip) in trips {
        let mut acknowledged: Vec<_> =
            trip.enqueues.iter().filter_map(|index| Some((history[*index].succeeded_at()?, *index))).collect();
        acknowledged.sort_unstable();
        missing.extend(acknowledged.iter().skip(trip.dequeues.len()).map(|(_, index)| (*index, *element)));
    }
    missing.sort_unstable();
    missing
}

fn check_losses(history: &Calls, trips: &BTreeMap<u64, Trip>) -> Verdict {
    let missing = missing(history, trips);
    let Some((_, first)) = missing.first() else { return Verdict::Valid };
    let unknown = |wanted| history.iter().filter(|call| call.operation == wanted && call.end == End::Unknown).count();
    if unknown(Operation::Drain) > 0 {
        return Verdict::Undecided(format!("a drain with an unknown outcome may have taken the element {first}"));
    }
    let drains = history.succeeded().filter(|(_, call, output)| {
        call.operation == Operation::Drain || call.is_final && **output == Output::Dequeued { element: None }
    });
    let drain = drains.last().map(|(index, ..)| index);
    let (lost, later): (Vec<_>, Vec<_>) =
        missing.iter().copied().partition(|it| drain.is_some_and(|drain| history[it.0].precedes(&history[drain])));
    let excused = unknown(Operation::Dequeue);
    if drain.is_some() && missing.len() <= excused {
        return Verdict::Valid;
    }
    let Some(drain) = drain.filter(|_| lost.len() > excused) else {
        let undecided = |(_, element): &(usize, u64)| format!("the queue was not drained after it got {element}");
        return later.first().map(undecided).map_or(Verdict::Valid, Verdict::Undecided);
    };
    let ((by, element), all) = (lost[0], list(&lost.iter().map(|it| it.1).collect::<Vec<_>>()));
    let seen = format!("the queue was drained, and no dequeue returned {{{all}}}");
    let mut witness = Witness::new("an element is lost", "every acknowledged element comes out", seen)
        .calls([by, drain])
        .arrow(by, drain, "ended before")
        .because(format!("#{by} enqueued {element} before #{drain} left the queue empty, but no dequeue returns it."));
    if excused > 0 {
        let count = lost.len();
        witness = witness.because(format!("Dequeues with an unknown outcome explain {excused} of {count} losses."));
    }
    witness.into()
}

impl Importable for Queue {
    fn operation(&mut self, entry: &Entry, names: &mut Names) -> Result<Option<Operation>, String> {
        if entry.key.as_ref().is_some_and(|key| self.key.get_or_insert_with(|| key.clone()) != key) {
            names.doubt(entry, "names a second queue by its `key`; give each queue a file of its own");
        }
        match entry.function.as_str() {
            "enqueue" if entry.value.is_null() => Err("an enqueue needs a value".into()),
            "enqueue" => Ok(Some(Operation::Enqueue { element: names.number(&entry.value) })),
            "dequeue" => Ok(Some(Operation::Dequeue)),
            "drain" => Ok(Some(Operation::Drain)),
            _ => Err(no_such(entry, "queue", "enqueue, dequeue and drain")),
        }
    }

    fn completion(&mut self, operation: &mut Operation, entry: &Entry, names: &mut Names) -> Result<Output, String> {
        let value = &entry.value;
        Ok(match operation {
            Operation::Enqueue { .. } => Output::Enqueued,
            Operation::Dequeue => Output::Dequeued { element: (!value.is_null()).then(|| names.number(value)) },
            Operation::Drain => Output::Drained { elements: names.numbers(value)? },
        })
    }

    fn returns_a_value(operation: &Operation) -> bool {
        !matches!(operation, Operation::Enqueue { .. })
    }

    fn may_be_final(operation: &Operation) -> bool {
        !matches!(operation, Operation::Enqueue { .. })
    }

    /// Jepsen counts every missing element as lost, so a file with one is never valid.
    fn unchecked(history: &Calls) -> Option<String> {
        let (_, element) = *missing(history, &trips(history)).first()?;
        Some(format!("the element {element} never came out, but a dequeue with an unknown outcome may have taken it"))
    }
}
