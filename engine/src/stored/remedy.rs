//! The remedy of a known cause: what removes its bug. Many bugs have one symptom, so a failure that persists with the
//! remedy is another bug.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sim::{Case, Config};

use crate::systems::SystemEntry;

/// A change of a case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Remedy {
    /// The planted bug to switch off. An adapter offers its workaround in this way.
    without_bug: Option<String>,
    /// Settings, as under `[cluster]` in a scenario file.
    #[serde(default)]
    cluster: BTreeMap<String, u64>,
}

impl Remedy {
    pub(super) fn check(&self, system: &SystemEntry) -> Result<(), String> {
        if system.is_described() {
            return Err("a `remedy` cannot change servers; test the mended cluster file without this entry".into());
        } else if let Some(bug) = &self.without_bug {
            system.find_bug(bug).map_err(|error| error.to_string())?;
        } else if self.cluster.is_empty() {
            return Err("the `remedy` is empty; give it `without_bug`, or settings under `cluster`".into());
        }
        self.set(&mut Config::default())
    }

    fn set(&self, config: &mut Config) -> Result<(), String> {
        self.cluster.iter().try_for_each(|(name, value)| config.set(&format!("cluster.{name}"), *value))
    }

    /// The case with the remedy; `None` if its other settings rule that out.
    pub fn applied_to(&self, case: &Case) -> Option<Case> {
        let mut mended = case.clone();
        mended.bugs.retain(|bug| Some(bug) != self.without_bug.as_ref());
        self.set(&mut mended.config).ok()?;
        (mended.config == case.config || mended.check().is_ok()).then_some(mended)
    }
}
