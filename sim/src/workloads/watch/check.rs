//! The rules of watches. The replies to writes and the delivered events reveal which write each revision is. Every
//! stream then has to be a gapless part of that one sequence.
//!
//! Revisions may have gaps. Only `proof.rs` requires that an open stream catches up, and that a deletion finds its key.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Included};

use super::{Batch, Calls, Event, Operation, Output};
use crate::history::{End, Witness};
use crate::workloads::peaks::Peaks;

const INVENTED: &str = "an event is invented";

type Checked<T = ()> = Result<T, Box<Witness>>;

/// What a revision changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    /// With the call.
    Put(usize),
    /// With the key.
    Delete(u64),
}

#[derive(Clone, Copy, Debug)]
struct Revision {
    change: Change,
    /// The call that showed it first, by its end.
    shown_by: usize,
    /// The call that made it. That is not known of a deletion that timed out.
    writer: Option<usize>,
}

type Revisions = BTreeMap<u64, Revision>;

/// The successful watches, each with its call and the revision after which it asked.
pub(super) fn batches(history: &Calls) -> impl Iterator<Item = (usize, u64, &Batch)> {
    history.succeeded().filter_map(|(index, call, output)| match (&call.operation, output) {
        (Operation::Watch { after, .. }, Output::Watched(batch)) => Some((index, *after, batch)),
        _ => None,
    })
}

pub(super) fn check(history: &Calls) -> Checked {
    batches(history).try_for_each(|(index, after, batch)| check_order(history, index, after, batch))?;
    let revisions = revisions(history)?;
    check_deletions(history, &revisions)?;
    let shown = |(at, it): (&u64, &Revision)| Some((history[it.shown_by].succeeded_at()?, *at, it.shown_by));
    let newest = Peaks::of(revisions.iter().filter_map(shown));
    check_real_time(history, &revisions, &newest)?;
    let compactions = Peaks::of(history.iter().enumerate().filter_map(|(index, call)| match call.operation {
        Operation::Compact { revision } if !call.has_failed() => Some((call.invoked.order, revision, index)),
        _ => None,
    }));
    batches(history).try_for_each(|(index, after, batch)| {
        check_gaps(history, &revisions, (index, after, batch))?;
        check_end(history, (&newest, &compactions), (index, after, batch))
    })?;
    batches(history).try_for_each(|(index, _, batch)| match (batch.events.last(), batch.progress) {
        (Some(event), Some(progress)) if progress < event.0 => {
            let rule = ("progress goes back", "the progress of a stream is not behind its events");
            broken(history, rule, (None, index), &format!("{}, and then progress up to {progress}", words(*event)))
        }
        _ => Ok(()),
    })
}

/// Says so if the final watches of a file stop before an acknowledged write. Without `catch_up`, they may only lag.
pub(super) fn undelivered(history: &Calls) -> Option<String> {
    let written = Peaks::of(history.succeeded().filter_map(|(index, call, output)| match output {
        Output::Put { revision } | Output::Deleted { revision: Some(revision) } => {
            Some((call.succeeded_at()?, *revision, index))
        }
        _ => None,
    }));
    let finals = batches(history).filter(|(index, ..)| history[*index].is_final);
    let (index, after, batch) = finals.max_by_key(|(_, after, batch)| batch.position(*after))?;
    let (revision, _) = written.before(history[index].invoked.order).filter(|it| it.0 > batch.position(after))?;
    Some(format!("no final watch reaches revision {revision}; add `catch_up` if an empty reply means the end"))
}

/// Says so if the progress of a watcher falls between two replies. A new stream at a node that lags may do that.
pub(super) fn falling_progress(history: &Calls) -> Option<String> {
    let mut reached = BTreeMap::new();
    batches(history).find_map(|(index, after, batch)| {
        let Operation::Watch { watcher, .. } = history[index].operation else { return None };
        let before = reached.entry((history[index].process, watcher)).or_insert(0);
        let falls = batch.progress.is_some_and(|progress| progress < after.min(*before));
        *before = batch.reach(*before);
        let line = history[index].invoked.event;
        falls.then(|| format!("the progress of the watch in line {line} goes back, which only a new stream may do"))
    })
}

