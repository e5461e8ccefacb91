//! `vopr repro`: runs a failure file again and reports whether the result is the same.
//!
//! The case runs in a separate process (`here.rs`), because the system under test may abort or hang. A raw input is saved as a
//! `.kmb` file before it is run.

mod attach;
mod here;
mod report;
mod sources;

use std::path::PathBuf;
use std::sync::atomic::AtomicBool;

use clap::Args;
use serde_json::json;

use crate::arguments::known::KnownArguments;
use crate::arguments::limits::LimitArguments;
use crate::arguments::release::ReleaseArguments;
use crate::arguments::{Common, Format, OutputDirectory, SystemArguments};
use crate::commands::failure::guard::{self, Ending, Handed};
use crate::commands::named_files::is_among_regressions;
use engine::base::error::Error;
use engine::base::terminal::{self, DOUBTFUL, count, styled};
use engine::base::verdict::{Asker, Check};
use engine::base::{debugger, exit, format};
use engine::process::subprocess;
use engine::systems::SystemEntry;
use sources::Source;

/// The arguments of `vopr repro`.
#[derive(Args)]
#[command(after_help = "\
Examples:
  vopr repro failures/failure-20261218-025723.kmb --verbose
  vopr repro regressions/                                    are all fixed bugs still fixed?
  vopr repro fuzz/artifacts/byzantine_dvc/crash-0a1b2c       an input that cargo-fuzz saved
  vopr repro crash-0a1b2c --target byzantine_dvc             the same, if its path does not name the target
  gdb -ex run --args vopr repro FILE --break-at 129          stops in the debugger before event 129")]
pub(crate) struct Arguments {
    /// .kmb files, raw inputs of a fuzzer, and folders of them
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Update a file whose violation still occurs, but with a different trace
    #[arg(long, conflicts_with_all = ["target", "break_at", "no_check_invariants"])]
    renew: bool,
    /// Accept that a file no longer fails although its replay is undecided or the simulator has changed, and update the file
    #[arg(long, conflicts_with_all = ["renew", "target", "break_at", "no_check_invariants"])]
    mark_fixed: bool,
    /// If one run without a violation cannot show a fix, as for servers, try this many similar runs, within a quarter of --time-limit
    #[arg(long, value_name = "N", default_value_t = engine::execute::replay::OTHER_SEEDS)]
    other_seeds: u64,
    /// The files are raw inputs (libFuzzer's crash-..., AFL++'s crashes) of this fuzz target [default: the target in their path]
    #[arg(long, value_name = "NAME")]
    target: Option<String>,
    /// Stop before the event with this number: in the debugger that runs vopr, or for servers until you have attached one to a node
    #[arg(long, value_name = "EVENT", conflicts_with = "target", value_parser = clap::value_parser!(u64).range(1..))]
    break_at: Option<u64>,
    /// Only compare the traces; ignore violations
    #[arg(long)]
    no_check_invariants: bool,
    // For raw inputs only. A .kmb file contains the system itself.
    #[command(flatten)]
    system: SystemArguments,
    // For raw inputs, and for another failure that shows in the place of a file's.
    #[command(flatten)]
    output_directory: OutputDirectory,
    // For raw inputs only.
    #[command(flatten)]
    release: ReleaseArguments,
    #[command(flatten)]
    known: KnownArguments,
    #[command(flatten)]
    limits: LimitArguments,
}

impl Arguments {
    /// Whether the command may change the files that it replays.
    fn rewrites(&self) -> bool {
        self.renew || self.mark_fixed
    }
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    if let Some(record) = &common.here {
        let kmb = guard::handed_over()?;
        subprocess::end_with_parent();
        return here::run(common, arguments, &kmb, record.as_deref());
    }
    let sources = sources::of(arguments)?;
    let source = match &sources[..] {
        [source] if arguments.files == [source.path()] => source,
        _ if arguments.break_at.is_some() => return Err(Error::usage("--break-at is about one file")),
        _ => return run_many(common, arguments, &sources),
    };
    if arguments.break_at.is_some() {
        let kmb = source.read(arguments)?;
        // A debugger follows this process, not another one.
        if !SystemEntry::find(&kmb.case.system)?.is_described() {
            debugger::expect(&format::path_argument(&engine::base::text::started_as()))?;
        }
        return here::run(common, arguments, &guard::restored(&kmb)?, None);
    }
    let (code, output) = run_in_another_process(common, arguments, source)?;
    guard::print_output(code, &output)
}

