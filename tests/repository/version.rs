//! The program, the wheel and the changelog agree on the version.

use std::fs;
use std::process::Command;

use engine::base::version::VERSION;

use crate::repository::tidy::root;
use crate::support::{directory, stdout, vopr};

#[test]
fn the_program_states_the_version_of_the_changelog_and_its_commit() {
    let read = |file| fs::read_to_string(root().join(file)).expect("a file");
    assert!(read("deploy/wheel/pyproject.toml").contains(&format!("\nversion = \"{VERSION}\"")));
    let changelog = read("CHANGELOG.md");
    let headings: Vec<_> = changelog.lines().filter_map(|line| line.strip_prefix("## ")?.split(' ').next()).collect();
    match VERSION.strip_suffix("-dev") {
        Some(next) => assert!(!headings.contains(&next), "{next} is released"),
        None => assert_eq!(headings[0], VERSION),
    }
    let git = Command::new("git").env("GIT_DIR", root().join(".git")).args(["rev-parse", "HEAD"]).output();
    let commit =
        git.ok().filter(|it| it.status.success()).map(|it| format!(" ({:.8})", String::from_utf8_lossy(&it.stdout)));
    // `.ci/long release` checks the commit of a release build.
    let commit = commit.filter(|_| !cfg!(debug_assertions));
    let stated = stdout(&mut vopr(directory().path(), "--version"), 0);
    assert_eq!(stated, format!("vopr {VERSION}{}\n", commit.unwrap_or_default()));
}
