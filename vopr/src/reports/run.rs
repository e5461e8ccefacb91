//! Makes [`Results`] of an exploration by `vopr run`.

use std::fmt::Write;
use std::path::Path;

use clap::ValueEnum;
use scenarios::Scenario;
use sim::invariants::check_filter::ONLY;

use crate::reports::results::{Ending, Found, Own, Part, Results};
use crate::reports::scenario::{self, DeathReport, FailureReport, ScenarioReport, ScenarioVerdict, VacuousRun};
use crate::reports::typed;
use crate::reports::unchecked::UncheckedReport;
use crate::reports::{known, notes};
use engine::base::clock::Clock;
use engine::base::format;
use engine::base::terminal::{BAD, DOUBTFUL, styled};
use engine::base::verdict::{Check, Doubt};
use engine::cases::fault_classes::FaultClass;
use engine::process::subprocess::Limits;
use engine::search::explore::Exploration;
use engine::search::tolerance::Tolerance;
use engine::systems::system_option;
use sim::invariants::check_filter::CheckFilter;

impl<'a> Results<'a> {
    /// The results of an exploration. `scenarios` are the reports of the first of the selected scenarios; there are fewer
    /// reports than scenarios if the exploration was interrupted. `directory` is where runs were saved.
    pub fn of_run(
        exploration: &'a Exploration,
        tolerance: &Tolerance,
        selection: &[Scenario],
        scenarios: &'a [ScenarioReport],
        interrupted: bool,
        directory: &Path,
    ) -> Results<'a> {
        let interruption = interrupted.then_some(Check::Undecided(Doubt::Interrupted));
        let parts = scenarios.iter().map(|report| (report.name, &report.tally.unchecked));
        let directory = Some(directory);
        let unchecked = UncheckedReport::new(exploration.system, parts, directory, |number, example| {
            Some(command(exploration, tolerance.limits, &selection[number], &example.seed.to_string()))
        });
        let check = unchecked
            .checked
            .with_keys(Check::all(scenarios.iter().map(|scenario| scenario.check).chain(interruption)));
        let is_untested = !interrupted && scenario::are_untested(scenarios);
        let verdict = if is_untested { ScenarioVerdict::Inconclusive } else { whole(check, scenarios) };
        Results {
            unchecked,
            command: "run",
            kimberlite: None,
            system: (exploration.system.name, exploration.system.version),
            bugs: exploration.bugs.clone(),
            seed: exploration.seed.to_string(),
            verdict: if is_untested { scenario::NOT_TESTED } else { verdict.word() }.to_string(),
            check,
            interrupted,
            parts: selection
                .iter()
                .zip(scenarios)
                .map(|(scenario, report)| part(exploration, tolerance.limits, scenario, report))
                .collect(),
            own: Own::Run { iterations: exploration.iterations, verdict, scenarios, ignored: &exploration.ignored },
            known: known::reports(&tolerance.known, &scenario::total(scenarios).known, directory),
        }
    }
}

/// The name of the result of all scenarios.
fn whole(check: Check, scenarios: &[ScenarioReport]) -> ScenarioVerdict {
    let any = |verdict: &ScenarioVerdict| scenarios.iter().any(|scenario| scenario.verdict == *verdict);
    let violated = [ScenarioVerdict::Violated, ScenarioVerdict::Died].into_iter().find(any);
    match ScenarioVerdict::of(check, violated.unwrap_or(ScenarioVerdict::Unstable)) {
        ScenarioVerdict::Inconclusive if scenarios.iter().any(|it| it.tally.vacuous > 0) => ScenarioVerdict::Vacuous,
        ScenarioVerdict::Inconclusive => ScenarioVerdict::CutOff,
        verdict => verdict,
    }
}

fn part(exploration: &Exploration, limits: Limits, scenario: &Scenario, report: &ScenarioReport) -> Part {
    let found = |failure: &FailureReport| {
        let saved = failure.file.as_ref().and_then(|file| Found::saved(file, failure.minimized.as_ref()));
        saved.or_else(|| {
            let case = exploration.case(scenario, failure.seed.parse().ok()?);
            let mut replay = command(exploration, limits, scenario, &failure.seed);
            if failure.behind_known {
                replay.push_str(&format::ignore_options(&CheckFilter::of([format!("{ONLY}{}", failure.cause())])));
            }
            Some(Found::new(&case, Clock::of_case(&case), failure.violation.clone(), failure.step.clone(), replay))
        })
    };
    let findings: Vec<Found> = report.failures.iter().filter_map(found).collect();
    let remarks = remarks(exploration, limits, scenario, report);
    let replay = |death: &DeathReport| match (&death.file, &death.seed) {
        (Some(file), _) => Some(format::replay(file) + &options(limits)),
        (None, Some(seed)) => Some(command(exploration, limits, scenario, seed)),
        (None, None) => None,
    };
    Part {
        name: report.name.to_string(),
        class: format!("vopr.phase{}", report.phase),
        runs: report.tally.runs,
        elapsed: report.elapsed,
        ending: match report.verdict {
            _ if report.untested.is_some() => Ending::Skipped,
            ScenarioVerdict::Passed | ScenarioVerdict::Known => Ending::Passed,
            ScenarioVerdict::Violated | ScenarioVerdict::Unstable | ScenarioVerdict::Vacuous => Ending::Failed,
            ScenarioVerdict::Died | ScenarioVerdict::CutOff => Ending::Died,
            ScenarioVerdict::NotRun
            | ScenarioVerdict::NotApplicable
            | ScenarioVerdict::Interrupted
            | ScenarioVerdict::Inconclusive => Ending::Skipped,
        },
        verdict: report.word().to_string(),
        no_verdict: None,
        why: findings
            .iter()
            .map(Found::to_string)
            .chain([remarks.clone()])
            .chain(report.untested.map(String::from))
            .collect(),
        remarks,
        findings,
        deaths: report.death.iter().map(|death| (format!("({})", death.how), replay(death))).collect(),
    }
}

