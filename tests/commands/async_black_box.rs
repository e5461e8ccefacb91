//! A system on the async host that is no consensus protocol.

use std::path::Path;

use assert_cmd::Command;

use crate::support::{command, directory, example, kmb_files, stdout};

fn gossip(here: &Path, arguments: &str) -> Command {
    let mut gossip = command(&example("async_set"), here, arguments);
    gossip.env("VOPR_ITERATIONS", "10").env_remove("FORGETS");
    gossip
}

#[test]
fn a_correct_system_is_green_without_a_word_of_consensus() {
    let here = directory();
    let text = stdout(&mut gossip(here.path(), "run --seed 1 --jobs 1"), 0);
    let tested: Vec<_> = text.lines().filter(|line| !line.starts_with("not applicable")).collect();
    assert!(text.contains(" client_session_crash "), "{text}");
    for word in ["view_change", "dvc", "vsr_", "saw no data"] {
        assert!(!tested.iter().any(|line| line.contains(word)), "{word}: {text}");
    }
    gossip(here.path(), "vopr::check").assert().success();
    gossip(here.path(), "vopr::check_bugs").assert().success();
}

#[test]
fn a_failed_check_is_minimized_and_told_with_its_operations_lines_and_messages() {
    let here = directory();
    let failed = gossip(here.path(), "vopr::check").env("FORGETS", "1").assert().code(101);
    let panic = String::from_utf8_lossy(&failed.get_output().stderr);
    assert!(panic.contains("an element is lost") && panic.contains("Fault, action 1 of 1: "), "{panic}");

    let file = &kmb_files(&here.path().join("failures"))[0];
    let printed = |command: &str, code| stdout(gossip(here.path(), command).arg(file).env("FORGETS", "1"), code);
    assert!(printed("repro", 1).contains("the same violation and the same digest"));
    let story = printed("explain", 0);
    assert!(story.contains(": `Elements {") && !story.contains("quorum") && !story.contains("primary"), "{story}");
    // Only one of the elements is lost, so only its operation is in the witness.
    let logged = story.lines().filter_map(|line| line.split_once("logs `")?.1.strip_suffix(" stays in memory`."));
    assert!(logged.filter(|element| story.contains(&format!("sends `add {element}`"))).count() >= 2, "{story}");
    let timeline = printed("timeline --show-messages", 0);
    assert!(timeline.contains("message: Elements {") && !timeline.contains("loading"), "{timeline}");
}

#[test]
fn an_adapter_that_leaves_commits_to_the_host_runs_and_keeps_their_checks() {
    for variables in [&[][..], &[("CLIENTS", "1")]] {
        let here = directory();
        let sequencer = |arguments: &str| {
            let mut sequencer = command(&example("async_machine"), here.path(), arguments);
            sequencer.env_remove("CLIENTS").env_remove("DISAGREES").envs(variables.iter().copied());
            sequencer
        };
        let run = "run --scenario baseline -n 3 --seed 1 --jobs 1";
        stdout(&mut sequencer(run), 0);
        let text = stdout(sequencer(&format!("{run} --save-failures")).env("DISAGREES", "1"), 1);
        assert!(text.contains("vsr_agreement"), "{text}");
        let files = kmb_files(&here.path().join("failures"));
        let minimized = files.iter().map(|file| file.with_extension("min.kmb")).find(|file| file.exists()).unwrap();
        let story = stdout(sequencer("explain").arg(minimized).env("DISAGREES", "1"), 0);
        assert!(story.contains("Replica 0 commits op 1") && !story.contains("acknowledged"), "{story}");
        assert_eq!(story.contains("Client 0 sends `"), !variables.is_empty(), "{story}");
    }
}

#[test]
fn a_scenario_about_elections_runs_if_it_is_named() {
    let here = directory();
    let text = stdout(&mut gossip(here.path(), "run --scenario race_commit_during_dvc -n 2 --seed 1 --jobs 1"), 0);
    assert!(!text.contains("not applicable"), "{text}");
}
