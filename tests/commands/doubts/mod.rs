//! No doubt ends as a pass, and no correct system is red. Each broken system has a correct neighbour.

mod commands;
mod model;

use std::fs;
use std::process::Command;

use tempfile::TempDir;

use crate::support::{directory, vopr};

const PYTHON: &str = "/usr/bin/python3 -S -B";
const RESTART: &str = "--scenario-file one-restart.toml -n 1";
const FAILED_WRITE: &str = "--scenario-file one-failed-write.toml -n 1";
const PASSED: &str = "1 run: 1 passed";

/// A copy of the folder `files`.
struct Lab(TempDir);

impl Lab {
    /// With these programs in C.
    fn with(programs: &[&str]) -> Lab {
        let here = directory();
        for file in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/commands/doubts/files")).unwrap() {
            let file = file.unwrap();
            fs::copy(file.path(), here.path().join(file.file_name())).unwrap();
        }
        let lab = Lab(here);
        for name in programs {
            lab.shell(&format!("cc -w {name}.c -o {name} -lpthread"));
        }
        lab
    }

    fn shell(&self, script: &str) {
        assert!(Command::new("sh").args(["-ec", script]).current_dir(&self.0).status().unwrap().success(), "{script}");
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.0.path().join(name)).unwrap()
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.0.path().join(name), text).unwrap();
    }

    fn edit(&self, name: &str, old: &str, new: &str) {
        assert!(self.read(name).contains(old), "{name} lacks {old}");
        self.write(name, &self.read(name).replace(old, new));
    }

    fn says(&self, line: &str, code: i32, words: &str) -> String {
        let output = vopr(self.0.path(), line).output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let unwrapped = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(output.status.code() == Some(code) && unwrapped.contains(words), "{line}\n{}\n{text}", output.status);
        text
    }

    /// Runs the cluster of a file, or of this text.
    fn runs(&self, cluster: &str, options: &str, code: i32, words: &str) -> String {
        let text =
            if cluster.contains('=') { cluster.replace("PYTHON ", &format!("{PYTHON} ")) } else { self.read(cluster) };
        self.write("cluster.toml", &text);
        self.says(&format!("run --system cluster.toml --seed 1 --jobs 1 {options}"), code, words)
    }

    fn broken(&self, name: &str) -> String {
        format!("environment.BROKEN = '1'\n{}", self.read(name))
    }
}

#[test]
fn each_kind_of_request_check_and_pair_of_roles_has_to_work_again() {
    let lab = Lab::with(&["notes", "broker", "bank", "store"]);
    for (cluster, faults, words) in [
        ("notes.toml", FAILED_WRITE, "no `PUT` between the nodes and the driver succeeds again"),
        ("jobs.toml", RESTART, "no call between `broker` and `worker` succeeds again"),
        ("bank.toml", RESTART, "no call between `store` and `api` succeeds again"),
    ] {
        lab.runs(cluster, faults, 0, PASSED);
        lab.runs(&format!("recovery = '12s'\n{}", lab.broken(cluster)), faults, 1, words);
    }
}

