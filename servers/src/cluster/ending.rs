//! Names the error with which a process has ended, from the lines that it printed: a panic of Go or Rust, an exception of Java,
//! Python, Node or Ruby, a failed assertion, or a fatal entry of its log.

use std::collections::VecDeque;

use scenarios::log_lines::{error_in, signature};
use sim::Time;
use sim::base::time::{MILLISECOND, SECOND};
use sim::invariants::process::no_panic;

use super::memory_reports::MemoryReport;

/// How many of the last lines are kept, and how many characters of each.
const LINES: usize = 8;
pub(super) const LINE_MAX: usize = 300;
/// An error that a process has survived for this long is not why it ends.
const SURVIVED: Time = 2 * SECOND;

/// Lines that are printed within this time belong together.
const OUTBURST: Time = 100 * MILLISECOND;

/// How Python and Java, asyncio, and Ruby announce an exception that has ended a thread or a task.
const THREAD_DIED: [&str; 3] =
    ["Exception in thread ", "Task exception was never retrieved", "terminated with exception"];

/// The rule that these words name. One bug has one rule, whichever ids its message has.
pub(super) fn rule_of(words: &str) -> &'static str {
    no_panic::kept(signature(words))
}

/// How surely a line names the cause. A server often logs several errors on its way out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Certainty {
    /// Servers print these and go on. The last one counts.
    Exception,
    /// The first one counts, since further errors follow from it.
    Fatal,
}

/// What the next lines of an error message contain.
#[derive(Clone, Debug, Default)]
enum Expected {
    #[default]
    Nothing,
    /// The next line continues this text.
    Rest(String),
    /// The first line without indentation is Python's exception.
    AfterTraceback,
}

/// What a process has printed lately.
#[derive(Clone, Debug, Default)]
pub(crate) struct Printed {
    lines: VecDeque<String>,
    times: VecDeque<Time>,
    expected: Expected,
    error: Option<(Certainty, Time, String)>,
    /// The last error of its log that says more than that the process ends.
    logged: Option<(Time, String)>,
    memory_report: Option<Box<MemoryReport>>,
    last_line_at: Time,
    /// Whether the next exception is one that has ended a thread or a task.
    is_of_thread: bool,
}

/// Stack traces are indented with tabs, which would be shown as control characters.
pub(super) fn untabbed(line: &str) -> String {
    line.replace('\t', "    ")
}

/// What a line has completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Report {
    Error,
    /// The error has ended a thread or a task.
    ErrorOfThread,
}

impl Printed {
    pub(super) fn add(&mut self, line: &str, now: Time) -> Option<Report> {
        if line.trim().is_empty() {
            return None;
        }
        let mut report = None;
        self.is_of_thread |= THREAD_DIED.iter().any(|words| line.contains(words));
        self.last_line_at = now;
        if let Some((certainty, error)) = self.recognize(line) {
            report = Some(if std::mem::take(&mut self.is_of_thread) { Report::ErrorOfThread } else { Report::Error });
            let stays = |(known, at, _): &(Certainty, Time, String)| *known == Certainty::Fatal && now < at + SURVIVED;
            if !self.error.as_ref().is_some_and(stays) {
                self.error = Some((certainty, now, error.trim().chars().take(LINE_MAX).collect()));
            }
        }
        if let Some(error) = error_in(line).filter(|error| !only_says_exit(error)) {
            self.logged = Some((now, error.chars().take(LINE_MAX).collect()));
        }
        match MemoryReport::begun_by(line, now) {
            Some(report) => self.memory_report = Some(report.into()),
            None => self.memory_report.iter_mut().for_each(|report| report.add(line)),
        }
        if self.lines.len() == LINES {
            self.lines.pop_front();
            self.times.pop_front();
        }
        self.times.push_back(now);
        self.lines.push_back(line.chars().take(LINE_MAX).collect());
        report
    }

    /// The line that the process has printed at this very moment, as it does to say why it exits.
    pub(super) fn last_words(&self, now: Time) -> Option<&str> {
        self.last_line().filter(|_| now <= self.last_line_at + MILLISECOND)
    }

    /// The error with which the process ends now, if it has printed one.
    pub(super) fn error(&self, now: Time) -> Option<&str> {
        self.error.as_ref().filter(|(_, at, _)| now < at + SURVIVED).map(|(.., error)| &**error)
    }

