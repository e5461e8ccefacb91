//! Runs the commands that the composer has chosen, and judges how they end.

use sim::base::time::{MILLISECOND, SECOND};
use sim::base::words::time;
use sim::invariants::liveness;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::{Service, Shortfall};
use sim::world::plan_clock::{end_faults, faults_so_far, pause_plan};
use sim::world::recovery::{moment, time_left};
use sim::{Invariant, Time};

use super::composer::Stage;
use super::ending::rule_of;
use super::file::{Prefix, TestCommand};
use super::invariants::{TestPasses, report_test_pass};
use super::node::{Ended, Purpose};
use super::recovery::test::DOES_NOT_END;
use super::replica::{Chore, Servers, World};

/// The pause between two decisions, in the world's time. Each may start processes, which are costly.
const PAUSE: Time = 150 * MILLISECOND;

impl Servers {
    /// Decides which commands run next. The driver's machine does that for all.
    pub(super) fn compose(&mut self, env: &mut World<'_>) {
        let (site, now) = (self.site.clone(), self.now(env));
        let moment = moment(env);
        let are_nodes_back = moment.phase != RunPhase::Faults && site.recovery().members.missing(&moment).is_none();
        let failing = site.recovery().checks.signs.failing_request(&moment);
        let mut run = site.run();
        let speed = run.speed;
        let composer = &mut run.composer;
        composer.has_failing_request = failing.is_some();
        if composer.stage == Stage::Drivers && moment.overdue_since.is_some() {
            composer.failure = composer.failure.take().or(failing);
        }
        composer.calm_until.take_if(|until| *until <= env.monotonic());
        composer.advance(site.cluster, now, &moment, are_nodes_back);
        let (stage, waited) = (composer.stage, now - composer.since);
        // The plan waits for the first command, so the world has no deadline yet.
        let is_late = stage == Stage::First && waited > site.cluster.template_command_max();
        let hung = composer.running.first().filter(|_| is_late).map(|(_, it)| *it);
        if is_late {
            composer.stage = Stage::Done;
        }
        let is_local = composer.commands.iter().any(|(_, it)| it.node.is_some());
        if let Some(window) = run.window.as_mut().filter(|_| stage == Stage::Drivers && waited == 0) {
            window.requests = self.node.sent + u64::from(!is_local);
            self.agenda.insert(Chore::OpenWindow, now + site.cluster.startup());
        }
        drop(run);
        if let Some(TestCommand { name, .. }) = hung {
            self.note_waits();
            let rule = rule_of(&format!("`{name:.80}` {DOES_NOT_END}"));
            let seen = format!("it still ran after {} without faults", time(waited));
            env.violate((TestPasses::NAME, rule), "a command that ends".into(), seen);
        }
        if is_late {
            return self.open_window(env);
        } else if stage == Stage::Done {
            return;
        }
        let mut pause = if stage == Stage::Drivers { 0 } else { waited / 8 / speed };
        if moment.phase != RunPhase::Faults && (moment.overdue_since.is_none() || stage == Stage::Finishing) {
            pause = pause.min(time_left(env));
        }
        self.schedule(env, Chore::Compose, pause.max(PAUSE));
        env.wake_all();
        self.agenda.insert(Chore::Attend, now);
    }

    /// Starts and kills the commands of this machine.
    pub(super) fn follow_composer(&mut self) -> Result<(), String> {
        let own = (!self.is_of_driver()).then_some(self.id.0);
        let composer = &mut self.site.run().composer;
        for (place, it) in composer.queued.extract_if(.., |(_, it)| it.node == own) {
            self.node.begin_work();
            self.node.start_command(&it.command, None, Purpose::Template(place))?;
            composer.running.push((place, it));
        }
        let kills = composer.kills_drivers;
        for (place, _) in composer.running.extract_if(.., |(_, it)| kills && it.node == own) {
            self.node.abort(Purpose::Template(place));
            composer.is_interrupted = true;
        }
        Ok(())
    }