/// A node with two checks. After its restart, it states the second one only under this condition.
fn audits(condition: &str, keys: &str) -> String {
    format!(
        "{keys}\nrecovery = '8s'\npower_loss = false\nnode = '''mkdir once && first=1; round=0
        while :; do round=$((round + 1)); echo vopr always 1 it runs; {condition} && echo vopr always 1 it balances; sleep 0.5; done'''"
    )
}

#[test]
fn a_recurring_check_is_demanded_under_each_kind_of_client_and_a_rare_one_is_not() {
    let lab = Lab::with(&[]);
    lab.write(
        "echo.py",
        "import json\nwhile True: print(json.dumps(json.loads(input()) | {'type': 'echo_ok'}), flush=True)",
    );
    let workload = "nodes = 1\nworkload = 'echo'\nclient = '/usr/bin/python3 -S {here}/echo.py'";
    for keys in ["", "nodes = 1\ntest = 'sleep 2'", workload] {
        lab.runs(&audits("true", keys), RESTART, 0, PASSED);
        lab.runs(&audits("[ $first ]", keys), RESTART, 1, "the check `it balances` is never stated again");
    }
    for rare in
        ["[ $first ] && [ $round -lt 9 ]", "[ $first ] && [ $((round % 10)) = 0 ]", "[ $first ] && [ $round -lt 40 ]"]
    {
        lab.runs(&audits(rare, ""), RESTART, 0, PASSED);
    }
}

#[test]
fn a_client_may_turn_to_a_standby_for_good() {
    let lab = Lab::with(&["store"]);
    let driver = "import sys, time\nfrom line import always, ask\nhosts = sys.argv[1:]\nwhile True:
    try: always(ask(hosts[0], 'SUM') == '0', 'it balances')
    except OSError: hosts.reverse()
    time.sleep(0.02)";
    lab.write("turns.py", driver);
    let cluster = "warm_up = '100ms'\ndriver = 'PYTHON {here}/turns.py {main.address} {standby.address}'
        [roles.main]\nnode = '[ -e rows ] && sleep 0.1; exec ./store'\n[roles.standby]\nnode = './store'";
    lab.runs(&cluster.replace("exec ./store", "exec {here}/store"), RESTART, 0, PASSED);
}

#[test]
fn a_fallback_hides_no_role_that_keeps_refusing() {
    let lab = Lab::with(&["notes"]);
    lab.edit(
        "notes_driver.py",
        "def http(request):",
        "def http(request):\n    return ask(1, request) or ask(2, request)\ndef ask(host, request):",
    );
    lab.edit("notes_driver.py", "sys.argv[1]", "sys.argv[host]");
    lab.edit("notes_driver.py", "int(note) >= saved", "True");
    let cluster =
        "recovery = '8s'\nwarm_up = '100ms'\ndriver = 'PYTHON {here}/notes_driver.py {main.address} {spare.address}'
        [roles.main]\nnode = './notes'\n[roles.spare]\nnode = './notes'";
    lab.runs(cluster, FAILED_WRITE, 0, PASSED);
    lab.runs(
        &format!("environment.BROKEN = '1'\n{cluster}"),
        FAILED_WRITE,
        1,
        "no `PUT` between `main` and the driver",
    );
}

#[test]
fn a_last_command_that_only_reads_hides_no_dead_write_of_a_template() {
    let lab = Lab::with(&["notes"]);
    lab.edit("notes_driver.py", "itertools.count(1)", "range(1, 9)");
    lab.edit("notes_driver.py", "int(note) >= saved", "True");
    lab.shell(
        "mkdir template; cd template; echo '#!/bin/sh' | tee eventually_nothing > serial_driver_write; chmod +x *
        echo 'exec /usr/bin/python3 -S -B $HERE/notes_driver.py n0' >> serial_driver_write",
    );
    let cluster = "nodes = 1\nrecovery = '4s'\nnode = './notes'\ntemplates = 'template'\nenvironment.HERE = '{here}'";
    lab.runs(cluster, FAILED_WRITE, 0, PASSED);
    lab.runs(&format!("environment.BROKEN = '1'\n{cluster}"), FAILED_WRITE, 1, "no `PUT` between");
}

#[test]
fn a_test_that_tolerates_errors_needs_each_kind_of_request_after_the_faults() {
    let lab = Lab::with(&["notes"]);
    lab.edit("notes_driver.py", "itertools.count(1)", "range(1, 9)");
    lab.edit("notes.toml", "driver =", "recovery = '8s'\nwarm_up = '100ms'\ntest =");
    lab.runs("notes.toml", FAILED_WRITE, 0, PASSED);
    lab.runs(&lab.broken("notes.toml"), FAILED_WRITE, 1, "a kind of request that works without faults");
}

#[test]
fn a_node_that_takes_steps_has_to_state_its_checks_again() {
    let lab = Lab::with(&["embedded"]);
    lab.runs("node = './embedded'", RESTART, 0, PASSED);
    lab.runs("node = './embedded stuck'", RESTART, 1, "no check held after the faults");
}

#[test]
fn replies_that_no_dry_run_has_are_no_service() {
    let lab = Lab::with(&[]);
    lab.edit("loading.toml", "nodes", "recovery = '8s'\nnodes");
    lab.runs("loading.toml", RESTART, 1, "each reply to `PING` begins with `-`");
    lab.edit("loading.py", "-LOADING", "+BACK");
    lab.runs("loading.toml", RESTART, 0, PASSED);
}

#[test]
fn a_failed_call_excuses_an_exit_until_the_server_has_served_again() {
    let (lab, faults) = (Lab::with(&[]), "--scenario-file one-error.toml -n 1");
    lab.runs("late.toml", faults, 1, "the index does not match the log");
    lab.edit("late.py", "the index does not match the log", "an earlier write has failed");
    lab.runs("late.toml", faults, 0, "excused by a failed disk call");
    lab.edit("late.py", "print(\"a write has failed, and the server goes on\")", "os._exit(3)");
    lab.runs("late.toml", faults, 0, "exit code 3, excused by a failed disk call");
}

#[test]
fn tests_and_drivers_may_fail_only_after_a_failed_call() {
    let lab = Lab::with(&[]);
    lab.runs("silent.toml", "--scenario kill -n 4", 1, "the driver ended with exit code 1");
    lab.edit("silent.toml", "rm -f log; ", "");
    lab.runs("silent.toml", "--scenario kill -n 4", 0, "4 passed");
    lab.runs("plain-test.toml", "--scenario kill -n 5", 0, "the test ran again after the faults, and passed");
    lab.edit("plain-test.toml", "node = \"", "recovery = '5s'\nnode = \"[ -e log ] && : > log; exec ");
    lab.edit("store.py", "words[:1] == [\"add\"]", "not is_restart and words[:1] == [\"add\"]");
    lab.runs("plain-test.toml", "--scenario kill -n 2", 1, "is lost");
}

#[test]
fn the_default_deadline_counts_like_a_stated_one() {
    let lab = Lab::with(&[]);
    lab.runs("slow.toml", RESTART, 1, "the system came back later");
    lab.runs(&format!("recovery = '500s'\n{}", lab.read("slow.toml")), RESTART, 0, PASSED);
    lab.edit("store.py", "420", "9999");
    lab.runs("slow.toml", RESTART, 1, "a much longer wait did not help");
}

#[test]
fn an_eventual_level_has_the_time_of_a_recovery_to_converge() {
    let lab = Lab::with(&[]);
    lab.runs("gossip.toml", "--scenario baseline -n 1", 0, PASSED);
    lab.edit("store.py", "time.sleep(5)", "time.sleep(90)");
    lab.runs("gossip.toml", "--scenario baseline -n 1", 1, "the nodes do not converge");
}

#[test]
fn each_run_has_its_own_random_numbers() {
    let lab = Lab::with(&[]);
    let cluster = format!(
        "nodes = 1\nnode = 'PYTHON {{here}}/store.py {{address}}'\ntest = 'PYTHONPATH={{here}} {} -s {{here}}/test_dice.py'",
        crate::pytest::command()
    );
    lab.edit("test_dice.py", "assert operation != \"read\"", "assert operation");
    lab.edit("test_dice.py", "drew {operation}", "drew {random.getrandbits(64)}");
    lab.edit("test_dice.py", "def test_a", "random.seed()\ndef test_a");
    let draws = |text: String| text.matches("sometimes \"drew").count();
    assert_eq!(draws(lab.runs(&cluster, "--scenario baseline -n 16 --verbose", 0, "16 passed")), 16);
    lab.edit("test_dice.py", "def test_a", "random.seed(7)\ndef test_a");
    assert_eq!(draws(lab.runs(&cluster, "--scenario baseline -n 4", 0, "4 passed")), 1, "the test's own seed counts");
    let node = "node = 'echo vopr sometimes 1 drew $(od -An -N4 -tx4 /dev/urandom); echo vopr always 1 it runs; exec sleep 99'";
    assert_eq!(draws(lab.runs(node, "--scenario baseline -n 16", 0, "16 passed")), 4);
}

#[test]
fn the_fixture_of_a_test_is_known_without_the_plugin() {
    let lab = Lab::with(&["store"]);
    let test = "import pytest, time\nfrom line import ask\n@pytest.fixture\ndef store():
    time.sleep(0.05)
    try: ask('n0', 'SUM')
    except OSError: pytest.fail('the store is away')
@pytest.mark.parametrize('key', range(20))\ndef test_nothing(store, key): pass";
    lab.write("test_store.py", test);
    let test = format!("PYTHONPATH={{here}} {} -p no:vopr {{here}}/test_store.py", crate::pytest::command());
    let cluster = format!("nodes = 1\nnode = './store'\nwarm_up = '100ms'\ntest = '{test}'");
    lab.runs(&cluster, "--scenario kill -n 2", 0, "a fixture failed with an expected error");
}

#[test]
fn each_node_is_removed_as_often() {
    let text = Lab::with(&[]).runs("members.toml", "--scenario administration -n 12", 0, "12 passed");
    assert_eq!(text.matches("sometimes \"removed node").count(), 3, "{text}");
}

#[test]
fn a_hang_after_a_failed_write_is_found_in_the_first_runs() {
    let lab = Lab::with(&["wal"]);
    let fuzz = "fuzz --system wal.toml --runs 8 --seed 1 --jobs 1 --stop-on-first --no-minimize";
    lab.says(fuzz, 0, "8 passed");
    lab.write("wal.toml", &lab.broken("wal.toml"));
    lab.says(fuzz, 1, "liveness");
}

#[test]
fn the_summary_names_what_was_not_done() {
    let lab = Lab::with(&["wal"]);
    let keys = "nodes = 3\nworkload = 'echo'\nnode = 'sleep 9999'\nadmin.trim = 'true'\nclient = '/usr/bin/python3 -S {here}/echo.py'";
    lab.write(
        "echo.py",
        "import json\nwhile True: print(json.dumps(json.loads(input()) | {'type': 'echo_ok'}), flush=True)",
    );
    let text = lab.runs(keys, "--scenario partition -n 2", 0, "in no run, the command `trim` succeeded");
    assert!(text.contains("with 0 injected faults") && text.contains("faults had no effect"), "{text}");
    lab.runs(keys, "--scenario administration -n 2", 0, "in 2 runs, the command `trim` succeeded");
    lab.runs(keys, FAILED_WRITE, 1, "no packet, call or thread met it");
    assert!(!lab.runs("wal.toml", FAILED_WRITE, 0, "with 1 injected fault").contains("no effect"));
}
