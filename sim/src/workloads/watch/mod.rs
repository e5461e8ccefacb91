//! Watches, as in etcd: clients put and delete keys, and read the stream of those events from a revision on.
//!
//! Each write has a revision. A compaction at a revision discards the events before it. A watcher asks again and again
//! for the events after its position, so a stream that repeats, skips or goes back shows in one reply. This file has
//! the messages and the generator, and `check.rs` has the rules.

mod check;
mod proof;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::replies::{conforms, field, list, no_such};
use crate::base::ids::ClientId;
use crate::history::import::{Entry, Importable, Names};
use crate::history::proof::{Proof, Proven};
use crate::history::{Footprint, FromJson, History, Model, StateMachine, Turn, Verdict, Workload};

const KEYS: u64 = 3;
/// Only a load has so many writes. Frequent compactions would discard the long history that it is to build.
const LONG: u64 = 128;
/// The watcher of the final reads.
const FINAL_WATCHER: u64 = 0;

/// A revision, a key, and the value that was put, or `None` for a deletion.
pub(crate) type Event = (u64, u64, Option<u64>);
type Calls = History<Operation, Output>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Operation {
    /// Gives all `keys` the `value` in one revision. No other put has that value.
    Put {
        keys: BTreeSet<u64>,
        value: u64,
    },
    Delete {
        key: u64,
    },
    Compact {
        revision: u64,
    },
    /// Returns the events `after` a revision that have arrived. With `catch_up`, a reply without events says that the
    /// store has none.
    Watch {
        #[serde(default)]
        watcher: u64,
        after: u64,
        #[serde(default, alias = "catch-up", alias = "catch-up?")]
        catch_up: bool,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "type")]
pub(crate) enum Output {
    #[serde(rename = "put_ok")]
    Put { revision: u64 },
    /// Without a revision, the key had no value, and there is no event.
    #[serde(rename = "delete_ok")]
    Deleted { revision: Option<u64> },
    #[serde(rename = "compact_ok")]
    Compacted,
    #[serde(rename = "watch_ok")]
    Watched(Batch),
}

/// What a stream has delivered since the last request.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Batch {
    pub events: Vec<Event>,
    /// The stream has delivered all events up to this revision.
    pub progress: Option<u64>,
    /// The stream has ended, and this is the oldest revision that a stream can deliver.
    pub compacted: Option<u64>,
}

impl Batch {
    /// The revision up to which the stream claims to be complete.
    fn reach(&self, after: u64) -> u64 {
        self.events.iter().map(|event| event.0).chain(self.progress).fold(after, u64::max)
    }

    /// The revision after which the watcher resumes.
    fn position(&self, after: u64) -> u64 {
        self.reach(after).max(self.compacted.unwrap_or(0).saturating_sub(1))
    }
}

/// The store on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct State {
    revision: u64,
    compacted: u64,
    keys: BTreeSet<u64>,
    events: Vec<Event>,
}

impl Model for State {
    type Operation = Operation;
    type Output = Output;

    fn step(&self, operation: &Operation) -> impl IntoIterator<Item = (Output, Self)> {
        let (mut next, revision) = (self.clone(), self.revision + 1);
        let output = match *operation {
            Operation::Put { ref keys, value } => {
                next.revision = revision;
                next.keys.extend(keys);
                next.events.extend(keys.iter().map(|key| (revision, *key, Some(value))));
                Output::Put { revision }
            }
            Operation::Delete { key } if next.keys.remove(&key) => {
                next.revision = revision;
                next.events.push((revision, key, None));
                Output::Deleted { revision: Some(revision) }
            }
            Operation::Delete { .. } => Output::Deleted { revision: None },
            Operation::Compact { revision } => {
                next.compacted = revision.clamp(self.compacted, self.revision);
                next.events.retain(|event| event.0 >= next.compacted);
                Output::Compacted
            }
            Operation::Watch { after, .. } if after < self.compacted.saturating_sub(1) => {
                Output::Watched(Batch { compacted: Some(self.compacted), ..Batch::default() })
            }
            Operation::Watch { after, .. } => {
                let events = self.events.iter().copied().filter(|event| event.0 > after).collect();
                Output::Watched(Batch { events, progress: Some(self.revision), compacted: None })
            }
        };
        [(output, next)]
    }
}

/// The workload.
#[derive(Clone, Debug, Default)]
pub(crate) struct Watch {
    /// The watcher of each client, and its position.
    watchers: BTreeMap<ClientId, (u64, u64)>,
    /// The highest revision of an acknowledged write.
    latest: u64,
    /// The number of acknowledged writes. Revisions may have gaps.
    writes: u64,
}

