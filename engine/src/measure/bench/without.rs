//! The strategies that a benchmark switches off. Its released settings can name only those that are a [`Change`].

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::search::mutator::{Change, Mutator};

/// The names of the other strategies that are switched off.
#[derive(Clone, Debug, Default)]
pub struct Without(pub(super) Vec<String>);

/// The first line of a file of trials.
#[derive(PartialEq, Serialize, Deserialize)]
pub(super) struct Header<S> {
    #[serde(flatten)]
    settings: S,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    without_strategies: Vec<String>,
}

impl Without {
    /// The values of `--without`.
    pub fn names() -> BTreeSet<&'static str> {
        Mutator::strategy_names().chain(Change::ALL.map(Change::name)).collect()
    }

    /// Divides such values into those for the settings, and the others.
    pub fn split(names: &[String]) -> (Vec<Change>, Without) {
        let change = |name: &String| Change::ALL.into_iter().find(|change| change.name() == name);
        let others = names.iter().filter(|name| change(name).is_none());
        (names.iter().filter_map(change).collect(), Without(others.cloned().collect()))
    }

    pub(super) fn header<S: Clone>(&self, settings: &S) -> Header<S> {
        Header { settings: settings.clone(), without_strategies: self.0.clone() }
    }

    /// The arguments for the process of a trial.
    pub(super) fn arguments(&self, changes: &[Change]) -> Vec<&str> {
        let names = changes.iter().map(|change| change.name()).chain(self.0.iter().map(String::as_str));
        names.flat_map(|name| ["--without", name]).collect()
    }
}
