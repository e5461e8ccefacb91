//! The report of a scenario of `vopr run`: its verdict, its tally, and the runs that failed.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::PathBuf;
use std::time::Duration;

use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};

use crate::reports::notes::excused_exits;
use crate::reports::untested;
use crate::suites::share;
use engine::base::terminal::rate;
use engine::base::text;
use engine::base::verdict::{Check, Doubt};
use engine::campaigns::finding::Smaller;
use engine::cases::cause::Cause;
use engine::cases::violation::Violation;
use engine::execute::policy::Policy;
use engine::execute::tally::Tally;
use engine::search::explore::Exploration;

pub(super) const NOT_TESTED: &str = "not tested";

/// The verdict on a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ScenarioVerdict {
    /// No run broke an invariant, and nearly all showed what the scenario is for.
    Passed,
    /// A run broke an invariant.
    Violated,
    /// The process that ran the system under test aborted, hung, or took too much memory.
    Died,
    /// A case did not give the same trace twice.
    Unstable,
    /// Too many runs missed a coverage goal, so they do not show what the scenario is for.
    Vacuous,
    /// It was stopped before the first run ended.
    NotRun,
    /// It makes no sense for this system.
    NotApplicable,
    /// The command was stopped before all runs were done.
    Interrupted,
    /// No run passed, and none failed: they ended at known bugs.
    Known,
    /// No run passed: all were cut off or missed a coverage goal, but the latter are so few that this may be chance.
    Inconclusive,
    /// Runs were cut off for a reason behind which a bug may hide.
    CutOff,
}

impl ScenarioVerdict {
    /// The name of a result. `violated` is the kind of failure, if there is one.
    pub fn of(check: Check, violated: Self) -> Self {
        match check {
            Check::Violated => violated,
            Check::Held(_) => ScenarioVerdict::Passed,
            Check::Excused => ScenarioVerdict::Known,
            Check::Undecided(Doubt::NotRun) => ScenarioVerdict::NotRun,
            Check::Undecided(Doubt::Interrupted) => ScenarioVerdict::Interrupted,
            Check::Undecided(Doubt::Vacuous) => ScenarioVerdict::Vacuous,
            Check::Undecided(Doubt::CutOff) => ScenarioVerdict::CutOff,
            _ => ScenarioVerdict::Inconclusive,
        }
    }

    /// Whether the runs do not show what their scenario is for.
    pub fn proves_nothing(self) -> bool {
        matches!(self, ScenarioVerdict::Vacuous | ScenarioVerdict::Inconclusive)
    }

    /// The verdict in one or two words.
    pub fn word(self) -> &'static str {
        match self {
            ScenarioVerdict::Passed => "passed",
            ScenarioVerdict::Violated => "VIOLATED",
            ScenarioVerdict::Died => "DIED",
            ScenarioVerdict::Unstable => "NOT DETERMINISTIC",
            ScenarioVerdict::Vacuous => "INCONCLUSIVE",
            ScenarioVerdict::NotRun => "not run",
            ScenarioVerdict::NotApplicable => "not applicable",
            ScenarioVerdict::Interrupted => "interrupted",
            ScenarioVerdict::Known => "known bugs",
            ScenarioVerdict::Inconclusive => "inconclusive",
            ScenarioVerdict::CutOff => "INCONCLUSIVE (unchecked)",
        }
    }
}

/// A failed run.
#[derive(Serialize)]
pub(crate) struct FailureReport {
    /// The number of the run in the scenario, from 0.
    pub iteration: u64,
    /// Its seed as text, since JSON numbers lose digits.
    pub seed: String,
    /// What was broken.
    #[serde(flatten)]
    pub violation: Violation,
    /// The step that broke it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step: Option<String>,
    /// Whether the run had met a known bug before.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub behind_known: bool,
    /// The digest of its trace.
    pub digest: String,
    /// Where it was saved.
    #[serde(serialize_with = "text::lossy_option")]
    pub file: Option<PathBuf>,
    /// The smaller case beside it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub minimized: Option<Smaller>,
}

