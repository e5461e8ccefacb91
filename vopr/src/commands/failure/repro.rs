//! `vopr repro`: runs a failure file again and reports whether the result is the same.
//!
//! The case runs in a separate process, because the system under test may abort or hang. A raw input is saved as a
//! `.kmb` file before it is run.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use anstyle::Style;
use clap::Args;
use scenarios::Release;
use serde_json::json;
use sim::{Case, Outcome, Step, Verdict, Violation};

use crate::arguments::known::KnownArguments;
use crate::arguments::limits::LimitArguments;
use crate::arguments::release::ReleaseArguments;
use crate::arguments::{Common, Format, OutputDirectory, SystemArguments};
use crate::commands::failure::guard;
use crate::commands::failure::{kmb_files, read_kmb};
use engine::base::error::Error;
use engine::base::terminal;
use engine::base::terminal::{BAD, DOUBTFUL, GOOD, count, styled};
use engine::base::{debugger, exit, files, format, printed, run_time};
use engine::cases::cause::{Cause, Stepped};
use engine::cases::revision::{self, REVISION};
use engine::cases::seeds;
use engine::entry::fuzz_entry;
use engine::process::subprocess::{self, Ending};
use engine::search::corpus;
use engine::search::targets::Target;
use engine::stored::comparison::Comparison;
use engine::stored::description;
use engine::stored::kmb::{FILE_BYTES_MAX, KmbFile, Origin, read_bounded};
use engine::systems::{Engine, Wording};

/// The arguments of `vopr repro`.
#[derive(Args)]
#[command(after_help = "\
Examples:
  vopr repro failures/failure-20261218-025723.kmb --verbose
  vopr repro regressions/                                    are all fixed bugs still fixed?
  vopr repro crash-0a1b2c --target byzantine_dvc             an input that cargo-fuzz saved
  gdb -ex run --args vopr repro FILE --break-at 129          stops in the debugger before event 129")]
