//! The named actions of servers. Each is proven by a pair: a node with the mistake fails, and one without it passes.

use std::fs;
use std::path::Path;

use super::servers_search::write;
use crate::support::{directory, kmb_files, stdout, vopr};

pub(super) const RUN: &str = "run --system cluster.toml --scenario-file mine.toml --seed 1 --jobs 1 --runs 1";

/// Writes a scenario file with these pairs of `when` and `what`.
pub(super) fn scenario(here: &Path, actions: &[(&str, &str)]) {
    let action = |(when, what): &(&str, &str)| format!("[[actions]]\nwhen = {{ {when} }}\nwhat = {{ {what} }}\n");
    let actions: String = actions.iter().map(action).collect();
    let workload = "workload = { clients = 2, requests = 20, think_max = '40ms' }";
    let text = format!("name = 'mine'\ndescription = 'd'\nheal_at = '2s'\n{workload}\n{actions}");
    fs::write(here.join("mine.toml"), text).expect("a file");
}

/// A set whose reads come from its file. The argument names a mistake.
const JOURNAL: &str = concat!(include_str!("quick_json.py"), "import os, signal, sys
mistake, journal = sys.argv[1], os.open('journal', os.O_RDWR | os.O_CREAT | os.O_APPEND)
def shut_down(*_):
    if mistake == 'shutdown': os.ftruncate(journal, 0)
    os._exit(0)
signal.signal(signal.SIGTERM, shut_down)
def append(record):
    try:
        if os.write(journal, record) < len(record) and mistake != 'short': os._exit(1)
        os.fsync(journal)
    except OSError:
        if mistake != 'error': raise
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'add': append(b'<%d>' % body['element'])
    records = (record.split(b'>') for record in os.pread(journal, 1 << 20, 0).split(b'<'))
    value = [int(record[0]) for record in records if len(record) > 1]
    print(json.dumps({'dest': message['src'], 'body': {'type': body['type'] + '_ok', 'value': value, 'in_reply_to': body['msg_id']}}), flush=True)");

const SINGLE: &str =
    "nodes = 1\nmaelstrom = true\nworkload = 'set'\ncrashes = true\npower_loss = false\ncalm = '100ms'";

#[test]
fn a_failed_call_and_a_clean_shutdown_show_their_mistakes() {
    for (mistake, what) in [
        ("error", "DiskFull = { target = 'Primary', duration = '1s' }"),
        ("error", "NoSpace = { target = 'Primary' }"),
        ("error", "IoError = { target = 'Primary' }"),
        ("short", "ShortWrite = { target = 'Primary' }"),
        ("shutdown", "Terminate = { target = 'Primary' }"),
    ] {
        for (mistake, code) in [(mistake, 1), ("none", 0)] {
            let here = directory();
            write(here.path(), JOURNAL, &format!("{SINGLE}\nnode = 'RUN {mistake}'"));
            scenario(here.path(), &[("At = '80ms'", what)]);
            let text = stdout(&mut vopr(here.path(), RUN), code);
            assert_eq!(text.contains("signature: set: "), code == 1, "{what}: {text}");
        }
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_campaign_finds_a_mistake_of_the_shutdown_unless_nodes_promise_no_restart() {
    for (promise, code) in [("crashes = true", 1), ("crashes = false", 0)] {
        let here = directory();
        let cluster = SINGLE.replace("crashes = true", promise);
        write(here.path(), JOURNAL, &format!("{cluster}\nnode = 'RUN shutdown'"));
        let fuzz = "fuzz --system cluster.toml --runs 60 --seed 2 --stop-on-first --no-minimize";
        assert_eq!(stdout(&mut vopr(here.path(), fuzz), code).contains(" set: "), code == 1);
    }
}

#[test]
fn servers_that_ignore_sigterm_are_killed_and_restarted() {
    let here = directory();
    let deaf = JOURNAL.replace("SIGTERM, shut_down", "SIGTERM, signal.SIG_IGN");
    write(here.path(), &deaf, &format!("{SINGLE}\nnode = 'RUN none'"));
    scenario(
        here.path(),
        &[("At = '80ms'", "Terminate = { target = 'Primary' }"), ("At = '1s'", "Burst = { client = 0, requests = 1 }")],
    );
    let text = replayed(here.path());
    assert!(text.contains("have not ended in time, and are killed") && text.contains("restarted"), "{text}");
}

/// All that a run of the scenario file prints. It has to pass.
pub(super) fn replayed(here: &Path) -> String {
    stdout(&mut vopr(here, &format!("{RUN} --save-passed")), 0);
    let file = kmb_files(&here.join("failures/passed")).remove(0);
    stdout(vopr(here, "repro --system cluster.toml --verbose").arg(file), 0)
}

/// A counter on a machine of its own. With `again`, the client repeats an addition whose connection has broken.
const ADDER: &str = concat!(include_str!("quick_json.py"), "import _socket, sys
if sys.argv[1] == 'server':
    port, total = _socket.socket(), 0
    port.bind(('', 7)), port.listen()
    while True:
        link = _socket.socket(fileno=port._accept()[0])
        total += int.from_bytes(link.recv(8, _socket.MSG_WAITALL), 'big')
        try: link.send(total.to_bytes(8, 'big'))
        except ConnectionResetError: pass
        link.close()
def add(delta):
    link = _socket.socket()
    link.connect(('10.0.0.1', 7)), link.send(delta.to_bytes(8, 'big'))
    return int.from_bytes(link.recv(8, _socket.MSG_WAITALL), 'big')
for line in sys.stdin:
    request = json.loads(line)
    try: reply = {'type': request['type'] + '_ok', 'value': add(request.get('delta', 0))}
    except ConnectionResetError:
        reply = {'type': request['type'] + '_ok', 'value': add(request.get('delta', 0))} if sys.argv[1] == 'again' else {'type': 'error', 'code': 13}
    print(json.dumps(reply), flush=True)");

#[test]
fn a_reset_connection_shows_a_client_that_repeats_an_addition() {
    for (client, code) in [("again", 1), ("once", 0)] {
        let here = directory();
        let cluster = format!(
            "workload = 'counter'\ncalm = '100ms'\nroles.db = {{ node = 'RUN server', serves = false }}
            roles.app = {{ node = 'sleep infinity', client = 'RUN {client}' }}"
        );
        write(here.path(), ADDER, &cluster);
        scenario(here.path(), &[("At = '50ms'", "ResetConnection = { target = { Replica = 0 } }"); 6]);
        let text = stdout(&mut vopr(here.path(), RUN), code);
        assert_eq!(text.contains("signature: counter: "), code == 1, "{text}");
    }
}

/// n0 sends numbered datagrams to n1, which logs them. A second thread of n0 logs, too.
const COUNTING: &str = "import _socket, _thread, os, sys, time
port = _socket.socket(type=_socket.SOCK_DGRAM)
port.bind(('', 7))
while sys.argv[1] == '1': os.write(2, b'got %s\\n' % port.recv(99))
def beat():
    while True: time.sleep(0.01), os.write(2, b'beat\\n')
_thread.start_new_thread(beat, ())
for number in range(999): time.sleep(0.01), port.sendto(b'tick %d' % number, ('10.0.0.2', 7))";

#[test]
#[ignore = "a sweep, for .ci/run"]
fn one_message_is_lost_or_late_and_one_thread_is_held_while_the_other_goes_on() {
    let lines = |what: &str| {
        let here = directory();
        write(here.path(), COUNTING, "nodes = 2\nnode = 'RUN {id}'\ndriver = 'sleep infinity'\nfinal = 'true'");
        let site = "Site = { name = 'before the send of `tick` from UDP port 7', count = 3 }";
        scenario(here.path(), &[(site, what)]);
        let text = replayed(here.path());
        let printed = text.lines().filter_map(|line| Some(line.split_once("| ")?.1.to_string()));
        printed.filter(|line| line == "beat" || line.starts_with("got")).collect::<Vec<_>>()
    };
    let ticks = |what: &str| {
        let numbers: Vec<u32> =
            lines(what).iter().filter_map(|line| line.strip_prefix("got tick ")?.parse().ok()).collect();
        numbers.iter().take(6).map(|number| number - numbers[0]).collect::<Vec<_>>()
    };
    assert_eq!(ticks("DropMessage = { target = 'Subject' }"), [0, 1, 3, 4, 5, 6]);
    assert_eq!(ticks("DelayMessage = { target = 'Subject', duration = '25ms' }"), [0, 1, 3, 4, 2, 5]);
    let held = lines("HoldThread = { target = 'Subject', duration = '200ms' }");
    let longest = held.split(|line| line != "beat").map(<[_]>::len).max();
    assert!((19..=22).contains(&longest.unwrap_or(0)), "{held:?}");
}

#[test]
fn a_stored_command_keeps_its_meaning_when_the_file_gets_another_one() {
    let here = directory();
    let cluster = |admin: &str| {
        format!("{SINGLE}\nnode = 'RUN none'\n[admin]\n{admin}compact = 'echo compacted'\ndefrag = 'echo defragmented'")
    };
    write(here.path(), JOURNAL, &cluster(""));
    scenario(
        here.path(),
        &[
            ("At = '50ms'", "Admin = { name = 'compact', target = 'Primary' }"),
            ("At = '90ms'", "Tune = { draws = 10 }"),
        ],
    );
    replayed(here.path());
    let file = kmb_files(&here.path().join("failures/passed")).remove(0);
    write(here.path(), JOURNAL, &cluster("backup = 'echo saved'\n"));
    let text = stdout(vopr(here.path(), "repro --system cluster.toml --verbose").arg(&file), 0);
    assert!(
        text.contains("admin: compacted") && text.contains("admin: defragmented") && !text.contains("admin: saved"),
        "{text}"
    );
    let shown = stdout(vopr(here.path(), "show").arg(file), 0);
    assert!(shown.contains("run `compact` on the primary") && shown.contains("run `defrag` on replica 0"), "{shown}");
}

#[test]
fn without_a_leader_faults_reach_every_role_that_is_not_exempt() {
    let worker = "test -e begun && echo 'vopr always 0 it starts once' >&2; touch begun; sync; sleep infinity";
    for (key, code) in [("", 1), ("faults = false", 0)] {
        let here = directory();
        let cluster = format!(
            "driver = 'sleep infinity'\nfinal = 'true'\nroles.store.node = 'sleep infinity'\n[roles.worker]\nnode = \"{worker}\"\n{key}"
        );
        fs::write(here.path().join("cluster.toml"), cluster).expect("a file");
        let run = "run --system cluster.toml --scenario kill --scenario power_loss --scenario mixed --seed 1 --runs 6";
        let text = stdout(&mut vopr(here.path(), run), code);
        assert_eq!(text.contains("it starts once"), code == 1, "{text}");
    }
}

#[test]
fn a_library_skips_the_actions_of_servers_and_that_is_no_pass() {
    let here = directory();
    scenario(here.path(), &[("At = '50ms'", "NoSpace = { target = 'Primary' }")]);
    let text = stdout(&mut vopr(here.path(), "run --scenario-file mine.toml --seed 1 --runs 20"), 1);
    assert!(text.contains("this action took place in no run"), "{text}");
}
