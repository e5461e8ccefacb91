//! The command `test`. It runs to its end, and fails by its exit code. If faults explain all of its errors, it has to
//! pass when it runs again after them.

use scenarios::__private::RAN_AGAIN;
use sim::__private::{absent, faults_so_far};
use sim::base::time::SECOND;
use sim::base::words::time;
use sim::world::deployment::Deployment;
use sim::{Invariant, Time};

use super::failures::Failure;
use super::file::Work;
use super::invariants::{TestPasses, report_test_pass, rule_of};
use super::io_errors::is_of_input_or_output;
use super::node::{Ended, Exit, Purpose};
use super::replica::{Chore, Servers, World};
use super::window::{Test, TestState};
use super::{rehearsal, statements};
use crate::kernel::Ending;

const HANGS: &str = "the test does not end";
const IDLE: &str = "the test does not do its work after the faults";
const UNCHECKED: &str = "nothing checked a restart after the test; add a `final`, or `expected_errors`";
/// A shorter timer is the pause of a loop that polls.
const TIMER_MIN: Time = SECOND;

impl Servers {
    /// The faults have ended, so a test that still runs gets its deadline.
    pub(super) fn limit_test(&mut self, env: &World<'_>) {
        let test = self.site.run().test.filter(|test| test.state == TestState::Running);
        if let Some(test) = test.filter(|_| self.is_of_driver()) {
            let now = self.now(env);
            self.agenda.entry(Chore::Drive).and_modify(|due| *due = now);
            self.schedule(env, Chore::AbortTest, test.allowance);
        }
    }

    /// After the faults, runs the test again if that is needed. Returns whether its verdict is still open.
    pub(super) fn prove_test(&mut self, env: &World<'_>) -> bool {
        let (site, now) = (self.site.clone(), self.now(env));
        let keys = &site.cluster.keys;
        let run = &mut *site.run();
        let Some(test) = &mut run.test else { return false };
        let is_needed = match test.state {
            TestState::Excused => true,
            TestState::Passed(restarts) if restarts == run.proof.restarts || keys.final_check.is_some() => false,
            // Only a file with `expected_errors` says that its test can run twice. In others, a second run might break
            // a stated property, which no rehearsal would show.
            TestState::Passed(_) if keys.expected_errors.is_some() => true,
            TestState::Passed(_) if run.checks == 1 && rehearsal::is_repeatable(site.cluster) => true,
            TestState::Passed(_) => {
                run.list(statements::remark(UNCHECKED), true);
                return false;
            }
            TestState::Running | TestState::Judged => false,
        };
        if is_needed {
            let start = now + site.cluster.calm().max(SECOND).max(now - *test.repeated_since.get_or_insert(now));
            (test.state, test.extension) = (TestState::Running, 0);
            self.agenda.insert(Chore::Drive, start);
            self.agenda.insert(Chore::AbortTest, start + test.allowance * run.speed);
        }
        test.state == TestState::Running
    }

    pub(super) fn abort_test(&mut self, env: &mut World<'_>) {
        // A test that waits for a timer does not hang.
        let timer = self.longest_timer(env);
        let (test, speed) = {
            let run = self.site.run();
            (run.test, run.speed)
        };
        if let Some(test) = test.filter(|test| test.extension == 0 && timer > TIMER_MIN) {
            let extension = timer / speed + test.allowance;
            self.site.run().test = Some(Test { extension, ..test });
            return self.schedule(env, Chore::AbortTest, extension);
        }
        self.note_waits();
        self.node.abort(Purpose::Test).inspect(|ended| self.test_ended(env, ended));
    }

    pub(super) fn test_ended(&mut self, env: &mut World<'_>, ended: &Ended) {
        let Some(mut test) = self.site.run().test.filter(|test| test.state == TestState::Running) else { return };
        self.agenda.remove(&Chore::AbortTest);
        self.print(env, &format!("test: ended with {}", ended.how));
        self.follow_traffic(env);
        test.state = if ended.has_succeeded() {
            test.has_passed = true;
            match self.shortfall(env) {
                Some(lack) => self.test_fell_short(env, test, &lack),
                None => self.test_passed(env, test),
            }
        } else if let Some(since) = test.repeated_since {
            self.repetition_failed(env, ended, (&mut test, since))
        } else {
            test.has_left_state = true;
            self.test_failed(env, ended, test)
        };
        self.site.run().test = Some(test);
        self.open_window(env);
    }

    /// What an attempt that has exited with 0 lacks, of the work that the test does each time without faults.
    fn shortfall(&self, env: &World<'_>) -> Option<String> {
        let cluster = self.site.cluster;
        if !self.site.run().has_phases || faults_so_far(env) == 0 || !self.site.owes_service() {
            return None;
        }
        let away = absent(env).0.or(self.site.stopped());
        let lack = |rehearsed: Work| self.node.work().shortfall(&rehearsed, cluster, self.node.place.nodes, away);
        let first = rehearsal::of(cluster, true).ok().filter(|it| it.has_passed)?.work;
        lack(first)?;
        // Without a second attempt to clear it, a test that has merely done less under faults has still passed.
        let second = rehearsal::repetition(cluster).filter(|it| !it.has_broken_check);
        lack(second.unwrap_or(Work { requests: 0, checks: 0, ..first }))
    }

