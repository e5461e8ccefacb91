//! The totals over runs, which every command keeps. Merging the tallies of parallel workers gives the same total in any
//! order, so a report does not depend on the number of jobs.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use scenarios::Scenario;
use scenarios::remarks::REMARK;
use serde::{Deserialize, Serialize};
use sim::observers::coverage::MAP_SIZE;
use sim::observers::service::Service;
use sim::protocol::property::Met;
use sim::{Mark, Outcome, Verdict};

use crate::base::terminal::grouped;
use crate::campaigns::campaign_log::Progress;
use crate::campaigns::counts::{self, Counts};
use crate::campaigns::rows::Rows;
use crate::campaigns::totals::Totals;
use crate::campaigns::unchecked::{CutOffRuns, Example, Unchecked};
use crate::cases::cause::Cause;
use crate::cases::violation::Violation;
use crate::cases::{crash, seeds};
use crate::execute::executor::Run;
use crate::execute::idle::Fates;
use crate::execute::result::RunResult;
use crate::stored::kmb::Origin;
use crate::stored::known::Known;
use crate::systems::SystemEntry;

/// The number of failures kept for each cause. A broken build may fail a thousand times in the same way.
const FAILURES_KEPT: usize = 3;

/// A set of coverage slots.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Slots {
    words: Vec<u64>,
    count: usize,
}

impl Slots {
    /// Adds a slot. Returns whether it is new.
    pub fn insert(&mut self, slot: u32) -> bool {
        if self.words.is_empty() {
            self.words = vec![0; MAP_SIZE / 64];
        }
        let slot = slot as usize % MAP_SIZE;
        let (word, bit) = (&mut self.words[slot / 64], 1 << (slot % 64));
        let new = *word & bit == 0;
        *word |= bit;
        self.count += usize::from(new);
        new
    }

    /// Whether a slot is in the set.
    pub fn has(&self, slot: u32) -> bool {
        let slot = slot as usize % MAP_SIZE;
        self.words.get(slot / 64).is_some_and(|word| word >> (slot % 64) & 1 == 1)
    }

    /// How many slots are in the set.
    pub fn count(&self) -> usize {
        self.count
    }

    /// Adds all slots of another set.
    pub fn merge(&mut self, other: &Slots) {
        other.iter().for_each(|slot| _ = self.insert(slot));
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = u32> {
        let words = (0..).step_by(64).zip(&self.words).filter(|(_, word)| **word != 0);
        words.flat_map(|(first, word)| (0..64).filter(move |bit| word >> bit & 1 == 1).map(move |bit| first + bit))
    }
}

/// A run that failed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct FailedRun {
    /// The index of the run in its scenario, from 0.
    pub iteration: u64,
    /// Its seed.
    pub seed: u64,
    /// The violation.
    pub violation: Violation,
    /// The digest of its trace.
    pub digest: u64,
}

/// The totals over a number of runs of one scenario or fuzz target.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Tally {
    /// How many runs there were.
    pub runs: u64,
    /// How many passed. None of them was cut off.
    pub passed: u64,
    /// How many were vacuous.
    pub vacuous: u64,
    /// How many broke an invariant.
    pub violated: u64,
    /// How many ended at each known bug. They count as none of the above.
    pub known: Counts,
    /// The first run that ended at each of these.
    pub first_known: BTreeMap<String, (Cause, FailedRun)>,
    /// The seeds of the runs that broke an invariant [after a known bug](crate::execute::past_known).
    pub behind_known: BTreeSet<u64>,
    /// How many runs reached the situation that the scenario tests, however they ended.
    pub reached_situation: u64,
    /// The runs that were cut off, and the invariants that saw data.
    pub unchecked: Unchecked,
    /// How many runs missed each mark.
    pub missing: BTreeMap<String, u64>,
    /// The first vacuous run: its index and its seed.
    pub first_vacuous: Option<(u64, u64)>,
    /// The digest of its trace.
    pub first_vacuous_digest: u64,
    /// The first run that passed: its index, its seed and the digest of its trace.
    pub first_passed: Option<(u64, u64, u64)>,
    /// How many runs broke each invariant.
    pub violations: BTreeMap<String, u64>,
    /// How many runs broke each invariant that is not owed.
    pub beyond: BTreeMap<String, u64>,
    /// How many runs saw each known violation that they ignore.
    pub ignored: Counts,
    /// How many runs reached each property of the system.
    pub properties: Counts,
    /// How many events were simulated.
    pub events: u64,
    /// How many requests were committed.
    pub committed: u64,
    /// The service that the clients got.
    pub service: Service,
    /// A digest of the digests of all runs.
    pub digest: u64,
    /// The reached coverage slots, if coverage is counted.
    pub slots: Slots,
    /// The runs that differed when they were repeated: the seed, and where the traces part.
    pub unstable: Vec<(u64, String)>,
    /// What became of the actions of a scenario file.
    pub fates: Fates,
    /// The settings of a scenario file that changed none of its first runs.
    pub ignored_settings: Vec<String>,
    /// Whether the system has asked for steps.
    #[serde(default)]
    pub has_steps: bool,
    /// How the runs of each scenario ended. A fuzz target has many scenarios.
    #[serde(default)]
    scenarios: BTreeMap<String, Rows>,
    /// In how many of the vacuous runs a check decided nothing.
    pub(crate) undecided: u64,
    /// How often each invariant was checked, in the order of `sim::invariants::NAMES`.
    pub(crate) checks: Vec<u64>,
    /// The first few failures of each cause, in the order of their runs.
    failures: Vec<(Cause, FailedRun)>,
}

