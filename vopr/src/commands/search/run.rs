//! `vopr run`: explores the scenarios at random.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use clap::Args;
use scenarios::Scenario;

use crate::arguments::known::KnownArguments;
use crate::arguments::limits::{LimitArguments, parse_duration};
use crate::arguments::partition::Partition;
use crate::arguments::{
    Common, Format, IgnoreArguments, OutputDirectory, ScenarioArguments, SystemArguments, stop_at_interrupt,
};
use crate::reports::kimberlite::Keys;
use crate::reports::results::Results;
use crate::reports::scenario::{DeathReport, FailureReport, ScenarioReport, ScenarioVerdict, VacuousRun, are_untested};
use crate::reports::{ReportArguments, log};
use crate::suites::rows::{self, SuiteRow};
use crate::suites::share;
use engine::analysis::minimize;
use engine::base::error::Error;
use engine::base::terminal::{DOUBTFUL, Progress, grouped, styled, tell};
use engine::base::text;
use engine::base::verdict::Check;
use engine::campaigns::unchecked::Example;
use engine::cases::cause::Cause;
use engine::cases::fault_classes::FaultClass;
use engine::cases::{crash, seeds};
use engine::execute::past_known;
use engine::execute::tally::{FailedRun, Tally};
use engine::search::explore::{Exploration, Explored};
use engine::search::explore_process::{Death, explore_runs};
use engine::search::tolerance::Tolerance;
use engine::stored::kmb::{Failure, Origin};
use engine::stored::known::Known;

/// The arguments of `vopr run`.
#[derive(Args)]
#[command(after_help = "\
Examples:
  vopr run --iterations 100                                  run every scenario 100 times
  vopr run --scenario crash_during_commit                    run one scenario
  vopr run --phase 1 --bug view-change-stale-log             check that a planted bug is caught")]
#[allow(clippy::struct_excessive_bools)] // Flags are what a command line has.
pub(crate) struct Arguments {
    #[command(flatten)]
    scenarios: ScenarioArguments,
    /// The number of runs of each scenario; for servers, the default is 10
    #[arg(long, visible_alias = "runs", env = "VOPR_ITERATIONS", value_name = "N", default_value_t = 1000,
          value_parser = clap::value_parser!(u64).range(1..))]
    iterations: u64,
    /// Make no further run of a scenario after this time, such as 60s or 5m [default: no limit]
    #[arg(long, value_name = "TIME", value_parser = parse_duration)]
    time: Option<Duration>,
    /// Stop at the first failure
    #[arg(long)]
    stop_on_first: bool,
    /// The seed of the first run, from which all other seeds are derived [default: random]
    #[arg(long, env = "VOPR_SEED", value_name = "S")]
    seed: Option<u64>,
    /// Make only part M of N of the runs: slice:M/N, or hash:M/N to keep a scenario's part when others are added
    #[arg(long, value_name = "PART", value_parser = Partition::parse)]
    partition: Option<Partition>,
    /// Inject only faults of these classes
    #[arg(long, value_enum, value_delimiter = ',', value_name = "CLASSES")]
    faults: Option<Vec<FaultClass>>,
    /// Save the first run of each scenario that passes, to look at its timeline and its logs
    #[arg(long)]
    save_passed: bool,
    /// Do not minimize the failures that are saved
    #[arg(long)]
    no_minimize: bool,
    #[command(flatten)]
    output_directory: OutputDirectory,
    /// Run each test case twice, and fail if the two runs differ
    #[arg(long)]
    check_determinism: bool,
    /// Count the protocol states that are reached
    #[arg(long)]
    coverage: bool,
    #[command(flatten)]
    reports: ReportArguments,
    /// The number of worker processes; the results do not depend on it
    #[arg(long, value_name = "N", default_value_t = jobs_default(), value_parser = parse_jobs)]
    jobs: usize,
    #[command(flatten)]
    known: KnownArguments,
    #[command(flatten)]
    ignore: IgnoreArguments,
    #[command(flatten)]
    limits: LimitArguments,
    #[command(flatten)]
    system: SystemArguments,
}

