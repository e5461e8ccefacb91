//! Whose threads may be held, and what the search learns of the functions that they run.

use std::collections::{BTreeMap, BTreeSet};

use sim::Time;
use sim::base::words::time;
use sim::observers::sites::concurrency::{Concurrency, Sighting};
use sim::plan::label::Label;

use super::rules::Rules;
use crate::kernel::{Hit, Id, Kind, Machine, Thread, Wait};

/// A function without a rule is watched for so many visits.
const VISITS_MAX: u32 = 5;
/// A process remembers only so many names.
const SEEN_MAX: usize = 6_000;

#[derive(Clone, Default)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a machine")]
pub(crate) struct Races {
    pub rules: Rules,
    /// Whether the programs must not get breakpoints.
    pub spares_code: bool,
    /// Whether the thread that reports the end of the set-up waits for the run.
    pub stops_after_setup: bool,
    /// What the world has not taken yet.
    pub news: Concurrency,
    /// Whether the thread of this turn may be held, and whether another one is in the middle of its work.
    pub(super) has_company: bool,
    overlaps: bool,
    /// The clients and other commands that have opened a file of the disk, as the user of an embedded database does.
    with_files: BTreeSet<Id>,
    /// For each function, the first thread or goroutine in it, and the number of its visits.
    seen: BTreeMap<Label, (u64, u32)>,
    /// How many functions are no longer watched.
    pub(super) finished: usize,
    held: BTreeMap<Id, (Label, Time)>,
}

impl Races {
    pub(crate) fn has_held(&self) -> bool {
        !self.held.is_empty()
    }

    pub(crate) fn held_functions(&self) -> impl Iterator<Item = Label> {
        self.held.values().map(|(function, _)| *function)
    }

    pub(super) fn watches(&self, function: Label) -> bool {
        self.rules.orders.watches && self.seen.get(&function).map_or(self.seen.len() < SEEN_MAX, |it| it.1 < VISITS_MAX)
    }

    /// Tells the search of a visit.
    pub(super) fn see(&mut self, name: &str, thread: u64, sighting: Sighting) {
        let label = Label::of(name);
        let (first, visits) = self.seen.entry(label).or_insert((thread, 0));
        *visits += 1;
        self.finished += usize::from(*visits == VISITS_MAX);
        self.news.see(label, Sighting { visits: 1, is_shared: *first != thread, overlaps: self.overlaps, ..sighting });
    }
}

impl Machine {
    pub(crate) fn races(&mut self) -> &mut Races {
        &mut self.races
    }

    fn may_race(&self, thread: &Thread) -> bool {
        let command = &self.tasks[&thread.process].command;
        self.races.rules.is_of_test
            || self.entries.commands.contains(command)
            || self.races.with_files.contains(command)
    }

    /// Notes whether holding the current thread could let another one overtake it.
    pub(super) fn look_for_company(&mut self) {
        let own = &self.threads[&self.current];
        let task = &self.tasks[&own.process];
        if !self.may_race(own) && task.descriptors.values().any(|it| matches!(self.opens[&it.0].kind, Kind::File(_))) {
            self.races.with_files.insert(task.command);
        }
        let others = || self.threads.iter().filter(|(id, it)| **id != self.current && self.may_race(it)).map(|it| it.1);
        // A shell that waits for its program is no company.
        let has_company = self.may_race(own) && others().any(|it| !matches!(it.wait, Wait::Child | Wait::Vfork(_)));
        let is_busy = |it: &Thread| matches!(it.wait, Wait::Turn | Wait::Return(_) | Wait::Resume | Wait::Sync(..));
        self.races.overlaps = self.races.rules.is_on() && others().any(is_busy);
        self.races.has_company = has_company;
        self.races.news.has_company |= has_company;
    }

    /// The current thread has printed a line.
    pub(in crate::kernel) fn stop_after_setup(&mut self, line: &str) {
        if self.races.stops_after_setup && line.trim_end() == "vopr setup_complete" {
            (self.races.stops_after_setup, self.thread().held_until) = (false, self.clocks[0] + 1);
        }
    }

    /// Holds the current thread. `place` says where in the function it is.
    pub(super) fn hold_in(&mut self, function: Label, place: &str, span: Time) {
        let (id, until) = (self.current, self.clocks[0] + span);
        self.thread().held_until = until;
        self.races.held.insert(id, (function, until));
        let sentence = format!("thread {id} is held for {} in `{function}`{place}", time(span));
        self.exact.hits.push((sentence, Hit::Harmless));
    }

    pub(in crate::kernel) fn is_holding_in_function(&self) -> bool {
        self.races.held.values().any(|(_, until)| *until > self.clocks[0])
    }

    /// Lets the held threads go on, and holds none in their functions again.
    pub(crate) fn release_from_functions(&mut self) {
        for (id, (function, until)) in std::mem::take(&mut self.races.held) {
            if let Some(thread) =
                self.threads.get_mut(&id).filter(|it| it.held_until == until && until > self.clocks[0])
            {
                thread.held_until = 0;
                self.races.rules.orders.holds.remove(&function);
            }
        }
    }
}
