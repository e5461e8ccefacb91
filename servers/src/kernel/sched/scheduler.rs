//! What happens between the answer to one system call and the next call.

use syscalls::Sysno;

use super::effort::Effort;
use super::spinning::Spins;
use super::threads::IDLE_MAX;
use crate::kernel::{Effect, Halt, Id, Image, Machine, Returned, Stop, Wait, name_of};
use crate::process::{Event, Report, Turn};

impl Machine {
    /// Runs threads until all of them wait, or until they have been busy for so long that [`Machine::deadline`] is due.
    ///
    /// # Errors
    /// One line about what is not simulated.
    pub fn run(&mut self) -> Result<Vec<Effect>, String> {
        Ok(self.run_threads()?)
    }

    pub(in crate::kernel) fn run_threads(&mut self) -> Result<Vec<Effect>, Halt> {
        self.pace.is_midway = false;
        while !self.pace.is_midway {
            self.fire_timers();
            self.signal_ready_files();
            self.apply_default_actions();
            let stopped = self.sites.stopped.take().filter(|id| self.can_go_on_from_site(*id));
            let Some(id) = stopped.or_else(|| self.choose()) else {
                self.effort = Effort::default();
                break;
            };
            self.current = id;
            if self.takes_break()? {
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
        // A vector that grows anew for each event costs more than this copy.
        Ok(self.effects.split_off(0))
    }

    fn can_go_on_from_site(&self, id: Id) -> bool {
        self.threads.get(&id).is_some_and(|thread| {
            matches!(thread.wait, Wait::Turn | Wait::Return(_) | Wait::Resume)
                && !self.is_stopped(thread)
                && !self.is_held(thread)
        })
    }

    /// Carries out the call of the current thread and, if it has a result, gives the thread's process a turn.
    fn step(&mut self, is_at_site: bool) -> Result<(), Halt> {
        let call = self.thread().call;
        if matches!(self.thread().wait, Wait::Turn)
            && (self.holds(20) || self.holds_in_call() || self.stops_before_call())
        {
            return Ok(());
        }
        let traced = self.begin_trace();
        let answer = self.suffer(is_at_site).and_then(|()| match self.thread().wait {
            Wait::Return(result) => Ok(result),
            Wait::Resume | Wait::Yielded => Err(Stop::Resume),
            _ => self.dispatch(&call),
        });
        self.end_trace(traced, &answer);
        if matches!(answer, Ok(_) | Err(Stop::Error(_))) {
            self.note_lookup();
        }
        let result = match answer {
            Ok(result) => {
                self.note_work(result);
                Some(result)
            }
            Err(Stop::Error(error)) => Some(-i64::from(error.raw_os_error())),
            Err(Stop::Resume) => None,
            Err(Stop::Gone) => return Ok(()),
            Err(Stop::Wait(wait)) if wait.is_interruptible() && self.is_interrupted() => self.interrupt(),
            Err(Stop::Wait(wait)) => {
                self.thread().line.take_if(|_| wait.is_interruptible());
                self.thread().wait = wait;
                self.thread().position.advance();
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

    pub(in crate::kernel) fn program_name(&mut self) -> String {
        self.task().program_name()
    }

    /// Resumes the current thread, and waits until the loader needs vopr again.
    fn take_turn(&mut self) -> Result<(), Halt> {
        let result = if let Wait::Return(result) = self.thread().wait { Some(result) } else { None };
        self.note_return(result.unwrap_or(0));
        let (process, image) = (self.thread().process, self.task().image);
        // After `vfork`, the threads of two processes are in one loader.
        let is_alone = self.tasks.values().filter(|task| task.image == image).count() == 1;
        if result.is_none() && self.thread().clock_polls > 0 {
            self.skip_readings();
        }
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
                && !self.races.rules.is_on()
                && self.pending.iter().all(|signal| signal.process != process),
            quiet_epoll: if self.thread().idle < IDLE_MAX { self.quiet_epoll() } else { None },
        };
        self.plant_breakpoints()?;
        self.plant_points()?;
        self.begin_stepping()?;
        self.image().space.process.begin_turn(&turn);
        let mut ticks = 0;
        let mut last = None;
        loop {
            let (readings, events) = match self.image().space.process.next_report()? {
                Report::Done { readings, events } => (readings, events),
                Report::Busy(slot) => {
                    ticks += 1;
                    last = self.on_busy(slot, ticks)?.map(|event| (slot, event));
                    self.memory().leave_trap(last.is_none());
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
            self.end_step_over_point()?;
            self.end_stepping()?;
            if let (Some(&(slot, Event::Call(call) | Event::Parked(call, _))), None) = (events.last(), last) {
                self.note_call_site(slot, call.number);
            }
            for (slot, event) in events.into_iter().chain(last) {
                let thread = self.images[&image].threads.get(slot).copied().flatten();
                self.note(
                    thread.ok_or_else(|| "a program has overwritten the memory of vopr's loader".to_string())?,
                    event,
                );
            }
            return Ok(self.check_memory_at_times()?);
        }
    }

    fn note_call_site(&mut self, slot: usize, number: i64) {
        // A preempted thread may stand within the instructions that a jump would replace.
        if !self.preemption.has_stepped {
            let Image { space, breakpoints, .. } = self.image();
            let is_free = |code| !breakpoints.as_mut().is_some_and(|it| it.has_entry_in(code));
            space.call_sites.note(&space.process, (slot, number), is_free);
        }
    }

    /// Records that the current thread returns from its call.
    fn note_return(&mut self, result: i64) {
        let (id, digest) = (self.current, self.digest);
        self.task().calls += 1;
        let thread = self.thread();
        let numbers = [std::mem::replace(&mut thread.previous, thread.call.number), thread.call.number];
        (thread.deadline, thread.written, thread.calls) = (None, 0, thread.calls + 1);
        (thread.step, thread.is_cut_short, thread.has_passed_point) = (None, false, false);
        if !self.effort.is_vast() {
            self.effects.push(Effect::Returned(Returned { thread: id, numbers, result, digest }));
        }
    }

    /// Brings the model up to date with what has happened in the loader.
    fn note(&mut self, id: Id, event: Event) {
        if !matches!(event, Event::Woken) {
            self.current = id;
        }
        let thread = self.threads.get_mut(&id).expect("a slot names a thread");
        match event {
            Event::Call(call) | Event::Answered(call, _) | Event::Parked(call, _) => {
                thread.position.call(call.number, self.clocks[0]);
                thread.spins = Spins::default();
            }
            Event::Woken | Event::Returned(_) | Event::Entered(_) => {}
            _ => thread.position.advance(),
        }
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
                self.end_trace(self.begin_trace(), &Err(Stop::Wait(Wait::Deadline)));
                deadline.inspect(|deadline| self.note_timer(deadline.saturating_sub(self.clocks[0])));
            }
            Event::Returned(result) => {
                self.end_trace(self.begin_trace(), &Ok(result));
                self.effort.count_call(id);
                self.note_return(result);
            }
            Event::Entered(entry) => {
                (thread.wait, thread.entry) = (Wait::Resume, Some(entry));
                self.stop_at_site();
            }
            Event::Preempted => thread.wait = Wait::Resume,
            Event::Spun(state) => self.note_spin(state),
            Event::Yielded => self.note_clock_poll(),
            Event::Fault { signal, code, address } => {
                thread.wait = Wait::Resume;
                self.fault(signal, code, address);
            }
        }
    }
}
