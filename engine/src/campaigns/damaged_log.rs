//! Reads a log that may be damaged: counts the lost lines, and keeps a campaign whose first line is lost.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use crate::base::files::each_json_line;
use crate::base::terminal::count;
use crate::campaigns::campaign_log::{Counted, Line, NAME, Record, Started};
use crate::stored::by_system::Owner;

/// The lines that are lost.
#[derive(Default)]
pub(super) struct Damage {
    lines: usize,
    first: usize,
}

impl Damage {
    /// The lines of the log that are understood. The others are counted here.
    pub(super) fn read(&mut self, directory: &Path) -> io::Result<impl Iterator<Item = Counted>> {
        let mut begun = BTreeSet::new();
        let lines = each_json_line::<Counted>(&directory.join(NAME))?;
        let with_beginning = move |(number, line): (usize, Option<Counted>)| {
            let Some(line) = line else {
                self.first = if self.lines == 0 { number } else { self.first };
                self.lines += 1;
                return [None, None];
            };
            let beginning = match &line.line.record {
                Record::Started(_) => {
                    begun.insert(line.line.campaign.clone());
                    None
                }
                Record::Progress(progress) if self.lines > 0 && begun.insert(line.line.campaign.clone()) => {
                    let at = line.line.at.saturating_sub(progress.milliseconds / 1_000);
                    let record = Record::Started(guessed(directory, &progress.target));
                    let beginning = Counted::of(Line { at, campaign: line.line.campaign.clone(), record });
                    Some(Counted { is_run: line.is_run, ..beginning })
                }
                _ => None,
            };
            [beginning, Some(line)]
        };
        Ok(lines.flat_map(with_beginning).flatten())
    }

    /// What is wrong with the log, if anything is.
    pub(super) fn words(&self) -> Option<String> {
        let (lines, first) = (count(self.lines, "line is", "lines are"), self.first);
        (self.lines > 0).then(|| format!("{lines} damaged, beginning with line {first}; the rest is used"))
    }
}

/// The system is known only if the directory has a single one.
fn guessed(directory: &Path, target: &str) -> Started {
    let only = Owner::first(directory).filter(|_| !directory.join("systems").is_dir());
    let system = only.map_or_else(|| "unknown".into(), |owner| owner.system);
    Started { system, targets: vec![target.into()], ..Started::default() }
}
