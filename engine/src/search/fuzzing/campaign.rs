//! A fuzzing campaign: its parameters, its results, and what it writes to the log.
//!
//! The log is in the output directory. A campaign that starts in the same directory continues the earlier ones: it
//! reuses the corpora, and it does not save a finding again whose file still exists.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use tempfile::TempDir;

use crate::base::error::Error;
use crate::base::files::prepare;
use crate::base::terminal::{DOUBTFUL, styled, tell};
use crate::base::text;
use crate::base::verdict::Check;
use crate::campaigns::campaign_log::{self, Log, Progress, Record};
use crate::campaigns::causes::{self, Group};
use crate::campaigns::counts::{self, Counts};
use crate::campaigns::finding::Finding;
use crate::campaigns::reached::States;
use crate::campaigns::unchecked::Unchecked;
use crate::cases::cause::Cause;
use crate::cases::violation::{BrokenRule, Violation};
use crate::execute::policy::Policy;
use crate::execute::tally::Tally;
use crate::search::fuzzing::last_input::Hashes;
use crate::search::fuzzing::seed_corpus::SeedCorpus;
use crate::search::fuzzing::{Death, SAVED_OF_A_RULE};
use crate::search::sharing::Sharing;
use crate::search::targets::Target;
use crate::search::tolerance::Tolerance;
use crate::stored::by_system;
use crate::stored::kmb::Failure;
use crate::stored::named;
use crate::systems::SystemEntry;

/// The parameters of a campaign.
pub struct Campaign {
    /// Its name in the log, which several campaigns may write at the same time.
    pub name: String,
    /// The system under test.
    pub system: &'static SystemEntry,
    /// The planted bugs that are switched on.
    pub bugs: Vec<String>,
    /// The fuzz targets.
    pub targets: Vec<Target>,
    /// The scenario file from which the only target was read, if there is one.
    pub scenario_file: Option<PathBuf>,
    /// The time budget for all targets together.
    pub time: Option<Duration>,
    /// The number of inputs for all workers and targets together.
    pub runs: Option<u64>,
    /// The number of workers.
    pub jobs: usize,
    /// The corpus of the only target, or the directory that contains the corpora of several targets.
    pub corpus: PathBuf,
    /// The directory of the findings and the log.
    pub output_directory: PathBuf,
    /// Whether the first finding ends the campaign.
    pub stop_on_first: bool,
    /// A finding ends the campaign if one of these [names](named::names) its cause.
    pub stop_on: Vec<String>,
    /// The seed of libFuzzer's random decisions.
    pub seed: u64,
}

/// The results of one target.
#[derive(Default)]
pub struct Share {
    /// The elapsed time.
    pub elapsed: Duration,
    /// How many turns it had.
    pub turns: u64,
    /// How many inputs were run.
    pub runs: u64,
    /// How many of them broke an invariant.
    pub violated: u64,
    /// The coverage slots that were reached.
    pub states: States,
    /// How many inputs its corpus has.
    pub corpus: usize,
    /// How often each invariant was checked, in the order of `sim::invariants::NAMES`.
    pub checks: Vec<u64>,
    /// How many runs saw each known violation that they ignore.
    pub ignored: Counts,
    /// How many runs ended at each known bug.
    pub known: Counts,
    /// In how many linearizability was not decided.
    pub undecided: u64,
    /// The runs that were cut off, and the invariants that saw data.
    pub unchecked: Unchecked,
    /// How many runs reached each property of the system.
    pub properties: Counts,
    /// The file of a run that met the goal.
    pub met: Option<PathBuf>,
    /// The number of new states that its last turn found, and the duration of that turn.
    pub last_turn: (usize, Duration),
    /// A number that grows with each turn and records when the last turn of this target ended.
    pub(super) ended: usize,
    /// The step of each finding that has one, by its file.
    pub(super) steps: BTreeMap<PathBuf, String>,
    /// Whether a worker has ended because it could not write a file.
    pub(super) lacks_a_file: bool,
    /// The totals of its runs. The public counts are copies, see [`Share::add`].
    pub tally: Tally,
}

