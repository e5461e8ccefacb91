//! The phases of a run of a test, a driver or a program: set-up, faults, recovery and proof.

use super::drivers::{CALM, IDLE, KILLS, shows};

const KEEPS: &str = "node = 'RUN serve keeps'";
/// It never serves again after a restart.
const WEDGED: &str = "recovery = '4s'\nnode = '[ -e count ] && exec sleep 9999; exec RUN serve keeps'";
const COMPLETE: &str = r#"echo '{"antithesis_setup": {"status": "complete"}}' >>"#;

#[test]
#[ignore = "a sweep, for .ci/run"]
fn no_fault_comes_before_the_end_of_the_set_up() {
    let test =
        |report: &str| format!("expected_errors = ['none']\ntest = '''RUN impatient 20 && {report} && RUN ask 4'''");
    shows(&format!("{KEEPS}\n{}", test("true")), KILLS, 1, "TimeoutError");
    for report in [
        "echo vopr setup_complete".into(),
        format!("{COMPLETE} $ANTITHESIS_SDK_LOCAL_OUTPUT"),
        format!("{COMPLETE} $ANTITHESIS_OUTPUT_DIR/sdk.jsonl"),
    ] {
        let runs = format!("{KILLS} --check-determinism");
        shows(&format!("{KEEPS}\n{}", test(&report)), &runs, 0, "the test passed under faults");
    }
    shows(&format!("node = 'RUN serve forgets'\n{}", test("echo vopr setup_complete")), KILLS, 1, "went back");
}

