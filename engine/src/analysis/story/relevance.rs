//! Ranks the entries of a story. vopr does not know what a program's lines mean, so it goes by what a person would look at first:
//! what names the same thing as the violation, the errors, and what happened just before and after each fault.

use std::collections::{BTreeMap, BTreeSet};

use scenarios::log_lines::without_ids;
use sim::base::time::MILLISECOND;
use sim::world::failover::is_of_failover;
use sim::{Observation, ReplicaId, Time, Violation};

use super::{Kind, StoryEntry};
use crate::systems::Engine;

pub(super) const NAMED: u32 = 90;
const REMARK: u32 = 86;
const ERROR: u32 = 84;
const WARNING: u32 = 82;
const MISHAP: u32 = 80;
const RARE: u32 = 70;
/// The weights of the entries next to a fault, to the violation and to the end. Each further entry has `FADING` less.
pub(super) const AT_FAULT: u32 = 78;
const AT_VIOLATION: u32 = 88;
const AT_END: u32 = 66;
const FADING: usize = 6;
/// A word in more entries than this does not name one thing.
const MENTIONS_MAX: usize = 16;
/// A sort of line is rare if a run has at most so many, and none before `START`. The last of those are raised.
const RARE_MAX: usize = 4;
const START: Time = 10 * MILLISECOND;
const RARE_LINES_MAX: usize = 8;
/// So many ids of a violation are followed.
const IDS_MAX: usize = 2;

pub(super) fn weigh(entries: &mut [StoryEntry], engine: &Engine, violation: Option<&Violation>) {
    if let Some(violation) = violation.filter(|it| is_of_failover(it)) {
        return weigh_outage(entries, engine, violation);
    }
    let faults = engine.recorded().iter().enumerate().filter(|(_, seen)| {
        matches!(seen.what, Observation::Injected { .. } | Observation::Restarted | Observation::Resumed)
    });
    for (place, seen) in faults {
        let (before, after) = entries.split_at_mut(entries.partition_point(|entry| entry.place <= place));
        if matches!(seen.what, Observation::Injected { .. }) {
            fade(before.iter_mut().rev(), seen.who.replica(), AT_FAULT);
            // What the others do while a machine is away.
            fade(after.iter_mut(), None, AT_END);
        }
        fade(after.iter_mut(), seen.who.replica(), AT_FAULT);
    }
    // What a stuck driver did says more than the traffic of its successor.
    let end = entries.iter().rposition(|it| it.kind == Kind::Remark && it.text.starts_with("the driver is replaced"));
    let end = end.unwrap_or(entries.len());
    fade(entries[..end].iter_mut().rev(), None, AT_END);
    if let Some(violation) = violation.filter(|_| engine.witness().is_none()) {
        // What the machine was last sent, and what it last logged.
        for machine in violation.replicas.iter() {
            let is_input = |entry: &&mut StoryEntry| entry.packet().is_none_or(|packet| packet.to == machine);
            fade(entries[..end].iter_mut().rev().filter(is_input), Some(machine), AT_VIOLATION);
        }
        follow_ids(entries, &violation.seen);
    }
    raise_rare_lines(entries);
    raise_lasting_lines(entries, engine);
    weigh_by_kind(entries);
    // The final check is repeated until its deadline, and the violation quotes its last attempt.
    if violation.is_some_and(|it| it.invariant == "final_check")
        && let Some(last) = entries.iter_mut().rfind(|entry| entry.kind == Kind::Error)
    {
        last.weight = last.weight.max(AT_VIOLATION);
    }
    drop_survived_calls(entries, violation);
}

/// A system logs the steps that it seldom takes, and a failure mostly needs those. Its start is no such step.
fn raise_rare_lines(entries: &mut [StoryEntry]) {
    let mut sorts = BTreeMap::<_, Vec<&mut StoryEntry>>::new();
    for entry in entries.iter_mut().filter(|entry| entry.kind == Kind::Line && is_telling(entry)) {
        sorts.entry(without_ids(&entry.text)).or_default().push(entry);
    }
    let rare = sorts.into_values().filter(|lines| lines.len() <= RARE_MAX && lines[0].at > START);
    let mut rare: Vec<_> = rare.flatten().collect();
    let weight = |entry: &StoryEntry| if entry.text.contains("WARN") { WARNING } else { RARE };
    rare.sort_by_key(|entry| std::cmp::Reverse((weight(entry), entry.place)));
    rare.into_iter().take(RARE_LINES_MAX).for_each(|entry| entry.weight = entry.weight.max(weight(entry)));
}

