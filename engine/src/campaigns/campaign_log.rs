//! The log of the campaigns in a data directory: a line of JSON for each thing that happened, in [`NAME`]. `vopr fuzz` adds to
//! it and goes on from it; `vopr stats` and whatever watches a campaign read it. docs/internals/formats.md has the fields.
//!
//! Several campaigns may write at the same time, so each has a name, which is in all of its lines.
//!
//! What is read is untrusted: the length of a line is bounded, and a line that is not understood is left out.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::mpsc::Sender;
use std::time::{SystemTime, UNIX_EPOCH};

use serde::{Deserialize, Serialize};

use crate::base::files::{append_to, json_lines};
use crate::base::text;
use crate::base::verdict::Check;
use crate::campaigns::counts::Counts;
use crate::campaigns::finding::{Finding, WithStep};
use crate::campaigns::reached::Reached;
use crate::campaigns::totals::Totals;
use crate::campaigns::unchecked::{CutOffRuns, Unchecked};
use crate::stored::by_system::{self, Owner};
use crate::stored::known::Known;
use crate::systems::SystemEntry;

/// The name of the file.
pub const NAME: &str = by_system::LOG;
/// A campaign's name has no more letters.
const NAME_LETTERS_MAX: usize = 40;
/// Further known bugs are left out of a first line, which is lost as a whole if it is too long.
const KNOWN_BYTES_MAX: usize = 24 << 10;

/// A line of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    /// When, in seconds since 1970.
    pub at: u64,
    /// Whose campaign's line it is; older logs do not say.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub campaign: Option<String>,
    /// What.
    #[serde(flatten)]
    pub record: Record,
}

/// A line with the fields that later releases have added.
#[derive(Serialize, Deserialize)]
pub(crate) struct Counted {
    #[serde(flatten)]
    pub line: Line,
    /// Only lines of progress have it, and not those of older logs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub known: Option<u64>,
    /// The seconds between two rounds. Only the first line of a log in a shared store has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub every: Option<u64>,
    /// With progress: the runs that were cut off, by their reasons.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cut_off: Vec<CutOffRuns>,
    /// With progress after the first run: the invariants that have seen no data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub without_data: Option<Vec<String>>,
    /// With the beginning of a campaign on servers: their [cluster file](Owner::cluster).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// With the beginning: the reason of each known bug, by its name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub known_bugs: BTreeMap<String, String>,
    /// With progress: how the runs of the target ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub totals: Option<Totals>,
    /// With progress: the verdict on all targets so far.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verdict: Option<Check>,
    /// Whether `vopr run` wrote the line, and not `vopr fuzz`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_run: bool,
}

impl Counted {
    pub(crate) fn of(line: Line) -> Counted {
        Counted {
            line,
            known: None,
            every: None,
            cut_off: Vec::new(),
            without_data: None,
            cluster: None,
            known_bugs: BTreeMap::new(),
            totals: None,
            verdict: None,
            is_run: false,
        }
    }

    /// Adds the line to the text of a log.
    pub(crate) fn append_to(&self, log: &mut Vec<u8>) {
        log.extend(serde_json::to_vec(self).expect("a line is plain data"));
        log.push(b'\n');
    }
}

/// The line of [`Record::Found`], with the step in its finding.
#[derive(Serialize)]
struct FoundLine<'a> {
    at: u64,
    campaign: &'a str,
    kind: &'a str,
    target: &'a str,
    finding: WithStep<'a, Finding>,
}

/// What happened.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Record {
    /// `vopr fuzz` began.
    Started(Started),
    /// How far it is with a target, all since it began.
    Progress(Progress),
    /// It found something that it had not found before.
    Found {
        /// For which target.
        target: String,
        /// What.
        finding: Finding,
    },
    /// A worker died.
    Died {
        /// For which target.
        target: String,
        /// How.
        status: String,
        /// The input at which it did.
        #[serde(serialize_with = "text::lossy_option")]
        input: Option<PathBuf>,
        /// The same as a `.kmb` file.
        #[serde(serialize_with = "text::lossy_option")]
        file: Option<PathBuf>,
    },
    /// It ended.
    Ended {
        /// By Ctrl-C.
        interrupted: bool,
    },
}