#[test]
fn a_test_starts_when_a_server_has_ended_the_set_up() {
    let node = "node = 'sleep 9; echo vopr setup_complete; exec RUN serve keeps'";
    shows(&format!("{node}\ntest = 'RUN impatient 1'"), CALM, 0, "the test passed");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn faults_wait_for_late_traffic() {
    for keys in [
        "test = 'sleep 30; RUN ask 4'",
        "test = 'RUN ask 1; sleep 200; RUN ask 4'",
        "driver = 'sleep 30; RUN ask 999'\nfinal = 'true'",
    ] {
        shows(&format!("node = 'RUN serve forgets'\n{keys}"), "--scenario kill -n 8", 1, "the count went back");
        shows(&format!("{KEEPS}\n{keys}"), KILLS, 0, "passed");
    }
    let text = shows(&format!("{IDLE}\ntest = 'sleep 2'"), KILLS, 0, "no fault met its traffic");
    assert!(!text.contains("under faults"), "{text}");
}

#[test]
fn faults_meet_a_test_that_waits_only_for_the_network() {
    let test = "test = 'sed /time.sleep/d {here}/counter.py > a && PYTHON a ask 150'";
    shows(&format!("{KEEPS}\n{test}"), "--scenario pause -n 6", 0, "in 6 runs, the test passed under faults");
}

#[test]
fn a_program_has_to_check_itself_again_after_its_last_restart() {
    let program = |recovery: &str| {
        format!(
            "restarts = true\nnode = '[ -e a ] && {recovery}; : > a; echo vopr always 1 it is whole; exec sleep 9999'"
        )
    };
    for (recovery, code, words) in [
        ("exec sleep 9999", 1, "sleep waits in `clock_nanosleep`"),
        ("exit 3", 1, "last ended with exit code 3"),
        ("sleep 10 && echo vopr always 0 it has recovered", 1, "property: it has recovered"),
        ("sleep 10", 0, "passed"),
        ("sleep 200", 1, "raise `recovery`"),
    ] {
        shows(&program(recovery), KILLS, code, words);
    }
}

#[test]
fn checks_that_recur_have_to_go_on_unless_the_work_is_done() {
    let program = |rounds: &str, after_pause: &str| {
        format!(
            "node = 'PYTHON a'\nfiles.a = '''import time
for _ in range({rounds}):
    print('vopr always 1 it works', flush=True)
    began = time.monotonic()
    time.sleep(0.05)
    if time.monotonic() - began > 0.5: {after_pause}
time.sleep(9999)'''"
        )
    };
    let pauses = "--scenario pause -n 1";
    shows(&program("9999", "break"), pauses, 1, "liveness: no check held after the faults");
    shows(&program("9999", "pass"), pauses, 0, "passed");
    shows(&program("10", "pass"), pauses, 0, "passed");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_driver_goes_on_until_it_works_again() {
    for (driver, words) in [
        ("driver = 'RUN ask 2 && echo vopr always 1 it counts'", "no check held after the faults"),
        ("driver = 'RUN impatient 999'\nfinal = 'true'\nexpected_errors = ['Timeout']", "the driver still fails"),
    ] {
        shows(&format!("{WEDGED}\n{driver}"), "--scenario kill -n 2", 1, words);
        shows(&format!("{KEEPS}\n{driver}"), "--scenario kill -n 2", 0, "passed");
    }
}

#[test]
fn a_fault_is_tried_at_a_step_behind_a_long_wait() {
    // The repair is not atomic, and begins ten seconds after a restart.
    let keys = "power_loss = false\ndisk_errors = false\nfunctions = false
node = '''[ -e half ] && [ ! -e whole ]; check=$?
[ -e a ] && sleep 10 && : > half && : > whole
: > a; echo vopr always $check a repair is whole; exec sleep 9999'''";
    let here = super::applications::cluster(keys);
    let fuzz = "fuzz --system cluster.toml --runs 300 --seed 1 --jobs 1 --stop-on-first";
    let text = crate::support::stdout(&mut crate::support::vopr(here.path(), fuzz), 1);
    assert!(text.contains("a repair is whole"), "{text}");
}

#[test]
fn an_expected_error_is_counted_if_the_test_passes_after_the_faults() {
    let test = "test = 'RUN impatient 4'\nexpected_errors = ['TimeoutError']";
    let summary = shows(&format!("{KEEPS}\n{test}"), KILLS, 0, "the test failed with an expected error: TimeoutError");
    assert!(summary.contains("the test ran again after the faults, and passed"), "{summary}");
    shows(&format!("{WEDGED}\n{test}"), KILLS, 1, "the test still fails after the faults: TimeoutError");
    shows(&format!("{KEEPS}\n{}", test.replace("Timeout", "Connection")), KILLS, 1, "TimeoutError");
    shows(&format!("node = 'RUN serve forgets'\n{}", test.replace("impatient", "ask")), KILLS, 1, "went back");
    shows(&format!("{IDLE}\n{test}"), CALM, 2, "without any fault, the test ended");
    shows(&format!("{KEEPS}\n{}", test.replace("RUN", "mkdir once && RUN")), KILLS, 1, "cannot run twice");
}

#[test]
fn an_error_of_a_client_has_to_be_expected_if_the_file_lists_any() {
    let keys = |error: &str| {
        format!(
            r#"{IDLE}
workload = 'echo'
expected_errors = ['{error}']
client = 'PYTHON a'
files.a = '''for count in range(999):
    reply = input().replace('"type":"echo"', '"type":"echo_ok"')
    print('{{"type":"error","code":11,"text":"corrupt page"}}' if count == 3 else reply, flush=True)'''"#
        )
    };
    shows(&keys("refused"), CALM, 1, "expected_errors: corrupt page");
    shows(&keys("corrupt"), CALM, 0, "passed");
}

#[test]
fn an_exception_of_a_driver_whose_calls_have_not_failed_is_a_violation_whatever_its_type() {
    for (raise, code, words) in [
        ("raise RuntimeError('an element is lost')", 1, "RuntimeError: an element is lost"),
        ("raise SystemExit('FAIL: lost')", 1, "FAIL: lost"),
        ("print('INFO:root:vopr always 0 it is kept')", 1, "property: it is kept"),
        ("raise ConnectionResetError()", 1, "ConnectionResetError"),
    ] {
        let keys =
            format!("{IDLE}\nfinal = 'true'\ndriver = 'PYTHON a'\nfiles.a = \"import time; time.sleep(1.5); {raise}\"");
        shows(&keys, CALM, code, words);
    }
}

#[test]
fn a_later_command_of_a_script_does_not_hide_a_failure() {
    for (script, code) in [
        ("PYTHON -c \"assert 0\" 2>&1\nsleep 1", 1),
        ("PYTHON -c \"assert 0\" | tee log", 1),
        ("/bin/false; echo done", 1),
        ("/bin/false || sleep 1", 0),
        ("rm absent; yes | head -1", 0),
    ] {
        shows(&format!("{IDLE}\ntest = '''{script}'''"), CALM, code, if code == 1 { "test: " } else { "passed" });
    }
}

#[test]
fn a_hang_names_the_call_and_the_connection_of_each_process() {
    let keys = "node = 'PYTHON a serve'\ntest = 'PYTHON a'\nfiles.a = '''import socket, sys, time
if sys.argv[1:]:
    peer = socket.create_server(('', 7000)).accept()[0]
    time.sleep(1), peer.send(b'.'), time.sleep(9999)
socket.create_connection(('10.0.0.1', 7000)).recv(1)'''";
    let words = "waits in `recvfrom`, connected to n0:7000 (no process has the other end)";
    let text = shows(keys, "--scenario power_loss -n 1 --format json", 1, words);
    assert!(text.contains("waits in `accept4`"), "{text}");
}

#[test]
fn pytest_ends_the_set_up_and_names_its_failed_test() {
    let pytest = crate::pytest::command();
    let keys = |body: &str| {
        format!(
            "{KEEPS}\ntest = '{pytest} test_a.py'\nfiles.'test_a.py' = '''import os, pytest
@pytest.fixture
def tables(): assert os.system('RUN impatient 20') == 0
def test_with_a_name_that_leaves_no_room_in_the_summary(tables): {body}'''"
        )
    };
    shows(&keys("assert os.system('RUN ask 4') == 0"), "--scenario kill -n 2", 0, "passed under faults");
    let title = "no_room_in_the_summary` failed with TypeError: cannot unpack non-iterable NoneType object";
    shows(&keys("a, b = None"), CALM, 1, title);
}
