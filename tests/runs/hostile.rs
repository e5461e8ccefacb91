//! A data directory that somebody else has filled, and names that are not plain.
#![cfg(unix)]

use engine::stored::kmb::Failure;
use serde_json::json;

use crate::runs::pipes::{exits, script};
use crate::support::{self, Failing, directory, failing, kmb_files, vopr};

/// A failure file whose violation is changed.
fn changed(change: impl FnOnce(&mut engine::cases::violation::Violation)) -> Vec<u8> {
    let bytes = std::fs::read(&failing().files[0]).expect("a file");
    let mut kmb = Failure::decode(&bytes).expect("a failure");
    change(kmb.expected.as_mut().expect("a violation"));
    kmb.encode().expect("bytes")
}

#[test]
fn names_in_a_failure_file_are_checked_and_stop_no_campaign() {
    let here = failing().directory();
    let found = here.path().join("found");
    std::fs::create_dir(&found).expect("a folder");
    let Failing { bug, scenario, .. } = failing();
    let mut log = Vec::new();
    for (number, rule) in ["--help", "a\0b", "a\u{202e}b", &"x".repeat(1_000)].into_iter().enumerate() {
        std::fs::write(found.join(format!("{number}.kmb")), changed(|it| it.rule = rule.to_string())).expect("written");
        let finding = json!({
            "file": format!("{number}.kmb"), "name": "", "target": "", "scenario": "", "invariant": "", "rule": "",
            "reproduced": true, "runs": 1,
        });
        log.push(json!({ "at": 1, "kind": "found", "target": "", "finding": finding }).to_string() + "\n");
    }
    std::fs::write(found.join("campaign.jsonl"), log.concat()).expect("written");
    let fuzz = format!(
        "fuzz {scenario} --bug {bug} --runs 200 --seed 3 --stop-on-first --no-minimize --output-dir found --format json"
    );
    let value = support::json(&mut vopr(here.path(), &fuzz), 1);
    let count = |list: &str| value[list].as_array().map(Vec::len);
    assert_eq!((count("findings"), count("deaths")), (Some(1), Some(0)), "{value}");
    let stats = support::json(&mut vopr(here.path(), "stats --data-dir found --format json"), 0);
    // A rule may begin like an option, since it is no option anywhere.
    assert_eq!(stats["unreadable"].as_array().map(Vec::len), Some(3), "{stats}");
}

#[test]
fn pipes_and_links_are_refused_without_opening_them() {
    for (name, command) in [
        ("campaign.jsonl", "stats --data-dir found"),
        ("campaign.jsonl", "fuzz baseline --runs 10 --output-dir found"),
        ("fuzz-baseline-0.log", "fuzz baseline --runs 10 --output-dir found"),
    ] {
        for make in ["mkfifo", "ln -s /dev/zero", "mkdir"] {
            let here = directory();
            let told = exits(here.path(), &format!("mkdir found; {make} found/{name}; vopr {command} > /dev/null"), 3);
            assert!(told.contains("no regular file"), "{command}, {make}: {told}");
        }
    }
    let here = directory();
    let told = exits(
        here.path(),
        "mkdir inputs; mkfifo pipe; ln -s ../pipe inputs/a; vopr fuzz baseline --runs 10 --corpus inputs",
        3,
    );
    assert!(told.contains("inputs/a: it leads to a pipe") && told.lines().count() == 1, "{told}");
}

#[test]
fn memory_does_not_grow_with_the_size_of_the_files() {
    let here = directory();
    let large = changed(|it| it.seen = "x".repeat((1 << 20) - 40_000));
    for number in 0..300 {
        std::fs::write(here.path().join(format!("{number}.kmb")), &large).expect("written");
    }
    let output = script(here.path(), "ulimit -v 200000; vopr stats --data-dir . --format json");
    let stats: serde_json::Value = serde_json::from_slice(&output.stdout).expect("one JSON document");
    assert_eq!(stats["causes"][0]["files"].as_array().map(Vec::len), Some(300));
}

#[test]
fn leftovers_are_cleared_by_the_next_campaign() {
    let here = directory();
    exits(
        here.path(),
        "mkdir found; touch found/.vopr-4194999-x.tmp; vopr fuzz baseline --runs 10 --output-dir found",
        0,
    );
    assert!(!here.path().join("found/.vopr-4194999-x.tmp").exists());
}

/// The commands that are printed to be pasted work in a shell.
#[test]
fn any_name_of_a_directory_works() {
    let Failing { bug, scenario, .. } = failing();
    for name in ["-found", "-f\\xff'\\x1b x", "f\\xe2\\x80\\xae $(x)"] {
        let here = failing().directory();
        let options = format!(
            "{scenario} --bug {bug} --runs 200 --seed 3 --stop-on-first --output-dir=$'{}'",
            name.replace('\'', "\\'")
        );
        let output = script(here.path(), &format!("vopr fuzz {options}"));
        let text = String::from_utf8(output.stdout).expect("text");
        assert_eq!(output.status.code(), Some(1), "{text}{}", String::from_utf8_lossy(&output.stderr));
        let pasted: Vec<&str> =
            text.lines().filter_map(|line| line.split_once(":  ")?.1.trim().split(" (").next()).collect();
        let pasted: Vec<&&str> = pasted.iter().filter(|line| line.starts_with("vopr repro")).collect();
        assert!(!pasted.is_empty(), "{text}");
        for line in pasted {
            exits(here.path(), line, 1);
        }
        let again = script(here.path(), &format!("vopr fuzz {options} --no-minimize --format json"));
        let value: serde_json::Value = serde_json::from_slice(&again.stdout).expect("one JSON document");
        assert!(value["again"].as_array().is_some_and(|again| !again.is_empty()), "{value}");
        let folders = here.path().read_dir().expect("a folder").map(|entry| entry.expect("an entry").path());
        assert!(folders.map(|folder| kmb_files(&folder).len()).sum::<usize>() > 0);
        exits(here.path(), &format!("vopr stats --data-dir=$'{}'", name.replace('\'', "\\'")), 0);
    }
}
