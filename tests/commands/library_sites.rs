//! The protocol steps of a library are sites: an action can wait for one.

use std::fs;

use crate::support::{directory, json, kmb_files, stdout, vopr};

const SITE: &str = "after Prepare while normal (appends)";

#[test]
fn an_action_waits_for_a_step_and_a_step_that_no_replica_takes_is_no_pass() {
    for (site, code, words) in
        [(SITE, 0, "passed"), ("after Prepare while normal (sends Commit)", 1, "it was never due")]
    {
        let here = directory();
        let action = format!(
            "when = {{ Site = {{ name = '{site}', count = 3 }} }}\nwhat = {{ Crash = {{ target = 'Subject', down = '20ms' }} }}"
        );
        fs::write(here.path().join("mine.toml"), format!("name = 'mine'\ndescription = 'd'\n[[actions]]\n{action}"))
            .unwrap();
        let run = "run --scenario-file mine.toml --iterations 20 --seed 1 --check-determinism --save-passed";
        let text = stdout(&mut vopr(here.path(), run), code);
        assert!(text.contains(words), "{site}: {text}");
        if code == 0 {
            let file = kmb_files(&here.path().join("failures/passed")).remove(0);
            let events = stdout(vopr(here.path(), "show --events").arg(file), 0);
            assert!(events.contains(&format!("just {SITE}")) && events.contains("crashed"), "{events}");
        }
    }
}

#[test]
fn a_campaign_has_no_table_and_keeps_its_json_keys() {
    let here = directory();
    let fuzz = "fuzz byzantine_dvc --no-seeds --seed 1 --runs 20 --jobs 1 --format json";
    let report = json(&mut vopr(here.path(), fuzz), 0);
    assert_eq!(report["targets"][0]["pairs"], serde_json::json!({ "all": 0, "tried": 0 }));
    assert_eq!(json(&mut vopr(here.path(), "stats --format json"), 0)["pairs"], serde_json::json!([]));
}
