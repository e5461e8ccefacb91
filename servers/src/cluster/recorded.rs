//! The history that a test records, in lines such as `vopr history {"process": 0, "type": "ok", "f": "read", "value": 7}`. It is
//! checked as `vopr check` would, whenever the test or its command `final` ends.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::Value;
use sim::history::Verdict;
use sim::history::import::{Entry, Kind};
use sim::workloads;

use super::file::RecordedHistory;
use crate::kernel::Id;

const PREFIX: &str = "vopr history ";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Line {
    #[serde(default)]
    process: u64,
    #[serde(rename = "type")]
    kind: String,
    f: String,
    #[serde(default)]
    value: Value,
    key: Option<Value>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Recorded {
    entries: Vec<Entry>,
    /// A test that runs again uses the same numbers for other processes.
    processes: BTreeMap<(Id, u64), u32>,
}

impl Recorded {
    /// Takes in a line of a command, and says it in words. `None` if the line is no entry.
    pub(super) fn read(&mut self, command: Id, line: &str) -> Option<Result<String, String>> {
        let json = line.strip_prefix(PREFIX)?;
        Some(self.add(command, json).map_err(|why| format!("`{json:.200}` is no entry of a history: {why}")))
    }

    fn add(&mut self, command: Id, json: &str) -> Result<String, String> {
        let Line { process, kind, f, value, key } = serde_json::from_str(json).map_err(|error| error.to_string())?;
        let (kind, verb) = match &*kind {
            "invoke" => (Kind::Invoke, "invokes"),
            "ok" => (Kind::Ok, "completes"),
            "fail" => (Kind::Fail, "fails at"),
            "info" => (Kind::Info, "never learns the outcome of"),
            _ => return Err("its `type` is invoke, ok, fail or info".into()),
        };
        let next = self.processes.len() as u32;
        let process = *self.processes.entry((command, process)).or_insert(next);
        let of_key = key.as_ref().map_or_default(|key| format!(" on the key {key}"));
        let words = format!("client {process} {verb} `{f} {value}`{of_key}");
        let mut entry = Entry::new(kind, process, f, value);
        (entry.key, entry.place) = (key, (0, self.entries.len() as u64 + 1));
        self.entries.push(entry);
        Ok(words)
    }

    pub(super) fn verdict(
        &self,
        RecordedHistory { workload, consistency }: &RecordedHistory,
    ) -> Result<Verdict, String> {
        let mut import = workloads::named(workload, consistency.as_deref())?.import();
        for (number, entry) in (1..).zip(&self.entries) {
            import.add(entry.clone()).map_err(|why| format!("entry {number} of the test's history: {why}"))?;
        }
        Ok(import.conclude().0)
    }
}
