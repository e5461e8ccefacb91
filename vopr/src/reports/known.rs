//! What `vopr run` and `vopr fuzz` say about known causes: those that runs ended at, and those that none met.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use serde::Serialize;

use engine::base::terminal::{DOUBTFUL, count, styled};
use engine::base::{format, text};
use engine::campaigns::counts::Counts;
use engine::stored::known::{Entry, Known};

/// A known cause, and the runs that ended at it.
#[derive(Serialize)]
pub(crate) struct KnownReport {
    /// The cause.
    #[serde(flatten)]
    pub entry: Entry,
    /// How many runs ended at it.
    pub runs: u64,
    /// The file of one of them.
    #[serde(serialize_with = "text::lossy_option")]
    pub file: Option<PathBuf>,
}

/// A report for each known cause. `directory` is where their runs were saved, if they were.
pub(crate) fn reports(known: &Known, runs: &Counts, directory: Option<&Path>) -> Vec<KnownReport> {
    let report = |(entry, runs): (&Entry, u64)| {
        let file = directory.map(|directory| entry.file(directory)).filter(|file| runs > 0 && file.is_file());
        KnownReport { entry: entry.clone(), runs, file }
    };
    known.counted(runs).map(report).collect()
}

/// How many of the causes were met, by how many runs.
pub(super) fn totals(reports: &[KnownReport]) -> String {
    let met = reports.iter().filter(|report| report.runs > 0).count();
    let runs = count(reports.iter().map(|report| report.runs).sum::<u64>() as usize, "run", "runs");
    format!("{met} of {} met, by {runs}", count(reports.len(), "known cause", "known causes"))
}

/// A paragraph for each reason whose causes were met, and a line for each cause that was not.
pub(super) fn text(reports: &[KnownReport]) -> String {
    let mut text = String::new();
    let (met, others): (Vec<_>, Vec<_>) = reports.iter().partition(|report| report.runs > 0);
    for KnownReport { entry, .. } in others {
        let _ = writeln!(text, "known, but not met: {}", format::printable(&entry.to_string()));
    }
    for same in met.chunk_by(|one, other| one.entry.reason == other.entry.reason) {
        let _ = writeln!(text, "{} {}", styled(DOUBTFUL, "known:"), format::printable(&same[0].entry.reason));
        for KnownReport { entry, runs, file } in same {
            let runs = count(*runs as usize, "run", "runs");
            let _ = writeln!(text, "    {} ({runs})", format::printable(&entry.to_string()));
            if let Some(file) = file {
                let _ = writeln!(text, "        {}", format::replay(file));
            }
        }
    }
    if !reports.is_empty() {
        let _ = writeln!(text, "{}", totals(reports));
    }
    text
}
