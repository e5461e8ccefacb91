//! The replay itself, in the process that may die.

use std::path::{Path, PathBuf};

use scenarios::Release;
use scenarios::described::Inspection;
use sim::{Case, RunOptions, Verdict};

use super::report::Report;
use super::{Arguments, attach};
use crate::arguments::{Common, Printed};
use crate::commands::failure::guard;
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::{debugger, exit, files, printed, terminal};
use engine::execute::past_known;
use engine::execute::replay::recheck::Recheck;
use engine::execute::replay::{Replay, Replayed, Replayer};
use engine::migrate::revision::REVISION;
use engine::search::targets::Target;
use engine::stored::comparison::Comparison;
use engine::stored::kmb::{Failure, Origin};
use engine::stored::known::Known;
use engine::systems::{Engine, SystemEntry};

/// Replays the file, and prints the result. `record` is the file of a raw input, or one that may be rewritten.
pub(super) fn run(common: &Common, arguments: &Arguments, kmb: &Failure, record: Option<&Path>) -> Result<u8, Error> {
    let mut engine = Engine::for_case(&kmb.case)?;
    let is_raw = arguments.target.is_some() || record.is_some() && !arguments.rewrites();
    let earlier = if is_raw { earlier_meaning(arguments, kmb, &mut engine)? } else { None };
    let kmb = earlier.as_ref().unwrap_or(kmb);
    let known = arguments.known.resolve(engine.system())?;
    let behind = if arguments.break_at.is_none() { behind_known(kmb, &known, &mut engine) } else { None };
    let kmb = behind.as_ref().unwrap_or(kmb);
    let mut replayer = Replayer::new(kmb, &known).of_plain_input(is_raw || is_plain_input(kmb, engine.system()));
    if let Some(event) = arguments.break_at.filter(|_| engine.system().is_described()) {
        engine = Engine::inspected(engine.system(), Inspection { files: None, process: Some(attach::offer) });
        engine.pause_before(event, attach::wait);
    } else if let Some(event) = arguments.break_at {
        engine.pause_before(event, debugger::stop);
    } else if !arguments.no_check_invariants {
        replayer = replayer.with_other_seeds(arguments.other_seeds, arguments.limits.of_a_run().time_of_a_run());
    }
    let Recheck { replay, differences } = if common.verbose {
        printed::recorded(|| Recheck::of(&replayer.recording(), &mut engine))??
    } else {
        Recheck::of(&replayer, &mut engine)?
    };
    // The entry of a bug that was fixed must not excuse its return.
    let is_back = guard::is_regression() && kmb.is_reproduced_by(&replay.outcome);
    if is_back && replay.known(&known).is_some() {
        terminal::tell(
            "note: this bug is listed as known, but its file is among the regressions; remove one of the two",
        );
    }
    let known = if is_back { Known::default() } else { known };
    let stored = record.and_then(|file| Some((file, to_store(arguments, kmb, &replay, replay.exit_code(&known))?)));
    let is_marked = arguments.mark_fixed && stored.is_some();
    let recorded = stored.as_ref().map_or(Ok(()), |(file, kmb)| write(kmb, file));
    let other = save_other(arguments, kmb, &replay, &known, &engine)?;
    let code = if arguments.no_check_invariants || is_marked { exit::CLEAN } else { replay.exit_code(&known) };
    let report = Report {
        kmb,
        engine: &engine,
        replay: &replay,
        differences: differences.as_deref(),
        known: replay.known(&known).filter(|_| !arguments.no_check_invariants),
        file: stored.map(|(file, _)| file).or(other.as_deref()),
        is_checked: !arguments.no_check_invariants,
        is_marked,
        verbose: common.verbose,
    };
    terminal::exit_code(code == exit::VIOLATION, [recorded, report.print(common.format)]).map(|_| code)
}

/// Whether the file has the whole case of a fuzzer's input, as `corpus export` writes it.
fn is_plain_input(kmb: &Failure, system: &'static SystemEntry) -> bool {
    let (None, Origin::Fuzz { target, input }) = (kmb.digest, &kmb.origin) else { return false };
    Target::find(system, target, None)
        .is_ok_and(|target| target.case(&kmb.case.bugs, input).without_draws() == kmb.case.without_draws())
}

