//! The time on which a quorum of clocks agrees, by Marzullo's algorithm (Marzullo and Owicki, "Maintaining the Time in a
//! Distributed System", 1984).
//!
//! Each answer of another replica becomes an interval that contains the true time if the other's clock is correct. An
//! interval grows with its age, since clocks drift. The agreed interval is the one that most clocks have in common. It is
//! valid if these are a clock quorum, including this replica, and if this replica's own clock is within the tolerance
//! of it. The agreed time is the own wall clock, limited to the interval.
//!
//! Intervals are stored as differences to the monotonic clock, which is never set. Left out: the rate of the clocks is
//! assumed to be correct within 1 %, and not measured.

use sim::base::ids::REPLICAS_MAX;
use sim::config::spec::Cluster;
use sim::{ReplicaId, ReplicaSet, Time};

use crate::bugs::{Bugs, PlantedBug};

/// The drift of a clock is at most one part in this many.
const DRIFT: Time = 100;

/// What the clocks of a replica show, in nanoseconds.
#[derive(Clone, Copy, Debug)]
pub struct Clocks {
    /// The time since the replica started, which is never set.
    pub monotonic: Time,
    /// The time of day, which can jump.
    pub wall: Time,
}

/// A new agreement on the time.
#[derive(Clone, Copy, Debug)]
pub struct Agreed {
    /// The agreed time minus that of the replica's wall clock, in nanoseconds.
    pub offset: i64,
    /// How much the agreed time can be wrong, in nanoseconds.
    pub uncertainty: Time,
}

/// Computes the time on which the clocks of a cluster agree.
pub trait Agreement: Clone {
    /// The agreement of a replica that starts.
    fn new(id: ReplicaId, cluster: &Cluster, bugs: Bugs, clocks: Clocks) -> Self;

    /// Learns that the wall clock of `from` showed `wall` at some time between `asked` and now. Returns whether that was of
    /// use.
    fn learn(&mut self, clocks: Clocks, from: ReplicaId, asked: Time, wall: Time) -> bool;

    /// Computes the agreement from what was learnt. `None` if there is no new one.
    fn agree(&mut self, clocks: Clocks, members: ReplicaSet) -> Option<Agreed>;

    /// The agreed time, as long as it is valid.
    fn time(&mut self, clocks: Clocks) -> Option<Time>;

    /// Ends an epoch of the cluster's configuration.
    fn end_epoch(&mut self) {}
}

/// The agreement of the reference protocol.
#[derive(Clone, Debug)]
pub struct Marzullo {
    ping: Time,
    epoch: Time,
    tolerance: Time,
    /// The number of clocks that may lie.
    byzantine: u8,
    bugs: Bugs,
    /// The best answer of each replica in this epoch.
    samples: [Option<Sample>; REPLICAS_MAX],
    /// The agreed interval, and until when it is valid.
    agreed: Option<(Interval, Time)>,
}

/// A replica's answer.
#[derive(Clone, Copy, Debug)]
struct Sample {
    asked: Time,
    /// The minimum and the maximum of its wall clock minus the local monotonic clock.
    bounds: Interval,
}

