//! The traffic and the time that a campaign of servers chooses. Each kind is proven by a node with a mistake and one without it.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::servers_faults::{RUN, replayed, scenario};
use super::servers_search::write;
use crate::support::{directory, kmb_files, stdout, vopr};

const FUZZ: &str = "fuzz --system cluster.toml --seed 1 --stop-on-first --no-minimize --runs";

/// Hands out ids with a thread for each request. With an argument, it lets go of the lock between its read and its write.
const IDS: &str = r#"#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static long last, is_racy;
static void *serve(void *line) {
    char *client = strstr(line, "\"src\":\"") + 7;
    pthread_mutex_lock(&lock);
    long id = last + 1;
    if (is_racy) pthread_mutex_unlock(&lock);
    for (volatile int work = 0; work < 10000; work++) {}
    if (is_racy) pthread_mutex_lock(&lock);
    last = id;
    pthread_mutex_unlock(&lock);
    printf("{\"dest\":\"%.*s\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%ld,\"id\":%ld}}\n", (int)strcspn(client, "\""),
           client, strstr(line, "\"init\"") ? "init" : "generate", atol(strstr(line, "\"msg_id\":") + 9), id);
    fflush(stdout);
    return NULL;
}
int main(int count, char **arguments) {
    is_racy = count > 1;
    for (char line[1024]; fgets(line, sizeof line, stdin);) {
        pthread_t thread;
        pthread_create(&thread, NULL, serve, strdup(line));
        pthread_detach(thread);
    }
}"#;

fn run(here: &Path, arguments: &str, code: i32) -> String {
    stdout(&mut vopr(here, arguments), code)
}

