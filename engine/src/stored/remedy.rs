//! The remedy of a known bug: what removes its bug. Many bugs have one symptom, so a failure that persists with the
//! remedy is another bug.

use std::collections::BTreeMap;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize};
use sim::{Case, Config};
use toml::Value;

use crate::systems::SystemEntry;

/// A change of a case.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Remedy {
    /// The planted bug to switch off. An adapter offers its workaround in this way.
    without_bug: Option<String>,
    /// Settings, as under `[cluster]` in a scenario file.
    #[serde(default)]
    cluster: BTreeMap<String, Setting>,
}

/// A number. A file may also write a switch or a time as a scenario file does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
struct Setting(u64);

impl<'de> Deserialize<'de> for Setting {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        // What workers get does not describe itself.
        if !from.is_human_readable() {
            return u64::deserialize(from).map(Setting);
        }
        match Value::deserialize(from)? {
            Value::Boolean(is_on) => Ok(Setting(is_on.into())),
            Value::Integer(number @ 0..) => Ok(Setting(number.unsigned_abs())),
            Value::String(text) if let Some(time) = scenarios::read_time(&text) => Ok(Setting(time)),
            _ => Err(D::Error::custom("a setting is a number, a time such as \"120ms\", true or false")),
        }
    }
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
        self.cluster.iter().try_for_each(|(name, value)| config.set(&format!("cluster.{name}"), value.0))
    }

    /// The case with the remedy; `None` if its other settings rule that out.
    pub(crate) fn applied_to(&self, case: &Case) -> Option<Case> {
        let mut mended = case.clone();
        mended.bugs.retain(|bug| Some(bug) != self.without_bug.as_ref());
        self.set(&mut mended.config).ok()?;
        (mended.config == case.config || mended.check().is_ok()).then_some(mended)
    }
}