/// A sort of line that begins after a fault, and whose last one is worth telling, is a symptom that lasts. Its first
/// one shows when the system broke.
fn raise_lasting_lines(entries: &mut [StoryEntry], engine: &Engine) {
    let Some(fault) = engine.recorded().iter().find(|seen| matches!(seen.what, Observation::Injected { .. })) else {
        return;
    };
    let mut sorts = BTreeMap::<_, Vec<&mut StoryEntry>>::new();
    for entry in entries.iter_mut().filter(|entry| entry.kind == Kind::Line && is_telling(entry)) {
        sorts.entry((entry.machine, without_ids(&entry.text))).or_default().push(entry);
    }
    for (_, mut lines) in sorts.into_iter().filter(|((_, sort), _)| sort.contains(char::is_alphabetic)) {
        let is_lasting = lines.len() > RARE_MAX && lines.last().is_some_and(|last| last.weight > 0);
        if is_lasting && lines[0].at >= fault.at {
            (lines[0].weight, lines[0].repeats) = (lines[0].weight.max(RARE), lines.len() - 1);
        }
    }
}

/// A core that does not serve says why in its logs, from the last fault on. Its traffic is mostly retries, and what
/// follows the violation is the repair.
fn weigh_outage(entries: &mut [StoryEntry], engine: &Engine, violation: &Violation) {
    let faults = engine.recorded().iter().filter(|seen| matches!(seen.what, Observation::Injected { .. }));
    let begin = faults.map(|seen| seen.at).rfind(|at| *at <= violation.at).unwrap_or(0);
    let end = entries.partition_point(|entry| entry.at <= violation.at);
    let outage = &mut entries[..end];
    let (mut seen, mut counts) = (BTreeSet::new(), BTreeMap::<_, u32>::new());
    for entry in outage.iter_mut().filter(|it| it.at >= begin && !violation.replicas.has(it.machine) && is_telling(it))
    {
        let is_line = entry.kind == Kind::Line;
        if seen.insert((entry.machine, without_ids(&entry.text))) {
            let earlier = *counts.entry((entry.machine, is_line)).and_modify(|count| *count += 1).or_default();
            entry.weight = if is_line { AT_VIOLATION } else { AT_END }.saturating_sub(earlier * FADING as u32);
            entry.weight *= u32::from(entry.weight >= AT_VIOLATION / 2);
        }
    }
    weigh_by_kind(outage);
    drop_survived_calls(outage, None);
}

/// Programs ask for optional features at each start, and do without. Such a call matters only if it is new, and the violation
/// follows at once.
fn drop_survived_calls(entries: &mut [StoryEntry], violation: Option<&Violation>) {
    let mut seen = BTreeSet::new();
    for entry in entries.iter_mut().filter(|entry| entry.text.contains(" is not simulated, and fails with ")) {
        let is_last = violation.is_some_and(|it| it.replicas.has(entry.machine) && it.at <= entry.at + MILLISECOND);
        if !(seen.insert(entry.text.clone()) && is_last) {
            entry.weight = 0;
        }
    }
}

/// Gives the first of these entries that concern a machine falling weights. Of a poll or a retry, only the first counts.
fn fade<'a>(entries: impl Iterator<Item = &'a mut StoryEntry>, machine: Option<ReplicaId>, first: u32) {
    let mut seen = BTreeSet::new();
    let concerns = |entry: &StoryEntry, id| entry.machine == id || entry.packet().is_some_and(|packet| packet.to == id);
    let near = entries.filter(|entry| is_telling(entry) && machine.is_none_or(|id| concerns(entry, id)));
    let new = near.filter(|entry| seen.insert((entry.machine, entry.text.clone())));
    for (weight, entry) in (first / 2..=first).rev().step_by(FADING).zip(new) {
        entry.weight = entry.weight.max(weight);
    }
}

