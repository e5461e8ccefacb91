//! Reads from the output of a test runner which tests have failed, and with which errors.

use std::sync::LazyLock;

use regex_lite::Regex;
use serde::Deserialize;

use super::ending::LINE_MAX;
use super::refusals::is_refusal;

/// The ends of the names of the exceptions that assertions throw.
const CLASSES: [&str; 4] = ["AssertionError", "AssertionFailedError", "ComparisonFailure", "MultipleFailuresError"];
/// With more failed tests, the rest count as one whose error is unknown.
const FAILURES_MAX: usize = 1_000;
const ERRORS_MAX: usize = 8;
/// The start of a line of vopr's plugin for pytest.
pub(super) const STATED: &str = "vopr failed ";

/// The lines with which runners begin the report of a test. The group is its name.
static HEADING: LazyLock<Regex> = LazyLock::new(|| {
    any_of(&[
        // unittest and pytest
        r"^(?:ERROR|FAIL): (\w+) \([\w.]+\)",
        r"^_{2,} (?:ERROR at \w+ of )?([\w.]+)(?:\[.*\])? _{2,}$",
        // Go and Rust
        r"^\s*--- FAIL: (\S+)",
        r"^---- (\S+) stdout ----$",
        // TAP, Perl, Jest and Minitest
        r"^\s*not ok \d+ (?:- )?([^#]+)$",
        r"^\s*not ok (\d+)$",
        r"^\s*#   Failed test (?:'(.+)'|(at .+)\.)$",
        r"^  ● (.+ › .+|[^C].*)$",
        r"^([\w:]+#test_.+?)(?: \[.*\])?:$",
        // Mocha, RSpec, JUnit and PHPUnit
        r"^ {0,2}\d+\) (.*[^:])$",
        r"^  \d+\) (.+ .+):$",
    ])
});
/// The lines that have an error. The group is the error.
static ERROR: LazyLock<Regex> = LazyLock::new(|| {
    any_of(&[
        r"^(?:E  |Caused by:)?\s*(?:Uncaught )?((?:[\w.:$]*(?:Error|Exception|Failure)|Errno::\w+)(?: \[\w+\])?: .+)$",
        r"^E\s+(assert .+|Failed: .+|[\w.]*(?:Error|Exception)|\w+\.[\w.]+: .+)$",
        r"^\s+\w+_test\.go:\d+: (.+)$",
        r#"^\s+(?:error|message): ['"](.+)['"],?$"#,
        r"^\s*#\s+((?:got|died): .+)$",
        r"^(panic: .+)$",
        r"^  (Difference|Value is .+?)(?: \(.*\))?:$",
    ])
});

/// The names and the frames of fixtures.
static FIXTURE: LazyLock<Regex> = LazyLock::new(|| {
    any_of(&[
        r#"\b(?:before|after)(?: ?[eE]ach| all)?(?:\.always)?"? hook"#,
        r", in (?:setUp|tearDown)\w*$|^_+ ERROR at ",
    ])
});
/// AVA lists its failed tests so, and later heads each report with the bare name.
const LISTED: &str = "  ✘ [fail]: ";
/// The lines that follow the error of which a test in Perl has died.
const DIED: [&str; 3] = ["# Tests were run but", "# Looks like your test exited", "No subtests run"];

pub(super) fn is_assertion(error: &str) -> bool {
    error.split([':', ' ']).next().is_some_and(|class| CLASSES.iter().any(|end| class.ends_with(end)))
}

fn any_of(patterns: &[&str]) -> Regex {
    Regex::new(&patterns.join("|")).expect("the patterns are valid")
}

fn group<'a>(pattern: &Regex, line: &'a str) -> Option<&'a str> {
    Some(pattern.captures(line)?.iter().skip(1).flatten().next()?.as_str())
}

