//! The script of a report, as far as it can be tested without root. `tests/native/check` runs it on real Linux.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, Output};

use serde_json::{Value, json};

use super::servers::python;
use super::servers_faults::{RUN, scenario};
use super::servers_search::write;
use crate::repository::tidy::root;
use crate::support::{directory, kmb_files, stdout, vopr};

const REPORT: &str = "report it.kmb --system cluster.toml --output report";
const KILL: (&str, &str) = ("At = '150ms'", "Restart = { target = { Replica = 0 } }");

/// Saves a failure of the store with this mistake as `it.kmb`.
fn fail(here: &Path, mistake: &str, actions: &[(&str, &str)]) {
    let commands = format!("node = 'RUN server {mistake}'\nclient = 'RUN client {mistake}'");
    write(here, include_str!("../native/store.py"), &format!("nodes = 2\nworkload = 'set'\n{commands}"));
    scenario(here, actions);
    stdout(&mut vopr(here, &format!("{RUN} --save-failures --no-minimize")), 1);
    fs::rename(&kmb_files(&here.join("failures"))[0], here.join("it.kmb")).expect("a file");
}

fn run_python(folder: &Path, code: &str) -> Output {
    Command::new(python()).args(["-Bc", code]).current_dir(folder).output().expect("Python")
}

fn script() -> std::path::PathBuf {
    root().join("vopr/src/commands/failure/report/native/script")
}

#[test]
fn the_plan_has_the_faults_between_the_requests_and_the_script_has_no_text_of_the_failure() {
    let (here, sync) = (directory(), "before the sync of `journal-N`");
    let cut = ("At = '1ms'", "Cut = { target = { Replica = 1 }, outgoing = true, duration = '2ms' }");
    let site = format!("Site = {{ name = '{sync}', count = 3 }}");
    fail(here.path(), "locked", &[cut, (&site, "IoError = { target = 'Subject' }")]);
    stdout(&mut vopr(here.path(), REPORT), 0);
    let folder = here.path().join("report/native");
    let plan: Value = serde_json::from_slice(&fs::read(folder.join("plan.json")).expect("a plan")).expect("JSON");
    assert_eq!(plan["faults"][0]["links"], json!([[1, 0]]));
    assert_eq!(plan["faults"][1]["do"], "fail device");
    assert_eq!(plan["faults"][1]["site"]["name"], sync);

    // The two earlier syncs come before the fault is armed, or it counts them.
    let steps = plan["steps"].as_array().expect("steps");
    let place = |kind: &str| steps.iter().position(|step| step["do"] == kind).expect("a step");
    assert!(["inject", "end", "arm", "await fault"].map(place).is_sorted(), "{plan}");
    let before = steps[..place("arm")].iter().filter(|step| step["request"]["type"] == "add").count();
    assert!(before > 0 && plan["faults"][1]["site"]["visit"] == 3 - before, "{plan}");

    for file in fs::read_dir(script()).expect("a folder").flatten().filter(|file| file.path().is_file()) {
        assert_eq!(fs::read(file.path()).ok(), fs::read(folder.join(file.file_name())).ok(), "{file:?}");
    }
    let refused = run_python(&folder, "import os, reproduce; os.geteuid = lambda: 1; reproduce.main()");
    assert_eq!(refused.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&refused.stderr).starts_with("error: the script needs root"), "{refused:?}");
    assert!(!folder.join("trials").exists());
}

#[test]
fn each_fault_that_the_script_lacks_is_named_and_nothing_runs() {
    let here = directory();
    let step = ("At = '1ms'", "ClockStep = { target = 'Primary', micros = 1000 }");
    fail(here.path(), "locked", &[step, ("At = '2ms'", "DropMessage = { target = 'Primary' }"), KILL]);
    let text = stdout(vopr(here.path(), REPORT).arg("--native=1"), 6);
    let readme = fs::read_to_string(here.path().join("report/README.md")).expect("a file");
    for words in ["cannot express the fault", "set the wall clock", "lose the next message"] {
        assert!(text.contains(words) && readme.contains(words), "{text}{readme}");
    }
    assert!(!text.contains("kill the") && !here.path().join("report/native/reproduce.py").exists(), "{text}");
}

