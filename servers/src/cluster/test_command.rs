//! The command `test`. It runs to its end, and fails by its exit code. If faults explain all of its errors, it has to
//! pass when it runs again after them.

use scenarios::remarks::RAN_AGAIN;
use sim::base::time::SECOND;
use sim::history::Verdict;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::{Moment, Service, Shortfall};
use sim::world::deployment::Deployment;
use sim::world::plan_clock::{end_faults, faults_so_far};
use sim::world::recovery::moment;
use sim::{Invariant, Time};

use super::dry_run;
use super::ending::rule_of;
use super::file::Work;
use super::invariants::{TestPasses, report_test_pass};
use super::node::{Ended, Exit, Purpose};
use super::recovery::test::{HANGS, Test, TestState};
use super::replica::{Chore, Servers, World};
use crate::kernel::Ending;

const IDLE: &str = "the test does not do its work after the faults";
const UNCHECKED: &str = "nothing checked a restart after the test; add a `final`, or `expected_errors`";
/// The longest timeout of a test that it may wait for after the deadline.
const TIMEOUT_MAX: Time = 600 * SECOND;

impl Servers {
    fn with_test<T>(&self, change: impl FnOnce(&mut Test) -> T) -> T {
        change(self.site.recovery().test.as_mut().expect("the file has a `test`"))
    }

    /// After the faults, runs the test again if that is needed.
    pub(super) fn follow_test(&mut self, env: &mut World<'_>, moment: &Moment) {
        let speed = self.site.run().speed;
        match self.with_test(|test| test.state.clone()) {
            _ if !moment.phase.is_recovery() => return,
            TestState::Running if moment.overdue_since.is_some() => {
                let timeout = self.node.machine.last_timeout(TIMEOUT_MAX) / speed;
                self.with_test(|test| test.pending_timeout = timeout);
            }
            TestState::Hung => {
                self.with_test(|test| test.state = TestState::Running);
                self.node.abort(Purpose::Test).inspect(|ended| self.test_ended(env, ended));
            }
            TestState::Outdated => {
                let state = if self.may_run_again() { TestState::Due } else { TestState::Over };
                self.with_test(|test| test.state = state);
            }
            _ => {}
        }
        // A server in its grace period has its restart still ahead.
        let is_early = self.site.recovery().members.is_any_stopping() && moment.overdue_since.is_none();
        if self.with_test(|test| test.state == TestState::Due) && !is_early && !self.agenda.contains_key(&Chore::Drive)
        {
            let since = self.with_test(|test| *test.repeated_since.get_or_insert(moment.now));
            self.retry(env, Chore::Drive, since, self.site.cluster.calm().max(SECOND) / speed);
        }
    }

    /// Whether a test that has passed checks the cluster once more.
    fn may_run_again(&self) -> bool {
        let keys = &self.site.cluster.keys;
        if keys.final_check.is_some() || !self.site.run().has_phases {
            return false;
        }
        // A file with `expected_errors` says that its test can run twice.
        // A history that has each value twice could not be checked.
        let may = keys.expected_errors.is_some() || keys.history.is_none() && dry_run::is_repeatable(self.site.cluster);
        if !may && !self.with_test(|test| test.has_asked()) {
            self.remark(UNCHECKED);
        }
        may
    }

    /// An attempt begins.
    pub(super) fn note_attempt(&self, env: &World<'_>) {
        let moment = moment(env);
        self.with_test(|test| {
            if test.state == TestState::Due && moment.phase != RunPhase::Faults {
                test.repeat(&moment);
            }
        });
    }

    pub(super) fn test_ended(&mut self, env: &mut World<'_>, ended: &Ended) {
        if self.with_test(|test| test.state != TestState::Running) {
            return;
        }
        let is_repetition = self.with_test(|test| test.repetitions > 0);
        self.print(env, &format!("test: ended with {}", ended.how));
        self.follow_traffic(env);
        let state = if ended.has_succeeded() {
            self.with_test(|test| test.has_exited_well = true);
            match self.shortfall(env) {
                Some(lack) => self.test_fell_short(env, is_repetition, &lack),
                None => self.test_passed(env, is_repetition),
            }
        } else if is_repetition {
            self.repetition_failed(env, ended)
        } else {
            self.with_test(|test| test.has_left_state = true);
            self.test_failed(env, ended)
        };
        self.with_test(|test| test.state = state);
        self.open_window(env);
        self.end_cued_faults(env);
    }

    /// `is_last`: no later command can add to the history.
    pub(super) fn check_recorded(&self, env: &mut World<'_>, ended: &Ended, is_last: bool) {
        let Some(history) = &self.site.cluster.keys.history else { return };
        let verdict = self.site.shared.services.borrow().recorded.verdict(history);
        match verdict {
            Ok(Verdict::Invalid(witness)) => {
                let seen = [witness.seen].into_iter().chain(witness.reasons).collect::<Vec<_>>().join("; ");
                env.violate((TestPasses::NAME, witness.rule), witness.expected, seen);
            }
            Ok(Verdict::Undecided(why)) if is_last && ended.has_succeeded() => {
                env.leave_unchecked(format!("the test's history decides nothing: {why}"));
            }
            Ok(_) => {}
            Err(why) => env.cut_off(why),
        }
    }

    /// A test that times its own faults has done so.
    pub(super) fn end_cued_faults(&self, env: &mut World<'_>) {
        if moment(env).phase == RunPhase::Faults && self.site.cluster.keys.is_test && self.has_cues() {
            end_faults(env);
        }
    }

    fn has_cues(&self) -> bool {
        self.site.run().has_phases && dry_run::of(self.site.cluster, true).is_ok_and(|it| it.has_cues)
    }

