//! What a user's own check did without faults, it has to do after them, and a stated failure outranks every excuse.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use tempfile::TempDir;

use crate::support::{directory, json, kmb_files, vopr};

const PYTHON: &str = "/usr/bin/python3";
const IDLE: &str = "nodes = 1\nnode = 'sleep 9999'\n";
const EXPECTED: &str = "expected_errors = ['Connection.*Error', 'TimeoutError']";
const RESTART: &[(u32, &str)] = &[(100, "Restart = { target = { Replica = 0 } }")];
const OUTAGE: &[(u32, &str)] =
    &[(600, "Restart = { target = { Replica = 1 } }"), (700, "Crash = { target = { Replica = 0 }, down = '2s' }")];

/// A copy of this folder.
struct Lab(TempDir);

impl Lab {
    fn new() -> Self {
        let here = directory();
        for file in
            fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/commands/own_checks")).unwrap().flatten()
        {
            fs::copy(file.path(), here.path().join(file.file_name())).unwrap();
        }
        Lab(here)
    }

    fn compile(self, name: &str, flags: &str) -> Self {
        let line = format!("-w -g {name}.c -o {name} {flags}");
        assert!(Command::new("cc").args(line.split_whitespace()).current_dir(&self.0).status().unwrap().success());
        self
    }

