//! Searches for an order of calls on registers that respects the order of each session, but not real time.
//!
//! The problem is NP-complete, and keys cannot be checked one by one. The search is depth first. It never overwrites a value that
//! a remaining call has to see and that no remaining call writes again, which leaves few choices when values are unique.

use std::collections::{BTreeMap, BTreeSet};

use super::budget::{Budget, GaveUp};

/// A step of this search reads or stores one word. So many of them take as long as a step of a history's patience.
const WORDS_PER_STEP: u64 = 32;
/// The steps that a search may take for each call, besides its patience, and the steps to prepare a call.
const STEPS_PER_CALL: u64 = 1024;
const PREPARATION: usize = 16;
/// The words that a search may store, with more for each call.
const WORDS_MAX: u64 = 24 << 20;
const WORDS_PER_CALL: u64 = 256;

/// What a call has to find in its register. `None` is no value.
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
    /// Whether it began after all final reads.
    pub is_late: bool,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    /// The number of calls of each session that have taken effect or were left out.
    next: Vec<usize>,
    values: BTreeMap<u64, u64>,
}

/// For each key and value, the place of the last of some calls in each session.
type ByValue = BTreeMap<(u64, Option<u64>), BTreeMap<usize, usize>>;

struct Search {
    initial: Option<u64>,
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
    /// These calls contradict each other.
    Refuted(Vec<Access>),
}

/// Searches for an order of all calls, on registers that begin with `initial`.
pub(crate) fn order(accesses: &[Access], initial: Option<u64>, patience: u64) -> Result<Order, GaveUp> {
    let steps = WORDS_PER_STEP * patience + STEPS_PER_CALL * accesses.len() as u64;
    let mut explaining = super::essential::budget(4 * WORDS_PER_STEP * patience);
    if let Some(refuted) = goes_back(accesses, initial) {
        return Ok(Order::Refuted(essential(refuted, initial, &mut explaining)));
    }
    // A part without an order refutes the whole. It may do so where the whole search gives up, and is easier to reduce.
    let refuted = match has_order(accesses, initial, &mut Budget::of(steps)) {
        Ok(true) => return Ok(Order::Exists),
        Ok(false) => explaining
            .share(explaining.left() / 2, |budget| refuted_key(accesses, initial, budget))
            .unwrap_or_else(|| accesses.to_vec()),
        Err(gave_up) => refuted_key(accesses, initial, &mut Budget::of(2 * steps)).ok_or(gave_up)?,
    };
    Ok(Order::Refuted(essential(refuted, initial, &mut explaining)))
}

/// The calls of one key, or its final reads with their sources, if they have no order.
fn refuted_key(accesses: &[Access], initial: Option<u64>, budget: &mut Budget) -> Option<Vec<Access>> {
    let mut keys = BTreeMap::<_, Vec<_>>::new();
    for access in accesses {
        keys.entry(access.key).or_default().push(*access);
    }
    let most = budget.left() / (2 * keys.len() as u64);
    let finals = keys.values().map(|calls| with_sources(calls, |call| call.is_final));
    finals
        .chain(keys.values().cloned())
        .find(|part| budget.share(most, |budget| has_order(part, initial, budget)) == Ok(false))
}

/// Finds without a search a value that nobody wrote, or one that is written once and to which a session returns.
fn goes_back(accesses: &[Access], initial: Option<u64>) -> Option<Vec<Access>> {
    let mut writers = BTreeMap::<_, usize>::new();
    for access in accesses.iter().filter(|access| access.writes.is_some()) {
        *writers.entry((access.key, access.writes)).or_default() += 1;
    }
    // For each session and key: its value with the call that showed it, and the values that it has left behind.
    let mut sessions = BTreeMap::new();
    for access in accesses.iter().filter(|access| !access.is_optional) {
        let (held, left) = sessions.entry((access.process, access.key)).or_insert(((initial, None), BTreeMap::new()));
        let found = if let Finds::Value(value) = access.finds { Some(value) } else { None };
        for value in found.into_iter().chain(access.writes.map(Some)) {
            let sources = writers.get(&(access.key, value)).unwrap_or(&0) + usize::from(value == initial);
            let earlier: Option<&[Option<usize>; 2]> = left.get(&value);
            if sources == 0 || sources == 1 && earlier.is_some() {
                let calls: Vec<usize> =
                    earlier.into_iter().flatten().flatten().copied().chain([access.index]).collect();
                return Some(with_sources(accesses, |call| calls.contains(&call.index)));
            }
            if value != held.0 {
                left.insert(held.0, [held.1, Some(access.index)]);
            }
            *held = (value, Some(access.index));
        }
    }
    None
}

