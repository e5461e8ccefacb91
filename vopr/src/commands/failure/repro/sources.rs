//! What the paths of `vopr repro` stand for: failure files, and raw inputs with their targets.

use std::path::{Path, PathBuf};

use super::Arguments;
use crate::commands::failure::{kmb_files, read_kmb};
use crate::defaults::check_has_code_of;
use engine::base::error::Error;
use engine::base::{format, terminal};
use engine::entry::fuzz_entry;
use engine::search::corpus::{self, Input};
use engine::search::input_paths;
use engine::search::targets::Target;
use engine::stored::kmb::{FILE_BYTES_MAX, Failure, MAGIC, Origin, read_bounded, read_stored};
use engine::stored::packed::is_packed;
use engine::systems::{Engine, SystemEntry};

/// Something to replay.
pub(super) enum Source {
    Kmb(PathBuf),
    Raw { target: String, input: Input },
}

/// All that the arguments name.
pub(super) fn of(arguments: &Arguments) -> Result<Vec<Source>, Error> {
    let mut sources = Vec::new();
    for path in &arguments.files {
        if let Some(target) = arguments.target.clone().or_else(|| target_of(path)) {
            check_has_code_of(arguments.system.was_named().then_some(&arguments.system.system))?;
            // An unknown name is reported before a missing file.
            Target::find(SystemEntry::find(&arguments.system.system)?, &target, None)?;
            sources.extend(inputs(path)?.into_iter().map(|input| Source::Raw { target: target.clone(), input }));
        } else {
            sources.extend(kmb_files(std::slice::from_ref(path))?.into_iter().map(Source::Kmb));
        }
    }
    let is_own = crate::suites::Suites::own_files()?;
    sources.retain(|source| !source.is_raw() || is_own(source.path()));
    let (has_raw, has_kmb) = (sources.iter().any(Source::is_raw), !sources.iter().all(Source::is_raw));
    let wrong = match () {
        () if sources.is_empty() => "there is no input to replay; check the path",
        () if has_kmb && !arguments.system.bugs.is_empty() => {
            "a .kmb file says itself which bugs are on; --bug is for raw inputs, with --target"
        }
        () if has_kmb && arguments.release.written_by.is_some() => {
            "a .kmb file has its actions itself; --written-by is for raw inputs, with --target"
        }
        () if has_raw && (arguments.rewrites() || arguments.break_at.is_some()) => {
            "--renew, --mark-fixed and --break-at are for .kmb files; replay the raw input without them to get one"
        }
        () => return Ok(sources),
    };
    Err(Error::usage(wrong))
}

/// The target that a path names, unless it leads to failure files.
fn target_of(path: &Path) -> Option<String> {
    let is_kmb = if path.is_dir() {
        kmb_files(&[path.to_path_buf()]).is_ok()
    } else {
        path.extension().is_some_and(|extension| extension == "kmb")
            || path.is_file() && read_stored(path).is_ok_and(|bytes| bytes.starts_with(&MAGIC))
    };
    if is_kmb { None } else { input_paths::target_of(path) }
}

/// The raw inputs in a file, a folder or a packed corpus.
fn inputs(path: &Path) -> Result<Vec<Input>, Error> {
    if path.is_dir() || is_packed(path) {
        let found = corpus::read(&[path.to_path_buf()])?;
        return found.skipped.first().map_or(Ok(found.inputs), |why| Err(Error::usage(format::printable(why))));
    }
    // It may be a pipe.
    let bytes = read_bounded(path).map_err(|error| Error::io("read", path, &error, "check the path"))?;
    if bytes.len() > FILE_BYTES_MAX {
        let path = format::path(path);
        return Err(Error::usage(format!("{path}: larger than {FILE_BYTES_MAX} bytes, so no fuzzer's input")));
    }
    Ok(vec![Input { path: path.to_path_buf(), bytes }])
}

impl Source {
    pub fn path(&self) -> &Path {
        match self {
            Source::Kmb(path) | Source::Raw { input: Input { path, .. }, .. } => path,
        }
    }

    pub fn is_raw(&self) -> bool {
        matches!(self, Source::Raw { .. })
    }

    /// Reads it as a failure file whose case can be run.
    pub fn read(&self, arguments: &Arguments) -> Result<Failure, Error> {
        let kmb = match self {
            Source::Raw { target, input } => convert(arguments, target, &input.bytes)?,
            Source::Kmb(path) => read_kmb(path)?,
        };
        check_has_code_of(Some(&kmb.case.system))?;
        if let Some(named) = arguments.system.other_than(&kmb.case.system) {
            let (file, own) = (format::path(self.path()), format::printable(&kmb.case.system));
            terminal::tell(&format!("warning: {file} is replayed on its own system, {own}, and not on {named}"));
        }
        Engine::for_case(&kmb.case).map(|_| kmb)
    }
}

/// Converts a raw input of a fuzzer to a failure file that expects nothing.
fn convert(arguments: &Arguments, target: &str, input: &[u8]) -> Result<Failure, Error> {
    let (system, mut bugs) = arguments.system.resolve()?;
    // The fuzz target that saved the input took its planted bugs from this variable.
    if let Some(names) = std::env::var("VOPR_BUGS").ok().filter(|names| bugs.is_empty() && !names.trim().is_empty()) {
        let names: Vec<_> = names.split(',').map(str::trim).filter(|name| !name.is_empty()).map(String::from).collect();
        bugs = system.normalized_bugs(&names)?;
        terminal::tell(&format!("VOPR_BUGS switches these planted bugs on: {}", bugs.join(", ")));
    }
    let target = Target::find(system, target, None)?;
    if arguments.target.is_none() {
        terminal::tell(&format!("by its path, this is an input of the target {}", target.name));
    }
    let (directory, is_named) = (&arguments.output_directory.path, arguments.system.was_named());
    terminal::tell(&fuzz_entry::replayed_on(system, input, directory, is_named)?);
    let case = match arguments.release.written_by {
        Some(release) => target.case_of(release, &bugs, input)?,
        None => target.case(&bugs, input),
    };
    Ok(Failure::new(case, system.version, Origin::Fuzz { target: target.name, input: input.to_vec() }, None))
}