impl Tally {
    /// No runs yet, so none of the system's properties has been reached.
    pub(crate) fn of(system: &SystemEntry) -> Self {
        Tally { properties: counts::of_properties(system.properties()), ..Tally::default() }
    }

    /// A single run whose process died in this way, if that is a known crash.
    pub(crate) fn of_known_crash(known: &Known, how: &str, iteration: u64, seed: u64) -> Option<Self> {
        let name = known.of_death(how)?.to_string();
        let cause = crash::cause_in(how)?;
        let Cause { invariant, rule, .. } = cause.clone();
        // A crash leaves no trace, and so neither a time nor a digest.
        let (at, event, replicas, expected) = Default::default();
        let violation = Violation { invariant, rule, at, event, replicas, expected, seen: String::new() };
        let mut tally = Tally { runs: 1, known: [(name.clone(), 1)].into(), ..Tally::default() };
        tally.met_known(name, (cause, FailedRun { iteration, seed, violation, digest: 0 }));
        Some(tally)
    }

    /// Adds the run with this number. If it is the first that was cut off for its reason, returns that reason.
    pub(crate) fn add_run(&mut self, number: u64, run: &Run<'_>, scenario: Option<&Scenario>) -> Option<CutOffRuns> {
        self.has_steps |= run.engine.step_feed().steps().is_some();
        let mut seed = number;
        if let Origin::Run { seed: drawn, .. } = run.origin {
            seed = drawn;
            self.behind_known.extend(run.is_behind_known.then_some(seed));
            // An endless search would overflow these counts, and does not report them.
            self.service.merge(&run.outcome.service);
        }
        let (is_slow, first_passed) = (run.options.waits_longer, self.first_passed);
        self.add_result(number, seed, &run.outcome, &run.result);
        if is_slow {
            // Its file would replay as a stall.
            self.first_passed = first_passed;
        }
        self.add_to_scenario(run);
        self.reached_situation += u64::from(run.reached_situation);
        self.add_checks(&run.engine.checks());
        // A test may pass once, and fail when it runs again. The summary would then seem to contradict itself.
        let is_pass =
            |met: &&Met| met.property.message.strip_prefix(REMARK).is_some_and(|it| it.starts_with("the test passed"));
        for met in run.engine.properties().iter().filter(|met| run.result.cause().is_none() || !is_pass(met)) {
            counts::add_properties(&mut self.properties, std::slice::from_ref(met));
        }
        if let Some(scenario) = scenario.filter(|scenario| scenario.file.is_some()) {
            self.fates.add(scenario, &run.case, run.engine);
        }
        if run.result == RunResult::Held {
            self.unchecked.evidence.add(run.engine, is_slow);
        }
        self.unchecked.add(run.engine, Example { seed, digest: run.outcome.digest })
    }

    fn add_to_scenario(&mut self, run: &Run<'_>) {
        let rows = self.scenarios.entry(run.case.scenario.clone()).or_default();
        *match run.result {
            RunResult::Held => &mut rows.passed,
            RunResult::Violated(_) => &mut rows.failed,
            RunResult::Known(..) => &mut rows.known,
            RunResult::Undecided { cut_off: Some(_), .. } => &mut rows.cut_off,
            RunResult::Undecided { .. } => &mut rows.vacuous,
        } += 1;
    }

    /// These runs as the progress of a target that has neither states nor a corpus.
    pub fn progress(&self, target: &str, elapsed: std::time::Duration) -> Progress {
        Progress {
            target: target.into(),
            milliseconds: elapsed.as_millis() as u64,
            runs: self.runs,
            violated: self.violated,
            checks: counts::by_name(sim::invariants::NAMES, &self.checks),
            properties: self.properties.clone(),
            ..Progress::default()
        }
    }

