//! What a machine does besides serving: it restarts its servers, and runs the command that names the leader, the
//! driver and the final check.

use sim::base::time::{MILLISECOND, SECOND};
use sim::recovery::phase::RunPhase;
use sim::world::failover::stays_dead;
use sim::world::recovery::{moment, time_left};
use sim::world::traffic::give_up_preempted;
use sim::{Observation, ReplicaSet, Time};

use super::deployment::Run;
use super::node::{Ended, Purpose};
use super::operator::has_succeeded;
use super::replica::{Chore, Servers, World};
use super::{invariants, statements};
use crate::kernel::Halt;

/// The times here are in the world's time. A server or a driver that has ended stays away for this long.
pub(super) const AWAY: Time = 100 * MILLISECOND;
/// The interval at which some machine asks who leads.
const LEADER_EVERY: Time = 250 * MILLISECOND;
/// A machine that spins this often in a row after the faults spins for good.
const SPINS_FOR_GOOD: u32 = 3;
/// Each spin takes about a second of real time.
const SPINS_MAX: u32 = 12;

impl Servers {
    /// Schedules a chore after a span of the world's time.
    pub(super) fn schedule(&mut self, env: &World<'_>, chore: Chore, span: Time) {
        let (now, speed, mut span) = (self.now(env), self.site.run().speed, span);
        // As under a supervisor, a process that keeps ending is started less and less often. That must not make it late.
        let is_restart = chore == Chore::Restart || chore == Chore::Drive && !self.site.cluster.keys.is_test;
        if is_restart && span > 0 && self.has_noticed_heal {
            let moment = moment(env);
            let left = if moment.overdue_since.is_some() { Time::MAX } else { time_left(env) };
            span = span.max((moment.now - moment.since).min(left) / 4);
        }
        self.agenda.insert(chore, now + span * speed);
    }

    pub(super) fn booted(&mut self, env: &mut World<'_>, is_restart: bool) -> Result<(), String> {
        let (keys, nodes) = (&self.site.cluster.keys, self.node.place.nodes);
        self.node.machine.step_port().sdk.has_steps = true;
        if keys.leader.is_some() && self.id.0 < nodes {
            self.schedule(env, Chore::AskForLeader, LEADER_EVERY * Time::from(self.id.0 + 1));
        }
        if !is_restart {
            self.begin_checks(env);
            return Ok(());
        }
        // The clients on this machine have died in its crash.
        let mut run = self.site.run();
        let Run { pending, asked, .. } = &mut *run;
        let lost: Vec<_> =
            pending.extract_if(.., |_, request| asked.get(&request.client.0) == Some(&self.id)).collect();
        drop(run);
        for (_, request) in lost {
            env.unknown(&request);
        }
        self.start_servers(env)
    }

    /// Schedules the driver, the test or the templates, and the latest start of the plan.
    fn begin_checks(&mut self, env: &World<'_>) {
        let keys = &self.site.cluster.keys;
        let Run { test, window, .. } = *self.site.run();
        for (name, _) in &self.site.cluster.admin.custom {
            self.site.run().list(statements::remark(&has_succeeded(name)), false);
        }
        if !self.is_last() {
            return;
        } else if keys.templates.is_some() {
            return self.schedule(env, Chore::Compose, 0);
        }
        window.inspect(|window| self.schedule(env, Chore::OpenWindow, window.deadline));
        if self.site.shared.setup_end.get().is_some_and(|end| end.of_driver) {
            self.site.recovery().checks.driver_started(0);
        } else if keys.driver.is_some() {
            self.schedule(env, Chore::Drive, test.map_or(0, |test| test.start));
        }
    }

    /// Whether this is the driver's machine or, without one, that of the last node.
    pub(super) fn is_last(&self) -> bool {
        self.id.0 + u8::from(!self.site.cluster.keys.has_driver()) == self.node.place.nodes
    }

