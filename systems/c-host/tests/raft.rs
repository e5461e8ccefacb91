//! Runs canonical's raft: it serves clients, and vopr finds known faults of the packaged version and the mistake of a user.
//! Needs the package libraft-dev: `cargo test -p vopr-c-host --features raft`.
#![cfg(feature = "raft")]

use c_host::{Raft, Replica};
use scenarios::{Scenario, ScenarioType};
use sim::{RunOptions, System, Verdict, Violation, World};

/// The wrong steps of findings 1 and 7, which most elections show, and few clients feel.
const STEPS: &[&str] = &[
    "log_consistency: acknowledges what its primary does not hold",
    "vsr_recovery_safety: dropped an entry that it had acknowledged in this view",
    "commit_quorum: committed an entry of an earlier view by its copies alone",
];

/// Runs so many seeds, and returns the rules that were broken.
fn broken(scenario: &str, seeds: u64, bugs: &[String], ignored: &[&str]) -> Vec<&'static str> {
    let scenario = ScenarioType::from_name(scenario).expect("it exists").create_scenario();
    let (mut world, mut again) = (World::of::<Replica<Raft>>(), World::of::<Replica<Raft>>());
    let mut rules = Vec::new();
    for seed in 0..seeds {
        let mut case = scenario.random_case(Replica::<Raft>::NAME, bugs, seed);
        case.checks.ignore(ignored.iter().map(ToString::to_string));
        let outcome = world.run(&case, RunOptions::PLAIN);
        assert_eq!(again.run(&case, RunOptions::PLAIN).digest, outcome.digest, "{seed}");
        if let Verdict::Violated(violation) = outcome.verdict {
            rules.push(violation.rule);
        }
    }
    rules
}

#[test]
fn it_serves_clients() {
    assert!(broken("baseline", 100, &[], &[]).is_empty());
    assert!(broken("swizzle_clogging", 50, &[], STEPS).is_empty());
}

#[test]
fn its_known_faults_are_found() {
    let rules = broken("race_concurrent_view_changes", 300, &[], STEPS);
    assert!(rules.contains(&"committed without a quorum"), "{rules:?}");
    let rules = broken("swizzle_clogging", 50, &[], &[]);
    for step in [STEPS[0], STEPS[2]] {
        assert!(rules.iter().any(|rule| step.ends_with(rule)), "{step}: {rules:?}");
    }
}

/// The violations in so many runs of a scenario file.
fn broken_by(file: &str, runs: u64) -> Vec<Violation> {
    let scenario = Scenario::from_toml(file).unwrap().of_system::<Replica<Raft>>();
    let mut world = World::of::<Replica<Raft>>();
    let verdicts = (0..runs)
        .map(|seed| world.run(&scenario.random_case(Replica::<Raft>::NAME, &[], seed), RunOptions::PLAIN).verdict);
    verdicts.filter_map(|verdict| if let Verdict::Violated(it) = verdict { Some(it) } else { None }).collect()
}

#[test]
fn the_leader_hears_of_failed_writes() {
    let found = broken_by(include_str!("writes-fail.toml"), 10);
    assert!(found.iter().any(|it| it.rule == "a primary removed entries of its own view"), "{found:?}");
}

#[test]
fn an_election_during_an_install_is_named() {
    let found = broken_by(include_str!("election-during-install.toml"), 50);
    assert!(found.iter().any(|it| it.seen.contains("a candidate while it installed a snapshot")), "{found:?}");
}

#[test]
fn a_vote_that_is_not_durable_is_caught() {
    let rules = broken("crash_during_view_change", 20, &["vote-not-durable".to_string()], &[]);
    assert!(rules.contains(&"voted before the vote was durable"), "{rules:?}");
}
