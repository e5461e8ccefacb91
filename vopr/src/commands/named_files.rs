//! Finds and reads the failure files that a command line names.

use std::path::{Path, PathBuf};

use crate::suites::Suites;
use engine::base::error::Error;
use engine::base::format;
use engine::search::input_paths;
use engine::stored::kmb::{Failure, KmbError, ReadError};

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

/// The files that the user named, and the `.kmb` files in the folders that they named, by name. A folder without one is an error.
pub(crate) fn kmb_files(paths: &[PathBuf]) -> Result<Vec<PathBuf>, Error> {
    let mut all = Vec::new();
    for path in paths {
        if !path.is_dir() {
            all.push(path.clone());
            continue;
        }
        let entries = path.read_dir().and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
        let mut files: Vec<PathBuf> = entries.map_err(|error| Error::io("read", path, &error, "check the path"))?;
        files.retain(|file| file.extension().is_some_and(|extension| extension == "kmb") && file.is_file());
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
