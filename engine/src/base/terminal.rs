//! The output of commands: results go to standard output in the requested format, progress and messages to standard
//! error.

use std::fmt::Display;
use std::fs::File;
use std::io::{self, IsTerminal, Write};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anstyle::{AnsiColor, Style};
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use serde::Serialize;

use crate::base::error::Error;
use crate::base::exit;
use crate::base::text::{escape_json, printable};

/// The version of all JSON output. It is incremented when a field changes its meaning or is removed.
pub const JSON_VERSION: u32 = 1;

/// The interval of progress lines if the output is not a terminal.
const PLAIN_EVERY: Duration = Duration::from_secs(5);

/// The style of expected results.
pub const GOOD: Style = AnsiColor::Green.on_default().bold();
/// The style of failures.
pub const BAD: Style = AnsiColor::Red.on_default().bold();
/// The style of warnings.
pub const DOUBTFUL: Style = AnsiColor::Yellow.on_default().bold();

/// Applies a style to a text. Outputs without colour print the plain text.
pub fn styled(style: Style, text: impl Display) -> String {
    format!("{style}{text}{style:#}")
}

/// Whether another process prints the output of this one: it decides about colours, and knows the terminal.
static HANDED_ON: AtomicBool = AtomicBool::new(false);

/// Leaves the output to the process that started this one.
pub fn hand_on() {
    HANDED_ON.store(true, Ordering::Relaxed);
}

/// The standard output once it is [claimed](claim_output), and the width of its terminal.
static CLAIMED: OnceLock<(File, Option<u16>)> = OnceLock::new();

/// Keeps the standard output for the results. What a system under test prints goes to the standard error from now on, so that
/// it does not get between them.
pub fn claim_output() {
    #[cfg(unix)]
    {
        let columns = columns();
        let output = rustix::io::fcntl_dupfd_cloexec(io::stdout(), 3);
        if let Ok(output) = output.and_then(|output| rustix::stdio::dup2_stdout(io::stderr()).map(|()| output)) {
            let _ = CLAIMED.set((output.into(), columns));
        }
    }
}

/// Writes a text to standard output in one piece.
pub fn print(text: &str) -> Result<(), Error> {
    if HANDED_ON.load(Ordering::Relaxed) {
        return Error::output(write(text.as_bytes()));
    }
    let write = |mut to: Box<dyn Write>| to.write_all(text.as_bytes()).and_then(|()| to.flush());
    Error::output(match CLAIMED.get() {
        Some((output, _)) => output.try_clone().and_then(|output| write(Box::new(anstream::AutoStream::auto(output)))),
        None => write(Box::new(anstream::stdout())),
    })
}

/// Writes bytes to standard output, for the process that started this one.
pub fn write(bytes: &[u8]) -> io::Result<()> {
    match CLAIMED.get() {
        Some((output, _)) => (&*output).write_all(bytes),
        None => io::stdout().lock().write_all(bytes).and_then(|()| io::stdout().flush()),
    }
}

/// Writes a JSON document to standard output, on one line.
pub fn print_json(value: &impl Serialize) -> Result<(), Error> {
    print(&json_line(value)?)
}

/// A JSON document as a line of its own.
pub fn json_line(value: &impl Serialize) -> Result<String, Error> {
    let text = serde_json::to_string(value).map_err(|error| Error::Internal(format!("no JSON: {error}")))?;
    Ok(escape_json(text) + "\n")
}

/// Prints a message to standard error immediately, whatever the format of the results is. Errors are ignored, because
/// the reader may have closed the stream.
pub fn tell(line: &str) {
    let _ = writeln!(anstream::stderr().lock(), "{line}");
}

/// Prints the error of a command. It is one line, whatever a path or a library put into the message.
pub fn tell_error(error: &Error) {
    let line = printable(&error.to_string().replace(['\n', '\r'], " "));
    tell(&format!("{} {line}", styled(BAD, "error:")));
}

