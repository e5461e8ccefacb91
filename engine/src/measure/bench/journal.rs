//! What both benchmarks need: a trial in a process of its own, and the file from which an interrupted benchmark continues.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::base::error::Error;
use crate::base::exit;
use crate::measure::bench::trial::Found;

/// A file of JSON lines: the settings, and then the trials.
pub(super) struct Journal {
    path: PathBuf,
    file: File,
}

impl Journal {
    /// Opens the file to append to, and returns the trials of earlier runs.
    pub fn open<S, T>(path: PathBuf, settings: &S) -> Result<(Journal, Vec<T>), Error>
    where
        S: Serialize + DeserializeOwned + PartialEq,
        T: DeserializeOwned,
    {
        let next = "choose another directory with --output-dir";
        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => String::new(),
            Err(error) => return Err(Error::io("read", &path, &error, next)),
        };
        let file = File::options().create(true).append(true).open(&path);
        let mut journal = Journal { file: file.map_err(|error| Error::io("write", &path, &error, next))?, path };
        let mut lines = text.lines();
        match lines.next() {
            None => journal.append(settings)?,
            Some(line) if serde_json::from_str(line).ok().as_ref() == Some(settings) => {}
            Some(_) => {
                let path = journal.path.display();
                let message = format!("{path} is of a benchmark with other settings; go on with the same, or {next}");
                return Err(Error::usage(message));
            }
        }
        // A truncated line is not a trial. The first appended line must not continue it.
        if !text.is_empty() && !text.ends_with('\n') {
            journal.file.write_all(b"\n").map_err(|error| Error::io("write", &journal.path, &error, next))?;
        }
        Ok((journal, lines.filter_map(|line| serde_json::from_str(line).ok()).collect()))
    }

    /// Appends a line and syncs it to the disk.
    pub fn append(&mut self, value: &impl Serialize) -> Result<(), Error> {
        let mut line = serde_json::to_string(value).map_err(|error| Error::Internal(format!("no JSON: {error}")))?;
        line.push('\n');
        let written = self.file.write_all(line.as_bytes()).and_then(|()| self.file.sync_data());
        written.map_err(|error| Error::io("write", &self.path, &error, "make room and start the benchmark again"))
    }
}

/// Runs the process of a trial, which searches for `what` and writes to the folder `failures`.
pub(super) fn result_of(mut command: Command, what: &str, failures: &Path) -> Result<Found, Error> {
    // The trial ends when this process does, since its standard input closes then.
    let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let program = Path::new(command.get_program());
    let mut child = child.map_err(|error| Error::io("start", program, &error, "name a build of vopr"))?;
    let _stdin = child.stdin.take();
    let output = child.wait_with_output().map_err(cannot("run a search"))?;
    if output.status.code() == Some(exit::IO.into()) {
        let folder = failures.display();
        return Err(Error::Io(format!("cannot write to {folder}; make room and start the benchmark again")));
    }
    let (line, errors) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    let found = line.lines().next().and_then(|line| serde_json::from_str(line).ok());
    found.ok_or_else(|| match errors.lines().find_map(|line| line.strip_prefix("error: ")) {
        Some(error) => {
            Error::usage(format!("{} cannot search for {what}: {}", program.display(), error.escape_debug()))
        }
        None => Error::Internal(format!("a search for {what} died with {}", output.status)),
    })
}

/// The error of a file or a process while doing this.
pub(super) fn cannot(what: &'static str) -> impl Fn(std::io::Error) -> Error + Copy {
    move |error| Error::Io(format!("cannot {what}: {error}; try again"))
}
