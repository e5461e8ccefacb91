//! Chooses the drawings for a cluster of servers. If the clients of a workload have seen the violation, their history comes first.
//! Otherwise the sequence diagram does.

use maud::{Html, html};
use sim::{Case, Outcome, Verdict};

use super::sequence::{BRIEF, FULL, Sequence};
use super::text::Show;
use super::{Timeline, page, svg, text};
use crate::analysis::picture::{self, Picture};
use crate::analysis::story::{Labels, Story};
use crate::systems::Engine;

#[derive(Clone, Debug)]
pub(super) struct Machines {
    /// Its times are on the clock of the machines, like those of the timeline that is drawn with it.
    story: Story,
    history_leads: bool,
}

impl Machines {
    pub(super) fn of(case: &Case, engine: &Engine, outcome: &Outcome) -> Self {
        let violation: Option<&sim::Violation> =
            if let Verdict::Violated(it) = &outcome.verdict { Some(it) } else { None };
        let is_seen =
            engine.witness().is_some() || violation.is_none_or(|it| sim::invariants::is_absence(it.invariant));
        let clock = engine.wording().clock;
        let mut story = Story::of(case, engine, violation, u64::MAX);
        story.entries.iter_mut().for_each(|entry| entry.at = clock.of(entry.at));
        story.faults = story.faults.into_iter().map(|(at, event)| (clock.of(at), event)).collect();
        Machines { story, history_leads: is_seen && engine.calls().is_some() }
    }

    pub(super) fn text(&self, timeline: &Timeline, history: &Picture, width: usize, show: Show) -> String {
        let mut parts = Vec::new();
        if self.history_leads {
            parts.push(picture::text::render(history, width));
        }
        parts.push(text::without_heading(&without_messages(timeline), width, Show { messages: false }));
        if !self.history_leads || show.messages {
            parts.push(Sequence::new(timeline, &self.story, if show.messages { FULL } else { BRIEF }).text(width));
        }
        text::heading(timeline) + &parts.join("\n")
    }

    pub(super) fn svg(&self, timeline: &Timeline, history: &Picture) -> String {
        if self.history_leads {
            return picture::svg::file(history);
        }
        Sequence::new(timeline, &self.story, BRIEF).drawing(true).into_string() + "\n"
    }

    pub(super) fn figures(&self, timeline: &Timeline, history: &Picture, id: &str, labels: &Labels) -> Html {
        let clients =
            html! { h3 { "What the clients saw" } (picture::page::figure(history, &format!("{id}-history"))) };
        let [brief, full] = [BRIEF, FULL].map(|most| Sequence::new(timeline, &self.story, most));
        let mut scaled = timeline.clone();
        scaled.messages.retain_mut(|message| {
            let Some(label) = labels.get(message.place) else { return false };
            if let Some(took) = label.took.filter(|_| label.is_in_stream) {
                (message.end, message.lost) = (Some(message.sent + took), None);
            }
            !(message.copy && label.is_in_stream)
        });
        scaled.bound(svg::MESSAGES_MAX, svg::MARKS_MAX);
        html! {
            @if self.history_leads { (clients) }
            h3 { "What the machines sent and logged" }
            figure.sequence-figure tabindex="0" { (brief.drawing(false)) }
            @if brief.has_gaps() {
                details {
                    summary { "The same with up to " (FULL) " messages and lines" }
                    figure.sequence-figure tabindex="0" { (full.drawing(false)) }
                }
            }
            @if !self.history_leads && !history.calls.is_empty() { (clients) }
            h3 { "The machines and their messages, to scale" }
            (page::labelled_figure(&scaled, id, labels))
        }
    }
}

/// Lanes in text draw no message, and should not count those that are too many.
fn without_messages(timeline: &Timeline) -> Timeline {
    Timeline { messages: Vec::new(), ..timeline.clone() }
}
