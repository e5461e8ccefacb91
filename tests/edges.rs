//! Edges in the coverage map. These tests need a build of their own: `.ci/long edges`.

#[allow(dead_code)]
mod support;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use engine::systems::{Engine, SystemEntry};
use scenarios::Scenario;
use sim::observers::coverage::{EDGES, Moment};
use sim::{Action, ActionKind, Case, RunOptions, Time, When};

use support::{directory, json, stdout, vopr};

const SYSTEM: &str = "textbook-raft";

fn system() -> &'static SystemEntry {
    vopr::for_macros::register_systems();
    SystemEntry::find(SYSTEM).expect("it is built in")
}

fn branch_time(case: &Case) -> Time {
    case.config.heal_at / 3
}

/// A case with a branch.
fn case(seed: u64) -> Case {
    let scenario = system().scenario(Scenario::find("crash_during_commit").expect("a scenario"));
    let mut case = scenario.random_case(SYSTEM, &[], seed);
    case.actions.push(Action { when: When::At(branch_time(&case)), what: ActionKind::Branch { draws: 1 } });
    case
}

fn edges(engine: &mut Engine, case: &Case) -> BTreeMap<u32, Moment> {
    engine.run(case, RunOptions::PLAIN);
    let all = engine.reached().iter().copied().zip(engine.moments().iter().copied());
    let edges: BTreeMap<_, _> = all.filter(|(slot, _)| *slot >= EDGES.start).collect();
    assert!(edges.len() > 100, "{} edges", edges.len());
    edges
}

#[test]
fn an_edge_has_the_moment_and_the_replica_that_took_it_first() {
    let edges = edges(&mut Engine::new(system()), &case(1));
    assert!(edges.values().map(|moment| moment.at).collect::<BTreeSet<_>>().len() > 10);
    assert!(edges.values().map(|moment| moment.replica.expect("a replica")).collect::<BTreeSet<_>>().len() > 1);
}

#[test]
fn earlier_runs_and_other_threads_change_no_edge() {
    let alone: Vec<_> = (0..4).map(|seed| edges(&mut Engine::new(system()), &case(seed))).collect();
    assert_ne!(alone[0], alone[1]);
    let in_one_world = || {
        let mut engine = Engine::new(system());
        (0..4).rev().for_each(|seed| assert_eq!(edges(&mut engine, &case(seed)), alone[seed as usize]));
    };
    std::thread::scope(|scope| (0..3).for_each(|_| _ = scope.spawn(in_one_world)));
}

#[test]
fn a_run_from_a_snapshot_has_the_edges_before_it() {
    for case in (0..4).map(case) {
        let mut engine = Engine::for_search(system());
        let mut before_branch = || {
            let mut edges = edges(&mut engine, &case);
            let all = edges.len();
            edges.retain(|_, moment| moment.at < branch_time(&case));
            assert!((100..all).contains(&edges.len()), "{} of {all} edges are before the branch", edges.len());
            (edges, engine.simulated())
        };
        let [(whole, events), (resumed, fewer_events)] = [before_branch(), before_branch()];
        assert_eq!(resumed, whole);
        assert!(fewer_events < events);
    }
}

#[test]
fn campaigns_and_corpora_count_edges() {
    let campaign = || {
        let here = directory();
        vopr(here.path(), &format!("fuzz crash_recovery --system {SYSTEM} --runs 200 --seed 1")).assert().code(0);
        let corpus = fs::read_dir(here.path().join("failures/corpus/crash_recovery")).expect("a corpus");
        (corpus.map(|file| file.expect("a file").file_name()).collect::<BTreeSet<_>>(), here)
    };
    let (inputs, here) = campaign();
    assert_eq!(inputs, campaign().0, "a seed makes one search");

    let corpus =
        |command: &str| vopr(here.path(), &format!("corpus {command} crash_recovery --system {SYSTEM} --json"));
    let in_corpus = || json(&mut corpus("stats"), 0)["regions"][12]["reached"].as_u64().expect("a region of edges");
    let reached = in_corpus();
    let stats = stdout(&mut vopr(here.path(), "stats --coverage"), 0);
    let in_campaign =
        stats.split_once("\n    edges ").and_then(|(_, rest)| rest.split_whitespace().next()?.parse().ok());
    assert!(reached > 100 && in_campaign > Some(100_u64), "{reached}: {stats}");
    corpus("minimize").assert().code(0);
    assert_eq!(in_corpus(), reached);
}
