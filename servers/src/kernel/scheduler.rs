//! Which thread runs next, and what happens between the answer to one system call and the next call.

use sim::base::random::{below, prf};
use syscalls::Sysno;

use super::clocks::CALL_TIME;
use super::threads::IDLE_MAX;
use super::{Effect, Halt, Id, Machine, Returned, Stop, Thread, Wait, name_of};
use crate::process::{BUSY_MILLISECONDS, Event, Report, TURN_CALLS, Turn, keeps_turn};

/// Threads that make more calls than this, without all of them waiting in between, never will.
const CALLS_MAX: u64 = 200_000;
/// After so many such calls, time passes up to a deadline that they would have reached on a real processor.
const CALLS_PER_BREAK: u64 = 10_000;
/// A thread that computes for so many milliseconds without a system call waits for something that cannot happen.
const COMPUTING_MAX: u64 = 3_000;

/// Counts the calls since all threads of the machine last waited.
#[derive(Clone, Default)]
pub(super) struct Effort {
    calls: u64,
    at_last_break: u64,
}

impl Machine {
    /// Runs threads until all of them wait, or until they have been busy for so long that [`Machine::deadline`] is due.
    ///
    /// # Errors
    /// One line about what is not simulated.
    pub fn run(&mut self) -> Result<Vec<Effect>, String> {
        Ok(self.run_threads()?)
    }

    /// From now on, threads also spin if they print or send this often without all of them waiting.
    pub(crate) fn limit_output(&mut self, most: usize) {
        self.output_max = Some(most);
    }

    fn floods(&self) -> bool {
        let output = || self.effects.iter().filter(|effect| matches!(effect, Effect::Line(..) | Effect::Send(..)));
        self.output_max.is_some_and(|most| self.effort.calls.is_multiple_of(most as u64) && output().count() > most)
    }

    pub(super) fn run_threads(&mut self) -> Result<Vec<Effect>, Halt> {
        if !std::mem::take(&mut self.pace.is_midway) {
            self.moment = (self.moment.0 + 1, 0);
        }
        while !self.pace.is_midway {
            self.fire_timers();
            self.apply_default_actions();
            let stopped = self.sites.stopped.take().filter(|id| self.can_go_on_from_site(*id));
            let Some(id) = stopped.or_else(|| self.choose()) else {
                self.effort = Effort::default();
                break;
            };
            self.current = id;
            self.moment.1 += 1;
            self.effort.calls += 1;
            if self.effort.calls > CALLS_MAX || self.floods() {
                self.effort = Effort::default();
                return Err(Halt::Polling(self.spinning()));
            } else if self.takes_break() {
                break;
            }
            let (command, known) = (self.task().command, self.effects.len());
            self.step(stopped.is_some())?;
            // The world knows only the processes that it has started.
            for effect in &mut self.effects[known..] {
                if let Effect::Line(process, ..) = effect
                    && !self.commands.contains_key(process)
                {
                    *process = command;
                }
            }
            self.effects.extend(self.network.out.drain(..).map(|(target, packet)| Effect::Send(target, packet)));
        }
        self.effects.extend(self.network.out.drain(..).map(|(target, packet)| Effect::Send(target, packet)));
        Ok(std::mem::take(&mut self.effects))
    }

    /// Whether busy threads pause now. They may be waiting for another thread that sleeps, or for a timer.
    fn takes_break(&mut self) -> bool {
        if self.effort.calls < self.effort.at_last_break + CALLS_PER_BREAK {
            return false;
        }
        self.effort.at_last_break = self.effort.calls;
        self.deadline().is_some_and(|deadline| deadline <= self.clocks[0] + CALLS_PER_BREAK * CALL_TIME)
    }

    fn spinning(&mut self) -> String {
        let [before, last] = [self.thread().previous, self.thread().call.number].map(name_of);
        // It may be a bug of the server, and the lines of this instant reach no timeline.
        let said = self.effects.iter().rev().find_map(|effect| match effect {
            Effect::Line(_, _, line) => Some(format!("; the last line was `{:.300}`", line.trim())),
            _ => None,
        });
        format!("a thread spins on `{before}` and `{last}`{}", said.unwrap_or_default())
    }

