//! A recorded run, line by line: its observations in words, and between them what the replicas printed.

use std::collections::BTreeMap;

use scenarios::__private::PACKET;
use sim::observers::trace::Note;
use sim::{Observation, Seen};

use super::Engine;
use crate::base::format;

/// A line of a recorded run.
pub enum RunLine<'a> {
    /// An observation, and what it says.
    Observed(&'a Seen, String),
    /// What a replica printed.
    Printed(&'a Note),
}

/// The lines of the engine's last run, with only the observations that are `wanted`.
pub fn run_lines(engine: &Engine, wanted: fn(&Observation) -> bool) -> Vec<RunLine<'_>> {
    let (narrator, contents) = (engine.narrator(), contents(engine));
    let (mut notes, mut lines) = (engine.notes().iter().peekable(), Vec::new());
    for (place, seen) in engine.recorded().iter().enumerate().filter(|(_, seen)| wanted(&seen.what)) {
        lines.extend(std::iter::from_fn(|| notes.next_if(|note| note.place <= place)).map(RunLine::Printed));
        let mut text = narrator.happening(seen);
        if let Some(content) = contents.get(&place) {
            text.extend([", ", &format::printable(&content.replace('\t', ": "))]);
        }
        lines.push(RunLine::Observed(seen, text));
    }
    lines.extend(notes.map(RunLine::Printed));
    lines
}

/// The port and the payload of each packet of servers, by the places of the observations that send, deliver or drop it.
fn contents(engine: &Engine) -> BTreeMap<usize, &str> {
    let (passages, mut contents) = (engine.outcomes().passages(), BTreeMap::new());
    for note in engine.packet_notes() {
        let Some((_, content)) = note.line[PACKET.len()..].split_once('\t') else { continue };
        let Ok(index) = passages.binary_search_by_key(&note.place, |passage| passage.sent) else { continue };
        // A machine that has crashed in the middle of an event sends nothing more.
        if engine.recorded().get(note.place).is_some_and(|sent| sent.event == note.event) {
            let places = passages[index].ends.iter().flatten().chain([&note.place]);
            contents.extend(places.map(|place| (*place, content)));
        }
    }
    contents
}
