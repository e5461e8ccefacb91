//! The seed inputs of a campaign: the packed file `./corpus/TARGET.corpus`, or else the copy of it that is built in, and the user's
//! folder `./corpus/TARGET`.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::base::error::Error;
use crate::search::corpus::seeds_of;
use crate::stored::packed::Packed;

macro_rules! built_in {
    ($($target:literal)*) => {
        &[$(($target, include_bytes!(concat!("../../../seeds/", $target, ".corpus")))),*]
    };
}

/// The packed seed corpus of each fuzz target.
const BUILT_IN: &[(&str, &[u8])] = built_in!(
    "byzantine_dvc" "byzantine_prepare" "byzantine_repair" "byzantine_start_view" "client_sessions" "clock" "combined"
    "crash_recovery" "gray_network" "multi_tenant" "reconfiguration" "repair_budget" "scrub" "storage_corruption" "view_change_race"
);

/// Whether this process leaves the built-in seeds out.
static LEFT_OUT: AtomicBool = AtomicBool::new(false);

/// From now on, campaigns of this process begin without the built-in seeds.
pub fn leave_out_built_in() {
    LEFT_OUT.store(true, Ordering::Relaxed);
}

/// The packed seeds of a target, if it has any.
pub fn packed(target: &str) -> Result<Option<Packed>, Error> {
    let file = seeds_of(target);
    if file.is_file() {
        return Packed::read(&file).map(Some);
    }
    // An input of `combined` means the same in `swarm`.
    let target = if target == scenarios::swarm::NAME { "combined" } else { target };
    let built_in = BUILT_IN.iter().find(|(name, _)| *name == target && !LEFT_OUT.load(Ordering::Relaxed));
    let decoded = built_in.map(|(_, bytes)| Packed::decode(bytes)).transpose();
    decoded.map_err(|error| Error::Internal(format!("the built-in seeds of {target}: {error}")))
}

/// The folders with the seeds of one target, in the format of libFuzzer.
pub struct SeedCorpus {
    folders: Vec<PathBuf>,
}

impl SeedCorpus {
    /// Finds the seeds of a target whose corpus is `corpus`. A packed file is unpacked below `scratch`, because libFuzzer
    /// reads only folders.
    pub fn find(target: &str, corpus: &Path, scratch: &Path) -> Result<Self, Error> {
        let unpacked = packed(target)?.map(|packed| unpack(&packed, scratch.join(target))).transpose()?;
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
fn unpack(packed: &Packed, folder: PathBuf) -> Result<PathBuf, Error> {
    let failed = |error: &std::io::Error| {
        Error::io("unpack seeds into", &folder, error, "make room for temporary files, or set TMPDIR to another folder")
    };
    std::fs::create_dir(&folder).map_err(|error| failed(&error))?;
    for (name, bytes) in &packed.inputs {
        std::fs::write(folder.join(name), bytes).map_err(|error| failed(&error))?;
    }
    Ok(folder)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_target_has_seeds() {
        for target in scenarios::TARGETS {
            assert!(packed(target.name).unwrap().is_some_and(|seeds| seeds.inputs.len() > 10), "{}", target.name);
        }
    }
}
