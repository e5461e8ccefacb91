//! Tests that broken stores never pass, that long histories of correct ones are decided, and that work is bounded.

use std::cell::Cell;

use serde_json::json;

use super::transactions::{self, Level, Step};
use super::{Counter, Modelled, Register, Transactions, bank, counter, lock, named, names, queue, register, watch};
use crate::base::ids::{ClientId, ReplicaId};
use crate::base::random::{below, prf};
use crate::history::recorder::{Caller, Record, Recorder};
use crate::history::{End, History, Model, Turn, Verdict, Workload};

const CALLER: Caller = Caller { client: ClientId(0), process: 0, node: ReplicaId(0) };

#[derive(Clone, Copy, Debug, PartialEq)]
enum Store {
    Correct,
    StoresNothing,
    OnlyFails,
    /// Loses the write with this number, counted from 0.
    Loses(usize),
}

/// One client writes four times, and makes the final reads after each write.
fn verdict_on(store: Store, mut recorder: Box<dyn Record>, seed: u64) -> Verdict {
    let mut machine = recorder.state_machine().expect("a state machine");
    let mut values = 0;
    let mut writes = 0;
    // A client that never gets a lock never writes.
    for turn in 0..200 {
        let (first, _) =
            recorder.generate(&mut Turn::new(CALLER.client, 1, [prf(seed, turn, 0, 0), seed], &mut values));
        let mut calls = vec![(first, false)];
        while let Some((chosen, is_final)) = calls.pop() {
            let (call, request) = recorder.invoke(chosen, CALLER, is_final, (0, 0));
            let text = request.to_string();
            let kinds =
                ["write", "add", "broadcast", "send", "append", "\"w\"", "generate", "put", "transfer", "enqueue"];
            let is_write = !is_final && kinds.iter().any(|kind| text.contains(kind));
            let mut next = machine.clone();
            let reply = next.execute(text.as_bytes()).expect("a request");
            let is_write = is_write && reply["type"] != "refused";
            if store != Store::StoresNothing && !(is_write && store == Store::Loses(writes)) {
                machine = next;
            }
            recorder.end(
                call,
                if store == Store::OnlyFails { End::Fail } else { End::Ok(&reply) },
                CALLER.node,
                (0, 0),
            );
            let reads = if is_write { recorder.final_reads() } else { Vec::from_iter(recorder.next_final_read(call)) };
            calls.extend(reads.into_iter().map(|read| (read, true)));
            writes += usize::from(is_write);
        }
        if writes == 4 {
            break;
        }
    }
    recorder.check()
}

#[test]
fn no_broken_store_is_valid() {
    // These have no data that a final read could miss.
    let stores = names().filter(|name| !["echo", "mutex"].contains(name));
    for (name, seed) in stores.flat_map(|name| (0..10).map(move |seed| (name, seed))) {
        for store in [Store::Correct, Store::StoresNothing, Store::OnlyFails, Store::Loses(0), Store::Loses(3)] {
            let recorder = named(name, None).expect("a workload").clients().recorder.expect("a recorder");
            let verdict = verdict_on(store, recorder, seed);
            assert_eq!(verdict == Verdict::Valid, store == Store::Correct, "{name}, {store:?}, {seed}: {verdict:?}");
        }
    }
}

#[test]
fn an_own_workload_that_has_examined_nothing_is_undecided() {
    let own = Modelled::new(counter::State::default(), |_| counter::Operation::Add { delta: 1 });
    assert_eq!(verdict_on(Store::Correct, Box::new(Recorder::new(own.clone())), 0), Verdict::Valid);
    assert!(matches!(verdict_on(Store::OnlyFails, Box::new(Recorder::new(own)), 0), Verdict::Undecided(_)));
}

#[test]
fn a_maelstrom_node_has_to_reply_with_the_type_of_its_request() {
    for (name, seed) in names().filter(|name| *name != "echo").flat_map(|name| (0..20).map(move |seed| (name, seed))) {
        let mut recorder = named(name, None).expect("a workload").clients().recorder.expect("a recorder");
        let (chosen, _) = recorder.generate(&mut Turn::new(CALLER.client, 1, [seed, 0], &mut 0));
        let (call, request) = recorder.invoke(chosen, CALLER, false, (0, 0));
        let kind = request["type"].as_str().expect("a type");
        let mut reply = json!({
            "type": format!("{kind}_ok"), "in_reply_to": 1, "value": name.contains("counter").then_some(0),
            "messages": [], "offset": 0, "msgs": {}, "offsets": {}, "txn": request["txn"], "id": 0,
            "revision": 1, "events": [], "balances": {}, "token": 1, "element": null,
        });
        assert_eq!(recorder.fits(call, &reply), Ok(()), "{request}");
        reply["type"] = kind.into();
        assert!(recorder.fits(call, &reply).is_err(), "{request}");
    }
}

