//! The limits of time and memory that every command has which runs the case of a failure file.

use engine::systems::{Engine, REFERENCE};
use scenarios::{Draw, ScenarioType};
use sim::base::time::MILLISECOND;
use sim::{RunOptions, Verdict};

use crate::runs::deaths::{deadly, dying};
use crate::support::{directory, failing, json, vopr};

const COMMANDS: [&str; 6] = ["explain", "show --events", "show --detailed", "timeline", "bisect", "minimize"];

fn one_line(command: &mut assert_cmd::Command) -> String {
    let output = command.assert().code(2).get_output().clone();
    let told = String::from_utf8(output.stderr).expect("text");
    assert_eq!(told.lines().count(), 1, "{told}");
    told
}

/// Random settings that a configuration may have leave a correct cluster the time and the room that it needs. Without the checks
/// of `sim/src/config/feasible.rs` one of forty runs blames it.
#[test]
fn no_configuration_that_is_accepted_asks_for_the_impossible() {
    let mut engine = Engine::new(&REFERENCE);
    let mut runs = 0;
    for number in 0.. {
        let mut draw = Draw::new(number, "configurations");
        let kind = ScenarioType::ALL[draw.below(ScenarioType::ALL.len() as u64) as usize];
        let mut scenario = kind.create_scenario();
        let mut changes = Vec::new();
        for _ in 0..=draw.below(4) {
            let settings = scenario.config.settings();
            let setting = settings[draw.below(settings.len() as u64) as usize];
            let value = match draw.below(3) {
                0 => setting.value.saturating_mul(1 << draw.below(12)),
                1 => setting.value >> draw.below(12),
                _ if setting.is_time => MILLISECOND << draw.below(17),
                _ => 1 << draw.below(17),
            };
            // A value that is too large for its setting changes nothing.
            let _ = scenario.config.set(setting.name, value);
            changes.push((setting.name, value));
        }
        if scenario.config.check().is_err() {
            continue;
        }
        let outcome = engine.run(&scenario.random_case("vsr", &[], number), RunOptions::PLAIN);
        if let Verdict::Violated(violation) = outcome.verdict {
            let about_time = ["liveness", "availability", "resource_limits", "scrub_completeness", "state_transfer"];
            assert!(!about_time.contains(&violation.invariant), "{}: {changes:?}: {violation:?}", scenario.name);
        }
        runs += 1;
        if runs == 500 {
            return;
        }
    }
}

#[test]
fn a_run_that_hangs_or_dies_is_an_error_in_every_command() {
    let here = directory();
    let (hang, abort) = (deadly(here.path(), "hang"), deadly(here.path(), "abort"));
    for command in COMMANDS {
        let told = one_line(&mut dying(here.path(), &format!("{command} {hang} --time-limit 1s")));
        assert!(told.contains("no end after 1 s; --time-limit allows more"), "{command}: {told}");
        // A crash can be minimized.
        if cfg!(unix) && command != "minimize" {
            let told = one_line(&mut dying(here.path(), &format!("{command} {abort}")));
            assert!(told.contains("died at it (signal: 6") && told.contains("dying repro"), "{command}: {told}");
        }
    }
    // Nothing is run to show what is in the file.
    dying(here.path(), &format!("show {hang}")).assert().code(0);
}

#[cfg(target_os = "linux")]
#[test]
fn a_run_that_takes_much_memory_is_an_error_in_every_command() {
    let here = directory();
    let file = failing().files[0].display();
    for command in COMMANDS {
        let told = one_line(&mut vopr(here.path(), &format!("{command} {file} --memory-limit 1")));
        assert!(told.contains("megabytes of memory; --memory-limit allows more"), "{command}: {told}");
    }
    let died = json(&mut vopr(here.path(), &format!("repro {file} --memory-limit 1 --format json")), 1);
    assert_eq!(died["how"], "more than 1 megabytes of memory");
}
