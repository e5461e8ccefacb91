//! `vopr corpus minimize` and `vopr corpus stats`, which run all inputs of a corpus.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::Path;

use serde_json::{Value, json};
use sim::observers::coverage::REGIONS;

use super::{Minimize, Resolved, Stats, read, write};
use crate::arguments::{Common, Format};
use crate::reports::campaign::replay_input;
use crate::reports::unchecked::UncheckedReport;
use engine::base::error::Error;
use engine::base::files::prepare;
use engine::base::format;
use engine::base::table::Table;
use engine::base::terminal::{self, BAD, grouped, styled};
use engine::execute::policy::Policy;
use engine::search::corpus::{self, Input, Weighed};
use engine::search::corpus_runs::CorpusRuns;
use engine::search::ranking::{Ranking, head_file, read_head};
use engine::stored::by_system::{names_its_system, system_folder};
use engine::stored::packed::is_packed;

/// The inputs of a corpus, and what their runs showed.
struct Measured<'a> {
    corpus: &'a Resolved,
    inputs: Vec<Input>,
    runs: CorpusRuns,
    unchecked: UncheckedReport,
}

impl<'a> Measured<'a> {
    fn of(corpus: &'a Resolved, directory: &Path) -> Result<Self, Error> {
        let mut inputs = read(std::slice::from_ref(&corpus.folder))?;
        // Sorts by content, because the same input may have other names in other corpora.
        inputs.sort_by(|one, other| {
            (one.bytes.len(), &one.bytes, &one.path).cmp(&(other.bytes.len(), &other.bytes, &other.path))
        });
        let runs = CorpusRuns::of(&corpus.target, &corpus.bugs, &corpus.known, &inputs, directory)?;
        let parts = [(&*corpus.target.name, &runs.tally.unchecked)];
        let unchecked = UncheckedReport::new(corpus.target.system, parts, Some(directory), |_, _| None);
        Ok(Measured { corpus, inputs, runs, unchecked })
    }

    /// Writes the head for `regress`, which has more inputs for rare edges than the coverage needs. That of a campaign
    /// stays in front, since it was chosen from all of its runs.
    fn rank(&self, head: &Path) -> Result<(), Error> {
        let mut ranking = Ranking::default();
        for index in (0..self.inputs.len()).filter(|index| !self.runs.known[*index]) {
            ranking.offer(&self.inputs[index].bytes, &self.runs.weighed[index].slots);
        }
        let written = ranking.write(head, read_head(head)?);
        written.map_err(|error| Error::io("write", head, &error, "make room for it"))
    }

    /// How the runs ended, and an input of each cause.
    fn verdicts(&self) -> String {
        let Resolved { target, bugs, .. } = self.corpus;
        let mut text = format!("{}\n", self.runs.tally);
        for (cause, index) in &self.runs.causes {
            let cause = format::printable(&target.system.wording().cause(cause).to_string());
            let path = &self.inputs[*index].path;
            let replay = if path.is_file() {
                replay_input(path, &target.name, target.system, bugs)
            } else {
                format!("{}; to replay it, unpack the corpus", format::path(path))
            };
            let _ = writeln!(text, "{}\n    {replay}", styled(BAD, cause));
        }
        text
    }

    /// Prints the compact format. Its line has no room for verdicts, so any but a pass go to the standard error.
    fn print_line(&self, line: &str) -> Result<(), Error> {
        if !Policy::Search.check(&self.runs.tally).is_green() {
            terminal::tell(self.verdicts().trim_end());
        }
        terminal::print(&format!("{} {line}\n", self.corpus.target.name))
    }

    fn print_json(&self, mut document: Value) -> Result<(), Error> {
        let CorpusRuns { tally, causes, .. } = &self.runs;
        document["passed"] = tally.passed.into();
        document["violated"] = tally.violated.into();
        document["vacuous"] = tally.vacuous.into();
        document["known"] = tally.known.values().sum::<u64>().into();
        let path = |index: usize| self.inputs[index].path.to_string_lossy();
        document["causes"] =
            causes.iter().map(|(cause, at)| json!({ "id": cause.id(), "cause": cause, "input": path(*at) })).collect();
        terminal::print_json(&self.unchecked.added_to(document))
    }
}

