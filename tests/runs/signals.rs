//! Signals: SIGTERM and SIGHUP end a campaign like Ctrl-C, and no process of a campaign outlives it.
#![cfg(target_os = "linux")]

use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::runs::deaths::{FIRST_INPUT, children, deadly, program, signal, write_deadly};
use crate::runs::pipes::script;
use crate::support::{directory, failing, wait_until};

#[test]
fn signals_end_a_campaign_with_its_reports() {
    for name in ["INT", "TERM", "HUP"] {
        let here = directory();
        let child = Command::new(env!("CARGO_BIN_EXE_vopr"))
            .args(["fuzz", "baseline", "--output-dir", "found", "--junit-output", "fuzz.xml", "--format", "json"])
            .current_dir(&here)
            .stdout(std::process::Stdio::piped())
            .spawn()
            .expect("it starts");
        wait_until(|| std::fs::read_dir(here.path().join("found/corpus/baseline")).is_ok_and(|all| all.count() > 0));
        signal(&format!("-{name}"), child.id());
        let output = child.wait_with_output().expect("an end");
        let value: serde_json::Value = serde_json::from_slice(&output.stdout).expect("one JSON document");
        assert_eq!((output.status.code(), &value["interrupted"]), (Some(0), &true.into()), "{name}: {value}");
        assert!(here.path().join("fuzz.xml").exists(), "{name}");
        let log = std::fs::read_to_string(here.path().join("found/campaign.jsonl")).expect("a log");
        assert!(log.lines().last().is_some_and(|line| line.contains("\"ended\"")), "{name}: {log}");
    }
}

#[test]
#[cfg(target_env = "gnu")]
fn an_interrupted_replay_leaves_no_temporary_file() {
    let (here, temporary) = (directory(), directory());
    let file = deadly(here.path(), "hang");
    // A shell starts a job in the background with SIGINT ignored, and the replay would inherit that.
    let mut command = Command::new("env");
    command.arg("--default-signal=INT").arg(program());
    command.args(["repro", &file, "--time-limit", "1h"]).current_dir(&here).env("TMPDIR", temporary.path());
    let mut child = command.spawn().expect("it starts");
    // The process that replays has its threads only once it has read its arguments.
    let threads = |worker: &u32| Path::new(&format!("/proc/{worker}/task")).read_dir().map_or(0, Iterator::count);
    wait_until(|| children(child.id()).iter().any(|worker| threads(worker) > 1));
    signal("-INT", child.id());
    child.wait().expect("an end");
    assert_eq!(temporary.path().read_dir().expect("a folder").count(), 0);
}

#[test]
fn an_interrupted_bisection_reports_its_last_estimate() {
    let (here, file) = (directory(), failing().files[0].display());
    let mut command = Command::new(env!("CARGO_BIN_EXE_vopr"));
    command.args(format!("bisect {file} --samples 10000 --jobs 1").split(' ')).current_dir(&here);
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("it starts");
    let mut lines = BufReader::new(child.stderr.take().expect("a pipe")).lines().map_while(Result::ok);
    assert!(lines.by_ref().any(|line| line.starts_with("estimate from")));
    signal("-INT", child.id());
    let rest: String = lines.collect();
    assert!(
        child.wait().expect("an end").success() && rest.contains("interrupted: this is the estimate from"),
        "{rest}"
    );
}

