//! `vopr corpus`: imports and exports the inputs of a fuzz target, minimizes a corpus, and reports what it reaches.

mod packing;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde_json::json;
use sim::observers::coverage::REGIONS;
use sim::{Plan, plan::codec};

use crate::arguments::known::KnownArguments;
use crate::arguments::release::ReleaseArguments;
use crate::arguments::{Common, Format, OutputDirectory, SystemArguments};
use crate::reports::unchecked::UncheckedReport;
use engine::base::error::Error;
use engine::base::exit;
use engine::base::files::prepare;
use engine::base::table::Table;
use engine::base::terminal;
use engine::base::terminal::{DOUBTFUL, Progress, grouped, styled, tell};
use engine::campaigns::unchecked::{Example, Unchecked};
use engine::process::judge::{Ended, Judge};
use engine::process::subprocess::Limits;
use engine::search::corpus::{Input, Weighed};
use engine::search::summary::Slots;
use engine::search::targets::Target;
use engine::search::{corpus, input_paths};
use engine::stored::kmb::{KmbFile, Origin};
use engine::stored::known::Known;
use engine::stored::packed::is_packed;
use engine::systems::Engine;

/// What `vopr corpus` does.
#[derive(Subcommand)]
pub(crate) enum Command {
    /// Add inputs from other corpora and from failure files, except those that the corpus already contains
    Import(Import),
    /// Write each input as a failure file, without running it; also works for inputs that crashed a fuzz target
    Export(Export),
    /// Remove inputs that the others make redundant: the rest reaches the same protocol states; named inputs stay
    Minimize(Minimize),
    /// Count inputs, bytes, scenarios and the protocol states that are reached
    Stats(Stats),
    /// Write the inputs of a folder into one file, those of a fuzz target in their canonical form
    Pack(packing::Pack),
    /// Write the inputs of a packed file into a folder, as libFuzzer, AFL++ and others read them
    Unpack(packing::Unpack),
}

/// Selects a corpus.
#[derive(Args)]
struct Place {
    /// The fuzz target, a scenario that stands for one, or a path that names the target, such as fuzz/corpus/clock
    target: PathBuf,
    /// The corpus, a folder or, to read from, a packed file [default: <output-dir>/corpus/<target>, as for `vopr fuzz`]
    #[arg(long, value_name = "DIR")]
    corpus: Option<PathBuf>,
    #[command(flatten)]
    output_directory: OutputDirectory,
    #[command(flatten)]
    system: SystemArguments,
    #[command(flatten)]
    known: KnownArguments,
}

/// The arguments of `vopr corpus import`.
#[derive(Args)]
pub(crate) struct Import {
    #[command(flatten)]
    place: Place,
    /// Inputs, .kmb files, packed corpora, and folders of them, such as the queue of AFL++
    from: Vec<PathBuf>,
    /// Also add an input for each scenario of the target, named after it, with only the scenario's own faults
    #[arg(long)]
    baselines: bool,
    /// If no input can represent a .kmb file exactly, add the nearest one that breaks the same invariant
    #[arg(long)]
    nearest: bool,
    #[command(flatten)]
    release: ReleaseArguments,
}

/// The arguments of `vopr corpus export`.
#[derive(Args)]
pub(crate) struct Export {
    #[command(flatten)]
    place: Place,
    /// Inputs and folders of them [default: the corpus]
    from: Vec<PathBuf>,
    #[command(flatten)]
    release: ReleaseArguments,
}

/// The arguments of `vopr corpus minimize`.
#[derive(Args)]
pub(crate) struct Minimize {
    #[command(flatten)]
    place: Place,
    /// Write the remaining inputs to this folder [default: remove the others from the corpus]
    #[arg(long, value_name = "DIR")]
    output: Option<PathBuf>,
    /// The size limit in bytes; inputs that reach the most states for their size are preferred, and named inputs always
    /// stay
    #[arg(long, value_name = "N")]
    bytes_max: Option<usize>,
}

/// The arguments of `vopr corpus stats`.
#[derive(Args)]
pub(crate) struct Stats {
    #[command(flatten)]
    place: Place,
}

/// Runs the command.
pub(crate) fn run(common: &Common, command: &Command) -> Result<u8, Error> {
    match command {
        Command::Import(arguments) => import(common, arguments)?,
        Command::Export(arguments) => export(common, arguments)?,
        Command::Minimize(arguments) => minimize(common, arguments)?,
        Command::Stats(arguments) => stats(common, arguments)?,
        Command::Pack(arguments) => packing::pack(common, arguments)?,
        Command::Unpack(arguments) => packing::unpack(common, arguments)?,
    }
    Ok(exit::CLEAN)
}

/// A corpus with its target and bugs resolved.
struct Resolved {
    target: Target,
    bugs: Vec<String>,
    folder: PathBuf,
    known: Known,
}

