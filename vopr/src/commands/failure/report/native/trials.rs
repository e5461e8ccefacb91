//! `vopr report --native`: runs the script of a report, and checks what its trials and controls have left.

use std::fmt::{self, Write};
use std::fs;
use std::io::{self, BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

use engine::analysis::check;
use engine::base::error::Error;
use engine::base::files::Existing;
use engine::base::text::markdown;
use engine::base::verdict::{Check, Doubt};
use engine::base::{files, format, terminal};
use scenarios::described::Description;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sim::history::Verdict;

use super::{FOLDER, LIVENESS, NO_PANIC, PLAN, SCRIPT, items};
use crate::commands::failure::report::described::Described;

const TRIALS: &str = "trials";

/// The file `result.json` of a trial.
#[derive(Deserialize)]
struct Facts {
    /// The faults whose site did not come, or whose call did not fail.
    missed: Vec<usize>,
    /// The servers that have ended by themselves.
    exits: Vec<Exit>,
    unanswered: Vec<Value>,
    remarks: Vec<String>,
}

#[derive(Deserialize)]
struct Exit {
    /// The exit code, or the negated signal.
    status: i32,
    lines: Vec<String>,
    /// Whether its disk had failed, or its file allows restarts.
    #[serde(default)]
    has_excuse: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
enum Shown {
    SameFailure,
    OtherFailure,
    Undecided,
    Passed,
}

#[derive(Serialize)]
struct Trial {
    result: Shown,
    words: String,
}

#[derive(Default, Serialize)]
pub(crate) struct Results {
    cannot_express: Vec<String>,
    trials: Vec<Trial>,
    controls: Vec<Trial>,
}

/// Runs so many trials and controls on so many machines. Adds the results to the report.
pub(in super::super) fn run(report: &Path, cluster: &Described, machines: u8, count: u16) -> Result<Results, Error> {
    let servers = cluster.description;
    let unusable = |error| Error::io("write", report, &error, "choose another folder with --output");
    let folder = std::path::absolute(report.join(FOLDER)).map_err(unusable)?;
    let (plan, output): (Value, _) = (read(&folder.join(PLAN))?, folder.join(TRIALS));
    let cannot_express = items(&plan["cannot_express"]).iter().filter_map(Value::as_str).map(format::printable);
    let mut results = Results { cannot_express: cannot_express.collect(), ..Results::default() };
    if !results.cannot_express.is_empty() {
        return Ok(results);
    }
    if !run_script(&folder, cluster, machines, count)
        .map_err(|error| Error::usage(format!("cannot run python3: {error}; --native needs it")))?
    {
        return Err(Error::usage(format!("{} is written, but has no result from real Linux", format::path(report))));
    }
    for number in 1..=count {
        results.trials.push(judge(&plan, servers, &output.join(format!("trial-{number}")))?);
        if !items(&plan["faults"]).is_empty() {
            results.controls.push(judge(&plan, servers, &output.join(format!("control-{number}")))?);
        }
    }
    let readme = report.join("README.md");
    let mut text = fs::read_to_string(&readme).map_err(unusable)?;
    let _ = write!(text, "\n## The reporter's trials\n\nTheir logs are in `{FOLDER}/trials`.\n\n");
    text.extend(results.to_string().lines().flat_map(|line| ["- ".into(), markdown(line), "\n".into()]));
    files::write(&readme, Existing::Own, text.as_bytes()).map_err(unusable)?;
    Ok(results)
}

/// Returns whether the script has succeeded. The real servers need their true credentials, which the report's plan
/// lacks. So the script gets those on its standard input, and what it writes reaches the report only masked.
fn run_script(folder: &Path, cluster: &Described, machines: u8, count: u16) -> io::Result<bool> {
    let servers = cluster.description;
    // A run shows which files the servers read, and so which credentials they have.
    let _ = servers.try_out();
    let scratch = files::temporary().tempdir()?;
    let (raw, output) = (scratch.path().join(TRIALS), folder.join(TRIALS));
    let mut script = Command::new("python3");
    script.arg("-BEs").arg(folder.join(SCRIPT[0].0)).args(["--trials", &count.to_string(), "--cluster", "-"]);
    script.arg("--here").arg(cluster.folder()).arg("--output").arg(&raw);
    let mut script = script.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    if let Some(input) = script.stdin.take() {
        // A script that has ended early says why.
        let _ = serde_json::to_writer(input, &servers.resolved(machines).map_err(io::Error::other)?);
    }
    for line in script.stderr.take().into_iter().flat_map(|errors| BufReader::new(errors).lines()) {
        terminal::tell(&servers.masked(&line?.replace(&*raw.to_string_lossy(), &output.to_string_lossy())));
    }
    let status = script.wait()?;
    for trial in raw.read_dir().into_iter().flatten() {
        let trial = trial?;
        let copies = output.join(trial.file_name());
        fs::create_dir_all(&copies)?;
        for file in trial.path().read_dir()? {
            let file = file?;
            let masked = servers.masked(&fs::read_to_string(file.path())?);
            files::write(&copies.join(file.file_name()), Existing::Own, masked.as_bytes())?;
        }
    }
    Ok(status.success())
}

fn read<T: serde::de::DeserializeOwned>(path: &Path) -> Result<T, Error> {
    let read = fs::read(path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
    read.map_err(unreadable(path))
}

fn unreadable(path: &Path) -> impl Fn(io::Error) -> Error {
    move |error| Error::io("read", path, &error, "write the report again")
}

fn judge(plan: &Value, servers: &dyn Description, folder: &Path) -> Result<Trial, Error> {
    let (facts, cluster): (Facts, _) = (read(&folder.join("result.json"))?, &plan["cluster"]);
    let workload =
        sim::workloads::named(cluster["workload"].as_str().unwrap_or_default(), cluster["consistency"].as_str());
    let (workload, history) = (workload.map_err(Error::Internal)?, folder.join("history.json"));
    let verdict = if history.metadata().is_ok_and(|file| file.len() == 0) {
        Verdict::Undecided("no request was sent".into())
    } else {
        check::file(&history, workload.import())?.verdict
    };
    let is_expected = |invariant: &str| plan["expected"]["invariant"] == invariant;
    let mut shown = vec![(Shown::Passed, "passed".to_string())];
    let failure = |is_same: bool, words: String| {
        if is_same { (Shown::SameFailure, words) } else { (Shown::OtherFailure, format!("another failure, {words}")) }
    };
    shown.extend(facts.missed.iter().map(|it| (Shown::Undecided, format!("undecided: fault {it} did not come"))));
    match (verdict, workload.invariant()) {
        (Verdict::Invalid(witness), name) => {
            shown.push(failure(is_expected(name), format!("{name}: {}", witness.rule)));
        }
        (Verdict::Undecided(why), name) if is_expected(name) => {
            shown.push((Shown::Undecided, format!("undecided: {why}")));
        }
        _ => {}
    }
    let seen = plan["expected"]["seen"].as_str().unwrap_or_default();
    let is_failure = |exit: &&Exit| !exit.has_excuse || servers.inexcusable(&exit.lines, Some(exit.status)).is_some();
    for exit in facts.exits.iter().filter(is_failure) {
        let is_same = is_expected(NO_PANIC) && exit.is_like(seen);
        let (status, last) = (exit.status, exit.lines.last().map_or("", String::as_str));
        shown.push(failure(is_same, format!("{NO_PANIC}: a server ended with status {status} after `{last:.200}`")));
    }
    let log = fs::read_to_string(folder.join("log.txt")).map_err(unreadable(&folder.join("log.txt")))?;
    if let Some(report) = servers.inexcusable(&log.lines().map(String::from).collect::<Vec<_>>(), None) {
        shown.push(failure(is_expected(NO_PANIC) && seen.contains(&report), format!("{NO_PANIC}: {report}")));
    }
    for request in &facts.unanswered {
        shown.push(failure(is_expected(LIVENESS), format!("{LIVENESS}: `{request}` is not answered")));
    }
    let (result, words) = shown.into_iter().min_by_key(|(result, _)| *result as u8).expect("the pass");
    Ok(Trial { result, words: format::printable(&[vec![words], facts.remarks].concat().join("; ")) })
}

impl Exit {
    /// Whether it has the exit code and the words of the ending that vopr has seen. Numbers and dates differ between runs.
    fn is_like(&self, seen: &str) -> bool {
        let seen = seen.split_once(" ended with ").map_or(seen, |(_, rest)| rest);
        let code = seen.strip_prefix("exit code ").and_then(|rest| rest.split([':', ';', ' ']).next()?.parse().ok());
        // What a process has printed last before a signal is chance.
        let seen = if code.is_none() { seen.split("; its last line was").next().unwrap_or_default() } else { seen };
        let error = seen.split_once([':', '`']).unwrap_or_default().1.replace(" after `", " ");
        let words = error.split(|symbol: char| !symbol.is_alphanumeric());
        let mut words = words.filter(|word| word.len() > 3 && word.chars().all(char::is_alphabetic));
        code.map_or(self.status < 0, |code: i32| code == self.status)
            && words.all(|word| self.lines.iter().any(|line| line.contains(word)))
    }
}

fn count(all: &[Trial], result: Shown) -> usize {
    all.iter().filter(|trial| trial.result == result).count()
}

impl Results {
    fn has_failed_control(&self) -> bool {
        count(&self.controls, Shown::SameFailure) > 0
    }

    /// Trials can confirm a failure, and never clear it.
    pub fn check(&self) -> Check {
        let is_confirmed = count(&self.trials, Shown::SameFailure) > 0 && !self.has_failed_control();
        if is_confirmed { Check::Violated } else { Check::Undecided(Doubt::GaveUp) }
    }

    pub fn summary(&self) -> String {
        if !self.cannot_express.is_empty() {
            return format!("not tried on Linux: the script cannot express {}", self.cannot_express.join("; "));
        }
        let mut text = match (count(&self.trials, Shown::SameFailure), self.trials.len()) {
            (0, all) => format!("not reproduced on Linux (0 of {all}), which does not clear the failure"),
            (same, all) => format!("reproduced on Linux in {same} of {all}"),
        };
        for (result, words) in [(Shown::OtherFailure, "with another failure"), (Shown::Undecided, "undecided")] {
            if let number @ 1.. = count(&self.trials, result) {
                let _ = write!(text, "; {number} {words}");
            }
        }
        if let all @ 1.. = self.controls.len() {
            let _ = write!(text, "; {} of {all} controls passed", count(&self.controls, Shown::Passed));
        }
        if self.has_failed_control() {
            text += "; the failure also shows without the last fault, so minimize the file or check the set-up";
        }
        text
    }
}

impl fmt::Display for Results {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (kind, all) in [("trial", &self.trials), ("control", &self.controls)] {
            (1..).zip(all).try_for_each(|(number, trial)| writeln!(f, "{kind} {number}: {}", trial.words))?;
        }
        writeln!(f, "{}", self.summary())
    }
}