fn has_order(accesses: &[Access], initial: Option<u64>, budget: &mut Budget) -> Result<bool, GaveUp> {
    budget.spend(PREPARATION * accesses.len())?;
    let mut sessions = BTreeMap::<_, Vec<_>>::new();
    for access in accesses {
        sessions.entry(access.process).or_default().push(*access);
    }
    let sessions: Vec<_> = sessions.into_values().collect();
    let mut readers = ByValue::new();
    let mut writers = ByValue::new();
    for (session, calls) in sessions.iter().enumerate() {
        for (place, call) in calls.iter().enumerate() {
            if let (Finds::Value(value), false) = (call.finds, call.is_optional) {
                readers.entry((call.key, value)).or_default().insert(session, place);
            }
            if call.writes.is_some() {
                writers.entry((call.key, call.writes)).or_default().insert(session, place);
            }
        }
    }
    let is_early = |call: &Access| !call.is_final && !call.is_optional && !call.is_late;
    let before_calm =
        sessions.iter().map(|calls| calls.iter().rposition(is_early).map_or(0, |last| last + 1)).collect();
    let search = Search { initial, sessions, readers, writers, before_calm };
    let mut stack = vec![State { next: vec![0; search.sessions.len()], values: BTreeMap::new() }];
    let mut seen = BTreeSet::new();
    let mut memory = Budget::of(WORDS_MAX + WORDS_PER_CALL * accesses.len() as u64);
    while let Some(mut state) = stack.pop() {
        let next_read = |state: &State| search.ready(state).find(|(_, call)| call.writes.is_none()).map(|it| it.0);
        while let Some(session) = next_read(&state) {
            budget.spend(1 + state.next.len() / 8)?;
            state.next[session] += 1;
        }
        if search
            .sessions
            .iter()
            .zip(&state.next)
            .all(|(calls, next)| calls[*next..].iter().all(|call| call.is_optional))
        {
            return Ok(true);
        }
        if seen.insert(state.clone()) {
            // A map takes a whole node even for one value.
            let words = 4 + state.next.len() + state.values.len();
            let stored = words + 32 + 2 * state.values.len();
            memory.spend(stored)?;
            budget.spend(words)?;
            for next in search.successors(&state) {
                memory.spend(stored)?;
                budget.spend(words)?;
                stack.push(next);
            }
        }
    }
    Ok(false)
}

impl Search {
    /// The next call of each session, if it can take effect now.
    fn ready<'a>(&'a self, state: &'a State) -> impl Iterator<Item = (usize, &'a Access)> {
        let is_calm = self.before_calm.iter().zip(&state.next).all(|(early, next)| next >= early);
        self.heads(state).filter(move |(_, call)| {
            let held = state.values.get(&call.key).copied().or(self.initial);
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

    /// The states that may follow, the most likely one last.
    fn successors<'a>(&'a self, state: &'a State) -> impl Iterator<Item = State> {
        let advanced = move |session: usize| {
            let mut next = state.clone();
            next.next[session] += 1;
            next
        };
        // An unknown call is left out only if its session goes on.
        let goes_on = move |session: usize| state.next[session] + 1 < self.sessions[session].len();
        let skipped = self.heads(state).filter(move |(session, call)| call.is_optional && goes_on(*session));
        let mut writes: Vec<_> = self.ready(state).collect();
        // The earliest call is tried first, and unknown ones last.
        writes.sort_by_key(|(_, call)| std::cmp::Reverse((call.is_optional, call.index)));
        let written = writes.into_iter().filter_map(move |(session, call)| {
            let held = (call.key, state.values.get(&call.key).copied().or(self.initial));
            let remains = |calls: Option<&BTreeMap<usize, usize>>| {
                let mut lasts = calls.into_iter().flatten().rev();
                lasts.any(|(other, place)| *place >= state.next[*other] + usize::from(*other == session))
            };
            (call.writes == held.1 || !remains(self.readers.get(&held)) || remains(self.writers.get(&held))).then(
                || {
                    let mut next = advanced(session);
                    next.values.extend(call.writes.map(|value| (call.key, value)));
                    next
                },
            )
        });
        skipped.map(move |(session, _)| advanced(session)).chain(written)
    }
}

/// Fewer of these calls, which have no order either. Only reads are left out, and writes that no remaining call depends on.
fn essential(mut accesses: Vec<Access>, initial: Option<u64>, budget: &mut Budget) -> Vec<Access> {
    let mut size = accesses.len();
    loop {
        let before = accesses.len();
        size = size.div_ceil(2);
        let indices: Vec<usize> = accesses.iter().rev().map(|access| access.index).collect();
        for chunk in indices.chunks(size.max(1)) {
            if budget.spend(PREPARATION * accesses.len()).is_err() {
                return accesses;
            }
            let fewer = with_sources(&accesses, |call| chunk.binary_search_by(|index| call.index.cmp(index)).is_err());
            if fewer.len() < accesses.len()
                && budget.share(budget.left() / 16, |budget| has_order(&fewer, initial, budget)) == Ok(false)
            {
                accesses = fewer;
            }
        }
        if size <= 1 && accesses.len() == before {
            return accesses;
        }
    }
}

/// The chosen calls, and the writes that they may depend on.
fn with_sources(accesses: &[Access], is_chosen: impl Fn(&Access) -> bool) -> Vec<Access> {
    // The writes of each value, and under `None` all writes of a key.
    let mut writes = BTreeMap::<_, Vec<_>>::new();
    for access in accesses.iter().filter(|access| access.writes.is_some()) {
        for value in [access.writes, None] {
            writes.entry((access.key, value)).or_default().push(access);
        }
    }
    let mut wanted: Vec<&Access> = accesses.iter().filter(|access| is_chosen(access)).collect();
    let mut kept = BTreeMap::new();
    while let Some(access) = wanted.pop() {
        kept.insert(access.index, *access);
        let value = match access.finds {
            Finds::Value(value @ Some(_)) => value,
            Finds::OtherThan(_) => None,
            _ => continue,
        };
        wanted.extend(writes.remove(&(access.key, value)).unwrap_or_default());
    }
    kept.into_values().collect()
}