/// The results of all targets.
#[derive(Default)]
pub struct Summary {
    /// The elapsed time.
    pub elapsed: Duration,
    /// The results of each target, in the order of the targets.
    pub shares: Vec<Share>,
    /// The findings, in order of discovery.
    pub findings: Vec<Finding>,
    /// Duplicates, found by other workers at the same time: they have the cause and the scenario of an earlier finding,
    /// or their cause already has [`SAVED_OF_A_RULE`] findings.
    pub duplicates: Vec<Finding>,
    /// Findings of earlier campaigns in this directory that this campaign found as well.
    pub again: Vec<Known>,
    /// The kinds of deaths of workers.
    pub deaths: Vec<Death>,
    /// Whether Ctrl-C or a signal ended it.
    pub interrupted: bool,
    /// The error that ended it, for instance a full disk.
    pub failed: Option<Error>,
}

/// A finding of an earlier campaign.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize)]
pub struct Known {
    /// The fuzz target.
    pub target: String,
    /// The broken rule.
    #[serde(flatten)]
    pub rule: BrokenRule,
    /// The path of its file.
    #[serde(serialize_with = "text::lossy")]
    pub file: PathBuf,
}

impl Share {
    pub(super) fn add(&mut self, runs: Tally) {
        self.tally.merge(runs);
        let Share { tally, runs, violated, checks, ignored, known, undecided, unchecked, properties, .. } = self;
        (*runs, *violated, *undecided) = (tally.runs, tally.violated, tally.undecided);
        checks.clone_from(&tally.checks);
        ignored.clone_from(&tally.ignored);
        known.clone_from(&tally.known);
        unchecked.clone_from(&tally.unchecked);
        properties.clone_from(&tally.properties);
    }

    /// Whether its last turn found no new state.
    pub fn saturated(&self) -> bool {
        self.turns > 0 && self.last_turn.0 == 0
    }
}

/// The result of a target's runs.
impl From<&Share> for Check {
    fn from(share: &Share) -> Self {
        Policy::Search.check(&share.tally)
    }
}

impl From<&Summary> for Check {
    fn from(summary: &Summary) -> Self {
        let has_failed = !summary.findings.is_empty() || !summary.again.is_empty() || !summary.deaths.is_empty();
        Check::all(summary.shares.iter().map(Check::from).chain(has_failed.then_some(Check::Violated)))
    }
}

impl Summary {
    /// The totals of all targets.
    pub fn tally(&self) -> Tally {
        let mut all = Tally::default();
        self.shares.iter().for_each(|share| all.merge(share.tally.clone()));
        all
    }

    /// The step that broke the rule of the finding in this file.
    pub fn step(&self, file: &Path) -> Option<&str> {
        self.shares.iter().find_map(|share| share.steps.get(file)).map(String::as_str)
    }

    /// The cause of a finding.
    pub fn cause(&self, finding: &Finding) -> Cause {
        self.cause_in(&finding.file, &finding.rule)
    }

    /// The cause of a finding of an earlier campaign.
    pub fn cause_again(&self, known: &Known) -> Cause {
        self.cause_in(&known.file, &known.rule)
    }

    fn cause_in(&self, file: &Path, rule: &BrokenRule) -> Cause {
        Cause::new(&rule.invariant, &rule.rule, self.step(file).map(str::to_string))
    }

    /// The findings by their causes.
    pub fn groups(&self) -> Vec<Group> {
        causes::groups_by(&self.findings, |finding| self.cause(finding))
    }

    /// How many inputs were run.
    pub fn runs(&self) -> u64 {
        self.shares.iter().map(|share| share.runs).sum()
    }

    /// How many of them broke an invariant.
    pub fn violated(&self) -> u64 {
        self.shares.iter().map(|share| share.violated).sum()
    }

    /// How many runs ended at each known bug.
    pub fn known(&self) -> Counts {
        let mut sums = Counts::new();
        self.shares.iter().for_each(|share| counts::add(&mut sums, &share.known));
        sums
    }

    /// How many coverage slots were reached, by all targets together.
    pub fn states(&self) -> usize {
        let mut all = States::default();
        self.shares.iter().flat_map(|share| share.states.slots()).for_each(|slot| {
            all.hit(slot);
        });
        all.count()
    }

