//! Tests of the mutator.

use scenarios::{FuzzTarget, ScenarioType};
use sim::base::time::MILLISECOND;
use sim::plan::detail::TIME_UNIT;
use sim::{Lie, When};

use super::changed::CHANGES;
use super::frontier::Place;
use super::*;
use crate::cases::action_changes::shift;

fn choice() -> Choice {
    choice_of(&[ScenarioType::ByzantineInflatedCommit, ScenarioType::CrashDuringCommit, ScenarioType::Baseline])
}

fn choice_of(scenarios: &'static [ScenarioType]) -> Choice {
    let target = FuzzTarget { name: "some", description: "", scenarios, frozen: scenarios.len() };
    Choice::of_target(&target, |kind| Some(kind.create_scenario())).expect("scenarios")
}

/// A plan of random bytes for the first scenario, encoded as an input.
fn input(seed: u64, actions: usize) -> Vec<u8> {
    let mut draw = Draw::new(seed, "input");
    let mut bytes: Vec<u8> = (0..(1 + actions) * RECORD_BYTES).map(|_| draw.below(256) as u8).collect();
    bytes[0] = 0;
    codec::encode(&codec::decode(&bytes))
}

/// A stand-in for libFuzzer's own mutation. Its output differs from every output of the mutator.
fn bytes(data: &mut [u8], _size: usize, _max_size: usize) -> usize {
    data[0] = 0xAB;
    1
}

fn mutated(mutator: &mut Mutator, input: &[u8], max_size: usize, seed: u32) -> Vec<u8> {
    let mut data = input.to_vec();
    data.resize(max_size.max(input.len()), 0xFF);
    let size = mutator.mutate(&mut data, input.len(), max_size, seed, Some(bytes));
    assert!(size > 0 && size <= max_size, "{size} of {max_size}");
    data.truncate(size);
    data
}

/// A mutator that makes only one kind of change.
fn only(change: Change) -> Mutator {
    let others: Vec<Change> = Change::ALL.into_iter().filter(|other| *other != change).collect();
    let mut mutator = Mutator::new(&choice()).without(&others);
    mutator.switch_off(subject::NAME);
    mutator.switch_off("rounds");
    mutator
}

#[test]
fn mutations_depend_on_the_seed_alone() {
    let input = input(1, 5);
    let all = |seeds: std::ops::Range<u32>| -> Vec<Vec<u8>> {
        let mut mutator = Mutator::new(&choice());
        seeds.map(|seed| mutated(&mut mutator, &input, 2048, seed)).collect()
    };
    let first = all(0..300);
    assert_eq!(first, all(0..300));
    let mut different = first.clone();
    different.sort();
    different.dedup();
    assert!(different.len() > 200, "{} of 300 differ", different.len());
    assert!(first.iter().filter(|it| it[..] == [0xAB]).count() > 2, "some are libFuzzer's own");
}

#[test]
fn many_fresh_plans_tell_one_lie_in_several_kinds_of_messages() {
    let others: Vec<Change> = Change::ALL.into_iter().filter(|other| *other != Change::Fresh).collect();
    let mut mutator = Mutator::new(&choice_of(&[ScenarioType::ByzantineLeaderRace])).without(&others);
    let coherent = |seed: &u32| {
        let plan = codec::decode(&mutated(&mut mutator, &input(1, 0), 2048, *seed));
        let lies = plan.actions.iter().filter_map(|action| match action.what {
            ActionKind::Lie(lie) => Some(lie),
            _ => None,
        });
        let same = |one: &Lie, other: &Lie| one.kind != other.kind && Lie { kind: one.kind, ..*other } == *one;
        lies.clone().any(|one| lies.clone().any(|other| same(&one, &other)))
    };
    let count = (0..400).filter(coherent).count();
    assert!((30..300).contains(&count), "{count} of 400");
}

#[test]
fn outputs_fit_the_buffer_and_consist_of_whole_actions() {
    for length in [0, 1, 7, 15, 16, 17, 33, 100, 2048] {
        for max_size in [1, 15, 16, 17, 40, 2048] {
            let input: Vec<u8> = (0..length).map(|at| (at * 37) as u8).collect();
            let mut mutator = Mutator::new(&choice()).without(&[Change::Bytes]);
            for seed in 0..50 {
                let output = mutated(&mut mutator, &input, max_size, seed);
                assert!(output == [0xAB] || output.len().is_multiple_of(RECORD_BYTES), "{} bytes", output.len());
            }
        }
    }
}

