//! `--ignore`: known violations end no run, and are counted.

use predicates::prelude::*;

use crate::support::{FAILING_RUNS, Failing, directory, failing, json, json_either_way, kmb_files, stdout, vopr};

#[test]
fn a_known_violation_is_counted_and_its_file_still_shows_it() {
    let here = directory();
    let Failing { bug, scenario, .. } = failing();
    let run = format!("run --scenario {scenario} --bug {bug} {FAILING_RUNS} --save-failures --no-minimize");
    let found = json(&mut vopr(here.path(), &format!("{run} --format json")), 1);
    let first = &found["scenarios"][0]["failures"][0];
    let rule = format!("{}: {}", first["invariant"].as_str().unwrap(), first["rule"].as_str().unwrap());
    let file = first["file"].as_str().expect("a file").to_string();

    let ignoring = || {
        let mut command = vopr(here.path(), &format!("{run} --output-dir next"));
        command.args(["--ignore", &rule]);
        command
    };
    let value = json_either_way(ignoring().args(["--format", "json"]));
    let next = &value["scenarios"][0];
    assert!(next["ignored"][&rule].as_u64() > Some(0), "{next}");
    let others = next["failures"].as_array().expect("a list");
    assert!(others.iter().all(|other| (&other["invariant"], &other["rule"]) != (&first["invariant"], &first["rule"])));
    let text = ignoring().output().expect("it runs").stdout;
    assert!(String::from_utf8_lossy(&text).contains(&format!("ignored: {rule}, in ")));

    let again = json(&mut vopr(here.path(), &format!("repro {file} --format json")), 1);
    assert_eq!((&again["result"], &again["ignored"]), (&"same_violation_same_digest".into(), &serde_json::json!([])));
    // The next bug is found behind the known one, and its file needs no option.
    for file in kmb_files(&here.path().join("next")) {
        let again = json(&mut vopr(here.path(), &format!("repro {} --format json", file.display())), 1);
        assert_eq!(again["result"], "same_violation_same_digest", "{again}");
    }
}

#[test]
fn an_entry_that_cannot_be_right_is_refused() {
    let here = directory();
    let run = "run --scenario baseline --iterations 2 --seed 1";
    vopr(here.path(), &format!("{run} --ignore livenes"))
        .assert()
        .code(2)
        .stderr(predicate::str::contains("did you mean `liveness`?"));
    let list = |expires: &str| {
        let text = format!("[[ignore]]\nrule = \"liveness\"\nreason = \"issue 7\"\nexpires = {expires}\n");
        std::fs::write(here.path().join("known.toml"), text).unwrap();
    };
    list("2020-01-01");
    vopr(here.path(), &format!("{run} --ignore-file known.toml"))
        .assert()
        .code(2)
        .stderr(predicate::str::contains("known.toml: `liveness` expired on 2020-01-01 (issue 7)"));
    list("9999-01-01");
    let text = stdout(&mut vopr(here.path(), &format!("{run} --ignore-file known.toml")), 0);
    assert!(text.contains("to be ignored, but not seen: liveness; it may be fixed"), "{text}");
}

#[test]
fn a_campaign_goes_on_behind_a_known_violation() {
    let here = failing().directory();
    let Failing { bug, scenario, .. } = failing();
    let fuzz = format!("fuzz {scenario} --bug {bug} --runs 10 --seed 1 --no-minimize --format json");
    let found = json(&mut vopr(here.path(), &fuzz), 1);
    let mut command = vopr(here.path(), &format!("{fuzz} --output-dir next"));
    for finding in found["findings"].as_array().expect("a list") {
        command.args(["--ignore", finding["invariant"].as_str().expect("a name")]);
    }
    let value = json_either_way(&mut command);
    let ignored = value["targets"][0]["ignored"].as_object().expect("counts");
    assert!(ignored.values().any(|runs| runs.as_u64() > Some(0)), "{value}");
    let findings = value["findings"].as_array().expect("a list").iter();
    assert!(findings.filter_map(|it| it["invariant"].as_str()).all(|name| !ignored.contains_key(name)), "{value}");
}
