//! Searches for an order of calls on registers that respects the order of each session, but not real time.
//!
//! The problem is NP-complete, and keys cannot be checked one by one. The search is depth first. It never overwrites a value that
//! a remaining call has to see and that no remaining call writes again, which leaves few choices when values are unique.

use std::collections::{BTreeMap, BTreeSet};

/// What a call has to find in its register. `None` is the initial value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Finds {
    Anything,
    Value(Option<u64>),
    OtherThan(u64),
}

/// A call on a register.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Access {
    /// Its index in the history.
    pub index: usize,
    pub process: u32,
    pub key: u64,
    pub finds: Finds,
    pub writes: Option<u64>,
    /// Whether its outcome is unknown.
    pub is_optional: bool,
    /// Whether it comes after all calls that succeeded before the calm period.
    pub is_final: bool,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    /// The number of calls of each session that have taken effect or were left out.
    next: Vec<usize>,
    values: BTreeMap<u64, u64>,
}

/// For each key and value, some calls as (session, place).
type ByValue = BTreeMap<(u64, Option<u64>), Vec<(usize, usize)>>;

struct Search {
    sessions: Vec<Vec<Access>>,
    /// The calls that have to see a value, and those that may write it.
    readers: ByValue,
    writers: ByValue,
    /// For each session, the number of its calls up to the last one that succeeded and is not final.
    before_calm: Vec<usize>,
}

/// The result of the search.
pub(crate) enum Order {
    Exists,
    GaveUp,
    /// These calls contradict each other.
    Refuted(Vec<Access>),
}

/// Searches for an order of all calls.
pub(crate) fn order(accesses: Vec<Access>, patience: u64) -> Order {
    let of_all = has_order(&accesses, patience);
    if of_all == Some(true) {
        return Order::Exists;
    }
    // A part without an order refutes the whole. It may do so where the whole search gives up, and is easier to reduce.
    let keys: BTreeSet<_> = accesses.iter().map(|access| access.key).collect();
    let part = |key: u64, only_final: bool| {
        let calls = accesses.iter().filter(|access| access.key == key && (access.is_final || !only_final));
        with_sources(&accesses, calls.map(|access| access.index).collect())
    };
    let mut parts = [true, false].into_iter().flat_map(|only_final| keys.iter().map(move |key| part(*key, only_final)));
    let refuted = parts.find(|part| has_order(part, patience / keys.len() as u64) == Some(false));
    match refuted.or((of_all == Some(false)).then_some(accesses)) {
        Some(calls) => Order::Refuted(essential(calls, patience / 64)),
        None => Order::GaveUp,
    }
}

/// Whether there is an order; `None` if the search gave up.
fn has_order(accesses: &[Access], patience: u64) -> Option<bool> {
    let mut sessions = BTreeMap::<_, Vec<_>>::new();
    for access in accesses {
        sessions.entry(access.process).or_default().push(*access);
    }
    let sessions: Vec<_> = sessions.into_values().collect();
    let (mut readers, mut writers) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::<_, Vec<_>>::new());
    for (session, calls) in sessions.iter().enumerate() {
        for (place, call) in calls.iter().enumerate() {
            if let (Finds::Value(value), false) = (call.finds, call.is_optional) {
                readers.entry((call.key, value)).or_default().push((session, place));
            }
            call.writes
                .iter()
                .for_each(|value| writers.entry((call.key, Some(*value))).or_default().push((session, place)));
        }
    }
    let is_early = |call: &Access| !call.is_final && !call.is_optional;
    let before_calm =
        sessions.iter().map(|calls| calls.iter().rposition(is_early).map_or(0, |last| last + 1)).collect();
    let search = Search { sessions, readers, writers, before_calm };
    let mut stack = vec![State { next: vec![0; search.sessions.len()], values: BTreeMap::new() }];
    let (mut seen, mut work) = (BTreeSet::new(), 0);
    while let Some(mut state) = stack.pop() {
        let next_read = |state: &State| search.ready(state).find(|(_, call)| call.writes.is_none()).map(|it| it.0);
        while let Some(session) = next_read(&state) {
            state.next[session] += 1;
        }
        if search
            .sessions
            .iter()
            .zip(&state.next)
            .all(|(calls, next)| calls[*next..].iter().all(|call| call.is_optional))
        {
            return Some(true);
        }
        if seen.insert(state.clone()) {
            let before = stack.len();
            search.expand(&state, &mut stack);
            work += (1 + stack.len() - before) * (4 + state.next.len() + state.values.len()) / 32;
        }
        if work as u64 > patience + 16 * accesses.len() as u64 {
            return None;
        }
    }
    Some(false)
}