/// Five clients use a store, and one call in twenty times out. `execute` also gets a random number; `None` fails.
fn history_of<W: Workload>(
    mut workload: W,
    (seed, length): (u64, usize),
    mut execute: impl FnMut(&W::Operation, u64) -> Option<W::Output>,
) -> History<W::Operation, W::Output> {
    let mut history = History::default();
    let mut clients = [0, 1, 2, 3, 4].map(|process| (process, 0, None));
    let mut step = 0;
    while history.len() < length || clients.iter().any(|client| client.2.is_some()) {
        step += 1;
        let draw = |topic, bound| below(prf(seed, step, topic, 0), bound);
        let client = ClientId(draw(0, 5) as u16);
        let (process, values, open) = &mut clients[client.index()];
        match open.take() {
            None if history.len() < length => {
                let operation = workload.generate(&mut Turn::new(client, 5, [draw(1, u64::MAX), seed], values));
                *open = Some((history.invoke(*process, operation), None));
            }
            None => {}
            Some(_) if draw(2, 40) == 0 => *process += 5,
            Some((index, None)) => *open = Some((index, Some(execute(&history[index].operation, draw(3, u64::MAX))))),
            Some((index, Some(output))) => {
                if let Some(output) = &output {
                    workload.succeeded(client, &history[index].operation, output);
                }
                history.end(index, output.map_or(End::Fail, End::Ok));
            }
        }
    }
    history
}

/// Whether the histories of a correct store with timeouts are valid, up to a long one that ends with the final reads.
fn stays_valid<M: Model + Default>(
    workload: &impl Workload<Operation = M::Operation, Output = M::Output>,
    most: usize,
) {
    for size in (0..100).map(|seed| (seed, 150)).chain([(1, most)]) {
        let mut state = M::default();
        let mut history = history_of(workload.clone(), size, |operation, _| Some(state.apply(operation)));
        let mut reads = workload.final_reads();
        while let Some(read) = reads.pop() {
            let (output, index) = (state.apply(&read), history.invoke(0, read.clone()));
            reads.extend(workload.next_final_read(&read, &output));
            history.make_final(index);
            history.end(index, End::Ok(output));
        }
        assert_eq!(workload.check(&history), Verdict::Valid, "{}, {size:?}", workload.invariant());
        assert!(size.1 < most || workload.examined(&history).0 > 0, "{}", workload.invariant());
    }
}

#[test]
fn watches_banks_locks_and_queues_with_timeouts_are_valid() {
    stays_valid::<watch::State>(&watch::Watch::default(), 5_000);
    stays_valid::<bank::State>(&bank::Bank::new(false), 5_000);
    stays_valid::<lock::State<true>>(&lock::Lock::new(true), 5_000);
    stays_valid::<lock::State<false>>(&lock::Lock::new(false), 5_000);
    stays_valid::<queue::State>(&queue::Queue::new(queue::Delivery::Fifo), 5_000);
}

#[test]
fn a_lease_breaks_a_mutex_and_needs_its_fence() {
    let is_caught = |has_fencing: bool, seed| {
        let (workload, mut state) = (lock::Lock::new(has_fencing), lock::State::<true>::default());
        let history = history_of(workload.clone(), (seed, 150), |operation, _| {
            Some(match *operation {
                lock::Operation::Write { value, .. } => state.apply(&lock::Operation::Write { token: 0, value }),
                _ => state.apply(operation),
            })
        });
        let rule = if has_fencing { "a write with a stale token is accepted" } else { "the lock has two holders" };
        matches!(workload.check(&history), Verdict::Invalid(witness) if witness.rule == rule)
    };
    for has_fencing in [false, true] {
        assert!((0..20).filter(|seed| is_caught(has_fencing, *seed)).count() >= 15, "{has_fencing}");
    }
}

/// A database at this level, whose snapshots lag by up to 20 commits where the level allows that.
fn database(level: &str) -> impl FnMut(&transactions::Transaction, u64) -> Option<Vec<Step>> {
    let mut states = vec![transactions::State::default()];
    let mut written = [0; 5];
    move |transaction, draw| {
        let latest = states.len() - 1;
        let writes = transaction.steps.iter().filter(|step| step.written().is_some());
        let keys: Vec<usize> = writes.map(|step| step.key() as usize).collect();
        let may_lag = level == "snapshot-isolation" || level == "serializable" && keys.is_empty();
        let snapshot = latest.saturating_sub(if may_lag { (draw % 40).saturating_sub(19) as usize } else { 0 });
        if keys.iter().any(|key| written[*key] > snapshot) {
            return None;
        }
        states.push(states[latest].clone());
        states[latest + 1].apply(transaction);
        for key in keys {
            written[key] = latest + 1;
        }
        Some(states[snapshot].clone().apply(transaction))
    }
}

