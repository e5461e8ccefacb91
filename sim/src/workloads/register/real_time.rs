//! Checks that registers are linearizable, key by key.
//!
//! Many timeouts can make the search for an order give up. A violation is then looked for in ways that need less.

use std::collections::{BTreeMap, BTreeSet};

use super::{Calls, Cell, Operation, Output, Register, origin, source};
use crate::history::budget::Budget;
use crate::history::linearizable::{Found, Item, Overwrite, STEPS_PER_CALL, search};
use crate::history::sequential::Finds;
use crate::history::{Call, Model, Verdict, Workload, essential};

/// Stands for all values that nobody has seen.
const UNSEEN: u64 = u64::MAX;
/// The numbers of recent calls in which a violation is looked for, before all calls are used.
const WINDOWS: [usize; 3] = [64, 512, 4096];
/// The searches of all keys together may take so many times the patience of the history.
const SEARCHES: u64 = 4;
/// A short search has this fraction of the patience.
const SHORT: u64 = 16;

type Simplified = (usize, Operation, Option<u64>);

pub(super) fn check(workload: &Register, history: &Calls) -> Verdict {
    let mut budget = Budget::of(SEARCHES * history.patience);
    Verdict::worst(keys(workload, history).map(|key| key.check(&mut budget)))
}

/// Whether a short search finds an order.
pub(super) fn has_order(workload: &Register, history: &Calls) -> bool {
    let mut budget = Budget::of(history.patience + STEPS_PER_CALL * history.len() as u64);
    keys(workload, history)
        .all(|key| matches!(search(&key.items(false), &key.initial, history.patience / 4, &mut budget), Found::Order))
}

/// The calls of one key that have not failed.
struct Key<'a> {
    workload: &'a Register,
    history: &'a Calls,
    initial: [Cell; 1],
    indices: Vec<usize>,
    simplified: Vec<Simplified>,
}

fn keys<'a>(workload: &'a Register, history: &'a Calls) -> impl Iterator<Item = Key<'a>> {
    let mut keys = BTreeMap::<_, Vec<_>>::new();
    for (index, call) in history.iter().enumerate().filter(|(_, call)| !call.has_failed()) {
        keys.entry(call.operation.key()).or_default().push(index);
    }
    keys.into_values().map(move |indices| {
        let simplified = simplify(history, workload.initial, &indices);
        Key { workload, history, initial: [Cell(workload.initial)], indices, simplified }
    })
}

