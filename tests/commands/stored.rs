//! Files that the release bedf03e wrote, in `tests/stored/`, and `vopr repro` as the guard of fixed bugs.

use std::fs;
use std::path::{Path, PathBuf};

use engine::stored::kmb::Failure;
use engine::stored::packed::Packed;
use engine::systems::{Engine, REFERENCE};
use sim::RunOptions;

use crate::support::{directory, failing, json, stdout, vopr};

fn stored(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/stored/bedf03e").join(name)
}

fn repro(name: &str, code: i32) -> String {
    stdout(vopr(directory().path(), "repro").arg(stored(name)), code)
}

#[test]
fn a_configuration_that_is_refused_today_still_opens() {
    assert!(
        stdout(vopr(directory().path(), "show").arg(stored("time-compression.kmb")), 0)
            .contains("clock_offset_detection: a timestamp is false")
    );
    assert!(repro("time-compression.kmb", 1).contains("reproduced: the same violation"));
}

#[test]
fn a_withdrawn_bug_is_named_and_not_called_fixed() {
    let text = repro("bug-removed.kmb", 0);
    assert!(
        text.contains("the planted bug outsider-seconds-anyone was withdrawn") && !text.contains("fixed"),
        "{text}"
    );
}

#[test]
fn a_rule_that_moved_is_the_same_violation() {
    assert!(repro("rule-moved.kmb", 1).contains("reproduced: the same violation"));
}

#[test]
fn an_exported_scenario_runs() {
    stdout(
        vopr(directory().path(), "run --iterations 3 --seed 1 --scenario-file").arg(stored("scenarios/baseline.toml")),
        0,
    );
}

#[test]
fn a_bug_that_another_revision_misses_is_not_called_fixed() {
    let text = repro("gone-ewma-inverted.kmb", 4);
    assert!(text.contains("the simulator has changed: ") && !text.contains("fixed:"), "{text}");
}

#[test]
fn such_a_file_stays_undecided_until_the_user_marks_it_as_fixed() {
    let here = directory();
    fs::copy(stored("gone-ewma-inverted.kmb"), here.path().join("old.kmb")).unwrap();
    let repro = |options: &str| vopr(here.path(), &format!("repro --other-seeds 2 {options}"));
    assert!(stdout(&mut repro(". --renew"), 4).ends_with(", 1 undecided since the simulator has changed\n"));
    let value = json(&mut repro("old.kmb --format json"), 4);
    assert_eq!((&value["result"], &value["other_seeds"]), (&"simulator_changed".into(), &2.into()));
    assert_eq!(json(&mut repro("old.kmb --mark-fixed --format json"), 0)["result"], "marked_fixed");
    assert_eq!(json(&mut repro("old.kmb --format json"), 0)["result"], "no_violation");

    // A bug that shows cannot be marked.
    fs::copy(stored("rule-moved.kmb"), here.path().join("old.kmb")).unwrap();
    stdout(&mut repro("old.kmb --mark-fixed"), 1);
    assert_eq!(fs::read(here.path().join("old.kmb")).unwrap(), fs::read(stored("rule-moved.kmb")).unwrap());
}

/// A file of `tests/stored/failures.corpus`. `scripts/released-failures` replays all of them, on all systems.
fn released(name: &str) -> Failure {
    Failure::decode(&Packed::read(&stored("../failures.corpus")).unwrap().inputs[name]).unwrap()
}

#[test]
fn the_stored_rule_is_never_ignored() {
    let here = directory();
    let mut kmb = released("15afc60e.needles.commit-stall-ignored.kmb");
    for ignored in [vec![], vec!["availability".to_string()]] {
        kmb.case.checks = sim::invariants::check_filter::CheckFilter::of(ignored);
        fs::write(here.path().join("old.kmb"), kmb.encode().unwrap()).unwrap();
        let value = json(&mut vopr(here.path(), "repro old.kmb --format json"), 1);
        assert_eq!(value["result"], "same_violation_same_digest");
    }
}

#[cfg(feature = "kimberlite")]
#[test]
fn neither_a_newer_rule_nor_a_known_cause_hides_the_stored_violation() {
    let here = directory();
    let mut kmb = released("bedf03e.kimberlite-vsr-0.9.1.executes-out-of-order.kmb");
    let rule = kmb.expected.clone().expect("a violation").rule;
    fs::write(here.path().join("old.kmb"), kmb.encode().unwrap()).unwrap();
    let value = json(&mut vopr(here.path(), "repro old.kmb --format json"), 1);
    assert_eq!(value["violation"]["rule"], *rule);
    let newer = value["went_past"][0]["rule"].as_str().expect("a newer rule");
    assert!(stdout(&mut vopr(here.path(), "repro old.kmb"), 1).contains(newer));
    assert_eq!(json(&mut vopr(here.path(), "explain old.kmb --format json"), 0)["violation"]["rule"], *rule);

    // In a file of today, the earlier violation is the result, unless it is known and would make the replay pass.
    kmb.revision = Some(engine::migrate::revision::REVISION);
    fs::write(here.path().join("new.kmb"), kmb.encode().unwrap()).unwrap();
    assert_eq!(json(&mut vopr(here.path(), "repro new.kmb --format json"), 1)["result"], "other_violation");
    stdout(&mut vopr(here.path(), "known add new.kmb --reason earlier"), 0);
    // In the old file, the known bug is an earlier step of the stored failure.
    for (file, code) in [("new.kmb", 1), ("old.kmb", 0)] {
        let value = json(&mut vopr(here.path(), &format!("repro {file} --known known.toml --format json")), code);
        assert_eq!(value["violation"]["rule"], *rule);
    }
}

