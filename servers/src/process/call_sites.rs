//! Rewrites the places at which a program often makes system calls, so that they jump to the loader instead of raising a signal.
//!
//! The jump replaces the instructions before `syscall`, which move to a stub in the loader. `syscall` itself stays, so a
//! restarted call still traps. Only a program at a fixed address is near enough to the loader, as most Go programs are.

use std::collections::BTreeSet;
use std::io;
use std::ops::Range;
use std::sync::LazyLock;

use super::protocol::{LOADER, STUB_BYTES, STUBS, STUBS_MAX};
use super::{BREAKPOINT, Patch, Process};

/// A program that checks its own code needs this.
static IS_OFF: LazyLock<bool> = LazyLock::new(|| std::env::var_os("VOPR_NO_REWRITING").is_some());
/// The site of one in so many calls is examined. A prime keeps a short cycle of calls from hiding one of them.
const SAMPLED: u64 = 101;
const SYSCALL: [u8; 2] = [0x0F, 0x05];
const JUMP_BYTES: u64 = 5;
/// The four moves between registers with which Go's `Syscall6` begins. No jump leads between them.
const GO_MOVES: [u8; 12] = [0x49, 0x89, 0xF2, 0x48, 0x89, 0xFA, 0x48, 0x89, 0xCE, 0x48, 0x89, 0xDF];

/// Those of one process. A copy of the process has the same ones.
#[derive(Clone, Default)]
pub(crate) struct CallSites {
    calls: u64,
    /// The addresses of the `syscall` instructions that were examined.
    examined: BTreeSet<u64>,
    /// The jump of each stub.
    jumps: Vec<Vec<Patch>>,
}

/// The last instructions of the code before a call, if they are of a known form.
fn movable(code: &[u8], number: i64) -> Option<&[u8]> {
    let length = match *code {
        _ if code.ends_with(&GO_MOVES) => 6,
        // The byte may be a prefix, which would name another register.
        [.., 0x41, 0xB8, _, _, _, _] => return None,
        // `mov eax, number`.
        [.., 0xB8, low, high, 0, 0] if i64::from(u16::from_le_bytes([low, high])) == number => 5,
        _ => return None,
    };
    Some(&code[code.len() - length..])
}

fn jump(from: u64, to: u64) -> Vec<u8> {
    [&[0xE9][..], &(to.wrapping_sub(from + JUMP_BYTES) as u32).to_le_bytes()].concat()
}

fn patches(start: u64, old: impl IntoIterator<Item = u8>, new: Vec<u8>) -> Vec<Patch> {
    (start..).zip(old).zip(new).map(|((address, old), new)| Patch { address, old, new }).collect()
}

impl CallSites {
    /// The thread of a slot is suspended in this call. `is_free` says whether no breakpoint can be planted in a range of code.
    pub(crate) fn note(
        &mut self,
        process: &Process,
        (slot, number): (usize, i64),
        is_free: impl FnOnce(Range<u64>) -> bool,
    ) {
        self.calls += 1;
        if self.calls.is_multiple_of(SAMPLED) && self.jumps.len() as u64 + 1 < STUBS_MAX && !*IS_OFF {
            // A site that is not rewritten only costs time.
            let _ = self.rewrite(process, (slot, number), is_free);
        }
    }

    fn rewrite(
        &mut self,
        process: &Process,
        (slot, number): (usize, i64),
        is_free: impl FnOnce(Range<u64>) -> bool,
    ) -> Option<()> {
        let next = process.instruction(slot).ok().filter(|next| *next < LOADER.start)?;
        let site = next.checked_sub(SYSCALL.len() as u64).filter(|site| self.examined.insert(*site))?;
        let code = process.read(site.checked_sub(GO_MOVES.len() as u64)?, GO_MOVES.len() + SYSCALL.len()).ok()?;
        let moved = movable(code.strip_suffix(&SYSCALL)?, number)?;
        let (start, stub) = (site - moved.len() as u64, STUBS + (self.jumps.len() as u64 + 1) * STUB_BYTES);
        let mapping = process.mappings().ok()?.into_iter().find(|it| it.range.contains(&start))?;
        // Generated code may change or move.
        if mapping.permissions != "r-xp" || mapping.file.is_empty() || !is_free(start..next) {
            return None;
        }
        // The moved instructions, `mov ecx, next`, and a jump to the loader.
        let mut bytes = [moved, &[0xB9], &(next as u32).to_le_bytes()].concat();
        bytes.extend(jump(stub + bytes.len() as u64, STUBS));
        process.patch(&patches(stub, std::iter::repeat(BREAKPOINT), bytes)).ok()?;
        self.jumps.push(patches(start, moved.iter().copied(), jump(start, stub)));
        process.patch(self.jumps.last()?).ok().map(drop)
    }

    /// Gives the program its own code back, in which single steps can be counted.
    pub(crate) fn restore(&mut self, process: &Process) -> io::Result<()> {
        for jump in self.jumps.iter_mut().filter(|jump| !jump.is_empty()) {
            let back: Vec<_> = jump.drain(..).map(|it| Patch { old: it.new, new: it.old, ..it }).collect();
            process.patch(&back)?;
        }
        Ok(())
    }
}