impl Key<'_> {
    fn items(&self, repeats: bool) -> Vec<Item<'_, Cell>> {
        let items = self.simplified.iter().map(|(index, operation, ended)| {
            let call = &self.history[*index];
            Item {
                index: *index,
                operation,
                output: call.output(),
                invoked: call.invoked.order,
                ended: *ended,
                repeats,
                overwrite: Overwrite::No,
            }
        });
        items.collect()
    }

    fn check(&self, budget: &mut Budget) -> Verdict {
        let patience = self.history.patience;
        let items = self.items(false);
        budget.grant(SEARCHES * STEPS_PER_CALL * items.len() as u64);
        let mut found = search(&items, &self.initial, patience / SHORT, budget);
        if matches!(found, Found::GaveUp { .. }) {
            if let Some((newer, culprit)) = stale_read(&items, self.workload.initial) {
                return self.witness(newer.into_iter().collect(), culprit, &[]);
            }
            // A mismatch may need an unseen write at a later place, so then only an order that is found counts.
            let marked = with_overwrites(&items);
            let has_mismatch = items.iter().any(|item| item.output == Some(&Output::CasMismatch));
            match search(&marked, &self.initial, patience / 4, budget) {
                Found::Order => return Verdict::Valid,
                Found::Refuted { index, .. } if !has_mismatch => return self.explain(&marked, index, &[]),
                _ => {}
            }
            let repeating = self.items(true);
            if let Found::Refuted { index, .. } = search(&repeating, &self.initial, patience / 4, budget) {
                return self.explain(&repeating, index, &[]);
            }
            found = search(&items, &self.initial, patience, budget);
        }
        match found {
            Found::Order => Verdict::Valid,
            Found::Refuted { index, fitting } => self.explain(&items, index, &fitting),
            Found::GaveUp { index } => match self.recent_proof(&items, index, budget) {
                Some((items, initial)) => {
                    let calls = essential::essential(&items, &initial, index, &mut essential::budget(patience));
                    self.witness(calls, index, &[])
                }
                None => essential::gave_up(index, &self.workload.words(self.history, index)),
            },
        }
    }

    /// A window of recent calls in which `culprit` fits no order.
    fn recent_proof<'a>(
        &self,
        items: &[Item<'a, Cell>],
        culprit: usize,
        budget: &mut Budget,
    ) -> Option<(Vec<Item<'a, Cell>>, Vec<Cell>)> {
        let mut windows = WINDOWS.into_iter().filter_map(|size| window(items, self.initial[0], culprit, size));
        windows.find(|(items, initial)| search(items, initial, self.history.patience / 8, budget).refutes(culprit))
    }

    /// The verdict on calls that are known to have no order.
    fn explain(&self, items: &[Item<'_, Cell>], culprit: usize, fitting: &[Output]) -> Verdict {
        let mut budget = essential::budget(self.history.patience);
        let calls = match budget.share(budget.left() / 2, |budget| self.recent_proof(items, culprit, budget)) {
            Some((items, initial)) => essential::essential(&items, &initial, culprit, &mut budget),
            None => essential::essential(items, &self.initial, culprit, &mut budget),
        };
        self.witness(calls, culprit, fitting)
    }

    fn witness(&self, mut calls: Vec<usize>, culprit: usize, fitting: &[Output]) -> Verdict {
        let Key { workload, history, .. } = *self;
        // The reduction may keep other reads, but one write is enough to show a stale read.
        if !calls.is_empty()
            && let Some(overwriter) = overwriter(history, &self.indices, culprit)
        {
            calls = vec![overwriter];
        }
        let mut readers: Vec<_> = calls.iter().rev().take(essential::CALLS_MAX).rev().copied().collect();
        readers.push(culprit);
        let mut sources: Vec<_> = readers.iter().filter_map(|reader| source(history, *reader)).collect();
        let firsts: BTreeSet<_> = sources.iter().filter_map(|write| self.first_reader(*write)).collect();
        let firsts: Vec<_> = firsts.into_iter().filter(|first| !readers.contains(first)).collect();
        sources.extend(&firsts);
        readers.splice(..0, firsts);
        let real = fitting.iter().filter(|output| **output != Output::ReadOk { value: Some(UNSEEN) });
        let fitting: Vec<_> = real.map(|output| workload.describe(&history[culprit].operation, Some(output))).collect();
        let mut witness =
            essential::witness(history, (&calls, culprit), &sources, &fitting, |index| workload.words(history, index));
        witness.reasons.splice(..0, readers.into_iter().filter_map(|reader| origin(history, workload.initial, reader)));
        witness.into()
    }

    /// The call whose end [`simplify`] takes for that of a write with an unknown outcome.
    fn first_reader(&self, write: usize) -> Option<usize> {
        let (.., ended) = self.simplified.iter().find(|(index, ..)| *index == write)?;
        let by = ended.filter(|_| self.history[write].output().is_none())?;
        let is_it =
            |call: usize| self.history[call].succeeded_at() == Some(by) && source(self.history, call) == Some(write);
        self.indices.iter().copied().find(|call| is_it(*call))
    }
}

/// Marks the writes that have succeeded. Otherwise, the search tries all orders of the writes that many clients make at once.
fn with_overwrites<'a>(items: &[Item<'a, Cell>]) -> Vec<Item<'a, Cell>> {
    let named = |item: &Item<'_, Cell>| match (item.operation, item.output) {
        (Operation::Cas { from, .. }, _) => Some(*from),
        (_, Some(Output::ReadOk { value })) => *value,
        _ => None,
    };
    let seen: BTreeSet<u64> = items.iter().filter_map(named).collect();
    let marked = |item: &Item<'a, Cell>| match (item.operation, item.output) {
        (Operation::Write { value, .. }, Some(_)) => {
            Item { overwrite: if seen.contains(value) { Overwrite::Yes } else { Overwrite::Unseen }, ..*item }
        }
        _ => *item,
    };
    items.iter().map(marked).collect()
}

