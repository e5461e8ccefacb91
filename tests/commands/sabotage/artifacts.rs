//! What a target of cargo-fuzz leaves of a crash or a corpus: with the calls that `cargo fuzz` makes.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use sim::{Action, ActionKind, Plan, When, plan::codec};

use crate::support::{command, directory, example, kmb_files, stdout};

fn sabotaged(program: &str, here: &Path, sabotage: &str, line: &str) -> assert_cmd::Command {
    let mut command = command(&example(program), here, line);
    command.envs([("SABOTAGE", sabotage), ("WORKLOAD", "set"), ("SCENARIO", "one-restart"), ("RUST_BACKTRACE", "0")]);
    command
}

/// What cargo-fuzz prints of an input.
fn printed(here: &Path, sabotage: &str, input: &str) -> String {
    sabotaged("sabotage_target", here, sabotage, input).env("RUST_LIBFUZZER_DEBUG_PATH", "printed").assert().success();
    fs::read_to_string(here.join("printed")).unwrap()
}

fn long_input() -> Vec<u8> {
    let actions = (1..=8).map(|draws| Action { when: When::At(900_000_000), what: ActionKind::Branch { draws } });
    codec::encode(&Plan { actions: actions.collect(), ..Plan::default() })
}

#[test]
fn the_result_of_minimizing_gets_a_file_that_replays_also_if_it_aborts() {
    for sabotage in ["aborts", "stores-nothing"] {
        let folder = directory();
        let here = folder.path();
        fs::write(here.join("crash-1"), long_input()).unwrap();
        let minimize = "-minimize_crash=1 -runs=20 -seed=1 -exact_artifact_path=minimized-from-1 crash-1";
        sabotaged("sabotage_target", here, sabotage, minimize).assert().success();
        assert!(fs::read(here.join("minimized-from-1")).unwrap().len() < long_input().len() / 2, "{sabotage}");
        let replays = ["crash-1", "minimized-from-1", "minimized-from-1"].map(|input| {
            printed(here, sabotage, input).split_once("to replay the failure: vopr ").expect(sabotage).1.to_string()
        });
        assert!(printed(here, sabotage, "crash-1").contains("to explain the failure: vopr explain "));
        assert!(replays[0] != replays[1] && replays[1] == replays[2], "{replays:?}");
        stdout(&mut sabotaged("sabotage", here, sabotage, &replays[1]), 1);
    }
}

#[test]
fn a_timeout_gets_a_file_without_a_run_and_an_input_that_passes_gets_none() {
    let folder = directory();
    for (input, files) in [("crash-1", 0), ("1234", 0), ("timeout-1", 1)] {
        fs::write(folder.path().join(input), long_input()).unwrap();
        assert_eq!(printed(folder.path(), "", input).contains("to replay"), files > 0);
        assert_eq!(kmb_files(&folder.path().join("failures")).len(), files, "{input}");
    }
}

#[test]
fn a_merge_keeps_the_inputs_for_which_it_has_no_time() {
    let folder = directory();
    let here = folder.path();
    for name in ["all", "kept"] {
        fs::create_dir(here.join(name)).unwrap();
    }
    for number in 0..8_000 {
        let branch = Action { when: When::At(900_000_000), what: ActionKind::Branch { draws: number } };
        let input = codec::encode(&Plan { actions: vec![branch], ..Plan::default() });
        fs::write(here.join(format!("all/{number}")), input).unwrap();
    }
    let line = "-merge=1 -merge_control_file=control kept all";
    let merge = sabotaged("sabotage_target", here, "", line).env("VOPR_REPLAY_SECONDS", "1").output();
    let said = String::from_utf8(merge.unwrap().stderr).unwrap();
    let skipped = said.split_once("and skipped ").expect(&said).1.split(' ').next().unwrap();
    assert!(here.join("kept").read_dir().unwrap().count() >= skipped.parse().unwrap(), "{said}");
    // For a set cover, which no limit bounds, libFuzzer would list all features of each input.
    let control = fs::read_to_string(here.join("control")).unwrap();
    let lists = control.lines().filter_map(|line| line.strip_prefix("FT "));
    let features: Vec<_> = lists.flat_map(|list| list.split_whitespace().skip(1)).collect();
    assert!(!features.is_empty());
    assert_eq!(features.iter().collect::<BTreeSet<_>>().len(), features.len());
}
