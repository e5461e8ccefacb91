//! The bytes of a `.kmb` file, which docs/internals/formats.md describes.
//!
//! Reading one is reading untrusted input: its size is bounded before a byte is read, nothing is allocated on the word of
//! a length field, and each way to be malformed has its own one-line error.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::mem::take;

use serde_json::Value;
use sim::plan::ACTIONS_MAX;
use sim::plan::label::Label;
use sim::{Action, ActionKind, Case};

use super::Failure;
use super::provenance::Provenance;
use crate::base::{binary, files};
use crate::migrate;

/// The first bytes of every file.
pub const MAGIC: [u8; 8] = files::FAILURE_MAGIC;
/// The version of the format.
pub const FORMAT_VERSION: u16 = 6;
/// No file is larger than this.
pub const FILE_BYTES_MAX: usize = binary::BYTES_MAX;
/// Magic, version, length, CRC-32, BLAKE3.
pub const HEADER_BYTES: usize = 8 + 2 + 4 + 4 + 32;

/// Texts by name. A further name needs no new version.
type Texts = BTreeMap<String, String>;
const CLUSTER: &str = "cluster";
const LABELS: &str = "labels";
const MARKED: &str = "marked_fixed";
const MINIMIZED: &str = "minimized";
const RENAMED: &str = "renamed";
const REVISION: &str = "revision";
const STEP: &str = "step";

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

impl From<binary::Malformed> for KmbError {
    fn from(error: binary::Malformed) -> Self {
        KmbError::Malformed(error.0)
    }
}

pub(super) fn encode(failure: &Failure, cluster: Option<&Provenance>) -> Result<Vec<u8>, KmbError> {
    let Failure { vopr_version, system_version, origin, expected, digest, .. } = failure;
    let notes = [
        (CLUSTER, cluster.and_then(|it| serde_json::to_string(it).ok())),
        (LABELS, labels_of(&failure.case)),
        (MARKED, failure.is_marked_fixed.then(String::new)),
        (MINIMIZED, failure.is_minimized.then(String::new)),
        (RENAMED, failure.renamed.as_ref().map(|names| names.join(" "))),
        (REVISION, failure.revision.map(|number| number.to_string())),
        (STEP, failure.step.clone()),
    ];
    let notes: Texts = notes.into_iter().filter_map(|(name, text)| Some((name.into(), text?))).collect();
    let case = encode_case(&failure.case)?;
    let body = binary::encode(((vopr_version, system_version), &case, (origin, expected, digest), notes))?;
    if HEADER_BYTES + body.len() > FILE_BYTES_MAX {
        return Err(KmbError::TooLarge);
    }
    Ok(with_header(FORMAT_VERSION, blake3::hash(&case).as_bytes(), &body))
}

pub(super) fn with_header(version: u16, hash: &[u8; 32], body: &[u8]) -> Vec<u8> {
    let [length, checksum] = [body.len() as u32, crc32fast::hash(body)].map(u32::to_le_bytes);
    [&MAGIC[..], &version.to_le_bytes(), &length, &checksum, hash, body].concat()
}

#[inline]
pub(super) fn decode(bytes: &[u8]) -> Result<Failure, KmbError> {
    let (version, hash, mut body) = without_header(bytes)?;
    let (vopr_version, system_version) = binary::take(&mut body)?;
    let (case, (origin, expected, digest), mut notes, stored_hash, former_name) = if version == FORMAT_VERSION {
        let case: Vec<u8> = binary::take(&mut body)?;
        (decode_case(&case)?, binary::take(&mut body)?, binary::take(&mut body)?, blake3::hash(&case), None)
    } else {
        let old = migrate::kmb::read(version, &mut body)?;
        (old.case, old.result, old.notes, old.hash, Some(old.name))
    };
    if !body.is_empty() {
        return Err(KmbError::TrailingBytes(body.len()));
    }
    let mut note = |name| Texts::remove(&mut notes, name);
    let labels = note(LABELS).and_then(|list| serde_json::from_str::<Vec<String>>(&list).ok());
    for text in labels.iter().flatten().take(2 * ACTIONS_MAX) {
        Label::of(text);
    }
    let cluster = note(CLUSTER).map(|text| Provenance::read(&text)).transpose();
    let renamed = note(RENAMED).and_then(|text| text.split_once(' ').map(|names| [names.0, names.1].map(String::from)));
    let failure = Failure {
        renamed: former_name.map(|before| [name_of(&case), before]).filter(|[now, before]| now != before).or(renamed),
        cluster: cluster.map_err(|_| KmbError::Malformed("the record of its cluster".into()))?.map(Box::new),
        step: note(STEP),
        revision: note(REVISION).and_then(|text| text.parse().ok()),
        is_minimized: note(MINIMIZED).is_some(),
        is_marked_fixed: note(MARKED).is_some(),
        vopr_version,
        system_version,
        case,
        origin,
        expected,
        digest,
    };
    failure.check()?;
    if hash == stored_hash.as_bytes() { Ok(failure) } else { Err(KmbError::WrongCase) }
}