/// The default number of jobs: one per core.
pub(crate) fn jobs_default() -> usize {
    std::thread::available_parallelism().map_or(1, std::num::NonZero::get)
}

/// Parses a number of jobs.
pub(crate) fn parse_jobs(text: &str) -> Result<usize, String> {
    match text.parse() {
        Ok(jobs @ 1..=1024) => Ok(jobs),
        _ => Err("a number from 1 to 1024 is needed".to_string()),
    }
}

/// Runs the command.
pub(crate) fn run(common: &Common, arguments: Arguments) -> Result<u8, Error> {
    let (system, bugs) = arguments.system.resolve_within(arguments.limits.of_a_run())?;
    let partition = arguments.partition.unwrap_or(Partition::WHOLE);
    let (selection, runs) = partition.divide(arguments.scenarios.resolve(system)?, system, arguments.iterations);
    // A run that saves nothing leaves no folder, so only one that is there, or cannot be, is checked.
    if arguments.save_passed || !matches!(arguments.output_directory.path.try_exists(), Ok(false)) {
        arguments.output_directory.prepare()?;
    }
    arguments.reports.prepare()?;
    let exploration = Exploration {
        bugs,
        ignored: arguments.ignore.resolve(system)?,
        iterations: arguments.iterations,
        faults: arguments.faults,
        check_determinism: arguments.check_determinism,
        coverage: arguments.coverage,
        jobs: arguments.jobs,
        ..Exploration::new(system, arguments.seed.unwrap_or_else(seeds::fresh))
    };
    let tolerance = Tolerance { known: arguments.known.resolve(system)?, limits: arguments.limits.of_a_run() };
    let stop = stop_at_interrupt()?;
    let mut scenarios = Vec::new();
    let mut minimized = BTreeSet::new();
    let mut failed = None;
    let directory = &arguments.output_directory;
    let applicable = selection.iter().filter(|scenario| system.not_applicable(scenario).is_none()).count();
    let mut progress = Progress::new(runs.iter().map(|it| it.end - it.start).sum());
    let (mut number, mut before) = (0, 0);
    for (scenario, runs) in selection.iter().zip(runs) {
        if let Some(reason) = system.not_applicable(scenario) {
            scenarios.push(ScenarioReport::not_applicable(scenario, &exploration, reason));
            continue;
        }
        number += 1;
        let count = runs.end - runs.start;
        let (start, mut is_enough) = (Instant::now(), false);
        let explored = explore_runs(&exploration, runs, &tolerance, scenario, &stop, &mut |tally| {
            let (done, is_late) = (tally.runs, arguments.time.is_some_and(|time| start.elapsed() >= time));
            if done > 0 && is_late || arguments.stop_on_first && tally.violated > 0 {
                is_enough |= !stop.swap(true, Ordering::Relaxed);
            }
            let (name, done_here, of) = (scenario.name, grouped(done), grouped(count));
            progress.set(before + done, || format!("{name} ({number} of {applicable}): {done_here} of {of} runs"));
        });
        stop.fetch_and(!is_enough, Ordering::Relaxed);
        before += count;
        if arguments.save_passed
            && let Ok(Ok(explored)) = &explored
            && let Some((_, seed, digest)) = explored.tally.first_passed
        {
            let run = kmb_of(&exploration, scenario, seed, digest);
            if let Some(file) = written(|folder| run.write_passed(folder), directory, &mut failed) {
                progress.tell(&format!("a run of {} that passed: {} --verbose", scenario.name, text::replay(&file)));
            }
        }
        let cost = explored.iter().flatten().map(|it| (it.elapsed, it.tally.runs)).next().unwrap_or_default();
        let mut report = match explored {
            Ok(Ok(explored)) => report(&exploration, &tolerance.known, scenario, explored, directory, &mut failed),
            Ok(Err(death)) => died(&exploration, scenario, death, directory, &mut failed),
            Err(error) => {
                failed = Some(error);
                break;
            }
        };
        if !arguments.no_minimize {
            minimize_new(&mut report, &mut minimized, (arguments.jobs, minimize::time_for_one(cost.0, cost.1)), &stop);
        }
        let is_last = arguments.stop_on_first && report.check == Check::Violated;
        scenarios.push(report);
        if common.verbose {
            progress.tell(&format!("{}: {:?}", scenario.name, scenarios[scenarios.len() - 1].verdict));
        }
        if is_last || stop.load(Ordering::Relaxed) {
            break;
        }
    }
    drop(progress);
    let mut results = Results::of_run(
        &exploration,
        &tolerance,
        &selection,
        &scenarios,
        stop.load(Ordering::Relaxed),
        &directory.path,
    );
    results.check = of_share(results.check, &scenarios);
    failed = failed.or(rows::add(&row(&results, &scenarios)).err());
    if directory.path.is_dir()
        && let Err(error) = log::add_run(&directory.path, &exploration, &tolerance.known, &results, &scenarios)
        && failed.is_none()
    {
        let (warning, path) = (styled(DOUBTFUL, "warning:"), text::path(&directory.path));
        tell(&format!("{warning} these runs are not in the log of {path}: {error}"));
    }
    if common.format == Format::Json {
        results.kimberlite = Keys::of(&exploration, &selection, &scenarios);
    }
    let causes: BTreeSet<_> = results.parts.iter().flat_map(|part| &part.findings).map(|found| &found.cause).collect();
    for cause in causes {
        tolerance.known.note_misspelling(cause);
    }
    arguments.reports.conclude(common, &results, failed)
}