/// Each change affects only the part of the plan that its name says.
#[test]
fn each_change_affects_only_its_part_of_the_plan() {
    let input = input(1, 9);
    let before = codec::decode(&input);
    for change in CHANGES.map(|(change, _)| change) {
        let mut seen = 0;
        for seed in 100..160 {
            let after = codec::decode(&mutated(&mut only(change), &input, 2048, seed));
            let header = |plan: &Plan| (plan.scenario, plan.bare, plan.seed, plan.liar);
            let kept = after.actions.iter().filter(|action| before.actions.contains(action)).count();
            let (ours, theirs) = (before.actions.len(), after.actions.len());
            match change {
                Change::Add | Change::Duplicate => assert!(theirs > ours && kept >= ours, "{after:?}"),
                Change::Drop => assert!(theirs < ours && kept == theirs, "{after:?}"),
                Change::Move | Change::Retarget | Change::Tweak | Change::Replace => assert_eq!(theirs, ours),
                Change::Seed | Change::Scenario | Change::Header => assert_eq!(after.actions, before.actions),
                Change::Fresh | Change::Continue | Change::Aim | Change::Heal | Change::Bytes | Change::Reseed => {
                    unreachable!("no change of a plan")
                }
            }
            let same_header = matches!(change, Change::Seed | Change::Scenario | Change::Header);
            assert!(same_header || header(&after) == header(&before), "{change:?}: {after:?}");
            if change == Change::Move {
                let what = |plan: &Plan| plan.actions.iter().map(|action| action.what).collect::<Vec<_>>();
                assert_eq!(what(&after), what(&before));
            }
            if change == Change::Replace {
                let when = |plan: &Plan| plan.actions.iter().map(|action| action.when).collect::<Vec<_>>();
                assert_eq!(when(&after), when(&before));
            }
            seen += usize::from(after != before);
        }
        // A change may have no effect: the new target may be the old one.
        assert!(seen > 20, "{change:?} changed something {seen} times of 60");
    }
}

#[test]
fn added_and_tweaked_actions_are_allowed_by_the_scenario() {
    let choice = choice();
    let (mut added, mut tweaked) = (only(Change::Add), only(Change::Tweak));
    let empty = input(1, 0);
    for seed in 0..200 {
        let mut plan = codec::decode(&mutated(&mut added, &empty, 2048, seed));
        assert!(plan.actions.iter().all(|action| choice.pick(0).palette.allows(&action.what)));
        let before = plan.actions.clone();
        plan = codec::decode(&mutated(&mut tweaked, &codec::encode(&plan), 2048, seed));
        assert!(plan.actions.iter().all(|action| choice.pick(0).palette.allows(&action.what)), "{before:?} {plan:?}");
    }
}

#[test]
fn a_step_in_time_is_mostly_small() {
    let mut small = 0;
    for seed in 0..1_000 {
        let mut when = When::At(1_000 * MILLISECOND);
        shift(&mut when, &mut Draw::new(seed, "shift"));
        let When::At(at) = when else { panic!("still a point in time") };
        assert_ne!(at, 1_000 * MILLISECOND);
        small += u32::from(at.abs_diff(1_000 * MILLISECOND) <= 10 * MILLISECOND);
    }
    assert!((400..900).contains(&small), "{small} of 1,000");
}

#[test]
fn a_plan_goes_on_from_its_place_and_not_from_a_later_branch_or_heal_phase() {
    let at = |time, what| Action { when: When::At(time * MILLISECOND), what };
    let branch = |time| at(time, ActionKind::Branch { draws: 1 });
    let actions = vec![branch(100), at(201, ActionKind::Heal), branch(900)];
    let input = codec::encode(&Plan { actions, ..Plan::default() }).into();
    let place = Place { input, moment: Moment { at: 200 * MILLISECOND, ..Moment::default() } };
    let healed = |without: &[Change]| {
        let mutator = Mutator::new(&choice()).without(without);
        let heals = |seed: &u64| {
            let actions = mutator.continued(&place, 100, &mut Draw::new(*seed, "on")).actions;
            let branches: Vec<_> = actions.iter().filter(|it| is_branch(it)).map(|it| it.when).collect();
            assert_eq!(branches, [When::At(100 * MILLISECOND), When::At(200 * MILLISECOND + TIME_UNIT)]);
            actions.iter().any(|action| action.what == ActionKind::Heal)
        };
        (0..100).filter(heals).count()
    };
    assert!((40..80).contains(&healed(&[])));
    assert_eq!(healed(&[Change::Heal]), 0);

    let later = Place { moment: Moment { at: 700 * MILLISECOND, ..place.moment }, ..place };
    let actions = Mutator::new(&choice()).continued(&later, 100, &mut Draw::new(0, "on")).actions;
    assert_eq!(actions[1].when, When::At(201 * MILLISECOND + TIME_UNIT), "where its heal phase began");
}