    /// Does what the deployment has ordered since the last event, and the chores that are due.
    pub(super) fn attend(&mut self, env: &mut World<'_>) -> Result<(), String> {
        let (site, now) = (self.site.clone(), self.now(env));
        let mut run = site.run();
        let remarks = run.damage.carry_out(self.id, self.node.machine.files(), self.node.place.nodes);
        let orders: Vec<_> = run.orders.extract_if(.., |(id, _)| *id == self.id).collect();
        drop(run);
        for remark in remarks {
            self.print(env, &format!("vopr: {remark}"));
        }
        for (_, order) in orders {
            self.obey(env, order)?;
        }
        self.follow_script(env)?;
        self.notice_heal(env);
        let held = site.run().lasting.held_restarts;
        if held.has(self.id) && !stays_dead(env) {
            site.run().lasting.held_restarts = held.without(ReplicaSet(1 << self.id.0));
            self.agenda.insert(Chore::Restart, now);
        }
        self.follow_composer()?;
        self.follow_operator(env);
        for (chore, _) in self.agenda.extract_if(.., |_, due| *due <= now).collect::<Vec<_>>() {
            self.perform(env, chore)?;
        }
        Ok(())
    }

    fn follow_script(&mut self, env: &mut World<'_>) -> Result<(), String> {
        let crashed = self.node.take_scripted_crash().map(|disk| self.replace_node(env, disk));
        if self.node.follow_script() || crashed.is_some() { self.start_servers(env) } else { Ok(()) }
    }

    /// Reacts once to the end of the faults.
    fn notice_heal(&mut self, env: &mut World<'_>) {
        if self.has_noticed_heal || moment(env).phase == RunPhase::Faults {
            return;
        }
        self.has_noticed_heal = true;
        let (now, of_world) = (self.now(env), moment(env).now);
        self.site.recovery().healed_at.get_or_insert(of_world);
        self.node.machine.end_exact_faults();
        self.node.machine.end_preemption();
        self.agenda.remove(&Chore::AskForLeader);
        self.agenda.entry(Chore::Restart).and_modify(|due| *due = now);
        self.agenda.entry(Chore::AbortBeside).and_modify(|due| *due = now);
        self.agenda.entry(Chore::Thaw).and_modify(|due| *due = now + SECOND);
        if self.site.cluster.keys.is_test {
            // It may still wait for a fault that has not come.
            self.agenda.entry(Chore::Drive).and_modify(|due| *due = now);
        }
    }

    fn perform(&mut self, env: &mut World<'_>, chore: Chore) -> Result<(), String> {
        match chore {
            Chore::Restart if stays_dead(env) => self.site.run().lasting.held_restarts.insert(self.id),
            Chore::Restart => self.start_servers(env)?,
            Chore::Thaw | Chore::Attend | Chore::OperatorStep => {}
            Chore::Remount => self.remount(env),
            Chore::EndGrace => self.end_grace(env),
            Chore::Operate => self.operate(env)?,
            Chore::HoldPlan => self.hold_plan_for_step(env),
            Chore::OpenWindow => self.open_window(env),
            Chore::Compose => self.compose(env),
            Chore::LookAtDriver => self.look_at_driver(env),
            Chore::Check => self.start_final(env)?,
            Chore::AskHealth => self.ask_health(env)?,
            Chore::AbortHealth => _ = self.stop_health_check().map(|(it, ended)| self.command_ended(env, it, &ended)),
            Chore::AbortOperation => {
                self.node.abort(Purpose::Admin).inspect(|ended| self.command_ended(env, Purpose::Admin, ended));
            }
            Chore::AbortBeside => _ = self.node.abort(Purpose::Beside),
            Chore::AskForLeader => {
                self.node.abort(Purpose::Leader);
                self.schedule(env, chore, LEADER_EVERY * Time::from(self.node.place.nodes));
                let command = self.site.cluster.keys.leader.as_ref();
                command.map_or(Ok(()), |command| self.node.start_command(command, None, Purpose::Leader))?;
            }
            Chore::Drive => {
                if self.site.cluster.keys.is_test {
                    self.note_attempt(env);
                }
                let now = moment(env).now;
                self.site.recovery().checks.driver_started(now);
                self.node.start_driver()?;
                if std::mem::take(&mut self.site.run().has_paused_early) {
                    super::inspection::show_processes(&self.site.inspection, &self.node, true);
                }
            }
        }
        Ok(())
    }