pub(crate) struct Arguments {
    /// .kmb files and folders of them, or with --target raw inputs of a fuzzer
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// If a file's violation is still there on another trace, store that trace in the file
    #[arg(long, conflicts_with_all = ["target", "break_at", "no_check_invariants"])]
    renew: bool,
    /// The file is a raw input (libFuzzer's crash-..., one of AFL++'s crashes) of this fuzz target
    #[arg(long, value_name = "NAME")]
    target: Option<String>,
    /// Stop in the debugger that runs this command, before the event with this number
    #[arg(long, value_name = "EVENT", conflicts_with = "target", value_parser = clap::value_parser!(u64).range(1..))]
    break_at: Option<u64>,
    /// Only compare the traces; ignore violations
    #[arg(long)]
    no_check_invariants: bool,
    // For raw inputs only. A .kmb file contains the system itself.
    #[command(flatten)]
    system: SystemArguments,
    // For raw inputs only.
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

fn style(comparison: Comparison) -> Style {
    match comparison {
        Comparison::Same | Comparison::New => BAD,
        Comparison::OtherTrace | Comparison::OtherViolation => DOUBTFUL,
        Comparison::NoViolation | Comparison::StillNone => GOOD,
    }
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    if let Some(record) = &common.here {
        let kmb = guard::handed_over()?;
        subprocess::end_with_parent();
        let Some((release, earlier)) = earlier_meaning(arguments, &kmb)? else {
            return run_here(common, arguments, &kmb, record.as_deref());
        };
        terminal::tell(&format!(
            "the input passes as it is read today, but had other actions in the release {}, and these are run",
            release.name()
        ));
        return run_here(common, arguments, &earlier, record.as_deref());
    }
    if arguments.target.is_none() && !arguments.system.bugs.is_empty() {
        return Err(Error::usage("a .kmb file says itself which bugs are on; --bug is for raw inputs, with --target"));
    }
    if arguments.target.is_none() && arguments.release.written_by.is_some() {
        return Err(Error::usage("a .kmb file has its actions itself; --written-by is for raw inputs, with --target"));
    }
    let file = match &arguments.files[..] {
        [file] if !file.is_dir() => file,
        _ if arguments.break_at.is_some() => return Err(Error::usage("--break-at is about one file")),
        _ => return run_many(common, arguments),
    };
    if arguments.break_at.is_some() {
        let kmb = read(arguments, file)?;
        // A debugger follows this process, not another one.
        debugger::expect(format::program())?;
        return run_here(common, arguments, &kmb, None);
    }
    let (code, output) = run_in_another_process(common, arguments, file)?;
    guard::print_output(code, &output)
}

/// Replays each file. One that cannot be replayed keeps no other from it.
fn run_many(common: &Common, arguments: &Arguments) -> Result<u8, Error> {
    let files = if arguments.target.is_some() { raw_files(&arguments.files)? } else { kmb_files(&arguments.files)? };
    let (mut codes, mut documents, mut printed) = (Vec::new(), Vec::new(), Ok(()));
    for file in &files {
        let (code, output) = run_in_another_process(common, arguments, file).unwrap_or_else(|error| {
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
    let totals = format!(
        "{}: {failing} failing, {clean} not failing, {} not replayed\n",
        count(files.len(), "file", "files"),
        files.len() - clean - failing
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

/// The raw inputs among these files and in these folders.
fn raw_files(paths: &[PathBuf]) -> Result<Vec<PathBuf>, Error> {
    let found = corpus::read(paths)?;
    match (found.skipped.first(), found.inputs.is_empty()) {
        (Some(why), _) => Err(Error::usage(format::printable(why))),
        (None, true) => Err(Error::usage("there is no input to replay; check the path")),
        (None, false) => Ok(found.inputs.into_iter().map(|input| input.path).collect()),
    }
}

/// Reads a failure file or a raw input whose case can be run.
fn read(arguments: &Arguments, file: &Path) -> Result<KmbFile, Error> {
    let kmb = match &arguments.target {
        Some(target) => read_raw(arguments, target, file)?,
        None => read_kmb(file)?,
    };
    if let Some(named) = arguments.system.other_than(&kmb.case.system) {
        let (file, own) = (format::path(file), format::printable(&kmb.case.system));
        terminal::tell(&format!("warning: {file} is replayed on its own system, {own}, and not on {named}"));
    }
    Engine::for_case(&kmb.case).map(|_| kmb)
}

/// At most so many other seeds are tried.
const SEEDS_MAX: u64 = 200;

/// Looks for the violation of a file under other seeds, for a quarter of the time that this process may take. Returns how many
/// were tried, and the file with the one that shows it.
fn other_seeds(kmb: &KmbFile, arguments: &Arguments) -> Result<(u64, Option<KmbFile>), Error> {
    let (mut engine, mut other) = (Engine::for_case(&kmb.case)?, kmb.clone());
    let mut tried = 0;
    while tried < SEEDS_MAX && run_time::used() < arguments.limits.of_a_run().time_of_a_run() / 4 {
        other.case.seed = seeds::mix(kmb.case.seed, "again", tried);
        tried += 1;
        if kmb.is_reproduced_by(&engine.run_with_step(&other.case, false)) {
            return Ok((tried, Some(other)));
        }
    }
    Ok((tried, None))
}

/// An input does not say which release wrote it. Returns the case that a raw input was in an earlier release, if that one fails
/// and today's does not.
fn earlier_meaning(arguments: &Arguments, kmb: &KmbFile) -> Result<Option<(Release, KmbFile)>, Error> {
    let (Some(target), None, Origin::Fuzz { input, .. }) =
        (&arguments.target, arguments.release.written_by, &kmb.origin)
    else {
        return Ok(None);
    };
    let mut engine = Engine::for_case(&kmb.case)?;
    let target = Target::find(engine.system(), target, None)?;
    let mut fails = |case: &Case| matches!(engine.run(case, false).verdict, Verdict::Violated(_));
    let cases = Release::ALL
        .iter()
        .filter_map(|release| Some((*release, target.case_of(*release, &kmb.case.bugs, input).ok()?)));
    let earlier =
        cases.filter(|(_, case)| *case != kmb.case).find(|(_, case)| fails(case)).filter(|_| !fails(&kmb.case));
    Ok(earlier.map(|(release, case)| (release, KmbFile::new(case, &kmb.system_version, kmb.origin.clone(), None))))
}

/// The file, whose run goes on past those newer rules that it breaks. So it shows what it was kept for.
fn past_newer_rules(kmb: &KmbFile, engine: &mut Engine) -> KmbFile {
    let mut kmb = kmb.clone();
    let added = revision::added_since(kmb.revision);
    if !added.is_empty() {
        let mut case = kmb.case.clone();
        case.ignored.extend(added.iter().map(ToString::to_string));
        let broken = engine.run(&case, false).ignored;
        let new: Vec<_> = broken.into_iter().filter(|rule| !kmb.case.ignored.contains(rule)).collect();
        kmb.case.ignored.extend(new);
    }
    kmb
}

fn run_here(common: &Common, arguments: &Arguments, kmb: &KmbFile, record: Option<&Path>) -> Result<u8, Error> {
    let mut engine = Engine::for_case(&kmb.case)?;
    let kmb = &past_newer_rules(kmb, &mut engine);
    let known = arguments.known.resolve(engine.system())?;
    if let Some(event) = arguments.break_at {
        engine.pause_before(event, debugger::stop);
    }
    let mut run = |case: &Case| {
        if common.verbose {
            printed::recorded(|| engine.run_with_step(case, true))
        } else {
            Ok(engine.run_with_step(case, false))
        }
    };
    let mut outcome = run(&kmb.case)?;
    // With another revision of the simulator the plan may take another course, and miss a bug that is still there.
    let withdrawn = description::withdrawn(&kmb.case);
    let is_doubtful = Comparison::of_file(kmb, &outcome) == Comparison::NoViolation
        && kmb.revision != Some(REVISION)
        && withdrawn.is_empty()
        && !arguments.no_check_invariants
        && arguments.break_at.is_none();
    let (tried, reseeded) = if is_doubtful { other_seeds(kmb, arguments)? } else { (0, None) };
    if let Some(other) = &reseeded {
        outcome = run(&other.case)?;
    }
    let comparison = Comparison::of_file(kmb, &outcome);
    let violation = match &outcome.verdict {
        Verdict::Violated(violation) if !arguments.no_check_invariants => Some(violation),
        _ => None,
    };
    let cause = violation.and_then(|_| Cause::of(&outcome));
    let known = violation.and_then(|_| known.ends(&outcome));
    let is_recorded = match comparison {
        Comparison::New => !arguments.renew && known.is_none(),
        Comparison::Same | Comparison::OtherTrace => arguments.renew,
        _ => false,
    };
    let record = record.filter(|_| is_recorded);
    let recorded = record.map_or(Ok(()), |file| record_outcome(reseeded.as_ref().unwrap_or(kmb), &outcome, file));
    let printed = match common.format {
        Format::Json => terminal::print_json(&json!({
            "version": terminal::JSON_VERSION, "command": "repro", "name": kmb.name(), "result": comparison.name(),
            "file": record.map(Path::to_string_lossy), "digest": format!("{:016x}", outcome.digest),
            "same_digest": kmb.digest == Some(outcome.digest),
            "violation": violation.map(engine::cases::violation::Violation::from), "events": outcome.events,
            "cause": cause.as_ref().map(Cause::id), "step": cause.as_ref().map(|cause| &cause.step), "known": known,
            "other_seeds": tried, "other_seed": reseeded.as_ref().map(|other| other.case.seed.to_string()),
            "ignored": outcome.ignored, "committed": outcome.committed, "virtual_nanoseconds": outcome.time,
        })),
        Format::Compact => terminal::print(&format!(
            "{} {}{}\n",
            kmb.name(),
            comparison.name(),
            if known.is_some() { " known" } else { "" }
        )),
        Format::Human => {
            let mut text = String::new();
            if common.verbose {
                text.extend(engine.story(format::notable).into_iter().map(|line| line + "\n"));
            }
            versions(kmb, &engine, &mut text);
            text.push_str(&withdrawn);
            if is_doubtful {
                let _ = writeln!(
                    text,
                    "another revision of the simulator wrote the file, and its own seed shows no violation; {} tried",
                    count(tried as usize, "other seed was", "other seeds were")
                );
            }
            describe(kmb, &outcome, &mut text);
            if arguments.no_check_invariants {
                text.push_str(traces(kmb, &outcome));
            } else {
                if let Some(violation) = violation {
                    explain(violation, outcome.step, engine.system().wording(), &mut text);
                }
                if let Some(cause) = kmb.cause().filter(|_| comparison == Comparison::OtherViolation) {
                    let _ = writeln!(
                        text,
                        "the file has {}",
                        format::printable(&engine.system().wording().cause(&cause).to_string())
                    );
                }
                if let Some(entry) = known {
                    let _ = writeln!(text, "a known cause, so no failure: {}", format::printable(&entry.reason));
                }
                let words = match comparison {
                    _ if reseeded.is_some() => "reproduced: the same violation under another seed",
                    Comparison::NoViolation if !withdrawn.is_empty() => "not reproduced: no violation without that bug",
                    _ if is_doubtful => "not reproduced: the bug is gone, or this plan misses it now",
                    _ => comparison.words(),
                };
                let _ = writeln!(text, "{}", styled(style(comparison), words));
            }
            if let Some(file) = record {
                let _ = writeln!(text, "    {}", format::replay(file));
            }
            terminal::print(&text)
        }
    };
    terminal::exit_code(violation.is_some() && known.is_none(), [recorded, printed])
}

/// How the traces compare, in a line.
fn traces(kmb: &KmbFile, outcome: &Outcome) -> &'static str {
    match kmb.digest {
        None => "the file has no digest to compare with; invariants were not checked\n",
        Some(digest) if digest == outcome.digest => "the same digest; invariants were not checked\n",
        Some(_) => "another trace than the one in the file; invariants were not checked\n",
    }
}

/// Runs the case of a file in another process. Returns the exit code and the output, which say so if that process dies.
fn run_in_another_process(common: &Common, arguments: &Arguments, file: &Path) -> Result<(u8, Vec<u8>), Error> {
    let kmb = &read(arguments, file)?;
    let record = arguments.target.is_some().then(|| kmb.write_new(&arguments.output_directory.path));
    let record = record.and_then(|written| match written {
        Ok(file) => Some(file),
        Err(error) => {
            // The input itself is safe, and the user wants to see what it does.
            let path = format::path(&arguments.output_directory.path);
            terminal::tell(&format!("{} no .kmb file in {path}: {error}", styled(DOUBTFUL, "warning:")));
            None
        }
    });
    let ending = guard::start(
        kmb,
        record.as_deref().or(arguments.renew.then_some(file)),
        arguments.limits.of_a_run(),
        &AtomicBool::new(false),
    )?;
    let how = match ending {
        Ending::Exited(code, output) => {
            // If nothing is wrong, the file is not needed.
            if let Some(file) = record.filter(|_| code != exit::VIOLATION) {
                let _ = std::fs::remove_file(file);
            }
            return Ok((code, output));
        }
        Ending::Exceeded(excess) => excess.to_string(),
        Ending::Died(status) => status.to_string(),
    };
    Ok((exit::VIOLATION, died(common, kmb, record.as_deref(), &how)?.into_bytes()))
}

/// The report that the process that ran the case has died.
fn died(common: &Common, kmb: &KmbFile, file: Option<&Path>, how: &str) -> Result<String, Error> {
    match common.format {
        Format::Json => terminal::json_line(&json!({
            "version": terminal::JSON_VERSION, "command": "repro", "name": kmb.name(), "result": "died",
            "how": how, "file": file.map(Path::to_string_lossy),
        })),
        Format::Compact => Ok(format!("{} died\n", kmb.name())),
        Format::Human => {
            let mut text = format!("{}: {how}\n", styled(BAD, "the system, or vopr, died at it"));
            if let Some(file) = file {
                let _ = writeln!(text, "    {}", format::replay(file));
            }
            Ok(text)
        }
    }
}

/// Writes the outcome into the file of a raw input, or into one that is renewed.
fn record_outcome(kmb: &KmbFile, outcome: &Stepped, file: &Path) -> Result<(), Error> {
    let kmb = KmbFile::new(kmb.case.clone(), &kmb.system_version, kmb.origin.clone(), Some(outcome));
    let bytes = kmb.encode().map_err(|error| Error::Internal(error.to_string()))?;
    files::write_named(file, &bytes).map_err(|error| Error::io("write", file, &error, "make room"))
}

/// Converts a raw input of a fuzzer to a failure file that expects nothing.
fn read_raw(arguments: &Arguments, target: &str, path: &Path) -> Result<KmbFile, Error> {
    let (system, bugs) = arguments.system.resolve()?;
    let target = Target::find(system, target, None)?;
    let input = read_bounded(path).map_err(|error| Error::io("read", path, &error, "check the path"))?;
    if input.len() > FILE_BYTES_MAX {
        let path = format::path(path);
        return Err(Error::usage(format!("{path}: larger than {FILE_BYTES_MAX} bytes, so no fuzzer's input")));
    }
    terminal::tell(&fuzz_entry::replayed_on(
        system,
        &input,
        &arguments.output_directory.path,
        arguments.system.was_named(),
    )?);
    let case = match arguments.release.written_by {
        Some(release) => target.case_of(release, &bugs, &input)?,
        None => target.case(&bugs, &input),
    };
    Ok(KmbFile::new(case, system.version, Origin::Fuzz { target: target.name, input }, None))
}

/// Reports whether the file is from another version, because the result may differ then.
fn versions(kmb: &KmbFile, engine: &Engine, text: &mut String) {
    let system = engine.system();
    if kmb.system_version != system.version {
        let name = system.name;
        let _ = writeln!(text, "the file is about {name} {}; this is {name} {}", kmb.system_version, system.version);
    }
    if kmb.vopr_version != env!("CARGO_PKG_VERSION") {
        let _ = writeln!(text, "the file is from vopr {}; this is {}", kmb.vopr_version, env!("CARGO_PKG_VERSION"));
    }
}

fn describe(kmb: &KmbFile, outcome: &Outcome, text: &mut String) {
    let _ = writeln!(
        text,
        "{} events, {} of virtual time, {} committed, {} actions done, {} skipped, digest {:016x}",
        outcome.events,
        format::time(outcome.time),
        count(outcome.committed as usize, "request", "requests"),
        outcome.actions_done,
        outcome.actions_skipped,
        outcome.digest
    );
    // A minimized plan is too short for the marks of its scenario.
    if let (Verdict::Vacuous(missing), None) = (&outcome.verdict, &kmb.expected) {
        let _ = writeln!(text, "the run proves nothing: it did not show {missing:?}");
    }
    for entry in &outcome.ignored {
        let _ = writeln!(text, "ignored, as when it was found: {}", format::printable(entry));
    }
    if let Some(violation) = &outcome.beyond_the_promise {
        let _ = writeln!(text, "beyond the promise, so no failure: {} ({})", violation.invariant, violation.rule);
    }
}

fn explain(violation: &Violation, step: Option<Step>, wording: Wording, text: &mut String) {
    let violation = wording.violation(&violation.into());
    let _ = writeln!(
        text,
        "{}: {}{}\n    at {}, event {}, {}\n    expected: {}\n    seen:     {}",
        violation.invariant,
        violation.rule,
        step.map_or(String::new(), |step| wording.text(&format!(", on {step}"))),
        format::moment(violation.at),
        violation.event,
        format::replicas(violation.replicas),
        format::printable(&violation.expected),
        format::printable(&violation.seen)
    );
}
