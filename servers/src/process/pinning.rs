//! Keeps a run on one core. vopr and its nodes never compute at the same time, and a switch between them costs three times as much
//! across cores.

use std::cell::Cell;
use std::time::Duration;

use rustix::process::Pid;
use rustix::thread::{CpuSet, sched_getaffinity, sched_getcpu, sched_setaffinity};

use super::same_traps::Trapping;

thread_local! {
    /// The core of the run that this thread makes.
    static CORE: Cell<Option<usize>> = const { Cell::new(None) };
}

/// This thread, and each process that gets an order from it, stay on one core until this is dropped, and the thread
/// [traps](super::same_traps) what they trap. Errors only cost time.
pub(crate) struct Pinned {
    before: Option<CpuSet>,
    _trapping: Option<Trapping>,
}

fn only(core: usize) -> CpuSet {
    let mut set = CpuSet::new();
    set.set(core);
    set
}

impl Pinned {
    /// Linux chooses the core, so workers that meet on one part again at their next run.
    pub(crate) fn anywhere() -> Pinned {
        // A thread that wakes up is placed on an idle core, if there is one.
        if CORE.get().is_none() {
            std::thread::sleep(Duration::from_micros(1));
        }
        let core = sched_getcpu();
        let before = sched_getaffinity(None).ok().filter(|_| core < CpuSet::MAX_CPU && CORE.get().is_none());
        let before = before.filter(|_| sched_setaffinity(None, &only(core)).is_ok());
        before.inspect(|_| CORE.set(Some(core)));
        Pinned { before, _trapping: Trapping::begin() }
    }
}

impl Drop for Pinned {
    fn drop(&mut self) {
        if let Some(before) = &self.before {
            CORE.set(None);
            let _ = sched_setaffinity(None, before);
        }
    }
}

/// Moves a process to the core of this thread's run. `own` is the core to which it was moved last.
pub(super) fn follow(process: Pid, own: &Cell<Option<usize>>) {
    if let Some(core) = CORE.get().filter(|core| own.replace(Some(*core)) != Some(*core)) {
        let _ = sched_setaffinity(Some(process), &only(core));
    }
}
