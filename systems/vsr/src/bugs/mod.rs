//! The planted bugs: known faults that a run can switch on. They are off by default, and compiled out without the
//! feature `planted-bugs`.
//!
//! Each bug is one condition, `self.bugs.on(PlantedBug::...)`, at the one place in the protocol that it breaks.

use sim::BugSet;

mod list;

pub use list::{BUGS, PlantedBug};

/// The bugs that are switched on in a replica.
#[derive(Clone, Copy, Debug, Default)]
pub struct Bugs(BugSet);

impl Bugs {
    /// Creates the switches from those of the run.
    pub fn new(set: BugSet) -> Self {
        Bugs(set)
    }

    /// Whether `bug` is switched on.
    pub fn on(self, bug: PlantedBug) -> bool {
        cfg!(feature = "planted-bugs") && self.0.has(bug as usize)
    }
}

#[cfg(test)]
mod tests;
