//! The registers of the threads that are not running, which the loader keeps in its memory.

use rustix::io::Errno;

use super::Process;
use super::protocol::{CONTEXTS, Context, EXTENDED_BYTES, register};

/// The places in an `xsave` area of MXCSR, and of the header that says which parts hold state.
const MXCSR: usize = 24;
const HEADER: usize = 512;
/// The interrupt flag, and a bit that is always set.
const INITIAL_FLAGS: u64 = 0x202;

impl Context {
    /// That of a thread which starts at an instruction.
    pub(crate) fn new(instruction: u64, stack: u64) -> Context {
        let mut context = Context { registers: [0; 32], extended: [0; EXTENDED_BYTES] };
        context.jump(instruction, stack);
        context
    }

    /// Goes to an instruction with clear flags and initial floating-point registers, as at the start of a signal handler.
    pub(crate) fn jump(&mut self, instruction: u64, stack: u64) {
        self.registers[register::RIP] = instruction;
        self.registers[register::RSP] = stack;
        self.registers[register::FLAGS] = INITIAL_FLAGS;
        self.extended[MXCSR..MXCSR + 4].copy_from_slice(&0x1F80_u32.to_le_bytes());
        self.extended[HEADER..HEADER + 64].fill(0);
    }
}

pub(super) fn address_of(slot: usize) -> u64 {
    CONTEXTS + (slot * size_of::<Context>()) as u64
}

impl Process {
    pub(crate) fn context(&self, slot: usize) -> Result<Context, Errno> {
        let bytes = self.read(address_of(slot), size_of::<Context>())?;
        let registers = std::array::from_fn(|index| u64::from_le_bytes(bytes.as_chunks().0[index]));
        Ok(Context { registers, extended: *bytes.last_chunk().ok_or(Errno::FAULT)? })
    }

    /// The general registers alone, which are much fewer bytes.
    pub(crate) fn registers(&self, slot: usize) -> Result<[u64; register::RIP + 1], Errno> {
        self.words(address_of(slot))
    }

    pub(crate) fn set_registers(&self, slot: usize, registers: &[u64; register::RIP + 1]) -> Result<(), Errno> {
        self.write_words(address_of(slot), registers)
    }

    pub(crate) fn set_context(&self, slot: usize, context: &Context) -> Result<(), Errno> {
        self.write(
            address_of(slot),
            &[context.registers.map(u64::to_le_bytes).as_flattened(), &context.extended].concat(),
        )
    }
}
