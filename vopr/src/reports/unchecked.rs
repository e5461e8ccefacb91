//! What commands say about the runs that were cut off, and about the invariants that saw no data.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use serde::Serialize;
use serde_json::{Value, json};

use engine::base::terminal::{BAD, DOUBTFUL, styled};
use engine::base::{format, text};
use engine::campaigns::evidence::Evidence;
use engine::campaigns::unchecked::{CutOffRuns, Example, Unchecked};
use engine::systems::{SystemEntry, wording};

/// The runs of a scenario or a target that were cut off for one reason.
#[derive(Serialize)]
pub(crate) struct CutOffReport {
    /// The scenario or the target.
    pub part: String,
    #[serde(flatten)]
    pub runs: CutOffRuns,
    /// The file of a run with that reason.
    #[serde(serialize_with = "text::lossy_option")]
    pub file: Option<PathBuf>,
    /// The command that replays such a run.
    pub replay: Option<String>,
}

impl CutOffReport {
    /// The reason in one line, and the command in another.
    pub fn text(&self) -> String {
        lines(&self.runs, self.replay.as_deref())
    }
}

fn lines(runs: &CutOffRuns, replay: Option<&str>) -> String {
    let replay = replay.map_or(String::new(), |replay| format!("    {replay}\n"));
    format!("{}\n{replay}", styled(if runs.fails { BAD } else { DOUBTFUL }, runs.words()))
}

/// What a command has left unchecked.
#[derive(Default, Serialize)]
pub(crate) struct UncheckedReport {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cut_off: Vec<CutOffReport>,
    /// The invariants that saw no data in any run.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub without_data: Vec<String>,
    /// What the runs that passed have examined.
    #[serde(skip_serializing_if = "Evidence::is_empty")]
    pub checked: Evidence,
}

impl UncheckedReport {
    /// The report of these parts, each with its name. `directory` is where runs were saved, if they were. Without a file, `command`
    /// gives the command that repeats a run of the part with this number.
    pub fn new<'a>(
        system: &SystemEntry,
        parts: impl IntoIterator<Item = (&'a str, &'a Unchecked)>,
        directory: Option<&Path>,
        command: impl Fn(usize, Example) -> Option<String>,
    ) -> Self {
        let (mut report, mut all) = (UncheckedReport::default(), Unchecked::default());
        for (number, (part, unchecked)) in parts.into_iter().enumerate() {
            all.merge(unchecked);
            unchecked.cut_off().for_each(|(runs, example)| report.add(part, runs, directory, command(number, example)));
        }
        report.without_data = all.without_data(system).into_iter().map(str::to_string).collect();
        report.checked = all.into();
        report
    }

    /// Adds runs of a part. Their file in the directory replays them, or else the command.
    pub fn add(&mut self, part: &str, runs: &CutOffRuns, directory: Option<&Path>, command: Option<String>) {
        let file = directory.map(|directory| runs.file(directory)).filter(|file| file.is_file());
        let replay = file.as_deref().map(format::replay).or(command);
        self.cut_off.push(CutOffReport { part: part.to_string(), runs: runs.clone(), file, replay });
    }

    /// The reports of one part.
    pub fn of_part<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a CutOffReport> {
        self.cut_off.iter().filter(move |report| report.part == name)
    }

    /// How many runs were cut off.
    pub fn runs(&self) -> u64 {
        self.cut_off.iter().fold(0, |sum, report| sum.saturating_add(report.runs.runs))
    }

    /// The runs of all parts by their reasons, each with a command that replays one.
    pub fn by_reason(&self) -> Vec<(CutOffRuns, Option<&str>)> {
        let mut reasons: Vec<(CutOffRuns, Option<&str>)> = Vec::new();
        for CutOffReport { runs, replay, .. } in &self.cut_off {
            match reasons.iter_mut().find(|(sum, _)| sum.is_like(runs)) {
                Some((sum, _)) => sum.runs = sum.runs.saturating_add(runs.runs),
                None => reasons.push((runs.clone(), replay.as_deref())),
            }
        }
        reasons
    }

    /// A sentence with the invariants that saw no data, in the words of this system.
    pub fn no_data(&self, system: &str) -> Option<String> {
        let entry = SystemEntry::find(system).ok();
        let description = entry.and_then(SystemEntry::description);
        let name = |invariant: &str| {
            let why =
                description.and_then(|it| it.why_no_data(invariant)).map_or(String::new(), |why| format!(" ({why})"));
            format::printable(&wording(system).name(invariant)) + &why
        };
        // A driver that states its checks needs no plain assertions.
        let has_stated = description.is_some() && !self.without_data.iter().any(|it| it == "property");
        let mut missed: Vec<_> = self.without_data.iter().map(String::as_str).collect();
        missed.retain(|it| !has_stated || *it != "driver");
        let missed = if let Some(entry) = entry { entry.missed(missed) } else { missed };
        let names: Vec<_> = missed.into_iter().map(name).collect();
        (!names.is_empty()).then(|| format!("these checks saw no data: {}", names.join(", ")))
    }

    /// Two lines for each reason.
    pub fn cut_off_text(&self) -> String {
        self.by_reason().iter().map(|(runs, replay)| lines(runs, *replay)).collect()
    }

    /// The same, and a line with the invariants that saw no data.
    pub fn text(&self, system: &str) -> String {
        let mut text = self.cut_off_text();
        self.no_data(system).into_iter().for_each(|line| _ = writeln!(text, "{line}"));
        text
    }

    /// The document with the keys `cut_off`, `without_data` and `checked`, unless they would be empty.
    pub fn added_to(&self, mut document: Value) -> Value {
        if let (Some(keys), Value::Object(own)) = (document.as_object_mut(), json!(self)) {
            keys.extend(own);
        }
        document
    }
}
