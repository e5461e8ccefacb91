//! Single-steps a busy thread to see whether it spins. If it does not, the program cannot tell that it was stepped.

use std::collections::BTreeMap;
use std::ops::Range;

use libc::PROT_WRITE;
use rustix::io::Errno;
use sim::base::random::prf;

use super::protocol::{Header, LOADER, TRAP_FLAG, order, register};
use super::{Context, PAGE, Space};

/// The flags that a program can set: those of arithmetic, and the direction.
const OWN_FLAGS: u64 = 0xCD5;
/// `syscall` and `pushf` would show the trap flag. `int3`, `rdtsc` and `rdtscp` need vopr or the loader.
const NOT_STEPPED: [&[u8]; 5] = [&[0x0F, 0x05], &[0x9C], &[0xCC], &[0x0F, 0x31], &[0x0F, 0x01]];

/// The address of a thread's next instruction, and a hash of its general registers.
type State = (u64, u64);

pub(crate) struct Probe<'a> {
    space: &'a mut Space,
    slot: usize,
    /// The mappings that are read-only for now, each with its true protection.
    guarded: Vec<(Range<u64>, i32)>,
    /// The pages among them that the thread has written, as they were before.
    written: BTreeMap<u64, Vec<u8>>,
}

fn lost(error: impl std::fmt::Display) -> String {
    format!("vopr cannot step a thread of its child process ({error})")
}

impl<'a> Probe<'a> {
    pub(crate) fn new(space: &'a mut Space, slot: usize) -> Self {
        Probe { space, slot, guarded: Vec::new(), written: BTreeMap::new() }
    }

    fn context(&self) -> Result<Context, String> {
        self.space.process.context(self.slot).map_err(lost)
    }

    fn protect(&mut self, range: &Range<u64>, protection: i32) -> Result<u64, Errno> {
        self.space.process.execute(libc::SYS_mprotect, &[range.start, range.end - range.start, protection as u64], None)
    }

    /// Runs one instruction, and returns the state before it. `None` if the thread has to run that instruction by itself.
    fn step(&mut self) -> Result<Option<State>, String> {
        let registers = self.context()?.registers;
        let next = registers[register::RIP];
        let is_plain =
            self.space.process.read(next, 2).is_ok_and(|code| !NOT_STEPPED.iter().any(|it| code.starts_with(it)));
        if !is_plain || LOADER.contains(&next) || registers[register::FLAGS] & TRAP_FLAG != 0 {
            return Ok(None);
        }
        loop {
            self.space.process.order(&[order::STEP]);
            let [_, signal, address]: Header = self.space.process.receive()?;
            if signal == libc::SIGTRAP as u64 {
                let flags = registers[register::FLAGS] & OWN_FLAGS;
                return Ok(Some((
                    next,
                    registers[..register::RIP].iter().fold(flags, |hash, it| prf(hash, *it, 0, 0)),
                )));
            }
            let page = address / PAGE * PAGE;
            let guarded =
                self.guarded.iter().find(|(range, _)| range.contains(&page) && !self.written.contains_key(&page));
            let Some((&(_, protection), before)) = guarded.zip(self.space.process.read(page, PAGE as usize).ok())
            else {
                return Ok(None);
            };
            self.written.insert(page, before);
            self.protect(&(page..page + PAGE), protection).map_err(lost)?;
        }
    }

    /// The states of so many steps, if all could be made.
    fn steps(&mut self, count: usize) -> Result<Option<Vec<State>>, String> {
        (0..count).map(|_| self.step()).collect()
    }

    /// Whether all registers and all memory are the same after so many steps.
    fn comes_back_after(&mut self, count: usize) -> Result<bool, String> {
        let mappings = self.space.process.mappings().map_err(lost)?.into_iter();
        let writable =
            mappings.filter(|it| it.protection() & PROT_WRITE != 0 && self.space.is_mapped(it.range.clone()));
        self.guarded = writable.map(|it| (it.range.clone(), it.protection())).collect();
        for (range, protection) in self.guarded.clone() {
            self.protect(&range, protection & !PROT_WRITE).map_err(lost)?;
        }
        let before = self.context()?;
        let has_stepped = self.steps(count)?.is_some();
        for (range, protection) in std::mem::take(&mut self.guarded) {
            self.protect(&range, protection).map_err(lost)?;
        }
        let after = self.context()?;
        let is_unchanged = |(page, old): (u64, Vec<u8>)| self.space.process.read(page, old.len()) == Ok(old);
        Ok(std::mem::take(&mut self.written).into_iter().all(is_unchanged)
            && has_stepped
            && before.registers[..=register::RIP] == after.registers[..=register::RIP]
            && before.extended == after.extended)
    }

    /// If the thread's registers and memory cycle, stops it at the same state of the cycle wherever it was. Returns a hash of
    /// that state. The cycle has to fit into the steps twice.
    pub(crate) fn stop_in_cycle(&mut self, steps: usize) -> Result<Option<u64>, String> {
        let Some(states) = self.steps(steps)? else { return Ok(None) };
        let Some(cycle) = cycle_of(&states) else { return Ok(None) };
        if !self.comes_back_after(cycle.len())? {
            return Ok(None);
        }
        let first = first_of(cycle);
        Ok(self.steps(first)?.map(|_| cycle[first].0 ^ cycle[first].1))
    }

    /// The same if only its instructions repeat. Returns the lowest address among them.
    pub(crate) fn stop_in_loop(&mut self, steps: usize) -> Result<Option<u64>, String> {
        let addresses: Vec<_> = self.steps(steps)?.into_iter().flatten().map(|(address, _)| address).collect();
        let Some(cycle) = cycle_of(&addresses) else { return Ok(None) };
        let first = first_of(cycle);
        Ok(self.steps(first)?.map(|_| cycle[first]))
    }
}

/// The last round of the shortest cycle that the items repeat throughout.
fn cycle_of<T: Eq>(items: &[T]) -> Option<&[T]> {
    let length = (1..=items.len() / 2).find(|length| items[*length..] == items[..items.len() - length])?;
    Some(&items[items.len() - length..])
}

/// The place at which the least rotation of a cycle begins.
fn first_of<T: Ord>(cycle: &[T]) -> usize {
    let from = |start: usize| cycle[start..].iter().chain(&cycle[..start]);
    (0..cycle.len()).min_by(|one, other| from(*one).cmp(from(*other))).unwrap_or(0)
}
