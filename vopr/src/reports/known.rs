//! What `vopr run` and `vopr fuzz` say about known bugs: those that runs ended at, and those that none met.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use serde::Serialize;

use engine::base::terminal::{DOUBTFUL, count, grouped, styled};
use engine::base::{format, text};
use engine::campaigns::counts::Counts;
use engine::stored::known::{Known, KnownBug};
use engine::systems::Wording;

/// A known bug, and the runs that ended at it.
#[derive(Serialize)]
pub(crate) struct KnownReport {
    /// The cause.
    #[serde(flatten)]
    pub entry: KnownBug,
    /// How many runs ended at it.
    pub runs: u64,
    /// The file of one of them.
    #[serde(serialize_with = "text::lossy_option")]
    pub file: Option<PathBuf>,
    /// The mechanism that never works because of this bug.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub untested: Option<String>,
    /// Whether its runs were repeated with a remedy. Otherwise, only their symptom has matched.
    pub has_remedy: bool,
}

/// A report for each known bug. `directory` is where their runs were saved, if they were.
pub(crate) fn reports(known: &Known, runs: &Counts, directory: Option<&Path>) -> Vec<KnownReport> {
    let report = |(entry, runs): (&KnownBug, u64)| {
        let file = directory.map(|directory| entry.file(directory)).filter(|file| runs > 0 && file.is_file());
        let untested = known.untested(entry).map(str::to_string);
        KnownReport { entry: entry.clone(), runs, file, untested, has_remedy: known.has_remedy(entry) }
    };
    known.counted(runs).map(report).collect()
}

/// Without `--verbose`, the causes that were met are listed only if they are at most so many.
const LISTED_MAX: usize = 2;

/// So many reasons follow the verdict of a campaign.
const FREQUENT_MAX: usize = 5;

/// A line for each of the reasons that most runs have met, unless [`text`] lists all signatures anyway.
pub(super) fn most_frequent(reports: &[KnownReport]) -> String {
    let met: Vec<_> = reports.iter().filter(|report| report.runs > 0).collect();
    let mut by_reason = Counts::new();
    for report in met.iter().filter(|_| met.len() > LISTED_MAX) {
        *by_reason.entry(report.entry.reason.clone()).or_default() += report.runs;
    }
    let mut all: Vec<_> = by_reason.into_iter().collect();
    all.sort_by_key(|(_, runs)| std::cmp::Reverse(*runs));
    let mut text = String::new();
    for (reason, runs) in all.iter().take(FREQUENT_MAX) {
        let _ = writeln!(text, "    {} ({})", format::printable(reason), count(*runs as usize, "run", "runs"));
    }
    if let Some(more @ 1..) = all.len().checked_sub(FREQUENT_MAX) {
        let _ = writeln!(text, "    and {more} more");
    }
    text
}

/// How many of the causes were met, by how many runs.
pub(super) fn totals(reports: &[KnownReport]) -> String {
    let met = reports.iter().filter(|report| report.runs > 0).count();
    let runs = count(runs(reports) as usize, "run", "runs");
    format!("{met} of {} met, by {runs}", count(reports.len(), "known bug", "known bugs"))
}

/// How many runs met a known bug.
pub(super) fn runs(reports: &[KnownReport]) -> u64 {
    reports.iter().map(|report| report.runs).sum()
}

/// The part of the summary line that says how many of `all` runs met a known bug; empty without a list.
pub(super) fn share(reports: &[KnownReport], all: u64) -> String {
    if reports.is_empty() {
        return String::new();
    }
    let known = runs(reports);
    let percent = known * 100 / all.max(1);
    format!("; {} of {} ({percent} %) met a known bug", grouped(known), count(all as usize, "run", "runs"))
}

/// The totals. With `verbose`, also a paragraph for each reason whose causes were met, and a line for each cause that was not.
pub(super) fn text(reports: &[KnownReport], wording: Wording, verbose: bool) -> String {
    let mut text = String::new();
    let (met, others): (Vec<_>, Vec<_>) = reports.iter().partition(|report| report.runs > 0);
    for KnownReport { entry, .. } in others.iter().filter(|_| verbose) {
        let _ = writeln!(text, "known, but not met: {}", in_terms(&entry.to_string(), wording));
    }
    let lists_met = verbose || met.len() <= LISTED_MAX;
    for same in met.chunk_by(|one, other| one.entry.reason == other.entry.reason).filter(|_| lists_met) {
        let _ = writeln!(text, "{} {}", styled(DOUBTFUL, "known:"), format::printable(&same[0].entry.reason));
        for KnownReport { entry, runs, file, .. } in same {
            let runs = count(*runs as usize, "run", "runs");
            let _ = writeln!(text, "    {} ({runs})", in_terms(&entry.to_string(), wording));
            if let Some(file) = file {
                let _ = writeln!(text, "        {}", format::replay(file));
            }
        }
    }
    if !reports.is_empty() {
        text.push_str(&totals(reports));
        if let Some(folder) = met.iter().find_map(|report| report.file.as_deref()?.parent()).filter(|_| !lists_met) {
            let saved = met.iter().filter(|report| report.file.is_some()).count();
            let which = if saved == met.len() { "each".into() } else { format!("{saved} of them") };
            let _ = write!(text, "; {} has a file to replay for {which}", format::path(folder));
        }
        let is_complete = verbose || lists_met && others.is_empty();
        text.push_str(if is_complete { "\n" } else { "; --verbose lists all signatures\n" });
    }
    text.push_str(&by_symptom(&met));
    let untested: Vec<_> = reports.iter().filter_map(|report| report.untested.as_deref()).collect();
    if !untested.is_empty() {
        let label = styled(DOUBTFUL, "untested, since known bugs keep them from ever working:");
        let _ = writeln!(text, "{label} {}", format::printable(&untested.join("; ")));
    }
    text
}

/// A line with the entries that have no remedy, each by its reason up to a colon.
fn by_symptom(met: &[&KnownReport]) -> String {
    let mut names = Vec::new();
    for name in met.iter().filter(|it| !it.has_remedy).filter_map(|it| it.entry.reason.split(": ").next()) {
        names.extend(Some(name).filter(|name| !names.contains(name)));
    }
    if names.is_empty() {
        return String::new();
    }
    let label = styled(DOUBTFUL, "matched by symptom only, so they may hide other bugs:");
    format!("{label} {}\n", format::printable(&names.join(", ").replace(", finding ", ", ")))
}

/// An invariant, a rule or a cause in the terms of its system.
pub(crate) fn in_terms(entry: &str, wording: Wording) -> String {
    format::printable(&wording.of(entry.split([':', ',']).next().unwrap_or_default(), entry))
}
