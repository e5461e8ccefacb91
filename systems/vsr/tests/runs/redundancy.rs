//! A missing copy is a violation although no fault ever needs it.

use scenarios::ScenarioType;
use sim::{RunOptions, Verdict, World};
use vsr::Vsr;

#[test]
fn a_superblock_in_one_copy_is_caught_without_a_fault() {
    let mut case = ScenarioType::Baseline.create_scenario().random_case("vsr", &[], 0);
    case.actions.clear();
    let mut world = World::of::<Vsr>();
    assert_eq!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Passed);
    case.bugs.push("superblock-single-copy".to_owned());
    let verdict = world.run(&case, RunOptions::PLAIN).verdict;
    assert!(matches!(&verdict, Verdict::Violated(it) if it.rule == "a copy is missing"), "{verdict:?}");
}
