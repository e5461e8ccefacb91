//! The scenario of a slow disk finds what only a slow disk shows: the planted bug is harmless as long as syncs are fast.

use scenarios::ScenarioType;
use sim::world::case::Verdict;
use sim::{Plan, RunOptions, World};
use vsr::Vsr;

/// In how many of 100 runs the bug is found, with the faults of the scenario or without any.
fn found(bare: bool) -> usize {
    let scenario = ScenarioType::GrayFailureSlowDisk.create_scenario();
    let mut world = World::of::<Vsr>();
    let mut violated = |seed| {
        let plan = Plan { bare, seed, ..Plan::default() };
        let case = scenario.planned_case("vsr", &["slow-sync-trusted".to_string()], &plan);
        matches!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Violated(_))
    };
    (0..100).filter(|seed| violated(*seed)).count()
}

#[test]
fn a_sync_that_is_trusted_too_early_is_found_on_slow_disks() {
    assert!(found(false) >= 20, "{} of 100", found(false));
    assert_eq!(found(true), 0);
}
