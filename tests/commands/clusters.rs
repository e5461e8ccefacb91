//! What a cluster file can describe: roles, a set-up, workloads, administrative operations, and clients that drive themselves.

use std::fs;
use std::path::Path;

use predicates::str::contains;

use super::servers::python;
use crate::support::{directory, kmb_files, stdout, vopr};

const WORKLOADS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/servers/maelstrom/workloads.py");
const STORED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../tests/stored/158eeb1b");

/// The parts of a small deployment, which talk over UDP. The first argument names the part.
const PARTS: &str = concat!(include_str!("quick_json.py"), "import os, _socket as socket, sys, time
part, *arguments = sys.argv[1:]
port = socket.socket(type=socket.SOCK_DGRAM)
def ask(request, host=arguments and arguments[0], port=port):
    port.sendto(json.dumps(request).encode(), (host, 7))
    return json.loads(port.recv(999))
def serve(answer):
    port.bind(('', 7))
    while True:
        text, source = port.recvfrom(999)
        port.sendto(json.dumps(answer(json.loads(text))).encode(), source)
values = None
def store(request):
    global values
    if request['type'] == 'create': values = values or {}
    if values is None: return {'type': 'error', 'code': 11, 'text': 'no table'}
    if request['type'] == 'write': values[request['key']] = request['value']
    if request['type'] == 'compact' and 'forgets' in arguments: values.clear()
    return {'type': request['type'] + '_ok', 'value': values.get(request.get('key'))}
def forward(request):
    own = socket.socket(type=socket.SOCK_DGRAM)
    own.settimeout(0.1)
    try: reply = ask(request, port=own)
    except OSError: return {'type': 'error', 'code': 13}
    return {**reply, 'value': None} if 'forgets' in arguments else reply
if part == 'format': open('formatted', 'w').close()
if part == 'store': os.stat('formatted'), serve(store)
if part == 'proxy': serve(forward)
if part == 'tell': port.settimeout(0.1), ask({'type': arguments[1]})
while part == 'client': print('asking', json.dumps(ask(json.loads(input()))), sep='\\n', flush=True)
for value in range(20 if part == 'drive' else 0):
    ask({'type': 'write', 'key': 0, 'value': value}), ask({'type': 'compact'})
    holds = ask({'type': 'read', 'key': 0})['value'] == value
    assertion = {'hit': True, 'must_hit': True, 'assert_type': 'always', 'condition': holds, 'message': 'a write is read'}
    with open(os.environ['ANTITHESIS_SDK_LOCAL_OUTPUT'], 'a') as file: print(json.dumps({'antithesis_assert': assertion}), file=file)
    time.sleep(0.05)
if part == 'check' and ask({'type': 'read', 'key': 0})['value'] is None: raise KeyError('the key is lost')");

/// A store behind two proxies. `RUN` stands for the command of a part.
const ROLES: &str = "crashes = false
duplicates = false
setup = 'RUN tell {store.address} create'
client = 'RUN client {address}'
[roles.store]
prepare = 'RUN format'
node = 'RUN store'
serves = false
[roles.proxy]
nodes = 2
node = 'RUN proxy {store.address}'
";

/// The command for this cluster of [`PARTS`].
fn with_parts(here: &Path, cluster: &str, arguments: &str) -> assert_cmd::Command {
    fs::write(here.join("parts.py"), PARTS).expect("a file");
    let text = cluster.replace("RUN", &format!("{} -IS {{here}}/parts.py", python()));
    fs::write(here.join("cluster.toml"), text).expect("a file");
    vopr(here, &format!("run --system cluster.toml --seed 1 --jobs 1 {arguments}"))
}

const FEW: &str = "name = 'few'\ndescription = 'd'\nworkload.requests = 10";
const ONCE: &str = "--scenario baseline --iterations 1";

#[test]
fn roles_serve_after_their_set_up_and_a_step_that_is_missing_is_an_error_with_a_hint() {
    let here = directory();
    stdout(&mut with_parts(here.path(), ROLES, ONCE), 0);
    for (from, to, words) in [
        ("prepare = ", "# ", "FileNotFoundError"),
        ("setup = ", "startup = '1s'\n# ", "no table"),
        ("RUN store", "/usr/bin/python3 parts.py store", "write {here}/parts.py"),
    ] {
        let cluster = ROLES.replace(from, &to.replace("/usr/bin/python3", &python()));
        with_parts(here.path(), &cluster, ONCE).assert().code(2).stderr(contains(words)).stderr(contains("hint: "));
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn administrative_operations_are_mixed_with_faults() {
    let (here, search) = (directory(), "--scenario administration --iterations 2");
    let compacts = format!("{ROLES}[admin]\ncompact = 'RUN tell {{store.address}} compact'");
    let upgrades = format!("{ROLES}upgrade = 'RUN proxy {{store.address}} new'");
    for (correct, planted) in [
        (&compacts, compacts.replace("RUN store", "RUN store forgets")),
        (&upgrades, upgrades.replace(" new", " forgets")),
    ] {
        stdout(&mut with_parts(here.path(), correct, search), 0);
        assert!(stdout(&mut with_parts(here.path(), &planted, search), 1).contains("linearizability"));
    }
    let failing = compacts.replace("{store.address} compact", "{store.address}") + "\n";
    let failing = failing.replace("crashes", "recovery = '2s'\ncrashes");
    with_parts(here.path(), &failing, ONCE).assert().code(2).stderr(contains("`compact` of `[admin]`"));
}

#[test]
fn a_driver_states_assertions_and_has_a_final_command() {
    let here = directory();
    let cluster =
        "nodes = 1\nrecovery = '4s'\nprepare = 'RUN format'\nnode = 'RUN store'\nsetup = 'RUN tell {address} create'
        driver = 'RUN drive {address}'\nfinal = 'RUN check {address}'";
    let text = stdout(&mut with_parts(here.path(), cluster, &format!("{ONCE} -v")), 0);
    assert!(text.contains("final_check") && text.contains("property"), "{text}");
    let planted = cluster.replace("RUN store", "RUN store forgets");
    assert!(stdout(&mut with_parts(here.path(), &planted, ONCE), 1).contains("property: a write is read"));
    let idle = cluster.replace("RUN drive", "RUN idle");
    with_parts(here.path(), &idle, ONCE).assert().code(2).stderr(contains("the key is lost"));
}

#[test]
fn a_scenario_about_a_fault_that_the_cluster_does_not_survive_is_not_applicable() {
    let here = directory();
    let mut command = with_parts(here.path(), ROLES, "--scenario crash_during_view_change --iterations 1");
    let text = stdout(&mut command, 1);
    assert!(text.contains("`crashes = false`") && text.contains("no scenario was run"), "{text}");
}

/// `scripts/servers` has all ten workloads.
#[test]
#[ignore = "a sweep, for .ci/run"]
fn workloads_of_maelstrom_pass_and_their_planted_bugs_are_found() {
    let here = directory();
    for (workload, invariant) in [("broadcast", "set: "), ("unique-ids", "unique_ids: "), ("kafka", "log: ")] {
        for (bug, code) in [("", 0), ("--bug", 1)] {
            let node = format!("{} -IS {WORKLOADS} {workload} {bug}", python());
            let text = format!("nodes = 3\nmaelstrom = true\nworkload = '{workload}'\nnode = '{node}'");
            fs::write(here.path().join("cluster.toml"), text).expect("a file");
            let run = "run --system cluster.toml --scenario partition --iterations 2 --seed 1 --jobs 1";
            let text = stdout(&mut vopr(here.path(), run), code);
            assert!(code == 0 || text.contains(invariant), "{text}");
        }
    }
}

#[test]
fn the_bug_of_a_new_server_is_found_by_the_first_run_of_a_campaign_and_its_fix_passes() {
    let here = directory();
    stdout(&mut vopr(here.path(), "new first --kind server"), 0);
    let folder = here.path().join("first");
    let text = stdout(&mut vopr(&folder, "fuzz --system cluster.toml --runs 1 --seed 1 --no-minimize"), 1);
    assert!(text.contains("linearizability") && text.contains("power_loss"), "{text}");
    let file = &kmb_files(&folder.join("failures"))[0];
    let text = stdout(vopr(&folder, "repro --system cluster.toml --verbose").arg(file), 1);
    assert!(text.contains("the power failure"), "{text}");
    let cluster = fs::read_to_string(folder.join("cluster.toml")).expect("a file");
    fs::write(folder.join("cluster.toml"), cluster.replace("server.py {address}", "server.py {address} --sync"))
        .expect("a file");
    stdout(vopr(&folder, "repro --system cluster.toml --other-seeds 2").arg(file), 0);
    let text = stdout(&mut vopr(&folder, "run --scenario baseline --iterations 1"), 0);
    assert!(text.contains("these checks saw no data") && !text.contains("expected_errors"), "{text}");
}

#[test]
fn the_files_of_an_earlier_release_still_describe_a_cluster_and_its_failure() {
    let here = directory();
    for name in ["vopr.toml", "cluster.toml", "power-failure.toml", "forgetful-node.kmb"] {
        let content = fs::read(Path::new(STORED).join("servers").join(name)).expect("a file");
        fs::write(here.path().join(name), content).expect("a file");
    }
    fs::copy(WORKLOADS.replace("workloads", "node"), here.path().join("node.py")).expect("a file");
    std::os::unix::fs::symlink(python(), here.path().join("python")).expect("a link");
    let run = "run --system cluster.toml --scenario-file power-failure.toml --iterations 2 --seed 1";
    for command in [run, "repro forgetful-node.kmb --system cluster.toml"] {
        assert!(stdout(&mut vopr(here.path(), command), 1).contains("no order explains the answers"));
    }
}

/// A node that keeps its registers in every kind of memory that a copy of its process would still share with the original.
const MAPPING_NODE: &str = concat!(
    include_str!("quick_json.py"),
    "import mmap, os, sys
file = os.open('data', os.O_RDWR | os.O_CREAT)
os.ftruncate(file, 8192)
maps = [mmap.mmap(file, 4096), mmap.mmap(-1, 4096), mmap.mmap(file, 4096, mmap.MAP_PRIVATE, offset=4096)]
view = mmap.mmap(file, 4096, mmap.MAP_PRIVATE, mmap.PROT_READ)
def store(values):
    for map in maps: map[:] = json.dumps(values).encode().ljust(4096)
store({})
for line in sys.stdin:
    message = json.loads(line)
    body, values = message['body'], json.loads(maps[0][:])
    assert maps[0][:] == maps[1][:] == maps[2][:] == view[:] == os.pread(file, 4096, 0)
    if body['type'] == 'write' and os.fork() == 0: store({**values, str(body['key']): body['value']}), os._exit(0)
    if body['type'] == 'write': os.wait(); maps[2][:] = maps[1][:]
    reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id'], 'value': values.get(str(body.get('key')))}
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)"
);

#[test]
fn a_run_from_a_copy_of_the_cluster_is_the_same_as_a_run_from_its_start() {
    let here = directory();
    fs::write(here.path().join("node.py"), MAPPING_NODE).expect("a file");
    let cluster = format!("nodes = 1\nmaelstrom = true\ncrashes = false\nnode = '{} -IS {{here}}/node.py'", python());
    let compared = "--scenario baseline --iterations 3 --check-determinism";
    stdout(&mut with_parts(here.path(), &cluster, compared), 0);
    stdout(&mut with_parts(here.path(), ROLES, compared), 0);
}

#[test]
fn the_benchmark_of_servers_finds_a_listed_result_and_nothing_in_the_safe_configuration() {
    let here = directory();
    stdout(&mut vopr(here.path(), "new first --kind server"), 0);
    let cluster = fs::read_to_string(here.path().join("first/cluster.toml")).expect("a file");
    let safe = cluster.replace("server.py {address}", "server.py {address} --sync");
    fs::write(here.path().join("first/safe.toml"), safe).expect("a file");
    let list = "results = [{ name = 'lost', cluster = 'cluster.toml', breaks = 'linearizability' }, { name = 'safe', cluster = 'safe.toml' }]";
    fs::write(here.path().join("first/list.toml"), list).expect("a file");
    let bench = "bench --servers first/list.toml --search fuzz --trials 1 --format compact";
    let text = stdout(&mut vopr(here.path(), &format!("{bench} --bug lost --limit 5m")), 0);
    assert!(text.starts_with("lost fuzz 1 1 "), "{text}");
    assert_eq!(kmb_files(&here.path().join("bench/failures/lost")).len(), 1);
    let text = stdout(&mut vopr(here.path(), &format!("{bench} --bug safe --limit 2s --output-dir other")), 0);
    assert_eq!(text, "safe fuzz 1 0 -\n");
    for (wrong, words) in [
        (list.replace("safe.toml", "absent.toml"), "absent.toml is no cluster file"),
        (list.replace("linearizability", "linearisability"), "linearisability"),
        ("results = []".into(), "the list has no results"),
    ] {
        fs::write(here.path().join("first/list.toml"), wrong).expect("a file");
        vopr(here.path(), &format!("{bench} --limit 2s --output-dir wrong")).assert().code(2).stderr(contains(words));
    }
}

#[test]
fn a_shell_finds_the_folder_of_the_file_whatever_its_name() {
    let here = directory();
    let folder = here.path().join("it's a folder");
    fs::create_dir(&folder).expect("a folder");
    stdout(&mut with_parts(&folder, &ROLES.replace("RUN store", "mkdir wal && exec RUN store"), ONCE), 0);
}

#[test]
fn no_request_comes_during_the_warm_up() {
    let cluster = r#"nodes = 1
        workload = 'echo'
        startup = '3s'
        node = 'sleep 1; : > warm; exec sleep 9999'
        client = '''while read -r line; do [ -e warm ] || : > spoilt
            [ -e spoilt ] || echo "$line" | sed 's/"type":"echo/&_ok/'; done'''
        "#;
    let here = directory();
    fs::write(here.path().join("few.toml"), FEW).expect("a file");
    for (key, code) in [("warm_up = '2s'", 0), ("", 2)] {
        stdout(&mut with_parts(here.path(), &format!("{cluster}{key}"), "--scenario-file few.toml -n 1"), code);
    }
}

#[test]
fn a_reply_may_take_as_long_as_in_maelstrom() {
    let node = "import json, os, sys, threading
for line in sys.stdin:
    message = json.loads(line)
    body = {**message['body'], 'type': message['body']['type'] + '_ok', 'in_reply_to': message['body']['msg_id']}
    text = json.dumps({'src': 'n0', 'dest': message['src'], 'body': body}) + '\\n'
    threading.Timer(float(sys.argv[1]), os.write, (1, text.encode())).start()";
    let here = directory();
    fs::write(here.path().join("node.py"), node).expect("a file");
    fs::write(here.path().join("few.toml"), FEW).expect("a file");
    for (seconds, key, code) in [(1.5, "", 0), (4.5, "", 0), (5.5, "", 1), (1.5, "timeout = '1s'", 1)] {
        let node = format!("{} -IS {{here}}/node.py {seconds}", python());
        let cluster = format!("nodes = 1\nmaelstrom = true\nworkload = 'echo'\nnode = '{node}'\n{key}");
        stdout(&mut with_parts(here.path(), &cluster, "--scenario-file few.toml -n 1"), code);
    }
}
