//! `vopr repro`: runs a failure file again and reports whether the result is the same.
//!
//! The case runs in a separate process, because the system under test may abort or hang. A raw input is saved as a
//! `.kmb` file before it is run.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use anstyle::Style;
use clap::Args;
use serde_json::json;
use sim::{Outcome, Step, Verdict, Violation};

use crate::arguments::{Common, Format, OutputDirectory, SystemArguments};
use crate::commands::failure::guard::{self, LimitArguments};
use crate::commands::failure::read_kmb;
use crate::commands::known::KnownArguments;
use engine::base::error::Error;
use engine::base::terminal;
use engine::base::terminal::{BAD, DOUBTFUL, GOOD, count, styled};
use engine::base::{debugger, exit, files, format, printed};
use engine::cases::cause::Cause;
use engine::cases::comparison::Comparison;
use engine::cases::kmb::{FILE_BYTES_MAX, Kmb, Origin, read_bounded};
use engine::cases::subprocess::{self, Ending};
use engine::cases::systems::Engine;
use engine::search::targets::Target;

/// The arguments of `vopr repro`.
#[derive(Args)]
#[command(after_help = "\
Examples:
  vopr repro failures/failure-20261218-025723.kmb --verbose
  vopr repro crash-0a1b2c --target byzantine_dvc             an input that cargo-fuzz saved
  gdb -ex run --args vopr repro FILE --break-at 129          stops in the debugger before event 129")]
pub(crate) struct Arguments {
    /// The .kmb file, or with --target a raw input of a fuzzer
    file: PathBuf,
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
        return run_here(common, arguments, &kmb, record.as_deref());
    }
    let kmb = match &arguments.target {
        Some(target) => read_raw(arguments, target)?,
        None if !arguments.system.bugs.is_empty() => {
            return Err(Error::usage(
                "a .kmb file says itself which bugs are on; --bug is for raw inputs, with --target",
            ));
        }
        None => read_kmb(&arguments.file)?,
    };
    Engine::for_case(&kmb.case)?;
    if arguments.break_at.is_some() {
        // A debugger follows this process, not another one.
        debugger::expect(format::program())?;
        return run_here(common, arguments, &kmb, None);
    }
    run_in_another_process(common, arguments, &kmb)
}