/// What a campaign is about.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, Default)]
pub struct Started {
    /// The version of vopr.
    pub version: String,
    /// The system under test.
    pub system: String,
    /// Its version.
    pub system_version: String,
    /// The planted bugs that are switched on.
    pub bugs: Vec<String>,
    /// The targets.
    pub targets: Vec<String>,
    /// The workers.
    pub jobs: usize,
    /// The seed, as text: JSON numbers lose digits.
    pub seed: String,
}

/// How far a campaign is with a target.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The target.
    pub target: String,
    /// The time spent on it.
    pub milliseconds: u64,
    /// The runs.
    pub runs: u64,
    /// Those that broke an invariant.
    pub violated: u64,
    /// The coverage slots reached.
    #[serde(flatten)]
    pub reached: Reached,
    /// The inputs in its corpus.
    pub corpus: usize,
    /// The workers that died; older logs do not say.
    #[serde(default)]
    pub deaths: u64,
    /// How often each invariant was checked.
    #[serde(deserialize_with = "crate::migrate::data::of_invariants")]
    pub checks: Counts,
    /// How many runs reached each property of the system; older logs do not say.
    #[serde(default, skip_serializing_if = "Counts::is_empty")]
    pub properties: Counts,
}

/// A log that is written to.
pub struct Log {
    file: File,
    path: PathBuf,
    campaign: String,
    copy: Option<Sender<Vec<u8>>>,
    is_run: bool,
}

/// A name for a campaign that nobody has named.
pub fn fresh_name() -> String {
    format!("{:08x}", crate::cases::seeds::fresh() >> 32)
}

/// A name for a campaign: something that can be typed and found again.
///
/// # Errors
/// What it should be.
pub fn parse_name(text: &str) -> Result<String, String> {
    let plain = |letter: char| letter.is_ascii_alphanumeric() || matches!(letter, '-' | '_' | '.');
    if text.is_empty() || text.len() > NAME_LETTERS_MAX || !text.chars().all(plain) {
        return Err(format!("a name of at most {NAME_LETTERS_MAX} letters, digits, `-`, `_` and `.` is needed"));
    }
    Ok(text.to_string())
}

impl Log {
    /// The log of this directory, to be continued by the campaign of this name.
    pub fn open(directory: &Path, campaign: &str) -> io::Result<Log> {
        let path = directory.join(NAME);
        let mut file = append_to(&path)?;
        // Who was killed in the middle of a line has left no end of it.
        let mut last = *b"\n";
        if file.seek(SeekFrom::End(0))? > 0 {
            file.seek(SeekFrom::End(-1))?;
            file.read_exact(&mut last)?;
        }
        if last != *b"\n" {
            file.write_all(b"\n")?;
        }
        Ok(Log { file, path, campaign: campaign.to_string(), copy: None, is_run: false })
    }

    /// The same for the results of `vopr run`.
    pub fn of_run(directory: &Path) -> io::Result<Log> {
        Ok(Log { is_run: true, ..Log::open(directory, &fresh_name())? })
    }

    /// Sends a copy of each further line.
    pub(crate) fn copy_to(&mut self, lines: Sender<Vec<u8>>) {
        self.copy = Some(lines);
    }

    /// Where it is.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Adds a line.
    pub fn write(&mut self, record: Record) -> io::Result<()> {
        self.append(&self.line(record))
    }

    /// Adds the first line.
    pub fn write_started(&mut self, started: Started, known: &Known) -> io::Result<()> {
        let cluster = self.path.parent().and_then(|directory| Owner::tested(directory)?.cluster);
        let mut bytes = 0;
        let all = known.entries().iter().map(|entry| (entry.to_string(), entry.reason.clone()));
        let fitting = all.take_while(|(name, reason)| {
            bytes += name.len() + reason.len();
            bytes <= KNOWN_BYTES_MAX
        });
        self.append(&Counted { cluster, known_bugs: fitting.collect(), ..self.line(Record::Started(started)) })
    }

    /// Adds a line of progress, with all that a summary of these runs of the system needs.
    pub fn write_progress(
        &mut self,
        progress: Progress,
        totals: Totals,
        verdict: Check,
        unchecked: &Unchecked,
        system: &SystemEntry,
    ) -> io::Result<()> {
        let cut_off = unchecked.cut_off().map(|(runs, _)| runs.clone()).collect();
        let without_data =
            unchecked.has_runs().then(|| unchecked.without_data(system).into_iter().map(str::to_string).collect());
        let (known, totals, verdict) = (Some(totals.rows.known), Some(totals), Some(verdict));
        self.append(&Counted { known, cut_off, without_data, totals, verdict, ..self.line(Record::Progress(progress)) })
    }

