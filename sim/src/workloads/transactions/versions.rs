//! Searches for an order of the writes whose order no read reveals, under snapshot isolation or serializability.
//!
//! A transaction has two events: its snapshot and its commit. Under serializability they are one. Writes of a key that
//! are known to follow each other directly form a chain. The chains of a key, with their readers, must not overlap.

use std::collections::{BTreeMap, BTreeSet};

use super::anomalies::{Facts, Key};
use super::isolation::Keeps;
use crate::history::budget::{Budget, GaveUp};
use crate::history::polygraph::{Polygraph, Solution, Span};
use crate::history::{Verdict, Witness, essential};

pub(super) fn check(facts: &Facts<'_>, budget: &mut Budget) -> Result<Verdict, GaveUp> {
    // No read depends on the order of unseen appends, so only snapshots can make them conflict.
    let is_settled = |key: &Key<'_>| key.is_list && facts.isolation.is_serializable() || facts.is_ordered(key);
    if facts.keys.values().all(is_settled) {
        return Ok(Verdict::Valid);
    }
    // Most systems keep more than they promise, and real time leaves few orders to try.
    if !facts.isolation.keeps_real_time() {
        let strict = budget.share(budget.left() / 4, |budget| Events::of(facts, Keeps::RealTime).graph.solve(budget));
        if matches!(strict, Ok(Solution::Order)) {
            return Ok(Verdict::Valid);
        }
    }
    let Events { graph, width, .. } = Events::of(facts, facts.isolation.keeps);
    Ok(match graph.solve(budget)? {
        Solution::Order => Verdict::Valid,
        Solution::Refuted(events) => witness(facts, events.iter().map(|event| (event / width) as usize)).into(),
    })
}

fn witness(facts: &Facts<'_>, calls: impl Iterator<Item = usize>) -> Witness {
    let mut calls: Vec<usize> = calls.filter(|call| *call < facts.history.len()).collect();
    calls.dedup();
    let left_out = calls.len().saturating_sub(2 * essential::CALLS_MAX);
    let last = calls.last().copied().unwrap_or_default();
    let seen = format!("no order of the transactions gives #{last} and the others their outputs");
    let mut witness = Witness::new("no order explains the reads", facts.isolation.expected(), seen)
        .calls(calls.split_off(left_out))
        .because("Every order of their writes leads to a cycle of dependencies.");
    if facts.history[last].is_final {
        witness = witness.because(format!("#{last} is a final read, so it sees all that was committed before it."));
    }
    if left_out > 0 { witness.because("More transactions take part, and are not listed.") } else { witness }
}

struct Events<'a> {
    facts: &'a Facts<'a>,
    graph: Polygraph,
    /// The number of events of a transaction.
    width: u32,
}

impl<'a> Events<'a> {
    fn of(facts: &'a Facts<'a>, keeps: Keeps) -> Self {
        let width = if facts.isolation.is_serializable() { 1 } else { 2 };
        let mut events = Events { facts, graph: Polygraph::default(), width };
        for time in commit_times(facts) {
            let snapshot = events.graph.event(time);
            if width == 2 {
                events.graph.after(&[snapshot]);
            }
        }
        events.link_real_time(keeps == Keeps::RealTime);
        if keeps == Keeps::Sessions {
            for (earlier, later) in facts.session_order() {
                events.sees(later, earlier);
            }
        }
        for key in facts.keys.values() {
            events.link_key(key);
        }
        events
    }

    fn snapshot(&self, call: usize) -> u32 {
        call as u32 * self.width
    }

    fn commit(&self, call: usize) -> u32 {
        self.snapshot(call + 1) - 1
    }

    fn sees(&mut self, later: usize, earlier: usize) {
        self.graph.link(self.commit(earlier), self.snapshot(later));
    }