impl Place {
    /// The path that stands in the place of the target's name, and that name.
    fn path(&self) -> Option<(PathBuf, String)> {
        let is_name = self.target.to_str().is_some_and(input_paths::is_target);
        let name = input_paths::target_of(&self.target).filter(|_| !is_name)?;
        Some((self.target.clone(), name))
    }

    /// The inputs that a command reads: those at that path, and these.
    fn sources(&self, from: &[PathBuf]) -> Vec<PathBuf> {
        self.path().map(|(path, _)| path).into_iter().chain(from.iter().cloned()).collect()
    }

    /// For a command about the corpus itself, which that path names then.
    fn resolve_corpus(&self) -> Result<Resolved, Error> {
        match self.path() {
            Some(_) if self.corpus.is_some() => Err(Error::usage("two corpora are named; leave out --corpus")),
            Some((folder, _)) => Ok(Resolved { folder, ..self.resolve()? }),
            None => self.resolve(),
        }
    }

    fn resolve(&self) -> Result<Resolved, Error> {
        let (system, bugs) = self.system.resolve()?;
        let name = self.path().map_or_else(|| self.target.to_string_lossy().into_owned(), |(_, name)| name);
        let target = Target::find(system, &name, None)?;
        let folder = self.corpus.clone();
        let folder = folder.unwrap_or_else(|| self.output_directory.path.join("corpus").join(&target.name));
        Ok(Resolved { target, bugs, folder, known: self.known.resolve(system)? })
    }
}

/// Reads inputs, and reports what was skipped.
fn read(paths: &[PathBuf]) -> Result<Vec<Input>, Error> {
    let found = corpus::read(paths)?;
    found.skipped.iter().for_each(|line| leave_out(line));
    Ok(found.inputs)
}

fn leave_out(line: &str) {
    tell(&format!("{} left out: {}", styled(DOUBTFUL, "warning:"), line.escape_debug()));
}

fn write(folder: &Path, name: Option<&str>, bytes: &[u8]) -> Result<bool, Error> {
    corpus::add(folder, name, bytes)
        .map_err(|error| Error::io("write to", folder, &error, "make room, or choose another"))
}

fn import(common: &Common, arguments: &Import) -> Result<(), Error> {
    let Resolved { target, folder, .. } = arguments.place.resolve()?;
    let from = arguments.place.sources(&arguments.from);
    if from.is_empty() && !arguments.baselines {
        return Err(Error::usage("nothing to import; name inputs, .kmb files or folders, or --baselines"));
    }
    prepare(&folder, "choose another with --corpus")?;
    let (mut added, mut known, mut left_out, mut inexact) = (0, 0, 0, 0);
    let mut count = |new: bool| *(if new { &mut added } else { &mut known }) += 1;
    if arguments.baselines {
        for (index, scenario) in target.choice.scenarios().iter().enumerate() {
            let input = codec::encode(&Plan { scenario: target.choice.byte(index), ..Plan::default() });
            count(write(&folder, Some(scenario.name), &input)?);
        }
    }
    // libFuzzer names inputs by another hash, so a name does not tell whether an input is there.
    let mut there: BTreeSet<Vec<u8>> =
        corpus::read(std::slice::from_ref(&folder))?.inputs.into_iter().map(|it| it.bytes).collect();
    for Input { path, bytes } in read(&from)? {
        if path.extension().is_none_or(|extension| extension != "kmb") {
            let (bytes, lost) = match arguments.release.written_by {
                Some(release) => target.migrated(release, &bytes)?,
                None => (bytes, 0),
            };
            inexact += usize::from(lost > 0);
            count(there.insert(bytes.clone()) && write(&folder, None, &bytes)?);
            continue;
        }
        let expressed = KmbFile::decode(&bytes).map_err(|error| error.to_string()).and_then(|kmb| {
            let exactly = corpus::express(&target, &kmb);
            exactly.or_else(|why| if arguments.nearest { corpus::nearest(&target, &kmb) } else { Err(why) })
        });
        match expressed {
            Ok(input) => count(write(&folder, path.file_stem().and_then(|stem| stem.to_str()), &input)?),
            Err(why) => {
                left_out += 1;
                leave_out(&format!("{}: {why}", path.display()));
            }
        }
    }
    if inexact > 0 {
        tell(&format!(
            "{} {inexact} of the inputs had actions that their scenario no longer allows; `corpus export` keeps those, too",
            styled(DOUBTFUL, "warning:")
        ));
    }
    let folder = folder.display();
    match common.format {
        Format::Human => {
            terminal::print(&format!("{added} inputs added to {folder}, {known} were there, {left_out} left out\n"))
        }
        Format::Compact => terminal::print(&format!("{} {added} {known} {left_out}\n", target.name)),
        Format::Json => terminal::print_json(&json!({
            "version": terminal::JSON_VERSION, "command": "corpus import", "target": target.name,
            "corpus": folder.to_string(), "added": added, "known": known, "left_out": left_out,
        })),
    }
}