#[test]
fn a_bug_that_another_revision_misses_is_found_under_another_seed_and_renewed() {
    let here = directory();
    // The order of the files depends on the clock.
    let mut files: Vec<_> = failing().files.iter().map(|file| Failure::read(file).unwrap()).collect();
    files.sort_by_key(|kmb| kmb.case.seed);
    let mut engine = Engine::without_coverage(&REFERENCE);
    // As after a change of the simulator: the plan misses the bug under its own seed.
    let missing = |mut kmb: Failure| {
        let misses = (0..200).any(|seed| {
            kmb.case.seed = seed;
            !matches!(engine.run(&kmb.case, RunOptions::PLAIN).verdict, sim::Verdict::Violated(_))
        });
        misses.then_some(kmb)
    };
    let mut kmb = files.into_iter().find_map(missing).expect("some plan needs luck");
    kmb.revision = None;
    fs::write(here.path().join("old.kmb"), kmb.encode().unwrap()).unwrap();
    let text = stdout(&mut vopr(here.path(), "repro old.kmb --renew"), 1);
    assert!(text.contains("another revision of the simulator") && text.contains("under another seed"), "{text}");
    assert_eq!(json(&mut vopr(here.path(), "repro old.kmb --format json"), 1)["result"], "same_violation_same_digest");
}

#[test]
fn each_file_of_a_folder_gets_its_verdict() {
    let here = directory();
    let mut kmb = Failure::read(&failing().files[0]).unwrap();
    fs::write(here.path().join("a.kmb"), kmb.encode().unwrap()).unwrap();
    kmb.case.bugs.clear();
    fs::write(here.path().join("b.kmb"), kmb.encode().unwrap()).unwrap();
    fs::write(here.path().join("c.kmb"), "damaged").unwrap();
    let value = json(&mut vopr(here.path(), "repro . --format json"), 1);
    let results: Vec<_> = value["files"].as_array().expect("a list").iter().map(|file| &file["result"]).collect();
    assert_eq!(results, ["same_violation_same_digest", "no_violation", "error"]);
    let fixed = stdout(&mut vopr(here.path(), "repro b.kmb b.kmb"), 0);
    assert!(
        fixed.contains("fixed: ") && fixed.ends_with("2 files: 0 failing, 2 not failing, 0 not replayed\n"),
        "{fixed}"
    );
    stdout(&mut vopr(here.path(), "repro b.kmb c.kmb"), 2);
}

#[test]
fn a_log_of_more_than_64_megabytes_is_read_whole() {
    let here = directory();
    stdout(&mut vopr(here.path(), "fuzz baseline --runs 3 --seed 1 --output-dir ."), 0);
    let path = here.path().join("campaign.jsonl");
    let padding = format!("{}\n", "x".repeat(60_000)).repeat(1_200);
    fs::write(&path, fs::read_to_string(&path).unwrap() + &padding).unwrap();
    assert_eq!(json(&mut vopr(here.path(), "stats --data-dir . --format json"), 0)["runs"], 3);
}

#[test]
fn a_replay_whose_fault_is_skipped_is_not_called_fixed() {
    let here = directory();
    let mut kmb = Failure::read(&failing().files[0]).unwrap();
    kmb.case.bugs.clear();
    let crash = sim::ActionKind::Crash { target: sim::Target::Primary, down: 1_000_000 };
    // The reference protocol has no options to tune.
    let tune = sim::ActionKind::Tune { draws: 1 };
    for (faults, code, result) in
        [(&[crash][..], 0, "no_violation"), (&[tune], 6, "undecided"), (&[crash, tune], 6, "undecided")]
    {
        kmb.case.actions = faults.iter().map(|what| sim::Action { when: sim::When::At(1), what: *what }).collect();
        fs::write(here.path().join("a.kmb"), kmb.encode().unwrap()).unwrap();
        assert_eq!(json(&mut vopr(here.path(), "repro a.kmb --other-seeds 2 --format json"), code)["result"], result);
    }
}

#[cfg(all(feature = "kimberlite", target_os = "linux"))]
#[test]
fn a_newer_rule_with_a_diagnosis_does_not_hide_the_stored_violation() {
    let here = directory();
    let kmb = released("bedf03e.kimberlite-vsr-0.9.1.views-decrease.kmb");
    fs::write(here.path().join("old.kmb"), kmb.encode().unwrap()).unwrap();
    let value = json(&mut vopr(here.path(), "repro old.kmb --other-seeds 0 --format json"), 1);
    assert_eq!(value["result"], "same_violation_other_digest");
}
