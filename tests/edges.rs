//! Edges in the coverage map. These tests need a build of their own: `.ci/long edges`.

#[allow(dead_code)]
mod support;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use engine::systems::{Engine, SystemEntry};
use scenarios::Scenario;
use sim::observers::coverage::{EDGES, Moment};
use sim::{Action, ActionKind, Case, When};

use support::{directory, json, stdout, vopr};

const SYSTEM: &str = "textbook-raft";

fn system() -> &'static SystemEntry {
    SystemEntry::find(SYSTEM).expect("it is built in")
}

/// A case with a branch in the middle.
fn case(seed: u64) -> Case {
    let scenario = system().scenario(Scenario::find("crash_during_commit").expect("a scenario"));
    let mut case = scenario.random_case(SYSTEM, &[], seed);
    case.actions.push(Action { when: When::At(case.config.heal_at / 8), what: ActionKind::Branch { draws: 1 } });
    case
}

fn edges(engine: &mut Engine, case: &Case) -> BTreeMap<u32, Moment> {
    engine.run(case, false);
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
fn earlier_runs_snapshots_and_other_threads_change_no_edge() {
    let of_seed = |seed| {
        let (mut engine, case) = (Engine::for_search(system()), case(seed));
        let whole = edges(&mut Engine::new(system()), &case);
        edges(&mut engine, &self::case(seed + 100));
        assert_eq!(edges(&mut engine, &case), whole, "after another run, and with a snapshot taken");
        let events = engine.simulated();
        assert_eq!(edges(&mut engine, &case), whole, "from the snapshot");
        assert!(engine.simulated() < events);
    };
    std::thread::scope(|scope| (1..=4).for_each(|seed| _ = scope.spawn(move || of_seed(seed))));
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
    assert!(reached > 100 && stats.contains(&format!("{:<20} {reached:>6} of", "edges")), "{reached}: {stats}");
    corpus("minimize").assert().code(0);
    assert_eq!(in_corpus(), reached);
}
