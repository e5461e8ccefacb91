//! The [story](crate::analysis::story) of a cluster of servers as a sequence diagram. Time goes down, each machine has a column,
//! and each row has room for the text of one message or log line.

use std::fmt::Write;

use maud::{Html, html};
use sim::Time;

use super::layout::{self, N, WIDTH, text_width};
use super::model::Timeline;
use super::svg::{STYLE, STYLE_DARK};
use crate::analysis::picture::shortened;
use crate::analysis::picture::svg::css;
use crate::analysis::story::{Kind, Story, StoryEntry};
use crate::base::format;

/// How many entries a picture has at first, and at most.
pub(super) const BRIEF: usize = 36;
pub(super) const FULL: usize = 1_500;
const ROW: f64 = 24.0;
/// The width of the column of times.
const LEFT: f64 = 110.0;
const LETTERS_MAX: usize = 150;

enum SequenceRow<'a> {
    StoryEntry(&'a StoryEntry),
    /// A fault or the violation, with its CSS class.
    Banner(&'static str, String),
    /// So many entries are left out, from this one on.
    Gap(&'a StoryEntry, usize),
}

pub(super) struct Sequence<'a> {
    timeline: &'a Timeline,
    rows: Vec<(Time, SequenceRow<'a>)>,
}

impl<'a> Sequence<'a> {
    /// At most so many entries within the time and the machines of the timeline.
    pub(super) fn new(timeline: &'a Timeline, story: &'a Story, most: usize) -> Self {
        let has_lane = |id: sim::ReplicaId| timeline.lanes.iter().any(|lane| lane.replica == id.0);
        let is_inside = |entry: &StoryEntry| {
            (timeline.from..=timeline.to).contains(&entry.at)
                && has_lane(entry.machine)
                && entry.packet().is_none_or(|packet| has_lane(packet.to))
        };
        // Some actions, such as a branch, inject nothing.
        let is_injected = |at: Time| story.faults.contains_key(&at);
        let faults =
            timeline.faults.iter().filter(|fault| fault.skipped.is_none() && fault.at.is_some_and(is_injected));
        let mut rows: Vec<_> = faults
            .filter_map(|it| Some((it.at?, SequenceRow::Banner("fault", format!("fault: {}", it.words)))))
            .collect();
        // Whoever has chosen a range wants to see what is in it.
        let takes_any = most > BRIEF || timeline.from > 0 || timeline.finding.is_none();
        let mut next = 0;
        for place in story.heaviest(most, |entry| is_inside(entry) && (takes_any || entry.weight > 0)) {
            match story.entries[next..place].iter().filter(|entry| is_inside(entry)).collect::<Vec<_>>()[..] {
                [] => {}
                [only] if only.kind != Kind::Loss => rows.push((only.at, SequenceRow::StoryEntry(only))),
                ref all => rows.push((all[0].at, SequenceRow::Gap(all[0], all.len()))),
            }
            rows.push((story.entries[place].at, SequenceRow::StoryEntry(&story.entries[place])));
            next = place + 1;
        }
        let rest = || story.entries[next..].iter().filter(|entry| is_inside(entry));
        rows.extend(rest().next().map(|first| (first.at, SequenceRow::Gap(first, rest().count()))));
        let finding = timeline.shown_finding();
        rows.extend(finding.map(|it| (it.at, SequenceRow::Banner("flag", format!("{}: {}", it.invariant, it.rule)))));
        // A fault may follow a step at the same instant, and then its effects do.
        let rank = |at: Time, row: &SequenceRow<'_>| match row {
            SequenceRow::Banner("fault", _) => story.faults.get(&at).copied().unwrap_or(0),
            SequenceRow::Banner(..) => u64::MAX,
            SequenceRow::StoryEntry(entry) | SequenceRow::Gap(entry, _) => entry.event,
        };
        rows.sort_by_key(|(at, row)| (*at, rank(*at, row)));
        Sequence { timeline, rows }
    }

    pub(super) fn has_gaps(&self) -> bool {
        self.rows.iter().any(|(_, row)| matches!(row, SequenceRow::Gap(..)))
    }

    /// One line for each row.
    pub(super) fn text(&self, width: usize) -> String {
        let name = |id: sim::ReplicaId| self.timeline.wording().machine(id.0);
        self.rows.iter().fold(String::new(), |mut text, (at, row)| {
            let who = match row {
                SequenceRow::StoryEntry(entry) => match entry.packet() {
                    Some(packet) => format!("{} -> {}, ", name(entry.machine), name(packet.to)),
                    None => format!("{}: ", name(entry.machine)),
                },
                _ => String::new(),
            };
            let line = format!("{:>14}  {who}{}", format::moment(*at), row.words());
            let _ = writeln!(text, "{}", shortened(&line, width));
            text
        })
    }

    /// The diagram. If it is for a file, it has a heading and its styles.
    pub(super) fn drawing(&self, is_for_file: bool) -> Html {
        let heading = if is_for_file { layout::heading(self.timeline) } else { Vec::new() };
        let line = |number: usize| layout::HEADING_TOP + number as f64 * layout::HEADING_LINE;
        let top = line(heading.len()) + 8.0;
        let height = top + ROW * (self.rows.len() + 1) as f64;
        html! {
            svg.timeline.sequence xmlns="http://www.w3.org/2000/svg" viewBox={ "0 0 " (WIDTH) " " (height) } width=(WIDTH)
                height=(height) role="img" aria-label="What the machines sent and logged, in order"
            {
                @if is_for_file {
                    style {
                        (css(&[STYLE, include_str!("assets/sequence.css")].concat(), STYLE_DARK))
                    }
                }
                rect.ground width="100%" height="100%" {}
                @for (number, (class, words)) in heading.iter().enumerate() {
                    text.(class) x="10" y=(line(number)) { (shortened(words, 200)) }
                }
                @for lane in &self.timeline.lanes {
                    @let x = self.column(lane.replica);
                    text.name text-anchor="middle" x=(N(x)) y=(top - 6.0) { (self.timeline.wording().machine(lane.replica)) }
                    path.life d={ "M" (N(x)) " " (top) "V" (height - ROW / 2.0) } {}
                }
                @for (number, (at, row)) in self.rows.iter().enumerate() {
                    g transform={ "translate(0 " (top + ROW * (number + 1) as f64) ")" } {
                        @if !matches!(row, SequenceRow::Gap(..)) {
                            text.minor text-anchor="end" x=(LEFT - 10.0) y="-4" { (format::moment(*at)) }
                        }
                        (self.draw(row))
                    }
                }
            }
        }
    }

    fn column(&self, machine: u8) -> f64 {
        let lanes = &self.timeline.lanes;
        let index = lanes.iter().position(|lane| lane.replica == machine).unwrap_or(0);
        LEFT + (WIDTH - LEFT) * (index as f64 + 0.5) / lanes.len() as f64
    }

    /// Draws a row above the line y = 0.
    fn draw(&self, row: &SequenceRow<'_>) -> Html {
        let words = shortened(&row.words(), LETTERS_MAX);
        let width = text_width(&words, 12.0) + 12.0;
        let fitted = |middle: f64| middle.min(WIDTH - 8.0 - width / 2.0).max(LEFT + width / 2.0);
        match row {
            SequenceRow::Gap(..) => html! { text.minor x=(LEFT) y="-4" { (words) } },
            SequenceRow::Banner(class, _) => html! {
                g.(class) { rect x=(LEFT) y="-17" width=(WIDTH - LEFT - 8.0) height="19" rx="3" {} text x=(LEFT + 8.0) y="-4" { (words) } }
            },
            SequenceRow::StoryEntry(StoryEntry { machine, kind: Kind::Packet(packet), .. }) => {
                let (from, to) = (self.column(machine.0), self.column(packet.to.0));
                let back = (from - to).signum() * 8.0;
                html! {
                    g.lost[packet.mishap().is_some()] {
                        path.arrow d={ "M" (N(from)) " 0H" (N(to)) } {}
                        @if packet.is_lost() { path.cross d={ "M" (N(to + back - 4.0)) " -4l8 8m-8 0l8 -8" } {} }
                        @else { path.head d={ "M" (N(to)) " 0l" (back) " -4v8z" } {} }
                        text.label x=(N(fitted(from.midpoint(to)))) y="-5" { (words) }
                    }
                }
            }
            SequenceRow::StoryEntry(entry) => {
                let middle = fitted(self.column(entry.machine.0));
                let class = match entry.kind {
                    Kind::Line | Kind::Step => "logged",
                    Kind::Error => "logged error",
                    _ => "fault",
                };
                html! {
                    g class=(class) {
                        rect x=(N(middle - width / 2.0)) y="-17" width=(N(width)) height="18" rx="3" {}
                        circle.head cx=(N(self.column(entry.machine.0))) cy="-17" r="3" {}
                        text text-anchor="middle" x=(N(middle)) y="-4" { (words) }
                    }
                }
            }
        }
    }
}

impl SequenceRow<'_> {
    fn words(&self) -> String {
        match self {
            SequenceRow::Gap(_, count) => format!("\u{22ef} {count} more"),
            SequenceRow::Banner(_, words) => words.clone(),
            SequenceRow::StoryEntry(StoryEntry { kind: Kind::Packet(packet), text, .. }) => {
                let mishap = packet.mishap().map_or_default(|mishap| format!(" ({mishap})"));
                format!("{}: {}{mishap}", packet.channel, text.trim_matches('`'))
            }
            SequenceRow::StoryEntry(entry) => entry.text.clone(),
        }
    }
}
