//! The texts of a picture. They come from files and from users' workloads, so each is bounded and made printable.

use sim::base::time::{MILLISECOND, SECOND};
use sim::history::Described;

use super::{Axis, Picture, Point};
use crate::base::format;
use crate::base::row::milliseconds;

/// The maximum length of a sentence.
pub(super) const SENTENCE_MAX: usize = 600;

/// At most `most` printable characters. The middle of a longer text is left out, since its end often has the output.
pub(crate) fn shortened(text: &str, most: usize) -> String {
    let length = text.chars().count();
    let text = if length <= most {
        text.to_string()
    } else {
        let tail = most / 3;
        let head = text.chars().take((most - tail).saturating_sub(1));
        head.chain(['\u{2026}']).chain(text.chars().skip(length - tail)).collect()
    };
    // XML has no such characters.
    format::printable(&text).replace(['\u{FFFE}', '\u{FFFF}'], "\u{FFFD}")
}

/// Breaks a sentence into lines of at most `most` characters, between words where possible.
pub(super) fn wrapped(text: &str, most: usize) -> Vec<String> {
    crate::base::text::wrapped(&shortened(text, SENTENCE_MAX), textwrap::Options::new(most))
}

/// What follows the words of a call that did not succeed.
pub(super) fn outcome(call: &Described) -> &'static str {
    match call.outcome {
        "ok" => "",
        "fail" => " (failed)",
        _ => " (unknown)",
    }
}

impl Picture {
    fn milliseconds(&self, at: sim::Time) -> String {
        milliseconds(self.wording.clock.of(at))
    }

    /// The label of the horizontal axis.
    pub(super) fn unit(&self) -> &'static str {
        match self.axis {
            Axis::Milliseconds => "ms",
            Axis::Seconds => "seconds",
            Axis::Lines => "line",
        }
    }

    /// The label of a point on the axis.
    pub(super) fn tick(&self, point: Point) -> String {
        match self.axis {
            Axis::Milliseconds => self.milliseconds(point.at - point.at % (MILLISECOND / 10)),
            Axis::Seconds => format!("{}.{:03}", point.at / SECOND, point.at % SECOND / MILLISECOND),
            Axis::Lines => point.line.to_string(),
        }
    }

    /// Where a call is in its run or its file.
    pub(super) fn place(&self, call: &Described) -> String {
        let (from, to) = (call.invoked, call.ended);
        match (self.axis, to) {
            (Axis::Milliseconds, Some(to)) => {
                format!("{} to {} ms", self.milliseconds(from.at), self.milliseconds(to.at))
            }
            (Axis::Milliseconds, None) => format!("from {} ms", self.milliseconds(from.at)),
            (_, Some(to)) if to.event != from.event => format!("lines {} and {}", from.event, to.event),
            _ => format!("line {}", from.event),
        }
    }

    /// Who made a call, and where.
    pub(super) fn caller(&self, call: &Described) -> String {
        let node = call.node.map_or_else(String::new, |node| format!(" at {}", self.wording.node(node)));
        let read = if call.is_final { ", final read" } else { "" };
        format!("client {}{node}{read}", call.client)
    }

    /// All about a call, in one line.
    pub(super) fn sentence(&self, call: &Described) -> String {
        let words = shortened(&call.words, SENTENCE_MAX / 2);
        format!("#{} {words}{}: {}, {}", call.index, outcome(call), self.caller(call), self.place(call))
    }

    /// The notes and the reasons of the witness.
    pub(super) fn reasons(&self) -> Vec<String> {
        let Some(witness) = &self.witness else { return Vec::new() };
        let notes = witness.notes.iter().map(|(at, words)| format!("At {} ms: {words}", self.milliseconds(*at)));
        notes.chain(witness.reasons.iter().cloned()).collect()
    }
}
