//! Keeps the results of several systems apart in one data directory.
//!
//! Failure files and campaigns name their systems, so all share the directory and its log. Corpora, tables and examples
//! do not. Those of the first system are in the directory itself, and those of any other in a folder below `systems/`.

use std::io;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::base::files::Existing;
use crate::base::{files, system_file};
use crate::stored::kmb::Failure;
use crate::stored::kmb::cluster_id::ClusterId;

/// Names the first system.
pub(crate) const FIRST: &str = "system.json";
pub(crate) const LOG: &str = "campaign.jsonl";

/// The system that a result belongs to. It is only ever compared.
#[derive(Serialize, Deserialize)]
pub struct Owner {
    /// Its name.
    pub system: String,
    /// Its cluster file, absolute or from the parent of the data directory. Earlier releases did not record it.
    pub cluster: Option<String>,
}

impl Owner {
    pub(crate) fn new(system: String, cluster: Option<String>) -> Owner {
        Owner { system, cluster }
    }

    /// The system that this process tests.
    pub(crate) fn tested(directory: &Path) -> Option<Owner> {
        let system = system_file::tested()?;
        let file = system_file::named().filter(|_| system == system_file::SYSTEM).map(|it| whole(&it));
        let cluster = file.map(|it| it.strip_prefix(parent(directory)).unwrap_or(&it).to_string_lossy().into());
        Some(Owner::new(system, cluster))
    }

    /// Whether this process tests it. A cluster stays the same when its file is edited, or its project moved or copied.
    pub(crate) fn is_tested(&self, directory: &Path) -> bool {
        if system_file::tested().is_some_and(|system| system != self.system) {
            return false;
        }
        let Some((recorded, own)) = self.cluster.as_ref().zip(system_file::named()) else { return true };
        let (other, own) = (parent(directory).join(recorded), whole(&own));
        other == own || !other.exists() && other.file_name() == own.file_name()
    }

    /// Whether both are the same system, as far as they say.
    pub(crate) fn is_like(&self, other: &Owner) -> bool {
        self.system == other.system && self.cluster.as_ref().zip(other.cluster.as_ref()).is_none_or(|(a, b)| a == b)
    }

    /// The first system of a directory, spelt as in its log.
    pub(crate) fn own(directory: &Path) -> Option<Owner> {
        [FIRST, LOG].into_iter().find_map(|file| files::json_lines(&directory.join(file)).ok()?.last())
    }

    /// The first system of a directory. Earlier releases have left the tables of their last campaign.
    pub(crate) fn first(directory: &Path) -> Option<Owner> {
        let last_in = |file| files::json_lines::<Owner>(&directory.join(file)).ok()?.last();
        last_in(FIRST).or_else(|| {
            let last = last_in(LOG)?;
            let paths = directory.read_dir().ok()?.filter_map(|entry| Some(entry.ok()?.path()));
            let newest = paths.filter(|path| path.extension().is_some_and(|it| it == "kmb")).max();
            let found =
                newest.and_then(|file| Failure::read_stored(&file).ok()).filter(|it| it.case.system == last.system);
            let cluster = found.and_then(|it| it.cluster).map(|it| it.id.file);
            Some(Owner { cluster: cluster.or(last.cluster), ..last })
        })
    }
}

fn whole(path: &Path) -> PathBuf {
    path.canonicalize().unwrap_or_else(|_| path.into())
}

fn parent(directory: &Path) -> PathBuf {
    whole(directory).with_file_name("")
}

/// Whether a failure file is of another system than the tested one.
pub(crate) fn is_foreign(file: &Path) -> bool {
    Failure::read_stored(file).is_ok_and(|failure| !is_of_tested(&failure))
}

/// Whether a failure is of the system that this process tests, as far as both say.
pub(crate) fn is_of_tested(failure: &Failure) -> bool {
    let clusters = failure.cluster.as_ref().zip(ClusterId::named());
    system_file::tested().is_none_or(|system| system == failure.case.system)
        && clusters.is_none_or(|(found_on, own)| found_on.id.is(&own))
}

/// Whether a search has saved its results in this folder.
pub fn is_data_directory(folder: &Path) -> bool {
    [FIRST, LOG].iter().any(|name| folder.join(name).is_file())
}

/// Whether a data directory says which system its own corpora are for.
pub fn names_its_system(directory: &Path) -> bool {
    Owner::first(directory).is_some()
}

/// The folder for the corpora, the tables and the examples of the tested system.
pub fn system_folder(directory: &Path) -> PathBuf {
    let is_further = |_: &Owner| Owner::first(directory).is_some_and(|first| !first.is_tested(directory));
    let Some(Owner { system, cluster, .. }) = Owner::tested(directory).filter(is_further) else {
        return directory.into();
    };
    directory.join("systems").join(cluster.map_or(system, |file| {
        let stem = Path::new(&file).file_stem().unwrap_or_default().display();
        format!("{stem}-{:.8}", blake3::hash(file.as_bytes()).to_hex())
    }))
}

/// Creates that folder, in a directory that exists.
pub fn create_system_folder(directory: &Path) -> io::Result<()> {
    let other = Owner::first(directory).filter(|first| !first.is_tested(directory));
    if let Some(first) = other.or_else(|| Owner::tested(directory)) {
        files::is_new(files::write(&directory.join(FIRST), Existing::Keep, &serde_json::to_vec(&first)?))?;
    }
    std::fs::create_dir_all(system_folder(directory))
}
