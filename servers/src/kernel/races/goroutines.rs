//! Holds a goroutine. Holding its thread would stop all goroutines that share the processor, so vopr asks the runtime to
//! preempt it, in the way that the runtime's own monitor does, each time that it returns to its point too early.

use sim::Time;

use crate::functions::STACK_PREEMPT;
use crate::process::Process;
use crate::process::register::{FS, RSP};

const R14: usize = 6;
/// The place of `stackguard0` in a goroutine, behind the bounds of its stack.
const GUARD: u64 = 16;

/// The address of the goroutine that a thread runs. It is in a register since Go 1.17.
pub(super) fn current(process: &Process, slot: usize) -> Option<u64> {
    let registers = process.context(slot).ok()?.registers;
    let [of_thread] = process.words(registers[FS].wrapping_sub(8)).unwrap_or_default();
    let has_stack = |it: &u64| process.words(*it).is_ok_and(|[low, high]| (low..high).contains(&registers[RSP]));
    [of_thread, registers[R14]].into_iter().find(has_stack)
}

/// `flag` is the place of its field `preempt`. The thread has to get `SIGURG` then.
pub(super) fn ask_to_yield(process: &Process, goroutine: u64, flag: u64) -> Result<(), String> {
    process
        .write(goroutine + flag, &[1])
        .and(process.write_words(goroutine + GUARD, &[STACK_PREEMPT]))
        .map_err(super::lost)
}

/// For how long the thread stands still before the other goroutines run again, so long into a hold.
pub(super) fn slice(elapsed: Time, span: Time) -> Time {
    (elapsed / 2).max(span.div_ceil(32)).min(span - elapsed)
}
