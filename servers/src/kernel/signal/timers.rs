//! Timers: timerfds, and those that send signals (`alarm`, `setitimer`, `timer_create`).
//!
//! Left out: steps of the wall clock while a timer runs.

use std::collections::BTreeMap;

use libc::{ITIMER_PROF, ITIMER_REAL, ITIMER_VIRTUAL, O_RDWR, TFD_CLOEXEC, TFD_NONBLOCK, TFD_TIMER_ABSTIME};
use rustix::io::Errno;
use sim::Time;
use sim::base::time::{MICROSECOND, SECOND};

use super::signals::Info;
use crate::kernel::clocks::{CALL_TIME, is_wall, time_words};
use crate::kernel::operands::{Address, Flags};
use crate::kernel::{Answer, Id, Kind, Machine, Thread};
use crate::model::timer::Timer;

/// The most timers of `timer_create` that a process has.
const TIMERS_MAX: i32 = 1024;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::kernel) enum TimerId {
    /// One of the three of `setitimer`.
    Interval(i32),
    Created(i32),
}

impl TimerId {
    pub(crate) fn survives_exec(self) -> bool {
        matches!(self, TimerId::Interval(_))
    }
}

#[derive(Clone, Copy)]
pub(in crate::kernel) struct SignalTimer {
    timer: Timer,
    /// Whether it counts the processor time of its process instead of the monotonic clock.
    counts_work: bool,
    /// The thread whose processor time it counts, if not that of all.
    worker: Option<Id>,
    /// What it sends, with a signal of zero for nothing.
    info: Info,
    thread: Option<Id>,
    overruns: u64,
}

/// The interval of a timer and the time until it expires, which is zero if it is not running.
#[derive(Clone, Copy)]
struct Setting {
    period: Time,
    left: Time,
}

impl Setting {
    fn of(mut timer: Timer, now: Time) -> Setting {
        timer.take(now);
        Setting { period: timer.period, left: timer.due.map_or(0, |due| (due - i128::from(now)) as Time) }
    }

    /// Starts or stops a timer. `left` counts from `since`, which is zero for a relative time.
    fn apply(self, timer: &mut Timer, now: Time, since: Time) {
        timer.due = (self.left > 0).then(|| i128::from(now) + i128::from(self.left) - i128::from(since));
        (timer.period, timer.edges) = (self.period, timer.edges + 1);
    }
}

/// The processor time of a thread, or else of a process that has made so many calls.
fn work_of(worker: Option<Id>, threads: &BTreeMap<Id, Thread>, calls: u64) -> Time {
    CALL_TIME * worker.map_or(calls, |id| threads.get(&id).map_or(0, |thread| thread.calls))
}

impl Machine {
    fn setting(&self, address: Address, unit: Time) -> Answer<Setting> {
        let period = self.span(address, unit)?.ok_or(Errno::FAULT)?;
        Ok(Setting { period, left: self.span(address.wrapping_add(16), unit)?.unwrap_or(0) })
    }

    fn report_setting(&self, into: Address, setting: Setting, unit: Time) -> Answer {
        let left = setting.left.checked_next_multiple_of(unit).unwrap_or(setting.left);
        self.report(into, [time_words(setting.period, unit), time_words(left, unit)].as_flattened())
    }

    pub(in crate::kernel) fn timerfd_create(
        &mut self,
        clock: i32,
        flags: Flags<{ TFD_NONBLOCK | TFD_CLOEXEC }>,
    ) -> Answer {
        self.install(Kind::Timer(Timer { is_wall: is_wall(clock), ..Timer::default() }), flags.0 | O_RDWR)
    }

    fn timer_of(&mut self, fd: i32) -> Answer<&mut Timer> {
        if let Kind::Timer(timer) = &mut self.open_of(fd)?.kind { Ok(timer) } else { Err(Errno::INVAL.into()) }
    }

    pub(in crate::kernel) fn timerfd_gettime(&mut self, fd: i32, into: Address) -> Answer {
        let setting = Setting::of(*self.timer_of(fd)?, self.clocks[0]);
        self.report_setting(into, setting, 1)
    }