    pub(super) fn template_command_ended(&mut self, env: &mut World<'_>, place: usize, ended: &Ended) {
        let (site, now) = (self.site.clone(), self.now(env));
        let TestCommand { name, prefix, .. } = &site.cluster.templates.0[place];
        self.print(env, &format!("{name}: ended with {}", ended.how));
        self.follow_traffic(env);
        let is_expected = !ended.has_succeeded() && self.unexpected(env, ended).is_none();
        let moment = moment(env);
        let has_stopped_checking = site.recovery().checks.has_stopped_checking(self.id) && moment.has_faults;
        let mut run = site.run();
        run.checks += u64::from(ended.has_succeeded() && *prefix != Prefix::First);
        let composer = &mut run.composer;
        if let Some(at) = composer.running.iter().position(|(own, _)| *own == place) {
            composer.running.remove(at);
        }
        let (stage, is_recovering) = (composer.stage, !composer.is_last_attempt);
        let is_excused =
            is_expected && !site.is_trial && stage != Stage::First && (stage != Stage::Last || is_recovering);
        let is_unserved = self.is_of_driver() && self.node.work().is_unserved() && moment.has_faults;
        let is_idle = ended.has_succeeded()
            && stage == Stage::Last
            && (is_unserved || has_stopped_checking && composer.checkers.contains(&place));
        if is_excused && stage == Stage::Last || is_idle && is_recovering {
            (composer.stage, composer.since) = (Stage::Finishing, now.min(composer.since + SECOND));
        }
        composer.is_interrupted |= is_excused && stage != Stage::Last;
        drop(run);
        let fail_for_good = |rule, expected, seen| {
            site.run().composer.failure = Some(Shortfall::Broken { rule, expected, seen, is_of_client: true });
        };
        if is_idle && !is_recovering && !moment.is_excused {
            let lack = if is_unserved { "reached no server" } else { "not resumed its checks" };
            let seen = format!("`{name}` exited with 0, but had {lack}");
            let expected = "checks that hold again within the time `recovery`".into();
            fail_for_good((liveness::NAME, "no check held after the faults"), expected, seen);
        } else if ended.has_succeeded() {
            report_test_pass(env);
            let exposure = if prefix.is_driver() && stage != Stage::Last { self.exposure(env) } else { "" };
            if exposure != " before any fault" || *prefix == Prefix::Singleton {
                self.remark(&format!("`{name}` passed{exposure}"));
            }
        } else if is_excused {
            self.remark(&format!("`{name}` failed with an expected error: {}", ended.error_in_words(now)));
        } else if site.is_trial && (is_expected || stage == Stage::First) {
            env.cut_off(self.failure(&format!("without any fault, `{name}`"), ended));
        } else if stage == Stage::Last && !is_recovering && !moment.is_excused {
            let (rule, hint, seen) = self.words_of_failure(env, TestPasses::NAME, &format!("`{name}`"), ended);
            fail_for_good((TestPasses::NAME, rule), format!("exit code 0{hint}"), seen);
        } else if stage != Stage::Last || !moment.is_excused {
            self.report_failure(env, (TestPasses::NAME, "exit code 0"), &format!("`{name}`"), ended);
        }
        if prefix.is_driver() {
            self.open_window(env);
        }
    }

    /// A command has asked for a time without faults. If there have been any, they end for good.
    pub(super) fn stop_faults(&mut self, env: &mut World<'_>, span: Time) {
        let mut run = self.site.run();
        let until = env.monotonic() + span / run.speed;
        let more = until.saturating_sub(run.composer.calm_until.unwrap_or(0).max(env.monotonic()));
        let is_first = run.composer.calm_until.is_none() && run.window.is_some();
        if run.composer.stage == Stage::First {
            return;
        }
        run.composer.calm_until = run.composer.calm_until.max(Some(until));
        let age = env.monotonic() * run.speed;
        drop(run);
        if is_first {
            self.open_window(env);
        }
        // Commands that keep asking must not keep the run from ending.
        if faults_so_far(env) > 0 || age > self.site.cluster.recovery() {
            end_faults(env);
        } else if moment(env).phase == RunPhase::Faults {
            pause_plan(env, more + PAUSE);
        }
    }
}
