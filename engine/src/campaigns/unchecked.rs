//! What a number of runs has left unchecked: the runs that were [cut off](CutOff), by their reasons, and the invariants that saw
//! no data. Every command that makes many runs keeps these totals. Merging gives the same totals in any order.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use sim::invariants::process::no_panic;
use sim::observers::cut_off::{CutOff, CutOffKind};

use crate::base::files::Existing;
use crate::base::terminal::count;
use crate::base::{files, format};
use crate::campaigns::evidence::Evidence;
use crate::stored::by_system::system_folder;
use crate::stored::kmb::Failure;
use crate::systems::{Engine, SystemEntry, WithData};

/// The folder of a data directory that has a file for each reason.
const FOLDER: &str = "cut-off";
/// Further reasons are counted under the words of their kind. A reason may quote what a server printed.
const REASONS_MAX: usize = 20;

/// The runs that were cut off for one reason.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CutOffRuns {
    /// The [name of the kind](sim::observers::cut_off::CutOffKind::name).
    pub kind: String,
    /// The reason, as a sentence.
    pub reason: String,
    /// How many runs there were.
    pub runs: u64,
    /// Whether they fail a search.
    pub fails: bool,
}

impl CutOffRuns {
    /// The reason without its numbers, which depend on the run.
    fn key(&self) -> String {
        no_panic::message(&self.reason)
    }

    /// Whether other runs have the same reason.
    pub fn is_like(&self, other: &CutOffRuns) -> bool {
        self.key() == other.key()
    }

    /// Where a data directory keeps one of the runs.
    pub fn file(&self, directory: &Path) -> PathBuf {
        system_folder(directory)
            .join(FOLDER)
            .join(format!("{}.kmb", &blake3::hash(self.key().as_bytes()).to_hex()[..12]))
    }

    /// Writes that file, in the place of an earlier one.
    pub fn save(&self, kmb: &Failure, directory: &Path) -> std::io::Result<PathBuf> {
        let (file, bytes) = (self.file(directory), kmb.encode().map_err(std::io::Error::other)?);
        std::fs::create_dir_all(system_folder(directory).join(FOLDER))?;
        files::write(&file, Existing::Own, &bytes).map(|()| file)
    }

    /// The number of the runs and their reason, in words.
    pub fn words(&self) -> String {
        format!(
            "{} not checked to the end: {}",
            count(self.runs as usize, "run was", "runs were"),
            format::printable(&self.reason)
        )
    }
}

/// One of the runs with a reason, by which a command finds it again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Example {
    /// The seed from which the case was drawn, or else the number of its input.
    pub seed: u64,
    /// The digest of its trace.
    pub digest: u64,
}

/// The totals.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Unchecked {
    cut_off: BTreeMap<String, (CutOffRuns, Example)>,
    with_data: WithData,
    has_runs: bool,
    #[serde(default)]
    vacuous: u64,
    #[serde(default)]
    pub(crate) evidence: Evidence,
}

impl From<Unchecked> for Evidence {
    fn from(totals: Unchecked) -> Self {
        totals.evidence
    }
}

impl Unchecked {
    /// Adds the last run of an engine. If it is the first that was cut off for its reason, returns the runs with that reason.
    pub fn add(&mut self, engine: &Engine, example: Example) -> Option<CutOffRuns> {
        self.has_runs = true;
        self.with_data.merge(engine.with_data());
        self.add_cut_off(engine.cut_off()?, example)
    }

    /// The same for a run that no engine has ended.
    pub fn add_cut_off(&mut self, cut_off: &CutOff, example: Example) -> Option<CutOffRuns> {
        let CutOff { kind, .. } = *cut_off;
        // The details of the other kinds are in the replay. A green result should be short.
        let one_line = || cut_off.to_string().lines().map(str::trim).collect::<Vec<_>>().join(" ");
        let reason = if kind.fails() || kind == CutOffKind::Unchecked {
            format::clipped(&one_line())
        } else {
            kind.words().to_string()
        };
        let mut run = CutOffRuns { kind: kind.name().to_string(), reason, runs: 1, fails: kind.fails() };
        if self.cut_off.len() >= REASONS_MAX && !self.cut_off.contains_key(&run.key()) {
            run.reason = kind.words().to_string();
        }
        let first = (!self.cut_off.contains_key(&run.key())).then(|| run.clone());
        self.add_runs(run, example);
        first
    }

    /// Counts a run that missed a coverage goal.
    pub fn add_vacuous(&mut self) {
        self.vacuous += 1;
    }

    /// How many runs missed a coverage goal.
    pub fn vacuous(&self) -> u64 {
        self.vacuous
    }

