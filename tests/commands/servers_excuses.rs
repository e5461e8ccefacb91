//! An excuse is as narrow as its evidence: which exits of a server pass, what a known bug hides, and what shows a fix.

use std::fs;
use std::path::Path;
use std::process::Command;

use predicates::str::contains;
use serde_json::json;
use tempfile::TempDir;

use crate::support::{command, directory, fix_runs, json, kmb_files, stdout, vopr};

type Action = (&'static str, &'static str);

const RUN: &str = "run --system cluster.toml --scenario-file mine.toml --seed 1 --jobs 1 -n 1";
const FULL: Action = ("Site = { name = 'before the write to `data`', count = 2 }", "NoSpace = { target = 'Subject' }");
const POWER: Action = ("At = '450ms'", "Crash = { target = { Replica = 0 }, down = '10ms' }");
/// A single power failure may happen to keep all writes.
const LATER: [Action; 2] = [("At = '700ms'", POWER.1), ("At = '950ms'", POWER.1)];
const PAUSE: Action = ("At = '20ms'", "Pause = { target = { Replica = 0 }, duration = '5ms' }");

fn project(actions: &[Action]) -> TempDir {
    let here = directory();
    fs::write(here.path().join("node.c"), include_str!("servers_excuses.c")).expect("a file");
    assert!(Command::new("cc").args(["-w", "node.c", "-o", "node"]).current_dir(&here).status().expect("cc").success());
    plan(here.path(), actions);
    here
}

fn plan(here: &Path, actions: &[(&str, &str)]) {
    let action = |(when, what): &(&str, &str)| format!("[[actions]]\nwhen = {{ {when} }}\nwhat = {{ {what} }}\n");
    let actions: String = actions.iter().map(action).collect();
    fs::write(here.join("mine.toml"), format!("name = 'mine'\ndescription = 'd'\nheal_at = '1s'\n{actions}"))
        .expect("a file");
}

/// A command of vopr for a node with these mistakes.
fn with(here: &TempDir, mistakes: &str, arguments: &str) -> assert_cmd::Command {
    fs::write(here.path().join("cluster.toml"), format!("node = '{{here}}/node {mistakes}'")).expect("a file");
    vopr(here.path(), arguments)
}

/// Saves the failure of a node with these mistakes as `found.kmb`.
fn find(here: &TempDir, mistakes: &str) -> String {
    let text = stdout(&mut with(here, mistakes, &format!("{RUN} --save-failures --no-minimize")), 1);
    fs::rename(&kmb_files(&here.path().join("failures"))[0], here.path().join("found.kmb")).expect("a file");
    text
}

fn list(here: &TempDir, rule: &str) {
    fs::write(here.path().join("known.toml"), format!("[[known]]\nrule = '{rule}'\nreason = 'x'")).expect("a file");
}

#[test]
fn nothing_excuses_a_memory_fault_and_its_cause_has_the_function() {
    let here = project(&[FULL]);
    for (node, function) in [
        ("./node follow", "follow_null"),
        ("./node close", "close_null"),
        ("./node call", "call_null"),
        ("./node free", "free_twice"),
        ("./node close handler", "close_null"),
        ("./node follow handler raise", "follow_null"),
        ("sh -c '{here}/node follow; exit 1'", "follow_null"),
        ("sh -c 'while :; do {here}/node follow; done'", "follow_null"),
    ] {
        fs::write(here.path().join("cluster.toml"), format!("node = \"{node}\"\nrestarts = true")).expect("a file");
        vopr(here.path(), RUN).assert().code(1).stdout(contains(format!("a crash in `{function}`")));
    }
}

#[test]
fn an_orderly_exit_is_excused_and_counted() {
    let here = project(&[FULL]);
    for (mistakes, how) in [("abort", "SIGABRT"), ("probe handler", "exit code 1")] {
        let line = format!("in 1 run, a node ended with {how}, excused by a failed disk call");
        with(&here, mistakes, RUN).assert().code(0).stdout(contains(line));
    }
    let exits = json!([{ "ending": "a node ended with exit code 1", "excuse": "a failed disk call", "runs": 1 }]);
    assert_eq!(json(&mut with(&here, "", &format!("{RUN} --json")), 0)["scenarios"][0]["excused_exits"], exits);
    fix_runs(here.path(), "mine", 1);
    let fuzz = "fuzz --system cluster.toml --scenario-file mine.toml --seed 1 --runs 1 --json";
    assert_eq!(json(&mut with(&here, "", fuzz), 0)["targets"][0]["excused_exits"], exits);
}

