//! The verdict on each property and invariant, from the failures and the log of a data directory.

use std::collections::BTreeMap;

use maud::{Html, html};
use scenarios::remarks::{CANARY, REMARK};
use sim::invariants::diagnosis;
use sim::invariants::process::property;

use crate::dashboard::parts::frame;
use engine::base::format;
use engine::base::terminal::count;
use engine::campaigns::data_dir::{Directory, ListedFailure};
use engine::systems::{self, SystemEntry};

/// Further rows are folded, unless they are violations.
const SHOWN: usize = 12;

/// In the order of the table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Violated,
    NeverReached,
    Unchecked,
    Held,
    Reached,
}

struct VerdictRow<'a> {
    verdict: Verdict,
    name: String,
    evidence: String,
    failures: Vec<&'a ListedFailure>,
}

/// The table with its heading; nothing if no run has been here.
pub fn section(data: &Directory) -> Html {
    let mut rows = properties(data);
    rows.extend(invariants(data));
    rows.sort_by_key(|row| row.verdict);
    // The log does not say what a run has broken if its cause is known, or if its file was removed.
    let found: usize = data.campaigns.iter().map(|past| past.found).sum();
    let (rows_of_runs, saved) = (data.totals().rows, data.own_failures().count());
    let is_complete = rows_of_runs.known == 0 && found <= saved && (rows_of_runs.failed == 0 || saved > 0);
    let table = |rows: &[VerdictRow<'_>]| {
        let lines = html! { @for row in rows { (row.line(is_complete)) } };
        frame::table("Assertions", &["verdict", "assertion or invariant", "evidence"], &lines)
    };
    let violated = rows.partition_point(|row| row.verdict == Verdict::Violated);
    let (first, rest) = rows.split_at(violated.max(SHOWN).min(rows.len()));
    html! {
        @if !first.is_empty() { h2 { "Assertions" } (table(first)) }
        @if !rest.is_empty() { details #more-properties { summary { (rest.len()) " more" } (table(rest)) } }
    }
}

/// The properties that no run has reached, and the invariants that have checked nothing.
pub fn untested(data: &Directory) -> Vec<String> {
    let rows = properties(data).into_iter().filter(|row| !row.name.starts_with("unreachable ")).chain(invariants(data));
    rows.filter(|row| matches!(row.verdict, Verdict::NeverReached | Verdict::Unchecked)).map(|row| row.name).collect()
}

fn properties(data: &Directory) -> Vec<VerdictRow<'_>> {
    let mut broken = BTreeMap::<_, Vec<_>>::new();
    for failure in data.failures_of(property::NAME) {
        let rule = failure.kmb.expected.as_ref().map_or("", |violation| diagnosis::split(&violation.rule).0);
        broken.entry(format!("{rule:?}")).or_default().push(failure);
    }
    let mut rows = Vec::new();
    for (name, runs) in data.properties() {
        let (kind, message) = name.split_once(' ').unwrap_or_default();
        if kind == "reachable" && [REMARK, CANARY].iter().any(|it| message.trim_start_matches('"').starts_with(it)) {
            continue;
        }
        let can_fail = kind.starts_with("always") || kind == "unreachable";
        let failures = can_fail.then(|| broken.remove(message)).flatten().unwrap_or_default();
        let verdict = match (kind, runs) {
            _ if !failures.is_empty() => Verdict::Violated,
            ("unreachable", 1..) => Verdict::Violated,
            (_, 0) => Verdict::NeverReached,
            _ if can_fail => Verdict::Held,
            _ => Verdict::Reached,
        };
        rows.push(VerdictRow {
            verdict,
            name,
            evidence: format!("reached in {}", count(runs as usize, "run", "runs")),
            failures,
        });
    }
    let unlogged =
        |(name, failures)| VerdictRow { verdict: Verdict::Violated, name, evidence: String::new(), failures };
    rows.extend(broken.into_iter().map(unlogged));
    rows
}

fn invariants(data: &Directory) -> Vec<VerdictRow<'_>> {
    let system = data.system.as_deref().unwrap_or_default();
    let runs = data.latest().fold(0_u64, |sum, progress| sum.saturating_add(progress.runs));
    let checks = data.checks();
    let judged = SystemEntry::find(system).ok().filter(|_| runs > 0).into_iter().flat_map(SystemEntry::judged_by);
    let mut names: Vec<&str> = judged.collect();
    names.extend(data.own_failures().filter_map(|failure| Some(&*failure.kmb.expected.as_ref()?.invariant)));
    names.retain(|name| *name != property::NAME);
    names.sort_unstable();
    names.dedup();
    let is_library = SystemEntry::find(system).is_ok_and(|system| !system.is_described());
    let row = |name| {
        let failures: Vec<_> = data.failures_of(name).collect();
        // Nobody counts the checks of servers, or those of a system's own invariants.
        let counts_checks = is_library && sim::invariants::NAMES.contains(&name);
        let checks = checks.get(name).copied().unwrap_or(0);
        let (verdict, evidence) = if !failures.is_empty() {
            (Verdict::Violated, String::new())
        } else if data.without_data().iter().any(|other| other == name) || counts_checks && checks == 0 {
            (Verdict::Unchecked, "no run gave it anything to check".into())
        } else if counts_checks {
            (Verdict::Held, count(checks as usize, "check", "checks"))
        } else {
            (Verdict::Held, format!("watched in {}", count(runs as usize, "run", "runs")))
        };
        VerdictRow { verdict, name: systems::wording(system).name(name), evidence, failures }
    };
    names.into_iter().map(row).collect()
}

impl VerdictRow<'_> {
    fn line(&self, is_complete: bool) -> Html {
        let (class, verdict) = match self.verdict {
            Verdict::Violated => ("bad", "violated"),
            Verdict::NeverReached => ("doubtful", "never reached"),
            Verdict::Unchecked => ("doubtful", "not checked"),
            Verdict::Held if is_complete => ("good", "held"),
            Verdict::Held => ("muted", "no failure here"),
            Verdict::Reached => ("good", "reached"),
        };
        let smallest = self.failures.iter().min_by_key(|failure| failure.smallest().case.actions.len());
        html! {
            tr {
                td { span.badge.(class) { (verdict) } }
                td.text { (format::printable(&self.name)) }
                td.text {
                    @if let Some(failure) = smallest {
                        a href={ "/failures/" (failure.kmb.name()) } { (count(self.failures.len(), "failure", "failures")) }
                    } @else { (self.evidence) }
                }
            }
        }
    }
}
