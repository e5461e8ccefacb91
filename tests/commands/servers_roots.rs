//! The files and names that a machine has, failures that travel, and starts that hang.

use std::fs;
use std::path::Path;
use std::process::Command;

use predicates::str::contains;

use crate::support::{directory, kmb_files, stdout, vopr};

const RUN: &str = "run --system cluster.toml -n 1 --seed 1 --scenario";
const SAME: &str = "the same violation and the same digest";

fn shell(folder: &Path, text: &str) {
    assert!(Command::new("sh").args(["-ec", text]).current_dir(folder).status().expect("a shell").success());
}

fn cluster(folder: &Path, text: &str) {
    fs::write(folder.join("cluster.toml"), text).expect("a file");
}

#[test]
fn each_machine_writes_to_the_usual_paths_and_roles_are_host_names() {
    let here = directory();
    cluster(
        here.path(),
        "test = 'getent hosts db-1 | grep 10.0.0.2 && getent hosts db && [ ! -e /var/lib/vopr-shop ]'
        roles.db = { nodes = 2, node = 'mkdir /var/lib/vopr-shop /tmp/vopr-shop {here}/shop && exec sleep 9999' }",
    );
    stdout(&mut vopr(here.path(), &format!("{RUN} baseline")), 0);
    assert!(!here.path().join("shop").exists() && !Path::new("/tmp/vopr-shop").exists());
}

#[test]
fn a_node_may_reserve_a_large_file_and_each_limit_is_named() {
    let socket = |call: &str| format!("/usr/bin/python3 -S -c 'from socket import *; {call}'");
    for (nodes, start, code, words) in [
        (1, "fallocate -l 1G log && echo end >> log && sync log".to_string(), 0, ""),
        // IP_FREEBIND
        (1, socket("socket().setsockopt(SOL_IP, 15, 1)"), 0, ""),
        (1, socket("socket(AF_INET6)"), 0, ""),
        (1, "chown daemon .".to_string(), 2, "other users only with `user = "),
        (9, "true".to_string(), 2, "between 1 and 8"),
    ] {
        let here = directory();
        cluster(
            here.path(),
            &format!("nodes = {nodes}\nwarm_up = '5s'\ntest = 'true'\nnode = \"{start} && exec sleep 9999\""),
        );
        vopr(here.path(), &format!("{RUN} baseline")).assert().code(code).stderr(contains(words));
    }
}