/// Minimizes one failure of each cause that is not `done` yet.
fn minimize_new(
    report: &mut ScenarioReport,
    done: &mut BTreeSet<Cause>,
    (jobs, time): (usize, Duration),
    stop: &AtomicBool,
) {
    for failure in report.failures.iter_mut().filter(|_| !stop.load(Ordering::Relaxed)) {
        if let Some(file) = &failure.file
            && done.insert(failure.cause())
        {
            failure.minimized = minimize::beside(file, jobs, time, stop);
        }
    }
}

/// The results as one row among those of other suites.
fn row(results: &Results, scenarios: &[ScenarioReport]) -> SuiteRow {
    let ran = || scenarios.iter().filter(|it| it.reason.is_none());
    let names = |is_tested| ran().filter(|it| it.untested.is_none() == is_tested).map(|it| it.name.into()).collect();
    let tally = results.tally();
    SuiteRow {
        suite: share::own().map_or_default(|share| share.name.clone()),
        seed: results.seed.clone(),
        runs: tally.runs,
        passed: tally.passed,
        known: tally.known.values().sum(),
        tested: names(true),
        untested: names(false),
        hardly_tested: ran().filter(|it| it.is_hardly_tested()).count(),
        never_working: results.known.iter().filter_map(|it| it.untested.clone()).collect(),
    }
}

/// A command that has tested no subject is not green. If it has several suites, its first process decides that.
fn of_share(check: Check, scenarios: &[ScenarioReport]) -> Check {
    let is_divided = share::own().is_some_and(|share| share.is_divided);
    if !is_divided && check.is_green() && are_untested(scenarios) { Check::held(0) } else { check }
}

