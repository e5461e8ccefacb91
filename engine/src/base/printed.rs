//! What the system under test prints and logs: a command that shows a single run puts it into the record of the run, at the
//! event and the simulated time at which it was printed.
//!
//! The standard output and the standard error of the process go to a file meanwhile, which the simulator empties whenever a
//! replica has done something. So it does not matter how something is printed: `println!`, `dbg!`, the crates `log` and
//! `tracing`, or code in C that does not keep it in a buffer.

use std::fs::File;
use std::io;
#[cfg(unix)]
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
use std::sync::Mutex;

use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::fmt::writer::MakeWriterExt;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use crate::base::error::Error;

/// No record has more text than this many bytes.
const TEXT_MAX: usize = 1 << 20;

/// The file, and how many bytes it had so far.
static FILE: Mutex<Option<(File, usize)>> = Mutex::new(None);

/// Executes `code`. A recorded run in it has what the process prints ([`Engine::notes`]). Where there is no Unix, it is
/// printed as usual.
///
/// [`Engine::notes`]: crate::systems::Engine::notes
///
/// # Errors
/// One line, if there is no place for the file.
pub fn recorded<T>(code: impl FnOnce() -> T) -> Result<T, Error> {
    let cannot = |error: io::Error| Error::Io(format!("cannot record what the system prints: {error}; make room"));
    let before = redirect().map_err(cannot)?;
    let result = code();
    set(None);
    restore(before).map_err(cannot)?;
    Ok(result)
}

/// The standard output and the standard error as they were.
#[cfg(unix)]
type Before = (OwnedFd, OwnedFd);
#[cfg(not(unix))]
type Before = ();

#[cfg(unix)]
fn redirect() -> io::Result<Before> {
    log_to_standard_error();
    let file = tempfile::tempfile()?;
    let duplicate = rustix::io::fcntl_dupfd_cloexec::<BorrowedFd<'_>>;
    let before = (duplicate(io::stdout().as_fd(), 3)?, duplicate(io::stderr().as_fd(), 3)?);
    rustix::stdio::dup2_stdout(&file)?;
    rustix::stdio::dup2_stderr(&file)?;
    set(Some((file, 0)));
    Ok(before)
}

#[cfg(unix)]
fn restore((output, error): Before) -> io::Result<()> {
    rustix::stdio::dup2_stdout(output)?;
    Ok(rustix::stdio::dup2_stderr(error)?)
}

#[cfg(not(unix))]
fn redirect() -> io::Result<Before> {
    log_to_standard_error();
    Ok(())
}

#[cfg(not(unix))]
fn restore((): Before) -> io::Result<()> {
    Ok(())
}

/// Whether it is recorded now.
pub fn is_recorded() -> bool {
    FILE.lock().is_ok_and(|file| file.is_some())
}

fn set(file: Option<(File, usize)>) {
    *FILE.lock().unwrap_or_else(std::sync::PoisonError::into_inner) = file;
}

/// What was printed since the last call.
pub fn take() -> String {
    let Ok(mut guard) = FILE.lock() else { return String::new() };
    guard.as_mut().and_then(|(file, total)| read(file, total).ok()).unwrap_or_default()
}

/// Empties the file. All that write to it share the position in it.
fn read(file: &mut File, total: &mut usize) -> io::Result<String> {
    use io::{Read, Seek, Write};
    io::stdout().flush()?;
    let length = file.stream_position()?;
    if length == 0 {
        return Ok(String::new());
    }
    file.rewind()?;
    let mut bytes = Vec::new();
    file.take(length.min((TEXT_MAX - *total) as u64)).read_to_end(&mut bytes)?;
    file.set_len(0)?;
    file.rewind()?;
    *total += bytes.len();
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Has the crates `tracing` and `log` print what they are given, while it is recorded. `RUST_LOG` selects by level and module, as in
/// `openraft=debug,info`.
fn log_to_standard_error() {
    let wanted = std::env::var("RUST_LOG").ok().and_then(|wanted| wanted.parse().ok());
    let wanted: Targets = wanted.unwrap_or_else(|| Targets::new().with_default(LevelFilter::INFO));
    let writer = io::stderr.with_filter(|_| is_recorded());
    let lines = tracing_subscriber::fmt::layer().without_time().with_ansi(false).with_writer(writer);
    // A program of its own may have chosen another way.
    let _ = tracing_subscriber::registry().with(wanted).with(lines).try_init();
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[test]
    fn all_that_is_printed_is_taken_in_its_order() {
        // In a process of its own, since other tests print as well.
        let (alone, name) = ("VOPR_PRINTS_ALONE", "base::printed::tests::all_that_is_printed_is_taken_in_its_order");
        if std::env::var_os(alone).is_none() {
            let myself = std::env::current_exe().expect("a path");
            let child = Command::new(myself).args([name, "--exact", "--nocapture"]).env(alone, "1").output();
            let output = String::from_utf8(child.expect("it runs").stdout).expect("text");
            assert!(output.contains("1 passed") && !output.contains("one"), "{output}");
            return;
        }
        recorded(|| {
            println!("one");
            eprintln!("two");
            print!("three");
            assert_eq!(take(), "one\ntwo\nthree");
            assert_eq!(take(), "");
            eprintln!("four");
            assert_eq!(take(), "four\n");
        })
        .expect("room for a file");
        assert!(!is_recorded() && take().is_empty());
    }
}
