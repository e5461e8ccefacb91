//! The test has to end, and to pass after the faults. An attempt that begins after the deadline is its last.

use std::rc::Rc;

use sim::Time;
use sim::base::time::SECOND;
use sim::recovery::deadline::Reason;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::{Missing, Moment, Service, Shortfall};

use super::outage::Outage;
use super::setting::Setting;

pub(in crate::cluster) const INVARIANT: &str = "test";
/// The end of the rule that a test or a command of a template breaks if it hangs.
pub(in crate::cluster) const DOES_NOT_END: &str = "does not end";
pub(in crate::cluster) const HANGS: &str = "the test does not end";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::cluster) enum TestState {
    #[default]
    Running,
    /// It has passed, and no server has been restarted since.
    Passed,
    /// It has passed, but that says nothing about the cluster as it is now.
    Outdated,
    /// It has to run again.
    Due,
    /// vopr has to stop it, and to run it again.
    Hung,
    Over,
    Failed(Shortfall),
}

/// What the cluster file says of the test.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::cluster) struct Rules {
    /// Whether it has `expected_errors`, and so says that its test can run twice.
    pub can_repeat: bool,
    /// Whether a hang is among them.
    pub may_hang: bool,
    /// Whether it has `recovery`.
    pub is_strict: bool,
}

/// The test of a run. The times are the world's.
#[derive(Clone)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub(in crate::cluster) struct Test {
    setting: Rc<Setting>,
    rules: Rules,
    /// How long an attempt may take.
    duration_max: Time,
    pub state: TestState,
    /// How often it has run again, when it first had to, and how often it has passed.
    pub repetitions: u32,
    pub repeated_since: Option<Time>,
    pub passes: u64,
    /// Whether an attempt has exited with 0, even one that has left out work.
    pub has_exited_well: bool,
    /// Whether the last attempt began after the deadline.
    pub is_last_attempt: bool,
    /// Whether an attempt has failed, and so may not have cleaned up.
    pub has_left_state: bool,
    /// The longest timeout for which it waits after the deadline.
    pub pending_timeout: Time,
    pub outage: Outage,
    /// Whether it has passed with answers of the nodes that do without the others.
    has_tested_failover: bool,
}

impl Test {
    pub(crate) fn new(setting: Rc<Setting>, rules: Rules, duration_max: Time) -> Test {
        Test {
            setting,
            rules,
            duration_max,
            state: TestState::Running,
            repetitions: 0,
            repeated_since: None,
            passes: 0,
            has_exited_well: false,
            is_last_attempt: false,
            has_left_state: false,
            pending_timeout: 0,
            outage: Outage::default(),
            has_tested_failover: false,
        }
    }

    pub(crate) fn repeat(&mut self, moment: &Moment) {
        assert_eq!(self.state, TestState::Due, "only a test that is due runs again");
        (self.state, self.is_last_attempt) = (TestState::Running, moment.overdue_since.is_some());
        self.repetitions += 1;
    }

    /// An attempt has passed. Returns the state that follows.
    pub(crate) fn passed(&mut self, moment: &Moment) -> TestState {
        self.passes += 1;
        let has_tested = moment.phase.is_failover() && self.outage.has_answer;
        self.has_tested_failover |= has_tested;
        match () {
            () if self.repetitions > 0 => TestState::Over,
            () if moment.phase.is_failover() && !has_tested => TestState::Outdated,
            () => TestState::Passed,
        }
    }

    /// A server starts again.
    pub(crate) fn restarted(&mut self) {
        if self.state == TestState::Passed {
            self.state = TestState::Outdated;
        }
    }

    fn may_be_stopped(&self) -> bool {
        self.rules.may_hang && self.repetitions == 0 && self.state == TestState::Running
    }
}

impl Service for Test {
    fn begin(&mut self, moment: &Moment) {
        self.outage = Outage::default();
        let has_passed = self.passes > 0 && matches!(self.state, TestState::Passed | TestState::Over);
        match moment.phase {
            RunPhase::Failover { .. } if has_passed => self.state = TestState::Outdated,
            // The return of a node can break a cluster as its restart can.
            RunPhase::Heal if has_passed && self.has_tested_failover && self.rules.can_repeat => {
                self.state = TestState::Due;
            }
            _ => {}
        }
        (self.repeated_since, self.is_last_attempt) = (None, false);
    }