/// The violation of a rule by what the watch `index` `got`. The `other` call contradicts it.
fn broken<T>(
    history: &Calls,
    (rule, expected): (&'static str, &str),
    (other, index): (Option<usize>, usize),
    got: &str,
) -> Checked<T> {
    let place = history[index].node.map_or_else(String::new, |node| format!(" at node {}", node.0));
    let witness = Witness::new(rule, expected, format!("a watch of client {}{place} got {got}", history[index].client));
    Err(Box::new(witness.calls(other).calls([index]).because(format!("#{index} gets {got}."))))
}

fn words((revision, key, value): Event) -> String {
    let change =
        value.map_or_else(|| format!("the deletion of k{key}"), |value| format!("the put of {value} at k{key}"));
    format!("{change} in revision {revision}")
}

fn check_order(history: &Calls, index: usize, after: u64, batch: &Batch) -> Checked {
    let (mut position, mut delivered) = (after, BTreeSet::new());
    for &event in &batch.events {
        if !delivered.insert(event) {
            let rule = ("an event is repeated", "a stream delivers each event once");
            return broken(history, rule, (None, index), &format!("{} twice", words(event)));
        }
        if event.0 <= after || event.0 < position {
            let rule = ("a stream goes back", "a stream delivers only events after its position");
            let is_earlier = |other: usize| other < index && history[other].client == history[index].client;
            let earlier = batches(history).filter(|it| is_earlier(it.0) && it.1 < after && it.2.reach(it.1) == after);
            let got = format!("{} after it had reached revision {position}", words(event));
            return broken(history, rule, (earlier.last().map(|it| it.0), index), &got);
        }
        position = event.0;
    }
    Ok(())
}

/// The write of each revision that a call has shown.
fn revisions(history: &Calls) -> Checked<Revisions> {
    let mut puts = BTreeMap::new();
    for (index, call) in history.iter().enumerate() {
        if let Operation::Put { keys, value } = &call.operation {
            puts.extend(keys.iter().map(|key| ((*key, *value), index)));
        }
    }
    let (mut revisions, mut places) = (Revisions::new(), BTreeMap::new());
    let mut learn = |at: u64, new: Revision| {
        let (known, index) = (revisions.entry(at).or_insert(new), new.shown_by);
        let has_two_writers = known.writer.zip(new.writer).is_some_and(|(one, other)| one != other);
        if known.change != new.change || has_two_writers {
            let other = known.writer.filter(|it| history[*it].output().is_some()).unwrap_or(known.shown_by);
            let seen = format!("two different writes have revision {at}");
            let witness = Witness::new("a revision has two writes", "each write has a revision of its own", seen);
            let reason = format!("#{other} and #{index} show different writes in revision {at}.");
            return Err(Box::new(witness.calls([other, index]).because(reason)));
        }
        known.writer = known.writer.or(new.writer);
        let Change::Put(put) = new.change else { return Ok(()) };
        let (first, other) = *places.entry(put).or_insert((at, index));
        if first == at {
            return Ok(());
        }
        let seen = format!("a put of client {} has the revisions {first} and {at}", history[put].client);
        let witness = Witness::new("a write has two revisions", "a put takes effect once, and atomically", seen);
        let reason = format!("#{other} shows the put #{put} in revision {first}, and #{index} in revision {at}.");
        Err(Box::new(witness.calls([put, other, index]).because(reason)))
    };
    let mut ends: Vec<_> = history.succeeded().collect();
    ends.sort_by_key(|(_, call, _)| call.succeeded_at());
    for (index, call, output) in ends {
        let shows = |change, writer| Revision { change, shown_by: index, writer };
        match (&call.operation, output) {
            (_, Output::Put { revision }) => learn(*revision, shows(Change::Put(index), Some(index)))?,
            (Operation::Delete { key }, Output::Deleted { revision: Some(revision) }) => {
                learn(*revision, shows(Change::Delete(*key), Some(index)))?;
            }
            (_, Output::Watched(batch)) => {
                for &event in &batch.events {
                    let put = event.2.map(|value| puts.get(&(event.1, value)).copied());
                    let put = put.map(|put| check_put(history, put, index, event)).transpose()?;
                    learn(event.0, shows(put.map_or(Change::Delete(event.1), Change::Put), put))?;
                }
            }
            _ => {}
        }
    }
    Ok(revisions)
}

/// Returns the put of an event that the watch `index` got, if that put can have taken effect by then.
fn check_put(history: &Calls, put: Option<usize>, index: usize, event: Event) -> Checked<usize> {
    let (rule, why) = match put {
        None => (INVENTED, "which nobody asked for".into()),
        Some(by) if history[by].has_failed() => ("a failed put takes effect", format!("although #{by} failed")),
        Some(by) if history[index].precedes(&history[by]) => (INVENTED, format!("before #{by} asks for it")),
        Some(by) => return Ok(by),
    };
    let rule = (rule, "each event comes from a write that may have taken effect");
    broken(history, rule, (put, index), &format!("{}, {why}", words(event)))
}

/// Each deletion that no reply has acknowledged needs a call of its own whose outcome is unknown.
fn check_deletions(history: &Calls, revisions: &Revisions) -> Checked {
    let mut unknown = BTreeMap::<u64, Vec<usize>>::new();
    for (index, call) in history.iter().enumerate().rev() {
        if let (Operation::Delete { key }, End::Unknown) = (&call.operation, &call.end) {
            unknown.entry(*key).or_default().push(index);
        }
    }
    let mut unexplained: Vec<_> = revisions.iter().filter(|(_, it)| it.writer.is_none()).collect();
    unexplained.sort_by_key(|(_, it)| history[it.shown_by].succeeded_at());
    for (at, revision) in unexplained {
        let (Change::Delete(key), index) = (revision.change, revision.shown_by) else { continue };
        if unknown.get_mut(&key).and_then(Vec::pop).is_none_or(|by| history[index].precedes(&history[by])) {
            let rule = (INVENTED, "each event comes from a write that may have taken effect");
            let got = format!("{}, which no call can have made", words((*at, key, None)));
            return broken(history, rule, (None, index), &got);
        }
    }
    Ok(())
}

fn check_real_time(history: &Calls, revisions: &Revisions, newest: &Peaks) -> Checked {
    for (at, revision) in revisions {
        let Some(writer) = revision.writer else { continue };
        if let Some((before, other)) = newest.before(history[writer].invoked.order).filter(|it| it.0 >= *at) {
            let expected = format!("a write that begins after revision {before} has a higher revision");
            let seen = format!("a write of client {} has revision {at}", history[writer].client);
            let witness =
                Witness::new("a revision goes back", expected, seen).calls([other, writer, revision.shown_by]);
            let reason = format!("#{other} showed revision {before} before #{writer} began, which has revision {at}.");
            return Err(Box::new(witness.arrow(other, writer, "ended before").because(reason)));
        }
    }
    Ok(())
}

/// A batch has all events of all known revisions up to its last event, or up to its progress.
fn check_gaps(history: &Calls, revisions: &Revisions, (index, after, batch): (usize, u64, &Batch)) -> Checked {
    let mut groups = batch.events.chunk_by(|one, other| one.0 == other.0);
    for (at, revision) in revisions.range((Excluded(after), Included(batch.reach(after)))) {
        let size = match revision.writer.map(|writer| &history[writer].operation) {
            Some(Operation::Put { keys, .. }) => keys.len(),
            _ => 1,
        };
        let (rule, got) = match groups.next() {
            Some(group) if group[0].0 == *at && group.len() == size => continue,
            Some(group) if group[0].0 == *at => (
                ("a revision is split", "a reply has all events of a revision or none"),
                format!("only {} of the {size} events of revision {at}", group.len()),
            ),
            Some(group) => (
                ("a stream skips an event", "a stream delivers every event after its position"),
                format!("revision {}, but not revision {at}", group[0].0),
            ),
            None => (
                ("progress is ahead of the events", "a stream reports progress only after the events up to it"),
                format!("progress up to revision {}, but not the events of revision {at}", batch.reach(after)),
            ),
        };
        let got = format!("{got}, which #{} shows", revision.shown_by);
        return broken(history, rule, (Some(revision.shown_by), index), &got);
    }
    Ok(())
}

/// A stream ends only at a compaction that has discarded its next revision, or with the last event of the store.
fn check_end(
    history: &Calls,
    (newest, compactions): (&Peaks, &Peaks),
    (index, after, batch): (usize, u64, &Batch),
) -> Checked {
    let (call, reach) = (&history[index], batch.reach(after));
    if let Some(at) = batch.compacted {
        let highest = call.succeeded_at().and_then(|ended| compactions.before(ended));
        let why = match highest {
            _ if at.saturating_sub(1) <= reach => format!("it had already reached revision {reach}"),
            None => "nobody had asked for a compaction".into(),
            Some((highest, _)) if highest < at => format!("no compaction was beyond revision {highest}"),
            Some(_) => return Ok(()),
        };
        let rule = ("a stream is compacted without cause", "a stream ends only if its next revision is compacted");
        return broken(
            history,
            rule,
            (highest.map(|it| it.1), index),
            &format!("a compaction at {at}, although {why}"),
        );
    }
    let has_ended = batch.events.is_empty() && matches!(call.operation, Operation::Watch { catch_up: true, .. });
    match newest.before(call.invoked.order).filter(|newest| has_ended && newest.0 > reach) {
        Some((at, by)) => {
            let rule = ("an event is lost", "a watch that catches up gets every known event");
            let got = format!("no event after revision {after}, although #{by} had shown revision {at}");
            broken(history, rule, (Some(by), index), &got)
        }
        None => Ok(()),
    }
}