    /// The part of that which needs no engine.
    pub(crate) fn add_result(&mut self, iteration: u64, seed: u64, outcome: &Outcome, result: &RunResult) {
        let digest = outcome.digest;
        self.runs += 1;
        self.events += outcome.events;
        self.committed += outcome.committed;
        self.digest = self.digest.wrapping_add(seeds::mix(digest, "digest", iteration));
        counts::add_one_each(&mut self.ignored, &outcome.ignored);
        if let Some(violation) = &outcome.beyond_the_promise {
            *self.beyond.entry(violation.invariant.to_string()).or_default() += 1;
        }
        let failure = |violation| FailedRun { iteration, seed, violation: Violation::from(violation), digest };
        match (result, &outcome.verdict) {
            (RunResult::Held, _) => {
                self.passed += 1;
                self.met_passed(Some((iteration, seed, digest)));
            }
            (RunResult::Undecided { missing, .. }, _) if !missing.is_empty() => {
                self.vacuous += 1;
                self.unchecked.add_vacuous();
                self.undecided += u64::from(missing.contains(&Mark::OrderDecided));
                self.met_vacuous((iteration, seed), digest);
                for mark in missing {
                    *self.missing.entry(format!("{mark:?}")).or_default() += 1;
                }
            }
            (RunResult::Known(cause, entry), Verdict::Violated(violation)) => {
                *self.known.entry(entry.to_string()).or_default() += 1;
                self.met_known(entry.to_string(), (cause.clone(), failure(violation)));
            }
            (RunResult::Violated(cause), Verdict::Violated(violation)) => {
                self.violated += 1;
                *self.violations.entry(violation.invariant.to_string()).or_default() += 1;
                self.met_failure(cause, failure(violation));
            }
            // `unchecked` counts the runs that were only cut off.
            _ => {}
        }
    }

    fn add_checks(&mut self, checks: &[u64]) {
        self.checks.resize(self.checks.len().max(checks.len()), 0);
        self.checks.iter_mut().zip(checks).for_each(|(sum, more)| *sum += more);
    }

    fn met_failure(&mut self, cause: &Cause, failure: FailedRun) {
        let place = self.failures.partition_point(|(_, other)| other.iteration <= failure.iteration);
        self.failures.insert(place, (cause.clone(), failure));
        let mut same = (0..self.failures.len()).filter(|place| self.failures[*place].0 == *cause);
        if let Some(surplus) = same.nth(FAILURES_KEPT) {
            self.failures.remove(surplus);
        }
    }

    fn met_passed(&mut self, run: Option<(u64, u64, u64)>) {
        self.first_passed = self.first_passed.into_iter().chain(run).min();
    }

    fn met_vacuous(&mut self, run: (u64, u64), digest: u64) {
        if self.first_vacuous.is_none_or(|first| run < first) {
            (self.first_vacuous, self.first_vacuous_digest) = (Some(run), digest);
        }
    }

    fn met_known(&mut self, name: String, run: (Cause, FailedRun)) {
        if self.first_known.get(&name).is_none_or(|first| run.1.iteration < first.1.iteration) {
            self.first_known.insert(name, run);
        }
    }

    /// Adds the totals of other runs of the same scenario.
    pub fn merge(&mut self, other: Tally) {
        self.runs += other.runs;
        self.passed += other.passed;
        self.met_passed(other.first_passed);
        self.vacuous += other.vacuous;
        other.first_vacuous.into_iter().for_each(|run| self.met_vacuous(run, other.first_vacuous_digest));
        self.violated += other.violated;
        self.behind_known.extend(other.behind_known);
        self.reached_situation += other.reached_situation;
        self.events += other.events;
        self.committed += other.committed;
        self.service.merge(&other.service);
        self.digest = self.digest.wrapping_add(other.digest);
        self.slots.merge(&other.slots);
        self.fates.merge(other.fates);
        self.unchecked.merge(&other.unchecked);
        self.unstable.extend(other.unstable);
        self.unstable.sort_unstable();
        self.undecided += other.undecided;
        for (name, rows) in other.scenarios {
            self.scenarios.entry(name).or_default().merge(rows);
        }
        self.add_checks(&other.checks);
        counts::add(&mut self.missing, &other.missing);
        counts::add(&mut self.violations, &other.violations);
        counts::add(&mut self.beyond, &other.beyond);
        self.has_steps |= other.has_steps;
        counts::add(&mut self.ignored, &other.ignored);
        counts::add(&mut self.properties, &other.properties);
        counts::add(&mut self.known, &other.known);
        other.first_known.into_iter().for_each(|(name, run)| self.met_known(name, run));
        other.failures.into_iter().for_each(|(cause, failure)| self.met_failure(&cause, failure));
    }

