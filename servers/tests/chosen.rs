//! A program of 0.3.0, which chooses one cluster for all of its worlds, still runs.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::path::Path;
use std::sync::OnceLock;

use door::{Cluster, Servers, choose, difference, is_blind, world};
use scenarios::ScenarioType;
use sim::{System, Verdict};

#[test]
fn the_chosen_cluster_runs_and_says_why_it_cannot() {
    static REFUSAL: OnceLock<String> = OnceLock::new();
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/servers/maelstrom/cluster.toml");
    let text = "maelstrom = true\nobservations.leads = 'term {term}'\nprepare = 'test {id} -lt 3'
        node = ['/usr/bin/python3', '-IS', '{here}/node.py']";
    assert!(is_blind("one_leader") && Cluster::parse("", &file).is_err());
    choose(Cluster::parse(text, &file).unwrap());
    assert!(!is_blind("one_leader") && is_blind("one_log"));

    let mut case = ScenarioType::Baseline.create_scenario().of_system::<Servers>().random_case(Servers::NAME, &[], 0);
    let mut world = world(|why| REFUSAL.set(why.into()).unwrap());
    assert_eq!(world.run(&case, None, false).verdict, Verdict::Passed);
    assert_eq!(difference(&case), None);
    case.config.cluster.replicas = 4;
    assert!(matches!(world.run(&case, None, false).verdict, Verdict::Vacuous(_)));
    assert!(REFUSAL.get().unwrap().contains("`prepare` on n3"));
}
