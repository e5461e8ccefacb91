//! The procedures of an operator, the symptoms of long faults and the memory limit. Each is shown by a pair: the
//! correct program passes, and a planted bug is caught under its name.

use std::fs;
use std::process::Command;

use tempfile::TempDir;

use crate::support::{directory, kmb_files, stdout, vopr};

const RUN: &str = "run --system cluster.toml --scenario-file plan.toml --seed 1 --jobs 1";
const FUZZ: &str = "fuzz --system cluster.toml --seed 1 --jobs 1 --stop-on-first --no-minimize";
const PASSED: &str = "1 run: 1 passed";
const KEEPS_FAILING: &str = "liveness: an administrative command no longer succeeds";

const WORKLOAD: &str = "workload = 'set'\nclient = './depot client'\nrecovery = '5s'\n";
const DRIVER: &str = "driver = './depot drive'\nrecovery = '5s'\n";
const UPGRADE: &str = "upgrade = './depot serve 2'\n";
const RESTORE: &str = "admin.backup = './depot back_up'\nrestore = './depot restore'\n";
const REBUILD: &str =
    "lost_quorum = './depot rebuild'\njoin = './depot join'\nadmin.replace = './depot add {target.id}'\n";

const ALL_UPGRADED: &str = "RollingUpgrade = { target = { Replica = 1 }, count = 3 }";
const RESTORED: &str = "Restore = { target = { Replica = 1 } }";
const CRASH: &str = "Crash = { target = { Replica = 0 }, down = '300ms' }";

struct Lab(TempDir);

impl Lab {
    fn with(program: &str) -> Self {
        let (lab, source) =
            (Lab(directory()), format!("{}/../tests/commands/procedures/{program}.c", env!("CARGO_MANIFEST_DIR")));
        assert!(
            Command::new("cc").args(["-w", &source, "-o", program]).current_dir(&lab.0).status().unwrap().success()
        );
        lab
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.0.path().join(name), text).unwrap();
    }

    /// Three nodes with these keys.
    fn depot(&self, keys: &[&str], defect: &str) -> &Self {
        let nodes = "nodes = 3\nnode = './depot serve 1'\ndisk_errors = false\nfunctions = false\n\
                     timeout = '500ms'\nenvironment.ID = '{id}'";
        self.write("cluster.toml", &format!("{nodes}\nenvironment.DEFECT = '{defect}'\n{}", keys.concat()));
        self
    }

    /// Actions, each at its millisecond, and the millisecond at which the faults end.
    fn plan(&self, actions: &[(u32, &str)], heal_at: u32) -> &Self {
        let action =
            |(at, what): &(u32, &str)| format!("[[actions]]\nwhen = {{ At = '{at}ms' }}\nwhat = {{ {what} }}\n");
        let head =
            "name = 'plan'\ndescription = 'A plan.'\nworkload = { clients = 3, requests = 120, think_max = '60ms' }";
        let actions: String = actions.iter().map(action).collect();
        self.write("plan.toml", &format!("{head}\nheal_at = '{heal_at}ms'\n{actions}"));
        self
    }

    fn says(&self, command: &str, code: i32, words: &[&str]) {
        let output = vopr(self.0.path(), command).output().unwrap();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        let cluster = fs::read_to_string(self.0.path().join("cluster.toml")).unwrap();
        assert!(output.status.code() == Some(code) && words.iter().all(|it| text.contains(it)), "{cluster}\n{text}");
    }

    fn shows(&self, code: i32, words: &[&str]) {
        self.says(&format!("{RUN} -n 1"), code, words);
    }

    /// A server, and a program that uses it, with these variables.
    fn waits(&self, program: &str, variables: &str) -> &Self {
        let roles =
            format!("[roles.server]\nnode = './waits serve'\n[roles.app]\nfaults = false\nnode = './waits {program}'");
        self.write("cluster.toml", &format!("recovery = '10s'\nenvironment = {{ {variables} }}\n{roles}"));
        self
    }

    fn lasts(&self, what: &str, seconds: u32) -> &Self {
        let action = format!("[[actions]]\nwhen = {{ At = '1s' }}\nwhat = {{ {what} }}");
        self.write(
            "plan.toml",
            &format!("name = 'plan'\ndescription = 'A fault.'\nheal_at = '{}s'\n{action}", seconds + 1),
        );
        self
    }

    fn shows_in_some_run(&self, code: i32, words: &[&str]) {
        self.says(&format!("{RUN} -n 4"), code, words);
    }
}

