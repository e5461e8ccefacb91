//! A `[[suite]]` table of `vopr.toml`: one of the systems of a project, and what it runs.

use std::collections::BTreeMap;
use std::path::PathBuf;

/// docs/reference/commands.md has the keys. Paths are relative to the current directory, or absolute.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "the manual describes the keys")]
pub struct Suite {
    /// The file and the line of the table, for errors.
    pub place: String,
    pub name: String,
    pub about: Option<String>,
    pub system: String,
    pub known: Option<Vec<PathBuf>>,
    pub scenarios: Option<Vec<String>>,
    pub extra: Vec<String>,
    pub files: BTreeMap<String, PathBuf>,
    /// The key `runs`.
    pub percent: u64,
    /// The key `search`.
    pub is_searched: bool,
    /// The scenarios of each mechanism that its system does not have.
    pub lacks: BTreeMap<String, Vec<String>>,
    pub build: Option<String>,
}
