//! A known bug covers only itself, and a command gives no pass for what it has not done.

use super::Lab;
use crate::support::{kmb_files, vopr};

#[test]
fn a_known_number_hides_no_other_class_unless_its_entry_says_so() {
    let lab = Lab::with(&[]);
    let booked = |times| {
        format!("nodes = 1\nnode = 'sleep 99'\ntest = '''PYTHON -c \"assert 0, 'pay-7 was booked {times} times'\"'''")
    };
    let run = "--scenario baseline -n 1 --known known.toml";
    lab.write("known.toml", "");
    lab.runs(&booked(2), run, 1, "pay-# was booked N times");
    lab.says("known add failures --reason twice --system cluster.toml --known known.toml", 0, "");
    lab.runs(&booked(3), run, 0, "1 ended at a known bug");
    lab.runs(&booked(0), run, 1, "pay-# was booked 0 times");
    let needs = Some("a run without faults".into());
    let former = engine::cases::cause::Cause::new("test", "AssertionError: pay-# was booked # times", needs);
    for rule in [former.to_string(), former.id()] {
        lab.write("known.toml", &format!("[[known]]\nrule = {rule:?}\nreason = 'x'"));
        for times in [0, 2] {
            lab.runs(&booked(times), run, 0, "1 ended at a known bug");
        }
    }
}

#[test]
fn a_run_saves_its_failure_and_no_folder_or_entry_hides_a_regression() {
    let lab = Lab::with(&[]);
    lab.says("run --scenario baseline -n 1 --seed 1", 0, "passed");
    assert!(!lab.0.path().join("failures").exists());
    let run = "run --scenario baseline -n 1 --seed 1 --bug commit-quorum-minus-one";
    vopr(lab.0.path(), "").args(run.split(' ')).assert().code(1);
    assert_eq!(kmb_files(&lab.0.path().join("failures")).len(), 1);
    lab.says("run --scenario baseline -n 1 --seed 1 --save-passed", 0, "passed");
    lab.shell("mkdir -p regressions/known; cp failures/*.min.kmb regressions/known; cp failures/passed/* regressions");
    lab.says("repro failures", 1, "2 files: 2 failing");
    lab.says("repro regressions", 1, "2 files: 1 failing");
    lab.says("known add regressions/known --reason old --known known.toml", 0, "");
    lab.says("repro failures --known known.toml", 0, "2 files: 0 failing");
    lab.says("repro regressions --known known.toml", 1, "its file is among the regressions");
}

#[test]
fn a_counter_is_checked_at_the_level_that_is_named() {
    let lab = Lab::with(&[]);
    let check = |level| format!("check counter.json --workload counter --consistency {level}");
    lab.says(&check("strong"), 0, "valid");
    lab.says(&check("linearizable"), 1, "invalid");
    lab.edit("counter.json", "\"read\", \"value\": 2", "\"read\", \"value\": 1");
    lab.says(&check("linearizable"), 0, "valid");
}
