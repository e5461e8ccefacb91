//! The user's own checks of a cluster: a driver's assertions, the key `test`, and assertions that are never reached.

use std::fs;
use std::path::Path;

use super::servers::python;
use crate::support::{directory, vopr};

/// A counter, and a program that asks it so many times. The counter survives a kill only if it `keeps` its file.
const COUNTER: &str = "import _socket, os, sys, time
part, argument = sys.argv[1:3]
port, last = _socket.socket(type=_socket.SOCK_DGRAM), 0
if part == 'serve':
    file = os.open('count', os.O_CREAT | os.O_WRONLY | os.O_APPEND | os.O_TRUNC * (argument != 'keeps'))
    port.bind(('', 7))
    while source := port.recvfrom(9)[1]: os.write(file, b'.'), port.sendto(b'%d' % os.fstat(file).st_size, source)
for _ in range(int(argument)):
    while True:
        port.settimeout(0.2)
        port.sendto(b'?', ('10.0.0.1', 7))
        try: count = int(port.recv(9)); break
        except OSError:
            if part == 'impatient': raise
            port = _socket.socket(type=_socket.SOCK_DGRAM)  # A late reply must not answer the next request.
    assert count > last, f'the count went back to {count}'
    last = count
    time.sleep(0.05)";

pub const KILLS: &str = "--scenario kill -n 3";
pub const CALM: &str = "--scenario baseline -n 1";
pub const IDLE: &str = "node = 'sleep 99999'";

/// Asserts the exit code and some words of a run with one node. `RUN` stands for the command of [`COUNTER`].
pub fn shows(keys: &str, runs: &str, code: i32, words: &str) -> String {
    shows_in(directory().path(), keys, runs, code, words)
}

pub fn shows_in(here: &Path, keys: &str, runs: &str, code: i32, words: &str) -> String {
    fs::write(here.join("counter.py"), COUNTER).expect("a file");
    let keys = keys.replace("RUN", "PYTHON {here}/counter.py").replace("PYTHON", &format!("{} -IS", python()));
    fs::write(here.join("cluster.toml"), format!("nodes = 1\nduplicates = false\n{keys}")).expect("a file");
    let done = vopr(here, &format!("run --system cluster.toml --seed 1 --jobs 1 {runs}")).assert().code(code);
    let text =
        String::from_utf8_lossy(&[&done.get_output().stdout[..], &done.get_output().stderr].concat()).into_owned();
    assert!(text.contains(words), "{keys}\n{text}");
    text
}

#[test]
fn a_failed_assertion_of_a_driver_is_a_violation_unless_the_file_allows_it() {
    let broken = "node = 'RUN serve forgets'\ndriver = 'RUN ask 999'\nfinal = 'true'";
    shows(broken, KILLS, 1, "driver: AssertionError: the count went back to 1");
    shows(&broken.replace("forgets", "keeps"), KILLS, 0, "in 3 runs, the driver was stopped when the faults ended");
    shows(&format!("{broken}\ndriver_may_fail = true"), KILLS, 0, "restarted after exit code 1: AssertionError");
}

#[test]
fn another_exit_of_a_driver_is_counted() {
    let keys = "node = 'RUN serve keeps'\ndriver = 'RUN impatient 999'\nfinal = 'true'";
    shows(keys, KILLS, 0, ", the driver was restarted after exit code 1: TimeoutError");
    shows(&keys.replace("final", "#"), CALM, 1, "a plain assertion shows only when it fails");
}

#[test]
fn an_abort_and_the_assertion_of_a_thread_are_violations() {
    for (driver, words) in [
        ("PYTHON -c 'import os; os.abort()'", "driver: the driver ended with SIGABRT"),
        ("PYTHON -c 'import os; os.abort()' && true", "driver: the driver ended with exit code"),
        (
            "PYTHON -c 'import threading as t; t.Thread(target=exec, args=[\"assert 0, 7\"]).start(); input()'",
            "driver: AssertionError: N",
        ),
    ] {
        shows(&format!("{IDLE}\ndriver = {driver:?}"), CALM, 1, words);
    }
}

#[test]
fn faults_hit_a_short_test_and_a_long_one() {
    for requests in [4, 200] {
        let broken = format!("node = 'RUN serve forgets'\ntest = 'RUN ask {requests}'");
        shows(&broken, KILLS, 1, "test: AssertionError: the count went back to 1");
        shows(&broken.replace("forgets", "keeps"), KILLS, 0, "the test passed under faults");
    }
}

