//! The example systems without a log: a published CRDT, two-phase commit and quorum registers.

use std::path::Path;

use crate::support::{command, directory, example, kmb_files, stdout};

fn no_log(directory: &Path, arguments: &str) -> assert_cmd::Command {
    command(&example("no_log"), directory, arguments)
}

#[test]
fn the_correct_systems_pass_every_scenario_that_applies() {
    for (system, invariant) in [("crdt", "convergence"), ("bank", "linearizability"), ("abd", "linearizability")] {
        let run = format!("run --system {system} --iterations 3 --seed 1 -v");
        let text = stdout(&mut no_log(directory().path(), &run), 0);
        assert!(text.lines().filter(|line| line.trim_end().ends_with("passed")).count() > 15, "{text}");
        assert!(text.lines().any(|line| line.starts_with("invariants checked") && line.contains(invariant)), "{text}");
    }
}

#[test]
fn a_crdt_that_never_gossips_fails_every_run() {
    let run = "run --system crdt --scenario baseline --bug no-gossip --iterations 20 --seed 1";
    let text = stdout(&mut no_log(directory().path(), run), 1);
    assert!(text.contains("convergence: 20") && text.contains("an update does not reach every node"), "{text}");
}

#[test]
fn read_skew_and_a_missing_write_back_are_found() {
    for planted in ["bank --bug audits-ignore-locks", "abd --bug no-write-back"] {
        let fuzz = format!("fuzz --system {planted} --stop-on-first --no-minimize --runs 10000 --seed 1 --jobs 1");
        let text = stdout(&mut no_log(directory().path(), &fuzz), 1);
        assert!(text.contains("linearizability: no order explains the answers"), "{text}");
    }
}

#[test]
fn the_bug_of_the_published_crate_is_found_and_minimized_to_a_few_operations() {
    let here = directory();
    let fuzz = "fuzz --system crdt-map --stop-on-first --no-minimize --runs 2000 --seed 2 --jobs 1";
    let text = stdout(&mut no_log(here.path(), fuzz), 1);
    assert!(text.contains("convergence: the same updates give different members"), "{text}");
    let file = &kmb_files(&here.path().join("failures"))[0];
    let text = stdout(no_log(here.path(), "minimize --format json --output small.kmb").arg(file), 0);
    let sizes: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert!(sizes["after"]["requests"].as_u64().unwrap() < sizes["before"]["requests"].as_u64().unwrap(), "{text}");
    assert!(sizes["after"]["steps"].as_u64().unwrap() <= 8, "{text}");
    stdout(&mut no_log(here.path(), "repro small.kmb"), 1);
    let text = stdout(&mut no_log(here.path(), "known add small.kmb --reason upstream"), 0);
    assert!(text.contains("also hides any other bug that breaks the same rule"), "{text}");
}