/// In how many runs a property has held.
fn runs_with(property: &str, report: &str) -> u32 {
    let line = report.lines().find(|line| line.ends_with(&format!("\"{property}\"")));
    line.and_then(|line| line.split_whitespace().next()).map_or(0, |runs| runs.parse().unwrap())
}

#[test]
fn an_upgrade_of_all_nodes_and_a_restart_are_completed_after_the_faults() {
    let lab = Lab::with("depot");
    lab.plan(&[(100, ALL_UPGRADED), (100, "RollingRestart = {}"), (150, CRASH)], 200);
    for client in [WORKLOAD, DRIVER] {
        lab.depot(&[client, UPGRADE], "none").shows(0, &[PASSED, "in 1 run, an upgrade of all nodes was carried out"]);
        lab.depot(&[client, UPGRADE], "format").shows(1, &["no_panic", "the final format is unreadable"]);
    }
}

/// The compaction keeps the single upgrade waiting until the faults have ended.
#[test]
fn an_upgrade_of_all_nodes_includes_one_whose_single_upgrade_was_still_waiting() {
    let lab = Lab::with("depot");
    let keys = "upgrade = 'echo vopr sometimes 1 n{id}; {here}/depot serve 2'\nadmin.compact = './depot compact'";
    let (compact, single) =
        ("Admin = { name = 'compact', target = { Replica = 2 } }", "Upgrade = { target = { Replica = 0 } }");
    lab.plan(&[(100, compact), (101, single), (102, ALL_UPGRADED)], 150).depot(&[WORKLOAD, keys], "none");
    lab.shows(0, &["an upgrade of all nodes was carried out", "\"n0\"", "\"n1\"", "\"n2\""]);
}

/// Node 0 is the primary, and does not start with a later version than a standby has.
#[test]
#[ignore = "a sweep, for .ci/run"]
fn roles_are_upgraded_in_their_order_and_rolled_back_in_the_opposite_one() {
    let lab = Lab::with("depot");
    let roles = |order: &str| {
        let commands = "node = './depot serve 1'\nupgrade = './depot serve 2'";
        let top = "rollback = true\nspeed = 1\ndisk_errors = false\nfunctions = false\ntimeout = '500ms'\n\
                   environment = { ID = '{id}', DEFECT = 'standbys-first' }";
        let roles = format!("[roles.primary]\n{commands}\n{order}\n[roles.standby]\nnodes = 2\n{commands}");
        lab.write("cluster.toml", &format!("{WORKLOAD}{top}\n{roles}"));
        &lab
    };
    let (order, skew) = ("upgrade_after = 'standby'", "the primary is newer than a standby");
    lab.plan(&[(100, &ALL_UPGRADED.replace("= 1", "= 0")), (100, "RollBack = {}")], 500);
    roles("").shows(1, &[skew]);
    roles(order).shows(0, &["an upgrade of all nodes was carried out", "a rollback was carried out"]);
    lab.plan(&[(100, "Upgrade = { target = { Replica = 0 } }")], 500).shows(1, &[PASSED, "took place in no run"]);
    roles("").says(&format!("{FUZZ} --runs 60"), 1, &[skew]);
    roles(order).says(&format!("{FUZZ} --runs 60 --output-dir ordered"), 0, &["an upgrade of all nodes was carried"]);
}

#[test]
fn each_step_waits_until_all_nodes_are_healthy() {
    let lab = Lab::with("depot");
    for heal_at in [600, 3_000] {
        lab.plan(&[(500, ALL_UPGRADED)], heal_at);
        lab.depot(&[WORKLOAD, UPGRADE, "healthy = './depot healthy'"], "slow").shows(0, &[PASSED]);
        lab.depot(&[WORKLOAD, UPGRADE], "slow").shows(1, &["a peer is still loading"]);
    }
}

