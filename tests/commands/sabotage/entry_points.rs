//! Each row of the table through each entry point: the exit code, and the words that say why.

use std::fs;

use serde_json::Value;
use sim::{Plan, plan::codec};

use super::Truth::{Crashes, GivesUp, Known, NotSimulated, NothingRuns, Passes, Vacuous, Violates};
use super::{Row, TABLE};
use crate::support::{command, directory, example, json, kmb_files, stdout, vopr, write_inputs};

/// The inputs in the folder `few`, and the runs of a scenario.
const FEW: u64 = 5;
/// The inputs in the folder `many`, and the runs of a guided search, which tolerates more undecided runs.
const MANY: u64 = 50;

const FILE_HEAD: &str = "name = 'mine'
description = 'A single node.'
cluster = { replicas = 1, replication_quorum = 1, view_change_quorum = 1 }
workload = { requests = 12 }";

/// A folder with the files of a row, and what the commands in it got wrong.
struct Trial {
    row: Row,
    here: tempfile::TempDir,
    wrong: Vec<String>,
}

/// How a command ended.
struct Ended {
    line: String,
    /// `None` after a signal.
    code: Option<i32>,
    stdout: String,
    /// Both streams, in lower case.
    text: String,
}

impl Ended {
    /// Whether the output has these words, other than in the list of the checks that saw no data.
    fn says(&self, words: &str) -> bool {
        let spaced = |line: &str| format!(" {} ", line.replace(|it: char| !it.is_alphanumeric() && it != '_', " "));
        let mut lines = self.text.lines().filter(|line| !line.contains("saw no data")).map(spaced);
        lines.any(|line| line.replace(&format!(" 0 {words} "), " ").contains(&format!(" {words} ")))
    }
}

impl Trial {
    fn new(row: Row) -> Trial {
        let here = directory();
        fs::write(here.path().join("known.toml"), row.known).unwrap();
        fs::write(here.path().join("mine.toml"), format!("{FILE_HEAD}\n{}", row.file.unwrap_or_default())).unwrap();
        for (folder, inputs) in [("empty", 0), ("few", FEW), ("many", MANY)] {
            fs::create_dir(here.path().join(folder)).unwrap();
            for number in 0..inputs {
                let input = codec::encode(&Plan { seed: number as u32, ..Plan::default() });
                fs::write(here.path().join(format!("{folder}/{number}")), input).unwrap();
            }
        }
        Trial { row, here, wrong: Vec::new() }
    }

    fn start(&self, program: &str, line: &str) -> Ended {
        let Row { sabotage, workload, scenario, known, .. } = self.row;
        let mut command = command(&example(program), self.here.path(), line);
        command.envs([("SABOTAGE", sabotage), ("WORKLOAD", workload), ("SCENARIO", scenario)]);
        command.envs([("VOPR_SEED", "1"), ("VOPR_ITERATIONS", &FEW.to_string()), ("RUST_BACKTRACE", "0")]);
        if !known.is_empty() {
            command.env("VOPR_KNOWN", "known.toml");
        }
        let output = command.output().unwrap();
        let stdout = String::from_utf8_lossy(&output.stdout).to_string();
        let text = format!("{stdout}{}", String::from_utf8_lossy(&output.stderr)).to_lowercase();
        Ended { line: format!("{program} {line}"), code: output.status.code(), stdout, text }
    }

    fn vopr(&self, line: &str) -> Ended {
        self.start("sabotage", line)
    }

    fn target(&self, line: &str) -> Ended {
        self.start("sabotage_target", &format!("-seed=1 {line}"))
    }

