//! The human format. It begins with the verdict, the rows of the runs and what was hardly tested, and ends with the
//! next command. The details of `run` or `fuzz` are between them.

use std::fmt::Write;

use scenarios::remarks::BEFORE_ANY_FAULT;

use crate::reports::notes;
use crate::reports::results::{Own, Results};
use crate::suites::share;
use crate::width;
use engine::base::terminal::{DOUBTFUL, count, styled};
use engine::execute::rows::Rows;
use engine::execute::tally::Tally;

mod fuzz;
mod next;
mod run;

/// The text.
pub(super) fn text(results: &Results, verbose: bool) -> String {
    let (verdict, details) = match results.own {
        Own::Run { verdict, scenarios, ignored, .. } => {
            (run::verdict(results, verdict, scenarios), run::details(results, verdict, scenarios, ignored, verbose))
        }
        Own::Fuzz { campaign, summary } => {
            (fuzz::verdict(results, summary), fuzz::details(results, campaign, summary, verbose))
        }
    };
    let tally = results.tally();
    let mut text = format!("{verdict}{}\n{}", Rows::from(&tally), results.whose_code());
    let mut gaps = gaps(&tally);
    if gaps.is_empty() && results.unchecked.checked.lacks_faults() {
        gaps.push("no passing run had a fault; name a scenario with faults".into());
    }
    for gap in gaps.into_iter().filter(|_| results.check.is_green() || tally.passed == tally.runs) {
        let _ = writeln!(text, "{} {gap}", styled(DOUBTFUL, "little was tested:"));
    }
    text.extend(["\n", &details]);
    // The line of a cause is pasted into lists, so it stays whole.
    if share::own().is_some() && results.command == "run" && tally.violated == 0 {
        text = width::wrapped(&text);
    }
    text + &next::line(results)
}

/// Why most runs of a green result have shown little.
fn gaps(tally: &Tally) -> Vec<String> {
    let remarked = |words: &[&str]| notes::runs_with_remark(&tally.properties, words);
    let gaps = [
        (tally.runs - tally.passed, "did not pass, so a new bug may hide in them"),
        (remarked(&["a fixture failed"]), "stopped in a fixture; run fewer tests, or set the fixture up only once"),
        (
            remarked(&[BEFORE_ANY_FAULT, "the test passed, but no fault met"]),
            "had no fault during the test's traffic; use a scenario with faults, or a longer test",
        ),
        (
            remarked(&["the driver stated no check after", "nothing checked "]),
            "did not check the cluster after their faults; add a `final`",
        ),
    ];
    let all = count(tally.runs as usize, "run", "runs");
    gaps.iter().filter(|(runs, _)| 2 * runs > tally.runs).map(|(runs, why)| format!("{runs} of {all} {why}")).collect()
}
