//! `vopr run --scenario-file`, `vopr fuzz --scenario-file` and `vopr scenarios --export`.

use engine::systems::{Engine, REFERENCE};
use predicates::prelude::*;
use scenarios::{Scenario, ScenarioType};
use sim::{RunOptions, Verdict};

use crate::support::{directory, json, stdout, vopr};

/// The example in the documentation.
fn documented() -> &'static str {
    let page = include_str!("../../docs/reference/scenarios.md");
    let start = page.find("```toml\n").expect("an example") + "```toml\n".len();
    &page[start..start + page[start..].find("```").expect("its end")]
}

#[test]
fn the_documented_example_runs_and_passes() {
    let here = directory();
    std::fs::write(here.path().join("mine.toml"), documented()).expect("a file");
    let run = "run --scenario-file mine.toml --iterations 50 --seed 1 --format json";
    let value = json(&mut vopr(here.path(), run), 0);
    let scenario = &value["scenarios"][0];
    assert_eq!((&scenario["name"], &scenario["violated"]), (&"primary_crashes".into(), &0.into()), "{value}");
    assert!(scenario["passed"].as_u64().expect("a number") > 45, "{value}");
    let fuzz = "fuzz --scenario-file mine.toml --runs 200 --seed 1 --format json --output-dir out";
    assert_eq!(json(&mut vopr(here.path(), fuzz), 0)["runs"], 200);
}

#[test]
fn a_scenario_whose_situation_occurs_in_half_of_its_runs_fails() {
    let here = directory();
    let action =
        "[[actions]]\nwhen = { At = \"100ms\" }\nwhat = { Crash = { target = { Replica = 1 }, down = \"50ms\" } }";
    let head = "name = \"half\"\ndescription = \"d\"\nmarks = [{ Injected = [\"Crash\", 1] }]\n";
    std::fs::write(here.path().join("half.toml"), format!("{head}{action}\nchance = 50\n")).expect("a file");
    let run = "run --scenario-file half.toml --iterations 100 --seed 1 --save-failures --format json";
    let value = json(&mut vopr(here.path(), run), 1);
    let scenario = &value["scenarios"][0];
    let example = scenario["vacuous_run"]["file"].as_str().expect("one of them is written");
    assert!(stdout(&mut vopr(here.path(), &format!("repro {example}")), 6).contains("the run is inconclusive"));
    let share = scenario["marks"]["Injected(Crash, 1)"].as_f64().expect("a share");
    assert!(scenario["verdict"] == "vacuous" && (0.3..0.7).contains(&share), "{value}");
}

#[test]
fn an_exported_scenario_runs_like_the_built_in_one() {
    let here = directory();
    let text = stdout(&mut vopr(here.path(), "scenarios --export crash_during_commit"), 0);
    std::fs::write(here.path().join("exported.toml"), text).expect("a file");
    let digest = |which: &str| {
        let value = json(&mut vopr(here.path(), &format!("run {which} --iterations 30 --seed 7 --format json")), 0);
        value["scenarios"][0]["digest"].clone()
    };
    let built_in = digest("--scenario crash_during_commit");
    assert!(built_in.is_string());
    assert_eq!(digest("--scenario-file exported.toml"), built_in);
}

/// Without its script a scenario does not show what it is for, so its marks prove the script. In these the situation comes from
/// the configuration.
const WITHOUT_FAULTS: [&str; 4] = ["baseline", "client_session_eviction", "scrub_completes_tour", "scrub_rate_limited"];

#[test]
fn a_scenario_without_its_script_is_vacuous() {
    let mut engine = Engine::new(&REFERENCE);
    for kind in ScenarioType::ALL {
        let text = kind.create_scenario().to_toml();
        let text: String =
            text.lines().filter(|line| !line.starts_with("script = ")).flat_map(|line| [line, "\n"]).collect();
        let text = text.replacen(&format!("name = \"{}\"", kind.name()), "name = \"mine\"", 1);
        let scenario = Scenario::from_toml(&text).expect("a scenario");
        let runs = (0..20).map(|seed| engine.run(&scenario.random_case("vsr", &[], seed), RunOptions::PLAIN).verdict);
        let vacuous = runs.filter(|verdict| matches!(verdict, Verdict::Vacuous(_))).count();
        assert_eq!(vacuous <= 1, WITHOUT_FAULTS.contains(&kind.name()), "{}: {vacuous} of 20 runs", kind.name());
    }
}

