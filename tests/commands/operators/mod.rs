//! What operators do to servers, and what a campaign has to reach early. Each is shown by a pair.

use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use super::servers_faults::{RUN, scenario};
use super::servers_search::write;
use crate::support::{directory, kmb_files, vopr};

const FUZZ: &str = "fuzz --system cluster.toml --seed 1 --jobs 1 --no-minimize";
const COMMANDS: &str = "admin.compact = './plant ask c'\nadmin.scrub = './plant ask s'";
const UPGRADE: &str = "upgrade = './plant serve 2'";
const CLEAN: &str = "upgrade = './plant serve 2'\nupgrade_needs_clean_stop = true";
const ALL_UPGRADED: (&str, &str) = ("At = '300ms'", "RollingUpgrade = { target = { Replica = 0 }, count = 2 }");

/// Two nodes with this mistake and these keys.
fn plant(mistake: &str, keys: &str) -> TempDir {
    let (here, source) = (directory(), concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/commands/operators/plant.c"));
    assert!(Command::new("cc").args(["-w", source, "-o", "plant"]).current_dir(&here).status().unwrap().success());
    let nodes = "nodes = 2\nworkload = 'echo'\nclient = './plant client'\ndisk_errors = false\nfunctions = false";
    let node = if keys.contains("node = ") { "" } else { "node = './plant serve 1'" };
    let text = format!("{nodes}\n{node}\nrecovery = '5s'\nenvironment.MISTAKE = '{mistake}'\n{keys}");
    fs::write(here.path().join("cluster.toml"), text).unwrap();
    here
}

/// Returns all that the command prints.
#[track_caller]
fn says(here: &Path, command: &str, code: i32, words: &str) -> String {
    let output = vopr(here, command).output().unwrap();
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(output.status.code() == Some(code) && text.contains(words), "{text}");
    text
}

#[test]
fn the_first_runs_of_a_campaign_restart_interrupt_and_overlap_each_command() {
    for mistake in ["reload", "leftover", "catch-up", "overlap"] {
        let fuzz = format!("{FUZZ} --runs 30 --stop-on-first");
        says(plant(mistake, COMMANDS).path(), &fuzz, 1, &format!("property: {mistake}"));
    }
    says(plant("none", COMMANDS).path(), &format!("{FUZZ} --runs 30"), 0, "the command `scrub` succeeded");
}

#[test]
fn two_commands_of_a_scenario_file_overlap() {
    let run = |name| format!("Admin = {{ name = '{name}', target = {{ Replica = 0 }} }}");
    for (second, code) in [("At = '300ms'", 1), ("At = '900ms'", 0)] {
        let here = plant("overlap", COMMANDS);
        scenario(here.path(), &[("At = '300ms'", &run("compact")), (second, &run("scrub"))]);
        says(here.path(), RUN, code, if code == 1 { "property: overlap" } else { "1 passed" });
    }
}

#[test]
fn the_kill_of_one_process_shows_a_worker_that_outlives_its_server() {
    // A shell is never the victim, since its server would keep the lock.
    let behind_a_shell = "node = '{here}/plant serve 1; exit $?'";
    for (mistake, keys, kill, code) in [
        ("orphan", "", "KillOne", 1),
        ("orphan", behind_a_shell, "KillOne", 1),
        ("orphan", "", "Restart", 0),
        ("none", "", "KillOne", 0),
        ("none", behind_a_shell, "KillOne", 0),
    ] {
        let here = plant(mistake, keys);
        scenario(here.path(), &[("At = '300ms'", &format!("{kill} = {{ target = {{ Replica = 0 }} }}"))]);
        let run = RUN.replace("--runs 1", "--runs 6 --no-minimize");
        says(here.path(), &run, code, if code == 1 { "last ended with exit code 3" } else { "6 passed" });
    }
}

#[test]
fn a_campaign_kills_one_process_of_a_node() {
    let search = "fuzz --system cluster.toml --runs 100 --seed 1 --stop-on-first --no-minimize";
    says(plant("orphan", "").path(), search, 1, "exit code 3");
}

#[test]
fn an_upgrade_that_needs_a_clean_stop_gets_one_whatever_hits_the_node() {
    let run = RUN.replace("--runs 1", "--runs 6 --no-minimize");
    let here = plant("none", UPGRADE);
    scenario(here.path(), &[ALL_UPGRADED]);
    says(here.path(), &run, 1, "the node was killed before its upgrade");

    // The stop takes a while, so that the faults come amid it.
    let here = plant("none", &format!("{CLEAN}\nstop = 'sleep 0.4; {{here}}/plant ask q'"));
    let single = ("At = '300ms'", "Upgrade = { target = { Replica = 0 } }");
    for fault in ["Restart = { target = { Replica = 0 } }", "Crash = { target = { Replica = 0 }, down = '50ms' }"] {
        for upgrade in [ALL_UPGRADED, single] {
            scenario(here.path(), &[upgrade, ("At = '600ms'", fault)]);
            says(here.path(), &run, 0, "6 passed");
        }
    }
}

#[test]
fn a_node_stops_by_the_signal_or_the_command_of_its_file() {
    for (stop, code, words) in [
        ("", 2, "the servers do not end after SIGTERM"),
        ("stop = 'SIGKILL'\n", 2, "`stop` is a command, or one of SIGHUP, SIGINT"),
        ("stop = 'true'\n", 2, "the servers do not end after `stop`"),
        ("stop = 'SIGINT'\n", 0, "an upgrade of all nodes was carried out"),
        ("stop = './plant ask q'\n", 0, "an upgrade of all nodes was carried out"),
    ] {
        let here = plant("deaf", &format!("{stop}{CLEAN}"));
        scenario(here.path(), &[ALL_UPGRADED]);
        says(here.path(), RUN, code, words);
    }
}

#[test]
fn an_upgrade_is_finished_once_all_nodes_have_it_unless_it_is_rolled_back() {
    let here = plant("none", &format!("{CLEAN}\nrollback = true\nfinish_upgrade = './plant ask f'"));
    let of_one = ("At = '300ms'", "RollingUpgrade = { target = { Replica = 0 }, count = 1 }");
    let back = ("At = '300ms'", "RollBack = {}");
    for (actions, count) in [(&[ALL_UPGRADED][..], 1), (&[of_one], 0), (&[ALL_UPGRADED, back], 0)] {
        scenario(here.path(), actions);
        let _ = fs::remove_dir_all(here.path().join("failures"));
        let text = super::servers_faults::replayed(here.path());
        assert_eq!(text.matches("runs `finish_upgrade`").count(), count, "{text}");
    }
    says(plant("none", &format!("{CLEAN}\nfinish_upgrade = 'false'")).path(), FUZZ, 2, "`finish_upgrade`");
}

/// Registers and lists. `full` drops its oldest key when it gets a seventh one, and `few` knows only the first keys.
const TABLE: &str = concat!(
    include_str!("../quick_json.py"),
    "import sys
table = {}
def put(key, value):
    if sys.argv[1] == 'full' and key not in table and len(table) == 6: del table[next(iter(table))]
    if sys.argv[1] != 'few' or key < 5: table[key] = value
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
    if body['type'] == 'write': put(body['key'], body['value'])
    if body['type'] == 'read': reply['value'] = table.get(body['key'])
    for step in body.get('txn', []):
        if step[0] == 'append': put(step[1], table.get(step[1], []) + [step[2]])
        else: step[2] = table.get(step[1])
        reply['txn'] = body['txn']
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)"
);