/// Finds without a search a call whose value was never written, or was replaced after each of its writes had ended.
/// Returns the call that shows the replacement, and that call.
fn stale_read(items: &[Item<'_, Cell>], initial: Option<u64>) -> Option<(Option<usize>, usize)> {
    let found = |item: &Item<'_, Cell>| match item.operation.finds(item.output) {
        Finds::Value(value) => Some(value),
        _ => None,
    };
    let written = |item: &Item<'_, Cell>| item.operation.writes().filter(|_| item.output != Some(&Output::CasMismatch));
    let mut events = Vec::new();
    for (place, item) in items.iter().enumerate() {
        events.push((item.invoked, place));
        events.extend(item.output.and(item.ended).map(|ended| (ended, place)));
    }
    events.sort_unstable();
    // For each value, by when all of its writes that have begun are over.
    let mut written_by = BTreeMap::from([(initial, 0)]);
    // Of the calls that have ended, the two that began last and left different values, each with its value.
    let mut latest: Vec<(usize, Option<u64>)> = Vec::new();
    let mut newer = vec![None; items.len()];
    for (order, place) in events {
        let item = &items[place];
        if order == item.invoked {
            newer[place] =
                latest.iter().find(|(_, value)| Some(*value) != found(item)).map(|(other, _)| &items[*other]);
            if let Some(value) = written(item) {
                let by = written_by.entry(Some(value)).or_default();
                *by = item.ended.unwrap_or(u64::MAX).max(*by);
            }
            continue;
        }
        match (found(item).map(|value| written_by.get(&value)), newer[place]) {
            (Some(None), _) => return Some((None, item.index)),
            (Some(Some(by)), Some(newer)) if *by < newer.invoked => return Some((Some(newer.index), item.index)),
            _ => {}
        }
        latest.extend(written(item).map(Some).or(found(item)).map(|value| (place, value)));
        latest.sort_unstable_by(|one, other| other.cmp(one));
        latest.dedup_by_key(|(_, value)| *value);
        latest.truncate(2);
    }
    None
}

/// The calls as the search needs them: each with its operation, and the moment by which it has taken effect if it ever does.
/// Writes with an unknown outcome make a search slow, so those that nobody has seen are merged or left out.
fn simplify(history: &Calls, initial: Option<u64>, indices: &[usize]) -> Vec<Simplified> {
    let calls = || indices.iter().map(|index| (*index, &history[*index]));
    let unknown = calls().filter(|(_, call)| call.output().is_none()).filter_map(|(_, call)| call.operation.writes());
    // For each value of such a write: how many calls write it, whether any call may find it, and when one first did.
    let mut values: BTreeMap<u64, (usize, bool, u64)> =
        unknown.map(|value| (value, (usize::from(initial == Some(value)), false, u64::MAX))).collect();
    let mut has_mismatch = false;
    for (_, call) in calls() {
        call.operation.writes().and_then(|value| values.get_mut(&value)).into_iter().for_each(|facts| facts.0 += 1);
        let (value, found_at) = match call.operation.finds(call.output()) {
            Finds::Value(Some(value)) => (value, call.succeeded_at()),
            Finds::OtherThan(value) => {
                has_mismatch = true;
                (value, None)
            }
            _ => continue,
        };
        if let Some((_, is_named, first)) = values.get_mut(&value) {
            (*is_named, *first) = (true, found_at.unwrap_or(u64::MAX).min(*first));
        }
    }
    let simplified = |(index, call): (usize, &Call<Operation, Output>)| {
        let mut operation = call.operation;
        if call.output().is_some() {
            return Some((index, operation, call.succeeded_at()));
        }
        let (writers, is_named, first) = values[&operation.writes()?];
        if let (Operation::Write { value, .. } | Operation::Cas { to: value, .. }, false) = (&mut operation, is_named) {
            *value = UNSEEN;
        }
        let by = Some(first).filter(|first| writers == 1 && (call.invoked.order..u64::MAX).contains(first));
        (is_named || has_mismatch).then_some((index, operation, by))
    };
    calls().filter_map(simplified).collect()
}

