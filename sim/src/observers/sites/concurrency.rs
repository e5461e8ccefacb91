//! What the threads of servers and tests have run side by side. The search for races chooses its holds by that.

use std::collections::BTreeMap;

use crate::plan::label::Label;

/// What is known of a function in which a thread can be held.
#[derive(Clone, Copy, Debug, Default)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a function")]
pub struct Sighting {
    /// Its package, library or program.
    pub package: Label,
    /// The visits that were noticed.
    pub visits: u64,
    /// Whether it takes or releases a lock, or has an atomic operation.
    pub has_lock: bool,
    /// Whether several threads or processes of a machine have run it.
    pub is_shared: bool,
    /// Whether it has run while another thread was in the middle of its work.
    pub overlaps: bool,
    /// Whether it is in the standard library of its language.
    pub is_standard: bool,
}

impl Sighting {
    /// Takes in further visits.
    pub fn add(&mut self, other: Sighting) {
        self.visits += other.visits;
        self.has_lock |= other.has_lock;
        self.is_shared |= other.is_shared;
        self.overlaps |= other.overlaps;
    }
}

/// That of a run, or of a part of it.
#[derive(Clone, Debug, Default)]
pub struct Concurrency {
    /// Whether some machine had two threads or processes that could race.
    pub has_company: bool,
    /// How often a thread was resumed, which is most of the cost of a run.
    pub turns: u64,
    /// Empty unless the run watches or holds threads.
    pub functions: BTreeMap<Label, Sighting>,
}

impl Concurrency {
    /// Takes in visits to a function.
    pub fn see(&mut self, function: Label, sighting: Sighting) {
        self.functions.entry(function).and_modify(|known| known.add(sighting)).or_insert(sighting);
    }

    /// Takes in a further part of the run.
    pub fn add(&mut self, other: Concurrency) {
        self.has_company |= other.has_company;
        self.turns += other.turns;
        for (function, sighting) in other.functions {
            self.see(function, sighting);
        }
    }
}
