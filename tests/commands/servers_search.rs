//! What a search of servers sees, and the situations that it makes.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use super::servers::python;
use crate::support::{directory, fix_runs, json, kmb_files, stdout, vopr};

/// Writes a cluster file in which `RUN` stands for this script.
pub(super) fn write(here: &Path, script: &str, cluster: &str) {
    fs::write(here.join("node.py"), script).expect("a file");
    let cluster = cluster.replace("RUN", &format!("{} -IS {{here}}/node.py", python()));
    fs::write(here.join("cluster.toml"), cluster).expect("a file");
}

const RUN: &str = "run --system cluster.toml --seed 1 --jobs 1";

/// For each request, it logs a line and syncs a file. The arguments are the names of the lines and those of the files.
const TALKER: &str = concat!(
    include_str!("quick_json.py"),
    "import itertools, os, sys
lines, files = (itertools.cycle(names.split(',')) for names in sys.argv[1:])
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    os.write(2, f'INFO {next(lines)} {body[\"msg_id\"]}\\n'.encode())
    os.fsync(os.open(next(files), os.O_CREAT | os.O_WRONLY))
    reply = {'type': body['type'] + '_ok', 'echo': body.get('echo'), 'in_reply_to': body['msg_id']}
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)"
);

#[test]
fn log_lines_kinds_of_files_and_elections_are_states_and_their_numbers_are_not() {
    let states = |arguments: &str, more: &str| {
        let here = directory();
        let cluster = format!("nodes = 1\nmaelstrom = true\nworkload = 'echo'\nnode = 'RUN {arguments}'\n{more}");
        write(here.path(), TALKER, &cluster);
        let report = json(&mut vopr(here.path(), &format!("{RUN} --scenario baseline --runs 1 --coverage --json")), 0);
        report["scenarios"][0]["states"].as_u64().expect("a count")
    };
    let plain = states("a,a,a log.1,log.1,log.1", "");
    assert_eq!(states("a,a,a log.1,log.2,log.3", ""), plain);
    assert_eq!(states("a,b,c log.1,log.1,log.1", ""), plain + 2);
    assert_eq!(states("a,a,a log.1,wal.1,old.1", ""), plain + 2);
    assert!(states("a,a,a log.1,log.1,log.1", "observations.leads = 'INFO'") > plain + 1);

    // `signals` leaves out what it does not name.
    let only_logs = |arguments| states(arguments, "signals = ['logs']");
    let few = only_logs("a,a,a log.1,log.1,log.1");
    assert!(few < plain);
    assert_eq!(only_logs("a,b,c log.1,wal.1,old.1"), few + 2);
    assert_eq!(states("a,b,c log.1,wal.1,old.1", "signals = []"), few - 1);
}

#[test]
fn a_run_that_passes_can_be_saved_and_shows_its_logs() {
    let here = directory();
    write(here.path(), TALKER, "nodes = 1\nmaelstrom = true\nworkload = 'echo'\nnode = 'RUN hello log'");
    let saved = vopr(here.path(), &format!("{RUN} --scenario baseline --runs 3 --save-passed")).assert().success();
    let told = String::from_utf8_lossy(&saved.get_output().stderr).into_owned();
    let replay = told.lines().find_map(|line| line.split_once(" repro ")).expect("a command").1;
    let text = stdout(&mut vopr(here.path(), &format!("repro {replay}")), 0);
    let stored = stdout(&mut vopr(here.path(), &format!("show {}", replay.trim_end_matches(" --verbose"))), 0);
    let digest = stored.lines().find_map(|line| line.strip_prefix("digest")).expect("a digest").trim();
    assert!(text.contains("INFO hello") && text.contains(digest), "{text}");
    assert_eq!(kmb_files(&here.path().join("failures/passed")).len(), 1);
}

/// Servers seed their election timeouts with a clock. With equal seeds, every vote is split.
#[test]
fn nodes_that_start_together_read_different_microseconds() {
    let here = directory();
    let script =
        format!("import os, time\nos.write(2, b'seeds %d %d\\n' % (time.time_ns(), time.monotonic_ns()))\n{TALKER}");
    write(here.path(), &script, "nodes = 3\nmaelstrom = true\nworkload = 'echo'\nnode = 'RUN hello log'");
    stdout(&mut vopr(here.path(), &format!("{RUN} --scenario baseline --runs 1 --save-passed")), 0);
    let file = kmb_files(&here.path().join("failures/passed")).remove(0);
    let text = stdout(vopr(here.path(), "repro --system cluster.toml --verbose").arg(file), 0);
    for clock in 0..2 {
        let readings = text.lines().filter_map(|line| line.split_once("| seeds ")?.1.split(' ').nth(clock));
        let micros: BTreeSet<_> = readings.map(|nanos| nanos.parse::<u64>().expect("a number") / 1_000).collect();
        assert_eq!(micros.len(), 3, "{text}");
    }
}

/// A set that the node keeps only in its memory. A file counts its starts.
const FORGETTER: &str = concat!(
    include_str!("quick_json.py"),
    "import sys
elements = []
with open('starts', 'a') as starts: starts.write('.')
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'add': elements.append(body['element'])
    reply = {'type': body['type'] + '_ok', 'value': elements, 'in_reply_to': body['msg_id']}
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)"
);