#[test]
fn a_power_failure_treats_other_folders_like_the_data_folder() {
    for (sync, code) in [("sync $f", 0), (":", 1)] {
        let here = directory();
        cluster(here.path(), &format!("nodes = 1\ndriver = 'sleep 9999'\ndisk_errors = false
            node = 'f=/var/tmp/vopr-id; [ -e done ] || {{ echo 1 > $f; {sync}; touch done; sync done; }}; ! grep -q 1 $f; echo vopr always $? kept; exec sleep 9999'"));
        stdout(&mut vopr(here.path(), "run --system cluster.toml -n 8 --seed 1 --scenario power_loss"), code);
    }
}

#[test]
fn a_failure_replays_in_another_folder_and_from_a_packed_report() {
    let here = directory();
    let first = here.path().join("a/tests");
    shell(here.path(), "mkdir -p a/tests bin; cp /bin/sh bin/own-shell; echo top secret > a/tests/unread; echo 0 > a/value
        echo 'ls -i $1/unread $0; sleep 1; sync; echo vopr always $(cat $1/../value) it holds; exec sleep 9999' > a/tests/node.sh");
    cluster(&first, "nodes = 1\nnode = 'own-shell {here}/node.sh {here}'\ndriver = 'sleep 9999'");
    let path = format!("{}/bin:/usr/bin:/bin", here.path().display());
    stdout(vopr(&first, &format!("{RUN} baseline --save-failures --no-minimize")).env("PATH", &path), 1);
    fs::copy(&kmb_files(&first.join("failures"))[0], first.join("it.kmb")).expect("a copy");

    shell(here.path(), "mkdir -p b/c; cp -r a b/c; rm -r a");
    let moved = here.path().join("b/c/a/tests");
    vopr(&moved, "repro it.kmb --system cluster.toml").env("PATH", &path).assert().code(1).stdout(contains(SAME));
    stdout(
        vopr(&moved, "report it.kmb --system cluster.toml --pack --output ../../../../report").env("PATH", &path),
        0,
    );

    shell(
        here.path(),
        "rm -r b bin; cd report/packed; grep -q own-shell files.txt; [ $(grep -c 'top secret' root-0.tar) = 0 ]",
    );
    let report = here.path().join("report");
    vopr(&report, "repro failure.kmb --system packed/cluster.toml")
        .env("PATH", "")
        .assert()
        .code(1)
        .stdout(contains(SAME));
    vopr(&report, "repro failure.kmb").assert().code(2);
    cluster(&report, "root = 'packed/root-0.tar'\nnode = 'cat {here}/unread'\ndriver = 'sleep 9999'");
    vopr(&report, &format!("{RUN} baseline")).assert().code(2).stderr(contains("lacks the content of"));
}

#[test]
fn a_root_is_a_folder_or_an_archive_and_no_link_leads_out_of_it() {
    let here = directory();
    shell(here.path(), "mkdir image; cp -L --parents /bin/sh /bin/sleep $(ldd /bin/sh /bin/sleep | grep -o '/[^ ]*\\.so[^ ]*' | sort -u) image
        echo inside > image/mark; ln image/mark image/hard; ln -s ../../../../../.. image/up; ln -s $PWD image/out; tar -C image -cf image.tar .");
    let node = "read word < /up/hard; [ $word = inside -a ! -e /up/usr/bin/env -a ! -e /out/image -a -e {here}/image ] && echo > /mark && exec sleep 9999";
    for root in ["image", "image.tar"] {
        cluster(here.path(), &format!("test = '/usr/bin/env sleep 1'\n[roles.db]\nroot = '{root}'\nnode = '{node}'"));
        stdout(&mut vopr(here.path(), &format!("{RUN} baseline")), 0);
    }
    shell(
        here.path(),
        "grep -q inside image/mark; gzip -k image.tar; head -c 50000 image.tar > cut.tar; tar -Pcf up.tar image/../image/mark",
    );
    for (root, words) in [
        ("none", "cannot be read"),
        ("image.tar.gz", "is compressed"),
        ("cut.tar", "is cut off"),
        ("up.tar", "has `..`"),
        ("image/bin/sh", "no usable tar archive"),
        ("image", "the root has no `env`"),
    ] {
        cluster(here.path(), &format!("root = '{root}'\nnode = 'env'\nmaelstrom = true"));
        vopr(here.path(), &format!("{RUN} baseline")).assert().code(2).stderr(contains(words));
    }
}

#[test]
fn a_start_that_hangs_shows_its_last_lines_and_its_calls() {
    let hangs = "echo waiting for $((6 * 7)) >&2; mkfifo ready; cat ready";
    for keys in [
        "maelstrom = true\nnode = 'true'\nprepare",
        "maelstrom = true\nnode",
        "client = 'sleep 999'\nnode",
        "driver = 'true'\nnode = 'sleep 999'\nsetup",
    ] {
        let here = directory();
        cluster(here.path(), &format!("nodes = 1\n{keys} = '{hangs}'"));
        let run = vopr(here.path(), &format!("{RUN} baseline --trace-calls calls")).assert().code(2);
        run.stderr(contains("n0 runs"))
            .stderr(contains("| waiting for 42"))
            .stderr(contains("(cat) waits in openat(-100, \"ready\""));
        let calls = fs::read_to_string(here.path().join("calls")).expect("a trace");
        assert!(calls.contains(r#""waiting for 42\n", 15) = 15"#), "{calls}");
    }
}

#[test]
fn an_interrupt_during_a_slow_run_keeps_the_finished_runs() {
    let here = directory();
    let slow = "while :; do i=0; while [ $i != 9999 ]; do i=$((i + 1)); done; echo stuck; done";
    cluster(
        here.path(),
        &format!(
            "nodes = 1\ndriver = 'sleep 9999'
        node = 'sleep 0.1; echo vopr always 1 up; [ -e {{here}}/slow ] && {slow}; exec sleep 9999'"
        ),
    );
    let mut command = Command::new(env!("CARGO_BIN_EXE_vopr"));
    let words = "run --system cluster.toml --scenario baseline -n 999999 --jobs 1 --format json --trace-calls calls";
    let child = command
        .args(words.split(' '))
        .current_dir(&here)
        .stdout(std::process::Stdio::piped())
        .spawn()
        .expect("it starts");
    let count = |words| fs::read_to_string(here.path().join("calls")).unwrap_or_default().matches(words).count();
    crate::support::wait_until(|| count("vopr always 1 up") > 6);
    shell(here.path(), "touch slow");
    crate::support::wait_until(|| count("\"stuck") > 0);
    shell(here.path(), &format!("kill -INT {}", child.id()));
    let report: serde_json::Value =
        serde_json::from_slice(&child.wait_with_output().expect("an end").stdout).expect("JSON");
    assert!(report["scenarios"][0]["passed"].as_u64() > Some(0), "{report}");
}
