//! The keys of `run --json` that Kimberlite's justfile, its nightly workflow and its `tools/validate-coverage.py` read.

use std::collections::BTreeSet;

use scenarios::Scenario;
use serde::Serialize;
use sim::{Observation, RunOptions};

use crate::reports::scenario::{ScenarioReport, ScenarioVerdict};
use crate::suites::kimberlite::is_server_named;
use engine::cases::seeds;
use engine::search::explore::Exploration;
use engine::systems::Engine;

/// Coverage is counted in so many of the first runs of each scenario, which are repeated for that with a recording.
const SAMPLE: u64 = 20;

/// The keys, which join those of the document.
#[derive(Serialize)]
pub(crate) struct Keys {
    /// Their workflow searches for `"result":"Violated"`.
    result: &'static str,
    violations: Vec<Violated>,
    coverage: Coverage,
}

#[derive(Serialize)]
struct Violated {
    scenario: &'static str,
    /// `None` if it is not known at which run the system died.
    seed: Option<String>,
}

#[derive(Default, Serialize)]
#[allow(clippy::struct_field_names, reason = "they are the keys")]
struct Coverage {
    /// The number of runs in which the other figures were counted.
    runs: u64,
    /// The share of the kinds of faults in the plans that were injected, from 0 to 1.
    fault_point_coverage: f64,
    /// The invariants that checked at least one observation.
    invariant_executions: BTreeSet<&'static str>,
    /// How many views after the first were started.
    view_changes: u64,
}

impl Keys {
    /// The keys for the reports of the selected scenarios; `None` if the system is not Kimberlite.
    pub fn of(exploration: &Exploration, selection: &[Scenario], reports: &[ScenarioReport]) -> Option<Keys> {
        (is_server_named() || exploration.system.name.starts_with("kimberlite")).then(|| {
            let mut violations = Vec::new();
            for report in reports {
                let failed = report.failures.iter().map(|failure| Some(failure.seed.clone()));
                let seeds = failed.chain(report.death.iter().map(|death| death.seed.clone()));
                violations.extend(seeds.map(|seed| Violated { scenario: report.name, seed }));
            }
            let result = if violations.is_empty() { "NoViolation" } else { "Violated" };
            Keys { result, violations, coverage: Coverage::of(exploration, selection, reports) }
        })
    }
}

impl Coverage {
    fn of(exploration: &Exploration, selection: &[Scenario], reports: &[ScenarioReport]) -> Coverage {
        let (mut coverage, mut planned, mut injected) = (Coverage::default(), BTreeSet::new(), BTreeSet::new());
        let (system, mut engine) = (exploration.system, Engine::without_coverage(exploration.system));
        // These runs are in this process, so only those are repeated that are known to end.
        let has_ended = |report: &ScenarioReport| {
            report.tally.runs == exploration.iterations && report.verdict != ScenarioVerdict::Died
        };
        for (scenario, report) in selection.iter().zip(reports).filter(|(_, report)| has_ended(report)) {
            for iteration in 0..report.tally.runs.min(SAMPLE) {
                let case = exploration.case(scenario, seeds::of_iteration(exploration.seed, scenario.name, iteration));
                engine.run(&case, RunOptions::RECORDED);
                let mut views = BTreeSet::new();
                for seen in engine.recorded() {
                    match seen.what {
                        Observation::Injected { fault } => injected.extend([fault]),
                        Observation::ViewStarted { view: view @ 1.., .. } => views.extend([view]),
                        _ => {}
                    }
                }
                planned.extend(case.actions.iter().map(|action| action.what.fault()));
                let checked = sim::invariants::NAMES.iter().zip(engine.checks()).filter(|(_, checks)| *checks > 0);
                let enforced = checked.map(|(name, _)| *name).filter(|name| system.judged_by().any(|it| it == *name));
                coverage.invariant_executions.extend(enforced);
                coverage.view_changes += views.len() as u64;
                coverage.runs += 1;
            }
        }
        coverage.fault_point_coverage = planned.intersection(&injected).count() as f64 / planned.len().max(1) as f64;
        coverage
    }
}