/// The report of a scenario. Its failures are on the disk before they are reported. One that cannot be written is reported
/// without a file, and `failed` says why.
fn report(
    exploration: &Exploration,
    known: &Known,
    scenario: &Scenario,
    explored: Explored,
    directory: &OutputDirectory,
    failed: &mut Option<Error>,
) -> ScenarioReport {
    let Explored { tally, elapsed } = explored;
    let kmb = |seed, digest| kmb_of(exploration, scenario, seed, digest);
    let of_failure = |cause: &Cause, FailedRun { seed, digest, violation, .. }: &FailedRun| {
        if cause.invariant == crash::NAME {
            return Failure { digest: None, ..kmb(*seed, *digest) };
        }
        let mut kmb = Failure { expected: Some(violation.clone()), step: cause.step.clone(), ..kmb(*seed, *digest) };
        kmb.case.steps = tally.has_steps.then(|| kmb.case.given_steps());
        if tally.behind_known.contains(seed) {
            kmb.case = past_known::checking_only(&kmb.case, &cause.to_string());
        }
        kmb
    };
    let mut failures = Vec::new();
    for (cause, failure) in tally.failures_with_causes() {
        failures.push(FailureReport {
            iteration: failure.iteration,
            seed: failure.seed.to_string(),
            violation: failure.violation.clone(),
            step: cause.step.clone(),
            behind_known: tally.behind_known.contains(&failure.seed),
            digest: format!("{:016x}", failure.digest),
            file: save(&of_failure(cause, failure), directory, failed),
            minimized: None,
        });
    }
    for entry in known.entries() {
        if let Some((cause, run)) = tally.first_known.get(&entry.to_string()) {
            written(|folder| entry.save(&of_failure(cause, run), folder), directory, failed);
        }
    }
    for (runs, Example { seed, digest }) in tally.unchecked.cut_off() {
        written(|folder| runs.save(&kmb(seed, digest), folder), directory, failed);
    }
    let (vacuous, digest) = (tally.first_vacuous, tally.first_vacuous_digest);
    let mut report = ScenarioReport::new(scenario, tally, elapsed, exploration, failures);
    if let Some((_, seed)) = vacuous.filter(|_| report.verdict.proves_nothing()) {
        let file = save(&kmb(seed, digest), directory, failed);
        report.vacuous_run = Some(VacuousRun { seed: seed.to_string(), file });
    }
    report
}

/// The run with this seed, without a violation.
fn kmb_of(exploration: &Exploration, scenario: &Scenario, seed: u64, digest: u64) -> Failure {
    let origin = Origin::Run { seed, scenario: scenario.name.to_string() };
    Failure {
        digest: Some(digest),
        ..Failure::new(exploration.case(scenario, seed), exploration.system.version, origin, None)
    }
}

/// The report of a scenario at which the system under test died.
fn died(
    exploration: &Exploration,
    scenario: &Scenario,
    death: Death,
    directory: &OutputDirectory,
    failed: &mut Option<Error>,
) -> ScenarioReport {
    let Death { how, kmb, runs, elapsed } = death;
    let file = kmb.as_ref().and_then(|kmb| save(kmb, directory, failed));
    let seed = kmb.and_then(|kmb| match kmb.origin {
        Origin::Run { seed, .. } => Some(seed.to_string()),
        Origin::Fuzz { .. } => None,
    });
    let mut tally = Tally::default();
    tally.runs = runs;
    ScenarioReport {
        verdict: ScenarioVerdict::Died,
        check: Check::Violated,
        death: Some(DeathReport { how, seed, file }),
        ..ScenarioReport::new(scenario, tally, elapsed, exploration, Vec::new())
    }
}

/// Writes a failure file. Returns where, or keeps the error.
fn save(kmb: &Failure, directory: &OutputDirectory, failed: &mut Option<Error>) -> Option<PathBuf> {
    written(|folder| kmb.write_new(folder), directory, failed)
}

fn written(
    write: impl FnOnce(&Path) -> std::io::Result<PathBuf>,
    directory: &OutputDirectory,
    failed: &mut Option<Error>,
) -> Option<PathBuf> {
    let cannot = |error| Error::io("write to", &directory.path, &error, "make room or choose another --output-dir");
    let file = directory.prepare().and_then(|()| write(&directory.path).map_err(cannot));
    file.map_err(|error| failed.get_or_insert(error)).ok()
}
