//! What the scheduler calls, and the points before system calls. Those need no knowledge of the program's code.

use std::ops::ControlFlow::{self, Break, Continue};

use sim::observers::sites::concurrency::Sighting;
use sim::plan::label::Label;
use syscalls::Sysno as S;

use super::lost;
use crate::kernel::{Image, Machine};
use crate::process::{Event, LOADER, Trap};

/// The calls by which processes coordinate.
#[rustfmt::skip]
const LOCKING: &[S] = &[
    S::flock, S::fcntl, S::rename, S::renameat, S::renameat2, S::link, S::linkat, S::symlink, S::symlinkat, S::unlink,
    S::unlinkat, S::mkdir, S::mkdirat, S::rmdir, S::open, S::openat, S::creat, S::ftruncate, S::kill,
];
/// The others whose order matters.
#[rustfmt::skip]
const SHARING: &[S] = &[
    S::read, S::readv, S::pread64, S::preadv, S::write, S::writev, S::pwrite64, S::pwritev, S::lseek, S::close, S::stat,
    S::lstat, S::fstat, S::newfstatat, S::statx, S::access, S::readlink, S::getdents64, S::chmod, S::fchmod, S::fchmodat,
    S::utimensat, S::fsync, S::fdatasync, S::msync, S::sendto, S::sendmsg, S::recvfrom, S::recvmsg, S::connect, S::bind,
    S::accept, S::accept4, S::shutdown, S::epoll_ctl, S::poll, S::select, S::pselect6, S::wait4, S::execve, S::exit_group,
];

impl Machine {
    /// Prepares the points for a turn of the current thread.
    pub(in crate::kernel) fn plant_points(&mut self) -> Result<(), String> {
        self.races.news.turns += 1;
        self.look_for_company();
        let image = self.task().image;
        let Image { space, points, tracing, .. } = self.images.get_mut(&image).expect("a process has memory");
        if self.races.rules.is_on() {
            self.races.rules.begin_turn(self.seed, self.clocks[0]);
            points.plant(&space.process, &self.races, self.current)?;
        }
        points.python.as_ref().map_or(Ok(()), |python| tracing.plant(&space.process, python, &self.races, self.current))
    }

    /// Handles a trap if it is that of a point, with the event that ends the turn.
    pub(in crate::kernel) fn on_trap_of_point(&mut self, trap: Trap) -> Result<ControlFlow<Option<Event>>, String> {
        let is_counted = self.preemption.has_stepped;
        let Image { space, points, tracing, .. } = self.image();
        if points.end_step(&space.process)? && !is_counted {
            return space.process.set_stepping(trap.slot, false).map(|()| Break(None)).map_err(lost);
        } else if trap.code != libc::SI_KERNEL || points.is_empty() {
            return Ok(Continue(()));
        }
        let address = space.process.instruction(trap.slot).map_err(lost)?.wrapping_sub(1);
        if points.has_breakpoint(address) {
            self.on_point(trap.slot, address).map(Break)
        } else if tracing.diverts(&space.process, trap.slot, address)? {
            Ok(Break(None))
        } else if LOADER.contains(&address) {
            self.on_question(trap.slot).map(Break)
        } else {
            Ok(Continue(()))
        }
    }

    /// The turn has ended. If the step over a point is under way, its instruction has faulted.
    pub(in crate::kernel) fn end_step_over_point(&mut self) -> Result<(), String> {
        let slot = self.thread().slot;
        let Image { space, points, .. } = self.image();
        if points.end_step(&space.process)? { space.process.set_stepping(slot, false).map_err(lost) } else { Ok(()) }
    }

    /// Decides whether the current thread is held before its call. Each kind of call counts as a function, with a point
    /// for each call that comes before it.
    pub(in crate::kernel) fn holds_in_call(&mut self) -> bool {
        if !self.races.rules.is_on() || std::mem::replace(&mut self.thread().has_passed_point, true) {
            return false;
        }
        let call = S::new(self.thread().call.number as usize);
        let Some(call) = call.filter(|it| LOCKING.contains(it) || SHARING.contains(it)) else { return false };
        let name = format!("syscall {call}");
        let point = (Label::without_text(&name), self.thread().previous as u64);
        self.look_for_company();
        let races = &mut self.races;
        if !races.has_company || !(races.watches(point.0) || races.rules.has(point.0)) || races.rules.is_spent(point) {
            return false;
        }
        races.see(&name, self.current.into(), Sighting { has_lock: LOCKING.contains(&call), ..Sighting::default() });
        races.rules.visit(point).inspect(|span| self.hold_in(point.0, "", *span)).is_some()
    }
}
