//! Echo: each reply repeats its request. It shows that a node and its client are set up correctly.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::replies::{conforms, field, no_such};
use crate::history::import::{Entry, Importable, Names};
use crate::history::{History, Turn, Verdict, Witness, Workload};

/// What a client asks for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[non_exhaustive]
pub enum Operation {
    /// Returns the value.
    Echo {
        /// The value.
        echo: Value,
    },
}

/// The workload. The output is the value, or an object whose `echo` it is.
#[derive(Clone, Copy, Debug)]
pub struct Echo;

impl Workload for Echo {
    type Operation = Operation;
    type Output = Value;

    fn invariant(&self) -> &'static str {
        "echo"
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> Operation {
        Operation::Echo { echo: format!("hello {}", turn.unique()).into() }
    }

    fn check(&self, history: &History<Operation, Value>) -> Verdict {
        Verdict::worst(history.succeeded().map(|(index, call, output)| {
            match &call.operation {
                Operation::Echo { echo } if echo == output => Verdict::Valid,
                Operation::Echo { echo } => Witness::new(
                    "a reply differs from its request",
                    format!("the reply is {echo}"),
                    format!("it was {output}"),
                )
                .calls([index])
                .into(),
            }
        }))
    }

    fn examined(&self, history: &History<Operation, Value>) -> (u64, &'static str) {
        (history.succeeded().count() as u64, "replies")
    }

    fn describe(&self, Operation::Echo { echo }: &Operation, output: Option<&Value>) -> String {
        output.map_or_else(|| format!("echo {echo}"), |output| format!("echo {echo} \u{2192} {output}"))
    }

    fn output(&self, _: &Operation, reply: &Value) -> Result<Value, String> {
        conforms(reply, "echo", Some("echo"))?;
        field(reply, &["echo"])
    }

    fn in_jepsen(&self, Operation::Echo { echo }: &Operation, output: Option<&Value>) -> (&'static str, Value) {
        ("echo", output.unwrap_or(echo).clone())
    }
}

impl Importable for Echo {
    fn operation(&mut self, entry: &Entry, _: &mut Names) -> Result<Option<Operation>, String> {
        let operation = Operation::Echo { echo: entry.value.clone() };
        if entry.function == "echo" { Ok(Some(operation)) } else { Err(no_such(entry, "echo", "echo")) }
    }

    fn completion(&mut self, operation: &mut Operation, entry: &Entry, _: &mut Names) -> Result<Value, String> {
        Ok(self.output(operation, &entry.value).unwrap_or_else(|_| entry.value.clone()))
    }
}
