//! `vopr scenarios`, `vopr bugs`, help and version.

use predicates::prelude::*;
use scenarios::{ScenarioType, TARGETS};

use crate::support::{directory, json, stdout, vopr};

#[test]
fn every_list_has_its_three_formats() {
    let here = directory();
    for list in ["scenarios", "bugs"] {
        assert!(!stdout(&mut vopr(here.path(), list), 0).is_empty());
        assert!(!stdout(&mut vopr(here.path(), &format!("{list} --describe")), 0).is_empty());
        assert!(!stdout(&mut vopr(here.path(), &format!("{list} --format compact")), 0).is_empty());
        let value = json(&mut vopr(here.path(), &format!("{list} --format json")), 0);
        assert!(!value[list].as_array().expect("a list").is_empty(), "{list}");
    }
}

/// Consistency of the kill matrix: every scenario is named by a planted bug that it kills.
#[test]
fn every_scenario_is_named_by_a_planted_bug_and_every_name_is_a_scenario() {
    let here = directory();
    let list = |what: &str| json(&mut vopr(here.path(), &format!("{what} --format json")), 0)[what].clone();
    let (scenarios, bugs) = (list("scenarios"), list("bugs"));
    let names: Vec<&str> = scenarios.as_array().into_iter().flatten().filter_map(|it| it["name"].as_str()).collect();
    let own = bugs.as_array().into_iter().flatten().flat_map(|bug| bug["scenarios"].as_array().into_iter().flatten());
    let own: Vec<&str> = own.filter_map(|name| name.as_str()).collect();
    assert_eq!(names.len(), ScenarioType::ALL.len());
    assert!(own.iter().all(|name| names.contains(name)), "{own:?}");
    let targets: Vec<&str> = bugs.as_array().into_iter().flatten().filter_map(|bug| bug["target"].as_str()).collect();
    let known: Vec<&str> = TARGETS.iter().map(|target| target.name).chain([scenarios::swarm::NAME]).collect();
    assert!(targets.iter().all(|name| known.contains(name)), "{targets:?}");
    let unproven: Vec<_> = names.iter().filter(|name| !own.contains(name)).collect();
    assert!(unproven.is_empty(), "{unproven:?}");
}

#[test]
fn scenarios_are_filtered_by_phase_and_text() {
    let here = directory();
    let value = json(&mut vopr(here.path(), "scenarios --phase 0 --filter basel --format json"), 0);
    let names: Vec<_> = value["scenarios"].as_array().expect("a list").iter().map(|it| &it["name"]).collect();
    assert_eq!(names, ["baseline"]);
    vopr(here.path(), "scenarios --filter nothing_is_called_so").assert().code(2);
}

#[test]
fn a_cluster_of_servers_gets_the_list_of_neutral_scenarios() {
    let here = directory();
    let text = stdout(&mut vopr(here.path(), "scenarios --system cluster.toml"), 0);
    assert!(text.contains(" power_loss ") && !text.contains("byzantine"), "{text}");
    let all = stdout(&mut vopr(here.path(), "scenarios"), 0);
    assert!(all.contains(" power_loss ") && all.contains("byzantine"), "{all}");
}

#[test]
fn help_and_version_are_no_errors() {
    let here = directory();
    vopr(here.path(), "--help").assert().code(0).stdout(predicate::str::contains("Exit codes"));
    vopr(here.path(), "run --help").assert().code(0).stdout(predicate::str::contains("--check-determinism"));
    vopr(here.path(), "--version").assert().code(0).stdout(predicate::str::starts_with("vopr "));
}

#[test]
fn tables_keep_their_shape_in_a_pipe() {
    for command in ["scenarios", "bugs"] {
        let text = crate::support::stdout(&mut vopr(directory().path(), command), 0);
        let rules: Vec<_> = text.lines().filter(|line| line.starts_with('─')).collect();
        assert!(!rules.is_empty() && rules.iter().all(|line| line.chars().count() <= 120), "{text}");
    }
}

#[test]
fn help_fits_two_screens() {
    let here = directory();
    for command in ["", "run", "fuzz", "repro", "regress", "new", "init", "timeline", "minimize", "corpus pack"] {
        let help = crate::support::stdout(&mut vopr(here.path(), &format!("{command} --help")), 0);
        assert!(help.lines().count() <= 80, "{help}");
        assert_eq!(
            help.contains("Rare options:"),
            ["fuzz", "repro", "regress", "minimize"].contains(&command),
            "{help}"
        );
    }
}

#[test]
fn help_has_headings_with_the_common_commands_and_options_first() {
    let here = directory();
    for (line, parts) in [
        (
            "--help",
            &["\nFind bugs:\n  run ", "\nUnderstand a failure:\n  repro ", "\nOther commands:\n", "\nOptions:\n"],
        ),
        (
            "run -h",
            &["\nOptions:\n      --system ", "\nWhat to test:\n", "\nKnown bugs:\n      --known ", "\nLimits:\n"],
        ),
        (
            "fuzz -h",
            &["\nOptions:\n      --system ", "\nKnown bugs:\n", "\nMany machines:\n      --share ", "\nLimits:\n"],
        ),
    ] {
        let help = stdout(&mut vopr(here.path(), line), 0);
        let places = parts.map(|part| help.find(part).unwrap_or_else(|| panic!("no {part:?} in {help}")));
        assert!(places.is_sorted() && !help.contains("worker-"), "{help}");
    }
}

#[test]
fn run_and_fuzz_accept_both_names_for_the_number_of_runs() {
    let here = directory();
    for option in ["--runs", "--iterations"] {
        let run = json(&mut vopr(here.path(), &format!("run --scenario baseline {option} 3 --format json")), 0);
        assert_eq!(run["scenarios"][0]["runs"], 3);
        let fuzz = json(&mut vopr(here.path(), &format!("fuzz baseline {option} 20 --seed 1 --format json")), 0);
        assert_eq!(fuzz["runs"], 20);
    }
}

#[test]
fn a_shell_can_complete_commands_and_options() {
    let here = directory();
    for shell in ["bash", "zsh", "fish"] {
        let script = stdout(&mut vopr(here.path(), &format!("completions {shell}")), 0);
        assert!(script.contains("stop-on-first"), "{shell}: {script}");
    }
}

#[test]
fn every_command_has_a_manual_page() {
    let here = directory();
    vopr(here.path(), "man pages/man1").assert().code(0);
    let page = |name: &str| std::fs::read_to_string(here.path().join("pages/man1").join(name));
    assert!(page("vopr.1").expect("a page of the program").contains("vopr\\-fuzz(1)"));
    assert!(page("vopr-fuzz.1").expect("a page of the command").contains("stop\\-on\\-first"));
    assert!(page("vopr-digests.1").is_err(), "it is hidden");
    vopr(here.path(), "man pages/man1/vopr.1").assert().code(3);
}

#[test]
fn colours_are_for_terminals_or_on_demand() {
    let here = directory();
    let colourful = predicate::str::contains("\u{1b}[");
    let run = "run --scenario baseline --iterations 2 --seed 1";
    vopr(here.path(), run).assert().stdout(colourful.clone().not());
    vopr(here.path(), &format!("{run} --color always")).assert().stdout(colourful.clone());
    vopr(here.path(), &format!("{run} --color never")).assert().stdout(colourful.clone().not());
    vopr(here.path(), run).env("NO_COLOR", "1").assert().stdout(colourful.clone().not());
    vopr(here.path(), run).env("VOPR_NO_COLOR", "1").assert().stdout(colourful.not());
}
