//! The seed inputs of a campaign: the packed file `./corpus/TARGET.corpus` of the repository, and the folder
//! `./corpus/TARGET` of the user, if they exist.

use std::path::{Path, PathBuf};

use crate::base::error::Error;
use crate::search::corpus::seeds_of;
use crate::stored::packed::Packed;

/// The folders with the seeds of one target, in the format of libFuzzer.
pub struct SeedCorpus {
    folders: Vec<PathBuf>,
}

impl SeedCorpus {
    /// Finds the seeds of a target whose corpus is `corpus`. A packed file is unpacked below `scratch`, because libFuzzer
    /// reads only folders.
    pub fn find(target: &str, corpus: &Path, scratch: &Path) -> Result<Self, Error> {
        let file = seeds_of(target);
        let unpacked = if file.is_file() { Some(unpack(&file, scratch.join(target))?) } else { None };
        let folder = Some(Path::new("corpus").join(target)).filter(|folder| folder.is_dir() && folder != corpus);
        let folders = unpacked.into_iter().chain(folder).collect();
        Ok(SeedCorpus { folders })
    }

    /// The folders.
    pub fn folders(&self) -> &[PathBuf] {
        &self.folders
    }
}

/// Unpacks a corpus into a new folder.
fn unpack(file: &Path, folder: PathBuf) -> Result<PathBuf, Error> {
    let packed = Packed::read(file)?;
    let failed = |error: &std::io::Error| {
        Error::io("unpack", file, error, "make room for temporary files, or set TMPDIR to another folder")
    };
    std::fs::create_dir(&folder).map_err(|error| failed(&error))?;
    for (name, bytes) in &packed.inputs {
        std::fs::write(folder.join(name), bytes).map_err(|error| failed(&error))?;
    }
    Ok(folder)
}
