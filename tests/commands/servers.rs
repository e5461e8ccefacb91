//! Unmodified servers through the command line, with the example in Python. `scripts/servers` has Redis and tokio.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use predicates::str::contains;

use crate::support::{directory, fix_runs, json, kmb_files, stdout, vopr};

const NODE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/servers/maelstrom/node.py");

/// The binary, since `python3` may be a script.
pub(super) fn python() -> String {
    static PYTHON: LazyLock<String> = LazyLock::new(|| {
        let python = Command::new("python3").args(["-ISc", "import sys; print(sys.executable)"]).output();
        String::from_utf8(python.expect("Python 3").stdout).expect("text").trim().into()
    });
    PYTHON.clone()
}

/// Writes the file of a cluster whose nodes are Python with these arguments.
fn cluster(folder: &Path, name: &str, arguments: &[&str]) {
    let python = python();
    let node = [&[&*python, "-IS"], arguments].concat();
    fs::write(folder.join(name), format!("node = {node:?}\nmaelstrom = true\ncrashes = false\n")).expect("a file");
}

/// Nearly every seed of this scenario shows the planted bug.
const ISOLATION: &str = "name = 'own'
description = 'Two nodes are cut off in turn.'
heal_at = '2s'
workload = { clients = 6, requests = 150, think_max = '100ms' }
actions = [
    { when = { At = '100ms' }, what = { Isolate = { target = { Replica = 0 }, duration = '800ms' } } },
    { when = { At = '1s' }, what = { Isolate = { target = { Replica = 1 }, duration = '800ms' } } },
]";

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_planted_bug_is_found_minimized_and_replayed_and_the_correct_node_passes_the_same_case() {
    let here = directory();
    cluster(here.path(), "planted.toml", &[NODE, "--impatient"]);
    cluster(here.path(), "correct.toml", &[NODE]);
    fs::write(here.path().join("own.toml"), ISOLATION).expect("a file");
    let run =
        "run --system planted.toml --scenario-file own.toml --seed 1 --iterations 1 --save-failures --no-minimize";
    let text = stdout(&mut vopr(here.path(), run), 1);
    assert!(text.contains("no order explains the answers") && text.contains(".kmb --system planted.toml"), "{text}");
    let file = &kmb_files(&here.path().join("failures"))[0];
    stdout(vopr(here.path(), "minimize --system planted.toml --time 3s --output small.kmb").arg(file), 0);
    let text = stdout(&mut vopr(here.path(), "repro small.kmb --system=planted.toml --verbose"), 1);
    assert!(text.contains("the same violation and the same digest") && text.contains("| read of key "), "{text}");
    stdout(vopr(here.path(), "repro small.kmb --other-seeds 2").env("VOPR_SYSTEM", "correct.toml"), 0);
    vopr(here.path(), "repro small.kmb").assert().code(2).stderr(contains("name the file of its cluster"));
}

#[test]
fn what_cannot_be_run_is_refused_at_once() {
    let here = directory();
    cluster(here.path(), "refused.toml", &["-c", "import os; os.pipe2(os.O_DIRECT)"]);
    cluster(here.path(), "talks.toml", &["-c", "print('hello', flush=True); input(); input()"]);
    fs::write(here.path().join("wrong.toml"), "\nnodes = 'three'").expect("a file");
    fs::write(here.path().join("absent.toml"), "node = ['./absent']\nmaelstrom = true").expect("a file");
    for (file, words) in [
        ("refused.toml", "`pipe2` with O_DIRECT, which is not simulated"),
        ("talks.toml", "a node printed `hello`, which is no message"),
        ("wrong.toml", "wrong.toml: line 2: invalid type"),
        ("absent.toml", "absent is no file"),
        ("none.toml", "none.toml"),
    ] {
        vopr(here.path(), &format!("fuzz --runs 1 --system {file}")).assert().code(2).stderr(contains(words));
    }
}

