//! The entries of a server's functions: as triggers, and as what `vopr stats` lists.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::json;

use super::servers_faults::{RUN, scenario};
use crate::support::{directory, fix_runs, json, kmb_files, stdout, vopr};

const RESTART: &str = "Restart = { target = 'Subject' }";
const FUZZ: &str = "fuzz --system cluster.toml --scenario kill --seed 1 --runs 6";

fn compile(here: &Path, flags: &[&str]) {
    fs::write(here.join("store.c"), include_str!("../../servers/tests/store.c")).expect("a file");
    let mut compiler = Command::new("cc");
    compiler.args(["-w", "-pthread", "store.c", "-o", "store"]).args(flags).current_dir(here);
    assert!(compiler.status().expect("cc runs").success());
}

/// `mistake` is the argument of the store, and `more` has further keys.
fn cluster(here: &Path, mistake: &str, more: &str) {
    let promises = "crashes = true\npower_loss = false\ndisk_errors = false\nconsistency = 'strong'";
    let text = format!("nodes = 1\nmaelstrom = true\nworkload = 'set'\n{promises}\ncalm = '100ms'\n{more}");
    fs::write(here.join("cluster.toml"), format!("{text}\nnode = './store {mistake}'")).expect("a file");
}

fn site(function: &str, more: &str) -> String {
    format!("Site = {{ name = 'before the function `{function}`'{more} }}")
}

#[test]
fn a_kill_comes_exactly_at_the_entry_that_it_waits_for() {
    let here = directory();
    compile(here.path(), &[]);
    for (mistake, function, more, code, words) in [
        ("early", "publish_snapshot", "", 1, "signature: set: "),
        ("early", "empty_journal", "", 0, "passed"),
        ("correct", "publish_snapshot", "", 0, "passed"),
        ("correct", "empty_journal", "", 0, "passed"),
        ("early", "take_step", ", count = 2", 0, "passed"),
        ("early", "take_step", ", count = 3", 1, "signature: set: "),
        ("early", "take_step", ", count = 3, delay = '1ms'", 0, "passed"),
        ("early", "take_step", ", count = 4", 1, "it was never due"),
        ("early", "publish_snapshoot", "", 1, "it was never due"),
    ] {
        cluster(here.path(), mistake, "");
        scenario(here.path(), &[(&site(function, more), RESTART)]);
        let run = format!("{} --check-determinism", RUN.replace("runs 1", "runs 4"));
        let text = stdout(&mut vopr(here.path(), &run), code);
        assert!(text.contains(words), "{mistake}, {function}{more}: {text}");
    }
}

#[test]
fn an_entry_at_which_a_thread_has_stood_counts_once_and_a_failure_file_names_it() {
    let here = directory();
    let run = |arguments: &str, code| stdout(&mut vopr(here.path(), arguments), code);
    compile(here.path(), &["-no-pie"]);
    cluster(here.path(), "early", "");
    let hold = "HoldThread = { target = 'Subject', duration = '1ms' }";
    scenario(here.path(), &[(&site("take_step", ", count = 2"), hold), (&site("take_step", ", count = 3"), RESTART)]);
    assert!(run(&format!("{RUN} --save-failures --no-minimize"), 1).contains("signature: set: "));
    let file = kmb_files(&here.path().join("failures")).remove(0);
    let story = run(&format!("explain {} --system cluster.toml", file.display()), 0);
    assert!(story.contains("restart them, just before the function `take_step`"), "{story}");
    let replay = run(&format!("repro {} --system cluster.toml", file.display()), 1);
    assert!(replay.contains("the same violation and the same digest"), "{replay}");
}

#[test]
fn a_held_thread_stands_at_the_entry_while_the_others_go_on() {
    let here = directory();
    compile(here.path(), &[]);
    let hold = "HoldThread = { target = 'Subject', duration = '300ms' }";
    for (mistake, function, code) in [("hasty", "apply", 1), ("correct", "apply", 0), ("hasty", "add", 0)] {
        cluster(here.path(), mistake, "");
        scenario(here.path(), &[(&site(function, ""), hold)]);
        let text = stdout(&mut vopr(here.path(), RUN), code);
        assert_eq!(text.contains("signature: set: "), code == 1, "{mistake}, {function}: {text}");
    }
}

