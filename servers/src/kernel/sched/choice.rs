//! Which thread runs next, and all other draws of a machine.
//!
//! A draw is keyed by the *point* of one thread: the millisecond, the kind of its call, and how many calls of that kind the
//! thread has made in that millisecond. So one more call leaves the draws of other threads, of other kinds of calls and of
//! later times as they were.

use sim::Time;
use sim::base::random::{below, prf};
use sim::base::time::MILLISECOND;

use crate::kernel::{Id, Machine, Thread, Wait};
use crate::process::{TURN_CALLS, keeps_turn};

/// Kinds of calls whose numbers differ by this share a count.
const KINDS: usize = 31;

#[derive(Clone, Default)]
pub(in crate::kernel) struct Position {
    millisecond: Time,
    /// How many threads and processes it has started. The counts begin anew with each, which makes them forget its own start.
    children: u64,
    counts: [u32; KINDS],
    point: u64,
}

impl Position {
    /// The thread makes a call. Those about memory do not count, since their number changes with the length of any path.
    pub(crate) fn call(&mut self, number: i64, now: Time) {
        if keeps_turn(number as u64) {
            return;
        }
        let has_child = matches!(number, libc::SYS_clone | libc::SYS_fork | libc::SYS_vfork);
        if has_child || self.millisecond != now / MILLISECOND {
            *self = Position {
                millisecond: now / MILLISECOND,
                children: self.children + u64::from(has_child),
                ..Position::default()
            };
        }
        let count = &mut self.counts[number as usize % KINDS];
        *count = count.wrapping_add(1);
        self.point = prf(0, self.children, number as u64, (*count).into());
    }

    /// The thread comes to another draw without a new call.
    pub(crate) fn advance(&mut self) {
        self.point = prf(self.point, 0, 0, 1);
    }
}

impl Machine {
    fn point_of(&self, id: Id) -> u64 {
        self.threads.get(&id).map_or(0, |thread| thread.position.point) ^ u64::from(id)
    }

    /// A number below the bound, for the current thread.
    pub(in crate::kernel) fn draw(&self, purpose: u64, bound: u64) -> u64 {
        below(prf(self.seed, self.clocks[0] / MILLISECOND, self.point_of(self.current), purpose), bound)
    }

    pub(in crate::kernel) fn is_stopped(&self, thread: &Thread) -> bool {
        let task = &self.tasks[&thread.process];
        task.is_stopped || self.exact.suspended.contains(&task.command)
    }

    fn can_run(&self, id: Id, thread: &Thread) -> bool {
        let is_ready = match &thread.wait {
            _ if self.is_held(thread) => false,
            Wait::Turn | Wait::Return(_) | Wait::Resume => true,
            _ if thread.deadline.is_some_and(|deadline| deadline <= self.clocks[0]) => true,
            wait if !self.pending.is_empty() && wait.is_interruptible() && self.next_handled(id).is_some() => true,
            Wait::Ready(wanted) => wanted.iter().any(|(open, bits)| self.ready(*open).0 & bits != 0),
            Wait::Edge(open, edges) => self.ready(*open).1 > *edges,
            Wait::Signal(wanted) => self.first_pending(id, *wanted).is_some(),
            _ => false,
        };
        is_ready && !self.is_stopped(thread)
    }

    /// Each thread that can run draws a number, so a further thread does not change the order of the others.
    fn highest(&self, point: u64, command: Option<Id>) -> Option<Id> {
        let key = prf(self.seed, self.clocks[0] / MILLISECOND, point, 1);
        let is_wanted = |thread: &Thread| command.is_none_or(|command| self.tasks[&thread.process].command == command);
        let ready = self.threads.iter().filter(|(id, thread)| is_wanted(thread) && self.can_run(**id, thread));
        ready.map(|(id, _)| *id).max_by_key(|id| prf(key, (*id).into(), 0, 0))
    }

    pub(in crate::kernel) fn choose(&mut self) -> Option<Id> {
        let Some(thread) = self.threads.get(&self.current) else { return self.highest(self.servers_point, None) };
        let goes_on = match thread.wait {
            _ if self.is_stopped(thread) || self.is_held(thread) => false,
            Wait::Turn => keeps_turn(thread.call.number as u64) || self.draw(0, TURN_CALLS) > 0,
            Wait::Resume => true,
            _ => false,
        };
        let command = self.tasks[&thread.process].command;
        if goes_on {
            return Some(self.current);
        } else if self.entries.commands.contains(&command) || self.effort.is_long() {
            self.servers_point = self.point_of(self.current);
        } else if let Some(id) = self.highest(self.point_of(self.current), Some(command)) {
            // A client runs until it waits, so that the number of its calls means nothing to the servers.
            return Some(id);
        }
        self.highest(self.servers_point, None)
    }
}
