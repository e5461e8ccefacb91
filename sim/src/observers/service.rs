//! The service that the clients get, in simulated time: requests answered per second, how long an answer takes, and the
//! longest outage. It judges nothing, and is not part of the digest.

use serde::{Deserialize, Serialize};

use crate::base::ids::ClientId;
use crate::base::time::{MICROSECOND, SECOND, Time};

/// The number of buckets of a histogram: four for each power of two microseconds, up to more than a minute.
const BUCKETS: usize = 4 * 26;

/// A histogram of times, with an error of at most a quarter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "Vec<u32>", from = "Vec<u32>")]
pub struct Times([u32; BUCKETS]);

impl From<Times> for Vec<u32> {
    fn from(times: Times) -> Self {
        times.0.to_vec()
    }
}

impl From<Vec<u32>> for Times {
    fn from(counts: Vec<u32>) -> Self {
        let mut times = Times::default();
        times.0.iter_mut().zip(counts).for_each(|(to, count)| *to = count);
        times
    }
}

impl Default for Times {
    fn default() -> Self {
        Times([0; BUCKETS])
    }
}

impl Times {
    /// Counts a time.
    pub fn add(&mut self, time: Time) {
        let micros = (time / MICROSECOND).max(4);
        let power = micros.ilog2();
        let quarter = (micros >> (power - 2)) & 3;
        self.0[(4 * (power - 2) as usize + quarter as usize).min(BUCKETS - 1)] += 1;
    }

    /// Adds the counts of another histogram.
    pub fn merge(&mut self, other: &Times) {
        self.0.iter_mut().zip(other.0).for_each(|(sum, count)| *sum += count);
    }

    /// The time that `percent` % of the counted ones do not exceed; 0 if none was counted.
    pub fn percentile(&self, percent: u64) -> Time {
        let all: u64 = self.0.iter().map(|count| u64::from(*count)).sum();
        let mut left = (all * percent).div_ceil(100);
        for (bucket, count) in self.0.iter().enumerate() {
            if left <= u64::from(*count) && all > 0 {
                // The upper end of the bucket.
                return ((5 + bucket as u64 % 4) << (bucket / 4)) * MICROSECOND;
            }
            left -= u64::from(*count).min(left);
        }
        0
    }
}

/// The service of one run, or of several.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Service {
    /// The number of answered requests, without registrations.
    pub answered: u64,
    /// The simulated time until the last answer, over all runs.
    pub busy: Time,
    /// How long each request waited for its answer.
    pub latencies: Times,
    /// For each run the longest time in which clients waited and none got an answer.
    pub outages: Times,
}

impl Service {
    /// Answered requests per second of simulated time.
    pub fn rate(&self) -> u64 {
        self.answered * SECOND / self.busy.max(1)
    }

    /// Adds the service of other runs.
    pub fn merge(&mut self, other: &Service) {
        self.answered += other.answered;
        self.busy += other.busy;
        self.latencies.merge(&other.latencies);
        self.outages.merge(&other.outages);
    }
}

/// Measures the service of a run.
#[derive(Clone, Debug, Default)]
pub struct ServiceMeter {
    /// When each waiting client sent its request first.
    asked: Vec<Option<Time>>,
    /// Since when clients wait and none has got an answer.
    since: Time,
    outage: Time,
    service: Service,
}

impl ServiceMeter {
    /// Begins anew, with this number of clients.
    pub fn reset(&mut self, clients: u16) {
        self.asked.clear();
        self.asked.resize(clients.into(), None);
        (self.since, self.outage, self.service) = (0, 0, Service::default());
    }

    /// There are now so many clients.
    pub(crate) fn grow(&mut self, clients: u16) {
        self.asked.resize(clients.into(), None);
    }

    /// A client sends a new request.
    pub fn asked(&mut self, client: ClientId, now: Time) {
        if self.asked.iter().all(Option::is_none) {
            self.since = now;
        }
        self.asked[client.index()] = Some(now);
    }

    /// A client has got its answer.
    pub fn answered(&mut self, client: ClientId, now: Time) {
        if let Some(asked) = self.asked[client.index()].take() {
            self.service.latencies.add(now - asked);
            self.outage = self.outage.max(now - self.since);
            self.service.answered += 1;
            (self.since, self.service.busy) = (now, now);
        }
    }

    /// The service of the whole run.
    pub fn service(&self) -> Service {
        let mut service = self.service.clone();
        service.outages.add(self.outage);
        service
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::MILLISECOND;

    #[test]
    fn percentiles_are_at_most_a_quarter_too_high() {
        let mut times = Times::default();
        assert_eq!(times.percentile(99), 0);
        (1..=1000).for_each(|millis| times.add(millis * MILLISECOND));
        for (percent, exact) in [(1, 10), (50, 500), (99, 990), (100, 1000)] {
            let time = times.percentile(percent);
            let exact = exact * MILLISECOND;
            assert!((exact..=exact * 5 / 4 + MICROSECOND).contains(&time), "{percent} %: {time} for {exact}");
        }
        times.add(Time::MAX);
        assert!(times.percentile(100) > 60 * SECOND);
    }

    #[test]
    fn an_outage_is_the_longest_wait_of_all_clients() {
        let mut meter = ServiceMeter::default();
        meter.reset(2);
        let [a, b] = [0, 1].map(ClientId);
        meter.asked(a, 100 * MILLISECOND);
        meter.answered(a, 101 * MILLISECOND);
        // Nobody waits for a second.
        meter.asked(a, SECOND);
        meter.asked(b, SECOND + 90 * MILLISECOND);
        meter.answered(b, SECOND + 100 * MILLISECOND);
        meter.answered(a, SECOND + 130 * MILLISECOND);
        let service = meter.service();
        assert_eq!((service.answered, service.busy, service.rate()), (3, SECOND + 130 * MILLISECOND, 2));
        assert!((100..=126).contains(&(service.outages.percentile(50) / MILLISECOND)), "{service:?}");
        assert!((130..=163).contains(&(service.latencies.percentile(100) / MILLISECOND)));
    }
}
