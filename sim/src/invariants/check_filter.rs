//! Which violations a run reports. `ignored.rs` applies the filter.

use std::fmt;

use serde::{Deserialize, Serialize};

/// In a list of names, what the run checks alone has this before it.
pub const ONLY: &str = "only: ";

/// The rules that a run leaves out, or checks alone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CheckFilter {
    /// The entries. Their order is part of a stored case's name.
    pub entries: Vec<FilterEntry>,
    /// Whether the run may end soon after its faults. A broken cluster may never converge.
    pub is_brief: bool,
}

/// An invariant, a rule or a cause that a filter names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FilterEntry {
    /// Such as `liveness: requests are not answered`.
    pub name: String,
    /// Whether the run checks only this and its like. Otherwise, it ignores this.
    pub is_only: bool,
}

impl fmt::Display for FilterEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.is_only { ONLY } else { "" }, self.name)
    }
}

impl CheckFilter {
    /// The filter that ignores these names, but for those after [`ONLY`].
    pub fn of(names: impl IntoIterator<Item: AsRef<str>>) -> Self {
        let entry = |name: &str| match name.strip_prefix(ONLY) {
            Some(name) => FilterEntry { name: name.into(), is_only: true },
            None => FilterEntry { name: name.into(), is_only: false },
        };
        CheckFilter { entries: names.into_iter().map(|name| entry(name.as_ref())).collect(), is_brief: false }
    }

    /// The names of what the run ignores.
    pub fn ignored(&self) -> impl Iterator<Item = &String> {
        self.entries.iter().filter(|entry| !entry.is_only).map(|entry| &entry.name)
    }

    /// The names of what the run checks alone.
    pub fn only(&self) -> impl Iterator<Item = &String> {
        self.entries.iter().filter(|entry| entry.is_only).map(|entry| &entry.name)
    }

    /// Whether the run checks only some rules.
    pub fn is_selective(&self) -> bool {
        self.only().next().is_some()
    }

    /// Lets the run ignore these, too.
    pub fn ignore(&mut self, names: impl IntoIterator<Item = String>) {
        self.entries.extend(names.into_iter().map(|name| FilterEntry { name, is_only: false }));
    }

    /// Adds a name to those that the run checks alone.
    pub fn select(&mut self, name: String) {
        self.entries.push(FilterEntry { name, is_only: true });
    }
}
