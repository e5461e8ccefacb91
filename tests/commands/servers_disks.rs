//! Faults of disks and lookups, and the grace period of `SIGTERM`. A node with the mistake fails, and one without it passes.

use std::fs;
use std::path::Path;
use std::process::Command;

use tempfile::TempDir;

use super::servers_faults::{RUN, scenario};
use crate::support::{directory, stdout, vopr};

const SOON: &str = "At = '200ms'";

fn compiled() -> TempDir {
    let here = directory();
    fs::write(here.path().join("node.c"), include_str!("servers_disks.c")).expect("a file");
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
