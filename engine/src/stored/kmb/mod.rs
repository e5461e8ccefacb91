//! The `.kmb` file: a case, where it came from, and what happened when it was run. docs/reference/formats.md has the bytes.
//!
//! Reading one is reading untrusted input: its size is bounded before a byte is read, nothing is allocated on the word of
//! a length field, and each way to be malformed has its own one-line error.

pub(crate) mod provenance;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::fs::File;
use std::io::Read;
use std::ops::{Deref, DerefMut};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use sim::plan::ACTIONS_MAX;
use sim::plan::label::Label;
use sim::world::input::encoding::without_draws;
use sim::world::input::stored_steps;
use sim::{Action, ActionKind, Case, Outcome, Verdict};

use crate::base::files;
use crate::cases::cause::{Cause, Stepped};
use crate::cases::limits;
use crate::cases::needs::Needs;
use crate::cases::revision::REVISION;
use crate::cases::violation::Violation;
use provenance::Provenance;

/// The first bytes of every file.
pub const MAGIC: [u8; 8] = files::FAILURE_MAGIC;
/// The version of the format.
pub const FORMAT_VERSION: u16 = 5;
/// A file is written in the lowest version that holds its content, so that earlier versions of vopr read it, too.
const VERSION_WITHOUT_STEPS: u16 = 4;
const VERSION_WITHOUT_NOTES: u16 = 3;
const VERSION_WITHOUT_IGNORED: u16 = 2;
/// No file is larger than this.
pub const FILE_BYTES_MAX: usize = 1 << 20;
/// Magic, version, length, CRC-32, BLAKE3.
pub const HEADER_BYTES: usize = 8 + 2 + 4 + 4 + 32;

/// No raw input in a file is longer than this.
const INPUT_BYTES_MAX: usize = 1 << 16;
const CODEC: bincode::config::Configuration<
    bincode::config::LittleEndian,
    bincode::config::Varint,
    bincode::config::Limit<FILE_BYTES_MAX>,
> = bincode::config::standard().with_limit::<FILE_BYTES_MAX>();

/// What a file of any version holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Kmb {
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
}

/// All that a file holds: a [`Kmb`], and the notes that follow it from version 4 on. What writes a file, or asks for its cause,
/// takes this.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KmbFile {
    /// The case, and what happened when it was run.
    pub kmb: Kmb,
    /// The [step](Cause::step) that broke the invariant.
    pub step: Option<String>,
    /// The [revision](REVISION) of the simulator that ran it; earlier releases do not say.
    pub revision: Option<u32>,
}

impl Deref for KmbFile {
    type Target = Kmb;

    fn deref(&self) -> &Kmb {
        &self.kmb
    }
}

impl DerefMut for KmbFile {
    fn deref_mut(&mut self) -> &mut Kmb {
        &mut self.kmb
    }
}

/// A file without notes.
impl From<Kmb> for KmbFile {
    fn from(kmb: Kmb) -> Self {
        KmbFile { kmb, step: None, revision: None }
    }
}

/// The end of a file of version 4: texts by name. A further name needs no new version.
pub(super) type Notes = BTreeMap<String, String>;
const STEP: &str = "step";
const REVISION_NOTE: &str = "revision";
/// The texts of the labels in the case, as a JSON list.
const LABELS: &str = "labels";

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

/// Why bytes are not a `.kmb` file that can be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KmbError {
    /// More than [`FILE_BYTES_MAX`].
    TooLarge,
    /// The file ends before its header does.
    TooShort(usize),
    /// The magic is missing.
    NotAKmb,
    /// A version that this vopr does not know.
    Version(u16),
    /// The stated length is not the length.
    Length {
        /// The stated length of the body.
        stated: u64,
        /// The length that is there.
        found: u64,
    },
    /// The CRC-32 does not fit.
    Damaged,
    /// The body does not decode.
    Malformed(String),
    /// The body ends before the file does.
    TrailingBytes(usize),
    /// The BLAKE3 in the header is not that of the case.
    WrongCase,
    /// It decodes to a case that cannot be run.
    OutOfBounds(String),
}

