//! The entries of a server's functions as sites.
//!
//! A thread that runs into a breakpoint goes on within the same turn, with no draw, call or reading of a clock. So breakpoints
//! change nothing in a run, unless an action waits there. A breakpoint stays while an action waits for it, so that each entry
//! counts. Any other is removed when it is hit.

use std::sync::Arc;

use sim::observers::sites::{Site, SiteKind};
use sim::plan::label::Label;

use super::breakpoints::Breakpoints;
use crate::functions::{Round, Survey};
use crate::kernel::{Id, Image, Machine};
use crate::process::{Event, Process, Trap};

#[derive(Clone, Default)]
pub(crate) struct Entries {
    /// The commands of the servers, also during the set-up.
    pub commands: Vec<Id>,
    /// The sites that actions wait for, each with the number of visits that are missing.
    pub awaited: Vec<(Label, u8)>,
    /// Only the runs of a search have one.
    pub survey: Option<Arc<Survey>>,
    pub round: Round,
}

impl Entries {
    fn awaits(&self, site: Label) -> bool {
        self.awaited.iter().any(|(awaited, _)| *awaited == site)
    }

    /// Plants the breakpoints that the survey wants in this round, and removes the others.
    fn begin_round(&self, breakpoints: &mut Breakpoints, process: &Process) {
        let Some(survey) = &self.survey else { return };
        let table = breakpoints.table();
        breakpoints.round = Some(self.round);
        if let Err(why) = breakpoints.set(process, survey.wanted(&table, self.round).into_iter().enumerate()) {
            survey.give_up(&table, why);
        }
    }
}

impl Image {
    fn with_breakpoints(&mut self) -> Option<(&mut Breakpoints, &Process)> {
        Some((self.breakpoints.as_mut()?, &self.space.process))
    }
}

impl Machine {
    pub(crate) fn function_entries(&mut self) -> &mut Entries {
        &mut self.entries
    }

    /// Brings the breakpoints of a machine that is only copied up to date, so that not each copy has to.
    pub(crate) fn renew_breakpoints(&mut self) {
        for task in self.tasks.values().filter(|task| self.entries.commands.contains(&task.command)) {
            if let Some((breakpoints, process)) = self.images.get_mut(&task.image).and_then(Image::with_breakpoints) {
                self.entries.begin_round(breakpoints, process);
            }
        }
    }

    /// Prepares the breakpoints for a turn of the current thread.
    pub(in crate::kernel) fn plant_breakpoints(&mut self) -> Result<(), String> {
        let thread = self.threads.get_mut(&self.current).expect("a turn has a thread");
        let (entries, task) = (&self.entries, &self.tasks[&thread.process]);
        let is_wanted = entries.survey.is_some() || !entries.awaited.is_empty() || thread.entry.is_some();
        let image = self.images.get_mut(&task.image).filter(|_| is_wanted && entries.commands.contains(&task.command));
        let Some((breakpoints, process)) = image.and_then(Image::with_breakpoints) else { return Ok(()) };
        if breakpoints.round != Some(entries.round) {
            entries.begin_round(breakpoints, process);
        }
        breakpoints.plant_at(process, entries.awaited.iter().map(|(site, _)| *site))?;
        let table = breakpoints.table();
        // The entry at which it has stopped was counted. A signal's handler may run before the thread goes on from there.
        match thread.entry.take_if(|entry| breakpoints.is_at(process, thread.slot, *entry)) {
            Some(entry) => breakpoints.pass(process, (thread.slot, entry), entries.awaits(table.entries[entry].site)),
            None => Ok(()),
        }
    }

    /// A thread of the current process has trapped. Returns the event with which the turn ends, if it does.
    pub(in crate::kernel) fn on_breakpoint(
        &mut self,
        Trap { slot, code, address }: Trap,
    ) -> Result<Option<Event>, String> {
        let (is_in_run, image) = (self.is_server(), self.task().image);
        let own = Event::Fault { signal: libc::SIGTRAP, code, address };
        let Some((breakpoints, process)) = self.images.get_mut(&image).and_then(Image::with_breakpoints) else {
            return Ok(Some(own));
        };
        if breakpoints.end_step(process)? {
            return Ok(None);
        }
        let hit = if code == libc::SI_KERNEL { breakpoints.hit(process, slot)? } else { None };
        let (Some(entry), entries) = (hit, &mut self.entries) else { return Ok(Some(own)) };
        let table = breakpoints.table();
        let (site, survey) = (table.entries[entry].site, entries.survey.as_ref());
        survey.inspect(|survey| survey.hit(&table, entry));
        if is_in_run && (entries.awaits(site) || survey.is_some_and(|survey| survey.admits(&table, entry))) {
            entries.awaited.retain_mut(|(awaited, left)| {
                *left -= u8::from(*awaited == site);
                *left > 0
            });
            let name = Label::of(&table.words(entry));
            if self.sites.arrive(Site::new(name, SiteKind::Enter, true)) {
                return Ok(Some(Event::Entered(entry)));
            }
        }
        breakpoints.pass(process, (slot, entry), entries.awaits(site)).map(|()| None)
    }

    /// Ends the single step over a breakpoint, and returns whether one was under way. At the end of a turn, its instruction has faulted.
    pub(in crate::kernel) fn end_single_step(&mut self) -> Result<bool, String> {
        self.image().with_breakpoints().map_or(Ok(false), |(breakpoints, process)| breakpoints.end_step(process))
    }

    /// The name of the site, if the current thread has stopped at an entry.
    pub(in crate::kernel) fn words_of_entry(&mut self) -> Option<String> {
        let entry = self.thread().entry?;
        Some(self.image().breakpoints.as_mut()?.table().words(entry))
    }
}
