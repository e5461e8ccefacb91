//! How near a run came to breaking an invariant that allows something up to a bound, such as a wait. A search goes on from the
//! runs that came nearest (`observers/coverage/waypoints.rs`).

use std::cell::Cell;

use crate::observers::coverage::Waypoint;

/// The last share of a bound that was used, in sixteenths, until the coverage takes it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Nearness(Cell<Option<(Waypoint, u64)>>);

impl Nearness {
    /// Whether more was used than the bound allows.
    #[inline]
    pub(crate) fn exceeds(&self, invariant: Waypoint, used: u64, bound: u64) -> bool {
        if used > bound / 16 {
            self.0.set(Some((invariant, (used.saturating_mul(16) / bound.max(1)).min(15))));
        }
        used > bound
    }

    /// The last note. It is taken after each observation.
    #[inline]
    pub(crate) fn take(&self) -> Option<(Waypoint, u64)> {
        self.0.take()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_share_of_a_bound_is_noted() {
        let nearness = Nearness::default();
        let used = |time| (nearness.exceeds(Waypoint::KeepingUp, time, 1600), nearness.take());
        assert_eq!(used(100), (false, None));
        assert_eq!(used(250), (false, Some((Waypoint::KeepingUp, 2))));
        assert_eq!(used(1250), (false, Some((Waypoint::KeepingUp, 12))));
        assert_eq!(used(1600), (false, Some((Waypoint::KeepingUp, 15))));
        assert_eq!(used(u64::MAX), (true, Some((Waypoint::KeepingUp, 15))));
    }
}
