//! Which programs the commands of a cluster file start, and how vopr notices that they have changed.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use predicates::prelude::*;
use predicates::str::contains;

use super::applications::{cluster, says};
use crate::support::{kmb_files, stdout, vopr};

const RUN: &str = "run --system cluster.toml --scenario baseline -n 1 --seed 1";
const SAME: &str = "the same violation and the same digest";

fn script(file: &Path, text: &str) {
    fs::create_dir_all(file.parent().expect("a folder")).expect("it is made");
    fs::write(file, format!("#!/bin/sh\n{text}\n")).expect("a file");
    fs::set_permissions(file, fs::Permissions::from_mode(0o755)).expect("a mode");
}

#[test]
fn a_shell_and_a_script_find_what_the_user_finds() {
    for node in ["my-server", "rm -f lock; exec my-server", "env A=1 my-server", "./start.sh"] {
        let here = cluster(&format!("node = '{node}'"));
        script(&here.path().join("start.sh"), "exec my-server");
        script(
            &here.path().join("bin/my-server"),
            "echo vopr always 1 it has found $(command -v tool); exec sleep 9999",
        );
        script(&here.path().join("bin/tool"), "");
        let path = format!("{}/bin:/usr/bin:/bin", here.path().display());
        vopr(here.path(), RUN).env("PATH", path).assert().code(0).stdout(contains("/bin/tool"));
        vopr(here.path(), RUN).env("PATH", "/usr/bin:/bin").assert().code(2).stderr(contains("PATH"));
    }
}

#[test]
fn a_failure_replays_under_another_path_with_the_same_programs_and_from_a_pack() {
    let here = cluster("node = 'true; exec my-server'");
    let folder = here.path().display();
    script(&here.path().join("bin/my-server"), "sleep 1.${#PATH}; echo vopr always 0 it holds; exec sleep 9999");
    script(&here.path().join("other/tool"), "");
    let run = |command: &str, path: &str, code| stdout(vopr(here.path(), command).env("PATH", path), code);
    let path = format!("{folder}/bin:/usr/bin:/bin");
    run(&format!("{RUN} --save-failures --no-minimize"), &path, 1);
    let file = kmb_files(&here.path().join("failures")).remove(0).display().to_string();
    let other = format!("{folder}/other:/bin:/nowhere:{folder}/bin");
    assert!(run(&format!("repro {file} --system cluster.toml"), &other, 1).contains(SAME));
    run(&format!("report {file} --system cluster.toml --pack --output report"), &path, 0);
    fs::remove_dir_all(here.path().join("bin")).expect("it is removed");
    assert!(run("repro report/failure.kmb --system report/packed/cluster.toml", "", 1).contains(SAME));
}

#[test]
fn a_campaign_begins_anew_only_if_the_server_behind_a_script_has_changed() {
    let here = cluster("node = './start.sh'");
    script(&here.path().join("start.sh"), "exec ${0%/*}/server");
    let server = "echo vopr always 1 it runs; while :; do echo x >> diary; sync; sleep 0.2; done";
    script(&here.path().join("server"), server);
    let fuzz = || vopr(here.path(), "fuzz --system cluster.toml --runs 5 --seed 1").assert().code(0);
    let changed = || contains("the cluster has changed");
    fuzz();
    // Earlier releases stored only the first part of the digest.
    let (ledger, end) = (here.path().join("failures/pairs-swarm.jsonl"), "\"}\n");
    let text = fs::read_to_string(&ledger).expect("a ledger");
    let (first, rest) = text.split_once(end).expect("a line");
    fs::write(ledger, [first.rsplit_once('-').expect("two parts").0, end, rest].concat()).expect("a file");
    fuzz().stderr(changed().not());
    fuzz().stderr(changed().not());
    script(&here.path().join("server"), &format!("{server} # another version"));
    fuzz().stderr(changed());
}

#[test]
fn a_cluster_file_may_end_in_capitals_and_says_how_many_nodes_a_scenario_has() {
    let here = cluster("");
    let node = "node = 'echo vopr always 1 it runs; exec sleep 9999'";
    fs::write(here.path().join("six.TOML"), format!("nodes = 6\n{node}")).expect("a file");
    for (settings, target, code) in [("", 5, 0), ("cluster.replicas = 6", 5, 0), ("", 6, 2)] {
        let what = format!("what = {{ Restart = {{ target = {{ Replica = {target} }} }} }}");
        let text = format!("name = 'last'\ndescription = ''\n{settings}\n[[actions]]\nwhen.At = '100ms'\n{what}");
        fs::write(here.path().join("last.toml"), text).expect("a file");
        let done = vopr(here.path(), "run --system six.TOML --scenario-file last.toml -n 1").assert().code(code);
        _ = if code == 0 { done.stdout(contains("1 injected fault")) } else { done.stderr(contains("among the 6")) };
    }
}

/// vopr asks the real dynamic linker whether a program can be loaded.
#[test]
fn the_variables_of_a_node_make_the_linker_write_no_real_file() {
    let real = crate::support::directory();
    let variables =
        format!("environment = {{ LD_DEBUG = 'libs', LD_DEBUG_OUTPUT = '{}/trace' }}", real.path().display());
    let here = cluster(&format!("node = 'echo vopr always 1 up; exec sleep 9999'\n{variables}"));
    says(here.path(), "run --scenario baseline -n 1 --seed 1", 0, &[]);
    assert_eq!(real.path().read_dir().expect("a folder").count(), 0);
}
