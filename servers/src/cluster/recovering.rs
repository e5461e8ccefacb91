//! The [services](super::recovery) of a run: how the world reaches them, and what each machine tells them.

use sim::base::time::{MILLISECOND, SECOND};
use sim::recovery::phase::RunPhase;
use sim::recovery::service::{Missing, Moment, Service, Shortfall};
use sim::world::recovery::{moment, time_left};
use sim::world::traffic::timing;
use sim::{ReplicaId, ReplicaSet, Time};

use super::deployment::Site;
use super::node::{Ended, Purpose, Version};
use super::recovery::checks::Checks;
use super::recovery::members::Presence;
use super::recovery::operation::Operation;
use super::recovery::setting::Setting;
use super::recovery::test::Test;
use super::replica::{Chore, Servers, World};
use super::statements::Statement;
use crate::model::calls::CallNews;

/// A recovery that takes this much of the world's time is mostly over only after the faults.
const SLOW: Time = 2 * SECOND;
/// The shortest pause between two attempts of a command, in the world's time.
const PAUSE_MIN: Time = 20 * MILLISECOND;
/// The pause before the command `healthy`, while a procedure waits amid the faults.
const PAUSE_AMID_FAULTS: Time = 50 * MILLISECOND;
/// A failed call of a server explains an error of its client for this long.
const TROUBLE_MAX: Time = SECOND;

/// Checks that demand only the signs of life, since a test, templates or a workload judge the rest.
struct Bystander<'a>(&'a mut Checks);

impl Service for Bystander<'_> {
    fn begin(&mut self, moment: &Moment) {
        self.0.begin(moment);
    }

    fn missing(&self, moment: &Moment) -> Option<Missing> {
        self.0.lacks_signs(moment).then_some(Missing::Service)
    }

    fn shortfall(&self, moment: &Moment) -> Shortfall {
        self.0.lack_of_signs(moment).unwrap_or(Shortfall::Harmless)
    }

    fn has_asked(&self) -> bool {
        false
    }
}

impl Site {
    /// The phase in which the commands of `[admin]` have to work again.
    pub(super) fn phase_of_repetitions(&self) -> RunPhase {
        if self.cluster.keys.has_clients() { RunPhase::FinalReads } else { RunPhase::Heal }
    }
}

impl Site {
    /// See [`Deployment::each_service`](sim::world::deployment::Deployment::each_service).
    pub(super) fn visit_services(&self, visit: &mut dyn FnMut(&mut dyn Service)) {
        let (run, recovery) = (&mut *self.run(), &mut *self.recovery());
        if recovery.relies_on_checks {
            visit(&mut recovery.checks);
        }
        if let Some(test) = &mut recovery.test {
            visit(test);
        } else if self.cluster.keys.templates.is_some() {
            visit(&mut run.composer);
        }
        if let Some(final_check) = &mut recovery.final_check {
            visit(final_check);
        }
        if !recovery.relies_on_checks {
            visit(&mut Bystander(&mut recovery.checks));
        }
        let (operator, members, setting) = (&run.operator, &recovery.members, &*recovery.setting);
        visit(&mut Operation { operator, members, setting, repeats_in: self.phase_of_repetitions() });
        visit(&mut recovery.members);
    }
}

impl Servers {
    /// Schedules the next attempt of something that has been tried since this time of the world. The pauses grow, since
    /// each attempt starts processes, but one attempt begins right at the deadline.
    pub(super) fn retry(&mut self, env: &World<'_>, chore: Chore, since: Time, pause_min: Time) {
        let pause = (moment(env).now - since).max(pause_min).min(time_left(env));
        self.schedule(env, chore, pause.max(PAUSE_MIN));
    }

    /// After an event, tells the services what the machine looks like, and does what they now need from it.
    pub(super) fn follow_recovery(&mut self, env: &mut World<'_>) {
        if self.is_of_driver() {
            return self.follow_own_checks(env);
        } else if self.id.0 > self.node.place.nodes {
            return;
        }
        let presence = Presence {
            runs: self.node.runs(),
            ports: self.node.machine.listening_ports(),
            is_stopping: !self.terminating.is_empty(),
            has_other_command: self.node.version != Version::First,
            has_left: self.node.version.is_out() || self.has_finished,
        };
        let mut recovery = self.site.recovery();
        recovery.members.note(self.id, presence);
        let has_command = self.site.cluster.role(self.id.0, self.node.place.nodes).healthy.is_some();
        let is_due = has_command && recovery.members.needs_health_check(self.id, &moment(env));
        drop(recovery);
        if is_due && ![Chore::AskHealth, Chore::AbortHealth].iter().any(|chore| self.agenda.contains_key(chore)) {
            let moment = moment(env);
            if moment.phase == RunPhase::Faults {
                return self.schedule(env, Chore::AskHealth, PAUSE_AMID_FAULTS);
            }
            // The pauses grow slowly, since the failover phase may be waiting.
            self.retry(env, Chore::AskHealth, moment.now - (moment.now - moment.since) / 4, 0);
        }
    }

    pub(super) fn ask_health(&mut self, env: &World<'_>) -> Result<(), String> {
        let (cluster, moment) = (self.site.cluster, moment(env));
        let command = cluster.role(self.id.0, self.node.place.nodes).healthy.as_ref();
        let is_due = self.site.recovery().members.needs_health_check(self.id, &moment);
        let Some(command) = command.filter(|_| is_due) else { return Ok(()) };
        self.agenda.insert(Chore::AbortHealth, self.now(env) + cluster.command_max());
        self.node.start_command(command, None, Purpose::Healthy { is_last: moment.overdue_since.is_some() })
    }

