//! The user's own checks. A `driver` is restarted until the faults end, and fails by an assertion or an abort. A `test` runs
//! once, to its end, and fails by its exit code.

use libc::{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP};
use scenarios::__private::without_ids;
use sim::base::words::time;
use sim::invariants::process::no_panic;
use sim::world::deployment::Deployment;
use sim::{Invariant, Time};

use super::chores::AWAY;
use super::invariants::{DriverAssertions, TestPasses, report_exit, report_test_pass, rule_of};
use super::node::{Ended, Exit, Purpose};
use super::replica::{Chore, Servers, World};
use super::statements;
use crate::kernel::Ending;

/// The signals with which a program aborts itself.
const ABORTS: [i32; 6] = [SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP];

impl Ended {
    fn failed_assertion(&self) -> Option<&str> {
        self.assertions.failed(self.how != Exit::Stopped && !self.has_succeeded())
    }

    fn has_aborted(&self) -> bool {
        match self.how {
            Exit::Own(Ending::Signaled(signal)) => ABORTS.contains(&signal),
            // This is how a shell passes on the signal of its child.
            Exit::Own(Ending::Exited(code)) => ABORTS.contains(&(i32::from(code) - 128)),
            Exit::Stopped => false,
        }
    }

    /// Reports this failure as a violation of an invariant.
    fn report(&self, env: &mut World<'_>, (invariant, expected): (&'static str, &str), subject: &str, now: Time) {
        match self.failed_assertion() {
            Some(text) => {
                env.violate((invariant, rule_of(text)), expected.into(), format!("{subject} failed with `{text}`"));
            }
            None => report_exit(env, (invariant, expected), [subject; 2], self, now),
        }
    }
}

impl Servers {
    /// The faults have ended. A driver stops, and a test gets its deadline.
    pub(super) fn wind_driver_down(&mut self, env: &mut World<'_>) {
        let test = self.site.run().test.filter(|_| self.id.0 == self.node.place.nodes);
        if let Some(test) = test {
            let now = self.now(env);
            self.agenda.entry(Chore::Drive).and_modify(|due| *due = now);
            self.schedule(env, Chore::AbortTest, test.allowance);
            return;
        }
        self.agenda.remove(&Chore::Drive);
        if let Some(ended) = self.node.abort(Purpose::Driver) {
            self.driver_ended(env, &ended);
        }
    }

    pub(super) fn driver_ended(&mut self, env: &mut World<'_>, ended: &Ended) {
        let now = self.now(env);
        let has_failed = ended.failed_assertion().is_some() || ended.has_aborted();
        if has_failed && !self.site.cluster.keys.driver_may_fail {
            ended.report(env, (DriverAssertions::NAME, "a driver whose assertions hold"), "the driver", now);
        } else if ended.how == Exit::Stopped {
            self.remark(
                "the driver was stopped when the faults ended, before any later check; a `test` runs to its end",
            );
        } else if self.site.is_trial && !ended.has_succeeded() {
            env.cut_off(self.failure("without any fault, the driver", ended));
        } else {
            let error = ended.printed.error(now).filter(|_| !ended.has_succeeded());
            let error = error.map(|error| format!(": {}", no_panic::message(&without_ids(error)))).unwrap_or_default();
            self.remark(&format!("the driver was restarted after {}{error}", ended.how));
        }
        if ended.how != Exit::Stopped {
            self.print(env, &format!("driver: ended with {}", ended.how));
            self.schedule(env, Chore::Drive, AWAY);
        }
    }

    pub(super) fn test_ended(&mut self, env: &mut World<'_>, ended: &Ended) {
        let Some(test) = self.site.run().test.take() else { return };
        self.agenda.remove(&Chore::AbortTest);
        self.print(env, &format!("test: ended with {}", ended.how));
        // A shell exits with these codes if it cannot start a program.
        let cannot_start = matches!(ended.how, Exit::Own(Ending::Exited(126 | 127)))
            || self.site.cluster.path_hint(ended.command).is_some() && ended.failed_assertion().is_none();
        if ended.has_succeeded() {
            report_test_pass(env);
            self.site.run().checks += 1;
            let has_faults = self.site.run().has_faults;
            self.remark(if has_faults { "the test passed under faults" } else { "the test passed before any fault" });
        } else if cannot_start && self.site.is_trial {
            env.cut_off(self.failure("without any fault, the test", ended));
        } else if ended.how != Exit::Stopped {
            ended.report(env, (TestPasses::NAME, "exit code 0"), "the test", self.now(env));
        } else if self.site.owes_service() {
            let seen = format!("it still ran {} after the faults", time(test.allowance * self.site.run().speed));
            env.violate((TestPasses::NAME, "the test does not end"), "a test that ends".into(), seen);
        } else {
            env.cut_off("the test does not end, and a majority of the nodes has damaged files".into());
        }
    }

    /// Counts this run under a sentence in the summary of the command.
    fn remark(&self, sentence: &str) {
        self.site.run().list(statements::remark(sentence), true);
    }
}
