//! Crashes of the system under test: their causes, lists that know them, and commands that go on after them.
#![cfg(all(target_os = "linux", target_env = "gnu"))]

use std::path::Path;

use serde_json::Value;

use crate::runs::deaths::{deadly, dying, write_deadly};
use crate::support::{directory, fix_runs, json, json_either_way, stdout};

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("no text: {value}"))
}

#[test]
fn a_crash_has_the_top_frames_of_the_system_as_its_cause() {
    let here = directory();
    for (bug, cause) in [
        ("abort", "crash: SIGABRT in die < request"),
        ("stack", "crash: stack overflow in recurse"),
        ("exit", "crash: exit in die < request"),
    ] {
        let repro = format!("repro {} --format json", deadly(here.path(), bug));
        let value = json(&mut dying(here.path(), &repro), 1);
        assert!(text(&value["how"]).ends_with(cause), "{value}");
    }
    let add = format!("known add {} --reason x", deadly(here.path(), "killed"));
    dying(here.path(), &add).assert().code(2).stderr(predicates::str::contains("not at a crash"));
}

#[test]
fn every_command_goes_on_after_a_known_crash_and_fails_at_another() {
    let here = directory();
    let (here, file) = (here.path(), deadly(here.path(), "abort"));
    let added = stdout(&mut dying(here, &format!("known add {file} --reason issue-7")), 0);
    assert!(added.starts_with("added crash: SIGABRT in die < request\n"), "{added}");
    let with =
        |command: &str, code| json(&mut dying(here, &format!("{command} --known known.toml --format json")), code);
    assert_eq!(with(&format!("repro {file}"), 0)["known"]["reason"], "issue-7");

    let run = "run --scenario baseline --iterations 20 --seed 1 --save-failures";
    let [one, two] = [1, 2].map(|jobs| with(&format!("{run} --bug abort --jobs {jobs}"), 0));
    let (scenario, known) = (&one["scenarios"][0], one["known"][0]["runs"].as_u64().expect("a count"));
    assert!(known > 1 && scenario["runs"] == 20 && scenario["passed"] == 20 - known, "{one}");
    assert_eq!(scenario["digest"], two["scenarios"][0]["digest"]);
    let kept = json(&mut dying(here, &format!("repro {} --format json", text(&one["known"][0]["file"]))), 1);
    assert_eq!(kept["result"], "died");
    assert_eq!(with(&format!("{run} --bug stack"), 1)["scenarios"][0]["verdict"], "died");

    fix_runs(here, "baseline", 20);
    let fuzz = "fuzz baseline --runs 120 --seed 1";
    let value = with(&format!("{fuzz} --bug abort --stop-on-first"), 0);
    assert!(value["runs"].as_u64() >= Some(120) && value["known"][0]["runs"].as_u64() > Some(1), "{value}");
    assert!(here.join(text(&value["known"][0]["file"])).exists() && value["deaths"] == serde_json::json!([]));
    let other = with(&format!("{fuzz} --bug exit --stop-on crash"), 1);
    assert!(
        other["deaths"][0]["count"] == 1 && text(&other["deaths"][0]["status"]).contains("crash: exit in"),
        "{other}"
    );

    write_deadly(&here.join("failures/corpus/baseline/deadly"));
    assert!(with("corpus stats baseline --bug abort", 0)["known"].as_u64() >= Some(1));
    dying(here, "corpus minimize baseline --bug stack --known known.toml").assert().code(2);
}

/// The file of a violation whose variants mostly get past it, and die.
fn fragile(here: &Path, bug: &str) -> String {
    let run = |seed| {
        let run = format!("run --scenario baseline --iterations 1 --seed {seed} --bug {bug} --time-limit 1s");
        json_either_way(&mut dying(here, &format!("{run} --save-failures --no-minimize --format json")))
    };
    (1..20).find_map(|seed| Some(run(seed)["scenarios"][0]["failures"][0]["file"].as_str()?.into())).expect("a panic")
}

#[test]
fn minimizing_and_bisecting_survive_variants_that_die() {
    let here = directory();
    for bug in ["late-abort", "late-hang"] {
        let value = json(&mut dying(here.path(), &format!("minimize {} --format json", fragile(here.path(), bug))), 0);
        assert!(value["minimal"] == true && value["violation"]["invariant"] == "no_panic", "{value}");
        assert_eq!(value["after"]["clients"], 2, "a single client gets past the panic");
    }
    let bisect = format!("bisect {} --samples 4 --checkpoint-interval 100000", fragile(here.path(), "late-abort"));
    dying(here.path(), &bisect).assert().code(0).stderr(predicates::str::contains("crashed or hung in"));
}

#[test]
fn a_crash_is_minimized() {
    let here = directory();
    let value = json(&mut dying(here.path(), &format!("minimize {} --format json", deadly(here.path(), "abort"))), 0);
    assert_eq!((&value["after"]["actions"], &value["after"]["requests"]), (&0.into(), &1.into()), "{value}");
    let again = json(&mut dying(here.path(), &format!("repro {} --format json", text(&value["file"]))), 1);
    assert_eq!(again["how"], value["died"]);
}

#[cfg(feature = "c-library")]
#[test]
fn a_crash_in_c_has_one_cause_in_every_build() {
    let here = directory();
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    for flags in ["-O0", "-O1 -g -DMOVED"] {
        let library = here.path().join("crashing.so");
        let mut compiler = std::process::Command::new("cc");
        compiler.args(["-shared", "-fPIC"]).args(flags.split(' ')).arg("-I").arg(root.join("systems/c-host"));
        assert!(compiler.arg(root.join("tests/runs/crashing.c")).arg("-o").arg(&library).status().unwrap().success());
        for (way, cause) in [
            ("read", "SIGSEGV in read_entry < fail < crashing_request"),
            ("copy", "SIGSEGV in copy_entry < fail < crashing_request"),
            ("call", "SIGSEGV in call_back < fail < crashing_request"),
            ("send", "SIGSEGV in fail < crashing_request"),
            ("assert", "assertion `length < 1' in fail < crashing_request"),
            ("free", "SIGABRT in free_twice < fail < crashing_request"),
        ] {
            let run = "run --system c-library --scenario baseline --iterations 1 --seed 1 --format json";
            let mut run = crate::support::vopr(here.path(), run);
            let value = json(run.env("VOPR_C_LIBRARY", &library).env("CRASH", way), 1);
            assert!(text(&value["scenarios"][0]["death"]["how"]).ends_with(cause), "{flags}: {value}");
        }
    }
}

#[cfg(feature = "c-raft")]
#[test]
fn the_crash_of_libraft_is_known_and_does_not_end_a_minimization() {
    let here = directory();
    let kept = Path::new(env!("CARGO_MANIFEST_DIR")).join("../results/findings/c-raft-0.15.0");
    let vopr = |command: &str, name: &str| {
        let mut command = crate::support::vopr(here.path(), &format!("{command} --format json"));
        json(command.arg(kept.join(name)), 0)
    };
    // The entry has offsets, which hold for this processor only.
    if cfg!(target_arch = "x86_64") {
        let value = vopr("repro --known built-in", "rollback-crashes.kmb");
        assert!(text(&value["known"]["reason"]).starts_with("finding 3"), "{value}");
    }
    let value = vopr("minimize --time 2s --output small.kmb", "late-first-append.kmb");
    assert_eq!(value["violation"]["invariant"], "no_panic", "{value}");
}