/// A failed test, or the uncaught exception of a plain program.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
pub(super) struct Failure {
    /// Empty for a plain program.
    pub name: String,
    /// Each error follows from those before it.
    pub errors: Vec<String>,
    pub is_of_fixture: bool,
    /// Whether its process had just seen a call fail; `None` if its runner reports it only later.
    #[serde(skip)]
    follows_failed_call: Option<bool>,
    /// Whether the fixture cleans up, and so may check what the test has left.
    #[serde(skip)]
    is_of_clean_up: bool,
    /// The first line of its report, which stands for an error that was not recognized.
    #[serde(skip)]
    first_line: String,
    /// Whether its report is still to come.
    #[serde(skip)]
    is_listed: bool,
    /// Whether it is an assertion of Perl, whose name is its message.
    #[serde(skip)]
    is_of_perl: bool,
}

impl Failure {
    pub(super) fn of(error: impl Into<String>) -> Failure {
        Failure { errors: vec![error.into()], ..Failure::default() }
    }

    pub(super) fn assertion(&self) -> Option<&str> {
        let is_of_pytest = |error: &str| error.starts_with("assert ") || error.split(':').next() == Some("Failed");
        self.errors.iter().map(|it| &**it).find(|it| is_assertion(it) || is_of_pytest(it))
    }

    /// The texts of a failed assertion, one of which an expected error has to spell out. `None` for other errors.
    pub(super) fn stated(&self) -> Option<Vec<&str>> {
        if self.is_of_perl && !self.error().starts_with("died: ") {
            return Some(vec![&self.name, self.error()]);
        }
        self.assertion().map(|assertion| vec![assertion])
    }

    /// The error that names it. An assertion says more than an error of the clean-up that follows it.
    pub(super) fn error(&self) -> &str {
        self.assertion().unwrap_or(self.errors.last().unwrap_or(&self.first_line))
    }

    /// Whether a fault may have caused it. `follows_failed_call` holds for its process.
    pub(super) fn may_be_of_fault(&self, follows_failed_call: bool) -> bool {
        self.assertion().is_none() && (self.follows_failed_call.unwrap_or(follows_failed_call) || self.is(is_refusal))
    }

    /// The same for a panic, which is how Rust and Go fail assertions. Only its words can tell.
    pub(super) fn is_refusal(&self) -> bool {
        self.assertion().is_none() && self.is(is_refusal)
    }

    /// Whether it is that of a fixture which need not survive faults. An assertion counts only after a failed call.
    pub(super) fn is_excused_fixture(&self, has_failed_call: bool) -> bool {
        let is_explained = self.follows_failed_call.unwrap_or(has_failed_call && !self.is_of_clean_up);
        self.is_of_fixture && (self.assertion().is_none() || is_explained)
    }

    fn note_fixture(&mut self, text: &str) {
        if FIXTURE.is_match(text) {
            (self.is_of_fixture, self.is_of_clean_up) =
                (true, ["after", "tearDown", "teardown"].iter().any(|it| text.contains(it)));
        }
    }

    /// Whether its error, or one that has led to it, is of this kind.
    pub(super) fn is(&self, kind: impl Fn(&str) -> bool) -> bool {
        kind(self.error()) || self.assertion().is_none() && self.errors.iter().any(|error| kind(error))
    }
}

/// What the next line is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Next {
    #[default]
    Anything,
    /// A frame of Python's traceback, or its exception.
    Traceback,
    Error,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Failures {
    stated: Vec<Failure>,
    printed: Vec<Failure>,
    /// The last errors outside of a test's report.
    loose: Vec<String>,
    /// Whether the lines belong to the report of the last printed failure.
    is_in_report: bool,
    /// Whether Python has said that the next exception follows from the last one.
    is_chained: bool,
    next: Next,
    /// The last line that is not one of TAP or of its harness.
    last_message: Option<String>,
}

impl Failures {
    /// The tests that have failed, in their order.
    pub(super) fn of_tests(&self) -> &[Failure] {
        if self.stated.is_empty() { &self.printed } else { &self.stated }
    }

    /// The errors that have led to this last exception of a plain program, and the exception.
    pub(super) fn chain_of(&self, error: &str) -> Failure {
        let is_known = self.loose.last().is_some_and(|last| last == error);
        if is_known { Failure { errors: self.loose.clone(), ..Failure::default() } } else { Failure::of(error) }
    }

