//! The protocol without planted bugs keeps its promises in every scenario that applies to it.

use scenarios::{Draw, Scenario, ScenarioType};
use sim::plan::{RECORD_BYTES, codec};
use sim::{RunOptions, System, Verdict, World};
use textbook_raft::TextbookRaft;

/// The runs of each scenario.
const RUNS: u64 = 20;

#[test]
fn no_invariant_is_broken() {
    let mut world = World::of::<TextbookRaft>();
    let (mut applicable, mut broken) = (0, Vec::new());
    for kind in ScenarioType::ALL {
        let scenario = kind.create_scenario().of_system::<TextbookRaft>();
        if scenario.not_applicable::<TextbookRaft>().is_some() {
            continue;
        }
        applicable += 1;
        let mut vacuous = 0;
        for seed in 0..RUNS {
            let case = scenario.random_case(TextbookRaft::NAME, &[], seed);
            match world.run(&case, RunOptions::PLAIN).verdict {
                Verdict::Violated(violation) => broken.push(format!("{} {seed}: {violation:?}", scenario.name)),
                Verdict::Vacuous(_) => vacuous += 1,
                Verdict::Passed => {}
            }
        }
        assert!(vacuous <= RUNS / 5, "{}: {vacuous} of {RUNS} runs show nothing", scenario.name);
    }
    assert!(broken.is_empty(), "{} runs:\n{}", broken.len(), broken.join("\n"));
    assert!(applicable >= 20, "only {applicable} scenarios apply");
}

/// Those without a scenario have a run, which `systems/tests/findings.rs` replays.
#[test]
fn bugs_are_caught_in_their_scenarios() {
    let mut world = World::of::<TextbookRaft>();
    let bugs = TextbookRaft::BUGS.iter().filter(|bug| bug.target == "combined" && !bug.scenarios.is_empty());
    let histories: Vec<_> = bugs.filter(|bug| host::BUGS.iter().all(|known| known.name != bug.name)).collect();
    assert_eq!(histories.len(), 19);
    for bug in histories {
        for name in bug.scenarios {
            let scenario =
                ScenarioType::from_name(name).expect("a scenario").create_scenario().of_system::<TextbookRaft>();
            let caught = (0..200).any(|seed| {
                let case = scenario.random_case(TextbookRaft::NAME, &[bug.name.to_string()], seed);
                let verdict = world.run(&case, RunOptions::PLAIN).verdict;
                matches!(verdict, Verdict::Violated(violation) if bug.caught_by.contains(&violation.invariant))
            });
            assert!(caught, "{} is not caught by {name}", bug.name);
        }
    }
}

/// No built-in scenario has so few members that change and compact their logs.
#[test]
fn bugs_of_a_small_cluster_are_caught_by_random_plans() {
    let text = "name = 'small'\ndescription = 'Four members.'\nheal_at = '3s'\nheal_max = '13s'\n\
        cluster = { replicas = 4, members = 4, replication_quorum = 3, view_change_quorum = 3, checkpoint_interval = 8 }\n\
        palette = { faults = ['Partition', 'Cut', 'Crash', 'Reconfiguration'] }";
    let scenario = Scenario::from_toml(text).expect("a scenario").of_system::<TextbookRaft>();
    let mut world = World::of::<TextbookRaft>();
    for name in ["pre-vote-in-own-term", "no-snapshot-without-entries"] {
        let bug = TextbookRaft::BUGS.iter().find(|bug| bug.name == name).expect("a bug");
        let caught = (0..2_000).any(|seed| {
            let mut draw = Draw::new(seed, "input");
            let input: Vec<u8> = (0..12 * RECORD_BYTES).map(|_| draw.below(256) as u8).collect();
            let mut run = |bugs: &[String]| {
                world.run(&scenario.planned_case(TextbookRaft::NAME, bugs, &codec::decode(&input)), RunOptions::PLAIN).verdict
            };
            matches!(run(&[name.to_string()]), Verdict::Violated(violation) if bug.caught_by.contains(&violation.invariant))
                && !matches!(run(&[]), Verdict::Violated(_))
        });
        assert!(caught, "{name} is not caught");
    }
}

#[test]
fn a_stall_by_retries_on_slow_disks_is_named_an_overload() {
    let text = r#"
name = "slow_disk"
description = "No fault at all: a disk of up to 15 ms, frequent snapshots, and clients that retry after 90 ms."
heal_at = "1500ms"

[cluster]
replicas = 5
replication_quorum = 3
view_change_quorum = 3
checkpoint_interval = 2

[disk]
latency_max = "15ms"

[workload]
requests = 30
reads = 0
timeout = "90ms"
"#;
    let scenario = Scenario::from_toml(text).expect("a scenario").of_system::<TextbookRaft>();
    for seed in [5_682_559_737_882_431_504, 7_848_209_598_300_273_141] {
        let verdict = World::of::<TextbookRaft>()
            .run(&scenario.random_case(TextbookRaft::NAME, &[], seed), RunOptions::PLAIN)
            .verdict;
        assert!(matches!(&verdict, Verdict::Violated(it) if it.seen.contains("overloaded")), "{verdict:?}");
    }
}