#[test]
fn stats_names_the_functions_that_no_run_has_reached_until_the_program_changes() {
    let here = directory();
    let run = |arguments: &str| stdout(&mut vopr(here.path(), arguments), 0);
    let unreached = || {
        let stats = json(&mut vopr(here.path(), "stats --functions --format json"), 0);
        stats["functions"][0]["packages"][0]["unreached"].clone()
    };
    compile(here.path(), &[]);
    cluster(here.path(), "correct", "");
    fix_runs(here.path(), "kill", 3);
    assert!(run(&format!("{FUZZ} --jobs 2 -v")).contains("/store: 11 of 16 functions reached"));
    assert!(run("stats --functions").contains("not reached in store:\n    after_exec\n"));
    assert!(run("stats").contains("11 of 16 functions") && !run("stats").contains("never_called"));
    assert_eq!(unreached(), json!(["after_exec", "in_child", "look_around", "never_called", "on_signal"]));
    let idle = "name = 'idle'\ndescription = 'd'\nheal_at = '100ms'\nworkload = { clients = 1, requests = 2 }";
    fs::write(here.path().join("idle.toml"), idle).expect("a file");
    fix_runs(here.path(), "idle", 1);
    let briefly = "fuzz --system cluster.toml --scenario-file idle.toml --seed 1 --runs 1 -v";
    assert!(run(briefly).contains("11 of 16"), "what earlier campaigns have reached still counts");

    compile(here.path(), &["-Dnever_called=renamed"]);
    run(briefly);
    let names = unreached().to_string();
    assert!(names.contains("\"compact\"") && names.contains("\"renamed\""), "{names}");
    cluster(here.path(), "correct", "functions = false");
    assert!(!run(briefly).contains("functions reached") && run("stats --functions").contains("there are no functions"));
}

#[test]
fn stats_lists_the_packages_of_a_program_only_on_request() {
    let here = directory();
    let run = |arguments: &str| stdout(&mut vopr(here.path(), arguments), 0);
    compile(here.path(), &["-Dnever_called=_ZN10dependency6unusedEv"]);
    cluster(here.path(), "correct", "");
    run("fuzz --system cluster.toml --scenario kill --seed 1 --runs 2");
    assert!(run("stats --functions").contains(" dependency ") && !run("stats").contains("dependency"));
}

#[test]
fn the_functions_of_a_stripped_program_are_named_by_their_addresses() {
    let here = directory();
    compile(here.path(), &[]);
    let symbols = Command::new("nm").arg("store").current_dir(&here).output().expect("nm runs").stdout;
    let name_of = |function: &str| {
        let symbols = String::from_utf8_lossy(&symbols);
        let line = symbols.lines().find(|line| line.ends_with(&format!(" {function}"))).expect("a symbol");
        format!("store+0x{}", line[..16].trim_start_matches('0'))
    };
    assert!(Command::new("strip").arg("store").current_dir(&here).status().expect("strip runs").success());
    cluster(here.path(), "correct", "");
    fix_runs(here.path(), "kill", 6);
    stdout(&mut vopr(here.path(), FUZZ), 0);
    let stats = stdout(&mut vopr(here.path(), "stats --functions"), 0);
    assert!(stats.contains(&name_of("never_called")) && !stats.contains(&name_of("apply")), "{stats}");
    cluster(here.path(), "early", "");
    scenario(here.path(), &[(&site(&name_of("publish_snapshot"), ""), RESTART)]);
    assert!(stdout(&mut vopr(here.path(), RUN), 1).contains("signature: set: "));
}

#[test]
fn a_campaign_says_once_that_a_program_cannot_be_read() {
    let here = directory();
    compile(here.path(), &[]);
    let mut bytes = fs::read(here.path().join("store")).expect("a file");
    // The offset of the section headers, which Linux does not need.
    bytes[40..48].fill(0x7F);
    fs::write(here.path().join("store"), bytes).expect("a file");
    cluster(here.path(), "correct", "");
    let text = stdout(&mut vopr(here.path(), &format!("{FUZZ} --jobs 2")), 0);
    assert_eq!(
        text.matches("/store has no injection points in functions: its tables are damaged").count(),
        1,
        "{text}"
    );
}
