//! Runs the command `final`, and repeats it while the cluster may still be recovering.

use sim::Time;
use sim::base::time::{MILLISECOND, SECOND};
use sim::recovery::service::Shortfall;
use sim::world::recovery::{moment, time_left};

use super::invariants::{report_final_pass, words_of_exit};
use super::node::{Ended, Purpose};
use super::recovery::final_check::{FinalState, INVARIANT};
use super::replica::{Chore, Servers, World};

/// The shortest pause between two looks at the other checks of a failover, in the world's time.
const POLL: Time = 20 * MILLISECOND;
/// With fewer seconds left than this, a command that fails is always repeated until the deadline.
const WAIT_MAX: Time = 60;

impl Servers {
    fn final_state(&self) -> Option<FinalState> {
        self.site.recovery().final_check.as_ref().map(|check| check.state.clone())
    }

    fn set_final_state(&self, state: FinalState) {
        self.site.recovery().final_check.as_mut().expect("the file has a `final`").state = state;
    }

    pub(super) fn follow_final(&mut self, env: &World<'_>) {
        let Some(state) = self.final_state() else { return };
        if state != FinalState::Running {
            // It is of an earlier phase.
            self.node.abort(Purpose::Final);
        }
        match state {
            FinalState::OnStandby => self.stand_by(env),
            FinalState::Due if !self.agenda.contains_key(&Chore::Check) => self.schedule(env, Chore::Check, 0),
            _ => {}
        }
    }

    fn stand_by(&mut self, env: &World<'_>) {
        let (moment, recovery) = (moment(env), self.site.recovery());
        let (is_open, has_asked) = (recovery.own_check().missing(&moment).is_some(), recovery.own_check().has_asked());
        let calm = self.site.cluster.calm() / recovery.setting.speed;
        drop(recovery);
        if is_open {
            self.schedule(env, Chore::Attend, POLL.max((moment.now - moment.since) / 8));
        } else if has_asked {
            self.set_final_state(FinalState::Idle);
        } else {
            self.set_final_state(FinalState::Due);
            self.schedule(env, Chore::Check, calm.min(time_left(env)));
        }
    }

    pub(super) fn start_final(&mut self, env: &World<'_>) -> Result<(), String> {
        let command = self.site.cluster.keys.final_check.as_ref();
        let Some(command) = command.filter(|_| self.final_state() == Some(FinalState::Due)) else { return Ok(()) };
        self.site.recovery().final_check.iter_mut().for_each(|check| check.start(&moment(env)));
        self.node.start_command(command, None, Purpose::Final)
    }

    pub(super) fn final_ended(&mut self, env: &mut World<'_>, ended: &Ended) {
        if self.final_state() != Some(FinalState::Running) {
            return;
        } else if ended.has_succeeded() {
            report_final_pass(env);
            self.site.run().checks += 1;
            return self.set_final_state(FinalState::Passed);
        }
        let (moment, second) = (moment(env), SECOND / self.site.run().speed);
        let is_last = self.site.recovery().final_check.as_ref().is_some_and(|check| check.is_last_attempt);
        // If the servers have answered, the data is mostly wrong for good. That is not worth a wait of minutes.
        let may_be_of_fault = ended.failures(self.now(env))[0].may_be_of_fault(ended.follows_failed_call);
        let is_hopeless =
            !may_be_of_fault && (WAIT_MAX * second..2 * (moment.now - moment.since)).contains(&time_left(env));
        if !(is_last || is_hopeless && !moment.phase.is_failover()) {
            self.set_final_state(FinalState::Due);
            return self.retry(env, Chore::Check, moment.since, second);
        } else if self.site.is_trial && !self.site.run().has_script {
            return env.cut_off(self.failure("without any fault, the command `final`", ended));
        }
        let subjects = [
            "the final command",
            if moment.phase.is_failover() { "the command `final`" } else { "the last attempt of `final`" },
        ];
        let (rule, seen) = words_of_exit(env, INVARIANT, subjects, ended, self.now(env));
        let shortfall =
            Shortfall::Broken { rule: (INVARIANT, rule), expected: "exit code 0".into(), seen, is_of_client: false };
        self.set_final_state(FinalState::Failed(shortfall));
    }
}
