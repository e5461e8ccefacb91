//! What each release wrote, in `tests/stored/COMMIT/`: data directories, inputs, scenarios, lists of known violations, and JSON.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use engine::search::targets::{Target, scenario_file};
use engine::stored::kmb::{Failure, Origin};
use engine::stored::packed::Packed;
use engine::systems::{Engine, REFERENCE};
use scenarios::Release;
use serde_json::Value;
use sim::plan::codec::encode_action;
use sim::{Case, RunOptions, Verdict};

use crate::support::{directory, json, json_either_way, kmb_files, stdout, vopr};

pub(super) fn stored(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/stored").join(path)
}

fn files(folder: &str) -> Vec<PathBuf> {
    stored(folder).read_dir().expect("a folder").map(|entry| entry.expect("an entry").path()).collect()
}

fn copy_of(folder: &str) -> tempfile::TempDir {
    let here = directory();
    for file in files(folder) {
        fs::copy(&file, here.path().join(file.file_name().expect("a name"))).unwrap();
    }
    here
}

fn combined() -> Target {
    Target::find(&REFERENCE, "combined", None).unwrap()
}

/// Inputs of `combined`, four for each scenario. Each has the name of the case that the release made of it.
fn inputs(release: Release) -> impl Iterator<Item = (String, Vec<u8>)> {
    let packed = Packed::read(&stored(release.name()).join("inputs.corpus")).unwrap();
    assert_eq!(packed.inputs.len(), 4 * 46);
    packed.inputs.into_iter()
}

pub(super) fn name(case: Case) -> String {
    Failure::new(case, "", Origin::Run { seed: 0, scenario: String::new() }, None).name()
}

/// If this fails, a script, a palette or a cluster has changed: see `scenarios/src/migrate/mod.rs`.
#[test]
fn inputs_of_the_last_release_mean_today_what_they_meant() {
    let target = combined();
    for (wanted, input) in inputs(Release::Second) {
        let case = target.case(&[], &input);
        assert_eq!(name(case.clone()), wanted, "{}", case.scenario);
    }
}

#[test]
fn inputs_are_read_as_each_release_read_them() {
    let target = combined();
    for release in Release::ALL.iter().copied() {
        for (wanted, input) in inputs(release) {
            let case = target.case_of(release, &[], &input).unwrap();
            assert_eq!(name(case.clone()), wanted, "{} of {}", case.scenario, release.name());
        }
    }
}

#[test]
fn an_input_of_the_first_release_breaks_what_it_broke() {
    let here = directory();
    let repro = |options: &str| {
        let mut command = vopr(here.path(), &format!("repro --target byzantine_repair {options}"));
        command.arg(stored("bedf03e/repair-gives-up.input"));
        command
    };
    let output = repro("--bug repair-gives-up").assert().code(1).get_output().clone();
    assert!(String::from_utf8_lossy(&output.stdout).contains("liveness: replicas differ in their logs"));
    assert!(String::from_utf8_lossy(&output.stderr).contains("had other actions in the release bedf03e"));
    let saved = Failure::read(&kmb_files(&here.path().join("failures"))[0]).unwrap();
    assert_eq!(saved.case, Failure::read(&stored("bedf03e/repair-gives-up.kmb")).unwrap().case);
    stdout(&mut repro("--bug repair-gives-up --written-by bedf03e"), 1);
    stdout(&mut repro("--bug repair-gives-up --written-by 15afc60e"), 0);
    stdout(&mut repro("--bug repair-gives-up --written-by 0.1.0"), 1);
    stdout(&mut repro("--bug repair-gives-up --written-by 0.2.0"), 0);
    stdout(&mut repro(""), 0);
    stdout(&mut repro("--written-by 0.1"), 2);
}

