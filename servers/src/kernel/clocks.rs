//! The clocks that a process reads by system calls, and its processor time.
//!
//! Computing takes no time in the model. So that processor time still grows, each system call counts as ten microseconds.

use rustix::io::Errno;
use sim::Time;
use sim::base::time::{MICROSECOND, SECOND};

use super::identity::RESIDENT_BYTES;
use super::operands::Address;
use super::{Answer, Id, Machine};

pub(super) const CALL_TIME: Time = 10 * MICROSECOND;
/// The unit of `times` and of `/proc`.
pub(super) const TICK: Time = SECOND / 100;

pub(super) fn is_wall(clock: i32) -> bool {
    matches!(clock, libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE | libc::CLOCK_REALTIME_ALARM | libc::CLOCK_TAI)
}

/// A `timespec`, or a `timeval` if the unit is a microsecond.
pub(super) fn time_words(time: Time, unit: Time) -> [u64; 2] {
    [time / SECOND, time % SECOND / unit]
}

impl Machine {
    /// `clock_adjtime`. The clock cannot be adjusted, and follows no time server.
    pub(super) fn clock_state(&mut self, clock: i32, timex: Address) -> Answer {
        let [seconds, micros] = time_words(self.read_clock(clock)?, MICROSECOND);
        if clock != libc::CLOCK_REALTIME {
            return Err(Errno::OPNOTSUPP.into());
        } else if ![0, libc::ADJ_OFFSET_SS_READ].contains(&self.memory().integer(timex)?) {
            return Err(Errno::PERM.into());
        }
        // Faults move the clock by any amount, so the errors are the largest that Linux reports: 16 s.
        let (error, tolerance) = (16_000_000, 500 << 16);
        let mut words =
            vec![0, 0, error, error, libc::STA_UNSYNC as u64, 2, 1, tolerance, seconds, micros, TICK / MICROSECOND];
        words.resize(size_of::<libc::timex>() / 8 - 1, 0);
        self.report(timex + 8, &words).map(|_| libc::TIME_ERROR.into())
    }

    fn read_clock(&mut self, clock: i32) -> Answer<Time> {
        // A negative number has the id of a process or of a thread, where zero stands for the caller.
        let (id, is_thread) = match clock {
            libc::CLOCK_PROCESS_CPUTIME_ID => (0, false),
            libc::CLOCK_THREAD_CPUTIME_ID => (0, true),
            ..0 => (!(clock >> 3) as Id, clock & 4 != 0),
            10 | 12.. => return Err(Errno::INVAL.into()),
            _ => {
                self.readings += 1;
                return Ok(self.clocks[usize::from(is_wall(clock))] + self.readings);
            }
        };
        let calls = match id {
            0 if is_thread => Some(self.thread().calls),
            0 => Some(self.task().calls),
            _ if is_thread => self.threads.get(&id).map(|thread| thread.calls),
            _ => self.tasks.get(&id).map(|task| task.calls),
        };
        Ok(calls.ok_or(Errno::INVAL)? * CALL_TIME)
    }

    /// A program that goes past the vDSO yields here as often as it would there, in case it waits for a time.
    fn poll_clock(&mut self, clock: i32) -> Answer<Time> {
        if self.readings % 256 == 255 || self.thread().deadline.is_some() {
            self.wait(super::Wait::Pause, Some(0))?;
            self.skip_readings();
        }
        self.read_clock(clock)
    }

    /// A thread keeps reading a clock. Without these nanoseconds, its microseconds could always change between the same two
    /// readings of a loop.
    pub(super) fn skip_readings(&mut self) {
        self.readings += self.draw(7, MICROSECOND);
    }

    pub(super) fn clock_gettime(&mut self, clock: i32, into: Address) -> Answer {
        let now = if matches!(clock, 0 | 1 | 4..) { self.poll_clock(clock)? } else { self.read_clock(clock)? };
        self.report(into, &time_words(now, 1))
    }

    pub(super) fn clock_getres(&mut self, clock: i32, into: Address) -> Answer {
        self.read_clock(clock)?;
        self.report(into, &[0, 1])
    }

    pub(super) fn gettimeofday(&mut self, into: Address, zone: Address) -> Answer {
        let now = self.poll_clock(libc::CLOCK_REALTIME)?;
        self.report(into, &time_words(now, MICROSECOND)).and(self.report(zone, &[0]))
    }

    pub(super) fn time(&mut self, into: Address) -> Answer {
        let seconds = self.poll_clock(libc::CLOCK_REALTIME)? / SECOND;
        self.report(into, &[seconds]).map(|_| seconds as i64)
    }

    pub(super) fn getrusage(&mut self, who: i32, into: Address) -> Answer {
        let calls = match who {
            libc::RUSAGE_SELF => self.task().calls,
            libc::RUSAGE_THREAD => self.thread().calls,
            libc::RUSAGE_CHILDREN => 0,
            _ => return Err(Errno::INVAL.into()),
        };
        let mut usage = [0; 18];
        usage[..2].copy_from_slice(&time_words(calls * CALL_TIME, MICROSECOND));
        usage[4] = RESIDENT_BYTES >> 10;
        self.report(into, &usage)
    }

    pub(super) fn times(&mut self, into: Address) -> Answer {
        let now = self.poll_clock(libc::CLOCK_MONOTONIC)?;
        let used = self.task().calls * CALL_TIME / TICK;
        self.report(into, &[used, 0, 0, 0]).map(|_| (now / TICK) as i64)
    }
}