    fn test_fell_short(&self, env: &mut World<'_>, test: Test, lack: &str) -> TestState {
        let Some(waited) = test.repeated_since.map(|since| self.now(env) - since) else {
            self.remark(&format!("the test exited with 0 under faults, but {lack}"));
            // Otherwise no check has held, so the run is vacuous.
            let can_repeat = rehearsal::repetition(self.site.cluster).is_some_and(|it| !it.has_broken_check);
            return if can_repeat { TestState::Excused } else { TestState::Judged };
        };
        if waited < self.site.cluster.recovery() + self.longest_timer(env) {
            return TestState::Excused;
        }
        let seen = format!("{} after the faults, it exited with 0, but {lack}", time(waited));
        env.violate((TestPasses::NAME, IDLE), "a test that does what it did without faults".into(), seen);
        TestState::Judged
    }

    fn test_passed(&self, env: &mut World<'_>, test: Test) -> TestState {
        report_test_pass(env);
        self.site.run().checks += 1;
        if test.repeated_since.is_some() {
            self.remark(RAN_AGAIN);
            return TestState::Judged;
        }
        self.remark(&format!("the test passed{}", self.exposure(env)));
        TestState::Passed(self.site.run().proof.restarts)
    }

    /// Whether faults have met the traffic so far, as the end of a sentence.
    pub(super) fn exposure(&self, env: &World<'_>) -> &'static str {
        match faults_so_far(env) {
            0 => " before any fault",
            _ if self.site.run().traffic.has_met_fault => " under faults",
            _ => ", but no fault met its traffic",
        }
    }

    /// The error of a failed attempt, if faults explain it.
    fn excuse(&self, ended: &Ended, now: Time) -> Option<String> {
        if ended.how == Exit::Stopped {
            return self.site.cluster.keys.expected_errors.as_ref()?.has(HANGS).then(|| HANGS.into());
        }
        self.unexpected(ended, now).is_none().then(|| ended.error_in_words(now))
    }

    fn test_failed(&self, env: &mut World<'_>, ended: &Ended, test: Test) -> TestState {
        let now = self.now(env);
        let excuse = self.excuse(ended, now).filter(|_| self.site.run().has_phases);
        // A shell exits with these codes if it cannot start a program.
        let cannot_start = matches!(ended.how, Exit::Own(Ending::Exited(126 | 127)))
            || self.site.cluster.path_hint(ended.command).is_some() && ended.failed_assertion().is_none();
        if self.site.is_trial && (cannot_start || excuse.is_some()) {
            env.cut_off(self.failure("without any fault, the test", ended));
        } else if let Some(error) = excuse {
            let subject = if ended.failures(now)[0].is_of_fixture { "a fixture" } else { "the test" };
            self.remark(&format!("{subject} failed with an expected error: {error}"));
            self.site.run().waits.clear();
            return TestState::Excused;
        } else if ended.how == Exit::Stopped {
            self.report_hang(env, test);
        } else {
            self.report_failure(env, (TestPasses::NAME, "exit code 0"), "the test", ended);
        }
        TestState::Judged
    }

    fn repetition_failed(&self, env: &mut World<'_>, ended: &Ended, (test, since): (&mut Test, Time)) -> TestState {
        let now = self.now(env);
        // A test that was not written to run twice shows only whether the servers answer.
        let is_probe = test.has_passed && self.site.cluster.keys.expected_errors.is_none();
        let is_unserved = |it: &Failure| it.assertion().is_none() && it.is(is_of_input_or_output);
        let of_probe = || (is_probe && is_unserved(&ended.failures(now)[0])).then(|| ended.error_in_words(now));
        let excuse = self.excuse(ended, now).or_else(of_probe);
        if !self.site.owes_service() {
            return TestState::Judged;
        } else if ended.how == Exit::Stopped {
            self.report_hang(env, *test);
            return TestState::Judged;
        } else if is_probe && excuse.is_none() {
            self.remark(UNCHECKED);
            return TestState::Judged;
        }
        let is_recovering = excuse.is_some() && now < since + self.site.cluster.recovery() + self.longest_timer(env);
        // This attempt has cleaned up what the interrupted one has left.
        if std::mem::replace(&mut test.has_left_state, is_recovering) && excuse.is_none() || is_recovering {
            return TestState::Excused;
        }
        let is_repeatable = rehearsal::is_repeatable(self.site.cluster);
        if !is_repeatable && test.has_passed {
            self.remark("nothing checked the last restart, since the test cannot run twice");
        } else if !is_repeatable {
            let advice = "\nhint: after an expected error, the test runs again; let it begin with data of its own";
            env.cut_off(self.failure("even without faults, the test cannot run twice: it", ended) + advice);
        } else if let Some(error) = excuse {
            let (waited, failures) = (time(now - since), ended.failures(now));
            let seen = format!("{waited} after the faults, it still failed with `{}`", failures[0].error());
            let rule = rule_of(&format!("the test still fails after the faults: {error}"));
            env.violate((TestPasses::NAME, rule), "a test that passes once the faults have ended".into(), seen);
        } else {
            self.report_failure(env, (TestPasses::NAME, "exit code 0"), "the test after the faults", ended);
        }
        TestState::Judged
    }

    fn report_hang(&self, env: &mut World<'_>, test: Test) {
        if self.site.owes_service() {
            let seen = format!(
                "it still ran {} after the faults",
                time((test.allowance + test.extension) * self.site.run().speed)
            );
            env.violate((TestPasses::NAME, HANGS), "a test that ends".into(), seen);
        } else {
            env.cut_off("the test does not end, and a majority of the nodes has damaged files".into());
        }
    }
}
