//! The test program starts itself for each closure. An argument tells the new process which one to run. To the test
//! runner, that argument is a filter that matches no test.

use std::cell::Cell;
use std::io::{self, Write};
use std::panic::AssertUnwindSafe;
use std::process::{self, ExitCode};
use std::{env, fmt, panic};

const PREFIX: &str = "vopr-job:";
/// The exit code of a panic.
const FAILED: i32 = 101;

thread_local! {
    static IS_CATCHING: Cell<bool> = const { Cell::new(false) };
}

/// A closure of a test.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Job {
    /// How many clusters the test has run before this one.
    pub cluster: usize,
    /// The name of a group, or a name for another closure.
    pub closure: String,
}

impl Job {
    /// The job of this process, with the number of its host in the group. `None` if vopr has not started the process.
    pub fn own() -> Option<(Job, usize)> {
        let argument = env::args_os().last()?;
        let mut parts = argument.to_str()?.strip_prefix(PREFIX)?.split(':');
        let job = Job { cluster: parts.next()?.parse().ok()?, closure: parts.next()?.into() };
        Some((job, parts.next()?.parse().ok()?))
    }
}

/// As an argument in a cluster file, where vopr fills in the placeholder.
impl fmt::Display for Job {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PREFIX}{}:{}:{{index}}", self.cluster, self.closure)
    }
}

/// Runs a closure as the whole process, so that the rest of the test does not run there.
pub(crate) fn run(closure: impl FnOnce() -> ExitCode) -> ! {
    // A runtime would catch the failed assertion of a task, and go on.
    let report = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        if !IS_CATCHING.get() {
            report(panic);
            process::exit(FAILED)
        }
    }));
    let code = closure();
    process::exit((0..=u8::MAX).find(|number| ExitCode::from(*number) == code).map_or(1, i32::from))
}

/// The result of a closure, or the message of its panic, which then does not end the process.
pub(crate) fn caught<T>(closure: impl FnOnce() -> T) -> Result<T, String> {
    IS_CATCHING.set(true);
    let result = panic::catch_unwind(AssertUnwindSafe(closure));
    IS_CATCHING.set(false);
    result.map_err(|panic| {
        let message = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
        message.unwrap_or("it panics").split_whitespace().collect::<Vec<_>>().join(" ")
    })
}

/// One write keeps the line whole among those of other threads.
pub(crate) fn print(line: &str) {
    io::stderr().write_all((line.replace('\n', " ") + "\n").as_bytes()).expect("vopr reads the standard error");
}

pub(crate) fn tell(words: &str) {
    print(&format!("vopr {words}"));
}

/// Ends the search with an error, since the test is wrong and not the system.
pub(crate) fn mistake(what: &str) -> ! {
    tell(&format!("mistake {what}"));
    process::exit(FAILED)
}
