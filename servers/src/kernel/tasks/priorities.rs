//! Priorities, policies and affinities. They are kept and reported, but the scheduler of the model ignores them.

use rustix::io::Errno;
use sim::base::time::MILLISECOND;

use super::processes::INIT;
use crate::kernel::identity::PROCESSORS;
use crate::kernel::operands::Address;
use crate::kernel::{Answer, Id, Machine};

const ALL_PROCESSORS: u8 = (1 << PROCESSORS) - 1;

/// What a thread has asked of the scheduler. New threads and programs inherit it.
#[derive(Clone, Copy)]
pub(in crate::kernel) struct Wishes {
    policy: i32,
    processors: u8,
}

impl Default for Wishes {
    fn default() -> Self {
        Wishes { policy: libc::SCHED_OTHER, processors: ALL_PROCESSORS }
    }
}

impl Machine {
    /// Zero stands for the current thread.
    fn wishes(&mut self, thread: i32) -> Answer<&mut Wishes> {
        let id = if thread == 0 { self.current } else { Id::try_from(thread).map_err(|_| Errno::INVAL)? };
        Ok(&mut self.threads.get_mut(&id).ok_or(Errno::SRCH)?.wishes)
    }

    pub(in crate::kernel) fn sched_getaffinity(&mut self, thread: Id, bytes: usize, into: Address) -> Answer {
        if bytes == 0 || !bytes.is_multiple_of(8) {
            return Err(Errno::INVAL.into());
        }
        let processors = self.wishes(thread as i32).map_err(|_| Errno::SRCH)?.processors;
        self.report(into, &[processors.into()]).map(|_| 8)
    }

    pub(in crate::kernel) fn sched_setaffinity(&mut self, thread: Id, bytes: usize, set: Address) -> Answer {
        let processors = self.memory().read(set, bytes.min(1))?.first().map_or(0, |set| set & ALL_PROCESSORS);
        let wishes = self.wishes(thread as i32).map_err(|_| Errno::SRCH)?;
        if processors == 0 {
            return Err(Errno::INVAL.into());
        }
        wishes.processors = processors;
        Ok(0)
    }

    pub(in crate::kernel) fn setpriority(&mut self, _kind: i32, _id: Id, niceness: i32) -> Answer {
        if niceness < self.task().niceness {
            return Err(Errno::ACCESS.into());
        }
        self.task().niceness = niceness.min(19);
        Ok(0)
    }

    pub(in crate::kernel) fn sched_getscheduler(&mut self, thread: i32) -> Answer {
        Ok(if thread == INIT as i32 { libc::SCHED_OTHER } else { self.wishes(thread)?.policy }.into())
    }

    pub(in crate::kernel) fn sched_setscheduler(&mut self, thread: i32, policy: i32, priority: Address) -> Answer {
        match policy & !libc::SCHED_RESET_ON_FORK {
            libc::SCHED_OTHER | libc::SCHED_BATCH | libc::SCHED_IDLE => self.sched_setparam(thread, priority)?,
            libc::SCHED_FIFO | libc::SCHED_RR => return Err(Errno::PERM.into()),
            _ => return Err(Errno::INVAL.into()),
        };
        self.wishes(thread)?.policy = policy;
        Ok(0)
    }

    /// The policies that need no privileges have only the priority 0.
    pub(in crate::kernel) fn sched_getparam(&mut self, thread: i32, into: Address) -> Answer {
        self.wishes(thread)?;
        self.report_each(&[into], 0)
    }

    pub(in crate::kernel) fn sched_setparam(&mut self, thread: i32, priority: Address) -> Answer {
        self.wishes(thread)?;
        if self.memory().integer(priority)? == 0 { Ok(0) } else { Err(Errno::INVAL.into()) }
    }

    pub(in crate::kernel) fn sched_rr_get_interval(&mut self, thread: i32, into: Address) -> Answer {
        self.wishes(thread)?;
        self.report(into, &[0, 4 * MILLISECOND])
    }

    /// The highest or the lowest priority of a policy, which is `real_time` for the real-time policies.
    pub(in crate::kernel) fn priority_bound(policy: i32, real_time: i64) -> Answer {
        match policy {
            libc::SCHED_FIFO | libc::SCHED_RR => Ok(real_time),
            libc::SCHED_OTHER | libc::SCHED_BATCH | libc::SCHED_IDLE => Ok(0),
            _ => Err(Errno::INVAL.into()),
        }
    }
}
