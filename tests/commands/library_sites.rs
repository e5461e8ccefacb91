//! The protocol steps of a library are sites: as triggers, and as the rows of a campaign's table.

use std::fs;

use predicates::str::contains;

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
fn a_campaign_tries_faults_and_lies_at_steps_and_the_next_one_goes_on() {
    let here = directory();
    let fuzz = "fuzz byzantine_dvc --no-seeds --seed 1 --runs 400 --jobs 1 --format json";
    let tried = || json(&mut vopr(here.path(), fuzz), 0)["targets"][0]["pairs"]["tried"].as_u64().expect("a number");
    let (first, second) = (tried(), tried());
    assert!(10 < first && first < second, "{first}, then {second}");
    let table = fs::read_to_string(here.path().join("failures/pairs-byzantine_dvc.jsonl")).unwrap();
    let lies: Vec<_> = table.lines().filter(|line| line.contains("\"lie: DoViewChange")).collect();
    assert!(!lies.is_empty(), "{table}");
    assert!(lies.iter().all(|line| line.contains("sends DoViewChange") && line.contains("lying")), "{lies:?}");
    let stats = stdout(&mut vopr(here.path(), "stats --sites"), 0);
    assert!(stats.contains(SITE) && !stats.contains("just after the line"), "{stats}");
    let other = "fuzz byzantine_dvc --no-seeds --seed 1 --runs 1 --corpus other --bug repair-gives-up";
    vopr(here.path(), other).assert().stderr(contains("the program has changed"));
}
