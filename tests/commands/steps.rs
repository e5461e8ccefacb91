//! Steps as a part of the input: how processes get them, and what the search and the minimizer do with them.

use std::fs;
use std::path::Path;

use super::drivers::{CALM, IDLE, KILLS, shows, shows_in};
use crate::support::{command, directory, example, fix_runs, json, kmb_files, stdout, vopr};

const START: &str = "import os, sys, time
steps = iter(lambda: open(os.environ['VOPR_STEP'], 'rb').read(), b'')
def say(*words): os.write(2, ' '.join(['vopr', *map(str, words)]).encode() + b'\\n')
";

/// Runs a Python program, which stands for `OWN` in the keys.
fn with_program(here: &Path, (keys, program): (&str, &str), runs: &str, code: i32, words: &str) -> String {
    fs::write(here.join("own.py"), format!("{START}{program}")).expect("a file");
    shows_in(here, &keys.replace("OWN", "PYTHON {here}/own.py"), runs, code, words)
}

fn on_cluster(here: &Path, command: &str) -> assert_cmd::Command {
    vopr(here, &format!("{command} --system cluster.toml"))
}

/// Minimizes the first failure, and returns the report and the steps that `explain` then lists.
fn minimized(here: &Path) -> (String, Vec<String>) {
    fs::copy(&kmb_files(&here.join("failures"))[0], here.join("found.kmb")).expect("a failure file");
    let found = engine::stored::kmb::Failure::read(&here.join("found.kmb")).expect("a failure file");
    assert!(found.case.steps.is_some(), "it stores its steps");
    let report = stdout(&mut on_cluster(here, "minimize found.kmb --jobs 1 --output small.kmb"), 0);
    for file in ["found.kmb", "small.kmb"] {
        let replay = stdout(&mut on_cluster(here, &format!("repro {file}")), 1);
        assert!(replay.contains("the same violation and the same digest"), "{replay}");
    }
    let story = stdout(&mut on_cluster(here, "explain small.kmb"), 0);
    (report, story.lines().filter_map(|line| Some(line.split_once("takes an operation: ")?.1.into())).collect())
}

