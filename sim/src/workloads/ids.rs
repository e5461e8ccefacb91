//! Unique ids: no id is handed out twice. An id is any JSON value.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::replies::{conforms, field, no_such};
use crate::history::import::{Entry, Importable, Names};
use crate::history::{History, Model, StateMachine, Turn, Verdict, Witness, Workload};

/// What a client asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[non_exhaustive]
pub enum Operation {
    /// Returns a new id.
    Generate,
}

/// The generator of ids on one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct State(u64);

impl Model for State {
    type Operation = Operation;
    type Output = Value;

    fn step(&self, _: &Operation) -> impl IntoIterator<Item = (Value, Self)> {
        [(self.0.into(), State(self.0 + 1))]
    }
}

/// The workload. The output is the id, or an object whose `id` it is.
#[derive(Clone, Copy, Debug)]
pub struct UniqueIds;

impl Workload for UniqueIds {
    type Operation = Operation;
    type Output = Value;

    fn invariant(&self) -> &'static str {
        "unique_ids"
    }

    fn generate(&mut self, _: &mut Turn<'_>) -> Operation {
        Operation::Generate
    }

    fn final_reads(&self) -> Vec<Operation> {
        vec![Operation::Generate]
    }

    fn check(&self, history: &History<Operation, Value>) -> Verdict {
        let mut owners = BTreeMap::new();
        for (index, call, id) in history.succeeded() {
            if let Some(first) = owners.insert(id.to_string(), index) {
                let seen = format!("clients {} and {} both got {id}", history[first].client, call.client);
                let witness = repeated(seen).calls([first, index]);
                return witness.because(format!("#{first} and #{index} return the same id.")).into();
            }
        }
        Verdict::Valid
    }

    fn check_after_setup(&self, setup: &[Value], history: &History<Operation, Value>) -> Verdict {
        history.succeeded().find(|(.., id)| setup.contains(id)).map_or(Verdict::Valid, |(index, call, id)| {
            let witness = repeated(format!("the set-up and client {} both got {id}", call.client)).calls([index]);
            witness.because(format!("#{index} returns an id that a request of the set-up has got.")).into()
        })
    }

    fn examined(&self, history: &History<Operation, Value>) -> (u64, &'static str) {
        match history.succeeded().count() {
            1 => (0, "two ids"),
            count => (count as u64, "ids"),
        }
    }

    fn describe(&self, _: &Operation, output: Option<&Value>) -> String {
        output.map_or_else(|| "new id".into(), |id| format!("new id \u{2192} {id}"))
    }

    fn state_machine(&self) -> Option<StateMachine> {
        Some(StateMachine::of(State::default()))
    }

    fn output(&self, _: &Operation, reply: &Value) -> Result<Value, String> {
        conforms(reply, "generate", Some("id"))?;
        field(reply, &["id"])
    }

    fn in_jepsen(&self, _: &Operation, output: Option<&Value>) -> (&'static str, Value) {
        ("generate", output.cloned().unwrap_or_default())
    }
}

fn repeated(seen: String) -> Witness {
    Witness::new("an id is handed out twice", "every id is new", seen)
}

impl Importable for UniqueIds {
    fn operation(&mut self, entry: &Entry, _: &mut Names) -> Result<Option<Operation>, String> {
        if entry.function == "generate" {
            Ok(Some(Operation::Generate))
        } else {
            Err(no_such(entry, "ids", "generate"))
        }
    }

    fn completion(&mut self, _: &mut Operation, entry: &Entry, names: &mut Names) -> Result<Value, String> {
        if entry.value.is_null() {
            names.doubt(entry, "returns no id");
        }
        Ok(entry.value.clone())
    }
}
