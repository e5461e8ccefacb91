//! A workload with the history of one run, behind a trait without its types. So the world is compiled once for all workloads.

use serde_json::Value;

use super::evidence::Conclusion;
use super::proof::{Progress, Proof, Setting};
use super::{End, Footprint, History, StateMachine, Transcript, Turn, Verdict, Witness, Workload};
use crate::base::ids::{ClientId, ReplicaId};
use crate::base::time::Time;

/// Who makes a call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Caller {
    pub client: ClientId,
    pub process: u32,
    pub node: ReplicaId,
}

/// An operation that is chosen, and may be sent more than once: its index in the recorder's list.
pub(crate) type Chosen = usize;

pub(crate) trait Record {
    fn copy(&self) -> Box<dyn Record>;
    fn invariant(&self) -> &'static str;
    fn is_about_each_node(&self) -> bool;
    fn state_machine(&self) -> Option<StateMachine>;
    fn final_requests(&self) -> Vec<Value>;
    /// The kinds of its final reads.
    fn kinds_of_reads(&self) -> Vec<u64>;

    /// Takes in the replies that the set-up of servers has got to the first final read.
    fn add_setup(&mut self, replies: &[Value]);
    /// Generates an operation. Returns it with what it touches.
    fn generate(&mut self, turn: &mut Turn<'_>) -> (Chosen, Footprint);
    fn final_reads(&mut self) -> Vec<Chosen>;
    fn next_final_read(&mut self, call: usize) -> Option<Chosen>;
    /// The workload learns of no more outputs, so that each pass through its proof takes the same course.
    fn freeze(&mut self);
    /// The next operation of the proof, unless that is complete.
    fn prove(&mut self, setting: &Setting) -> Option<(Chosen, Progress)>;
    /// The number of calls.
    fn count(&self) -> usize;

    /// Begins a call. Returns its index and its request.
    fn invoke(&mut self, chosen: Chosen, caller: Caller, is_final: bool, now: (Time, u64)) -> (usize, Value);
    /// Whether a reply fits a call; if not, why.
    fn fits(&self, call: usize, reply: &Value) -> Result<(), String>;
    fn reply_of_error(&self, call: usize, code: u64) -> Option<Value>;
    /// Ends a call, with a reply that fits.
    fn end(&mut self, call: usize, end: End<&Value>, node: ReplicaId, now: (Time, u64));
    fn footprint(&self, call: usize, with_output: bool) -> Footprint;
    /// The state goes back to some moment between these times. A call that succeeded in between may or may not have its
    /// effect, and a later one has none. Each gets a session of its own, with the next of the `processes`.
    fn rewind(&mut self, between: [Time; 2], processes: &mut u32);

    /// If the history is invalid only because some reads are final, makes them ordinary ones. Returns whether it does.
    fn drop_early_final_reads(&mut self) -> bool;

    /// The verdict, which is valid only if the checker has examined something.
    fn check(&self) -> Verdict;
    fn examined(&self) -> (u64, &'static str);
    /// The time, the event and the node of a call's end.
    fn place(&self, call: usize) -> Option<(Time, u64, Option<ReplicaId>)>;
    fn describe(&self, call: usize) -> String;
    fn transcript(&self, witness: Option<Witness>) -> Transcript;
}

impl Clone for Box<dyn Record> {
    fn clone(&self) -> Self {
        (**self).copy()
    }
}

#[derive(Clone)]
pub(crate) struct Recorder<W: Workload> {
    workload: W,
    history: History<W::Operation, W::Output>,
    /// These have no calls in the history, whose indices are part of stored digests.
    of_setup: Vec<W::Output>,
    chosen: Vec<W::Operation>,
    is_frozen: bool,
}

impl<W: Workload> Recorder<W> {
    pub(crate) fn new(workload: W) -> Self {
        Recorder { workload, history: History::default(), of_setup: Vec::new(), chosen: Vec::new(), is_frozen: false }
    }

    fn choose(&mut self, operation: W::Operation) -> Chosen {
        self.chosen.push(operation);
        self.chosen.len() - 1
    }
}

impl<W: Workload> Record for Recorder<W> {
    fn copy(&self) -> Box<dyn Record> {
        Box::new(self.clone())
    }

    fn invariant(&self) -> &'static str {
        self.workload.invariant()
    }

    fn is_about_each_node(&self) -> bool {
        self.workload.is_about_each_node()
    }

    fn state_machine(&self) -> Option<StateMachine> {
        self.workload.state_machine()
    }

    fn final_requests(&self) -> Vec<Value> {
        self.workload.final_reads().iter().map(|read| self.workload.request(read)).collect()
    }

    fn kinds_of_reads(&self) -> Vec<u64> {
        self.workload.final_reads().iter().map(|read| self.workload.footprint(read, None).kind).collect()
    }

    fn add_setup(&mut self, replies: &[Value]) {
        if let Some(read) = self.workload.final_reads().first() {
            self.of_setup.extend(replies.iter().filter_map(|reply| self.workload.output(read, reply).ok()));
        }
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> (Chosen, Footprint) {
        let operation = self.workload.generate(turn);
        let footprint = self.workload.footprint(&operation, None);
        (self.choose(operation), footprint)
    }

    fn final_reads(&mut self) -> Vec<Chosen> {
        self.workload.final_reads().into_iter().map(|read| self.choose(read)).collect()
    }

    fn next_final_read(&mut self, call: usize) -> Option<Chosen> {
        let call = &self.history[call];
        let next = self.workload.next_final_read(&call.operation, call.output()?)?;
        Some(self.choose(next))
    }

    fn freeze(&mut self) {
        self.is_frozen = true;
    }

    fn prove(&mut self, setting: &Setting) -> Option<(Chosen, Progress)> {
        let mut proof = Proof::new(setting, &self.history);
        self.workload.prove_service(&mut proof).err()?;
        let (operation, progress) = (proof.next.expect("only an attempt requires something"), proof.progress);
        Some((self.choose(operation), progress))
    }

    fn count(&self) -> usize {
        self.history.len()
    }

    fn invoke(&mut self, chosen: Chosen, caller: Caller, is_final: bool, now: (Time, u64)) -> (usize, Value) {
        let index = self.history.invoke(caller.process, self.chosen[chosen].clone());
        self.history.locate(index, caller.client.0.into(), now);
        let call = &mut self.history.calls[index];
        (call.node, call.is_final) = (Some(caller.node), is_final);
        (index, self.workload.request(&call.operation))
    }

    fn fits(&self, call: usize, reply: &Value) -> Result<(), String> {
        self.workload.output(&self.history[call].operation, reply).map(drop)
    }

    fn reply_of_error(&self, call: usize, code: u64) -> Option<Value> {
        self.workload.reply_of_error(&self.history[call].operation, code)
    }

    fn end(&mut self, index: usize, end: End<&Value>, node: ReplicaId, now: (Time, u64)) {
        let end = match end {
            End::Ok(reply) => self.workload.output(&self.history[index].operation, reply).map_or(End::Unknown, End::Ok),
            End::Fail => End::Fail,
            End::Unknown => End::Unknown,
        };
        self.history.end(index, end);
        let call = &mut self.history.calls[index];
        call.node = Some(node);
        call.ended.iter_mut().for_each(|ended| (ended.at, ended.event) = now);
        if let Some(output) = call.output().filter(|_| !self.is_frozen) {
            self.workload.succeeded(ClientId(call.client as u16), &call.operation, output);
        }
    }

    fn footprint(&self, call: usize, with_output: bool) -> Footprint {
        self.workload.footprint(&self.history[call].operation, self.history[call].output().filter(|_| with_output))
    }

    fn rewind(&mut self, [from, until]: [Time; 2], processes: &mut u32) {
        for call in &mut self.history.calls {
            if call.output().is_some() && call.ended.is_some_and(|ended| ended.at >= from) {
                call.end = if call.invoked.at > until { End::Fail } else { End::Unknown };
                call.process = std::mem::replace(processes, *processes + 1);
            }
        }
    }

    fn drop_early_final_reads(&mut self) -> bool {
        let is_invalid = |history: &History<_, _>| matches!(self.workload.check(history), Verdict::Invalid(_));
        if !is_invalid(&self.history) {
            return false;
        }
        let mut ordinary = self.history.clone();
        ordinary.calls.iter_mut().for_each(|call| call.is_final = false);
        let were_early = !is_invalid(&ordinary);
        if were_early {
            self.history = ordinary;
        }
        were_early
    }

    fn check(&self) -> Verdict {
        let after_setup = self.workload.check_after_setup(&self.of_setup, &self.history);
        Conclusion::of(Verdict::worst([self.workload.check(&self.history), after_setup]), self.examined()).verdict()
    }

    fn examined(&self) -> (u64, &'static str) {
        self.workload.examined(&self.history)
    }

    fn place(&self, call: usize) -> Option<(Time, u64, Option<ReplicaId>)> {
        let call = self.history.get(call)?;
        let moment = call.ended.unwrap_or(call.invoked);
        Some((moment.at, moment.event, call.node))
    }

    fn describe(&self, call: usize) -> String {
        self.workload.describe(&self.history[call].operation, self.history[call].output())
    }

    fn transcript(&self, witness: Option<Witness>) -> Transcript {
        Transcript::of(&self.workload, &self.history, witness, self.history.len())
    }
}
