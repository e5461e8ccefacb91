//! No pass without a test, and no printed command that does something else.

use std::fmt::Write;
use std::fs;
use std::path::Path;

use predicates::prelude::*;
use sim::Plan;

use crate::support::{directory, failing, fix_runs, json, json_either_way, kmb_files, stdout, vopr, write_input};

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
fn a_burst_of_requests_is_not_counted_as_a_fault() {
    let text = stdout(&mut vopr(directory().path(), "run --scenario baseline --iterations 30 --seed 1"), 0);
    assert!(text.contains("with 0 injected faults"), "{text}");
}

#[test]
fn a_vacuous_run_is_no_pass_and_no_death() {
    let here = directory();
    fs::write(here.path().join("mine.toml"), format!("{HEAD}marks = ['StateInstalled']\n")).unwrap();
    let run = "run --scenario-file mine.toml --iterations 1 --seed 1 --save-failures --format json";
    let value = json(&mut vopr(here.path(), run), 1);
    assert_eq!((&value["verdict"], &value["scenarios"][0]["verdict"]), (&"vacuous".into(), &"inconclusive".into()));
    let shown = stdout(vopr(here.path(), "show").arg(&kmb_files(&here.path().join("failures"))[0]), 0);
    assert!(shown.contains("missed a coverage goal") && !shown.contains("died"), "{shown}");
    let campaign = stdout(&mut vopr(here.path(), "fuzz --scenario-file mine.toml --runs 30 --seed 1"), 1);
    assert!(campaign.contains("all runs were inconclusive") && !campaign.starts_with("passed"), "{campaign}");
}

#[test]
fn printed_commands_replay_the_failure() {
    let here = directory();
    let text = stdout(
        &mut vopr(here.path(), "run --scenario combined --bug skipped-fsync --faults crash --iterations 30 --seed 1"),
        1,
    );
    let line = text.lines().find_map(|line| line.trim().strip_prefix("replay:")).expect("a command").trim();
    let (code, again) = paste(here.path(), line);
    assert!(code == Some(1) && again.contains("the same violation and the same digest"), "{again}");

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
    fix_runs(here.path(), "byzantine_dvc", 5);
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
    fix_runs(here.path(), "byzantine_dvc", 20);
    let fuzz = "fuzz byzantine_dvc --bug dvc-inflated-commit --runs 20 --seed 1 --no-minimize --format json";
    json(&mut vopr(here.path(), fuzz), 1);
    assert!(json(&mut vopr(here.path(), fuzz), 1)["again"][0].is_object());
    for file in kmb_files(&here.path().join("failures")) {
        let mut kmb = engine::stored::kmb::Failure::read(&file).unwrap();
        kmb.case.actions.clear();
        fs::write(file, kmb.encode().unwrap()).unwrap();
    }
    let value = json(&mut vopr(here.path(), fuzz), 1);
    assert!(value["again"][0].is_null() && value["findings"][0].is_object(), "{value}");
}

