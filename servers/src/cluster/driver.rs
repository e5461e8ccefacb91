//! The driver's machine and the command `driver`, which is restarted whenever it ends. It fails by an assertion, an abort
//! or an error that no fault explains.

use scenarios::log_lines::without_ids;
use sim::Invariant;
use sim::base::words::time;
use sim::invariants::process::no_panic;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::Moment;
use sim::world::plan_clock::{begin_plan, faults_so_far};
use sim::world::recovery::{is_confirming, moment, time_left};

use super::chores::AWAY;
use super::ending::rule_of;
use super::invariants::DriverAssertions;
use super::node::{Ended, Exit, Purpose};
use super::recovery::final_check::FinalCheck;
use super::replica::{Chore, Servers, World};
use super::{dry_run, statements};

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
        self.site.recovery().checks.is_driven = messages > 0;
        let is_due = run.window.is_some_and(|window| self.node.sent >= window.requests);
        drop(run);
        if self.node.sent > self.driver.last_sent.1 {
            self.driver.last_sent = (moment(env).now, self.node.sent);
        }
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

    /// Starts and stops the user's own commands as the phase needs them.
    pub(super) fn follow_own_checks(&mut self, env: &mut World<'_>) {
        let (keys, moment) = (&self.site.cluster.keys, moment(env));
        if moment.phase == RunPhase::Faults {
            return;
        }
        if keys.is_test {
            self.follow_test(env, &moment);
        }
        self.follow_final(env);
        if keys.driver.is_some() && !keys.is_test {
            self.follow_driver(env, &moment);
        }
    }

    fn follow_driver(&mut self, env: &mut World<'_>, moment: &Moment) {
        let recovery = self.site.recovery();
        let is_needed = recovery.relies_on_checks
            && moment.phase.is_recovery()
            && !recovery.final_check.as_ref().is_some_and(FinalCheck::has_the_machine);
        let checks = &recovery.checks;
        let (is_done, wants_new_one, progressed_at) =
            (checks.steps.is_done, checks.wants_new_driver(), checks.progressed_at());
        drop(recovery);
        let was_stopped = std::mem::replace(&mut self.driver.is_stopped, !is_needed);
        if !is_needed {
            self.stop_driver(env);
        } else if was_stopped && !is_done {
            self.schedule(env, Chore::Drive, 0);
        } else if wants_new_one {
            self.replace_driver(env, moment, self.is_stuck_on_connection(moment));
        } else if self.driver.looked_after.replace(progressed_at) != Some(progressed_at) && !is_confirming(env) {
            self.schedule(env, Chore::LookAtDriver, time_left(env) / 2);
        }
    }

    fn stop_driver(&mut self, env: &mut World<'_>) {
        self.agenda.remove(&Chore::Drive);
        if let Some(ended) = self.node.abort(Purpose::Driver) {
            self.driver_ended(env, &ended);
        }
    }

    fn waits_on_connection(&self) -> bool {
        let waiting = self.node.waiting();
        waiting.iter().any(|it| it.awaits_descriptor && it.connections.iter().any(|link| link.is_outgoing))
    }

    /// Runtimes such as Go's always have some timer, so a long silence counts as a wait without a timeout.
    fn is_stuck_on_connection(&self, moment: &Moment) -> bool {
        let since = self.site.recovery().checks.progressed_at();
        self.waits_on_connection() && self.driver.last_sent.0 <= since.midpoint(moment.now)
    }

    /// Half of the time is over. A driver that cannot wake by itself, or that may fail, need not use up the rest.
    pub(super) fn look_at_driver(&mut self, env: &mut World<'_>) {
        let (moment, left) = (moment(env), time_left(env) * self.site.run().speed);
        let cannot_wake = self.waits_on_connection() && self.node.machine.last_timeout(left) == 0;
        let may_be_stuck = !self.driver.is_stopped && self.site.recovery().checks.may_be_stuck(&moment);
        if may_be_stuck && (cannot_wake || self.site.cluster.keys.driver_may_fail) {
            self.replace_driver(env, &moment, cannot_wake);
        }
    }

    /// Starts a new driver, which tells a stuck client from a stuck server. Only a driver that may fail, or that waits on a
    /// connection without a timeout, passes then.
    fn replace_driver(&mut self, env: &mut World<'_>, moment: &Moment, lacks_timeout: bool) {
        let (waited, mut blame) = (time((moment.now - moment.since) * self.site.run().speed), None);
        if lacks_timeout {
            self.remark("vopr replaced a driver that waited on a lost connection without a timeout");
        } else if self.site.cluster.keys.driver_may_fail {
            self.remark("vopr replaced a driver that did not recover, as `driver_may_fail` allows");
        } else {
            blame = Some(waited.clone());
            self.site.run().has_early_waits = true;
            self.note_waits();
        }
        self.site.recovery().checks.replace_driver(blame);
        self.print(env, &format!("vopr: the driver is replaced, {waited} after the faults"));
        self.stop_driver(env);
        self.schedule(env, Chore::Drive, 0);
    }

    pub(super) fn driver_ended(&mut self, env: &mut World<'_>, ended: &Ended) {
        let (now, of_world) = (self.now(env), moment(env).now);
        if self.is_violation_of_driver(env, ended) {
            self.report_failure(env, (DriverAssertions::NAME, "a driver whose assertions hold"), "the driver", ended);
        } else if ended.has_succeeded() && (ended.steps.has_seen_step || ended.steps.has_seen_end) {
            self.site.recovery().checks.driver_ended(of_world, None);
            if let Some(depth) = ended.steps.has_seen_end.then(|| self.lacks_last_checks(env)).flatten() {
                self.site.recovery().checks.steps.lacks_last_checks = Some(depth);
                self.schedule(env, Chore::Drive, AWAY);
            } else if !self.has_finished_steps(env, ended) {
                // A script may take one step each time that it runs.
                self.schedule(env, Chore::Drive, 0);
            }
            return;
        } else if ended.how == Exit::Stopped {
            if !self.site.recovery().checks.has_held(self.id, 0) {
                self.remark(
                    "the driver was stopped when the faults ended, before any later check; a `test` runs to its end",
                );
            }
        } else if self.site.is_trial && !ended.has_succeeded() {
            env.cut_off(self.failure("without any fault, the driver", ended));
        } else {
            let error = ended.printed.error(now).or(ended.printed.last_words(now)).filter(|_| !ended.has_succeeded());
            let error = error.map_or_default(|error| format!(": {}", no_panic::message(&without_ids(error))));
            self.remark(&format!("the driver was restarted after {}{error}", ended.how));
        }
        if ended.how != Exit::Stopped {
            let rule = || rule_of(&format!("the driver still fails after the faults: {}", ended.error_in_words(now)));
            self.site.recovery().checks.driver_ended(of_world, (!ended.has_succeeded()).then(rule));
            self.print(env, &format!("driver: ended with {}", ended.how));
            self.schedule(env, Chore::Drive, AWAY);
        }
    }

    /// If a new driver states checks without faults, and this one has stated none since the faults: the depth of the
    /// answers that they need.
    fn lacks_last_checks(&self, env: &World<'_>) -> Option<u8> {
        let has_held = |depth| self.site.recovery().checks.has_held(self.id, depth);
        // A node that stays away may be the only one of its role.
        let deepest = self.site.recovery().checks.deepest(self.id);
        let most = if moment(env).absent.is_empty() { deepest } else { deepest.min(1) };
        if has_held(most) || faults_so_far(env) == 0 || self.site.cluster.keys.final_check.is_some() {
            return None;
        }
        let repetition = dry_run::repetition(self.site.cluster).filter(|it| it.checks > 0 && !it.has_broken_check);
        if repetition.is_none() && !has_held(0) {
            self.remark("the driver stated no check after the faults; let it check its data after the last operation");
        }
        repetition.map(|it| it.depth.min(most)).filter(|depth| !has_held(*depth))
    }

    fn is_violation_of_driver(&self, env: &World<'_>, ended: &Ended) -> bool {
        if self.site.cluster.keys.driver_may_fail {
            return false;
        }
        let has_asserted = ended.failed_assertion().is_some() || ended.has_aborted();
        if self.site.run().has_phases && self.error_of_thread(env, ended).is_some() {
            return true;
        }
        // In the trial, any other error is a mistake of the set-up.
        if ended.how == Exit::Stopped || ended.has_succeeded() || self.site.is_trial || !self.site.run().has_phases {
            return has_asserted;
        }
        self.unexpected(env, ended).is_some()
    }

    /// Counts this run under a sentence in the summary of the command.
    pub(super) fn remark(&self, sentence: &str) {
        self.site.run().list(statements::remark(sentence), true);
    }
}