impl Watch {
    fn may_compact(&self, compactions: u64, turn: &mut Turn<'_>) -> bool {
        self.latest > 0 && (self.writes < LONG || compactions > 1 && turn.below(self.writes) < LONG / 8)
    }
}

impl Workload for Watch {
    type Operation = Operation;
    type Output = Output;

    fn invariant(&self) -> &'static str {
        "watch"
    }

    fn generate(&mut self, turn: &mut Turn<'_>) -> Operation {
        // A compaction ends the streams that lag, and a new watcher replaces a stream. So some runs have neither.
        let (compactions, renewals) = (turn.per_run("compactions", 3), turn.per_run("renewals", 3));
        let key = turn.below(KEYS);
        match turn.below(20) {
            0..5 => return Operation::Put { keys: [key].into(), value: turn.unique() },
            5..7 => return Operation::Put { keys: [key, (key + 1) % KEYS].into(), value: turn.unique() },
            7..10 => return Operation::Delete { key },
            draw if draw < 10 + compactions && self.may_compact(compactions, turn) => {
                return Operation::Compact { revision: self.latest.saturating_sub(turn.below(4)).max(1) };
            }
            _ => {}
        }
        // A new watcher is kept once it has been answered, since a load discards most of the watches that it draws.
        let known = self.watchers.get(&turn.client()).copied();
        let (mut watcher, mut after) = known.unwrap_or_else(|| (turn.unique(), self.latest));
        // Every other client keeps its streams through all faults, as a cache does.
        if turn.client().0 % 2 == 1 && turn.below(4) < renewals {
            // One past the latest write is a revision that may not exist yet.
            let back = if turn.below(2) == 0 { turn.below(6) } else { turn.below(self.latest.saturating_add(2)) };
            (watcher, after) = (turn.unique(), self.latest.saturating_add(1).saturating_sub(back));
        }
        Operation::Watch { watcher, after, catch_up: false }
    }

    fn succeeded(&mut self, client: ClientId, operation: &Operation, output: &Output) {
        match (operation, output) {
            (_, Output::Put { revision } | Output::Deleted { revision: Some(revision) }) => {
                self.latest = self.latest.max(*revision);
                self.writes += 1;
            }
            (Operation::Watch { watcher, after, catch_up: false }, Output::Watched(batch)) => {
                self.watchers.insert(client, (*watcher, batch.position(*after)));
            }
            _ => {}
        }
    }

    fn final_reads(&self) -> Vec<Operation> {
        vec![Operation::Watch { watcher: FINAL_WATCHER, after: 0, catch_up: true }]
    }

    fn next_final_read(&self, read: &Operation, output: &Output) -> Option<Operation> {
        let (Operation::Watch { after, .. }, Output::Watched(batch)) = (read, output) else { return None };
        let goes_on = (!batch.events.is_empty() || batch.compacted.is_some()) && batch.position(*after) > *after;
        goes_on.then(|| Operation::Watch { watcher: FINAL_WATCHER, after: batch.position(*after), catch_up: true })
    }

    fn prove_service(&self, proof: &mut Proof<'_, Operation, Output>) -> Proven {
        proof::prove(proof, self.latest)
    }

    fn check(&self, history: &Calls) -> Verdict {
        check::check(history).map_or_else(Verdict::Invalid, |()| Verdict::Valid)
    }

    fn examined(&self, history: &Calls) -> (u64, &'static str) {
        (check::batches(history).map(|(.., batch)| batch.events.len() as u64).sum(), "delivered events")
    }

    fn describe(&self, operation: &Operation, output: Option<&Output>) -> String {
        let asked = match operation {
            Operation::Put { keys, value } => {
                format!("put {value} at {}", keys.iter().map(|key| format!("k{key}")).collect::<Vec<_>>().join(" "))
            }
            Operation::Delete { key } => format!("delete k{key}"),
            Operation::Compact { revision } => format!("compact at revision {revision}"),
            Operation::Watch { after, .. } => format!("watch after {after}"),
        };
        match output {
            Some(Output::Put { revision } | Output::Deleted { revision: Some(revision) }) => {
                format!("{asked} \u{2192} revision {revision}")
            }
            Some(Output::Deleted { revision: None }) => format!("{asked} \u{2192} no such key"),
            Some(Output::Watched(Batch { events, progress, compacted })) => {
                let revisions = list(&events.iter().map(|event| event.0).collect::<Vec<_>>());
                let progress = progress.map_or_else(String::new, |at| format!(", progress {at}"));
                let compacted = compacted.map_or_else(String::new, |at| format!(", compacted at {at}"));
                format!("{asked} \u{2192} revisions [{revisions}]{progress}{compacted}")
            }
            Some(Output::Compacted) | None => asked,
        }
    }

    fn footprint(&self, operation: &Operation, output: Option<&Output>) -> Footprint {
        // A watch covers every key, so all calls have one key.
        let footprint = Footprint::of(function(operation), 0);
        match (operation, output) {
            (Operation::Put { value, .. }, _) => footprint.writing(*value),
            (_, Some(Output::Watched(batch))) => footprint.reading(batch.events.iter().rev().find_map(|it| it.2)),
            _ => footprint,
        }
    }

    fn state_machine(&self) -> Option<StateMachine> {
        Some(StateMachine::of(State::default()))
    }

    fn output(&self, operation: &Operation, reply: &Value) -> Result<Output, String> {
        conforms(reply, function(operation), None)?;
        let optional = |name| reply.get(name).map_or(Ok(None), |_| field(reply, &[name]));
        Ok(match operation {
            Operation::Put { .. } => Output::Put { revision: field(reply, &["revision"])? },
            Operation::Delete { .. } => Output::Deleted { revision: field(reply, &["revision"])? },
            Operation::Compact { .. } => Output::Compacted,
            Operation::Watch { .. } => Output::Watched(Batch {
                events: field::<Option<_>>(reply, &["events"])?.unwrap_or_default(),
                progress: optional("progress")?,
                compacted: optional("compacted")?,
            }),
        })
    }

    /// Jepsen has no such workload, so the values are the fields of the request and of the reply.
    fn in_jepsen(&self, operation: &Operation, output: Option<&Output>) -> (&'static str, Value) {
        let mut fields = output.map_or_else(|| json!(operation), |output| json!(output));
        fields.as_object_mut().and_then(|fields| fields.remove("type"));
        (function(operation), fields)
    }
}

