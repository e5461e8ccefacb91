//! The calls of a system that names a workload: their messages, the calm period, and the check of the history at the end.
//!
//! A call is observed as `Invoked`, and then as `Answered` or as one of the custom observations here. The history itself is in
//! `devices/workload_clients`.

use std::rc::Rc;

use serde_json::Value;

use crate::base::checking::checking;
use crate::base::ids::{ClientId, ReplicaId, ReplicaSet};
use crate::base::random::hash;
use crate::base::time::Time;
use crate::config::workload::{Operation, Reply};
use crate::devices::workload_clients::WorkloadClients;
use crate::history::{End, NoAnswer, Verdict, Witness};
use crate::invariants::Violation;
use crate::observers::coverage::calls::Ending;
use crate::protocol::custom::CustomKind;
use crate::protocol::observation::{Observation, Who};
use crate::world::core::Core;
use crate::world::deployment::Deployment;
use crate::world::event::{Event, Response, Said};

/// A client has learned that its call had no effect.
pub static FAILED: CustomKind<1> = CustomKind::new("call failed", ["call"]);
/// A client will never learn whether its call took effect.
pub static UNKNOWN: CustomKind<1> = CustomKind::new("outcome unknown", ["call"]);

/// The rule that a reply of the wrong form breaks.
pub const MISFIT: &str = "a reply does not fit its request";
/// Maelstrom's codes of the errors after which an operation certainly has no effect.
const DEFINITE_ERRORS: [u64; 9] = [1, 10, 11, 12, 14, 20, 21, 22, 30];

impl Core {
    /// A client makes its next call.
    pub(super) fn begin_call(&mut self, id: ClientId) {
        let Some(workload_clients) = &mut self.workload_clients else { return };
        let Some((call, to, request)) =
            workload_clients.ask(&self.keys, (self.now, self.event), id, &mut self.trace.feed)
        else {
            return;
        };
        let (Some(recorder), Some(operation)) = (workload_clients.recorder(), Operation::decode(&request.payload))
        else {
            return;
        };
        // Servers make so few runs that nearly each has a new pattern of calls, and would be kept in the corpus.
        if self.deployment.is_none() {
            self.coverage.call_begins(id, to, recorder.footprint(call, false));
        }
        self.service.asked(id, self.now);
        let (session, number) = (request.session, request.number);
        self.observe(Who::Client(id), Observation::Invoked { client: id, session, number, operation });
        self.request(to, request);
        self.arm_call(id);
    }

    fn arm_call(&mut self, id: ClientId) {
        if let Some(at) = self.workload_clients.as_mut().and_then(|workload_clients| workload_clients.arm(id)) {
            self.queue.push(at, Event::Deadline(id));
        }
    }

    /// The deadline of a client's call may have passed.
    pub(super) fn call_deadline(&mut self, id: ClientId) {
        if self.workload_clients.as_mut().is_some_and(|workload_clients| workload_clients.has_timed_out(self.now, id))
            && !self.repeat_call(id, true)
        {
            self.give_up(id);
        }
        self.arm_call(id);
    }

    /// A client sends its request again, if it has one and is of the kind that does so. Returns whether it does.
    pub(super) fn repeat_call(&mut self, id: ClientId, is_retry: bool) -> bool {
        let Some(workload_clients) = &self.workload_clients else { return false };
        let nodes = workload_clients.repeats_to(id, self.lasting_faults());
        let Some(request) = workload_clients.request(id).filter(|_| !nodes.is_empty()) else { return false };
        if is_retry {
            self.observe(Who::Client(id), Observation::Retried { client: id, number: request.number });
        }
        nodes.iter().for_each(|to| self.request(to, request.clone()));
        true
    }

    /// A client stops waiting for its call, if it has one.
    pub(super) fn give_up(&mut self, id: ClientId) {
        self.end_call(id, None, End::Unknown);
    }