#[test]
fn transactions_of_correct_databases_are_valid() {
    for level in ["strict-serializable", "strong-snapshot-isolation", "serializable", "snapshot-isolation"] {
        let workload = Transactions::on_registers(Level::named(level));
        for size in (0..50).map(|seed| (seed, 150)).chain([(0, 5_000)]) {
            let history = history_of(workload.clone(), size, database(level));
            assert_eq!(workload.check(&history), Verdict::Valid, "{level}, {size:?}");
        }
    }
    for (seed, level) in (0..).zip(Level::NAMES) {
        let is_weak = !["serializable", "strong", "repeatable"].iter().any(|word| level.contains(word));
        for make in [Transactions::on_lists, Transactions::on_registers] {
            let workload = make(Level::named(level));
            let database = database(if is_weak { "snapshot-isolation" } else { "strict-serializable" });
            assert_eq!(workload.check(&history_of(workload.clone(), (seed, 150), database)), Verdict::Valid, "{level}");
        }
    }
}

#[test]
fn a_counter_whose_reads_see_any_of_the_additions_is_valid() {
    let workload = Counter::eventual().with_decrements();
    for seed in 0..50 {
        let mut deltas = Vec::new();
        let mut history = history_of(workload.clone(), (seed, 150), |operation, draw| {
            if let counter::Operation::Add { delta } = operation {
                deltas.push(*delta);
                return Some(counter::Output::AddOk);
            }
            let seen = (0..).zip(&deltas).filter(|(place, _)| draw.rotate_left(*place) & 1 == 1);
            Some(counter::Output::ReadOk { value: seen.map(|(_, delta)| delta).sum() })
        });
        let read = history.invoke(0, counter::Operation::Read);
        history.make_final(read);
        history.end(read, End::Ok(counter::Output::ReadOk { value: deltas.iter().sum() }));
        assert_eq!(workload.check(&history), Verdict::Valid, "{seed}");
    }
}

#[test]
fn a_stale_read_is_found_among_hundreds_of_timeouts_with_repeated_values() {
    use register::{Operation, Output, State};
    let generate = |turn: &mut Turn<'_>| match turn.below(3) {
        0 => Operation::Read { key: 0 },
        1 => Operation::Write { key: 0, value: turn.below(5) },
        _ => Operation::Cas { key: 0, from: turn.below(5), to: turn.below(5) },
    };
    let mut state = State::default();
    let execute = |operation: &Operation, _| Some(state.apply(operation)).filter(|it| *it != Output::CasMismatch);
    let correct = history_of(Modelled::new(State::default(), generate), (1, 10_000), execute);
    for (read, workload) in
        [7, 8].into_iter().flat_map(|read| [(read, Register::linearizable()), (read, Register::sequential())])
    {
        let mut history = correct.clone();
        for value in [7, 8] {
            let index = history.invoke(u32::MAX, Operation::Write { key: 0, value });
            history.end(index, End::Ok(Output::WriteOk));
        }
        let index = history.invoke(u32::MAX, Operation::Read { key: 0 });
        history.end(index, End::Ok(Output::ReadOk { value: Some(read) }));
        match workload.check(&history) {
            Verdict::Invalid(witness) => assert_eq!((read, witness.calls), (7, vec![index - 2, index - 1, index])),
            verdict => assert_eq!((read, verdict), (8, Verdict::Valid)),
        }
    }
}

thread_local! {
    static STEPS: Cell<u64> = const { Cell::new(0) };
}

/// A sum that each addition returns. Without the outputs, every subset of the additions is another state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Sum(u64);

impl Model for Sum {
    type Operation = u64;
    type Output = u64;

    fn step(&self, added: &u64) -> impl IntoIterator<Item = (u64, Self)> {
        STEPS.set(STEPS.get() + 1);
        [(self.0, Sum(self.0 + added))]
    }
}

#[test]
fn a_witness_that_is_hard_to_shorten_takes_few_steps_and_keeps_its_verdict() {
    let mut history = History::default();
    let mut sum = Sum(0);
    for call in 0..200 {
        let added = 2 * below(prf(1, call, 0, 0), 1 << 30);
        let index = history.invoke(0, added);
        history.end(index, End::Ok(sum.apply(&added) + u64::from(call == 199)));
    }
    assert!(matches!(Modelled::new(Sum(0), |_| 0).check(&history), Verdict::Invalid(_)));
    assert!(STEPS.get() < 30_000, "{}", STEPS.get());
}

#[test]
fn a_search_for_a_sum_that_gives_up_is_undecided() {
    let mut history = History::default();
    for process in 0..40 {
        history.invoke(process, counter::Operation::Add { delta: (prf(1, process.into(), 0, 0) >> 8) as i64 });
    }
    let read = history.invoke(40, counter::Operation::Read);
    history.end(read, End::Ok(counter::Output::ReadOk { value: 10 << 56 }));
    assert!(matches!(Counter::strong().check(&history), Verdict::Undecided(_)));
}
