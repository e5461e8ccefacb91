//! Which scenario caught which planted bug. That is measured for the reference protocol: `vopr matrix` wrote
//! results/kill-matrix.json, which is built in.

use std::sync::LazyLock;

use serde::Deserialize;

use engine::base::project;
use engine::campaigns::data_dir::Data;
use engine::systems::{SystemEntry, default_system};

#[derive(Deserialize)]
struct Matrix {
    system: String,
    iterations: u64,
    correct_iterations: u64,
    seed: String,
    cells: Vec<Cell>,
}

/// The runs of a scenario with one bug, or with none.
#[derive(Deserialize)]
pub struct Cell {
    scenario: String,
    bug: Option<String>,
    pub runs: u64,
    pub vacuous: u64,
    caught: Option<Caught>,
}

#[derive(Deserialize)]
struct Caught {
    invariant: String,
    run: u64,
}

/// A planted bug that a scenario catches.
pub struct Kill {
    pub bug: &'static str,
    pub invariant: &'static str,
    /// The number of the run, if it was measured.
    pub run: Option<u64>,
}

static MATRIX: LazyLock<Matrix> =
    LazyLock::new(|| serde_json::from_str(include_str!("kill-matrix.json")).expect("`vopr matrix` wrote it"));

/// The system that the pages are about: the one that is named, or that of the findings, or the default.
pub fn system(data: &Data) -> &'static SystemEntry {
    let found = data.failures.first().map(|failure| failure.kmb.case.system.as_str());
    let name = project::named_system().or(found);
    name.and_then(|name| SystemEntry::find(name).ok()).unwrap_or_else(default_system)
}

/// Where the kills of this system come from, in words.
pub fn source(system: &SystemEntry) -> String {
    let Matrix { iterations, correct_iterations, seed, .. } = &*MATRIX;
    if system.name == MATRIX.system {
        format!(
            "measured by vopr matrix --own --iterations {iterations} --correct-iterations {correct_iterations} --seed {seed}"
        )
    } else {
        format!("as the planted bugs of {} state it; vopr matrix --own measures it", system.name)
    }
}

/// The runs of a scenario without a bug, if they were measured.
pub fn correct(system: &SystemEntry, scenario: &str) -> Option<&'static Cell> {
    let is_it = |cell: &&Cell| cell.scenario == scenario && cell.bug.is_none() && cell.caught.is_none();
    MATRIX.cells.iter().find(is_it).filter(|_| system.name == MATRIX.system)
}

/// The planted bugs of a system that a scenario catches.
pub fn of(system: &SystemEntry, scenario: &str) -> Vec<Kill> {
    if system.name != MATRIX.system {
        let named = system.bugs.iter().filter(|bug| bug.scenarios.contains(&scenario));
        return named
            .filter_map(|bug| Some(Kill { bug: bug.name, invariant: bug.caught_by.first()?, run: None }))
            .collect();
    }
    let kill = |cell: &'static Cell| {
        let Caught { invariant, run } = cell.caught.as_ref()?;
        Some(Kill { bug: cell.bug.as_deref()?, invariant, run: Some(*run) })
    };
    MATRIX.cells.iter().filter(|cell| cell.scenario == scenario).filter_map(kill).collect()
}

#[cfg(test)]
mod tests {
    use scenarios::ScenarioType;

    use super::*;
    use engine::systems::REFERENCE;

    #[test]
    fn every_scenario_is_measured_and_every_name_is_known() {
        let vsr = &REFERENCE;
        let names = || ScenarioType::ALL.iter().map(|kind| kind.name());
        assert!(names().all(|name| correct(vsr, name).is_some_and(|cell| cell.runs > cell.vacuous)));
        let kills: Vec<_> = names().flat_map(|name| of(vsr, name)).collect();
        assert!(kills.len() > 80);
        for kill in &kills {
            let bug = vsr.find_bug(kill.bug).unwrap();
            assert!(
                bug.caught_by.contains(&kill.invariant) && kill.run.is_some(),
                "{} by {}",
                kill.bug,
                kill.invariant
            );
        }
    }
}
