//! Clock offset detection: a replica with a wrong clock assigns no timestamps, and assigned timestamps are near true
//! time.
//!
//! With the tolerance T, a *good* clock is that of a correct replica with an error of at most T. The rules hold while a
//! clock quorum (`Cluster::clock_quorum`) of clocks has been good during the whole last *window* of four epochs.
//!
//! 1. A timestamp that a primary assigns differs from true time by at most 4 T, or is 1 higher than the previous
//!    entry's, which may have been ahead. Owed if the primary's clocks ran within 1 % of true time during the window.
//! 2. The time to which a replica says it is synchronized differs from true time by at most 4 T. Owed under the same
//!    condition.
//! 3. A replica whose own wall clock had an error of more than 5 T during the whole window is no longer synchronized, and
//!    assigns no timestamps. Owed if its clocks ran at 90 % of true time or faster in the window: with a stopped clock, a
//!    replica cannot notice that time passes. Nor can it while it is paused.
//! 4. A replica does not lose the time while all replicas are up, sound and linked, and all clocks are good and run
//!    within 1 % of true time, during the whole window. Owed if the configured network loses nothing, and a round trip takes
//!    at most T: replicas ignore answers that take longer.
//! 5. A replica says it is synchronized only if it has received answers (Pong) during the window from so many replicas that
//!    they and itself are a clock quorum. Owed if its clocks ran at 90 % of true time or faster, and some replica has received
//!    such an answer: a system may compare its clocks in another way.
//!
//! Derivation of these numbers (intervals as in Marzullo and Owicki, "Maintaining the Time in a Distributed System",
//! 1984): a clock quorum that agrees contains a good clock, and the agreement lies within that clock's interval. The
//! interval contains the true time. Its width is twice T, plus a round trip (at most T), plus 1 % of its age for drift.
//! Epochs are at most 20 T long, so that this drift and the drift until the next agreement add less than another T. A
//! replica accepts an agreement that differs from its own clock by up to T. Samples are at most an epoch and a ping old
//! when they are used, and an agreement is valid for two epochs. With a ping of at most a quarter of an epoch, and a
//! rate of 90 %, this is less than four epochs in total.
//!
//! Not checked: that a replica with a good clock finds an agreement (see `liveness`).

use crate::base::ids::{REPLICAS_MAX, ReplicaId, ReplicaSet};
use crate::base::time::Time;
use crate::base::words::time;
use crate::config::spec::Config;
use crate::devices::clock::{DRIFT_SOUND, EPOCH, RATE_TRUE};
use crate::invariants::support::{Context, Invariant, Violation, kinds};
use crate::observers::cluster_view::ReplicaView;
use crate::protocol::observation::{MessageKind, Observation};

/// The invariant's name.
pub const NAME: &str = "clock_offset_detection";
const INTERESTS: u128 = kinds::DELIVERED
    | kinds::CLOCK_SET
    | kinds::CLOCK_SYNCHRONIZED
    | kinds::TIMESTAMP_ASSIGNED
    | kinds::CLOCK_LOST
    | kinds::CONDITIONS
    | kinds::CRASHED
    | kinds::RECOVERED
    | kinds::PAUSED
    | kinds::RESUMED;

/// Below this rate, in parts per million, a replica cannot detect its error in time.
const RATE_SLOW: u64 = 900_000;

/// The state of one replica's clocks at time `at`.
#[derive(Clone, Copy, Debug)]
struct Line {
    at: Time,
    error: i64,
    rate: u64,
    /// When the wall clock last had an error of more than T.
    bad: Option<Time>,
    /// When the wall clock last had an error of at most 5 T.
    near: Time,
    /// When the clocks' rate last deviated too much for rules 1 and 2.
    off_rate: Option<Time>,
    /// When the clocks last ran too slow for rule 3.
    slow: Option<Time>,
    /// When the replica continued after its last pause.
    resumed: Option<Time>,
}

impl Line {
    const NEW: Line =
        Line { at: 0, error: 0, rate: RATE_TRUE, bad: None, near: 0, off_rate: None, slow: None, resumed: None };

