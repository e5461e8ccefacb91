//! What the suites of one `vopr run` have tested. Each share adds its row to a file of the first process.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::Write;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::share;
use engine::base::error::Error;

/// The results of one suite.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct SuiteRow {
    pub suite: String,
    pub seed: String,
    pub runs: u64,
    pub passed: u64,
    pub known: u64,
    /// The scenarios that have run, by whether they have tested their subject.
    pub tested: Vec<String>,
    pub untested: Vec<String>,
    /// How many of the tested ones have reached their subject in less than half of their runs, because of known bugs.
    pub hardly_tested: usize,
    /// The mechanisms that known bugs keep from ever working.
    pub never_working: Vec<String>,
}

pub(crate) fn add(row: &SuiteRow) -> Result<(), Error> {
    let Some(path) = share::own().and_then(|share| share.rows.as_ref()) else { return Ok(()) };
    let write = |mut file: File| writeln!(file, "{}", serde_json::to_string(row)?);
    File::options()
        .append(true)
        .open(path)
        .and_then(write)
        .map_err(|error| Error::io("write", path, &error, "make room"))
}

pub(crate) fn read(path: &Path) -> Result<Vec<SuiteRow>, Error> {
    let parse = |text: String| Ok(text.lines().map(serde_json::from_str).collect::<Result<_, _>>()?);
    fs::read_to_string(path).and_then(parse).map_err(|error| Error::io("read", path, &error, "try again"))
}

/// The scenarios that no suite has tested.
pub(crate) fn tested_nowhere(rows: &[SuiteRow]) -> BTreeSet<&str> {
    let untested = rows.iter().flat_map(|row| &row.untested);
    untested.filter(|name| rows.iter().all(|row| !row.tested.contains(name))).map(String::as_str).collect()
}