    /// `follows_failed_call` says that the process has just seen a call fail.
    pub(super) fn read(&mut self, line: &str, follows_failed_call: bool) {
        if let Some(failure) = line.strip_prefix(STATED).and_then(|it| serde_json::from_str(it).ok()) {
            return add(&mut self.stated, Failure { follows_failed_call: Some(follows_failed_call), ..failure });
        }
        let line = line[..line.floor_char_boundary(LINE_MAX)].trim_end();
        let text = line.trim_start();
        if self.next == Next::Traceback && self.is_in_report {
            self.printed.last_mut().into_iter().for_each(|it| it.note_fixture(line));
        }
        if text.is_empty() || !self.stated.is_empty() || self.next == Next::Traceback && text != line {
            return;
        }
        if std::mem::take(&mut self.next) != Next::Anything {
            return self.add_error(text);
        }
        if DIED.iter().any(|it| text.starts_with(it)) {
            self.is_in_report = false;
            return self.last_message.take().into_iter().for_each(|it| add(&mut self.printed, Failure::of(it)));
        } else if text == line
            && !["#", "ok ", "not ok", "Dubious"].iter().any(|it| text.starts_with(it))
            && !text.contains(" ..")
        {
            self.last_message = Some(text.into());
        }
        let is_listed = |it: &Failure| {
            it.is_listed && line.strip_prefix("  ").is_some_and(|name| name.len() > 2 && it.name.starts_with(name))
        };
        if let Some(name) = line.strip_prefix(LISTED) {
            add(&mut self.printed, Failure { name: name.into(), is_listed: true, ..Failure::default() });
        } else if let Some(place) = self.printed.iter().position(is_listed) {
            self.printed.remove(place);
            self.begin_report(text, false);
        } else if text.starts_with("Traceback (most recent call last)") {
            self.next = Next::Traceback;
        } else if text.starts_with("During handling of the above") || text.starts_with("The above exception was") {
            self.is_chained = true;
        } else if text == "error: |-" || line.starts_with("thread '") && line.contains(" panicked at ") {
            self.next = Next::Error;
        } else if text == "failureType: 'subtestsFailed'" {
            self.printed.pop();
            self.is_in_report = false;
        } else if text.strip_suffix(" failing").is_some_and(|count| count.parse::<u32>().is_ok()) {
            // Mocha has listed them once already, without their errors.
            self.printed.clear();
        } else if ["=== RUN", "ok ", "--- PASS"].iter().any(|it| text.starts_with(it)) || line.contains("- Captured ") {
            self.is_in_report = false;
            self.loose.clear();
        } else if let Some(name) = group(&HEADING, line) {
            self.begin_report(name.trim(), text.starts_with("--- FAIL"));
            if let Some(last) = self.printed.last_mut() {
                last.is_of_perl = text.starts_with("#   Failed test");
                last.note_fixture(line);
            }
        } else if let Some(error) = group(&ERROR, line) {
            self.is_chained |= text.starts_with("Caused by:");
            self.add_error(error);
        } else if let Some(last) = self.printed.last_mut().filter(|it| self.is_in_report && it.error().is_empty()) {
            match text.strip_suffix(':') {
                // Mocha has the suite in the heading, and the test below it.
                _ if line.starts_with("       ") && last.name.len() < LINE_MAX => {
                    last.name.extend([" ", text.trim_end_matches(':')]);
                    last.note_fixture(text);
                }
                None if text.contains(char::is_alphabetic) => last.first_line = text.into(),
                _ => {}
            }
        }
    }

    fn begin_report(&mut self, name: &str, is_of_go: bool) {
        self.printed.pop_if(|it| it.name == name && it.error().is_empty());
        let mut errors = Vec::new();
        if is_of_go {
            // A test fails with its subtests. With `-v`, the errors precede the heading.
            let parent = self.printed.pop_if(|it| name.strip_prefix(&it.name).is_some_and(|it| it.starts_with('/')));
            errors = parent.map_or_else(|| std::mem::take(&mut self.loose), |it| it.errors);
        }
        self.is_in_report = self.printed.len() < FAILURES_MAX;
        let mut failure = Failure { name: name.into(), errors, ..Failure::default() };
        failure.note_fixture(name);
        add(&mut self.printed, failure);
    }