#[test]
fn workloads_move_on_to_new_keys_and_read_the_old_ones_in_the_end() {
    for workload in ["'register'\noperations = ['read', 'write']", "'transactions'"] {
        for (mistake, keys, code, words) in [
            ("full", "", 1, "signature: "),
            ("full", "new_keys = false", 0, "passed"),
            ("none", "", 0, "passed"),
            ("few", "", 2, "or set `new_keys = false`"),
            ("few", "new_keys = false", 0, "passed"),
        ] {
            let here = directory();
            let cluster = format!("nodes = 1\nmaelstrom = true\ncalm = '100ms'\nworkload = {workload}");
            write(here.path(), TABLE, &format!("{cluster}\nnode = 'RUN {mistake}'\n{keys}"));
            says(
                here.path(),
                "run --system cluster.toml --scenario pause --seed 1 --runs 4 --no-minimize",
                code,
                words,
            );
        }
    }
}

#[test]
fn a_stall_is_saved_and_announced_before_it_is_examined() {
    for (later, words) in [
        ("exec sleep 100000", "a much longer wait did not help"),
        ("sleep 200", "the system came back later"),
        // More time would not help a node that ends in the same way again and again.
        ("exit 7", "exit code 7"),
    ] {
        let node =
            format!("node = 'if [ -e started ]; then {later}; fi; touch started; sync; exec {{here}}/plant serve 1'");
        let here = plant("none", &format!("{node}\nrestarts = true"));
        let file = here.path().join("cluster.toml");
        fs::write(&file, fs::read_to_string(&file).unwrap().replace("recovery = '5s'", "")).unwrap();
        let text = says(here.path(), &format!("{FUZZ} --runs 5 --stop-on-first"), 1, words);
        assert_eq!(text.contains("a much longer wait did not help"), later.contains("exec"), "{text}");
        let [file] = &kmb_files(&here.path().join("failures"))[..] else { panic!("{text}") };
        let is_first = |line: &str| line.contains("the servers have a liveness failure");
        let announcement = text.lines().find(|line| is_first(line) || line.contains("found a failure")).unwrap();
        assert!(is_first(announcement) && announcement.contains(file.file_name().unwrap().to_str().unwrap()), "{text}");
    }
}
