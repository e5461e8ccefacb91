//! No plainly broken system passes, with any workload and however it is attached.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use sim::workloads;

use super::{UNRELATED, sabotages};
use crate::support::{command, directory, example};

const ONE_RESTART: &str = "
name = 'one_restart'
description = 'The only node restarts once.'
cluster = { replicas = 1, replication_quorum = 1, view_change_quorum = 1 }
[[actions]]
when = { At = { between = ['100ms', '300ms'] } }
what = { PowerLoss = { down = '50ms' } }";

/// One name of each workload that has its own requests or checks.
fn each_workload() -> BTreeSet<&'static str> {
    workloads::names().map(|name| workloads::named(name, None).unwrap().name()).collect()
}

/// The correct system passes, and each broken one fails, with the list of an unrelated bug.
fn only_the_correct_system_passes(here: &Path, program: &Path, system: &str, workloads: &BTreeSet<&str>) {
    fs::write(here.join("scenario.toml"), ONE_RESTART).unwrap();
    fs::write(here.join("unrelated.toml"), UNRELATED).unwrap();
    let mut wrong = Vec::new();
    for workload in workloads {
        // An echo has no write to lose.
        let applies =
            |sabotage: &&str| *workload != "echo" || !sabotage.starts_with("loses") && *sabotage != "stores-nothing";
        for sabotage in sabotages().filter(applies).chain([""]) {
            // A lost write may be overwritten before any client reads it: a register shows it in one run of seven.
            // Most requests for a lock are refused.
            let runs = match (sabotage.starts_with("loses"), *workload) {
                (true, "lock" | "register") => 48,
                (true, _) => 12,
                (false, _) => 3,
            };
            for search in ["run", "fuzz --stop-on-first --no-minimize"] {
                let line = format!(
                    "{search} --runs {runs} --system {system} --scenario-file scenario.toml --known unrelated.toml \
                     --seed 1 --jobs 1 --output-dir {workload}-{sabotage}"
                );
                let mut command = command(program, here, &line);
                command
                    .env("WORKLOAD", workload)
                    .env("SABOTAGE", sabotage)
                    .env("VOPR_C_LIBRARY", here.join("library.so"));
                let output = command.output().unwrap();
                let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).to_string();
                if output.status.code() != Some((!sabotage.is_empty()).into()) || text.contains("died") {
                    wrong.push(format!("WORKLOAD={workload} SABOTAGE={sabotage} {line}\n{text}"));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn no_broken_replica_passes() {
    only_the_correct_system_passes(directory().path(), &example("sabotage"), "replica", &each_workload());
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn no_broken_library_passes() {
    // The host needs a state machine, which `echo` lacks. `store` is its default.
    let workloads = each_workload().into_iter().map(|name| if name == "echo" { "store" } else { name }).collect();
    only_the_correct_system_passes(directory().path(), &example("sabotage"), "library", &workloads);
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn no_broken_async_library_passes() {
    only_the_correct_system_passes(directory().path(), &example("sabotage"), "async-library", &each_workload());
}

#[cfg(feature = "c-library")]
#[test]
fn no_broken_library_in_c_passes() {
    let here = directory();
    let root = crate::repository::tidy::root();
    let mut compiler = std::process::Command::new("cc");
    compiler.current_dir(&here).args(["-shared", "-fPIC", "-o", "library.so", "-I"]).arg(root.join("systems/c-host"));
    assert!(compiler.arg(root.join("tests/commands/sabotage/library.c")).status().unwrap().success());
    only_the_correct_system_passes(here.path(), Path::new(env!("CARGO_BIN_EXE_vopr")), "c-library", &["store"].into());
}
