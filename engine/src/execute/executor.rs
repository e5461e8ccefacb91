//! Runs a case, and returns all that the run has shown as one value.

use std::collections::BTreeMap;

use scenarios::roster::roster_of;
use scenarios::{Scenario, ending};
use sim::recovery::deadline::{CAME_BACK, DEADLINE_WAS};
use sim::runner::GoOn;
use sim::{Case, RunOptions, Verdict, Violation};

use crate::base::checking;
use crate::cases::cause::Cause;
use crate::execute::needed::{self, Examined};
use crate::execute::result::RunResult;
use crate::execute::{past_known, patience, remedied};
use crate::stored::kmb::{Failure, Origin};
use crate::stored::known::Known;
use crate::systems::{Engine, described};
use sim::Outcome;

/// A stall that has persisted so often in a library is believed from then on.
const CONFIRMATIONS: u8 = 3;

/// What a longer run adds to the words of a stall of servers.
const LATE: &str = "the system came back later, so raise `recovery` if that is in time; ";
const NEVER: &str = "a much longer wait did not help; ";

/// Runs the cases of one system, under its list of known bugs.
pub(crate) struct Executor {
    pub engine: Engine,
    pub known: Known,
    /// Runs cases past known bugs or with fewer faults, so that the states of those runs do not steer a search.
    pub engine_past_known: Option<Engine>,
    /// Is told when a stall awaits its longer run, and when that run has cleared it.
    pub on_suspicion: Box<dyn Fn(bool)>,
    /// How often each stall has persisted in a longer run.
    confirmed: BTreeMap<Cause, u8>,
}

/// A case that is to be run.
pub(crate) struct Job {
    pub case: Case,
    pub options: RunOptions,
    pub origin: Origin,
}

impl Job {
    /// A case as it is.
    pub(crate) fn plain(case: Case, origin: Origin) -> Job {
        Job { case, options: RunOptions::PLAIN, origin }
    }

    /// A case that a scenario has just made, with what else its seed draws.
    pub(crate) fn drawn(scenario: &Scenario, mut case: Case, origin: Origin) -> Job {
        case.tests_failover = ending::tests_failover(scenario, &case);
        case.servers.symptoms = described::symptoms(scenario, &case);
        case.servers.setup_seed = described::setup_seed(scenario, &case);
        if let Some(roster) = roster_of(scenario) {
            // A scenario file may count on its keys.
            case.servers.new_keys = roster.has_new_keys && scenario.file.is_none();
            case.servers.overlaps = !roster.commands.is_empty();
            case.servers.date = roster.date as u32;
        }
        Job {
            case,
            options: RunOptions { confirms_stall: ending::confirms_stalls(scenario), ..RunOptions::PLAIN },
            origin,
        }
    }
}

/// A case and what it has shown.
#[allow(clippy::struct_excessive_bools, reason = "independent facts about a run")]
pub(crate) struct Run<'a> {
    pub case: Case,
    pub options: RunOptions,
    pub origin: Origin,
    pub outcome: Outcome,
    pub result: RunResult,
    /// Whether the violation follows a known bug. `case` is then one that shows it without the list.
    pub is_behind_known: bool,
    /// Whether its cause has the needs of a familiar bug, without a run that confirms them.
    pub is_presumed: bool,
    /// Whether it was [stopped](Executor::search) at a violation outside the fault model. Its case would replay differently.
    pub is_stopped: bool,
    /// Whether it reached the situation that its scenario tests, perhaps after a known bug.
    pub reached_situation: bool,
    /// The states, the sites and the clock of the run, up to its first violation.
    pub engine: &'a Engine,
    stalled: Option<GoOn>,
    on_suspicion: &'a dyn Fn(bool),
    known: &'a Known,
    engine_past_known: &'a mut Option<Engine>,
}

impl Executor {
    pub(crate) fn new(engine: Engine, known: Known) -> Self {
        Executor { engine, known, engine_past_known: None, on_suspicion: Box::new(|_| {}), confirmed: BTreeMap::new() }
    }

