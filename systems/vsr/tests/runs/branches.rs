//! A run that continues from a snapshot of another one has the outcome of the whole run, in every scenario.
//! `VOPR_SEEDS` sets from how many plans of each scenario runs branch off.

use scenarios::{Draw, Scenario, ScenarioType};
use sim::base::time::MILLISECOND;
use sim::{Action, ActionKind, Branch, Case, Observation, Onward, Plan, RunOptions, Verdict, When, World};
use vsr::Vsr;

/// How many plans of each scenario are branched off from.
fn plans() -> u32 {
    std::env::var("VOPR_SEEDS").map_or(12, |text| text.parse().expect("a number"))
}

/// How many other ends each of them gets.
const ENDS: u64 = 4;

/// The case of a plan of random actions.
fn case(scenario: &Scenario, seed: u32, actions: &[Action]) -> Case {
    let plan = Plan { seed, bare: seed % 2 == 1, actions: actions.to_vec(), ..Plan::default() };
    scenario.planned_case("vsr", &[], &plan)
}

fn random_actions(scenario: &Scenario, draw: &mut Draw, count: u64) -> Vec<Action> {
    (0..count).filter_map(|_| scenario.palette.random_action(draw, &scenario.config)).collect()
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_run_that_continues_from_a_snapshot_is_the_whole_run() {
    let (mut world, mut whole) = (World::of::<Vsr>(), World::of::<Vsr>());
    world.keep_snapshots(4, usize::MAX);
    let (mut runs, mut resumed) = (0, 0);
    for kind in ScenarioType::ALL {
        let scenario = kind.create_scenario().of_system::<Vsr>();
        let mut resumed_here = 0;
        for seed in 0..plans() {
            let mut draw = Draw::new(seed.into(), scenario.name);
            let mut begin = random_actions(&scenario, &mut draw, (seed % 12).into());
            // Another branch behind the first, and one that waits for an observation.
            for _ in 0..=draw.below(2) {
                let when = if draw.chance(70) {
                    When::At(draw.below(scenario.config.heal_at * 3 / 4))
                } else {
                    scenario.palette.random_action(&mut draw, &scenario.config).expect("it has faults").when
                };
                begin.push(Action { when, what: ActionKind::Branch { draws: draw.below(3) as u16 } });
                begin.extend(random_actions(&scenario, &mut draw, 1));
            }
            begin.pop();
            for _ in 0..ENDS {
                let mut actions = begin.clone();
                let count = draw.below(4);
                actions.extend(random_actions(&scenario, &mut draw, count));
                if draw.chance(50) {
                    actions
                        .push(Action { when: When::At(draw.below(scenario.config.heal_at)), what: ActionKind::Heal });
                }
                let case = case(&scenario, seed, &actions);
                let (outcome, expected) = (world.run(&case, RunOptions::PLAIN), whole.run(&case, RunOptions::PLAIN));
                assert_eq!(outcome, expected, "{} with seed {seed}: {:?}", scenario.name, case.actions);
                assert_eq!(world.coverage().reached(), whole.coverage().reached(), "{}", scenario.name);
                assert_eq!(world.outcomes().actions(), whole.outcomes().actions(), "{}", scenario.name);
                assert_eq!(world.coverage().moments(), whole.coverage().moments(), "{}", scenario.name);
                runs += 1;
                resumed_here += u32::from(world.resumed() > 0);
            }
        }
        assert!(resumed_here > 0, "no run of {} continued from a snapshot", scenario.name);
        resumed += resumed_here;
    }
    assert!(resumed * 2 > runs, "only {resumed} of {runs} runs continued from a snapshot");
}

#[test]
fn the_continuations_of_a_bisection_begin_at_a_snapshot() {
    let scenario = ScenarioType::Combined.create_scenario().of_system::<Vsr>();
    let (mut world, mut whole) = (World::of::<Vsr>(), World::of::<Vsr>());
    world.keep_snapshots(2, usize::MAX);
    for seed in 0..plans() {
        let case = scenario.random_case("vsr", &[], seed.into());
        let events = whole.run(&case, RunOptions::PLAIN).events;
        for after in [0, 1, 20, events / 2, events / 4, events / 2 + 3, events - 1] {
            for onward in [Onward::Planless, Onward::Reseeded(1), Onward::Reseeded(2)] {
                let branch = Some(Branch { after, onward });
                assert_eq!(
                    world.run(&case, RunOptions { branch, ..RunOptions::PLAIN }),
                    whole.run(&case, RunOptions { branch, ..RunOptions::PLAIN }),
                    "{branch:?}"
                );
            }
            assert!(after != events / 4 || world.resumed() + 16 >= after, "{} of {after}", world.resumed());
        }
    }
}

/// Without other random decisions, a branch changes nothing but the time of what comes behind it.
#[test]
fn actions_behind_a_branch_wait_for_it() {
    let scenario = ScenarioType::Combined.create_scenario().of_system::<Vsr>();
    let crash = |at| Action {
        when: When::At(at),
        what: ActionKind::Crash { target: sim::plan::Target::Primary, down: MILLISECOND },
    };
    let at = scenario.config.heal_at / 4;
    let branch = Action { when: When::At(at), what: ActionKind::Branch { draws: 0 } };
    let mut digests = [vec![branch, crash(at)], vec![branch, crash(0)]].map(|actions| {
        let mut world = World::of::<Vsr>();
        world.run(&case(&scenario, 1, &actions), RunOptions::PLAIN).digest
    });
    digests.sort_unstable();
    assert_eq!(digests[0], digests[1]);
}

/// A search mixes the plans that go on from one place with others, which have many branches of their own.
#[test]
fn a_run_with_many_branches_does_not_displace_the_snapshot_of_another() {
    let scenario = ScenarioType::Baseline.create_scenario().of_system::<Vsr>();
    let branches = [1, 2, 3].map(|at| Action { when: When::At(at), what: ActionKind::Branch { draws: 1 } });
    let mut world = World::of::<Vsr>();
    world.keep_snapshots(2, usize::MAX);
    for seed in [1, 2, 1] {
        world.run(&case(&scenario, seed, &branches), RunOptions::PLAIN);
    }
    assert!(world.resumed() > 0);
}

#[test]
fn snapshots_are_bounded_in_bytes() {
    const MEBIBYTE: usize = 1 << 20;
    let scenario = ScenarioType::Baseline.create_scenario().of_system::<Vsr>();
    let branch = Action { when: When::At(400 * MILLISECOND), what: ActionKind::Branch { draws: 1 } };
    // Whether the last of these runs continues from a snapshot.
    let resumes = |request_bytes, bytes_max, seeds: &[u32]| {
        let mut world = World::of::<Vsr>();
        world.keep_snapshots(16, bytes_max);
        for seed in seeds {
            let mut case = case(&scenario, *seed, &[branch]);
            (case.config.cluster.request_bytes_max, case.config.workload.request_bytes) =
                (request_bytes, request_bytes);
            world.run(&case, RunOptions::PLAIN);
        }
        world.resumed() > 0
    };
    let many = [1, 3, 5, 7, 9, 11];
    let [first, last] = [1, 11].map(|again| [&many[..], &[again]].concat());
    assert!(resumes(64, 2 * MEBIBYTE, &first), "all small ones fit");
    assert!(!resumes(4096, 2 * MEBIBYTE, &first), "large ones displace the oldest");
    assert!(resumes(4096, 2 * MEBIBYTE, &last), "the newest stays");
    assert!(!resumes(4096, MEBIBYTE / 8, &last), "one that exceeds the bound is not made");
}

#[test]
fn an_early_heal_phase_ends_the_workload_and_is_no_violation_in_any_scenario() {
    let mut world = World::of::<Vsr>();
    for kind in ScenarioType::ALL {
        let scenario = kind.create_scenario().of_system::<Vsr>();
        for seed in 0..plans() {
            let at = Draw::new(seed.into(), scenario.name).below(scenario.config.heal_at / 2);
            let heal = Action { when: When::At(at), what: ActionKind::Heal };
            let verdict = world.run(&case(&scenario, 2 * seed, &[heal]), RunOptions::RECORDED).verdict;
            assert!(!matches!(verdict, Verdict::Violated(_)), "{} with seed {seed}: {verdict:?}", scenario.name);
            let mut rest = world.trace().recorded().iter().skip_while(|seen| seen.what != Observation::Healed);
            assert_eq!(rest.next().map(|healed| healed.at), Some(at));
            // A client whose session is evicted still makes its open request anew.
            let invoked = rest.any(|seen| matches!(seen.what, Observation::Invoked { .. }));
            assert!(!invoked || scenario.config.cluster.sessions_max > 0, "{}", scenario.name);
        }
    }
}
