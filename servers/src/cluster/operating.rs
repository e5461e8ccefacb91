//! How a machine carries out the steps of the [operator](super::operator).

use scenarios::FAILOVER;
use sim::Time;
use sim::base::random::{below, prf};
use sim::base::time::{MILLISECOND, SECOND};
use sim::plan::label::Label;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::Moment;
use sim::world::procedures::{begin_anew, has_workload_finished, hold_plan, is_between_calls, rewind_history};
use sim::world::recovery::moment;

use super::backups::{self, BACKUP};
use super::chores::AWAY;
use super::file::Command;
use super::invariants::report_rewind;
use super::leader::Leader;
use super::node::{Disk, Ended, Exit, Purpose, Version};
use super::operator::{Duty, FINISH_UPGRADE, OperatorStep, Task, has_succeeded};
use super::replica::{Chore, Servers, World, reboot};

/// In the world's time: how often a step looks whether it may begin, and for how long the clients use a healthy cluster
/// before it does.
const LOOK_EVERY: Time = 25 * MILLISECOND;
const DWELL: Time = 75 * MILLISECOND;
/// A busy cluster always has a request under way, and a simulated one rarely. So a step then waits up to this long for
/// one. It looks at intervals that outlast most requests, so that it meets any part of one.
const UNTIL_CALL: Time = 120 * MILLISECOND;
const LOOK_FOR_CALL: Time = 8 * MILLISECOND;
/// On the machines' clocks: how long the plan waits for one step. After the faults, a deadline judges it.
const HOLD_MAX: Time = 15 * SECOND;
/// No deadline leaves room for a longer attempt.
const DOUBLINGS_MAX: u32 = 10;
/// The key of the draw that decides whether a run asks its nodes to end, or kills them.
const GRACEFUL: u64 = 0x5709;

impl Servers {
    /// Schedules the step that is due, if it is this machine's.
    pub(super) fn follow_operator(&mut self, env: &mut World<'_>) {
        let (moment, mut run) = (moment(env), self.site.run());
        let is_sound = run.damage.hit.is_empty() && moment.absent.is_empty();
        let has_new_steps = moment.phase == self.site.phase_of_repetitions() && run.operator.repeat_commands(is_sound);
        // The faults of templates end with their commands.
        let may_hold = moment.phase == RunPhase::Faults
            && run.operator.has_procedure()
            && self.site.cluster.keys.templates.is_none();
        let step = run.operator.step();
        drop(run);
        if has_new_steps {
            env.wake_all();
        }
        let Some(step) = step.filter(|step| step.machine == self.id.0) else { return };
        let is_operating = [Chore::Operate, Chore::AbortOperation].iter().any(|chore| self.agenda.contains_key(chore));
        if !is_operating && !self.awaits_stop() {
            self.schedule(env, Chore::Operate, AWAY * Time::from(step.failures.min(10)));
        }
        if may_hold && !self.agenda.contains_key(&Chore::HoldPlan) {
            self.schedule(env, Chore::HoldPlan, LOOK_EVERY);
        }
    }

    /// Faults have to meet the later steps, too. So once a step has outlasted an election, the plan waits for it.
    pub(super) fn hold_plan_for_step(&mut self, env: &mut World<'_>) {
        let (moment, mut run) = (moment(env), self.site.run());
        if moment.phase != RunPhase::Faults || run.operator.step().is_none_or(|step| step.machine != self.id.0) {
            return;
        }
        let waited = moment.now - *run.operator.slow_since.get_or_insert(moment.now);
        let is_slow = (FAILOVER..HOLD_MAX / run.speed).contains(&waited) && run.operator.healthy_since.is_none();
        drop(run);
        if is_slow {
            hold_plan(env, LOOK_EVERY);
        }
        self.schedule(env, Chore::HoldPlan, LOOK_EVERY);
    }

    /// Whether the operator has asked this machine's servers to end, and starts the next ones itself.
    pub(super) fn awaits_stop(&self) -> bool {
        let is_own = |step: OperatorStep| step.machine == self.id.0 && step.is_stopping();
        !self.terminating.is_empty() && self.site.run().operator.step().is_some_and(is_own)
    }

    fn may_begin(&self, env: &mut World<'_>, step: &OperatorStep, moment: &Moment) -> bool {
        if step.duty == Duty::Repetition {
            // A command must not hide from the final reads what the faults have done.
            return has_workload_finished(env) && self.site.recovery().members.are_back(moment);
        } else if step.duty == Duty::Procedure && !matches!(moment.phase, RunPhase::Faults | RunPhase::Heal) {
            return false;
        } else if !step.waits || step.failures > 0 || step.is_stopping() {
            return true;
        }
        if self.site.recovery().members.watch(true) {
            env.wake_all();
        }
        let (are_back, since) =
            (self.site.recovery().members.are_back(moment), &mut self.site.run().operator.healthy_since);
        *since = are_back.then(|| since.unwrap_or(moment.now));
        since.is_some_and(|since| moment.now >= since + DWELL)
    }

