//! The steps of an explanation that come from the witness of a violation: its calls, in the words of the workload, and its notes.
//! A short history is told with all of its calls.

use sim::history::{Described, Moment, Transcript};
use sim::world::calls::MISFIT;
use sim::{Case, Observation, ReplicaId, Seen};

use crate::analysis::explain::{ExplainedStep, OPERATIONS_MAX, phrase};
use crate::analysis::picture::shortened;
use crate::systems::Wording;

/// The maximum number of calls, and of notes. The last ones are kept.
const TOLD_MAX: usize = 20;
/// The maximum number of characters in the words of a call.
const WORDS_MAX: usize = 300;

/// The steps in order, and the number of calls and notes that are left out. A call is one sentence, unless one of the `others` or
/// another call of the witness happens before its end.
pub(super) fn steps(
    case: &Case,
    transcript: &Transcript,
    recorded: &[Seen],
    others: &[ExplainedStep],
    wording: Wording,
) -> (Vec<ExplainedStep>, usize) {
    let witness = transcript.witness.as_ref();
    let (named, all_notes) = witness.map_or((&[][..], &[][..]), |witness| (&witness.calls, &witness.notes));
    let mut calls: Vec<_> = named.iter().rev().take(TOLD_MAX).filter_map(|index| transcript.call(*index)).collect();
    let misfit = calls.first().map(|call| call.index).filter(|_| witness.is_some_and(|it| it.rule == MISFIT));
    // The witness of an invalid reply is that call alone. Often, a crash has left half of an earlier one on the disk.
    calls.extend(misfit.iter().flat_map(|misfit| at_last_crash(transcript, recorded).filter(|it| it.index != *misfit)));
    if is_short(case, transcript) {
        let last = last_event(transcript).unwrap_or(u64::MAX);
        let is_told = |call: &&Described| !call.is_final && call.invoked.event <= last || named.contains(&call.index);
        calls = transcript.calls.iter().filter(is_told).collect();
    }
    let left_out = named.len().saturating_sub(calls.len().max(TOLD_MAX));
    let ending = |call: &Described, name: &str| {
        if Some(call.index) == misfit {
            format!("gets an invalid reply to {name}")
        } else {
            ending(call, name, wording)
        }
    };
    let moments: Vec<Moment> = calls.iter().flat_map(|call| [Some(call.invoked), call.ended]).flatten().collect();
    let mut steps = Vec::new();
    for call in &calls {
        let mut tell = |moment: Moment, text: String| {
            let replicas = call.node.map(ReplicaId).into_iter().collect();
            steps.push((moment.order, ExplainedStep { at: moment.at, event: moment.event, replicas, text }));
        };
        let (client, index, asked) = (call.client, call.index, shortened(&call.asked, WORDS_MAX));
        let is_interrupted = |end: &Moment| {
            moments.iter().any(|other| call.invoked.order < other.order && other.order < end.order)
                || others.iter().any(|step| call.invoked.event < step.event && step.event < end.event)
        };
        let sends = if call.is_final { "sends the final read" } else { "sends" };
        match call.ended {
            Some(end) if is_interrupted(&end) => {
                tell(call.invoked, format!("Client {client} {sends} `{asked}` (#{index})."));
                tell(end, format!("Client {client} {} (#{index}).", ending(call, &format!("`{asked}`"))));
            }
            Some(end) => {
                tell(end, format!("Client {client} {sends} `{asked}`, and {} (#{index}).", ending(call, "it")));
            }
            None => tell(call.invoked, format!("Client {client} {sends} `{asked}`, and gets no reply (#{index}).")),
        }
    }
    let notes = &all_notes[all_notes.len().saturating_sub(TOLD_MAX)..];
    for (at, words) in notes {
        let event = recorded.iter().take_while(|seen| seen.at <= *at).last().map_or(0, |seen| seen.event);
        let text = phrase::capital(shortened(words, WORDS_MAX).trim_end_matches('.')) + ".";
        steps.push((u64::MAX, ExplainedStep { at: *at, event, replicas: Vec::new(), text }));
    }
    steps.sort_by_key(|(order, step)| (step.at, step.event, *order));
    (steps.into_iter().map(|(_, step)| step).collect(), left_out + all_notes.len() - notes.len())
}

/// Whether the case asks for few operations, as a minimized one does. Any of those may matter, so all are told.
pub(super) fn is_short(case: &Case, transcript: &Transcript) -> bool {
    let asked = case.steps.as_ref().map_or(case.config.workload.requests as usize, std::vec::Vec::len);
    asked <= OPERATIONS_MAX && transcript.calls.iter().filter(|call| !call.is_final).count() <= OPERATIONS_MAX
}

/// The calls without a result that were waiting for a node at the last crash, which may be of several nodes.
fn at_last_crash<'a>(transcript: &'a Transcript, recorded: &'a [Seen]) -> impl Iterator<Item = &'a Described> {
    let crashes = || recorded.iter().rev().filter(|seen| seen.what == Observation::Crashed);
    let last = crashes().next().map(|crash| crash.at);
    let crashes: Vec<&Seen> = crashes().take_while(|crash| Some(crash.at) == last).collect();
    let was_waiting = |call: &Described, crash: &Seen| {
        call.node.map(ReplicaId) == crash.who.replica()
            && (call.invoked.event..call.ended.map_or(u64::MAX, |end| end.event)).contains(&crash.event)
    };
    let unknown = transcript.calls.iter().filter(|call| call.outcome == "unknown");
    unknown.filter(move |call| crashes.iter().any(|crash| was_waiting(call, crash))).take(TOLD_MAX)
}

/// The last event that can have had a part in a violation whose witness is made of calls. The checkers run
/// at the end of a run, which may be much later.
pub(super) fn last_event(transcript: &Transcript) -> Option<u64> {
    let witness = transcript.witness.as_ref().filter(|witness| witness.notes.is_empty())?;
    let ends = witness.calls.iter().filter_map(|index| transcript.call(*index)?.ended);
    let revealed = transcript.call(*witness.calls.last()?)?.ended?;
    Some(ends.map(|end| end.event).fold(revealed.event, u64::max))
}

/// What a client learns at the end of a call. `name` stands for the operation.
pub(super) fn ending(call: &Described, name: &str, wording: Wording) -> String {
    let node = call.node.map_or_else(String::new, |node| format!(" from {}", wording.node(node)));
    match call.outcome {
        "ok" if call.words == call.asked => format!("learns{node} that {name} succeeded"),
        "ok" => {
            let output = call.words.strip_prefix(&call.asked).and_then(|rest| rest.strip_prefix(" \u{2192} "));
            format!("gets `{}`{node}", shortened(output.unwrap_or(&call.words), WORDS_MAX))
        }
        "fail" => format!("learns{node} that {name} failed and had no effect"),
        _ => format!("never learns whether {name} took effect"),
    }
}
