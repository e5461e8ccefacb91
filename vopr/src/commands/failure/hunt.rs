//! `vopr hunt`: runs a failure file again with other versions of the library that it is about.
//!
//! Cargo builds the crate in the current folder with each version, and the program in it runs the file. So the system can be
//! one's own, in a crate that `vopr new` began. `Cargo.lock` is afterwards as it was before.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::Ordering;

use clap::Args;
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::project::Project;
use engine::base::table::Table;
use engine::base::terminal::{self, tell};
use engine::base::{exit, files, format};
use serde_json::{Value, json};

use crate::arguments::{Common, Format, stop_at_interrupt};
use crate::commands::failure::read_kmb;

/// The arguments of `vopr hunt`.
#[derive(Args)]
#[command(after_help = "\
Examples, in the folder of a crate with a system of its own:
  vopr hunt failure.kmb 0.9.22 0.9.23 0.9.24 0.9.25 --package openraft
  vopr hunt failure.kmb 0.6.0 0.7.0 -- --features raft       with options for `cargo run`")]
pub(crate) struct Arguments {
    /// The .kmb file
    file: PathBuf,
    /// The versions to try, in order. Each must satisfy the library's version requirement in Cargo.toml
    #[arg(required = true, value_name = "VERSION")]
    versions: Vec<String>,
    /// The library [default: the name of the system]
    #[arg(long, value_name = "NAME")]
    package: Option<String>,
    /// Options for `cargo run`
    #[arg(last = true, value_name = "OPTIONS")]
    cargo: Vec<OsString>,
}

/// What a version shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shown {
    Same,
    Other,
    Nothing,
    Changed,
    CutOff,
    Undecided,
    Died,
    NotBuilt,
}

impl Shown {
    /// Reads what `vopr repro --format json` printed.
    fn of(output: &[u8]) -> Shown {
        let document = serde_json::from_slice::<Value>(output).unwrap_or_default();
        match document["result"].as_str() {
            Some("same_violation_same_digest" | "same_violation_other_digest" | "violation") => Shown::Same,
            Some("other_violation") => Shown::Other,
            Some("no_violation" | "none") => Shown::Nothing,
            Some("simulator_changed") => Shown::Changed,
            Some("cut_off") => Shown::CutOff,
            Some("undecided") => Shown::Undecided,
            Some(_) => Shown::Died,
            None => Shown::NotBuilt,
        }
    }

    /// Its name in JSON, and the words for people.
    fn names(self) -> (&'static str, &'static str) {
        match self {
            Shown::Same => ("violation", "the violation"),
            Shown::Other => ("other_violation", "another violation"),
            Shown::Nothing => ("no_violation", "no violation"),
            Shown::Changed => ("simulator_changed", "no violation, but the simulator has changed"),
            Shown::CutOff => ("cut_off", "the run was not checked to its end"),
            Shown::Undecided => ("undecided", "no violation, but the run has not tested the bug"),
            Shown::Died => ("died", "the process died"),
            Shown::NotBuilt => ("not_built", "Cargo cannot build or choose it, see above"),
        }
    }
}

/// The lock file as it was, which it is again in the end.
struct LockFile {
    path: PathBuf,
    before: Option<Vec<u8>>,
}

impl LockFile {
    fn find() -> Result<Self, Error> {
        let project = cargo().args(["locate-project", "--workspace", "--message-format", "plain"]).output();
        let project = project.map_err(|error| Error::Io(format!("cannot start cargo: {error}; install Rust")))?;
        let manifest = String::from_utf8_lossy(&project.stdout);
        if !project.status.success() {
            return Err(Error::usage("there is no Cargo.toml here; go to the crate that has the system"));
        }
        let path = Path::new(manifest.trim()).with_file_name("Cargo.lock");
        Ok(LockFile { before: std::fs::read(&path).ok(), path })
    }
}

impl Drop for LockFile {
    fn drop(&mut self) {
        let restored = match &self.before {
            Some(bytes) => files::write(&self.path, Existing::Edit, bytes),
            None => std::fs::remove_file(&self.path),
        };
        if let Err(error) = restored {
            tell(&format!("{} is not as it was: {error}", format::path(&self.path)));
        }
    }
}

