//! The example of `vopr new --kind black-box`, and what its program says.

use std::path::Path;

use crate::support::{command, directory, example, kmb_files, stdout};

fn black_box(directory: &Path, arguments: &str) -> assert_cmd::Command {
    command(&example("black_box_program"), directory, arguments)
}

#[test]
fn a_system_that_reports_nothing_passes_every_scenario_that_applies() {
    let text = stdout(&mut black_box(directory().path(), "run --scenario all --iterations 20 --seed 1 -v"), 0);
    assert!(text.lines().filter(|line| line.trim_end().ends_with("passed")).count() > 15, "{text}");
    assert!(text.contains("invariants checked: linearizability, livelock, liveness, no_panic, property\n"), "{text}");
    assert!(text.contains("to also check log_consistency, hash_chain") && text.contains("`Feature::Log`"), "{text}");
}

#[cfg(unix)]
#[test]
fn a_printed_command_starts_this_program() {
    let here = directory();
    let run =
        "run --scenario swizzle_clogging --bug stale-reads --iterations 50 --seed 1 --save-failures --no-minimize";
    let shell = |line: &str| stdout(command(Path::new("sh"), here.path(), "-c").arg(line), 1);
    std::os::unix::fs::symlink(example("black_box_program"), here.path().join("mine")).expect("a link");
    let text = shell(&format!("./mine {run}"));
    let replay = text.lines().find_map(|line| line.trim().strip_prefix("replay:")).expect(&text).trim();
    assert!(replay.starts_with("./mine repro "), "{replay}");
    assert!(shell(replay).contains("the same violation"));

    std::fs::write(here.path().join("vopr.toml"), "command = 'cargo run --'").expect("a file");
    let text = stdout(&mut black_box(here.path(), run), 1);
    assert!(text.contains(" cargo run -- repro "), "{text}");
}

#[test]
fn a_stale_read_is_explained_by_a_few_operations() {
    for (program, read, writes) in [
        ("black_box_program", "sends `read k", ["sends `write k", "sends `cas k"]),
        ("numbers_workload", "sends `read key ", ["sends `save key "; 2]),
    ] {
        let (here, program) = (directory(), example(program));
        let run =
            "run --scenario swizzle_clogging --bug stale-reads --iterations 50 --seed 1 --save-failures --no-minimize";
        stdout(&mut command(&program, here.path(), run), 1);
        let file = &kmb_files(&here.path().join("failures"))[0];
        let text = stdout(command(&program, here.path(), "explain").arg(file), 0);
        let count = |words: &[&str]| text.lines().filter(|line| words.iter().any(|it| line.contains(it))).count();
        assert!(text.contains("linearizability: no order explains the answers"), "{text}");
        assert_eq!(count(&[read]), 1, "{text}");
        assert!((1..=2).contains(&count(&writes)), "{text}");
    }
}

#[test]
fn a_system_with_the_workload_of_numbers_passes() {
    let run = "run --scenario all --iterations 5 --seed 1";
    let text = stdout(&mut command(&example("numbers_workload"), directory().path(), run), 0);
    assert!(text.lines().filter(|line| line.trim_end().ends_with("passed")).count() > 15, "{text}");
}
