//! Signal handlers: interrupting a call, the frame that Linux puts on a thread's stack, and the return from it.

use libc::{SA_NODEFER, SA_ONSTACK, SA_RESETHAND, SA_RESTART, SS_DISABLE, SS_ONSTACK};
use rustix::io::Errno;
use syscalls::Sysno as S;

use super::signals::{Action, Info, Pending, Stack, UNBLOCKABLE, set_of};
use crate::kernel::operands::Address;
use crate::kernel::{Answer, Ending, Id, Machine, Stop, Wait};
use crate::process::EXTENDED_BYTES;
use crate::process::register::{RAX, RDI, RDX, RIP, RSI, RSP};

/// Code may use so many bytes below its stack pointer.
const RED_ZONE: u64 = 128;
/// The places of the parts of a `ucontext_t`, in words.
const STACK: usize = 2;
pub(super) const REGISTERS: std::ops::Range<usize> = 5..28;
const EXTENDED: usize = 28;
const MASK: usize = 37;
const CONTEXT_WORDS: usize = 38;
const SS_AUTODISARM: i32 = 1 << 31;

impl Stack {
    pub(super) fn has(self, pointer: Address) -> bool {
        pointer > self.start && pointer - self.start <= self.bytes
    }

    /// As a `stack_t`, for a thread with this stack pointer.
    fn words(self, pointer: Address) -> [u64; 3] {
        let flags = if self.has(pointer) { SS_ONSTACK } else { SS_DISABLE * i32::from(self.bytes == 0) };
        [self.start, flags as u64, self.bytes]
    }
}

impl Machine {
    /// The place of the pending signal whose handler a thread runs next. The main thread has the first claim.
    pub(in crate::kernel) fn next_handled(&self, thread: Id) -> Option<usize> {
        self.first_where(thread, |it| {
            let takes =
                |id: &Id| self.threads.get(id).is_some_and(|thread| thread.signals.mask & set_of(it.info.signal) == 0);
            let has_claim = it.thread.is_some() || thread == it.process || !takes(&it.process);
            takes(&thread) && has_claim && self.tasks[&it.process].actions.of(it.info.signal).has_handler()
        })
    }

    /// Whether a wait of the current thread would end at once, for a handler.
    pub(in crate::kernel) fn is_interrupted(&self) -> bool {
        self.next_handled(self.current).is_some()
    }

    /// Ends the wait of the current thread. Returns the call's result, or none if it is made again after the handler.
    pub(in crate::kernel) fn interrupt(&mut self) -> Option<i64> {
        let signal = self.pending[self.next_handled(self.current)?].info.signal;
        let (action, thread) = (self.task().actions.of(signal), self.thread());
        let (slot, number) = (thread.slot, thread.call.number);
        let waits_for_events =
            [S::poll, S::ppoll, S::select, S::pselect6, S::epoll_wait, S::epoll_pwait, S::epoll_pwait2];
        let waits_for_signals = [S::pause, S::rt_sigsuspend, S::rt_sigtimedwait];
        let never_restarts = waits_for_events.iter().chain(&waits_for_signals).any(|call| *call as i64 == number);
        if thread.written > 0 {
            return Some(thread.written as i64);
        } else if !action.has(SA_RESTART) || never_restarts || thread.deadline.is_some() {
            return Some(-i64::from(libc::EINTR));
        }
        let mut context = self.memory().context(slot).ok()?;
        // Back to the two bytes of `syscall`.
        (context.registers[RIP], context.registers[RAX]) = (context.registers[RIP].wrapping_sub(2), number as u64);
        let _ = self.memory().set_context(slot, &context);
        None
    }

    /// These processes go on after a stop. Even without a handler, that ends the waits which signal(7) lists. Returns
    /// whether there was one.
    pub(crate) fn interrupt_after_stop(&mut self, processes: &[Id]) -> bool {
        let always = [S::epoll_wait, S::epoll_pwait, S::epoll_pwait2, S::rt_sigtimedwait];
        let receiving = [S::accept, S::accept4, S::recvfrom, S::recvmsg, S::recvmmsg, S::read, S::readv];
        let sending = [S::connect, S::sendto, S::sendmsg, S::sendmmsg, S::write, S::writev];
        let mut has_interrupted = false;
        for thread in self.threads.values_mut().filter(|it| processes.contains(&it.process)) {
            let is_in = |calls: &[S]| calls.iter().any(|call| *call as i64 == thread.call.number);
            // Only the timeout of a socket gives these calls a deadline.
            let is_timed = thread.deadline.is_some() && (is_in(&receiving) || is_in(&sending));
            if thread.wait.is_interruptible() && thread.written == 0 && (is_in(&always) || is_timed) {
                thread.wait = Wait::Return(-i64::from(libc::EINTR));
                has_interrupted = true;
            }
        }
        has_interrupted
    }

    /// The current thread has caused a fault, which cannot be blocked or ignored.
    pub(in crate::kernel) fn fault(&mut self, signal: i32, code: i32, address: Address) {
        if self.thread().signals.mask & set_of(signal) != 0 || !self.task().actions.of(signal).has_handler() {
            self.thread().signals.mask &= !set_of(signal);
            self.task().actions.set(signal, Action::default());
        }
        let (process, info) = (self.thread().process, Info { signal, code, origin: address, value: 0 });
        self.pending.push(Pending { process, thread: Some(self.current), info });
    }

