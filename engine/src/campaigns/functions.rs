//! The functions of servers that the campaigns of a data directory have reached, as a file of JSON lines.
//!
//! All workers append to it. docs/internals/formats.md has the fields.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, Write};
use std::path::{Path, PathBuf};

use scenarios::functions::{Entered, Functions};
use serde::{Deserialize, Serialize};

use crate::base::files::{append_to, open_regular};
use crate::stored::by_system::system_folder;

const NAME: &str = "functions.jsonl";
/// The bound of what is read.
const BYTES_MAX: u64 = 256 << 20;

#[derive(Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
enum Line {
    /// The first line.
    Begun { version: u32, programs: String },
    /// It replaces an earlier line with the same path.
    Program { path: String, digest: String, problem: Option<String>, packages: Vec<(String, Vec<String>)> },
    /// The places of functions in the list of the program with this digest.
    Reached { digest: String, functions: Vec<usize> },
}

/// A program of a server.
#[derive(Debug)]
pub struct ProgramReach {
    /// Its path.
    pub path: String,
    /// Why it has no injection points in functions.
    pub problem: Option<String>,
    /// Its packages.
    pub packages: Vec<PackageReach>,
}

/// A package, a module or a namespace.
#[derive(Debug)]
pub struct PackageReach {
    /// Its name.
    pub name: String,
    /// How many of its functions were entered.
    pub reached: usize,
    /// The names of the others.
    pub unreached: Vec<String>,
}

/// The content of the file.
#[derive(Default)]
struct Stored {
    /// The digest of the cluster.
    cluster: Option<String>,
    /// The last line about each program, by its path.
    programs: BTreeMap<String, Line>,
    reached: BTreeMap<String, BTreeSet<usize>>,
}

impl Stored {
    /// A line that is not understood is left out, so its functions count as unreached until a run enters them again.
    fn read(file: &File) -> Stored {
        let mut stored = Stored::default();
        let lines = BufReader::new(file.take(BYTES_MAX)).split(b'\n').map_while(Result::ok);
        for line in lines.filter_map(|bytes| serde_json::from_slice(&bytes).ok()) {
            match line {
                Line::Begun { programs, .. } => stored.cluster = Some(programs),
                Line::Program { ref path, .. } => _ = stored.programs.insert(path.clone(), line),
                Line::Reached { digest, functions } => stored.reached.entry(digest).or_default().extend(functions),
            }
        }
        stored
    }
}

fn append(mut file: &File, line: &Line) -> io::Result<()> {
    let mut bytes = serde_json::to_vec(line)?;
    bytes.push(b'\n');
    file.write_all(&bytes)
}

/// Starts the file, unless it is about the cluster with this digest.
pub(crate) fn begin(directory: &Path, programs: &str) -> io::Result<()> {
    let file = append_to(&system_folder(directory).join(NAME))?;
    let stored = Stored::read(&file).cluster;
    if stored.as_deref() == Some(programs) {
        return Ok(());
    } else if !crate::migrate::data::is_former_digest(stored.as_deref(), programs) {
        file.set_len(0)?;
    }
    append(&file, &Line::Begun { version: 1, programs: programs.into() })
}

impl ProgramReach {
    /// The programs of a data directory; none if it has no such file.
    pub fn read(directory: &Path) -> Vec<ProgramReach> {
        let file = open_regular(&system_folder(directory).join(NAME), File::options().read(true));
        let Stored { programs, reached, .. } = file.map_or_default(|file| Stored::read(&file));
        let program = |line| {
            let Line::Program { path, digest, problem, packages } = line else { return None };
            let mut are_reached = (0..).map(|place| reached.get(&digest).is_some_and(|it| it.contains(&place)));
            let package = |(name, mut unreached): (String, Vec<String>)| {
                let all = unreached.len();
                unreached.retain(|_| are_reached.next() == Some(false));
                PackageReach { name, reached: all - unreached.len(), unreached }
            };
            Some(ProgramReach { path, problem, packages: packages.into_iter().map(package).collect() })
        };
        programs.into_values().filter_map(program).collect()
    }
}

/// Adds what the runs of one worker have entered to the file.
pub(crate) struct Recorder {
    path: PathBuf,
    /// The functions that the file is known to have, by the paths and digests of their programs.
    known: BTreeMap<(String, String), BTreeSet<usize>>,
}

impl Recorder {
    pub(crate) fn new(directory: &Path) -> Recorder {
        Recorder { path: system_folder(directory).join(NAME), known: BTreeMap::new() }
    }

    pub(crate) fn record(&mut self, news: &[Entered]) -> io::Result<()> {
        for of_one in news.chunk_by(|one, next| std::sync::Arc::ptr_eq(&one.functions, &next.functions)) {
            let program = &*of_one[0].functions;
            let known = match self.known.entry((program.program.clone(), program.digest.clone())) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(place) => place.insert(introduce(&self.path, program)?),
            };
            let functions: Vec<_> = of_one.iter().filter_map(|it| it.function).filter(|it| known.insert(*it)).collect();
            if !functions.is_empty() {
                append(&append_to(&self.path)?, &Line::Reached { digest: program.digest.clone(), functions })?;
            }
        }
        Ok(())
    }
}

/// Lists a program in the file, unless another worker has. Returns the functions that the file has as reached.
fn introduce(path: &Path, Functions { program, digest, problem, names }: &Functions) -> io::Result<BTreeSet<usize>> {
    let mut file = append_to(path)?;
    // Without the lock, the list is only written twice.
    let _ = file.lock();
    file.rewind()?;
    let mut stored = Stored::read(&file);
    let is_same =
        |line: &Line| matches!(line, Line::Program { digest: it, problem: why, .. } if (it, why) == (digest, problem));
    if !stored.programs.get(program).is_some_and(is_same) {
        let package = |all: &[(String, String)]| (all[0].0.clone(), all.iter().map(|(_, name)| name.clone()).collect());
        let packages = names.chunk_by(|one, next| one.0 == next.0).map(package).collect();
        let (path, digest, problem) = (program.clone(), digest.clone(), problem.clone());
        append(&file, &Line::Program { path, digest, problem, packages })?;
    }
    Ok(stored.reached.remove(digest).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    fn entered(digest: &str, function: usize) -> [Entered; 1] {
        let names = [("a", "one"), ("a", "two"), ("b", "three")].map(|(package, name)| (package.into(), name.into()));
        let functions = Functions { program: "/db".into(), digest: digest.into(), problem: None, names: names.into() };
        [Entered { functions: Arc::new(functions), function: Some(function) }]
    }

    #[test]
    fn workers_and_campaigns_add_up_until_the_program_or_the_cluster_changes() {
        let here = tempfile::tempdir().unwrap();
        let unreached = || {
            let packages = ProgramReach::read(here.path()).into_iter().flat_map(|program| program.packages);
            packages.flat_map(|package| package.unreached).collect::<Vec<_>>()
        };
        for function in [0, 2] {
            begin(here.path(), "cluster").unwrap();
            Recorder::new(here.path()).record(&entered("old", function)).unwrap();
            append_to(&here.path().join(NAME)).unwrap().write_all(b"\xff\n[]\n").unwrap();
        }
        assert_eq!(unreached(), ["two"]);
        Recorder::new(here.path()).record(&entered("new", 1)).unwrap();
        assert_eq!(unreached(), ["one", "three"]);
        begin(here.path(), "another cluster").unwrap();
        assert!(ProgramReach::read(here.path()).is_empty());
    }
}