#[test]
fn a_node_that_ends_is_a_finding_with_its_error_unless_it_restarts_or_has_never_started() {
    let here = directory();
    let run = "run --system ends.toml --scenario baseline --iterations 1 --seed 1";
    cluster(here.path(), "ends.toml", &["-c", "import sys; sys.exit('no port 7')"]);
    vopr(here.path(), run).assert().code(2).stderr(contains("| no port 7")).stderr(contains("n0 does not start"));

    // It ends at its first request, and not after its restart.
    let once = format!(
        "import atexit, json, os
if os.listdir(): exec(open({NODE:?}).read())
os.fsync(os.open('a', os.O_CREAT))
atexit.register(print, 'bye', file=os.sys.stderr)
print(json.dumps({{'dest': json.loads(input())['src'], 'body': {{'type': 'init_ok', 'in_reply_to': 1}}}}), flush=True)
input()
raise KeyError(7)"
    );
    cluster(here.path(), "ends.toml", &["-c", &once]);
    let text = stdout(&mut vopr(here.path(), run), 1);
    assert!(text.contains("no_panic: a node ended with exit code #: KeyError: N"), "{text}");
    let file = here.path().join("ends.toml");
    fs::write(&file, fs::read_to_string(&file).expect("a file") + "restarts = true").expect("a file");
    stdout(&mut vopr(here.path(), run), 0);
}

#[test]
fn a_call_that_is_not_simulated_cuts_a_later_run_off_and_fails_the_command() {
    let here = directory();
    // Only a run with faults sends anything again.
    let text = fs::read_to_string(NODE)
        .expect("a file")
        .replace("    node.resend()", "    node.operations and os.pipe2(os.O_DIRECT)");
    fs::write(here.path().join("node.py"), text).expect("a file");
    cluster(here.path(), "late.toml", &["{here}/node.py"]);
    let run =
        "run --system late.toml --scenario swizzle_clogging --seed 813274733079728634 --iterations 1 --save-failures";
    let text = stdout(&mut vopr(here.path(), run), 1);
    assert!(
        text.contains("1 run was not checked to the end: ") && text.contains("`pipe2`") && text.contains("1 (100.0 %)"),
        "{text}"
    );
    assert!(text.contains("INCONCLUSIVE (unchecked)") && !text.contains("VIOLATED"), "{text}");
    let [file] = &kmb_files(&here.path().join("failures/cut-off"))[..] else { panic!("{text}") };
    let replayed = json(vopr(here.path(), "repro --system late.toml --format json").arg(file), 5);
    assert!(replayed["violation"].is_null() && replayed["result"] == "cut_off", "{replayed}");
}

/// One node, which keeps its keys in a file. Once it has found that file at its start, it does what its argument says.
const AFTER_A_CRASH: &str = concat!(
    include_str!("quick_json.py"),
    "import os, sys
file = os.open('keys', os.O_CREAT | os.O_RDWR)
stored = os.read(file, 99)
wrong, values = stored and sys.argv[1], json.loads(stored or '[null, null, null]')
if wrong == 'refused': os.pipe2(os.O_DIRECT)
while wrong == 'spins': pass
if wrong == 'forgets': values = [None] * 3
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'write':
        values[body['key']] = body['value']
        os.pwrite(file, json.dumps(values).ljust(99).encode(), 0)
        os.fsync(file)
    value = 'garbage' if wrong == 'garbage' else values[body.get('key', 0)]
    reply = {'type': body['type'] + '_ok', 'value': value, 'in_reply_to': body['msg_id']}
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)"
);

/// The other keys of its cluster file.
const OF_THREE_KEYS: &str = "maelstrom = true\nnodes = 1\nnew_keys = false\n";

