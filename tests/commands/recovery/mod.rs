//! Whether a cluster has recovered: service is an answer, every node comes back, what the user states is tested, and
//! evidence decides whether a fault has caused an error.

mod table;

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

use tempfile::TempDir;

use crate::support::{directory, kmb_files, vopr};

const RUN: &str = "run --system cluster.toml --scenario-file faults.toml --seed 1 --jobs 1";
const MARKET: &str = "/usr/bin/python3 -S {here}/market.py";
const NO_FAILOVER: &str = "a quorum does not serve without the others";
const PASSED: &str = "1 run: 1 passed";
const LOST: &str = "raise ValueError(\\\"an order is lost\\\")";
const FINAL: &str = "final = 'MARKET is_up'";

/// Faults, each at its millisecond, and the millisecond at which they end.
type Plan<'a> = (&'a [(u32, &'a str)], u32);

const AWAY: Plan = (&[(300, "Pause = { target = { Replica = 1 }, duration = '60s' }")], 500);
const CRASH: Plan = (&[(300, "Crash = { target = { Replica = 1 }, down = '900ms' }")], 2_000);
const RESTART: Plan = (&[(300, "Restart = { target = { Replica = 0 } }")], 1_000);

struct Lab(TempDir);

impl Lab {
    fn new() -> Self {
        let lab = Lab(directory());
        lab.write("market.py", include_str!("market.py"));
        lab
    }

    fn with(program: &str) -> Self {
        let (lab, source) =
            (Lab::new(), format!("{}/../tests/commands/recovery/{program}.c", env!("CARGO_MANIFEST_DIR")));
        assert!(
            Command::new("cc").args(["-w", &source, "-o", program]).current_dir(&lab.0).status().unwrap().success()
        );
        lab
    }

    fn write(&self, name: &str, text: &str) {
        let file = self.0.path().join(name);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        fs::write(&file, text.replace("MARKET", MARKET)).unwrap();
        fs::set_permissions(file, fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn output(&self, command: &str) -> (i32, String) {
        let output = vopr(self.0.path(), command).output().unwrap();
        (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
    }

    fn prepare(&self, cluster: &str, faults: &[(u32, impl AsRef<str>)], heal_at: u32) {
        let actions = faults
            .iter()
            .map(|(at, what)| format!("[[actions]]\nwhen = {{ At = '{at}ms' }}\nwhat = {{ {} }}", what.as_ref()));
        let actions = actions.collect::<Vec<_>>().join("\n");
        self.write(
            "faults.toml",
            &format!(
                "name = 'faults'\ndescription = 'Faults.'\nheal_at = '{heal_at}ms'\nfirst_leader = 'any'\n{actions}"
            ),
        );
        self.write("cluster.toml", cluster);
    }

    fn run(&self, cluster: &str, faults: &[(u32, impl AsRef<str>)], heal_at: u32) -> (i32, String) {
        self.prepare(cluster, faults, heal_at);
        self.output(&format!("{RUN} -n 1"))
    }

    fn shows(&self, cluster: &str, (faults, heal_at): Plan, code: i32, words: &str) {
        let (seen, text) = self.run(cluster, faults, heal_at);
        assert!(seen == code && text.contains(words), "{cluster}\nexit code {seen}\n{text}");
    }
}

/// A database and one API node, or three of which one may stay away.
fn market(keys: &str, defect: &str, is_replicated: bool) -> String {
    format!(
        "{keys}\nenvironment.API = '{{api.addresses}}'\nwarm_up = '200ms'\nrecovery = '10s'\n\
         [roles.db]\nnode = 'MARKET db'\nfaults = false\nserves = false\n\
         [roles.api]\nnode = 'MARKET api {{index}} {defect}'\n{}",
        if is_replicated { "nodes = 3\nsurvives = 1" } else { "" }
    )
}

fn driver(arguments: &str) -> String {
    format!("driver = '''MARKET {arguments}'''")
}

#[test]
fn a_check_that_is_stated_after_an_error_reply_is_no_service() {
    let (lab, keys) = (Lab::new(), driver("states_each_time"));
    lab.shows(&market(&keys, "none", true), AWAY, 0, "failover: in 1 run");
    lab.shows(&market(&keys, "via-first", true), AWAY, 1, NO_FAILOVER);
    lab.shows(&market(&keys, "stuck", false), CRASH, 1, "reached the servers behind the first one");
}

#[test]
fn a_skipped_test_is_no_service() {
    let lab = Lab::new();
    let test = "import time, unittest\nfrom market import call\nclass Orders(unittest.TestCase):
    def test_order(self):
        time.sleep(0.5)
        if not call('1=1'): self.skipTest('the market is closed')";
    lab.write("test_orders.py", test);
    let keys =
        "test = 'cd {here} && /usr/bin/python3 -S -m unittest test_orders'\nexpected_errors = ['ConnectionError']";
    lab.shows(&market(keys, "none", false), CRASH, 0, PASSED);
    lab.shows(&market(keys, "stuck", false), CRASH, 1, "skipped tests that run without faults");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn each_key_that_was_in_use_has_to_be_served_without_a_node() {
    let lab = Lab::new();
    let faults = [(600, "Pause = { target = { Replica = 1 }, duration = '60s' }")];
    for (defect, words) in [("none", "4 runs: 4 passed"), ("sharded", "4 failed")] {
        lab.prepare(&market("client = 'MARKET client {address}'", defect, true), &faults, 800);
        let (_, text) = lab.output(&format!("{RUN} -n 4"));
        assert!(text.contains(words), "{text}");
    }
}

#[test]
fn a_client_that_gives_up_is_missed_after_a_fault_of_any_length() {
    let lab = Lab::new();
    let app = "import sys, time\nfrom market import ask\nfailures = 0\nwhile failures < int(sys.argv[1]):
    failures = (failures + 1) * (ask('db', '1=') == 'error')
    if not failures: print('vopr always 1 it answers')
    time.sleep(0.5)\ntime.sleep(1e6)";
    lab.write("app.py", app);
    let cluster = |patience| {
        format!(
            "recovery = '10s'\n[roles.db]\nnode = 'MARKET db'\n[roles.app]\nfaults = false\nnode = '/usr/bin/python3 -S {{here}}/app.py {patience}'"
        )
    };
    let isolation = [(1_000, "Isolate = { target = { Replica = 0 }, duration = '200s' }")];
    for heal_at in [15_000, 100_000] {
        lab.shows(&cluster(10), (&isolation, heal_at), 1, "no check held after the faults");
        lab.shows(&cluster(999), (&isolation, heal_at), 0, PASSED);
    }
}

#[test]
fn a_driver_that_is_stuck_before_its_first_check_is_missed() {
    let script =
        "echo vopr setup_complete; sleep 0.1; MARKET is_up; sleep 0.5; MARKET is_up && exec MARKET states; sleep 9999";
    let cluster = market(&format!("driver = '{script}'"), "none", false);
    Lab::new().shows(&cluster, CRASH, 1, "liveness");
}

/// Three nodes, whose client asks only the last. The first one is restarted, and then runs this command.
fn bystander(after_restart: &str, keys: &str) -> String {
    format!(
        "nodes = 3\nrecovery = '10s'\nenvironment.API = 'n2'\n{}\n{keys}\n\
         node = '''[ -e once ] && {{ {after_restart}; }}; touch once; exec MARKET db'''",
        driver("states")
    )
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn every_node_has_to_come_back() {
    let lab = Lab::new();
    for (after_restart, keys, code, words) in [
        ("sleep 3", "", 0, PASSED),
        ("exit 1", "restarts = true", 1, "a node does not start again"),
        ("timeout 0.4 MARKET db; exit 1", "restarts = true", 1, "a node does not start again"),
        ("mkdir twice && exit 1", "restarts = true", 0, PASSED),
        ("exec sleep 9999", "", 1, "node 0 listened on 0 of its 1 ports"),
        ("touch ill", "healthy = 'test ! -e ill'", 1, "a node does not become healthy"),
        ("touch ill; (sleep 8; rm ill) & :", "healthy = 'test ! -e ill'", 0, PASSED),
        ("exec sleep 9999", "healthy = 'true'", 0, PASSED),
        ("true", "healthy = 'false'", 2, "without any fault"),
    ] {
        lab.shows(&bystander(after_restart, keys), RESTART, code, words);
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn no_further_node_is_taken_away_while_one_catches_up() {
    let lab = Lab::new();
    // A node that catches up exits if it loses a peer.
    let catch_up = "touch ill; for _ in 1 2 3 4 5 6; do sleep 0.5; for API in n1 n2; do export API; MARKET is_up || exit 1; done; done; rm ill";
    let cluster = |keys| {
        format!(
            "nodes = 3\nsurvives = 1\nenvironment.API = '{{addresses}}'\nfinal = 'true'\n{}\n{keys}\n\
             node = '''MARKET db & [ -e once ] && {{ {catch_up}; }}; touch once; wait'''",
            driver("ends pass")
        )
    };
    let crash = [(300, "Crash = { target = { Replica = 0 }, down = '100ms' }")];
    for (keys, words) in [("healthy = 'test ! -e ill'", "6 runs: 6 passed"), ("", "no_panic")] {
        lab.prepare(&cluster(keys), &crash, 700);
        let (_, text) = lab.output(&format!("{RUN} -n 6"));
        assert!(text.contains(words) && (keys.is_empty() || text.contains("failover: in 6 runs")), "{text}");
    }
}

#[test]
fn a_promise_of_failover_is_tested_or_the_command_fails() {
    let (lab, keys) = (Lab::new(), format!("{}\n{FINAL}", driver("ends 'assert 0'")));
    lab.shows(&market(&keys, "none", true), AWAY, 0, "failover: in 1 run");
    lab.shows(&market(&keys, "via-first", true), AWAY, 1, NO_FAILOVER);
    let once = market("test = 'mkdir once && MARKET is_up'", "none", true);
    lab.shows(&once, (AWAY.0, 3_000), 1, "`survives` was not tested");
}

#[test]
fn a_pattern_a_function_or_an_action_that_nothing_meets_fails_the_command() {
    let (lab, client) = (Lab::new(), "client = 'MARKET client {address}'");
    let misspelt = market(&format!("{client}\nobservations.leads = 'becmae leader'"), "none", false);
    lab.shows(&misspelt, CRASH, 1, "`observations.leads` was not tested");
    let hold = [(300, "HoldIn = { name = 'no_such_function', duration = '10ms' }")];
    lab.shows(&market(client, "none", false), (&hold, 1_000), 1, "has a function of that name");
    let plan = fs::read_to_string(lab.0.path().join("faults.toml")).unwrap();
    let restart = format!("[[actions]]\nwhen = 'InOrder'\nwhat = {{ {} }}", RESTART.0[0].1);
    lab.write("faults.toml", &format!("{}\n{restart}", plan.replace(hold[0].1, CRASH.0[0].1)));
    let (code, text) = lab.output(&format!("{RUN} -n 1"));
    assert!(code == 1 && text.contains("`InOrder` is only for a library"), "{text}");
}

#[test]
fn a_failure_is_not_fixed_by_leaving_out_its_phase() {
    let lab = Lab::new();
    let cluster = |defect| market("client = 'MARKET client {address}'", defect, true);
    lab.prepare(&cluster("via-first"), AWAY.0, AWAY.1);
    assert_eq!(lab.output(&format!("{RUN} -n 1 --save-failures --no-minimize")).0, 1);
    let file = &kmb_files(&lab.0.path().join("failures"))[0];
    let repro = format!("repro {} --system cluster.toml --other-seeds 2", file.display());
    for (cluster, code) in [(cluster("via-first").replace("survives = 1", ""), 6), (cluster("none"), 0)] {
        lab.write("cluster.toml", &cluster);
        let (seen, text) = lab.output(&repro);
        assert_eq!(seen, code, "{text}");
    }
}

#[test]
fn a_failed_check_counts_in_a_log_of_json_and_in_a_buffer() {
    let lab = Lab::new();
    lab.shows(&market(&driver("states"), "loses", false), CRASH, 1, "property: an order is read back");
    lab.write("log", "{\"level\": \"info\", \"msg\": \"vopr always 0 it balances\"}\n");
    for program in ["cat {here}/log", "/usr/bin/perl -e \"print qq(vopr always 0 it balances\\n); sleep 9999\""] {
        let cluster = format!("node = '''echo vopr always 1 it starts; {program}; exec sleep 9999'''");
        lab.shows(&cluster, RESTART, 1, "property: it balances");
    }
}

#[test]
fn the_form_of_an_ending_hides_no_failed_check() {
    let lab = Lab::new();
    for arguments in [
        format!("in_thread \"{LOST}\""),
        "ends 'sys.exit(\"an order is lost\")'".into(),
        "ends 'raise ConnectionError(\"an order is lost\")'".into(),
    ] {
        let keys = format!("{}\n{FINAL}", driver(&arguments));
        lab.shows(&market(&keys, "loses", false), CRASH, 1, "an order is lost");
        lab.shows(&market(&keys, "none", false), CRASH, 0, PASSED);
    }
}

#[test]
fn an_error_that_follows_a_failed_call_is_that_of_a_fault() {
    let (lab, gives_up) = (Lab::new(), driver("ends 'assert 0' 'raise RuntimeError(\"the market is closed\")'"));
    let cluster = market(&format!("{gives_up}\n{FINAL}"), "none", false);
    lab.shows(&cluster, CRASH, 0, "the driver was restarted after exit code 1: RuntimeError");
    let without_db = [(300, "Pause = { target = { Replica = 0 }, duration = '900ms' }")];
    lab.shows(&cluster.replace("faults = false\n", ""), (&without_db, 2_000), 0, "the driver was restarted");
    let test = "import time, pytest\nfrom market import call\n@pytest.fixture\ndef market():
    time.sleep(0.3)
    if not call('0='): pytest.fail('the market is not reachable')
@pytest.mark.parametrize('key', range(5))\ndef test_order(market, key):
    if not call(f'{key}=1'): raise ConnectionError('no answer')";
    lab.write("test_orders.py", test);
    let keys = &format!(
        "test = '{} {{here}}/test_orders.py'\nexpected_errors = ['ConnectionError']",
        crate::pytest::command()
    );
    lab.shows(&market(keys, "none", false), CRASH, 0, "a fixture failed with an expected error");
}

#[test]
fn a_driver_with_a_long_timeout_gets_all_of_its_time() {
    let (code, text) = Lab::new().run(&market(&driver("states 7"), "none", true), AWAY.0, AWAY.1);
    assert!(code == 0 && text.contains("failover: in 1 run") && !text.contains("replaced"), "{text}");
}
