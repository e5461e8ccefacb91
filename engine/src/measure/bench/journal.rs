//! What all benchmarks need: the loop over their trials, a process for each, and the file from which an interrupted one continues.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::base::error::Error;
use crate::base::exit;

/// A file of JSON lines: the settings, and then the trials.
pub(super) struct Journal {
    path: PathBuf,
    file: File,
}

impl Journal {
    /// Opens the file to append to, and returns the trials of earlier runs.
    pub(super) fn open<S, T>(path: PathBuf, settings: &S) -> Result<(Journal, Vec<T>), Error>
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

    /// Does the tasks on this many threads. Returns their results in order, or the first error, after which no task begins.
    pub(super) fn in_parallel<T: Sync, R: Send>(
        tasks: &[T],
        jobs: usize,
        work: impl Fn(&T) -> Result<R, Error> + Sync,
    ) -> Result<Vec<R>, Error> {
        let next = AtomicUsize::new(0);
        let take = || Some(next.fetch_add(1, Ordering::Relaxed)).filter(|number| *number < tasks.len());
        let one = |number: usize| {
            Ok((number, work(&tasks[number]).inspect_err(|_| next.store(tasks.len(), Ordering::Relaxed))?))
        };
        let thread = || std::iter::from_fn(take).map(one).collect::<Result<Vec<_>, Error>>();
        let mut results = Vec::new();
        std::thread::scope(|scope| {
            for thread in (0..jobs.clamp(1, tasks.len().max(1))).map(|_| scope.spawn(thread)).collect::<Vec<_>>() {
                results.extend(thread.join().map_err(|_| Error::Internal("a thread died".to_string()))??);
            }
            Ok::<_, Error>(())
        })?;
        results.sort_by_key(|(number, _)| *number);
        Ok(results.into_iter().map(|(_, result)| result).collect())
    }

    /// Makes a trial and appends it, unless `stop` is set. Ctrl-C reaches the trial's process too, so a later result is discarded.
    pub(super) fn record<T: Serialize>(
        &self,
        stop: &AtomicBool,
        trial: impl FnOnce() -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        let goes_on = || !stop.load(Ordering::Relaxed);
        let trial = goes_on().then(trial).filter(|_| goes_on()).transpose()?;
        trial.iter().try_for_each(|trial| self.append(trial))?;
        Ok(trial)
    }

    /// Appends a line in one write, and syncs it to the disk.
    fn append(&self, value: &impl Serialize) -> Result<(), Error> {
        let mut line = serde_json::to_string(value).map_err(|error| Error::Internal(format!("no JSON: {error}")))?;
        line.push('\n');
        let written = (&self.file).write_all(line.as_bytes()).and_then(|()| self.file.sync_data());
        written.map_err(|error| Error::io("write", &self.path, &error, "make room and start the benchmark again"))
    }
}

/// Runs the process of a trial, which searches for `what` and writes to the folder `failures`.
pub(super) fn result_of<T: DeserializeOwned>(mut command: Command, what: &str, failures: &Path) -> Result<T, Error> {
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