#[test]
#[ignore = "a sweep, for .ci/run"]
fn the_commands_about_a_failure_of_servers_adapt_to_servers() {
    let here = directory();
    write(here.path(), FORGETTER, "nodes = 1\nmaelstrom = true\nworkload = 'set'\ncrashes = true\nnode = 'RUN'");
    let run = |arguments: &str, code| stdout(&mut vopr(here.path(), arguments), code);
    run(&format!("{RUN} --scenario kill --runs 1 --save-failures"), 1);
    let files = kmb_files(&here.path().join("failures"));
    let file = files[0].display();

    let hint = "name the cluster file with --system";
    let mut old = engine::stored::kmb::Failure::read(&files[0]).expect("a failure");
    old.case.actions[0].what = sim::ActionKind::Kill { target: sim::Target::Primary };
    fs::write(here.path().join("old.kmb"), old.encode().expect("bytes")).expect("a file");
    assert!(run("show old.kmb", 0).contains(hint));
    for arguments in ["old.kmb --system cluster.toml".to_string(), file.to_string()] {
        let shown = run(&format!("show {arguments}"), 0);
        assert!(shown.contains("kill the processes") && !shown.contains(hint), "{shown}");
    }

    let bisect = format!("bisect {file} --system cluster.toml --checkpoint-interval 1000000 --output curve.json");
    assert!(run(&bisect, 0).contains(".kmb --system cluster.toml` explains"));
    let curve = fs::read_to_string(here.path().join("curve.json")).expect("a file");
    assert!(curve.contains(r#""runs":10,"#) && curve.contains("kill the processes"), "{curve}");

    run(&format!("report {file} --system cluster.toml --output report"), 0);
    let starts =
        |moment| fs::read(here.path().join("report/data/node-0").join(moment).join("data/starts")).expect("a file");
    assert_eq!(starts("kill-1"), b".");
    assert!(starts("end").len() > 1);

    run(&format!("known add {file} --system cluster.toml --reason planted"), 0);
    fix_runs(here.path(), "kill", 2);
    let campaign = run("fuzz --system cluster.toml --scenario kill --known known.toml --runs 2 --seed 1", 0);
    assert!(campaign.contains("and no new bug, in 2 runs of cluster.toml\n"), "{campaign}");
}

/// A set in a file, which the node rewrites after 150 ms without a request. With `in-place`, the file is empty meanwhile.
const TIDIER: &str = "import json, os, select, sys, time
def save(name):
    with open(name, 'w') as file: json.dump(elements, file), file.flush(), os.fsync(file.fileno())
def replace():
    save('new'), os.rename('new', 'set'), os.fsync(os.open('.', os.O_RDONLY))
elements = json.loads(open('set').read() or '[]') if os.path.exists('set') else []
requests, is_tidy = os.fdopen(0, 'rb', buffering=0), True
while True:
    if not is_tidy and not select.select([0], [], [], 0.15)[0]:
        if sys.argv[1] == 'in-place': os.truncate('set', 0), os.fsync(os.open('set', os.O_RDONLY))
        time.sleep(0.1), replace()
        is_tidy = True
    message = json.loads(requests.readline())
    body = message['body']
    if body['type'] == 'add': elements.append(body['element']), replace(); is_tidy = False
    reply = {'type': body['type'] + '_ok', 'value': elements, 'in_reply_to': body['msg_id']}
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)";

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_crash_of_an_idle_node_shows_a_cleanup_that_is_not_atomic() {
    for (how, code) in [("in-place", 1), ("by-rename", 0)] {
        let here = directory();
        let cluster = format!("nodes = 1\nmaelstrom = true\nworkload = 'set'\ncrashes = true\nnode = 'RUN {how}'");
        write(here.path(), TIDIER, &cluster);
        let text = stdout(&mut vopr(here.path(), &format!("{RUN} --scenario idle --runs 20")), code);
        assert_eq!(text.contains("signature: set: "), code == 1, "{text}");
    }
}

/// A set that no node syncs. The client writes what it has added or read to all nodes that it names, before it replies.
const UNSYNCED: &str = concat!(
    include_str!("quick_json.py"),
    "import os, _socket as socket, sys
if sys.argv[1] == 'node':
    port = socket.socket(type=socket.SOCK_DGRAM)
    port.bind(('', 7))
    file = open('set', 'a+', errors='replace')
    file.seek(0)
    elements = {int(line[1:]) for line in file.read().split('>')[:-1] if line[:1] == '<' and line[1:].isdigit()}
    while True:
        text, source = port.recvfrom(9999)
        file.write(''.join(f'<{new}>' for new in set(json.loads(text)) - elements)), file.flush()
        elements.update(json.loads(text))
        port.sendto(json.dumps(list(elements)).encode(), source)
def exchange(elements):
    union = set()
    for host in sys.argv[2].split(','):
        port = socket.socket(type=socket.SOCK_DGRAM)
        port.sendto(json.dumps(elements).encode(), (host, 7))
        union.update(json.loads(port.recv(9999)))
    return list(union)
for line in sys.stdin:
    request = json.loads(line)
    elements = [request['element']] if request['type'] == 'add' else exchange([])
    exchange(elements)
    print(json.dumps({'type': request['type'] + '_ok', 'value': elements}), flush=True)"
);

#[test]
#[ignore = "a sweep, for .ci/run"]
fn power_failures_of_a_minority_spare_what_all_nodes_have_and_not_what_one_has() {
    for (power_loss, hosts, code) in
        [("'minority'", "{addresses}", 0), ("true", "{addresses}", 1), ("'minority'", "n0", 1)]
    {
        let here = directory();
        let cluster = format!(
            "nodes = 3\nworkload = 'set'\npower_loss = {power_loss}\ndisk_errors = false\nspeed = 1\ntimeout = '100ms'
            node = 'RUN node'\nclient = 'RUN client {hosts}'"
        );
        write(here.path(), UNSYNCED, &cluster);
        let text = stdout(&mut vopr(here.path(), &format!("{RUN} --scenario power_loss --runs 6")), code);
        assert_eq!(text.contains("signature: set: "), code == 1, "{text}");
    }
}