    /// Advances the state to `now`. A condition that began or ended since the last call counts until `now`, which
    /// avoids false alarms.
    fn follow(&mut self, now: Time, tolerance: i64) {
        let gained =
            i128::from(now - self.at) * (i128::from(self.rate) - i128::from(RATE_TRUE)) / i128::from(RATE_TRUE);
        let (before, after) = (self.error, self.error.saturating_add(gained as i64));
        (self.at, self.error) = (now, after);
        if before.abs() > tolerance || after.abs() > tolerance {
            self.bad = Some(now);
        }
        let far = |error: i64| error.abs() > 5 * tolerance;
        if !far(before) || !far(after) || before.signum() != after.signum() {
            self.near = now;
        }
        if self.rate.abs_diff(RATE_TRUE) > DRIFT_SOUND {
            self.off_rate = Some(now);
        }
        if self.rate < RATE_SLOW {
            self.slow = Some(now);
        }
    }

    fn set(&mut self, now: Time, error: i64, rate: u64, tolerance: i64) {
        self.follow(now, tolerance);
        (self.error, self.rate) = (error, rate);
        self.follow(now, tolerance);
    }
}

#[derive(Clone, Debug)]
pub(in crate::invariants) struct ClockOffsetDetection {
    lines: [Line; REPLICAS_MAX],
    tolerance: i64,
    window: Time,
    quorum: usize,
    /// Whether the configured network delivers every answer, and in time.
    reliable: bool,
    /// When conditions or running replicas last changed.
    changed: Option<Time>,
    /// The replicas that have said they are synchronized, and not the contrary since.
    synchronized: ReplicaSet,
    /// When each replica received the last answer of each other one, since its start.
    answered: [[Option<Time>; REPLICAS_MAX]; REPLICAS_MAX],
    /// Whether any replica has received one.
    answers: bool,
}

impl Default for ClockOffsetDetection {
    fn default() -> Self {
        ClockOffsetDetection {
            lines: [Line::NEW; REPLICAS_MAX],
            tolerance: 0,
            window: 0,
            quorum: 0,
            reliable: false,
            changed: None,
            synchronized: ReplicaSet::default(),
            answered: [[None; REPLICAS_MAX]; REPLICAS_MAX],
            answers: false,
        }
    }
}

impl Invariant for ClockOffsetDetection {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str = "Clock offset detection: a replica with a wrong clock assigns no timestamps, and assigned timestamps are near true time.";
    const INTERESTS: u128 = INTERESTS;
    const MESSAGES: &'static [MessageKind] = &[MessageKind::Pong];

    fn reset(&mut self, config: &Config, _: ReplicaSet) {
        self.lines = [Line::NEW; REPLICAS_MAX];
        self.tolerance = config.cluster.clock_tolerance as i64;
        self.window = 4 * config.cluster.clock_epoch;
        self.reliable = config.network.loss == 0 && 2 * config.message_max() <= config.cluster.clock_tolerance;
        self.changed = None;
        self.synchronized = ReplicaSet::default();
        (self.answered, self.answers) = ([[None; REPLICAS_MAX]; REPLICAS_MAX], false);
        // If the membership can change, so can the number of clocks that have to be good: nothing is owed.
        self.quorum = if config.cluster.reconfigures() { usize::MAX } else { config.cluster.clock_quorum() };
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let now = context.seen.at;
        match context.seen.what {
            Observation::ClockSet { error, rate } => {
                self.lines[context.id.index()].set(now, error, rate, self.tolerance);
                None
            }
            Observation::Delivered { from, kind: MessageKind::Pong } => {
                self.answered[context.id.index()][from.index()] = Some(now);
                self.answers = true;
                None
            }
            Observation::ClockSynchronized { .. } | Observation::ClockLost if self.notices_late(context) => context
                .violation(
                    NAME,
                    "a false clock is noticed too late",
                    format!("{} is not synchronized after its clock was wrong for {}", context.id, time(self.window)),
                    "it still was".to_owned(),
                ),
            Observation::ClockSynchronized { .. } if self.lacks_answers(context) => context.violation(
                NAME,
                "synchronized with too few clocks",
                format!("{} has compared its clock with those of {} others", context.id, self.quorum - 1),
                format!("it received answers of fewer in {}", time(self.window)),
            ),
            Observation::ClockSynchronized { offset, .. } => {
                let off = self.guaranteed(context)?.error.saturating_add(offset);
                if !self.runs_well(context) || off.abs() <= 4 * self.tolerance {
                    return None;
                }
                context.violation(
                    NAME,
                    "synchronized to a false time",
                    format!(
                        "{} is synchronized to a time at most {} off the true time",
                        context.id,
                        time(4 * self.tolerance as u64)
                    ),
                    format!("it is {}", off_by(off)),
                )
            }
            Observation::TimestampAssigned { op, timestamp, previous } => {
                let own = self.guaranteed(context)?;
                if self.was_wrong(own, now) {
                    return context.violation(
                        NAME,
                        "a replica with a false clock leads",
                        format!(
                            "{} assigns no timestamp after its clock was wrong for {}",
                            context.id,
                            time(self.window)
                        ),
                        format!("its clock is {}, and it assigned a timestamp to op {op}", off_by(own.error)),
                    );
                }
                let (truth, bound) = (EPOCH + now, 4 * self.tolerance as u64);
                let late = timestamp > truth + bound && timestamp > previous + 1;
                if !self.runs_well(context) || timestamp + bound >= truth && !late {
                    return None;
                }
                context.violation(
                    NAME,
                    "a timestamp is false",
                    format!("{} assigns op {op} a timestamp at most {} off the true time", context.id, time(bound)),
                    format!("it assigned one that is {}", off_by(timestamp.wrapping_sub(truth) as i64)),
                )
            }
            Observation::ClockLost if self.all_is_well(context) => context.violation(
                NAME,
                "the time was lost among good clocks",
                format!("{} stays synchronized while all clocks are good and all replicas are linked", context.id),
                "it lost the time".to_owned(),
            ),
            Observation::ClockLost | Observation::Delivered { .. } => None,
            _ => {
                self.changed = Some(now);
                if context.seen.what == Observation::Resumed {
                    self.lines[context.id.index()].resumed = Some(now);
                }
                if context.seen.what == Observation::Crashed {
                    self.synchronized = self.synchronized.without(ReplicaSet(1 << context.id.0));
                    self.answered[context.id.index()] = [None; REPLICAS_MAX];
                }
                None
            }
        }
    }
}