#[test]
fn a_corpus_of_the_first_release_is_migrated() {
    let (here, target) = (directory(), combined());
    let old = stored("bedf03e/inputs.corpus");
    json(vopr(here.path(), "corpus import combined --written-by bedf03e --corpus new --format json").arg(&old), 0);
    let new = engine::search::corpus::read(&[here.path().join("new")]).unwrap().inputs;
    // An input has times in units of 100 microseconds.
    let records = |case: Case| case.actions.iter().map(encode_action).collect::<Vec<_>>();
    let new: BTreeSet<_> = new.iter().map(|input| records(target.case(&[], &input.bytes))).collect();
    let mut kept = 0;
    for (name, input) in inputs(Release::First) {
        let is_there = new.contains(&records(target.case_of(Release::First, &[], &input).unwrap()));
        assert_eq!(is_there, target.migrated(Release::First, &input).unwrap().1 == 0, "{name}");
        kept += usize::from(is_there);
    }
    assert!(kept > 150, "{kept} inputs keep all of their actions");

    stdout(vopr(here.path(), "corpus export combined --written-by bedf03e").arg(&old), 0);
    let exported = kmb_files(&here.path().join("failures"));
    assert_eq!(exported.len(), 4 * 46);
    assert!(exported.iter().all(|file| file.ends_with(Failure::read(file).unwrap().name() + ".kmb")));
}

#[test]
fn every_scenario_that_the_first_release_exported_passes() {
    let (files, mut engine) = (files("bedf03e/scenarios"), Engine::without_coverage(&REFERENCE));
    assert_eq!(files.len(), 46);
    for file in files {
        let scenario = REFERENCE.scenario(scenario_file(&file).unwrap());
        let verdicts =
            [1, 2, 3].map(|seed| engine.run(&scenario.random_case("vsr", &[], seed), RunOptions::PLAIN).verdict);
        let is_broken = verdicts.iter().any(|verdict| matches!(verdict, Verdict::Violated(_)));
        assert!(!is_broken && verdicts.contains(&Verdict::Passed), "{}: {verdicts:?}", file.display());
    }
}

#[test]
fn an_export_that_was_edited_has_to_be_feasible() {
    let text = fs::read_to_string(stored("bedf03e/scenarios/time_compression.toml")).unwrap();
    let error = scenarios::Scenario::from_toml(&text.replace("requests = 66", "requests = 67")).unwrap_err();
    assert!(error.message.starts_with("scrub_tour_max is 10 s"), "{error:?}");
}

#[test]
fn scenarios_and_known_violations_of_the_second_release_are_read() {
    let here = copy_of("15afc60e/data");
    for (file, option) in [("export.toml", "--ignore-file"), ("late-messages.toml", "--known")] {
        let mut run = vopr(here.path(), "run --iterations 2 --seed 1 --scenario-file");
        stdout(run.arg(stored("15afc60e").join(file)).arg(option).arg(stored("15afc60e/ignored.toml")), 0);
    }
}

#[test]
fn a_vacuous_run_of_the_second_release_is_no_death() {
    let shown = stdout(vopr(directory().path(), "show").arg(stored("15afc60e/vacuous-run.kmb")), 0);
    assert!(shown.contains("missed a coverage goal") && !shown.contains("died"), "{shown}");
}

/// The log of the first has lists and its files are of version 2; that of the second has names, and files of version 3.
#[test]
fn data_directories_are_read_whole() {
    for (folder, version, runs) in [
        ("bedf03e/data", 2, 500),
        ("15afc60e/data", 3, 8),
        ("ed1ae5b9/data", 4, 8),
        ("8eb6b042/data", 4, 8),
        ("6a66c5b8/data", 4, 8),
        ("1711c503/data", 4, 12),
    ] {
        let files = kmb_files(&stored(folder));
        assert!(files.iter().all(|file| fs::read(file).unwrap()[8] == version), "{folder}");
        let stats = json(vopr(directory().path(), "stats --format json --data-dir").arg(stored(folder)), 0);
        let causes = stats["causes"].as_array().expect("a list").iter();
        let listed: usize = causes.map(|cause| cause["files"].as_array().expect("a list").len()).sum();
        assert_eq!((&stats["runs"], listed), (&runs.into(), files.len()), "{folder}");
        let invariants = stats["invariants"].as_array().expect("a list");
        assert!(
            invariants.iter().any(|it| it["name"] == "vsr_agreement" && it["checks"].as_u64() > Some(0)),
            "{folder}"
        );
    }
}

