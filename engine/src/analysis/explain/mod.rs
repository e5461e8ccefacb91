//! Explains a failure as a few numbered sentences, in the terms of the protocol.
//!
//! All that it reads of a system is the stream of observations, so it works for every system. Three questions select
//! what is included:
//!
//! 1. *What is it about?* The ops, views, replicas, clients and sessions that the violation names (`focus.rs`), and the
//!    kinds of observations that its invariant uses.
//! 2. *Could it have mattered?* Only what happened before the violation in the sense of Lamport: at the replicas
//!    concerned, or at another replica before it sent something that reached them (`causality.rs`).
//! 3. *How much does it matter?* Each fact has a weight (`facts/`). Equal facts of several replicas are merged into
//!    one. The facts with the highest weights are included, in the order in which they happened.
//!
//! If the violation has a witness, its calls and notes are always included (`witness.rs`), and the facts fill
//! the rest. So are all other calls of a short history.
//!
//! Servers and other black boxes report no steps, so their messages and log lines take that place (`machines.rs`).
//! Other systems get a few of those, too.
//!
//! Left out: the reason why a replica acted as it did, except for the message that it acted on. The reason is in its
//! code, and the promise at the end states what it should have done.

mod causality;
mod facts;
mod focus;
mod machines;
mod phrase;
mod witness;

use serde::Serialize;
use sim::history::Transcript;
use sim::invariants::process::property;
use sim::observers::trace::Note;
use sim::{Begun, Case, ReplicaId, Seen, Time, Violation};

use crate::analysis::picture::shortened;
use crate::analysis::story::Story;
use crate::cases::observed::with_all_replicas;
use crate::cases::played::as_played;
use crate::systems::{self, Engine, Narrator, Wording};
use causality::Past;
use facts::Facts;
use focus::Focus;

/// The maximum number of sentences of an explanation, unless its operations, its crashes or its logs need more.
pub const STEPS_MAX: usize = 15;
/// The number of facts that there is room for beside any witness.
const FACTS_MIN: usize = 6;
/// A run with at most so many operations is told with all of them. A minimized one mostly has fewer.
const OPERATIONS_MAX: usize = 24;
/// The maximum number of remarks of machines.
const REMARKS_MAX: usize = 8;

/// One sentence of an explanation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ExplainedStep {
    /// When it began, in simulated time.
    pub at: Time,
    /// The event during which it began.
    pub event: u64,
    /// The replicas that it is about.
    pub replicas: Vec<ReplicaId>,
    /// The sentence.
    pub text: String,
}

/// The explanation of a failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Explanation {
    /// What happened, in order.
    pub steps: Vec<ExplainedStep>,
    /// The number of relevant facts that were left out because of their low weight.
    pub left_out: usize,
}

/// What the machines of servers add to an explanation.
struct OfMachines {
    steps: Vec<ExplainedStep>,
    left_out: usize,
    /// The omissions to mark: the event of each, and the number of `steps` before it. Without a mark, a request whose reply
    /// is left out would look unanswered.
    omitted: Vec<(u64, usize)>,
}

/// Explains a run that broke an invariant. `recorded` has all observations of the run.
pub fn explain(case: &Case, recorded: &[Seen], begun: &[Begun], violation: &Violation) -> Explanation {
    explain_with(case, recorded, begun, violation, None, &[])
}

/// The same for a run that may have a transcript. The calls are told in the words of their workload. `notes` are the
/// lines that the replicas printed.
pub fn explain_with(
    case: &Case,
    recorded: &[Seen],
    begun: &[Begun],
    violation: &Violation,
    transcript: Option<&Transcript>,
    notes: &[Note],
) -> Explanation {
    tell(case, systems::wording(&case.system), recorded, begun, violation, transcript, |last| remarks(notes, last)).0
}

/// Explains the engine's last run, which was recorded. The steps include what the machines sent and logged.
/// Also returns, for each step, how many of their messages and lines are left out just before it.
pub fn explain_run(case: &Case, engine: &Engine, violation: &Violation) -> (Explanation, Vec<usize>) {
    tell(
        &as_played(case, engine.outcomes()),
        engine.wording(),
        engine.recorded(),
        &engine.outcomes().begun(),
        violation,
        engine.transcript(),
        |last| {
            let story = Story::of(case, engine, Some(violation), last);
            if engine.system().reports_commits(engine.recorded()) {
                return machines::beside_protocol(story, engine.wording(), violation);
            }
            let is_short = engine.transcript().is_some_and(|it| witness::is_short(case, it));
            machines::steps(&story, engine.system().wording(), engine.witness().is_some(), is_short)
        },
    )
}