fn failure(here: &Path) -> String {
    kmb_files(&here.join("failures")).remove(0).display().to_string()
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_campaign_finds_a_race_between_two_system_calls_and_it_replays() {
    for (mistake, code) in [("racy", 1), ("", 0)] {
        let here = directory();
        fs::write(here.path().join("ids.c"), IDS).expect("a file");
        let mut compiler = Command::new("cc");
        assert!(
            compiler.args(["-pthread", "ids.c", "-o", "ids"]).current_dir(&here).status().expect("cc runs").success()
        );
        // Holds in its functions would find the race before a preemption does.
        let cluster = format!(
            "nodes = 1\nmaelstrom = true\nworkload = 'ids'\ncalm = '100ms'\nfunctions = false\nnode = './ids {mistake}'"
        );
        fs::write(here.path().join("cluster.toml"), cluster).expect("a file");
        assert_eq!(run(here.path(), &format!("{FUZZ} 60"), code).contains(" unique_ids: "), code == 1);
        if code == 1 {
            let replay =
                run(here.path(), &format!("repro {} --system cluster.toml --verbose", failure(here.path())), 1);
            assert!(replay.contains("the same violation and the same digest"), "{replay}");
            assert!(replay.contains("is preempted in ids+0x"), "{replay}");
        }
    }
}

/// A set that loses an element when it gets as many as its argument says.
const SET: &str = concat!(
    include_str!("quick_json.py"),
    "import sys
elements = []
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
    if body['type'] == 'read': reply['value'] = elements
    if body['type'] == 'add': elements.append(body['element'])
    if body['type'] == 'add' and len(elements) == int(sys.argv[1]): elements[0] = elements[1]
    print(json.dumps({'dest': message['src'], 'body': reply}), flush=True)"
);

const ONE_SET: &str = "nodes = 1\nmaelstrom = true\nworkload = 'set'\ncalm = '100ms'";

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_campaign_reaches_the_thousandth_element_unless_a_key_bounds_its_loads() {
    for (size, key, code) in [(1000, "", 1), (0, "", 0), (1000, "requests_max = 500", 0)] {
        let here = directory();
        write(here.path(), SET, &format!("{ONE_SET}\n{key}\nnode = 'RUN {size}'"));
        assert_eq!(run(here.path(), &format!("{FUZZ} 60"), code).contains(" set: "), code == 1, "{size} {key}");
    }
}

#[test]
fn a_scenario_file_may_have_more_requests_than_the_log_of_the_reference_protocol_has_slots() {
    let here = directory();
    write(here.path(), SET, &format!("{ONE_SET}\nnode = 'RUN 600'"));
    let workload = "workload = { clients = 4, requests = 1300, think_min = '100us', think_max = '1ms' }";
    fs::write(here.path().join("mine.toml"), format!("name = 'mine'\ndescription = 'd'\n{workload}")).expect("a file");
    assert!(run(here.path(), RUN, 1).contains("signature: set: "));
}

/// Takes a lease of ten seconds, works, and acts. With an argument, it looks at the lease again before it acts.
const LEASE: &str = "import sys, time
while True:
    until = time.monotonic() + 10
    time.sleep(0.3)
    is_held = time.monotonic() < until
    if is_held or len(sys.argv) == 1: print(f'vopr always {int(is_held)} the lease is held', file=sys.stderr)";

#[test]
fn a_campaign_outlasts_a_lease_of_ten_seconds_unless_a_key_bounds_its_faults() {
    for (argument, key, code) in [("", "", 1), ("careful", "", 0), ("", "fault_max = '5s'", 0)] {
        let here = directory();
        write(here.path(), LEASE, &format!("nodes = 1\ndriver = 'sleep infinity'\n{key}\nnode = 'RUN {argument}'"));
        let text = run(here.path(), &format!("{FUZZ} 40"), code);
        assert_eq!(text.contains(" property: "), code == 1, "{argument} {key}: {text}");
    }
}

#[test]
fn all_commands_show_the_clock_of_the_machines() {
    let here = directory();
    write(here.path(), LEASE, "speed = 20\nnodes = 1\ndriver = 'sleep infinity'\nnode = 'RUN'");
    scenario(here.path(), &[("At = '100ms'", "Pause = { target = 'Primary', duration = '900ms' }")]);
    let found = run(here.path(), &format!("{RUN} --save-failures --no-minimize"), 1);
    let moment = |text: &str| {
        let number = text.split(" ms").next().and_then(|before| before.rsplit(' ').next());
        number.and_then(|number| number.parse::<f64>().ok()).map(f64::round)
    };
    assert_eq!(moment(&found[found.find("found: ").expect("a violation")..]), Some(20_000.0), "{found}");
    let file = failure(here.path());
    for command in ["show", "explain --system cluster.toml", "timeline --system cluster.toml --show-faults"] {
        let text = run(here.path(), &format!("{command} {file}"), 0);
        assert!(text.contains("for 18 s") && !text.contains("900 ms"), "{command}: {text}");
    }
    assert!(run(here.path(), &format!("repro {file} --system cluster.toml"), 1).contains("at 20000.000 ms"));
}

/// A counter that logs how many requests it gets in one read. Its client logs the sizes that it is asked for.
const BATCHES: &str = concat!(
    include_str!("quick_json.py"),
    "import _socket, select, sys
if sys.argv[1] == 'server':
    port, total = _socket.socket(type=_socket.SOCK_DGRAM), 0
    port.bind(('', 7))
    while True:
        batch = [port.recvfrom(99)]
        while select.select([port], [], [], 0)[0]: batch.append(port.recvfrom(99))
        print(f'batch of {len(batch)}.', flush=True)
        for delta, client in batch:
            total += int(delta)
            port.sendto(b'%d' % total, client)
for line in sys.stdin:
    request, link = json.loads(line), _socket.socket(type=_socket.SOCK_DGRAM)
    print('size', request.get('size'), file=sys.stderr)
    link.sendto(b'%d' % request.get('delta', 0), ('127.0.0.1', 7))
    print(json.dumps({'type': request['type'] + '_ok', 'value': int(link.recv(99))}), flush=True)"
);

#[test]
fn the_requests_of_a_rush_reach_a_server_at_once_and_clients_are_asked_for_large_values() {
    let here = directory();
    write(
        here.path(),
        BATCHES,
        "nodes = 1\nworkload = 'counter'\ncalm = '100ms'\nnode = 'RUN server'\nclient = 'RUN client'",
    );
    let rush = "Rush = { target = 'Primary', count = 2 }";
    let actions = ["Clients = { count = 9 }", "LargeValues = { bytes = 10240 }", rush];
    scenario(here.path(), &actions.map(|what| ("At = '1s'", what)));
    let text = replayed(here.path());
    let has_large_batch = (5..=9).any(|size| text.contains(&format!("batch of {size}.")));
    assert!(has_large_batch && text.contains("size 10240") && text.contains("size None"), "{text}");
}

#[test]
fn a_number_beyond_its_bound_is_an_error() {
    let here = directory();
    write(here.path(), SET, &format!("{ONE_SET}\nnode = 'RUN 0'"));
    scenario(here.path(), &[("At = '1s'", "Clients = { count = 65 }")]);
    let error =
        || String::from_utf8(vopr(here.path(), RUN).assert().code(2).get_output().stderr.clone()).expect("text");
    assert!(error().contains("the number of `Clients` is 65; it must be at most 64"));
    write(here.path(), SET, &format!("{ONE_SET}\nclients_max = 2\nnode = 'RUN 0'"));
    assert!(error().contains("`clients_max` must be between 4 and 64"));
}
