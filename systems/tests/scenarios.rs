//! Tests of published systems: they pass random runs of every scenario that applies to them, with the same result
//! twice, and at least 95 % of the runs show what the scenario is for. The version with the known bug that is part of this build does not pass the same runs. (Versions that need a
//! workspace of their own are tested there, see systems/README.md.)

use engine::entry::check::{check_bugs, check_ignoring};
use noraft_system::Noraft;
use omnipaxos_system::OmniPaxos;
use openraft_system::OpenRaft;
use raft_system::{Raft, RaftAlpha, RaftAsyncWrites, RaftTwoWrites, RaftUpgrade};
use scenarios::{Scenario, ScenarioType};
use sim::base::time::MILLISECOND;
use sim::plan::Target;
use sim::{Action, ActionKind, Case, Mark, Outcome, ReplicaId, RunOptions, System, Time, Verdict, When, World};

fn applicable<S: System>() -> Vec<Scenario> {
    let all = ScenarioType::ALL.iter().map(|kind| kind.create_scenario().of_system::<S>());
    all.filter(|scenario| scenario.not_applicable::<S>().is_none()).collect()
}

fn case<S: System>(scenario: &Scenario, seed: u64) -> Case {
    scenario.random_case(S::NAME, &[], seed)
}

/// Runs some seeds of every scenario that applies, each in two worlds.
fn passes_twice_with_the_same_result<S: System>() {
    let (mut world, mut other) = (World::of::<S>(), World::of::<S>());
    let scenarios = applicable::<S>();
    assert!(scenarios.len() >= 10, "{} makes sense in {} scenarios", S::NAME, scenarios.len());
    for scenario in scenarios {
        let outcomes: Vec<Outcome> =
            (1..=8).map(|seed| world.run(&case::<S>(&scenario, seed), RunOptions::PLAIN)).collect();
        for (seed, outcome) in (1..).zip(&outcomes) {
            let violated = matches!(outcome.verdict, Verdict::Violated(_));
            assert!(!violated, "{} {} {seed}: {:?}", S::NAME, scenario.name, outcome.verdict);
            assert_eq!(
                other.run(&case::<S>(&scenario, seed), RunOptions::PLAIN),
                *outcome,
                "{} {} {seed}",
                S::NAME,
                scenario.name
            );
        }
    }
}

/// Runs more seeds, once.
fn shows_what_each_scenario_is_for<S: System>() {
    const RUNS: u64 = 40;
    let mut world = World::of::<S>();
    for scenario in applicable::<S>() {
        let passes = |seed: &u64| world.run(&case::<S>(&scenario, *seed), RunOptions::PLAIN).verdict == Verdict::Passed;
        let count = (1..=RUNS).filter(passes).count() as u64;
        assert!(count * 100 >= RUNS * 95, "{} {}: {count} of {RUNS} runs", S::NAME, scenario.name);
    }
}

#[test]
fn raft_shows_what_each_scenario_is_for() {
    shows_what_each_scenario_is_for::<Raft>();
}

#[test]
fn omnipaxos_shows_what_each_scenario_is_for() {
    shows_what_each_scenario_is_for::<OmniPaxos>();
}

#[test]
fn a_cluster_whose_leader_never_steps_down_serves_during_a_long_clog() {
    let (scenario, mut world) =
        (ScenarioType::SwizzleClogging.create_scenario().of_system::<Noraft>(), World::of::<Noraft>());
    let passed = (1..=60)
        .filter(|seed| world.run(&case::<Noraft>(&scenario, *seed), RunOptions::PLAIN).verdict == Verdict::Passed);
    assert!(passed.count() >= 57);
}

#[test]
fn openraft_shows_what_each_scenario_is_for_but_for_its_known_faults() {
    check_ignoring::<OpenRaft>("openraft-ignored.toml");
}

#[test]
fn planted_bugs_are_found() {
    check_bugs::<Raft>();
    check_bugs::<RaftAsyncWrites>();
    check_bugs::<OmniPaxos>();
    check_bugs::<OpenRaft>();
}

#[test]
fn raft_passes_all_applicable_scenarios() {
    passes_twice_with_the_same_result::<Raft>();
}

#[test]
fn raft_passes_them_however_its_user_writes() {
    passes_twice_with_the_same_result::<RaftTwoWrites>();
    passes_twice_with_the_same_result::<RaftAsyncWrites>();
    passes_twice_with_the_same_result::<RaftUpgrade>();
}

#[test]
fn raft_does_not_survive_writes_that_are_confirmed_out_of_order() {
    let bug = RaftAsyncWrites::BUGS.iter().find(|bug| bug.name == "later-writes-confirmed").expect("it is planted");
    let scenario = ScenarioType::CrashDuringCommit.create_scenario().of_system::<RaftAsyncWrites>();
    let mut world = World::of::<RaftAsyncWrites>();
    let mut found = 0;
    for seed in 1..=20 {
        let case = scenario.random_case(RaftAsyncWrites::NAME, &[bug.name.to_string()], seed);
        if let Verdict::Violated(violation) = world.run(&case, RunOptions::PLAIN).verdict {
            assert!(bug.caught_by.contains(&violation.invariant), "{violation:?}");
            found += 1;
        }
    }
    assert!(found > 0, "20 runs find it");
}

#[test]
fn omnipaxos_passes_all_applicable_scenarios() {
    passes_twice_with_the_same_result::<OmniPaxos>();
}