#[test]
fn the_summary_has_an_error_that_only_the_key_restarts_excuses() {
    let here = project(&[FULL]);
    let node =
        "echo vopr always 1 up; [ -e once ] && exec sleep 9999; touch once; sleep 0.5; echo panic: index 7; exit 2";
    fs::write(here.path().join("cluster.toml"), format!("node = '{node}'\nrestarts = true\ndisk_errors = false"))
        .unwrap();
    let run = "run --system cluster.toml --scenario baseline -n 1 --seed 1";
    vopr(here.path(), run).assert().code(0).stdout(contains("let a node restart after `panic: index N`"));
}

#[test]
fn a_known_crash_hides_no_other_function_unless_an_earlier_release_has_listed_it() {
    let (here, gate) = (project(&[FULL]), format!("{RUN} --known known.toml"));
    find(&here, "follow");
    stdout(&mut vopr(here.path(), "known add found.kmb --system cluster.toml --reason x"), 0);
    stdout(&mut with(&here, "follow", &gate), 0);
    stdout(&mut with(&here, "close", &gate), 1);
    list(&here, "no_panic: a node ended with SIGSEGV");
    stdout(&mut with(&here, "close", &gate), 0);
    list(&here, "diagnosis: ERROR: a fatal signal has arrived");
    stdout(&mut with(&here, "close handler", &gate), 0);
}

#[test]
fn a_known_cause_excuses_no_failure_that_needs_less_or_other_faults() {
    let (here, gate) = (project(&[PAUSE, FULL, POWER, LATER[0], LATER[1]]), format!("{RUN} --known known.toml"));
    let repro = "repro found.kmb --system cluster.toml --known known.toml";
    assert!(find(&here, "no-sync").contains("property: no count is lost, on a power failure"));
    stdout(&mut vopr(here.path(), "known add found.kmb --system cluster.toml --reason x"), 0);
    for command in [&gate, repro] {
        stdout(&mut with(&here, "no-sync", command), 0);
        for (mistake, needs) in
            [("ignores", "a failed disk call"), ("forgets", "a restart"), ("broken", "a run without faults")]
        {
            with(&here, mistake, command).assert().code(1).stdout(contains(format!("is lost, on {needs}")));
        }
    }
    let released = engine::cases::cause::Cause::new("property", "no count is lost", None);
    for rule in [released.id(), released.to_string(), format!("{released}, on a restart")] {
        list(&here, &rule);
        stdout(&mut with(&here, "forgets", &gate), 0);
    }
}

#[test]
fn a_campaign_tells_two_bugs_with_one_symptom_apart() {
    // Each run provokes both.
    let here = project(&[FULL, POWER, LATER[0], LATER[1]]);
    fix_runs(here.path(), "mine", 8);
    let fuzz = "fuzz --system cluster.toml --scenario-file mine.toml --seed 1 --runs 8 --no-minimize";
    let text = stdout(&mut with(&here, "no-sync ignores", fuzz), 1);
    assert!(
        text.contains("needs:     a power failure\n") && text.contains("needs:     a failed disk call\n"),
        "{text}"
    );
    assert_eq!(text.matches("\nthe assertion \"no count is lost\" failed\n").count(), 2, "{text}");
    stdout(&mut vopr(here.path(), "known add failures --system cluster.toml --reason x"), 0);
    stdout(&mut vopr(here.path(), &format!("{fuzz} --known known.toml --output-dir again")), 0);
}