    /// Runs a case with all checks.
    pub(crate) fn run(&mut self, job: Job) -> Run<'_> {
        self.run_once(job).past_known()
    }

    /// Runs a case of a search up to its first violation, or to a known one outside the fault model. That one would excuse
    /// whatever follows, and a broken cluster can take ten times as long as others. A stall of servers is not
    /// [confirmed](Run::confirm) yet.
    pub(crate) fn search(&mut self, mut job: Job) -> Run<'_> {
        job.options.stops_at_diagnosis = !self.known.entries().is_empty();
        self.run_unconfirmed(job)
    }

    /// Runs a case, or a branch of it, up to its first violation.
    pub(crate) fn run_once(&mut self, job: Job) -> Run<'_> {
        let mut run = self.run_unconfirmed(job);
        run.confirm(u64::MAX);
        run
    }

    fn run_unconfirmed(&mut self, Job { mut case, mut options, origin }: Job) -> Run<'_> {
        let mut outcome = self.engine.run(&case, options);
        let mut is_stopped = std::mem::take(&mut options.stops_at_diagnosis)
            && matches!(&outcome.verdict, Verdict::Violated(it) if outcome.beyond_the_promise.as_ref() == Some(it));
        if is_stopped && self.known.beyond_the_promise(&outcome).is_none() {
            (outcome, is_stopped) = (self.engine.run(&case, options), false);
        }
        let mut result = self.result(&case, options, &outcome);
        let mut stalled = None;
        if matches!(result, RunResult::Violated(_)) && self.engine.system().is_described() {
            stalled = self.new_stall(&outcome);
        } else if matches!(result, RunResult::Violated(_))
            && let Some(slow) = self.recovery(&case, options, &outcome)
        {
            (case, options, outcome) = slow;
            result = self.result(&case, options, &outcome);
        }
        // Variants of a failure have other seeds, and have to keep its steps.
        if let Some(steps) = self.engine.step_feed().steps().filter(|_| !self.engine.has_passed()) {
            case.steps = Some(steps.to_vec());
        }
        Run {
            case,
            options,
            origin,
            result,
            outcome,
            is_behind_known: false,
            is_presumed: false,
            is_stopped,
            reached_situation: self.engine.reached_its_situation(),
            stalled,
            on_suspicion: &*self.on_suspicion,
            engine: &self.engine,
            known: &self.known,
            engine_past_known: &mut self.engine_past_known,
        }
    }

    /// The result of the engine's last run.
    fn result(&mut self, case: &Case, options: RunOptions, outcome: &Outcome) -> RunResult {
        let (system, other) = (self.engine.system(), &mut self.engine_past_known);
        let repeat = |it: &Case| other.get_or_insert_with(|| Engine::without_coverage(system)).run(it, options);
        match RunResult::of(outcome, self.engine.cut_off(), &self.known) {
            RunResult::Known(known, _) if remedied::persists(&self.known, case, outcome, repeat) => {
                RunResult::Violated(known)
            }
            result => result,
        }
    }

    /// If servers have missed the default deadline in a new way: what lets their run go on.
    fn new_stall(&mut self, outcome: &Outcome) -> Option<GoOn> {
        let (go_on, Verdict::Violated(violation)) = (self.engine.take_stalled()?, &outcome.verdict) else {
            return None;
        };
        let is_open = violation.seen.contains(DEADLINE_WAS) && !violation.seen.contains(CAME_BACK);
        (is_open && self.confirmed.insert(Cause::of(outcome)?, 1).is_none()).then_some(go_on)
    }

    /// If a library has ended in a new stall, repeats the run with more time. Returns that run if the system recovers in it.
    fn recovery(&mut self, case: &Case, options: RunOptions, outcome: &Outcome) -> Option<(Case, RunOptions, Outcome)> {
        let Verdict::Violated(violation) = &outcome.verdict else { return None };
        let longer = patience::longer(&self.engine, case, violation).filter(|_| options.confirms_stall)?;
        let patient = RunOptions { waits_longer: true, ..options };
        let is_stall = patience::is_stall(&self.engine, violation);
        let confirmed = self.confirmed.entry(Cause::of(outcome)?).or_default();
        if *confirmed >= CONFIRMATIONS {
            return None;
        }
        (self.on_suspicion)(true);
        let mut later = self.engine.run(&longer, patient);
        // Only a core that has served clears an outage under faults.
        let is_tested = is_stall || self.engine.exercised().failover.is_some();
        // A known bug may end the run after that.
        let is_excused = !is_stall && self.known.ends(&later).is_some();
        if (self.engine.has_passed() || is_excused) && is_tested {
            later.ignored.retain(|entry| case.checks.ignored().any(|own| own == entry));
            (self.on_suspicion)(false);
            return Some((longer, patient, later));
        }
        *confirmed += 1;
        // Callers read the run of the failure from the engine.
        self.engine.run(case, options);
        None
    }
}