#[test]
fn an_invalid_reply_is_explained_with_the_call_that_a_crash_has_interrupted() {
    let here = directory();
    let node = [&*python(), "-IS", "{here}/node.py", "garbage"].map(String::from);
    let crash = "{ when = { After = { watch = 'Synced', count = 5, delay = '0ms' } }, what = { PowerLoss = { down = '5ms' } } }";
    for (name, text) in [
        // The crash comes between the two syncs of a write.
        ("node.py", AFTER_A_CRASH.replace("os.fsync(file)", "os.fsync(file); os.fsync(file)")),
        ("own.toml", format!("name = 'own'\ndescription = 'd'\nactions = [{crash}]\n[workload]\nrequests = 30\n")),
        ("cluster.toml", format!("node = {node:?}\n{OF_THREE_KEYS}")),
    ] {
        fs::write(here.path().join(name), text).expect("a file");
    }
    let with =
        |arguments: &str, code| stdout(&mut vopr(here.path(), &format!("{arguments} --system cluster.toml")), code);
    with("run --scenario-file own.toml -n 1 --seed 1 --save-failures --no-minimize", 1);
    let text = with(&format!("explain {}", super::applications::failure(here.path())), 0);
    assert!(text.contains("gets an invalid reply") && text.contains("never learns whether `"), "{text}");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_node_that_misbehaves_after_a_crash_is_never_a_pass_and_fixes_nothing() {
    let here = directory();
    fs::write(here.path().join("node.py"), AFTER_A_CRASH).expect("a file");
    let crash = "{ when = { After = { watch = 'Synced', count = 4, delay = '9ms' } }, what = { PowerLoss = { down = '5ms' } } }";
    let scenario = format!("name = 'own'\ndescription = 'd'\nactions = [{crash}]\n[workload]\nrequests = 30\n");
    fs::write(here.path().join("own.toml"), scenario).expect("a file");
    let with = |wrong: &str, arguments: &str, code| {
        let (python, name) = (python(), format!("{wrong}.toml"));
        let node = [&*python, "-IS", "{here}/node.py", wrong];
        fs::write(here.path().join(&name), format!("node = {node:?}\n{OF_THREE_KEYS}")).expect("a file");
        stdout(&mut vopr(here.path(), &format!("{arguments} --system {name}")), code)
    };
    fix_runs(here.path(), "own", 3);
    let fuzz = "fuzz --scenario-file own.toml --runs 3 --seed 1 --no-minimize";
    assert!(with("garbage", &format!("{fuzz} --output-dir garbage"), 1).contains("a reply does not fit its request"));
    let text = with("refused", &format!("{fuzz} --output-dir refused"), 1);
    assert!(
        text.contains("not checked to the end: ")
            && text.contains("repro refused/cut-off/")
            && !text.contains("passed: "),
        "{text}"
    );

    let text = with("spins", "run --scenario-file own.toml --iterations 1 --seed 1", 1);
    assert!(text.contains("liveness: a process spins for good after a fault"), "{text}");

    with("forgets", "run --scenario-file own.toml --iterations 4 --seed 1 --save-failures --no-minimize", 1);
    assert!(with("garbage", "repro failures", 1).contains("another violation"));
    assert!(!with("refused", "repro failures", 5).contains("fixed"));
    assert!(with("nothing", "repro failures --other-seeds 2", 0).contains("fixed"));
}

#[test]
fn a_write_with_an_unknown_outcome_may_take_effect_late_and_one_that_has_failed_may_not() {
    let here = directory();
    // Every third write is reported as an error, and takes effect right before the fifth request after it.
    let node = "import json, sys
values, late = {}, {}
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message['body']
    values.update(late.pop(number, {}))
    reply = {'type': body['type'] + '_ok', 'value': values.get(body.get('key')), 'in_reply_to': body['msg_id']}
    if body['type'] == 'write' and number % 3 == 0:
        late[number + 5] = {body['key']: body['value']}
        reply.update(type='error', code=int(sys.argv[1]))
    elif body['type'] == 'write':
        values[body['key']] = body['value']
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)";
    fs::write(here.path().join("node.py"), node).expect("a file");
    for (error, code, words) in [("13", 0, "passed"), ("11", 1, "no order explains the answers")] {
        cluster(here.path(), "cluster.toml", &["{here}/node.py", error]);
        let file = here.path().join("cluster.toml");
        fs::write(&file, fs::read_to_string(&file).expect("a file") + "nodes = 1").expect("a file");
        let run = "run --system cluster.toml --scenario baseline --iterations 10 --seed 1";
        assert!(stdout(&mut vopr(here.path(), run), code).contains(words));
    }
}

/// One node, which keeps its keys in a file with a checksum, and replaces that at each write. Its argument names what it gets wrong.
const STORE: &str = "import json, os, sys, zlib
wrong, values = sys.argv[1], {}
if os.path.exists('log'):
    for line in open('log', 'rb').read().split(b'\\n')[:-1]:
        if wrong != 'unchecked' and line[:8] != b'%08x' % zlib.crc32(line[8:]): sys.exit('damaged')
        try: values.update([json.loads(line[8:])])
        except ValueError: pass
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'write':
        values[body['key']] = body['value']
        file = os.open('new', os.O_CREAT | os.O_WRONLY | os.O_TRUNC)
        for text in [json.dumps(pair).encode() for pair in values.items()] + [b'[9, 9]']:
            os.write(file, b'%08x%s\\n' % (zlib.crc32(text), text))
            os.fsync(file)
        os.rename('new', 'log')
        if wrong != 'rename': os.fsync(os.open('.', os.O_RDONLY))
        print('vopr always', int(wrong != 'claim'), 'a key is stored\\tkey', body['key'], file=sys.stderr)
    value = values.get(body.get('key'))
    reply = {'type': body['type'] + '_ok', 'value': value, 'in_reply_to': body['msg_id']}
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)";

