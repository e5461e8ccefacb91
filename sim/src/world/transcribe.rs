//! Makes the transcript of a recorded run: its calls in words, and the witness of its violation.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::config::own_workload::OwnWorkload;
use crate::config::workload::OperationKind;
use crate::devices::workload_clients::WorkloadClients;
use crate::history::{self, End, Footprint, History, Transcript, Turn, Verdict, essential};
use crate::invariants::{self, diagnosis, linearizability};
use crate::protocol::observation::{Observation, Seen};
use crate::world::core::Core;

impl Core {
    /// `None` for a run that has neither a history nor a witness.
    #[cold]
    pub(super) fn transcript(&self) -> Option<Transcript> {
        let of_own = || self.checkers.own_witness(self.violation.as_ref()?.invariant);
        let witness = self.witness.as_deref().cloned().or_else(of_own);
        let calm = self.workload_clients.as_ref().and_then(|workload_clients| workload_clients.calm);
        if let Some(recorder) = self.workload_clients.as_deref().and_then(WorkloadClients::recorder) {
            return Some(Transcript { calm, ..recorder.transcript(witness) });
        }
        if let Some(workload) = self.black_box() {
            let rule = self.violation.as_ref().map(|violation| diagnosis::split(violation.rule).0);
            return Some(of_observations(workload, self.trace.recorded(), rule, witness));
        }
        witness.map(|witness| Transcript { witness: Some(witness), calm, ..Transcript::default() })
    }
}

/// A workload of the older kind, whose calls are checked as they end. It only lends its words to a transcript.
#[derive(Clone)]
struct Words(OwnWorkload);

impl history::Workload for Words {
    type Operation = OperationKind;
    type Output = u64;

    fn invariant(&self) -> &'static str {
        linearizability::NAME
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> OperationKind {
        (self.0.operation)(turn.client(), &mut |bound| turn.below(bound))
    }

    fn check(&self, _: &History<OperationKind, u64>) -> Verdict {
        Verdict::Undecided("the run checks these calls as they end".into())
    }

    fn describe(&self, operation: &OperationKind, output: Option<&u64>) -> String {
        (self.0.describe)(operation, output.copied())
    }

    fn footprint(&self, operation: &OperationKind, output: Option<&u64>) -> Footprint {
        self.0.footprint(operation, output.copied())
    }

    fn in_jepsen(&self, operation: &OperationKind, output: Option<&u64>) -> (&'static str, Value) {
        ("call", output.map_or_else(|| self.request(operation), |output| Value::from(*output)))
    }
}

fn of_observations(
    workload: OwnWorkload,
    recorded: &[Seen],
    rule: Option<&str>,
    mut witness: Option<history::Witness>,
) -> Transcript {
    let (mut calls, mut indices, mut open) = (History::default(), BTreeMap::new(), BTreeMap::new());
    let mut processes = BTreeMap::new();
    for seen in recorded {
        let (client, end) = match seen.what {
            Observation::Invoked { client, session, number, operation } => {
                let count = processes.len() as u32;
                let index = calls.invoke(*processes.entry((client, session)).or_insert(count), operation.kind);
                calls.locate(index, client.0.into(), (seen.at, seen.event));
                indices.insert((client, session, number), index);
                open.insert(client, index);
                continue;
            }
            Observation::Answered { client, answer, .. } => (client, End::Ok(answer.value)),
            Observation::ClientCrashed { client } => (client, End::Unknown),
            _ => continue,
        };
        if let Some(index) = open.remove(&client) {
            calls.end(index, end);
            calls.locate(index, client.0.into(), (seen.at, seen.event));
        }
    }
    if rule == Some(linearizability::NO_ORDER) {
        let mut named: Vec<usize> = invariants::witness(workload, recorded).iter().map(|id| indices[id]).collect();
        named.sort_by_key(|index| calls[*index].succeeded_at());
        let words = |index: usize| (workload.describe)(&calls[index].operation, calls[index].output().copied());
        witness = named.split_last().map(|(last, others)| essential::witness(&calls, (others, *last), &[], &[], words));
    }
    Transcript::of(&Words(workload), &calls, witness, calls.len())
}
