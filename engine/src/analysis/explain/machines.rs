//! The steps that the [story](crate::analysis::story) of the machines adds to an explanation.

use std::collections::BTreeSet;

use scenarios::log_lines::without_ids;
use sim::Violation;

use super::{ExplainedStep, OPERATIONS_MAX, OfMachines, REMARKS_MAX};
use crate::analysis::picture::shortened;
use crate::analysis::story::{Kind, PANIC, Story, StoryEntry};
use crate::systems::Wording;

const ERRORS_MAX: usize = 5;
/// Only a server that ends at each start has more.
const ENDINGS_MAX: usize = 32;
const CHANGES_MAX: usize = 4;
/// The most log lines and messages.
const EXCHANGE_MAX: usize = 18;
/// The most lines, and the most messages, beside the calls of a short history.
const BESIDE_CALLS_MAX: usize = 8;
/// The most errors, and the most other lines, beside the steps of a protocol.
const BESIDE_PROTOCOL_MAX: usize = 3;
const EMPHASES_MAX: usize = 4;
/// A minimized case has fewer. Of a longer one, the last are told.
const STEPS_MAX: usize = 60;
const STEP_TEXT_MAX: usize = 2_000;
const TEXT_MAX: usize = 300;

/// With a witness, the calls of the clients take the place of most messages and ordinary lines, and of all unless the
/// history `is_short`. So do many steps of the case, if a process has put them into words.
pub(super) fn steps(story: &Story, wording: Wording, has_witness: bool, is_short: bool) -> OfMachines {
    let best =
        |most, is_wanted: fn(&StoryEntry) -> bool| story.heaviest(most, |entry| entry.weight > 0 && is_wanted(entry));
    let mut places = best(REMARKS_MAX, |entry| matches!(entry.kind, Kind::Remark | Kind::Loss) && !entry.is_ending());
    places.extend(best(ENDINGS_MAX, StoryEntry::is_ending));
    places.extend(best(ERRORS_MAX, |entry| entry.kind == Kind::Error));
    let own = || (0..story.entries.len()).filter(|place| story.entries[*place].kind == Kind::Step);
    places.extend(own().rev().take(STEPS_MAX));
    let has_witness = has_witness || own().count() > OPERATIONS_MAX;
    if has_witness && is_short && own().next().is_none() {
        places.extend(best(BESIDE_CALLS_MAX, |entry| entry.kind == Kind::Line));
        places.extend(best(BESIDE_CALLS_MAX, |entry| {
            entry.packet().is_some_and(|it| !entry.is_binary() || it.mishap().is_some())
        }));
    } else if !has_witness {
        places.extend(best(CHANGES_MAX, |entry| entry.kind == Kind::Return));
        places.extend(best(EXCHANGE_MAX, is_exchange));
        // A single entry takes no more room than the mark of a gap.
        let is_alone = |place: &usize| !places.contains(place) && places.contains(&(place + 1));
        let alone = places.iter().map(|place| place + 1).filter(is_alone);
        places.extend(alone.filter(|place| is_exchange(&story.entries[*place])).collect::<Vec<_>>());
    }
    places.extend(story.heaviest(EMPHASES_MAX, |entry| entry.emphasis.is_some()));
    places.sort_unstable();
    places.dedup();
    let entries = story.entries.iter().enumerate().filter(|(_, entry)| entry.kind != Kind::Stop);
    let omitted: Vec<_> =
        entries.filter_map(|(place, entry)| Some((entry.event, places.binary_search(&place).err()?))).collect();
    let steps = places.into_iter().map(|place| step(&story.entries[place], wording)).collect();
    OfMachines { steps, left_out: omitted.len(), omitted: if has_witness { Vec::new() } else { omitted } }
}

/// The steps of the protocol tell the run of a system that reports them. This adds the system's own words: a few of its
/// lines, and the content of the message that broke the rule or that a fault has hit.
pub(super) fn beside_protocol(mut story: Story, wording: Wording, violation: &Violation) -> OfMachines {
    let is_last = |entry: &&mut StoryEntry| entry.packet().is_some_and(|it| it.arrivals.contains(&violation.event));
    if let Some(entry) = story.entries.iter_mut().find(is_last) {
        entry.emphasis = Some("the rule breaks when this message arrives");
    }
    let mut sorts = BTreeSet::new();
    for line in story.entries.iter_mut().rev().filter(|entry| entry.weight > 0 && entry.packet().is_none()) {
        // `tracing` pads its level.
        line.text = line.text.trim_start().into();
        line.weight *= u32::from(line.kind != Kind::Line || sorts.insert(without_ids(&line.text)));
    }
    let best = |most, kinds: &[Kind]| story.heaviest(most, |entry| entry.weight > 0 && kinds.contains(&entry.kind));
    let mut places = best(REMARKS_MAX, &[Kind::Remark, Kind::Loss]);
    places.extend(best(BESIDE_PROTOCOL_MAX, &[Kind::Error]));
    places.extend(best(BESIDE_PROTOCOL_MAX, &[Kind::Line]));
    places.extend(story.heaviest(EMPHASES_MAX, |entry| entry.emphasis.is_some()));
    places.sort_unstable();
    places.dedup();
    let steps = places.into_iter().map(|place| step(&story.entries[place], wording)).collect();
    OfMachines { steps, left_out: 0, omitted: Vec::new() }
}

fn is_exchange(entry: &StoryEntry) -> bool {
    matches!(entry.kind, Kind::Line | Kind::Packet(_))
}

fn step(entry: &StoryEntry, wording: Wording) -> ExplainedStep {
    let (subject, words) = (wording.named(&format!("Replica {}", entry.machine.0)), shortened(&entry.text, TEXT_MAX));
    let mut text = match &entry.kind {
        Kind::Error if let Some(panic) = entry.text.strip_prefix(PANIC) => {
            format!("{subject} panics at {}", shortened(panic, STEP_TEXT_MAX))
        }
        Kind::Line | Kind::Error if entry.repeats == 0 => format!("{subject} logs `{words}`."),
        Kind::Line | Kind::Error => format!("{subject} logs `{words}` ({} such lines in all).", entry.repeats + 1),
        Kind::Remark | Kind::Loss => {
            format!("At {}: {}.", wording.machine(entry.machine.0), words.trim_end_matches('.'))
        }
        Kind::Step => format!("{subject} takes an operation: {}", shortened(&entry.text, STEP_TEXT_MAX)),
        Kind::Stop | Kind::Return => format!("{subject} {words}."),
        Kind::Packet(packet) => {
            let mishap = packet.mishap().map_or_default(|mishap| format!(", which {mishap}"));
            let (to, channel) = (wording.machine(packet.to.0), shortened(&packet.channel, TEXT_MAX));
            let channel = if channel == "message" { String::new() } else { format!(" ({channel})") };
            format!("{subject} \u{2192} {to}{channel}: {words}{mishap}.")
        }
    };
    text.extend(entry.emphasis.into_iter().flat_map(|why| [" \u{25C0} ", why]));
    let replicas = std::iter::once(entry.machine).chain(entry.packet().map(|packet| packet.to)).collect();
    ExplainedStep { at: entry.at, event: entry.event, replicas, text }
}
