//! What the machines of servers, or the replicas of a black box, did in a run, in their own words: their log lines,
//! what they sent each other, and what vopr did to them. `explain` and the sequence diagram tell the entries that
//! `relevance.rs` ranks highest.
//!
//! Left out: messages within one machine, and the acknowledgements of TCP.

mod lines;
mod losses;
mod packets;
mod relevance;

use std::collections::BTreeMap;

use scenarios::log_lines::error_in;
use sim::base::steps::STEP_LINE;
use sim::observers::trace::Note;
use sim::{Case, Observation, ReplicaId, Seen, Time, Violation};

use crate::systems::{Engine, Wording};
pub(crate) use lines::PANIC;
pub(crate) use packets::{Label, Labels, Packet};

/// Something that happened at one machine.
#[derive(Clone, Debug)]
pub(crate) struct StoryEntry {
    pub at: Time,
    pub event: u64,
    pub machine: ReplicaId,
    pub kind: Kind,
    /// It may contain any character.
    pub text: String,
    /// How much it says about the violation; 0 for nothing.
    pub weight: u32,
    /// How many later lines are like this one, if it stands for them.
    pub repeats: usize,
    /// Why it stands out.
    pub emphasis: Option<&'static str>,
    /// How many observations came before it.
    place: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A process has printed a line.
    Line,
    /// The line reports an error.
    Error,
    /// vopr says what it did, or what became of a process.
    Remark,
    /// A process says what it makes of a step of the case.
    Step,
    /// A power failure has dropped something.
    Loss,
    /// The machine stops. The text is a verb.
    Stop,
    /// It runs again.
    Return,
    Packet(Packet),
}

/// The entries of a run, in order.
#[derive(Clone, Debug)]
pub(crate) struct Story {
    pub entries: Vec<StoryEntry>,
    /// The event of the first fault at each time.
    pub faults: BTreeMap<Time, u64>,
}

impl StoryEntry {
    fn new(note: &Note, kind: Kind, text: &str) -> StoryEntry {
        let Note { at, event, replica: machine, place, .. } = *note;
        StoryEntry { at, event, machine, kind, text: text.into(), weight: 0, repeats: 0, emphasis: None, place }
    }

    fn of_line(note: &Note, wording: Wording) -> StoryEntry {
        match note.line.strip_prefix("vopr: ") {
            Some(loss) if loss.starts_with("the power failure ") => StoryEntry::new(note, Kind::Loss, loss),
            Some(remark) => StoryEntry::new(note, Kind::Remark, remark),
            None if let Some(words) = note.line.strip_prefix(STEP_LINE) => StoryEntry::new(note, Kind::Step, words),
            None => {
                // The lines of a driver begin with its name.
                let own = note.line.strip_prefix(&format!("{}: ", wording.machine(note.replica.0)));
                let line = own.unwrap_or(&note.line);
                if own.is_some() && line.starts_with("ended with ") {
                    return StoryEntry::new(note, Kind::Remark, &format!("the command {line}"));
                }
                StoryEntry::new(note, if error_in(line).is_some() { Kind::Error } else { Kind::Line }, line)
            }
        }
    }

    fn of_change((place, seen): (usize, &Seen)) -> Option<StoryEntry> {
        let (kind, verb) = match seen.what {
            Observation::Crashed => (Kind::Stop, "goes down"),
            Observation::Restarted => (Kind::Return, "starts again"),
            Observation::Paused => (Kind::Stop, "is paused"),
            Observation::Resumed => (Kind::Return, "goes on after its pause"),
            _ => return None,
        };
        let note = Note { place, at: seen.at, event: seen.event, replica: seen.who.replica()?, line: String::new() };
        Some(StoryEntry::new(&note, kind, verb))
    }

    /// Whether it says that a server has ended by itself.
    pub(crate) fn is_ending(&self) -> bool {
        self.kind == Kind::Remark
            && ["the node ended ", "the sidecar ended "].iter().any(|it| self.text.starts_with(it))
    }

    /// Whether it is a message whose content shows only as bytes.
    pub(crate) fn is_binary(&self) -> bool {
        self.packet().is_some() && self.text.starts_with(|first: char| first.is_ascii_digit())
    }

    pub(crate) fn packet(&self) -> Option<&Packet> {
        if let Kind::Packet(packet) = &self.kind { Some(packet) } else { None }
    }
}

impl Story {
    /// The story of the engine's last run, which was recorded, up to the event `last`.
    pub(crate) fn of(case: &Case, engine: &Engine, violation: Option<&Violation>, last: u64) -> Story {
        let wording = engine.system().wording();
        let mut entries = lines::tidy(engine.notes().iter().map(|note| StoryEntry::of_line(note, wording)).collect());
        entries.extend(packets::entries(engine));
        entries.extend(engine.recorded().iter().enumerate().filter_map(StoryEntry::of_change));
        entries.retain(|entry| entry.event <= last);
        entries.sort_by_key(|entry| entry.place);
        relevance::weigh(&mut entries, engine, violation);
        if let Some(violation) = violation {
            losses::weigh(&mut entries, case, engine, violation);
            packets::emphasize(&mut entries, case);
        }
        let faults = engine.recorded().iter().rev().filter(|seen| matches!(seen.what, Observation::Injected { .. }));
        Story { entries, faults: faults.map(|seen| (seen.at, seen.event)).collect() }
    }

    /// The positions of the `most` heaviest entries that are wanted, in order. Of equal ones, the later count.
    pub(crate) fn heaviest(&self, most: usize, is_wanted: impl Fn(&StoryEntry) -> bool) -> Vec<usize> {
        let mut places: Vec<_> = (0..self.entries.len()).filter(|place| is_wanted(&self.entries[*place])).collect();
        places.sort_by_key(|place| std::cmp::Reverse((self.entries[*place].weight, *place)));
        places.truncate(most);
        places.sort_unstable();
        places
    }
}