    fn write(&self, name: &str, text: &str) {
        let file = self.0.path().join(name);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(&file, text).unwrap();
        fs::set_permissions(file, fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn says(&self, cluster: &str, command: &str, code: i32, words: &str) {
        self.write("cluster.toml", cluster);
        let output = vopr(self.0.path(), &format!("{command} --system cluster.toml")).output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(output.status.code() == Some(code) && text.contains(words), "{cluster}\n{}\n{text}", output.status);
    }

    /// One run with these faults, each at its millisecond.
    fn shows(&self, cluster: &str, faults: &[(u32, &str)], code: i32, words: &str) {
        let action = |(at, what): &(u32, &str)| format!("[[actions]]\nwhen = {{ At = '{at}ms' }}\nwhat = {{ {what} }}");
        let actions = faults.iter().map(action).collect::<Vec<_>>().join("\n");
        self.write(
            "faults.toml",
            &format!("name = 'faults'\ndescription = 'Faults.'\nheal_at = '3s'\nfirst_leader = 'any'\n{actions}"),
        );
        self.says(cluster, "run --scenario-file faults.toml -n 1 --seed 1 --jobs 1", code, words);
    }
}

fn shop(check: &str, defect: &str) -> String {
    format!(
        "{check}\nwarm_up = '1s'\nrecovery = '8s'\n[environment]\nAPI = '{{api.address}}'\nPYTHONPATH = '{{here}}'\nSKIP = '1'\n\
         [roles.db]\nnode = './shop db'\n[roles.api]\nnode = './shop api {{db.address}} {defect}'"
    )
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn no_kind_of_check_passes_a_shop_that_has_stopped_working() {
    let lab = Lab::new().compile("shop", "");
    let script = "import os, time, orders\nfor _ in range(20): orders.carry_out(os.urandom(2)); time.sleep(0.1)";
    lab.write("template/parallel_driver_order", &format!("#!{PYTHON} -S\n{script}"));
    let stopped = "no check held after the faults";
    for (check, words) in [
        (format!("driver = '{PYTHON} -S {{here}}/orders.py loop'"), stopped),
        (format!("driver = '{PYTHON} -S {{here}}/orders.py steps'"), stopped),
        ("templates = 'template'".into(), "signature: liveness: no "),
        (format!("test = '{PYTHON} -S {{here}}/test_orders.py'\n{EXPECTED}"), "does not do its work"),
        (format!("test = '{PYTHON} -S {{here}}/test_orders.py && sleep 20'\n{EXPECTED}"), "does not do its work"),
    ] {
        lab.shows(&shop(&check, "none"), OUTAGE, 0, "1 run: 1 passed");
        for defect in ["never-reconnects", "stale-lock", "hangs-up"] {
            lab.shows(&shop(&check, defect), OUTAGE, 1, words);
        }
        // A check that waits for each timeout may not even reach its end.
        lab.shows(&shop(&check, "hangs"), OUTAGE, 1, "1 failed");
    }
}

#[test]
fn no_word_excuses_a_stated_failure() {
    let lab = Lab::new().compile("shop", "");
    let audit = format!("driver = '{PYTHON} -S {{here}}/audit.py \"lost on the primary\"'\nfinal = 'true'");
    let crash = &[(50, "Crash = { target = { Replica = 0 }, down = '1500ms' }")];
    lab.shows(&shop(&audit, "hides-error"), crash, 1, "lost on the primary");
    lab.shows(&shop(&audit, "none"), crash, 0, "1 run: 1 passed");
    let failing = |pattern| format!("{IDLE}test = '{PYTHON} -Sc \"assert 0, 1\"'\nexpected_errors = ['{pattern}']");
    lab.shows(&failing("[Errno 111]"), RESTART, 1, "test: AssertionError");
    lab.shows(&failing("AssertionError: 1"), RESTART, 2, "without any fault");
}

#[test]
fn an_assertion_of_perl_is_expected_only_by_its_own_words() {
    let lab = Lab::new();
    lab.write("set.t", "use Test::More; is(undef, 'a', 'set key1'); done_testing;");
    let failing = |pattern| format!("{IDLE}test = '/usr/bin/perl {{here}}/set.t'\nexpected_errors = ['{pattern}']");
    lab.shows(&failing("[a-z]+:"), RESTART, 1, "`set key1` failed with");
    for pattern in ["(set|get) key", "got: undef"] {
        lab.shows(&failing(pattern), RESTART, 2, "without any fault");
    }
}

#[test]
fn a_test_that_keeps_trying_a_wrong_port_is_told_so() {
    let script = "import _socket, time\nwhile _socket.socket().connect_ex(('10.0.0.1', 9)): time.sleep(20)";
    let lab = Lab::new();
    lab.write("retry.py", script);
    lab.shows(&format!("{IDLE}test = '{PYTHON} -S {{here}}/retry.py'"), RESTART, 2, "check the port");
}

#[test]
fn a_quiet_grep_is_a_check() {
    let (lab, script) = (Lab::new(), |options| format!("{IDLE}test = 'echo ill | grep {options} well; echo done'"));
    lab.shows(&script("-q"), RESTART, 1, "test: ");
    lab.shows(&script(""), RESTART, 0, "1 run: 1 passed");
    lab.shows(&script("-q well && echo"), RESTART, 0, "1 run: 1 passed");
}

#[test]
fn each_result_of_pytest_is_read_whole() {
    let pytest = crate::pytest::command();
    let lab = Lab::new();
    for (server, test, code, words) in [
        ("deaf", "skip", 1, "got no answer from"),
        ("forgets", "audit", 1, "the counter went back"),
        ("forgets", "retry", 1, "the counter went back"),
        ("sound", "group", 0, "failed with an expected error"),
    ] {
        let cluster = format!(
            "nodes = 1\nnode = '{PYTHON} -S {{here}}/counter.py {server}'\nrecovery = '2s'\n{EXPECTED}\n\
             test = '{pytest} {{here}}/test_counter.py::test_{test}'"
        );
        lab.shows(&cluster, RESTART, code, words);
    }
}

#[test]
fn a_test_that_reaches_no_server_is_a_mistake_of_the_set_up() {
    let lab = Lab::new().compile("shop", "");
    let cluster = shop(&format!("test = '{PYTHON} -S {{here}}/test_orders.py'"), "none");
    lab.shows(&cluster.replace("{api.address}", "localhost"), OUTAGE, 2, "its last connection goes to 127.0.0.1:80");
    let late = cluster.replace("./shop api", "sleep 5; exec {here}/shop api").replace("SKIP", "OTHER");
    lab.says(&late, "run --scenario baseline -n 1 --seed 1", 0, "1 run: 1 passed");
    lab.shows(&cluster.replace("./shop api {db.address} none", "sleep 9999"), OUTAGE, 2, "nothing listened at 10.0.0.");
    lab.shows(&cluster.replace("{api.address}", "no-such-node"), OUTAGE, 2, "opens no connection");
}

#[test]
fn the_report_of_a_sanitizer_counts_from_any_process() {
    let terminate = &[(200, "Terminate = { target = { Replica = 0 } }")];
    let lab = Lab::new().compile("sanitized", "-fsanitize=address,undefined");
    lab.shows("node = './sanitized none'", terminate, 0, "1 run: 1 passed");
    lab.shows("node = './sanitized free-in-worker'", terminate, 1, "heap-use-after-free");
    lab.shows("node = './sanitized overflow'", terminate, 1, "signed integer overflow");
    lab.compile("sanitized", "-fsanitize=thread").shows(
        "node = './sanitized race-at-shutdown'",
        terminate,
        1,
        "data race",
    );
}

#[test]
fn the_last_command_of_a_template_cancels_the_checks_with_the_drivers() {
    let (lab, lock) = (Lab::new(), "#!/bin/sh\nexec 9> lock; flock 9");
    lab.write("template/anytime_check", &format!("{lock}; [ ! -e half-done ]"));
    lab.write("template/serial_driver_move", &format!("{lock}; touch half-done; sleep 2; rm half-done"));
    lab.write("template/eventually_check", "#!/bin/sh\n");
    lab.says(&format!("{IDLE}templates = 'template'"), "run --scenario kill -n 8 --seed 1", 0, "8 runs: 8 passed");
}

#[test]
fn the_notes_can_be_read_and_appended_through_one_descriptor() {
    let lab = Lab::new();
    let script = "import os\nf = open(os.environ['VOPR_NOTES'], 'a+')\nf.write('a')\nf.seek(0)\nassert f.read() == 'a'";
    lab.write("notes.py", script);
    lab.says(&format!("{IDLE}test = '{PYTHON} -S {{here}}/notes.py'"), "run --scenario baseline -n 1", 0, "1 passed");
}

#[test]
fn the_file_of_an_earlier_release_is_fixed_if_its_program_is() {
    let (cluster, repro) = ("node = './ledger'\npower_loss = false", "repro ledger-0.5.0.kmb --other-seeds 8");
    Lab::new().compile("ledger", "-DFIXED=0").says(cluster, repro, 1, "the ledger has no gap");
    Lab::new().compile("ledger", "-DFIXED=1").says(cluster, repro, 0, "fixed");
}

#[test]
fn a_bug_is_not_fixed_by_steps_that_mean_other_operations() {
    let (lab, cluster) = (Lab::new().compile("counter", ""), "node = './counter'");
    lab.says(cluster, "run --scenario baseline -n 1 --seed 1 --save-failures --no-minimize", 1, "has the counter");
    let repro = format!("repro {} --other-seeds 8", kmb_files(&lab.0.path().join("failures"))[0].display());
    let lab = lab.compile("counter", "-DMORE");
    lab.says(cluster, &repro, 1, "has the counter");
    let lab = lab.compile("counter", "-DMORE -DFIXED");
    lab.says(cluster, &repro, 6, "`, and is `");
    lab.compile("counter", "-DFIXED").says(cluster, &repro, 0, "fixed");
}

#[test]
fn a_raw_input_is_replayed_with_the_bugs_of_its_fuzz_target() {
    let here = directory();
    fs::write(here.path().join("crash"), []).unwrap();
    let repro = || vopr(here.path(), "repro crash --target byzantine_dvc");
    repro().assert().code(0);
    repro().env("VOPR_BUGS", "dvc-inflated-commit").assert().code(1);
}

#[test]
fn each_run_is_in_one_row_of_the_summary() {
    for command in ["fuzz byzantine_dvc --runs 40 --no-minimize", "run --scenario byzantine_inflated_commit -n 40"] {
        let line = format!("{command} --bug dvc-inflated-commit --seed 1 --format json");
        let rows = json(&mut vopr(directory().path(), &line), 1)["rows"].clone();
        let sum: u64 = rows.as_object().unwrap().values().map(|runs| runs.as_u64().unwrap()).sum();
        assert!(sum == 40 && rows["failed"] != 0 && rows["unreported"] == 0, "{rows}");
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_last_command_that_swallows_its_errors_has_to_reach_a_server() {
    let lab = Lab::new().compile("shop", "");
    let script = format!("#!{PYTHON} -S\nimport os, socket\nsocket.socket().connect_ex((os.environ['API'], 80))");
    lab.write("template/parallel_driver_connect", &script);
    lab.write("template/eventually_connect", &script);
    lab.shows(&shop("templates = 'template'", "none"), OUTAGE, 0, "1 run: 1 passed");
    lab.shows(&shop("templates = 'template'", "stale-lock"), OUTAGE, 1, "reached no server");
}

#[test]
fn a_test_that_skips_itself_and_cannot_run_twice_is_no_pass() {
    let lab = Lab::new().compile("shop", "");
    // The faults begin with the traffic, and the shop has to be gone before the test looks for it.
    lab.write(
        "first.py",
        "import os, socket, time\nprint('vopr setup_complete', flush=True)\n\
         for _ in range(30): socket.socket().connect_ex((os.environ['API'], 80)); time.sleep(0.1)",
    );
    let test = format!("test = 'mkdir once && {PYTHON} -S {{here}}/first.py && {PYTHON} -S {{here}}/test_orders.py'");
    let cluster = shop(&test, "hangs-up");
    lab.says(&cluster, "run --scenario baseline -n 1 --seed 1", 0, "1 run: 1 passed");
    lab.shows(&cluster, &[(0, "Restart = { target = { Replica = 1 } }")], 1, "1 inconclusive");
}

#[test]
fn the_values_of_a_comparison_make_no_cause_and_their_former_entry_still_covers_it() {
    let lab = Lab::new();
    lab.write("test.py", "assert 0, \"'he' != 'hello'\"");
    let cluster = format!("{IDLE}test = '{PYTHON} -S {{here}}/test.py'");
    lab.shows(&cluster, RESTART, 1, "test: AssertionError: # != #");
    let former = engine::cases::cause::Cause::new(
        "test",
        "AssertionError: 'he' != 'hello'",
        Some("a run without faults".into()),
    );
    for rule in [former.to_string(), former.id()] {
        lab.write("known.toml", &format!("[[known]]\nrule = {rule:?}\nreason = 'x'"));
        lab.says(&cluster, "run --scenario baseline -n 1 --known known.toml", 0, "1 ended at a known bug");
    }
}

#[test]
fn the_first_crash_of_a_client_without_faults_is_shown_at_once() {
    let lab = Lab::new();
    lab.write(
        "client.py",
        "while 'read' in input(): print('{\"type\": \"read_ok\", \"value\": []}', flush=True)\n{}['add']",
    );
    let cluster = format!("{IDLE}workload = 'set'\nrecovery = '1s'\nclient = '{PYTHON} -S {{here}}/client.py'");
    lab.says(
        &cluster,
        "run --scenario baseline -n 1",
        2,
        "set-up: without any fault, a client ended with exit code 1: KeyError",
    );
}

#[test]
fn a_stall_is_reported_with_the_last_error_of_a_client() {
    let lab = Lab::new();
    let client = "import json, os
while request := json.loads(input()):
    error = {'type': 'error', 'code': 11, 'text': 'no leader'}
    print(json.dumps(error if os.path.exists('twice') else request | {'type': 'echo_ok'}), flush=True)";
    lab.write("client.py", client);
    let node = "nodes = 1\nnode = 'test -e once && touch twice; touch once; exec sleep 9999'";
    let cluster = format!("{node}\nworkload = 'echo'\nrecovery = '1s'\nclient = '{PYTHON} -S {{here}}/client.py'");
    lab.shows(&cluster, RESTART, 1, "no leader");
}

#[test]
fn a_stall_is_reported_with_a_thread_that_spins_beside_one_that_waits() {
    let lab = Lab::new();
    let server = r#"#include <pthread.h>
#include <sys/stat.h>
#include <unistd.h>
void *idle(void *it) { pause(); }
int main() { pthread_t other; pthread_create(&other, 0, idle, 0); if (!mkdir("once", 0700)) pause();
    mkdir("twice", 0700); for (;;); }"#;
    lab.write("loops.c", server);
    let client = "import json, os
while request := json.loads(input()):
    if not os.path.exists('twice'): print(json.dumps(request | {'type': 'echo_ok'}), flush=True)";
    lab.write("client.py", client);
    let cluster = "nodes = 1\nnode = './loops'\nworkload = 'echo'\nrecovery = '1s'";
    let cluster = format!("{cluster}\nclient = '{PYTHON} -S {{here}}/client.py'");
    lab.compile("loops", "-pthread").shows(&cluster, RESTART, 1, "loops spins in one thread");
}

const REFUSES_WHILE_BUSY: &str = "import json, os
while request := json.loads(input()):
    error = {'type': 'error', 'code': 11}
    print(json.dumps(error if os.path.exists('busy') else request | {'type': 'echo_ok'}), flush=True)";

#[test]
fn a_recovery_within_ten_minutes_is_told_as_late() {
    let lab = Lab::new();
    lab.write("client.py", REFUSES_WHILE_BUSY);
    for (seconds, words) in [(550, "raise `recovery`"), (700, "a much longer wait did not help")] {
        let node = format!("test -e once && touch busy && sleep {seconds} && rm busy; touch once; exec sleep 9999");
        let cluster = format!("nodes = 1\nspeed = 10\nnode = '{node}'\nworkload = 'echo'");
        lab.shows(&format!("{cluster}\nclient = '{PYTHON} -S {{here}}/client.py'"), RESTART, 1, words);
    }
}

#[test]
fn a_command_that_outlasts_the_faults_does_not_count_as_the_next_one() {
    let lab = Lab::new();
    lab.write("client.py", REFUSES_WHILE_BUSY);
    let keys = format!("nodes = 2\nnode = 'sleep 9999'\nworkload = 'echo'\nclient = '{PYTHON} -S {{here}}/client.py'");
    let admin = "[admin]\nslow = 'sleep 0.5'\nremove = 'touch removed'\nadd = 'rm removed'";
    let faults =
        [(2800, "Admin = { name = 'slow', target = { Replica = 0 } }"), (2900, "Reconfigure = { members = 1 }")];
    lab.shows(&format!("{keys}\n{admin}"), &faults, 0, "1 run: 1 passed");
}