    /// Whether no request may arrive twice.
    pub(super) fn clients_give_up(&self) -> bool {
        self.workload_clients
            .as_ref()
            .is_some_and(|workload_clients| workload_clients.settings.no_answer == NoAnswer::GiveUp)
    }

    pub(super) fn lasting_faults(&self) -> ReplicaSet {
        let is_lasting =
            |id: &ReplicaId| self.nodes[id.index()].killed || self.cluster_view.replicas[id.index()].stranded;
        let lasting =
            ReplicaSet(ReplicaSet::first(self.replicas()).iter().filter(is_lasting).map(|id| 1 << id.0).sum());
        lasting.or(self.phase().away()).or(self.deployment().map_or_default(Deployment::stopped))
    }

    /// A replica ends a call.
    pub(crate) fn respond(&mut self, from: ReplicaId, reply: Reply, said: Said) {
        assert!(self.workload_clients.is_some(), "`ok`, `fail` and `unknown` need a workload in `System::clients`");
        if matches!(said, Said::Ok(_)) {
            self.replied = from;
        }
        let event = Event::Response(Rc::new(Response { from, reply, said }));
        self.tell(from, reply.client, reply.session, reply.number, &event);
    }

    /// A response arrives at its client.
    pub(crate) fn response_arrives(&mut self, response: &Response) {
        let Response { from, reply, ref said } = *response;
        let Some(workload_clients) = &self.workload_clients else { return };
        let Some(call) = workload_clients.call_of(reply.client, (reply.session, reply.number)) else { return };
        let Some(recorder) = workload_clients.recorder() else { return };
        let meant = if let Said::Error(code) = said { recorder.reply_of_error(call, *code) } else { None };
        let mut end = match (said, &meant) {
            (Said::Ok(output), _) | (_, Some(output)) => End::Ok(output),
            (Said::Error(code), _) if DEFINITE_ERRORS.contains(code) => End::Fail,
            (Said::Fail, _) => End::Fail,
            _ => End::Unknown,
        };
        let mut misfit = None;
        if let End::Ok(output) = end
            && let Err(why) = recorder.fits(call, output)
        {
            let expected = format!("the reply to `{}` is an output of that operation", recorder.describe(call));
            let seen = format!("{from} replied {}: {why}", shortened(output));
            (misfit, end) =
                (Some((recorder.invariant(), Witness::new(MISFIT, expected, seen).calls([call]))), End::Unknown);
        }
        self.end_call(reply.client, Some((from, reply)), end);
        if let Some((invariant, witness)) = misfit {
            self.witnessed(invariant, witness);
        }
    }

    fn end_call(&mut self, id: ClientId, reply: Option<(ReplicaId, Reply)>, end: End<&Value>) {
        let Some(workload_clients) = &mut self.workload_clients else { return };
        let (from, output) = (reply.map(|reply| reply.0), if let End::Ok(output) = end { Some(output) } else { None });
        let Some((call, outcome)) = workload_clients.end(&self.keys, (self.now, self.event), (id, from), end) else {
            return;
        };
        let footprint = workload_clients.recorder().map_or_default(|recorder| recorder.footprint(call, true));
        let (ending, what) = match (outcome, reply.zip(output)) {
            (End::Ok(()), Some(((_, Reply { client, session, number, mut answer, .. }), output))) => {
                if answer.position == 0 {
                    // So the digest of the run covers the output.
                    let text = output.to_string();
                    answer.value = hash(text.as_bytes());
                    workload_clients.count_reply(text.len());
                }
                self.service.answered(id, self.now);
                (Ending::Ok, Observation::Answered { client, session, number, answer })
            }
            (End::Fail, _) => (Ending::Fail, Observation::Custom { what: FAILED.with([call as u64]) }),
            _ => (Ending::Unknown, Observation::Custom { what: UNKNOWN.with([call as u64]) }),
        };
        self.activity = self.now;
        self.observe(Who::Client(id), what);
        if self.deployment.is_none() {
            self.coverage.call_ends(id, ending, footprint, &self.cluster_view);
        }
        self.think(id);
        self.repeat_final_reads();
        self.prove();
        self.heal_when_quiescent();
    }

