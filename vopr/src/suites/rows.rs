//! Which scenarios the suites of one command have tested. Each share adds its rows to a file of the first process.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::Write;
use std::path::Path;

use super::share;
use engine::base::error::Error;

/// Adds scenarios, each with whether it has tested its subject.
pub(crate) fn add<'a>(mut rows: impl Iterator<Item = (&'a str, bool)>) -> Result<(), Error> {
    let Some(path) = share::own().and_then(|share| share.rows.as_ref()) else { return Ok(()) };
    let write = |mut file: File| rows.try_for_each(|(name, is_tested)| writeln!(file, "{is_tested} {name}"));
    File::options()
        .append(true)
        .open(path)
        .and_then(write)
        .map_err(|error| Error::io("write", path, &error, "make room"))
}

/// The rows of all suites.
#[derive(Default)]
pub(crate) struct Counts {
    pub tested: usize,
    pub untested: usize,
    /// The scenarios that no suite has tested.
    pub nowhere: usize,
}

pub(crate) fn count(path: &Path) -> Result<Counts, Error> {
    let text = fs::read_to_string(path).map_err(|error| Error::io("read", path, &error, "try again"))?;
    let [tested, untested] =
        ["true ", "false "].map(|start| text.lines().filter_map(|line| line.strip_prefix(start)).collect::<Vec<_>>());
    let nowhere: BTreeSet<_> = untested.iter().filter(|name| !tested.contains(name)).collect();
    Ok(Counts { tested: tested.len(), untested: untested.len(), nowhere: nowhere.len() })
}
