//! Compares both searches for an order (`any_order.rs`, `history/linearizable.rs`) with `porcupine-rs`, on random histories.
//!
//! Clients use a store that executes each request at a random moment. Some give up, and their request takes effect later or
//! never. In most histories some answers are stale or made up, which another order may or may not explain.

use std::collections::BTreeMap;

use super::any_order::{AnyOrder, Explained};
use super::history::History;
use crate::base::ids::ClientId;
use crate::base::random::{below, prf};
use crate::config::own_workload::{Model, OwnWorkload, Workload};
use crate::config::workload::{Code, Operation, OperationKind};
use crate::history::budget::Budget;
use crate::history::linearizable::{self, Found, Item, Overwrite};

const HISTORIES: u64 = 2000;
/// Few values, so that different writes explain the same read.
const VALUES: u64 = 4;

const READ: Code = Code(*b"read");
const WRITE: Code = Code(*b"writ");
const SWAP: Code = Code(*b"swap");
/// Adds one if the register has the value, and says whether it had.
const BUMP: Code = Code(*b"bump");

/// Two registers. `APART` says whether the search may take them one by one.
#[derive(Clone, Debug, Default, Hash, PartialEq, Eq, PartialOrd, Ord)]
struct Registers<const APART: bool>([u64; 2]);

impl<const APART: bool> Workload for Registers<APART> {
    const INDEPENDENT_KEYS: bool = APART;

    fn operation(_: ClientId, below: &mut dyn FnMut(u64) -> u64) -> OperationKind {
        let code = [READ, READ, WRITE, SWAP, BUMP][below(5) as usize];
        OperationKind::Own { code, key: below(2) as u16, value: below(VALUES) }
    }

    fn execute(&mut self, operation: &OperationKind) -> u64 {
        let OperationKind::Own { code, key, value } = *operation else { unreachable!("no client asks for it") };
        let register = &mut self.0[usize::from(key)];
        let (after, answer) = match code {
            READ => (*register, *register),
            WRITE => (value, 0),
            SWAP => (value, *register),
            _ if *register == value => ((value + 1) % VALUES, 1),
            _ => (*register, 0),
        };
        *register = after;
        answer
    }
}

/// porcupine always searches both registers together, so it also checks the search by keys.
impl porcupine_rs::Model for Registers<false> {
    type State = Self;
    /// An operation and its answer, if it has one.
    type Op = (OperationKind, Option<u64>);
    type Metadata = ();

    fn init() -> Self {
        Self::default()
    }

    fn step(state: &Self, (operation, answer): &Self::Op) -> (bool, Self) {
        let mut next = state.clone();
        let result = next.execute(operation);
        (answer.is_none_or(|answer| answer == result), next)
    }
}

impl crate::history::Model for Registers<false> {
    type Operation = OperationKind;
    type Output = u64;

    fn step(&self, operation: &OperationKind) -> impl IntoIterator<Item = (u64, Self)> {
        let mut next = self.clone();
        [(next.execute(operation), next)]
    }

    fn only_reads(operation: &OperationKind, _: Option<&u64>) -> bool {
        matches!(operation, OperationKind::Own { code: READ, .. })
    }
}

/// What a client sees. Requests are numbered in the order in which they are sent.
#[derive(Clone, Copy, Debug)]
enum Event {
    Asks(ClientId, OperationKind),
    Hears { request: usize, answer: u64 },
    GivesUp(ClientId),
}

/// A random history, and whether all its answers are the store's.
fn history(seed: u64) -> (Vec<Event>, bool) {
    let mut draws = 0;
    let mut draw = |bound| {
        draws += 1;
        below(prf(seed, draws, 0, 0), bound)
    };
    let (clients, wrong_percent) = (2 + draw(4), [0, 5, 20][draw(3) as usize]);
    let (mut store, mut stale) = (Registers::<false>::default(), Registers::<false>::default());
    let (mut events, mut abandoned, mut requests) = (Vec::new(), Vec::new(), 0);
    let mut waiting = BTreeMap::new();
    for _ in 0..20 + draw(60) {
        if draw(10) == 0 {
            stale = store.clone();
        }
        if draw(10) == 0 {
            abandoned.pop().map(|operation| store.execute(&operation));
        }
        let client = ClientId(draw(clients) as u16);
        match waiting.remove(&client) {
            None => {
                let operation = Registers::<false>::operation(client, &mut draw);
                events.push(Event::Asks(client, operation));
                waiting.insert(client, (requests, operation, None));
                requests += 1;
            }
            Some((_, operation, result)) if draw(12) == 0 => {
                events.push(Event::GivesUp(client));
                abandoned.extend(result.is_none().then_some(operation));
            }
            Some((request, operation, None)) => {
                let result = match (draw(100) < wrong_percent, draw(2)) {
                    (false, _) => store.execute(&operation),
                    (true, 0) => stale.execute(&operation),
                    (true, _) => draw(VALUES),
                };
                waiting.insert(client, (request, operation, Some(result)));
            }
            Some((request, _, Some(answer))) => events.push(Event::Hears { request, answer }),
        }
    }
    (events, wrong_percent == 0)
}