/// How far a clock is from the true time.
fn off_by(nanoseconds: i64) -> String {
    format!("{} {}", time(nanoseconds.unsigned_abs()), if nanoseconds < 0 { "behind" } else { "ahead" })
}

impl ClockOffsetDetection {
    /// The state of the replica's own clock, if enough clocks were good during the window for the rules to be owed.
    fn guaranteed(&mut self, context: &Context<'_>) -> Option<Line> {
        let now = context.seen.at;
        let mut good = 0;
        for (id, _) in context.cluster_view.correct_replicas() {
            let line = &mut self.lines[id.index()];
            line.follow(now, self.tolerance);
            let bad = line.bad;
            good += usize::from(!self.since(bad, now));
        }
        (good >= self.quorum).then_some(self.lines[context.id.index()])
    }

    /// Whether the replica has been synchronized until now although rule 3 forbids it. It says what it is from now on.
    fn notices_late(&mut self, context: &Context<'_>) -> bool {
        let (now, id) = (context.seen.at, ReplicaSet(1 << context.id.0));
        let synchronized = !self.synchronized.and(id).is_empty();
        let lost = context.seen.what == Observation::ClockLost;
        self.synchronized = if lost { self.synchronized.without(id) } else { ReplicaSet(self.synchronized.0 | id.0) };
        synchronized
            && self.guaranteed(context).is_some_and(|own| self.was_wrong(own, now) && !self.since(own.resumed, now))
    }

    /// Whether a clock was wrong during the whole window, and could notice that time passes.
    fn was_wrong(&self, own: Line, now: Time) -> bool {
        !self.since(own.slow, now) && own.near + self.window < now
    }

    /// Rule 5.
    fn lacks_answers(&mut self, context: &Context<'_>) -> bool {
        let (now, at) = (context.seen.at, context.id.index());
        self.lines[at].follow(now, self.tolerance);
        let answered = self.answered[at].iter().filter(|last| self.since(**last, now)).count();
        let guaranteed = self.answers && self.quorum != usize::MAX && !self.since(self.lines[at].slow, now);
        guaranteed && answered + 1 < self.quorum
    }

    /// Whether `last` is within the window that ends `now`.
    fn since(&self, last: Option<Time>, now: Time) -> bool {
        last.is_some_and(|last| last + self.window >= now)
    }

