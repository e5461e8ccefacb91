//! A fault: threads are held between two system calls while the other threads go on, as on a machine with too few processors.
//!
//! It widens windows that are otherwise microseconds long, such as the one between a reply and the write behind it.

use sim::Time;
use sim::base::time::MILLISECOND;
use syscalls::Sysno as S;

use crate::kernel::{Id, Machine, Thread};

/// A thread is held before one in so many of the calls below, and after as many.
const ONE_IN: u64 = 16;
/// The calls that other processes can notice. A thread that is held at any other one would mostly hold its whole runtime.
#[rustfmt::skip]
const NOTICED: &[S] = &[
    S::write, S::writev, S::pwrite64, S::pwritev, S::sendto, S::sendmsg, S::connect, S::fsync, S::fdatasync, S::ftruncate,
    S::rename, S::renameat, S::renameat2, S::unlink, S::unlinkat,
];

/// The commands whose threads may be held, and until when.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Holding {
    commands: Vec<Id>,
    until: Time,
}

impl Machine {
    /// Holds random threads of these commands for random spans, until this time of the monotonic clock at the latest.
    pub fn hold_threads(&mut self, commands: Vec<Id>, until: Time) {
        self.holding = Holding { commands, until };
    }

    /// Holds all threads of these commands. What is sent to them meanwhile waits in their sockets and pipes.
    pub(crate) fn hold_all_threads(&mut self, commands: &[Id], until: Time) {
        for thread in self.threads.values_mut().filter(|it| commands.contains(&self.tasks[&it.process].command)) {
            thread.held_until = thread.held_until.max(until);
        }
    }

    /// A span of at most `most`. A window may be as short as a sync or as long as an election, so each order of magnitude is as likely.
    pub(in crate::kernel) fn draw_span(&self, purpose: u64, most: Time) -> Time {
        most >> self.draw(purpose, u64::from((most / MILLISECOND).max(1).ilog2()) + 1)
    }

    pub(in crate::kernel) fn is_held(&self, thread: &Thread) -> bool {
        thread.held_until > self.clocks[0]
    }

    /// Decides whether the current thread is held at its call. `purpose` tells the draws before and after a call apart.
    pub(in crate::kernel) fn holds(&mut self, purpose: u64) -> bool {
        let (left, number) = (self.holding.until.saturating_sub(self.clocks[0]), self.thread().call.number);
        if left == 0 || !NOTICED.iter().any(|call| *call as i64 == number) || self.draw(purpose, ONE_IN) > 0 {
            return false;
        }
        let command = self.task().command;
        if !self.holding.commands.contains(&command) {
            return false;
        }
        self.thread().held_until = self.clocks[0] + self.draw_span(purpose + 1, left);
        self.thread().position.advance();
        true
    }
}
