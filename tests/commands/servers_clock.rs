//! The clock of servers and the kind of their crashes are settings of a case, and all output is on that clock.

use std::fs;
use std::path::{Path, PathBuf};

use super::servers_search::write;
use crate::support::{directory, json, kmb_files, stdout, vopr};

/// The first answer takes a second, which counts as a slow election.
const SLOW: &str = "import json, os, sys, time
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'echo' and not os.path.exists('elected'):
        time.sleep(1)
        open('elected', 'w').close()
    reply = {'type': body['type'] + '_ok', 'echo': body.get('echo'), 'in_reply_to': body['msg_id']}
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)";
const CLUSTER: &str = "nodes = 2\nmaelstrom = true\nworkload = 'echo'\ncrashes = true\nnode = 'RUN'";

/// The saved run of a scenario file.
fn passed(here: &Path, scenario: &str) -> PathBuf {
    fs::write(here.join("scenario.toml"), scenario).expect("a file");
    let _ = fs::remove_dir_all(here.join("failures"));
    let run = "run --system cluster.toml --scenario-file scenario.toml --seed 1 --jobs 1 --runs 1 --save-passed";
    stdout(&mut vopr(here, run), 0);
    kmb_files(&here.join("failures/passed")).remove(0)
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn the_name_and_the_description_of_an_export_change_no_fault_and_no_time() {
    let here = directory();
    let here = here.path();
    write(here, SLOW, CLUSTER);
    // The replay gets its settings from the saved file.
    let replayed = |scenario: &str| {
        let file = passed(here, scenario);
        let shown = json(vopr(here, "show --system cluster.toml --events --json").arg(file), 0);
        ["digest", "actions", "events"].map(|key| shown[key].clone())
    };
    let export = stdout(&mut vopr(here, "scenarios --export power_loss"), 0);
    let renamed = export.replace("name = \"power_loss\"", "name = \"mine\"");
    let original = replayed(&export);
    assert!(replayed(&renamed) == original, "the name");
    assert!(replayed(&export.replace("Machines lose", "Nodes lose")) == original, "the description");
    assert!(replayed(&renamed.replace("paced = true", "paced = false"))[1] != original[1], "`paced`");
    let what = "{ Crash = { target = { Replica = 1 }, down = '5ms' } }";
    let crashes: Vec<_> =
        (10..22).map(|at| format!("[[actions]]\nwhen = {{ At = '{at}0ms' }}\nwhat = {what}\n")).collect();
    let crashing = renamed.clone() + &crashes.concat();
    assert!(replayed(&crashing.replace("kills = false", "kills = true"))[2] != replayed(&crashing)[2], "`kills`");

    // Files of earlier releases have only their names.
    let stated = "[servers]\npaced = true\nkills = false\n";
    assert!(replayed(&export.replace(stated, "")) == original, "an earlier export");
    assert!(replayed(&renamed.replace(stated, ""))[1] != original[1], "an earlier file of the user");
}

#[test]
fn a_saved_run_has_the_same_times_with_and_without_a_replay() {
    let here = directory();
    write(here.path(), SLOW, &format!("speed = 5\n{CLUSTER}"));
    let scenario = "name = 'mine'\ndescription = ''\n[[actions]]\nwhen = { At = '100ms' }
        what = { Pause = { target = { Replica = 1 }, duration = '30ms' } }";
    let file = passed(here.path(), scenario);
    for (command, expected) in [
        ("show", "at 500 ms: pause replica 1 for 150 ms"),
        ("show --detailed", "at 500 ms: pause replica 1 for 150 ms"),
        ("show --system cluster.toml --events", "at 500 ms: pause node 1 for 150 ms"),
        ("repro --system cluster.toml --verbose", " 650.000 ms"),
        ("timeline --system cluster.toml --show-messages", " 500.000 ms  fault: pause node 1 for 150 ms"),
    ] {
        let text = stdout(vopr(here.path(), command).arg(&file), 0);
        assert!(text.contains(expected), "{command}: {text}");
    }
}
