//! The steps that the [story](crate::analysis::story) of a cluster of servers adds to an explanation.

use super::{OfMachines, REMARKS_MAX, Step};
use crate::analysis::picture::shortened;
use crate::analysis::story::{Entry, Kind, Story};
use crate::systems::Wording;

const ERRORS_MAX: usize = 5;
/// Only a server that ends at each start has more.
const ENDINGS_MAX: usize = 32;
const CHANGES_MAX: usize = 4;
/// The most log lines and messages.
const EXCHANGE_MAX: usize = 18;
/// A minimized case has fewer. Of a longer one, the last are told.
const STEPS_MAX: usize = 60;
const STEP_TEXT_MAX: usize = 2_000;
const TEXT_MAX: usize = 300;

/// With a witness, the calls of the clients take the place of messages and ordinary lines. So do the steps of
/// the case, if a process has put them into words.
pub(super) fn steps(story: &Story, wording: Wording, has_witness: bool) -> OfMachines {
    let best = |most, is_wanted: fn(&Entry) -> bool| story.heaviest(most, |entry| entry.weight > 0 && is_wanted(entry));
    let mut places = best(REMARKS_MAX, |entry| matches!(entry.kind, Kind::Remark | Kind::Loss) && !entry.is_ending());
    places.extend(best(ENDINGS_MAX, Entry::is_ending));
    places.extend(best(ERRORS_MAX, |entry| entry.kind == Kind::Error));
    let own = || (0..story.entries.len()).filter(|place| story.entries[*place].kind == Kind::Step);
    places.extend(own().rev().take(STEPS_MAX));
    let has_witness = has_witness || own().next().is_some();
    if !has_witness {
        places.extend(best(CHANGES_MAX, |entry| entry.kind == Kind::Return));
        places.extend(best(EXCHANGE_MAX, is_exchange));
        // A single entry takes no more room than the mark of a gap.
        let is_alone = |place: &usize| !places.contains(place) && places.contains(&(place + 1));
        let alone = places.iter().map(|place| place + 1).filter(is_alone);
        places.extend(alone.filter(|place| is_exchange(&story.entries[*place])).collect::<Vec<_>>());
    }
    places.sort_unstable();
    let entries = story.entries.iter().enumerate().filter(|(_, entry)| entry.kind != Kind::Stop);
    let omitted: Vec<_> =
        entries.filter_map(|(place, entry)| Some((entry.event, places.binary_search(&place).err()?))).collect();
    let steps = places.into_iter().map(|place| step(&story.entries[place], wording)).collect();
    OfMachines { steps, left_out: omitted.len(), omitted: if has_witness { Vec::new() } else { omitted } }
}

fn is_exchange(entry: &Entry) -> bool {
    matches!(entry.kind, Kind::Line | Kind::Packet(_))
}

fn step(entry: &Entry, wording: Wording) -> Step {
    let (subject, words) = (wording.named(&format!("Replica {}", entry.machine.0)), shortened(&entry.text, TEXT_MAX));
    let text = match &entry.kind {
        Kind::Line | Kind::Error if entry.repeats == 0 => format!("{subject} logs `{words}`."),
        Kind::Line | Kind::Error => format!("{subject} logs `{words}` ({} such lines in all).", entry.repeats + 1),
        Kind::Remark | Kind::Loss => {
            format!("At {}: {}.", wording.machine(entry.machine.0), words.trim_end_matches('.'))
        }
        Kind::Step => format!("{subject} takes a step: {}", shortened(&entry.text, STEP_TEXT_MAX)),
        Kind::Stop | Kind::Return => format!("{subject} {words}."),
        Kind::Packet(packet) => {
            let mishap = packet.mishap().map(|mishap| format!(", which {mishap}")).unwrap_or_default();
            let (to, channel) = (wording.machine(packet.to.0), shortened(&packet.channel, TEXT_MAX));
            format!("{subject} \u{2192} {to} ({channel}): {words}{mishap}.")
        }
    };
    let replicas = std::iter::once(entry.machine).chain(entry.packet().map(|packet| packet.to)).collect();
    Step { at: entry.at, event: entry.event, replicas, text }
}
