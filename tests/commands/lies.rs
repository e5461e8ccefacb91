//! Derived lies, on the command line.

use std::fs;
use std::path::Path;

use predicates::str::contains;

use crate::support::{directory, stdout, vopr};

fn write_scenario(folder: &Path, lie: &str) {
    let text = format!(
        "name = \"mine\"\ndescription = \"One lie.\"\n\
         [cluster]\nreplicas = 5\nreplication_quorum = 4\nview_change_quorum = 4\nbyzantine = 1\n\
         [[actions]]\nwhen = {{ At = \"0ms\" }}\nwhat = {{ Falsify = {{ {lie} }} }}\n"
    );
    fs::write(folder.join("mine.toml"), text).unwrap();
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn derived_lies_alone_find_the_historic_bugs_and_explain_names_the_field() {
    for (bug, field) in [
        ("dvc-tail-length-mismatch", "DoViewChange"),
        ("oversized-start-view", "StartView"),
        ("invalid-repair-range", "RequestRepair"),
    ] {
        let here = directory();
        let fuzz =
            format!("fuzz derived_lies --bug {bug} --runs 5000 --stop-on-first --no-seeds --no-minimize --seed 1");
        let found = stdout(&mut vopr(here.path(), &fuzz), 1);
        let file = found.split_whitespace().find(|word| word.contains("failure-")).unwrap();
        let story = stdout(&mut vopr(here.path(), &format!("explain {file}")), 0);
        assert!(story.contains(field) && story.contains(", Byzantine, sends "), "{bug}: {story}");
        let events = stdout(&mut vopr(here.path(), &format!("show --events {file}")), 0);
        assert!(events.contains(" falsified (") && !events.contains(" lied ("), "{bug}");
    }
}

#[test]
fn the_correct_protocol_bears_derived_lies() {
    vopr(directory().path(), "run --scenario derived_lies --iterations 200 --seed 1").assert().code(0);
}

#[test]
fn a_lie_about_a_field_that_no_message_has_is_no_pass() {
    let (here, run) = (directory(), "run --scenario-file mine.toml --iterations 20 --seed 1");
    write_scenario(here.path(), "field = \"op\", way = \"Decrease\", count = 3");
    vopr(here.path(), run).assert().code(0);
    write_scenario(here.path(), "field = \"opp\", way = \"Decrease\"");
    vopr(here.path(), run).assert().code(1).stdout(contains("Falsified: 20"));
    write_scenario(here.path(), "field = \"op\", way = \"Halve\"");
    vopr(here.path(), run).assert().failure().stderr(contains("Halve"));
}

#[test]
fn attacks_on_bft_consensus_are_not_among_the_scenarios_of_another_system() {
    let here = directory();
    let all = stdout(&mut vopr(here.path(), "digests --scenario all --iterations 1 --seed 1"), 0);
    assert!(!all.contains("bft_") && !all.contains("derived_lies"), "{all}");
    let named = vopr(here.path(), "run --scenario bft_twins --iterations 1").output().unwrap();
    let said = String::from_utf8([named.stdout, named.stderr].concat()).unwrap();
    assert!(!named.status.success() && said.contains("it attacks BFT consensus"), "{said}");
}