    /// Returns the totals, and counts from 0 again. No reason for a cut-off is a first one again.
    pub(crate) fn take(&mut self) -> Tally {
        let mut taken = std::mem::take(self);
        let unchecked = taken.unchecked.take();
        self.unchecked = std::mem::replace(&mut taken.unchecked, unchecked);
        taken
    }

    /// The kept failures, in order of their runs.
    pub fn failures(&self) -> Vec<&FailedRun> {
        self.failures_with_causes().into_iter().map(|(_, failure)| failure).collect()
    }

    /// The same, each with its cause.
    pub fn failures_with_causes(&self) -> Vec<(&Cause, &FailedRun)> {
        self.failures.iter().map(|(cause, failure)| (cause, failure)).collect()
    }
}

impl From<&Tally> for Rows {
    fn from(tally: &Tally) -> Self {
        let Tally { runs, passed, violated: failed, vacuous, .. } = *tally;
        let known: u64 = tally.known.values().sum();
        let rest = runs.saturating_sub(passed + failed + known);
        let cut_off = rest.min(tally.unchecked.runs());
        let vacuous = vacuous.min(rest - cut_off);
        Rows { passed, failed, known, vacuous, cut_off, unreported: rest - cut_off - vacuous, unsorted: 0 }
    }
}

impl From<&Tally> for Totals {
    fn from(tally: &Tally) -> Self {
        let (scenarios, known) = (tally.scenarios.clone(), tally.known.clone());
        Totals { rows: tally.into(), scenarios, known, faults: tally.unchecked.evidence.faults() }
    }
}

/// How the runs ended, in one line.
impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Rows::from(self).fmt(f)?;
        if let Some((mark, runs)) = self.missing.iter().max_by_key(|(_, runs)| **runs) {
            write!(f, "; {} missed the coverage goal {mark}", grouped(*runs))?;
        }
        self.fates
            .never()
            .iter()
            .try_for_each(|(line, why)| write!(f, "; the action in line {line} did nothing: {why}"))
    }
}

#[cfg(test)]
mod tests {
    use sim::ReplicaSet;

    use super::*;

    fn outcome(iteration: u64) -> Outcome {
        let violation = sim::Violation {
            invariant: "agreement",
            rule: "one op, two entries",
            at: 1,
            event: 2,
            replicas: ReplicaSet(1),
            expected: "a".into(),
            seen: "b".into(),
        };
        let verdict = match iteration % 3 {
            0 => Verdict::Passed,
            1 => Verdict::Vacuous(vec![sim::Mark::FoundDamage]),
            _ => Verdict::Violated(violation),
        };
        Outcome {
            verdict,
            digest: iteration * 7,
            events: 10,
            observations: 20,
            time: 5,
            committed: 3,
            service: Service::default(),
            actions_done: 1,
            actions_skipped: 0,
            step: None,
            ignored: Vec::new(),
            beyond_the_promise: None,
        }
    }

    #[test]
    fn the_total_is_the_same_for_every_distribution_of_the_runs() {
        let mut whole = Tally::default();
        let mut parts = vec![Tally::default(), Tally::default(), Tally::default()];
        for iteration in 0..60 {
            let outcome = outcome(iteration);
            let result = RunResult::of(&outcome, None, &crate::stored::known::Known::default());
            whole.add_result(iteration, iteration, &outcome, &result);
            parts[(iteration * iteration % 3) as usize].add_result(iteration, iteration, &outcome, &result);
        }
        let mut sum = Tally::default();
        while let Some(part) = parts.pop() {
            sum.merge(part);
        }
        assert_eq!(format!("{sum:?}"), format!("{whole:?}"));
        assert_eq!((sum.passed, sum.vacuous, sum.violated), (20, 20, 20));
        let kept: Vec<_> = sum.failures().iter().map(|failure| failure.iteration).collect();
        assert_eq!(kept, [2, 5, 8], "the first three of a kind");
    }

    #[test]
    fn slots_are_counted_once() {
        let mut slots = Slots::default();
        assert!(slots.insert(70) && !slots.insert(70) && slots.insert(65_535));
        let mut other = Slots::default();
        other.merge(&slots);
        assert_eq!(other.count(), 2);
    }
}