impl FailureReport {
    /// The cause of the violation.
    pub fn cause(&self) -> Cause {
        Cause::new(&self.violation.invariant, &self.violation.rule, self.step.clone())
    }
}

/// The death of the process that ran a scenario.
#[derive(Serialize)]
pub(crate) struct DeathReport {
    /// How it died.
    pub how: String,
    /// The seed of the run at which it died, as text; `None` if that is not known.
    pub seed: Option<String>,
    /// Where the case was saved.
    #[serde(serialize_with = "text::lossy_option")]
    pub file: Option<PathBuf>,
}

/// A run that did not show what its scenario is for.
#[derive(Serialize)]
pub(crate) struct VacuousRun {
    /// Its seed.
    pub seed: String,
    /// Its .kmb file, if it was written.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<PathBuf>,
}

/// A scenario.
pub(crate) struct ScenarioReport {
    pub name: &'static str,
    pub phase: u8,
    pub verdict: ScenarioVerdict,
    /// The result that the verdict names.
    pub check: Check,
    /// Why it is not applicable.
    pub reason: Option<&'static str>,
    /// Why its green runs have not tested its subject.
    pub untested: Option<&'static str>,
    /// The suite on which it ran, and what suites lack of its subject.
    pub suite: Option<&'static str>,
    pub lacks: Vec<&'static str>,
    pub tally: Tally,
    /// A run that proved nothing, if there were too many.
    pub vacuous_run: Option<VacuousRun>,
    /// For each mark, the share of the runs that showed it, from 0 to 1. Runs that broke an invariant do not count.
    pub marks: BTreeMap<String, f64>,
    pub elapsed: Duration,
    /// How many coverage slots were reached, if they were counted.
    pub states: Option<usize>,
    /// The first few failed runs of each kind.
    pub failures: Vec<FailureReport>,
    /// How the process died that ran it.
    pub death: Option<DeathReport>,
}

impl Serialize for ScenarioReport {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let ScenarioReport { tally, elapsed, .. } = self;
        let mut map = serializer.serialize_map(None)?;
        macro_rules! keys {
            ($($key:literal: $value:expr $(, if $is_there:expr)?;)*) => {
                $(if true $(&& $is_there)? { map.serialize_entry($key, &$value)?; })*
            };
        }
        keys! {
            "name": self.name;
            "phase": self.phase;
            "verdict": self.verdict;
            "reason": self.reason, if self.reason.is_some();
            "not_tested": self.untested, if self.untested.is_some();
            "suite": self.suite, if self.suite.is_some();
            "lacks": self.lacks, if !self.lacks.is_empty();
            "runs": tally.runs;
            "passed": tally.passed;
            "vacuous": tally.vacuous;
            "cut_off": tally.unchecked.runs(), if tally.unchecked.runs() > 0;
            "violated": tally.violated;
            "reached_situation": tally.reached_situation;
            "violations": tally.violations;
            "missing_marks": tally.missing;
            "vacuous_run": self.vacuous_run, if self.vacuous_run.is_some();
            "marks": self.marks;
            "beyond_the_promise": tally.beyond;
            "ignored": tally.ignored, if !tally.ignored.is_empty();
            "known": tally.known, if !tally.known.is_empty();
            "properties": tally.properties, if !tally.properties.is_empty();
            "excused_exits": excused_exits(&tally.properties), if !excused_exits(&tally.properties).is_empty();
            "actions_never_done": tally.fates.never(), if !tally.fates.never().is_empty();
            "settings_without_effect": tally.ignored_settings, if !tally.ignored_settings.is_empty();
            "events": tally.events;
            "committed": tally.committed;
            "requests_per_second": tally.service.rate();
            "latency_median": tally.service.latencies.percentile(50);
            "latency_p99": tally.service.latencies.percentile(99);
            "outage_median": tally.service.outages.percentile(50);
            "seconds": elapsed.as_secs_f64();
            "runs_per_second": rate(tally.runs, *elapsed);
            "events_per_second": rate(tally.events, *elapsed);
            "states": self.states, if self.states.is_some();
            "digest": format!("{:016x}", tally.digest);
            "unstable_seeds": tally.unstable.iter().map(|(seed, _)| seed.to_string()).collect::<Vec<_>>();
            "first_difference": tally.unstable[0].1, if !tally.unstable.is_empty();
            "failures": self.failures;
            "death": self.death, if self.death.is_some();
        }
        map.end()
    }
}