    /// The error that the process has just logged, unless [`Printed::error`] says why it ends.
    pub(super) fn logged_error(&self, now: Time) -> Option<&str> {
        let (at, logged) = self.logged.as_ref().filter(|_| self.error(now).is_none_or(only_says_exit))?;
        (now < at + SURVIVED).then_some(logged)
    }

    /// All that may say why the process ends now: its error, or else the error of its log and its last lines.
    pub(super) fn last_sayings(&self, now: Time) -> impl Iterator<Item = &str> {
        let is_open = self.error(now).is_none_or(|error| !error.to_ascii_lowercase().contains("assert"));
        let lines = self.lines.iter().filter(move |_| is_open && now < self.last_line_at + SURVIVED);
        let recent = lines.zip(&self.times).filter(move |(_, at)| self.last_line_at < **at + OUTBURST);
        [self.error(now), self.logged_error(now)].into_iter().flatten().chain(recent.map(|(line, _)| &**line))
    }

    /// The memory fault that the process has just reported.
    pub(super) fn memory_report(&self, now: Time) -> Option<&MemoryReport> {
        self.memory_report.as_deref().filter(|report| now < report.at + SURVIVED)
    }

    pub(super) fn last_line(&self) -> Option<&str> {
        self.lines.back().map(|line| line.trim())
    }

    /// The last lines, each indented on a line of its own, after the error if that is not among them.
    pub(super) fn excerpt(&self) -> String {
        let is_shown = |error: &&String| self.lines.iter().any(|line| line.contains(&**error));
        let error = self.error.as_ref().map(|(.., error)| error).filter(|error| !is_shown(error));
        error.into_iter().chain(&self.lines).flat_map(|line| ["\n    | ".into(), untabbed(line)]).collect()
    }

    fn recognize(&mut self, line: &str) -> Option<(Certainty, String)> {
        let is_indented = line.starts_with([' ', '\t']);
        match std::mem::take(&mut self.expected) {
            Expected::Rest(first) => return Some((Certainty::Fatal, format!("{first}{}", line.trim()))),
            Expected::AfterTraceback if !is_indented => return Some((Certainty::Exception, line.into())),
            expected => self.expected = expected,
        }
        if line.starts_with("Traceback (most recent call last)") {
            self.expected = Expected::AfterTraceback;
        } else if let Some((_, place)) = line.strip_prefix("thread '").and_then(|it| it.split_once(" panicked at ")) {
            self.expected = Expected::Rest(format!("{}: ", short_path(place.split(':').next()?)));
        } else if line.starts_with("terminate called after throwing") {
            self.expected = Expected::Rest(format!("{}: ", line.split('\'').nth(1)?));
        } else if line.contains("=== ASSERTION FAILED ===") {
            self.expected = Expected::Rest("assertion failed: ".into());
        } else if is_indented && line.trim_start().starts_with("at ") {
            // The first frame of a stack trace of Java or Node. Node's message may have further lines.
            let mut before = self.lines.iter().rev().take_while(|line| !line.trim_start().starts_with("at "));
            return before.find_map(|line| exception(line)).map(|error| (Certainty::Exception, error.into()));
        }
        let fatal =
            fatal(line).or_else(|| crate::process::sanitizer_report(line)).map(|error| (Certainty::Fatal, error));
        fatal.or_else(|| Some((Certainty::Exception, of_main(line)?.into())))
    }
}

/// Whether an error is only a farewell, such as `ERROR: exiting with code 1`.
fn only_says_exit(error: &str) -> bool {
    let error = error.to_ascii_lowercase();
    let has_code = ["exit code", "exit status", "with code", "with status"].iter().any(|words| error.contains(words));
    let is_short = error.split_whitespace().count() <= 3;
    has_code || is_short && ["exiting", "aborting", "shutting down"].iter().any(|words| error.contains(words))
}

/// The part of a path from its crate on, which is the same on every machine.
pub(super) fn short_path(path: &str) -> &str {
    let start = path.rfind("/src/").and_then(|source| path[..source].rfind('/'));
    start.map_or(path, |slash| &path[slash + 1..])
}

