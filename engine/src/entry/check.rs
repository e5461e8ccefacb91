//! Tests of a system under test as plain functions: for `#[test]`, without the command line.
//!
//! `VOPR_ITERATIONS` and `VOPR_SEED` set the number of runs of each scenario (100) and the seed of all runs (1), as they do
//! for `vopr run`. `VOPR_KNOWN` names a file of known bugs.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use scenarios::Scenario;
use sim::protocol::terms::stored_name;
use sim::{Action, ActionKind, RunOptions, System, Verdict, When};

use crate::analysis::explain::explain_run;
use crate::analysis::minimize::{Minimizer, Strategy};
use crate::base::verdict::{Check, Doubt};
use crate::base::{lock_file, terminal, text};
use crate::campaigns::unchecked::Unchecked;
use crate::cases::seeds;
use crate::cases::violation::Violation;
use crate::execute::executor::Executor;
use crate::execute::policy::Policy;
use crate::execute::tally::Tally;
use crate::search::explore::Exploration;
use crate::stored::ignored;
use crate::stored::kmb::Failure;
use crate::stored::known::Known;
use crate::systems::{Engine, SystemEntry, with_system};

/// Where failure files go: that of the command line.
const FAILURES: &str = "./failures";
const MINIMIZING_MAX: Duration = Duration::from_secs(10);

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| {
        text.parse().unwrap_or_else(|_| panic!("{name} is \"{}\"; it must be a number", text::printable(&text)))
    })
}

/// The known bugs in this file and in the one that `VOPR_KNOWN` names.
fn known(system: &SystemEntry, file: Option<&Path>) -> Known {
    let named = std::env::var_os("VOPR_KNOWN").filter(|path| !path.is_empty()).map(PathBuf::from);
    let files: Vec<PathBuf> = file.map(Path::to_path_buf).into_iter().chain(named).collect();
    Known::read_all(system, &files).unwrap_or_else(|error| panic!("{error}"))
}

/// The scenarios that make sense for a system.
fn applicable(system: &SystemEntry) -> Vec<Scenario> {
    let all = Scenario::all().chain(system.attacks()).map(|scenario| system.scenario(scenario));
    all.filter(|scenario| system.not_applicable(scenario).is_none()).collect()
}

/// Runs a scenario up to its first violation, whose file is the error.
fn explore(executor: &mut Executor, exploration: &Exploration, scenario: &Scenario) -> Result<Tally, Box<Failure>> {
    let mut tally = Tally::default();
    for number in 0..exploration.iterations {
        let run = executor.run(exploration.numbered(scenario, number));
        if let Some(reason) = tally.add_run(number, &run, Some(scenario)) {
            // The report names the file only if it is there.
            let _ = reason.save(&run.kmb(), Path::new(FAILURES));
        }
        if tally.violated > 0 {
            return Err(Box::new(run.kmb()));
        }
    }
    Ok(tally)
}

/// Runs a case from its boot, and again from copies of the replicas in the middle of the run, if they can be copied. Returns
/// whether both runs are the same.
fn goes_on_from_copies(system: &'static SystemEntry, scenario: &Scenario) -> bool {
    let mut engine = Engine::for_search(system);
    let seed = seeds::of_iteration(setting("VOPR_SEED", 1), scenario.name, 0);
    let mut case = scenario.random_case(system.name, &[], seed);
    let middle = When::At(case.config.heal_at / 2);
    case.actions.push(Action { when: middle, what: ActionKind::Branch { draws: 1 } });
    engine.run(&case, RunOptions::PLAIN) == engine.run(&case, RunOptions::PLAIN)
}

/// Runs every scenario that applies to the system, without a planted bug. Prints how many runs were cut off, and which invariants
/// saw no data.
///
/// # Panics
/// At the first violation, with its minimized story and the command that replays it; if the runs of a scenario show
/// that more than one in 20 misses what the scenario is for; if a run is not the same when it is repeated, or when it
/// goes on from copies of the replicas; and if no scenario applies or all runs were cut off.
pub fn check<S: System>() {
    check_all(const { &SystemEntry::of::<S>() }, Vec::new(), None);
}

/// The same as [`check`], but a run that ends at one of the known bugs in a file is no failure; `docs/guides/known-bugs.md` describes it.
///
/// # Panics
/// As [`check`] does, and if the file is wrong or an entry has expired.
pub fn check_known<S: System>(file: impl AsRef<Path>) {
    check_all(const { &SystemEntry::of::<S>() }, Vec::new(), Some(file.as_ref()));
}

/// The same as [`check`], but goes on after the known violations in a file; `docs/guides/known-bugs.md` describes it.
///
/// # Panics
/// As [`check`] does, and if the file is wrong or an entry has expired.
pub fn check_ignoring<S: System>(file: impl AsRef<Path>) {
    let system: &'static SystemEntry = const { &SystemEntry::of::<S>() };
    check_all(system, ignored::read(system, file.as_ref()).unwrap_or_else(|error| panic!("{error}")), None);
}