impl ScenarioReport {
    /// A report of these sums.
    pub fn new(
        scenario: &scenarios::Scenario,
        mut tally: Tally,
        elapsed: Duration,
        exploration: &Exploration,
        failures: Vec<FailureReport>,
    ) -> Self {
        let check = if exploration.faults.is_some() { Policy::SomeFaults } else { Policy::Scenario }.check(&tally);
        let violated = if tally.violated > 0 { ScenarioVerdict::Violated } else { ScenarioVerdict::Unstable };
        let runs_of = |entry: &String| (entry.clone(), tally.ignored.get(entry).copied().unwrap_or(0));
        tally.ignored = exploration.ignored.iter().map(runs_of).collect();
        ScenarioReport {
            name: scenario.name,
            phase: scenario.phase,
            verdict: ScenarioVerdict::of(check, violated),
            check,
            reason: None,
            untested: untested::why(exploration.system.name, scenario.name, check).filter(|_| scenario.file.is_none()),
            suite: share::own().map(|share| &*share.name),
            lacks: share::lacks(scenario),
            vacuous_run: None,
            marks: shares(&scenario.marks, &tally),
            states: exploration.coverage.then(|| tally.slots.count()),
            tally,
            elapsed,
            failures,
            death: None,
        }
    }

    /// The verdict in one or two words.
    pub fn word(&self) -> &'static str {
        if self.untested.is_some() { NOT_TESTED } else { self.verdict.word() }
    }

    /// Whether known bugs keep most runs from the situation that the scenario tests.
    pub fn is_hardly_tested(&self) -> bool {
        self.untested.is_none() && !self.tally.known.is_empty() && 2 * self.tally.reached_situation < self.tally.runs
    }

    /// A report of a scenario that makes no sense for the system, for this reason.
    pub fn not_applicable(scenario: &scenarios::Scenario, exploration: &Exploration, reason: &'static str) -> Self {
        ScenarioReport {
            verdict: ScenarioVerdict::NotApplicable,
            reason: Some(reason),
            ..ScenarioReport::new(scenario, Tally::default(), Duration::ZERO, exploration, Vec::new())
        }
    }
}

/// Whether scenarios have run, and none has tested its subject.
pub(crate) fn are_untested(scenarios: &[ScenarioReport]) -> bool {
    scenarios.iter().any(|it| it.untested.is_some()) && scenarios.iter().all(|it| it.untested.or(it.reason).is_some())
}

/// The tally of all scenarios together.
pub(super) fn total(scenarios: &[ScenarioReport]) -> Tally {
    let mut total = Tally::default();
    for scenario in scenarios {
        total.merge(scenario.tally.clone());
    }
    total
}

/// The share of the runs that showed each mark.
fn shares(marks: &[sim::Mark], tally: &Tally) -> BTreeMap<String, f64> {
    let judged = tally.runs.saturating_sub(tally.violated + tally.known.values().sum::<u64>());
    // A run without any commit misses a mark that no scenario has to name.
    let names = marks.iter().map(|mark| format!("{mark:?}")).chain(tally.missing.keys().cloned());
    let share = |name: &String| 1.0 - tally.missing.get(name).copied().unwrap_or(0) as f64 / judged.max(1) as f64;
    names.map(|name| (name.clone(), if judged == 0 { 0.0 } else { share(&name) })).collect()
}

/// Named counts as the text of one cell of a table.
pub(super) fn counts<K: Display>(counts: &BTreeMap<K, u64>) -> String {
    if counts.is_empty() {
        return "0".to_string();
    }
    counts.iter().map(|(name, count)| format!("{name}: {count}")).collect::<Vec<_>>().join(", ")
}
