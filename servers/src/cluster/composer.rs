//! Runs the commands of one test template through the phases of a run. The seed makes all choices.

use sim::__private::{end_faults, faults_so_far, pause_plan};
use sim::base::random::{below, prf};
use sim::base::time::{MILLISECOND, SECOND};
use sim::base::words::time;
use sim::world::deployment::{Deployment, Period};
use sim::{Invariant, Time};

use super::file::{Cluster, Prefix, TestCommand};
use super::hang::DOES_NOT_END;
use super::invariants::{TestPasses, report_test_pass, rule_of};
use super::node::{Ended, Purpose};
use super::replica::{Chore, Servers, World};

/// The pause between two decisions, in the world's time. Each may start processes, which are costly.
const PAUSE: Time = 150 * MILLISECOND;
const PARALLEL_MAX: usize = 3;
/// A command may take so many times `recovery`.
const RECOVERIES_MAX: Time = 10;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Stage {
    #[default]
    New,
    First,
    Drivers,
    /// The faults have ended, and the commands finish.
    Finishing,
    /// The `eventually_` or `finally_` command runs. Without one, a driver does.
    Last,
    Done,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Composer {
    /// The commands of the template, by their places in the cluster's list.
    commands: Vec<(usize, &'static TestCommand)>,
    seed: u64,
    draws: u64,
    stage: Stage,
    /// When the stage began.
    since: Time,
    /// The commands that their machines have to start, and those that run.
    queued: Vec<(usize, &'static TestCommand)>,
    running: Vec<(usize, &'static TestCommand)>,
    /// Whether the run has a `singleton_driver_`, and so no other one.
    has_singleton: bool,
    /// Whether a command has not come to its own end, which rules `finally_` out.
    is_interrupted: bool,
    /// Whether the machines have to kill the drivers.
    kills_drivers: bool,
    /// Until this time of the world, a command has asked for no faults.
    calm_until: Option<Time>,
}

impl Composer {
    pub fn new(cluster: &'static Cluster, seed: u64) -> Composer {
        let mut this = Composer { seed, ..Composer::default() };
        let names = cluster.templates.names();
        let name = names.iter().nth(this.draw(names.len()));
        this.commands = cluster.templates.0.iter().enumerate().filter(|(_, it)| Some(&&*it.template) == name).collect();
        this.has_singleton = this.pick(Prefix::is_driver).is_some_and(|(_, it)| it.prefix == Prefix::Singleton);
        this
    }

    pub fn is_done(&self) -> bool {
        self.stage == Stage::Done
    }

    pub fn is_calm(&self) -> bool {
        self.calm_until.is_some()
    }

    /// A guess at the length of the traffic, in the world's time. Only a singleton ends before the faults do.
    pub fn traffic_length(&mut self) -> Time {
        if self.has_singleton { MILLISECOND << self.draw(11) } else { Time::MAX }
    }

    pub fn machine_crashed(&mut self, id: u8) {
        self.is_interrupted |= self.running.extract_if(.., |(_, it)| it.node == Some(id)).count() > 0;
    }

    fn draw(&mut self, count: usize) -> usize {
        self.draws += 1;
        below(prf(self.seed, self.draws, 0, 3), count.max(1) as u64) as usize
    }

    fn pick(&mut self, fits: impl Fn(Prefix) -> bool) -> Option<(usize, &'static TestCommand)> {
        let fitting: Vec<_> = self.commands.iter().copied().filter(|(_, it)| fits(it.prefix)).collect();
        fitting.get(self.draw(fitting.len())).copied()
    }

    /// Returns whether the template has such a command.
    fn start(&mut self, fits: impl Fn(Prefix) -> bool) -> bool {
        self.pick(fits).inspect(|it| self.queued.push(*it)).is_some()
    }

    fn active(&self, fits: impl Fn(Prefix) -> bool) -> usize {
        self.queued.iter().chain(&self.running).filter(|(_, it)| fits(it.prefix)).count()
    }

    fn start_drivers(&mut self) {
        if self.active(|it| it == Prefix::Anytime) == 0 && self.draw(2) == 0 {
            self.start(|it| it == Prefix::Anytime);
        }
        if self.has_singleton {
            return;
        }
        let is_free = self.active(Prefix::is_driver) == 0;
        if is_free {
            self.start(|it| matches!(it, Prefix::Parallel | Prefix::Serial));
        }
        // Parallel drivers have to run out at times, or a serial one would never get its turn.
        let parallel = self.active(|it| it == Prefix::Parallel);
        if parallel > 0 && (is_free || self.draw(4) == 0) {
            for _ in parallel..=self.draw(PARALLEL_MAX) {
                self.start(|it| it == Prefix::Parallel);
            }
        }
    }

    fn start_last(&mut self) {
        let has_finished = !self.is_interrupted;
        let is_last = |it| it == Prefix::Eventually || it == Prefix::Finally && has_finished;
        let repeats = |it| matches!(it, Prefix::Parallel | Prefix::Serial);
        // An excused singleton is repeated as a `test` is.
        let _ = self.start(is_last)
            || !self.has_singleton && self.start(repeats)
            || self.start(|it| it == Prefix::Anytime)
            || !has_finished && self.start(|it| it == Prefix::Singleton);
    }

    fn advance(&mut self, cluster: &Cluster, now: Time, period: Period) {
        let is_idle = self.active(|_| true) == 0;
        let waited = now - self.since;
        let has_first = self.stage == Stage::New && self.start(|it| it == Prefix::First);
        self.stage = match self.stage {
            Stage::New if has_first => Stage::First,
            Stage::New | Stage::First if is_idle => {
                let _ = self.has_singleton && self.start(|it| it == Prefix::Singleton);
                self.start_drivers();
                Stage::Drivers
            }
            Stage::Drivers if period == Period::Faults => return self.start_drivers(),
            Stage::Drivers => Stage::Finishing,
            Stage::Finishing if is_idle && waited >= cluster.calm() => {
                self.kills_drivers = false;
                self.start_last();
                Stage::Last
            }
            // Half of the runs give the drivers time to finish.
            Stage::Finishing if !self.is_calm() && (self.seed.is_multiple_of(2) || waited > cluster.recovery()) => {
                self.kills_drivers = self.commands.iter().any(|(_, it)| it.prefix == Prefix::Eventually);
                return;
            }
            Stage::Last if is_idle => Stage::Done,
            _ => return,
        };
        self.since = now;
    }
}

impl Servers {
    /// Decides which commands run next. The driver's machine does that for all.
    pub(super) fn compose(&mut self, env: &mut World<'_>) {
        let (site, now) = (self.site.clone(), self.now(env));
        let mut run = site.run();
        let (period, speed) = (run.period, run.speed);
        let composer = &mut run.composer;
        composer.calm_until.take_if(|until| *until <= env.monotonic());
        composer.advance(site.cluster, now, period);
        let (stage, waited) = (composer.stage, now - composer.since);
        let is_late = stage != Stage::Drivers && waited > RECOVERIES_MAX * site.cluster.recovery();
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
        if let Some(TestCommand { name, .. }) = hung.filter(|_| site.owes_service()) {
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
        self.schedule(env, Chore::Compose, if stage == Stage::Drivers { PAUSE } else { PAUSE.max(waited / 8 / speed) });
        env.wake_all();
        self.agenda.insert(Chore::Attend, now);
    }

    /// Starts and kills the commands of this machine.
    pub(super) fn follow_composer(&mut self) -> Result<(), String> {
        let own = Some(self.id.0).filter(|_| !self.is_of_driver());
        let composer = &mut self.site.run().composer;
        for (place, it) in composer.queued.extract_if(.., |(_, it)| it.node == own) {
            self.node.start_command(&it.command, None, Purpose::Template(place))?;
            composer.running.push((place, it));
        }
        let kills = composer.kills_drivers;
        for (place, _) in composer.running.extract_if(.., |(_, it)| kills && it.node == own && it.prefix.is_driver()) {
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
        let is_expected = !ended.has_succeeded() && self.unexpected(ended, now).is_none();
        let is_recovering = self.since[0].is_none_or(|healed| now < healed + site.cluster.recovery());
        let mut run = site.run();
        run.checks += u64::from(ended.has_succeeded() && *prefix != Prefix::First);
        let composer = &mut run.composer;
        if let Some(at) = composer.running.iter().position(|(own, _)| *own == place) {
            composer.running.remove(at);
        }
        let stage = composer.stage;
        let is_excused =
            is_expected && !site.is_trial && stage != Stage::First && (stage != Stage::Last || is_recovering);
        if is_excused && stage == Stage::Last {
            (composer.stage, composer.since) = (Stage::Finishing, now.min(composer.since + SECOND));
        }
        composer.is_interrupted |= is_excused && stage != Stage::Last;
        drop(run);
        if ended.has_succeeded() {
            report_test_pass(env);
            let exposure = if prefix.is_driver() && stage != Stage::Last { self.exposure(env) } else { "" };
            if exposure != " before any fault" || *prefix == Prefix::Singleton {
                self.remark(&format!("`{name}` passed{exposure}"));
            }
        } else if is_excused {
            self.remark(&format!("`{name}` failed with an expected error: {}", ended.error_in_words(now)));
        } else if site.is_trial && (is_expected || stage == Stage::First) {
            env.cut_off(self.failure(&format!("without any fault, `{name}`"), ended));
        } else if stage != Stage::Last || site.owes_service() {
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
        let (period, age) = (run.period, env.monotonic() * run.speed);
        drop(run);
        if is_first {
            self.open_window(env);
        }
        // Commands that keep asking must not keep the run from ending.
        if faults_so_far(env) > 0 || age > self.site.cluster.recovery() {
            end_faults(env);
        } else if period == Period::Faults {
            pause_plan(env, more + PAUSE);
        }
    }
}
