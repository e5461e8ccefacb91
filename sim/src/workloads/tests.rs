//! Compares each checker with a brute-force search or a literal definition, on small random histories.

use std::collections::{BTreeMap, BTreeSet};

use super::transactions::{Step, Transaction};
use super::{Counter, Isolation, Log, Modelled, Register, Set, Transactions, UniqueIds};
use super::{bank, counter, ids, lock, log, queue, register, set, transactions, watch};
use crate::base::ids::ClientId;
use crate::base::random::{below, prf};
use crate::history::{Call, End, History, Model, Turn, Verdict, Workload};

const HISTORIES: u64 = 3_000;

type Calls<M> = History<<M as Model>::Operation, <M as Model>::Output>;
type One<M> = Call<<M as Model>::Operation, <M as Model>::Output>;

/// Three clients use a store that sometimes executes an operation on an earlier state, loses a write, or lies about a failure.
fn random_history<M: Model + Default>(
    mut workload: impl Workload<Operation = M::Operation, Output = M::Output>,
    (seed, length): (u64, usize),
) -> Calls<M> {
    let mut draws = 0;
    let mut draw = |bound: u64| {
        draws += 1;
        below(prf(seed, draws, 1, 1), bound)
    };
    let (mut history, mut states) = (History::default(), vec![M::default()]);
    let (mut open, mut processes, mut values) = ([const { None }; 3], [0, 1, 2], [0; 3]);
    while history.len() < length || open.iter().any(Option::is_some) {
        let client = draw(3) as usize;
        match open[client].take() {
            None if history.len() < length => {
                let mut turn = Turn::new(ClientId(client as u16), 3, [draw(u64::MAX), seed], &mut values[client]);
                open[client] = Some((history.invoke(processes[client], workload.generate(&mut turn)), None));
            }
            None => {}
            Some((index, None)) => {
                let (mut state, operation) = (states[states.len() - 1].clone(), &history[index].operation);
                let mut output = state.apply(operation);
                if draw(4) == 0 {
                    output = states[draw(states.len() as u64) as usize].clone().apply(operation);
                }
                states.extend((draw(12) != 0).then_some(state));
                open[client] = Some((index, Some(output)));
            }
            Some((index, Some(output))) => match draw(24) {
                0 => history.end(index, End::Fail),
                1..5 => processes[client] += 3,
                _ => {
                    workload.succeeded(ClientId(client as u16), &history[index].operation, &output);
                    history.end(index, End::Ok(output));
                }
            },
        }
    }
    if draw(2) == 0 {
        for read in workload.final_reads().into_iter().take(1) {
            let (output, index) = (states[states.len() - 1].clone().apply(&read), history.invoke(99, read));
            history.end(index, End::Ok(output));
        }
    }
    history
}

/// Tries every order of the calls that succeeded and any of the unknown ones. `fits` gets the calls so far with the states
/// before them, and says whether the last call may have its output there.
fn any_order<M: Model + Default>(
    history: &Calls<M>,
    precedes: &dyn Fn(&One<M>, &One<M>) -> bool,
    fits: &impl Fn(&[(&One<M>, M)]) -> bool,
) -> bool {
    let mut stack = vec![(Vec::<(&One<M>, M)>::new(), M::default())];
    while let Some((done, state)) = stack.pop() {
        let left = || history.iter().filter(|call| !done.iter().any(|(other, _)| std::ptr::eq(*call, *other)));
        if left().all(|call| call.output().is_none()) {
            return true;
        }
        for call in left().filter(|call| !call.has_failed() && !left().any(|other| precedes(other, call))) {
            let (mut next, longer) = (state.clone(), [&done[..], &[(call, state.clone())]].concat());
            next.apply(&call.operation);
            if fits(&longer) {
                stack.push((longer, next));
            }
        }
    }
    false
}

fn is_serial<M: Model>(order: &[(&One<M>, M)]) -> bool {
    let (call, state) = &order[order.len() - 1];
    call.output().is_none_or(|output| state.clone().apply(&call.operation) == *output)
}

fn in_session<O, R>(one: &Call<O, R>, other: &Call<O, R>) -> bool {
    one.process == other.process && one.precedes(other)
}