    /// Kills the command `healthy`, if it runs.
    pub(super) fn stop_health_check(&mut self) -> Option<(Purpose, Ended)> {
        self.agenda.remove(&Chore::AbortHealth);
        let purposes = [false, true].map(|is_last| Purpose::Healthy { is_last });
        purposes.into_iter().find_map(|purpose| Some((purpose, self.node.abort(purpose)?)))
    }

    pub(super) fn health_check_ended(&mut self, env: &mut World<'_>, ended: &Ended, is_last: bool) {
        self.agenda.remove(&Chore::AbortHealth);
        self.print(env, &format!("healthy: ended with {}", ended.how));
        let line = ended.printed.last_line().map_or_default(|line| format!(" after `{line}`"));
        let words = || (format!("the command `healthy` ended with {}{line}", ended.how), is_last);
        self.site.recovery().members.note_health(self.id, ended.has_succeeded().then_some(()).ok_or_else(words));
    }

    /// The servers of this machine start again.
    pub(super) fn note_restart(&mut self, env: &mut World<'_>) {
        self.stop_health_check();
        let (moment, mut recovery) = (moment(env), self.site.recovery());
        recovery.members.started(self.id, moment.now);
        recovery.checks.restarted(self.id);
        recovery.test.iter_mut().for_each(Test::restarted);
        (recovery.restarted_at, self.has_finished) = (Some(moment.now), false);
        drop(recovery);
        if moment.phase.is_recovery() {
            env.wake_all();
        }
    }

    /// Records the end of a server after the faults, which may explain what is missing.
    pub(super) fn note_ending(&self, env: &World<'_>, ended: &Ended) {
        if moment(env).phase != RunPhase::Faults {
            let error = ended.printed.error(self.now(env)).map_or_default(|it| format!(": {it}"));
            let (name, mut recovery) = (self.site.cluster.roster.name(self.id.0), self.site.recovery());
            recovery.checks.last_ending = Some(format!("{name} last ended with {}{error}", ended.how));
            recovery.members.note_ending(self.id, format!("{}{error}", ended.how));
        }
    }

    pub(super) fn note_call(&self, env: &World<'_>, server: u8, news: CallNews) {
        let (moment, mut recovery) = (moment(env), self.site.recovery());
        let Setting { ref roles, speed, .. } = *recovery.setting.clone();
        let is_of_one_role = roles[self.id.index()] == roles[usize::from(server)];
        let is_absent = moment.absent.has(ReplicaId(server));
        if let CallNews::Answered { waited } = news {
            let asked_at = (moment.now * speed).saturating_sub(waited);
            let depth = recovery.depths.answered([self.id.0, server], asked_at, is_of_one_role);
            recovery.checks.answered(self.id, if is_absent { 0 } else { depth }, moment.now);
            let served_at = &mut self.site.run().served_at[usize::from(server)];
            *served_at = if is_of_one_role { *served_at } else { (asked_at / speed).max(*served_at) };
        }
        if !matches!(news, CallNews::Asked | CallNews::Connected) && !is_of_one_role {
            let is_answer = matches!(news, CallNews::Answered { .. });
            recovery.checks.signs.called([self.id.0, server], is_answer, moment.now);
            recovery.failed_calls[self.id.index()] = (!is_answer).then_some(moment.now);
        }
        if self.is_of_driver() && !is_absent {
            recovery.checks.note_call_of_driver(news);
            recovery.test.iter_mut().for_each(|test| test.outage.note(news, moment.now));
            self.site.run().composer.outage.note(news, moment.now);
        }
    }

    /// The nodes that are down, or have just seen a call to another role fail. Their answers may be errors.
    pub(super) fn troubled_nodes(&self, env: &World<'_>) -> ReplicaSet {
        let (now, recovery) = (moment(env).now, self.site.recovery());
        let is_recent = |at: Time| (now - at) * recovery.setting.speed < TROUBLE_MAX;
        let is_troubled =
            |id: &ReplicaId| !recovery.members.runs(*id) || recovery.failed_calls[id.index()].is_some_and(is_recent);
        ReplicaSet(recovery.setting.all_nodes().filter(is_troubled).map(|id| 1 << id.0).sum())
    }

    pub(super) fn count_check(&self, env: &mut World<'_>, statement: &Statement) {
        if statement.always().is_some() {
            let signs = &mut self.site.recovery().checks.signs;
            signs.has_checking_node |= !self.is_of_driver();
            signs.stated(statement.message());
        }
        let (now, mut run) = (moment(env).now, self.site.run());
        run.served_at[self.id.index()] = now;
        run.checks += 1;
        if !run.has_phases {
            return;
        }
        if statement.always().is_some() {
            run.composer.credit_check((!self.is_of_driver()).then_some(self.id.0));
        }
        drop(run);
        self.site.recovery().checks.stated(self.id, statement.always(), self.node.received == 0, now);
        self.works(env);
    }

    /// The cluster has served a request, or passed a check. The search learns how long a slow recovery has taken.
    pub(super) fn works(&self, env: &mut World<'_>) {
        let (now, mut recovery) = (moment(env).now, self.site.recovery());
        let span = recovery.restarted_at.take().map_or(0, |at| now - at);
        if span > SLOW && recovery.healed_at.is_some_and(|at| now > at + SLOW / 2) {
            timing(env).slow_recovery = Some((span * recovery.setting.speed).div_ceil(SECOND) as u32);
        }
    }

    /// Records what the processes of this machine wait for, unless it has done so.
    pub(super) fn note_waits(&self) {
        let waits = &mut self.site.run().waits;
        if waits.iter().all(|(id, _)| *id != self.id.0) {
            waits.extend(self.node.waiting().into_iter().map(|it| (self.id.0, it)));
        }
    }
}