fn export(common: &Common, arguments: &Export) -> Result<(), Error> {
    let Resolved { target, bugs, folder, .. } = arguments.place.resolve()?;
    let output = &arguments.place.output_directory;
    output.prepare()?;
    let from = Some(arguments.place.sources(&arguments.from)).filter(|from| !from.is_empty()).unwrap_or(vec![folder]);
    let mut written = Vec::new();
    for Input { path, bytes } in read(&from)? {
        let case = match arguments.release.written_by {
            Some(release) => target.case_of(release, &bugs, &bytes)?,
            None => target.case(&bugs, &bytes),
        };
        let origin = Origin::Fuzz { target: target.name.clone(), input: bytes };
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let plain = |letter: char| if letter.is_ascii_alphanumeric() || "-_.".contains(letter) { letter } else { '-' };
        let stem: String = name.chars().map(plain).take(100).collect();
        let kmb = KmbFile::new(case, target.system.version, origin, None);
        match kmb.encode() {
            // An input that is too long for a file is not an input of a plan.
            Ok(_) if !kmb.is_readable() => leave_out(&format!("{}: too long for an input", path.display())),
            Ok(bytes) => {
                let file = engine::base::files::write_new(&output.path, &stem, "kmb", &bytes);
                let next = "make room, or choose another with --output-dir";
                written.push(file.map_err(|error| Error::io("write to", &output.path, &error, next))?);
            }
            Err(error) => leave_out(&format!("{}: {error}", path.display())),
        }
    }
    match common.format {
        Format::Json => terminal::print_json(&json!({
            "version": terminal::JSON_VERSION, "command": "corpus export", "target": target.name, "files": written,
        })),
        Format::Compact | Format::Human => {
            let mut text = String::new();
            for file in &written {
                let _ = writeln!(text, "{}", file.display());
            }
            terminal::print(&text)
        }
    }
}

/// The inputs of a corpus, and what the run of each showed.
struct Measured {
    inputs: Vec<Input>,
    reached: Vec<Vec<u32>>,
    /// Whether it ended at a known cause.
    known: Vec<bool>,
    unchecked: UncheckedReport,
}

/// Runs all inputs of a corpus. Saves a run for each reason for which runs are cut off in the data directory.
fn measure(corpus: &Resolved, directory: &Path) -> Result<Measured, Error> {
    let mut inputs = read(std::slice::from_ref(&corpus.folder))?;
    // Sorts by content, because the same input may have other names in other corpora.
    inputs.sort_by(|one, other| {
        (one.bytes.len(), &one.bytes, &one.path).cmp(&(other.bytes.len(), &other.bytes, &other.path))
    });
    let mut engine = Engine::new(corpus.target.system);
    let mut progress = Progress::new(inputs.len() as u64);
    let (mut reached, mut known, mut unchecked) = (Vec::new(), Vec::new(), Unchecked::default());
    // A run that may crash is tried in another process first.
    let judge = corpus.known.may_name_a_crash().then(|| Judge::of_this_program(Limits::usual()));
    let mut judge = judge.transpose()?;
    for (number, input) in (1..).zip(&inputs) {
        let case = corpus.target.case(&corpus.bugs, &input.bytes);
        if let Some(Ended::Died(how)) = judge.as_mut().map(|judge| judge.run(&case)).transpose()?.map(|it| it.ended) {
            corpus.known.of_death(&how).ok_or_else(|| {
                let path = engine::base::format::path(&input.path);
                Error::usage(format!("{path}: the system, or vopr, died at it ({how}); nothing was changed"))
            })?;
            known.push(true);
            reached.push(Vec::new());
            continue;
        }
        let outcome = engine.run_with_step(&case, false);
        if let Some(runs) = unchecked.add(&engine, Example::default()) {
            let origin = Origin::Fuzz { target: corpus.target.name.clone(), input: input.bytes.clone() };
            // The report names the file only if it is there.
            let _ = runs.save(&KmbFile::new(case, engine.system().version, origin, Some(&outcome)), directory);
        }
        known.push(corpus.known.ends(&outcome).is_some());
        reached.push(engine.reached().to_vec());
        progress.set(number, || format!("{number} of {} inputs", inputs.len()));
    }
    let unchecked =
        UncheckedReport::new(engine.system(), [(&*corpus.target.name, &unchecked)], Some(directory), |_, _| None);
    Ok(Measured { inputs, reached, known, unchecked })
}

fn slots(reached: &[Vec<u32>]) -> Slots {
    let mut slots = Slots::default();
    reached.iter().flatten().for_each(|slot| {
        slots.insert(*slot);
    });
    slots
}

