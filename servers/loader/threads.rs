//! The calls that the loader answers by itself, since asking vopr takes two task switches: sleeps, private futexes, and polls
//! of an epoll that has no events. These are most calls of a server.
//!
//! The loader handles only the plain forms, and logs all that it does. vopr reads the log and keeps the whole truth.

use core::sync::atomic::{Ordering::SeqCst, compiler_fence};

use super::clocks::{self, SECOND};
use super::linux::call;
use super::protocol::register::{R8, R9, R10, RAX, RDI, RDX, RSI};
use super::protocol::{EVENTS_MAX, RawEvent, TURN_CALLS, Turn, WAITERS, Waiter, event, keeps_turn};
use super::switch::{context, enter};
use super::{done, obey};

const FUTEX_WAIT: u32 = 128;
const FUTEX_WAKE: u32 = 129;
const FUTEX_WAIT_BITSET: u32 = 137;
const FUTEX_WAKE_BITSET: u32 = 138;
const FUTEX_CLOCK_REALTIME: u32 = 256;
const EAGAIN: i64 = -11;
const ETIMEDOUT: i64 = -110;
const NEVER: u64 = u64::MAX;
/// A call logs at most so many events besides the threads that it wakes. One more must fit for the call after it.
const EVENTS_PER_CALL: usize = 3;

struct State {
    turn: Turn,
    /// The number and the arguments of the running thread's latest call.
    call: [u64; 7],
    events: [RawEvent; EVENTS_MAX],
    logged: usize,
}

static mut STATE: core::mem::MaybeUninit<State> = core::mem::MaybeUninit::zeroed();

/// Each function of this file that is public takes the state once, and all but `current` never return.
fn state() -> &'static mut State {
    // SAFETY: there is one thread, and `begin` writes the turn before anything reads it.
    unsafe { &mut *(&raw mut STATE).cast::<State>() }
}

/// The slot of the running thread.
pub fn current() -> usize {
    state().turn.slot
}

pub fn begin(turn: Turn) -> ! {
    clocks::set(&turn);
    let state = state();
    (state.turn, state.logged) = (turn, 0);
    state.resume(turn.result)
}

/// A signal of zero stands for a thread that has read a clock so often that it may be waiting for a time.
pub fn on_fault(signal: i32, code: i32, address: u64) -> ! {
    let state = state();
    state.call = [0, code as u64, address, 0, 0, 0, 0];
    state.log(event::FAULT, state.turn.slot, signal as u64);
    state.report()
}

pub fn end_turn() -> ! {
    state().report()
}

pub fn ask_vopr() -> ! {
    let state = state();
    state.log(event::CALL, state.turn.slot, 0);
    state.report()
}

pub fn on_call(number: u64) -> ! {
    if number == clocks::POLLED {
        on_fault(0, 0, 0);
    }
    let state = state();
    // SAFETY: the context of the running thread was just saved.
    let at = |register: usize| unsafe { (*context(state.turn.slot)).registers[register] };
    state.call = [number, at(RDI), at(RSI), at(RDX), at(R10), at(R8), at(R9)];
    // `ask_vopr` reads the call if an argument turns out to be a bad pointer.
    compiler_fence(SeqCst);
    let slot = state.turn.slot;
    let ends_turn = state.draw(TURN_CALLS) == 0 && !keeps_turn(number);
    let gives_way = match state.shortcut() {
        Some(Outcome::Answered(result)) => {
            state.log(event::ANSWERED, slot, result as u64);
            state.waiters()[slot] = Waiter { due: 1, result, ..Waiter::default() };
            if !ends_turn && state.has_room(0) {
                state.switch_to(slot);
            }
            true
        }
        Some(Outcome::Parked(waiter)) => {
            state.log(event::PARKED, slot, waiter.due.wrapping_sub(1));
            state.waiters()[slot] = waiter;
            true
        }
        None => {
            state.log(event::CALL, slot, 0);
            // The call will probably wait, so the other threads can just as well run first.
            ends_turn || matches!(number, call::EPOLL_WAIT | call::EPOLL_PWAIT)
        }
    };
    if gives_way && state.turn.may_switch && state.has_room(0) {
        let now = state.turn.clocks[0];
        if let Some(next) = state.choose(|waiter| waiter.due.wrapping_sub(1) <= now) {
            state.switch_to(next);
        }
    }
    state.report()
}

enum Outcome {
    Answered(i64),
    Parked(Waiter),
}

/// Reads the program's memory. A bad address ends in `ask_vopr`, so nothing may have been changed before.
fn peek<T: Copy>(address: u64) -> Option<T> {
    // SAFETY: the address is aligned, all bit patterns are numbers, and a fault is caught.
    (address != 0 && address.is_multiple_of(align_of::<T>() as u64))
        .then(|| unsafe { (address as *const T).read_volatile() })
}

impl State {
    fn waiters(&mut self) -> &mut [Waiter] {
        // SAFETY: the table has room for all slots, and only this file uses it.
        unsafe { core::slice::from_raw_parts_mut(WAITERS as *mut Waiter, self.turn.slots) }
    }