    fn add_error(&mut self, error: &str) {
        let is_chained = std::mem::take(&mut self.is_chained);
        let report = self.printed.last_mut().filter(|_| self.is_in_report);
        let errors = match report {
            Some(report) if is_chained || report.errors.is_empty() => &mut report.errors,
            // It may be a second error of this test, which must not hide behind the first one.
            Some(report) => {
                let further = Failure { errors: vec![error.into()], ..report.clone() };
                if !error.ends_with(report.error()) {
                    add(&mut self.printed, further);
                }
                return;
            }
            None => &mut self.loose,
        };
        errors.truncate(if is_chained { ERRORS_MAX } else { 0 });
        errors.push(error.into());
    }
}

fn add(all: &mut Vec<Failure>, failure: Failure) {
    all.truncate(FAILURES_MAX);
    all.push(if all.len() < FAILURES_MAX { failure } else { Failure::of("too many tests have failed") });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_runner_names_its_failed_tests_and_their_errors() {
        for (text, expected) in [
            (
                "ERROR: a (m.S.a)\n---\nTraceback (most recent call last):\n  f()\nm.Gone: b\n\nFAIL: c (m.S)\n---\n\
                 Traceback (most recent call last):\n  f()\nAssertionError: 1 != 2\n---\nRan 2 tests",
                "a: m.Gone: b|c: AssertionError: 1 != 2",
            ),
            ("___ a ___\n    def a():\nE   KeyError: 1\n-- Captured log --\nOSError: b", "a: KeyError: 1"),
            ("___ a ___\nhost = 'b'\nE   socket.gaierror: unknown", "a: socket.gaierror: unknown"),
            ("--- FAIL: A (0s)\n    --- FAIL: A/b (0s)\n        a_test.go:3: lost\nFAIL", "A/b: lost"),
            ("=== RUN A\n    a_test.go:3: lost\n--- FAIL: A (0s)\n=== RUN B\n    a_test.go:9: fine", "A: lost"),
            ("--- FAIL: A (0s)\n    a_test.go:3: EOF\n    a_test.go:4: lost", "A: EOF|A: lost"),
            ("---- m::a stdout ----\nthread 'm::a' panicked at a.rs:1:1:\nlost\nnote: run", "m::a: lost"),
            (
                "    not ok 1 - a\n      ---\n      error: |-\n        lost\nnot ok 1 - s\n  \
                 failureType: 'subtestsFailed'\n  error: '1 subtest failed'",
                "a: lost",
            ),
            ("  1) a\n  1 failing\n  1) s\n       a:\n     Error: lost\n      at f", "s a: Error: lost"),
            ("  ● s › a\n\n    expect(received).toBe(expected)", "s › a: expect(received).toBe(expected)"),
            ("  1) Failure:\nS#test_a [a.rb:3]:\nExpected: 1\n  Actual: 2", "S#test_a: Expected: 1"),
            ("1) a(S)\njava.io.IOException: reset\n\tat S.a", "a(S): java.io.IOException: reset"),
            (
                "  ✘ [fail]: one\n  ✘ [fail]: two Rejected\n  one\n  a.js:2\n  Difference (- a):\n  two\n    message: 'lost',",
                "one: Difference|two: lost",
            ),
            (
                "not ok 1 - a\n#   Failed test 'a'\n#     got: '1'\nlost\n# Tests were run but no plan",
                "a: got: '1'|: lost",
            ),
            ("ERROR: no table\nnot ok 1 - a # TODO\nOSError: b", ""),
        ] {
            let mut failures = Failures::default();
            text.lines().for_each(|line| failures.read(line, false));
            let seen: Vec<_> = failures.of_tests().iter().map(|it| format!("{}: {}", it.name, it.error())).collect();
            assert_eq!(seen.join("|"), expected);
        }
    }

    #[test]
    fn a_cause_counts_unless_an_assertion_has_failed() {
        let is_lost = |errors: [&str; 2]| {
            Failure { errors: errors.map(Into::into).into(), ..Failure::default() }.is(|it| it.starts_with("OSError"))
        };
        assert!(is_lost(["OSError: a", "m.Failed: b"]));
        assert!(!is_lost(["OSError: a", "AssertionError: b"]) && !is_lost(["AssertionError: b", "OSError: a"]));
    }
}
