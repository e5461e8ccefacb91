//! No pass without a test, and no printed command that does something else.

use std::fmt::Write;
use std::fs;
use std::path::Path;

use predicates::prelude::*;

use crate::support::{directory, failing, json, kmb_files, stdout, vopr};

const HEAD: &str = "name = 'mine'\ndescription = 'd'\n";
const RUN: &str = "run --scenario-file mine.toml --iterations 5 --seed 1";

/// Runs a printed line as a shell does. Returns the exit code and the output.
fn paste(here: &Path, line: &str) -> (Option<i32>, String) {
    let folder = Path::new(env!("CARGO_BIN_EXE_vopr")).parent().expect("a folder");
    let output = std::process::Command::new("bash")
        .args(["-c", &format!("PATH=$0:$PATH; {line}")])
        .arg(folder)
        .current_dir(here)
        .output()
        .unwrap();
    (output.status.code(), String::from_utf8(output.stdout).expect("text"))
}

#[test]
fn an_action_that_no_run_has_room_for_is_refused_with_its_line() {
    let here = directory();
    let action = "[[actions]]\nwhen = { At = '300ms' }\nwhat = { PowerLoss = { down = '50ms' } }\n";
    for (actions, error) in [
        (action.replace("300ms", "4s"), "mine.toml:3: this action would begin at 4 s"),
        (action.repeat(257), "mine.toml:771: a run has at most 256"),
    ] {
        fs::write(here.path().join("mine.toml"), format!("{HEAD}{actions}")).unwrap();
        vopr(here.path(), RUN).assert().code(2).stderr(predicate::str::contains(error));
    }
}

#[test]
fn actions_and_settings_without_an_effect_are_named() {
    let here = directory();
    let rest = "[cluster]\npre_vote = PRE_VOTE\nheartbeat = '30ms'\n\
        [[actions]]\nwhen = { After = { watch = 'StateInstalled', count = 1, delay = '0ms' } }\nwhat = 'Heal'\n\
        [[actions]]\nwhen = { At = '0.1s' }\nwhat = { Crash = { target = 'Primary', down = '50ms' } }\n";
    let other = (sim::Config::default().cluster.pre_vote == 0).to_string();
    // As PowerShell writes it.
    let text = format!("\u{feff}{HEAD}{}", rest.replace("PRE_VOTE", &other)).replace('\n', "\r\n");
    fs::write(here.path().join("mine.toml"), text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>())
        .unwrap();
    let text = stdout(&mut vopr(here.path(), RUN), 0);
    let remarks: Vec<_> = text.lines().filter(|line| line.starts_with("mine.toml")).collect();
    let wanted = [
        "mine.toml:6: this action took place in no run: it was never due",
        "mine.toml: cluster.pre_vote changed none of the first runs; vsr may ignore it",
    ];
    assert_eq!(remarks, wanted);
}

#[test]
fn a_command_that_runs_nothing_fails() {
    let here = directory();
    fs::write(here.path().join("mine.toml"), format!("{HEAD}[cluster]\nreads_past_log = true\n")).unwrap();
    assert!(stdout(&mut vopr(here.path(), RUN), 1).contains("nothing is proved"));
}

#[test]
fn a_vacuous_run_is_no_pass_and_no_death() {
    let here = directory();
    fs::write(here.path().join("mine.toml"), format!("{HEAD}marks = ['StateInstalled']\n")).unwrap();
    let run = "run --scenario-file mine.toml --iterations 1 --seed 1 --save-failures --format json";
    let value = json(&mut vopr(here.path(), run), 1);
    assert_eq!((&value["verdict"], &value["scenarios"][0]["verdict"]), (&"vacuous".into(), &"inconclusive".into()));
    let shown = stdout(vopr(here.path(), "show").arg(&kmb_files(&here.path().join("failures"))[0]), 0);
    assert!(shown.contains("missed a mark") && !shown.contains("died"), "{shown}");
}

#[test]
fn printed_commands_replay_the_failure() {
    let here = directory();
    let text = stdout(
        &mut vopr(here.path(), "run --scenario combined --bug skipped-fsync --faults crash --iterations 30 --seed 1"),
        1,
    );
    let line = text.lines().find(|line| line.contains("vopr run ")).expect("a command");
    let (code, again) = paste(here.path(), line);
    assert!(code == Some(1) && line.contains(" --faults crash") && again.contains(line), "{again}");

    let name = "$(touch owned) `x`'.kmb";
    fs::copy(&failing().files[0], here.path().join(name)).unwrap();
    stdout(vopr(here.path(), "explain --output report.md").arg(name), 0);
    let report = fs::read_to_string(here.path().join("report.md")).unwrap();
    assert_eq!(paste(here.path(), report.lines().last().expect("a command")).0, Some(1));
    assert!(!here.path().join("owned").exists());
}

#[test]
fn every_command_that_a_search_prints_fails_again_from_an_awkward_folder() {
    let here = directory();
    for search in [
        "run --scenario byzantine_inflated_commit --iterations 3 --save-failures",
        "fuzz byzantine_dvc --runs 5",
        // This one names what the last has found.
        "fuzz byzantine_dvc --runs 5",
    ] {
        let mut command = vopr(here.path(), &format!("{search} --bug dvc-inflated-commit --seed 1 --no-minimize"));
        let text = stdout(command.arg("--output-dir=-a b'$(c)"), 1);
        let lines: Vec<_> = text.lines().filter_map(|line| Some(&line[line.find("vopr repro ")?..])).collect();
        assert!(!lines.is_empty(), "{text}");
        for line in lines {
            let (code, again) = paste(here.path(), line);
            assert!(code == Some(1) && again.contains("the same violation and the same digest"), "{line}: {again}");
        }
    }
}

#[test]
fn a_file_that_shows_something_else_today_is_not_named_as_found_before() {
    let here = directory();
    let fuzz = "fuzz byzantine_dvc --bug dvc-inflated-commit --runs 20 --seed 1 --no-minimize --format json";
    json(&mut vopr(here.path(), fuzz), 1);
    assert!(json(&mut vopr(here.path(), fuzz), 1)["again"][0].is_object());
    for file in kmb_files(&here.path().join("failures")) {
        let mut kmb = engine::stored::kmb::KmbFile::read(&file).unwrap();
        kmb.case.actions.clear();
        fs::write(file, kmb.encode().unwrap()).unwrap();
    }
    let value = json(&mut vopr(here.path(), fuzz), 1);
    assert!(value["again"][0].is_null() && value["findings"][0].is_object(), "{value}");
}

#[test]
fn a_failure_with_many_ignored_rules_replays() {
    let here = directory();
    let rules = (0..101).fold(String::new(), |mut text, number| {
        let _ = writeln!(text, "[[ignore]]\nrule = 'liveness: r{number}'\nreason = 'x'");
        text
    });
    fs::write(here.path().join("many.toml"), rules).unwrap();
    stdout(
        &mut vopr(
            here.path(),
            "fuzz byzantine_dvc --bug dvc-inflated-commit --runs 5 --seed 1 --no-minimize --ignore-file many.toml",
        ),
        1,
    );
    assert!(stdout(&mut vopr(here.path(), "repro failures"), 1).contains("the same violation and the same digest"));
}