#[test]
fn the_failure_of_a_test_shrinks_to_the_steps_that_it_needs() {
    let program = "state = set()
for step in steps:
    kind = ['read', 'open', 'close', 'write'][step[0] % 4]
    say('step', kind, step[1])
    assert not (kind == 'write' and 'close' in state), 'a write after a close'
    state.add(kind)";
    let (here, keys) = (directory(), format!("{IDLE}\ntest = 'OWN'"));
    let runs = "--scenario baseline -n 3 --save-failures --no-minimize";
    with_program(here.path(), (&keys, program), runs, 1, "a write after a close");
    let (report, steps) = minimized(here.path());
    assert!(report.contains(" before, 2 now") && !report.contains("requests"), "{report}");
    assert_eq!(steps, ["close 0", "write 0"]);
    let shown = stdout(&mut on_cluster(here.path(), "show small.kmb"), 0);
    assert!(shown.contains("operations 2\n") && !shown.contains("#steps"), "{shown}");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn notes_outlast_a_power_failure_and_show_a_missing_sync() {
    let program = |sync: &str| {
        format!(
            "file = os.open('log', os.O_CREAT | os.O_WRONLY | os.O_APPEND)
os.fsync(os.open('.', 0))
say('always', int(os.fstat(file).st_size >= len(open(os.environ['VOPR_NOTES']).read())), 'nothing is lost')
for step in steps:
    say('step append')
    os.write(file, b'.'); {sync}
    with open(os.environ['VOPR_NOTES'], 'a') as notes: notes.write('.')"
        )
    };
    let (here, runs) = (directory(), "--scenario power_loss -n 3 --check-determinism --save-failures --no-minimize");
    with_program(here.path(), ("node = 'OWN'", &program("os.fsync(file)")), runs, 0, "passed");
    with_program(here.path(), ("node = 'OWN'", &program("pass")), runs, 1, "nothing is lost");
    assert_eq!(minimized(here.path()).1, ["append"]);
}

#[test]
fn the_steps_end_only_after_the_faults() {
    let program = "say('always', int(not os.path.exists('done')), 'no restart follows the end')
for step in steps: pass
open('done', 'w')";
    with_program(directory().path(), ("node = 'OWN'", program), KILLS, 0, "passed");
}

#[test]
fn a_process_has_to_take_all_steps_and_then_exit() {
    for (program, words) in [
        ("os.path.exists('a') and time.sleep(9999)\nopen('a', 'w')\nlist(steps)", "stops before its last step"),
        ("say('always 1 it starts')\nlist(steps)\ntime.sleep(9999)", "does not exit after its last step"),
        ("next(steps)", "a node ended"),
        ("list(steps)\nsys.exit(3)", "exit code 3"),
    ] {
        with_program(directory().path(), ("recovery = '5s'\nnode = 'OWN'", program), KILLS, 1, words);
    }
    // The time limit is for each step.
    for keys in ["node = 'OWN'".into(), format!("{IDLE}\ntest = 'OWN'"), format!("{IDLE}\ndriver = 'OWN'")] {
        let keys = format!("recovery = '5s'\n{keys}");
        let program = "for step in steps: time.sleep(2)\nsay('always 1 it gets to the end')";
        with_program(directory().path(), (&keys, program), CALM, 0, "passed");
    }
}

#[test]
fn a_process_that_takes_all_steps_and_checks_nothing_does_not_pass() {
    for keys in ["node = 'OWN'".into(), format!("{IDLE}\ndriver = 'OWN'")] {
        with_program(directory().path(), (&keys, "list(steps)"), CALM, 1, "inconclusive");
    }
}

#[test]
fn the_search_of_a_test_tries_a_pair_within_its_first_runs() {
    let server = "node = 'while true; do echo a >> log; sync log; sleep 0.5; done'\ntest = 'OWN'";
    let here = directory();
    with_program(here.path(), (server, "list(steps)"), CALM, 0, "passed");
    let text = stdout(&mut on_cluster(here.path(), "fuzz --runs 8 --seed 1 --jobs 1"), 0);
    assert!(text.contains("faults tried") && !text.contains(": 0 of "), "{text}");
}

#[test]
fn the_random_names_of_temporary_files_are_no_new_states() {
    let program = "for step in steps:
    name = '.tmp' + bytes(b'aeioAEIO'[byte % 8] for byte in os.urandom(6)).decode()
    open(name, 'w').close(), os.rename('./' + name, name + '.old')
    say('always 1 it renames')";
    let here = directory();
    with_program(here.path(), ("node = 'OWN'", program), CALM, 0, "passed");
    fix_runs(here.path(), "baseline", 6);
    let report = json(&mut on_cluster(here.path(), "fuzz baseline --runs 6 --seed 1 --jobs 1 --format json"), 0);
    assert!(report["targets"][0]["states"].as_u64().expect("a number") < 100, "{report}");
}

#[test]
fn notes_can_only_grow() {
    shows(&format!("{IDLE}\ntest = 'echo a > $VOPR_NOTES'"), CALM, 2, "other than to read or to append");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn what_steps_reach_steers_the_search() {
    // One in 2^24 random steps opens the lock, and a run has some hundred.
    let program = "for step in steps:
    right = next((place for place in range(6) if step[place] % 16 != 3 + place), 6)
    say('maximize', right, 'right digits')
    assert right < 6, 'the lock is open'";
    let here = directory();
    with_program(here.path(), (&format!("{IDLE}\ntest = 'OWN'"), program), CALM, 0, "passed");
    let search = "fuzz --runs 400 --seed 1 --jobs 1 --stop-on-first --no-minimize --format json";
    assert!(json(&mut on_cluster(here.path(), search), 1).to_string().contains("the lock is open"));
}

#[test]
fn a_target_of_cargo_fuzz_varies_steps_and_its_artifact_has_them() {
    let here = directory();
    let output = |line: &str| {
        let mut target = command(&example("sabotage_target"), here.path(), line);
        target.envs([("SABOTAGE", "has-a-combination"), ("WORKLOAD", "digits"), ("SCENARIO", "one-restart")]);
        String::from_utf8_lossy(&target.assert().failure().get_output().stderr).into_owned()
    };
    // One in 2^24 random steps opens the lock, and a run has about 12.
    for line in ["-seed=1 -runs=10000 -exact_artifact_path=found", "found"] {
        let text = output(line);
        assert!(text.contains("the lock is open"), "{text}");
    }
}

#[test]
fn the_library_of_the_antithesis_sdks_draws_from_steps_and_repeats_no_number() {
    let program = r#"import ctypes
library, seen = ctypes.CDLL('/usr/lib/libvoidstar.so'), set()
library.fuzz_get_random.restype = ctypes.c_uint64
def event(text): library.fuzz_json_data(text, len(text))
event(b'{"antithesis_setup": {"status": "complete"}}')
for _ in range(16):
    time.sleep(0.01)
    numbers = [library.fuzz_get_random() for _ in range(3)]
    assert seen.isdisjoint(numbers)
    seen.update(numbers)
    # Only a step has so many zeros.
    if any(number.to_bytes(8, 'big').count(0) > 3 for number in numbers):
        event(b'{"antithesis_assert": {"assert_type": "reachability", "hit": true, "message": "zeros"}}')"#;
    let (here, runs) = (directory(), "--scenario baseline -n 12 --save-failures --no-minimize");
    let text = with_program(here.path(), (&format!("{IDLE}\ntest = 'OWN'"), program), runs, 1, "property: zeros");
    assert!(!text.contains("AssertionError"), "{text}");
    let (report, _) = minimized(here.path());
    assert!(report.lines().any(|line| line.starts_with("operations") && line.ends_with(", 1 now")), "{report}");
}

#[test]
fn a_failure_says_that_vopr_has_repeated_choices_of_the_sdk() {
    let program = r"import ctypes
library, drawn = ctypes.CDLL('/usr/lib/libvoidstar.so'), set()
library.fuzz_get_random.restype = ctypes.c_uint64
say('setup_complete')
for _ in range(60):
    time.sleep(0.01)
    number = library.fuzz_get_random()
    # Such numbers make the same choices.
    assert drawn.isdisjoint([number - 16 * 720720, number - 32 * 720720])
    drawn.add(number)";
    for file_system in ["ext4", "posix"] {
        let keys = format!("{IDLE}\nfile_system = '{file_system}'\ntest = 'OWN'");
        with_program(directory().path(), (&keys, program), "--scenario baseline -n 12", 1, "vopr repeated some random");
    }
}
