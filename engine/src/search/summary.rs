//! Totals over the runs of one scenario. Merging the tallies of parallel workers gives the same total in any order, so
//! a report does not depend on the number of jobs.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use sim::observers::coverage::MAP_SIZE;
use sim::observers::service::Service;
use sim::{Outcome, Verdict};

use crate::campaigns::counts::{self, Counts};
use crate::campaigns::unchecked::Unchecked;
use crate::cases::cause::{Cause, Stepped};
use crate::cases::violation::Violation;
use crate::search::idle::Fates;
use crate::stored::known::Known;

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
        for (index, word) in other.words.iter().enumerate() {
            for bit in (0..64).filter(|bit| word >> bit & 1 == 1) {
                self.insert((index * 64 + bit) as u32);
            }
        }
    }
}

/// A run that failed.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Failure {
    /// The index of the run in its scenario, from 0.
    pub iteration: u64,
    /// Its seed.
    pub seed: u64,
    /// The violation.
    pub violation: Violation,
    /// The digest of its trace.
    pub digest: u64,
}

/// The totals over a number of runs of one scenario.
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
    /// How many ended at each known cause. They count as none of the above.
    pub known: Counts,
    /// The first run that ended at each of these.
    pub first_known: BTreeMap<String, (Cause, Failure)>,
    /// The seeds of the runs that broke an invariant [after a known cause](crate::search::past_known).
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
    /// The first few failures of each cause.
    failures: BTreeMap<Cause, Vec<Failure>>,
}

impl Tally {
    /// Adds one run whose step is not known.
    pub fn add(&mut self, iteration: u64, seed: u64, outcome: Outcome) {
        self.add_unless_known(iteration, seed, Stepped { outcome, step: None }, &Known::default());
    }

    /// Adds one run, which may have ended at a known cause.
    pub fn add_unless_known(&mut self, iteration: u64, seed: u64, outcome: Stepped, known: &Known) {
        self.add_run(iteration, seed, outcome, known, false);
    }

    /// The same for a run that may have been cut off. `unchecked` has to count it, too.
    pub(crate) fn add_run(&mut self, iteration: u64, seed: u64, outcome: Stepped, known: &Known, is_cut_off: bool) {
        let cause = Cause::of(&outcome);
        self.runs += 1;
        self.events += outcome.events;
        self.committed += outcome.committed;
        self.service.merge(&outcome.service);
        self.digest = self.digest.wrapping_add(crate::cases::seeds::mix(outcome.digest, "digest", iteration));
        counts::add_one_each(&mut self.ignored, &outcome.ignored);
        let name = known.ends(&outcome).map(ToString::to_string);
        let Stepped { outcome, .. } = outcome;
        if let Some(violation) = outcome.beyond_the_promise {
            *self.beyond.entry(violation.invariant.to_string()).or_default() += 1;
        }
        match (outcome.verdict, cause) {
            (Verdict::Vacuous(missing), _) => {
                self.vacuous += 1;
                self.met_vacuous((iteration, seed), outcome.digest);
                for mark in missing {
                    *self.missing.entry(format!("{mark:?}")).or_default() += 1;
                }
            }
            (Verdict::Violated(violation), Some(cause)) => {
                let failure =
                    Failure { iteration, seed, violation: Violation::from(&violation), digest: outcome.digest };
                if let Some(name) = name {
                    *self.known.entry(name.clone()).or_default() += 1;
                    return self.met_known(name, (cause, failure));
                }
                self.violated += 1;
                *self.violations.entry(violation.invariant.to_string()).or_default() += 1;
                let kept = self.failures.entry(cause).or_default();
                kept.push(failure);
                keep_first(kept);
            }
            _ if is_cut_off => {}
            _ => {
                self.passed += 1;
                self.met_passed(Some((iteration, seed, outcome.digest)));
            }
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

    fn met_known(&mut self, name: String, run: (Cause, Failure)) {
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
        for (mark, count) in other.missing {
            *self.missing.entry(mark).or_default() += count;
        }
        for (invariant, count) in other.violations {
            *self.violations.entry(invariant).or_default() += count;
        }
        for (invariant, count) in other.beyond {
            *self.beyond.entry(invariant).or_default() += count;
        }
        counts::add(&mut self.ignored, &other.ignored);
        counts::add(&mut self.properties, &other.properties);
        counts::add(&mut self.known, &other.known);
        other.first_known.into_iter().for_each(|(name, run)| self.met_known(name, run));
        for (cause, failures) in other.failures {
            let kept = self.failures.entry(cause).or_default();
            kept.extend(failures);
            keep_first(kept);
        }
    }

    /// The kept failures, in order of their runs.
    pub fn failures(&self) -> Vec<&Failure> {
        self.failures_with_causes().into_iter().map(|(_, failure)| failure).collect()
    }

    /// The same, each with its cause.
    pub fn failures_with_causes(&self) -> Vec<(&Cause, &Failure)> {
        let all = self.failures.iter().flat_map(|(cause, kept)| kept.iter().map(move |failure| (cause, failure)));
        let mut failures: Vec<_> = all.collect();
        failures.sort_by_key(|(_, failure)| failure.iteration);
        failures
    }
}

fn keep_first(failures: &mut Vec<Failure>) {
    failures.sort_by_key(|failure| failure.iteration);
    failures.truncate(FAILURES_KEPT);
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
            ignored: Vec::new(),
            beyond_the_promise: None,
        }
    }

    #[test]
    fn the_total_is_the_same_for_every_distribution_of_the_runs() {
        let mut whole = Tally::default();
        let mut parts = vec![Tally::default(), Tally::default(), Tally::default()];
        for iteration in 0..60 {
            whole.add(iteration, iteration, outcome(iteration));
            parts[(iteration * iteration % 3) as usize].add(iteration, iteration, outcome(iteration));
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
