//! A run as a trace of events, for viewers.

use std::collections::BTreeMap;
use std::fmt::Write;

use serde_json::{Value, json};
use sim::observers::outcomes::Outcomes;
use sim::{Observation, Seen, Time, Who};

use crate::analysis::timeline::Timeline;
use crate::base::format;

/// The first track of the replicas, of the clients and of the faults. What overlaps has tracks of its own, since the events of
/// a track have to be nested.
const REPLICAS: u64 = 1;
const CLIENTS: u64 = 100;
const FAULTS: u64 = 1 << 24;

fn microseconds(at: Time) -> f64 {
    at as f64 / 1e3
}

/// The trace events of a timeline.
#[derive(Default)]
struct Events {
    events: Vec<Value>,
    /// The end of the last slice of each track.
    tracks: BTreeMap<u64, Time>,
}

impl Events {
    fn slice(&mut self, track: u64, name: &str, from: Time, to: Time, args: &Value) {
        let duration = microseconds(to.saturating_sub(from));
        self.events.push(
            json!({ "ph": "X", "name": name, "pid": 1, "tid": track, "ts": microseconds(from), "dur": duration, "args": args }),
        );
    }

    fn instant(&mut self, track: u64, name: &str, at: Time) {
        self.events.push(json!({ "ph": "i", "s": "t", "name": name, "pid": 1, "tid": track, "ts": microseconds(at) }));
    }

    fn name(&mut self, track: u64, name: &str) {
        self.events.push(json!({ "ph": "M", "name": "thread_name", "pid": 1, "tid": track, "args": { "name": name } }));
        let order = json!({ "sort_index": track });
        self.events.push(json!({ "ph": "M", "name": "thread_sort_index", "pid": 1, "tid": track, "args": order }));
    }

    /// The first track from `first` on that is free at `from`, and is taken until `to`. A new one gets this name.
    fn free_track(&mut self, first: u64, name: &str, from: Time, to: Time) -> u64 {
        let is_free = |track: &u64| self.tracks.get(track).is_none_or(|end| *end <= from);
        let track = (first..=u64::MAX).find(is_free).unwrap_or(first);
        if self.tracks.insert(track, to).is_none() {
            self.name(track, name);
        }
        track
    }
}

/// Trace events in JSON. A track for each replica has its states, those of a client its requests; messages are arrows. Format:
/// "Trace Event Format", the document of the Catapult project.
pub(super) fn perfetto(timeline: &Timeline) -> String {
    let mut all = Events::default();
    let title = format!("{}, {}", timeline.scenario, timeline.system);
    all.events.push(json!({ "ph": "M", "name": "process_name", "pid": 1, "args": { "name": title } }));
    for lane in &timeline.lanes {
        let track = REPLICAS + u64::from(lane.replica);
        all.name(track, &format!("replica {}", lane.replica));
        lane.spans.iter().for_each(|it| all.slice(track, &it.words(), it.from, it.to, &json!({ "view": it.view })));
        lane.marks.iter().for_each(|mark| all.instant(track, &mark.words, mark.at));
        lane.commits.iter().for_each(|commit| all.instant(track, &format!("commits {}", commit.ops()), commit.at));
    }
    for (id, message) in timeline.messages.iter().enumerate() {
        let Some(end) = message.end.filter(|_| message.lost.is_none()) else { continue };
        for (phase, replica, at) in [("s", message.from, message.sent), ("f", message.to, end)] {
            let (track, name) = (REPLICAS + u64::from(replica), format!("{:?}", message.kind));
            all.events.push(json!({
                "ph": phase, "bp": "e", "cat": "message", "name": name, "id": id, "pid": 1, "tid": track, "ts": microseconds(at),
            }));
        }
    }
    for request in &timeline.requests {
        let end = request.answered.unwrap_or(timeline.to);
        let first = CLIENTS * (1 + u64::from(request.client));
        let track = all.free_track(first, &format!("client {}", request.client), request.asked, end);
        let args = json!({ "session": request.session, "number": request.number, "retries": request.retries });
        all.slice(track, &request.operation, request.asked, end, &args);
    }
    for fault in &timeline.faults {
        let Some(at) = fault.at else { continue };
        let end = fault.until.unwrap_or(at).max(at + 1);
        let track = all.free_track(FAULTS, "faults", at, end);
        all.slice(track, &fault.words, at, end, &json!({ "action": fault.number }));
    }
    if let Some(finding) = &timeline.finding {
        let name = format!("{}: {}", finding.invariant, finding.rule);
        let at = microseconds(finding.at);
        all.events.push(json!({ "ph": "i", "s": "g", "name": name, "pid": 1, "tid": REPLICAS, "ts": at }));
    }
    format!("{}\n", json!({ "displayTimeUnit": "ns", "traceEvents": all.events }))
}

/// ShiViz takes the first line of a file for the expression that matches an event, and the second for the one between runs.
const SHIVIZ_HEADER: &str = "(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n";

/// Two lines for each event: its text, then the replica with its vector clock.
pub(super) fn shiviz(recorded: &[Seen], outcomes: &Outcomes) -> String {
    let arrivals =
        outcomes.passages().iter().flat_map(|passage| passage.ends.iter().flatten().map(|end| (*end, passage.sent)));
    let arrivals: BTreeMap<usize, usize> = arrivals.collect();
    let mut clocks = BTreeMap::<u8, BTreeMap<u8, u64>>::new();
    let mut sent = BTreeMap::new();
    let mut text = SHIVIZ_HEADER.to_string();
    for (index, seen) in recorded.iter().enumerate() {
        let Who::Replica(id) = seen.who else { continue };
        let message = matches!(seen.what, Observation::Sent { .. } | Observation::Delivered { .. });
        if !message && !format::notable(&seen.what) {
            continue;
        }
        let clock = clocks.entry(id.0).or_default();
        if let Some(sender) = arrivals.get(&index).and_then(|sent_at| sent.get(sent_at)) {
            let sender: &BTreeMap<u8, u64> = sender;
            for (replica, count) in sender {
                let known = clock.entry(*replica).or_default();
                *known = (*known).max(*count);
            }
        }
        *clock.entry(id.0).or_default() += 1;
        if matches!(seen.what, Observation::Sent { .. }) {
            sent.insert(index, clock.clone());
        }
        let stamps: Vec<_> = clock.iter().map(|(replica, count)| format!("\"replica{replica}\":{count}")).collect();
        let _ = writeln!(text, "{}\nreplica{} {{{}}}", format::happening(&seen.what), id.0, stamps.join(","));
    }
    text
}
