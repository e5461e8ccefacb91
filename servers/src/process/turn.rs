//! A turn of a process: vopr resumes one thread, and the loader reports what its threads have done.

use sim::Time;

use super::Process;
use super::protocol::{HAS_READ_WALL_CLOCK, Header, RawEvent, SLOTS, Turn, WAITERS, Waiter, event, report};

/// A system call that a thread is suspended in.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Call {
    pub number: i64,
    pub arguments: [u64; 6],
}

/// What has happened to a thread. `protocol::event` describes each kind.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Event {
    Call(Call),
    Parked(Call, Option<Time>),
    Answered(Call, i64),
    Woken,
    Returned(i64),
    Fault {
        signal: i32,
        code: i32,
        address: u64,
    },
    /// It has read a clock so often that it may be waiting for a time.
    Yielded,
    /// It has stopped at this entry of its program's functions. vopr adds this event itself.
    Entered(usize),
    /// vopr has stopped it between two instructions.
    Preempted,
    /// The same, since it spins in a state with this hash.
    Spun(u64),
}

/// A thread has got `SIGTRAP`, with this code and address.
#[derive(Clone, Copy)]
pub(crate) struct Trap {
    pub slot: usize,
    pub code: i32,
    pub address: u64,
}

pub(crate) enum Report {
    /// The thread of this slot is still computing. The turn waits for [`Process::leave_trap`].
    Busy(usize),
    /// The turn waits for [`Process::leave_trap`].
    Trap(Trap),
    /// The turn is over. Each event comes with the slot of its thread.
    Done { readings: u64, events: Vec<(usize, Event)> },
}

impl Process {
    pub(crate) fn begin_turn(&mut self, turn: &Turn) {
        self.order(&turn.encode());
    }

    pub(crate) fn next_report(&mut self) -> Result<Report, String> {
        let [kind, readings, count]: Header = self.receive()?;
        if kind == report::BUSY {
            return Ok(Report::Busy(readings as usize % SLOTS));
        } else if kind == report::TRAP {
            let (slot, code) = (readings as usize % SLOTS, (readings >> 32) as i32);
            return Ok(Report::Trap(Trap { slot, code, address: count }));
        }
        let events = (0..count).map(|_| self.receive().map(decode)).collect::<Result<_, _>>()?;
        Ok(Report::Done { readings, events })
    }

    pub(crate) fn has_read_wall_clock(&self) -> bool {
        self.integer(HAS_READ_WALL_CLOCK) != Ok(0)
    }

    /// Tells the loader that vopr has ended the wait of a thread, so that only vopr resumes the thread.
    pub(crate) fn unpark(&self, slot: usize) {
        let _ = self.write(WAITERS + (slot * size_of::<Waiter>()) as u64, &[0; size_of::<Waiter>()]);
    }
}

fn decode([head, value, number, arguments @ ..]: RawEvent) -> (usize, Event) {
    let call = Call { number: number as i64, arguments };
    let event = match head & 0xFF {
        event::PARKED => Event::Parked(call, (value != u64::MAX).then_some(value)),
        event::ANSWERED => Event::Answered(call, value as i64),
        event::WOKEN => Event::Woken,
        event::RETURNED => Event::Returned(value as i64),
        event::FAULT if value == 0 => Event::Yielded,
        event::FAULT => Event::Fault { signal: value as i32, code: arguments[0] as i32, address: arguments[1] },
        _ => Event::Call(call),
    };
    ((head >> 8) as usize % SLOTS, event)
}
