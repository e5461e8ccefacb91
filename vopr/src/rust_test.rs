//! Finds the cluster file for a failure that a test with `vopr-test` has saved. That test writes it when it is asked.
//!
//! The place of the failure in the current workspace names the test. Its content decides nothing, since it is untrusted.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::Value;

use crate::commands::named_files::kmb_files;
use crate::line::Line;
use engine::base::error::Error;
use engine::base::{terminal, text};

const REGRESSIONS: &str = "vopr-regressions";

/// `None` if the command line names no file in `PACKAGE/vopr-regressions/CRATE/TEST`.
pub(crate) fn cluster_file(line: &Line) -> Result<Option<PathBuf>, Error> {
    let named =
        ["file", "files"].iter().flat_map(|id| line.values(id)).filter_map(|it| Path::new(it).canonicalize().ok());
    let saved: Vec<_> = named.filter(|path| path.iter().any(|folder| folder == REGRESSIONS)).collect();
    if saved.is_empty() {
        return Ok(None);
    }
    let files = kmb_files(&saved)?;
    let folders = files.iter().filter_map(|file| file.parent());
    let folders = folders.filter(|it| it.ancestors().nth(2).is_some_and(|it| it.ends_with(REGRESSIONS)));
    match Vec::from_iter(folders.collect::<BTreeSet<_>>())[..] {
        [] => Ok(None),
        [folder] => ask(folder),
        _ => Err(Error::usage("these files are of several tests; name those of one, or let `cargo test` replay all")),
    }
}

fn ask(folder: &Path) -> Result<Option<PathBuf>, Error> {
    let name = |levels| folder.ancestors().nth(levels).and_then(Path::file_name).unwrap_or_default().to_string_lossy();
    let (test, package) = (name(0), folder.ancestors().nth(3).unwrap_or(folder));
    // The second cluster of a test has the folder `TEST.2`.
    let numbered = test.rsplit_once('.').and_then(|(test, number)| Some((test, number.parse::<u8>().ok()?)));
    let (test, number) = numbered.unwrap_or((&test, 1));
    let is_name = !test.is_empty() && test.chars().all(|it| it.is_alphanumeric() || "_.#".contains(it));
    let Some(mut words) = options(package, &name(1)).filter(|_| is_name) else { return Ok(None) };
    words.extend(["--", "--exact", &test.replace('.', "::"), "--include-ignored", "--nocapture"].map(String::from));
    let typed = text::printable(&format!("cargo test {}", words.join(" ")));
    terminal::tell(&format!("building the test, which describes its cluster: {typed}"));
    let mut cargo = Command::new("cargo");
    cargo.args(["test", "--quiet"]).args(words).env("VOPR_DESCRIBE", number.saturating_sub(1).to_string());
    cargo.envs(std::env::current_exe().map(|own| ("VOPR_PROGRAM", own))).stderr(Stdio::inherit());
    let printed = cargo.output().map_or_default(|it| String::from_utf8_lossy(&it.stdout).into_owned());
    let file = printed.lines().find_map(|line| line.strip_prefix("vopr cluster ")).map(|file| Some(file.into()));
    file.ok_or_else(|| {
        Error::usage(format!(
            "`{typed}` has run no such test\nhint: if it was renamed, rename its folder; if it needs features, run it \
             once, and name its file in target/debug/vopr-test with --system"
        ))
    })
}

/// The options of Cargo that select a crate of the package in this folder, if the current workspace has it.
fn options(package: &Path, name: &str) -> Option<Vec<String>> {
    let output = Command::new("cargo").args(["metadata", "--no-deps", "--format-version=1"]).output().ok()?;
    let metadata: Value = serde_json::from_slice(&output.stdout).ok()?;
    let is_there = |it: &&Value| {
        let manifest = it["manifest_path"].as_str().and_then(|path| Path::new(path).canonicalize().ok());
        manifest.is_some_and(|manifest| manifest.parent() == Some(package))
    };
    let package = metadata["packages"].as_array()?.iter().find(is_there)?;
    let mut options = vec![format!("--package={}", package["name"].as_str()?)];
    for target in package["targets"].as_array()? {
        let (own, kind) = (target["name"].as_str()?, target["kind"][0].as_str()?);
        let option = if ["test", "bin", "example", "bench"].contains(&kind) {
            format!("--{kind}={own}")
        } else {
            "--lib".into()
        };
        options.extend((own.replace('-', "_") == name).then_some(option));
    }
    (options.len() > 1).then_some(options)
}
