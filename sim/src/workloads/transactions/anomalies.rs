//! Collects who wrote and who read each value, and finds the anomalies that need no cycle: reads of what was never committed,
//! lists in different orders, lost updates, and transactions that contradict themselves.

use std::collections::{BTreeMap, BTreeSet};

use super::{Calls, Level, Step};
use crate::history::{Verdict, Witness};

/// A write of one value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Write {
    pub by: usize,
    /// The value that the same transaction wrote to the key just before.
    previous: Option<u64>,
    /// Whether the transaction does not write the key again.
    pub is_last: bool,
}

/// A read of what other transactions wrote.
#[derive(Clone, Copy, Debug)]
pub(super) struct Read<'a> {
    pub by: usize,
    pub values: &'a [u64],
    /// Whether the transaction writes the key as well.
    pub updates: bool,
}

/// What the history says about one key.
#[derive(Debug, Default)]
pub(super) struct Key<'a> {
    pub is_list: bool,
    pub writes: BTreeMap<u64, Write>,
    pub reads: Vec<Read<'a>>,
    /// The longest list that was read, which gives the order of the appends, and its reader.
    pub order: (&'a [u64], usize),
}

impl Key<'_> {
    /// The writer of the version that a read has found; `None` for the initial version.
    pub(super) fn source(&self, values: &[u64]) -> Option<usize> {
        Some(self.writes.get(values.last()?)?.by)
    }
}

pub(super) struct Facts<'a> {
    pub history: &'a Calls,
    pub isolation: Level,
    pub keys: BTreeMap<u64, Key<'a>>,
    /// For each transaction, whether it has succeeded or another has read one of its writes.
    pub is_committed: Vec<bool>,
}

impl<'a> Facts<'a> {
    /// The error is a violation, or says why the history cannot be checked.
    pub(super) fn of(history: &'a Calls, isolation: Level) -> Result<Self, Verdict> {
        let is_committed = history.iter().map(|call| call.output().is_some()).collect();
        let mut facts = Facts { history, isolation, keys: BTreeMap::new(), is_committed };
        facts.collect_writes()?;
        history.succeeded().try_for_each(|(index, _, steps)| facts.collect_reads(index, steps))?;
        for (name, key) in std::mem::take(&mut facts.keys) {
            facts.check_reads(name, &key)?;
            facts.check_updates(name, &key)?;
            facts.keys.insert(name, key);
        }
        Ok(facts)
    }

    /// Whether the reads reveal the order of all committed writes of this key.
    pub(super) fn is_ordered(&self, key: &Key<'_>) -> bool {
        let seen = if key.is_list { key.order.0.len() } else { 0 };
        key.writes.values().filter(|write| self.is_committed[write.by]).count() <= seen + 1
    }

    /// The pairs of committed transactions that follow each other in a session.
    pub(super) fn session_order(&self) -> Vec<(usize, usize)> {
        let mut last = BTreeMap::new();
        let mut pairs = Vec::new();
        for (index, call) in self.history.iter().enumerate().filter(|(index, _)| self.is_committed[*index]) {
            pairs.extend(last.get(&call.process).map(|before| (*before, index)));
            if call.output().is_some() {
                last.insert(call.process, index);
            }
        }
        pairs
    }

    /// A violation in these transactions, the last of which reveals it.
    pub(super) fn broken<T>(&self, rule: &'static str, calls: &[usize], seen: &str) -> Result<T, Verdict> {
        let expected = self.isolation.expected();
        Err(Witness::new(rule, expected, seen).calls(calls.iter().copied()).because(format!("{seen}.")).into())
    }

    fn collect_writes(&mut self) -> Result<(), Verdict> {
        let mut last = BTreeMap::new();
        for (by, call) in self.history.iter().enumerate() {
            last.clear();
            for step in &call.operation.steps {
                let Some(value) = step.written() else { continue };
                let (key, previous) = (self.keys.entry(step.key()).or_default(), last.insert(step.key(), value));
                key.is_list |= matches!(step, Step::Append(..));
                previous
                    .and_then(|value| key.writes.get_mut(&value))
                    .into_iter()
                    .for_each(|write| write.is_last = false);
                // A transaction that has failed may be tried again with the same values.
                match key.writes.get(&value).map(|other| other.by) {
                    Some(other) if other != by && call.has_failed() => {}
                    Some(other) if !self.history[other].has_failed() => {
                        let why = format!(
                            "#{other} and #{by} both write {value} to k{}, but values have to be unique",
                            step.key()
                        );
                        return Err(Verdict::Undecided(why));
                    }
                    _ => drop(key.writes.insert(value, Write { by, previous, is_last: true })),
                }
            }
        }
        Ok(())
    }

