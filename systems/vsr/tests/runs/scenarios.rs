//! The reference protocol passes random runs of every scenario, and they show what the scenario is for.
//!
//! These are runs of `vopr run` and of `vopr fuzz`, as tests of this crate, so that `scripts/mutation-score` needs nothing else
//! to notice a fault in it. `VOPR_SEEDS` sets how many there are of each scenario.

use scenarios::{Draw, Scenario, ScenarioType};
use sim::plan::codec::decode;
use sim::{Case, RunOptions, Verdict, World};
use vsr::Vsr;

/// Runs these cases of every scenario, seed by seed, so that a fault which one scenario shows is found soon. Returns the share
/// of vacuous runs in percent, for each scenario.
fn run(seeds: u64, case: impl Fn(&Scenario, u64) -> Case) -> Vec<(&'static str, u64)> {
    let mut world = World::of::<Vsr>();
    let scenarios: Vec<_> = ScenarioType::ALL.iter().map(|kind| kind.create_scenario().of_system::<Vsr>()).collect();
    let mut vacuous = vec![0; scenarios.len()];
    for seed in 1..=seeds {
        for (scenario, vacuous) in scenarios.iter().zip(&mut vacuous) {
            match world.run(&case(scenario, seed), RunOptions::PLAIN).verdict {
                Verdict::Passed => {}
                Verdict::Vacuous(_) => *vacuous += 1,
                Verdict::Violated(violation) => panic!("{} {seed}: {violation:?}", scenario.name),
            }
        }
    }
    scenarios.iter().zip(vacuous).map(|(scenario, vacuous)| (scenario.name, vacuous * 100 / seeds)).collect()
}

fn seeds() -> u64 {
    std::env::var("VOPR_SEEDS").ok().and_then(|seeds| seeds.parse().ok()).unwrap_or(20)
}

#[test]
fn every_scenario_passes_and_proves_something() {
    for (scenario, vacuous) in run(seeds(), |scenario, seed| scenario.random_case("vsr", &[], seed)) {
        // With few seeds, the share says little.
        assert!(vacuous <= 15, "{scenario}: {vacuous} % of the runs prove nothing");
    }
}

#[test]
fn random_plans_break_no_scenario() {
    run(seeds(), |scenario, seed| {
        let mut draw = Draw::new(seed, scenario.name);
        let bytes: Vec<u8> = (0..16 * (1 + draw.below(12))).map(|_| draw.below(256) as u8).collect();
        scenario.planned_case("vsr", &[], &decode(&bytes))
    });
}