    pub(super) fn operate(&mut self, env: &mut World<'_>) -> Result<(), String> {
        let (moment, step) = (moment(env), self.site.run().operator.step());
        let Some(step) = step.filter(|step| step.machine == self.id.0) else { return Ok(()) };
        if !self.may_begin(env, &step, &moment) {
            self.schedule(env, Chore::Operate, if moment.phase == RunPhase::Faults { LOOK_EVERY } else { DWELL });
            return Ok(());
        }
        let since = self.site.run().operator.healthy_since.filter(|_| moment.phase == RunPhase::Faults);
        if since.is_some_and(|since| moment.now < since + DWELL + UNTIL_CALL) && is_between_calls(env) {
            let span = 1 + below(env.random(), LOOK_FOR_CALL);
            self.schedule(env, Chore::Operate, span);
            return Ok(());
        }
        self.site.recovery().members.watch(false);
        self.site.run().operator.begin(moment.now);
        self.site.recovery().checks.signs.is_rearranged |= step.rearranges();
        let needs_clean_stop = self.site.cluster.keys.upgrade_needs_clean_stop && step.changes_version();
        let tries_stop = self.site.is_trial && self.stop().is_some();
        let is_graceful = needs_clean_stop || tries_stop || prf(self.site.run().seed, 0, 0, GRACEFUL).is_multiple_of(2);
        if step.is_rolling() && !step.is_stopping() && is_graceful && self.node.server(0).is_some() {
            // The wait for healthy nodes may have used up the time of the phase.
            begin_anew(env);
            return self.terminate(env);
        }
        let is_clean = self.is_stop_clean && self.failed_call_at.is_none();
        if needs_clean_stop && !is_clean && !moment.damaged.has(self.id) {
            self.print(env, "vopr: the node has not stopped in order, so it starts again with the version that it has");
            self.site.run().operator.take_back();
            self.schedule(env, Chore::Operate, AWAY);
            return self.start_servers(env);
        } else if step.changes_version() && !is_clean {
            self.print(env, "vopr: the servers are killed");
            self.site.run().killed_for_upgrade.insert(self.id);
        }
        let (version, remark) = match step.task {
            Task::Run(_, command) | Task::BackUp(command) | Task::Restore(command) | Task::Rebuild(command) => {
                return self.start_operation(env, &step, command);
            }
            Task::Rewind => {
                self.rewind(env, moment.now);
                self.step_ends(env, true);
                return Ok(());
            }
            Task::Wipe => {
                self.empty_disk(env);
                (Version::Removed, "stops, and gets an empty disk")
            }
            Task::Halt => (Version::Halted, "stops"),
            Task::Join => (Version::Joined, "joins the cluster"),
            Task::Upgrade => (Version::Upgraded, "restarts with the command `upgrade`"),
            Task::Start(Version::RolledBack) => (Version::RolledBack, "is rolled back to the command `node`"),
            Task::Start(version) => (version, "starts"),
            Task::Restart => (self.node.version, "restarts"),
        };
        self.print(env, &format!("vopr: the node {remark}"));
        self.node.kill_servers();
        self.report_down(env, true);
        self.node.version = version;
        self.step_ends(env, true);
        self.start_servers(env)
    }

    /// Starts a command of `[admin]` while the operator runs another one.
    pub(super) fn run_beside(&mut self, env: &mut World<'_>, name: Label) -> Result<(), String> {
        let is_free = moment(env).phase == RunPhase::Faults && !self.node.runs_command(Purpose::Beside);
        let Some((name, command)) = self.site.cluster.admin.command(name).filter(|_| is_free) else { return Ok(()) };
        self.print(env, &format!("vopr: runs `{name}` for n{}, beside another command", self.id.0));
        self.agenda.insert(Chore::AbortBeside, self.now(env) + self.site.cluster.command_max());
        self.node.start_command(command, Some(self.id.0), Purpose::Beside)
    }

    fn empty_disk(&mut self, env: &mut World<'_>) {
        self.replace_node(env, Disk::new(self.site.cluster, self.node.place, Version::Removed));
    }

    /// The machine boots from this disk, although the world has not crashed it.
    pub(super) fn replace_node(&mut self, env: &mut World<'_>, disk: Disk) {
        self.node = reboot(env, &self.site, self.id, Some(disk));
        self.syncs.clear();
        self.terminating.clear();
        self.set_clocks(env);
    }

    fn start_operation(
        &mut self,
        env: &mut World<'_>,
        step: &OperatorStep,
        command: &'static Command,
    ) -> Result<(), String> {
        if matches!(step.task, Task::Restore(_)) {
            self.empty_disk(env);
            self.site.run().backups.put(self.id.0, self.node.machine.files());
        } else if self.site.cluster.backup().is_some_and(|backup| std::ptr::eq(backup, command)) {
            backups::clear(self.node.machine.files());
        }
        let again = if step.duty == Duty::Repetition { " again, after the faults" } else { "" };
        self.print(env, &format!("vopr: runs `{}` for n{}{again}", step.task.name(), step.target));
        let time_limit = self.site.cluster.command_max() << step.timeouts.min(DOUBLINGS_MAX);
        self.agenda.insert(Chore::AbortOperation, self.now(env) + time_limit);
        self.node.start_command(command, Some(step.target), Purpose::Admin)
    }