    /// Adds the line of a finding, with the step that broke its rule.
    pub fn write_found(&mut self, finding: &Finding, step: Option<&str>) -> io::Result<()> {
        let (campaign, target) = (&self.campaign.clone(), &finding.target);
        self.append(&FoundLine { at: now(), campaign, kind: "found", target, finding: WithStep { finding, step } })
    }

    fn line(&self, record: Record) -> Counted {
        let line = Line { at: now(), campaign: Some(self.campaign.clone()), record };
        Counted { is_run: self.is_run, ..Counted::of(line) }
    }

    /// One write for a line: several campaigns may share a directory.
    fn append(&mut self, line: &impl Serialize) -> io::Result<()> {
        let mut bytes = serde_json::to_vec(line)?;
        bytes.push(b'\n');
        self.copy.iter().for_each(|copy| drop(copy.send(bytes.clone())));
        self.file.write_all(&bytes)
    }
}

/// The current time, in seconds since 1970.
pub fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |span| span.as_secs())
}

/// What can be read of the log in this directory, first line first; nothing if there is none. The lines are read one after
/// another, so that a long log takes little memory.
pub fn read(directory: &Path) -> io::Result<impl Iterator<Item = Line>> {
    json_lines(&directory.join(NAME))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn progress(runs: u64) -> Record {
        Record::Progress(Progress { target: "combined".to_string(), runs, ..Progress::default() })
    }

    #[test]
    fn what_was_written_is_read_and_a_torn_or_foreign_line_is_left_out() {
        let directory = tempfile::tempdir().unwrap();
        assert_eq!(read(directory.path()).unwrap().count(), 0);
        Log::open(directory.path(), "first").unwrap().write(progress(1)).unwrap();
        let path = directory.path().join(NAME);
        let mut bytes = std::fs::read(&path).unwrap();
        bytes.extend_from_slice(b"{\"kind\":\"progress\",\"runs\":");
        std::fs::write(&path, &bytes).unwrap();
        let mut log = Log::open(directory.path(), "second").unwrap();
        log.write(progress(2)).unwrap();
        log.file.write_all(b"\xff\xfe\n[]\n\n").unwrap();
        log.file.write_all(&vec![b'x'; 3 * crate::base::files::LINE_BYTES_MAX as usize]).unwrap();
        log.file.write_all(b"\n").unwrap();
        log.write(Record::Ended { interrupted: true }).unwrap();
        // A line of an older vopr.
        log.file.write_all(b"{\"at\":7,\"kind\":\"ended\",\"interrupted\":false}\n").unwrap();
        let lines: Vec<Line> = read(directory.path()).unwrap().collect();
        let records: Vec<_> = lines.iter().map(|line| line.record.clone()).collect();
        let ended = |interrupted| Record::Ended { interrupted };
        assert_eq!(records, [progress(1), progress(2), ended(true), ended(false)]);
        let names: Vec<_> = lines.iter().map(|line| line.campaign.as_deref()).collect();
        assert_eq!(names, [Some("first"), Some("second"), Some("second"), None]);
    }

    #[test]
    fn the_page_has_every_field_of_a_line() {
        let page = include_str!("../../../docs/internals/formats.md");
        for record in [progress(1), Record::Started(Started::default())] {
            let line = serde_json::to_value(&record).unwrap();
            for field in line.as_object().unwrap().keys() {
                assert!(page.contains(&format!("`{field}`")), "docs/internals/formats.md has no `{field}`");
            }
        }
    }

    #[test]
    fn a_name_is_plain_and_short() {
        for name in ["nightly", "a", "2026-11-28_b.c", &fresh_name()] {
            assert_eq!(parse_name(name).as_deref(), Ok(name));
        }
        for wrong in ["", "two words", "<b>", "\u{1b}[2J", "\u{e4}", &"x".repeat(NAME_LETTERS_MAX + 1)] {
            assert!(parse_name(wrong).is_err(), "{wrong}");
        }
        assert_ne!(fresh_name(), fresh_name());
    }
}
