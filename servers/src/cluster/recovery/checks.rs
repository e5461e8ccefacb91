//! A driver or a program that checks itself has to work again: it gets answers, and its checks hold after them. What held
//! before a fault says nothing about the state after it, and a check by itself says nothing about the servers.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use sim::base::ids::REPLICAS_MAX;
use sim::base::time::{MILLISECOND, SECOND};
use sim::invariants::liveness;
use sim::recovery::deadline::Reason;
use sim::recovery::phase::RunPhase;
use sim::recovery::service::{Missing, Moment, Service, Shortfall};
use sim::{ReplicaId, ReplicaSet, Time};

use super::setting::Setting;
use super::signs::{Lost, Signs};
use crate::model::calls::CallNews;

const NEEDS_RESTART: &str = "the driver works again only after a restart";
const NO_CHECK: &str = "no check held after the faults";
/// A driver that has run for this long without an error works. It is on the machine's clock.
const SURVIVAL_MAX: Time = 10 * SECOND;
/// A check that holds again after this much of the world's time is one that its program repeats.
const REPETITION_MIN: Time = 20 * MILLISECOND;

/// What the cluster file says of its checks.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::cluster) struct Rules {
    pub has_driver: bool,
    pub has_final: bool,
    /// Whether a driver that keeps ending with an error is a failure.
    pub driver_must_work: bool,
}

/// What a machine has checked. A check is known by the hash of its message.
#[derive(Clone, Debug, Default)]
struct Stated {
    /// Whether it has stated an `always`, and whether it did so before it had got any message.
    is_unprompted: Option<bool>,
    /// Whether it has stated no check since its servers were restarted.
    is_silent: bool,
    /// When each `always` first held since then.
    held: BTreeMap<u64, Time>,
    /// Those that have held at several times without a restart.
    recurring: BTreeSet<u64>,
    /// If a check has held in this phase, and if a recurring one has: the depth that the role's answers had reached.
    held_again: Option<u8>,
    recurred: Option<u8>,
}

/// The [depths](crate::cluster::calls::Depths) of the answers that a role has got.
#[derive(Clone, Copy, Debug, Default)]
struct Answers {
    in_run: u8,
    in_phase: u8,
}

/// How far the processes are with the steps of the case. The times are the world's.
#[derive(Clone, Debug, Default)]
pub(in crate::cluster) struct Steps {
    /// The machines on which a process has asked for a step, until one has exited after the last step.
    pub unfinished: ReplicaSet,
    pub is_done: bool,
    /// If the driver has ended after its last operation without the checks that it states then: the depth of their answers.
    pub lacks_last_checks: Option<u8>,
    /// The nodes that have ended after their last step without the checks that they state in a dry run.
    pub unchecked: ReplicaSet,
    /// For each machine, how often it has asked for a step since its last check.
    pub since_check: [u32; REPLICAS_MAX],
    /// When each machine was last told that no step is left.
    pub last_end: [Time; REPLICAS_MAX],
}

