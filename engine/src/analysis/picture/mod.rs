//! The picture of a history: a lane for each client with its operations, the witness of a violation, the nodes and the faults.
//! `vopr timeline`, the dashboard and `vopr check` all draw it.
//!
//! The horizontal axis keeps the order of events, and gives each operation the width that its label needs. So two bars overlap
//! exactly if their operations did, but a width says nothing about a duration.
//!
//! `layout.rs` selects and places the operations. `svg.rs` draws them on a `sheet.rs`, with `cycle.rs` for the dependencies of transactions.
//! `text.rs` draws them in a terminal, and `page.rs` in a browser.

mod cycle;
mod layout;
pub mod page;
mod sheet;
pub mod svg;
#[cfg(test)]
mod tests;
pub mod text;
mod words;

use serde::Serialize;
use sim::Time;
use sim::history::{Described, Moment, Transcript, Witness};

use crate::systems::Wording;
pub(crate) use words::shortened;

/// A history with what happened around it.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Picture {
    /// The calls, in the order in which they began. Of a long file, only those near the witness.
    pub calls: Vec<Described>,
    /// The number of calls in the whole history.
    pub total: usize,
    /// The witness of the violation.
    pub witness: Option<Witness>,
    /// The nodes. A file does not name them.
    pub nodes: Vec<Node>,
    /// The faults, in the order in which they began.
    pub faults: Vec<Fault>,
    /// When the calm period began and ended.
    pub calm: Option<(Time, Time)>,
    /// The time of a violation whose witness names no call.
    #[serde(skip)]
    pub violated_at: Option<Time>,
    /// The lines above the picture.
    #[serde(skip)]
    pub heading: Heading,
    #[serde(skip)]
    axis: Axis,
    #[serde(skip)]
    pub(crate) wording: Wording,
}

/// What the labels of the horizontal axis count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Axis {
    /// The simulated time of a run.
    Milliseconds,
    /// The times in a file.
    Seconds,
    /// The lines of a file without times.
    Lines,
}

/// The verdict in words.
#[derive(Clone, Debug, Default)]
pub struct Heading {
    /// The verdict, or the broken rule.
    pub title: String,
    /// Whether the title names a violation.
    pub is_violation: bool,
    /// Sentences with their labels, such as `expected` and `seen`.
    pub facts: Vec<(&'static str, String)>,
    /// Where the history is from.
    pub about: String,
}

/// A place on the horizontal axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(transparent)]
pub struct Point {
    /// Orders the points. The times in a file need not increase, so there the position of an entry comes first.
    #[serde(skip)]
    rank: (u64, u64),
    at: Time,
    #[serde(skip)]
    line: u64,
}

impl Point {
    /// A time of a run.
    pub fn at(at: Time) -> Self {
        Point { rank: (at, 0), at, line: 0 }
    }

    /// The same, after the calls that began or ended at that time.
    pub fn after(at: Time) -> Self {
        Point { rank: (at, u64::MAX), at, line: 0 }
    }

    /// An entry of a file that no client made. `rank` counts the clients' entries before it, and the other entries up to it.
    pub fn between_entries(at: Time, line: u64, rank: (u64, u64)) -> Self {
        Point { rank, at, line }
    }
}

/// A fault.
#[derive(Clone, Debug, Serialize)]
pub struct Fault {
    /// What it does.
    pub words: String,
    /// When it began.
    pub from: Point,
    /// When it ended, if it lasts.
    pub to: Option<Point>,
}

/// A node of the cluster.
#[derive(Clone, Debug, Serialize)]
pub struct Node {
    /// Its number.
    pub node: u8,
    /// Its conditions over time, without gaps.
    pub spans: Vec<Span>,
}

/// A period in which the condition of a node does not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Span {
    /// The start.
    pub from: Time,
    /// The end.
    pub to: Time,
    /// The condition.
    pub state: Condition,
}

/// What the simulator knows about a node without any report from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Condition {
    /// It runs.
    Up,
    /// It has crashed.
    Down,
    /// It is paused.
    Paused,
}

impl Condition {
    fn words(self) -> &'static str {
        match self {
            Condition::Up => "up",
            Condition::Down => "down",
            Condition::Paused => "paused",
        }
    }
}

impl Picture {
    /// The picture of the calls alone.
    pub fn new(transcript: Transcript, axis: Axis) -> Self {
        let Transcript { calls, total, witness, calm, .. } = transcript;
        let (nodes, faults, heading) = Default::default();
        Picture {
            calls,
            total,
            witness,
            nodes,
            faults,
            calm,
            violated_at: None,
            heading,
            axis,
            wording: Wording::default(),
        }
    }

    /// Removes what happened outside of this range of a run's time.
    pub fn keep_range(&mut self, from: Time, to: Time) {
        let overlaps = |start: Time, end: Time| start <= to && end >= from;
        self.calls.retain(|call| overlaps(call.invoked.at, call.ended.map_or(Time::MAX, |ended| ended.at)));
        self.faults.retain(|fault| overlaps(fault.from.at, fault.to.unwrap_or(fault.from).at));
        self.calm = self.calm.filter(|(start, end)| overlaps(*start, *end));
        self.violated_at = self.violated_at.filter(|at| overlaps(*at, *at));
        for node in &mut self.nodes {
            node.spans.retain(|span| overlaps(span.from, span.to));
        }
    }

    fn point(&self, moment: Moment) -> Point {
        let rank = if self.axis == Axis::Milliseconds { (moment.at, moment.order) } else { (moment.order, 0) };
        Point { rank, at: moment.at, line: moment.event }
    }

    fn call(&self, index: usize) -> Option<&Described> {
        self.calls.binary_search_by_key(&index, |call| call.index).ok().map(|place| &self.calls[place])
    }

    /// The calls of the witness. The last one reveals the violation.
    fn witnesses(&self) -> impl DoubleEndedIterator<Item = &Described> {
        self.witness.iter().flat_map(|witness| &witness.calls).filter_map(|index| self.call(*index))
    }

    fn role(&self, call: &Described) -> Role {
        match self.witness.as_ref().map(|witness| witness.calls.as_slice()) {
            Some([.., last]) if *last == call.index => Role::Culprit,
            Some(calls) if calls.contains(&call.index) => Role::Witness,
            _ => Role::Other,
        }
    }
}

/// The part that a call plays in the violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    /// It reveals the violation.
    Culprit,
    /// It is another call of the witness.
    Witness,
    Other,
}
