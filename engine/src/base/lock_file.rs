//! Looks in a project's `Cargo.lock` for a second copy of `vopr-properties`. The macros of that copy would check nothing.

use std::path::{Path, PathBuf};

use serde::Deserialize;

use crate::base::error::Error;
use crate::base::{files, text};

const PACKAGE: &str = "vopr-properties";

#[derive(Deserialize)]
struct LockFile {
    package: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    source: Option<String>,
}

/// Checks the workspace from which Cargo has started this program, or else the one around the current folder.
pub fn check_one_copy_of_properties() -> Result<(), Error> {
    let folder = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from).or_else(|| std::env::current_dir().ok());
    let mut files = folder.iter().flat_map(|folder| folder.ancestors()).map(|folder| folder.join("Cargo.lock"));
    let Some(file) = files.find(|file| file.is_file()) else { return Ok(()) };
    // Cargo itself reports a lock file that it cannot read.
    let sources = sources(&file).unwrap_or_default();
    if sources.len() < 2 {
        return Ok(());
    }
    Err(Error::usage(format!(
        "{} has {PACKAGE} from {}, and only the assertions of vopr's own copy would be checked; \
         take {PACKAGE} from the same source as vopr",
        text::path(&file),
        text::printable(&sources.join(" and from "))
    )))
}

fn sources(file: &Path) -> Option<Vec<String>> {
    let text = files::read_toml(file, "a lock file").ok()?;
    // Parsing takes longer than a short command.
    text.matches(&format!("name = \"{PACKAGE}\"")).nth(1)?;
    let copies = toml::from_str::<LockFile>(&text).ok()?.package.into_iter().filter(|it| it.name == PACKAGE);
    Some(copies.map(|copy| copy.source.unwrap_or_else(|| "a path".to_string())).collect())
}
