//! Which violations a run reports. `ignored.rs` applies the filter.

/// The rules that a run leaves out, or checks alone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CheckFilter {
    /// The entries. Their order is part of a stored case's name.
    pub entries: Vec<FilterEntry>,
    /// Whether the run may end soon after its faults. A broken cluster may never converge.
    pub is_brief: bool,
}

/// An invariant, a rule or a cause that a filter names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FilterEntry {
    /// Such as `liveness: requests are not answered`.
    pub name: String,
    /// Whether the run checks only this and its like. Otherwise, it ignores this.
    pub is_only: bool,
}

impl CheckFilter {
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
