//! A recorded run, line by line: its observations in words, and between them what the replicas printed.

use std::collections::BTreeMap;

use sim::observers::notes::{PacketLabel, SentPacket};
use sim::observers::trace::Note;
use sim::{Observation, Seen, Time, Who};

use super::Engine;
use crate::base::format;

/// A line of a recorded run.
pub struct RunLine<'a> {
    /// The simulated time.
    pub at: Time,
    /// The number of the event.
    pub event: u64,
    /// Whom it is about.
    pub who: Who,
    /// What the observation says, or `| ` and what the replica printed.
    pub text: String,
    /// `None` for a printed line.
    pub seen: Option<&'a Seen>,
}

fn printed(note: &Note) -> RunLine<'_> {
    let text = format!("| {}", format::printable(&note.line));
    RunLine { at: note.at, event: note.event, who: Who::Replica(note.replica), text, seen: None }
}

/// The lines of the engine's last run, with only the observations that are `wanted`.
pub fn run_lines(engine: &Engine, wanted: fn(&Observation) -> bool) -> Vec<RunLine<'_>> {
    let (narrator, contents) = (engine.narrator(), contents(engine));
    let (mut notes, mut lines) = (engine.notes().iter().peekable(), Vec::new());
    for (place, seen) in engine.recorded().iter().enumerate().filter(|(_, seen)| wanted(&seen.what)) {
        lines.extend(std::iter::from_fn(|| notes.next_if(|note| note.place <= place)).map(printed));
        let mut text = narrator.happening(seen);
        if let Some(PacketLabel { channel, words, .. }) = contents.get(&place) {
            text.extend([", ", &format::printable(channel), ": ", &format::printable(words)]);
        }
        lines.push(RunLine { at: seen.at, event: seen.event, who: seen.who, text, seen: Some(seen) });
    }
    lines.extend(notes.map(printed));
    lines
}

/// The port and the payload of each packet of servers, by the places of the observations that send, deliver or drop it.
fn contents(engine: &Engine) -> BTreeMap<usize, &PacketLabel> {
    let mut contents = BTreeMap::new();
    for (SentPacket { label, .. }, passage) in engine.packets() {
        contents.extend(passage.ends.iter().flatten().chain([&passage.sent]).map(|place| (*place, label)));
    }
    contents
}