    /// How many inputs the corpora have.
    pub fn corpus(&self) -> usize {
        self.shares.iter().map(|share| share.corpus).sum()
    }

    /// How many workers of a target died.
    pub fn deaths_of(&self, target: &str) -> u64 {
        self.deaths.iter().filter(|death| death.target == target).map(|death| death.count).sum()
    }

    /// Whether the command fails.
    pub fn fails(&self) -> bool {
        !Check::from(self).is_green()
    }

    /// Whether the command fails for runs that were cut off.
    pub fn is_cut_off(&self) -> bool {
        let mut all = Unchecked::default();
        self.shares.iter().for_each(|share| all.merge(&share.unchecked));
        all.fails_search_of(self.runs())
    }
}

/// A violation of each cause that the runs of a target have shown, and for which no file could be written.
pub fn unsaved<'a>(summary: &Summary, share: &'a Share) -> BTreeMap<&'a Cause, &'a Violation> {
    let again = summary.again.iter().map(|known| summary.cause_again(known));
    let saved: BTreeSet<_> = summary.findings.iter().map(|finding| summary.cause(finding)).chain(again).collect();
    let all = share.tally.failures_with_causes().into_iter().filter(|_| share.lacks_a_file);
    all.filter(|(cause, _)| !saved.contains(cause)).map(|(cause, failure)| (cause, &failure.violation)).collect()
}

/// A running campaign: the state that its turns share.
pub struct Running<'a> {
    /// The parameters.
    pub campaign: &'a Campaign,
    /// What earlier campaigns found.
    pub known: Vec<Known>,
    /// The seed corpus of each target.
    pub seeds: Vec<SeedCorpus>,
    /// The results so far.
    pub summary: Summary,
    pub(super) tolerance: &'a Tolerance,
    pub(super) sharing: Option<&'a Sharing>,
    pub(super) log: Option<Log>,
    /// A folder for the files that the campaign shares with its workers.
    pub(super) scratch: TempDir,
    /// The inputs of the corpora at which workers died.
    pub(super) shut_out: Hashes,
    /// How many workers died at known crashes.
    pub(super) known_crashes: u64,
    /// How many inputs of the corpora their successors ran again.
    pub(super) repeated: u64,
}

impl Campaign {
    /// The corpus of a target.
    pub fn corpus(&self, target: &Target) -> PathBuf {
        if self.targets.len() == 1 { self.corpus.clone() } else { self.corpus.join(&target.name) }
    }

    /// Whether `stop_on` names this cause.
    pub(super) fn stops_on(&self, cause: &Cause) -> bool {
        self.stop_on.iter().any(|text| named::names(text, cause))
    }

    /// The log file to which libFuzzer in worker `number` writes its output.
    pub fn worker_log(&self, target: &Target, number: usize) -> PathBuf {
        by_system::system_folder(&self.output_directory).join(format!("fuzz-{}-{number}.log", target.name))
    }

    /// The findings of earlier campaigns in this directory with the same system and bugs, if their files still exist.
    pub(super) fn known(&self) -> Vec<Known> {
        let lines = campaign_log::read(&self.output_directory).into_iter().flatten();
        let mut seen = BTreeSet::new();
        let files = lines.filter_map(|line| match line.record {
            Record::Found { finding, .. } => Some(finding.file),
            _ => None,
        });
        files.filter(|file| seen.insert(file.clone())).filter_map(|file| self.known_in(&file)).collect()
    }

    fn known_in(&self, file: &Path) -> Option<Known> {
        // The log may contain any path, so the file is looked up in the output directory only.
        let file = self.output_directory.join(file.file_name()?);
        let kmb = Failure::read_stored(&file).ok()?;
        let same = kmb.case.system == self.system.name
            && kmb.system_version == self.system.version
            && kmb.case.bugs == self.bugs
            && !by_system::is_foreign(&file);
        let violation = kmb.expected.filter(|_| same)?;
        Some(Known { target: String::new(), rule: violation.broken(), file })
    }
}

