//! What the runs that passed have examined. A green summary prints these totals.

use serde::{Deserialize, Serialize};

use crate::base::format;
use crate::base::terminal::{count, grouped};
use crate::campaigns::counts::{self, Counts};
use crate::systems::Engine;

/// The totals over the runs that passed.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Evidence {
    runs: u64,
    /// The faults that were injected.
    faults: u64,
    /// How many things of each kind were checked, such as commits or reads.
    examined: Counts,
}

impl Evidence {
    /// Adds the last run of an engine, which has passed.
    pub(crate) fn add(&mut self, engine: &Engine) {
        self.runs += 1;
        self.faults += engine.faults();
        for (number, things) in &engine.exercised().examined {
            *self.examined.entry((*things).to_string()).or_default() += number;
        }
    }

    pub(crate) fn merge(&mut self, other: &Evidence) {
        self.runs += other.runs;
        self.faults += other.faults;
        counts::add(&mut self.examined, &other.examined);
    }

    /// Whether no run passed.
    pub fn is_empty(&self) -> bool {
        self.runs == 0
    }

    /// The totals in one line.
    pub fn words(&self) -> String {
        if self.is_empty() {
            return "no run was checked to its end".to_string();
        }
        let things = |(things, number): (&String, &u64)| format!("{} {}", grouped(*number), format::printable(things));
        let examined: Vec<String> = self.examined.iter().map(things).collect();
        let runs = count(self.runs as usize, "passing run", "passing runs");
        let faults = count(self.faults as usize, "injected fault", "injected faults");
        format!("checked: {} in {runs} with {faults}", examined.join(" and "))
    }
}