/// The last `size` calls before the end of `culprit`, with every state in which they may begin. `None` if there are no more.
fn window<'a>(
    items: &[Item<'a, Cell>],
    initial: Cell,
    culprit: usize,
    size: usize,
) -> Option<(Vec<Item<'a, Cell>>, Vec<Cell>)> {
    let place = items.iter().position(|item| item.index == culprit)?;
    let end = items.partition_point(|item| Some(item.invoked) < items[place].ended);
    let (earlier, recent) = items[..end].split_at(end.checked_sub(size)?.min(place));
    let found = |item: &Item<'_, Cell>| match item.operation.finds(item.output) {
        Finds::Value(value) => value,
        _ => None,
    };
    let is_open = |item: &&Item<'a, Cell>| item.ended.is_none_or(|ended| ended > recent[0].invoked);
    let mut kept: Vec<_> = earlier.iter().filter(is_open).map(|item| Item { output: None, ..*item }).collect();
    kept.extend(recent);
    let wanted: BTreeSet<u64> = kept.iter().filter_map(found).collect();
    let written = earlier.iter().filter_map(|item| item.operation.writes()).filter(|value| wanted.contains(value));
    let initial: BTreeSet<_> = written.chain([UNSEEN]).map(Some).chain([initial.0]).map(Cell).collect();
    Some((kept, initial.into_iter().collect()))
}

/// The last write that took effect after every write of the value that `reader` finds, and before `reader` began. `indices` are the
/// calls of that key that have not failed.
fn overwriter(history: &Calls, indices: &[usize], reader: usize) -> Option<usize> {
    let call = &history[reader];
    let Finds::Value(found) = call.operation.finds(Some(call.output()?)) else { return None };
    let may_write = |index: &&usize| !Cell::only_reads(&history[**index].operation, history[**index].output());
    let writers = || indices.iter().filter(may_write).copied().filter(|index| *index != reader);
    let last = writers().rfind(|index| history[*index].precedes(call))?;
    let mut sources = writers().filter(|index| history[*index].operation.writes() == found);
    sources.all(|source| history[source].precedes(&history[last]) || call.precedes(&history[source])).then_some(last)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::random::{below, prf};
    use crate::history::End;

    /// So many clients use one register at once. One in `stale` reads returns the value before the last.
    fn crowded(seed: u64, clients: u64, length: usize, stale: u64) -> Calls {
        let mut draws = 0;
        let mut draw = |bound| {
            draws += 1;
            below(prf(seed, draws, 0, 0), bound)
        };
        let (mut history, mut values, mut open) = (Calls::default(), [None; 2], BTreeMap::new());
        while history.len() < length || !open.is_empty() {
            let client = draw(clients) as u32;
            match open.remove(&client) {
                None if history.len() < length => {
                    let write = Operation::Write { key: 0, value: history.len() as u64 + 1 };
                    let operation = if draw(4) == 0 { Operation::Read { key: 0 } } else { write };
                    open.insert(client, (history.invoke(client, operation), None));
                }
                None => {}
                Some((index, None)) => {
                    let written = history[index].operation.writes();
                    let read = Output::ReadOk { value: values[usize::from(draw(stale) == 0)] };
                    values = if written.is_some() { [written, values[0]] } else { values };
                    open.insert(client, (index, Some(written.map_or(read, |_| Output::WriteOk))));
                }
                Some((index, Some(output))) => history.end(index, End::Ok(output)),
            }
        }
        history
    }

    #[test]
    fn marking_the_writes_changes_no_verdict() {
        let mut orders = 0;
        for seed in 0..2_000 {
            let (workload, history) = (Register::linearizable(), crowded(seed, 4, 24, 2));
            let key = keys(&workload, &history).next().unwrap();
            let has_order = |items: &[Item<'_, Cell>]| {
                matches!(search(items, &key.initial, 1 << 20, &mut Budget::of(1 << 20)), Found::Order)
            };
            let plain = has_order(&key.items(false));
            assert_eq!(has_order(&with_overwrites(&key.items(false))), plain, "seed {seed}");
            orders += u32::from(plain);
        }
        assert!((200..1_800).contains(&orders), "{orders}");
    }

    #[test]
    fn thousands_of_writes_of_32_clients_are_decided() {
        assert_eq!(check(&Register::linearizable(), &crowded(1, 32, 5_000, u64::MAX)), Verdict::Valid);
    }
}
