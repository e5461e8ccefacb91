//! `vopr bench`: guided search compared with other searches, with results on the disk.

use std::fs;

use crate::support::{directory, failing, json, stdout, vopr};

#[test]
fn a_benchmark_continues_where_it_stopped_and_writes_its_results() {
    let here = directory();
    let bug = &failing().bug;
    let bench = |trials: u32| format!("bench bugs --bug {bug} --trials {trials} --runs 400 --arm guided --arm random");
    let first = json(&mut vopr(here.path(), &format!("{} --format json", bench(1))), 0);
    assert_eq!(first["bugs"][0]["arms"][0]["trials"], 1);
    let trials = here.path().join("bench/trials.jsonl");
    let before = fs::read_to_string(&trials).expect("a file");
    assert_eq!(before.lines().count(), 1 + 2, "the settings, and a trial of each arm");

    // The state after a crash of the machine in the middle of a line.
    fs::write(&trials, before.trim_end_matches(['}', '\n'])).expect("it is written");
    let second = json(&mut vopr(here.path(), &format!("{} --format json", bench(2))), 0);
    let after = fs::read_to_string(&trials).expect("a file");
    assert!(after.starts_with(before.trim_end_matches(['}', '\n'])), "what was there stays");
    let bugs = &second["bugs"][0];
    assert_eq!((&bugs["arms"][0]["trials"], &bugs["arms"][1]["trials"]), (&2.into(), &2.into()));
    assert!(bugs["comparisons"][0]["runs"]["superiority"].is_number());

    // With a number of runs as the budget, the results are reproducible.
    let runs = |text: &str| -> Vec<serde_json::Value> {
        let lines = text.lines().skip(1).filter_map(|line| serde_json::from_str(line).ok());
        lines.filter(|it: &serde_json::Value| it["trial"] == 0).map(|it| it["runs"].clone()).collect()
    };
    let mut again = runs(&after);
    again.sort_by_key(serde_json::Value::as_u64);
    let mut once = runs(&before);
    once.sort_by_key(serde_json::Value::as_u64);
    assert_eq!(again, once);

    for (name, begins) in [("bugs.md", "# "), ("bugs.svg", "<svg "), ("bugs.json", "{")] {
        let text = fs::read_to_string(here.path().join("bench").join(name)).expect("a file");
        assert!(text.starts_with(begins), "{name}");
    }
    let text = stdout(&mut vopr(here.path(), &bench(2)), 0);
    assert!(text.contains(bug.as_str()) && text.contains("guided against random"), "{text}");
    let lines = stdout(&mut vopr(here.path(), &format!("{} --format compact", bench(2))), 0);
    assert!(lines.starts_with(&format!("{bug} guided 2 ")), "{lines}");
}

#[test]
fn the_blind_benchmark_ends_a_series_of_misses_and_continues_from_its_file() {
    let here = directory();
    // No search finds this bug within a second.
    let bench = "bench --bug older-checkpoint-covers-state --limit 1s --trials 2 --jobs 2";
    let report = json(&mut vopr(here.path(), &format!("{bench} --format json")), 0);
    for cell in report["bugs"][0]["searches"].as_array().expect("a list") {
        assert_eq!((&cell["trials"], &cell["found"]), (&1.into(), &0.into()), "{report}");
    }
    let path = here.path().join("bench/blind.jsonl");
    let found = |trial| {
        let head = r#""bug":"older-checkpoint-covers-state","search":"fuzz","invariant":"durability""#;
        format!("{{{head},\"trial\":{trial},\"runs\":9,\"seconds\":0.25,\"states\":1}}\n")
    };
    fs::write(&path, fs::read_to_string(&path).expect("a file") + &found(0) + &found(1)).expect("it is written");
    let text = stdout(&mut vopr(here.path(), bench), 0);
    assert!(text.contains("fuzz takes 0.25 times the time of run"), "{text}");
}