impl Search {
    /// The next call of each session, if it can take effect now.
    fn ready<'a>(&'a self, state: &'a State) -> impl Iterator<Item = (usize, &'a Access)> {
        let is_calm = self.before_calm.iter().zip(&state.next).all(|(early, next)| next >= early);
        self.heads(state).filter(move |(_, call)| {
            let held = state.values.get(&call.key).copied();
            (is_calm || !call.is_final)
                && match call.finds {
                    Finds::Anything => true,
                    Finds::Value(value) => held == value,
                    Finds::OtherThan(value) => held != Some(value),
                }
        })
    }

    fn heads<'a>(&'a self, state: &'a State) -> impl Iterator<Item = (usize, &'a Access)> {
        self.sessions.iter().enumerate().filter_map(|(session, calls)| Some((session, calls.get(state.next[session])?)))
    }

    fn expand(&self, state: &State, stack: &mut Vec<State>) {
        let advanced = |session: usize| {
            let mut next = state.clone();
            next.next[session] += 1;
            next
        };
        // An unknown call is left out only if its session goes on.
        let goes_on = |session: usize| state.next[session] + 1 < self.sessions[session].len();
        let skipped = self.heads(state).filter(|(session, call)| call.is_optional && goes_on(*session));
        stack.extend(skipped.map(|(session, _)| advanced(session)));
        let mut writes: Vec<_> = self.ready(state).collect();
        // The earliest call is tried first, and unknown ones last.
        writes.sort_by_key(|(_, call)| std::cmp::Reverse((call.is_optional, call.index)));
        for (session, call) in writes {
            let (held, mut next) = ((call.key, state.values.get(&call.key).copied()), advanced(session));
            let remains = |calls: Option<&Vec<(usize, usize)>>| {
                calls.into_iter().flatten().rev().any(|(session, place)| *place >= next.next[*session])
            };
            if call.writes == held.1 || !remains(self.readers.get(&held)) || remains(self.writers.get(&held)) {
                next.values.extend(call.writes.map(|value| (call.key, value)));
                stack.push(next);
            }
        }
    }
}

/// Fewer of these calls, which have no order either. Only reads are left out, and writes that no remaining call depends on.
fn essential(mut accesses: Vec<Access>, patience: u64) -> Vec<Access> {
    let (mut size, mut searches) = (accesses.len(), 400);
    loop {
        let before = accesses.len();
        size = size.div_ceil(2);
        let indices: Vec<usize> = accesses.iter().rev().map(|access| access.index).collect();
        for chunk in indices.chunks(size.max(1)).take(searches) {
            searches -= 1;
            let is_kept = |access: &&Access| chunk.binary_search_by(|index| access.index.cmp(index)).is_err();
            let fewer = with_sources(&accesses, accesses.iter().filter(is_kept).map(|access| access.index).collect());
            if fewer.len() < accesses.len() && has_order(&fewer, patience) == Some(false) {
                accesses = fewer;
            }
        }
        if searches == 0 || size <= 1 && accesses.len() == before {
            return accesses;
        }
    }
}

/// The calls with these indices, and the writes that they may depend on.
fn with_sources(accesses: &[Access], mut kept: BTreeSet<usize>) -> Vec<Access> {
    loop {
        let wanted = |access: &Access| match access.finds {
            Finds::Value(Some(value)) => Some((access.key, Some(value))),
            Finds::OtherThan(_) => Some((access.key, None)),
            _ => None,
        };
        let wanted: BTreeSet<_> = accesses.iter().filter(|it| kept.contains(&it.index)).filter_map(wanted).collect();
        let is_source = |it: &&Access| {
            it.writes.is_some() && [it.writes, None].iter().any(|value| wanted.contains(&(it.key, *value)))
        };
        let before = kept.len();
        kept.extend(accesses.iter().filter(is_source).map(|access| access.index));
        if kept.len() == before {
            return accesses.iter().filter(|access| kept.contains(&access.index)).copied().collect();
        }
    }
}
