//! Files that the release bedf03e wrote, in `tests/stored/`, and `vopr repro` as the guard of fixed bugs.

use std::fs;
use std::path::{Path, PathBuf};

use engine::stored::kmb::KmbFile;
use engine::systems::{Engine, SYSTEMS};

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
    let text = repro("gone-ewma-inverted.kmb", 0);
    assert!(text.contains("another revision of the simulator") && !text.contains("fixed"), "{text}");
}

#[test]
fn a_bug_that_another_revision_misses_is_found_under_another_seed_and_renewed() {
    let here = directory();
    // The order of the files depends on the clock.
    let mut files: Vec<_> = failing().files.iter().map(|file| KmbFile::read(file).unwrap()).collect();
    files.sort_by_key(|kmb| kmb.case.seed);
    let mut engine = Engine::without_coverage(&SYSTEMS[0]);
    // As after a change of the simulator: the plan misses the bug under its own seed.
    let missing = |mut kmb: KmbFile| {
        let misses = (0..200).any(|seed| {
            kmb.case.seed = seed;
            !matches!(engine.run(&kmb.case, false).verdict, sim::Verdict::Violated(_))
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
    let mut kmb = KmbFile::read(&failing().files[0]).unwrap();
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
