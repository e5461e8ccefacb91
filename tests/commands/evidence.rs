//! A green result says what was checked, and a set-up that checks nothing is not green.

use std::fs;

use predicates::str::contains;

use crate::support::{command, directory, example, fix_runs, json, stdout, vopr};

const SEARCHES: [&str; 2] = ["run --iterations 20", "fuzz --runs 20"];
const LIAR: &str = "cluster = { replicas = 5, replication_quorum = 4, view_change_quorum = 4, byzantine = 1 }";
const LIE: &str = "Lie = { kind = 'PrepareOk', field = 'Op', how = 'Increase', amount = 1, count = 255 }";

/// The output of each search on a scenario file with these actions.
fn search(options: &str, settings: &str, actions: &[(&str, &str)], code: i32) -> [String; 2] {
    let here = directory();
    let action = |(when, what): &(&str, &str)| format!("[[actions]]\nwhen = {{ {when} }}\nwhat = {{ {what} }}\n");
    let actions: String = actions.iter().map(action).collect();
    fs::write(here.path().join("mine.toml"), format!("name = 'mine'\ndescription = 'd'\n{settings}\n{actions}"))
        .unwrap();
    fix_runs(here.path(), "mine", 20);
    SEARCHES
        .map(|it| stdout(&mut vopr(here.path(), &format!("{it} --scenario-file mine.toml --seed 1 {options}")), code))
}

#[test]
fn a_green_search_says_what_it_checked() {
    let here = directory();
    let run = "run --scenario crash_during_commit --iterations 5 --seed 1";
    let value = json(&mut vopr(here.path(), &format!("{run} --format json")), 0);
    assert_eq!(value["checked"]["examined"]["commits"], value["scenarios"][0]["committed"], "{value}");
    assert!(value["checked"]["faults"].as_u64() >= Some(5), "{value}");
    vopr(here.path(), run).assert().code(0).stdout(contains(" commits in 5 passing runs with "));
    fix_runs(here.path(), "baseline", 1);
    let fuzz = "fuzz baseline --runs 1 --seed 1";
    vopr(here.path(), fuzz).assert().code(0).stdout(contains(" commits in 1 passing run with "));
}

#[test]
fn a_lie_of_a_file_needs_no_palette_and_is_no_pass_without_a_liar() {
    for text in search("", LIAR, &[("At = '10ms'", LIE)], 0) {
        assert!(!text.contains("in no run"), "{text}");
    }
    for text in search("", "", &[("At = '10ms'", LIE)], 1) {
        assert!(
            text.contains("mine.toml:4: this action took place in no run") && text.contains("no Byzantine replica"),
            "{text}"
        );
    }
}

#[test]
fn a_file_of_which_no_action_is_ever_due_is_no_pass() {
    let never = "After = { watch = 'StateInstalled', count = 200, delay = '0ms' }";
    for text in search("", "", &[(never, "PowerLoss = { down = '50ms' }")], 1) {
        assert!(text.contains("it was never due") && text.contains("INCONCLUSIVE"), "{text}");
    }
}

#[test]
fn a_misspelt_field_is_no_pass_even_beside_a_right_one() {
    let right = ("At = '10ms'", "Falsify = { field = '~view', way = 'Increase', count = 1 }");
    let wrong = ("At = '10ms'", "Falsify = { field = '~veiw', way = 'Increase', count = 1 }");
    search("", LIAR, &[right], 0);
    for text in search("", LIAR, &[right, wrong], 1) {
        assert!(text.contains("mine.toml:7: ") && text.contains("misspelt") && !text.contains("mine.toml:4"), "{text}");
    }
}

#[test]
fn a_second_copy_of_the_properties_is_an_error() {
    let here = directory();
    let own = "[[package]]\nname = \"vopr-properties\"\nversion = \"0.1.0\"\n";
    let mut run = command(&example("black_box_program"), here.path(), "run --scenario baseline --iterations 1");
    run.env("CARGO_MANIFEST_DIR", here.path().join("member"));
    fs::write(here.path().join("Cargo.lock"), own).unwrap();
    run.assert().code(0);
    fs::write(here.path().join("Cargo.lock"), format!("{own}{own}source = \"git+file:///other\"\n")).unwrap();
    run.assert().code(2).stderr(contains("has vopr-properties from a path and from git+file:///other"));
}

#[test]
fn a_list_for_another_version_of_the_system_is_an_error() {
    let here = directory();
    let entry = "[[known]]\nrule = 'durability'\nreason = 'r'\nexpires = '2099-01-01'";
    for (version, code) in [(engine::systems::REFERENCE.version, 0), ("0.2.4", 2)] {
        fs::write(here.path().join("known.toml"), format!("system_version = '{version}'\n{entry}")).unwrap();
        vopr(here.path(), "run --scenario baseline --iterations 1 --known known.toml").assert().code(code);
    }
}

#[test]
fn two_builds_that_both_do_nothing_are_no_comparison() {
    let here = directory();
    let program = example("sabotage");
    let mut regress = command(&program, here.path(), "regress --iterations 1 --runs 0 --seed 1 --before");
    regress.arg(&program).env("WORKLOAD", "register").env("SABOTAGE", "only-errors");
    regress.assert().code(2).stderr(contains("nothing to compare"));
}