fn cargo() -> Command {
    Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()))
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let kmb = read_kmb(&arguments.file)?;
    let package = arguments.package.as_deref().unwrap_or(&kmb.case.system);
    let stop = stop_at_interrupt()?;
    let lock = LockFile::find()?;
    let mut shown = Vec::new();
    for version in &arguments.versions {
        tell(&format!("{} {}", format::printable(package), format::printable(version)));
        shown.push((version.as_str(), try_version(arguments, package, version)?));
        if stop.load(Ordering::Relaxed) {
            return Err(Error::usage("stopped"));
        }
    }
    drop(lock);
    report(common, &shown)?;
    if shown.iter().all(|(_, shown)| *shown == Shown::NotBuilt) {
        return Err(Error::usage("none of the versions could be tried"));
    }
    let codes = [
        (Shown::Same, exit::VIOLATION),
        (Shown::CutOff, exit::CUT_OFF),
        (Shown::Changed, exit::CHANGED),
        (Shown::Undecided, exit::UNDECIDED),
    ];
    let worst = codes.into_iter().find(|(wanted, _)| shown.iter().any(|(_, shown)| shown == wanted));
    Ok(worst.map_or(exit::CLEAN, |(_, code)| code))
}

fn try_version(arguments: &Arguments, package: &str, version: &str) -> Result<Shown, Error> {
    let cannot = |error: std::io::Error| Error::Io(format!("cannot start cargo: {error}; install Rust"));
    let chosen = cargo().args(["update", "--quiet", "--precise", version, "--package", package]).status();
    if !chosen.map_err(cannot)?.success() {
        return Ok(Shown::NotBuilt);
    }
    let mut run = cargo();
    // A crate of `vopr new` is optimized without --release, which would build everything again.
    let is_optimized = Project::find()?.and_then(|project| project.command).is_some_and(|it| it == "cargo run --");
    run.arg("run")
        .args((!is_optimized).then_some("--release"))
        .args(&arguments.cargo)
        .args(["--", "--format", "json", "repro"])
        .arg(&arguments.file);
    let output = run.stdin(Stdio::null()).stderr(Stdio::inherit()).output().map_err(cannot)?;
    Ok(Shown::of(&output.stdout))
}

fn report(common: &Common, shown: &[(&str, Shown)]) -> Result<(), Error> {
    match common.format {
        Format::Json => {
            let versions: Vec<_> =
                shown.iter().map(|(version, shown)| json!({"version": version, "result": shown.names().0})).collect();
            terminal::print_json(&json!({"version": terminal::JSON_VERSION, "command": "hunt", "versions": versions}))
        }
        Format::Compact => {
            let lines: Vec<String> =
                shown.iter().map(|(version, shown)| format!("{version} {}", shown.names().0)).collect();
            terminal::print(&(lines.join("\n") + "\n"))
        }
        Format::Human => {
            let mut table = Table::new(["version", "shows"]);
            for (version, shown) in shown {
                table.add_row([*version, shown.names().1]);
            }
            terminal::print(&format!("{table}\n{}", changes(shown)))
        }
    }
}

/// Says between which versions the violation came or went.
fn changes(shown: &[(&str, Shown)]) -> String {
    // If another version shows the violation, the file still works with this simulator.
    let is_judged = |(_, shown): &&(&str, Shown)| matches!(shown, Shown::Same | Shown::Nothing | Shown::Changed);
    let judged: Vec<_> = shown.iter().filter(is_judged).map(|(name, shown)| (name, *shown == Shown::Same)).collect();
    let change = |pair: &[(&&str, bool)]| match pair {
        [(before, false), (after, true)] => Some(format!("it came between {before} and {after}\n")),
        [(before, true), (after, false)] => Some(format!("it went between {before} and {after}\n")),
        _ => None,
    };
    judged.windows(2).filter_map(change).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_versions_between_which_it_changed_are_named() {
        let shown = [
            ("1", Shown::Nothing),
            ("2", Shown::NotBuilt),
            ("3", Shown::Same),
            ("4", Shown::Other),
            ("5", Shown::Same),
            ("6", Shown::Nothing),
        ];
        assert_eq!(changes(&shown), "it came between 1 and 3\nit went between 5 and 6\n");
        assert_eq!(changes(&shown[1..5]), "");
    }

    #[test]
    fn what_repro_prints_is_understood() {
        assert_eq!(Shown::of(br#"{"result":"same_violation_other_digest"}"#), Shown::Same);
        assert_eq!(Shown::of(br#"{"result":"no_violation"}"#), Shown::Nothing);
        assert_eq!(Shown::of(br#"{"result":"simulator_changed"}"#), Shown::Changed);
        assert_eq!((Shown::of(br#"{"result":"died"}"#), Shown::of(b"")), (Shown::Died, Shown::NotBuilt));
    }
}
