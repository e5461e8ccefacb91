//! Standard input and output that are pipes, closed or full: the exit code tells the truth whoever reads the output, and a
//! failure file may come through a pipe.
#![cfg(unix)]

use std::path::Path;
use std::process::{Command, Output};

use crate::support::{Failing, directory, failing};

/// Runs a script of bash in which `vopr` is the binary, and `$VOPR` its path.
pub fn script(here: &Path, script: &str) -> Output {
    let mut command = Command::new("bash");
    command.args(["-c", &format!("vopr() {{ \"$VOPR\" \"$@\"; }}; {script}")]);
    command.env("VOPR", env!("CARGO_BIN_EXE_vopr")).current_dir(here).output().expect("bash runs")
}

#[track_caller]
pub fn exits(here: &Path, text: &str, code: i32) -> String {
    let output = script(here, text);
    let told = String::from_utf8(output.stderr).expect("text");
    assert_eq!(output.status.code(), Some(code), "{text}: {told}");
    told
}

/// Every command that has a verdict, with a failure.
fn verdicts() -> [String; 4] {
    let Failing { bug, scenario, files } = failing();
    let file = files[0].display();
    [
        format!("vopr run --scenario {scenario} --bug {bug} --iterations 100 --seed 1 --junit-output run.xml"),
        format!(
            "vopr fuzz {scenario} --bug {bug} --runs 3000 --seed 3 --stop-on-first --no-minimize --junit-output fuzz.xml"
        ),
        format!("vopr repro {file}"),
        // The bug is expected in its own scenarios only, and a single run hardly finds it there.
        format!("vopr matrix --own --bug {bug} --iterations 1 --correct-iterations 1 --seed 2 --output matrix.csv"),
    ]
}

#[test]
fn a_violation_is_told_whoever_reads_the_output() {
    let here = failing().directory();
    for command in verdicts() {
        for output in ["| true", "| head -c 1 > /dev/null", ">&-", "> /dev/full"] {
            exits(here.path(), &format!("{command} {output}; exit ${{PIPESTATUS[0]}}"), 1);
        }
    }
    for report in ["run.xml", "fuzz.xml", "matrix.csv"] {
        assert!(here.path().join(report).metadata().is_ok_and(|report| report.len() > 100), "{report}");
    }
}

/// A report that cannot be written keeps neither the others nor the results from being written.
#[test]
fn a_full_disk_for_one_report_spares_the_others() {
    let here = directory();
    let run = "vopr run --scenario baseline --iterations 1 --seed 1";
    let told = exits(here.path(), &format!("{run} --junit-output /dev/full --sarif-output run.sarif > out"), 3);
    assert!(told.contains("cannot write /dev/full") && told.lines().count() == 1, "{told}");
    assert!(std::fs::read_to_string(here.path().join("run.sarif")).is_ok_and(|report| report.contains("2.1.0")));
    assert!(std::fs::read_to_string(here.path().join("out")).is_ok_and(|results| results.contains("baseline")));
}

#[test]
fn a_failure_file_may_come_through_a_pipe() {
    let here = directory();
    let file = failing().files[0].display();
    std::fs::copy(&failing().files[0], here.path().join("-failure.kmb")).expect("a copy");
    for command in ["show", "show --events", "explain", "timeline", "minimize --time 1s --output small.kmb"] {
        exits(here.path(), &format!("vopr {command} /dev/stdin < {file}"), 0);
        exits(here.path(), &format!("cat {file} | vopr {command} /dev/stdin"), 0);
        exits(here.path(), &format!("vopr {command} <(cat {file})"), 0);
        exits(here.path(), &format!("vopr {command} -- -failure.kmb"), 0);
    }
    for input in [format!("/dev/stdin < {file}"), format!("<(cat {file})"), "-- -failure.kmb".to_string()] {
        exits(here.path(), &format!("vopr repro {input}"), 1);
    }
    let told = exits(here.path(), &format!("vopr minimize /dev/stdin < {file}"), 2);
    assert!(told.contains("--output") && told.lines().count() == 1, "{told}");
}

/// By default the signal for a file that is too large ends the process.
#[test]
fn a_limit_on_the_size_of_files_is_an_error() {
    let here = directory();
    let run = "vopr run --scenario baseline --iterations 1 --seed 1 --junit-output run.xml";
    let told = exits(here.path(), &format!("ulimit -f 0; {run} > /dev/null"), 3);
    assert!(told.contains("run.xml") && told.lines().count() == 1, "{told}");
    let Failing { bug, scenario, .. } = failing();
    let run = format!("vopr run --scenario {scenario} --bug {bug} --iterations 100 --seed 1 --save-failures");
    let output = script(here.path(), &format!("ulimit -f 1; {run} --no-minimize | cat; exit ${{PIPESTATUS[0]}}"));
    let (results, told) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert_eq!(output.status.code(), Some(1), "{told}");
    assert!(results.contains("vopr run --scenario") && told.contains("cannot write to"), "{results}{told}");
}
