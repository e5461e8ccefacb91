//! What programs written against earlier releases call, and nothing here does. It knows no steps and no known causes.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use scenarios::Scenario;
use serde::{Deserialize, Serialize};
use sim::Outcome;
use sim::observers::coverage::Goal;
use sim::observers::outcomes::Outcomes;

use crate::base::error::Error;
use crate::campaigns::causes::{Group, groups_by, shape};
use crate::campaigns::counts::Counts;
use crate::campaigns::data_dir::{Data, Directory};
use crate::campaigns::finding::Finding;
use crate::campaigns::unchecked::Unchecked;
use crate::cases::cause::Stepped;
use crate::cases::violation::BrokenRule;
use crate::execute::result::RunResult;
use crate::execute::tally::Tally;
use crate::measure::matrix::{Cell, Matrix};
use crate::process::subprocess::Limits;
use crate::search::explore::{Exploration, Explored};
use crate::search::explore_process::Death;
use crate::search::fuzzing::Driver;
use crate::search::fuzzing::campaign::{Campaign, Summary};
use crate::search::fuzzing::last_input::read_hashes;
use crate::search::fuzzing::worker::{self, MEMORY_MEGABYTES_MAX, Search};
use crate::search::sharing::inbox::Inbox;
use crate::search::targets::Target;
use crate::search::tolerance::Tolerance;
use crate::stored::comparison::Comparison;
use crate::stored::kmb::{Kmb, KmbError, KmbFile};
use crate::stored::known::Known;
use crate::systems::{Engine, SystemEntry};

#[doc(hidden)]
impl Kmb {
    pub fn encode(&self) -> Result<Vec<u8>, KmbError> {
        KmbFile::from(self.clone()).encode()
    }

    pub fn is_readable(&self) -> bool {
        KmbFile::from(self.clone()).is_readable()
    }

    pub fn write_new(&self, directory: &Path) -> io::Result<PathBuf> {
        KmbFile::from(self.clone()).write_new(directory)
    }

    pub fn write_goal(&self, directory: &Path) -> io::Result<PathBuf> {
        KmbFile::from(self.clone()).write_goal(directory)
    }
}

#[doc(hidden)]
impl Engine {
    pub fn fates(&self) -> &Outcomes {
        self.outcomes()
    }
}

#[doc(hidden)]
impl Comparison {
    pub fn of(kmb: &Kmb, outcome: &Outcome) -> Self {
        Comparison::of_file(&kmb.clone().into(), &Stepped { outcome: outcome.clone(), step: None })
    }
}

#[doc(hidden)]
impl Exploration {
    pub fn explore(
        &self,
        scenario: &Scenario,
        stop: &AtomicBool,
        progress: &mut dyn FnMut(u64),
    ) -> Result<Result<Explored, Death>, Error> {
        self.explore_under(&Tolerance::default(), scenario, stop, progress)
    }
}

#[doc(hidden)]
impl Campaign {
    pub fn run(&self, stop: &AtomicBool) -> Result<Summary, Error> {
        let limits = Limits { megabytes: MEMORY_MEGABYTES_MAX, ..Limits::OF_A_RUN };
        self.run_under(&Tolerance { limits, ..Tolerance::default() }, stop)
    }
}

#[doc(hidden)]
impl Tally {
    pub fn add(&mut self, iteration: u64, seed: u64, outcome: Outcome) {
        self.add_unless_known(iteration, seed, Stepped { outcome, step: None }, &Known::default());
    }

    #[allow(clippy::needless_pass_by_value, reason = "the signature is released")]
    pub fn add_unless_known(&mut self, iteration: u64, seed: u64, outcome: Stepped, known: &Known) {
        self.service.merge(&outcome.service);
        self.add_result(iteration, seed, &outcome, &RunResult::of(&outcome, None, known));
    }
}

#[doc(hidden)]
impl Matrix {
    pub fn run(&self, stop: &AtomicBool, progress: &(dyn Fn(usize, usize) + Sync)) -> Result<Vec<Cell>, Error> {
        Ok(self.run_cells(stop, progress).into_iter().map(|(cell, _)| cell).collect())
    }

    pub fn run_with_unchecked(
        &self,
        stop: &AtomicBool,
        progress: &(dyn Fn(usize, usize) + Sync),
    ) -> Result<Vec<(Cell, Unchecked)>, Error> {
        Ok(self.run_cells(stop, progress).into_iter().map(|(cell, tally)| (cell, tally.unchecked)).collect())
    }
}

/// Runs a worker of `vopr run`.
pub fn explore(_: &Arc<AtomicBool>) -> Result<u8, Error> {
    crate::search::batches::child::serve()
}

#[doc(hidden)]
#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Message {
    Status {
        runs: u64,
        violated: u64,
        slots: Vec<u32>,
        slots_of_corpus: Vec<u32>,
        checks: Vec<u64>,
        ignored: Counts,
        properties: Counts,
    },
    Found(Finding),
    Again(BrokenRule),
    NotSaved {
        error: String,
    },
    Met {
        file: PathBuf,
        runs: u64,
    },
    Done,
}

#[doc(hidden)]
#[derive(Clone)]
pub struct Options {
    pub target: String,
    pub scenario_file: Option<PathBuf>,
    pub system: &'static SystemEntry,
    pub bugs: Vec<String>,
    pub ignored: Vec<String>,
    pub toward: Option<Goal>,
    pub output_dir: PathBuf,
    pub corpus: PathBuf,
    pub seeds: Vec<PathBuf>,
    pub last_input: PathBuf,
    pub shut_out: PathBuf,
    pub seed: u32,
    pub runs: Option<u64>,
    pub milliseconds: Option<u64>,
    pub shared: bool,
    pub known: Vec<BrokenRule>,
}