/// The version, the hash of the case, and the body.
#[inline]
fn without_header(bytes: &[u8]) -> Result<(u16, &[u8], &[u8]), KmbError> {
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
    if !(migrate::kmb::FIRST_VERSION..=FORMAT_VERSION).contains(&version) {
        return Err(KmbError::Version(version));
    }
    let stated = u32::from_le_bytes([header[10], header[11], header[12], header[13]]);
    if stated as usize != body.len() {
        return Err(KmbError::Length { stated: stated.into(), found: body.len() as u64 });
    }
    if u32::from_le_bytes([header[14], header[15], header[16], header[17]]) != crc32fast::hash(body) {
        return Err(KmbError::Damaged);
    }
    Ok((version, &header[18..], body))
}

/// The name of a case.
pub(super) fn name_of(case: &Case) -> String {
    // A case that was decoded, or that runs, can be encoded: it is plain data.
    format!("{:.12}", blake3::hash(&encode_case(&case.without_draws()).unwrap_or_default()).to_hex())
}

/// The fields that every case has, and then its steps and its further settings, if it has any.
fn encode_case(case: &Case) -> Result<Vec<u8>, KmbError> {
    let mut rest = case.clone();
    let Case { system, scenario, config, seed, liars, actions, bugs, marks, steps, .. } = &mut rest;
    let mut bytes = binary::encode((take(system), take(scenario), take(config), take(seed), take(liars)))?;
    bytes.extend(binary::encode((take(actions), take(bugs), take(marks)))?);
    let steps = take(steps);
    let mut settings = Texts::new();
    if rest != Case::default() {
        let [own, usual] = [rest, Case::default()].map(|it| serde_json::to_value(it).unwrap_or_default());
        add_differences("", &own, &usual, &mut settings);
    }
    if steps.is_some() || !settings.is_empty() {
        bytes.extend(binary::encode((steps, settings))?);
    }
    Ok(bytes)
}

/// Adds the JSON of each value that is not the usual one, by its name, such as `servers.paced`.
fn add_differences(name: &str, own: &Value, usual: &Value, settings: &mut Texts) {
    match (own, usual) {
        _ if own == usual => {}
        (Value::Object(fields), Value::Object(_)) => {
            for (field, value) in fields {
                add_differences(format!("{name}.{field}").trim_start_matches('.'), value, &usual[field], settings);
            }
        }
        _ => drop(settings.insert(name.into(), own.to_string())),
    }
}

#[inline]
fn decode_case(mut bytes: &[u8]) -> Result<Case, KmbError> {
    let (system, scenario, config, seed, liars, actions, bugs, marks) = binary::take(&mut bytes)?;
    let (steps, settings) = if bytes.is_empty() { (None, Texts::new()) } else { binary::take(&mut bytes)? };
    if !bytes.is_empty() {
        return Err(KmbError::TrailingBytes(bytes.len()));
    }
    let rest = with_settings(&settings).map_err(|why| KmbError::Malformed(why.escape_debug().to_string()))?;
    Ok(Case { system, scenario, config, seed, liars, actions, bugs, marks, steps, ..rest })
}

fn with_settings(settings: &Texts) -> Result<Case, String> {
    let mut case = serde_json::to_value(Case::default()).unwrap_or_default();
    for (name, text) in settings {
        let place = case.pointer_mut(&format!("/{}", name.replace('.', "/")));
        *place.ok_or(format!("there is no setting {name}"))? =
            text.parse().map_err(|_| format!("the setting {name}"))?;
    }
    serde_json::from_value(case).map_err(|error| error.to_string())
}

/// The names of a case's sites and commands as a JSON list, if it has any.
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