/// The line, if it begins with the class of an exception.
pub(super) fn exception(line: &str) -> Option<&str> {
    let line = line.strip_prefix("Exception in thread \"").and_then(|it| Some(it.split_once("\" ")?.1)).unwrap_or(line);
    let class = line.split([':', ' ']).next()?;
    ["Error", "Exception", "Throwable"].iter().any(|end| class.ends_with(end)).then_some(line)
}

/// The error that `main` returns in Rust, or an exception that ends Ruby.
fn of_main(line: &str) -> Option<&str> {
    let of_ruby = line.split_once(".rb:").and_then(|(_, rest)| rest.split_once("': ")).map(|(_, message)| message);
    of_ruby.filter(|message| message.ends_with(')')).or(line.starts_with("Error: ").then_some(line))
}

/// The message of a line after which a process ends, without the time and the process that a log puts before it.
fn fatal(line: &str) -> Option<String> {
    const STARTS: [&str; 2] = ["panic: ", "fatal error: "];
    const MARKERS: [&str; 4] = ["Assertion `", "Assertion failed", "Check failed: ", "TRAP: "];
    const LEVELS: [&str; 8] =
        ["PANIC: ", "[FTL] ", "[FATAL] ", " FATAL ", "\tfatal\t", "\tpanic\t", " C | ", "level=fatal "];
    if STARTS.iter().any(|start| line.starts_with(start)) {
        return Some(line.trim_end_matches(" [recovered]").into());
    }
    if line.starts_with('{') {
        let is_fatal = ["\"level\":\"fatal\"", "\"level\":\"panic\"", "\"s\":\"F\""].iter().any(|it| line.contains(it));
        let entry: serde_json::Value = serde_json::from_str(is_fatal.then_some(line)?).ok()?;
        return entry["msg"].as_str().map(String::from);
    }
    let marked = MARKERS.iter().find_map(|marker| Some(&line[line.find(marker)?..]));
    let message = marked.or_else(|| LEVELS.iter().find_map(|level| Some(line.split_once(level)?.1)));
    message.filter(|it| !it.trim().is_empty()).map(String::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(text: &str, now: Time) -> Option<String> {
        let mut printed = Printed::default();
        text.lines().for_each(|line| _ = printed.add(line, 0));
        printed.error(now).map(String::from)
    }

    #[test]
    fn the_error_of_each_language_is_found_before_its_trace() {
        for (text, expected) in [
            (
                "panic: log gap [recovered]\n\tpanic: log gap\n\ngoroutine 1 [running]:\nmain.f()\n\t/a.go:1",
                "panic: log gap",
            ),
            ("{\"level\":\"panic\",\"ts\":1,\"msg\":\"no WAL\"}\npanic: no WAL\n\t/a.go:1", "no WAL"),
            (
                "thread 'main' (7) panicked at /home/a/raft/src/log.rs:3:5:\nlog gap\nnote: run with",
                "raft/src/log.rs: log gap",
            ),
            ("Traceback (most recent call last):\n  File \"a\"\n    f()\nKeyError: 7\nbye", "KeyError: 7"),
            (
                "a.js:4\n  throw e\n  ^\n\nRangeError: full\n    at f (a.js:4)\n    at g\n\nNode.js v20",
                "RangeError: full",
            ),
            (
                "Exception in thread \"main\" java.io.IOException: torn\n\tat A.f\nCaused by: B\n\tat B.g",
                "java.io.IOException: torn",
            ),
            ("a.rb:3:in `f': no key (KeyError)\n\tfrom a.rb:9", "no key (KeyError)"),
            ("node: a.c:3: f: Assertion `n > 0' failed.", "Assertion `n > 0' failed."),
            ("terminate called after throwing an instance of 'E'\n  what():  torn", "E: what():  torn"),
            ("[7] 2023/11/14 22:13:20.0 [FTL] no store\n[7] exiting", "no store"),
        ] {
            assert_eq!(error(text, 0).as_deref(), Some(expected));
        }
    }

    #[test]
    fn an_ordinary_line_and_an_error_that_was_survived_name_nothing() {
        assert_eq!(error("listening on port 7", 0), None);
        assert_eq!(error("[ERROR] [InnoDB] [FATAL] ", 0), None);
        assert_eq!(error("java.io.IOException: reset\n\tat A.f", 5 * SECOND), None);
    }
}