#[derive(Clone, Debug, Default)]
struct Driver {
    /// When it was started, if it runs.
    started_at: Option<Time>,
    /// The rule for the error with which it last ended, and how long it had run.
    error: Option<(&'static str, Time)>,
    /// Whether a node that should serve has refused its last call.
    is_refused: bool,
    replacement: Replacement,
}

/// Whether vopr has replaced the driver in this phase.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
enum Replacement {
    #[default]
    No,
    Due,
    Allowed,
    /// It should have recovered by itself. The text says for how long it has not.
    Blamed(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lack {
    WorkingDriver(&'static str),
    Steps(ReplicaId),
    FirstCheck,
    CheckAfterRestart(ReplicaId),
    CheckAfterFaults(ReplicaId),
    /// The machine has got no answer of the usual depth.
    Answer(ReplicaId),
    Sign(Lost),
}

#[derive(Clone)]
pub(in crate::cluster) struct Checks {
    setting: Rc<Setting>,
    rules: Rules,
    machines: [Stated; REPLICAS_MAX],
    /// By the numbers of the roles.
    answers: [Answers; REPLICAS_MAX],
    has_check: bool,
    /// Whether the driver has sent or received anything.
    pub is_driven: bool,
    pub steps: Steps,
    pub signs: Signs,
    driver: Driver,
    /// When the faults ended, and since when answers and checks count for this phase.
    healed_at: Option<Time>,
    counts_from: Option<Time>,
    /// The start of the phase, or the last step in it.
    progressed_at: Time,
    /// How a server has last ended after the faults, which may explain a missing check.
    pub last_ending: Option<String>,
}

impl Checks {
    pub(crate) fn new(setting: Rc<Setting>, rules: Rules) -> Checks {
        let mut answers = [Answers::default(); REPLICAS_MAX];
        for (role, depth) in setting.roles.iter().zip(setting.dry_run.map_or_default(|it| it.depths)) {
            answers[*role].in_run = answers[*role].in_run.max(depth);
        }
        let (machines, steps, driver, healed_at, counts_from, last_ending) = Default::default();
        let (has_check, is_driven, progressed_at) = (false, false, 0);
        Checks {
            signs: Signs::new(setting.clone()),
            setting,
            rules,
            machines,
            answers,
            has_check,
            is_driven,
            steps,
            driver,
            healed_at,
            counts_from,
            progressed_at,
            last_ending,
        }
    }

    fn driver(&self) -> ReplicaId {
        ReplicaId(self.setting.nodes)
    }

    fn answers_of(&self, id: ReplicaId) -> Answers {
        self.answers[self.setting.roles[id.index()]]
    }

    fn counts(&self, now: Time) -> bool {
        self.counts_from.is_some_and(|from| now >= from)
    }

    /// A machine has stated a check. Only an `always` has a `name`, since other checks need not be reached.
    pub(crate) fn stated(&mut self, id: ReplicaId, name: Option<u64>, is_unprompted: bool, now: Time) {
        let depth = self.counts(now).then(|| self.answers_of(id).in_phase);
        self.steps.since_check[id.index()] = 0;
        let machine = &mut self.machines[id.index()];
        (self.has_check, machine.is_silent, machine.held_again) = (true, false, depth);
        let Some(name) = name else { return };
        machine.is_unprompted.get_or_insert(is_unprompted);
        if *machine.held.entry(name).or_insert(now) + REPETITION_MIN < now {
            machine.recurring.insert(name);
        }
        if machine.recurring.contains(&name) {
            machine.recurred = depth;
        }
    }

    pub(crate) fn answered(&mut self, id: ReplicaId, depth: u8, now: Time) {
        let counts = self.counts(now);
        let answers = &mut self.answers[self.setting.roles[id.index()]];
        answers.in_run = answers.in_run.max(depth);
        answers.in_phase = answers.in_phase.max(if counts { depth } else { 0 });
    }

    /// Something has happened to a call of the driver to a node that is not absent.
    pub(crate) fn note_call_of_driver(&mut self, news: CallNews) {
        if !matches!(news, CallNews::Asked | CallNews::Connected) {
            self.driver.is_refused = news == CallNews::Refused;
        }
    }

    /// The servers of a machine start again.
    pub(crate) fn restarted(&mut self, id: ReplicaId) {
        let machine = &mut self.machines[id.index()];
        machine.is_silent = machine.held_again.is_none();
        machine.held.clear();
        self.steps.unchecked = self.steps.unchecked.without(ReplicaSet(1 << id.0));
    }

    /// What the machines have shown in this phase no longer counts.
    pub(crate) fn forget(&mut self) {
        self.machines.iter_mut().for_each(|machine| (machine.held_again, machine.recurred) = (None, None));
        self.answers.iter_mut().for_each(|answers| answers.in_phase = 0);
        self.signs.forget();
    }

    /// Whether the machine has stated no check since its servers were restarted.
    pub(crate) fn is_silent(&self, id: ReplicaId) -> bool {
        self.machines[id.index()].is_silent
    }

    /// Whether a check of the machine has held in this phase, after an answer of this depth.
    pub(crate) fn has_held(&self, id: ReplicaId, depth: u8) -> bool {
        self.machines[id.index()].held_again >= Some(depth)
    }

    /// The depth of the deepest answer that the machine's role has got in this run or in the dry run.
    pub(crate) fn deepest(&self, id: ReplicaId) -> u8 {
        self.answers_of(id).in_run
    }

    /// Whether the machine has repeated a check, and has stated none in this phase.
    pub(crate) fn has_stopped_checking(&self, id: ReplicaId) -> bool {
        !self.machines[id.index()].recurring.is_empty() && !self.has_held(id, 0)
    }

    pub(crate) fn took_step(&mut self, now: Time) {
        self.progressed_at = now;
    }

    pub(crate) fn progressed_at(&self) -> Time {
        self.progressed_at
    }

    pub(crate) fn driver_started(&mut self, now: Time) {
        self.driver.started_at = Some(now);
    }

    /// The driver has ended by itself, perhaps with an error that has this rule.
    pub(crate) fn driver_ended(&mut self, now: Time, error: Option<&'static str>) {
        let life = now - self.driver.started_at.take().unwrap_or(now);
        self.driver.error = error.map(|rule| (rule, life));
    }

    /// Whether a new driver might get further than the one that has run since the last progress.
    pub(crate) fn may_be_stuck(&self, moment: &Moment) -> bool {
        let is_old = self.driver.started_at.is_some_and(|at| at <= self.progressed_at);
        is_old && self.driver.replacement == Replacement::No && !self.driver.is_refused && self.lack(moment).is_some()
    }

    pub(crate) fn wants_new_driver(&self) -> bool {
        self.driver.replacement == Replacement::Due
    }

    /// vopr replaces the driver. With `blame`, the run fails if that helps.
    pub(crate) fn replace_driver(&mut self, blame: Option<String>) {
        self.driver.replacement = blame.map_or(Replacement::Allowed, Replacement::Blamed);
    }

    /// The rule of the driver's last error, unless it has clearly outlived that attempt since.
    fn lasting_error(&self, now: Time) -> Option<&'static str> {
        let (rule, life) = self.driver.error?;
        let proof = (life * 3 / 2).min(SURVIVAL_MAX / self.setting.speed) + SECOND / self.setting.speed;
        self.driver.started_at.is_none_or(|at| now <= at + proof).then_some(rule)
    }

    /// Whether the machine would still be checking without any fault. That is assumed until the dry run is asked.
    fn is_endless(&self, id: ReplicaId, moment: &Moment) -> bool {
        self.setting.habits(moment, self.healed_at.unwrap_or(0)).is_none_or(|habits| habits.checking.has(id))
    }

    /// Whether answers of this depth show that the servers work for a machine. One that states its checks only after a
    /// success needs any answer. One that states them in any case needs the answers that it usually gets.
    fn is_deep_enough(&self, id: ReplicaId, depth: u8, moment: &Moment) -> bool {
        let has_lost_role =
            |lost: ReplicaSet| self.setting.all_nodes().any(|it| self.setting.peers(it).without(lost).is_empty());
        let is_caller = id == self.driver() || !self.rules.has_driver;
        let most = match () {
            () if !moment.has_faults || !is_caller || has_lost_role(moment.damaged) => 0,
            () if has_lost_role(moment.absent) => self.deepest(id).min(1),
            () => self.deepest(id),
        };
        depth >= most
            || self.setting.habits(moment, self.healed_at.unwrap_or(0)).is_some_and(|habits| {
                let usual = self.setting.peers(id).iter().map(|peer| habits.depths[peer.index()]).max().unwrap_or(0);
                depth >= if habits.checking_blindly.has(id) { usual } else { usual.min(1) }
            })
    }

    /// What a machine lacks whose check has `held` after answers of some depth.
    fn lack_of_service(&self, id: ReplicaId, held: Option<u8>, moment: &Moment) -> Option<Lack> {
        let lack = match held {
            Some(depth) if self.is_deep_enough(id, depth, moment) => return None,
            Some(_) => Lack::Answer(id),
            None => Lack::CheckAfterFaults(id),
        };
        self.is_endless(id, moment).then_some(lack)
    }

    /// The sign of life that has not recurred. Processes that have done their steps owe none.
    fn lost_sign(&self, moment: &Moment) -> Option<Lost> {
        (!self.steps.is_done).then(|| self.signs.lost(moment, self.healed_at.unwrap_or(0))).flatten()
    }

    /// The same in words.
    pub(crate) fn lack_of_signs(&self, moment: &Moment) -> Option<Shortfall> {
        self.lost_sign(moment).map(|lost| self.signs.shortfall(lost, moment))
    }

    pub(crate) fn lacks_signs(&self, moment: &Moment) -> bool {
        self.lost_sign(moment).is_some()
    }

    fn lack(&self, moment: &Moment) -> Option<Lack> {
        self.lack_of_any_service(moment).or_else(|| self.lost_sign(moment).map(Lack::Sign))
    }

    fn lack_of_any_service(&self, moment: &Moment) -> Option<Lack> {
        if moment.is_excused || !moment.phase.is_recovery() {
            return None;
        }
        let (driver, excused) = (self.driver(), moment.absent.or(moment.damaged));
        if let Some(rule) = self.lasting_error(moment.now).filter(|_| self.rules.driver_must_work) {
            return Some(Lack::WorkingDriver(rule));
        }
        let Steps { unfinished, is_done, lacks_last_checks, unchecked, .. } = self.steps;
        if let Some(id) = unchecked.without(excused).iter().next() {
            return Some(Lack::CheckAfterFaults(id));
        } else if lacks_last_checks.is_some_and(|depth| !is_done && !self.has_held(driver, depth)) {
            return Some(Lack::CheckAfterFaults(driver));
        } else if is_done || !unfinished.is_empty() {
            return unfinished.without(excused).iter().next().map(Lack::Steps);
        }
        if self.rules.has_driver {
            let stated = &self.machines[driver.index()];
            if stated.is_unprompted.is_some() {
                let held = if stated.recurring.is_empty() { stated.held_again } else { stated.recurred };
                return self.lack_of_service(driver, held, moment);
            }
        }
        if self.lacks_first_check(moment) {
            return Some(Lack::FirstCheck);
        } else if self.rules.has_driver && !self.has_answer(driver, moment) {
            return Some(Lack::Answer(driver));
        } else if self.is_driven && self.rules.has_final {
            return None;
        }
        self.setting.all_nodes().filter(|id| !excused.has(*id)).find_map(|id| self.lack_of_node(id, moment))
    }

    /// Whether a machine that has stated no check has got an answer in this phase, or gets none without faults either.
    fn has_answer(&self, id: ReplicaId, moment: &Moment) -> bool {
        let depth = self.answers_of(id).in_phase;
        depth > 0 || self.is_deep_enough(id, depth, moment)
    }

    fn lacks_first_check(&self, moment: &Moment) -> bool {
        if self.has_check || self.rules.has_final {
            return false;
        }
        let has_dry_run = self.setting.dry_run.is_some_and(|it| it.first_check.is_some());
        has_dry_run || moment.has_faults && self.setting.habits(moment, 0).is_none_or(|it| !it.checking.is_empty())
    }

    fn lack_of_node(&self, id: ReplicaId, moment: &Moment) -> Option<Lack> {
        let stated = &self.machines[id.index()];
        let lack = match stated.is_unprompted {
            // A fault may have come before its first check.
            None if self.has_answer(id, moment) => return None,
            None => self.lack_of_service(id, None, moment),
            Some(true) if stated.is_silent && !self.is_driven => return Some(Lack::CheckAfterRestart(id)),
            Some(_) if !stated.recurring.is_empty() => self.lack_of_service(id, stated.recurred, moment),
            Some(_) if stated.is_silent => self.lack_of_service(id, None, moment),
            Some(_) => None,
        };
        // If only some nodes of a role check, such as the leader, another one may have taken over.
        let peers = self.setting.peers(id);
        let has_served = |it: ReplicaId| {
            self.machines[it.index()].held_again.is_some_and(|depth| self.is_deep_enough(it, depth, moment))
        };
        lack.filter(|_| !peers.iter().any(has_served) || peers.iter().all(|it| self.is_endless(it, moment)))
    }
}

impl Service for Checks {
    fn begin(&mut self, moment: &Moment) {
        self.signs.begin(moment);
        if !moment.phase.is_recovery() {
            return;
        }
        self.forget();
        self.healed_at.get_or_insert(moment.now);
        // A reply that was on its way says nothing about the nodes that are left.
        self.counts_from = Some(moment.now + if moment.phase.is_failover() { self.setting.round_trip } else { 0 });
        (self.progressed_at, self.driver.replacement) = (moment.now, Replacement::No);
    }

    fn missing(&self, moment: &Moment) -> Option<Missing> {
        if moment.phase == RunPhase::AwaitQuorum {
            return None;
        } else if self.lack(moment).is_none() {
            let is_blamed = matches!(self.driver.replacement, Replacement::Blamed(_)) && !moment.is_excused;
            return is_blamed.then_some(Missing::LastAttempt);
        }
        // A new driver will show whose fault it is.
        Some(if moment.overdue_since.is_some() && self.may_be_stuck(moment) { Missing::Work } else { Missing::Service })
    }

    fn shortfall(&self, moment: &Moment) -> Shortfall {
        let name = |id: ReplicaId| &self.setting.names[id.index()];
        let (rule, seen) = match (self.lack(moment), &self.driver.replacement) {
            (None, Replacement::Blamed(waited)) => {
                return Shortfall::Broken {
                    rule: (liveness::NAME, NEEDS_RESTART),
                    expected: "a driver that recovers by itself".into(),
                    seen: format!("the driver did not work for {waited}, and then a new one did"),
                    is_of_client: true,
                };
            }
            // Without a fault, the run is only vacuous.
            (None, _) => return Shortfall::Harmless,
            (Some(Lack::Sign(lost)), _) => return self.signs.shortfall(lost, moment),
            (Some(Lack::FirstCheck), _) if !moment.has_faults => return Shortfall::Harmless,
            (Some(Lack::FirstCheck), _) => (NO_CHECK, "no process had stated a check".into()),
            (Some(Lack::WorkingDriver(rule)), _) => (rule, "the driver still failed".into()),
            (Some(Lack::Steps(id)), _) if self.steps.last_end[id.index()] > 0 => {
                ("a process does not exit after its last step", format!("{} had not exited with 0", name(id)))
            }
            (Some(Lack::Steps(id)), _) => {
                ("a process stops before its last step", format!("{} had not asked for the next operation", name(id)))
            }
            (Some(Lack::CheckAfterRestart(id)), _) => {
                ("no check held after the last restart", format!("{} had stated no check since its restart", name(id)))
            }
            (Some(Lack::CheckAfterFaults(id)), _) => {
                (NO_CHECK, format!("{} had not resumed the checks that it repeats", name(id)))
            }
            (Some(Lack::Answer(id)), _) if self.answers_of(id).in_phase == 0 => {
                return Shortfall::Unanswered(format!(
                    "{}no server had answered {}",
                    self.setting.after(moment),
                    name(id)
                ));
            }
            (Some(Lack::Answer(id)), _) => {
                let (after, name) = (self.setting.after(moment), name(id));
                return Shortfall::Unanswered(format!(
                    "{after}no request of {name} had reached the servers behind the first one"
                ));
            }
        };
        let ending = self.last_ending.as_ref().map_or_default(|it| format!("; {it}"));
        Shortfall::Broken {
            rule: (liveness::NAME, rule),
            expected: "checks that hold again within the time `recovery`".into(),
            seen: format!("{}{seen}{ending}", self.setting.after(moment)),
            is_of_client: false,
        }
    }

    fn has_asked(&self) -> bool {
        self.machines.iter().any(|machine| machine.held_again.is_some())
    }

    fn needs_time(&self, moment: &Moment) -> Vec<(Reason, Time)> {
        Vec::from_iter(self.may_be_stuck(moment).then_some((Reason::NewClient, self.setting.recovery / 2)))
    }

    fn got_time(&mut self, reason: Reason) {
        if reason == Reason::NewClient {
            self.driver.replacement = Replacement::Due;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::setting::healing_at;
    use super::*;
    use crate::cluster::file::Habits;

    const DRIVER: ReplicaId = ReplicaId(3);
    const OF_DRIVER: ReplicaSet = ReplicaSet(1 << 3);
    const RULES: Rules = Rules { has_driver: true, has_final: false, driver_must_work: true };

    /// The driver keeps checking, and its requests reach the database.
    fn usual(is_blind: bool) -> Habits {
        let checking_blindly = if is_blind { OF_DRIVER } else { ReplicaSet::default() };
        Habits { checking: OF_DRIVER, checking_blindly, depths: [0, 1, 1, 2, 0, 0, 0, 0], ..Habits::default() }
    }

    /// A driver that has worked before the faults, which have just ended.
    fn healed(habits: Habits) -> Checks {
        let mut checks = Checks::new(Setting::of_shop(habits), RULES);
        checks.driver_started(0);
        checks.answered(DRIVER, 2, 0);
        checks.stated(DRIVER, Some(7), false, 0);
        checks.begin(&healing_at(0));
        checks
    }

    fn works(checks: &mut Checks, depth: u8, second: Time) {
        checks.answered(DRIVER, depth, second * SECOND);
        checks.stated(DRIVER, Some(7), false, second * SECOND);
    }

    #[test]
    fn a_check_counts_only_after_an_answer() {
        let mut checks = healed(usual(true));
        assert_eq!(checks.lack(&healing_at(9)), Some(Lack::CheckAfterFaults(DRIVER)));
        works(&mut checks, 0, 1);
        checks.answered(DRIVER, 2, 2 * SECOND);
        assert_eq!(checks.lack(&healing_at(9)), Some(Lack::Answer(DRIVER)));
        works(&mut checks, 0, 3);
        assert_eq!(checks.missing(&healing_at(3)), None);
    }

    #[test]
    fn a_driver_that_checks_in_any_case_needs_the_answers_that_it_usually_gets() {
        for (is_blind, missing) in [(true, Some(Missing::Service)), (false, None)] {
            let mut checks = healed(usual(is_blind));
            works(&mut checks, 1, 1);
            assert_eq!(checks.missing(&healing_at(9)), missing);
            let without_db = Moment { absent: ReplicaSet(1), ..healing_at(9) };
            assert_eq!(checks.missing(&without_db), None);
        }
    }

    #[test]
    fn a_program_that_has_done_its_work_owes_nothing() {
        let checks = healed(Habits::default());
        assert_eq!([1, 9].map(|now| checks.missing(&healing_at(now))), [Some(Missing::Service), None]);
    }

    #[test]
    fn a_driver_that_is_stuck_before_its_first_check_is_missed() {
        let mut checks = Checks::new(Setting::of_shop(usual(false)), RULES);
        checks.begin(&healing_at(0));
        assert_eq!(checks.lack(&healing_at(9)), Some(Lack::FirstCheck));
    }

    #[test]
    fn a_driver_with_plain_assertions_needs_an_answer() {
        let mut checks = Checks::new(Setting::of_shop(usual(false)), Rules { has_final: true, ..RULES });
        checks.answered(DRIVER, 2, 0);
        checks.begin(&healing_at(0));
        assert_eq!(checks.lack(&healing_at(9)), Some(Lack::Answer(DRIVER)));
        checks.answered(DRIVER, 1, SECOND);
        assert_eq!((checks.lack(&healing_at(1)), checks.has_asked()), (None, false));
    }

    #[test]
    fn a_reply_that_was_on_its_way_does_not_count_for_a_failover() {
        let mut checks = healed(usual(false));
        let failover = Moment { phase: RunPhase::Failover { away: ReplicaSet(2) }, ..healing_at(1) };
        checks.begin(&failover);
        works(&mut checks, 2, 1);
        assert!(checks.missing(&failover).is_some());
        works(&mut checks, 2, 2);
        assert!(checks.missing(&failover).is_none() && checks.has_asked());
    }

    #[test]
    fn a_stuck_driver_is_blamed_only_if_a_new_one_works() {
        let (mut checks, overdue) = (healed(usual(false)), Moment { overdue_since: Some(0), ..healing_at(61) });
        checks.note_call_of_driver(CallNews::Refused);
        assert_eq!((checks.missing(&overdue), checks.needs_time(&overdue)), (Some(Missing::Service), vec![]));
        checks.note_call_of_driver(CallNews::Failed);
        assert_eq!(checks.needs_time(&overdue), [(Reason::NewClient, 30 * SECOND)]);
        checks.got_time(Reason::NewClient);
        assert!(checks.wants_new_driver());
        checks.replace_driver(Some("61 s".into()));
        assert_eq!(checks.missing(&overdue), Some(Missing::Service));
        works(&mut checks, 2, 61);
        assert_eq!(checks.missing(&overdue), Some(Missing::LastAttempt));
        assert!(matches!(checks.shortfall(&overdue), Shortfall::Broken { rule: (_, NEEDS_RESTART), .. }));
    }

    #[test]
    fn a_driver_has_to_outlive_its_last_error() {
        let mut checks = healed(usual(false));
        works(&mut checks, 2, 1);
        checks.driver_ended(2 * SECOND, Some("it fails"));
        checks.driver_started(3 * SECOND);
        assert_eq!([7, 8].map(|now| checks.lack(&healing_at(now))), [Some(Lack::WorkingDriver("it fails")), None]);
    }
}
