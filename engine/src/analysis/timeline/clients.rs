//! Builds the [picture of the history](crate::analysis::picture) of a recorded run.

use std::collections::BTreeMap;

use sim::history::{Described, Moment, Transcript};
use sim::{Observation, OperationKind, Seen};

use crate::analysis::picture::{Axis, Condition, Fault, Heading, Node, Picture, Point, Span};
use crate::analysis::timeline::model::{Lane, State, Timeline};
use crate::base::format;
use crate::systems::Engine;

/// The picture of the engine's last run, whose whole timeline this is.
pub(super) fn picture(timeline: &Timeline, engine: &Engine) -> Picture {
    let mut transcript = engine.calls().cloned().unwrap_or_else(|| transcript(engine.recorded()));
    transcript.witness = engine.witness().cloned();
    let mut picture = Picture::new(transcript, Axis::Milliseconds);
    picture.wording = engine.wording();
    picture.nodes = timeline.lanes.iter().map(node).collect();
    let faults = timeline.faults.iter().filter(|fault| fault.skipped.is_none()).filter_map(|fault| {
        // A fault that the end of the run cuts off has lasted through the last calls.
        let to = fault.until.map(|until| if until < timeline.to { Point::at(until) } else { Point::after(until) });
        Some(Fault { words: fault.words.clone(), from: Point::at(fault.at?), to })
    });
    picture.faults = faults.collect();
    picture.faults.sort_by_key(|fault| fault.from);
    if picture.witness.as_ref().is_none_or(|witness| witness.calls.is_empty()) {
        picture.violated_at = timeline.finding.as_ref().map(|finding| finding.at);
    }
    picture.heading = heading(timeline);
    picture
}

fn heading(timeline: &Timeline) -> Heading {
    let Timeline { name, scenario, system, bugs, .. } = timeline;
    let bugs = if bugs.is_empty() { String::new() } else { format!(", bug {}", bugs.join(", ")) };
    let about = format!("{scenario}, {system}{bugs}, case {name}");
    let Some(finding) = timeline.shown_finding() else {
        return Heading { title: "A run without a violation".to_string(), about, ..Heading::default() };
    };
    let beyond = if finding.guaranteed { "" } else { " (outside the fault model)" };
    let title = format!("{}: {}{beyond}", finding.invariant, finding.rule);
    Heading { title, is_violation: true, facts: vec![("expected", finding.expected), ("seen", finding.seen)], about }
}

fn node(lane: &Lane) -> Node {
    let mut spans: Vec<Span> = Vec::new();
    for span in &lane.spans {
        let state = match span.state {
            State::Down => Condition::Down,
            State::Paused => Condition::Paused,
            _ => Condition::Up,
        };
        match spans.last_mut() {
            Some(last) if last.state == state => last.to = span.to,
            _ => spans.push(Span { from: span.from, to: span.to, state }),
        }
    }
    Node { node: lane.replica, spans }
}

/// The requests of a system without a workload of its own, which runs the simulator's store.
fn transcript(recorded: &[Seen]) -> Transcript {
    let (mut transcript, mut open) = (Transcript::default(), BTreeMap::new());
    for (order, seen) in (1..).zip(recorded) {
        let moment = Moment::new(order, seen.at, seen.event);
        match seen.what {
            Observation::Invoked { client, session, number, operation } => {
                let mut call = Described::default();
                (call.index, call.client, call.process) = (transcript.calls.len(), client.0.into(), client.0.into());
                (call.invoked, call.outcome, call.asked) = (moment, "unknown", format::operation(&operation));
                call.words.clone_from(&call.asked);
                open.insert((client, session, number), (call.index, operation.kind));
                transcript.calls.push(call);
            }
            Observation::Answered { client, session, number, answer }
                if let Some((index, kind)) = open.remove(&(client, session, number)) =>
            {
                let call = &mut transcript.calls[index];
                (call.ended, call.outcome) = (Some(moment), "ok");
                call.words = match kind {
                    OperationKind::Own { .. } => format!("{} \u{2192} {}", call.asked, answer.value),
                    _ => format!("{} \u{2192} version {}", call.asked, answer.version),
                };
            }
            _ => {}
        }
    }
    transcript.total = transcript.calls.len();
    transcript
}
