//! Servers are judged while a fault lasts, and before vopr repairs them. `link.c` has a client for each mistake.

use std::fs;
use std::process::Command;

use tempfile::TempDir;

use crate::support::{directory, json, kmb_files, stdout, vopr};

const NO_FAILOVER: &str = "a quorum does not serve without the others";
const STOPPED: &str = "no check held after the faults";
const CRASH: &str = "Crash = { target = { Replica = 0 }, down = '60s' }";
const KILL: &str = "Restart = { target = { Replica = 0 } }";
const SILENCE: &str = "SilenceConnection = { target = { Replica = 0 } }";
const RUN: &str = "run --system cluster.toml --scenario-file fault.toml -n 1 --seed 1 --jobs 1";

/// A folder with the programs.
struct Lab(TempDir);

impl Lab {
    fn new() -> Self {
        let here = directory();
        for (name, source) in [("link", include_str!("link.c")), ("stall", include_str!("stall.c"))] {
            fs::write(here.path().join("main.c"), source).unwrap();
            let status = Command::new("cc").args(["-w", "-pthread", "main.c", "-o", name]).current_dir(&here).status();
            assert!(status.expect("cc").success());
        }
        Lab(here)
    }

    fn says(&self, cluster: &str, command: &str, code: i32, words: &str) {
        fs::write(self.0.path().join("cluster.toml"), cluster).unwrap();
        let output = vopr(self.0.path(), command).assert().code(code).get_output().clone();
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(text.contains(words), "{cluster}\n{text}");
    }

    /// One run with one fault.
    fn shows(&self, cluster: &str, fault: &str, code: i32, words: &str) {
        let action = format!("[[actions]]\nwhen = {{ At = '500ms' }}\nwhat = {{ {fault} }}");
        let scenario = format!("name = 'fault'\ndescription = 'One fault.'\nheal_at = '11s'\n{action}");
        fs::write(self.0.path().join("fault.toml"), scenario).unwrap();
        self.says(cluster, &format!("{RUN} --save-failures --no-minimize"), code, words);
    }
}

/// Servers with these further keys, and an application as a role.
fn with_app(servers: u8, keys: &str, mistake: &str) -> String {
    format!(
        "environment.SERVERS = '{servers}'\n[roles.server]\nnodes = {servers}\nnode = './link server'\n{keys}\n\
         [roles.app]\nfaults = false\nnode = './link app {mistake}'"
    )
}

fn with_driver(mistake: &str) -> String {
    format!("nodes = 1\nnode = './link server'\ndriver = './link app {mistake}'\n")
}

#[test]
fn a_client_has_to_leave_a_dead_server_if_the_file_promises_that() {
    let lab = Lab::new();
    lab.shows(&with_app(3, "", "clings"), CRASH, 0, "failover was not tested: if the cluster survives");
    lab.shows(&with_app(3, "survives = 1", "none"), CRASH, 0, "failover: in 1 run,");
    let report = json(&mut vopr(lab.0.path(), &format!("{RUN} --format json")), 0);
    assert_eq!(report["checked"]["failovers"]["runs"], 1, "{report}");
    lab.shows(&with_app(3, "survives = 1", "clings"), CRASH, 1, NO_FAILOVER);
    let file = &kmb_files(&lab.0.path().join("failures"))[0];
    assert!(stdout(vopr(lab.0.path(), "repro --system cluster.toml").arg(file), 1).contains("the same digest"));
    let story = stdout(vopr(lab.0.path(), "explain --system cluster.toml").arg(file), 0);
    assert!(story.contains("the others have to serve without server-0"), "{story}");
}

#[test]
fn the_summary_says_whether_the_leader_stayed_away() {
    let lab = Lab::new();
    let led_by = |id| {
        let node = format!("node = '[ {{id}} != {id} ] || echo leads; exec {{here}}/link server'\nsurvives = 1");
        format!("observations.leads = 'leads'\n{}", with_app(3, "", "none").replace("node = './link server'", &node))
    };
    lab.shows(&led_by(0), CRASH, 0, "without the leader, in 1 run: after ");
    let report = json(&mut vopr(lab.0.path(), &format!("{RUN} --format json")), 0);
    assert_eq!(report["checked"]["failovers_of_leaders"], report["checked"]["failovers"], "{report}");
    lab.shows(&led_by(1), CRASH, 0, "the leader was never one of those nodes");
    lab.shows(&led_by(0).replace("= 'leads'", "= 'Leads'"), CRASH, 1, "`observations.leads` was not tested");
}