    /// Adds runs that were counted elsewhere.
    pub fn add_runs(&mut self, runs: CutOffRuns, example: Example) {
        let (sum, first) = self.cut_off.entry(runs.key()).or_insert((CutOffRuns { runs: 0, ..runs.clone() }, example));
        sum.runs = sum.runs.saturating_add(runs.runs);
        if example < *first {
            (sum.reason, *first) = (runs.reason, example);
        }
    }

    /// Adds the totals of other runs of the same system.
    pub fn merge(&mut self, other: &Unchecked) {
        self.has_runs |= other.has_runs;
        self.vacuous = self.vacuous.saturating_add(other.vacuous);
        self.with_data.merge(other.with_data);
        self.evidence.merge(&other.evidence);
        other.cut_off.values().for_each(|(runs, example)| self.add_runs(runs.clone(), *example));
    }

    /// Returns the totals, and counts from 0 again. The reasons are remembered, so none of them is a first one again.
    #[must_use]
    pub fn take(&mut self) -> Unchecked {
        let mut taken = self.clone();
        taken.cut_off.retain(|_, (sum, _)| sum.runs > 0);
        self.cut_off.values_mut().for_each(|(sum, _)| sum.runs = 0);
        self.vacuous = 0;
        self.evidence = Evidence::default();
        taken
    }

    /// The runs that were cut off by their reasons, each with one of the runs.
    pub fn cut_off(&self) -> impl Iterator<Item = (&CutOffRuns, Example)> {
        self.cut_off.values().map(|(runs, example)| (runs, *example))
    }

    /// How many runs were cut off.
    pub fn runs(&self) -> u64 {
        self.cut_off().fold(0, |sum, (reason, _)| sum.saturating_add(reason.runs))
    }

    /// Whether a reason fails a search.
    pub fn fails(&self) -> bool {
        self.cut_off().any(|(reason, _)| reason.fails)
    }

    /// Whether a search of so many runs fails: for a reason, or since all of them were cut off.
    pub fn fails_search_of(&self, runs: u64) -> bool {
        self.fails() || runs > 0 && self.runs() >= runs
    }

    /// Whether any run of an engine was added.
    pub fn has_runs(&self) -> bool {
        self.has_runs
    }

    /// The invariants of the system that saw no data in any run; none if there was no run.
    pub fn without_data(&self, system: &SystemEntry) -> Vec<&'static str> {
        if self.has_runs { system.without_data(self.with_data) } else { Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn add(unchecked: &mut Unchecked, kind: CutOffKind, details: &str, seed: u64) -> bool {
        unchecked.add_cut_off(&CutOff::new(kind, details), Example { seed, digest: 0 }).is_some()
    }

    #[test]
    fn a_reason_has_one_line() {
        let mut unchecked = Unchecked::default();
        add(&mut unchecked, CutOffKind::NotSimulated, "it ended\n    | its last line", 1);
        assert_eq!(unchecked.cut_off().next().unwrap().0.reason, "it ended | its last line");
    }

    #[test]
    fn runs_are_counted_by_reason_in_any_order() {
        let (mut one, mut other) = (Unchecked::default(), Unchecked::default());
        assert!(
            add(&mut one, CutOffKind::LiarPanicked, "here", 5) && !add(&mut one, CutOffKind::LiarPanicked, "there", 3)
        );
        assert!(!one.fails_search_of(3) && one.fails_search_of(2));
        assert!(
            add(&mut one, CutOffKind::NotSimulated, "signal 10", 8)
                && add(&mut other, CutOffKind::NotSimulated, "signal 9", 2)
        );
        let mut reversed = other.clone();
        reversed.merge(&one);
        one.merge(&other);
        assert_eq!(one.cut_off, reversed.cut_off);
        let sums: Vec<_> = one.cut_off().map(|(sum, example)| (sum.reason.as_str(), sum.runs, example.seed)).collect();
        assert_eq!(sums, [("a Byzantine replica panicked", 2, 3), ("signal 9", 2, 2)]);
        assert!(one.fails_search_of(1_000) && one.take().runs() == 4 && one.take().cut_off().count() == 0);
        assert!(!add(&mut one, CutOffKind::LiarPanicked, "again", 1));
    }

    #[test]
    fn a_server_cannot_make_more_than_a_few_reasons() {
        let mut unchecked = Unchecked::default();
        (1..90).for_each(|length| _ = add(&mut unchecked, CutOffKind::NotSimulated, &"x".repeat(length), 0));
        assert_eq!((unchecked.cut_off().count(), unchecked.runs()), (REASONS_MAX + 1, 89));
    }
}
