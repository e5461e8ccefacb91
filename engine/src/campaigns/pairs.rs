//! The ledger of a target's pairs of a site and a fault, as a file of JSON lines in the data directory.
//!
//! All workers append to it, and read what the others have added before they choose a pair. So they divide the table among them,
//! and a later campaign goes on where they stopped. docs/internals/formats.md has the fields.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use sim::observers::sites::Situation;
use sim::plan::label::Label;

use crate::base::files::{append_to, open_regular};
use crate::campaigns::data_dir::Data;
use crate::cases::limits::check_name;
use crate::migrate::data::is_former_digest;
use crate::stored::by_system::system_folder;

/// Further tries of a pair are not written, so that the file stops growing.
const TRIES_MAX: u32 = 16;
/// A longer file gets only the first try of each pair. A campaign of a library makes hundreds of tries in a second.
const BYTES_FOR_ALL: u64 = 4 << 20;
/// The bounds of what is read.
const ROWS_MAX: usize = 20_000;
const FAULTS_MAX: usize = 200;
const LINE_BYTES_MAX: u64 = 1 << 14;

/// A row of the table: a site in one of its uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct PairRow {
    /// The name of the site.
    pub site: Label,
    /// The role of the node.
    pub role: Label,
    /// The log line that came just before.
    pub line: Option<Label>,
}

impl From<&Situation> for PairRow {
    fn from(&Situation { site, role }: &Situation) -> Self {
        PairRow { site: site.name, role, line: site.line }
    }
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
enum Line {
    /// The first line.
    Begun { version: u32, programs: String },
    /// A run has come to this row, at which these faults can be tried.
    Met {
        #[serde(flatten)]
        row: PairRow,
        faults: Vec<String>,
    },
    /// This fault has taken place there.
    Tried {
        #[serde(flatten)]
        row: PairRow,
        fault: String,
    },
    /// No worker needs to run this plan again: a classic by its number, or an input that has passed by its hash.
    Done { plan: String },
}

/// How often each fault was tried at each row.
#[derive(Debug, Default)]
pub struct Ledger {
    rows: BTreeMap<PairRow, BTreeMap<String, u32>>,
    done: BTreeSet<String>,
    /// The digest of the cluster that the tries were made on.
    programs: Option<String>,
    /// The file, and how many of its bytes were read. Without a file, the ledger is in memory only.
    file: Option<(File, u64)>,
}

/// How much of a table was tried.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Extent {
    /// The pairs whose fault has taken place at their site.
    pub tried: usize,
    /// All pairs.
    pub all: usize,
}

fn path_of(directory: &Path, target: &str) -> PathBuf {
    system_folder(directory).join(format!("pairs-{target}.jsonl"))
}

impl Ledger {
    /// Starts the file, unless it has tries on these programs. Returns whether it had tries on others, which no longer count.
    pub(crate) fn begin(directory: &Path, target: &str, programs: &str) -> io::Result<bool> {
        let before = Ledger::read(directory, target);
        if before.programs.as_deref() == Some(programs) {
            return Ok(false);
        }
        let mut file = append_to(&path_of(directory, target))?;
        let is_other = !is_former_digest(before.programs.as_deref(), programs);
        if is_other {
            file.set_len(0)?;
        }
        file.write_all(&bytes_of(&Line::Begun { version: 1, programs: programs.into() }))?;
        Ok(is_other && before.extent().tried > 0)
    }

    /// Removes the file that 0.5.0 has kept for one build of a library, and returns its path if there was one.
    pub(crate) fn remove(directory: &Path, target: &str) -> Option<PathBuf> {
        Some(path_of(directory, target)).filter(|path| std::fs::remove_file(path).is_ok())
    }

    /// The ledger of a worker. It is in memory only if the file cannot be opened.
    pub(crate) fn open(directory: &Path, target: &str) -> Ledger {
        Ledger::of(open_regular(&path_of(directory, target), File::options().read(true).append(true)))
    }

    /// What the file has; nothing if there is none.
    pub fn read(directory: &Path, target: &str) -> Ledger {
        Ledger::of(open_regular(&path_of(directory, target), File::options().read(true)))
    }

    /// The ledgers with any rows among those of a data directory's targets.
    pub fn all(directory: &Path, data: &Data) -> Vec<(String, Ledger)> {
        let targets: BTreeSet<_> = data.campaigns.iter().flat_map(|past| &past.started.targets).collect();
        let plain = targets.into_iter().filter(|target| check_name("target", target).is_ok());
        let all = plain.map(|target| (target.clone(), Ledger::read(directory, target)));
        all.filter(|(_, ledger)| !ledger.rows.is_empty()).collect()
    }

    fn of(file: io::Result<File>) -> Ledger {
        let mut ledger = Ledger { file: file.ok().map(|file| (file, 0)), ..Ledger::default() };
        ledger.refresh();
        ledger
    }

    /// Reads the whole lines that were added. One that is not understood is left out, so its pair is tried again.
    pub(crate) fn refresh(&mut self) {
        let Some((mut file, mut offset)) = self.file.take() else { return };
        let length = file.metadata().map_or(0, |metadata| metadata.len());
        if length > offset && file.seek(SeekFrom::Start(offset)).is_ok() {
            let (mut reader, mut bytes) = (BufReader::new((&file).take(length - offset)), Vec::new());
            while let Ok(count) = reader.by_ref().take(LINE_BYTES_MAX).read_until(b'\n', &mut bytes)
                && (bytes.ends_with(b"\n") || count as u64 == LINE_BYTES_MAX)
            {
                offset += count as u64;
                if let Ok(line) = serde_json::from_slice(&bytes) {
                    self.apply(line);
                }
                bytes.clear();
            }
        }
        self.file = Some((file, offset));
    }

