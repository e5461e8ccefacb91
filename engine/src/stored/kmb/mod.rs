//! A failure: a case, where it came from, and what happened when it was run. A `.kmb` file holds one.

pub mod cluster_id;
mod format;
pub mod provenance;

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use sim::{Case, Outcome, Verdict};

use crate::base::clock::Clock;
use crate::base::files;
use crate::base::version::VERSION;
use crate::cases::cause::Cause;
use crate::cases::limits;
use crate::cases::needs::Needs;
use crate::cases::violation::Violation;
use crate::migrate::revision::REVISION;
pub use format::{FILE_BYTES_MAX, FORMAT_VERSION, HEADER_BYTES, KmbError, MAGIC};
use provenance::Provenance;

/// No raw input in a file is longer than this.
const INPUT_BYTES_MAX: usize = 1 << 16;

/// All that a file holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The version of vopr that wrote it.
    pub vopr_version: String,
    /// The version of the system under test.
    pub system_version: String,
    /// All that the run depends on.
    pub case: Case,
    /// Where the case came from.
    pub origin: Origin,
    /// The violation that was found; `None` for an input at which vopr itself died.
    pub expected: Option<Violation>,
    /// The digest of the trace; `None` likewise.
    pub digest: Option<u64>,
    /// The [step](Cause::step) that broke the invariant.
    pub step: Option<String>,
    /// The [revision](REVISION) of the simulator that ran it; the oldest files do not say.
    pub revision: Option<u32>,
    /// The cluster of servers on which it was found. [`Failure::encode`] fills this in.
    pub cluster: Option<Box<Provenance>>,
    /// Whether the plan is minimized, and each of its faults has come.
    pub is_minimized: bool,
    /// Whether the user has said that the bug is fixed, although no replay can show that.
    pub is_marked_fixed: bool,
    /// The name of the case when it was migrated, and the name that it had before.
    pub renamed: Option<[String; 2]>,
}

/// Where a case came from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    /// `vopr run` drew it.
    Run {
        /// From this seed.
        seed: u64,
        /// In this scenario.
        scenario: String,
    },
    /// A fuzzer wrote it.
    Fuzz {
        /// The fuzz target, or the scenario that stood for one.
        target: String,
        /// The input itself.
        input: Vec<u8>,
    },
}

/// Why a file could not be read.
#[derive(Debug)]
pub enum ReadError {
    /// The file system said no.
    Io(std::io::Error),
    /// The content is not good.
    Content(KmbError),
}

impl Failure {
    /// The violation in `outcome`, or no violation if there is none in it.
    pub fn new(case: Case, system_version: &str, origin: Origin, outcome: Option<&Outcome>) -> Self {
        let violation = outcome.and_then(|outcome| match &outcome.verdict {
            Verdict::Violated(violation) => Some(violation),
            Verdict::Passed | Verdict::Vacuous(_) => None,
        });
        Failure {
            vopr_version: VERSION.to_string(),
            system_version: system_version.to_string(),
            case,
            origin,
            expected: violation.map(Violation::from),
            digest: outcome.map(|outcome| outcome.digest),
            step: outcome.and_then(|outcome| Cause::of(outcome)?.step),
            revision: Some(REVISION),
            cluster: None,
            is_minimized: false,
            is_marked_fixed: false,
            renamed: None,
        }
    }

    /// The case's name in every list: twelve digits of a hash. What a seed draws besides its scenario is left out.
    pub fn name(&self) -> String {
        let name = format::name_of(&self.case);
        self.renamed.as_ref().filter(|[then, _]| *then == name).map_or(name, |[_, before]| before.clone())
    }

    /// The clock of its run.
    pub fn clock(&self) -> Clock {
        Clock(self.cluster.as_ref().map_or(1, |it| it.speed.into()))
    }

    /// The cause of the violation that it expects.
    pub fn cause(&self) -> Option<Cause> {
        self.expected.as_ref().map(|expected| Cause::new(&expected.invariant, &expected.rule, self.step.clone()))
    }

    /// Whether another file has the same failure, and so this one may take its place. The file of a crash has no cause.
    pub fn has_failure_of(&self, other: &Failure) -> bool {
        let is_same = match (self.cause(), other.cause()) {
            (Some(own), Some(other)) => own.without_needs() == other.without_needs(),
            (Some(_), None) => false,
            (None, _) => self.origin == other.origin && self.case.bugs == other.case.bugs,
        };
        is_same && self.case.system == other.case.system
    }

    /// The kinds of faults that its failure needs, if it says.
    pub(crate) fn needs(&self) -> Option<Needs> {
        Needs::in_step(self.step.as_deref())
    }