    /// The cluster has stopped, and starts again with older data. The survivor of a lost quorum may lack any write.
    fn rewind(&mut self, env: &mut World<'_>, now: Time) {
        let span = self.site.run().backups.span();
        let kept = if span.is_some() { "the writes that were acknowledged before the backup" } else { "no write" };
        self.print(env, &format!("vopr: from here on, the cluster guarantees {kept}"));
        self.site.run().leader = Leader::default();
        report_rewind(env);
        rewind_history(env, span.unwrap_or([0, now]));
    }

    fn step_ends(&mut self, env: &mut World<'_>, has_succeeded: bool) {
        let mut run = self.site.run();
        let (succeeded, leader) = (run.operator.step().filter(|_| has_succeeded), run.leader.node());
        run.operator.done(has_succeeded, (self.site.cluster, self.node.place.nodes), leader);
        drop(run);
        if succeeded.is_some_and(|step| matches!(step.duty, Duty::Procedure | Duty::Repetition)) {
            begin_anew(env);
        }
        if let Some(procedure) = succeeded.and_then(|step| step.completes) {
            self.remark(&format!("{procedure} was carried out"));
        }
        env.wake_all();
        // The end of this event sets the machine's own timer anew, and the next step may be its own.
        self.agenda.insert(Chore::Attend, self.now(env));
    }

    pub(super) fn operation_ended(&mut self, env: &mut World<'_>, ended: &Ended) {
        self.agenda.remove(&Chore::AbortOperation);
        let step = self.site.run().operator.step().filter(|step| step.machine == self.id.0);
        // The end of the faults may have dropped the step of this command, so its result says nothing about the next.
        let Some((step, began)) = step.and_then(|step| Some((step, step.began?))) else {
            self.agenda.insert(Chore::Attend, self.now(env));
            return;
        };
        let name = step.task.name();
        self.print(env, &format!("vopr: `{name}` ended with {}", ended.how));
        match step.task {
            _ if !ended.has_succeeded() => return self.operation_failed(env, &step, ended),
            Task::BackUp(_) => {
                let span = [began, moment(env).now];
                if !self.site.run().backups.take(self.id.0, self.node.machine.files(), span) && self.site.is_trial {
                    env.cut_off(format!("the command `backup` of `[admin]` has left no file or folder `{BACKUP}`"));
                }
            }
            Task::Restore(_) | Task::Rebuild(_) => self.node.keep_files(),
            _ => {}
        }
        if self.site.cluster.admin.custom.iter().any(|(own, _)| own == name) {
            self.remark(&has_succeeded(name));
        }
        self.step_ends(env, true);
    }

    fn operation_failed(&mut self, env: &mut World<'_>, step: &OperatorStep, ended: &Ended) {
        let (name, moment) = (step.task.name(), moment(env));
        if step.duty == Duty::Repetition && !self.guarantees_success(env, name) {
            self.site.run().operator.give_up();
            return self.step_ends(env, false);
        }
        // The trial has shown that it works in a sound cluster.
        let is_sound = moment.absent.is_empty() && moment.damaged.is_empty();
        let is_judged = !self.site.is_trial && is_sound;
        let is_after_faults = is_judged && moment.phase != RunPhase::Faults;
        let may_be_slow = is_after_faults && ended.how == Exit::Stopped && !self.site.run().operator.times_out();
        if !is_judged && moment.overdue_since.is_some() {
            let is_key = matches!(step.task, Task::Restore(_) | Task::Rebuild(_)) || name == FINISH_UPGRADE;
            let table = if is_key { "" } else { " of `[admin]`" };
            env.cut_off(self.failure(&format!("the command `{name}`{table} does not succeed, and last"), ended));
        }
        // A script may go on after the server that it has started has panicked.
        let line = ended.printed.error(self.now(env)).or(ended.printed.last_line());
        let line = line.map_or_default(|line| format!(" after `{line}`"));
        let words =
            format!("`{name}` last ended with {}{line}, on {}", ended.how, self.site.cluster.roster.name(self.id.0));
        self.site.run().operator.last_failure = (is_after_faults && !may_be_slow).then_some(words);
        self.step_ends(env, false);
    }

    /// Whether a command that has failed after the faults has to succeed. If nobody knows yet, the run ends, and is
    /// made again after a dry run.
    fn guarantees_success(&self, env: &mut World<'_>, name: &'static str) -> bool {
        let is_repeatable = self.site.cluster.dry_runs.repeatable().get(name).copied();
        if is_repeatable == Some(false) {
            self.remark(&format!("`{name}` failed after the faults, and was not judged"));
            return false;
        } else if is_repeatable.is_none() && self.site.trial_steps.is_empty() {
            self.site.run().operator.without_dry_run = Some(name);
            env.cut_off(format!("`{name}` needs a dry run"));
        }
        true
    }
}