#[test]
fn a_test_runs_to_its_end_and_its_exit_code_is_the_verdict() {
    for (test, code, words) in [
        ("sleep 200", 0, "the test passed before any fault"),
        ("sleep 200; exit 3", 1, "test: the test ended with exit code #"),
        ("sleep 20; echo vopr always 0 the results are right", 1, "property: the results are right"),
        ("sleep 99999", 2, "the test has not ended after"),
        ("true && absent", 2, "absent: not found"),
    ] {
        shows(&format!("{IDLE}\ntest = '{test}'"), CALM, code, words);
    }
    let keys = "recovery = '2s'\nnode = '[ -e count ] && exec sleep 9999; exec RUN serve keeps'\ntest = 'RUN ask 20'";
    shows(keys, KILLS, 1, "test: the test does not end");
}

#[test]
fn a_test_that_waits_for_a_timer_does_not_hang() {
    let slow_start = "node = '[ -e count ] && sleep 150; exec RUN serve keeps'\ntest = 'RUN ask 20'";
    shows(slow_start, KILLS, 1, "raise `recovery`");
    shows(&format!("{slow_start}\nrecovery = '200s'"), KILLS, 0, "the test passed under faults");
    for (timeout, code, words) in [(400, 0, "the test passed under faults"), (9999, 1, "the test does not end")] {
        let keys = format!("node = 'RUN serve keeps'\ntest = 'RUN impatient 20 2> /dev/null || sleep {timeout}'");
        shows(&keys, KILLS, code, words);
    }
}

#[test]
fn a_process_that_exits_at_a_broken_property_fails_under_that_name() {
    let exits = "'sleep 1; echo vopr always 0 the folder is empty; exit 3'";
    for keys in [format!("node = {exits}\ndriver = 'sleep 99'"), format!("{IDLE}\ntest = {exits}")] {
        shows(&keys, CALM, 1, "property: the folder is empty");
    }
}

#[test]
fn a_registered_assertion_that_is_never_reached_is_listed() {
    let line = |hit: bool, message: &str| {
        let fields =
            format!(r#""hit":{hit},"condition":{hit},"must_hit":true,"assert_type":"always","message":"{message}""#);
        format!("{{\"antithesis_assert\":{{{fields}}}}}\n")
    };
    let keys = |lines: &str| {
        format!("{IDLE}\ndriver = 'cat lines >> $ANTITHESIS_SDK_LOCAL_OUTPUT; sleep 99'\nfiles.lines = {lines:?}")
    };
    for others in [1, 20] {
        let reached = (0..others).flat_map(|number| [false, true].map(|hit| line(hit, &format!("step {number}"))));
        let lines: String = reached.chain([line(false, "no write is lost")]).collect();
        let text = shows(&keys(&lines), CALM, 0, "never  always \"no write is lost\"");
        assert_eq!(text.matches("never  ").count(), 1, "{text}");
    }
    shows(&keys(&line(true, "a").replace("always", "ever")), CALM, 2, "an assertion that cannot be read");
}

#[test]
fn a_command_and_its_worker_make_one_dry_run_of_a_test() {
    let here = directory();
    let starts = || {
        let calls = fs::read_to_string(here.path().join("calls")).expect("a trace");
        calls.lines().filter(|line| line.contains("mkdir(") && line.contains("begun")).count()
    };
    let keys = format!("{IDLE}\ncrashes = false\ntest = 'mkdir -p begun'");
    shows_in(here.path(), &keys, &format!("{CALM} --trace-calls calls"), 0, "passed");
    assert_eq!(starts(), 2, "the dry run and the run");
}

#[test]
fn a_plain_test_runs_again_after_a_late_restart() {
    let here = directory();
    let late = "name = 'late'
description = 'A crash after the reply.'
[[actions]]
when = { Site = { name = 'after the write to `count`', count = 1, delay = '500ms' } }
what = { Crash = { target = 'Subject', down = '20ms' } }";
    fs::write(here.path().join("late.toml"), late).expect("a file");
    for (pause, test, code, words) in [
        (3, "RUN impatient 1", 0, "ran again after the faults, and passed"),
        (9999, "RUN impatient 1", 1, "the test still fails after the faults"),
        (3, "mkdir once && RUN impatient 1", 0, "nothing checked a restart"),
        (9999, "mkdir once && RUN impatient 1", 1, "a node does not listen again"),
    ] {
        let node = format!("if [ -e count ]; then sleep {pause}; fi; exec RUN serve keeps");
        let keys = format!("power_loss = false\nrecovery = '20s'\nnode = '{node}'\ntest = '{test}'");
        shows_in(here.path(), &keys, "--scenario-file late.toml -n 1", code, words);
    }
}