/// Says why a scenario is not applicable, how its process died, which runs are not deterministic, and why the runs prove
/// nothing.
fn remarks(exploration: &Exploration, limits: Limits, scenario: &Scenario, report: &ScenarioReport) -> String {
    let name = report.name;
    let mut text = report.reason.unwrap_or_default().to_string();
    if let Some(DeathReport { how, seed, file }) = &report.death {
        let _ = writeln!(text, "{name}: {} ({how})", styled(BAD, "the system, or vopr, died"));
        let _ = match (file, seed) {
            (Some(file), _) => writeln!(text, "    {}{}", format::replay(file), options(limits)),
            (None, Some(seed)) => writeln!(text, "    {}", command(exploration, limits, scenario, seed)),
            (None, None) => writeln!(text, "    none of the runs that were under way died when it was repeated"),
        };
    }
    for (seed, _) in &report.tally.unstable {
        let seed = &seed.to_string();
        let line = format!("the same test case gave two traces: {}", command(exploration, limits, scenario, seed));
        let _ = writeln!(text, "{name}: {line} --check-determinism");
    }
    if let Some((_, difference)) = report.tally.unstable.first() {
        let _ = writeln!(text, "    {}", format::printable(difference));
    }
    let file = scenario.file.as_ref().map_or(String::new(), |file| format::path(&file.path));
    text.push_str(&notes::idle_actions(&file, &report.tally.fates.never()));
    for setting in &report.tally.ignored_settings {
        let (words, system) = (styled(DOUBTFUL, "changed none of the first runs"), exploration.system.name);
        let _ = writeln!(text, "{file}: {setting} {words}; {system} may ignore it");
    }
    if report.verdict.proves_nothing() && report.tally.vacuous > 0 {
        let why = if report.tally.committed == 0 && exploration.system.is_described() {
            "no request succeeded, or nothing was checked".to_string()
        } else if report.tally.committed == 0 {
            "no request was committed".to_string()
        } else {
            format!(
                "{} of {} runs missed a coverage goal (runs that missed {})",
                report.tally.vacuous,
                report.tally.runs,
                scenario::counts(&report.tally.missing)
            )
        };
        let _ = writeln!(
            text,
            "{name}: {}: {why}; a scenario fails once clearly more than one run in 20 is inconclusive",
            styled(DOUBTFUL, "inconclusive")
        );
        let _ = match &report.vacuous_run {
            Some(VacuousRun { file: Some(file), .. }) => writeln!(text, "    one of them: {}", format::replay(file)),
            Some(VacuousRun { seed, .. }) => {
                writeln!(text, "    one of them: {}", command(exploration, limits, scenario, seed))
            }
            None => Ok(()),
        };
    }
    text
}

/// The command that repeats the run of this seed.
fn command(exploration: &Exploration, limits: Limits, scenario: &Scenario, seed: &str) -> String {
    let (system, bugs) = (system_option(exploration.system.name), format::bug_options(&exploration.bugs));
    let which = match &scenario.file {
        Some(file) => format!("--scenario-file {}", format::path_argument(&file.path)),
        None => format!("--scenario {}", scenario.name),
    };
    let ignored = format::ignore_options(&CheckFilter::of(&exploration.ignored));
    let classes = |classes: &Vec<FaultClass>| {
        let names = classes.iter().filter_map(|class| Some(class.to_possible_value()?.get_name().to_string()));
        format!(" --faults {}", names.collect::<Vec<_>>().join(","))
    };
    let (faults, limits) = (exploration.faults.as_ref().map_or(String::new(), classes), options(limits));
    format!("{} run {which} --seed {seed} --iterations 1{system}{bugs}{faults}{ignored}{limits}", format::program())
}

/// The options without which a repeated run may end in another way.
fn options(limits: Limits) -> String {
    typed::known() + &limits.options()
}