/// Node 0 is upgraded last, more than four seconds after the first.
#[test]
fn the_plan_waits_for_slow_steps_so_that_its_faults_meet_the_later_ones() {
    let lab = Lab::with("depot");
    let upgrade =
        "upgrade = 'test -e up && echo vopr sometimes 1 again; true > up; sync; sleep 2; {here}/depot serve 2'";
    lab.plan(&[(100, ALL_UPGRADED), (2_400, CRASH)], 2_500).depot(&[WORKLOAD, upgrade, "\nspeed = 1"], "none");
    lab.shows(0, &[PASSED, "\"again\""]);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn some_upgrades_stop_the_nodes_with_sigterm_and_none_starts_the_old_version_again() {
    let lab = Lab::with("depot");
    lab.plan(&[(100, ALL_UPGRADED)], 1_000);
    for (on_signal, remark) in [("exit", ""), ("true", "vopr killed servers that had not ended after SIGTERM")] {
        let node = format!(
            "test -e stopped && exit 1; trap 'true > stopped; sync; echo vopr sometimes 1 term; {on_signal}' TERM; \
             {{here}}/depot serve 1 & wait; sleep 9999"
        );
        lab.write(
            "cluster.toml",
            &format!(
                "nodes = 3\nnode = \"{node}\"\nenvironment = {{ ID = '{{id}}', DEFECT = '' }}\n{WORKLOAD}{UPGRADE}"
            ),
        );
        let report = stdout(&mut vopr(lab.0.path(), &format!("{RUN} -n 8")), 0);
        assert!(report.contains("in 8 runs, an upgrade of all nodes was") && report.contains(remark), "{report}");
        assert!((1..8).contains(&runs_with("term", &report)), "{report}");
    }
}

#[test]
fn a_step_that_waits_in_vain_blames_the_node() {
    let lab = Lab::with("depot");
    lab.plan(&[(100, ALL_UPGRADED)], 200);
    lab.depot(&[DRIVER, "upgrade = 'sleep infinity'"], "none").shows(1, &["a node does not listen again"]);
}

#[test]
fn an_upgrade_is_undone_only_as_far_as_the_file_promises() {
    let lab = Lab::with("depot");
    lab.plan(&[(100, ALL_UPGRADED), (100, "RollBack = {}")], 500);
    lab.depot(&[WORKLOAD, UPGRADE, "rollback = true"], "none").shows(0, &[PASSED]);
    lab.depot(&[WORKLOAD, UPGRADE, "rollback = true"], "one-way").shows(1, &["the data is from a later version"]);
    for promise in ["", "rollback = 'mixed'"] {
        lab.depot(&[WORKLOAD, UPGRADE, promise], "one-way").shows(1, &[PASSED, "took place in no run"]);
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_restore_has_the_writes_from_before_its_backup_and_owes_no_later_one() {
    let lab = Lab::with("depot");
    lab.plan(&[(900, RESTORED), (950, CRASH)], 2_000);
    for own in ["", "own_backups = true"] {
        lab.depot(&[WORKLOAD, RESTORE, own], "none").says(
            &format!("{RUN} -n 3"),
            0,
            &["3 runs: 3 passed", "in 3 runs, a restore was carried out"],
        );
    }
    lab.plan(&[(2_900, RESTORED)], 3_000);
    lab.depot(&[WORKLOAD, RESTORE], "short-backup").shows(1, &["set: an element is lost"]);
    lab.depot(&[WORKLOAD, RESTORE], "large-backup").shows(1, &[KEEPS_FAILING, "the backup is too large"]);
}

#[test]
fn a_backup_that_leaves_nothing_is_a_mistake_of_the_set_up() {
    let lab = Lab::with("depot");
    lab.plan(&[(100, RESTORED)], 200).depot(&[WORKLOAD, "admin.backup = 'true'\nrestore = 'true'"], "none");
    lab.shows(2, &["has left no file or folder `backup`"]);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn after_a_lost_quorum_the_cluster_serves_and_takes_new_members() {
    let lab = Lab::with("depot");
    lab.plan(&[(2_000, "LoseQuorum = { target = { Replica = 2 } }"), (2_200, CRASH)], 2_500);
    lab.depot(&[WORKLOAD, REBUILD], "none").says(&format!("{RUN} -n 3"), 0, &["3 runs: 3 passed"]);
    lab.depot(&[WORKLOAD, REBUILD], "old-members").shows(1, &["liveness: requests are not answered"]);
    lab.depot(&[WORKLOAD, REBUILD], "no-room").shows(1, &[KEEPS_FAILING, "no room for a member"]);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_command_that_always_works_without_faults_has_to_work_after_them() {
    let (lab, compact) = (Lab::with("depot"), "admin.compact = './depot compact'");
    let on = |node| format!("Admin = {{ name = 'compact', target = {{ Replica = {node} }} }}");
    lab.plan(&[(100, &on(0)), (200, CRASH), (700, &on(1))], 1_000);
    for client in [WORKLOAD, DRIVER] {
        lab.depot(&[client, compact], "none").shows(0, &[PASSED]);
        lab.depot(&[client, compact], "stale-lock").shows(1, &[KEEPS_FAILING, "a compaction is under way"]);
        lab.depot(&[client, compact], "awaited-lock").shows(1, &[KEEPS_FAILING, "last ended with a timeout"]);
        lab.depot(&[client, compact], "expiring-lock").shows(0, &[PASSED]);
    }
    for habit in ["once", "first-node-only"] {
        lab.depot(&[WORKLOAD, compact], habit)
            .shows(0, &[PASSED, "`compact` failed after the faults, and was not judged"]);
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_campaign_finds_a_way_back_that_is_closed_and_the_failure_shrinks_to_its_steps() {
    let lab = Lab::with("depot");
    lab.depot(&[WORKLOAD, UPGRADE, "rollback = true\nspeed = 1"], "one-way");
    lab.says(&format!("{FUZZ} --runs 60 --output-dir found"), 1, &["the data is from a later version"]);
    let file = kmb_files(&lab.0.path().join("found")).remove(0);
    lab.says(&format!("minimize {} --system cluster.toml --output small.kmb", file.display()), 0, &[]);
    lab.says("explain small.kmb --system cluster.toml", 0, &["upgrade 1 of the nodes", "roll the upgraded nodes back"]);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_campaign_soon_upgrades_all_nodes_and_restores_a_backup() {
    for (keys, defect, words) in
        [(UPGRADE, "format", "the final format is unreadable"), (RESTORE, "short-backup", "set: an element is lost")]
    {
        let lab = Lab::with("depot");
        lab.depot(&[WORKLOAD, keys, "speed = 1"], defect).says(&format!("{FUZZ} --runs 20"), 1, &[words]);
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_campaign_loses_the_quorum_after_a_change_of_the_members() {
    let (lab, members) = (Lab::with("depot"), "admin.remove = 'true'\nadmin.add = './depot add {target.id}'");
    lab.depot(
        &[WORKLOAD, "lost_quorum = './depot rebuild'\njoin = './depot join'\nspeed = 1\n", members],
        "changed-members",
    );
    lab.says(&format!("{FUZZ} --runs 50"), 1, &["the log has a change of the members"]);
}

#[test]
fn a_campaign_finds_what_needs_two_long_faults() {
    let lab = Lab::with("waits");
    lab.waits("call", "FATAL = 'second outage'").says(&format!("{FUZZ} --runs 400"), 1, &["no spare is left"]);
    lab.lasts("Crash = { target = { Replica = 0 }, down = '60s' }", 60).shows_in_some_run(0, &["4 passed"]);
}

/// The trial upgrades node 0 first, and node 1 then leads.
#[test]
fn the_trial_transfers_from_the_node_that_leads_by_then() {
    let lab = Lab::with("depot");
    let keys = "nodes = 3\nobservations.leads = 'leads term {term}'\nupgrade = 'exec sleep 9999'\n\
                admin.transfer = '[ {id} = 1 ] && [ {target.id} != 1 ]'\n\
                node = 'echo vopr always 1 up; [ {id} = 0 ] && echo leads term 1; \
                [ {id} = 1 ] && sleep 1 && echo leads term 2; exec sleep 9999'";
    lab.plan(&[(100, CRASH)], 500).write("cluster.toml", keys);
    lab.shows(0, &[PASSED]);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_trial_in_which_a_node_is_never_healthy_names_its_operations() {
    let lab = Lab::with("depot");
    lab.plan(&[(100, CRASH)], 500)
        .depot(&[WORKLOAD, "upgrade = 'echo loading; exec {here}/depot serve 2'\nhealthy = 'false'"], "none");
    lab.shows(
        2,
        &["without any fault, node ", "was not healthy", "note: before that, the trial had to upgrade", "| loading"],
    );
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_bug_in_the_trial_hides_no_mistake_in_another_command() {
    let (lab, upgrade) = (Lab::with("depot"), "upgrade = 'echo panic: new code; exit 1'\n");
    lab.plan(&[(100, CRASH)], 500).depot(&[WORKLOAD, upgrade], "none").shows(0, &[PASSED]);
    lab.depot(&[WORKLOAD, upgrade, "healthy = 'false'"], "none").shows(2, &["without any fault", "was not healthy"]);
    lab.depot(&[WORKLOAD, upgrade, "admin.replace = 'false'"], "none").shows(2, &["`replace`", "does not succeed"]);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_stall_says_that_a_client_has_ended_without_a_reply() {
    let lab = Lab::with("depot");
    let client = "workload = 'set'\nrecovery = '2s'\nclient = 'test -e broken && echo Error: no token && exit 3; {here}/depot client'\n";
    let upgrade = "upgrade = 'true > broken; sync; exec {here}/depot serve 2'";
    lab.plan(&[(100, ALL_UPGRADED), (900, "PowerLoss = { down = '50ms' }")], 1_000).depot(&[client, upgrade], "none");
    lab.shows(1, &["liveness", "a client last ended with exit code 3 and no reply: Error: no token"]);
}

/// The client is busy for a fourteenth of the time.
#[test]
fn most_steps_of_a_procedure_come_amid_a_request() {
    let lab = Lab::with("depot");
    let client = "import json, os, sys, time\nfor line in sys.stdin:\n    \
                  os.mkdir('busy'), time.sleep(0.003), os.rmdir('busy')\n    \
                  print(json.dumps({**json.loads(line), 'type': 'echo_ok'}), flush=True)";
    lab.write("client.py", client);
    lab.write(
        "cluster.toml",
        "nodes = 1\nspeed = 1\nworkload = 'echo'\nnode = 'exec sleep 9999'\n\
         client = '/usr/bin/python3 -S {here}/client.py'\n\
         upgrade = 'test -e busy && echo vopr sometimes 1 amid; exec sleep 9999'",
    );
    lab.write(
        "plan.toml",
        "name = 'plan'\ndescription = 'A plan.'\nheal_at = '1s'\n\
         network = { delay_min = '100us', delay_max = '200us' }\n\
         workload = { clients = 1, requests = 30, think_max = '80ms' }\n\
         actions = [{ when = { At = '200ms' }, what = { RollingUpgrade = { target = { Replica = 0 }, count = 1 } } }]",
    );
    let report = stdout(&mut vopr(lab.0.path(), &format!("{RUN} -n 20")), 0);
    assert!(runs_with("amid", &report) >= 14, "{report}");
}

#[test]
fn a_process_may_use_no_more_memory_than_the_file_allows() {
    let lab = Lab::with("depot");
    lab.plan(&[(100, CRASH)], 2_000);
    lab.depot(&[WORKLOAD, "memory = '8MiB'"], "none").shows(0, &[PASSED]);
    lab.depot(&[WORKLOAD, "memory = '8MiB'"], "leak").shows(1, &["no_panic: a node exceeds its memory limit"]);
    lab.depot(&[WORKLOAD], "leak").shows(0, &[PASSED]);
}

#[test]
fn a_connection_to_a_machine_that_has_long_been_gone_fails_with_no_route() {
    let (lab, fatal) = (Lab::with("waits"), "FATAL = 'EHOSTUNREACH'");
    for fault in [
        "Crash = { target = { Replica = 0 }, down = '60s' }",
        "Isolate = { target = { Replica = 0 }, duration = '60s' }",
    ] {
        lab.waits("call", "").lasts(fault, 60).shows_in_some_run(0, &["4 passed"]);
        lab.waits("call", fatal).shows_in_some_run(1, &["gave up at EHOSTUNREACH"]);
        lab.lasts(&fault.replace("60", "32"), 32).shows_in_some_run(0, &["4 passed"]);
    }
    let cluster = fs::read_to_string(lab.waits("call", fatal).0.path().join("cluster.toml")).unwrap();
    lab.write("cluster.toml", &format!("new_addresses = true\n{cluster}"));
    lab.lasts("NewAddress = { target = { Replica = 0 } }", 60).shows_in_some_run(1, &["gave up at EHOSTUNREACH"]);
}

#[test]
fn after_a_long_partition_tcp_may_wait_for_about_as_long_again() {
    let lab = Lab::with("waits");
    lab.lasts("Isolate = { target = { Replica = 0 }, duration = '60s' }", 60);
    lab.waits("call", "").shows_in_some_run(0, &["4 passed"]);
    lab.waits("call", "FATAL = 'silence'").shows_in_some_run(1, &["no check held after the faults"]);
}

#[test]
fn a_stop_interrupts_the_waits_that_it_interrupts_on_linux() {
    let lab = Lab::with("waits");
    lab.lasts("Suspend = { target = { Replica = 0 }, duration = '1s' }", 2);
    for call in ["epoll_wait", "sigwaitinfo", "timed-recv"] {
        lab.waits("call", &format!("CALL = '{call}'")).shows_in_some_run(1, &["the wait has ended with EINTR"]);
    }
    for call in ["poll", "sleep", "recv"] {
        lab.waits("call", &format!("CALL = '{call}'")).shows_in_some_run(0, &["4 passed"]);
    }
}

#[test]
fn the_name_of_a_machine_vanishes_while_it_is_down() {
    let lab = Lab::with("waits");
    lab.lasts("Crash = { target = { Replica = 0 }, down = '30s' }", 35);
    lab.waits("resolve", "").shows_in_some_run(0, &["4 passed"]);
    lab.waits("resolve", "FATAL = 'lookup'").shows_in_some_run(1, &["no check held after the faults"]);
}