    fn collect_reads(&mut self, by: usize, steps: &'a [Step]) -> Result<(), Verdict> {
        // For each key, what the transaction has written so far, and what it has read of others.
        let mut own = BTreeMap::<u64, (Vec<u64>, Option<&[u64]>)>::new();
        let updated: BTreeSet<u64> = steps.iter().filter(|step| step.written().is_some()).map(Step::key).collect();
        for step in steps {
            let (name, (written, earlier)) = (step.key(), own.entry(step.key()).or_default());
            let Some(found) = step.found() else {
                written.extend(step.written());
                continue;
            };
            let key = self.keys.entry(name).or_default();
            let is_of_other_kind =
                !found.is_empty() && !key.writes.is_empty() && key.is_list != matches!(step, Step::ReadList(..));
            let own_part = if key.is_list { &written[..] } else { &written[written.len().saturating_sub(1)..] };
            let Some(values) = found.strip_suffix(own_part).filter(|_| !is_of_other_kind) else {
                // As in Elle, the weak levels let a transaction miss its own writes. The rest is still checked.
                if !self.isolation.repeats_reads() && !is_of_other_kind {
                    let own: BTreeSet<_> = written.iter().collect();
                    let values =
                        &found[..found.iter().rposition(|value| !own.contains(value)).map_or(0, |last| last + 1)];
                    if values.len() > key.order.0.len() && self.isolation.reads_commits() {
                        key.order = (values, by);
                    }
                    key.reads.push(Read { by, values, updates: false });
                    continue;
                }
                return self.broken(
                    "a transaction contradicts itself",
                    &[by],
                    &format!("#{by} reads k{name} without its own writes, or in a wrong form"),
                );
            };
            if !key.is_list && !written.is_empty() {
                continue;
            }
            // Under weaker levels, others may still get in before the transaction's own appends.
            let ordered = if self.isolation.has_snapshots() { found } else { values };
            if ordered.len() > key.order.0.len() {
                key.order = (ordered, by);
            }
            if *earlier != Some(values) {
                let is_update = updated.contains(&name) && (written.is_empty() || self.isolation.has_snapshots());
                key.reads.push(Read { by, values, updates: is_update });
            }
            if earlier.replace(values).is_some_and(|earlier| earlier != values) && self.isolation.repeats_reads() {
                return self.broken(
                    "a read is not repeatable",
                    &[by],
                    &format!("#{by} reads k{name} twice, and finds different writes of others"),
                );
            }
        }
        Ok(())
    }

    /// Checks that `reader` may find this value, and returns its write.
    fn source(&mut self, name: u64, key: &Key<'_>, (reader, value): (usize, u64)) -> Result<Write, Verdict> {
        let Some(write) = key.writes.get(&value).copied() else {
            return self.broken(
                "a value is invented",
                &[reader],
                &format!("#{reader} finds {value} in k{name}, which nobody wrote"),
            );
        };
        let has_failed = self.history[write.by].has_failed();
        if has_failed && self.isolation.reads_commits() {
            let seen = format!("#{reader} finds {value} in k{name}, but #{} wrote it and was aborted", write.by);
            return self.broken("aborted read (G1a)", &[write.by, reader], &seen);
        }
        self.is_committed[write.by] = !has_failed;
        Ok(write)
    }

    /// Checks each value of a list that `reader` has found.
    fn check_list(&mut self, name: u64, key: &Key<'_>, (list, reader): (&[u64], usize)) -> Result<(), Verdict> {
        let mut held = BTreeSet::new();
        for value in list.iter().filter(|_| key.is_list) {
            let Write { by, previous, .. } = self.source(name, key, (reader, *value))?;
            if let Some(previous) = previous.filter(|previous| !held.contains(previous)) {
                let seen =
                    format!("#{reader} finds {value} in k{name} without {previous} before it, but #{by} appended both");
                return self.broken("the writes of a transaction are torn apart", &[by, reader], &seen);
            }
            if !held.insert(*value) {
                return self.broken(
                    "a value is appended twice",
                    &[by, reader],
                    &format!("#{reader} finds {value} twice in k{name}"),
                );
            }
        }
        Ok(())
    }

    fn check_reads(&mut self, name: u64, key: &Key<'_>) -> Result<(), Verdict> {
        let (order, longest) = key.order;
        self.check_list(name, key, key.order)?;
        for Read { by, values, .. } in key.reads.iter().copied() {
            let Some(last) = values.last() else { continue };
            let write = self.source(name, key, (by, *last))?;
            if !self.isolation.reads_commits() {
                if !order.starts_with(values) {
                    self.check_list(name, key, (values, by))?;
                }
                continue;
            }
            if key.is_list && !order.starts_with(values) {
                let place = order.iter().zip(values).position(|(one, other)| one != other).unwrap_or(0);
                let (one, other, position) = (order[place], values[place], place + 1);
                let seen =
                    format!("#{longest} finds {one} at position {position} of k{name}, and #{by} finds {other} there");
                return self.broken(
                    "reads of a list disagree on its order",
                    &[longest.min(by), longest.max(by)],
                    &seen,
                );
            }
            if write.by == by {
                return self.broken(
                    "a transaction contradicts itself",
                    &[by],
                    &format!("#{by} finds {last} in k{name} before it writes it"),
                );
            }
            if !write.is_last {
                let seen =
                    format!("#{by} finds {last} in k{name}, but not the later write of #{} to that key", write.by);
                return self.broken("intermediate read (G1b)", &[write.by, by], &seen);
            }
        }
        Ok(())
    }

    /// Finds lost updates, and writes that a final read lacks.
    fn check_updates(&self, name: u64, key: &Key<'_>) -> Result<(), Verdict> {
        let mut updaters = BTreeMap::new();
        for Read { by, values, updates } in key.reads.iter().copied() {
            if updates
                && self.isolation.keeps_updates()
                && let Some(other) = updaters.insert(values.last(), by).filter(|other| *other != by)
            {
                let seen = format!("#{other} and #{by} both read the same state of k{name}, and both write that key");
                return self.broken("lost update", &[other, by], &seen);
            }
            if self.history[by].is_final && (key.is_list || values.is_empty()) {
                let held: BTreeSet<_> = values.iter().collect();
                let is_lost = |(value, write): &(&u64, &Write)| {
                    self.history[write.by].precedes(&self.history[by]) && !held.contains(value)
                };
                if let Some((value, write)) = key.writes.iter().find(is_lost) {
                    let seen = format!("#{} committed {value} to k{name}, but the final read #{by} lacks it", write.by);
                    return self.broken("a committed write is lost", &[write.by, by], &seen);
                }
            }
        }
        Ok(())
    }
}