    /// The faults have ended.
    pub(super) fn workload_clients_heal(&mut self) {
        self.workload_clients.iter_mut().for_each(|workload_clients| workload_clients.heal());
        for id in (0..self.clients().0).map(ClientId) {
            self.repeat_call(id, true);
            self.think(id);
        }
    }

    /// A delayed sync or message outlasts its fault, and the system cannot converge until this time.
    pub(super) fn delayed_until(&self) -> Time {
        self.nodes.iter().map(|node| node.device.slow_until()).fold(self.network.delayed_until(), Time::max)
    }

    /// Whether a run with a workload has ended before its calm period, while a fault still delays something.
    pub(super) fn is_still_delayed(&self) -> bool {
        self.workload_clients.as_ref().is_some_and(|workload_clients| workload_clients.calm.is_none())
            && self.delayed_until() > self.now
    }

    /// What the checks of the run have examined.
    pub(super) fn examined(&self) -> Vec<(u64, &'static str)> {
        let of_clients = match self.workload_clients.as_deref().map(WorkloadClients::recorder) {
            None => (self.checkers.explained().0, "answers"),
            Some(Some(recorder)) => recorder.examined(),
            // A system without clients is checked by its own invariants alone.
            Some(None) => (self.checkers.own_with_data().count_ones().into(), "results of the system's own invariants"),
        };
        let commits = (self.cluster_view.committed.len() as u64, "commits");
        let assertions = (self.deployment().map_or(0, Deployment::checks), "assertions and test results");
        [commits, of_clients, assertions].into_iter().filter(|(number, _)| *number > 0).collect()
    }

    /// Checks the history so far. That is sound at any time, since a call that has not ended is unknown.
    /// Returns whether it is free of violations, including ignored ones.
    pub(super) fn check_history(&mut self) -> bool {
        let recorder = self.workload_clients.as_deref().and_then(WorkloadClients::recorder);
        let Some(recorder) = recorder.filter(|_| self.proof().is_none_or(|it| it.is_checked)) else { return true };
        let verdict = checking(|| recorder.check());
        let is_clean = !matches!(verdict, Verdict::Invalid(_));
        self.judged(recorder.invariant(), verdict);
        is_clean
    }

    /// Takes in the verdict of a check at the end of a run.
    pub(super) fn judged(&mut self, invariant: &'static str, verdict: Verdict) {
        match verdict {
            Verdict::Valid => {}
            Verdict::Invalid(witness) => self.witnessed(invariant, *witness),
            Verdict::Undecided(why) => drop(self.undecided.get_or_insert(format!("{invariant}: {why}"))),
        }
    }

    /// Reports a violation at the end of the call that reveals it.
    fn witnessed(&mut self, invariant: &'static str, witness: Witness) {
        let recorder = self.workload_clients.as_deref().and_then(WorkloadClients::recorder);
        let place = |call: &usize| recorder?.place(*call);
        let (at, event, node) = witness.calls.last().and_then(place).unwrap_or((self.now, self.event, None));
        let replicas = ReplicaSet(node.map_or(0, |node| 1 << node.0));
        let (rule, expected, seen) = (witness.rule, witness.expected.clone(), witness.seen.clone());
        let is_first = self.violation.is_none();
        self.step = None;
        self.broken(Violation { invariant, rule, at, event, replicas, expected, seen });
        if is_first && self.violation.is_some() {
            self.witness = Some(Box::new(witness));
        }
    }
}

fn shortened(value: &Value) -> String {
    let text = value.to_string();
    text.char_indices().nth(200).map_or_else(|| text.clone(), |(end, _)| format!("{}...", &text[..end]))
}
