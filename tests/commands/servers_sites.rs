//! Sites of servers: as triggers, and as the rows of the table that a campaign works through.

use std::fs;

use sim::Plan;

use super::servers_faults::{RUN, scenario};
use super::servers_search::write;
use crate::support::{directory, json, kmb_files, stdout, vopr, write_input};

/// A set in a snapshot and a journal. After the eighth addition, it moves the journal into the snapshot. With `early`, it empties
/// the journal before the snapshot has its name, without any wait between these steps.
const COMPACTOR: &str = concat!(include_str!("quick_json.py"), "import os, sys
def numbers(name): return [int(word) for word in open(name).read().split()] if os.path.exists(name) else []
journal = os.open('journal', os.O_WRONLY | os.O_CREAT | os.O_APPEND)
elements = sorted(set(numbers('snapshot.8') + numbers('journal')))
def compact():
    with open('new.8', 'w') as file: file.write(' '.join(map(str, elements)))
    steps = [lambda: os.rename('new.8', 'snapshot.8'), lambda: os.ftruncate(journal, 0)]
    for step in steps[::-1] if sys.argv[1] == 'early' else steps: step()
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'add':
        os.write(journal, b'%d ' % body['element']), elements.append(body['element'])
        if len(elements) == 8: compact()
    print(json.dumps({'dest': message['src'], 'body': {'type': body['type'] + '_ok', 'value': elements, 'in_reply_to': body['msg_id']}}), flush=True)");

fn cluster(order: &str) -> String {
    let promises = "crashes = true\npower_loss = false\ndisk_errors = false";
    format!("nodes = 1\nmaelstrom = true\nworkload = 'set'\n{promises}\ncalm = '100ms'\nnode = 'RUN {order}'")
}

const RESTART: &str = "Restart = { target = 'Subject' }";

#[test]
fn a_fault_comes_exactly_at_its_site_and_a_misspelt_site_is_no_pass() {
    for (order, site, code, words) in [
        ("early", "after the truncation of `journal`", 1, "signature: set: "),
        ("early", "before the rename of `new.N`", 1, "signature: set: "),
        ("early", "before the truncation of `journal`", 0, "passed"),
        ("early", "after the rename of `new.N`", 0, "passed"),
        ("late", "after the truncation of `journal`", 0, "passed"),
        ("early", "after the truncation of `jurnal`", 1, "it was never due"),
    ] {
        let here = directory();
        write(here.path(), COMPACTOR, &cluster(order));
        scenario(here.path(), &[(&format!("Site = {{ name = '{site}' }}"), RESTART)]);
        let text =
            stdout(&mut vopr(here.path(), &format!("{} --check-determinism", RUN.replace("runs 1", "runs 4"))), code);
        assert!(text.contains(words), "{order}, {site}: {text}");
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_campaign_finds_a_window_of_one_call() {
    let here = directory();
    write(here.path(), COMPACTOR, &cluster("early"));
    let fuzz = "fuzz --system cluster.toml --scenario kill --runs 80 --seed 1 --stop-on-first --no-minimize";
    vopr(here.path(), fuzz).assert().code(1);
}

/// An input has only a hash of the name.
#[test]
fn the_file_of_a_campaign_names_the_site() {
    let here = directory();
    write(here.path(), COMPACTOR, &cluster("early"));
    scenario(here.path(), &[("Site = { name = 'after the truncation of `journal`' }", RESTART)]);
    let aimed = engine::search::targets::scenario_file(&here.path().join("mine.toml")).expect("a scenario");
    let actions = aimed.random_case("servers", &[], 1).actions;
    write_input(&here.path().join("corpus/kill/aimed"), &Plan { bare: true, actions, ..Plan::default() });
    let run = |arguments: &str, code| stdout(&mut vopr(here.path(), arguments), code);
    run("fuzz --system cluster.toml --scenario kill --runs 2 --seed 1 --stop-on-first --no-minimize", 1);
    let file = kmb_files(&here.path().join("failures")).remove(0);
    let (file, site) = (file.display(), "just after the truncation of `journal`");
    assert!(run(&format!("show {file}"), 0).contains(site));
    assert!(run(&format!("explain {file} --system cluster.toml"), 0).contains(&format!("restart them, {site}")));
    assert!(run(&format!("repro {file} --system cluster.toml"), 1).contains("the same violation and the same digest"));
    run(&format!("minimize {file} --system cluster.toml --output small.kmb"), 0);
    assert!(run("show small.kmb", 0).contains(site));
}

#[test]
fn a_campaign_says_what_it_has_tried_and_the_next_one_goes_on_until_the_server_changes() {
    let here = directory();
    write(here.path(), COMPACTOR, &cluster("late"));
    let fuzz = "fuzz --system cluster.toml --scenario kill --seed 1 --corpus inputs";
    let pairs = |more: &str| {
        let _ = fs::remove_dir_all(here.path().join("inputs"));
        let report = json(&mut vopr(here.path(), &format!("{fuzz} --format json {more}")), 0);
        ["tried", "all"].map(|key| report["targets"][0]["pairs"][key].as_u64().expect("a number"))
    };
    let ([first, _], [second, all]) = (pairs("--runs 4"), pairs("--runs 8 --jobs 2"));
    assert!(0 < first && first < second && second < all, "{first}, then {second} of {all}");
    let stats = stdout(&mut vopr(here.path(), "stats --sites"), 0);
    assert!(stats.contains(&format!("{second} of {all} faults tried")), "{stats}");
    assert!(stats.contains("after the rename of `new.N`"), "{stats}");
    #[cfg(feature = "dashboard")]
    {
        let program = std::path::Path::new(env!("CARGO_BIN_EXE_vopr"));
        let page =
            crate::interfaces::dashboard::Dashboard::by(program, &here.path().join("failures")).page("/coverage");
        assert!(page.contains("after the rename of <code>new.N</code>") && page.contains(">SIGTERM<"), "{page}");
        assert!(page.contains(&format!("Yes. {} faults at injection points are untried", all - second)), "{page}");
    }
    write(here.path(), &format!("{COMPACTOR}\n# another version"), &cluster("late"));
    let changed = vopr(here.path(), &format!("{fuzz} --runs 1")).assert().code(0);
    changed.stderr(predicates::str::contains("the cluster has changed")).stdout(predicates::str::contains(": 0 of "));
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn the_benchmark_counts_canaries_and_no_search_sees_them() {
    let here = directory();
    let registers = "import os\nos.write(2, b'vopr reachable 1 canary at_the_start\\n')\n";
    let states = |script: &str| {
        write(here.path(), script, &cluster("late"));
        let run = "run --system cluster.toml --scenario baseline --seed 1 --runs 1 --coverage --json";
        json(&mut vopr(here.path(), run), 0)["scenarios"][0]["states"].as_u64().expect("a count")
    };
    let as_canary = states(&format!("{registers}{COMPACTOR}"));
    assert!(states(&format!("{}{COMPACTOR}", registers.replace("canary ", "normal "))) > as_canary);
    write(here.path(), &format!("{registers}{COMPACTOR}"), &cluster("late"));
    let bench = "bench canaries cluster.toml --trials 2 --limit 1s --jobs 2 --format json";
    let report = json(&mut vopr(here.path(), bench), 0);
    assert_eq!(report["results"].as_array().map(Vec::len), Some(2), "{report}");
    for (result, search) in report["results"].as_array().expect("a list").iter().zip(["fuzz", "run"]) {
        assert_eq!(
            (&result["search"], &result["canaries"]["at_the_start"]["found"]),
            (&search.into(), &2.into()),
            "{report}"
        );
    }
    assert_eq!(json(&mut vopr(here.path(), bench), 0), report, "it continues from its file");
    write(here.path(), COMPACTOR, &cluster("late"));
    let without = "bench canaries cluster.toml --trials 1 --limit 1s --search run --output-dir other";
    assert!(stdout(&mut vopr(here.path(), without), 0).contains("no process of cluster.toml stated a "));
}

/// A set whose recovery rewrites the journal. With `early`, it empties the journal first, so only a second kill loses elements.
const REWRITER: &str = concat!(include_str!("quick_json.py"), "import os, sys
journal = os.open('journal', os.O_RDWR | os.O_CREAT | os.O_APPEND)
text = os.read(journal, 1 << 20)
elements = sorted(set(map(int, text.split())))
if text:
    os.write(2, b'rewriting the journal\\n')
    if sys.argv[1] == 'early': os.ftruncate(journal, 0)
    os.write(journal, b''.join(b'%d ' % element for element in elements))
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'add': os.write(journal, b'%d ' % body['element']), elements.append(body['element'])
    print(json.dumps({'dest': message['src'], 'body': {'type': body['type'] + '_ok', 'value': elements, 'in_reply_to': body['msg_id']}}), flush=True)");

#[test]
fn a_trigger_can_name_the_line_before_its_step() {
    let write_after = |line| format!("Site = {{ name = 'before the write to `journal`{line}' }}");
    for (line, code) in [(" that follows the line `rewriting the journal`", 1), ("", 0)] {
        let here = directory();
        write(here.path(), REWRITER, &cluster("early"));
        let first = "Site = { name = 'after the write to `journal`', count = 3 }";
        scenario(here.path(), &[(first, RESTART), (&write_after(line), RESTART)]);
        let text = stdout(&mut vopr(here.path(), &RUN.replace("runs 1", "runs 6")), code);
        assert_eq!(text.contains("signature: set: "), code == 1, "{text}");
    }
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_campaign_tries_more_pairs_than_it_makes_runs_and_finds_a_bug_of_a_recovery() {
    let here = directory();
    let fuzz = "fuzz --system cluster.toml --scenario kill --seed 1 --stop-on-first --no-minimize --runs 30";
    let cluster = |order| format!("{}\nrequests_max = 0", cluster(order));
    write(here.path(), REWRITER, &cluster("late"));
    vopr(here.path(), &format!("{fuzz} --output-dir late")).assert().code(0);
    let ledger = fs::read_to_string(here.path().join("late/pairs-kill.jsonl")).expect("a table");
    assert!(ledger.matches("\"tried\"").count() > 30, "{ledger}");
    write(here.path(), REWRITER, &cluster("early"));
    vopr(here.path(), fuzz).assert().code(1);
    let file = kmb_files(&here.path().join("failures")).remove(0);
    let text = stdout(&mut vopr(here.path(), &format!("repro {} --system cluster.toml", file.display())), 1);
    assert!(text.contains("the same violation and the same digest"), "{text}");
    let run =
        |command| json(vopr(here.path(), &format!("{command} --system cluster.toml --format json")).arg(&file), 0);
    let (shown, timeline) = (run("show"), run("timeline"));
    let faults = timeline["timeline"]["faults"].as_array().expect("a list");
    for (action, fault) in shown["actions"].as_array().expect("a list").iter().zip(faults) {
        assert!(
            fault["at"].is_u64() || !action.to_string().contains("(visit "),
            "the file has {action}, which never came"
        );
    }
}

/// It replies while another thread still writes, unless it gets the argument `wait`.
const HASTY: &str = concat!(include_str!("quick_json.py"), "import os, sys, threading
journal = os.open('journal', os.O_WRONLY | os.O_CREAT | os.O_APPEND)
elements = [int(word) for word in open('journal').read().split()]
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'add':
        writer = threading.Thread(target=os.write, args=(journal, b'%d ' % body['element']))
        writer.start(), writer.join(None if sys.argv[1] == 'wait' else 0.01), elements.append(body['element'])
    print(json.dumps({'dest': message['src'], 'body': {'type': body['type'] + '_ok', 'value': elements, 'in_reply_to': body['msg_id']}}), flush=True)");

#[test]
fn the_first_probes_find_a_reply_that_overtakes_its_write() {
    for (argument, code) in [("hurry", 1), ("wait", 0)] {
        let here = directory();
        write(here.path(), HASTY, &cluster(argument));
        vopr(here.path(), "fuzz --system cluster.toml --runs 10 --seed 1 --jobs 1 --stop-on-first --no-minimize")
            .assert()
            .code(code);
    }
}

/// Its recovery stops at a torn record, and removes that record only if it gets the argument `cut`.
const TORN: &str = concat!(include_str!("quick_json.py"), "import os, re, sys
journal = os.open('journal', os.O_WRONLY | os.O_CREAT | os.O_APPEND)
whole = re.match(r'(<\\d+>)*', open('journal').read())[0]
if sys.argv[1] == 'cut': os.ftruncate(journal, len(whole))
elements = [int(word) for word in re.findall(r'\\d+', whole)]
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'add':
        os.write(journal, b'<'), os.write(journal, b'%d>' % body['element']), elements.append(body['element'])
    print(json.dumps({'dest': message['src'], 'body': {'type': body['type'] + '_ok', 'value': elements, 'in_reply_to': body['msg_id']}}), flush=True)");

#[test]
#[ignore = "a sweep, for .ci/run"]
fn the_first_probes_find_writes_behind_a_torn_record() {
    let here = directory();
    let fuzz = "fuzz --system cluster.toml --runs 40 --seed 2 --jobs 1 --stop-on-first --no-minimize --output-dir";
    write(here.path(), TORN, &cluster("cut"));
    vopr(here.path(), &format!("{fuzz} correct")).assert().code(0);
    write(here.path(), TORN, &cluster("leave"));
    vopr(here.path(), &format!("{fuzz} planted")).assert().code(1);
    let file = &kmb_files(&here.path().join("planted"))[0];
    let story = stdout(vopr(here.path(), "explain --system cluster.toml").arg(file), 0);
    assert!(story.contains("restart them, 600 ms past the injection point"), "{story}");
}

#[test]
fn a_later_campaign_tries_pairs_in_the_place_of_its_corpus_and_the_same_classics() {
    let here = directory();
    write(here.path(), COMPACTOR, &cluster("late"));
    let [first, second] = [(20, 1), (6, 2)].map(|(runs, seed)| {
        vopr(here.path(), &format!("fuzz --system cluster.toml --runs {runs} --seed {seed} --jobs 1")).assert().code(0);
        let ledger = fs::read_to_string(here.path().join("failures/pairs-swarm.jsonl")).expect("a ledger");
        ["\"tried\"", "classic "].map(|word| ledger.matches(word).count())
    });
    assert!(second[0] > first[0] && second[1] > first[1], "{first:?} {second:?}");
}

#[test]
fn an_id_of_the_set_up_is_not_handed_out_again() {
    let client = "import os, sys
for line in sys.stdin:
    file = os.open('ids', os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    os.write(file, b'.')
    number = os.lseek(file, 0, os.SEEK_CUR)
    print('{\"type\": \"generate_ok\", \"id\": %d}' % (1 if number == int(sys.argv[1]) else number), flush=True)";
    for (repeated, code, words) in [(9, 1, "the set-up and client"), (0, 0, "1 passed")] {
        let here = directory();
        write(
            here.path(),
            client,
            &format!("nodes = 1\nworkload = 'ids'\nnode = 'sleep 9999'\nclient = 'RUN {repeated}'"),
        );
        let text = stdout(&mut vopr(here.path(), "run --system cluster.toml --scenario baseline -n 1 --seed 1"), code);
        assert!(text.contains(words), "{text}");
    }
}