    fn missing(&self, moment: &Moment) -> Option<Missing> {
        match self.state {
            TestState::Passed | TestState::Over => None,
            _ if !moment.phase.is_recovery() => None,
            TestState::Failed(_) => Some(Missing::LastAttempt),
            _ if self.may_be_stopped() => Some(Missing::Work),
            _ => Some(self.outage.missing(moment)),
        }
    }

    fn shortfall(&self, moment: &Moment) -> Shortfall {
        match &self.state {
            TestState::Failed(shortfall) => shortfall.clone(),
            _ if moment.is_excused => {
                Shortfall::Undecided("the test does not end, and a majority of the nodes has damaged files".into())
            }
            _ => Shortfall::Broken {
                rule: (INVARIANT, HANGS),
                expected: "a test that ends".into(),
                seen: format!("{}it still ran", self.setting.after(moment)),
                is_of_client: true,
            },
        }
    }

    fn has_asked(&self) -> bool {
        self.has_tested_failover
    }

    fn needs_time(&self, _: &Moment) -> Vec<(Reason, Time)> {
        let (attempt, second) =
            (self.repetitions + u32::from(self.state != TestState::Running), SECOND / self.setting.speed);
        // A test that waits for a timer does not hang. A shorter timer is the pause of a loop that polls.
        let timeout = Some(self.pending_timeout).filter(|it| !self.rules.is_strict && *it > second).unwrap_or(0);
        let of_new_test = if self.may_be_stopped() { second } else { 0 };
        vec![(Reason::Work(attempt), self.duration_max + timeout + second), (Reason::NewClient, of_new_test)]
    }

    fn got_time(&mut self, reason: Reason) {
        if reason == Reason::NewClient && self.may_be_stopped() {
            self.state = TestState::Hung;
        }
    }
}

#[cfg(test)]
mod tests {
    use sim::ReplicaSet;

    use super::super::setting::healing_at;
    use super::*;
    use crate::cluster::file::Habits;
    use crate::model::calls::CallNews;

    fn test(rules: Rules) -> Test {
        Test::new(Setting::of_shop(Habits::default()), rules, 20 * SECOND)
    }

    fn failover() -> Moment {
        Moment { phase: RunPhase::Failover { away: ReplicaSet(2) }, ..healing_at(1) }
    }

    #[test]
    fn a_pass_is_outdated_by_a_restart_and_by_a_failover() {
        let changes: [fn(&mut Test); 2] = [Test::restarted, |test| test.begin(&failover())];
        for change in changes {
            let mut test = test(Rules::default());
            test.state = test.passed(&Moment::default());
            assert_eq!(test.missing(&healing_at(1)), None);
            change(&mut test);
            assert_eq!((test.missing(&healing_at(1)), test.state), (Some(Missing::Work), TestState::Outdated));
        }
    }

    #[test]
    fn only_a_pass_with_an_answer_tests_a_failover_and_is_repeated_with_all_nodes() {
        let mut test = test(Rules { can_repeat: true, ..Rules::default() });
        assert_eq!((test.passed(&failover()), test.has_asked()), (TestState::Outdated, false));
        test.outage.note(CallNews::Answered { waited: 1 }, 1);
        test.state = test.passed(&failover());
        test.begin(&healing_at(2));
        assert_eq!((test.has_asked(), test.state), (true, TestState::Due));
    }

    #[test]
    fn each_attempt_gets_time_to_finish_and_one_after_the_deadline_is_the_last() {
        let (mut test, overdue) = (test(Rules::default()), Moment { overdue_since: Some(0), ..healing_at(61) });
        assert_eq!(test.needs_time(&overdue)[0], (Reason::Work(0), 21 * SECOND));
        test.state = TestState::Due;
        test.repeat(&overdue);
        test.pending_timeout = 100 * SECOND;
        assert_eq!((test.is_last_attempt, test.needs_time(&overdue)[0]), (true, (Reason::Work(1), 121 * SECOND)));
        test.rules.is_strict = true;
        assert_eq!(test.needs_time(&overdue)[0].1, 21 * SECOND);
    }

    #[test]
    fn a_test_that_hangs_is_stopped_only_if_the_file_expects_that() {
        for (may_hang, state) in [(true, TestState::Hung), (false, TestState::Running)] {
            let mut test = test(Rules { may_hang, ..Rules::default() });
            test.got_time(Reason::NewClient);
            assert_eq!(test.state, state);
        }
    }
}
