//! Why most runs have shown little. The summary of a command, `vopr stats` and the dashboard all ask here.

use std::fmt::Write;

use scenarios::remarks::BEFORE_ANY_FAULT;

use crate::reports::notes;
use engine::base::terminal::{DOUBTFUL, count, styled};
use engine::campaigns::counts::Counts;
use engine::campaigns::data_dir::Data;
use engine::campaigns::totals::Totals;

/// The reasons, for runs that reached these properties. A result that is not green has worse news.
pub(crate) fn of(totals: &Totals, properties: &Counts, is_green: bool) -> Vec<String> {
    let (rows, all) = (totals.rows, totals.rows.runs());
    let not_passed = all.saturating_sub(rows.passed).saturating_sub(rows.unsorted);
    if !is_green && not_passed > 0 {
        return Vec::new();
    }
    let remarked = |words: &[&str]| notes::runs_with_remark(properties, words);
    let gaps = [
        (not_passed, "did not pass, so a new bug may hide in them"),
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
    let words = |(runs, why): &(u64, &str)| format!("{runs} of {} {why}", count(all as usize, "run", "runs"));
    let mut gaps: Vec<_> = gaps.iter().filter(|(runs, _)| *runs > all / 2).map(words).collect();
    if gaps.is_empty() && rows.passed > 0 && totals.faults == 0 && remarked(&["the test passed under faults"]) == 0 {
        gaps.push("no passing run had a fault; name a scenario with faults".into());
    }
    gaps
}

/// The same for all runs of a data directory.
pub(crate) fn of_directory(data: &Data) -> Vec<String> {
    let totals = data.totals();
    of(&totals, &data.properties(), totals.rows.failed == 0)
}

/// A line for each reason.
pub(crate) fn text(gaps: &[String]) -> String {
    gaps.iter().fold(String::new(), |mut text, gap| {
        let _ = writeln!(text, "{} {gap}", styled(DOUBTFUL, "little was tested:"));
        text
    })
}
