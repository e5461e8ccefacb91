//! The summary of the runs, from the counts and the verdicts that `run` and `fuzz` have printed and logged.

use maud::{Html, html};

use crate::dashboard::parts::frame;
use crate::reports::gaps;
use engine::base::format;
use engine::base::terminal::grouped;
use engine::base::verdict::{Check, Doubt};
use engine::campaigns::campaign_log;
use engine::campaigns::data_dir::{Data, Past};
use engine::campaigns::rows::Rows;

/// The verdict on a search; nothing if its log has none.
pub fn verdict(past: &Past) -> Html {
    let Some(check) = past.verdict else { return html! {} };
    let (class, word, why) = match check {
        Check::Violated => ("bad", "violated", ""),
        _ if check.is_green() => ("good", if past.ended { "passed" } else { "passed so far" }, ""),
        Check::Undecided(Doubt::NotRun) => ("muted", "no run yet", ""),
        Check::Undecided(Doubt::Interrupted) => ("doubtful", "inconclusive", "it was interrupted"),
        Check::Undecided(Doubt::CutOff) => ("doubtful", "inconclusive", "runs could not be checked to their end"),
        _ => ("doubtful", "inconclusive", "the runs did not reach what they test"),
    };
    html! { span.badge.(class) { (word) } (why) }
}

/// The verdict on the latest search, and why all runs may have shown little.
pub fn notes(data: &Data) -> Html {
    html! {
        @if let Some(latest) = data.searches().max_by_key(|past| past.last).filter(|past| past.verdict.is_some()) {
            @let command = if latest.is_run { "vopr run" } else { "vopr fuzz" };
            p #verdict { "The latest " code { (command) } ": " (verdict(latest)) }
        }
        @for gap in gaps::of_directory(data) {
            p.note.doubtful { strong { "Little was tested: " } (frame::sentence(&gap)) "." }
        }
    }
}

/// A tile for each way in which runs ended.
pub fn tiles(rows: Rows) -> Html {
    let others = [
        (rows.known, "ended at a known bug", ""),
        (rows.vacuous, "inconclusive", "did not reach what their scenario tests"),
        (rows.cut_off, "inconclusive", "not checked to the end"),
        (rows.unreported, "inconclusive", "lost with their process"),
        (rows.unsorted, "passed or inconclusive", "an earlier release did not log which"),
    ];
    html! {
        @if rows.passed > 0 || rows.unsorted == 0 { (frame::tile(&grouped(rows.passed), "passed", "")) }
        (frame::tile(&grouped(rows.failed), "failed", ""))
        @for (runs, how, why) in others { @if runs > 0 { (frame::tile(&grouped(runs), how, why)) } }
    }
}

/// What the counts of a page lack.
pub fn left_out(data: &Data) -> Html {
    html! {
        @if let Some(damage) = &data.damage {
            p.note.doubtful { code { (campaign_log::NAME) } ": " (damage) "." }
        }
        @if !data.other_systems.is_empty() {
            @let others: Vec<_> = data.other_systems.iter().map(|name| format::printable(name)).collect();
            p.note {
                "The runs of other systems in this directory are not counted: "
                (frame::names(others.iter().map(String::as_str))) ". "
                code { (format::program()) " dashboard --system" } " chooses one."
            }
        }
    }
}
