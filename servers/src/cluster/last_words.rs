//! What the servers have logged in the trial run. A command that fails there often fails because of a server's error.

use std::collections::BTreeMap;

use scenarios::log_lines::error_in;
use scenarios::roster::Roster;
use sim::ReplicaId;

use super::ending::{LINE_MAX, untabbed};

const ERRORS_MAX: usize = 3;

/// For each machine, its first errors and its last line.
#[derive(Clone, Default)]
pub(super) struct LastWords(BTreeMap<u8, (Vec<String>, String)>);

impl LastWords {
    pub(super) fn add(&mut self, machine: ReplicaId, line: &str) {
        let (errors, last) = self.0.entry(machine.0).or_default();
        *last = format!("{:.LINE_MAX$}", untabbed(line));
        let error = error_in(last);
        if error.is_some() && errors.len() < ERRORS_MAX && errors.iter().all(|known| error_in(known) != error) {
            errors.push(last.clone());
        }
    }

    /// The lines below the names of their machines.
    pub(super) fn excerpt(&self, roster: &Roster) -> String {
        let mut text = String::new();
        for (machine, (errors, last)) in &self.0 {
            text.extend(["\n", &roster.name(*machine), " printed:"]);
            let lines = errors.iter().chain(Some(last).filter(|last| !errors.contains(last)));
            text.extend(lines.flat_map(|line| ["\n    | ", line]));
        }
        text
    }
}