/// `of_machines` returns further steps up to an event.
fn tell(
    case: &Case,
    wording: Wording,
    recorded: &[Seen],
    begun: &[Begun],
    violation: &Violation,
    transcript: Option<&Transcript>,
    of_machines: impl FnOnce(u64) -> OfMachines,
) -> (Explanation, Vec<usize>) {
    let case = &*with_all_replicas(case, recorded);
    let past = Past::of(recorded);
    let focus = Focus::of(case, recorded, violation, transcript);
    let narrator = Narrator::new(wording, recorded, transcript);
    let mut facts = Facts::collect(case, (recorded, &narrator), begun, violation, &focus, &past);
    let last = transcript.and_then(witness::last_event).unwrap_or(u64::MAX);
    facts.retain(|fact| fact.event <= last);
    let total = facts.len();
    // Of a long history without a witness, the facts of a system that reports its steps have the requests that matter.
    let displaces_facts = |it: &&Transcript| it.witness.is_some() || !focus.reports;
    let calls = transcript.filter(|it| displaces_facts(it) || witness::is_short(case, it));
    let of_witness =
        |others: &[ExplainedStep]| calls.map_or_default(|it| witness::steps(case, it, recorded, others, wording));
    // Selects by weight; on a tie, the facts nearer to the violation.
    facts.sort_by_key(|fact| std::cmp::Reverse((fact.weight, fact.index)));
    let crashes = facts.iter().filter(|fact| fact.weight == facts::ALWAYS_TOLD).count();
    let displaced = calls.filter(displaces_facts).map_or(0, |_| of_witness(&[]).0.len());
    facts.truncate(STEPS_MAX.saturating_sub(displaced).max(crashes + FACTS_MIN));
    facts.sort_by_key(|fact| fact.index);
    let left_out = total - facts.len();
    // If a message made a replica do several things, it is named once.
    for next in (1..facts.len()).rev() {
        if facts[next].same_step(&facts[next - 1]) {
            facts[next].forget_cause();
        }
    }
    let mut steps: Vec<ExplainedStep> = facts.into_iter().map(|fact| fact.told(wording)).collect();
    let (calls, calls_left_out) = of_witness(&steps);
    let machines = of_machines(last);
    // A property is checked after the lines of its event.
    let is_verdict = |step: &mut ExplainedStep| step.event == violation.event && violation.invariant == property::NAME;
    let verdict = steps.pop_if(is_verdict);
    let behind =
        |steps: &[ExplainedStep], event| steps.iter().rposition(|step| step.event <= event).map_or(0, |last| last + 1);
    let omitted: Vec<_> = machines.omitted.iter().map(|(event, before)| behind(&steps, *event) + before).collect();
    for call in machines.steps.into_iter().chain(calls) {
        steps.insert(behind(&steps, call.event), call);
    }
    steps.extend(verdict);
    let gaps = (0..steps.len()).map(|step| omitted.iter().filter(|place| **place == step).count()).collect();
    (Explanation { steps, left_out: left_out + calls_left_out + machines.left_out }, gaps)
}