    /// Whether nothing has impaired a replica, a link or a clock during the window.
    fn all_is_well(&mut self, context: &Context<'_>) -> bool {
        let (now, view) = (context.seen.at, context.cluster_view);
        if !self.reliable || now < self.window || self.since(self.changed, now) || self.guaranteed(context).is_none() {
            return false;
        }
        let well = |(id, state): (ReplicaId, &ReplicaView)| {
            let line = &self.lines[id.index()];
            let linked = view.correct_replicas().all(|(other, _)| other == id || view.linked(id, other));
            state.up && !state.paused && state.sound && linked && !self.since(line.off_rate.max(line.bad), now)
        };
        view.liars.is_empty() && view.correct_replicas().all(well)
    }

    fn runs_well(&self, context: &Context<'_>) -> bool {
        !self.since(self.lines[context.id.index()].off_rate, context.seen.at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::ReplicaId;
    use crate::base::time::MILLISECOND;
    use crate::invariants::harness::Script;
    use crate::protocol::observation::{Seen, Who};
    use Observation as O;

    const MS: i64 = MILLISECOND as i64;

    /// A script with explicit times.
    struct Clocks(Script);

    impl Clocks {
        /// Three correct clocks.
        fn new() -> Self {
            Clocks::with_config(&Script::config())
        }

        fn with_config(config: &Config) -> Self {
            let mut clocks = Clocks(Script::with_config(config));
            for replica in 0..3 {
                assert_eq!(clocks.at(0, replica, O::ClockSet { error: 0, rate: RATE_TRUE }), None);
            }
            clocks
        }

        /// Replica `replica` reports `what` at `ms` milliseconds. Returns the rule that this breaks.
        fn at(&mut self, ms: u64, replica: u8, what: Observation) -> Option<&'static str> {
            let seen = Seen { at: ms * MILLISECOND, event: 1, who: Who::Replica(ReplicaId(replica)), what };
            let violation = self.0.checkers.observe(&seen, &self.0.cluster_view);
            self.0.cluster_view.apply(&seen);
            assert!(violation.as_ref().is_none_or(|violation| violation.invariant == NAME));
            violation.map(|violation| violation.rule)
        }

        fn set(&mut self, ms: u64, replica: u8, error: i64, rate: u64) {
            assert_eq!(self.at(ms, replica, O::ClockSet { error: error * MS, rate }), None);
        }

        /// Replica 0 assigns a timestamp with an error of `off` milliseconds.
        fn assign(&mut self, ms: u64, off: i64, previous: Time) -> Option<&'static str> {
            let timestamp = (EPOCH + ms * MILLISECOND).saturating_add_signed(off * MS);
            self.at(ms, 0, O::TimestampAssigned { op: 1, timestamp, previous })
        }
    }

    #[test]
    fn timestamps_are_near_the_true_time_or_follow_one_that_was_ahead() {
        let mut clocks = Clocks::new();
        assert_eq!(clocks.assign(100, 40, 0), None);
        assert_eq!(clocks.assign(200, -40, 0), None);
        assert_eq!(clocks.assign(300, 41, 0), Some("a timestamp is false"));
        assert_eq!(clocks.assign(300, -41, 0), Some("a timestamp is false"));
        let ahead = EPOCH + 300 * MILLISECOND + 500 * MILLISECOND;
        let next = O::TimestampAssigned { op: 1, timestamp: ahead + 1, previous: ahead };
        assert_eq!(clocks.at(300, 0, next), None);
    }

    #[test]
    fn the_time_is_not_lost_among_good_clocks() {
        let rule = Some("the time was lost among good clocks");
        let lost = |change: &dyn Fn(&mut Clocks)| {
            let mut clocks = Clocks::new();
            change(&mut clocks);
            clocks.at(1500, 0, O::ClockLost)
        };
        assert_eq!(lost(&|_| {}), rule);
        assert_eq!(lost(&|clocks| clocks.set(1000, 1, 11, RATE_TRUE)), None, "a clock was off");
        assert_eq!(lost(&|clocks| clocks.set(1000, 1, 0, RATE_TRUE + 20_000)), None, "a clock drifted");
        let cut = |ms| {
            move |clocks: &mut Clocks| {
                for hears in [ReplicaSet(1), ReplicaSet(7)] {
                    assert_eq!(clocks.at(ms, 0, O::Conditions { hears, sound: true, delay: 0 }), None);
                }
            }
        };
        assert_eq!((lost(&cut(1000)), lost(&cut(800))), (None, rule));
        let mut slow = Script::config();
        slow.network.delay_max = slow.cluster.clock_tolerance;
        assert_eq!(Clocks::with_config(&slow).at(1500, 0, O::ClockLost), None, "answers take too long");
    }