#[test]
fn errors_are_one_line_with_their_position() {
    let here = directory();
    let complains = |text: &str, words: &str| {
        std::fs::write(here.path().join("bad.toml"), text).expect("a file");
        let output = vopr(here.path(), "run --scenario-file bad.toml").output().expect("it runs");
        let said = String::from_utf8(output.stderr).expect("text");
        assert_eq!((output.status.code(), said.lines().count()), (Some(2), 1), "{said}");
        assert!(said.contains(words), "{said}");
    };
    complains(&documented().replace("replicas = 5", "replicas = 50"), "bad.toml:7: replicas is 50");
    complains(&documented().replace("\"Crash\", \"Loss\"", "\"Crush\""), "bad.toml:12: ");
    complains(&documented().replace("\"250ms\"", "\"2500000s\""), "more than an hour");
    complains("name = 3", "bad.toml:1: ");
    // What no cluster can do is refused, and neither run for ever nor blamed on the system.
    let scenario = "name = \"x\"\ndescription = \"d\"\nheal_at = \"600s\"\nheal_max = \"600s\"\n";
    let far = "[network]\ndelay_min = \"1s\"\ndelay_max = \"10s\"\n";
    let often = "[cluster]\nreplicas = 8\nreplication_quorum = 8\nview_change_quorum = 8\nheartbeat = \"1ms\"\n";
    complains(&format!("{scenario}{often}"), "bad.toml:9: heartbeat: the run would have");
    complains(&format!("{scenario}{often}{far}"), "view_change_timeout is 200 ms, so a backup would give up");
    complains(&format!("{scenario}[workload]\ntimeout = \"1ms\"\n"), "bad.toml:6: client timeout is 1 ms");
    complains("", "bad.toml:1: missing field");
    vopr(here.path(), "run --scenario-file missing.toml")
        .assert()
        .code(3)
        .stderr(predicate::str::contains("missing.toml"));
    vopr(here.path(), "scenarios --export nothing").assert().code(2);
    vopr(here.path(), "fuzz --scenario-file").assert().code(2);
}

#[test]
fn what_an_export_says_for_people_changes_no_run() {
    let read = |text: &str| scenarios::Scenario::from_toml(text).expect("a scenario");
    for mut built_in in scenarios::Scenario::all().chain(scenarios::Scenario::neutral()) {
        let export = built_in.to_toml();
        (built_in.description, built_in.faults, built_in.phase) = ("Mine.", "", 1);
        let described = built_in.to_toml();
        assert_eq!(read(&described).random_case("vsr", &[], 1), read(&export).random_case("vsr", &[], 1));
    }
}

#[test]
fn a_replica_that_was_added_again_without_knowing_it_follows_the_members() {
    let here = directory();
    let isolated = r#"
name = "added_again"
description = "A removed replica is added again while it is cut off, and the next change needs its vote."
heal_at = "3s"

[cluster]
replicas = 4
members = 4
replication_quorum = 3
view_change_quorum = 3
abdicate_timeout = "180ms"

[[actions]]
when = { At = "200ms" }
what = { Reconfigure = { members = 0b0100 } }

[[actions]]
when = { At = "900ms" }
what = { Isolate = { target = { Replica = 1 }, duration = "1500ms" } }

[[actions]]
when = { At = "1000ms" }
what = { Reconfigure = { members = 0b1011 } }

[[actions]]
when = { At = "1700ms" }
what = { Reconfigure = { members = 0b0011 } }
"#;
    let run = "run --scenario-file mine.toml -n 5 --seed 1";
    let deaf = isolated.replace("Isolate = {", "Cut = { outgoing = false,");
    let down = isolated.replace("Isolate", "Crash").replace("duration", "down");
    let restart = "[[actions]]\nwhen = { At = '1800ms' }\nwhat = { Crash = { target = 'Primary', down = '50ms' } }";
    let restarted = isolated.replace("180ms", "0ms") + restart;
    for text in [&deaf, &down, &restarted, isolated] {
        std::fs::write(here.path().join("mine.toml"), text).expect("a file");
        vopr(here.path(), run).assert().code(0);
    }
    let text = stdout(&mut vopr(here.path(), &format!("{run} --bug outsider-never-follows")), 1);
    assert!(text.contains("liveness: ") && !text.contains("overloaded"), "{text}");
}
