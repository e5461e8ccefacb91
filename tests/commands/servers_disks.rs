//! Faults of disks and lookups, and the grace period of `SIGTERM`. A node with the mistake fails, and one without it passes.

use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use super::servers_faults::{RUN, scenario};
use crate::support::{directory, kmb_files, stdout, vopr};

const SOON: &str = "At = '200ms'";

fn compiled() -> TempDir {
    with_node(include_str!("servers_disks.c"))
}

fn with_node(source: &str) -> TempDir {
    let here = directory();
    fs::write(here.path().join("node.c"), source).expect("a file");
    let status = Command::new("cc").args(["node.c", "-o", "node"]).current_dir(here.path()).status();
    assert!(status.expect("a C compiler").success());
    here
}

fn cluster(here: &Path, arguments: &str) {
    let peers = if arguments.starts_with("lookup") { "nodes = 2\ndriver = 'sleep infinity'" } else { "" };
    let text = format!("{peers}\nfiles.state = '1'\nfunctions = false\nfault_max = '1s'\nnode = './node {arguments}'");
    fs::write(here.join("cluster.toml"), text).expect("a file");
}

fn assert_pair(here: &Path, turn: &str, command: &str) {
    cluster(here, turn);
    stdout(&mut vopr(here, command), 0);
    cluster(here, &format!("{turn} mistake"));
    let text = stdout(&mut vopr(here, command), 1);
    assert!(text.contains("property: ") && !text.contains("ext4"), "{turn}: {text}");
}

#[test]
fn each_fault_shows_its_mistake() {
    let here = compiled();
    for (turn, what) in [
        ("load", "ReadError = { target = 'Primary' }"),
        ("load", "OpenError = { target = 'Primary' }"),
        ("list", "ReadError = { target = 'Primary' }"),
        ("lookup", "FailLookups = { target = 'Primary', duration = '300ms' }"),
        ("room", "FillDisk = { target = 'Primary', duration = '300ms' }"),
        ("read_only", "ReadOnlyDisk = { target = 'Primary', duration = '300ms' }"),
        ("drain", "Terminate = { target = 'Primary' }"),
    ] {
        scenario(here.path(), &[(SOON, what)]);
        assert_pair(here.path(), turn, RUN);
    }
}

/// A failed open loses nothing at the first start, and the next write hides a failed rename.
#[test]
#[ignore = "a sweep, for .ci/run"]
fn a_short_search_finds_ignored_errors_that_need_a_restart() {
    for (ignored, runs, code) in [("open", 60, 1), ("rename", 160, 1), ("nothing", 60, 0)] {
        let here = with_node(include_str!("servers_set.c"));
        let keys =
            format!("nodes = 1\nmaelstrom = true\nworkload = 'g-set'\ncrashes = true\nnode = './node {ignored}'");
        fs::write(here.path().join("cluster.toml"), keys).expect("a file");
        let search =
            format!("fuzz --system cluster.toml --runs {runs} --seed 1 --jobs 1 --stop-on-first --no-minimize");
        let text = stdout(&mut vopr(here.path(), &search), code);
        assert_eq!(text.contains("an element is lost"), code == 1, "{ignored}: {text}");
    }
}

#[test]
fn a_fault_at_a_late_visit_is_minimized_to_the_first_one_that_fails() {
    let program = r#"
        #include <fcntl.h>
        #include <stdio.h>
        #include <unistd.h>
        int main() {
            int log = open("log", O_WRONLY | O_CREAT | O_APPEND, 0600);
            for (int is_torn = lseek(log, 0, SEEK_END) % 7 == 3;; usleep(50000)) {
                dprintf(1, "vopr always %d the log is whole\n", !is_torn);
                for (int part = 0; part < 7; part++) write(log, "x", 1);
            }
        }"#;
    let here = with_node(program);
    cluster(here.path(), "");
    let late = "Site = { name = 'after the write to `log`', count = 73 }";
    scenario(here.path(), &[(late, "Restart = { target = 'Subject' }")]);
    stdout(&mut vopr(here.path(), &format!("{RUN} --save-failures --no-minimize")), 1);
    let mut minimize = vopr(here.path(), "minimize --system cluster.toml --jobs 1 --output small.kmb");
    let text = stdout(minimize.arg(&kmb_files(&here.path().join("failures"))[0]), 0);
    assert!(text.contains("(visit 3 of"), "{text}");
}

#[test]
fn a_disk_is_writable_again_when_the_faults_end() {
    let here = compiled();
    scenario(here.path(), &[("At = '1500ms'", "ReadOnlyDisk = { target = 'Primary', duration = '9s' }")]);
    assert_pair(here.path(), "read_only", RUN);
}

#[test]
fn a_power_failure_keeps_a_length_without_its_bytes_and_bytes_without_their_length() {
    let (here, power) = (compiled(), "PowerLoss = { down = '10ms' }");
    let sync = "Site = { name = 'before the sync of `file`', count = 2 }";
    scenario(here.path(), &[(sync, "IoError = { target = 'Subject' }"), ("At = '600ms'", power)]);
    assert_pair(here.path(), "zeros", RUN);
    scenario(here.path(), &[(sync, power)]);
    assert_pair(here.path(), "grow", &RUN.replace("--runs 1", "--runs 30"));
}

#[test]
fn a_violation_says_if_ext4_does_not_have_its_fault() {
    let here = compiled();
    for (turn, when, what) in [
        ("overwrite", SOON, "NoSpace = { target = 'Primary' }"),
        ("commit", "Site = { name = 'before the sync of the data folder' }", "IoError = { target = 'Subject' }"),
    ] {
        cluster(here.path(), turn);
        scenario(here.path(), &[(when, what)]);
        let on_ext4 = vopr(here.path(), RUN).output().expect("it runs");
        assert!(!String::from_utf8_lossy(&on_ext4.stdout).contains("VIOLATED"), "{on_ext4:?}");
        let file = here.path().join("cluster.toml");
        fs::write(&file, fs::read_to_string(&file).expect("a file") + "\nfile_system = 'posix'").expect("a file");
        let text = stdout(&mut vopr(here.path(), RUN), 1);
        assert!(text.contains("ext4 does not do this"), "{text}");
    }
}

#[test]
fn a_campaign_fails_reads_and_lookups() {
    let here = compiled();
    for turn in ["load", "lookup"] {
        let fuzz = "fuzz --system cluster.toml --runs 60 --seed 1 --jobs 1 --stop-on-first --no-minimize";
        cluster(here.path(), &format!("{turn} mistake"));
        let text = stdout(&mut vopr(here.path(), &format!("{fuzz} --output-dir {turn}")), 1);
        assert!(text.contains(&format!("property: {turn} holds")), "{text}");
    }
}
