//! Preempts a thread that waits for another one without any system call.
//!
//! A timer finds such a thread, but must not decide where it stops. If its registers and its memory come back to the same
//! values, it stops at one fixed state of that cycle, so the time for which it has spun leaves no trace.
//!
//! A loop that counts its rounds has no such cycle. It is stopped at a fixed instruction instead of ending the run. Only its
//! count then differs between replays, and the timeline says so.

use sim::base::time::MICROSECOND;

use crate::kernel::{Effect, Halt, Machine, Wait};
use crate::process::{BUSY_MILLISECONDS, Event, Probe};

/// A thread that computes for so many ticks without a system call waits for something.
const TICKS_MAX: u64 = 3_000 / BUSY_MILLISECONDS;
const TICKS_PER_MEMORY_CHECK: u64 = 100 / BUSY_MILLISECONDS;
/// A thread is stepped so often for each tick that it has computed. That slows a long computation by about a tenth.
const STEPS_PER_TICK: u64 = 64;
/// Its pause doubles so often, up to more than a second.
const DOUBLINGS: u32 = 17;
/// After so many pauses, which take minutes, nothing will end its loop.
const SPINS_MAX: u32 = 200;

/// How often in a row a thread was preempted in the same state.
#[derive(Clone, Default)]
pub(in crate::kernel) struct Spins {
    state: u64,
    count: u32,
}

impl Machine {
    /// Whether another thread, another process or a timer's handler could end a loop of the current process.
    fn has_company(&mut self) -> bool {
        let image = self.image();
        image.threads.iter().flatten().count() > 1
            || image.space.regions().any(|(_, source)| source.is_some_and(|it| it.is_shared))
            || !self.task().timers.is_empty()
    }

    /// The timer has stopped the thread of a slot, so many times in this turn. Returns the event with which the turn ends.
    pub(in crate::kernel) fn on_busy(&mut self, slot: usize, ticks: u64) -> Result<Option<Event>, Halt> {
        if ticks.is_multiple_of(TICKS_PER_MEMORY_CHECK) {
            self.check_memory()?;
        }
        let is_last = ticks == TICKS_MAX;
        if !(is_last || ticks > 1 && ticks.is_power_of_two()) {
            return Ok(None);
        }
        let has_other_threads = self.has_company();
        if has_other_threads && self.thread().spins.count < SPINS_MAX {
            let steps = (STEPS_PER_TICK * ticks) as usize;
            if let Some(state) = Probe::new(&mut self.image().space, slot).stop_in_cycle(steps)? {
                return Ok(Some(Event::Spun(state)));
            }
            if (is_last || !self.task().counting_loops.is_empty())
                && let Some(address) = Probe::new(&mut self.image().space, slot).stop_in_loop(steps)?
                && (is_last || self.task().counting_loops.contains(&address))
            {
                self.note_counting_loop(address);
                return Ok(Some(Event::Spun(address)));
            }
        }
        if is_last { Err(Halt::Computing { program: self.program_name(), has_other_threads }) } else { Ok(None) }
    }

    fn note_counting_loop(&mut self, address: u64) {
        if self.task().counting_loops.insert(address) {
            let place = self.place_of_instruction(address);
            let remark = format!(
                "vopr: a thread spins at {place}, and is preempted; what that loop counts may differ in a replay"
            );
            let process = self.thread().process;
            self.effects.push(Effect::Line(process, 0, remark));
        }
    }

    /// The current thread was preempted in this state. It pauses, so that the others run and time passes.
    pub(in crate::kernel) fn note_spin(&mut self, state: u64) {
        // It probably waits for a held thread, and each of its rounds takes real milliseconds.
        self.release_from_functions();
        let now = self.clocks[0];
        let thread = self.thread();
        let count = if thread.spins.state == state { thread.spins.count + 1 } else { 0 };
        thread.spins = Spins { state, count };
        thread.deadline = Some(now + ((10 * MICROSECOND) << count.min(DOUBLINGS)));
        thread.wait = Wait::Yielded;
    }
}