    pub(super) fn draw(&self, purpose: u64, bound: u64) -> u64 {
        below(prf(self.seed, self.moment.0, self.moment.1, purpose), bound)
    }

    pub(super) fn is_stopped(&self, thread: &Thread) -> bool {
        self.tasks[&thread.process].is_stopped
    }

    fn can_go_on_from_site(&self, id: Id) -> bool {
        self.threads.get(&id).is_some_and(|thread| {
            matches!(thread.wait, Wait::Turn | Wait::Return(_) | Wait::Resume)
                && !self.is_stopped(thread)
                && !self.is_held(thread)
        })
    }

    fn choose(&self) -> Option<Id> {
        let goes_on = |thread: &Thread| match thread.wait {
            _ if self.is_stopped(thread) || self.is_held(thread) => false,
            Wait::Turn => keeps_turn(thread.call.number as u64) || self.draw(0, TURN_CALLS) > 0,
            Wait::Resume => true,
            _ => false,
        };
        if self.threads.get(&self.current).is_some_and(goes_on) {
            return Some(self.current);
        }
        let can_run = |id: Id, thread: &Thread| match &thread.wait {
            _ if self.is_held(thread) => false,
            Wait::Turn | Wait::Return(_) | Wait::Resume => true,
            _ if thread.deadline.is_some_and(|deadline| deadline <= self.clocks[0]) => true,
            wait if wait.is_interruptible() && self.next_handled(id).is_some() => true,
            Wait::Ready(wanted) => wanted.iter().any(|(open, bits)| self.ready(*open).0 & bits != 0),
            Wait::Signal(wanted) => self.first_pending(id, *wanted).is_some(),
            _ => false,
        };
        let ready = self.threads.iter().filter(|(id, thread)| can_run(**id, thread) && !self.is_stopped(thread));
        let ready: Vec<Id> = ready.map(|(id, _)| *id).collect();
        ready.get(self.draw(1, ready.len().max(1) as u64) as usize).copied()
    }

    /// Carries out the call of the current thread and, if it has a result, gives the thread's process a turn.
    fn step(&mut self, is_at_site: bool) -> Result<(), Halt> {
        let call = self.thread().call;
        if matches!(self.thread().wait, Wait::Turn) && (self.holds(20) || self.stops_before_call()) {
            return Ok(());
        }
        let answer = self.suffer(is_at_site).and_then(|()| match self.thread().wait {
            Wait::Return(result) => Ok(result),
            Wait::Resume | Wait::Yielded => Err(Stop::Resume),
            _ => self.dispatch(&call),
        });
        let result = match answer {
            Ok(result) => Some(result),
            Err(Stop::Error(error)) => Some(-i64::from(error.raw_os_error())),
            Err(Stop::Resume) => None,
            Err(Stop::Gone) => return Ok(()),
            Err(Stop::Wait(wait)) if wait.is_interruptible() && self.is_interrupted() => self.interrupt(),
            Err(Stop::Wait(wait)) => {
                self.thread().line.take_if(|_| wait.is_interruptible());
                self.thread().wait = wait;
                return Ok(());
            }
            Err(Stop::Refused(form)) => {
                let (program, name) = (self.program_name(), name_of(call.number));
                return Err(format!("{program} makes the system call `{name}`{form}, which is not simulated").into());
            }
        };
        self.thread().wait = result.map_or(Wait::Resume, Wait::Return);
        if result.is_some_and(|result| self.stops_after_call(result) || self.holds(22)) {
            return Ok(());
        }
        if self.deliver_signals() { self.take_turn() } else { Ok(()) }
    }

    pub(super) fn program_name(&mut self) -> String {
        self.task().program_name()
    }

