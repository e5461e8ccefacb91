//! Finds the commit for `vopr --version`: that of the checkout, or the one that `cargo package` has recorded.

use std::path::Path;
use std::process::Command;

/// Asks vopr's own repository, and never one that merely contains a copy of this crate.
fn git(arguments: &[&str]) -> Option<String> {
    if !Path::new("../sim/Cargo.toml").is_file() {
        return None;
    }
    let output = Command::new("git").env("GIT_DIR", "../.git").args(arguments).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_string())
}

fn of_package() -> Option<String> {
    let record = std::fs::read_to_string(".cargo_vcs_info.json").ok()?;
    record.split_once("\"sha1\"")?.1.split('"').nth(1).map(String::from)
}

/// The commit of the checkout. A debug build states none, so that a commit rebuilds nothing.
fn of_checkout() -> Option<String> {
    if std::env::var("PROFILE").is_ok_and(|profile| profile == "debug") {
        return None;
    }
    let branch = git(&["symbolic-ref", "HEAD"]);
    for name in ["HEAD", "logs/HEAD"].into_iter().chain(branch.as_deref()) {
        // For a missing file, Cargo would run this script in every build.
        if let Some(file) = git(&["rev-parse", "--git-path", name]).filter(|file| Path::new(file).exists()) {
            println!("cargo::rerun-if-changed={file}");
        }
    }
    git(&["rev-parse", "HEAD"])
}

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if let Some(commit) = of_package().or_else(of_checkout) {
        println!("cargo::rustc-env=VOPR_COMMIT={commit}");
    }
}
