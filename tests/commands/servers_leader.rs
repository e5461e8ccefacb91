//! A scenario file that is written for one leader does not pass in silence when another node leads.

use std::fs;

use crate::support::{directory, vopr};

const NUMBERED: &str = "Pause = { target = { Replica = 1 }, duration = '10ms' }";
const LEADS: &str = "leader = 'echo n2'";

/// What a command prints to stderr, with this key in the cluster file, and this key and action in the scenario file.
fn told(command: &str, cluster_key: &str, key: &str, what: &str, code: i32) -> String {
    let here = directory();
    let cluster =
        format!("nodes = 3\nnode = 'sleep infinity'\ndriver = 'sleep infinity'\nfinal = 'true'\n{cluster_key}");
    let action = format!("[[actions]]\nwhen = {{ At = '10ms' }}\nwhat = {{ {what} }}");
    let scenario = format!("{key}\nname = 'mine'\ndescription = 'd'\nheal_at = '100ms'\n{action}");
    fs::write(here.path().join("cluster.toml"), cluster).expect("a file");
    fs::write(here.path().join("mine.toml"), scenario).expect("a file");
    let line = format!("{command} --system cluster.toml --scenario-file mine.toml --seed 1 --jobs 1 --runs 1");
    String::from_utf8(vopr(here.path(), &line).assert().code(code).get_output().stderr.clone()).expect("text")
}

#[test]
fn a_stated_first_leader_has_to_lead() {
    assert!(!told("run", LEADS, "first_leader = 2", NUMBERED, 0).contains("first_leader"));
    for (command, cluster_key, key, error) in [
        ("run", LEADS, "first_leader = 0", "mine.toml: first_leader is 0, but node 2 leads"),
        ("fuzz", LEADS, "first_leader = 0", "mine.toml: first_leader is 0, but node 2 leads"),
        ("run", "", "first_leader = 2", "no leader is known"),
        ("run", LEADS, "first_leader = -1", "mine.toml:1: first_leader is -1;"),
    ] {
        let text = told(command, cluster_key, key, NUMBERED, 2);
        assert!(text.contains(error), "{text}");
    }
}

#[test]
fn a_file_with_numbered_nodes_is_asked_for_its_first_leader() {
    for (cluster_key, key, what, is_asked) in [
        (LEADS, "", NUMBERED, true),
        (LEADS, "", "Partition = { side = 1, duration = '10ms' }", true),
        (LEADS, "", "Pause = { target = 'Primary', duration = '10ms' }", false),
        (LEADS, "", "Pause = { target = { Replica = { between = [0, 2] } }, duration = '10ms' }", false),
        (LEADS, "first_leader = 'any'", NUMBERED, false),
        ("", "", NUMBERED, false),
    ] {
        // These nodes send nothing, so a partition tests nothing.
        let text = told("run", cluster_key, key, what, what.starts_with("Partition").into());
        assert_eq!(text.contains("add `first_leader = 2`"), is_asked, "{what}: {text}");
    }
}