fn function(operation: &Operation) -> &'static str {
    match operation {
        Operation::Put { .. } => "put",
        Operation::Delete { .. } => "delete",
        Operation::Compact { .. } => "compact",
        Operation::Watch { .. } => "watch",
    }
}

impl Importable for Watch {
    fn operation(&mut self, entry: &Entry, _: &mut Names) -> Result<Option<Operation>, String> {
        if !["put", "delete", "compact", "watch"].contains(&entry.function.as_str()) {
            return Err(no_such(entry, "watch", "put, delete, compact and watch"));
        }
        let mut fields = entry.value.as_object().ok_or("the value has to be a map of the request's fields")?.clone();
        fields.insert("type".into(), entry.function.as_str().into());
        Operation::deserialize_from(&fields.into()).map(Some)
    }

    fn completion(&mut self, operation: &mut Operation, entry: &Entry, _: &mut Names) -> Result<Output, String> {
        self.output(operation, &entry.value).map_err(|why| format!("the value is no reply: {why}"))
    }

    fn repeats_its_value(_: &Operation) -> bool {
        false
    }

    fn unchecked(history: &Calls) -> Option<String> {
        check::undelivered(history).or_else(|| check::falling_progress(history))
    }

    fn returns_a_value(operation: &Operation) -> bool {
        !matches!(operation, Operation::Compact { .. })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What a client whose watcher is at the start is to ask, after so many writes. Nothing is answered.
    fn drawn(run: u64, writes: u64) -> Vec<Operation> {
        let (mut watch, mut values) = (Watch { latest: 1 << 40, writes, watchers: [(ClientId(1), (1, 0))].into() }, 0);
        (0..1_000)
            .map(|turn| watch.generate(&mut Turn::new(ClientId(1), 2, [run << 32 | turn, run], &mut values)))
            .collect()
    }

    #[test]
    fn a_long_history_is_seldom_compacted() {
        let [short, long] = [50, 2_000].map(|writes| {
            (0..30).flat_map(|run| drawn(run, writes)).filter(|it| matches!(it, Operation::Compact { .. })).count()
        });
        assert!(long > 0 && short > 50 * long, "{short} and {long}");
    }

    #[test]
    fn a_watch_that_is_never_sent_does_not_replace_the_watcher() {
        for run in 0..10 {
            let from_start = drawn(run, 50).into_iter().filter(|it| matches!(it, Operation::Watch { after: 0, .. }));
            assert!(from_start.count() > 100, "run {run}");
        }
    }
}
