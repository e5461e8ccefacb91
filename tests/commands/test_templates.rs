//! Folders of Antithesis's test templates.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use super::drivers::{CALM, KILLS, shows_in};
use super::servers::python;
use crate::support::directory;

/// Each command is a line of shell, in which `$H` is a helper that asks the counter.
fn shows(node: &str, commands: &[(&str, &str)], runs: &str, code: i32, words: &str) -> String {
    let here = directory();
    let folder = here.path().join("v1/main");
    fs::create_dir_all(&folder).expect("a folder");
    let helper = format!("exec {} -IS $COUNTER \"$@\"", python());
    for (name, line) in commands.iter().chain([&("helper_ask", &*helper)]) {
        let script = format!("#!/bin/sh\nH=/opt/antithesis/test/v1/main/helper_ask\n{line}\n");
        fs::write(folder.join(name), script).expect("a file");
        fs::set_permissions(folder.join(name), fs::Permissions::from_mode(0o755)).expect("a mode");
    }
    let keys =
        format!("node = '{node}'\ntemplates = 'v1'\nrecovery = '3s'\nenvironment.COUNTER = '{{here}}/counter.py'");
    shows_in(here.path(), &keys, runs, code, words)
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn faults_meet_the_drivers_and_neither_the_first_nor_the_last_command() {
    for driver in ["parallel_driver_a", "serial_driver_a", "singleton_driver_a", "anytime_a"] {
        let commands = [
            ("first_a", "$H impatient 20 && : > ready"),
            (driver, "[ -e ready ] && $H ask 40"),
            ("eventually_a", "$H impatient 1"),
        ];
        shows("RUN serve keeps", &commands, "--scenario kill -n 2", 0, "in 2 runs, `eventually_a` passed");
        shows("RUN serve forgets", &commands, KILLS, 1, "the count went back");
    }
}

#[test]
fn only_parallel_drivers_overlap_and_finally_follows_no_kill() {
    let alone = "mkdir busy && sleep 0.7 && rmdir busy";
    let commands = [("serial_driver_a", alone), ("eventually_a", "true"), ("finally_a", "[ ! -e busy ]")];
    shows("sleep 9999", &commands, "--scenario baseline -n 8", 0, "`finally_a` passed");
    shows("sleep 9999", &[("parallel_driver_a", alone)], "--scenario baseline -n 2", 1, "`parallel_driver_a` ended");
}

#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_cluster_that_does_not_recover_fails_the_last_command() {
    let wedged = "[ -e count ] && exec sleep 9999; exec RUN serve keeps";
    let driver = ("serial_driver_a", "$H impatient 20 || sleep 1");
    shows(wedged, &[driver, ("finally_a", "$H impatient 1")], KILLS, 1, "`finally_a` ended");
    shows(wedged, &[driver, ("eventually_a", "$H ask 1")], KILLS, 1, "`eventually_a` does not end");
}

#[test]
fn a_command_can_ask_for_a_time_without_faults() {
    let pauses = "--scenario pause -n 2";
    for before in [0, 8] {
        let impatient = "{ $H impatient 60 2> /dev/null || echo vopr always 0 no fault comes; }";
        let line = format!("$H ask {before} && $ANTITHESIS_STOP_FAULTS 5 && $H ask 1 && {impatient}");
        shows("RUN serve keeps", &[("singleton_driver_a", &line)], pauses, 0, "passed");
        let line = line.replace("$ANTITHESIS_STOP_FAULTS", ":");
        shows("RUN serve keeps", &[("singleton_driver_a", &line)], pauses, 1, "no fault comes");
    }
}

#[test]
fn a_command_that_would_never_run_is_an_error() {
    for (name, words) in
        [("paralel_driver_a", "would never run"), ("finally_a", "has no driver"), ("helper_b", "has no command")]
    {
        shows("sleep 9999", &[(name, "true")], CALM, 2, words);
    }
}
