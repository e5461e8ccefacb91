//! Finds and reads the failure files that a command line names.

use std::path::{Path, PathBuf};

use walkdir::{DirEntry, WalkDir};

use crate::suites::Suites;
use engine::base::error::Error;
use engine::base::format;
use engine::search::input_paths;
use engine::stored::by_system;
use engine::stored::kmb::{Failure, KmbError, ReadError};

/// The folders of a data directory that have copies and examples, and no findings of their own.
const OF_VOPR: [&str; 9] = ["causes", "corpus", "cut-off", "goals", "heads", "known", "passed", "regress", "systems"];

/// Reads the failure file that the user named.
pub(crate) fn read_kmb(path: &Path) -> Result<Failure, Error> {
    Failure::read(path).map_err(|error| match error {
        ReadError::Io(error) => Error::io("read", path, &error, "check the path"),
        ReadError::Content(KmbError::NotAKmb) if let Some(target) = input_paths::target_of(path) => {
            let (name, target, replay) = (format::path(path), format::printable(&target), format::replay(path));
            Error::usage(format!("{name}: a raw input of the target {target}; `{replay}` makes a .kmb file of it"))
        }
        ReadError::Content(error) => Error::usage(format!("{}: {error}", format::path(path))),
    })
}

/// The files that the user named, and the `.kmb` files below the folders that they named, by name. A folder without one
/// is an error.
pub(crate) fn kmb_files(paths: &[PathBuf]) -> Result<Vec<PathBuf>, Error> {
    let mut all = Vec::new();
    for path in paths {
        if !path.is_dir() {
            all.push(path.clone());
            continue;
        }
        let mut files = Vec::new();
        for entry in WalkDir::new(path).follow_links(true).into_iter().filter_entry(|it| !is_of_vopr(it)) {
            let entry = entry.map_err(|error| Error::io("read", path, &error.into(), "check the path"))?;
            let is_kmb = entry.path().extension().is_some_and(|it| it == "kmb") && entry.file_type().is_file();
            files.extend(is_kmb.then(|| entry.into_path()));
        }
        if files.is_empty() {
            return Err(Error::usage(format!("{} has no .kmb file; check the path", format::path(path))));
        }
        files.sort();
        all.extend(files);
    }
    let is_own = Suites::own_files()?;
    all.retain(|file| is_own(file));
    Ok(all)
}

fn is_of_vopr(entry: &DirEntry) -> bool {
    let has_its_name = entry.depth() > 0 && OF_VOPR.iter().any(|name| entry.file_name() == *name);
    has_its_name && entry.path().parent().is_some_and(by_system::is_data_directory)
}

/// Whether a file is among those of fixed bugs, which no list of known bugs excuses.
pub(crate) fn is_among_regressions(file: &Path) -> bool {
    let whole = std::path::absolute(file).unwrap_or_default();
    file.iter().chain(whole.parent().and_then(Path::file_name)).any(|folder| folder == "regressions")
}
