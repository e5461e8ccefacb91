//! `vopr regress`. Planted bugs stand for the difference between two builds.

use std::path::Path;

use predicates::prelude::*;
use serde_json::Value;

use crate::support::{directory, json, vopr};

/// The differences that a comparison finds, if it exits with `code`.
fn regress(here: &Path, bugs: &str, code: i32) -> Vec<Value> {
    let mut command = vopr(
        here,
        &format!(
            "regress {bugs} --scenario crash_during_commit --iterations 30 --runs 20 --target baseline --seed 1 --format json"
        ),
    );
    let value = json(command.args(["--before", env!("CARGO_BIN_EXE_vopr")]), code);
    value["differences"].as_array().expect("a list").clone()
}

fn of<'a>(differences: &'a [Value], kind: &'a str) -> impl Iterator<Item = &'a Value> {
    differences.iter().filter(move |difference| difference["kind"] == kind)
}

#[test]
fn a_new_bug_beside_an_old_one_is_a_regression_with_a_file() {
    let here = directory();
    let differences =
        regress(here.path(), "--before-bug skipped-fsync --bug skipped-fsync --bug commit-quorum-minus-one", 1);
    let regression =
        of(&differences, "regression").find(|it| it["cause"]["invariant"] == "commit_quorum").expect("it is found");
    let file = regression["file"].as_str().expect("a file");
    let again = json(&mut vopr(here.path(), &format!("repro {file} --format json")), 1);
    assert_eq!((&again["result"], &again["cause"]), (&"same_violation_same_digest".into(), &regression["id"]));
}

#[test]
fn a_fix_that_lets_runs_reach_an_older_bug_is_no_regression() {
    let here = directory();
    let differences =
        regress(here.path(), "--before-bug skipped-fsync --before-bug commit-quorum-minus-one --bug skipped-fsync", 0);
    assert!(of(&differences, "fix").any(|it| it["cause"]["invariant"] == "commit_quorum"), "{differences:?}");
}

#[test]
fn equal_builds_do_not_differ() {
    assert_eq!(regress(directory().path(), "--before-bug skipped-fsync --bug skipped-fsync", 0), [Value::Null; 0]);
}

#[test]
fn the_earlier_program_has_to_be_a_build_of_vopr() {
    let here = directory();
    vopr(here.path(), "regress --before true").assert().code(2).stderr(predicate::str::contains("no build of vopr"));
    vopr(here.path(), "regress --before ./nothing")
        .assert()
        .code(3)
        .stderr(predicate::str::contains("cannot start ./nothing"));
}
