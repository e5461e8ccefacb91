//! Finds fractured reads: a transaction sees one write of another, and misses a second one.
//!
//! The levels with snapshots forbid them by their cycles. This file serves the weaker levels.

use std::collections::{BTreeMap, BTreeSet};

use super::Step;
use super::anomalies::Facts;
use crate::history::Verdict;
use crate::history::budget::Budget;
use crate::history::cycles::{Graph, Kind};

pub(super) const RULE: &str = "fractured read";
/// The steps that an edge costs, since it also takes memory.
const STEPS_PER_EDGE: usize = 32;

/// The transactions that a reader has seen, and their writes by key, each as its writer and its value.
#[derive(Default)]
struct View {
    writers: BTreeSet<usize>,
    writes: BTreeMap<u64, Vec<(usize, u64)>>,
}

impl View {
    /// Adds what a step of `reader` has found. Returns the amount of work.
    fn add(&mut self, facts: &Facts<'_>, reader: usize, step: &Step) -> usize {
        let key = &facts.keys[&step.key()];
        let mut work = 0;
        for write in step.found().into_iter().flatten().filter_map(|value| key.writes.get(value)) {
            if write.by != reader && self.writers.insert(write.by) {
                for step in &facts.history[write.by].operation.steps {
                    work += 1;
                    self.writes.entry(step.key()).or_default().extend(step.written().map(|value| (write.by, value)));
                }
            }
        }
        work
    }
}

/// A register's value has to be at least as new as each write that its reader has seen, which adds edges to the graph.
/// The error is a violation that needs no cycle, or says that the check gave up.
pub(super) fn link(graph: &mut Graph, facts: &Facts<'_>, budget: &mut Budget) -> Result<(), Verdict> {
    let mut spend = |steps| budget.spend(steps).map_err(|gave_up| gave_up.verdict("a fractured read"));
    for (reader, _, steps) in facts.history.succeeded() {
        let mut view = View::default();
        // Otherwise the view may grow between two reads.
        if facts.isolation.repeats_reads() {
            steps.iter().try_for_each(|step| spend(view.add(facts, reader, step)))?;
        }
        for (step, found) in steps.iter().filter_map(|step| Some((step, step.found()?))) {
            let name = step.key();
            let key = &facts.keys[&name];
            let held: BTreeSet<&u64> = found.iter().collect();
            let writes = view.writes.get(&name).map_or(&[][..], Vec::as_slice);
            spend(writes.len())?;
            for (writer, value) in writes.iter().filter(|(_, value)| !held.contains(value)) {
                let Some(source) = key.source(found).filter(|_| !key.is_list) else {
                    let seen = format!("#{reader} sees a write of #{writer}, but not its write of {value} to k{name}");
                    return facts.broken(RULE, &[*writer, reader], &seen);
                };
                spend(STEPS_PER_EDGE)?;
                graph.link(*writer, source, Kind::SeenBy(reader as u32), name);
            }
            spend(view.add(facts, reader, step))?;
        }
    }
    Ok(())
}