/// The report of a few runs of that node with these actions.
fn store(wrong: &str, actions: &str, code: i32) -> String {
    store_with("", wrong, actions, code)
}

fn store_with(more: &str, wrong: &str, actions: &str, code: i32) -> String {
    stdout(&mut vopr(with_store(more, wrong, actions).path(), RUN_STORE), code)
}

const RUN_STORE: &str = "run --system cluster.toml --scenario-file own.toml --iterations 8 --seed 1";

/// A folder with the files of the store and of its scenario.
fn with_store(more: &str, wrong: &str, actions: &str) -> tempfile::TempDir {
    let here = directory();
    fs::write(here.path().join("node.py"), STORE).expect("a file");
    cluster(here.path(), "cluster.toml", &["{here}/node.py", wrong]);
    let file = here.path().join("cluster.toml");
    let settings = fs::read_to_string(&file).expect("a file").replace("crashes = false", "nodes = 1\nchecksums = true");
    fs::write(&file, settings + more).expect("a file");
    let scenario = format!("name = 'own'\ndescription = 'd'\nactions = [{actions}]\n[workload]\nrequests = 30\n");
    fs::write(here.path().join("own.toml"), scenario).expect("a file");
    here
}

const CRASH: &str = "what = { Crash = { target = 'Subject', down = '5ms' } }";

#[test]
fn the_scenarios_about_damage_apply_to_a_cluster_with_checksums() {
    let here = with_store("", "", "");
    let line = "run --system cluster.toml --scenario disk_damage --iterations 1 --seed 1 --format json";
    let output = vopr(here.path(), line).output().expect("it runs");
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(report["scenarios"][0]["runs"], 1, "{report}");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_crash_after_a_rename_shows_that_the_directory_was_not_synced() {
    // The reply leaves before the crash.
    let crash =
        |count| format!("{{ when = {{ After = {{ watch = 'Renamed', count = {count}, delay = '1ms' }} }}, {CRASH} }}");
    let actions = [3, 6, 9].map(crash).join(", ");
    assert!(store("rename", &actions, 1).contains("no order explains the answers"));
    store("nothing", &actions, 0);
    store_with("power_loss = false", "rename", &actions, 0);
}

#[test]
fn a_node_may_stop_at_a_damaged_file_and_may_not_use_it() {
    let when = "when = { After = { watch = 'Renamed', count = 6, delay = '3ms' } }";
    let flip = "what = { BitFlip = { target = 'Subject', zone = 0, record = 0, bit = 112 } }";
    let actions = format!("{{ {when}, {flip} }}, {{ {when}, {CRASH} }}");
    assert!(store("unchecked", &actions, 1).contains("no order explains the answers"));
    store("nothing", &actions, 0);
}

#[test]
fn a_report_has_the_files_around_a_crash_and_replays_in_its_own_folder() {
    let when = "when = { After = { watch = 'Renamed', count = 6, delay = '3ms' } }";
    let flip = "what = { BitFlip = { target = 'Subject', zone = 0, record = 0, bit = 112 } }";
    let here = with_store("", "unchecked", &format!("{{ {when}, {flip} }}, {{ {when}, {CRASH} }}"));
    // The cluster file does not name the module that the node imports.
    fs::write(here.path().join("store.py"), STORE).expect("a file");
    fs::write(here.path().join("node.py"), "import sys; sys.path[:0] = [__file__[:-8]]; import store").expect("a file");
    stdout(&mut vopr(here.path(), &format!("{RUN_STORE} --save-failures --no-minimize")), 1);
    let file = &kmb_files(&here.path().join("failures"))[0];
    let report = json(vopr(here.path(), "report --system cluster.toml --output report --json").arg(file), 0);
    let folder = here.path().join("report");
    let contents = |prefix: &str| -> Vec<_> {
        let names = report["files"].as_array().expect("a list").iter().filter_map(|name| name.as_str());
        names.filter(|name| name.starts_with(prefix)).map(|name| fs::read(folder.join(name)).expect("a file")).collect()
    };
    let (before, after) = (contents("data/node-0/crash-1-before/"), contents("data/node-0/crash-1-after/"));
    assert!(!before.is_empty() && !after.is_empty() && before != after, "a bit has flipped: {report}");
    assert!(!contents("data/node-0/end/").is_empty(), "{report}");
    let readme = fs::read_to_string(folder.join("README.md")).expect("a file");
    assert!(readme.contains("| Python 3."), "{readme}");
    assert!(readme.contains("the damage has changed byte ") && readme.contains(" of /vopr/data/log "), "{readme}");
    assert!(readme.contains("unmodified servers, scenario own: 1 node\n") && !readme.contains("digest"), "{readme}");
    let replay = readme.lines().find_map(|line| line.strip_prefix("    vopr ")).expect("a command");
    fs::remove_file(here.path().join("node.py")).expect("the original");
    assert!(stdout(&mut vopr(&folder, replay), 1).contains("the same digest"));

    let paused = vopr(&folder, &format!("{replay} --break-at 50")).env("TMPDIR", here.path()).assert().code(1);
    let told = String::from_utf8_lossy(&paused.get_output().stderr).into_owned();
    let script = told.lines().find_map(|line| line.split_once(": gdb -q -x ")).expect("a command").1;
    let script = fs::read_to_string(script).expect("a file");
    assert!(script.contains("\nattach ") && script.contains("add-symbol-file \"/"), "{script}");
    paused.stdout(contains("the same digest"));
}

#[test]
fn a_held_thread_shows_a_reply_that_does_not_wait_for_it() {
    let node = "import json, os, queue, sys, threading
values, writes, log = {}, queue.Queue(), os.open('log', os.O_CREAT | os.O_WRONLY)
def apply():
    for body in iter(writes.get, None):
        os.write(log, b'.')
        values[body['key']] = body['value']
        writes.task_done()
threading.Thread(target=apply).start()
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'write': writes.put(body)
    if sys.argv[1] == 'waits': writes.join()
    reply = {'type': body['type'] + '_ok', 'value': values.get(body.get('key')), 'in_reply_to': body['msg_id']}
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)";
    let starve = "{ when = { At = '1ms' }, what = { Starve = { target = { Replica = 0 }, duration = '2s' } } }";
    for (how, actions, code) in [("hurries", "", 0), ("hurries", starve, 1), ("waits", starve, 0)] {
        let here = with_store("", how, actions);
        fs::write(here.path().join("node.py"), node).expect("a file");
        let text = stdout(&mut vopr(here.path(), RUN_STORE), code);
        assert_eq!(text.contains("no order explains the answers"), code == 1, "{text}");
    }
}

