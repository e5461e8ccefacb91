//! The driver's machine and the command `driver`, which is restarted whenever it ends. It fails by an assertion, an abort
//! or an unexpected error.

use scenarios::__private::without_ids;
use sim::__private::{begin_plan, faults_so_far};
use sim::base::words::time;
use sim::invariants::process::no_panic;
use sim::{Invariant, Time};

use super::chores::AWAY;
use super::invariants::DriverAssertions;
use super::io_errors::is_of_input_or_output;
use super::node::{Ended, Exit, Purpose};
use super::replica::{Chore, Servers, World};
use super::{rehearsal, statements};

impl Servers {
    pub(super) fn is_of_driver(&self) -> bool {
        self.id.0 == self.node.place.nodes
    }

    /// Takes in what the driver's machine has sent and received in this event.
    pub(super) fn follow_traffic(&mut self, env: &mut World<'_>) {
        if !self.is_of_driver() {
            return;
        }
        let mut run = self.site.run();
        let messages = self.node.sent + self.node.received;
        run.traffic.has_met_fault |= messages > run.traffic.messages && faults_so_far(env) > 0;
        run.traffic.messages = messages;
        let is_due = run.window.is_some_and(|window| self.node.sent >= window.requests);
        drop(run);
        if is_due {
            self.open_window(env);
        }
    }

    /// Begins the plan, if it still waits.
    pub(super) fn open_window(&mut self, env: &mut World<'_>) {
        let Some(window) = self.site.run().window.take() else { return };
        self.agenda.remove(&Chore::OpenWindow);
        begin_plan(env, window.at);
    }

    pub(super) fn stop_driver(&mut self, env: &mut World<'_>) {
        self.agenda.remove(&Chore::Drive);
        if let Some(ended) = self.node.abort(Purpose::Driver) {
            self.driver_ended(env, &ended);
        }
    }

    /// Starts a new driver if the old one has stated no check in half of its time. That tells a stuck client from a
    /// stuck server. Only a driver that may fail, or that waits on a connection without a timeout, passes then.
    pub(super) fn replace_stuck_driver(&mut self, env: &mut World<'_>, waited: Time, limit: Time) {
        let now = self.now(env);
        if waited < limit / 8 {
            self.site.run().proof.driver_sent = self.node.sent;
        }
        if waited <= limit / 2 || self.site.run().proof.driver_started.is_none_or(|at| at > now - waited) {
            return;
        }
        let is_connected = self
            .node
            .waiting()
            .iter()
            .any(|it| it.awaits_descriptor && it.connections.iter().any(|link| link.is_outgoing));
        // Runtimes such as Go's always have some timer, so silence counts, too.
        let is_silent = self.site.run().proof.driver_sent == self.node.sent;
        if is_connected && (is_silent || self.node.machine.last_timeout(limit) == 0) {
            self.remark("vopr replaced a driver that waited on a lost connection without a timeout");
        } else if self.site.cluster.keys.driver_may_fail {
            self.remark("vopr replaced a driver that did not recover, as `driver_may_fail` allows");
        } else if self.site.run().ending.waits_longer {
            return;
        } else {
            self.site.run().proof.helped_driver_after = Some(waited);
            self.site.run().has_early_waits = true;
            self.note_waits();
        }
        self.print(env, &format!("vopr: the driver is replaced, {} after the faults", time(waited)));
        self.stop_driver(env);
        self.schedule(env, Chore::Drive, 0);
    }

    pub(super) fn driver_ended(&mut self, env: &mut World<'_>, ended: &Ended) {
        let now = self.now(env);
        if ended.has_succeeded()
            && ended.failed_assertion().is_none()
            && (ended.steps.has_seen_step || ended.steps.has_seen_end)
        {
            self.site.run().proof.driver_ended(now, None);
            if ended.steps.has_seen_end && self.lacks_last_checks(env) {
                self.site.run().proof.steps.lacks_last_checks = true;
                self.schedule(env, Chore::Drive, AWAY);
            } else if !self.has_finished_steps(env, ended) {
                // A script may take one step each time that it runs.
                self.schedule(env, Chore::Drive, 0);
            }
            return;
        } else if self.is_violation_of_driver(ended, now) {
            self.report_failure(env, (DriverAssertions::NAME, "a driver whose assertions hold"), "the driver", ended);
        } else if ended.how == Exit::Stopped {
            if !self.site.run().proof.machines[self.id.index()].has_held_again {
                self.remark(
                    "the driver was stopped when the faults ended, before any later check; a `test` runs to its end",
                );
            }
        } else if self.site.is_trial && !ended.has_succeeded() {
            env.cut_off(self.failure("without any fault, the driver", ended));
        } else {
            let error = ended.printed.error(now).filter(|_| !ended.has_succeeded());
            let error = error.map(|error| format!(": {}", no_panic::message(&without_ids(error)))).unwrap_or_default();
            self.remark(&format!("the driver was restarted after {}{error}", ended.how));
        }
        if ended.how != Exit::Stopped {
            self.site.run().proof.driver_ended(now, (!ended.has_succeeded()).then(|| ended.error_in_words(now)));
            self.print(env, &format!("driver: ended with {}", ended.how));
            self.schedule(env, Chore::Drive, AWAY);
        }
    }

    /// Whether no check has held since the faults, although a new driver states some if there are no faults.
    fn lacks_last_checks(&self, env: &World<'_>) -> bool {
        let has_held = self.site.run().proof.machines[self.id.index()].has_held_again;
        if has_held || faults_so_far(env) == 0 || self.site.cluster.keys.final_check.is_some() {
            return false;
        }
        let can_repeat =
            rehearsal::repetition(self.site.cluster).is_some_and(|it| it.checks > 0 && !it.has_broken_check);
        if !can_repeat {
            self.remark("the driver stated no check after the faults; let it check its data after the last step");
        }
        can_repeat
    }

    fn is_violation_of_driver(&self, ended: &Ended, now: Time) -> bool {
        let keys = &self.site.cluster.keys;
        let has_asserted = ended.failed_assertion().is_some() || ended.has_aborted();
        // In the trial, any other error is a mistake of the set-up.
        if ended.how == Exit::Stopped || ended.has_succeeded() || self.site.is_trial || !self.site.run().has_phases {
            return has_asserted && !keys.driver_may_fail;
        }
        let Some(failure) = self.unexpected(ended, now).filter(|_| !keys.driver_may_fail) else { return false };
        // A program such as `curl` exits without an exception, and its words are unknown.
        let has_raised = ended.printed.error(now).is_some() || failure.error().starts_with("FAIL");
        keys.expected_errors.is_some() || has_asserted || has_raised && !failure.is(is_of_input_or_output)
    }

    /// Counts this run under a sentence in the summary of the command.
    pub(super) fn remark(&self, sentence: &str) {
        self.site.run().list(statements::remark(sentence), true);
    }
}