fn check_all(system: &'static SystemEntry, ignored: Vec<String>, file: Option<&Path>) {
    lock_file::check_one_copy_of_properties().unwrap_or_else(|error| panic!("{error}"));
    let iterations = setting("VOPR_ITERATIONS", 100);
    let exploration = Exploration { ignored, iterations, ..Exploration::new(system, setting("VOPR_SEED", 1)) };
    let scenarios = applicable(system);
    assert!(!scenarios.is_empty(), "no scenario applies to {}", system.name);
    let mut executor = Executor::new(Engine::without_coverage(system), known(system, file));
    let mut all = Tally::default();
    let mut checks = Vec::new();
    for scenario in &scenarios {
        let tally = explore(&mut executor, &exploration, scenario)
            .unwrap_or_else(|kmb| panic!("{}", with_system(system, || failure(system, *kmb, scenario.name))));
        assert!(
            goes_on_from_copies(system, scenario),
            "{}: a run differs when it is repeated from the middle, with copies of the replicas: what does `System::copy` leave out?",
            scenario.name
        );
        let check = Policy::Scenario.check(&tally);
        let name = scenario.name;
        assert!(check != Check::Undecided(Doubt::Vacuous), "the runs of {name} do not show what it is for; {tally}");
        checks.push(check);
        all.merge(tally);
    }
    let unchecked = report(system, &all.unchecked);
    assert!(Check::all(checks).is_green(), "the runs do not show that {} is correct; {all}{unchecked}", system.name);
    if !unchecked.is_empty() {
        // The test harness would hide what `println!` prints in a test that passes.
        terminal::tell(&format!("vopr: no violation in {}, but:{unchecked}", system.name));
    }
}

/// Minimizes a failure, saves it, and tells it.
fn failure(system: &'static SystemEntry, found: Failure, scenario: &str) -> String {
    let mut minimizer = Minimizer {
        strategy: Strategy::Delta,
        jobs: 1,
        deadline: Some(Instant::now() + MINIMIZING_MAX),
        stop: &AtomicBool::new(false),
        progress: &mut |_, _| {},
    };
    let mut engine = Engine::without_coverage(system);
    let small = minimizer.minimize(&found.case).ok().flatten().map(|small| {
        let outcome = engine.run(&small.case, RunOptions::PLAIN);
        Failure::new(small.case, system.version, found.origin.clone(), Some(&outcome))
    });
    // A failure behind a known bug, or one that persists with its workaround, has another cause when it runs alone.
    let kmb = small.filter(|small| small.cause() == found.cause()).unwrap_or(found);
    let (Violation { expected, seen, .. }, cause) = kmb.expected.clone().zip(kmb.cause()).expect("a violation");
    let [expected, seen] = [expected, seen].map(|text| system.wording().of(&cause.invariant, &text));
    let mut text = format!("{}, in {scenario}\n", system.wording().cause(&cause));
    if let Verdict::Violated(violation) = engine.run(&kmb.case, RunOptions::RECORDED).verdict {
        for step in explain_run(&kmb.case, &engine, &violation).0.steps {
            let _ = writeln!(text, "  {:>12}  {}", engine.wording().clock.moment(step.at), step.text);
        }
    }
    let replay = match kmb.write_new(Path::new(FAILURES)) {
        Ok(file) => format!("cargo run --profile test -- repro {}", text::path_argument(&file)),
        Err(error) => format!("no failure file: {error}"),
    };
    format!("{text}  expected {expected}\n  saw {seen}\n  {replay}")
}

/// A line for each reason for which runs were cut off, and one with the invariants that saw no data. Each begins with a newline.
fn report(system: &SystemEntry, unchecked: &Unchecked) -> String {
    let mut report = String::new();
    for (runs, _) in unchecked.cut_off() {
        let file = Some(runs.file(Path::new(FAILURES))).filter(|file| file.is_file());
        let replay = file.map(|file| format!(" (cargo run --release -- repro {})", text::path_argument(&file)));
        let _ = write!(report, "\n  {}{}", runs.words(), replay.unwrap_or_default());
    }
    let names: Vec<_> =
        system.missed(unchecked.without_data(system)).into_iter().map(|name| system.wording().name(name)).collect();
    if !names.is_empty() {
        let _ = write!(report, "\n  these checks saw no data: {}", names.join(", "));
    }
    report
}

/// Checks that each planted bug of the system is found, under an invariant that it names, by one of the scenarios that it
/// names. A bug that names none is for a search, and not looked for.
///
/// # Panics
/// If a bug is not found in 20 times as many runs as [`check`] makes, or under another invariant, or if none of its scenarios
/// applies to the system.
pub fn check_bugs<S: System>() {
    let system: &'static SystemEntry = const { &SystemEntry::of::<S>() };
    let runs = 20 * setting("VOPR_ITERATIONS", 100);
    for bug in S::BUGS.iter().filter(|bug| !bug.scenarios.is_empty()) {
        let bugs = vec![bug.name.to_string()];
        let exploration = Exploration { bugs, iterations: runs, ..Exploration::new(system, setting("VOPR_SEED", 1)) };
        let mut executor = Executor::new(Engine::without_coverage(system), known(system, None));
        let mut scenarios = applicable(system);
        scenarios.retain(|scenario| bug.scenarios.contains(&scenario.name));
        assert!(!scenarios.is_empty(), "{}: none of {:?} applies to {}", bug.name, bug.scenarios, system.name);
        let found: Vec<_> =
            scenarios.iter().filter_map(|it| explore(&mut executor, &exploration, it).err()?.expected).collect();
        assert!(!found.is_empty(), "{}: not found in {runs} runs of {:?}", bug.name, bug.scenarios);
        for Violation { invariant, rule, .. } in found {
            assert!(
                bug.caught_by.iter().any(|name| stored_name(name) == invariant),
                "{}: found as {invariant}: {rule}",
                bug.name
            );
        }
    }
}
