//! The clocks and the timers of servers, for reports and for the search.

use std::collections::BTreeSet;

use crate::base::time::Time;

/// What the machines of servers tell about time. It is not part of the digest.
#[derive(Clone, Debug)]
pub struct Timing {
    /// How many times as fast as the world's time their clocks run.
    pub speed: Time,
    /// The lengths of the long timers that the servers have set, in whole seconds.
    pub timers: BTreeSet<u32>,
    /// The seconds from a restart until the cluster worked again, if that was long after the faults.
    pub slow_recovery: Option<u32>,
}

impl Default for Timing {
    fn default() -> Self {
        Timing { speed: 1, timers: BTreeSet::new(), slow_recovery: None }
    }
}
