//! One step up a thread's stack. A program mostly crashes inside of the C library, whose function says nothing about the bug.

use std::fs::File;

use gimli::{BaseAddresses, CfaRule, EhFrame, RegisterRule, UnwindContext, UnwindSection};
use object::ReadCache;

use super::names;
use super::sections::Elf;

/// The beginnings of the names of the libraries that come with a compiler.
const RUNTIMES: [&str; 10] =
    ["ld-", "libc.", "libc-", "libm.", "libpthread", "libgcc", "libstdc++", "libc++", "libasan", "libtsan"];
/// A static program has these functions of the C library among its own.
const ABORTING: [&str; 6] = ["abort", "raise", "gsignal", "pthread_kill", "kill", "malloc_printerr"];
/// For each register in the order of DWARF, its place in a `ucontext_t`.
const PLACES: [usize; 17] = [13, 12, 14, 11, 9, 8, 10, 15, 0, 1, 2, 3, 4, 5, 6, 7, 16];
const STACK: usize = 7;
const INSTRUCTION: usize = 16;

/// The registers of a function.
#[derive(Clone, Copy)]
pub(crate) struct Frame([u64; 17]);

pub(crate) enum Unwound {
    /// The frame is that of one of the program's own functions.
    Own(String),
    Caller(Frame),
}

impl Frame {
    pub(crate) fn of_context(registers: &[u64]) -> Frame {
        Frame(PLACES.map(|place| registers[place]))
    }

    pub(crate) fn instruction(&self) -> u64 {
        self.0[INSTRUCTION]
    }

    /// The caller of a function that has not begun, as after a call of a null pointer.
    pub(crate) fn before_call(mut self, read: impl Fn(u64) -> Option<u64>) -> Option<Frame> {
        self.0[INSTRUCTION] = read(self.0[STACK])?.checked_sub(1)?;
        self.0[STACK] += 8;
        Some(self)
    }

    /// The instruction is at `offset` of the file with this name. `read` returns a word of the process.
    pub(crate) fn unwind(
        self,
        (file, name): (File, &str),
        offset: u64,
        read: impl Fn(u64) -> Option<u64>,
    ) -> Option<Unwound> {
        let file = ReadCache::new(file);
        let elf = Elf::parse(&file).ok()?;
        let address = elf.address_of(offset)?;
        let is_own = !RUNTIMES.iter().any(|start| name.starts_with(start));
        let symbol = elf.symbol_at(address);
        // Compilers move a path that can only crash into a piece of its own.
        let function = symbol.and_then(|symbol| names::of_symbol(symbol.split(".cold").next()?, name));
        if let Some(function) = function.filter(|it| is_own && !ABORTING.contains(&&*it.name)) {
            return Some(Unwound::Own(function.name.trim_end_matches(".part").into()));
        }
        let (start, bytes) = elf.named(".eh_frame").ok()??;
        let (section, bases) = (EhFrame::new(bytes, gimli::LittleEndian), BaseAddresses::default().set_eh_frame(start));
        let entry = section.fde_for_address(&bases, address, EhFrame::cie_from_offset).ok()?;
        if is_own && symbol.is_none() {
            return Some(Unwound::Own(format!("{name}+{:#x}", entry.initial_address())));
        }
        let mut context = UnwindContext::new();
        let row = entry.unwind_info_for_address(&section, &bases, &mut context, address).ok()?;
        let CfaRule::RegisterAndOffset { register, offset } = row.cfa() else { return None };
        let mut caller = self.0;
        (caller[STACK], caller[INSTRUCTION]) = (self.0.get(usize::from(register.0))?.wrapping_add_signed(*offset), 0);
        for (register, rule) in row.registers() {
            if let RegisterRule::Offset(offset) = rule {
                *caller.get_mut(usize::from(register.0))? = read(caller[STACK].wrapping_add_signed(*offset))?;
            }
        }
        // If the call never returns, the address behind it belongs to the next function.
        caller[INSTRUCTION] = caller[INSTRUCTION].checked_sub(1)?;
        Some(Unwound::Caller(Frame(caller)))
    }
}
