//! Builds the graph of which transaction has to come before which, and looks for the cycles that an isolation level forbids.
//!
//! The graph lacks the order of writes that no read reveals. `versions.rs` searches for that order.

use std::collections::{BTreeMap, BTreeSet};

use super::anomalies::{Facts, Key, Read};
use super::isolation::{Base, Keeps, Level};
use super::{fractured, versions};
use crate::history::budget::Budget;
use crate::history::cycles::{Edge, Graph, Kind, Wanted};
use crate::history::{Verdict, Witness};

/// A transaction that updates a register is linked to at most this many writers that began after the value that it read.
/// The search for an order covers the others.
const LATER_WRITERS_MAX: usize = 8;

pub(super) fn check(facts: &Facts<'_>, budget: &mut Budget) -> Verdict {
    let (mut graph, isolation) = (Graph::new(facts.history.len()), facts.isolation);
    for (name, key) in &facts.keys {
        if key.is_list {
            link_list(&mut graph, facts, *name, key);
        } else {
            link_register(&mut graph, facts, *name, key);
        }
    }
    if isolation.keeps_real_time() {
        link_real_time(&mut graph, facts);
    } else if isolation.keeps == Keeps::Sessions {
        for (earlier, later) in facts.session_order() {
            graph.link(earlier, later, Kind::Session, 0);
        }
    }
    if let Some(cycle) = forbidden_cycle(&mut graph, isolation) {
        return witness(&cycle, isolation).into();
    }
    if isolation.base >= Base::Snapshot {
        drop(graph);
        return versions::check(facts, budget).unwrap_or_else(|gave_up| gave_up.verdict("an order of the writes"));
    }
    if isolation.base == Base::ConsistentView {
        match graph.single_read_write(facts.history.len(), budget) {
            Ok(None) => {}
            Ok(Some(cycle)) => return witness(&cycle, isolation).into(),
            Err(gave_up) => return gave_up.verdict("read skew"),
        }
    }
    if isolation.base >= Base::MonotonicAtomicView {
        if let Err(verdict) = fractured::link(&mut graph, facts, budget) {
            return verdict;
        }
        if let Some(cycle) = forbidden_cycle(&mut graph, isolation) {
            return witness(&cycle, isolation).into();
        }
    }
    Verdict::Valid
}

fn forbidden_cycle(graph: &mut Graph, isolation: Level) -> Option<Vec<Edge>> {
    graph.finish();
    let on_data = match isolation.base {
        Base::Uncommitted => 1,
        Base::Snapshot | Base::Serializable => 3,
        _ => 2,
    };
    let mut kinds = [Kind::WriteWrite, Kind::WriteRead, Kind::ReadWrite][..on_data].to_vec();
    kinds.extend([Kind::Session, Kind::RealTime]);
    let any = graph.cycle(Wanted { kinds: &kinds, adjacent: isolation.is_serializable() })?;
    // The anomaly that the weakest level forbids says most.
    let simpler = [(1, false), (2, false), (3, false), (3, true), (5, false)].into_iter();
    let mut simpler =
        simpler.filter(|(count, adjacent)| *count <= kinds.len() && (!adjacent || isolation.is_serializable()));
    simpler.find_map(|(count, adjacent)| graph.cycle(Wanted { kinds: &kinds[..count], adjacent })).or(Some(any))
}

fn link_list(graph: &mut Graph, facts: &Facts<'_>, name: u64, key: &Key<'_>) {
    let writers: Vec<usize> = key.order.0.iter().map(|value| key.writes[value].by).collect();
    let committed: Vec<usize> = writers.iter().copied().filter(|by| facts.is_committed[*by]).collect();
    committed.windows(2).for_each(|pair| graph.link(pair[0], pair[1], Kind::WriteWrite, name));
    // An append that no read has seen comes after all that were seen.
    let held: BTreeSet<_> = key.order.0.iter().collect();
    let unseen = key.writes.iter().filter(|(value, write)| facts.is_committed[write.by] && !held.contains(value));
    let (unseen, hub): (BTreeSet<usize>, _) = (unseen.map(|(_, write)| write.by).collect(), graph.hub());
    for by in &unseen {
        graph.link(hub, *by, Kind::Onward, name);
        // Under read uncommitted, reads need not agree on one order.
        let last = committed.last().filter(|_| facts.isolation.reads_commits());
        if let Some(last) = last {
            graph.link(*last, *by, Kind::WriteWrite, name);
        }
    }
    for Read { by, values, .. } in key.reads.iter().copied() {
        values.last().into_iter().for_each(|last| graph.link(key.writes[last].by, by, Kind::WriteRead, name));
        match writers.get(values.len()) {
            _ if !facts.isolation.has_snapshots() => {}
            Some(next) => graph.link(by, *next, Kind::ReadWrite, name),
            None if unseen.contains(&by) => {
                for other in &unseen {
                    graph.link(by, *other, Kind::WriteWrite, name);
                }
            }
            None => graph.link(by, hub, Kind::ReadWrite, name),
        }
    }
}