/// The exit code of a command that has a verdict, after its results were written and printed. A violation outranks an
/// error in that: the error is printed, and the exit code still tells of the violation.
pub fn exit_code(fails: bool, written: impl IntoIterator<Item = Result<(), Error>>) -> Result<u8, Error> {
    let mut errors: Vec<Error> = written.into_iter().filter_map(Result::err).collect();
    let last = if fails { None } else { errors.pop() };
    errors.iter().for_each(tell_error);
    match last {
        Some(error) => Err(error),
        None => Ok(if fails { exit::VIOLATION } else { exit::CLEAN }),
    }
}

/// Progress: a bar or a spinner on a terminal, or else a plain line every few seconds.
pub struct Progress {
    bar: Option<ProgressBar>,
    told: Instant,
}

impl Progress {
    /// Creates a bar that is full at `total`, or a spinner for 0.
    pub fn new(total: u64) -> Self {
        let bar = std::io::stderr().is_terminal().then(|| {
            let template = if total == 0 { "{spinner} {msg}" } else { "{bar:24} {percent} %  {msg}, {eta} left" };
            let style = ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar());
            ProgressBar::with_draw_target(Some(total), ProgressDrawTarget::stderr()).with_style(style)
        });
        Progress { bar, told: Instant::now() }
    }

    /// Sets how much is done.
    pub fn set(&mut self, done: u64, message: impl FnOnce() -> String) {
        match &self.bar {
            Some(bar) => {
                bar.set_message(message());
                bar.set_position(done);
                bar.tick();
            }
            None if self.told.elapsed() >= PLAIN_EVERY => {
                self.told = Instant::now();
                tell(&message());
            }
            None => {}
        }
    }

    /// Prints a message that stays on the screen.
    pub fn tell(&self, line: &str) {
        match &self.bar {
            Some(bar) => bar.suspend(|| tell(line)),
            None => tell(line),
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }
}

/// The variable in which a process that prints the output of another one tells it the width of the terminal.
pub const COLUMNS: &str = "COLUMNS";

/// The width of the terminal that shows the standard output.
pub fn columns() -> Option<u16> {
    if HANDED_ON.load(Ordering::Relaxed) {
        return std::env::var(COLUMNS).ok()?.parse().ok();
    }
    match CLAIMED.get() {
        Some((_, columns)) => *columns,
        None => console::Term::stdout().size_checked().map(|(_, columns)| columns),
    }
}

/// Formats a large number with groups of digits.
pub fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

/// Formats a count with its noun.
pub fn count(number: usize, one: &str, many: &str) -> String {
    if number == 1 { format!("1 {one}") } else { format!("{} {many}", grouped(number as u64)) }
}

/// Formats a duration of real time.
pub fn span(time: Duration) -> String {
    match time.as_secs() {
        seconds @ 0..120 => format!("{seconds} s"),
        seconds @ 120..7_200 => format!("{} min", seconds / 60),
        seconds => format!("{:.1} h", seconds as f64 / 3_600.0),
    }
}

/// The number per second.
pub fn rate(count: u64, elapsed: Duration) -> u64 {
    let seconds = elapsed.as_secs_f64();
    if seconds > 0.0 { (count as f64 / seconds) as u64 } else { 0 }
}

/// The same for people. A rate below ten has decimals, since a run of servers takes seconds.
pub fn shown_rate(count: u64, elapsed: Duration) -> String {
    match rate(count, elapsed) {
        0..10 if count > 0 && !elapsed.is_zero() => format!("{:.2}", count as f64 / elapsed.as_secs_f64()),
        whole => grouped(whole),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_formatted() {
        assert_eq!(grouped(7), "7");
        assert_eq!(grouped(1_234), "1,234");
        assert_eq!(grouped(1_234_567), "1,234,567");
        assert_eq!(rate(10, Duration::from_millis(500)), 20);
        assert_eq!(rate(10, Duration::ZERO), 0);
        assert_eq!([1, 4_000].map(|count| shown_rate(count, Duration::from_secs(4))), ["0.25", "1,000"]);
    }
}
