//! Whole runs of the published crate: which scenarios apply, and that findings show at their own steps.

use kimberlite::Kimberlite;
use scenarios::Scenario;
use sim::invariants::diagnosis;
use sim::{Case, Observation, RunOptions, Verdict};

fn case(scenario: &str, seed: u64) -> Case {
    Scenario::find(scenario).expect("a scenario").of_system::<Kimberlite>().random_case("kimberlite", &[], seed)
}

#[test]
fn only_scenarios_about_disks_timestamps_and_evictions_do_not_apply() {
    let left_out = Scenario::all().filter(|scenario| scenario.not_applicable::<Kimberlite>().is_some());
    assert_eq!(
        left_out.map(|scenario| scenario.name).collect::<Vec<_>>(),
        [
            "corruption_bit_flip",
            "corruption_checksum_validation",
            "corruption_silent_disk_failure",
            "recovery_corrupt_log",
            "gray_failure_slow_disk",
            "clock_offset_exceeded",
            "client_session_eviction",
            "scrub_detects_corruption",
            "scrub_completes_tour",
            "scrub_rate_limited",
            "scrub_triggers_repair",
        ]
    );
}

#[test]
fn each_cluster_of_a_scenario_is_one_that_the_crate_can_have() {
    for scenario in Scenario::all().filter(|scenario| scenario.not_applicable::<Kimberlite>().is_none()) {
        for seed in 0..8 {
            let case = case(scenario.name, seed);
            assert_eq!(case.config.check(), Ok(()), "{}", scenario.name);
            assert_eq!(<Kimberlite as sim::System>::not_applicable(&case), None, "{} {seed}", scenario.name);
        }
    }
}

#[test]
fn baseline_passes() {
    let mut world = kimberlite::world();
    for seed in 1..=5 {
        assert_eq!(world.run(&case("baseline", seed), RunOptions::PLAIN).verdict, Verdict::Passed);
    }
}

#[test]
fn findings_are_caught_at_their_steps() {
    let mut world = kimberlite::world();
    for (scenario, rule, step) in [
        (
            "swizzle_clogging",
            "starts a view without what the best vote has committed",
            "DoViewChange while changing views",
        ),
        (
            "swizzle_clogging",
            "commits before a majority's acknowledgements have arrived",
            "DoViewChange while changing views",
        ),
        ("multi_tenant_isolation", "its log goes on behind its op number", "State while normal"),
        ("crash_during_commit", "commits without executing", "State while recovering"),
        ("reconfig_add_replicas", "commits a change of the members and keeps the old ones", "Commit while normal"),
    ] {
        let shows_it = |seed| {
            let outcome = world.run(&case(scenario, seed), RunOptions::PLAIN);
            matches!(outcome.verdict, Verdict::Violated(violation) if diagnosis::split(violation.rule).0 == rule)
                && outcome.step.is_some_and(|wrong| wrong.to_string() == step)
        };
        assert!((1..=40).any(shows_it), "{rule}");
    }
}

#[test]
fn the_crates_own_marks_are_properties_of_a_run() {
    let mut world = kimberlite::world();
    let reaches_it = |seed| {
        world.run(&case("swizzle_clogging", seed), RunOptions::PLAIN);
        world.properties().iter().any(|met| met.reached && met.property.message == "mark vsr.view_change_initiated")
    };
    assert!((1..=10).any(reaches_it));
}

#[test]
fn only_the_system_with_the_kernel_has_commands_of_tenants_and_state_hashes() {
    let hashes = |mut world: Box<dyn sim::Runner>| {
        assert_eq!(world.run(&case("baseline", 1), RunOptions::RECORDED).verdict, Verdict::Passed);
        let count =
            |is_it: fn(&Observation) -> bool| world.trace().recorded().iter().filter(|it| is_it(&it.what)).count();
        let commands = count(|it| matches!(it, Observation::Executed { operation: None, .. }));
        [commands, count(|it| matches!(it, Observation::Custom { what } if what.name == "has a state hash"))]
    };
    assert_eq!(hashes(kimberlite::world()), [0, 0]);
    assert!(hashes(kimberlite::kernel_world()).iter().all(|count| *count > 100));
}
