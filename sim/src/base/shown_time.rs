//! The clock that people are shown. The clocks of servers may run faster than the world's time, and only theirs mean something to a user.

use std::cell::Cell;

use crate::base::time::Time;

thread_local! {
    static SPEED: Cell<Time> = const { Cell::new(1) };
}

/// From now on, this thread writes times as on clocks that run so many times as fast. It has to be 1 during a run, whose texts are
/// stored.
pub fn show_times_at(speed: Time) {
    SPEED.set(speed.max(1));
}

/// A time of the world on the clock that is shown.
pub fn shown(time: Time) -> Time {
    time.saturating_mul(SPEED.get())
}
