//! The counts from which a summary is made. A command prints its own and logs them, so that `vopr stats` and the
//! dashboard report the same.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize, Serializer};

use crate::campaigns::counts::{self, Counts};
use crate::campaigns::rows::Rows;

/// How a number of runs ended.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Totals {
    /// All runs.
    pub rows: Rows,
    /// The runs of each scenario.
    #[serde(serialize_with = "without_zeros")]
    pub scenarios: BTreeMap<String, Rows>,
    /// How many runs ended at each known bug.
    pub known: Counts,
    /// The faults that had an effect in the runs that passed.
    pub faults: u64,
}

impl Totals {
    /// Adds other runs of the same system.
    pub fn merge(&mut self, other: &Totals) {
        self.rows.merge(other.rows);
        for (name, rows) in &other.scenarios {
            self.scenarios.entry(name.clone()).or_default().merge(*rows);
        }
        counts::add(&mut self.known, &other.known);
        self.faults = self.faults.saturating_add(other.faults);
    }
}

/// A campaign logs dozens of scenarios every ten seconds.
fn without_zeros<S: Serializer>(scenarios: &BTreeMap<String, Rows>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(scenarios.iter().map(|(name, rows)| {
        let mut rows = serde_json::json!(rows);
        if let Some(counts) = rows.as_object_mut() {
            counts.retain(|_, runs| *runs != 0);
        }
        (name, rows)
    }))
}