    #[test]
    fn a_clock_that_is_off_has_to_be_noticed_in_time() {
        let mut clocks = Clocks::new();
        clocks.set(100, 0, -60, RATE_TRUE);
        assert_eq!(clocks.assign(700, 0, 0), None, "it may take 600 ms");
        assert_eq!(clocks.assign(701, 0, 0), Some("a replica with a false clock leads"));
        clocks.set(710, 0, 40, RATE_TRUE);
        assert_eq!(clocks.assign(711, 0, 0), None, "it was set again, near enough");
        let mut drifts = Clocks::new();
        drifts.set(0, 0, 0, 1_100_000);
        assert_eq!((drifts.assign(500, 0, 0), drifts.assign(510, 0, 0)), (None, None));
        assert_eq!(drifts.assign(1200, 0, 0), Some("a replica with a false clock leads"));
        let mut stands = Clocks::new();
        stands.set(0, 0, 0, 0);
        assert_eq!(stands.assign(5000, -5000, 0), None, "a clock that stands still notices nothing");
    }

    #[test]
    fn nothing_is_guaranteed_while_too_few_clocks_are_good() {
        let mut clocks = Clocks::new();
        clocks.set(100, 1, 11, RATE_TRUE);
        assert_eq!(clocks.assign(200, 50, 0), Some("a timestamp is false"));
        clocks.set(200, 2, 11, RATE_TRUE);
        assert_eq!(clocks.assign(300, 50, 0), None);
        clocks.set(300, 2, 1, RATE_TRUE);
        assert_eq!(clocks.assign(900, 50, 0), None, "the window is not over");
        assert_eq!(clocks.assign(901, 50, 0), Some("a timestamp is false"));
    }

    #[test]
    fn a_replica_with_a_false_clock_has_to_lose_the_time() {
        let agreed = O::ClockSynchronized { offset: 0, uncertainty: 1 };
        for (synchronized, lost, rule) in
            [(true, 700, None), (true, 701, Some("a false clock is noticed too late")), (false, 701, None)]
        {
            let mut clocks = Clocks::new();
            if synchronized {
                assert_eq!(clocks.at(50, 0, agreed), None);
            }
            clocks.set(100, 0, -60, RATE_TRUE);
            assert_eq!(clocks.at(lost, 0, O::ClockLost), rule);
        }
    }

    const ANSWER: Observation = O::Delivered { from: ReplicaId(1), kind: MessageKind::Pong };

    #[test]
    fn an_agreement_needs_the_answers_of_a_quorum() {
        let agreed = O::ClockSynchronized { offset: 0, uncertainty: 1 };
        let rule = Some("synchronized with too few clocks");
        let mut clocks = Clocks::new();
        assert_eq!(clocks.at(100, 0, agreed), None, "a system may compare its clocks in another way");
        clocks.at(100, 0, ANSWER);
        assert_eq!(clocks.at(100, 2, agreed), rule);
        assert_eq!((clocks.at(700, 0, agreed), clocks.at(701, 0, agreed)), (None, rule));
        clocks.at(800, 0, ANSWER);
        clocks.at(900, 0, O::Crashed);
        assert_eq!(clocks.at(901, 0, agreed), rule, "answers from before a crash are forgotten");
        let mut stands = Clocks::new();
        stands.set(0, 0, 0, 0);
        assert_eq!(stands.at(900, 0, agreed), None, "a clock that stands still makes old answers new");
    }

    #[test]
    fn the_agreed_time_has_to_be_the_true_one() {
        let mut clocks = Clocks::new();
        clocks.at(100, 0, ANSWER);
        clocks.set(100, 0, 100, RATE_TRUE);
        let agreed = |offset: i64| O::ClockSynchronized { offset: offset * MS, uncertainty: 1 };
        assert_eq!(clocks.at(200, 0, agreed(-100)), None);
        assert_eq!(clocks.at(200, 0, agreed(-59)), Some("synchronized to a false time"));
    }
}
