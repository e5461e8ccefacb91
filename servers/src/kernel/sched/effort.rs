//! Tells threads that are busy from threads that make system calls forever without waiting.

use syscalls::Sysno as S;

use crate::kernel::clocks::CALL_TIME;
use crate::kernel::{Effect, Halt, Kind, Machine, name_of};

/// Threads that make more calls than this, without all of them waiting in between, never will.
const CALLS_MAX: u64 = 200_000;
/// So many further calls may work on files or memory, as those of a large server do at its start.
const WORK_MAX: u64 = 3_000_000;
/// After so many calls, time passes up to a deadline that they would have reached on a real processor.
const CALLS_PER_BREAK: u64 = 10_000;

/// Counts the calls since all threads of the machine last waited.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Effort {
    pub calls: u64,
    work: u64,
    at_last_break: u64,
}

impl Effort {
    pub fn is_long(&self) -> bool {
        self.calls > CALLS_PER_BREAK
    }
}

impl Machine {
    /// From now on, threads also spin if they print or send this often without all of them waiting.
    pub(crate) fn limit_output(&mut self, most: usize) {
        self.output_max = Some(most);
    }

    fn floods(&self) -> bool {
        let output = || self.effects.iter().filter(|effect| matches!(effect, Effect::Line(..) | Effect::Send(..)));
        self.output_max.is_some_and(|most| self.effort.calls.is_multiple_of(most as u64) && output().count() > most)
    }

    /// The current call has succeeded with this result. A loop that logs an error writes, too, so appends are no work.
    pub(in crate::kernel) fn note_work(&mut self, result: i64) {
        if !self.effort.is_long() {
            return;
        }
        let call = self.thread().call;
        let is_work = match S::new(call.number as usize) {
            Some(S::read | S::readv | S::pread64 | S::preadv | S::write | S::writev | S::pwrite64 | S::pwritev) => {
                let open = self.open_of(call.arguments[0] as i32);
                let appends = |flags| flags & (libc::O_APPEND | libc::O_ACCMODE) == libc::O_APPEND | libc::O_WRONLY;
                result > 0
                    && open.is_ok_and(|it| matches!(it.kind, Kind::File(_) | Kind::Host(_)) && !appends(it.flags))
            }
            Some(
                S::open
                | S::openat
                | S::close
                | S::lseek
                | S::stat
                | S::lstat
                | S::fstat
                | S::newfstatat
                | S::statx
                | S::access
                | S::readlink
                | S::getdents64
                | S::mmap
                | S::munmap
                | S::mremap
                | S::madvise
                | S::brk
                | S::getrandom,
            ) => true,
            _ => false,
        };
        self.effort.work += u64::from(is_work);
    }

    /// Counts a call of the current thread. Returns whether busy threads pause now: they may be waiting for another thread that
    /// sleeps, or for a timer.
    pub(in crate::kernel) fn takes_break(&mut self) -> Result<bool, Halt> {
        self.effort.calls += 1;
        if self.effort.calls > CALLS_MAX + self.effort.work.min(WORK_MAX) || self.floods() {
            self.effort = Effort::default();
            return Err(Halt::Polling(self.polling_in_words()));
        } else if self.effort.calls < self.effort.at_last_break + CALLS_PER_BREAK {
            return Ok(false);
        }
        self.effort.at_last_break = self.effort.calls;
        Ok(self.deadline().is_some_and(|deadline| deadline <= self.clocks[0] + CALLS_PER_BREAK * CALL_TIME))
    }

    fn polling_in_words(&mut self) -> String {
        let [before, last] = [self.thread().previous, self.thread().call.number].map(name_of);
        // It may be a bug of the server, and the lines of this instant reach no timeline.
        let said = self.effects.iter().rev().find_map(|effect| match effect {
            Effect::Line(_, _, line) => Some(format!("; the last line was `{:.300}`", line.trim())),
            _ => None,
        });
        format!("a thread spins on `{before}` and `{last}`{}", said.unwrap_or_default())
    }
}
