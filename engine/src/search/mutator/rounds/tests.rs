//! Tests of the search by rounds, on the reference protocol.

use std::collections::BTreeSet;

use scenarios::rounds::has_rounds;
use sim::observers::coverage::REGIONS;
use sim::observers::facts::each_fact;
use sim::plan::round::RoundStep;
use sim::{Observation, RunOptions, Seen};

use super::*;
use crate::search::fuzzing::INPUT_BYTES_MAX;
use crate::search::targets::Target;
use crate::systems::{Engine, REFERENCE};

fn target(name: &str) -> Target {
    Target::find(&REFERENCE, name, None).unwrap()
}

/// The plans of a short search without these strategies.
fn search(target: &Target, without: &[&str], runs: u32) -> Vec<Plan> {
    let (mut mutator, mut engine) = (Mutator::new(&target.choice), Engine::for_search(target.system));
    assert!(without.iter().all(|name| mutator.switch_off(name)));
    let mut data = [0; INPUT_BYTES_MAX];
    let plan = |seed| {
        let size = mutator.mutate(&mut data, 0, INPUT_BYTES_MAX, seed, None);
        engine.run(&target.case(&[], &data[..size]), RunOptions::PLAIN);
        mutator.saw_run(&data[..size], &engine, false);
        codec::decode(&data[..size])
    };
    (0..runs).map(plan).collect()
}

fn goes_on(plan: &Plan) -> bool {
    plan.actions.iter().any(|action| matches!(action.what, ActionKind::Branch { .. }))
}

#[test]
fn a_plan_up_to_a_step_repeats_its_run_and_ends_its_rounds_there() {
    let (target, mut engine, mut checked) = (target("swarm"), Engine::new(&REFERENCE), 0);
    let mut run = |plan: &Plan| {
        engine.run(&target.case(&[], &codec::encode(plan)), RunOptions::RECORDED);
        let in_rounds = |seen: &&Seen| !matches!(seen.what, Observation::Conditions { sound: true, .. });
        (engine.facts().to_vec(), engine.recorded().iter().take_while(in_rounds).copied().collect::<Vec<_>>())
    };
    for plan in search(&target, &["fresh", "script"], 30) {
        let (steps, whole) = run(&plan);
        for (place, step) in steps.iter().enumerate().step_by(37) {
            let (repeated, part) = run(&up_to(plan.clone(), step).unwrap());
            assert_eq!(repeated, steps[..=place]);
            let is_sent = |seen: &&Seen| matches!(seen.what, Observation::Sent { .. });
            assert!(part.iter().filter(is_sent).zip(whole.iter().filter(is_sent)).all(|(one, other)| one == other));
            checked += 1;
        }
    }
    assert!(checked > 30, "{checked}");
}

#[test]
fn named_targets_and_the_default_one_go_on_from_steps_unless_the_feedback_is_off() {
    for target in ["swarm", "byzantine_dvc"].map(target) {
        let count = |without: &[&str]| {
            let plans = search(&target, &[without, &["script"]].concat(), 60);
            let of_rounds = || plans.iter().filter(|plan| has_rounds(plan));
            (of_rounds().count(), of_rounds().filter(|plan| goes_on(plan)).count())
        };
        assert!(matches!(count(&[]), (20..58, 8..)), "{}: {:?}", target.name, count(&[]));
        assert!(matches!(count(&[Rounds::FEEDBACK]), (10.., 0)));
        assert_eq!(count(&["rounds"]), (0, 0));
    }
}

#[test]
fn each_pair_of_facts_is_a_slot_of_the_coverage_map() {
    let (target, mut engine) = (target("swarm"), Engine::new(&REFERENCE));
    let region = REGIONS.into_iter().find(|region| region.name == "replica states").unwrap();
    engine.run(&target.case(&[], &codec::encode(&search(&target, &["fresh", "script"], 1)[0])), RunOptions::PLAIN);
    let reached: BTreeSet<u32> = engine.reached().iter().copied().collect();
    assert!(engine.facts().len() > 3);
    for FactsAt { facts, .. } in engine.facts() {
        for (fact, other) in each_fact(*facts).flat_map(|fact| each_fact(*facts).map(move |other| (fact, other))) {
            assert!(other > fact || reached.contains(&(region.start + (fact * (fact + 1) / 2 + other) as u32)));
        }
    }
}

#[test]
fn a_single_scenario_gets_no_rounds() {
    assert!(!search(&target("crash_during_commit"), &[], 20).iter().any(has_rounds));
}

/// An archive in which each of the facts 0 to 19 has held once, and fact 20 often, each in a run of its own.
fn archive() -> Archive {
    let mut archive = Archive::default();
    for fact in (0..20).chain([20; 50]) {
        let step = FactsAt { facts: 1 << fact, action: 0, until: RoundStep::Sent, count: 1, is_rare: false };
        archive.add(&Rc::from([fact]), &[step], false, false);
    }
    archive
}

fn picks(archive: &mut Archive, focus: &Focus) -> BTreeSet<u8> {
    let mut draw = Draw::new(1, "picks");
    (0..200).map(|_| archive.pick(focus, &mut draw).unwrap().input[0]).collect()
}

#[test]
fn the_search_goes_on_from_rare_facts_and_not_from_common_ones() {
    assert_eq!(picks(&mut archive(), &Focus::default()), (0..20).collect());
    assert!(Archive::default().pick(&Focus::default(), &mut Draw::new(1, "none")).is_none());
}

#[test]
fn campaigns_that_share_a_store_go_on_from_other_facts() {
    let [first, second] = [0, 1].map(|half| picks(&mut archive(), &Focus::of(half..half + 1, 2)));
    assert!(first.intersection(&second).count() <= 2 && first.len() + second.len() >= 20, "{first:?} {second:?}");
}

#[test]
fn a_step_of_a_run_that_passed_replaces_one_of_a_run_that_failed() {
    let mut archive = Archive::default();
    let step = FactsAt { facts: 1, action: 0, until: RoundStep::Sent, count: 1, is_rare: false };
    for has_failed in [true; 5].into_iter().chain([false; 30]).chain([true; 30]) {
        archive.add(&Rc::from([u8::from(has_failed)]), &[step], false, has_failed);
    }
    assert_eq!(picks(&mut archive, &Focus::default()), [0].into());
}

#[test]
fn a_comparison_goes_on_from_the_round_of_its_first_difference() {
    let target = target("swarm");
    let parent = search(&target, &["fresh", "script"], 1).remove(0);
    let case = target.case(&[], &codec::encode(&parent));
    let child = Mutator::new(&target.choice).with_other_rounds(parent, Some(3), &mut Draw::new(1, "child"));
    let actions = target.case(&[], &codec::encode(&child)).actions;
    assert_eq!(actions[..=3], case.actions[..=3]);
    assert!(matches!(actions[4].what, ActionKind::Branch { .. }));
}