/// The actions of 2,000 plans for servers, each of which reaches a new state in this region of the map.
fn plans_for_a_deployment(region: &str) -> Vec<Vec<Action>> {
    let layout = &*Box::leak(Box::new(scenarios::Layout { nodes: Some(3), ..scenarios::Layout::default() }));
    let choice = Choice::of_neutral(|scenario| Some(scenario.in_layout(layout))).expect("scenarios");
    let region = sim::observers::coverage::REGIONS.into_iter().find(|it| it.name == region).expect("a region");
    let mut mutator = Mutator::new(&choice);
    let plan = |seed: u32| {
        let input = mutated(&mut mutator, &[0; 1024], 2048, seed);
        let moment = Moment { at: u64::from(seed) * MILLISECOND, ..Moment::default() };
        mutator.saw(&input, &[region.start + seed / 2], &[moment], 1_000);
        codec::decode(&input).actions
    };
    (0..2_000).map(plan).collect()
}

#[test]
fn plans_for_a_deployment_resume_only_from_properties_and_stay_short() {
    let branches = |actions: &Vec<Action>| actions.iter().filter(|action| is_branch(action)).count();
    let plans = plans_for_a_deployment("properties");
    assert!(plans.iter().all(|actions| actions.len() <= BRANCHED_MAX));
    let branched_twice = plans.iter().filter(|actions| branches(actions) > 1).count();
    assert!(branched_twice > 100, "{branched_twice} of 2,000");
    assert!(plans_for_a_deployment("replica states").iter().all(|actions| branches(actions) == 0));
}

/// The percentages of plans of rounds, scripts and other timed plans among the later inputs of `swarm`.
fn shares(events_of_rounds: u64) -> [usize; 3] {
    let target = crate::search::targets::Target::find(&crate::systems::REFERENCE, swarm::NAME, None).unwrap();
    let mut mutator = Mutator::without_feedback(&target.choice);
    let kind = |seed| {
        let plan = codec::decode(&mutated(&mut mutator, &[], 2048, seed));
        let kind = if has_rounds(&plan) { 0 } else { 1 + usize::from(target.choice.pick(plan.scenario).is_swarm()) };
        mutator.saw_length(if kind == 0 { events_of_rounds } else { 20_000 });
        kind
    };
    let kinds: Vec<_> = (0..3_000).map(kind).collect();
    [0, 1, 2].map(|kind| kinds[1_000..].iter().filter(|it| **it == kind).count() / 20)
}

#[test]
fn rounds_and_timed_plans_get_equal_events_and_the_scripts_an_eighth() {
    assert!(matches!(shares(20_000), [40..48, 9..15, 40..48]), "{:?}", shares(20_000));
    assert!(matches!(shares(10_000), [56..65, 6..11, 27..35]), "{:?}", shares(10_000));
}

#[test]
fn some_timed_plans_have_clients_that_come_late_pause_or_miss_a_replica() {
    use sim::ActionKind;
    let scenario = Scenario::swarm();
    let actions: Vec<_> = (0..100).flat_map(|seed| fresh::quiet_clients(&scenario, &mut Draw::new(seed, ""))).collect();
    let pauses = || actions.iter().filter(|it| matches!(it.what, ActionKind::PauseClients { .. }));
    assert!(pauses().any(|it| it.when == When::At(0)) && pauses().any(|it| it.when != When::At(0)));
    assert!(actions.iter().any(|it| matches!(it.what, ActionKind::CutClients { .. })));
    assert!(actions.iter().all(|it| scenario.allow(it) == Some(it.what)));
}