fn run_here(common: &Common, arguments: &Arguments, kmb: &Kmb, record: Option<&Path>) -> Result<u8, Error> {
    let mut engine = Engine::for_case(&kmb.case)?;
    let known = arguments.known.resolve(engine.system())?;
    if let Some(event) = arguments.break_at {
        engine.pause_before(event, debugger::stop);
    }
    let outcome =
        if common.verbose { printed::recorded(|| engine.run(&kmb.case, true))? } else { engine.run(&kmb.case, false) };
    let comparison = Comparison::of(kmb, &outcome);
    let violation = match &outcome.verdict {
        Verdict::Violated(violation) if !arguments.no_check_invariants => Some(violation),
        _ => None,
    };
    let cause = violation.and_then(|_| Cause::of(&outcome));
    let known = cause.as_ref().and_then(|cause| known.find(cause));
    let record = record.filter(|_| comparison == Comparison::New && known.is_none());
    let recorded = record.map_or(Ok(()), |file| record_outcome(kmb, &outcome, file));
    let printed = match common.format {
        Format::Json => terminal::print_json(&json!({
            "version": terminal::JSON_VERSION, "command": "repro", "name": kmb.name(), "result": comparison.name(),
            "file": record.map(Path::to_string_lossy), "digest": format!("{:016x}", outcome.digest),
            "same_digest": kmb.digest == Some(outcome.digest),
            "violation": violation.map(engine::cases::violation::Violation::from), "events": outcome.events,
            "cause": cause.as_ref().map(Cause::id), "step": cause.as_ref().map(|cause| &cause.step), "known": known,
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
            describe(&outcome, &mut text);
            if arguments.no_check_invariants {
                text.push_str(match kmb.digest {
                    None => "the file has no digest to compare with; invariants were not checked\n",
                    Some(digest) if digest == outcome.digest => "the same digest; invariants were not checked\n",
                    Some(_) => "another trace than the one in the file; invariants were not checked\n",
                });
            } else {
                if let Some(violation) = violation {
                    explain(violation, outcome.step, &mut text);
                }
                if let Some(cause) = kmb.cause().filter(|_| comparison == Comparison::OtherViolation) {
                    let _ = writeln!(text, "the file has {}", format::printable(&cause.to_string()));
                }
                if let Some(entry) = known {
                    let _ = writeln!(text, "a known cause, so no failure: {}", format::printable(&entry.reason));
                }
                let _ = writeln!(text, "{}", styled(style(comparison), comparison.words()));
            }
            if let Some(file) = record {
                let _ = writeln!(text, "    {}", format::replay(file));
            }
            terminal::print(&text)
        }
    };
    terminal::exit_code(violation.is_some() && known.is_none(), [recorded, printed])
}

/// Runs the case in another process, and reports if that process dies.
fn run_in_another_process(common: &Common, arguments: &Arguments, kmb: &Kmb) -> Result<u8, Error> {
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
    let ending = guard::start(kmb, record.as_deref(), arguments.limits.of_a_run(), &AtomicBool::new(false))?;
    let how = match ending {
        Ending::Exited(code, output) => {
            // If nothing is wrong, the file is not needed.
            if let Some(file) = record.filter(|_| code != exit::VIOLATION) {
                let _ = std::fs::remove_file(file);
            }
            return guard::print_output(code, &output);
        }
        Ending::Exceeded(excess) => excess.to_string(),
        Ending::Died(status) => status.to_string(),
    };
    terminal::exit_code(true, [died(common, kmb, record.as_deref(), &how)])
}

/// Reports that the process that ran the case has died.
fn died(common: &Common, kmb: &Kmb, file: Option<&Path>, how: &str) -> Result<(), Error> {
    match common.format {
        Format::Json => terminal::print_json(&json!({
            "version": terminal::JSON_VERSION, "command": "repro", "name": kmb.name(), "result": "died",
            "how": how, "file": file.map(Path::to_string_lossy),
        })),
        Format::Compact => terminal::print(&format!("{} died\n", kmb.name())),
        Format::Human => {
            let mut text = format!("{}: {how}\n", styled(BAD, "the system, or vopr, died at it"));
            if let Some(file) = file {
                let _ = writeln!(text, "    {}", format::replay(file));
            }
            terminal::print(&text)
        }
    }
}

/// Writes the outcome into the file of a raw input.
fn record_outcome(kmb: &Kmb, outcome: &Outcome, file: &Path) -> Result<(), Error> {
    let kmb = Kmb::new(kmb.case.clone(), &kmb.system_version, kmb.origin.clone(), Some(outcome));
    let bytes = kmb.encode().map_err(|error| Error::Internal(error.to_string()))?;
    files::write_named(file, &bytes).map_err(|error| Error::io("write", file, &error, "make room"))
}

/// Converts a raw input of a fuzzer to a failure file that expects nothing.
fn read_raw(arguments: &Arguments, target: &str) -> Result<Kmb, Error> {
    let (system, bugs) = arguments.system.resolve()?;
    let target = Target::find(system, target, None)?;
    let path = &arguments.file;
    let input = read_bounded(path).map_err(|error| Error::io("read", path, &error, "check the path"))?;
    if input.len() > FILE_BYTES_MAX {
        let path = format::path(path);
        return Err(Error::usage(format!("{path}: larger than {FILE_BYTES_MAX} bytes, so no fuzzer's input")));
    }
    let case = target.case(&bugs, &input);
    Ok(Kmb::new(case, system.version, Origin::Fuzz { target: target.name, input }, None))
}

/// Reports whether the file is from another version, because the result may differ then.
fn versions(kmb: &Kmb, engine: &Engine, text: &mut String) {
    let system = engine.system();
    if kmb.system_version != system.version {
        let name = system.name;
        let _ = writeln!(text, "the file is about {name} {}; this is {name} {}", kmb.system_version, system.version);
    }
    if kmb.vopr_version != env!("CARGO_PKG_VERSION") {
        let _ = writeln!(text, "the file is from vopr {}; this is {}", kmb.vopr_version, env!("CARGO_PKG_VERSION"));
    }
}

fn describe(outcome: &Outcome, text: &mut String) {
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
    if let Verdict::Vacuous(missing) = &outcome.verdict {
        let _ = writeln!(text, "the run proves nothing: it did not show {missing:?}");
    }
    for entry in &outcome.ignored {
        let _ = writeln!(text, "ignored, as when it was found: {}", format::printable(entry));
    }
    if let Some(violation) = &outcome.beyond_the_promise {
        let _ = writeln!(text, "beyond the promise, so no failure: {} ({})", violation.invariant, violation.rule);
    }
}

fn explain(violation: &Violation, step: Option<Step>, text: &mut String) {
    let _ = writeln!(
        text,
        "{}: {}{}\n    at {}, event {}, {}\n    expected: {}\n    seen:     {}",
        violation.invariant,
        violation.rule,
        step.map_or(String::new(), |step| format!(", on {step}")),
        format::moment(violation.at),
        violation.event,
        format::replicas(violation.replicas),
        format::printable(&violation.expected),
        format::printable(&violation.seen)
    );
}