#[test]
fn the_story_of_an_outage_has_the_logs_of_the_core() {
    let lab = Lab::new();
    let logs = "(sleep 12; echo \"  2024-01-01 awaits a vote\"; sleep 1; echo still no vote) & exec {here}/link server";
    let cluster = with_app(3, "survives = 1", "clings").replace("'./link server'", &format!("'{logs}'"));
    lab.shows(&cluster, CRASH, 1, NO_FAILOVER);
    let file = &kmb_files(&lab.0.path().join("failures"))[0];
    let story = stdout(vopr(lab.0.path(), "explain --system cluster.toml").arg(file), 0);
    assert!(story.contains("awaits a vote") && story.contains("still no vote"), "{story}");
    let events = stdout(vopr(lab.0.path(), "show --events --system cluster.toml").arg(file), 0);
    assert!(events.contains("the others have to serve without server-0"), "{events}");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_node_stays_away_as_its_last_fault_has_left_it() {
    let (lab, app) = (Lab::new(), |mistake| with_app(3, "survives = 1", mistake));
    // The faults end while the server is dead.
    let kill = format!("{KILL} }}\n[[actions]]\nwhat = 'Heal'\nwhen = {{ At = '501ms'");
    let pause = "Pause = { target = { Replica = 0 }, duration = '60s' }";
    for (fault, caught, unnoticed) in
        [(&*kill, "retries-refusals", "awaits-greeting"), (pause, "awaits-greeting", "retries-refusals")]
    {
        lab.shows(&app(caught), fault, 1, NO_FAILOVER);
        lab.shows(&app(unnoticed), fault, 0, "failover: in 1 run,");
        lab.shows(&app(caught), CRASH, 0, "failover: in 1 run,");
    }
}

#[test]
fn a_cut_that_packets_meet_only_in_the_failover_phase_has_had_an_effect() {
    let lab = Lab::new();
    let then_heal = |fault| format!("{fault} }}\n[[actions]]\nwhat = 'Heal'\nwhen = {{ At = '500001us'");
    let cut = then_heal("Isolate = { target = { Replica = 0 }, duration = '60s' }");
    lab.shows(&with_app(3, "survives = 1", "none"), &cut, 0, "with 1 injected fault");
    // These end with the faults.
    let loss = then_heal("Loss = { per_mille = 1000, duration = '60s' }");
    for (keys, fault) in [("", cut), ("survives = 1", loss)] {
        lab.shows(&with_app(3, keys, "none"), &fault, 0, "no packet, call or thread met it");
    }
}

#[test]
fn the_key_at_the_top_counts_the_nodes_of_all_roles() {
    Lab::new().shows(&format!("survives = 1\n{}", with_app(3, "", "clings")), CRASH, 1, NO_FAILOVER);
}

#[test]
fn a_test_runs_again_while_a_node_stays_away() {
    let (lab, python) = (Lab::new(), super::servers::python());
    let script = "import _socket, sys\nfor host in sys.argv[1:]:\n    link = _socket.socket()\n    link.settimeout(1)\n    \
                  if link.connect_ex((host, 7000)) == 0 and link.recv(1): sys.exit()\nraise TimeoutError('no server')";
    fs::write(lab.0.path().join("ask.py"), script).unwrap();
    let cluster = |hosts| {
        format!(
            "nodes = 2\nsurvives = 1\nnode = './link server'\nrecovery = '10s'\nexpected_errors = ['TimeoutError']\n\
             test = '{python} -IS {{here}}/ask.py {hosts}'"
        )
    };
    lab.shows(&cluster("10.0.0.1 10.0.0.2"), CRASH, 0, "failover: in 1 run,");
    lab.shows(&cluster("10.0.0.1"), CRASH, 1, "no server");
}

#[test]
fn a_node_can_be_cut_off_for_good() {
    let (lab, strand) = (Lab::new(), "Strand = { target = { Replica = 0 }, hears = 0, reaches = 0 }");
    lab.shows(&with_app(3, "survives = 1", "none"), strand, 0, "1 injected fault");
    lab.shows(&with_app(3, "survives = 1", "clings"), strand, 1, STOPPED);
}

#[test]
fn a_silent_connection_stays_silent_while_new_ones_work() {
    let lab = Lab::new();
    lab.shows(&with_app(1, "", "none"), SILENCE, 0, "1 injected fault");
    lab.shows(&with_app(1, "", "clings"), SILENCE, 1, STOPPED);
    lab.shows(&with_app(1, "", "clings"), SILENCE, 1, "went silent for good");
}

#[test]
fn a_node_returns_at_a_new_address_only_if_the_file_allows_it() {
    let (lab, fault) = (Lab::new(), "NewAddress = { target = { Replica = 0 } }");
    let moving = |mistake| format!("new_addresses = true\n{}", with_app(1, "", mistake));
    lab.shows(&moving("none"), fault, 0, "1 injected fault");
    lab.shows(&moving("old-address"), fault, 1, STOPPED);
    lab.shows(&with_app(1, "", "old-address"), fault, 1, "this action took place in no run");
    lab.shows(&moving("{server.address}"), fault, 2, "use host names");
}

#[test]
fn the_kernel_of_a_paused_server_accepts_connections() {
    let (lab, pause) = (Lab::new(), "Pause = { target = { Replica = 0 }, duration = '10s' }");
    lab.shows(&with_app(1, "", "none"), pause, 0, "1 injected fault");
    lab.shows(&with_app(1, "", "late-greeting"), pause, 1, STOPPED);
}

#[test]
fn a_stalled_sync_returns_when_the_fault_ends() {
    let (lab, stall) = (Lab::new(), "StallDisk = { target = { Replica = 0 }, duration = '6s' }");
    lab.shows("node = './stall 70'", stall, 0, "1 injected fault");
    lab.shows("node = './stall 50'", stall, 1, "a job has one owner");
}

#[test]
fn a_driver_that_never_recovers_is_red_unless_it_only_lacks_a_timeout() {
    let (lab, restarted) = (Lab::new(), "the driver works again only after a restart");
    lab.shows(&with_driver("none"), KILL, 0, "1 injected fault");
    lab.shows(&with_driver("gives-up"), KILL, 1, restarted);
    lab.shows(&(with_driver("gives-up") + "driver_may_fail = true"), KILL, 0, "in 1 run, vopr replaced a driver");
    lab.shows(&with_driver("none 0"), SILENCE, 0, "in 1 run, vopr replaced a driver that waited on a lost connection");
    lab.shows(&with_driver("clings"), SILENCE, 1, restarted);
    lab.shows(&with_driver("sulks"), SILENCE, 1, restarted);
}

#[test]
fn a_core_that_serves_no_driver_is_not_blamed_on_the_first_one() {
    let cluster = with_driver("none").replace("nodes = 1", "nodes = 2\nsurvives = 1");
    Lab::new().shows(&cluster, CRASH, 1, NO_FAILOVER);
}

#[test]
fn a_driver_that_stays_with_a_dead_server_is_not_blamed_on_the_core() {
    let (lab, keys) = (Lab::new(), "nodes = 3\nsurvives = 1\nenvironment.SERVERS = '3'");
    lab.shows(
        &with_driver("clings").replace("nodes = 1", keys),
        CRASH,
        1,
        "the driver works again only after a restart",
    );
    let file = &kmb_files(&lab.0.path().join("failures"))[0];
    let story = stdout(vopr(lab.0.path(), "explain --system cluster.toml").arg(file), 0);
    assert!(story.contains("the driver is replaced, ") && !story.contains("has the other end"), "{story}");
}

#[test]
fn a_late_recovery_fails_unless_the_file_allows_its_time() {
    let lab = Lab::new();
    lab.shows(&with_driver("dawdles"), KILL, 1, "raise `recovery`");
    lab.shows(&(with_driver("dawdles") + "recovery = '60s'"), KILL, 1, "liveness");
    lab.shows(&(with_driver("dawdles") + "recovery = '150s'"), KILL, 0, "1 run: 1 passed");
}

#[test]
fn a_promise_that_cannot_be_kept_is_an_error() {
    Lab::new().shows(&with_app(3, "survives = 3", "none"), KILL, 2, "`survives` needs `nodes`, and must be less");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_search_finds_the_mistakes_that_need_a_lasting_fault() {
    let search = "fuzz --system cluster.toml --seed 1 --jobs 1 --no-minimize --stop-on-first --runs";
    let moving = |cluster| format!("new_addresses = true\n{cluster}");
    Lab::new().says(&moving(with_app(3, "survives = 1", "none")), &format!("{search} 60"), 0, "failover: in");
    for (cluster, words) in [
        (with_app(1, "", "clings"), STOPPED),
        (moving(with_app(1, "", "old-address")), STOPPED),
        (with_app(1, "", "late-greeting"), STOPPED),
        (with_app(3, "survives = 1", "retries-refusals"), NO_FAILOVER),
        (with_app(3, "survives = 1", "awaits-greeting"), NO_FAILOVER),
        ("node = './stall 50'\ndisk_errors = false".into(), "a job has one owner"),
    ] {
        Lab::new().says(&cluster, &format!("{search} 200"), 1, words);
    }
}