/// `truth` is `None` for a history in which the checker may miss a violation. Both verdicts have to be frequent.
fn agrees<M: Model + Default, W: Workload<Operation = M::Operation, Output = M::Output>>(
    workload: &W,
    length: usize,
    truth: impl Fn(&Calls<M>) -> Option<bool>,
) {
    let mut counts = [0; 2];
    for seed in 0..HISTORIES {
        let history = random_history::<M>(workload.clone(), (seed, length));
        let Some(is_valid) = truth(&history) else { continue };
        let verdict = workload.check(&history);
        let calls = || history.iter().map(|call| format!("{call:?}")).collect::<Vec<_>>().join("\n");
        assert!(!matches!(verdict, Verdict::Undecided(_)), "seed {seed}: {verdict:?}");
        assert_eq!(verdict == Verdict::Valid, is_valid, "seed {seed}: {verdict:#?}\n{}", calls());
        if let Verdict::Invalid(witness) = verdict {
            assert!(!witness.calls.is_empty() && witness.calls.iter().all(|call| *call < history.len()), "{witness:?}");
        }
        counts[usize::from(is_valid)] += 1;
    }
    assert!(counts.iter().all(|count| *count > HISTORIES / 50), "{counts:?}");
}

#[test]
fn registers_agree_with_trying_every_order() {
    use register::State;
    agrees::<State, _>(&Register::linearizable(), 9, |history| {
        Some(any_order::<State>(history, &Call::precedes, &is_serial))
    });
    agrees::<State, _>(&Register::sequential(), 7, |history| {
        Some(any_order::<State>(history, &in_session, &is_serial))
    });
}

/// The many sessions have too many orders to try.
#[test]
fn two_final_reads_that_disagree_refute_a_long_sequential_history() {
    use register::{Operation, Output};
    let with_final_reads = |values: [u64; 2]| {
        let mut history = History::default();
        for value in 1..=90 {
            let index = history.invoke(value as u32, Operation::Write { key: value % 3, value });
            history.end(index, End::Ok(Output::WriteOk));
        }
        for (process, value) in (100..).zip(values) {
            let index = history.invoke(process, Operation::Read { key: 0 });
            history.make_final(index);
            history.end(index, End::Ok(Output::ReadOk { value: Some(value) }));
        }
        Register::sequential().check(&history)
    };
    assert_eq!(with_final_reads([90, 90]), Verdict::Valid);
    let Verdict::Invalid(witness) = with_final_reads([90, 30]) else { panic!("the nodes have diverged") };
    assert_eq!(witness.calls, [29, 89, 90, 91]);
}

#[test]
fn a_model_with_repeated_values_agrees_with_trying_every_order() {
    use register::{Operation, State};
    let generate = |turn: &mut Turn<'_>| match turn.below(3) {
        0 => Operation::Read { key: 0 },
        1 => Operation::Write { key: 0, value: turn.below(3) },
        _ => Operation::Cas { key: 0, from: turn.below(3), to: turn.below(3) },
    };
    let modelled = Modelled::new(State::default(), generate);
    agrees::<State, _>(&modelled, 9, |history| {
        let is_valid = any_order::<State>(history, &Call::precedes, &is_serial);
        assert_eq!(Register::linearizable().check(history) == Verdict::Valid, is_valid, "{history:?}");
        // With little patience, the checks that stand in for the search take over.
        for patience in [0, 24, 64] {
            let mut hurried = history.clone();
            hurried.patience = patience;
            let verdict = Register::linearizable().check(&hurried);
            assert!(matches!(verdict, Verdict::Undecided(_)) || (verdict == Verdict::Valid) == is_valid, "{hurried:?}");
        }
        Some(is_valid)
    });
    for history in (0..HISTORIES).map(|seed| random_history::<State>(modelled.clone(), (seed, 6))) {
        let is_valid = any_order::<State>(&history, &in_session, &is_serial);
        assert_eq!(Register::sequential().check(&history) == Verdict::Valid, is_valid, "{history:?}");
    }
}

#[test]
fn serializable_transactions_agree_with_trying_every_order() {
    use transactions::State;
    for make in [Transactions::list_append, Transactions::rw_register] {
        let strict = make(Isolation::StrictSerializable);
        agrees::<State, _>(&strict, 6, |history| Some(any_order::<State>(history, &Call::precedes, &is_serial)));
        agrees::<State, _>(&make(Isolation::Serializable), 5, |history| {
            Some(any_order::<State>(history, &|_, _| false, &is_serial))
        });
    }
}

