//! The report of a scenario of `vopr run`: its verdict, its counts, and the runs that failed. The JSON format has the same
//! fields.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::PathBuf;
use std::time::Duration;

use serde::{Serialize, Serializer};
use sim::Time;

use engine::__private::{Check, Doubt, check_scenario};
use engine::base::terminal::rate;
use engine::base::text;
use engine::campaigns::counts::Counts;
use engine::campaigns::finding::Smaller;
use engine::campaigns::unchecked::Unchecked;
use engine::cases::cause::Cause;
use engine::cases::violation::Violation;
use engine::search::explore::Exploration;
use engine::search::summary::Tally;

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
    /// Too many runs missed a mark, so they do not show what the scenario is for.
    Vacuous,
    /// It was stopped before the first run ended.
    NotRun,
    /// It makes no sense for this system.
    NotApplicable,
    /// The command was stopped before all runs were done.
    Interrupted,
    /// No run passed, and none failed: they ended at known causes.
    Known,
    /// No run passed: all were cut off or missed a mark, but the latter are so few that this may be chance.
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
            ScenarioVerdict::Vacuous => "VACUOUS",
            ScenarioVerdict::NotRun => "not run",
            ScenarioVerdict::NotApplicable => "not applicable",
            ScenarioVerdict::Interrupted => "interrupted",
            ScenarioVerdict::Known => "known causes",
            ScenarioVerdict::Inconclusive => "inconclusive",
            ScenarioVerdict::CutOff => "CUT OFF",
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
    /// Whether the run had met a known cause before.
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
#[derive(Serialize)]
pub(crate) struct ScenarioReport {
    /// Its name.
    pub name: &'static str,
    /// Its phase.
    pub phase: u8,
    /// Its verdict.
    pub verdict: ScenarioVerdict,
    /// The result that the verdict names.
    #[serde(skip)]
    pub check: Check,
    /// Why it is not applicable.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<&'static str>,
    /// How many runs there were.
    pub runs: u64,
    /// How many passed.
    pub passed: u64,
    /// How many proved nothing.
    pub vacuous: u64,
    /// How many were cut off. Those that missed a mark are also vacuous.
    #[serde(skip_serializing_if = "is_zero")]
    pub cut_off: u64,
    /// Why, and which invariants saw data. The whole document has that.
    #[serde(skip)]
    pub unchecked: Unchecked,
    /// How many broke an invariant.
    pub violated: u64,
    /// How many reached the situation that the scenario tests, however they ended.
    pub reached_situation: u64,
    /// How many runs broke each invariant.
    pub violations: BTreeMap<String, u64>,
    /// How often each mark was missing.
    pub missing_marks: BTreeMap<String, u64>,
    /// A run that proved nothing, if there were too many.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vacuous_run: Option<VacuousRun>,
    /// For each mark, the share of the runs that showed it, from 0 to 1. Runs that broke an invariant do not count.
    pub marks: BTreeMap<String, f64>,
    /// How many runs broke an invariant that is not owed.
    pub beyond_the_promise: BTreeMap<String, u64>,
    /// How many runs saw each known violation that they ignore.
    #[serde(skip_serializing_if = "Counts::is_empty")]
    pub ignored: Counts,
    /// How many runs ended at each known cause.
    #[serde(skip_serializing_if = "Counts::is_empty")]
    pub known: Counts,
    /// How many runs reached each property of the system.
    #[serde(skip_serializing_if = "Counts::is_empty")]
    pub properties: Counts,
    /// The actions of its file that took place in no run: their lines, and why.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub actions_never_done: BTreeMap<usize, String>,
    /// The settings of its file that changed none of the first runs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub settings_without_effect: Vec<String>,
    /// How many events were simulated.
    pub events: u64,
    /// How many requests were committed.
    pub committed: u64,
    /// Answered requests per second of virtual time.
    pub requests_per_second: u64,
    /// Half of the requests were answered within this time, in virtual nanoseconds.
    pub latency_median: Time,
    /// 99 % of the requests were answered within this time.
    pub latency_p99: Time,
    /// In half of the runs, clients never waited for longer than this without an answer to any of them.
    pub outage_median: Time,
    /// How long it took.
    #[serde(rename = "seconds", serialize_with = "seconds")]
    pub elapsed: Duration,
    /// Runs in a second.
    pub runs_per_second: u64,
    /// Events in a second.
    pub events_per_second: u64,
    /// Coverage slots reached.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub states: Option<usize>,
    /// A digest of all digests.
    pub digest: String,
    /// The seeds whose case gave two different traces.
    pub unstable_seeds: Vec<String>,
    /// Where the first of their pairs of traces parts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_difference: Option<String>,
    /// The first few failed runs of each kind.
    pub failures: Vec<FailureReport>,
    /// How the process died that ran it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub death: Option<DeathReport>,
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_zero(count: &u64) -> bool {
    *count == 0
}

fn seconds<S: Serializer>(time: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_f64(time.as_secs_f64())
}

impl ScenarioReport {
    /// A report of these sums.
    pub fn new(
        scenario: &scenarios::Scenario,
        tally: Tally,
        elapsed: Duration,
        exploration: &Exploration,
        failures: Vec<FailureReport>,
    ) -> Self {
        let check = check_scenario(&tally, exploration.faults.is_some());
        let violated = if tally.violated > 0 { ScenarioVerdict::Violated } else { ScenarioVerdict::Unstable };
        ScenarioReport {
            name: scenario.name,
            phase: scenario.phase,
            verdict: ScenarioVerdict::of(check, violated),
            check,
            reason: None,
            runs: tally.runs,
            passed: tally.passed,
            vacuous: tally.vacuous,
            violated: tally.violated,
            reached_situation: tally.reached_situation,
            vacuous_run: None,
            marks: shares(&scenario.marks, &tally),
            cut_off: tally.unchecked.runs(),
            unchecked: tally.unchecked,
            violations: tally.violations,
            missing_marks: tally.missing,
            beyond_the_promise: tally.beyond,
            ignored: exploration
                .ignored
                .iter()
                .map(|entry| (entry.clone(), tally.ignored.get(entry).copied().unwrap_or(0)))
                .collect(),
            known: tally.known,
            properties: tally.properties,
            actions_never_done: tally.fates.never(),
            settings_without_effect: tally.ignored_settings,
            events: tally.events,
            committed: tally.committed,
            requests_per_second: tally.service.rate(),
            latency_median: tally.service.latencies.percentile(50),
            latency_p99: tally.service.latencies.percentile(99),
            outage_median: tally.service.outages.percentile(50),
            elapsed,
            runs_per_second: rate(tally.runs, elapsed),
            events_per_second: rate(tally.events, elapsed),
            states: exploration.coverage.then(|| tally.slots.count()),
            digest: format!("{:016x}", tally.digest),
            unstable_seeds: tally.unstable.iter().map(|(seed, _)| seed.to_string()).collect(),
            first_difference: tally.unstable.into_iter().next().map(|(_, difference)| difference),
            failures,
            death: None,
        }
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