#[test]
fn a_continued_campaign_names_only_files_that_show_the_violation_beside_them() {
    let here = copy_of("bedf03e/data");
    let fuzz = "fuzz --targets crash_recovery,reconfiguration --bug skipped-fsync --bug old-quorum-only --runs 60 --seed 2 \
                --output-dir . --no-minimize --format json";
    let value = json(&mut vopr(here.path(), fuzz), 1);
    let list = |key: &str| value[key].as_array().expect("a list").clone();
    assert!(!list("again").is_empty(), "{value}");
    for named in [list("again"), list("findings")].concat() {
        let again = json(vopr(here.path(), "repro --format json").arg(named["file"].as_str().expect("a path")), 1);
        let shown = (&again["violation"]["invariant"], &again["violation"]["rule"], &again["step"]);
        assert_eq!(shown, (&named["invariant"], &named["rule"], &named["step"]));
    }
}

/// Each key of a document as `TYPE PATH`, and as `null PATH`: a key that was `null` had no type.
fn keys(value: &Value, path: &str, all: &mut BTreeSet<String>) {
    let kind = match value {
        Value::Null => "null",
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    };
    all.extend([format!("{kind} {path}"), format!("null {path}")]);
    for item in value.as_array().into_iter().flatten() {
        keys(item, &format!("{path}/*"), all);
    }
    for (key, item) in value.as_object().into_iter().flatten() {
        keys(item, &format!("{path}/{key}"), all);
    }
}

#[test]
fn each_command_has_the_json_keys_and_types_that_it_had() {
    let here = directory();
    fs::copy(stored("bedf03e/dvc-inflated-commit.kmb"), here.path().join("failure.kmb")).unwrap();
    let mut printed = std::collections::BTreeMap::new();
    for release in ["bedf03e", "15afc60e", "ed1ae5b9", "8eb6b042", "6a66c5b8", "1711c503"] {
        let text = fs::read_to_string(stored(release).join("json-keys.txt")).unwrap();
        for part in text.split("$ ").skip(1) {
            let (command, wanted) = part.split_once('\n').expect("a command and its keys");
            let found = printed.entry(command.to_string()).or_insert_with(|| {
                // A campaign on a library writes no table, but `stats` shows the one that a release has written.
                if command == "stats" {
                    let table = "pairs-byzantine_dvc.jsonl";
                    fs::copy(stored("ed1ae5b9/data").join(table), here.path().join("failures").join(table)).unwrap();
                }
                let mut all = BTreeSet::new();
                keys(&json_either_way(&mut vopr(here.path(), &format!("{command} --format json"))), "", &mut all);
                all
            });
            let lost: Vec<_> = wanted.lines().filter(|key| !key.starts_with('#') && !found.contains(*key)).collect();
            assert!(lost.is_empty(), "{command} of {release}: {lost:?}");
        }
    }
}

#[test]
fn a_campaign_says_that_it_deletes_the_table_of_an_earlier_build() {
    let (here, table) = (directory(), "pairs-byzantine_dvc.jsonl");
    let says_so = || {
        let done = vopr(here.path(), "fuzz byzantine_dvc --runs 20 --seed 1 --no-seeds").assert().success();
        String::from_utf8_lossy(&done.get_output().stderr).contains(&format!("deleted ./failures/{table}"))
    };
    assert!(!says_so());
    fs::copy(stored("ed1ae5b9/data").join(table), here.path().join("failures").join(table)).unwrap();
    assert!(says_so());
}
