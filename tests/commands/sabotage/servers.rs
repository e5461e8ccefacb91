//! Plainly broken servers never pass, whatever their workload and however they are attached. The correct one does.

use std::fs;

use super::sabotages;
use crate::commands::servers::python;
use crate::support::{directory, vopr};

/// One node for all workloads, which keeps a log of its requests: `node.py maelstrom|server WORKLOAD DEFECT`.
const NODE: &str = "import _socket, marshal, posix, sys
# The import of `json` would take most of this test's time.
def loads(text): return eval(text, {'null': None, 'true': True, 'false': False})
def dumps(value): return repr(value).translate({39: 34, 40: '[', 41: ']'}).replace('None', 'null')
way, workload, defect = sys.argv[1:]
REFUSED = {'type': 'error', 'code': 22}
def watch(state, op, kind):
    events, compacted = state.get('events', []), state.get('compacted', 0)
    next = events[-1][0] + 1 if events else 1
    if kind == 'compact': state['compacted'] = max(compacted, op['revision']); return {}
    if kind == 'watch' and op['after'] + 1 < compacted: return {'events': [], 'compacted': compacted}
    if kind == 'watch': return {'events': [event for event in events if event[0] > op['after']]}
    if kind == 'delete' and not {k: value for _, k, value in events}.get(op['key']): return {'revision': None}
    state['events'] = events + [[next, k, op.get('value')] for k in op.get('keys') or [op['key']]]
    return {'revision': next}
def bank(state, op, kind):
    if kind == 'read': return {'balances': {str(k): state.get(k, 10) for k in range(5)}}
    if state.get(op['from'], 10) < op['amount']: return REFUSED
    for k, sign in (op['from'], -1), (op['to'], 1): state[k] = state.get(k, 10) + sign * op['amount']
    return {}
def lock(state, op, kind):
    # Each lease ends at once.
    if kind == 'acquire': state['token'] = state.get('token', 0) + 1; return {'token': state['token']}
    if kind == 'read': return {'values': state.get('all', [])}
    if kind == 'release' or op['token'] < state.get('fence', 0): return REFUSED
    state.update(fence=op['token'], all=state.get('all', []) + [op['value']])
    return {}
def queue(state, op, kind):
    if kind == 'enqueue': state.setdefault('all', []).append(op['element']); return {}
    return {'element': state['all'].pop(0) if state.get('all') else None}
def apply(state, op):
    kind, key = op['type'], op.get('key')
    if workload in ('watch', 'bank', 'lock', 'queue'): return globals()[workload](state, op, kind)
    if kind == 'echo': return {'echo': '' if defect == 'stores-nothing' else op['echo']}
    if kind == 'generate': state['id'] = state.get('id', 0) + 1; return {'id': state['id']}
    if kind == 'read' and key is not None: return {'value': state.get(key)}
    if kind == 'read':
        all = state.get('all', [])
        return {'messages' if workload == 'broadcast' else 'value': sum(all) if 'counter' in workload else all}
    if kind == 'cas' and state.get(key) != op['from']: return {'type': 'error', 'code': 22}
    if kind in ('write', 'cas'): state[key] = op.get('to', op.get('value'))
    if kind in ('add', 'broadcast') and op.get('delta') != 0:
        state.setdefault('all', []).append(op.get('element', op.get('delta', op.get('message'))))
    if kind == 'send': state.setdefault(key, []).append(op['msg']); return {'offset': len(state[key]) - 1}
    if kind == 'poll': return {'msgs': {k: list(enumerate(state.get(k, [])))[at:] for k, at in op['offsets'].items()}}
    if kind == 'commit_offsets': state.update({(k,): max(at, state.get((k,), 0)) for k, at in op['offsets'].items()})
    if kind == 'list_committed_offsets': return {'offsets': {k: state[k,] for k in op['keys'] if (k,) in state}}
    steps = []
    for f, k, value in op.get('txn', []):
        if f != 'r': state[k] = state.get(k, []) + [value] if f == 'append' else value
        steps.append([f, k, state.get(k) if f == 'r' else value])
    return {'txn': steps} if kind == 'txn' else {}
state, before, served, writes = {}, {}, 0, 0
def carry_out(op):
    global state, before, served, writes
    served += 1
    # The set-up asks a client for two ids, which are in no history.
    if (way, workload) == ('server', 'ids') and served <= 2: return {'type': 'generate_ok', 'id': -served}
    if defect == 'stops-after-ten' and served > 10: return None
    if defect == 'only-errors': return {'type': 'error', 'code': 11}
    if defect == 'refuses-after-ten' and served > 10 and op['type'] == 'transfer': return REFUSED
    changed = marshal.loads(marshal.dumps(state))
    reply = apply(changed, op)
    if defect == 'loses-last-write': reply = apply(marshal.loads(marshal.dumps(before)), op)
    if changed != state:
        writes += 1
        if defect != 'stores-nothing' and (defect, writes) != ('loses-first-write', 1): before, state = state, changed
    return {'type': op['type'] + '_ok', **reply}