    /// The arguments that select the row's scenario file, or else these.
    fn file_or(&self, arguments: &'static str) -> &'static str {
        self.row.file.map_or(arguments, |_| "--scenario-file mine.toml")
    }

    fn require(&mut self, ended: &Ended, holds: bool, wanted: &str) {
        if !holds {
            let Row { sabotage, workload, scenario, file, known, truth, .. } = self.row;
            let Ended { line, code, text, .. } = ended;
            let list = if known.is_empty() { "" } else { " VOPR_KNOWN=known.toml" };
            self.wrong.push(format!(
                "WRONG for {truth:?}: wanted {wanted}, exit code {code:?}: \
                 SABOTAGE={sabotage} WORKLOAD={workload} SCENARIO={scenario}{list} {line}\n{}\n{text:.2000}",
                file.unwrap_or_default()
            ));
        }
    }

    fn exits_with(&mut self, ended: &Ended, codes: &[i32]) {
        self.require(ended, ended.code.is_some_and(|code| codes.contains(&code)), &format!("one of {codes:?}"));
    }

    fn says_why(&mut self, ended: &Ended) {
        let words: &[&str] = match self.row.truth {
            Passes | Known => return,
            Violates(invariant) => &[invariant],
            Crashes => &["died", "crashed", "sigabrt", "deadly signal"],
            Vacuous => &["inconclusive", "do not show what it is for", "took place in no run"],
            GivesUp | NotSimulated => &["not checked to the end", "not checked to its end"],
            NothingRuns => &["not applicable", "does not apply", "no scenario", "nothing"],
        };
        self.require(ended, words.iter().any(|words| ended.says(words)), &format!("one of {words:?}"));
    }

    /// Requires the verdict of a command that has these exit codes for an undecided result.
    fn has_verdict(&mut self, ended: &Ended, undecided: &[i32]) {
        match self.row.truth {
            Passes | Known => self.exits_with(ended, &[0]),
            Violates(_) | Crashes => self.exits_with(ended, &[1]),
            Vacuous | GivesUp | NotSimulated => self.exits_with(ended, undecided),
            // To name a scenario that does not apply is wrong usage.
            NothingRuns => self.exits_with(ended, &[undecided, &[2]].concat()),
        }
        self.says_why(ended);
    }

    /// The same for a fuzz target, whose exit codes are libFuzzer's.
    fn has_verdict_of_target(&mut self, ended: &Ended) {
        let is_clean = matches!(self.row.truth, Passes | Known);
        self.require(ended, (ended.code == Some(0)) == is_clean, if is_clean { "0" } else { "a failure" });
        self.says_why(ended);
    }

    fn regress(&self, before: &str) -> Ended {
        self.vopr(&format!("regress --before {before} --target own --inputs 0 --runs 0 {}", self.file_or("")))
    }
}

/// Tries the chosen rows, and reports all wrong results together.
fn each_row(is_chosen: fn(&Row) -> bool, attempt: fn(&mut Trial)) {
    let mut wrong = Vec::new();
    for row in TABLE.iter().copied().filter(is_chosen) {
        let mut trial = Trial::new(row);
        attempt(&mut trial);
        wrong.append(&mut trial.wrong);
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn all(_: &Row) -> bool {
    true
}

/// For the entry points that read no scenario file.
fn has_no_file(row: &Row) -> bool {
    row.file.is_none()
}

#[test]
fn run() {
    each_row(all, |trial| {
        let ended = trial.vopr(&format!("run --jobs 1 {}", trial.file_or("")));
        trial.has_verdict(&ended, &[1]);
    });
}

#[test]
fn fuzz() {
    each_row(all, |trial| {
        let line = format!("fuzz {} --runs {MANY} --jobs 1 --stop-on-first --no-minimize", trial.file_or("own"));
        trial.has_verdict(&trial.vopr(&line), &[1]);
    });
}

#[test]
fn matrix() {
    // It takes no list of known bugs.
    let has_no_list = |row: &Row| row.known.is_empty();
    each_row(has_no_list, |trial| {
        let ended = trial.vopr(&format!("matrix --jobs 1 {}", trial.file_or("")));
        match trial.row.truth {
            // The system runs in the command's own process.
            Crashes => trial.require(&ended, ended.code != Some(0), "a failure"),
            _ => trial.has_verdict(&ended, &[1]),
        }
    });
}

#[test]
fn a_matrix_without_runs_is_no_pass() {
    let ended = Trial::new(super::CORRECT).vopr("matrix --correct-iterations 0");
    assert!(matches!(ended.code, Some(1 | 2)), "{}", ended.text);
}

#[test]
fn check_in_a_test() {
    each_row(has_no_file, |trial| {
        let ended = trial.vopr("vopr::check");
        match trial.row.truth {
            Passes | Known => trial.exits_with(&ended, &[0]),
            // The system runs in the test's own process.
            Crashes => trial.require(&ended, ended.code != Some(0), "a failure"),
            _ => {
                trial.exits_with(&ended, &[101]);
                trial.says_why(&ended);
            }
        }
    });
}

#[test]
fn a_fuzz_target_that_searches() {
    each_row(has_no_file, |trial| trial.has_verdict_of_target(&trial.target(&format!("-runs={MANY} empty"))));
}

#[test]
fn a_fuzz_target_that_replays_a_corpus() {
    each_row(has_no_file, |trial| trial.has_verdict_of_target(&trial.target("-runs=0 many")));
}

#[test]
fn a_fuzz_target_that_replays_one_input() {
    each_row(has_no_file, |trial| {
        let ended = trial.target("few/0");
        match trial.row.truth {
            // One thin input is no crash.
            Vacuous | GivesUp => trial.exits_with(&ended, &[0]),
            _ => trial.has_verdict_of_target(&ended),
        }
    });
}

/// As `cargo fuzz cmin` does. libFuzzer makes another attempt if its inner process fails.
#[test]
fn a_fuzz_target_minimizes_a_corpus_of_thin_inputs() {
    let has_no_crash = |row: &Row| has_no_file(row) && matches!(row.truth, Passes | Vacuous | GivesUp);
    each_row(has_no_crash, |trial| {
        let ended = trial.target("-merge=1 empty many");
        trial.exits_with(&ended, &[0]);
        let kept = trial.here.path().join("empty").read_dir().unwrap().count();
        trial.require(&ended, kept > 0 && !ended.says("attempt 2"), "some inputs, at the first attempt");
        trial.require(&ended, kept < MANY as usize / 2, "few of the inputs, which differ only in their seeds");
    });
}

#[test]
fn repro_of_raw_inputs() {
    each_row(has_no_file, |trial| {
        let undecided = if trial.row.truth == Vacuous { 6 } else { 5 };
        for inputs in ["few/0", "few/1 few/2"] {
            trial.has_verdict(&trial.vopr(&format!("repro {inputs} --target own")), &[undecided]);
        }
    });
}

#[test]
fn repro_and_minimize_of_what_a_search_saved() {
    // A single run in which an action is not due is a pass.
    let is_saved = |row: &Row| !matches!(row.truth, Passes | Known | NothingRuns) && row.file != Some(super::NEVER_DUE);
    each_row(is_saved, |trial| {
        let run = trial.vopr(&format!("run -n 1 --save-failures --no-minimize {}", trial.file_or("--scenario own")));
        let files = ["failures", "failures/cut-off"].map(|folder| kmb_files(&trial.here.path().join(folder))).concat();
        let Some(file) = files.first() else { return trial.require(&run, false, "a saved run") };
        let file = file.strip_prefix(&trial.here).unwrap().display();
        let undecided = if trial.row.truth == Vacuous { 6 } else { 5 };
        trial.has_verdict(&trial.vopr(&format!("repro {file}")), &[undecided]);
        if trial.row.truth == Violates("no_panic") {
            trial.exits_with(&trial.vopr(&format!("minimize {file}")), &[0]);
        }
    });
}

#[test]
fn regress_against_the_correct_system() {
    let has_new_bug = |row: &Row| !row.sabotage.is_empty() && row.truth != Known;
    each_row(has_new_bug, |trial| {
        // A file that this process writes may still be open in a child of another test, and could not be executed.
        let script = format!("#!/bin/sh\nSABOTAGE= exec '{}' \"$@\"", example("sabotage").display());
        let mut shell = command("sh".as_ref(), trial.here.path(), "-c");
        shell.arg("cat > correct && chmod +x correct").write_stdin(script).assert().success();
        // It is a regression, too, if only the runs of this build leave the simulation.
        trial.has_verdict(&trial.regress("./correct"), &[1]);
    });
}

#[test]
fn regress_against_the_same_system() {
    each_row(all, |trial| {
        std::os::unix::fs::symlink(example("sabotage"), trial.here.path().join("same")).unwrap();
        let ended = trial.regress("./same");
        match trial.row.truth {
            // No run shows that a request has succeeded, so there is nothing to compare.
            _ if ["only-errors", "aborts"].contains(&trial.row.sabotage) => trial.exits_with(&ended, &[2, 6]),
            // An older bug is no regression.
            Violates(_) => trial.exits_with(&ended, &[0]),
            _ => trial.has_verdict(&ended, &[6]),
        }
    });
}

/// The commands of `corpus` are no gates, so they exit with 0. They say what the runs showed.
fn corpus(trial: &mut Trial, line: &str) {
    let human = trial.vopr(line);
    let counts: &[(&str, u64)] = match trial.row.truth {
        Passes => &[("/passed", FEW), ("/violated", 0), ("/vacuous", 0)],
        Known => &[("/passed", 0), ("/violated", 0), ("/vacuous", 0)],
        Violates(_) => &[("/passed", 0), ("/violated", FEW), ("/vacuous", 0)],
        Vacuous => &[("/passed", 0), ("/violated", 0), ("/vacuous", FEW)],
        GivesUp | NotSimulated => &[("/passed", 0), ("/violated", 0), ("/cut_off/0/runs", FEW)],
        // The system may run in the command's own process.
        Crashes if human.code.is_none() => return,
        Crashes => return trial.says_why(&human),
        NothingRuns => return trial.has_verdict(&human, &[]),
    };
    trial.exits_with(&human, &[0]);
    trial.says_why(&human);
    let json = trial.vopr(&format!("{line} --format json"));
    trial.exits_with(&json, &[0]);
    let value: Value = serde_json::from_str(&json.stdout).unwrap_or_default();
    let has_counts = counts.iter().all(|(key, count)| value.pointer(key) == Some(&(*count).into()));
    trial.require(&json, has_counts, &format!("{counts:?}"));
}

#[test]
fn corpus_stats() {
    each_row(has_no_file, |trial| corpus(trial, "corpus stats own --corpus few"));
}

#[test]
fn corpus_minimize() {
    each_row(has_no_file, |trial| corpus(trial, "corpus minimize own --corpus few --output empty"));
}

#[test]
fn corpus_counts_the_same_violations_as_repro() {
    let here = directory();
    let json = |line: &str, code| {
        let line = format!("{line} --bug skipped-fsync --format json");
        json(&mut vopr(here.path(), &line), code)
    };
    write_inputs(&here.path().join("failures/corpus/crash_recovery"), 14);
    json("fuzz crash_recovery --runs 15 --seed 1 --jobs 1 --no-minimize", 1);
    // Without a release, `repro` also runs a passing input as 0.1.0 has read it.
    let line = "repro failures/corpus/crash_recovery --bug skipped-fsync --written-by 0.2.0";
    let replayed = stdout(&mut vopr(here.path(), line), 1);
    let totals = replayed.lines().last().unwrap();
    for line in ["corpus stats crash_recovery", "corpus minimize crash_recovery"] {
        let value = json(line, 0);
        assert!(totals.contains(&format!(": {} failing, ", value["violated"])), "{totals}\n{value}");
    }
}
