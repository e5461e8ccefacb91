//! Runs the example in the scenarios that apply to it: the correct protocol passes them, and the planted bugs are
//! caught.

use primary_backup::PrimaryBackup;
use scenarios::{Scenario, ScenarioType};
use sim::observers::coverage::REGIONS;
use sim::{Bug, PropertyKind, RunOptions, System, Verdict, Violation, World};

const SEEDS: u64 = 200;

fn applicable() -> impl Iterator<Item = Scenario> {
    let all = ScenarioType::ALL.iter().map(|kind| kind.create_scenario().of_system::<PrimaryBackup>());
    all.filter(|scenario| scenario.not_applicable::<PrimaryBackup>().is_none())
}

#[test]
fn the_correct_protocol_passes() {
    let mut world = World::of::<PrimaryBackup>();
    let mut count = 0;
    for scenario in applicable() {
        count += 1;
        let mut passed = 0;
        for seed in 0..SEEDS {
            let outcome = world.run(&scenario.random_case(PrimaryBackup::NAME, &[], seed), RunOptions::PLAIN);
            assert!(
                !matches!(outcome.verdict, Verdict::Violated(_)),
                "{} {seed}: {:?}",
                scenario.name,
                outcome.verdict
            );
            passed += u64::from(outcome.verdict == Verdict::Passed);
        }
        assert!(passed * 20 >= SEEDS * 19, "{}: {passed} of {SEEDS} runs show what they have to", scenario.name);
    }
    assert!(count >= 5, "{count} scenarios make sense for it");
}

/// The first violation that the scenarios of a planted bug show.
fn violation(bug: &Bug) -> Violation {
    let mut world = World::of::<PrimaryBackup>();
    let scenario = ScenarioType::from_name(bug.scenarios[0]).expect("a scenario").create_scenario();
    let case = |seed| scenario.random_case(PrimaryBackup::NAME, &[bug.name.to_string()], seed);
    let violations = (0..SEEDS).find_map(|seed| match world.run(&case(seed), RunOptions::PLAIN).verdict {
        Verdict::Violated(violation) => Some(violation),
        _ => None,
    });
    violations.unwrap_or_else(|| panic!("{} is not found", bug.name))
}

#[test]
fn the_planted_bugs_are_caught() {
    for bug in PrimaryBackup::BUGS {
        let found = violation(bug).invariant;
        assert!(bug.caught_by.contains(&found), "{}: {found}", bug.name);
    }
}

/// No invariant sees it from the outside: the source of the system says what must hold.
#[test]
fn a_broken_property_is_a_violation_under_its_own_message() {
    let found = violation(&PrimaryBackup::BUGS[1]);
    assert_eq!((found.invariant, found.rule), ("property", "what a backup is known to hold never shrinks"));
    assert!(found.expected.starts_with("always `*known >= before` at primary-backup/src/replica.rs:"), "{found:?}");
    assert!(found.seen.contains("before = ") && found.seen.contains("op = "), "{found:?}");
}

/// Neither a property nor an invariant of all systems knows what the primary counts on.
#[test]
fn the_systems_own_invariant_judges_its_own_observation() {
    let found = violation(&PrimaryBackup::BUGS[2]);
    assert_eq!((found.invariant, found.seen.starts_with("the primary counts on replica ")), ("counted_on", true));
}

#[test]
fn runs_say_which_properties_they_reached() {
    let mut world = World::of::<PrimaryBackup>();
    let (mut always, mut sometimes, mut slots) = (0, 0, 0);
    for seed in 0..SEEDS {
        let scenario = ScenarioType::CrashDuringCommit.create_scenario();
        world.run(&scenario.random_case(PrimaryBackup::NAME, &[], seed), RunOptions::PLAIN);
        let reached = |kind| world.properties().iter().any(|met| met.property.kind == kind && met.reached);
        always += u64::from(reached(PropertyKind::Always));
        sometimes += u64::from(reached(PropertyKind::Sometimes));
        let region = REGIONS.iter().find(|region| region.name == "properties").expect("a region of the map");
        let slot = |slot: &&u32| (region.start..region.start + region.size).contains(slot);
        slots = world.coverage().reached().iter().filter(slot).count().max(slots);
    }
    assert_eq!((always, slots), (SEEDS, 3), "two properties and a custom observation have a slot each");
    assert!(sometimes > 0, "no run loses an entry on its way");
}