#[test]
fn a_node_states_properties_in_lines() {
    let text = store("claim", "", 1);
    assert!(text.contains("property: a key is stored") && text.contains("details = key "), "{text}");
    assert!(text.contains("expected:  the system's own `always` assertion holds"), "{text}");
}

/// Nodes that stand for election one after the other. The winner commits its name, and it alone serves.
const ELECTION: &str = "import json, socket, sys, threading, time
role, me, members = sys.argv[1], sys.argv[2], sys.argv[3].split(',')
port = socket.socket(type=socket.SOCK_DGRAM)
def send(text, hosts):
    for host in hosts: port.sendto(text.encode(), (host, 7))
while role == 'client':
    send(input(), [me])
    print(port.recv(99).decode(), flush=True)
start = time.monotonic()
time.sleep(30 if role == 'slow' else 0.001)
if role == 'punctual' and time.monotonic() > start + 0.002: sys.exit('woken late')
port.bind((me, 7))
threading.Timer(0.1 + 0.05 * members[::-1].index(me), send, ['ask', members]).start()
voted, votes, values = False, 0, {}
while True:
    text, source = port.recvfrom(99)
    if text == b'ask':
        if not voted or role == 'votes-twice': send('vote', source[:1])
        voted = True
    elif text == b'vote':
        votes += 1
        if votes == len(members) // 2 + 1:
            print('INFO elected (term 1)', flush=True)
            send('commit', members)
    elif text == b'commit':
        print('INFO entry 1 is', socket.inet_aton(socket.gethostbyname(me) if role == 'keeps-its-entry' else source[0]).hex(), flush=True)
    else:
        request, reply = json.loads(text), {'type': 'error', 'code': 11}
        if votes > len(members) // 2:
            if request['type'] == 'write': values[request['key']] = request['value']
            reply = {'type': request['type'] + '_ok', 'value': values.get(request['key'])}
        port.sendto(json.dumps(reply).encode(), source)";

