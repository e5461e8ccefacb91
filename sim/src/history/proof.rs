//! The proof at the end of a run: a few calls, one at a time, which show that each kind of operation still works.
//!
//! A workload writes its proof as a plain function. After each call, that function runs again from its start, gets the
//! recorded outputs, and stops at the first call that is not in the history. So a copy of a run has no state to miss.

use std::collections::BTreeSet;

use super::{Call, Turn, Workload};
use crate::base::ids::{ClientId, ReplicaId, ReplicaSet};
use crate::base::random::prf;

/// What a violation expects if the calls of a proof are answered, and have no effect.
pub const PROVEN: &str = "after the faults, each kind of operation takes effect and is seen";

/// How often a generator is asked for an operation of a certain kind.
pub(crate) const DRAWS_MAX: usize = 64;
/// After a failure, the general proof pauses as after so many attempts. Longer pauses would leave it few draws.
const SHORT_PAUSE: u32 = 3;

/// What is fixed when a proof begins.
#[derive(Clone, Debug)]
pub(crate) struct Setting {
    /// The number of calls before the proof.
    pub start: usize,
    /// The nodes that clients may ask, and those that have answered since the faults and have no lasting one.
    pub nodes: ReplicaSet,
    pub serving: ReplicaSet,
    /// Who makes the first call, and where.
    pub place: (ClientId, ReplicaId),
    pub clients: u16,
    /// The most unique values that a client has taken.
    pub values: u64,
    pub run_key: u64,
    /// The kinds of operations that clients have sent, and that have not succeeded since the faults.
    pub unserved: BTreeSet<u64>,
}

/// A call was answered, but not as a working system answers in the end.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lack {
    /// The rule of liveness that is broken if it stays so.
    pub rule: &'static str,
    /// The first and the last call of the attempt.
    pub calls: (usize, usize),
    depth: u32,
}

/// Where a proof stands before its next call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Progress {
    pub place: (ClientId, ReplicaId),
    /// The number of finished steps. Each step has its own time.
    pub steps: u32,
    /// How many attempts were in vain, if the call begins another one.
    pub attempts: u32,
    pub lack: Option<Lack>,
    /// Whether the workload's checker understands operations after the final reads.
    pub is_checked: bool,
}

/// Why a part of a proof has not come to its end.
#[derive(Debug)]
#[non_exhaustive]
pub enum Halt {
    /// The next call has to be made first.
    Waits,
    /// The attempt was in vain.
    Again,
}

pub(crate) type Proven<T = ()> = Result<T, Halt>;

/// One pass through the proof of a workload.
pub struct Proof<'a, Operation, Output> {
    setting: &'a Setting,
    history: &'a [Call<Operation, Output>],
    /// The index of the next call, and of the first call of the innermost attempt.
    cursor: usize,
    attempt: usize,
    depth: u32,
    values: u64,
    pub(crate) next: Option<Operation>,
    pub(crate) progress: Progress,
}

impl<'a, Operation: Clone, Output> Proof<'a, Operation, Output> {
    pub(crate) fn new(setting: &'a Setting, history: &'a [Call<Operation, Output>]) -> Self {
        let Setting { start, place, values, .. } = *setting;
        let progress = Progress { place, steps: 0, attempts: 0, lack: None, is_checked: true };
        Proof { setting, history, cursor: start, attempt: start, depth: 0, values, next: None, progress }
    }

