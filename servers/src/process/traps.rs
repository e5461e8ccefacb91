//! Breakpoints and single steps: changing the code of a process, and letting a thread go on from a trap in the middle of a turn.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

use rustix::io::Errno;

use super::context::address_of;
use super::protocol::{TRAP_FLAG, order, register};
use super::{PAGE, Process};

/// The instruction `int3`.
pub(crate) const BREAKPOINT: u8 = 0xCC;

/// A change of one byte of code.
#[derive(Clone, Copy)]
pub(crate) struct Patch {
    pub address: u64,
    pub old: u8,
    pub new: u8,
}

fn place_of(slot: usize, register: usize) -> u64 {
    address_of(slot) + 8 * register as u64
}

impl Process {
    /// Applies patches with ascending addresses, and returns for each whether the old byte was there. If not, the program has
    /// changed its own code, which is then left alone.
    ///
    /// Linux writes through `/proc/PID/mem` although the pages are read-only, so the program sees no other mappings.
    pub(crate) fn patch(&self, patches: &[Patch]) -> io::Result<Vec<bool>> {
        let memory = File::options().read(true).write(true).open(format!("/proc/{}/mem", self.id()))?;
        let mut applied = Vec::new();
        for close in patches.chunk_by(|one, next| next.address.wrapping_sub(one.address) <= PAGE) {
            let start = close[0].address;
            let mut bytes = vec![0; (close[close.len() - 1].address - start) as usize + 1];
            memory.read_exact_at(&mut bytes, start)?;
            for Patch { address, old, new } in close {
                let byte = &mut bytes[(address - start) as usize];
                applied.push(byte == old);
                *byte = if byte == old { *new } else { *byte };
            }
            memory.write_all_at(&bytes, start)?;
        }
        Ok(applied)
    }

    /// The address of the next instruction of a thread that is not running.
    pub(crate) fn instruction(&self, slot: usize) -> Result<u64, Errno> {
        self.words(place_of(slot, register::RIP)).map(|[address]| address)
    }

    pub(crate) fn set_instruction(&self, slot: usize, address: u64) -> Result<(), Errno> {
        self.write_words(place_of(slot, register::RIP), &[address])
    }

    /// Decides whether a thread traps after its next instruction.
    pub(crate) fn set_stepping(&self, slot: usize, steps: bool) -> Result<(), Errno> {
        let [flags] = self.words(place_of(slot, register::FLAGS))?;
        self.write_words(place_of(slot, register::FLAGS), &[if steps { flags | TRAP_FLAG } else { flags & !TRAP_FLAG }])
    }

    /// Answers the report of a trap: the thread goes on as if nothing had happened, or the turn ends.
    pub(crate) fn leave_trap(&self, goes_on: bool) {
        self.order(&[if goes_on { order::GO_ON } else { order::END_TURN }]);
    }
}