    /// Acts on the signals of the current thread, which is about to run. Returns whether it still can.
    pub(in crate::kernel) fn deliver_signals(&mut self) -> bool {
        let was_interrupted = matches!(self.thread().wait, Wait::Return(result) if result == -i64::from(libc::EINTR));
        if !(was_interrupted && self.is_interrupted()) {
            let signals = &mut self.thread().signals;
            signals.mask = signals.saved_mask.take().unwrap_or(signals.mask);
        }
        self.apply_default_actions();
        if self.threads.get(&self.current).is_none_or(|thread| self.is_stopped(thread)) {
            return false;
        }
        while let Some(place) = self.next_handled(self.current) {
            let Pending { process, info, .. } = self.pending.remove(place);
            if self.enter_handler(info).is_err() {
                self.end_process(process, Ending::Signaled(libc::SIGSEGV));
                return false;
            }
        }
        true
    }

    fn enter_handler(&mut self, info: Info) -> Result<(), Errno> {
        let (action, slot, signals) = (self.task().actions.of(info.signal), self.thread().slot, self.thread().signals);
        let mut context = self.memory().context(slot)?;
        if let Wait::Return(result) = std::mem::replace(&mut self.thread().wait, Wait::Resume) {
            context.registers[RAX] = result as u64;
        }
        let (pointer, stack) = (context.registers[RSP], signals.stack);
        let switches = action.has(SA_ONSTACK) && stack.bytes > 0 && !stack.has(pointer);
        let top = if switches { stack.start.wrapping_add(stack.bytes) } else { pointer.wrapping_sub(RED_ZONE) };
        let extended = top.wrapping_sub(EXTENDED_BYTES as u64) / 64 * 64;

        let mut saved = [0; CONTEXT_WORDS];
        // UC_FP_XSTATE, UC_SIGCONTEXT_SS and UC_STRICT_RESTORE_SS.
        saved[0] = 7;
        saved[STACK..STACK + 3].copy_from_slice(&stack.words(pointer));
        saved[REGISTERS].copy_from_slice(&context.registers[..REGISTERS.len()]);
        (saved[EXTENDED], saved[MASK]) = (extended, signals.saved_mask.unwrap_or(signals.mask));
        // The frame is the return address, the `ucontext_t` and the `siginfo_t`. It leaves the stack aligned as after a call.
        let words = [&[action.restorer][..], &saved, &info.words()].concat();
        let frame = extended.wrapping_sub(8 * words.len() as u64);
        if (switches || stack.has(pointer)) && !stack.has(frame) {
            return Err(Errno::FAULT);
        }
        self.note_handler(info, frame + 8, context.registers[RIP]);
        self.memory().write_words(frame, &words)?;
        self.memory().write(extended, &context.extended)?;

        context.jump(action.handler, frame);
        let registers = &mut context.registers;
        (registers[RDI], registers[RSI]) = (info.signal as u64, frame + 8 + 8 * CONTEXT_WORDS as u64);
        (registers[RDX], registers[RAX]) = (frame + 8, 0);
        let own = if action.has(SA_NODEFER) { 0 } else { set_of(info.signal) };
        (self.thread().signals.mask, self.thread().signals.saved_mask) = (signals.mask | action.mask | own, None);
        if action.has(SA_RESETHAND) {
            self.task().actions.set(info.signal, Action::default());
        }
        self.memory().set_context(slot, &context)
    }

    pub(in crate::kernel) fn sigreturn(&mut self) -> Answer {
        if self.leave_handler().is_err() {
            self.fault(libc::SIGSEGV, libc::SI_KERNEL, 0);
        }
        Err(Stop::Resume)
    }

    fn leave_handler(&mut self) -> Result<(), Errno> {
        let slot = self.thread().slot;
        let mut context = self.memory().context(slot)?;
        self.thread().signals.fault.take_if(|fault| fault.context == context.registers[RSP]);
        let saved: [u64; CONTEXT_WORDS] = self.memory().words(context.registers[RSP])?;
        context.registers[..REGISTERS.len()].copy_from_slice(&saved[REGISTERS]);
        if saved[EXTENDED] != 0 {
            context.extended.copy_from_slice(&self.memory().read(saved[EXTENDED], EXTENDED_BYTES)?);
        }
        self.thread().signals.mask = saved[MASK] & !UNBLOCKABLE;
        self.memory().set_context(slot, &context)
    }

    pub(in crate::kernel) fn sigaltstack(&mut self, new: Address, old: Address) -> Answer {
        let (before, slot) = (self.thread().signals.stack, self.thread().slot);
        let pointer = self.memory().context(slot)?.registers[RSP];
        if new != 0 {
            let [start, flags, bytes] = self.memory().words(new)?;
            self.thread().signals.stack = match flags as i32 {
                _ if before.has(pointer) => return Err(Errno::PERM.into()),
                SS_DISABLE => Stack::default(),
                0 | SS_ONSTACK if bytes < libc::MINSIGSTKSZ as u64 => return Err(Errno::NOMEM.into()),
                0 | SS_ONSTACK => Stack { start, bytes },
                SS_AUTODISARM => return self.lacks("`sigaltstack` with SS_AUTODISARM", Errno::INVAL, "EINVAL"),
                _ => return Err(Errno::INVAL.into()),
            };
        }
        self.report(old, &before.words(pointer))
    }
}
