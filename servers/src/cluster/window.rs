//! Lays the faults over the work of a test, a driver or a program. A plan has a fixed length, so each run chooses a
//! stretch of the traffic that the dry run has seen, and its plan waits for that stretch.

use sim::base::random::{below, prf};
use sim::base::time::{MILLISECOND, SECOND};
use sim::{ActionKind, Case, Time, When};

use super::file::{Cluster, DryRun};

/// A scenario's network and disks may be this many times as slow as those of the dry run.
const SLOWDOWN_MAX: Time = 10;
/// A silence of this length ends a stretch of traffic.
const SILENCE: Time = SECOND;
/// Traffic that begins so early needs no waiting.
const AT_ONCE: Time = 50 * MILLISECOND;

/// When a run's test starts, and how long an attempt may take, in the world's time.
#[derive(Clone, Copy, Debug)]
pub(super) struct TestTimes {
    pub start: Time,
    pub duration_max: Time,
}

/// When a plan begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Window {
    /// After so many requests of the driver's machine.
    pub requests: u64,
    /// Or else after this span of the world's time.
    pub deadline: Time,
    /// The time of the plan then.
    pub at: Time,
}

/// What the driver's machine has sent and received.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Traffic {
    pub messages: u64,
    pub has_met_fault: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Stretch {
    begin: Time,
    length: Time,
    /// The number of its first request.
    request: u64,
}

impl Stretch {
    /// A script has its faults at about the same times in all runs. So a third of them leave out a random beginning of
    /// a stretch that is longer than `short`.
    fn part(self, traffic: &[(Time, u64)], short: Time, draw: u64) -> Stretch {
        let skipped = below(draw, 3 * self.length + 1);
        if self.length <= short || skipped >= self.length {
            return self;
        }
        let (_, request) = traffic[traffic.partition_point(|(at, _)| *at <= self.begin + skipped) - 1];
        let (begin, _) = traffic[traffic.partition_point(|(_, earlier)| *earlier < request)];
        Stretch { begin, length: self.begin + self.length - begin, request }
    }
}

fn stretches(traffic: &[(Time, u64)], length_max: Time) -> Vec<Stretch> {
    let mut all: Vec<Stretch> = Vec::new();
    let mut before = 0;
    for &(at, request) in traffic {
        let is_reply = std::mem::replace(&mut before, request) == request;
        match all.last_mut().filter(|it| is_reply || at < it.begin + (it.length + SILENCE).min(length_max)) {
            Some(last) => last.length = at - last.begin,
            None => all.push(Stretch { begin: at, length: 0, request }),
        }
    }
    all
}

/// The time of the plan at which work of this length begins, so that the first timed fault hits it.
pub(super) fn lead_in(case: &Case, span: Time) -> Time {
    let span = span.max(1);
    let faults = case.actions.iter().filter(|it| !matches!(it.what, ActionKind::Branch { .. } | ActionKind::Heal));
    let times = faults.filter_map(|action| if let When::At(at) = action.when { Some(at) } else { None });
    let first = times.min().filter(|first| (span..case.config.heal_at).contains(first));
    first.map_or(0, |first| first - 1 - below(prf(case.seed, 0, 0, 1), span))
}

/// The test of a run, and the window if the plan has to wait.
pub(super) fn plan(
    cluster: &Cluster,
    case: &Case,
    dry_run: &DryRun,
    (speed, has_phases): (Time, bool),
) -> (Option<TestTimes>, Option<Window>) {
    let length = case.config.heal_at * speed;
    let all = stretches(if has_phases { &dry_run.traffic } else { &[] }, length);
    let choice = prf(case.seed, 0, 0, 2);
    let window = |stretch: &Stretch, at| Window {
        requests: stretch.request,
        deadline: SLOWDOWN_MAX * stretch.begin + SECOND,
        at,
    };
    if !cluster.keys.is_test {
        // The work of a program may precede its first check, or begin with it.
        let late = dry_run.first_check.filter(|at| *at > length && choice.is_multiple_of(2));
        let of_check = late.map(|at| Window { requests: u64::MAX, deadline: at / speed, at: 0 });
        return (None, of_check.or(all.first().filter(|it| it.begin > length / 8).map(|it| window(it, 0))));
    }
    let latencies = if has_phases { dry_run.traffic.len() as Time * MILLISECOND } else { 0 };
    let duration_max = SLOWDOWN_MAX * (dry_run.duration + latencies);
    let chosen = all.get(below(choice, all.len().max(1) as u64) as usize).copied();
    let chosen = chosen.map(|it| it.part(&dry_run.traffic, length / 6, prf(case.seed, 1, 0, 2)));
    let start = lead_in(case, chosen.map_or(dry_run.duration, |it| it.length) / speed);
    let window = chosen.filter(|it| it.begin > AT_ONCE || dry_run.setup_end.of_driver).map(|it| window(&it, start));
    (Some(TestTimes { start: if window.is_some() { 0 } else { start }, duration_max }), window)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stretch_ends_at_a_silence_or_with_the_length_of_the_plan() {
        let traffic: Vec<_> = [0, 1, 60, 61, 62, 63, 64].map(|it| it * SECOND / 2).into_iter().zip(1..).collect();
        let all: Vec<_> = stretches(&traffic, 3 * SECOND / 2).iter().map(|it| (it.request, it.length)).collect();
        assert_eq!(all, [(1, SECOND / 2), (3, SECOND), (6, SECOND / 2)]);
    }
}