/// A stand-in for Python leaves the results.
#[test]
#[ignore = "a sweep, for .ci/run"]
fn only_the_same_failure_counts_and_only_if_no_control_has_it() {
    let (folder, locked) = (directory(), "FATAL: the journal is locked");
    let here = folder.path();
    fail(here, "locked", &[KILL]);
    fs::write(here.join("python3"), "#!/bin/sh\nexec /bin/cp -r left report/native/trials").expect("a file");
    fs::set_permissions(here.join("python3"), fs::Permissions::from_mode(0o755)).expect("a file");
    let exit = |status: i32, line: &str| ("exits", json!([{ "status": status, "lines": [line] }]));
    let (same, fine) = (exit(1, locked), ("missed", json!([])));
    let excused =
        |status: i32, line: &str| ("exits", json!([{ "status": status, "lines": [line], "has_excuse": true }]));
    let race = ("log", json!("0.100  n0      SUMMARY: ThreadSanitizer: data race a.c:3 in save\n"));
    for (trials, control, code, words) in [
        (
            [&excused(-11, ""), &excused(-6, "free(): invalid pointer")],
            &excused(1, locked),
            6,
            "2 with another failure",
        ),
        ([&race, &excused(2, "[signal SIGSEGV: segmentation violation]")], &fine, 6, "2 with another failure"),
        (
            [&excused(1, locked), &excused(1, "malloc(): out of memory")],
            &fine,
            6,
            "the failure; 2 of 2 controls passed",
        ),
        (
            [&same, &exit(-9, locked)],
            &fine,
            1,
            "\nreproduced on Linux in 1 of 2; 1 with another failure; 2 of 2 controls",
        ),
        ([&same, &same], &same, 6, "0 of 2 controls passed; the failure also shows without the last fault"),
        (
            [&exit(1, "no \x1b[2J<b>room"), &("missed", json!([1]))],
            &("unanswered", json!([{}])),
            6,
            "(0 of 2), which does not clear the failure; 1 with another failure; 1 undecided; 0 of 2 controls passed\n",
        ),
    ] {
        let names = ["trial-1", "trial-2", "control-1", "control-2"].map(|name| here.join("left").join(name));
        for (folder, (key, value)) in names.iter().zip(trials.into_iter().chain([control; 2])) {
            let mut result = json!({ "missed": [], "exits": [], "unanswered": [], "remarks": [] });
            result[key] = value.clone();
            fs::create_dir_all(folder).and_then(|()| fs::write(folder.join("history.json"), "")).expect("a file");
            fs::write(folder.join("log.txt"), result["log"].as_str().unwrap_or_default()).expect("a file");
            fs::write(folder.join("result.json"), result.to_string()).expect("a file");
        }
        let text = stdout(vopr(here, REPORT).arg("--native=2").env("PATH", here), code);
        let readme = fs::read_to_string(here.join("report/README.md")).expect("a file");
        assert!(text.contains(words) && !text.contains('\x1b'), "{text}");
        assert!(readme.contains(words.trim()) && !readme.contains("<b>"), "{readme}");
        fs::remove_dir_all(here.join("report")).expect("a folder");
    }
}

#[test]
fn the_script_names_sites_and_writes_histories_as_vopr_reads_them() {
    let (here, output) = (directory(), run_python(&script(), include_str!("../native/samples.py")));
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let samples: Vec<(String, i32, Value)> = serde_json::from_slice(&output.stdout).expect("JSON");
    assert!(!samples.is_empty());
    for (workload, code, history) in samples {
        fs::write(here.path().join("history.json"), history.to_string()).expect("a file");
        stdout(&mut vopr(here.path(), &format!("check history.json --workload {workload}")), code);
    }
}