/// A fuzzer also saves an input whose violation comes after a known bug. Returns the case that shows such a violation.
fn behind_known(kmb: &Failure, known: &Known, engine: &mut Engine) -> Option<Failure> {
    if kmb.expected.is_some() || known.entries().is_empty() {
        return None;
    }
    let outcome = engine.run(&kmb.case, RunOptions::PLAIN);
    let (case, _) = past_known::violation_behind(engine, &kmb.case, &outcome, known)?;
    Some(Failure::new(case, &kmb.system_version, kmb.origin.clone(), None))
}

/// The new content of the file, if the replay is to change it.
fn to_store(arguments: &Arguments, kmb: &Failure, replay: &Replay, code: u8) -> Option<Failure> {
    let is_stored = match replay.verdict {
        Replayed::Changed | Replayed::Undecided if arguments.mark_fixed => {
            // It keeps the record of its cluster, since it still describes the run that failed.
            let system_version = SystemEntry::find(&kmb.case.system).ok()?.version.into();
            return Some(Failure { system_version, revision: Some(REVISION), is_marked_fixed: true, ..kmb.clone() });
        }
        Replayed::Compared(Comparison::Same | Comparison::OtherTrace) => arguments.renew,
        // These are the files of raw inputs.
        Replayed::Compared(Comparison::New) | Replayed::CutOff => !arguments.rewrites() && code != exit::CLEAN,
        _ => false,
    };
    is_stored.then(|| file_of(kmb, replay))
}

fn file_of(kmb: &Failure, replay: &Replay) -> Failure {
    let file = Failure::new(replay.case.clone(), &kmb.system_version, kmb.origin.clone(), Some(&replay.outcome));
    Failure { step: replay.result.cause().and_then(|cause| cause.step.clone()), renamed: kmb.renamed.clone(), ..file }
}

/// Saves another failure of servers that shows in the place of the file's. A similar run would otherwise be lost.
fn save_other(
    arguments: &Arguments,
    kmb: &Failure,
    replay: &Replay,
    known: &Known,
    engine: &Engine,
) -> Result<Option<PathBuf>, Error> {
    let is_other = replay.verdict == Replayed::Compared(Comparison::OtherViolation) && engine.system().is_described();
    if !is_other || replay.exit_code(known) != exit::VIOLATION || replay.other_seeds == 0 && !arguments.renew {
        return Ok(None);
    }
    let folder = &arguments.output_directory.path;
    let written = file_of(kmb, replay).write_new(folder);
    written.map(Some).map_err(|error| Error::io("write to", folder, &error, "choose another --output-dir"))
}

fn write(kmb: &Failure, file: &Path) -> Result<(), Error> {
    let bytes = if kmb.is_marked_fixed { kmb.encode_as_it_is() } else { kmb.encode() };
    let bytes = bytes.map_err(|error| Error::Internal(error.to_string()))?;
    files::write(file, Existing::Edit, &bytes).map_err(|error| Error::io("write", file, &error, "make room"))
}

/// An input does not say which release wrote it. Returns the case that a raw input was in an earlier release, if that one fails
/// and today's does not.
fn earlier_meaning(arguments: &Arguments, kmb: &Failure, engine: &mut Engine) -> Result<Option<Failure>, Error> {
    let (None, Origin::Fuzz { target, input }) = (arguments.release.written_by, &kmb.origin) else { return Ok(None) };
    let target = Target::find(engine.system(), target, None)?;
    let mut fails = |case: &Case| matches!(engine.run(case, RunOptions::PLAIN).verdict, Verdict::Violated(_));
    let cases = Release::ALL
        .iter()
        .filter_map(|release| Some((*release, target.case_of(*release, &kmb.case.bugs, input).ok()?)));
    let earlier =
        cases.filter(|(_, case)| *case != kmb.case).find(|(_, case)| fails(case)).filter(|_| !fails(&kmb.case));
    let Some((release, case)) = earlier else { return Ok(None) };
    terminal::tell(&format!(
        "the input passes as it is read today, but had other actions in the release {}, and these are run",
        release.name()
    ));
    Ok(Some(Failure::new(case, &kmb.system_version, kmb.origin.clone(), None)))
}