#[test]
fn a_fix_needs_each_fault_to_come_again() {
    let here = project(&[FULL, POWER]);
    let repro = "repro found.kmb --system cluster.toml --other-seeds 4";
    find(&here, "ignores");
    with(&here, "", repro).assert().code(0).stdout(contains("fixed: "));
    with(&here, "ignores renamed", repro).assert().code(1).stdout(contains("no longer comes"));
    with(&here, "renamed", repro).assert().code(6).stdout(contains("the write to `data`"));
    plan(here.path(), &[("At = '150ms'", "NoSpace = { target = { Replica = 0 } }"), POWER]);
    find(&here, "ignores");
    with(&here, "idle", repro).assert().code(6).stdout(contains("no call has failed"));
}

#[test]
fn a_minimized_file_keeps_its_cause_and_needs_each_of_its_faults() {
    let here = project(&[PAUSE, FULL, POWER]);
    find(&here, "ignores no-sync");
    let text = stdout(&mut vopr(here.path(), "minimize found.kmb --system cluster.toml --jobs 1"), 0);
    assert!(text.contains("no count is lost, on a failed disk call"), "{text}");
    let repro = "repro found.min.kmb --system cluster.toml --other-seeds 4";
    stdout(&mut with(&here, "no-sync", repro), 0);
    with(&here, "renamed", repro).assert().code(6).stdout(contains("never became due"));
}

#[test]
fn regress_compares_two_cluster_files_and_never_one_with_itself() {
    let here = project(&[POWER]);
    let regress = |mistakes, old: &str| {
        fs::write(here.path().join("old.toml"), old).expect("a file");
        let options = "--scenario-file mine.toml --iterations 1 --runs 0 --seed 1 --before old.toml";
        with(&here, mistakes, &format!("regress --system cluster.toml {options}")).assert()
    };
    regress("forgets", "node = './node'").code(1).stdout(contains("1 regression"));
    regress("renamed", "node = './node'").code(0);
    regress("forgets", "node = '{here}/node forgets'").code(2).stderr(contains("the same servers"));
    regress("forgets", "node = './missing'").code(2).stderr(contains("old.toml"));
    regress("forgets", "node = './node'\nnodes = 2").code(2).stderr(contains("the number of nodes"));
    let mut itself = vopr(here.path(), "regress --system cluster.toml --iterations 1 --runs 0 --before");
    itself.arg(env!("CARGO_BIN_EXE_vopr")).assert().code(2).stderr(contains("the same servers"));
}

#[test]
fn a_violation_is_printed_even_if_the_disk_is_full() {
    let here = project(&[PAUSE]);
    // Every run fails, whatever the search does.
    with(&here, "broken", "");
    // A limit on the size of files would also hit the memory of the nodes.
    let script = "mkdir small && mount -t tmpfs -o size=8k none small || exit 77
        \"$0\" fuzz --system cluster.toml --scenario-file mine.toml --runs 3 --seed 1 --output-dir small
        echo code $?, $(find small/corpus -type f -empty | wc -l) empty";
    let mut shell = command("unshare".as_ref(), here.path(), "--map-root-user --mount sh -c");
    let output = shell.args([script, env!("CARGO_BIN_EXE_vopr")]).output().expect("unshare");
    if !output.status.success() {
        return engine::base::terminal::tell("NOT run, since no tmpfs can be mounted: a campaign on a full disk");
    }
    let text = String::from_utf8_lossy(&output.stdout);
    assert!(
        text.contains("no count is lost, on a run without faults") && text.contains("code 1, 0 empty"),
        "{output:?}"
    );
}

#[test]
fn the_story_of_a_batch_has_every_crash_and_no_harmless_option() {
    let here = project(&[]);
    let times: Vec<_> = (0..20).map(|number| format!("At = '{}ms'", 50 + 10 * number)).collect();
    let pauses = times.iter().map(|when| (&**when, PAUSE.1));
    plan(here.path(), &[("At = '20ms'", POWER.1), FULL, POWER].into_iter().chain(pauses).collect::<Vec<_>>());
    find(&here, "ignores");
    let text = stdout(&mut vopr(here.path(), "explain found.kmb --system cluster.toml"), 0);
    assert!(text.matches(": crash ").count() == 2 && !text.contains("prctl"), "{text}");
}