impl Sample {
    /// The bounds at a later time. Both clocks have drifted since.
    fn at(self, now: Time) -> Interval {
        self.bounds.widened((now - self.asked) / DRIFT)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Interval {
    low: i64,
    high: i64,
}

impl Interval {
    fn width(self) -> i64 {
        self.high.saturating_sub(self.low)
    }

    fn widened(self, by: Time) -> Self {
        let by = signed(by);
        Interval { low: self.low.saturating_sub(by), high: self.high.saturating_add(by) }
    }

    fn has(self, point: i64) -> bool {
        (self.low..=self.high).contains(&point)
    }
}

fn signed(time: Time) -> i64 {
    i64::try_from(time).unwrap_or(i64::MAX)
}

impl Agreement for Marzullo {
    fn new(_: ReplicaId, cluster: &Cluster, bugs: Bugs, _: Clocks) -> Self {
        Marzullo {
            ping: cluster.clock_ping,
            epoch: cluster.clock_epoch,
            tolerance: cluster.clock_tolerance,
            byzantine: cluster.byzantine,
            bugs,
            samples: [None; REPLICAS_MAX],
            agreed: None,
        }
    }

    fn learn(&mut self, clocks: Clocks, from: ReplicaId, asked: Time, wall: Time) -> bool {
        let now = clocks.monotonic;
        // An answer that took too long is too inaccurate.
        if now - asked > self.tolerance {
            return false;
        }
        let at = |monotonic: Time| signed(wall).saturating_sub(signed(monotonic));
        let sample = Sample { asked, bounds: Interval { low: at(now), high: at(asked) } };
        let kept = &mut self.samples[from.index()];
        if kept.is_none_or(|kept| sample.bounds.width() < kept.bounds.width()) {
            *kept = Some(sample);
        }
        true
    }

    fn agree(&mut self, clocks: Clocks, members: ReplicaSet) -> Option<Agreed> {
        let (own, now) = (own(clocks), clocks.monotonic);
        // At most one interval of each other replica, and its own.
        let mut sources = [Interval { low: own, high: own }.widened(self.tolerance); REPLICAS_MAX];
        let mut count = 1;
        // After a pause, the samples of this epoch may be long outdated.
        let drops_old_samples =
            !self.bugs.on(PlantedBug::SamplesOutlivePause) && !self.bugs.on(PlantedBug::StaleSamplesKept);
        let age_max = if drops_old_samples { self.epoch + self.ping } else { Time::MAX };
        let of_members = members.iter().filter_map(|member| self.samples[member.index()]);
        for sample in of_members.filter(|sample| now - sample.asked <= age_max) {
            sources[count] = sample.at(now).widened(self.tolerance);
            count += 1;
        }
        let ended_count = self.bugs.on(PlantedBug::MarzulloEndedIntervalsCount);
        let (agreeing, bounds) = marzullo(&sources[..count], ended_count);
        let one_clock_less = usize::from(self.bugs.on(PlantedBug::ClockQuorumMinusOne));
        if agreeing < sim::config::spec::clock_quorum(members.len(), self.byzantine) - one_clock_less {
            return None;
        }
        let near = bounds.widened(self.tolerance).has(own) || self.bugs.on(PlantedBug::ClockToleranceIgnored);
        let valid = if self.bugs.on(PlantedBug::AgreementExpiresEarly) { self.epoch / 2 } else { 2 * self.epoch };
        self.agreed = near.then_some((bounds, now + valid));
        let offset = bounds.low + bounds.width() / 2 - own;
        near.then_some(Agreed { offset, uncertainty: (bounds.width() / 2).unsigned_abs() })
    }

    fn time(&mut self, clocks: Clocks) -> Option<Time> {
        let (Interval { low, high }, _) = self.agreed.filter(|(_, until)| clocks.monotonic <= *until)?;
        Some(clocks.monotonic.saturating_add_signed(own(clocks).clamp(low, high)))
    }

    fn end_epoch(&mut self) {
        if !self.bugs.on(PlantedBug::StaleSamplesKept) {
            self.samples = [None; REPLICAS_MAX];
        }
    }
}

/// The wall clock minus the monotonic clock.
fn own(clocks: Clocks) -> i64 {
    signed(clocks.wall) - signed(clocks.monotonic)
}

/// The interval that most sources have in common, and the number of these sources; of several such intervals, the
/// narrowest.
fn marzullo(sources: &[Interval], ended_count: bool) -> (usize, Interval) {
    let mut edges = [(0, false); 2 * REPLICAS_MAX];
    let edges = &mut edges[..2 * sources.len()];
    for (pair, source) in edges.as_chunks_mut::<2>().0.iter_mut().zip(sources) {
        // At equal positions, intervals begin before others end: they have that position in common.
        pair[0] = (source.low, false);
        pair[1] = (source.high, true);
    }
    edges.sort_unstable();
    let (mut count, mut best) = (0, (0, Interval { low: 0, high: 0 }));
    for (index, (low, ends)) in edges.iter().enumerate() {
        if *ends {
            count -= usize::from(!ended_count);
            continue;
        }
        count += 1;
        let common = Interval { low: *low, high: edges[index + 1].0 };
        if count > best.0 || count == best.0 && common.width() < best.1.width() {
            best = (count, common);
        }
    }
    best
}

#[cfg(test)]
mod tests {
    use super::*;

    fn agreement(sources: &[(i64, i64)]) -> (usize, i64, i64) {
        let sources: Vec<_> = sources.iter().map(|(low, high)| Interval { low: *low, high: *high }).collect();
        let (count, Interval { low, high }) = marzullo(&sources, false);
        (count, low, high)
    }

    #[test]
    fn most_sources_win_and_of_several_such_intervals_the_narrowest() {
        assert_eq!(agreement(&[(8, 12), (11, 13), (10, 12)]), (3, 11, 12));
        assert_eq!(agreement(&[(8, 12), (11, 13), (14, 15)]), (2, 11, 12));
        assert_eq!(agreement(&[(8, 9), (8, 12), (10, 12)]), (2, 8, 9));
        assert_eq!(agreement(&[(0, 10), (3, 4), (20, 30)]), (2, 3, 4));
        assert_eq!(agreement(&[(0, 5), (5, 9)]), (2, 5, 5), "intervals that touch agree");
        assert_eq!(agreement(&[(0, 10), (5, 20), (18, 30)]), (2, 18, 20));
        assert_eq!(agreement(&[(1, 2)]), (1, 1, 2));
    }

    #[test]
    fn an_answer_contains_the_time_of_a_clock_that_drifts_as_much_as_is_allowed() {
        let asked: i64 = 5_000_000;
        let sample = Sample { asked: asked as Time, bounds: Interval { low: 70, high: 90 } };
        for age in [0, 1_000, 1_000_000, 100_000_000] {
            let drifted = age / DRIFT as i64;
            let bounds = sample.at((asked + age) as Time);
            assert!(bounds.has(70 - drifted) && bounds.has(90 + drifted), "after {age} ns");
            assert!(!bounds.has(69 - drifted) && !bounds.has(91 + drifted), "no wider after {age} ns");
        }
    }
}
