//! Derived lies to the libraries that trust their peers, and BFT consensus with malachite.

use malachite_system::Malachite;
use omnipaxos_system::OmniPaxos;
use openraft_system::OpenRaft;
use raft_system::Raft;
use scenarios::{Scenario, ScenarioType};
use sim::invariants::bft::FORK;
use sim::{ActionKind, Case, Outcome, RunOptions, System, Verdict, Weights, World};

fn cases<S: System>(name: &str, runs: u64) -> impl Iterator<Item = Case> + use<S> {
    let scenario = Scenario::attacks().find(|it| it.name == name).unwrap().named().of_system::<S>();
    (1..=runs).map(move |seed| scenario.random_case(S::NAME, &[], seed))
}

fn run<S: System>(case: &Case) -> Outcome {
    World::of::<S>().run(case, RunOptions::PLAIN)
}

#[test]
fn a_library_meets_liars_only_where_they_are_named() {
    fn check<S: System>() {
        let scenario = ScenarioType::ByzantineInflatedCommit.create_scenario();
        assert!(scenario.not_applicable::<S>().is_some_and(|why| why.contains("hardening")));
        assert_eq!(scenario.named().not_applicable::<S>(), None);
        let combined = ScenarioType::Combined.create_scenario().named().of_system::<S>();
        assert!((0..20).all(|seed| combined.random_case(S::NAME, &[], seed).liars.is_empty()));
    }
    check::<Raft>();
    check::<OmniPaxos>();
    check::<OpenRaft>();
}

#[test]
fn what_lies_do_to_raft_is_hardening_and_is_gone_without_them() {
    let mut found = 0;
    for mut case in cases::<Raft>("derived_lies", 100) {
        let Verdict::Violated(violation) = run::<Raft>(&case).verdict else { continue };
        assert_eq!(violation.invariant, "hardening", "{violation:?}");
        case.actions.retain(|action| !matches!(action.what, ActionKind::Falsify(_)));
        let honest = run::<Raft>(&case);
        assert!(
            matches!(honest.verdict, Verdict::Vacuous(_)) && honest.beyond_the_promise.is_none(),
            "{:?}",
            honest.beyond_the_promise
        );
        found += u32::from(violation.rule.contains("raft-0.7.0/"));
    }
    assert!(found >= 3, "{found}");
}

#[test]
fn malachite_passes_each_scenario() {
    engine::entry::check::check::<Malachite>();
}

#[test]
fn each_invariant_of_bft_consensus_catches_a_planted_bug() {
    for (name, _) in sim::invariants::bft::SENTENCES {
        assert!(Malachite::BUGS.iter().any(|bug| bug.caught_by == [name]), "{name}");
    }
    engine::entry::check::check_bugs::<Malachite>();
}

#[test]
fn twins_fork_the_chain_only_with_a_third_of_the_weight() {
    for mut case in cases::<Malachite>("bft_fork", 10) {
        let forked = run::<Malachite>(&case);
        assert_eq!((forked.verdict, forked.beyond_the_promise.map(|it| it.rule)), (Verdict::Passed, Some(FORK)));
        let weights = Weights::new((0..7).map(|id| if case.liars.has(sim::ReplicaId(id)) { 1 } else { 2 }));
        case.actions.insert(0, sim::Action { when: sim::When::At(0), what: ActionKind::Weigh { weights } });
        case.marks.clear();
        let light = run::<Malachite>(&case);
        assert_eq!((light.verdict, light.beyond_the_promise), (Verdict::Passed, None));
    }
}