    /// Resumes the current thread, and waits until the loader needs vopr again.
    fn take_turn(&mut self) -> Result<(), Halt> {
        let result = if let Wait::Return(result) = self.thread().wait { Some(result) } else { None };
        self.note_return(result.unwrap_or(0));
        let (process, image) = (self.thread().process, self.task().image);
        // After `vfork`, the threads of two processes are in one loader.
        let is_alone = self.tasks.values().filter(|task| task.image == image).count() == 1;
        let turn = Turn {
            slot: self.thread().slot,
            result,
            clocks: self.clocks,
            readings: self.readings,
            // Machines that start at the same time must not draw the same numbers from their processors' clocks.
            ticks_offset: self.seed >> 32,
            seed: self.draw(6, u64::MAX),
            slots: self.image().threads.len(),
            may_switch: is_alone
                && !self.is_preempting()
                && self.pending.iter().all(|signal| signal.process != process),
            quiet_epoll: if self.thread().idle < IDLE_MAX { self.quiet_epoll() } else { None },
        };
        self.plant_breakpoints()?;
        self.begin_stepping()?;
        self.image().space.process.begin_turn(&turn);
        let (mut computed, mut last) = (0, None);
        while computed < COMPUTING_MAX {
            let (readings, events) = match self.image().space.process.next_report()? {
                Report::Done { readings, events } => (readings, events),
                Report::Busy => {
                    computed += BUSY_MILLISECONDS;
                    self.check_memory()?;
                    continue;
                }
                Report::Trap(trap) => {
                    last = self.on_trap(trap)?.map(|event| (trap.slot, event));
                    self.memory().leave_trap(last.is_none());
                    continue;
                }
            };
            self.readings = readings;
            self.end_single_step()?;
            self.end_stepping()?;
            for (slot, event) in events.into_iter().chain(last) {
                let thread = self.images[&image].threads.get(slot).copied().flatten();
                self.note(
                    thread.ok_or_else(|| "a program has overwritten the memory of vopr's loader".to_string())?,
                    event,
                );
            }
            return Ok(self.check_memory_at_times()?);
        }
        Err(Halt::Computing { program: self.program_name(), has_other_threads: !self.ran_alone() })
    }

    /// Records that the current thread returns from its call.
    fn note_return(&mut self, result: i64) {
        let (id, digest) = (self.current, self.digest);
        self.task().calls += 1;
        let thread = self.thread();
        let numbers = [std::mem::replace(&mut thread.previous, thread.call.number), thread.call.number];
        (thread.deadline, thread.written, thread.calls) = (None, 0, thread.calls + 1);
        (thread.step, thread.is_cut_short) = (None, false);
        self.effects.push(Effect::Returned(Returned { thread: id, numbers, result, digest }));
    }

    /// Brings the model up to date with what has happened in the loader.
    fn note(&mut self, id: Id, event: Event) {
        if !matches!(event, Event::Woken) {
            self.current = id;
        }
        let thread = self.threads.get_mut(&id).expect("a slot names a thread");
        match event {
            Event::Call(call) => (thread.call, thread.wait) = (call, Wait::Turn),
            Event::Woken => thread.wait = Wait::Return(0),
            Event::Answered(call, result) => {
                thread.idle = thread.idle.saturating_add((call.number != Sysno::futex as i64).into());
                (thread.call, thread.wait) = (call, Wait::Return(result));
            }
            Event::Parked(call, deadline) => {
                (thread.call, thread.deadline, thread.line) = (call, deadline, None);
                thread.end_polling();
                self.thread().wait = self.parked_in(&call);
                deadline.inspect(|deadline| self.note_timer(deadline.saturating_sub(self.clocks[0])));
            }
            Event::Returned(result) => {
                self.moment.1 += 1;
                self.effort.calls += 1;
                self.note_return(result);
            }
            Event::Entered(entry) => {
                (thread.wait, thread.entry) = (Wait::Resume, Some(entry));
                self.stop_at_site();
            }
            Event::Preempted => thread.wait = Wait::Resume,
            Event::Yielded => self.note_clock_poll(),
            Event::Fault { signal, code, address } => {
                thread.wait = Wait::Resume;
                self.fault(signal, code, address);
            }
        }
    }
}
