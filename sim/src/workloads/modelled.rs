//! A workload from a sequential model of your own: the history has to be linearizable with respect to that model.

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::history::budget::Budget;
use crate::history::linearizable::{Found, Item, STEPS_PER_CALL, search};
use crate::history::proof::{Proof, Proven};
use crate::history::{History, Model, StateMachine, Turn, Verdict, Workload, essential};

type Describe<M> = fn(&<M as Model>::Operation, Option<&<M as Model>::Output>) -> String;

/// The workload of a [`Model`]. Its violations are reported as `linearizability`.
#[derive(Clone, Debug)]
pub struct Modelled<M: Model> {
    initial: M,
    generate: fn(&mut Turn<'_>) -> M::Operation,
    final_reads: Vec<M::Operation>,
    describe: Describe<M>,
}

impl<M: Model> Modelled<M> {
    /// The model begins in the state `initial`, and clients ask for what `generate` returns.
    pub fn new(initial: M, generate: fn(&mut Turn<'_>) -> M::Operation) -> Self {
        let describe: Describe<M> = |operation, output| {
            output.map_or_else(|| format!("{operation:?}"), |output| format!("{operation:?} \u{2192} {output:?}"))
        };
        Modelled { initial, generate, final_reads: Vec::new(), describe }
    }

    /// Sets the operations that read the state after the calm period.
    #[must_use]
    pub fn with_final_reads(self, reads: impl IntoIterator<Item = M::Operation>) -> Self {
        Modelled { final_reads: reads.into_iter().collect(), ..self }
    }

    /// Sets the words for a call in explanations and pictures; see [`Workload::describe`].
    #[must_use]
    pub fn described_by(self, describe: Describe<M>) -> Self {
        Modelled { describe, ..self }
    }
}

impl<M: Model<Operation: Serialize + DeserializeOwned, Output: Serialize + DeserializeOwned>> Workload for Modelled<M> {
    type Operation = M::Operation;
    type Output = M::Output;

    fn invariant(&self) -> &'static str {
        "linearizability"
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> M::Operation {
        (self.generate)(turn)
    }

    fn final_reads(&self) -> Vec<M::Operation> {
        self.final_reads.clone()
    }

    fn prove_service(&self, proof: &mut Proof<'_, M::Operation, M::Output>) -> Proven {
        let before = proof.calls().len();
        proof.each_kind(self)?;
        let reads = if proof.calls().len() > before { &self.final_reads[..] } else { &[] };
        reads.iter().try_for_each(|read| proof.ask(|_| read.clone()).map(drop))
    }

    fn check(&self, history: &History<M::Operation, M::Output>) -> Verdict {
        let items: Vec<Item<'_, M>> =
            history.iter().enumerate().filter_map(|(index, call)| Item::of(index, call)).collect();
        let initial = std::slice::from_ref(&self.initial);
        let words = |index: usize| self.describe(&history[index].operation, history[index].output());
        let mut budget = Budget::of(history.patience + STEPS_PER_CALL * items.len() as u64);
        match search(&items, initial, history.patience, &mut budget) {
            Found::Order => Verdict::Valid,
            Found::GaveUp { index } => essential::gave_up(index, &words(index)),
            Found::Refuted { index, fitting } => {
                let fitting: Vec<_> =
                    fitting.iter().map(|output| self.describe(&history[index].operation, Some(output))).collect();
                let calls = essential::essential(&items, initial, index, &mut essential::budget(history.patience));
                essential::witness(history, (&calls, index), &[], &fitting, words).into()
            }
        }
    }

    fn describe(&self, operation: &M::Operation, output: Option<&M::Output>) -> String {
        (self.describe)(operation, output)
    }

    fn state_machine(&self) -> Option<StateMachine> {
        Some(StateMachine::of(self.initial.clone()))
    }
}