    pub(in crate::kernel) fn timerfd_settime(
        &mut self,
        fd: i32,
        flags: Flags<{ TFD_TIMER_ABSTIME | libc::TFD_TIMER_CANCEL_ON_SET }>,
        new: Address,
        old: Address,
    ) -> Answer {
        let setting = self.setting(new, 1)?;
        self.timerfd_gettime(fd, old)?;
        let (clocks, timer) = (self.clocks, self.timer_of(fd)?);
        setting.apply(
            timer,
            clocks[0],
            if flags.has(TFD_TIMER_ABSTIME) { clocks[usize::from(timer.is_wall)] } else { 0 },
        );
        let span = timer.due.and_then(|due| Time::try_from(due - i128::from(clocks[0])).ok());
        self.note_timer(span.unwrap_or(0));
        Ok(0)
    }

    /// A timer of the current process, and what its clock shows.
    fn signal_timer(&mut self, id: TimerId) -> Answer<(&mut SignalTimer, Time)> {
        let (now, process) = (self.clocks[0], self.thread().process);
        let task = self.tasks.get_mut(&process).expect("a thread has a process");
        if let TimerId::Interval(which) = id {
            let signal = match which {
                ITIMER_REAL => libc::SIGALRM,
                ITIMER_VIRTUAL => libc::SIGVTALRM,
                ITIMER_PROF => libc::SIGPROF,
                _ => return Err(Errno::INVAL.into()),
            };
            let (timer, counts_work, info) = (Timer::default(), which != ITIMER_REAL, Info::from_kernel(signal));
            task.timers.entry(id).or_insert(SignalTimer {
                timer,
                counts_work,
                worker: None,
                info,
                thread: None,
                overruns: 0,
            });
        }
        let timer = task.timers.get_mut(&id).ok_or(Errno::INVAL)?;
        let now = if timer.counts_work { work_of(timer.worker, &self.threads, task.calls) } else { now };
        Ok((timer, now))
    }

    /// Returns the timer's setting, and then gives it the new one, if any.
    fn exchange_setting(&mut self, id: TimerId, new: Option<Setting>, is_absolute: bool) -> Answer<Setting> {
        let (wall, (SignalTimer { timer, .. }, now)) = (self.clocks[1], self.signal_timer(id)?);
        let (old, clock) = (Setting::of(*timer, now), if timer.is_wall { wall } else { now });
        if let Some(new) = new {
            new.apply(timer, now, if is_absolute { clock } else { 0 });
        }
        Ok(old)
    }

    pub(in crate::kernel) fn alarm(&mut self, seconds: u32) -> Answer {
        let new = Setting { period: 0, left: Time::from(seconds) * SECOND };
        let left = self.exchange_setting(TimerId::Interval(ITIMER_REAL), Some(new), false)?.left;
        Ok((left.saturating_add(SECOND / 2) / SECOND).max((left > 0).into()) as i64)
    }

    pub(in crate::kernel) fn getitimer(&mut self, which: i32, into: Address) -> Answer {
        let setting = self.exchange_setting(TimerId::Interval(which), None, false)?;
        self.report_setting(into, setting, MICROSECOND)
    }

    pub(in crate::kernel) fn setitimer(&mut self, which: i32, new: Address, old: Address) -> Answer {
        let new = if new == 0 { Setting { period: 0, left: 0 } } else { self.setting(new, MICROSECOND)? };
        let new = Setting { period: if new.left == 0 { 0 } else { new.period }, ..new };
        let setting = self.exchange_setting(TimerId::Interval(which), Some(new), false)?;
        self.report_setting(old, setting, MICROSECOND)
    }

