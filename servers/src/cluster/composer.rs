//! Decides which commands of one test template run in each phase. The seed makes all choices.

use std::collections::BTreeSet;

use sim::Time;
use sim::base::random::{below, prf};
use sim::base::time::MILLISECOND;
use sim::recovery::deadline::Reason;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::{Missing, Moment, Service, Shortfall};

use super::ending::rule_of;
use super::file::{Cluster, Prefix, TestCommand};
use super::recovery::outage::Outage;
use super::recovery::test;
use super::recovery::test::DOES_NOT_END;

const PARALLEL_MAX: usize = 3;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Stage {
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
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub(super) struct Composer {
    /// The commands of the template, by their places in the cluster's list.
    pub commands: Vec<(usize, &'static TestCommand)>,
    seed: u64,
    draws: u64,
    pub stage: Stage,
    /// When the stage began.
    pub since: Time,
    /// The commands that their machines have to start, and those that run.
    pub queued: Vec<(usize, &'static TestCommand)>,
    pub running: Vec<(usize, &'static TestCommand)>,
    /// The places of the commands that have certainly stated an `always`.
    pub checkers: BTreeSet<usize>,
    /// Whether the run has a `singleton_driver_`, and so no other one.
    has_singleton: bool,
    /// Whether a command has not come to its own end, which rules `finally_` out.
    pub is_interrupted: bool,
    /// Whether the drivers go on after the faults, until a kind of their requests works again.
    pub has_failing_request: bool,
    /// Whether the machines have to kill the drivers, and the `anytime_` commands beside them.
    pub kills_drivers: bool,
    /// Until this time of the world, a command has asked for no faults.
    pub calm_until: Option<Time>,
    /// How long a command may take, in the world's time.
    command_max: Time,
    /// How often the last stage has begun, and whether it last did so after the deadline.
    attempts: u32,
    pub is_last_attempt: bool,
    pub outage: Outage,
    /// How the last attempt has failed.
    pub failure: Option<Shortfall>,
}

impl Composer {
    pub(super) fn new(cluster: &'static Cluster, seed: u64, clock_speed: Time) -> Composer {
        let mut this =
            Composer { seed, command_max: cluster.template_command_max() / clock_speed, ..Composer::default() };
        let names = cluster.templates.names();
        let name = names.iter().nth(this.draw(names.len()));
        this.commands = cluster.templates.0.iter().enumerate().filter(|(_, it)| Some(&&*it.template) == name).collect();
        this.has_singleton = this.pick(Prefix::is_driver).is_some_and(|(_, it)| it.prefix == Prefix::Singleton);
        this
    }

    pub(super) fn is_calm(&self) -> bool {
        self.calm_until.is_some()
    }

    /// A guess at the length of the traffic, in the world's time. Only a singleton ends before the faults do.
    pub(super) fn traffic_length(&mut self) -> Time {
        if self.has_singleton { MILLISECOND << self.draw(11) } else { Time::MAX }
    }

    pub(super) fn machine_crashed(&mut self, id: u8) {
        self.is_interrupted |= self.running.extract_if(.., |(_, it)| it.node == Some(id)).count() > 0;
    }

    /// A machine has stated an `always`. It is known whose that is if only copies of one command run there.
    pub(super) fn credit_check(&mut self, node: Option<u8>) {
        let places: BTreeSet<_> =
            self.running.iter().filter(|(_, it)| it.node == node).map(|(place, _)| *place).collect();
        if places.len() == 1 {
            self.checkers.extend(places);
        }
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

    /// `now` is on the machine's clock. The last command waits until `are_nodes_back`, or else until the deadline.
    pub(super) fn advance(&mut self, cluster: &Cluster, now: Time, moment: &Moment, are_nodes_back: bool) {
        let is_overdue = moment.overdue_since.is_some();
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
            Stage::Drivers if moment.phase == RunPhase::Faults => return self.start_drivers(),
            Stage::Drivers if self.has_failing_request && !self.has_singleton => return self.start_drivers(),
            Stage::Drivers => Stage::Finishing,
            Stage::Finishing if is_idle && (are_nodes_back && waited >= cluster.calm() || is_overdue) => {
                (self.kills_drivers, self.is_last_attempt) = (false, is_overdue);
                self.attempts += 1;
                self.start_last();
                Stage::Last
            }
            // Half of the runs give the drivers time to finish.
            Stage::Finishing if !self.is_calm() && (self.seed.is_multiple_of(2) || is_overdue) => {
                self.kills_drivers = self.commands.iter().any(|(_, it)| it.prefix == Prefix::Eventually);
                return;
            }
            Stage::Last if is_idle => Stage::Done,
            _ => return,
        };
        self.since = now;
    }
}

impl Service for Composer {
    fn begin(&mut self, _: &Moment) {
        self.outage = Outage::default();
    }

    fn missing(&self, moment: &Moment) -> Option<Missing> {
        match self.stage {
            _ if self.failure.is_some() => Some(Missing::LastAttempt),
            Stage::Done => None,
            // A driver may hang on a connection that a fault has broken.
            _ if self.attempts == 0 => Some(Missing::Work),
            _ => Some(self.outage.missing(moment)),
        }
    }

    fn shortfall(&self, moment: &Moment) -> Shortfall {
        let hang = self.running.first().filter(|_| !moment.is_excused).map(|(_, TestCommand { name, .. })| {
            let rule = (test::INVARIANT, rule_of(&format!("`{name:.80}` {DOES_NOT_END}")));
            let (expected, seen) = ("a command that ends".into(), "it still ran without faults".into());
            Shortfall::Broken { rule, expected, seen, is_of_client: true }
        });
        self.failure.clone().or(hang).unwrap_or(Shortfall::Harmless)
    }

    fn needs_time(&self, _: &Moment) -> Vec<(Reason, Time)> {
        vec![(Reason::Work(self.attempts), self.command_max)]
    }
}