impl fmt::Display for KmbError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            KmbError::TooLarge => write!(f, "larger than {FILE_BYTES_MAX} bytes, so not a .kmb file"),
            KmbError::TooShort(length) => {
                write!(f, "cut off: {length} bytes, and the header alone has {HEADER_BYTES}; copy it again")
            }
            KmbError::NotAKmb => {
                write!(f, "not a .kmb file (for a raw fuzzer input, say of which target: --target NAME)")
            }
            KmbError::Version(version) if *version > FORMAT_VERSION => {
                write!(f, ".kmb version {version}; this vopr reads version {FORMAT_VERSION}, use a newer one")
            }
            KmbError::Version(version) => {
                write!(f, ".kmb version {version}, older than all that vopr reads; find the failure again")
            }
            KmbError::Length { stated, found } => {
                write!(f, "cut off or overlong: the body has {found} bytes instead of {stated}; copy it again")
            }
            KmbError::Damaged => write!(f, "damaged: the checksum does not fit the content; copy it again"),
            KmbError::Malformed(why) => write!(f, "malformed: {why}; it was not written by vopr"),
            KmbError::TrailingBytes(count) => {
                write!(f, "malformed: {count} bytes after the end; it was not written by vopr")
            }
            KmbError::WrongCase => write!(f, "the case is not the one named in the header; it was edited"),
            KmbError::OutOfBounds(why) => write!(f, "cannot be run: {why}"),
        }
    }
}

impl std::error::Error for KmbError {}

/// Why a file could not be read.
#[derive(Debug)]
pub enum ReadError {
    /// The file system said no.
    Io(std::io::Error),
    /// The content is not good.
    Content(KmbError),
}

impl Kmb {
    /// A file about the violation in `outcome`, or about no violation if there is none in it.
    pub fn new(case: Case, system_version: &str, origin: Origin, outcome: Option<&Outcome>) -> Self {
        let violation = outcome.and_then(|outcome| match &outcome.verdict {
            Verdict::Violated(violation) => Some(violation),
            Verdict::Passed | Verdict::Vacuous(_) => None,
        });
        Kmb {
            vopr_version: crate::base::version::VERSION.to_string(),
            system_version: system_version.to_string(),
            case,
            origin,
            expected: violation.map(Violation::from),
            digest: outcome.map(|outcome| outcome.digest),
        }
    }

    /// The case's name in every list: the first twelve digits of its BLAKE3. The failover phase is left out, so that
    /// a seed or an input has the name that it had in earlier releases.
    pub fn name(&self) -> String {
        blake3::Hash::from_bytes(case_hash(&without_draws(&self.case))).to_hex()[..12].to_string()
    }

    /// What the bytes of a file mean, without its notes.
    #[inline]
    pub fn decode(bytes: &[u8]) -> Result<Self, KmbError> {
        KmbFile::decode(bytes).map(|file| file.kmb)
    }

    /// Reads a file that the user named, without its notes.
    pub fn read(path: &Path) -> Result<Self, ReadError> {
        KmbFile::read(path).map(|file| file.kmb)
    }

    /// Reads a file of a data directory, without its notes.
    pub fn read_stored(path: &Path) -> Result<Self, ReadError> {
        KmbFile::read_stored(path).map(|file| file.kmb)
    }
}

impl KmbFile {
    /// [`Kmb::new`], with the notes.
    pub fn new(case: Case, system_version: &str, origin: Origin, outcome: Option<&Stepped>) -> Self {
        let kmb = Kmb::new(case, system_version, origin, outcome.map(Deref::deref));
        KmbFile::of_this_revision(kmb, outcome.and_then(|outcome| Cause::of(outcome)?.step))
    }

    /// The file of a case that this simulator ran.
    pub fn of_this_revision(kmb: Kmb, step: Option<String>) -> Self {
        KmbFile { kmb, step, revision: Some(REVISION) }
    }

    /// The cause of the violation that it expects.
    pub fn cause(&self) -> Option<Cause> {
        self.expected.as_ref().map(|expected| Cause::new(&expected.invariant, &expected.rule, self.step.clone()))
    }