/// What the simulated machines of servers remarked up to the event `last`, such as the bytes that a power failure dropped.
fn remarks(notes: &[Note], last: u64) -> OfMachines {
    let step = |note: &Note| {
        let words = shortened(note.line.strip_prefix("vopr: ")?.trim_end_matches('.'), 300);
        let text = format!("At node {}: {words}.", note.replica.0);
        Some(ExplainedStep { at: note.at, event: note.event, replicas: vec![note.replica], text })
    };
    let mut steps: Vec<_> = notes.iter().filter(|note| note.event <= last).filter_map(step).collect();
    let left_out = steps.len().saturating_sub(REMARKS_MAX);
    OfMachines { steps: steps.split_off(left_out), left_out, omitted: Vec::new() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use scenarios::ScenarioType;
    use sim::RunOptions;
    use sim::{MessageKind, Observation, ReplicaSet, Status, Who};

    #[test]
    fn faults_and_traffic_behind_a_branch_are_told() {
        use sim::{Action, ActionKind, Target, When};
        let mut case = ScenarioType::Baseline.create_scenario().random_case("vsr", &[], 1);
        let crash = ActionKind::Crash { target: Target::Replica(ReplicaId(1)), down: 1_000_000 };
        let burst = ActionKind::Burst { client: sim::ClientId(0), requests: 2 };
        case.actions =
            [ActionKind::Branch { draws: 1 }, crash, burst].map(|what| Action { when: When::At(1_000), what }).into();
        let mut engine = systems::Engine::new(systems::SystemEntry::find("vsr").unwrap());
        let (at, event) = (case.config.heal_at, engine.run(&case, RunOptions::RECORDED).events);
        let (expected, seen) = (String::new(), String::new());
        let violation =
            Violation { invariant: "liveness", rule: "", at, event, replicas: ReplicaSet(0), expected, seen };
        let told = explain(&case, engine.recorded(), &engine.outcomes().begun(), &violation);
        for beginning in ["Fault, action 2 of 3: crash", "Traffic, action 3 of 3: let client 0"] {
            assert!(told.steps.iter().any(|step| step.text.starts_with(beginning)), "{told:?}");
        }
    }

    #[test]
    fn equal_facts_of_several_replicas_are_merged_and_unrelated_facts_are_left_out() {
        use Observation as O;
        let seen = |event, id, what| Seen { at: event, event, who: Who::Replica(ReplicaId(id)), what };
        let (entry, op, view) = (7 << 96, 1, 0);
        let sent = |to, kind| O::Sent { to: ReplicaId(to), kind };
        let delivered = |from, kind| O::Delivered { from: ReplicaId(from), kind };
        let (prepare, ok) = (MessageKind::Prepare, MessageKind::PrepareOk);
        let appended = O::Appended { op, view, entry, parent: 0 };
        let acknowledged = O::Acknowledged { view, op, entry };
        let recorded = [
            seen(1, 0, O::StatusChanged { status: Status::Normal, view, primary: true }),
            seen(2, 0, appended),
            seen(2, 0, sent(1, prepare)),
            seen(2, 0, sent(2, prepare)),
            seen(3, 1, delivered(0, prepare)),
            seen(3, 1, appended),
            seen(3, 1, acknowledged),
            seen(3, 1, sent(0, ok)),
            seen(4, 2, delivered(0, prepare)),
            seen(4, 2, appended),
            seen(4, 2, acknowledged),
            seen(4, 2, sent(0, ok)),
            seen(5, 0, delivered(1, ok)),
            seen(6, 0, delivered(2, ok)),
            seen(6, 0, O::Committed { op, entry }),
            seen(7, 2, O::Damaged { op }),
            seen(8, 1, O::Truncated { op: 0 }),
        ];
        let violation = Violation {
            invariant: "vsr_agreement",
            rule: "a committed entry was truncated",
            at: 8,
            event: 8,
            replicas: ReplicaSet(0b010),
            expected: "replica 1 keeps its log up to op 1".to_string(),
            seen: "it truncated its log to op 0".to_string(),
        };
        let case = ScenarioType::CrashDuringCommit.create_scenario().random_case("vsr", &[], 1);
        let told = explain(&case, &recorded, &[], &violation);
        let texts: Vec<&str> = told.steps.iter().map(|step| step.text.as_str()).collect();
        assert_eq!(
            texts,
            [
                "Replica 0 prepares entry 00000007 at op 1 as the primary of view 0.",
                "Replicas 1 and 2 append entry 00000007 of view 0 at op 1.",
                "Replicas 1 and 2 acknowledge op 1 (entry 00000007) in view 0.",
                "Replica 0, on replica 2's PrepareOk, commits op 1 (entry 00000007), which replicas 1 and 2 had \
                 acknowledged.",
                "Replica 1 cuts its log, which ended at op 1, off after op 0.",
            ]
        );
        assert_eq!((told.left_out, told.steps[2].event), (0, 3));

        let mut smaller = case;
        smaller.config.cluster.replicas = 2;
        assert_eq!(explain(&smaller, &recorded, &[], &violation), told, "an adapter may add replicas");
    }
}
