//! Notices that a process of a server ends because it has crashed, and in which function.
//!
//! Its exit status does not tell: a crash handler may exit with any code, and a shell hides the status of its child. Neither does
//! the signal alone, since the JVM and others cause `SIGSEGV` on purpose. So a fault counts if its handler is still running.

use std::path::Path;

use libc::{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV};

use super::handlers::REGISTERS;
use super::signals::{Handled, Info};
use crate::functions::{Frame, Unwound};
use crate::kernel::operands::Address;
use crate::kernel::{Ending, Id, Machine, Thread};
use crate::process::Process;
use crate::process::register::{RIP, RSP};

/// The signals of an instruction that the processor cannot execute.
const FAULTS: [i32; 4] = [SIGSEGV, SIGBUS, SIGILL, SIGFPE];
const FRAMES_MAX: usize = 24;

/// A fault or an abort that has ended a process.
#[derive(Clone, Debug)]
pub(crate) struct Crash {
    pub signal: i32,
    /// The innermost function that is the program's own.
    pub function: Option<String>,
}

impl Crash {
    pub(crate) fn is_fault(&self) -> bool {
        FAULTS.contains(&self.signal)
    }
}

impl Machine {
    /// The current thread is about to enter a handler. A further fault inside of a crash handler is only a consequence.
    pub(super) fn note_handler(&mut self, info: Info, context: Address, instruction: Address) {
        if FAULTS.contains(&info.signal) && self.fault_of(&self.threads[&self.current]).is_none() {
            self.thread().signals.fault = Some(Handled { signal: info.signal, context, instruction });
        }
    }

    fn memory_of(&self, process: Id) -> Option<&Process> {
        Some(&self.images.get(&self.tasks.get(&process)?.image)?.space.process)
    }

    /// The signal and the place of the fault that a thread is handling. It may have left the handler by `siglongjmp`.
    fn fault_of(&self, thread: &Thread) -> Option<(i32, Frame)> {
        let Handled { signal, context, instruction } = thread.signals.fault?;
        let (memory, stack) = (self.memory_of(thread.process)?, thread.signals.stack);
        let pointer = memory.context(thread.slot).ok()?.registers[RSP];
        let saved: [u64; RIP + 1] = memory.words(context + 8 * REGISTERS.start as u64).ok()?;
        let is_inside = pointer < context && stack.has(pointer) == stack.has(context) && saved[RIP] == instruction;
        is_inside.then(|| (signal, Frame::of_context(&saved)))
    }

    /// A process is about to end, and still has its memory.
    pub(in crate::kernel) fn note_crash(&mut self, process: Id, ending: Ending) {
        let command = self.tasks[&process].command;
        let has_fault = self.commands.get(&command).is_none_or(|it| it.crash.as_ref().is_some_and(Crash::is_fault));
        if has_fault || !self.entries.commands.contains(&command) {
            return;
        }
        // Any other thread may be in the middle of a harmless fault.
        let current = self.threads.get(&self.current).filter(|thread| thread.process == process);
        let (signal, frame) = match (current.and_then(|thread| self.fault_of(thread)), ending) {
            (Some((signal, frame)), _) => (signal, Some(frame)),
            (None, Ending::Signaled(signal)) if FAULTS.contains(&signal) || signal == SIGABRT => {
                let context = current.and_then(|thread| self.memory_of(process)?.context(thread.slot).ok());
                (signal, context.map(|context| Frame::of_context(&context.registers)))
            }
            _ => return,
        };
        let function = frame.and_then(|frame| self.own_function(self.memory_of(process)?, frame));
        self.commands.entry(command).and_modify(|it| it.crash = Some(Crash { signal, function }));
    }

    fn own_function(&self, memory: &Process, mut frame: Frame) -> Option<String> {
        let mappings = memory.mappings().ok()?;
        let read = |address| memory.words(address).ok().map(|[word]| word);
        let code_at = |address| mappings.iter().find(|it| it.range.contains(&address) && it.permissions.contains('x'));
        if code_at(frame.instruction()).is_none() {
            frame = frame.before_call(read)?;
        }
        for _ in 0..FRAMES_MAX {
            let code = code_at(frame.instruction())?;
            let path = self.host_files.get(Path::new(&code.file))?;
            let name = String::from_utf8_lossy(path.rsplit(|byte| *byte == b'/').next()?);
            let file = self.root.open(path).ok()?.file.try_clone().ok()?;
            match frame.unwind((file, &name), frame.instruction() - code.range.start + code.offset, read)? {
                Unwound::Own(function) => return Some(function),
                Unwound::Caller(caller) => frame = caller,
            }
        }
        None
    }

    /// The crash of a process of a server, once. With `has_ended`, only servers whose first process has ended count.
    pub(crate) fn take_crash(&mut self, has_ended: bool) -> Option<Crash> {
        let mut servers = self.entries.commands.iter().filter(|id| !has_ended || !self.tasks.contains_key(id));
        servers.find_map(|id| self.commands.get_mut(id)?.crash.take())
    }
}