#[test]
fn noraft_passes_all_applicable_scenarios() {
    passes_twice_with_the_same_result::<Noraft>();
}

#[test]
fn openraft_passes_all_applicable_scenarios() {
    passes_twice_with_the_same_result::<OpenRaft>();
}

#[test]
fn the_known_bug_of_raft_is_found_where_the_fixed_version_passes() {
    let scenario = ScenarioType::from_name("crash_during_commit").expect("it exists").create_scenario();
    let (mut alpha, mut fixed) = (World::of::<RaftAlpha>(), World::of::<Raft>());
    let mut found = 0;
    for seed in 1..=10 {
        if let Verdict::Violated(violation) = alpha.run(&case::<RaftAlpha>(&scenario, seed), RunOptions::PLAIN).verdict
        {
            assert_eq!(violation.rule, "acknowledged an entry before it was durable", "{violation:?}");
            found += 1;
        }
        let outcome = fixed.run(&case::<Raft>(&scenario, seed), RunOptions::PLAIN);
        assert!(!matches!(outcome.verdict, Verdict::Violated(_)), "{seed}: {:?}", outcome.verdict);
    }
    assert!(found > 0, "10 runs find it");
}

/// Asks each replica in turn to become the leader.
fn hands_its_office_over<S: System>() {
    let mut case = case::<S>(&ScenarioType::Baseline.create_scenario(), 1);
    let ask = |id| Action {
        when: When::At((500 + 200 * Time::from(id)) * MILLISECOND),
        what: ActionKind::Transfer { target: Target::Replica(ReplicaId(id)) },
    };
    case.marks = vec![Mark::ViewsStarted(3)];
    case.actions = (0..3).map(ask).collect();
    let mut world = World::of::<S>();
    assert_eq!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Passed);
    case.actions.clear();
    assert_eq!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Vacuous(case.marks.clone()));
}

/// Runs a plan for each order of three replicas. Correct systems pass, and with the planted bug, some order shows a violation.
fn in_every_order<S: System>(bug: &str, plan: impl Fn([Target; 3]) -> Vec<(Time, ActionKind)>) {
    let mut case = case::<S>(&ScenarioType::Baseline.create_scenario(), 1);
    assert_eq!(case.config.cluster.replicas, 3);
    case.marks = vec![Mark::CommittedInTrouble(5)];
    let (mut world, mut violated) = (World::of::<S>(), false);
    for order in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
        let actions = plan(order.map(|id| Target::Replica(ReplicaId(id)))).into_iter();
        case.actions = actions.map(|(at, what)| Action { when: When::At(at * MILLISECOND), what }).collect();
        case.bugs.clear();
        assert_eq!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Passed, "{} {order:?}", S::NAME);
        case.bugs.push(bug.into());
        violated |= matches!(world.run(&case, RunOptions::PLAIN).verdict, Verdict::Violated(_));
    }
    assert!(violated, "{}: {bug}", S::NAME);
}

#[test]
fn a_replica_with_an_empty_disk_becomes_another_member() {
    // Half a second later, another one is cut off, and nothing can be committed without the first.
    let plan = |[replaced, cut_off, _]: [Target; 3]| {
        vec![
            (150, ActionKind::Wipe { target: replaced, down: MILLISECOND }),
            (700, ActionKind::Isolate { target: cut_off, duration: 1000 * MILLISECOND }),
        ]
    };
    in_every_order::<OpenRaft>("founded-again", plan);
}

#[test]
fn the_replica_that_founds_a_cluster_keeps_its_disk_until_then() {
    let mut case = case::<OpenRaft>(&ScenarioType::Baseline.create_scenario(), 1);
    let empty = ActionKind::Wipe { target: Target::Replica(ReplicaId(0)), down: MILLISECOND };
    case.actions = vec![Action { when: When::At(MILLISECOND), what: empty }];
    assert_eq!(World::of::<OpenRaft>().run(&case, RunOptions::PLAIN).verdict, Verdict::Passed);
}

#[test]
fn a_replica_with_an_empty_disk_has_no_vote_yet() {
    // Two replicas commit without the third. Then one forgets that, and is alone with the third.
    let plan = |[behind, replaced, ahead]: [Target; 3]| {
        vec![
            (100, ActionKind::Isolate { target: behind, duration: 600 * MILLISECOND }),
            (690, ActionKind::Wipe { target: replaced, down: MILLISECOND }),
            (695, ActionKind::Isolate { target: ahead, duration: 800 * MILLISECOND }),
        ]
    };
    in_every_order::<Raft>("new-disk-same-node", plan);
}

#[test]
fn a_leader_hands_its_office_over_when_the_administrator_asks() {
    hands_its_office_over::<Raft>();
    hands_its_office_over::<OpenRaft>();
}

#[test]
fn a_scenario_that_has_to_show_a_new_disk_applies_to_raft_and_passes() {
    let text = "name = 'new_disk'\ndescription = 'd'\nmarks = [{ Injected = ['Wipe', 1] }]\n\
        [[actions]]\nwhen = { At = '700ms' }\nwhat = { Wipe = { target = { Replica = 2 }, down = '50ms' } }\n";
    let scenario = Scenario::from_toml(text).expect("a scenario").of_system::<Raft>();
    assert_eq!(scenario.not_applicable::<Raft>(), None);
    assert_eq!(World::of::<Raft>().run(&case::<Raft>(&scenario, 1), RunOptions::PLAIN).verdict, Verdict::Passed);
}
