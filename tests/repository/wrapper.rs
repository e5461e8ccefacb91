//! What `.cargo/edges` passes on to the compiler. `.ci/long` builds with it: `cargo-fuzz` and `edges`.

use std::fs;
use std::path::Path;

use assert_cmd::Command;

use crate::repository::tidy::root;
use crate::support::{command, directory, stdout};

const PASS: &str = "-Cpasses=sancov-module";
const COUNTERS: &str = "-Cllvm-args=-sanitizer-coverage-inline-8bit-counters";
const COMPARES: &str = "-Cllvm-args=-sanitizer-coverage-trace-compares";
const FLAGS: &str = "-Cllvm-args=-sanitizer-coverage-inline-bool-flag";
const SANITIZER: &str = "-Zsanitizer=address";

/// The wrapper, called for a package and its library. `echo` is the compiler, which accepts all, as a nightly one does.
fn wrapper(home: &Path, package: &str, arguments: &str) -> Command {
    let mut wrapper = command(&root().join(".cargo/edges"), home, &format!("echo {arguments}"));
    wrapper.env("CARGO_HOME", home).env_remove("FUZZING_ENGINE").env("CARGO_PKG_NAME", package);
    wrapper.env("CARGO_CRATE_NAME", package.trim_start_matches("vopr-").replace('-', "_"));
    wrapper
}

fn passed(package: &str, arguments: &str) -> String {
    stdout(&mut wrapper(directory().path(), package, arguments), 0).trim_end().to_string()
}

#[test]
fn an_ordinary_build_is_unchanged_and_keeps_the_users_wrapper() {
    let home = directory();
    let mut ordinary = wrapper(home.path(), "vopr-sim", &format!("{SANITIZER} -Cdebug-assertions *"));
    assert_eq!(stdout(&mut ordinary, 0), format!("{SANITIZER} -Cdebug-assertions *\n"));
    fs::write(home.path().join("config.toml"), "[build]\nrustc-wrapper = \"echo\" # a cache\n").expect("written");
    assert_eq!(stdout(&mut ordinary, 0), format!("echo {SANITIZER} -Cdebug-assertions *\n"));
}

#[test]
fn a_test_learns_where_a_program_with_a_hyphen_is() {
    let home = directory();
    let mut wrapper = command(&root().join(".cargo/edges"), home.path(), "printenv CARGO_BIN_EXE_my-system");
    wrapper.env("CARGO_HOME", home.path()).env("CARGO_TARGET_TMPDIR", "tmp").env("CARGO_BIN_EXE_my-system", "a b/*");
    assert_eq!(stdout(&mut wrapper, 0), "a b/*\n");
}

#[test]
fn cargo_fuzz_instruments_the_system_and_not_the_simulator() {
    let asked = format!("{PASS} {COUNTERS} {COMPARES} {SANITIZER}");
    assert_eq!(passed("raft", &asked), format!("{PASS} {COUNTERS} {SANITIZER}"));
    assert_eq!(passed("vopr-engine", &asked), format!("{COUNTERS} -Copt-level=0"));
    assert_eq!(passed("vopr-sim", &asked), COUNTERS, "without the pass, this has no effect");
    assert_eq!(passed("vopr-sim", &format!("{asked} --vopr-edges=sim")), asked);
    assert_eq!(passed("vopr-sim", &format!("{COUNTERS} -Zsanitizer=memory")), format!("{COUNTERS} -Zsanitizer=memory"));
    let home = directory();
    let of_oss_fuzz = stdout(wrapper(home.path(), "vopr-sim", &asked).env("FUZZING_ENGINE", "libfuzzer"), 0);
    assert_eq!(of_oss_fuzz.trim_end(), asked);
}

#[test]
fn fuzzers_count_only_the_packages_that_a_project_names() {
    let (home, asked) = (directory(), format!("{PASS} {COUNTERS} {SANITIZER}"));
    for engine in ["", "libfuzzer"] {
        let passed = ["raft", "raft-proto", "vopr-sim"].map(|package| {
            let mut wrapper = wrapper(home.path(), package, &asked);
            stdout(wrapper.env("VOPR_FUZZED", "log raft").env("FUZZING_ENGINE", engine), 0)
        });
        assert_eq!(passed.each_ref().map(|it| it.contains(PASS)), [true, false, false], "{engine}");
        assert!(passed[1].contains(SANITIZER));
    }
}

#[test]
fn only_the_chosen_crates_get_edges() {
    let chosen = "--vopr-edges=raft,my-system";
    assert!(passed("raft", chosen).contains(FLAGS) && passed("my-system", chosen).contains(FLAGS));
    assert_eq!(passed("raft-proto", chosen), "--cfg vopr_edges");
    assert!(!passed("my-system", &format!("{chosen} --extern my_system=library")).contains(FLAGS));
}

#[test]
fn quick_unit_tests_are_not_optimized_but_their_libraries_are() {
    assert_eq!(passed("vopr-servers", "-C opt-level=1 --test"), "-C opt-level=1 --test -Copt-level=0");
    assert_eq!(passed("vopr-servers", "-C opt-level=1"), "-C opt-level=1");
    assert_eq!(passed("vopr-servers", "-C opt-level=3 --test"), "-C opt-level=3 --test");
    assert_eq!(passed("servers", "-C opt-level=1 --test"), "-C opt-level=1 --test");
}