pub(super) fn minimize(common: &Common, arguments: &Minimize) -> Result<(), Error> {
    let corpus = arguments.place.resolve_corpus()?;
    if arguments.output.is_none() && is_packed(&corpus.folder) {
        let folder = corpus.folder.display();
        return Err(Error::usage(format!(
            "{folder} is packed and stays as it is; write the few elsewhere with --output"
        )));
    }
    let data = &arguments.place.output_directory;
    // An input that is redundant for one system may be the only one that reaches a state of another.
    let is_of_system = corpus.folder.starts_with(data.corpora()) && names_its_system(&data.path);
    if arguments.output.is_none() && !arguments.place.system.was_named() && !is_of_system {
        return Err(Error::usage(format!(
            "{} does not say which system its inputs are for; name it with --system, or write the few elsewhere with --output",
            format::path(&corpus.folder)
        )));
    }
    let measured = Measured::of(&corpus, &data.path)?;
    let Measured { inputs, runs: CorpusRuns { weighed, known, tally, .. }, unchecked, .. } = &measured;
    let states = tally.slots.count();
    let lasting = |it: &Weighed| Weighed { slots: corpus::lasting_slots(corpus.target.system, &it.slots), ..*it };
    let chosen = match arguments.bytes_max {
        Some(bytes_max) => corpus::cover_past_known(weighed, known, bytes_max),
        None => corpus::cover_past_known(&weighed.iter().map(lasting).collect::<Vec<_>>(), known, usize::MAX),
    };
    if !corpus.target.system.is_described() && corpus.folder.starts_with(data.corpora()) {
        measured.rank(&head_file(&system_folder(&data.path), &corpus.target.name))?;
    }
    if let Some(output) = &arguments.output {
        prepare(output, "choose another with --output")?;
        for index in &chosen {
            let input = &inputs[*index];
            write(output, input.given_name(), &input.bytes)?;
        }
    } else {
        // All inputs that stay are known before the first one is removed.
        for (_, input) in (0..).zip(inputs).filter(|(index, _)| chosen.binary_search(index).is_err()) {
            let removed = std::fs::remove_file(&input.path);
            removed
                .map_err(|error| Error::io("remove", &input.path, &error, "write the few elsewhere with --output"))?;
        }
    }
    let kept_states = chosen.iter().flat_map(|index| &weighed[*index].slots).collect::<BTreeSet<_>>().len();
    let bytes_before: usize = weighed.iter().map(|input| input.bytes).sum();
    let bytes: usize = chosen.iter().map(|index| weighed[*index].bytes).sum();
    let folder = arguments.output.as_ref().unwrap_or(&corpus.folder).display();
    match common.format {
        Format::Human => terminal::print(&format!(
            "{}{}: {} of {} inputs, {} of {} bytes, {} of {} states: {folder}\n",
            measured.verdicts() + &unchecked.cut_off_text(),
            corpus.target.name,
            grouped(chosen.len() as u64),
            grouped(inputs.len() as u64),
            grouped(bytes as u64),
            grouped(bytes_before as u64),
            grouped(kept_states as u64),
            grouped(states as u64),
        )),
        Format::Compact => measured.print_line(&format!("{} {bytes} {kept_states}", chosen.len())),
        Format::Json => measured.print_json(json!({
            "version": terminal::JSON_VERSION, "command": "corpus minimize", "target": corpus.target.name,
            "corpus": folder.to_string(),
            "before": { "inputs": inputs.len(), "bytes": bytes_before, "states": states },
            "after": { "inputs": chosen.len(), "bytes": bytes, "states": kept_states },
        })),
    }
}

pub(super) fn stats(common: &Common, arguments: &Stats) -> Result<(), Error> {
    let corpus = arguments.place.resolve_corpus()?;
    let measured = Measured::of(&corpus, &arguments.place.output_directory.path)?;
    let Measured { inputs, runs, unchecked, .. } = &measured;
    let (folder, slots) = (corpus.folder.display(), &runs.tally.slots);
    let bytes: usize = inputs.iter().map(|input| input.bytes.len()).sum();
    let regions = REGIONS.map(|region| {
        let reached = (region.start..region.start + region.size).filter(|slot| slots.has(*slot)).count();
        (region.name, reached, region.size)
    });
    let mut scenarios: BTreeMap<_, u64> =
        corpus.target.choice.scenarios().iter().map(|it| (it.name.to_string(), 0)).collect();
    for input in inputs {
        *scenarios.entry(corpus.target.case(&corpus.bugs, &input.bytes).scenario).or_default() += 1;
    }
    match common.format {
        Format::Json => measured.print_json(json!({
            "version": terminal::JSON_VERSION, "command": "corpus stats", "target": corpus.target.name,
            "corpus": folder.to_string(), "inputs": inputs.len(), "bytes": bytes, "states": slots.count(),
            "regions": regions.map(|(name, reached, size)| json!({ "name": name, "reached": reached, "size": size })),
            "scenarios": scenarios,
        })),
        Format::Compact => measured.print_line(&format!("{} {bytes} {}", inputs.len(), slots.count())),
        Format::Human => {
            let mut text = format!(
                "{}: {} inputs, {} bytes, {} states in {folder}\n",
                corpus.target.name,
                grouped(inputs.len() as u64),
                grouped(bytes as u64),
                grouped(slots.count() as u64)
            );
            text.push_str(&measured.verdicts());
            text.push_str(&unchecked.text(corpus.target.system.name));
            let mut table = Table::new(["states", "reached", "slots"]);
            for (name, reached, size) in regions {
                table.add_row([name, &*grouped(reached as u64), &*grouped(size.into())]);
            }
            let _ = writeln!(text, "{table}");
            let mut table = Table::new(["scenario", "inputs"]);
            for (name, count) in scenarios {
                table.add_row([name, grouped(count)]);
            }
            terminal::print(&format!("{text}{table}\n"))
        }
    }
}
