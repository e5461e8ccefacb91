//! Finds a failed assertion in the lines of a driver or a test. Python, Java and Node exit with 1 after any exception, so
//! only the report of the language's runtime tells an assertion from a lost connection.

use super::ending::{LINE_MAX, exception, short_path};
use super::failures::{Failures, is_assertion};

/// How glibc, musl and glog report an assertion.
const MARKERS: [&str; 3] = ["Assertion `", "Assertion failed: ", "Check failed: "];

/// What the lines before the next one have begun.
#[derive(Clone, Debug, Default)]
enum Context {
    #[default]
    Nothing,
    /// The report of an exception that has ended a thread.
    Thread,
    /// Python's report of an exception that follows from the one before.
    Chain,
    /// Rust's report of a panic in this file.
    Panic(String),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Assertions {
    pub failures: Failures,
    context: Context,
    /// The last `assert` statement in a traceback. It names an assertion that has no message.
    source: Option<String>,
    failed: Option<String>,
    /// Whether the failure has ended a thread or a process. Otherwise the program may have caught and logged it.
    is_uncaught: bool,
}

impl Assertions {
    /// The assertion that has failed, in a process that has ended with an error or has not.
    pub(super) fn failed(&self, has_error: bool) -> Option<&str> {
        self.failed.as_deref().filter(|_| has_error || self.is_uncaught)
    }

    pub(super) fn read(&mut self, line: &str, follows_failed_call: bool) {
        self.failures.read(line, follows_failed_call);
        if self.is_uncaught {
            return;
        }
        if line.starts_with("Exception in thread ") {
            self.context = Context::Thread;
        }
        // Python puts bars before the members of an exception group, and pytest an `E` before an error.
        let of_pytest = line.strip_prefix("E  ");
        let text = of_pytest.unwrap_or(line).trim_start_matches([' ', '|']);
        if let Context::Panic(file) = &self.context {
            self.fail(&format!("{file}: {text}"), true);
        } else if let Some((_, place)) = line.strip_prefix("thread '").and_then(|it| it.split_once(" panicked at ")) {
            self.context = Context::Panic(short_path(place.split(':').next().unwrap_or(place)).into());
        } else if let Some(start) = MARKERS.iter().find_map(|marker| line.find(marker)) {
            self.fail(&line[start..], line.ends_with("' failed."));
        } else if line.starts_with("panic: ") || line.starts_with("fatal error: ") || line.starts_with("--- FAIL: ") {
            self.fail(line.trim_end_matches(" [recovered]"), false);
        } else if text.starts_with("assert ") && of_pytest.is_some() {
            if self.failed.is_none() {
                self.fail(text, false);
            }
        } else if text.starts_with("assert ") {
            self.source = Some(text.chars().take(LINE_MAX).collect());
        } else if line.starts_with("During handling of the above") || line.starts_with("The above exception was") {
            self.context = Context::Chain;
        } else if let Some(error) =
            exception(text.trim_start_matches("Caused by: ")).or(is_assertion(text).then_some(text))
        {
            self.thrown(error, line.starts_with(error));
        }
    }

    fn thrown(&mut self, error: &str, begins_line: bool) {
        // Python's heading names the thread, and no class.
        if error.starts_with("Exception in thread ") {
            return;
        }
        let context = std::mem::take(&mut self.context);
        let source = self.source.take().filter(|_| !error.contains(':'));
        if is_assertion(error) {
            let name = source.map_or_else(|| error.into(), |source| format!("{error}: {source}"));
            self.fail(&name, matches!(context, Context::Thread));
        } else if begins_line && matches!(context, Context::Nothing) {
            // The program has survived the assertion before this exception.
            self.failed = None;
        }
    }

    fn fail(&mut self, name: &str, is_uncaught: bool) {
        self.failed = Some(name.trim().chars().take(LINE_MAX).collect());
        self.is_uncaught = is_uncaught;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failed(text: &str, has_error: bool) -> Option<String> {
        let mut assertions = Assertions::default();
        text.lines().for_each(|line| assertions.read(line, false));
        assertions.failed(has_error).map(String::from)
    }

    #[test]
    fn the_assertion_of_each_language_has_its_own_name() {
        for (text, name) in [
            (
                "Traceback (most recent call last):\n    assert a > b\n     ^^^\nAssertionError",
                "AssertionError: assert a > b",
            ),
            ("AssertionError: lost\nDuring handling of the above exception\nOSError: closed", "AssertionError: lost"),
            ("  | ExceptionGroup: two\n    | AssertionError: lost\n    | OSError: closed", "AssertionError: lost"),
            (">       assert a == 2\nE       assert 1 == 2\na.py:3: AssertionError", "assert 1 == 2"),
            ("a: a.c:3: main: Assertion `n > 0' failed.", "Assertion `n > 0' failed."),
            ("thread 'main' (7) panicked at src/main.rs:3:5:\nlost\nnote: run with", "src/main.rs: lost"),
            ("panic: lost\ngoroutine 1 [running]:", "panic: lost"),
            ("--- FAIL: TestCount (0.10s)\nFAIL", "--- FAIL: TestCount (0.10s)"),
            ("Exception in thread \"main\" java.lang.AssertionError: lost\n\tat A.f", "java.lang.AssertionError: lost"),
            ("a.ExecutionException: b\nCaused by: java.lang.AssertionError: lost", "java.lang.AssertionError: lost"),
            (
                "  throw new AssertionError(obj);\nAssertionError [ERR_ASSERTION]: lost",
                "AssertionError [ERR_ASSERTION]: lost",
            ),
        ] {
            assert_eq!(failed(text, true).as_deref(), Some(name));
        }
    }

    #[test]
    fn another_exception_and_a_caught_assertion_are_no_failures() {
        for text in ["    assert ask()\nTimeoutError: timed out", "AssertionError: a\nOSError: b", "no AssertionError"]
        {
            assert_eq!(failed(text, true), None, "{text}");
        }
        assert_eq!(failed("AssertionError: not yet", false), None);
        assert!(failed("Exception in thread Thread-1 (f):\nAssertionError: lost\nOSError: b", false).is_some());
    }
}