    pub(super) fn start_servers(&mut self, env: &mut World<'_>) -> Result<(), String> {
        self.end_grace(env);
        (self.failed_call_at, self.is_stop_clean) = (None, false);
        if self.node.server(0).is_none() && self.node.machine.listening_ports() > 0 {
            // The killed process may only have started the real server.
            self.node.kill_orphans();
        }
        if self.node.server(0).is_none() {
            self.note_restart(env);
        } else {
            let now = moment(env).now;
            self.site.recovery().members.started(self.id, now);
        }
        let stopped = self.site.run().damage.stopped;
        self.site.run().damage.stopped = stopped.without(ReplicaSet(1 << self.id.0));
        self.report_down(env, self.node.version.is_out());
        self.node.start_servers()
    }

    /// Tells the observers when the servers stop or start on a machine that keeps running.
    pub(super) fn report_down(&mut self, env: &mut World<'_>, is_down: bool) {
        if std::mem::replace(&mut self.is_reported_down, is_down) != is_down {
            env.observe(if is_down { Observation::Crashed } else { Observation::Restarted });
        }
    }

    /// The processes cannot go on. One that spins after a fault may be waiting for a peer, so its machine is held until the
    /// faults are over. It is a finding if the process still spins then.
    pub(super) fn stuck(&mut self, env: &mut World<'_>, halt: Halt) -> Result<(), String> {
        if matches!(halt, Halt::Computing { .. }) && self.node.machine.has_preempted_thread() {
            give_up_preempted(env, &halt.observed());
            return Ok(());
        }
        let mut run = self.site.run();
        run.spins += 1;
        // A thread that makes no system call is never preempted. On Linux, another thread might have ended its loop.
        let is_resumable = matches!(halt, Halt::Polling(_));
        let is_spin = is_resumable || matches!(halt, Halt::Computing { has_other_threads: false, .. });
        if !is_spin || !run.has_faults || run.spins > SPINS_MAX {
            return Err(halt.into());
        }
        drop(run);
        self.spins += u32::from(self.has_noticed_heal);
        if self.spins == SPINS_FOR_GOOD || !is_resumable {
            invariants::report_spin(
                env,
                format!("on {}, {}", self.site.cluster.roster.name(self.id.0), halt.observed()),
            );
            return Err(halt.into());
        }
        self.print(env, &format!("vopr: {}", halt.observed()));
        let wait = if self.has_noticed_heal { SECOND } else { 3_600 * SECOND };
        self.agenda.insert(Chore::Thaw, self.now(env) + wait);
        Ok(())
    }

    /// The words for a command that has failed by a mistake of the set-up.
    pub(super) fn failure(&self, name: &str, ended: &Ended) -> String {
        let hint = self.site.cluster.path_hint(ended.command).map(|hint| format!("\nhint: {hint}"));
        let logs = self.site.run().last_words.excerpt(&self.site.cluster.roster);
        format!("{name} ended with {}{}{logs}{}", ended.how, ended.printed.excerpt(), hint.unwrap_or_default())
    }

    pub(super) fn command_ended(&mut self, env: &mut World<'_>, purpose: Purpose, ended: &Ended) {
        if matches!(purpose, Purpose::Test | Purpose::Final) {
            self.check_recorded(env, ended, purpose == Purpose::Final || self.site.cluster.keys.final_check.is_none());
        }
        match purpose {
            Purpose::Leader if ended.has_succeeded() => {
                self.site.run().leader.read(&ended.printed, self.node.place.nodes);
            }
            Purpose::Leader | Purpose::Setup => {}
            Purpose::Prepare(_) => env.cut_off(self.failure("a command of `prepare`", ended)),
            Purpose::Healthy { is_last } => self.health_check_ended(env, ended, is_last),
            Purpose::Final => self.final_ended(env, ended),
            Purpose::Driver => self.driver_ended(env, ended),
            Purpose::Test => self.test_ended(env, ended),
            Purpose::Template(place) => self.template_command_ended(env, place, ended),
            Purpose::Admin => self.operation_ended(env, ended),
            Purpose::Beside => self.print(env, &format!("vopr: the second command ended with {}", ended.how)),
            Purpose::Stop => self.print(env, &format!("vopr: `stop` ended with {}", ended.how)),
        }
    }
}
