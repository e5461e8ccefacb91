//! Threads: their places in the loader, their end, and waiting for a time.
//!
//! Left out: steps of the wall clock during a wait.

use rustix::io::Errno;
use sim::Time;
use sim::base::time::{MICROSECOND, MILLISECOND, SECOND};

use super::choice::Position;
use super::spinning::Spins;
use crate::kernel::clocks::is_wall;
use crate::kernel::operands::{Address, Flags};
use crate::kernel::signal::signals::ThreadSignals;
use crate::kernel::tasks::priorities::Wishes;
use crate::kernel::{Answer, Id, Machine, Stop, Thread, Wait, refused};
use crate::process::{Call, Context, SLOTS, register};

/// A thread that finds nothing to do so often in a row is polling. Time has to pass for it, ever more of it.
pub(in crate::kernel) const IDLE_MAX: u32 = 32;
/// A thread that has polled for milliseconds so often never waits. It gets few polls after each message.
const SPELLS_MAX: u32 = 64;
const LONG_TIMERS: std::ops::Range<Time> = 3 * SECOND..3_600 * SECOND;

fn pause_after(polls: u32) -> Option<Time> {
    polls.checked_sub(IDLE_MAX).map(|more| (10 * MICROSECOND) << more.min(10))
}

impl Thread {
    pub(crate) fn new(process: Id) -> Thread {
        Thread {
            process,
            slot: 0,
            call: Call::default(),
            wait: Wait::Resume,
            deadline: None,
            held_until: 0,
            written: 0,
            step: None,
            is_cut_short: false,
            has_passed_point: false,
            line: None,
            entry: None,
            idle: 0,
            spells: 0,
            clock_polls: 0,
            clear: 0,
            robust_list: 0,
            previous: 0,
            calls: 0,
            position: Position::default(),
            spins: Spins::default(),
            name: [0; 16],
            wishes: Wishes::default(),
            signals: ThreadSignals::default(),
        }
    }

    pub(crate) fn name(&self) -> String {
        String::from_utf8_lossy(self.name.split(|byte| *byte == 0).next().unwrap_or_default()).into()
    }

    pub(crate) fn set_name(&mut self, name: &[u8]) {
        self.name = std::array::from_fn(|index| name.get(index).copied().filter(|_| index < 15).unwrap_or(0));
    }

    /// Counts a call that has found nothing to do. Returns how long the thread has to pause.
    fn count_idle(&mut self) -> Time {
        self.idle = self.idle.saturating_add(if self.spells < SPELLS_MAX { 1 } else { 2 });
        pause_after(self.idle).unwrap_or(0)
    }

    /// It has waited or has moved bytes, so it is not polling.
    pub(crate) fn end_polling(&mut self) {
        self.spells = self.spells.saturating_add((self.idle >= IDLE_MAX + 10).into());
        (self.idle, self.clock_polls) = (if self.spells < SPELLS_MAX { 0 } else { IDLE_MAX - 4 }, 0);
    }
}

impl Machine {
    pub(in crate::kernel) fn threads_of(&self, process: Id) -> Vec<Id> {
        self.threads.iter().filter(|(_, thread)| thread.process == process).map(|(id, _)| *id).collect()
    }

    /// Gives the current thread, which is new, a slot in the loader.
    pub(in crate::kernel) fn place_thread(&mut self, context: &Context) -> Answer<()> {
        let id = self.current;
        let threads = &mut self.image().threads;
        let slot = threads.iter().position(Option::is_none).unwrap_or(threads.len());
        if slot == SLOTS {
            return refused(format!(" for more than {SLOTS} threads of a process"));
        }
        threads.resize(threads.len().max(slot + 1), None);
        threads[slot] = Some(id);
        self.thread().slot = slot;
        // After `fork`, the slot still describes a thread of the parent.
        self.memory().unpark(slot);
        Ok(self.memory().set_context(slot, context)?)
    }

    pub(in crate::kernel) fn exit_thread(&mut self, code: i32) -> Answer {
        let process = self.thread().process;
        if self.threads_of(process).len() == 1 {
            return self.exit_group(code);
        }
        self.remove_thread(self.current);
        Err(Stop::Gone)
    }

    /// Ends a thread, and wakes those that wait for it or for its robust mutexes.
    pub(in crate::kernel) fn remove_thread(&mut self, id: Id) {
        let caller = std::mem::replace(&mut self.current, id);
        let (image, slot) = (self.task().image, self.thread().slot);
        // A command that could not be loaded has no memory.
        if self.images.contains_key(&image) {
            self.release_futexes();
            self.memory().unpark(slot);
            self.image().threads[slot] = None;
        }
        self.pending.retain(|signal| signal.thread != Some(id));
        self.threads.remove(&id);
        self.current = caller;
    }

    pub(in crate::kernel) fn set_tid_address(&mut self, word: Address) -> i64 {
        self.thread().clear = word;
        self.current.into()
    }

    pub(in crate::kernel) fn set_robust_list(&mut self, head: Address) -> i64 {
        self.thread().robust_list = head;
        0
    }

    pub(in crate::kernel) fn get_robust_list(&mut self, thread: Id, head_at: Address, length_at: Address) -> Answer {
        let thread = self.threads.get(if thread == 0 { &self.current } else { &thread }).ok_or(Errno::SRCH)?;
        self.report(head_at, &[thread.robust_list]).and(self.report(length_at, &[24]))
    }

