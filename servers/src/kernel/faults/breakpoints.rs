//! The breakpoints at the functions of one real process. A copy of the process has the same ones.

use std::ops::Range;
use std::sync::Arc;

use sim::plan::label::Label;

use crate::functions::{Executable, Round, Table};
use crate::process::{BREAKPOINT, Patch, Process};

#[derive(Clone)]
pub(in crate::kernel) struct Breakpoints {
    executable: Executable,
    /// How far the program was moved from the addresses at which it is linked.
    shift: u64,
    table: Option<Arc<Table>>,
    /// For each entry of the table, whether it has a breakpoint.
    planted: Vec<bool>,
    /// The round of the survey for which they were planted.
    pub round: Option<Round>,
    /// The slot of a thread that takes a single step, and the entry whose breakpoint is lifted meanwhile.
    stepping: Option<(usize, usize)>,
    /// The sites that actions have last waited for, and the entries among them. Each turn asks for these.
    awaited: (Vec<Label>, Vec<usize>),
}

fn lost(error: impl std::fmt::Display) -> String {
    format!("vopr cannot set a breakpoint in its child process ({error})")
}

impl Breakpoints {
    pub(crate) fn new(executable: Executable, shift: u64) -> Breakpoints {
        Breakpoints {
            executable,
            shift,
            table: None,
            planted: Vec::new(),
            round: None,
            stepping: None,
            awaited: Default::default(),
        }
    }

    pub(crate) fn table(&mut self) -> Arc<Table> {
        let table = self.table.get_or_insert_with(|| self.executable.table());
        self.planted.resize(table.entries.len(), false);
        table.clone()
    }

    /// Plants or removes the breakpoints of these entries, which ascend.
    pub(crate) fn set(
        &mut self,
        process: &Process,
        wishes: impl IntoIterator<Item = (usize, bool)>,
    ) -> Result<(), String> {
        let table = self.table();
        let changes: Vec<_> = wishes.into_iter().filter(|(entry, wanted)| self.planted[*entry] != *wanted).collect();
        if changes.is_empty() {
            return Ok(());
        }
        let patch = |&(entry, wanted): &(usize, bool)| {
            let (address, byte) = (table.entries[entry].address.wrapping_add(self.shift), table.entries[entry].byte);
            let (old, new) = if wanted { (byte, BREAKPOINT) } else { (BREAKPOINT, byte) };
            Patch { address, old, new }
        };
        let patches: Vec<_> = changes.iter().map(patch).collect();
        // After an error, some of them may be in place, and must not be taken for the program's own.
        for (entry, _) in &changes {
            self.planted[*entry] = true;
        }
        for ((entry, wanted), is_applied) in changes.into_iter().zip(process.patch(&patches).map_err(lost)?) {
            self.planted[entry] = wanted && is_applied;
        }
        Ok(())
    }

    /// Plants the breakpoints of those sites that are functions of its program.
    pub(crate) fn plant_at(
        &mut self,
        process: &Process,
        sites: impl Iterator<Item = Label> + Clone,
    ) -> Result<(), String> {
        if !sites.clone().eq(self.awaited.0.iter().copied()) {
            let table = self.table();
            self.awaited = (sites.clone().collect(), sites.flat_map(|site| table.entries_of(site)).collect());
        }
        let missing: Vec<_> = self.awaited.1.iter().copied().filter(|entry| !self.planted[*entry]).collect();
        missing.into_iter().try_for_each(|entry| self.set(process, [(entry, true)]))
    }

    /// If a thread has just run into a breakpoint, puts it back to the entry, and returns that entry.
    pub(crate) fn hit(&self, process: &Process, slot: usize) -> Result<Option<usize>, String> {
        let address = process.instruction(slot).map_err(lost)?.wrapping_sub(1);
        let entry = self.entry_at(address).filter(|entry| self.planted[*entry]);
        entry.map(|entry| process.set_instruction(slot, address).map(|()| entry)).transpose().map_err(lost)
    }

    /// Whether the next instruction of a thread is this entry.
    pub(crate) fn is_at(&self, process: &Process, slot: usize, entry: usize) -> bool {
        process.instruction(slot).is_ok_and(|address| self.entry_at(address) == Some(entry))
    }

    /// Whether a function begins at one of these addresses.
    pub(crate) fn has_entry_in(&mut self, mut range: Range<u64>) -> bool {
        self.table();
        range.any(|address| self.entry_at(address).is_some())
    }

    fn entry_at(&self, address: u64) -> Option<usize> {
        self.table.as_ref()?.entry_at(address.wrapping_sub(self.shift))
    }

    /// Lets a thread that stands at an entry pass it. With `stays`, the breakpoint returns after a single step.
    pub(crate) fn pass(&mut self, process: &Process, (slot, entry): (usize, usize), stays: bool) -> Result<(), String> {
        self.set(process, [(entry, false)])?;
        self.stepping = stays.then_some((slot, entry));
        if stays { process.set_stepping(slot, true).map_err(lost) } else { Ok(()) }
    }

    /// Ends a single step. Returns whether one was under way.
    pub(crate) fn end_step(&mut self, process: &Process) -> Result<bool, String> {
        let Some((slot, entry)) = self.stepping.take() else { return Ok(false) };
        process.set_stepping(slot, false).map_err(lost)?;
        self.set(process, [(entry, true)]).map(|()| true)
    }
}