/// After a restart the node never listens. Only the longer run gets to its loop.
#[test]
#[cfg(target_arch = "x86_64")]
fn a_campaign_that_ends_before_a_stall_is_confirmed_fails_and_leaves_no_temporary_file() {
    let (here, temporary) = (directory(), directory());
    let toil = "while :; do head -c 30M /dev/zero | md5sum > /dev/null; sleep 0.1; done";
    let node = format!("test -e up && sleep 200 && {toil}; true > up; sync; exec /usr/bin/python3 -m http.server");
    let client = r#"exec sed -u s/:.echo./:\"echo_ok\"/"#;
    let cluster = format!("nodes = 1\nspeed = 1\nworkload = 'echo'\nclient = '{client}'\nnode = '{node}'");
    std::fs::write(here.path().join("cluster.toml"), cluster).expect("a file");
    let mut command = Command::new(env!("CARGO_BIN_EXE_vopr"));
    command.args("fuzz --system cluster.toml --seed 1 --jobs 1 --format json".split(' '));
    let child =
        command.current_dir(&here).env("TMPDIR", temporary.path()).stdout(Stdio::piped()).spawn().expect("it starts");
    let files = || temporary.path().read_dir().expect("a folder").flatten();
    let has_stalled = |note: Vec<u8>| note.get(32) == Some(&1);
    wait_until(|| files().any(|folder| std::fs::read(folder.path().join("last-0")).is_ok_and(has_stalled)));
    signal("-INT", child.id());
    let output = child.wait_with_output().expect("an end");
    let report = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.code() == Some(1) && report.contains("\"unconfirmed\""), "{}: {report}", output.status);
    assert_eq!(files().count(), 0);
}

/// Kubernetes would count an evicted pod as done if it exited with 0.
#[test]
fn work_that_is_terminated_before_its_end_is_no_success() {
    let (fuzz, run) = ("fuzz baseline --time 1h", "run --scenario baseline --iterations 100000000 --jobs 1");
    for (command, name, code) in [(fuzz, "TERM", 143), (fuzz, "HUP", 129), (fuzz, "INT", 0), (run, "TERM", 1)] {
        let here = directory();
        let child = Command::new(env!("CARGO_BIN_EXE_vopr"))
            .args(command.split(' ').chain(["--format", "json"]))
            .current_dir(&here)
            .stdout(std::process::Stdio::piped())
            .spawn()
            .expect("it starts");
        wait_until(|| !children(child.id()).is_empty());
        // The worker starts its threads once it has its own handlers.
        let threads = |worker: &u32| Path::new(&format!("/proc/{worker}/task")).read_dir().map_or(0, Iterator::count);
        wait_until(|| children(child.id()).iter().any(|worker| threads(worker) > 2));
        signal(&format!("-{name}"), child.id());
        let output = child.wait_with_output().expect("an end");
        let value: serde_json::Value = serde_json::from_slice(&output.stdout).expect("one JSON document");
        assert_eq!((output.status.code(), &value["interrupted"]), (Some(code), &true.into()), "{command}, {name}");
    }
}

/// `timeout` signals the process and then its whole group, which is one request and not two.
#[test]
fn a_timeout_ends_a_campaign_with_its_reports() {
    let here = directory();
    // At SIGALRM, the time of `timeout` is up.
    let output = script(
        here.path(),
        "timeout 120 \"$VOPR\" fuzz baseline --format json &
         while kill -0 $! && ! ls failures/corpus/baseline/* > /dev/null 2>&1; do sleep 0.1; done
         kill -ALRM $!; wait $!",
    );
    let value: serde_json::Value = serde_json::from_slice(&output.stdout).expect("one JSON document");
    assert_eq!((output.status.code(), &value["interrupted"]), (Some(124), &true.into()), "{value}");
}

/// A worker whose run hangs does not notice that its parent is gone.
#[test]
fn a_worker_that_hangs_does_not_outlive_its_campaign() {
    let here = directory();
    write_deadly(&here.path().join(FIRST_INPUT));
    let mut child = Command::new(program())
        .args(["fuzz", "baseline", "--system", "dying", "--bug", "hang", "--output-dir", "found", "--seed", "1"])
        .current_dir(&here)
        .stderr(std::process::Stdio::null())
        .spawn()
        .expect("it starts");
    wait_until(|| !children(child.id()).is_empty());
    // After a few runs one hangs.
    std::thread::sleep(Duration::from_secs(3));
    let workers = children(child.id());
    child.kill().expect("kill -9");
    child.wait().expect("an end");
    wait_until(|| !workers.iter().any(|worker| Path::new(&format!("/proc/{worker}")).exists()));
}