has_restarted = 'log' in posix.listdir()
log = open('log', 'a', 1)
for line in open('log'): carry_out(loads(line))
def answer(op):
    if op['type'] in ('init', 'topology'): return {'type': op['type'] + '_ok'}
    if defect == 'never-recovers' and has_restarted: return None
    log.write(dumps(op) + '\\n')
    return carry_out(op)
while way == 'maelstrom':
    message = loads(input())
    if reply := answer(message['body']):
        body = {**reply, 'in_reply_to': message['body']['msg_id']}
        print(dumps({'src': 'n0', 'dest': message['src'], 'body': body}), flush=True)
port = _socket.socket(type=_socket.SOCK_DGRAM)
port.bind(('', 7))
while True:
    text, source = port.recvfrom(9999)
    if reply := answer(loads(text)): port.sendto(dumps(reply).encode(), source)";

/// Without an argument, a client that passes its lines on. With one, a user's check of a set with so many elements.
const CLIENT: &str = r#"import _socket, sys, time
def ask(text):
    port = _socket.socket(type=_socket.SOCK_DGRAM)
    port.settimeout(0.5)
    try: port.connect(('10.0.0.1', 7)), port.send(text.encode()); return port.recv(9999).decode()
    except OSError as error: return '{"type": "error", "code": %d}' % (11 if error.errno else 13)
def insist(text):
    while '_ok' not in (reply := ask(text)): time.sleep(1)
    return eval(reply)
while not sys.argv[1:]: print(ask(input()), flush=True)
for element in range(int(sys.argv[1])):
    insist('{"type": "add", "element": %d}' % element), time.sleep(0.05)
    assert element in insist('{"type": "read"}')['value'], 'an element is lost'"#;

const SCENARIO: &str = "name = 'own'\ndescription = 'The node is killed once.'\nheal_at = '2s'
workload = { clients = 2, requests = 30, think_max = '80ms' }
actions = [{ when = { At = '900ms' }, what = { Kill = { target = { Replica = 0 } } } }]";
const KNOWN: &str = "[[known]]\nrule = 'no_panic: a node ended with SIGSEGV'\nreason = 'an unrelated bug'";

/// The variants of a cluster that get a wrong verdict. A list can only excuse failures, so most variants run only with it.
fn misjudged(way: &str, workload: &str, keys: &str) -> Vec<String> {
    let here = directory();
    for (name, text) in [("node.py", NODE), ("client.py", CLIENT), ("own.toml", SCENARIO), ("list.toml", KNOWN)] {
        fs::write(here.path().join(name), text).expect("a file");
    }
    let python = python();
    let keys = keys.replace("CLIENT", &format!("{python} -IS {{here}}/client.py"));
    let lists = &["--known list.toml", ""][..if workload == "set" { 2 } else { 1 }];
    // An echo has no write to lose.
    let defects = sabotages().filter(|defect| workload != "echo" || !defect.starts_with("loses"));
    let mut wrong = Vec::new();
    for defect in defects.chain(["none"]).chain((workload == "bank").then_some("refuses-after-ten")) {
        let node = format!("node = '{python} -IS {{here}}/node.py {way} {workload} {defect}'");
        let common = "nodes = 1\ncrashes = true\nduplicates = false\nstartup = '2s'\nrecovery = '4s'\ntimeout = '1s'";
        fs::write(here.path().join("cluster.toml"), [common, &node, &keys].join("\n")).expect("a file");
        // A lost write to a register shows only if a read comes before the next write.
        // In a bank or a queue, a call with an unknown outcome may explain the loss.
        let may_hide = workload.ends_with("register") || ["bank", "queue"].contains(&workload);
        let runs = if defect == "loses-first-write" && may_hide { 6 } else { 1 };
        for list in lists {
            let run = format!("run --system cluster.toml --scenario-file own.toml -n {runs} --seed 1 --jobs 1 {list}");
            let output = vopr(here.path(), &run).output().expect("it runs");
            let allowed: &[i32] = match defect {
                "none" => &[0],
                // The first run without faults cannot tell these from a mistake in the client.
                "stops-after-ten" | "only-errors" => &[1, 2],
                _ => &[1],
            };
            if !output.status.code().is_some_and(|code| allowed.contains(&code)) {
                wrong.push(format!("{workload} {defect}: {output:?}\n"));
            }
        }
    }
    wrong
}

fn check_all_workloads(way: &str, key: &str) {
    let names =
        sim::workloads::names().filter(|name| sim::workloads::named(name, None).is_ok_and(|it| it.name() == *name));
    let wrong: String = names.flat_map(|name| misjudged(way, name, &format!("{key}\nworkload = '{name}'"))).collect();
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_broken_node_of_maelstrom_never_passes() {
    check_all_workloads("maelstrom", "maelstrom = true");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_broken_server_with_a_client_never_passes() {
    check_all_workloads("server", "client = 'CLIENT'");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_broken_server_with_a_driver_or_a_test_never_passes() {
    for keys in ["driver = 'CLIENT 999'\nfinal = 'CLIENT 1'", "test = 'CLIENT 30'"] {
        assert_eq!(misjudged("server", "set", keys).concat(), "", "{keys}");
    }
}
