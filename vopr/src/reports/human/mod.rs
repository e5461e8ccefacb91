//! The human format. It begins with the verdict, the rows of the runs and what was hardly tested, and ends with the
//! next command. The details of `run` or `fuzz` are between them.

use std::fmt::Write;

use scenarios::__private::BEFORE_ANY_FAULT;

use crate::reports::notes;
use crate::reports::results::{Own, Results};
use crate::suites::share;
use crate::width;
use engine::__private::Rows;
use engine::base::terminal::{DOUBTFUL, count, styled};
use engine::base::{format, text};
use engine::cases::crash;
use engine::search::summary::Tally;
use engine::systems::default_system;

mod fuzz;
mod run;

/// The text.
pub(super) fn text(results: &Results, verbose: bool) -> String {
    let (verdict, details) = match results.own {
        Own::Run { verdict, scenarios, ignored, .. } => {
            (run::verdict(results, verdict, scenarios), run::details(results, verdict, scenarios, ignored, verbose))
        }
        Own::Fuzz { campaign, summary } => {
            (fuzz::verdict(results, campaign, summary), fuzz::details(results, campaign, summary, verbose))
        }
    };
    let tally = results.tally();
    let mut text = format!("{verdict}{}\n", Rows::from(&tally));
    for gap in gaps(&tally).into_iter().filter(|_| results.check.is_green() || tally.passed == tally.runs) {
        let _ = writeln!(text, "{} {gap}", styled(DOUBTFUL, "little was tested:"));
    }
    text.extend(["\n", &details]);
    // The line of a cause is pasted into lists, so it stays whole.
    if share::own().is_some() && results.command == "run" && tally.violated == 0 {
        text = width::wrapped(&text);
    }
    text + &next(results).or_else(|| search_on(results).filter(|_| gaps(&tally).is_empty())).unwrap_or_default()
}

/// Why most runs of a green result have shown little.
fn gaps(tally: &Tally) -> Vec<String> {
    let remarked = |words: &[&str]| notes::runs_with_remark(&tally.properties, words);
    let gaps = [
        (tally.runs - tally.passed, "did not pass, so a new bug may hide in them"),
        (remarked(&["a fixture failed"]), "stopped in a fixture; run fewer tests, or set the fixture up only once"),
        (
            remarked(&[BEFORE_ANY_FAULT, "the test passed, but no fault met"]),
            "had no fault during the test's traffic; use a longer test",
        ),
        (
            remarked(&["the driver stated no check after", "nothing checked "]),
            "did not check the cluster after their faults; add a `final`",
        ),
    ];
    let all = count(tally.runs as usize, "run", "runs");
    gaps.iter().filter(|(runs, _)| 2 * runs > tally.runs).map(|(runs, why)| format!("{runs} of {all} {why}")).collect()
}

/// The command that shows the first failure, or else a known bug.
fn next(results: &Results) -> Option<String> {
    let (purpose, command) = if let Some(found) = results.parts.iter().flat_map(|part| &part.findings).next() {
        match &found.file {
            Some(file) => ("see the failure step by step", format::about("explain", file)),
            None => ("save and minimize the failure", format!("{} --save-failures", found.replay)),
        }
    } else {
        // `explain` needs a run that ends with a violation, and not with a crash of the process.
        let mut known = results.known.iter().filter(|it| !it.entry.rule.starts_with(crash::NAME));
        let file = known.find_map(|it| it.file.as_deref()).filter(|_| results.check.is_green())?;
        ("see a known bug step by step", format::about("explain", file))
    };
    Some(format!("Next, to {purpose}: {command}\n"))
}

/// What follows a pass.
fn search_on(results: &Results) -> Option<String> {
    let name = results.system.0;
    let system =
        text::system_file_option().or_else(|| (name != default_system().name).then(|| format!(" --system {name}")));
    let advice = match results.own {
        Own::Run { .. } => {
            let list = if results.known.is_empty() { "" } else { ", with the same list of known causes" };
            format!("for rarer bugs{list}: {} fuzz{} --time 10m", text::program(), system.unwrap_or_default())
        }
        Own::Fuzz { .. } => "on from here: repeat this command for longer, and without --seed".into(),
    };
    (results.check.is_green() && share::own().is_none()).then(|| format!("Next, to search {advice}\n"))
}