#[doc(hidden)]
#[derive(Clone)]
pub struct Judging {
    pub found: Vec<PathBuf>,
    pub known: Known,
    pub megabytes: u64,
}

/// Runs a worker of a campaign that may share a store.
pub fn work_sharing(options: &Options, judging: Judging, inbox: Option<Inbox>, driver: Driver) -> Result<u8, Error> {
    let options = options.clone();
    let target = match &options.scenario_file {
        Some(path) => Target::of_file(options.system, path)?,
        None => Target::find(options.system, &options.target, None)?,
    };
    let search = Search {
        toward: options.toward.map(|goal| goal.to_string()),
        output_dir: options.output_dir.into(),
        corpora: [options.corpus].into_iter().chain(options.seeds).map(Into::into).collect(),
        shared: options.shared,
        last_input: options.last_input.into(),
        shut_out: read_hashes(&options.shut_out),
        seed: options.seed,
        runs: options.runs,
        time: options.milliseconds.map(Duration::from_millis),
        megabytes: judging.megabytes,
        found: judging.found.into_iter().map(Into::into).collect(),
        not_saved: options.known,
        ..Search::default()
    };
    worker::start(Target { ignored: options.ignored, ..target }, options.bugs, judging.known, search, inbox, driver)
}

/// Runs a worker without a store.
pub fn work(options: &Options, judging: Judging, driver: Driver) -> Result<u8, Error> {
    work_sharing(options, judging, None, driver)
}

/// Runs a worker.
pub fn run(options: &Options, driver: Driver) -> Result<u8, Error> {
    let judging = Judging { found: Vec::new(), known: Known::default(), megabytes: MEMORY_MEGABYTES_MAX };
    work(options, judging, driver)
}

/// The findings by invariant and shape; where there is no shape, by invariant and rule.
pub fn groups(findings: &[Finding]) -> Vec<Group> {
    groups_by(findings, |finding| {
        (finding.rule.invariant.clone(), finding.shape.as_ref().unwrap_or(&finding.rule.rule).clone())
    })
}

/// Failures that break one invariant by the same kinds of actions.
#[derive(Clone, Debug)]
pub struct Cause {
    /// The invariant; "died" where vopr itself did.
    pub invariant: String,
    /// The kinds of actions.
    pub shape: String,
    /// The failures, as numbers of [`Data::failures`].
    pub failures: Vec<usize>,
}

#[doc(hidden)]
impl Data {
    pub fn read(directory: &Path) -> Result<Data, Error> {
        Directory::read(directory).map(|directory| directory.data)
    }

    pub fn causes(&self) -> Vec<Cause> {
        let mut causes: Vec<Cause> = Vec::new();
        for (number, failure) in self.failures.iter().enumerate() {
            let kmb = failure.smallest();
            let invariant = kmb.expected.as_ref().map_or("died", |expected| &expected.invariant).to_string();
            let shape = shape(&kmb.case.actions);
            match causes.iter_mut().find(|cause| cause.invariant == invariant && cause.shape == shape) {
                Some(cause) => cause.failures.push(number),
                None => causes.push(Cause { invariant, shape, failures: vec![number] }),
            }
        }
        causes.sort_by_key(|cause| std::cmp::Reverse(cause.failures.len()));
        causes
    }
}

/// The rules that came with revision 3.
const ADDED: &[&str] = &[
    "availability: a quorum that could serve does not",
    "commit_quorum: committed an entry of an earlier view by its copies alone",
    "commit_quorum: committed before the acknowledgements had arrived",
    "corruption_detection: a copy is missing",
    "corruption_detection: damage that a start has read is never repaired",
    "linearizability: a new primary answered a read before it had committed its log",
    "linearizability: a read was answered before a quorum had confirmed the primary",
    "liveness: a backup forwards no request",
    "liveness: a backup takes entries and learns of no commit",
    "liveness: a new primary waits for a request before it commits its log",
    "liveness: a transfer has no effect",
    "log_consistency: a primary removed entries of its own view",
    "log_consistency: acknowledges what its primary does not hold",
    "message_authentication: a spoiled proof is accepted",
    "needless_view_change: left a primary that it hears",
    "needless_view_change: stepped down although a quorum answers",
    "needless_view_change: voted against a primary that it hears",
    "primary_abdication: leads on without a quorum",
    "property: a leader decides in time what a quorum has accepted",
    "property: a node does what an event demands",
    "property: a server does what an event demands",
    "property: a snapshot replaces the decided entries",
    "reconfiguration_safety: changed the members before it had committed in its view",
    "state_transfer: takes no snapshot",
    "view_quorum: a candidate does not ask a member",
    "view_quorum: a view started on votes that its primary had not received",
    "view_quorum: voted for two candidates in one view",
    "vsr_recovery_safety: dropped an entry that it had acknowledged in this view",
    "vsr_recovery_safety: recovered without its vote",
    "vsr_view_change_safety: a view started without the newest log of its votes",
    "vsr_view_change_safety: voted for a candidate with an older log",
];

/// The rules that did not judge a system when a file of this revision was written. They may end its run before the
/// violation that it shows.
pub fn added_since(revision: Option<u32>) -> &'static [&'static str] {
    if revision < Some(3) { ADDED } else { &[] }
}
