//! The time limit finds a system that hangs. It blames the system neither for a stalled host nor for a slow checker.
#![cfg(target_os = "linux")]

use crate::runs::deaths::{FIRST_INPUT, deadly, dying, write_deadly};
use crate::support::{command, directory, example, fix_runs, json};

const SEARCHES: [&str; 2] = ["run --scenario baseline --iterations 30 --jobs 1", "fuzz baseline --runs 400"];

#[test]
fn a_run_that_ends_when_it_is_tried_again_is_no_failure() {
    let here = directory();
    let file = deadly(here.path(), "hang");
    write_deadly(&here.path().join(FIRST_INPUT));
    let searches = SEARCHES.map(|search| format!("{search} --seed 1 --bug hang"));
    for line in searches.into_iter().chain([format!("repro {file}")]) {
        let line = format!("{line} --time-limit 1s");
        let once = here.path().join("once");
        dying(here.path(), &line).env("HANG_ONCE", &once).assert().code(0);
        std::fs::remove_dir(once).expect("a run has hung");
        let line = line.replace("--runs", "--stop-on-first --runs");
        dying(here.path(), &line).assert().code(1).stdout(predicates::str::contains("end after 1 s"));
    }
}

#[test]
fn a_slow_checker_does_not_cost_the_verdict() {
    let here = directory();
    let slowly = |line: &str| {
        let mut command = command(&example("sabotage"), here.path(), &format!("{line} --time-limit 1s --format json"));
        json(command.env("WORKLOAD", "slow-checker").env("SABOTAGE", "stores-nothing"), 1)
    };
    assert_eq!(slowly("run --scenario baseline --iterations 1 --seed 1")["verdict"], "violated");
    fix_runs(here.path(), "baseline", 1);
    let found = slowly("fuzz baseline --runs 1 --seed 1 --no-minimize");
    let file = found["findings"][0]["file"].as_str().expect("a finding");
    assert_eq!(slowly(&format!("repro {file}"))["result"], "same_violation_same_digest");
}