    pub(in crate::kernel) fn timer_create(&mut self, clock: i32, event: Address, id_at: Address) -> Answer {
        let timers = &self.task().timers;
        let id = (0..TIMERS_MAX).find(|id| !timers.contains_key(&TimerId::Created(*id))).ok_or(Errno::AGAIN)?;
        let [value, kind, thread] =
            if event == 0 { [id as u64, libc::SIGALRM as u64, 0] } else { self.memory().words(event)? };
        let (signal, thread) = match ((kind >> 32) as i32, kind as i32) {
            (libc::SIGEV_NONE, _) => (0, None),
            (libc::SIGEV_SIGNAL, signal @ 1..=64) => (signal, None),
            (libc::SIGEV_THREAD_ID, signal @ 1..=64) => (signal, Some(thread as Id)),
            _ => return Err(Errno::INVAL.into()),
        };
        let process = self.thread().process;
        // A negative clock has the id of a process or of a thread, where zero stands for the caller.
        let named = Some(!(clock >> 3) as Id).filter(|id| clock < 0 && *id != 0);
        let is_of_thread = clock == libc::CLOCK_THREAD_CPUTIME_ID || clock < 0 && clock & 4 != 0;
        let worker = is_of_thread.then(|| named.unwrap_or(self.current));
        if thread.iter().chain(&named).any(|thread| !self.threads_of(process).contains(thread)) {
            return Err(Errno::INVAL.into());
        }
        self.memory().write(id_at, &id.to_le_bytes())?;
        let timer = Timer { is_wall: is_wall(clock), ..Timer::default() };
        let info = Info { signal, code: libc::SI_TIMER, origin: id as u64, value };
        let counts_work = clock < 0 || is_of_thread || clock == libc::CLOCK_PROCESS_CPUTIME_ID;
        self.task()
            .timers
            .insert(TimerId::Created(id), SignalTimer { timer, counts_work, worker, info, thread, overruns: 0 });
        Ok(0)
    }

    pub(in crate::kernel) fn timer_settime(
        &mut self,
        id: i32,
        flags: Flags<{ libc::TIMER_ABSTIME }>,
        new: Address,
        old: Address,
    ) -> Answer {
        let setting =
            self.exchange_setting(TimerId::Created(id), Some(self.setting(new, 1)?), flags.has(libc::TIMER_ABSTIME))?;
        self.report_setting(old, setting, 1)
    }

    pub(in crate::kernel) fn timer_gettime(&mut self, id: i32, into: Address) -> Answer {
        let setting = self.exchange_setting(TimerId::Created(id), None, false)?;
        self.report_setting(into, setting, 1)
    }

    pub(in crate::kernel) fn timer_getoverrun(&mut self, id: i32) -> Answer {
        Ok(self.signal_timer(TimerId::Created(id))?.0.overruns as i64)
    }

    pub(in crate::kernel) fn timer_delete(&mut self, id: i32) -> Answer {
        Ok(self.task().timers.remove(&TimerId::Created(id)).map(|_| 0).ok_or(Errno::INVAL)?)
    }

    /// Sends the signals of the timers that have expired.
    pub(in crate::kernel) fn fire_timers(&mut self) {
        let mut fired = Vec::new();
        for (process, task) in &mut self.tasks {
            for SignalTimer { timer, counts_work, worker, info, thread, overruns } in task.timers.values_mut() {
                let now = if *counts_work { work_of(*worker, &self.threads, task.calls) } else { self.clocks[0] };
                let Some(count) = timer.take(now).filter(|_| info.signal != 0) else { continue };
                // While its signal is pending, a timer only counts.
                let is_own =
                    |it: &Info| (it.signal, it.code, it.origin as u32) == (info.signal, info.code, info.origin as u32);
                let earlier = self.pending.iter_mut().find(|it| it.process == *process && is_own(&it.info));
                *overruns = earlier.as_ref().map_or(count - 1, |_| *overruns + count).min(i32::MAX as u64);
                let origin = if info.code == libc::SI_TIMER { info.origin | *overruns << 32 } else { 0 };
                match earlier {
                    Some(earlier) => earlier.info.origin = origin,
                    None if thread.is_some_and(|thread| !self.threads.contains_key(&thread)) => {}
                    None => fired.push((*process, *thread, Info { origin, ..*info })),
                }
            }
        }
        for (process, thread, info) in fired {
            self.send(process, thread, info);
        }
    }

    /// When the next timer expires.
    pub(in crate::kernel) fn next_expiry(&self) -> Option<Time> {
        let files = self.opens.values().filter_map(|open| if let Kind::Timer(it) = open.kind { it.due } else { None });
        let signals = self.tasks.values().flat_map(|task| task.timers.values()).filter(|it| !it.counts_work);
        let all = files.chain(signals.filter_map(|it| it.timer.due));
        all.filter_map(|due| Time::try_from(due).ok()).filter(|due| *due > self.clocks[0]).min()
    }
}