fn minimize(common: &Common, arguments: &Minimize) -> Result<(), Error> {
    let corpus = arguments.place.resolve_corpus()?;
    if arguments.output.is_none() && is_packed(&corpus.folder) {
        let folder = corpus.folder.display();
        return Err(Error::usage(format!(
            "{folder} is packed and stays as it is; write the few elsewhere with --output"
        )));
    }
    let Measured { inputs, reached, known, unchecked } = measure(&corpus, &arguments.place.output_directory.path)?;
    let states = slots(&reached).count();
    let weighed: Vec<_> = inputs
        .iter()
        .zip(reached)
        .map(|(input, slots)| Weighed { slots, bytes: input.bytes.len(), kept: input.is_named() })
        .collect();
    let chosen = corpus::cover_past_known(&weighed, &known, arguments.bytes_max.unwrap_or(usize::MAX));
    if let Some(output) = &arguments.output {
        prepare(output, "choose another with --output")?;
        for index in &chosen {
            let input = &inputs[*index];
            write(output, input.given_name(), &input.bytes)?;
        }
    } else {
        // All inputs that stay are known before the first one is removed.
        for (_, input) in (0..).zip(&inputs).filter(|(index, _)| chosen.binary_search(index).is_err()) {
            let removed = std::fs::remove_file(&input.path);
            removed
                .map_err(|error| Error::io("remove", &input.path, &error, "write the few elsewhere with --output"))?;
        }
    }
    let kept: Vec<Vec<u32>> = chosen.iter().map(|index| weighed[*index].slots.clone()).collect();
    let kept_states = slots(&kept).count();
    let bytes_before: usize = weighed.iter().map(|input| input.bytes).sum();
    let bytes: usize = chosen.iter().map(|index| weighed[*index].bytes).sum();
    let folder = arguments.output.as_ref().unwrap_or(&corpus.folder).display();
    match common.format {
        Format::Human => terminal::print(&format!(
            "{}{}: {} of {} inputs, {} of {} bytes, {} of {} states: {folder}\n",
            unchecked.cut_off_text(),
            corpus.target.name,
            grouped(chosen.len() as u64),
            grouped(inputs.len() as u64),
            grouped(bytes as u64),
            grouped(bytes_before as u64),
            grouped(kept_states as u64),
            grouped(states as u64),
        )),
        Format::Compact => terminal::print(&format!("{} {} {bytes} {kept_states}\n", corpus.target.name, chosen.len())),
        Format::Json => terminal::print_json(&unchecked.added_to(json!({
            "version": terminal::JSON_VERSION, "command": "corpus minimize", "target": corpus.target.name,
            "corpus": folder.to_string(),
            "before": { "inputs": inputs.len(), "bytes": bytes_before, "states": states },
            "after": { "inputs": chosen.len(), "bytes": bytes, "states": kept_states },
        }))),
    }
}

fn stats(common: &Common, arguments: &Stats) -> Result<(), Error> {
    let corpus = arguments.place.resolve_corpus()?;
    let Measured { inputs, reached, known, unchecked } = measure(&corpus, &arguments.place.output_directory.path)?;
    let (folder, slots) = (corpus.folder.display(), slots(&reached));
    let bytes: usize = inputs.iter().map(|input| input.bytes.len()).sum();
    let known = known.iter().filter(|known| **known).count();
    let regions = REGIONS.map(|region| {
        let reached = (region.start..region.start + region.size).filter(|slot| slots.has(*slot)).count();
        (region.name, reached, region.size)
    });
    let mut scenarios: BTreeMap<_, u64> =
        corpus.target.choice.scenarios().iter().map(|it| (it.name.to_string(), 0)).collect();
    for input in &inputs {
        *scenarios.entry(corpus.target.case(&corpus.bugs, &input.bytes).scenario).or_default() += 1;
    }
    match common.format {
        Format::Json => terminal::print_json(&unchecked.added_to(json!({
            "version": terminal::JSON_VERSION, "command": "corpus stats", "target": corpus.target.name,
            "corpus": folder.to_string(), "inputs": inputs.len(), "bytes": bytes, "states": slots.count(),
            "regions": regions.map(|(name, reached, size)| json!({ "name": name, "reached": reached, "size": size })),
            "scenarios": scenarios, "known": known,
        }))),
        Format::Compact => {
            terminal::print(&format!("{} {} {bytes} {}\n", corpus.target.name, inputs.len(), slots.count()))
        }
        Format::Human => {
            let mut text = format!(
                "{}: {} inputs, {} bytes, {} states in {folder}\n",
                corpus.target.name,
                grouped(inputs.len() as u64),
                grouped(bytes as u64),
                grouped(slots.count() as u64)
            );
            if !corpus.known.entries().is_empty() {
                let _ = writeln!(text, "{} of the inputs end at a known cause", grouped(known as u64));
            }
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