    /// Whether a run ended at the cause that the file expects. A file without a step fits any step.
    pub fn is_reproduced_by(&self, outcome: &Outcome) -> bool {
        let (Some(expected), Verdict::Violated(violation)) = (&self.expected, &outcome.verdict) else { return false };
        let fits_any = self.step.is_none() || self.needs().is_some();
        expected.matches(violation) && (fits_any || self.step == outcome.step.map(|step| step.to_string()))
    }

    /// The bytes of the file. A new failure of servers also records the cluster that this process runs.
    pub fn encode(&self) -> Result<Vec<u8>, KmbError> {
        let new = self.cluster.is_none().then(|| Provenance::of_new(self)).flatten();
        format::encode(self, self.cluster.as_deref().or(new.as_ref()))
    }

    /// The bytes for another process, which has to get just what this one has read or made.
    pub fn encode_as_it_is(&self) -> Result<Vec<u8>, KmbError> {
        format::encode(self, self.cluster.as_deref())
    }

    /// What the bytes of a file of any version mean.
    #[inline]
    pub fn decode(bytes: &[u8]) -> Result<Self, KmbError> {
        format::decode(bytes)
    }

    /// Whether [`Failure::decode`] would accept the file.
    pub fn is_readable(&self) -> bool {
        self.check().is_ok()
    }

    /// Whether all names and numbers are in bounds.
    #[inline]
    fn check(&self) -> Result<(), KmbError> {
        let check = || {
            limits::check_stored(&self.case)?;
            limits::check_name("vopr version", &self.vopr_version)?;
            limits::check_name("system version", &self.system_version)?;
            match &self.origin {
                Origin::Run { scenario, .. } => limits::check_name("scenario", scenario)?,
                Origin::Fuzz { target, input } => {
                    limits::check_name("target", target)?;
                    if input.len() > INPUT_BYTES_MAX {
                        return Err(format!("an input of {} bytes; at most {INPUT_BYTES_MAX}", input.len()));
                    }
                }
            }
            if let Some(Violation { invariant, rule, .. }) = &self.expected {
                limits::check_name("invariant", invariant)?;
                limits::check_sentence("rule", rule)?;
            }
            self.renamed.iter().flatten().try_for_each(|name| limits::check_name("case", name))?;
            limits::check_sentence("step", self.step.as_deref().unwrap_or_default())
        };
        check().map_err(KmbError::OutOfBounds)
    }

    /// Reads a file that the user named.
    pub fn read(path: &Path) -> Result<Self, ReadError> {
        Failure::decode(&read_bounded(path).map_err(ReadError::Io)?).map_err(ReadError::Content)
    }

    /// Reads a file of a data directory.
    pub fn read_stored(path: &Path) -> Result<Self, ReadError> {
        Failure::decode(&read_stored(path).map_err(ReadError::Io)?).map_err(ReadError::Content)
    }

    /// Writes a new file `failure-YYYYMMDD-HHMMSS.kmb` (UTC) into `directory`, which is created if it is missing; never
    /// over another. When this returns, the file is on the disk, whole, under the path returned.
    pub fn write_new(&self, directory: &Path) -> std::io::Result<PathBuf> {
        self.write_as("failure", directory)
    }

    /// The same for a run that did not fail, as `goals/goal-YYYYMMDD-HHMMSS.kmb`.
    pub fn write_goal(&self, directory: &Path) -> std::io::Result<PathBuf> {
        self.write_as("goal", &directory.join("goals"))
    }

    /// The same for a run that passed, as `passed/run-YYYYMMDD-HHMMSS.kmb`.
    pub fn write_passed(&self, directory: &Path) -> std::io::Result<PathBuf> {
        self.write_as("run", &directory.join("passed"))
    }

    fn write_as(&self, what: &str, directory: &Path) -> std::io::Result<PathBuf> {
        let bytes = self.encode().map_err(|error| std::io::Error::other(error.to_string()))?;
        let stem = format!("{what}-{}", chrono::Utc::now().format("%Y%m%d-%H%M%S"));
        files::write_new(directory, &stem, "kmb", &bytes)
    }
}

/// The content of a file, but never more than just above the largest `.kmb`.
pub fn read_bounded(path: &Path) -> std::io::Result<Vec<u8>> {
    read_from(File::open(path)?)
}

/// The same for a file of a data directory, which has to be a regular one.
pub fn read_stored(path: &Path) -> std::io::Result<Vec<u8>> {
    read_from(files::open_regular(path, File::options().read(true))?)
}

fn read_from(file: File) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.take(FILE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests;
