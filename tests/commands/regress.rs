//! `vopr regress`. Planted bugs stand for the difference between two builds.

use std::path::Path;

use predicates::prelude::*;
use serde_json::Value;

use crate::support::{directory, json, stdout, vopr};

/// The differences that a comparison finds, if it exits with `code`.
fn regress(here: &Path, bugs: &str, guided_runs: u32, code: i32) -> Vec<Value> {
    let mut command = vopr(
        here,
        &format!(
            "regress {bugs} --scenario crash_during_commit --iterations 30 --runs {guided_runs} --target baseline --seed 1 --format json"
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
        regress(here.path(), "--before-bug skipped-fsync --bug skipped-fsync --bug commit-quorum-minus-one", 20, 1);
    let regression =
        of(&differences, "regression").find(|it| it["cause"]["invariant"] == "commit_quorum").expect("it is found");
    let file = regression["file"].as_str().expect("a file");
    let again = json(&mut vopr(here.path(), &format!("repro {file} --format json")), 1);
    assert_eq!((&again["result"], &again["cause"]), (&"same_violation_same_digest".into(), &regression["id"]));
}

#[test]
fn a_fix_that_lets_runs_reach_an_older_bug_is_no_regression() {
    let here = directory();
    let differences = regress(
        here.path(),
        "--before-bug skipped-fsync --before-bug commit-quorum-minus-one --bug skipped-fsync",
        0,
        0,
    );
    assert!(of(&differences, "fix").any(|it| it["cause"]["invariant"] == "commit_quorum"), "{differences:?}");
}

/// The same for random runs of one scenario alone.
fn regress_in(here: &Path, scenario: &str, bugs: &str, code: i32) -> Vec<Value> {
    let options = format!("--scenario {scenario} --iterations 5 --inputs 0 --runs 0 --seed 1 --format json");
    let mut command = vopr(here, &format!("regress {bugs} {options}"));
    json(command.args(["--before", env!("CARGO_BIN_EXE_vopr")]), code)["differences"]
        .as_array()
        .expect("a list")
        .clone()
}

#[test]
fn a_new_cause_in_plans_that_failed_anyway_is_a_regression() {
    let bugs = "--before-bug vrr-client-crash --bug vrr-client-crash --bug commit-quorum-minus-one";
    let differences = regress_in(directory().path(), "client_session_crash", bugs, 1);
    assert!(of(&differences, "regression").any(|it| it["cause"]["invariant"] == "commit_quorum"), "{differences:?}");
    assert_eq!(of(&differences, "newly_visible").count(), 0, "{differences:?}");
}

#[test]
fn a_cause_behind_a_fixed_bug_is_older_if_the_earlier_build_shows_it() {
    let here = directory();
    let bugs = "--before-bug commit-quorum-minus-one --before-bug skipped-fsync --bug skipped-fsync";
    let differences = regress_in(here.path(), "crash_during_commit", bugs, 0);
    let older = of(&differences, "newly_visible").find(|it| it["file_before"].is_string()).expect("an older bug");
    let evidence = older["file_before"].as_str().expect("a run of the earlier build");
    let again = json(&mut vopr(here.path(), &format!("repro {evidence} --format json")), 1);
    assert_eq!(again["result"], "same_violation_same_digest");
}

/// The earlier build fails at its first commit, and stalls later because of that.
#[test]
fn a_new_stall_behind_a_fixed_bug_is_undecided() {
    let bugs = "--before-bug commit-quorum-minus-one --bug vrr-client-crash";
    let differences = regress_in(directory().path(), "client_session_crash", bugs, 6);
    assert!(of(&differences, "undecided").any(|it| it["cause"]["invariant"] == "liveness"), "{differences:?}");
}

#[test]
fn equal_builds_do_not_differ() {
    assert_eq!(regress(directory().path(), "--before-bug skipped-fsync --bug skipped-fsync", 20, 0), [Value::Null; 0]);
}

#[test]
fn a_comparison_of_a_build_with_itself_says_so() {
    let here = directory();
    let printed = |bugs: &str, code| {
        let options = "--scenario baseline --iterations 2 --inputs 0 --runs 0 --seed 1";
        let mut command = vopr(here.path(), &format!("regress {options} {bugs}"));
        stdout(command.args(["--before", env!("CARGO_BIN_EXE_vopr")]), code)
    };
    assert!(printed("", 0).contains("both builds behave the same"));
    assert!(!printed("--bug commit-quorum-minus-one", 1).contains("both builds behave the same"));
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn no_scenario_differs_between_a_build_and_itself() {
    let here = directory();
    let mut regress = vopr(here.path(), "regress --seed 1 --inputs 1 --runs 1 --before");
    let text = stdout(regress.arg(env!("CARGO_BIN_EXE_vopr")), 0);
    assert!(text.contains("; 0 run differently"), "{text}");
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

/// Both builds stall, but the earlier one only after it has answered all requests.
#[test]
fn a_loss_of_progress_behind_an_old_stall_is_a_regression() {
    let old = "--before-bug heartbeat-without-commit-number --bug heartbeat-without-commit-number";
    let differences =
        regress_in(directory().path(), "client_session_crash", &format!("{old} --bug vrr-client-crash"), 1);
    let commits_less = |it: &Value| it["committed"]["now"].as_u64() < it["committed"]["before"].as_u64();
    assert!(of(&differences, "regression").any(commits_less), "{differences:?}");
}

#[test]
fn the_corpus_of_the_default_campaign_comes_before_the_seeds() {
    let here = directory();
    std::fs::create_dir_all(here.path().join("night/swarm")).unwrap();
    std::fs::write(here.path().join("night/swarm/input"), include_bytes!("header-only.input")).unwrap();
    let options = "--corpus night --inputs 16 --scenario baseline --iterations 1 --runs 0 --seed 1 --before";
    let mut command = vopr(here.path(), &format!("regress --bug configuration-in-header-only {options}"));
    stdout(command.arg(env!("CARGO_BIN_EXE_vopr")), 1);
}

#[test]
fn the_head_of_a_campaign_is_run_first_and_outlives_minimizing_and_a_short_campaign() {
    let (here, bug) = (directory(), "configuration-in-header-only");
    let (corpus, rare) = (here.path().join("failures/corpus/swarm"), include_bytes!("header-only.input"));
    crate::support::write_inputs(&corpus, 4);
    std::fs::write(corpus.join("rare"), rare).unwrap();
    vopr(here.path(), "fuzz --runs 200 --seed 1 --jobs 1 --no-seeds").assert().code(0);
    std::fs::remove_file(corpus.join("rare")).unwrap();
    vopr(here.path(), "corpus minimize swarm").assert().code(0);
    vopr(here.path(), "fuzz --runs 2 --seed 2 --jobs 1").assert().code(0);
    let line = format!("regress --bug {bug} --scenario baseline --iterations 1 --runs 0 --inputs 50 --seed 1");
    vopr(here.path(), &line).args(["--before", env!("CARGO_BIN_EXE_vopr")]).assert().code(1);
}

#[test]
fn the_search_follows_a_rare_difference_and_says_if_it_cannot() {
    let here = directory();
    let compare = |options: &str, code| {
        let line = format!("regress --scenario baseline --iterations 10 --runs 24 --inputs 1 --seed 1 {options}");
        stdout(vopr(here.path(), &line).args(["--before", env!("CARGO_BIN_EXE_vopr")]), code)
    };
    assert!(compare("", 0).contains("the change was not seen to act"));
    assert!(compare("--bug commit-quorum-minus-one", 1).contains("could not aim at the change"));
    std::fs::create_dir_all(here.path().join("night/swarm")).unwrap();
    std::fs::write(here.path().join("night/swarm/rare"), include_bytes!("header-only.input")).unwrap();
    let report = compare("--bug configuration-in-header-only --corpus night --format json", 1);
    assert!(serde_json::from_str::<Value>(&report).unwrap()["counts"]["changed"].as_u64() > Some(12), "{report}");
}

#[test]
fn a_difference_that_has_broken_nothing_is_followed_further_in_this_build() {
    let here = directory();
    let compare = |options: &str, code| {
        let scenarios = "--scenario baseline --scenario crash_during_view_change --iterations 10";
        let line = format!("regress {scenarios} --runs 20 --inputs 60 --seed 7 --format json {options}");
        json(vopr(here.path(), &line).args(["--before", env!("CARGO_BIN_EXE_vopr")]), code)["counts"].clone()
    };
    let further = compare("--bug vote-not-withdrawn", 1)["further"].as_u64().unwrap();
    assert!((1..150).contains(&further), "the search ends at the first failure, not after {further} runs");
    assert_eq!(compare("", 0)["further"], 0);
}