    /// The state of a test whose last attempt has broken this rule.
    fn failed_for_good(&self, env: &World<'_>, rule: &'static str, expected: &str, seen: &str) -> TestState {
        let moment = moment(env);
        let seen = format!("{}{seen}", self.site.recovery().setting.after(&moment));
        TestState::Failed(Shortfall::Broken {
            rule: (TestPasses::NAME, rule),
            expected: expected.into(),
            seen,
            is_of_client: true,
        })
    }

    /// What an attempt that has exited with 0 lacks, of the work that the test does each time without faults.
    fn shortfall(&self, env: &World<'_>) -> Option<String> {
        let cluster = self.site.cluster;
        if !self.site.run().has_phases || faults_so_far(env) == 0 || !self.site.guarantees_service() {
            return None;
        }
        let away = moment(env).absent;
        let lack = |dry_run: Work| self.node.work().shortfall(&dry_run, cluster, self.node.place.nodes, away);
        let first = dry_run::of(cluster, true).ok().filter(|it| it.has_passed)?.work;
        lack(first)?;
        // Without a second attempt to clear it, a test that has merely done less under faults has still passed.
        let second = dry_run::repetition(cluster).filter(|it| !it.has_broken_check);
        lack(second.unwrap_or(Work { requests: 0, checks: 0, served_kinds: 0, ..first }))
    }

    fn test_fell_short(&self, env: &mut World<'_>, is_repetition: bool, lack: &str) -> TestState {
        if !is_repetition {
            self.remark(&format!("the test exited with 0 under faults, but {lack}"));
            // Otherwise no check has held, so the run is vacuous.
            return if dry_run::is_repeatable(self.site.cluster) { TestState::Due } else { TestState::Over };
        } else if !self.with_test(|test| test.is_last_attempt) {
            return TestState::Due;
        }
        self.failed_for_good(
            env,
            IDLE,
            "a test that does what it did without faults",
            &format!("it exited with 0, but {lack}"),
        )
    }

    fn test_passed(&self, env: &mut World<'_>, is_repetition: bool) -> TestState {
        report_test_pass(env);
        self.site.run().checks += 1;
        self.remark(&if is_repetition { RAN_AGAIN.into() } else { format!("the test passed{}", self.exposure(env)) });
        let moment = moment(env);
        self.with_test(|test| test.passed(&moment))
    }

    /// Whether faults have met the traffic so far, as the end of a sentence.
    pub(super) fn exposure(&self, env: &World<'_>) -> &'static str {
        match faults_so_far(env) {
            // A test knows best when its own faults matter.
            _ if self.site.run().has_script => " under faults",
            0 => " before any fault",
            _ if self.has_cues() || self.site.run().traffic.has_met_fault => " under faults",
            _ => ", but no fault met its traffic",
        }
    }

    /// The error of a failed attempt, if faults explain it.
    fn excuse(&self, env: &World<'_>, ended: &Ended) -> Option<String> {
        // vopr stops only a test whose hang is expected.
        if ended.how == Exit::Stopped {
            return Some(HANGS.into());
        }
        self.unexpected(env, ended).is_none().then(|| ended.error_in_words(self.now(env)))
    }

    fn test_failed(&self, env: &mut World<'_>, ended: &Ended) -> TestState {
        let now = self.now(env);
        let excuse = self.excuse(env, ended).filter(|_| self.site.run().has_phases);
        // A shell exits with these codes if it cannot start a program.
        let cannot_start = matches!(ended.how, Exit::Own(Ending::Exited(126 | 127)))
            || self.site.cluster.path_hint(ended.command).is_some() && ended.failed_assertion().is_none();
        if self.site.is_trial && (cannot_start || excuse.is_some() && !self.site.run().has_script) {
            env.cut_off(self.failure("without any fault, the test", ended));
        } else if let Some(error) = excuse {
            let subject = if ended.failures(now)[0].is_of_fixture { "a fixture" } else { "the test" };
            self.remark(&format!("{subject} failed with an expected error: {error}"));
            return TestState::Due;
        } else {
            self.report_failure(env, (TestPasses::NAME, "exit code 0"), "the test", ended);
        }
        TestState::Over
    }

    fn repetition_failed(&self, env: &mut World<'_>, ended: &Ended) -> TestState {
        let now = self.now(env);
        let (has_passed, is_last) = self.with_test(|test| (test.has_exited_well, test.is_last_attempt));
        let excuse = self.excuse(env, ended);
        if !self.site.guarantees_service() {
            return TestState::Over;
        }
        let is_recovering = excuse.is_some() && !is_last;
        let had_left_state = self.with_test(|test| std::mem::replace(&mut test.has_left_state, is_recovering));
        // This attempt has cleaned up what the interrupted one has left.
        if had_left_state && excuse.is_none() || is_recovering {
            return TestState::Due;
        }
        let is_repeatable = dry_run::is_repeatable(self.site.cluster);
        if !is_repeatable && has_passed {
            self.remark("nothing checked the last restart, since the test cannot run twice");
        } else if !is_repeatable {
            let advice = "\nhint: after an expected error, the test runs again; let it begin with data of its own";
            env.cut_off(self.failure("even without faults, the test cannot run twice: it", ended) + advice);
        } else if let Some(error) = excuse {
            let seen = format!("the test still failed with `{}`", ended.failures(now)[0].error());
            let rule = rule_of(&format!("the test still fails after the faults: {error}"));
            return self.failed_for_good(env, rule, "a test that passes once the faults have ended", &seen);
        } else {
            self.report_failure(env, (TestPasses::NAME, "exit code 0"), "the test after the faults", ended);
        }
        TestState::Over
    }
}
