//! `vopr corpus`: imports and exports the inputs of a fuzz target, minimizes a corpus, and reports what it reaches.

mod measured;
mod packing;

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde_json::json;
use sim::{Plan, plan::codec};

use crate::arguments::known::KnownArguments;
use crate::arguments::release::ReleaseArguments;
use crate::arguments::{Common, Format, OutputDirectory, SystemArguments};
use engine::base::error::Error;
use engine::base::exit;
use engine::base::files::prepare;
use engine::base::terminal;
use engine::base::terminal::{DOUBTFUL, styled, tell};
use engine::search::corpus::Input;
use engine::search::targets::Target;
use engine::search::{corpus, input_paths};
use engine::stored::kmb::{Failure, Origin};
use engine::stored::known::Known;

/// What `vopr corpus` does.
#[derive(Subcommand)]
pub(crate) enum Command {
    /// Add inputs from other corpora and from failure files, except those that the corpus already contains
    Import(Import),
    /// Write each input as a failure file, without running it; also works for inputs that crashed a fuzz target
    Export(Export),
    /// Remove inputs that the others make redundant: the rest reaches the same protocol states; named inputs stay,
    /// and so does the shortest input of each violation
    Minimize(Minimize),
    /// Count inputs, bytes, scenarios, verdicts and the protocol states that are reached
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
    /// Write the remaining inputs to this folder [default: remove the others from the corpus, if its system is known]
    #[arg(long, value_name = "DIR")]
    output: Option<PathBuf>,
    /// Fill so many bytes with the inputs that reach the most states, or combinations of them, for their size; named
    /// inputs always stay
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
        Command::Minimize(arguments) => measured::minimize(common, arguments)?,
        Command::Stats(arguments) => measured::stats(common, arguments)?,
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
        let folder = folder.unwrap_or_else(|| self.output_directory.corpora().join(&target.name));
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
    if arguments.place.corpus.is_none() {
        arguments.place.output_directory.prepare()?;
    }
    let is_own = crate::suites::Suites::own_files()?;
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
    for Input { path, bytes } in read(&from)?.into_iter().filter(|input| is_own(&input.path)) {
        if path.extension().is_none_or(|extension| extension != "kmb") {
            let (bytes, lost) = match arguments.release.written_by {
                Some(release) => target.migrated(release, &bytes)?,
                None => (bytes, 0),
            };
            inexact += usize::from(lost > 0);
            count(there.insert(bytes.clone()) && write(&folder, None, &bytes)?);
            continue;
        }
        let expressed = Failure::decode(&bytes).map_err(|error| error.to_string()).and_then(|kmb| {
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
    prepare(&output.path, "choose another with --output-dir")?;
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
        let kmb = Failure::new(case, target.system.version, origin, None);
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
