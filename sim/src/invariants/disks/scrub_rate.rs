//! Scrub rate: the scrubber stays within its budget of reads.
//!
//! 1. In any second it starts at most as many reads as its budget allows, also across restarts. The second is measured
//!    by the replica's monotonic clock, which is the only one that the replica can use.
//! 2. It has one read in progress at a time.
//! 3. On a disk with a bandwidth, the replica's other reads and its syncs, for which clients wait, end only a little later
//!    because of it: by no more than the time that a read of eight entries takes. A budget of reads alone does not
//!    guarantee that, since a read can be large.
//!
//! Source: this project's reference protocol, after background scrubbing with a budget of reads per second in storage
//! systems. Rule 3 is not owed while the disk is slow or failing.

use educe::Educe;

use crate::base::ids::{REPLICAS_MAX, ReplicaSet};
use crate::base::time::{SECOND, Time};
use crate::base::words::time;
use crate::config::spec::Config;
use crate::invariants::support::{Context, Invariant, Violation, kinds};
use crate::protocol::observation::Observation;

/// The invariant's name.
pub const NAME: &str = "scrub_rate";
const INTERESTS: u128 = kinds::SCRUB_READ | kinds::SCRUB_READ_DONE | kinds::CRASHED | kinds::HELD_UP_BY_SCRUBBER;
/// The largest read of a scrubber that others can wait for, in entries.
const ENTRIES_MAX: u64 = 8;

#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub(in crate::invariants) struct ScrubRate {
    budget: usize,
    /// Per replica, a ring of the start times of its last reads, as many as the budget allows in a second.
    times: [Vec<Option<Time>>; REPLICAS_MAX],
    /// Per replica, the index of the oldest time in its ring.
    oldest: [usize; REPLICAS_MAX],
    /// The replicas with a read in progress.
    reading: ReplicaSet,
    /// The longest time that other reads and syncs may wait for the scrubber.
    wait_max: Time,
}

impl Invariant for ScrubRate {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "Scrub rate: the scrubber stays within its budget of reads.";
    const INTERESTS: u128 = INTERESTS;

    fn promised(config: &Config, _: ReplicaSet) -> bool {
        config.cluster.scrub_iops > 0
    }

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        self.budget = config.cluster.scrub_iops as usize;
        self.times.iter_mut().for_each(Vec::clear);
        self.oldest = [0; REPLICAS_MAX];
        self.reading = ReplicaSet::default();
        self.wait_max = config.disk.operation_max(ENTRIES_MAX * config.cluster.entry_bytes_max());
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let (id, at) = (context.id, context.id.index());
        let clock = match context.seen.what {
            Observation::ScrubRead { clock, .. } => clock,
            Observation::HeldUpByScrubber { by } => {
                return if by > self.wait_max && context.me.sound { self.holds_up(context, by) } else { None };
            }
            _ => {
                self.reading.0 &= !(1 << at);
                return None;
            }
        };
        let twice = self.reading.has(id);
        self.reading.insert(id);
        if self.times[at].len() != self.budget {
            self.times[at].resize(self.budget, None);
        }
        let before = match self.times[at].get_mut(self.oldest[at]) {
            Some(oldest) => oldest.replace(clock),
            None => Some(clock),
        };
        self.oldest[at] = (self.oldest[at] + 1) % self.budget.max(1);
        if let Some(before) = before.filter(|before| clock < before + SECOND) {
            return context.violation(
                NAME,
                "more reads in a second than the budget",
                format!("{id} starts at most {} scrub reads in any second", self.budget),
                format!("it started {} between {} and {} of its clock", self.budget + 1, time(before), time(clock)),
            );
        }
        twice.then_some(())?;
        context.violation(
            NAME,
            "two reads at a time",
            format!("{id} waits for a scrub read to end before it starts the next one"),
            "it started another one before the end".to_owned(),
        )
    }
}

impl ScrubRate {
    fn holds_up(&self, context: &Context<'_>, by: Time) -> Option<Box<Violation>> {
        let (id, wait_max) = (context.id, self.wait_max);
        context.violation(
            NAME,
            "clients wait for the scrubber",
            format!("the reads of {id}'s scrubber delay its other reads and its syncs by at most {}", time(wait_max)),
            format!("they delayed one by {}", time(by)),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::{SCRUB_IOPS, Script};
    use Observation as O;

    fn read(clock: Time) -> Observation {
        O::ScrubRead { zone: 0, record: 0, records: 1, clock }
    }

    #[test]
    fn as_many_reads_as_the_budget_allows_pass_and_one_more_is_caught() {
        let mut script = Script::new();
        for second in 0..3 {
            for part in 0..SCRUB_IOPS {
                script.scrub(1, 0, 0..1, second * SECOND + Time::from(part));
            }
        }
        let mut script = Script::new();
        for part in 0..SCRUB_IOPS {
            script.scrub(1, 0, 0..1, 7 + Time::from(part));
        }
        script.scrub(2, 0, 0..1, SECOND);
        script.ok(1, O::Crashed);
        script.caught(1, read(SECOND + 6), NAME, "more reads in a second than the budget");
    }

    #[test]
    fn other_work_waits_for_a_small_read_and_no_longer() {
        let mut config = Script::config();
        config.disk.bandwidth = 1_000_000;
        let wait_max = config.disk.latency_max + 8 * 352 * 1000;
        let mut script = Script::with_config(&config);
        script.ok(1, O::HeldUpByScrubber { by: wait_max });
        script.caught(1, O::HeldUpByScrubber { by: wait_max + 1 }, NAME, "clients wait for the scrubber");
        script.ok(1, O::Conditions { hears: ReplicaSet(0b111), sound: false, delay: 0 });
        script.ok(1, O::HeldUpByScrubber { by: wait_max + 1 });
    }

    #[test]
    fn two_reads_at_a_time_are_caught() {
        let mut script = Script::new();
        script.ok(0, read(0));
        script.ok(0, O::Crashed);
        script.ok(0, read(SECOND));
        script.caught(0, read(2 * SECOND), NAME, "two reads at a time");
    }
}
