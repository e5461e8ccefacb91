//! Which functions the runs of a search have entered, and which get a breakpoint in the next run.
//!
//! A breakpoint costs nothing until it is hit, and is then removed. So a function keeps its breakpoint in every run until it was
//! hit a few times. After that, only a few runs watch it, which give the search other moments to return to.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::Sender;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use scenarios::functions::{Entered, Functions};

use super::table::Table;

/// So many hits are enough to have seen a function in several roles, and in a run that the search can continue.
const HITS_MAX: u8 = 12;
/// One in so many runs watches all functions.
const RUNS_PER_CENSUS: u64 = 64;
/// The search is told of at most so many functions of a program, since a process remembers only so many names of sites.
const NAMED_MAX: usize = 8_000;

/// A part of a run in which each breakpoint is hit at most once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Round {
    /// The number of the run.
    pub run: u64,
    /// Whether the last branch of its plan has begun.
    pub is_last_part: bool,
}

/// What is known of a program.
struct Seen {
    /// For each entry, how often its breakpoint was hit. Empty if breakpoints cannot be planted.
    hits: Vec<u8>,
    named: BTreeSet<usize>,
}

#[derive(Default)]
struct State {
    runs: u64,
    /// By the addresses of their tables, which the process keeps.
    programs: BTreeMap<usize, Seen>,
}

pub(crate) struct Survey {
    state: Mutex<State>,
    news: Sender<Entered>,
}

impl Survey {
    /// `news` gets each program, and each function that is entered for the first time.
    pub(crate) fn new(news: Sender<Entered>) -> Survey {
        Survey { state: Mutex::default(), news }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn tell(&self, functions: &Arc<Functions>, function: Option<usize>) {
        let _ = self.news.send(Entered { functions: functions.clone(), function });
    }

    fn with<T>(&self, table: &Table, change: impl FnOnce(&mut Seen) -> T) -> T {
        let unseen = || {
            self.tell(&table.functions, None);
            Seen { hits: vec![0; table.entries.len()], named: BTreeSet::new() }
        };
        change(self.state().programs.entry(std::ptr::from_ref(table).addr()).or_insert_with(unseen))
    }

    pub(crate) fn begin_run(&self) {
        self.state().runs += 1;
    }

    pub(crate) fn round(&self, is_last_part: bool) -> Round {
        Round { run: self.state().runs, is_last_part }
    }

    /// For each entry, whether it gets a breakpoint. Empty if none does.
    pub(crate) fn wanted(&self, table: &Table, round: Round) -> Vec<bool> {
        let is_census = round.is_last_part && round.run.is_multiple_of(RUNS_PER_CENSUS);
        self.with(table, |seen| seen.hits.iter().map(|hits| is_census || *hits < HITS_MAX).collect())
    }

    /// A breakpoint was hit.
    pub(crate) fn hit(&self, table: &Table, entry: usize) {
        self.with(table, |seen| {
            let Some(hits) = seen.hits.get_mut(entry) else { return };
            *hits = hits.saturating_add(1);
            if *hits == 1 {
                self.tell(&table.functions, Some(table.entries[entry].function));
            }
        });
    }

    /// Whether the search may be told of a visit to this entry.
    pub(crate) fn admits(&self, table: &Table, entry: usize) -> bool {
        let function = table.entries[entry].function;
        self.with(table, |Seen { named, .. }| {
            named.contains(&function) || named.len() < NAMED_MAX && named.insert(function)
        })
    }

    /// Breakpoints cannot be planted in this program, for this reason.
    pub(crate) fn give_up(&self, table: &Table, why: String) {
        if !self.with(table, |seen| std::mem::take(&mut seen.hits).is_empty()) {
            let program = table.functions.program.clone();
            self.tell(&Arc::new(Functions { program, problem: Some(why), ..Functions::default() }), None);
        }
    }
}