fn link_register(graph: &mut Graph, facts: &Facts<'_>, name: u64, key: &Key<'_>) {
    let history = facts.history;
    let writers = key.writes.values().filter(|write| write.is_last && facts.is_committed[write.by]);
    let mut writers: Vec<usize> = writers.map(|write| write.by).collect();
    writers.sort_unstable();
    // The hub at a place leads to the writer at that place and to all that began later.
    let hubs: Vec<usize> = writers.iter().map(|_| graph.hub()).collect();
    hubs.iter().zip(&writers).for_each(|(hub, by)| graph.link(*hub, *by, Kind::Onward, name));
    hubs.windows(2).for_each(|pair| graph.link(pair[0], pair[1], Kind::Onward, name));
    let updaters: BTreeMap<_, _> =
        key.reads.iter().filter(|read| read.updates).map(|read| (read.values, read.by)).collect();
    for Read { by, values, updates } in key.reads.iter().copied() {
        let source = values.last().map(|value| key.writes[value].by);
        if let Some(source) = source.filter(|source| facts.is_committed[*source]) {
            // A transaction whose intermediate value was read may still write the key last.
            let is_overwritten = updates && values.last().is_some_and(|value| key.writes[value].is_last);
            graph.link(source, by, if is_overwritten { Kind::WriteWrite } else { Kind::WriteRead }, name);
        }
        if !facts.isolation.has_snapshots() {
            continue;
        }
        updaters.get(values).into_iter().for_each(|next| graph.link(by, *next, Kind::ReadWrite, name));
        // The writers from this place on certainly come after the value that was read.
        let later = match source {
            None => 0,
            Some(source) if facts.isolation.keeps_real_time() => {
                writers.partition_point(|by| !history[source].precedes(&history[*by]))
            }
            Some(_) => continue,
        };
        if updates {
            let most = if source.is_none() { usize::MAX } else { LATER_WRITERS_MAX };
            writers[later..].iter().take(most).for_each(|other| graph.link(by, *other, Kind::ReadWrite, name));
        } else if let Some(hub) = hubs.get(later) {
            graph.link(by, *hub, Kind::ReadWrite, name);
        }
    }
}

fn link_real_time(graph: &mut Graph, facts: &Facts<'_>) {
    let mut ends: Vec<_> = facts.history.succeeded().map(|(index, call, _)| (call.succeeded_at(), index)).collect();
    ends.sort_unstable();
    let (mut ends, mut last_hub) = (ends.into_iter().peekable(), None);
    for (index, call) in facts.history.iter().enumerate().filter(|(index, _)| facts.is_committed[*index]) {
        let mut new_hub = None;
        while let Some((_, ended)) = ends.next_if(|(at, _)| *at < Some(call.invoked.order)) {
            let hub = *new_hub.get_or_insert_with(|| graph.hub());
            graph.link(ended, hub, Kind::RealTime, 0);
        }
        last_hub.zip(new_hub).into_iter().for_each(|(last, new)| graph.link(last, new, Kind::Onward, 0));
        last_hub = new_hub.or(last_hub);
        if let Some(hub) = last_hub {
            graph.link(hub, index, Kind::Onward, 0);
        }
    }
}

fn witness(cycle: &[Edge], isolation: Level) -> Witness {
    let count = |kind| cycle.iter().filter(|edge| edge.kind == kind).count();
    let is_adjacent =
        cycle.iter().zip(cycle.iter().cycle().skip(1)).any(|(one, next)| [one.kind, next.kind] == [Kind::ReadWrite; 2]);
    let reader = |edge: &Edge| if let Kind::SeenBy(reader) = edge.kind { Some(reader as usize) } else { None };
    let readers: Vec<usize> = cycle.iter().filter_map(reader).collect();
    let rule = match count(Kind::ReadWrite) {
        _ if !readers.is_empty() => fractured::RULE,
        _ if count(Kind::RealTime) > 0 => "the order of transactions contradicts real time",
        _ if count(Kind::Session) > 0 => "the order of transactions contradicts a session",
        0 if count(Kind::WriteRead) == 0 => "write cycle (G0)",
        0 => "circular information flow (G1c)",
        1 => "read skew (G-single)",
        _ if is_adjacent => "write skew (G2)",
        _ => "long fork (G-nonadjacent)",
    };
    let mut calls: Vec<usize> = cycle.iter().map(|edge| edge.from as usize).collect();
    let names = calls.iter().chain(&calls[..1]).map(|call| format!("#{call}")).collect::<Vec<_>>().join(" before ");
    calls.sort_unstable();
    let expected = format!("the transactions have no cycle of dependencies that {} forbids", isolation.words());
    let mut witness = Witness::new(rule, expected, format!("they need {names}")).calls(calls).calls(readers);
    for Edge { from, to, kind, key } in cycle.iter().copied() {
        let (label, why) = match kind {
            Kind::WriteWrite => (format!("write-write k{key}"), format!("#{to} writes k{key} after #{from} does")),
            Kind::WriteRead => (format!("write-read k{key}"), format!("#{to} reads what #{from} wrote to k{key}")),
            Kind::ReadWrite => {
                (format!("read-write k{key}"), format!("#{from} reads k{key} without the write of #{to}"))
            }
            Kind::SeenBy(reader) => (
                format!("write-write k{key}"),
                format!("#{reader} has seen #{from}, and finds the write of #{to} in k{key}"),
            ),
            Kind::Session => ("same session".into(), "they are in this order in one session".into()),
            Kind::RealTime | Kind::Onward => ("ended before".into(), format!("#{from} ended before #{to} began")),
        };
        witness =
            witness.arrow(from as usize, to as usize, label).because(format!("#{from} comes before #{to}: {why}."));
    }
    witness.because("These dependencies form a cycle, so no order of the transactions fits.")
}
