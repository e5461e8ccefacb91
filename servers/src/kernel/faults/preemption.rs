//! A fault: threads are stopped between two instructions, and held while the others go on.
//!
//! A thread is single-stepped for a drawn number of instructions from the start of one of its turns. That is the same in every run,
//! which no timer would be. A step takes some microseconds, so the number of steps is bounded.

use std::ops::ControlFlow;
use std::path::Path;

use sim::Time;

use crate::kernel::{Id, Machine};
use crate::process::{Event, Format, LOADER, Trap};

/// The steps of one fault.
const STEPS_MAX: u64 = 30_000;
/// A thread is stopped after 32 to 8,192 steps. Each order of magnitude is as likely.
const STEPS_MIN: u64 = 32;
const DOUBLINGS: u64 = 8;
/// One in so many turns begins to be stepped.
const ONE_IN: u64 = 3;

#[derive(Clone, Default)]
pub(in crate::kernel) struct Preemption {
    /// The time of the monotonic clock at which the fault ends, and the steps that it has left.
    until: Time,
    steps: u64,
    /// The steps that remain until each of these threads is stopped.
    countdowns: Vec<(Id, u64)>,
    /// The thread that is stepped in this turn, with its slot.
    stepped: Option<(Id, usize)>,
    held: Vec<Id>,
    /// Whether any thread was ever stepped. A program may have saved the trap flag then, and restore it later.
    pub has_stepped: bool,
}

impl Machine {
    /// Preempts threads of the servers until this time of the monotonic clock.
    pub(crate) fn preempt_threads(&mut self, until: Time) {
        (self.preemption.until, self.preemption.steps) = (until, STEPS_MAX);
    }

    pub(crate) fn end_preemption(&mut self) {
        self.preemption.until = 0;
        for id in std::mem::take(&mut self.preemption.held) {
            self.threads.entry(id).and_modify(|thread| thread.held_until = 0);
        }
    }

    pub(crate) fn has_preempted_thread(&self) -> bool {
        self.preemption.held.iter().filter_map(|id| self.threads.get(id)).any(|thread| self.is_held(thread))
            || self.is_holding_in_function()
    }

    /// Whether vopr has to begin the turn of each thread, so that it can step any of them.
    pub(in crate::kernel) fn is_preempting(&self) -> bool {
        self.preemption.until > self.clocks[0] && self.preemption.steps > 0
    }

    /// A turn of the current thread begins.
    pub(in crate::kernel) fn begin_stepping(&mut self) -> Result<(), String> {
        if !self.is_preempting() || !self.is_server() {
            return Ok(());
        }
        let id = self.current;
        if self.preemption.countdowns.iter().all(|(own, _)| *own != id) {
            let of_servers =
                self.threads.values().filter(|it| self.sites.servers.contains(&self.tasks[&it.process].command));
            if of_servers.count() < 2 || self.draw(30, ONE_IN) > 0 {
                return Ok(());
            }
            let least = STEPS_MIN << self.draw(31, DOUBLINGS);
            self.preemption.countdowns.push((id, least + self.draw(32, least)));
        }
        let space = &mut self.image().space;
        space.call_sites.restore(&space.process).map_err(lost)?;
        let slot = self.thread().slot;
        (self.preemption.stepped, self.preemption.has_stepped) = (Some((id, slot)), true);
        self.memory().set_stepping(slot, true).map_err(lost)
    }

    /// The turn has ended. The thread's call must not see the trap flag: `clone` would pass it on.
    pub(in crate::kernel) fn end_stepping(&mut self) -> Result<(), String> {
        self.preemption.stepped.take().map_or(Ok(()), |(_, slot)| self.memory().set_stepping(slot, false).map_err(lost))
    }

    /// Handles a trap. Returns the event with which the turn ends, if it does.
    pub(in crate::kernel) fn on_trap(&mut self, trap: Trap) -> Result<Option<Event>, String> {
        if let ControlFlow::Break(event) = self.on_trap_of_point(trap)? {
            return Ok(event);
        }
        if !self.preemption.has_stepped || trap.code != libc::TRAP_TRACE {
            return self.on_breakpoint(trap);
        }
        // The step may also be the one over a breakpoint, whose end clears the flag.
        let was_lifted = self.end_single_step()?;
        let Some((id, slot)) = self.preemption.stepped.filter(|(_, slot)| *slot == trap.slot) else {
            return self.memory().set_stepping(trap.slot, false).map(|()| None).map_err(lost);
        };
        if was_lifted {
            self.memory().set_stepping(slot, true).map_err(lost)?;
        }
        // The instructions of the vDSO are vopr's own, and may change.
        if LOADER.contains(&trap.address) {
            return Ok(None);
        }
        self.preemption.steps = self.preemption.steps.saturating_sub(1);
        let is_over = |(own, left): &mut (Id, u64)| {
            *left -= u64::from(*own == id);
            *left == 0
        };
        if self.preemption.countdowns.extract_if(.., is_over).count() == 0 {
            return Ok(None);
        }
        let until = self.clocks[0] + self.draw_span(33, self.preemption.until - self.clocks[0]);
        self.threads.entry(id).and_modify(|thread| thread.held_until = until);
        self.preemption.held.push(id);
        let place = self.place_of_instruction(trap.address);
        self.exact.hits.push((format!("thread {id} is preempted in {place}"), super::exact::Hit::Harmless));
        Ok(Some(Event::Preempted))
    }

    /// An address, as a program or library and the address that `addr2line` takes.
    pub(in crate::kernel) fn place_of_instruction(&self, address: u64) -> String {
        let mappings = self.memory().mappings().unwrap_or_default();
        let place = || {
            let file = &mappings.iter().find(|it| it.range.contains(&address))?.file;
            let start = mappings.iter().find(|it| it.file == *file && it.offset == 0)?.range.start;
            let path = self.host_files.get(Path::new(file))?;
            let Format::Elf(elf) = Format::of(self.root.open(path).ok()?.file.try_clone().ok()?).ok()? else {
                return None;
            };
            let name = path.rsplit(|byte| *byte == b'/').next()?.escape_ascii();
            Some(format!("{name}+{:#x}", address.wrapping_sub(start).wrapping_add(elf.first_address())))
        };
        place().unwrap_or("generated code".into())
    }
}

fn lost(error: impl std::fmt::Display) -> String {
    format!("vopr cannot step a thread of its child process ({error})")
}
