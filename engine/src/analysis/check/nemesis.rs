//! Turns the entries of Jepsen's nemesis into faults with a beginning and an end.

use serde_json::Value;

use crate::analysis::picture::{Fault, Point};

/// The maximum number of faults that are kept for the picture.
const FAULTS_MAX: usize = 100_000;

#[derive(Default)]
pub(super) struct Nemesis {
    faults: Vec<Fault>,
    /// The faults that last and have not ended: the function of each, and its index.
    open: Vec<(String, usize)>,
    /// The function of the operation that has begun, with the fault that it began. A nemesis logs each operation twice.
    running: Option<(String, Option<usize>)>,
}

impl Nemesis {
    pub(super) fn add(&mut self, function: String, value: &Value, point: Point) {
        let words = match value {
            Value::Null => super::quoted(&function),
            Value::String(text) => super::quoted(&format!("{function}: {text}")),
            other => super::quoted(&format!("{function}: {}", other.to_string().replace('"', "").replace(',', ", "))),
        };
        if let Some((_, began)) = self.running.take().filter(|(running, _)| *running == function) {
            // The completion says what the operation did.
            if let Some(index) = began.filter(|_| !value.is_null()) {
                self.faults[index].words = words;
            }
            return;
        }
        let ended: Vec<_> = self.open.extract_if(.., |(open, _)| ends(&function, open)).collect();
        for (_, index) in &ended {
            self.faults[*index].to = Some(point);
        }
        let began = (ended.is_empty() && self.faults.len() < FAULTS_MAX).then_some(self.faults.len());
        if let Some(index) = began {
            // Without an entry that ends the fault, its duration is not known.
            self.faults.push(Fault { words, from: point, to: None });
            self.open.retain(|(open, _)| *open != function);
            if ["start", "pause", "kill", "partition"].iter().any(|verb| function.starts_with(verb)) {
                self.open.push((function.clone(), index));
                self.open.drain(..self.open.len().saturating_sub(OPEN_MAX));
            }
        }
        self.running = Some((function, began));
    }

    pub(super) fn faults(self) -> Vec<Fault> {
        self.faults
    }
}

/// The maximum number of faults that wait for their end.
const OPEN_MAX: usize = 16;

/// Whether an operation ends the fault that an earlier one began, by the names of Jepsen's own nemeses.
fn ends(function: &str, open: &str) -> bool {
    let pairs = [("stop", "start"), ("resume", "pause"), ("start", "kill"), ("restart", "kill")];
    let is_pair = |(end, begin)| function.strip_prefix(end).is_some_and(|rest| open.strip_prefix(begin) == Some(rest));
    function == "heal" && open.contains("partition") || pairs.into_iter().any(is_pair)
}
