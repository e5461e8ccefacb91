//! Tells threads that are busy from threads that make system calls forever without waiting.

use std::collections::VecDeque;

use syscalls::Sysno as S;

use crate::kernel::clocks::CALL_TIME;
use crate::kernel::{Effect, Halt, Id, Kind, Machine, name_of};

/// Threads that make more calls than this, without all of them waiting in between, never will.
const CALLS_MAX: u64 = 200_000;
/// So many further calls may work on files or memory, as those of a large server do at its start.
const WORK_MAX: u64 = 3_000_000;
/// So many calls may go with one step of progress, such as those that hand it to another thread.
const CALLS_PER_STEP: u64 = 64;
/// The most such calls in all.
const OVERHEAD_MAX: u64 = 20_000_000;
/// A loop that waits for a file asks for few paths, again and again.
const POLLED_PATHS_MAX: usize = 8;
/// After so many calls, time passes up to a deadline that they would have reached on a real processor.
const CALLS_PER_BREAK: u64 = 10_000;

/// Counts the calls since all threads of the machine last waited.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Effort {
    pub calls: u64,
    work: u64,
    at_last_break: u64,
    /// The calls that have gone with steps of progress.
    overhead: u64,
    /// The number of calls besides work at the last such step.
    others_at_step: u64,
    /// The thread of the last call, and whether threads have taken turns since the last step.
    thread: Id,
    has_switched: bool,
    recent_paths: VecDeque<Vec<u8>>,
}

impl Effort {
    pub(crate) fn is_long(&self) -> bool {
        self.calls > CALLS_PER_BREAK
    }

    /// Whether a record of each further call would take too much memory.
    pub(crate) fn is_vast(&self) -> bool {
        self.calls > CALLS_MAX + WORK_MAX
    }

    pub(crate) fn count_call(&mut self, thread: Id) {
        self.calls += 1;
        self.has_switched |= std::mem::replace(&mut self.thread, thread) != thread;
    }

    fn count_step(&mut self) {
        let others = self.calls.saturating_sub(self.work);
        self.overhead += others.saturating_sub(self.others_at_step).min(CALLS_PER_STEP);
        (self.others_at_step, self.has_switched) = (others, false);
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

    /// The current call has ended. If it names a new path, that is progress, whether or not the file exists.
    pub(in crate::kernel) fn note_lookup(&mut self) {
        if self.effort.is_long()
            && let Some(path) = self.path_of_call().filter(|path| !self.effort.recent_paths.contains(path))
        {
            self.effort.recent_paths.truncate(POLLED_PATHS_MAX - 1);
            self.effort.recent_paths.push_front(path);
            self.effort.count_step();
        }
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
                let moves_bytes = result > 0
                    && open.is_ok_and(|it| matches!(it.kind, Kind::File(_) | Kind::Host(_)) && !appends(it.flags));
                if moves_bytes && self.effort.has_switched {
                    self.effort.count_step();
                }
                moves_bytes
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
        self.effort.count_call(self.current);
        let allowed = CALLS_MAX + self.effort.work.min(WORK_MAX) + self.effort.overhead.min(OVERHEAD_MAX);
        if self.effort.calls > allowed || self.floods() {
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