    /// Lets the final reads, or all transactions, see those that had ended.
    fn link_real_time(&mut self, is_for_all: bool) {
        let history = self.facts.history;
        let ended = history.succeeded().filter(|(_, call, _)| is_for_all || !call.is_final);
        let mut ends: Vec<_> = ended.map(|(index, call, _)| (call.succeeded_at(), self.commit(index))).collect();
        ends.sort_unstable();
        let mut ends = ends.into_iter().peekable();
        let mut past = Vec::new();
        for (index, call) in history.iter().enumerate().filter(|(_, call)| is_for_all || call.is_final) {
            while let Some((_, commit)) = ends.next_if(|(at, _)| *at < Some(call.invoked.order)) {
                past.push(commit);
            }
            if past.len() > 1 {
                past = vec![self.graph.after(&past)];
            }
            if let Some(past) = past.first() {
                self.graph.link(*past, self.snapshot(index));
            }
        }
    }

    fn link_key(&mut self, key: &Key<'_>) {
        let mut versions = Versions::of(key);
        let followers: BTreeSet<usize> = versions.next.values().copied().collect();
        let writers = key.writes.values().filter(|write| write.is_last && self.facts.is_committed[write.by]);
        let heads: Vec<usize> = writers.map(|write| write.by).filter(|by| !followers.contains(by)).collect();
        let initial = self.link_chain(&mut versions, None);
        let mut spans = Vec::new();
        for head in heads {
            let begins = [self.snapshot(head), self.commit(head)];
            self.graph.link(initial[0], begins[0]);
            self.graph.link(initial[1], begins[1]);
            spans.push(Span { begins, ends: self.link_chain(&mut versions, Some(head)) });
        }
        self.graph.keep_apart(spans);
    }

    /// Links the chain that begins with this version. Returns its last commit, and an event after its last readers.
    fn link_chain(&mut self, versions: &mut Versions, mut writer: Option<usize>) -> [u32; 2] {
        loop {
            let commit = match writer {
                Some(writer) => self.commit(writer),
                None => self.graph.event(0),
            };
            let readers = versions.readers.remove(&writer).unwrap_or_default();
            let snapshots: Vec<u32> = readers.into_iter().map(|reader| self.snapshot(reader)).collect();
            for snapshot in &snapshots {
                self.graph.link(commit, *snapshot);
            }
            let Some(next) = versions.next.remove(&writer) else {
                return [commit, if snapshots.is_empty() { commit } else { self.graph.after(&snapshots) }];
            };
            self.graph.link(commit, self.snapshot(next));
            for snapshot in snapshots {
                self.graph.link(snapshot, self.commit(next));
            }
            writer = Some(next);
        }
    }
}

/// The versions of a key, each named by its writer. `None` is the initial version.
#[derive(Default)]
struct Versions {
    readers: BTreeMap<Option<usize>, Vec<usize>>,
    /// The version that directly follows, where that is known.
    next: BTreeMap<Option<usize>, usize>,
}

impl Versions {
    fn of(key: &Key<'_>) -> Self {
        let mut versions = Versions::default();
        let mut previous = None;
        for writer in key.order.0.iter().filter(|_| key.is_list).map(|value| key.writes[value].by) {
            if previous != Some(writer) {
                versions.next.insert(previous.replace(writer), writer);
            }
        }
        for read in &key.reads {
            let source = key.source(read.values);
            versions.readers.entry(source).or_default().push(read.by);
            if read.updates {
                versions.next.entry(source).or_insert(read.by);
            }
        }
        versions
    }
}

/// When each transaction has probably committed: by its end, and before the end of its first reader.
fn commit_times(facts: &Facts<'_>) -> Vec<u64> {
    let end = |call: usize| facts.history[call].succeeded_at().map_or(u64::MAX, |order| 2 * order);
    let mut times: Vec<u64> = (0..facts.history.len()).map(end).collect();
    for key in facts.keys.values() {
        for (source, read) in key.reads.iter().filter_map(|read| Some((key.source(read.values)?, read))) {
            times[source] = times[source].min(end(read.by).saturating_sub(1));
        }
    }
    for (time, call) in times.iter_mut().zip(facts.history.iter()).filter(|(time, _)| **time == u64::MAX) {
        *time = 2 * call.invoked.order;
    }
    times
}