#[test]
fn a_failure_with_many_ignored_rules_replays() {
    let here = directory();
    fix_runs(here.path(), "byzantine_dvc", 5);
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

#[test]
fn the_path_of_a_raw_input_names_its_target() {
    let here = directory();
    let (artifact, crash) = ("fuzz/artifacts/byzantine_dvc/crash-da39", "out/main/crashes/id:000000");
    // With this bug, the empty input breaks an invariant.
    for (file, text) in [(artifact, ""), (crash, ""), ("out/main/cmdline", "vopr-afl\nbyzantine_dvc\n")] {
        let file = here.path().join(file);
        fs::create_dir_all(file.parent().expect("a folder")).unwrap();
        fs::write(file, text).unwrap();
    }
    stdout(&mut vopr(here.path(), "corpus pack out/main/crashes --output byzantine_dvc.corpus"), 0);
    let repro = |path: &str| {
        let value = json(&mut vopr(here.path(), &format!("repro {path} --bug dvc-inflated-commit --format json")), 1);
        value.get("files").map_or(&value, |files| &files[0])["digest"].clone()
    };
    let digest = repro(&format!("{artifact} --target byzantine_dvc"));
    for path in [artifact, crash, "fuzz/artifacts/byzantine_dvc", "out/main/crashes", "byzantine_dvc.corpus"] {
        assert!(digest.is_string() && repro(path) == digest, "{path}");
    }
    for command in ["export out/main/crashes", "import out/main/crashes", "stats fuzz/artifacts/byzantine_dvc"] {
        let value = json(&mut vopr(here.path(), &format!("corpus {command} --format json")), 0);
        let inputs =
            [&value["added"], &value["inputs"], &value["files"].as_array().map(Vec::len).into()].map(Clone::clone);
        assert!(value["target"] == "byzantine_dvc" && inputs.contains(&1.into()), "{value}");
    }
    vopr(here.path(), "explain").arg(artifact).assert().code(2).stderr(predicate::str::contains("`vopr repro fuzz/"));
}

/// In some runs of this scenario a correct replica panics.
const PANICS: &str = "--bug invalid-repair-range --seed 1";
const SCENARIO: &str = "byzantine_invalid_repair_range";

#[test]
fn every_search_counts_the_runs_that_an_ignored_panic_cuts_off() {
    let here = directory();
    let run = format!("run --scenario {SCENARIO} {PANICS} --iterations 10 --format json");
    let panicked = json(&mut vopr(here.path(), &run), 1)["scenarios"][0]["violated"].clone();
    let ignoring = json_either_way(&mut vopr(here.path(), &format!("{run} --ignore no_panic --save-failures")));
    let (counts, cut_off) = (&ignoring["scenarios"][0], &ignoring["cut_off"][0]);
    assert_eq!(
        [&counts["cut_off"], &cut_off["runs"], &cut_off["kind"]],
        [&panicked, &panicked, &"ignored_panic".into()]
    );
    assert!(counts["passed"].as_u64().unwrap() + panicked.as_u64().unwrap() <= 10, "{counts}");
    let (code, again) = paste(here.path(), cut_off["replay"].as_str().expect("a command"));
    assert!(code == Some(5) && again.contains("a replica panicked"), "{again}");

    // No replica lies in a bare plan, so only a few runs are cut off.
    for seed in 1..60 {
        write_input(&here.path().join(format!("inputs/{seed}")), &Plan { seed, bare: seed > 2, ..Plan::default() });
    }
    let fuzz = format!("fuzz {SCENARIO} {PANICS} --runs 60 --corpus inputs --ignore no_panic --output-dir fuzzed");
    // Each run that gets to the lie panics, so runs pass only without the marks of the scenario.
    assert!(stdout(&mut vopr(here.path(), &fuzz.replace("fuzzed", "alone")), 1).contains("INCONCLUSIVE"));
    let exported = stdout(&mut vopr(here.path(), &format!("scenarios --export {SCENARIO}")), 0);
    fs::write(here.path().join("mine.toml"), exported.replace("\nmarks = ", "\nmarks = [] # ")).unwrap();
    let text = stdout(&mut vopr(here.path(), &fuzz.replace(SCENARIO, "--scenario-file mine.toml")), 0);
    let line = text.lines().find(|line| line.contains(" not checked to the end: a replica panicked")).expect("a count");
    assert!(
        text.lines().next().is_some_and(|it| it.contains(" runs not checked to the end"))
            && text.contains("vopr repro fuzzed/cut-off/"),
        "{text}"
    );
    assert!(stdout(&mut vopr(here.path(), "stats --data-dir fuzzed"), 0).contains(line));
    // The one run of this campaign is cut off.
    let text = stdout(&mut vopr(here.path(), &fuzz.replace("60", "1").replace("fuzzed", "once")), 1);
    assert!(text.contains("INCONCLUSIVE (unchecked); 1 of 1 run"), "{text}");
}

#[test]
fn checks_that_saw_no_data_are_named() {
    let here = directory();
    let without_data = |command: &str| {
        let value = json(&mut vopr(here.path(), &format!("{command} --format json")), 0);
        let names = value["without_data"].as_array().expect("a list").clone();
        assert!(!names.contains(&"vsr_agreement".into()), "{command}: {names:?}");
        names.contains(&"scrub_rate".into())
    };
    assert!(!without_data("run --scenario baseline,scrub_rate_limited --iterations 1 --seed 1"));
    for command in [
        "run --scenario baseline --iterations 1 --seed 1",
        "fuzz baseline --runs 3 --seed 1",
        "stats",
        "corpus stats baseline",
        "matrix --scenario baseline --own --correct-iterations 1 --iterations 1 --bug skipped-fsync",
    ] {
        assert!(without_data(command), "{command}");
    }
}