impl Running<'_> {
    /// Writes a record to the log. The campaign continues without a log, because each finding is on the disk in its own
    /// file.
    pub fn note(&mut self, record: Record) {
        self.write(|log| log.write(record));
    }

    pub(super) fn write(&mut self, write: impl FnOnce(&mut Log) -> std::io::Result<()>) {
        let Some(log) = &mut self.log else { return };
        if let Err(error) = write(log) {
            let path = text::path(log.path());
            tell(&format!("{} no more is written to {path}: {error}", styled(DOUBTFUL, "warning:")));
            self.log = None;
        }
    }

    /// The progress of a target, for the log.
    pub fn progress(&self, index: usize) -> Progress {
        let share = &self.summary.shares[index];
        Progress {
            target: self.campaign.targets[index].name.clone(),
            milliseconds: share.elapsed.as_millis() as u64,
            runs: share.runs,
            violated: share.violated,
            reached: share.states.reached(),
            corpus: share.corpus,
            deaths: self.summary.deaths_of(&self.campaign.targets[index].name),
            checks: counts::by_name(sim::invariants::NAMES, &share.checks),
            properties: share.properties.clone(),
        }
    }

    /// Adds a finding. Returns false if it is a duplicate.
    pub fn found(&mut self, finding: Finding) -> bool {
        let cause = self.summary.cause(&finding);
        let same: Vec<_> = self.summary.findings.iter().filter(|known| self.summary.cause(known) == cause).collect();
        if same.len() >= SAVED_OF_A_RULE || same.iter().any(|known| known.scenario == finding.scenario) {
            self.summary.duplicates.push(finding);
            return false;
        }
        self.write(|log| log.write_found(&finding, cause.step.as_deref()));
        self.summary.findings.push(finding);
        true
    }
}

/// Creates the corpus directories. It is called at the start, so that a failure does not surface after hours of work.
pub fn create_corpora(campaign: &Campaign) -> Result<(), Error> {
    for target in &campaign.targets {
        let (corpus, next) = (campaign.corpus(target), "choose another with --corpus");
        prepare(&corpus, next)?;
        if let Some(path) = linked_pipe(&corpus) {
            return Err(Error::io("read", &path, &std::io::Error::other("it leads to a pipe"), next));
        }
    }
    Ok(())
}

/// A link below a folder that leads to a pipe. libFuzzer follows links, and would wait for the pipe forever.
fn linked_pipe(folder: &Path) -> Option<PathBuf> {
    let entries = folder.read_dir().ok()?.map_while(Result::ok);
    entries.into_iter().find_map(|entry| match entry.file_type() {
        Ok(kind) if kind.is_dir() => linked_pipe(&entry.path()),
        Ok(kind) if kind.is_symlink() => {
            Some(entry.path()).filter(|path| path.metadata().is_ok_and(|metadata| is_pipe(&metadata)))
        }
        _ => None,
    })
}

#[cfg(unix)]
fn is_pipe(metadata: &std::fs::Metadata) -> bool {
    std::os::unix::fs::FileTypeExt::is_fifo(&metadata.file_type())
}

#[cfg(not(unix))]
fn is_pipe(_: &std::fs::Metadata) -> bool {
    false
}

/// The number of files in a corpus.
pub fn files_in(corpus: &Path) -> usize {
    corpus.read_dir().map_or(0, Iterator::count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_breaks_the_same_rule_at_the_same_step_is_one_finding() {
        let mut summary = Summary { shares: vec![Share::default()], ..Summary::default() };
        for (invariant, rule, step, shape) in [
            ("liveness", "not normal", None, "Crash"),
            ("liveness", "not answered", None, "Crash"),
            ("liveness", "not answered", None, "Cut"),
            ("durability", "lost", Some("a start"), "Crash"),
            ("durability", "lost", Some("a timer while normal"), "Crash"),
        ] {
            let file = PathBuf::from(format!("{}.kmb", summary.findings.len()));
            summary.shares[0].steps.extend(step.map(|step: &str| (file.clone(), step.to_string())));
            summary.findings.push(Finding {
                file,
                name: String::new(),
                target: String::new(),
                scenario: String::new(),
                rule: BrokenRule { invariant: invariant.to_string(), rule: rule.to_string() },
                reproduced: true,
                runs: 1,
                minimized: None,
                shape: Some(shape.to_string()),
            });
        }
        assert_eq!(summary.groups(), [vec![0], vec![1, 2], vec![3], vec![4]]);
    }
}