impl Run<'_> {
    /// Whether servers have stalled, in a way that no list explains.
    pub(crate) fn is_stall_of_servers(&self) -> bool {
        let is_new = matches!(self.result, RunResult::Violated(_)) && self.engine.system().is_described();
        is_new && self.violation().is_some_and(|violation| violation.seen.contains(DEADLINE_WAS))
    }

    /// Lets a new stall of servers go on for at most so many events, and adds to the violation what that shows. Returns the
    /// number of these events.
    pub(crate) fn confirm(&mut self, events: u64) -> u64 {
        let Some(go_on) = self.stalled.take() else { return 0 };
        (self.on_suspicion)(true);
        checking::mark(true);
        let (longer, events) = go_on(events);
        checking::mark(false);
        let words = match longer.as_ref().map(Cause::of) {
            Some(None) => LATE,
            Some(cause) if cause == Cause::of(&self.outcome) => NEVER,
            _ => "",
        };
        if let Verdict::Violated(violation) = &mut self.outcome.verdict {
            violation.seen = violation.seen.replacen(DEADLINE_WAS, &format!("{words}{DEADLINE_WAS}"), 1);
        }
        events
    }

    /// Whether a list has a bug with this run's cause, which the faults that it needs may tell apart.
    pub(crate) fn resembles_known(&self) -> bool {
        self.result.cause().is_some_and(|cause| self.known.needs_of(cause).next().is_some())
    }

    /// Completes the cause of a failure of servers by the faults that it [needs](needed). Unless `is_thorough`, a run that has
    /// the faults of a familiar bug counts for that bug. A bug that needs less also shows in the runs that lack them.
    pub(crate) fn with_needs(mut self, examined: &mut Examined, is_thorough: bool, is_over: impl Fn() -> bool) -> Self {
        let system = self.engine.system();
        let cause = match &self.result {
            RunResult::Violated(cause) if needed::applies(system, cause) => cause.clone(),
            _ => return self,
        };
        let actual = needed::as_run(&self.case, self.engine);
        let earlier = examined.needs.entry(cause.clone()).or_default();
        let familiar: Vec<_> = self.known.needs_of(&cause).chain(earlier.iter().copied()).collect();
        let kinds = needed::kinds_in(system, &actual);
        let presumed = familiar.iter().copied().find(|needs| kinds.has(*needs));
        let plain = presumed.filter(|needs| needs.explains(kinds));
        let is_thorough = plain.is_none_or(|needs| examined.add_plain(cause.needing(needs))) && is_thorough;
        let (mut is_cut_short, is_stall) = (false, self.is_stall_of_servers());
        let found = needed::find(system, &actual, &familiar, |variant| {
            is_cut_short |= !is_thorough && presumed.is_some() || is_over();
            is_cut_short |= is_stall && examined.events_for_stalls == Some(0);
            if is_cut_short {
                return false;
            }
            examined.runs += 1;
            let engine = self.engine_past_known.get_or_insert_with(|| Engine::without_coverage(system));
            let outcome = engine.run(variant, RunOptions::PLAIN);
            examined.spend_on_stall(if is_stall { outcome.events } else { 0 });
            Cause::of(&outcome).as_ref() == Some(&cause)
        });
        // Without its runs, each set of faults would make another bug of the same stall.
        let earlier = examined.needs.get(&cause).and_then(|all| all.first().copied()).filter(|_| is_stall);
        let presumed = presumed.or(earlier).filter(|_| is_cut_short);
        self.is_presumed = presumed.is_some();
        let needs = presumed.unwrap_or(found);
        examined.needs.entry(cause.clone()).or_default().insert(needs);
        self.result = RunResult::of_cause(cause.needing(needs), self.known);
        self
    }

    /// If the run ended at a known bug, looks for a new bug [behind it](past_known).
    pub(crate) fn past_known(mut self) -> Self {
        let (RunResult::Known(cause, _), false) = (&self.result, self.is_stopped) else { return self };
        let system = self.engine.system();
        let Some(past) = past_known::case_past(system, &self.case, cause, self.known) else { return self };
        let engine = self.engine_past_known.get_or_insert_with(|| Engine::without_coverage(system));
        if let Some((case, outcome)) = past_known::violation_in(engine, (&self.case, self.options), past, self.known) {
            self.result = RunResult::of(&outcome, engine.cut_off(), self.known);
            self.case = case;
            self.outcome = outcome;
            self.is_behind_known = true;
        }
        self.reached_situation = engine.reached_its_situation();
        self
    }

    /// Whether it ended at a known bug, or went on broken after one.
    pub(crate) fn has_met_known(&self) -> bool {
        matches!(self.result, RunResult::Known(..)) || self.known.is_met_by(&self.outcome)
    }

    /// Whether it would have held without the marks of its scenario.
    pub(crate) fn holds_without_marks(&self) -> bool {
        matches!(self.result, RunResult::Held | RunResult::Undecided { cut_off: None, .. })
            && !self.engine.exercised().examined.is_empty()
    }

    /// The outcome as a single run gives it, without what a longer one has added.
    pub(crate) fn plain_outcome(&self) -> Outcome {
        let mut outcome = self.outcome.clone();
        if let Verdict::Violated(violation) = &mut outcome.verdict {
            violation.seen = violation.seen.replace(LATE, "").replace(NEVER, "");
        }
        outcome
    }

    pub(crate) fn violation(&self) -> Option<&Violation> {
        if let Verdict::Violated(violation) = &self.outcome.verdict { Some(violation) } else { None }
    }

    pub(crate) fn kmb(&self) -> Failure {
        let file =
            Failure::new(self.case.clone(), self.engine.system().version, self.origin.clone(), Some(&self.outcome));
        Failure { step: self.result.cause().and_then(|cause| cause.step.clone()), ..file }
    }
}

/// The verdict on a case if its stall is confirmed by waiting, as in a search.
pub fn patient_verdict(engine: Engine, known: Known, case: &Case) -> sim::Verdict {
    let options = RunOptions { confirms_stall: true, ..RunOptions::PLAIN };
    let origin = Origin::Run { seed: case.seed, scenario: case.scenario.clone() };
    Executor::new(engine, known).run(Job { case: case.clone(), options, origin }).outcome.verdict
}
