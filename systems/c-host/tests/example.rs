//! Runs the example in C: it passes, its planted bug is caught, and equal cases have equal digests.

use std::path::PathBuf;
use std::process::Command;
use std::sync::OnceLock;

use c_host::{Code, Functions, Replica};
use scenarios::ScenarioType;
use sim::{Outcome, RunOptions, System, Verdict, World};

const SEEDS: u64 = 100;

/// Compiles the example as docs/guides/libraries.md says, and loads it.
fn compiled(name: &str, flags: &[&str]) -> Functions {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    let library = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(name);
    let mut compiler = Command::new("cc");
    compiler.args(["-shared", "-fPIC", "-O1", "-Wall", "-Wextra", "-Werror"]).args(flags).arg("-I").arg(&folder);
    compiler.arg(folder.join("example/primary_backup.c")).arg("-o").arg(&library);
    assert!(compiler.status().expect("a C compiler").success());
    Functions::load(&library).expect("a complete table")
}

struct Example;

impl Code for Example {
    const NAME: &'static str = "c-example";
    const VERSION: &'static str = "1";

    fn functions() -> Result<&'static Functions, &'static str> {
        static FUNCTIONS: OnceLock<Functions> = OnceLock::new();
        Ok(FUNCTIONS.get_or_init(|| compiled("example.so", &[])))
    }
}

struct ShipsEarly;

impl Code for ShipsEarly {
    const NAME: &'static str = "c-example-with-a-bug";
    const VERSION: &'static str = "1";

    fn functions() -> Result<&'static Functions, &'static str> {
        static FUNCTIONS: OnceLock<Functions> = OnceLock::new();
        Ok(FUNCTIONS.get_or_init(|| compiled("example-with-a-bug.so", &["-DSHIP_BEFORE_DURABLE"])))
    }
}

fn run<C: Code>(scenario: &str, seeds: u64) -> Vec<Outcome> {
    let scenario = ScenarioType::from_name(scenario).expect("it exists").create_scenario();
    let mut world = World::of::<Replica<C>>();
    (0..seeds).map(|seed| world.run(&scenario.random_case(Replica::<C>::NAME, &[], seed), RunOptions::PLAIN)).collect()
}

#[test]
fn the_example_serves_clients() {
    for outcome in run::<Example>("baseline", SEEDS) {
        assert_eq!(outcome.verdict, Verdict::Passed);
    }
}

#[test]
fn it_breaks_nothing_when_replicas_crash_and_its_planted_bug_does() {
    for (seed, outcome) in (0..).zip(run::<Example>("crash_during_commit", SEEDS)) {
        assert!(!matches!(outcome.verdict, Verdict::Violated(_)), "{seed}: {:?}", outcome.verdict);
    }
    let found = run::<ShipsEarly>("crash_during_commit", SEEDS).into_iter().find_map(|outcome| match outcome.verdict {
        Verdict::Violated(violation) => Some(violation.invariant),
        _ => None,
    });
    assert!(found.is_some_and(|name| ["log_consistency", "vsr_agreement"].contains(&name)), "{found:?}");
}

#[test]
fn equal_cases_have_equal_digests() {
    let digests = || run::<Example>("crash_during_commit", 10).into_iter().map(|outcome| outcome.digest);
    assert!(digests().eq(digests()));
}