    /// All calls up to this point of the proof.
    pub(crate) fn calls(&self) -> &'a [Call<Operation, Output>] {
        &self.history[..self.cursor]
    }

    /// A number below `bound` that differs between runs, such as the key to try.
    pub(crate) fn pick(&self, bound: u64) -> u64 {
        self.setting.run_key % bound.max(1)
    }

    /// A value that is higher than all unique values so far.
    pub(crate) fn fresh(&mut self) -> u64 {
        Turn::new(ClientId(0), self.setting.clients, [0; 2], &mut self.values).unique()
    }

    /// The client of this call goes on.
    pub(crate) fn as_client_of(&mut self, call: &Call<Operation, Output>) {
        self.progress.place.0 = ClientId(call.client as u16);
    }

    /// The next call goes to the node of this one, if that node still serves.
    pub(crate) fn at_node_of(&mut self, call: &Call<Operation, Output>) {
        if let Some(node) = call.node.filter(|node| self.setting.serving.has(*node)) {
            self.progress.place.1 = node;
        }
    }

    /// Makes one call. Returns its output if it succeeds, and moves to the next node otherwise.
    fn call(&mut self, operation: Operation) -> Proven<Option<&'a Output>> {
        let Some(call) = self.history.get(self.cursor) else {
            self.next = Some(operation);
            return Err(Halt::Waits);
        };
        let node = call.node.unwrap_or_default();
        self.progress.place.1 = if call.output().is_some() { node } else { after(self.setting.nodes, node) };
        self.progress.attempts = 0;
        self.cursor += 1;
        Ok(call.output())
    }

    /// Tries each node, until a call succeeds. Each call gets a fresh value, since an earlier one may have taken effect.
    /// Use it for an operation that the data may not allow: some systems then reply with an error, or not at all.
    pub(crate) fn offer(&mut self, operation: impl Fn(u64) -> Operation) -> Proven<Option<&'a Output>> {
        for _ in self.setting.nodes.iter() {
            let value = self.fresh();
            if let Some(output) = self.call(operation(value))? {
                return Ok(Some(output));
            }
        }
        Ok(None)
    }

    /// Makes calls until one succeeds.
    pub(crate) fn ask(&mut self, operation: impl Fn(u64) -> Operation) -> Proven<&'a Output> {
        loop {
            if let Some(output) = self.offer(&operation)? {
                self.progress.steps += u32::from(self.depth == 0);
                return Ok(output);
            }
        }
    }

    /// Repeats an attempt at one node after the other, with growing pauses, until it meets what it requires.
    pub(crate) fn until<T>(&mut self, mut attempt: impl FnMut(&mut Self) -> Proven<T>) -> Proven<T> {
        let (outer, mut attempts) = (self.attempt, 0);
        self.depth += 1;
        let result = loop {
            self.attempt = self.cursor;
            match attempt(self) {
                Err(Halt::Again) => attempts += 1,
                result => break result?,
            }
            self.progress.attempts = attempts;
            self.progress.place.1 = after(self.setting.serving, self.progress.place.1);
        };
        self.progress.lack.take_if(|lack| lack.depth == self.depth);
        (self.attempt, self.depth) = (outer, self.depth - 1);
        self.progress.steps += u32::from(self.depth == 0);
        Ok(result)
    }

    /// Ends the attempt unless the condition holds. An outer attempt that was in vain says more than an inner one.
    pub(crate) fn require(&mut self, holds: bool, rule: &'static str) -> Proven {
        if holds {
            return Ok(());
        }
        if self.progress.lack.is_none_or(|lack| lack.depth >= self.depth) {
            self.progress.lack = Some(Lack { rule, calls: (self.attempt, self.cursor - 1), depth: self.depth });
        }
        Err(Halt::Again)
    }

    /// Writes fresh values until a read finds one of them. `highest` is the highest value in an output.
    pub(crate) fn write_and_read(
        &mut self,
        rule: &'static str,
        (write, read): (impl Fn(u64) -> Operation, &Operation),
        highest: impl Fn(&Output) -> Option<u64>,
    ) -> Proven<u64> {
        let old = self.fresh();
        self.until(|proof| {
            proof.ask(&write)?;
            let found = highest(proof.ask(|_| read.clone())?).unwrap_or(0);
            proof.require(found > old, rule).map(|()| found)
        })
    }

    /// The proof of a workload whose operations vopr does not know: each kind succeeds once after the faults.
    pub(crate) fn each_kind<W: Workload<Operation = Operation, Output = Output>>(&mut self, workload: &W) -> Proven {
        let (mut workload, mut unserved) = (workload.clone(), self.setting.unserved.clone());
        // An operation that has failed may need another one first, perhaps by another client.
        let mut takes_any = false;
        while !unserved.is_empty() {
            let client = self.progress.place.0;
            let drawn = (0..DRAWS_MAX as u64).find_map(|draw| {
                // A generator must not remember the operations that are not sent.
                let (mut copy, mut values) = (workload.clone(), self.values);
                let keys = [prf(self.setting.run_key, self.cursor as u64, draw, 1), self.setting.run_key];
                let operation = copy.generate(&mut Turn::new(client, self.setting.clients, keys, &mut values));
                let kind = copy.footprint(&operation, None).kind;
                (takes_any || unserved.contains(&kind)).then_some((copy, values, operation, kind))
            });
            // The workload no longer asks for such operations.
            let Some((copy, values, operation, kind)) = drawn else { break };
            (workload, self.values) = (copy, values);
            let output = self.call(operation.clone())?;
            if let Some(output) = output {
                workload.succeeded(client, &operation, output);
                self.progress.steps += u32::from(unserved.remove(&kind));
            }
            takes_any = output.is_none() && !takes_any;
            if takes_any {
                self.progress.place.0 = ClientId((client.0 + 1) % self.setting.clients);
                self.progress.attempts = SHORT_PAUSE;
            }
        }
        Ok(())
    }
}

/// The next node of a set, counted in a circle.
pub(crate) fn after(nodes: ReplicaSet, node: ReplicaId) -> ReplicaId {
    nodes.iter().find(|other| other.0 > node.0).or_else(|| nodes.iter().next()).unwrap_or(node)
}