    pub(in crate::kernel) fn arch_prctl(&mut self, operation: i32, address: Address) -> Answer {
        let slot = self.thread().slot;
        let mut context = self.memory().context(slot)?;
        match operation {
            // ARCH_SET_GS and ARCH_SET_FS.
            0x1001 | 0x1002 if address >> 47 != 0 => return Err(Errno::PERM.into()),
            0x1001 => context.registers[register::GS] = address,
            0x1002 => context.registers[register::FS] = address,
            // ARCH_GET_FS and ARCH_GET_GS.
            0x1003 => return self.report(address, &[context.registers[register::FS]]),
            0x1004 => return self.report(address, &[context.registers[register::GS]]),
            // As on a processor without shadow stacks and AMX.
            _ => return Err(Errno::INVAL.into()),
        }
        Ok(self.memory().set_context(slot, &context).map(|()| 0)?)
    }

    /// Makes the call wait for at most `span`, counted from its first attempt. Returns once that has passed.
    pub(in crate::kernel) fn wait(&mut self, wait: Wait, span: Option<Time>) -> Answer<()> {
        let now = self.clocks[0];
        if let Some(span) = span.filter(|_| self.thread().deadline.is_none()) {
            self.note_timer(span);
        }
        let thread = self.thread();
        if thread.deadline.is_none() {
            let span = if span == Some(0) {
                Some(thread.count_idle())
            } else {
                thread.end_polling();
                span
            };
            thread.deadline = span.map(|span| now.saturating_add(span));
        }
        if thread.deadline.is_some_and(|deadline| deadline <= now) { Ok(()) } else { Err(Stop::Wait(wait)) }
    }

    /// The current thread has set a timer. A search lets some faults outlast the long ones.
    pub(in crate::kernel) fn note_timer(&mut self, span: Time) {
        if LONG_TIMERS.contains(&span) && self.is_server() {
            self.long_timers.push(span.div_ceil(SECOND) as u32);
        }
    }

    /// The time until the last timeout that is pending within this span.
    pub(crate) fn last_timeout(&self, within: Time) -> Time {
        let deadlines = self.threads.values().filter_map(|thread| thread.deadline).chain(self.network.deadline());
        deadlines
            .map(|deadline| deadline.saturating_sub(self.clocks[0]))
            .filter(|span| *span <= within)
            .max()
            .unwrap_or(0)
    }

    pub(crate) fn take_long_timers(&mut self) -> impl Iterator<Item = u32> {
        self.long_timers.drain(..)
    }

    /// What is left of the time for which the current call waits.
    pub(in crate::kernel) fn remaining(&mut self) -> Option<Time> {
        self.thread().deadline.map(|deadline| deadline.saturating_sub(self.clocks[0]))
    }

    pub(in crate::kernel) fn sched_yield(&mut self) -> Answer {
        self.wait(Wait::Pause, Some(0))?;
        Err(Stop::Wait(Wait::Return(0)))
    }

    /// The current thread has read a clock many times. Unless it does nothing else, it keeps its turn: runtimes read clocks
    /// while other threads may spin for them.
    pub(in crate::kernel) fn note_clock_poll(&mut self) {
        let (now, thread) = (self.clocks[0], self.thread());
        thread.clock_polls = thread.clock_polls.saturating_add(1);
        thread.deadline = pause_after(thread.clock_polls).map(|pause| now + pause);
        thread.wait = if thread.deadline.is_some() { Wait::Yielded } else { Wait::Resume };
    }

    pub(in crate::kernel) fn nanosleep(&mut self, time: Address, remaining: Address) -> Answer {
        self.clock_nanosleep(libc::CLOCK_MONOTONIC, Flags(0), time, remaining)
    }

    pub(in crate::kernel) fn clock_nanosleep(
        &mut self,
        clock: i32,
        flags: Flags<{ libc::TIMER_ABSTIME }>,
        time: Address,
        remaining: Address,
    ) -> Answer {
        let is_absolute = flags.has(libc::TIMER_ABSTIME);
        let since = if is_absolute { self.clocks[usize::from(is_wall(clock))] } else { 0 };
        let span = match self.remaining() {
            Some(span) => span,
            None => self.span(time, 1)?.ok_or(Errno::FAULT)?.saturating_sub(since),
        };
        if self.is_interrupted() && !is_absolute {
            self.report(remaining, &[span / SECOND, span % SECOND])?;
        }
        self.wait(Wait::Deadline, Some(span)).map(|()| 0)
    }

    /// Reads seconds and parts of this many nanoseconds; null stands for no limit.
    pub(in crate::kernel) fn span(&self, address: Address, unit: u64) -> Answer<Option<Time>> {
        if address == 0 {
            return Ok(None);
        }
        match self.memory().words(address)? {
            [seconds, parts] if seconds as i64 >= 0 && parts < SECOND => {
                Ok(Some(seconds.saturating_mul(SECOND).saturating_add(parts * unit)))
            }
            _ => Err(Errno::INVAL.into()),
        }
    }

    /// A negative number stands for no limit.
    pub(in crate::kernel) fn milliseconds(count: i32) -> Option<Time> {
        Time::try_from(count).ok().map(|count| count * MILLISECOND)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_thread_that_never_waits_gets_fewer_polls_after_each_message() {
        let mut thread = Thread::new(1);
        let mut polls_until_slow = || {
            let polls = std::iter::repeat_with(|| thread.count_idle()).position(|pause| pause > 10 * MILLISECOND);
            thread.end_polling();
            polls.unwrap()
        };
        let all: Vec<_> = (0..100).map(|_| polls_until_slow()).collect();
        assert_eq!((all[0], all[99]), (41, 6));
    }
}