/// The frames of a stack trace and the rules of a report say nothing by themselves.
fn is_telling(entry: &StoryEntry) -> bool {
    let text = entry.text.strip_prefix("final: ").unwrap_or(&entry.text);
    // Some loggers indent each line, and begin it with the date.
    let has_date = text.trim_start().get(..4).is_some_and(|year| year.bytes().all(|byte| byte.is_ascii_digit()));
    let is_trace = text.starts_with("  ") && !has_date || text.starts_with("Traceback ");
    entry.packet().is_some() || entry.kind == Kind::Line && !is_trace && text.contains(char::is_alphanumeric)
}

/// The words of a text that have a digit, such as `order-17`.
fn ids(text: &str) -> impl Iterator<Item = &str> {
    // An escape such as `\x01` is no part of the word behind it.
    let parts = text.split('\\').enumerate();
    let parts =
        parts.filter_map(|(place, it)| it.get(if place == 0 { 0 } else { 1 + 2 * usize::from(it.starts_with('x')) }..));
    let words = parts.flat_map(|it| it.split(|symbol: char| !symbol.is_alphanumeric() && !"-_".contains(symbol)));
    words.filter(|word| word.contains(|symbol: char| symbol.is_ascii_digit()))
}

/// Raises the entries that have a rare id of the violation, and the replies to them.
fn follow_ids(entries: &mut [StoryEntry], seen: &str) {
    // An exit code names nothing, and a plain number is a weak hint beside a word.
    let seen = seen.replace("exit code ", "exit_code_");
    let mut wanted: Vec<_> = ids(&seen).filter(|id| !id.starts_with("exit_code_")).collect();
    if wanted.iter().any(|id| id.contains(char::is_alphabetic)) {
        wanted.retain(|id| id.contains(char::is_alphabetic));
    }
    let mentions = |id: &str| -> Vec<usize> {
        let has_it =
            |entry: &StoryEntry| is_telling(entry) && !entry.is_binary() && ids(&entry.text).any(|it| it == id);
        let mut counts = BTreeMap::<_, u32>::new();
        // A request that is sent again may be the bug, and one that is sent all the time is a poll.
        let mut is_new = |entry: &StoryEntry| {
            *counts.entry((entry.machine, entry.text.clone())).and_modify(|count| *count += 1).or_insert(1) <= 3
        };
        (0..entries.len()).filter(|place| has_it(&entries[*place]) && is_new(&entries[*place])).collect()
    };
    let rare = wanted.into_iter().map(mentions).filter(|places| (1..=MENTIONS_MAX).contains(&places.len()));
    for place in rare.take(IDS_MAX).flatten().collect::<Vec<_>>() {
        let [entry, later @ ..] = &mut entries[place..] else { continue };
        entry.weight = NAMED;
        let Some(asked) = entry.packet() else { continue };
        let is_reply = |other: &&mut StoryEntry| {
            other.machine == asked.to
                && other.packet().is_some_and(|it| it.to == entry.machine && it.channel == asked.channel)
        };
        if let Some(reply) = later.iter_mut().find(is_reply) {
            reply.weight = reply.weight.max(AT_FAULT);
        }
    }
}

/// Raises vopr's remarks, the first error of each sort at a machine, and the first mishap on each link.
fn weigh_by_kind(entries: &mut [StoryEntry]) {
    let (mut errors, mut links) = (BTreeMap::new(), BTreeSet::new());
    for place in 0..entries.len() {
        let entry = &entries[place];
        let weight = match &entry.kind {
            Kind::Remark | Kind::Step | Kind::Stop | Kind::Return => REMARK,
            Kind::Error => {
                let first = *errors.entry((entry.machine, without_ids(&entry.text))).or_insert(place);
                entries[first].repeats += usize::from(first != place);
                if first == place { ERROR } else { 0 }
            }
            Kind::Packet(packet) if packet.mishap().is_some() && links.insert((entry.machine, packet.to)) => MISHAP,
            _ => 0,
        };
        entries[place].weight = entries[place].weight.max(weight);
    }
}