#[test]
fn random_trials_end_at_a_ratio_to_the_guided_median_and_are_repeated_for_a_larger_one() {
    let here = directory();
    // No run of this target shows the bug, so only a budget ends a trial.
    let bench = "bench needles --bug view-led-twice --target baseline --trials 1 --runs 1 --random-factor 1000";
    stdout(&mut vopr(here.path(), &format!("{bench} --arm guided")), 0);
    let trials = here.path().join("bench/trials.jsonl");
    let read = || fs::read_to_string(&trials).expect("a file");
    let found = r#"{"bug":"view-led-twice","arm":"guided","trial":0,"runs":1,"seconds":0.001,"invariant":"durability","states":1}"#;
    fs::write(&trials, format!("{}{found}\n", read())).expect("it is written");
    let last_runs = || {
        let trial: serde_json::Value = serde_json::from_str(read().lines().last().expect("a line")).expect("a trial");
        assert_eq!(trial["states"], 0, "a random trial does not pay for coverage");
        trial["runs"].as_u64().expect("a number")
    };
    for _ in 0..2 {
        let report = json(&mut vopr(here.path(), &format!("{bench} --ratio 50 --format json")), 0);
        let seconds = &report["bugs"][0]["comparisons"][0]["seconds"];
        assert!(seconds["ratio"].as_f64() >= Some(50.0) && seconds["ratio_is_lower_bound"] == true, "{seconds}");
        assert!(last_runs() < 1_000);
        assert_eq!(read().lines().count(), 4, "one random trial");
    }
    assert!(stdout(&mut vopr(here.path(), bench), 0).contains(", >1000.0"));
    assert_eq!(last_runs(), 1_000);
}

#[test]
fn different_settings_are_rejected() {
    let here = directory();
    let bug = &failing().bug;
    let bench = format!("bench bugs --bug {bug} --trials 1 --arm random --runs");
    stdout(&mut vopr(here.path(), &format!("{bench} 5")), 0);
    let trials = fs::read(here.path().join("bench/trials.jsonl")).expect("a file");
    let refused = vopr(here.path(), &format!("{bench} 6")).assert().code(2).get_output().clone();
    let error = String::from_utf8(refused.stderr).expect("text");
    assert!(error.contains("other settings") && error.lines().count() == 1, "{error}");
    assert_eq!(fs::read(here.path().join("bench/trials.jsonl")).expect("a file"), trials);
    for wrong in [
        "bench bugs --bug no-such-bug",
        "bench bugs --target no_such_target",
        "bench bugs --trials 0",
        "bench bugs --arm random --ratio 5",
        "bench --bug no-such-bug",
        "bench --search earlier",
    ] {
        vopr(here.path(), wrong).assert().code(2);
    }
}

#[test]
fn a_strategy_is_switched_off_by_its_name() {
    let here = directory();
    let bench = |more: &str| {
        let bench = "bench bugs --target swarm --trials 1 --runs 60 --arm guided --format json";
        vopr(here.path(), &format!("{bench} --bug {} {more}", failing().bug))
    };
    let states = |name: &str| {
        let report = json(&mut bench(&format!("--without {name} --output-dir {name}")), 0);
        assert_eq!(report["settings"]["without"][0], name);
        let trials = fs::read_to_string(here.path().join(name).join("trials.jsonl")).expect("a file");
        let trial: serde_json::Value = serde_json::from_str(trials.lines().nth(1).expect("a trial")).expect("JSON");
        trial["states"].clone()
    };
    assert_ne!(states("script"), states("header"));
    for (more, why) in [("--output-dir script", "other settings"), ("--without batch", "has no strategy batch")] {
        let failed = bench(more).assert().code(2);
        let error = String::from_utf8_lossy(&failed.get_output().stderr);
        assert!(error.contains(why), "{error}");
    }
}

#[test]
fn one_campaign_counts_only_the_bugs_that_its_failures_need() {
    let here = directory();
    let bugs = "--bug skipped-fsync --bug commit-quorum-minus-one --bug dvc-inflated-commit";
    let bench = format!("bench together --target crash_during_commit {bugs} --trials 1 --events 100000");
    let report = json(&mut vopr(here.path(), &format!("{bench} --format json")), 0);
    for (number, search) in ["fuzz", "control"].into_iter().enumerate() {
        let trial = &report["trials"][number];
        let found: Vec<_> = trial["found"].as_object().expect("bugs").keys().collect();
        assert_eq!(found, ["commit-quorum-minus-one", "skipped-fsync"], "no replica lies");
        assert_eq!(trial["search"], search);
    }
    assert!(stdout(&mut vopr(here.path(), &format!("{bench} --format compact")), 0).starts_with("fuzz 1 2.00 "));
    vopr(here.path(), &format!("{bench} --seed 2")).assert().code(2);
}