/// How many events the search explains, and what it says to the next one; `Yes` if there is none.
fn search<W: Workload>(events: &[Event]) -> (usize, Explained) {
    let (mut history, mut search) = (History::default(), AnyOrder::default());
    search.reset(&Model::new(Some(OwnWorkload::of::<W>())));
    for (place, event) in events.iter().enumerate() {
        match *event {
            Event::Asks(client, kind) => history.invoked(client, 1, place as u32, Operation { tenant: 0, kind }),
            Event::GivesUp(client) => history.client_gave_up(client),
            Event::Hears { request, answer } => match search.answered(&history, request, answer) {
                Explained::Yes => history.answered(Some(request), 0),
                said => return (place, said),
            },
        }
    }
    (events.len(), Explained::Yes)
}

/// What the search of whole histories says.
fn search_whole(events: &[Event]) -> Explained {
    let mut items = Vec::new();
    for (invoked, event) in (0..).zip(events) {
        match event {
            Event::Asks(_, operation) => {
                let index = items.len();
                items.push(Item {
                    index,
                    operation,
                    output: None,
                    invoked,
                    ended: None,
                    repeats: false,
                    overwrite: Overwrite::No,
                });
            }
            Event::Hears { request, answer } => {
                items[*request].output = Some(answer);
                items[*request].ended = Some(invoked);
            }
            Event::GivesUp(_) => {}
        }
    }
    match linearizable::search(&items, &[Registers::<false>::default()], 1 << 20, &mut Budget::of(1 << 20)) {
        Found::Order => Explained::Yes,
        Found::Refuted { .. } => Explained::No,
        Found::GaveUp { .. } => Explained::Undecided,
    }
}

/// A request without an answer ends after all others. So it may also take effect last, where nobody sees it.
fn porcupine_accepts(events: &[Event]) -> bool {
    let mut operations = Vec::<porcupine_rs::Operation<Registers<false>>>::new();
    for (time, event) in (0..).zip(events) {
        match *event {
            Event::Asks(_, operation) => operations.push(porcupine_rs::Operation {
                client_id: None,
                call_time: time,
                return_time: events.len() as i64,
                op: (operation, None),
                metadata: None,
            }),
            Event::Hears { request, answer } => {
                (operations[request].return_time, operations[request].op.1) = (time, Some(answer));
            }
            Event::GivesUp(_) => {}
        }
    }
    porcupine_rs::check_operations(&operations)
}

fn compare<W: Workload>() {
    // Each by whether a client gave up in the part that was explained.
    let (mut accepted, mut rejected, mut undecided) = ([0; 2], [0; 2], [0; 2]);
    for seed in 0..HISTORIES {
        let (events, honest) = history(seed);
        let (place, said) = search::<W>(&events);
        let explained = &events[..place];
        assert!(porcupine_accepts(explained), "seed {seed}: only porcupine rejects {explained:?}");
        let counts = match said {
            Explained::Yes => &mut accepted,
            Explained::Undecided => &mut undecided,
            Explained::No => {
                let wrong = &events[..=place];
                assert!(!honest, "seed {seed}: the store's own order explains {wrong:?}");
                assert!(!porcupine_accepts(wrong), "seed {seed}: only porcupine accepts {wrong:?}");
                &mut rejected
            }
        };
        counts[usize::from(explained.iter().any(|event| matches!(event, Event::GivesUp(_))))] += 1;
    }
    let counts = format!("accepted {accepted:?}, rejected {rejected:?}, undecided {undecided:?}");
    println!("{counts}");
    assert!(accepted.iter().chain(&rejected).all(|count| *count >= HISTORIES / 50), "{counts}");
    assert!(undecided.iter().sum::<u64>() <= HISTORIES / 50, "{counts}");
}

#[test]
fn porcupine_rejects_the_same_histories_at_the_same_answer() {
    compare::<Registers<false>>();
}

#[test]
fn porcupine_agrees_with_the_search_by_keys() {
    compare::<Registers<true>>();
}

#[test]
fn porcupine_agrees_with_the_search_of_whole_histories() {
    for seed in 0..HISTORIES {
        let (events, _) = history(seed);
        let expected = if porcupine_accepts(&events) { Explained::Yes } else { Explained::No };
        assert_eq!(search_whole(&events), expected, "seed {seed}: {events:?}");
    }
}