    fn apply(&mut self, line: Line) {
        match line {
            Line::Begun { programs, .. } => self.programs = Some(programs),
            Line::Met { row, faults } if self.rows.len() < ROWS_MAX => {
                let tries = self.rows.entry(row).or_default();
                for fault in faults.into_iter().take(FAULTS_MAX.saturating_sub(tries.len())) {
                    tries.entry(fault).or_default();
                }
            }
            Line::Tried { row, fault }
                if let Some(tries) = self.rows.get_mut(&row).and_then(|it| it.get_mut(&fault)) =>
            {
                *tries = tries.saturating_add(1);
            }
            Line::Done { plan } if self.done.len() < ROWS_MAX => _ = self.done.insert(plan),
            Line::Met { .. } | Line::Tried { .. } | Line::Done { .. } => {}
        }
    }

    /// If the disk is full, the search goes on with what it has in memory.
    fn add(&mut self, line: Line) {
        if self.file.as_mut().is_some_and(|(file, _)| file.write_all(&bytes_of(&line)).is_ok()) {
            self.refresh();
        } else {
            self.apply(line);
        }
    }

    /// A run has come to a row, at which these faults can be tried.
    pub(crate) fn meet(&mut self, row: PairRow, faults: Vec<String>) {
        if faults.iter().any(|fault| self.tries(row, fault).is_none()) {
            self.add(Line::Met { row, faults });
        }
    }

    /// Counts a try. Returns false if the ledger takes no more of this pair.
    pub(crate) fn add_try(&mut self, row: PairRow, fault: &str) -> bool {
        let most = if self.file.as_ref().is_some_and(|(_, length)| *length > BYTES_FOR_ALL) { 1 } else { TRIES_MAX };
        let has_room = self.tries(row, fault).is_some_and(|tries| tries < most);
        if has_room {
            self.add(Line::Tried { row, fault: fault.into() });
        }
        has_room
    }

    pub(crate) fn is_done(&mut self, plan: &str) -> bool {
        self.refresh();
        self.done.contains(plan)
    }

    /// Notes a plan as done. Returns false if it was.
    pub(crate) fn claim(&mut self, plan: String) -> bool {
        let is_free = !self.is_done(&plan);
        if is_free && self.done.len() < ROWS_MAX {
            self.add(Line::Done { plan });
        }
        is_free
    }

    fn tries(&self, row: PairRow, fault: &str) -> Option<u32> {
        self.rows.get(&row)?.get(fault).copied()
    }

    /// The tries of each fault at each row.
    pub fn rows(&self) -> &BTreeMap<PairRow, BTreeMap<String, u32>> {
        &self.rows
    }

    /// The same in the order of their names.
    pub fn sorted(&self) -> Vec<(&PairRow, &BTreeMap<String, u32>)> {
        let mut rows: Vec<_> = self.rows.iter().collect();
        rows.sort_by_cached_key(|(row, _)| (row.site.text(), row.role.text(), row.line.map(Label::text)));
        rows
    }

    /// How much was tried.
    pub fn extent(&self) -> Extent {
        let tries = || self.rows.values().flat_map(BTreeMap::values);
        Extent { tried: tries().filter(|tries| **tries > 0).count(), all: tries().count() }
    }
}

fn bytes_of(line: &Line) -> Vec<u8> {
    let mut bytes = serde_json::to_vec(line).expect("a line is plain data");
    bytes.push(b'\n');
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row() -> PairRow {
        PairRow { site: Label::of("after the sync of `log`"), role: Label::of("leader"), line: None }
    }

    #[test]
    fn workers_see_each_others_tries_and_other_programs_start_anew() {
        let here = tempfile::tempdir().unwrap();
        assert!(!Ledger::begin(here.path(), "swarm", "a").unwrap());
        let [mut one, mut other] = [(); 2].map(|()| Ledger::open(here.path(), "swarm"));
        one.meet(row(), vec!["kill".into(), "pause".into()]);
        other.meet(row(), vec!["kill".into(), "pause".into()]);
        assert!(other.add_try(row(), "kill"));
        one.refresh();
        assert_eq!((one.tries(row(), "kill"), one.extent()), (Some(1), Extent { tried: 1, all: 2 }));
        assert!(!Ledger::begin(here.path(), "swarm", "a").unwrap());
        assert_eq!(Ledger::read(here.path(), "swarm").extent().tried, 1);
        assert!(Ledger::begin(here.path(), "swarm", "b").unwrap());
        assert_eq!(Ledger::read(here.path(), "swarm").extent(), Extent::default());
    }

    #[test]
    fn the_file_stops_growing_and_foreign_lines_are_left_out() {
        let here = tempfile::tempdir().unwrap();
        Ledger::begin(here.path(), "swarm", "a").unwrap();
        let foreign = [&b"\xff\n[]\n"[..], &vec![b'x'; 3 * LINE_BYTES_MAX as usize], b"\n"].concat();
        append_to(&path_of(here.path(), "swarm")).unwrap().write_all(&foreign).unwrap();
        let mut ledger = Ledger::open(here.path(), "swarm");
        ledger.meet(row(), vec!["kill".into()]);
        assert_eq!((0..99).filter(|_| ledger.add_try(row(), "kill")).count(), TRIES_MAX as usize);
        assert_eq!(Ledger::read(here.path(), "swarm").tries(row(), "kill"), Some(TRIES_MAX));
    }
}
