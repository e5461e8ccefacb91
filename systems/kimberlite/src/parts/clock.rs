//! The crate's clock, which agrees on a time with the other replicas.
//!
//! Its tolerance and the lengths of its windows are constants, much longer than those of the scenarios. So its time runs
//! faster than that of the simulation, by the ratio of the tolerances. Its quorum is fixed, so it is replaced when a
//! change of the members needs another one.

use std::collections::BTreeMap;

use kimberlite_vsr::clock::{CLOCK_OFFSET_TOLERANCE_MS, CLOCK_SYNC_WINDOW_MAX_MS, Clock as Kimberlites, ClockError};
use properties::wrong_step::WrongStep;
use sim::base::time::MILLISECOND;
use sim::config::spec::{Cluster, clock_quorum};
use sim::{ReplicaId, ReplicaSet, Time};
use vsr::bugs::Bugs;
use vsr::parts::{Agreed, Agreement, Clocks};

use crate::replica::{EPOCH, start_monotonic_clock};

/// Finding 23. A primary without the time serves nothing.
static REFUSED_AGREEMENT: WrongStep = WrongStep {
    diagnosis: "clocks that agree are refused for the width of their interval",
    symptoms: &[
        "availability: a quorum that could serve does not",
        "liveness: requests are not answered",
        "liveness: a quorum does not serve without the others",
        "liveness: clients get no session",
        "liveness: a change of the membership is not done",
        "clock_offset_detection: the time was lost among good clocks",
    ],
    spreads: true,
    of_liars: false,
};

/// Finding 23, too. An agreement ages from the start of its window, so one that follows refusals expires early.
static LATE_AGREEMENT: WrongStep = WrongStep {
    diagnosis: REFUSED_AGREEMENT.diagnosis,
    symptoms: &["clock_offset_detection: the time was lost among good clocks"],
    spreads: false,
    of_liars: false,
};

/// The crate's clock in one replica.
#[derive(Clone, Debug)]
#[allow(clippy::struct_field_names, reason = "it wraps the crate's type of the same name")]
pub struct Clock {
    clock: Kimberlites,
    /// The clock from before a change of the members, until the new one has a time.
    earlier: Option<Kimberlites>,
    id: ReplicaId,
    byzantine: u8,
    /// How many times faster its time runs.
    rate: u64,
    /// The samples of each replica since the module last agreed on a time.
    sampled: BTreeMap<ReplicaId, Samples>,
    /// Whether it has refused these samples for the width of their interval.
    has_refused: bool,
}

/// What the diagnoses need to know of one replica's samples.
#[derive(Clone, Copy, Debug)]
struct Samples {
    last_at: Time,
    round_trip_min: Time,
}

/// A clock with this quorum. The module knows only majorities, and ids below the size of the cluster. So it is told a size with
/// that majority, and calls itself replica 0.
fn with_quorum(quorum: usize) -> Kimberlites {
    Kimberlites::new(kimberlite_vsr::ReplicaId::new(0), 2 * quorum - 1)
}

impl Clock {
    fn set_clocks(&self, clocks: Clocks) {
        hermetic::set_clocks(clocks.monotonic * self.rate, EPOCH + clocks.wall * self.rate);
    }

    /// Names the finding of results/findings/kimberlite-vsr-0.9.1.md that has led to the agreement, if any.
    fn diagnose_agreement(&mut self, clocks: Clocks, quorum: usize) {
        let sampled = std::mem::take(&mut self.sampled);
        let is_fresh = |it: &&Samples| {
            clocks.monotonic.saturating_sub(it.last_at) * self.rate <= CLOCK_SYNC_WINDOW_MAX_MS * MILLISECOND
        };
        if sampled.len() + 1 >= quorum && sampled.values().filter(is_fresh).count() + 1 < quorum {
            // Finding 34.
            properties::suspect("a clock is synchronized from expired samples");
        }
        // Finding 24 places a slow sample too early by its round trip. Reading the time changes the module, so a copy is read.
        let far = 3 * CLOCK_OFFSET_TOLERANCE_MS * MILLISECOND;
        let is_early = |time: i64| time as u64 + far < EPOCH + clocks.wall * self.rate;
        if sampled.values().any(|it| it.round_trip_min * self.rate > far)
            && self.clock.clone().realtime_synchronized().is_some_and(is_early)
        {
            properties::suspect("slow samples move the agreed time into the past");
        }
    }
}

impl Agreement for Clock {
    fn new(id: ReplicaId, cluster: &Cluster, _: Bugs, clocks: Clocks) -> Self {
        let rate = CLOCK_OFFSET_TOLERANCE_MS * MILLISECOND / cluster.clock_tolerance;
        start_monotonic_clock();
        hermetic::set_clocks(clocks.monotonic * rate, EPOCH + clocks.wall * rate);
        let (clock, byzantine) =
            (with_quorum(clock_quorum(cluster.size().into(), cluster.byzantine)), cluster.byzantine);
        Clock { clock, earlier: None, id, byzantine, rate, sampled: BTreeMap::new(), has_refused: false }
    }

    fn learn(&mut self, clocks: Clocks, from: ReplicaId, asked: Time, wall: Time) -> bool {
        self.set_clocks(clocks);
        let round_trip = clocks.monotonic.saturating_sub(asked);
        let round_trip_min = self.sampled.get(&from).map_or(round_trip, |it| it.round_trip_min.min(round_trip));
        self.sampled.insert(from, Samples { last_at: clocks.monotonic, round_trip_min });
        let [asked, now] = [asked, clocks.monotonic].map(|time| u128::from(time * self.rate));
        let wall = (EPOCH + wall * self.rate) as i64;
        self.clock.learn_sample(kimberlite_vsr::ReplicaId::new(from.0 ^ self.id.0), asked, wall, now).is_ok()
    }

    fn agree(&mut self, clocks: Clocks, members: ReplicaSet) -> Option<Agreed> {
        self.set_clocks(clocks);
        let quorum = clock_quorum(members.len(), self.byzantine);
        if quorum != self.clock.quorum() {
            let replaced = std::mem::replace(&mut self.clock, with_quorum(quorum));
            self.earlier.get_or_insert(replaced);
        }
        // A single member has its own time, and the module says nothing of that.
        if quorum == 1 {
            return Some(Agreed { offset: 0, uncertainty: 0 });
        }
        let result = self.clock.synchronize();
        if matches!(result, Err(ClockError::ToleranceExceeded { .. })) {
            REFUSED_AGREEMENT.mark(self.id.0, true);
            self.has_refused = true;
        }
        if !matches!(result, Ok(true)) {
            return None;
        }
        REFUSED_AGREEMENT.mark(self.id.0, false);
        LATE_AGREEMENT.mark(self.id.0, std::mem::take(&mut self.has_refused));
        self.diagnose_agreement(clocks, quorum);
        self.earlier = None;
        let interval = self.clock.synchronized_interval()?;
        let (offset, rate) = (interval.lower_bound.midpoint(interval.upper_bound), self.rate as i64);
        Some(Agreed { offset: offset / rate, uncertainty: interval.width() / 2 / self.rate })
    }

    fn time(&mut self, clocks: Clocks) -> Option<Time> {
        self.set_clocks(clocks);
        let time = self.clock.realtime_synchronized().or_else(|| self.earlier.as_mut()?.realtime_synchronized())?;
        Some((time as u64).saturating_sub(EPOCH) / self.rate)
    }
}