/// Replays each file. One that cannot be replayed keeps no other from it.
fn run_many(common: &Common, arguments: &Arguments, sources: &[Source]) -> Result<u8, Error> {
    let (mut codes, mut documents, mut printed) = (Vec::new(), Vec::new(), Ok(()));
    for source in sources {
        let file = source.path();
        let (code, output) = run_in_another_process(common, arguments, source).unwrap_or_else(|error| {
            terminal::tell_error(&error);
            (error.exit_code(), Vec::new())
        });
        codes.push(code);
        let (name, text) = (format::path(file), String::from_utf8_lossy(&output));
        let text = if text.is_empty() { "error\n" } else { &text };
        printed = printed.and(match common.format {
            Format::Human => terminal::print(&format!("{name}:\n{text}\n")),
            Format::Compact => terminal::print(&format!("{} {name}\n", text.trim_end())),
            Format::Json => {
                let mut document = serde_json::from_str(text).unwrap_or_else(|_| json!({ "result": "error" }));
                document["path"] = json!(file.to_string_lossy());
                documents.push(document);
                Ok(())
            }
        });
    }
    let with = |code| codes.iter().copied().filter(|other| code == *other).count();
    let (clean, failing) = (with(exit::CLEAN), with(exit::VIOLATION));
    let (changed, cut_off) = (with(exit::CHANGED), with(exit::CUT_OFF));
    let undecided = with(exit::UNDECIDED);
    let unless_none = |files, words| if files == 0 { String::new() } else { format!(", {files} {words}") };
    let totals = format!(
        "{}: {failing} failing, {clean} not failing, {} not replayed{}{}{}\n",
        count(sources.len(), "file", "files"),
        sources.len() - clean - failing - changed - cut_off - undecided,
        unless_none(changed, "undecided since the simulator has changed"),
        unless_none(cut_off, "not checked to the end"),
        unless_none(undecided, "undecided"),
    );
    let totals = match common.format {
        Format::Human => terminal::print(&totals),
        Format::Compact => Ok(()),
        Format::Json => {
            terminal::print_json(&json!({ "version": terminal::JSON_VERSION, "command": "repro", "files": documents }))
        }
    };
    let code = terminal::exit_code(failing > 0, [printed, totals])?;
    Ok(if failing > 0 { code } else { codes.into_iter().max().unwrap_or(code) })
}

/// Runs the case of a file in another process. Returns the exit code and the output, which say so if that process dies.
fn run_in_another_process(common: &Common, arguments: &Arguments, source: &Source) -> Result<(u8, Vec<u8>), Error> {
    let kmb = &source.read(arguments)?;
    let record = source.is_raw().then(|| kmb.write_new(&arguments.output_directory.path));
    let record = record.and_then(|written| match written {
        Ok(file) => Some(file),
        Err(error) => {
            // The input itself is safe, and the user wants to see what it does.
            let path = format::path(&arguments.output_directory.path);
            terminal::tell(&format!("{} no .kmb file in {path}: {error}", styled(DOUBTFUL, "warning:")));
            None
        }
    });
    let handed = Handed {
        record: record.as_deref().or(arguments.rewrites().then_some(source.path())),
        is_regression: !source.is_raw() && is_among_regressions(source.path()),
    };
    let ending = guard::start(kmb, handed, arguments.limits.of_a_run(), &AtomicBool::new(false))?;
    let how = match ending {
        Ending::Exited(code, output) => {
            // If nothing is wrong, the file is not needed.
            if let Some(file) = record.filter(|_| ![exit::VIOLATION, exit::CUT_OFF].contains(&code)) {
                let _ = std::fs::remove_file(file);
            }
            return Ok((code, output));
        }
        Ending::Exceeded(excess) => excess.to_string(),
        Ending::Died(how) => how,
    };
    let known = arguments.known.resolve(SystemEntry::find(&kmb.case.system)?)?;
    // A crash that comes before the violation of a file does not show that the violation is gone.
    let entry = known.of_death(&how).filter(|_| kmb.expected.is_none() && !handed.is_regression);
    let code = entry.map_or(Check::Violated, |_| Check::Excused).exit_code(Asker::Replay);
    // As for any other known bug, the file of a raw input is not needed.
    if let Some(file) = record.as_ref().filter(|_| entry.is_some()) {
        let _ = std::fs::remove_file(file);
    }
    let file = record.filter(|_| entry.is_none());
    Ok((code, report::died(common, kmb, file.as_deref(), &how, entry)?.into_bytes()))
}
