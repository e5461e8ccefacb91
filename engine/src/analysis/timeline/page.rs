//! A timeline as a standalone page: the interactive drawing, and the events as a list.
//!
//! The page needs no network and can be opened from a file. Its content security policy allows only its own script and
//! styles, so that nothing in a failure file can be executed.

use std::collections::BTreeMap;

use maud::{DOCTYPE, Html, html};
use sim::{MessageKind, Time};

use crate::analysis::picture::{self, Picture};
use crate::analysis::story::Labels;
use crate::analysis::timeline::model::{Finding, Message, Timeline};
use crate::analysis::timeline::svg;
use crate::base::row::milliseconds;

/// The styles of the page around the drawing.
pub const STYLE: &str = concat!(include_str!("assets/page.css"), include_str!("assets/sequence.css"));
/// The script for the interactive figures of a page. It needs no other script.
pub const SCRIPT: &str = include_str!("assets/timeline.js");

/// The maximum number of events in the list.
const EVENTS_MAX: usize = 1_000;

/// Renders the whole page.
pub fn file(timeline: &Timeline) -> String {
    with_figures(timeline, &figure(timeline, "t"))
}

pub(super) fn with_figures(timeline: &Timeline, figures: &Html) -> String {
    let title = timeline.shown_finding().map_or(timeline.scenario.clone(), |finding| finding.invariant);
    let body = html! { (heading(timeline)) (figures) (help()) (events(timeline)) };
    document(&format!("{title} in {}", timeline.scenario), &body)
}

/// Renders a page with the picture of a history alone.
pub fn of_history(history: &Picture) -> String {
    let body = html! { (picture::page::heading(history)) (picture::page::figure(history, "history")) };
    document(&picture::shortened(&history.heading.title, 100), &body)
}

fn document(title: &str, body: &Html) -> String {
    // The nonce cannot be predicted before the page is generated, least of all by the content of the page.
    let nonce = blake3::hash(body.clone().into_string().as_bytes()).to_hex();
    let policy = format!("default-src 'none'; style-src 'nonce-{nonce}'; script-src 'nonce-{nonce}'; base-uri 'none'");
    let page = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta http-equiv="Content-Security-Policy" content=(policy);
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (title) }
                style nonce=(nonce) { (Html::from_already_escaped([svg::STYLE, picture::svg::STYLE, STYLE].concat())) }
                style nonce=(nonce) media="(prefers-color-scheme: dark)" data-timeline-dark {
                    (Html::from_already_escaped([svg::STYLE_DARK, picture::svg::STYLE_DARK].concat()))
                }
            }
            body.timeline-page {
                (body)
                script nonce=(nonce) { (Html::from_already_escaped_const(SCRIPT)) }
            }
        }
    };
    page.into_string() + "\n"
}

/// The drawing with its controls, for a page that includes the styles and the script. `id` is unique in the page.
pub fn figure(timeline: &Timeline, id: &str) -> Html {
    labelled_figure(timeline, id, &Labels::default())
}

