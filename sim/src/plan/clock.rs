//! The time of a plan. For a deployment it may differ from the world's: the plan can wait for a test's traffic, and it
//! stands still while the run lingers.

use crate::base::time::Time;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PlanClock {
    /// How far the world's time is ahead.
    pub shift: i64,
    /// The time at which the clock last stood still.
    pub floor: Time,
    /// Whether the plan has not begun. No action is queued, and no trigger counts.
    pub is_waiting: bool,
}

impl PlanClock {
    /// The plan's time at this time of the world.
    pub(crate) fn at(self, now: Time) -> Time {
        now.saturating_add_signed(-self.shift).max(self.floor)
    }

    /// The world's time at this time of the plan.
    pub(crate) fn due(self, at: Time) -> Time {
        at.saturating_add_signed(self.shift)
    }
}