/// The report of a run of those nodes without faults, or its error.
fn election(role: &str, settings: &str, code: i32) -> String {
    let (here, python) = (directory(), python());
    fs::write(here.path().join("node.py"), ELECTION).expect("a file");
    let [node, client] = [role, "client"].map(|role| [&*python, "-IS", "{here}/node.py", role, "n{id}", "{members}"]);
    let text = format!("node = {node:?}\nclient = {client:?}\nmember = 'n{{id}}'\n{settings}");
    fs::write(here.path().join("cluster.toml"), text).expect("a file");
    let mut command = vopr(here.path(), "run --system cluster.toml --scenario baseline --iterations 1 --seed 1 -v");
    let output = command.assert().code(code).get_output().clone();
    String::from_utf8(if code == 2 { output.stderr } else { output.stdout }).expect("text")
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn observations_in_the_log_of_a_node_are_judged() {
    let patterns = "[observations]\nleads = 'elected (term {term})'\ncommits = 'entry {index} is {entry}'";
    assert!(election("correct", patterns, 0).contains("no_panic, one_leader, one_log"));
    let text = election("correct", &patterns.replace("elected", "chosen"), 1);
    assert!(text.contains("no_panic, one_log\n") && text.contains("no line matched the pattern `leads`"), "{text}");
    let leads = patterns.rsplit_once('\n').expect("two patterns").0;
    assert!(election("votes-twice", leads, 1).contains("one_leader: two leaders of one term"));
    assert!(election("keeps-its-entry", patterns, 1).contains("one_log: two entries at one index"));
    assert!(!election("keeps-its-entry", "", 0).contains("one_log"), "clients do not see it");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_run_begins_when_a_cluster_that_forms_slowly_is_ready() {
    election("slow", "", 0);
    assert!(election("slow", "startup = '9s'", 2).contains("within 9 s"));
}

#[test]
fn timers_are_late_only_with_slack() {
    election("punctual", "", 0);
    assert!(election("punctual", "slack = 20", 2).contains("woken late"));
}

#[test]
fn a_run_that_does_not_repeat_is_reported_with_its_call() {
    let here = directory();
    // `rdrand eax; ret`, whose result is printed.
    let node = format!(
        "import ctypes, mmap, sys
code = mmap.mmap(-1, 4096, prot=7)
code.write(bytes([0x0f, 0xc7, 0xf0, 0xc3]))
print(ctypes.CFUNCTYPE(ctypes.c_uint)(ctypes.addressof(ctypes.c_char.from_buffer(code)))(), file=sys.stderr)
exec(open({NODE:?}).read())"
    );
    cluster(here.path(), "cluster.toml", &["-c", &node]);
    let run = "run --system cluster.toml --scenario baseline --iterations 1 --seed 1 --check-determinism";
    let text = stdout(&mut vopr(here.path(), run), 1);
    assert!(text.contains("system call ") && text.contains("thread 100: `write`"), "{text}");
}

/// The processes of nodes that a vopr in this folder has started.
fn processes(folder: &Path) -> usize {
    let all = fs::read_dir("/proc").expect("a folder").filter_map(|it| Some(it.ok()?.path()));
    let nodes = all.filter(|it| fs::read(it.join("cmdline")).is_ok_and(|line| line == b"vopr-node\0"));
    nodes.filter(|it| it.join("cwd").read_link().ok() == folder.canonicalize().ok()).count()
}

#[test]
fn no_node_is_left_after_vopr_is_killed() {
    let here = directory();
    cluster(here.path(), "cluster.toml", &[NODE]);
    let mut command = Command::new(env!("CARGO_BIN_EXE_vopr"));
    command.args(["fuzz", "--time", "100s", "--system", "cluster.toml"]).current_dir(&here);
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("it starts");
    let soon = |holds: &dyn Fn() -> bool| {
        let start = Instant::now();
        std::iter::repeat_with(|| std::thread::sleep(Duration::from_millis(10)))
            .take_while(|()| start.elapsed() < Duration::from_mins(1))
            .any(|()| holds())
    };
    // The folder tells that the trial run is over, and the nodes are those of a worker.
    let has_nodes = soon(&|| here.path().join("failures").exists() && processes(here.path()) >= 3);
    child.kill().and_then(|()| child.wait()).expect("it ends");
    assert!(has_nodes && soon(&|| processes(here.path()) == 0));
}