/// Whether the last transaction may have read one earlier state, with no write to its keys since.
fn has_a_snapshot(order: &[(&One<transactions::State>, transactions::State)]) -> bool {
    let written = |it: &Transaction| {
        it.steps.iter().filter(|step| step.written().is_some()).map(Step::key).collect::<BTreeSet<_>>()
    };
    let (call, last) = (order[order.len() - 1].0, order.len() - 1);
    (0..=last).any(|place| {
        order[place..last].iter().all(|(other, _)| written(&other.operation).is_disjoint(&written(&call.operation)))
            && call.output().is_none_or(|output| order[place].1.clone().apply(&call.operation) == *output)
    })
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn sessions_and_snapshots_agree_with_trying_every_order() {
    use transactions::State;
    for make in [Transactions::list_append, Transactions::rw_register] {
        agrees::<State, _>(&make(Isolation::StrongSessionSerializable), 6, |history| {
            Some(any_order::<State>(history, &in_session, &is_serial))
        });
        agrees::<State, _>(&make(Isolation::SnapshotIsolation), 5, |history| {
            Some(any_order::<State>(history, &|_, _| false, &has_a_snapshot))
        });
    }
}

/// Whether each read of the last transaction may have found some earlier state, with the transaction's own writes.
fn reads_commits(order: &[(&One<transactions::State>, transactions::State)]) -> bool {
    let call = order[order.len() - 1].0;
    let outputs: Vec<_> = order.iter().map(|(_, state)| state.clone().apply(&call.operation)).collect();
    call.output()
        .into_iter()
        .flatten()
        .enumerate()
        .all(|(place, step)| outputs.iter().any(|steps| steps[place] == *step))
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn weaker_isolation_levels_agree_with_trying_every_order() {
    use transactions::State;
    type Fits = fn(&[(&One<State>, State)]) -> bool;
    for (isolation, fits) in
        [(Isolation::SnapshotIsolation, has_a_snapshot as Fits), (Isolation::ReadCommitted, reads_commits)]
    {
        agrees::<State, _>(&Transactions::list_append(isolation), 5, |history| {
            // The checker knows the order of the appends only if a read has seen them all.
            let found = |step: &Step| if let Step::ReadList(_, values) = step { values.clone() } else { Vec::new() };
            let seen: BTreeSet<u64> = history.last()?.output().into_iter().flatten().flat_map(found).collect();
            let mut appended = history.iter().flat_map(|call| &call.operation.steps).filter_map(Step::written);
            let is_valid = any_order::<State>(history, &|_, _| false, &fits);
            let is_complete = history.last()?.process == 99 && appended.all(|value| seen.contains(&value));
            (is_valid || is_complete || Transactions::list_append(isolation).check(history) != Verdict::Valid)
                .then_some(is_valid)
        });
        let registers = Transactions::rw_register(isolation);
        for history in (0..HISTORIES).map(|seed| random_history::<State>(registers.clone(), (seed, 5))) {
            let verdict = registers.check(&history);
            assert!(verdict == Verdict::Valid || !any_order::<State>(&history, &|_, _| false, &fits), "{verdict:?}");
        }
    }
}

#[test]
fn a_linearizable_set_agrees_with_a_search_of_all_orders() {
    let stricter = std::cell::Cell::new(0);
    agrees::<set::State, _>(&Set::linearizable(), 8, |history| {
        let is_valid = any_order::<set::State>(history, &Call::precedes, &is_serial);
        stricter.set(stricter.get() + u32::from(!is_valid && Set::strong().check(history) == Verdict::Valid));
        history.succeeded().any(|(_, call, _)| call.operation == set::Operation::Read).then_some(is_valid)
    });
    assert!(stricter.get() > 0, "no history tells the two levels apart");
}

#[test]
fn a_strong_set_agrees_with_its_definition() {
    use set::{Operation, Output, State};
    agrees::<State, _>(&Set::strong(), 8, |history| {
        let held = |call: &One<State>| match (call.operation, call.output()) {
            (_, Some(Output::ReadOk { value })) => value.clone(),
            (Operation::Add { element }, _) => vec![element],
            _ => Vec::new(),
        };
        let reads: Vec<_> =
            history.iter().filter(|call| call.operation == Operation::Read && call.output().is_some()).collect();
        let is_valid = reads.iter().all(|read| {
            let is_added = |element| {
                history.iter().any(|add| add.operation == Operation::Add { element } && !add.is_invisible_to(read))
            };
            held(read).into_iter().all(is_added)
                && history
                    .iter()
                    .filter(|call| call.precedes(read))
                    .flat_map(held)
                    .all(|element| held(read).contains(&element))
        });
        assert!(is_valid || !any_order::<State>(history, &Call::precedes, &is_serial));
        (!reads.is_empty()).then_some(is_valid)
    });
}

#[test]
fn a_strong_counter_agrees_with_trying_every_sum() {
    use counter::{Operation, Output, State};
    agrees::<State, _>(&Counter::strong().with_decrements(), 8, |history| {
        let delta = |call: &One<State>| if let Operation::Add { delta } = call.operation { delta } else { 0 };
        let is_possible = |read: &One<State>, value: i64| {
            (0..1_u32 << history.len()).any(|chosen| {
                let calls = || history.iter().enumerate().map(move |(place, call)| (chosen >> place & 1 == 1, call));
                calls().all(|(has, call)| if has { !call.is_invisible_to(read) } else { !call.precedes(read) })
                    && calls().filter(|(has, _)| *has).map(|(_, call)| delta(call)).sum::<i64>() == value
            })
        };
        let is_valid = history
            .succeeded()
            .all(|(_, read, output)| !matches!(*output, Output::ReadOk { value } if !is_possible(read, value)));
        let value =
            |call: &One<State>| if let Some(Output::ReadOk { value }) = call.output() { Some(*value) } else { None };
        let goes_back = |first: &One<State>, second: &One<State>| {
            first.precedes(second)
                && value(first).zip(value(second)).is_some_and(|(first, second)| first > second)
                && history.iter().all(|call| delta(call) >= 0 || call.precedes(first) || call.is_invisible_to(second))
        };
        Some(is_valid && !history.iter().any(|first| history.iter().any(|second| goes_back(first, second))))
    });
}

#[test]
fn a_log_agrees_with_trying_every_order_of_its_sends() {
    use log::{Operation, Output, State};
    agrees::<State, _>(&Log::new(), 6, |history| {
        // A poll may be stale, so it has to fit some state in the order. It comes after the sends that it has seen.
        let fits = |order: &[(&One<State>, State)]| {
            let call = order[order.len() - 1].0;
            let states = &order[if matches!(call.operation, Operation::Send { .. }) { order.len() - 1 } else { 0 }..];
            call.output()
                .is_none_or(|output| states.iter().any(|(_, state)| state.clone().apply(&call.operation) == *output))
        };
        let is_valid = any_order::<State>(history, &Call::precedes, &fits);
        // The checker allows gaps between offsets, which this store never has.
        let mut offsets = BTreeMap::<_, BTreeSet<_>>::new();
        for (_, call, output) in history.succeeded() {
            if let (Operation::Send { key, .. }, Output::SendOk { offset }) = (&call.operation, output) {
                offsets.entry(key).or_default().insert(*offset);
            }
        }
        let is_dense = offsets.values().all(|all| all.last() == Some(&(all.len() as u64 - 1)));
        let has_only_sends = history.iter().all(|call| matches!(call.operation, Operation::Send { .. }));
        (is_valid || is_dense && has_only_sends && offsets.len() == 1 || Log::new().check(history) != Verdict::Valid)
            .then_some(is_valid)
    });
}

#[test]
fn a_message_that_one_final_poll_lacks_and_another_has_is_reported_as_possibly_stale() {
    use log::{Operation, Output};
    let seen = |other: Vec<(u64, u64)>| {
        let mut history = History::default();
        let send = history.invoke(0, Operation::Send { key: "a".into(), msg: 7 });
        history.end(send, End::Ok(Output::SendOk { offset: 0 }));
        for pairs in [Vec::new(), other] {
            let poll = history.invoke(1, Operation::Poll { offsets: [("a".into(), 0)].into() });
            history.make_final(poll);
            history.end(poll, End::Ok(Output::PollOk { msgs: [("a".into(), pairs)].into() }));
        }
        let Verdict::Invalid(witness) = Log::new().check(&history) else { panic!("the first poll lacks a message") };
        witness.seen
    };
    assert!(seen(vec![(0, 7)]).ends_with("may only be stale"));
    assert!(seen(Vec::new()).ends_with("offset 0 held 7"));
}

#[test]
fn unique_ids_agree_with_comparing_all_pairs() {
    agrees::<ids::State, _>(&UniqueIds, 4, |history| {
        let ids: Vec<_> = history.succeeded().map(|(.., id)| id).collect();
        Some((0..ids.len()).all(|place| !ids[..place].contains(&ids[place])))
    });
}

/// Knossos's model: any client may release the lock, and a refusal says nothing.
#[test]
fn a_mutex_agrees_with_trying_every_order() {
    use lock::{Lock, Operation, Output};
    type State = lock::State<false>;
    let alternates = |order: &[(&One<State>, State)]| {
        let effective = order.iter().filter(|(call, _)| call.output() != Some(&Output::Refused));
        effective.enumerate().all(|(place, it)| matches!(it.0.operation, Operation::Acquire { .. }) == (place % 2 == 0))
    };
    let without_owners = Modelled::new(State::default(), |turn| {
        if turn.below(2) == 0 { Operation::Acquire { owner: 0 } } else { Operation::Release { owner: 0 } }
    });
    let mut counts = [0; 2];
    for history in (0..HISTORIES).map(|seed| random_history::<State>(without_owners.clone(), (seed, 8))) {
        let is_valid = any_order::<State>(&history, &Call::precedes, &alternates);
        assert_eq!(Lock::new(false).check(&history) == Verdict::Valid, is_valid, "{history:?}");
        counts[usize::from(is_valid)] += 1;
    }
    assert!(counts.iter().all(|count| *count > HISTORIES / 50), "{counts:?}");
}

/// These checkers allow more than a linearizable store does, so only their violations can be compared.
fn raises_no_false_alarm<M: Model + Default>(
    workload: &impl Workload<Operation = M::Operation, Output = M::Output>,
    length: usize,
) {
    let mut alarms = 0;
    for seed in 0..HISTORIES {
        let mut history = random_history::<M>(workload.clone(), (seed, length));
        if history.len() > length {
            history.make_final(length);
        }
        if let Verdict::Invalid(witness) = workload.check(&history) {
            assert!(!any_order::<M>(&history, &Call::precedes, &is_serial), "{witness:?}\n{history:?}");
            assert!(!witness.calls.is_empty() && witness.calls.iter().all(|call| *call < history.len()), "{witness:?}");
            alarms += 1;
        }
    }
    assert!(alarms > HISTORIES / 50, "{}: {alarms}", workload.invariant());
}

#[test]
fn no_order_explains_a_violation_of_a_watch_a_bank_a_lock_or_a_queue() {
    raises_no_false_alarm::<watch::State>(&watch::Watch::default(), 8);
    raises_no_false_alarm::<bank::State>(&bank::Bank::new(false), 7);
    raises_no_false_alarm::<lock::State<true>>(&lock::Lock::new(true), 9);
    raises_no_false_alarm::<lock::State<false>>(&lock::Lock::new(false), 8);
    raises_no_false_alarm::<queue::State>(&queue::Queue::new(queue::Delivery::Fifo), 8);
}

#[test]
fn a_stale_read_after_many_unknown_writes_has_a_short_witness() {
    use register::{Operation, Output};
    let mut history = History::default();
    let mut call = |operation, output: Option<Output>| {
        let index = history.invoke(0, operation);
        history.end(index, output.map_or(End::Unknown, End::Ok));
    };
    for value in 1..3_000 {
        call(Operation::Write { key: 0, value }, (value % 3 != 0).then_some(Output::WriteOk));
        call(Operation::Read { key: 0 }, Some(Output::ReadOk { value: Some(value) }));
    }
    call(Operation::Read { key: 0 }, Some(Output::ReadOk { value: Some(2_998) }));
    let Verdict::Invalid(witness) = Register::linearizable().check(&history) else { panic!("it is stale") };
    assert!(witness.calls.len() <= 4 && witness.calls.last() == Some(&(history.len() - 1)), "{witness:?}");
    assert!(witness.reasons.iter().any(|reason| reason.ends_with("finds 2998, which #5994 wrote.")), "{witness:?}");
}

/// Without the first read, the unknown write could have taken effect last, and the witness would show no contradiction.
#[test]
fn a_witness_has_the_read_that_shows_when_an_unknown_write_took_effect() {
    use register::{Operation, Output};
    let write = |value, end| (Operation::Write { key: 0, value }, end);
    let read = || (Operation::Read { key: 0 }, End::Ok(Output::ReadOk { value: Some(1) }));
    let mut history = History::default();
    for (operation, end) in [write(1, End::Unknown), read(), read(), write(2, End::Ok(Output::WriteOk)), read()] {
        let index = history.invoke(0, operation);
        history.end(index, end);
    }
    let Verdict::Invalid(witness) = Register::linearizable().check(&history) else { panic!("it is stale") };
    assert_eq!(witness.calls, [0, 1, 3, 4]);
    assert_eq!(
        witness.reasons[..3],
        ["#1 finds 1, which #0 wrote.", "#4 finds 1, which #0 wrote.", "#1 ended before #3 began."]
    );
}