/// The same with the contents of the messages.
pub(super) fn labelled_figure(timeline: &Timeline, id: &str, labels: &Labels) -> Html {
    let mut drawn = timeline.clone();
    if drawn.messages.len() > svg::MESSAGES_MAX {
        drawn.keep_relevant();
    }
    drawn.bound(svg::MESSAGES_MAX, svg::MARKS_MAX);
    let label = |message: &Message| labels.get(message.place)?.channel.as_ref();
    let mut channels = BTreeMap::<_, usize>::new();
    for channel in drawn.messages.iter().filter_map(label) {
        *channels.entry(channel.clone()).or_default() += 1;
    }
    let kinds = MessageKind::ALL.into_iter().filter_map(|kind| {
        let mut of_kind =
            drawn.messages.iter().filter(|message| message.kind == kind && label(message).is_none()).peekable();
        let relevant = of_kind.peek()?.is_relevant();
        Some((timeline.wording().message(kind), of_kind.count(), relevant))
    });
    let kinds = kinds.chain(channels.into_iter().map(|(channel, count)| (channel, count, true)));
    html! {
        figure.timeline-figure {
            div.timeline-controls {
                button type="button" data-command="out" title="Key: -" { "\u{2212}" }
                button type="button" data-command="in" title="Key: +" { "+" }
                button type="button" data-command="fit" title="Key: 0" { "whole run" }
                @if drawn.finding.is_some() {
                    button type="button" data-command="violation" title="Key: v" { "violation" }
                }
                button type="button" data-command="previous" title="Key: p" { "previous" }
                button type="button" data-command="next" title="Key: n" { "next" }
                @if !drawn.messages.is_empty() {
                    label { "messages of " select data-lane {
                        option value="" { "all" }
                        @for lane in &drawn.lanes {
                            option value=(lane.replica) { (timeline.wording().machine(lane.replica)) }
                        }
                    } }
                }
                label { "colours " select data-timeline-theme {
                    option value="auto" { "as the system" } option value="light" { "light" } option value="dark" { "dark" }
                } }
            }
            @if !drawn.messages.is_empty() { fieldset.timeline-controls {
                legend { "messages" }
                @for (kind, count, relevant) in kinds {
                    label { input type="checkbox" data-kind=(kind) checked[relevant]; (kind) " " i { (count) } }
                }
                @if let Some(words) = drawn.thinned_words() {
                    label { input type="checkbox" data-all; "all of them, not " (words) }
                }
            } }
            div { (svg::labelled(&drawn, id, labels)) }
            div.timeline-tip role="status" hidden {}
            // For the labels that have no room in the drawing.
            ol.timeline-faults hidden {
                @for fault in drawn.faults.iter().filter(|fault| fault.at.is_some()) {
                    li value=(fault.number) { (fault.words) @if fault.skipped.is_some() { " (skipped)" } }
                }
            }
            (svg::key(&drawn))
            @if drawn.left_out > 0 {
                p { (drawn.left_out) " things too many are left out: --time-range shows less of the run" }
            }
        }
    }
}

fn heading(timeline: &Timeline) -> Html {
    let Timeline { name, scenario, system, bugs, .. } = timeline;
    html! {
        @match &timeline.shown_finding() {
            Some(Finding { invariant, rule, guaranteed, .. }) => {
                h1.violation { (invariant) ": " (rule) @if !guaranteed { " (outside the fault model)" } }
            }
            None => { h1 { "A run of " (scenario) " without a violation" } }
        }
        dl {
            @if let Some(finding) = &timeline.shown_finding() {
                dt { "expected" } dd { (finding.expected) }
                dt { "seen" } dd { (finding.seen) }
                dt { "when" } dd { (milliseconds(finding.at)) " ms of simulated time, event " (finding.event) }
            }
            dt { "scenario" } dd { (scenario) ", " (system) @if !bugs.is_empty() { ", bug " (bugs.join(", ")) } }
            dt { "case" } dd { (name) }
        }
    }
}

fn help() -> Html {
    html! {
        p {
            "In the drawing to scale: click a lane to see only its messages, drag to move, "
            kbd { "Ctrl" } " and the wheel or two fingers to zoom. With the drawing focused: "
            kbd { "+" } " " kbd { "-" } " zoom, " kbd { "\u{2190}" } " " kbd { "\u{2192}" } " move, " kbd { "0" } " the whole run, "
            kbd { "n" } " " kbd { "p" } " one event on or back, " kbd { "v" } " the violation."
        }
    }
}

/// The events as a table.
fn events(timeline: &Timeline) -> Html {
    let mut events: Vec<(Time, u64, String, &str)> = Vec::new();
    for lane in &timeline.lanes {
        let who = timeline.wording().machine(lane.replica);
        events.extend(lane.marks.iter().map(|mark| (mark.at, mark.event, who.clone(), mark.words.as_str())));
    }
    for fault in &timeline.faults {
        if let Some(at) = fault.at.filter(|_| fault.skipped.is_none()) {
            events.push((at, 0, format!("action {}", fault.number), &fault.words));
        }
    }
    let finding = timeline.shown_finding();
    if let Some(finding) = &finding {
        events.push((finding.at, u64::MAX, finding.invariant.clone(), &finding.rule));
    }
    if events.is_empty() {
        return html! {};
    }
    events.sort();
    let left_out = events.len().saturating_sub(EVENTS_MAX);
    html! {
        details {
            summary { "The course of events" @if left_out > 0 { " (the first " (left_out) " are left out)" } }
            div.scroll { table {
                thead { tr { th { "ms" } th { "who" } th { "what" } } }
                tbody {
                    @for (at, _, who, what) in events.iter().skip(left_out) {
                        tr { td { (milliseconds(*at)) } td { (who) } td { (what) } }
                    }
                }
            } }
        }
    }
}