    fn log(&mut self, kind: u64, slot: usize, value: u64) {
        let [number, first, second, third, fourth, fifth, sixth] = self.call;
        self.events[self.logged] =
            [kind | (slot as u64) << 8, value, number, first, second, third, fourth, fifth, sixth];
        self.logged += 1;
    }

    fn has_room(&self, woken: usize) -> bool {
        self.logged + woken + EVENTS_PER_CALL <= EVENTS_MAX
    }

    fn report(&mut self) -> ! {
        done(clocks::readings(), &self.events[..self.logged]);
        obey()
    }

    /// A number below the bound, from a linear congruential generator.
    fn draw(&mut self, bound: u64) -> u64 {
        self.turn.seed = self.turn.seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        ((self.turn.seed >> 32) * bound) >> 32
    }

    /// The slot of a random waiter of those that fit.
    fn choose(&mut self, fits: impl Fn(&Waiter) -> bool) -> Option<usize> {
        let count = self.waiters().iter().filter(|waiter| fits(waiter)).count();
        let chosen = self.draw(count as u64) as usize;
        self.waiters().iter().enumerate().filter(|(_, waiter)| fits(waiter)).nth(chosen).map(|(slot, _)| slot)
    }

    fn switch_to(&mut self, slot: usize) -> ! {
        let result = self.waiters()[slot].result;
        self.log(event::RETURNED, slot, result as u64);
        self.turn.slot = slot;
        self.resume(Some(result))
    }

    fn resume(&mut self, result: Option<i64>) -> ! {
        let slot = self.turn.slot;
        self.waiters()[slot] = Waiter::default();
        if let Some(result) = result {
            // SAFETY: the slot is in the table.
            unsafe { (*context(slot)).registers[RAX] = result as u64 };
        }
        enter(slot)
    }

    fn shortcut(&mut self) -> Option<Outcome> {
        let [number, first, second, third, fourth, ..] = self.call;
        let sleep = |deadline: u64| Outcome::Parked(Waiter { due: deadline + 1, ..Waiter::default() });
        match number {
            call::FUTEX => self.futex(),
            call::NANOSLEEP => self.deadline(first, 0).map(sleep),
            // A relative time, on the wall clock or the monotonic clock.
            call::CLOCK_NANOSLEEP if first as u32 <= 1 && second as u32 == 0 => self.deadline(third, 0).map(sleep),
            call::EPOLL_WAIT | call::EPOLL_PWAIT => {
                let is_plain =
                    third as i32 > 0 && fourth as i32 == 0 && (number == call::EPOLL_WAIT || self.call[5] == 0);
                (is_plain && self.turn.quiet_epoll == Some(first as u32)).then_some(Outcome::Answered(0))
            }
            _ => None,
        }
    }

    /// The deadline for a `timespec` that counts from `since`, unless it is invalid or has passed.
    fn deadline(&self, address: u64, since: u64) -> Option<u64> {
        let [seconds, nanoseconds] =
            peek::<[u64; 2]>(address).filter(|[whole, part]| *whole as i64 >= 0 && *part < SECOND)?;
        let span = seconds.saturating_mul(SECOND).saturating_add(nanoseconds).saturating_sub(since);
        (span > 0).then(|| self.turn.clocks[0].saturating_add(span).min(NEVER - 1))
    }

    fn futex(&mut self) -> Option<Outcome> {
        let [_, address, operation, value, time, _, bits] = self.call;
        let is_wall = operation as u32 & FUTEX_CLOCK_REALTIME != 0;
        let operation = operation as u32 & !FUTEX_CLOCK_REALTIME;
        let has_bits = matches!(operation, FUTEX_WAIT_BITSET | FUTEX_WAKE_BITSET);
        let bits = u64::from(if has_bits { bits as u32 } else { u32::MAX });
        match operation {
            _ if bits == 0 => None,
            FUTEX_WAIT | FUTEX_WAIT_BITSET if peek::<u32>(address)? != value as u32 => Some(Outcome::Answered(EAGAIN)),
            FUTEX_WAIT | FUTEX_WAIT_BITSET => {
                let since = if has_bits { self.turn.clocks[usize::from(is_wall)] } else { 0 };
                let deadline = if time == 0 { NEVER } else { self.deadline(time, since)? };
                Some(Outcome::Parked(Waiter { due: deadline.wrapping_add(1), result: ETIMEDOUT, address, bits }))
            }
            FUTEX_WAKE | FUTEX_WAKE_BITSET => {
                let fits = |waiter: &Waiter| waiter.address == address && waiter.bits & bits != 0;
                let count =
                    self.waiters().iter().filter(|waiter| fits(waiter)).count().min((value as i32).max(1) as usize);
                if !self.has_room(count) {
                    return None;
                }
                for _ in 0..count {
                    let slot = self.choose(fits)?;
                    self.waiters()[slot] = Waiter { due: 1, ..Waiter::default() };
                    self.log(event::WOKEN, slot, 0);
                }
                Some(Outcome::Answered(count as i64))
            }
            _ => None,
        }
    }
}
