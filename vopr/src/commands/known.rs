//! `vopr known add`: writes the causes of failure files into a list of known bugs.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde_json::{Value, json};

use crate::arguments::known::KnownArguments;
use crate::arguments::limits::LimitArguments;
use crate::arguments::{Common, Printed};
use crate::commands::failure::{kmb_files, read_kmb};
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::terminal::{DOUBTFUL, styled};
use engine::base::{exit, files, format, terminal};
use engine::cases::cause::Cause;
use engine::cases::crash;
use engine::process::needed::cause_of_file;
use engine::process::replay_worker::{Ended, ReplayWorker};
use engine::stored::known::{self, Day, Known, KnownBug};
use engine::stored::stalls::{UNMARKED_STALL, is_unmarked_stall};
use engine::systems::SystemEntry;
use sim::invariants::{diagnosis, guarantees, no_panic, property};

/// What `vopr known` does.
#[derive(Subcommand)]
pub(crate) enum Command {
    /// Replay failure files, and add their signatures to the file that --known names [default: known.toml]
    Add(Add),
}

/// The arguments of `vopr known add`.
#[derive(Args)]
#[command(after_help = "\
Examples:
  vopr known add failures/failure-20261218-025723.kmb --reason 'issue 417'
  vopr known add failures/ --reason 'found before the CI check was on' --expires 2027-06-01")]
pub(crate) struct Add {
    /// .kmb files, and folders of them
    #[arg(required = true, value_name = "FILE")]
    from: Vec<PathBuf>,
    /// Why the bugs are known, such as the number of an issue
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// The day on which the entries expire, as YYYY-MM-DD; vopr then rejects them
    #[arg(long, value_name = "DAY", value_parser = known::parse_day)]
    expires: Option<Day>,
    #[command(flatten)]
    known: KnownArguments,
    #[command(flatten)]
    limits: LimitArguments,
}

/// Runs the command.
pub(crate) fn run(common: &Common, Command::Add(arguments): &Command) -> Result<u8, Error> {
    let path = match &arguments.known.files()[..] {
        [] => PathBuf::from("known.toml"),
        [path] => path.clone(),
        _ => return Err(Error::usage("the entries go into one file; name only that one with --known")),
    };
    let mut judge = ReplayWorker::of_this_program(arguments.limits.of_a_run())?;
    let mut causes = Vec::new();
    for file in kmb_files(&arguments.from)? {
        let kmb = read_kmb(&file)?;
        let system = SystemEntry::find(&kmb.case.system)?;
        let run = judge.run(&kmb.case)?;
        let cause = match run.ended {
            Ended::Violated(cause) => cause_of_file(&mut judge, &kmb, cause, run.digest)?,
            Ended::Passed => return Err(refused(&file, "its run breaks no invariant")),
            Ended::Died(how) => crash::cause_in(&how).ok_or_else(|| {
                refused(&file, &format!("its process dies ({how}), but not at a crash in the code of the system"))
            })?,
        };
        if is_unmarked_stall(&cause.invariant, &cause.rule) {
            return Err(refused(&file, UNMARKED_STALL));
        }
        causes.push((file, system, cause, kmb.case.bugs.clone()));
    }
    let report = add(&path, causes, arguments)?;
    report.print(common.format).map(|()| exit::CLEAN)
}

/// A failure file, with its system, its cause and its planted bugs.
type Replayed = (PathBuf, &'static SystemEntry, Cause, Vec<String>);

/// Appends the causes that the list lacks. Another `known add` waits meanwhile, or one would overwrite the other's entries.
fn add<'a>(path: &'a Path, causes: Vec<Replayed>, arguments: &Add) -> Result<Report<'a>, Error> {
    let cannot = |error| Error::io("write", path, &error, "name another file with --known");
    // All links to one list share a lock.
    let target = path.canonicalize().ok().filter(|it| it.is_file()).unwrap_or_else(|| path.to_path_buf());
    let _lock = files::lock_folder_of(&target).map_err(cannot)?;
    let mut text = if path.exists() { files::read_to_edit(path, "a list of known bugs")? } else { String::new() };
    let (mut report, name) = (Report { path, files: Vec::new(), told: String::new() }, format::path(path));
    for (file, system, cause, bugs) in causes {
        let is_new = !Known::parse(system, &text, &name)?.covers(&cause);
        if is_new {
            known::append(
                &mut text,
                &KnownBug::of(&system.wording().cause(&cause), &arguments.reason),
                arguments.expires,
            );
            // What is written can be read: the reason is not empty, and the day is not over.
            let written = Known::parse(system, &text, &name);
            if !written.map_err(|error| Error::usage(format!("{error}; nothing was added")))?.covers(&cause) {
                return Err(refused(&file, &format!("no entry can name its rule; list its id, {}", cause.id())));
            }
            report.told += &added(system, &cause);
            if !bugs.is_empty() {
                let (file, bugs) = (format::path(&file), format::printable(&bugs.join(", ")));
                let hides = "its entry also hides a real bug with the same signature";
                terminal::tell(&format!("{} {file} has the planted bug {bugs}; {hides}", styled(DOUBTFUL, "warning:")));
            }
        }
        report.files.push((file, cause, is_new));
    }
    if report.added() > 0 {
        files::write(&target, Existing::Edit, text.as_bytes()).map_err(cannot)?;
    }
    Ok(report)
}

/// The lines about a new entry.
fn added(system: &SystemEntry, cause: &Cause) -> String {
    let mut text = format!("added {}\n", format::printable(&system.wording().cause(cause).to_string()));
    if is_broad(cause) {
        text += "    this signature names no event, so its entry also hides any other bug that breaks the same rule\n";
    }
    text
}

/// Whether the cause names only a symptom. The rule of a panic, a crash or a property names a place in the code.
fn is_broad(cause: &Cause) -> bool {
    let names_a_place =
        [no_panic::NAME, guarantees::HARDENING, crash::NAME, property::NAME].contains(&&*cause.invariant);
    cause.step.is_none() && diagnosis::split(&cause.rule).1.is_none() && !names_a_place
}

fn refused(file: &Path, why: &str) -> Error {
    Error::usage(format!("{}: {why}; nothing was added, leave this file out", format::path(file)))
}

struct Report<'a> {
    path: &'a Path,
    /// Each failure file with its cause, and whether that was added.
    files: Vec<(PathBuf, Cause, bool)>,
    /// The lines about the new entries.
    told: String,
}

impl Report<'_> {
    fn added(&self) -> usize {
        self.files.iter().filter(|(.., is_new)| *is_new).count()
    }
}

impl Printed for Report<'_> {
    fn human(&self) -> String {
        let (added, files) = (
            terminal::count(self.added(), "signature", "signatures"),
            terminal::count(self.files.len(), "file", "files"),
        );
        format!("{}{added} added to {}, from {files}\n", self.told, format::path(self.path))
    }

    fn json(&self) -> Value {
        let file = |(file, cause, is_new): &(PathBuf, Cause, bool)| json!({ "file": file.to_string_lossy(), "id": cause.id(), "cause": cause, "added": is_new });
        json!({
            "version": terminal::JSON_VERSION, "command": "known add", "known": self.path.to_string_lossy(),
            "files": self.files.iter().map(file).collect::<Vec<_>>(),
        })
    }

    fn compact(&self) -> String {
        let line = |(file, cause, is_new): &(PathBuf, Cause, bool)| {
            format!("{} {} {}\n", cause.id(), if *is_new { "added" } else { "known" }, format::path(file))
        };
        self.files.iter().map(line).collect()
    }
}