    /// Whether another file has the same failure, and so this one may take its place. The file of a crash has no cause.
    pub fn has_failure_of(&self, other: &KmbFile) -> bool {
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
    pub fn is_reproduced_by(&self, outcome: &Stepped) -> bool {
        let (Some(expected), Verdict::Violated(violation)) = (&self.expected, &outcome.verdict) else { return false };
        let fits_any = self.step.is_none() || self.needs().is_some();
        expected.matches(violation) && (fits_any || self.step == outcome.step.map(|step| step.to_string()))
    }

    /// The bytes of the file. A file of servers also records the cluster that this process runs.
    pub fn encode(&self) -> Result<Vec<u8>, KmbError> {
        self.encode_with(provenance::notes(Provenance::of_new(self).as_ref()))
    }

    /// The bytes of the file, with these further notes.
    pub(crate) fn encode_with(&self, mut notes: Notes) -> Result<Vec<u8>, KmbError> {
        let malformed = |error: bincode::error::EncodeError| KmbError::Malformed(error.to_string());
        let mut body = bincode::serde::encode_to_vec(&self.kmb, CODEC).map_err(malformed)?;
        let revision = self.revision.map(|number| number.to_string());
        let own = [(STEP, self.step.clone()), (REVISION_NOTE, revision), (LABELS, labels_of(&self.case))];
        notes.extend(own.into_iter().filter_map(|(name, text)| Some((name.to_string(), text?))));
        let mut version = VERSION_WITHOUT_IGNORED;
        if !self.case.ignored.is_empty() || !notes.is_empty() {
            body.extend(bincode::serde::encode_to_vec(&self.case.ignored, CODEC).map_err(malformed)?);
            version = VERSION_WITHOUT_NOTES;
        }
        let has_steps = stored_steps(&self.case).is_some();
        if !notes.is_empty() || has_steps {
            body.extend(bincode::serde::encode_to_vec(&notes, CODEC).map_err(malformed)?);
            version = if has_steps { FORMAT_VERSION } else { VERSION_WITHOUT_STEPS };
        }
        if HEADER_BYTES + body.len() > FILE_BYTES_MAX {
            return Err(KmbError::TooLarge);
        }
        let mut bytes = Vec::with_capacity(HEADER_BYTES + body.len());
        bytes.extend_from_slice(&MAGIC);
        bytes.extend_from_slice(&version.to_le_bytes());
        bytes.extend_from_slice(&(body.len() as u32).to_le_bytes());
        bytes.extend_from_slice(&crc32fast::hash(&body).to_le_bytes());
        bytes.extend_from_slice(&case_hash(&self.case));
        bytes.extend_from_slice(&body);
        Ok(bytes)
    }

    /// What the bytes of a file mean.
    #[inline]
    pub fn decode(bytes: &[u8]) -> Result<Self, KmbError> {
        KmbFile::decode_with_notes(bytes).map(|(kmb, _)| kmb)
    }

    /// The same, with the notes for which this type has no field.
    #[inline]
    pub(crate) fn decode_with_notes(bytes: &[u8]) -> Result<(Self, Notes), KmbError> {
        if bytes.len() > FILE_BYTES_MAX {
            return Err(KmbError::TooLarge);
        }
        if !bytes.starts_with(&MAGIC[..bytes.len().min(MAGIC.len())]) || bytes.is_empty() {
            return Err(KmbError::NotAKmb);
        }
        let Some((header, body)) = bytes.split_at_checked(HEADER_BYTES) else {
            return Err(KmbError::TooShort(bytes.len()));
        };
        let version = u16::from_le_bytes([header[8], header[9]]);
        if !(VERSION_WITHOUT_IGNORED..=FORMAT_VERSION).contains(&version) {
            return Err(KmbError::Version(version));
        }
        let stated = u32::from_le_bytes([header[10], header[11], header[12], header[13]]);
        if stated as usize != body.len() {
            return Err(KmbError::Length { stated: stated.into(), found: body.len() as u64 });
        }
        if u32::from_le_bytes([header[14], header[15], header[16], header[17]]) != crc32fast::hash(body) {
            return Err(KmbError::Damaged);
        }
        let (kmb, notes, case) = KmbFile::read_body(body, version)?;
        kmb.check()?;
        if case.is_none_or(|case| header[18..] != *case.as_bytes()) {
            return Err(KmbError::WrongCase);
        }
        Ok((kmb, notes))
    }

    /// Reads a body. From version 3 on, the violations that the run ignores follow; from version 4 on, the notes. Also returns
    /// the hash of the case as it stands there ([`KmbFile::case_bytes`]).
    #[inline]
    fn read_body(body: &[u8], version: u16) -> Result<(Self, Notes, Option<blake3::Hash>), KmbError> {
        let malformed =
            |error: bincode::error::DecodeError| KmbError::Malformed(error.to_string().escape_debug().to_string());
        let (kmb, length): (Kmb, usize) = bincode::serde::decode_from_slice(body, CODEC).map_err(malformed)?;
        let mut kmb = KmbFile::from(kmb);
        let (body, mut rest) = body.split_at(length);
        let mut hasher = blake3::Hasher::new();
        let case = kmb.case_bytes(body).map(|case| hasher.update(case)).is_some();
        if version > VERSION_WITHOUT_IGNORED {
            let length;
            (kmb.case.ignored, length) = bincode::serde::decode_from_slice(rest, CODEC).map_err(malformed)?;
            let (ignored, after) = rest.split_at(length);
            hasher.update(if kmb.case.ignored.is_empty() { &[] } else { ignored });
            rest = after;
        }
        let mut notes = Notes::new();
        if version > VERSION_WITHOUT_NOTES {
            let length;
            (notes, length) = bincode::serde::decode_from_slice(rest, CODEC).map_err(malformed)?;
            kmb.step = notes.remove(STEP);
            let texts = notes.remove(LABELS).and_then(|list| serde_json::from_str::<Vec<String>>(&list).ok());
            for text in texts.iter().flatten().take(2 * ACTIONS_MAX) {
                Label::of(text);
            }
            kmb.revision = notes.get(REVISION_NOTE).and_then(|text| text.parse().ok());
            rest = &rest[length..];
        }
        if !rest.is_empty() {
            return Err(KmbError::TrailingBytes(rest.len()));
        }
        Ok((kmb, notes, case.then(|| hasher.finalize())))
    }

    /// The case as it stands in the body that this was read from: an older file names fewer settings than would be written
    /// now, and its hash is over what it has. `None` if the rest does not stand there as it would be written.
    fn case_bytes<'a>(&self, body: &'a [u8]) -> Option<&'a [u8]> {
        let Kmb { vopr_version, system_version, case: _, origin, expected, digest } = &self.kmb;
        let before = bincode::serde::encode_to_vec((vopr_version, system_version), CODEC).ok()?;
        let after = bincode::serde::encode_to_vec((origin, expected, digest), CODEC).ok()?;
        body.strip_prefix(before.as_slice())?.strip_suffix(after.as_slice())
    }

    /// Whether [`KmbFile::decode`] would accept the file.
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
            limits::check_sentence("step", self.step.as_deref().unwrap_or_default())
        };
        check().map_err(KmbError::OutOfBounds)
    }

    /// Reads a file that the user named.
    pub fn read(path: &Path) -> Result<Self, ReadError> {
        KmbFile::decode(&read_bounded(path).map_err(ReadError::Io)?).map_err(ReadError::Content)
    }

    /// Reads a file of a data directory.
    pub fn read_stored(path: &Path) -> Result<Self, ReadError> {
        KmbFile::decode(&read_stored(path).map_err(ReadError::Io)?).map_err(ReadError::Content)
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

/// The note with the names of a case's sites and commands, if it has any.
fn labels_of(case: &Case) -> Option<String> {
    let of_action = |action: &Action| {
        let command = if let ActionKind::Admin { name, .. } | ActionKind::HoldIn { name, .. } = action.what {
            Some(name)
        } else {
            None
        };
        [action.when.site().map(|site| site.name), command]
    };
    let texts: BTreeSet<_> = case.actions.iter().flat_map(of_action).flatten().filter_map(Label::text).collect();
    serde_json::to_string(&texts).ok().filter(|_| !texts.is_empty())
}

fn case_hash(case: &Case) -> [u8; 32] {
    // A case that was decoded, or that runs, can be encoded: it is plain data, far below the limit.
    let mut bytes = bincode::serde::encode_to_vec(case, CODEC).unwrap_or_default();
    if !case.ignored.is_empty() {
        bytes.extend(bincode::serde::encode_to_vec(&case.ignored, CODEC).unwrap_or_default());
    }
    *blake3::hash(&bytes).as_bytes()
}

#[cfg(test)]
mod tests;
