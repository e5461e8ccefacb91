//! A timer that counts how often it has expired.

use sim::Time;

#[derive(Clone, Copy, Default)]
pub(crate) struct Timer {
    pub is_wall: bool,
    /// Its first expiry that was not read, by the monotonic clock. It may lie before that began.
    pub due: Option<i128>,
    pub period: Time,
    /// How often it was set or read.
    pub edges: u64,
}

impl Timer {
    pub(crate) fn has_expired(&self, now: Time) -> bool {
        self.due.is_some_and(|due| due <= now.into())
    }

    /// How often it has expired since the last call, if at all.
    pub(crate) fn take(&mut self, now: Time) -> Option<u64> {
        let (now, period) = (i128::from(now), i128::from(self.period));
        let due = self.due.take_if(|due| *due <= now)?;
        let count = 1 + (now - due).checked_div(period).unwrap_or(0);
        self.due = (period > 0).then_some(due + count * period);
        self.edges += 1;
        Some(count as u64)
    }
}
