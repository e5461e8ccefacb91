//! Gives the processes of a machine the steps of the case, each at its time. The end of the steps comes only after the
//! faults, so the last checks of a process see what all faults have done.

use sim::base::time::MILLISECOND;
use sim::recovery::phase::RunPhase;
use sim::world::plan_clock::faults_so_far;
use sim::world::recovery::{moment, renew_deadline};
use sim::world::stepping::{steered_steps, take_step, time_to_step};
use sim::{ReplicaSet, Time};

use super::dry_run;
use super::node::Ended;
use super::replica::{Chore, Servers, World};
use crate::kernel::Id;

/// So long after the faults, all servers have been restarted. A process that asks again after the end waits as long.
const PAUSE: Time = 20 * MILLISECOND;
/// A node has stopped checking if it takes this many times as many steps without a check as in its dry run.
const GAPS: u32 = 6;

impl Servers {
    /// Returns whether a process has got what it waits for.
    pub(super) fn serve_steps(&mut self, env: &mut World<'_>) -> bool {
        if self.node.machine.wants_random_numbers() {
            self.node.machine.give_random_numbers(take_step(env).as_ref().map_or(&[], |step| &step.bytes));
            return true;
        }
        let Some(command) = self.node.machine.wants_step() else { return false };
        self.site.recovery().checks.steps.unfinished.insert(self.id);
        let span = time_to_step(env).or_else(|| self.time_to_end(env));
        match span {
            Some(0) => self.hand_out(env, command),
            Some(span) => self.schedule(env, Chore::OperatorStep, span),
            None if self.is_of_driver() => self.end_cued_faults(env),
            None => {}
        }
        span == Some(0)
    }

    /// `None` while the faults last. The world wakes each machine when they end.
    fn time_to_end(&self, env: &World<'_>) -> Option<Time> {
        let moment = moment(env);
        // A plan that waits for a command would never begin.
        if moment.phase == RunPhase::Faults && self.site.run().window.is_none() {
            return None;
        }
        let recovery = self.site.recovery();
        let due = moment.since.max(recovery.checks.steps.last_end[self.id.index()]) + PAUSE;
        Some(if recovery.members.is_any_stopping() { PAUSE } else { due.saturating_sub(moment.now) })
    }

    fn hand_out(&mut self, env: &mut World<'_>, command: Id) {
        let (step, now) = (take_step(env), moment(env).now);
        self.node.give_step(command, step.as_ref().map_or(&[], |step| &step.bytes));
        self.site.recovery().checks.steps.since_check[self.id.index()] += 1;
        if step.is_none() {
            self.site.recovery().checks.steps.last_end[self.id.index()] = now;
        } else {
            self.site.recovery().checks.took_step(now);
            renew_deadline(env);
        }
    }

    /// Returns whether a server or a driver has done all its work, and so stays away.
    pub(super) fn has_finished_steps(&mut self, env: &mut World<'_>, ended: &Ended) -> bool {
        let has_finished = ended.steps.has_seen_end && ended.has_succeeded();
        if has_finished {
            self.print(env, "vopr: the process has ended after its last operation");
            let lacks_checks = !self.is_of_driver() && faults_so_far(env) > 0 && self.lacks_usual_checks();
            let steps = &mut self.site.recovery().checks.steps;
            steps.unchecked = steps.unchecked.or(ReplicaSet(u8::from(lacks_checks) << self.id.0));
            (steps.unfinished, steps.is_done) = (steps.unfinished.without(ReplicaSet(1 << self.id.0)), true);
            self.has_finished = true;
        }
        has_finished
    }

    /// Whether a node that has done its steps has stopped stating the checks that it states in a dry run.
    fn lacks_usual_checks(&self) -> bool {
        let recovery = self.site.recovery();
        let (is_silent, steps) =
            (recovery.checks.is_silent(self.id), recovery.checks.steps.since_check[self.id.index()]);
        let usual = (is_silent || steps > GAPS).then(|| dry_run::stepping(self.site.cluster, self.id.0)).flatten();
        usual.is_some_and(|usual| is_silent && usual.checks_after_restart || steps > GAPS * (usual.gap + 1))
    }

    /// Tells a search that the present step has reached something other than an edge. Only edges have odd words.
    pub(super) fn credit_step(env: &mut World<'_>, word: u64) {
        if let Some(feed) = steered_steps(env) {
            feed.reach(word << 1, feed.taken().len());
        }
    }
}
