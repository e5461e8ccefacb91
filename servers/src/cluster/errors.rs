//! Tells the errors that faults explain from those that are findings, and names the latter.

use libc::{SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP};
use scenarios::log_lines::{without_ids, without_operands};
use serde_json::Value;
use sim::base::name::Name;
use sim::invariants::process::no_panic;
use sim::world::plan_clock::faults_so_far;
use sim::{Invariant, Time};

use super::ending::rule_of;
use super::failures::{Failure, is_assertion};
use super::invariants::{ExpectedErrors, words_of_exit};
use super::migrate;
use super::node::{Ended, Exit};
use super::replica::{Servers, World};
use crate::kernel::Ending;

/// The signals with which a program aborts itself.
const ABORTS: [i32; 6] = [SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP];
/// Maelstrom's codes of the errors that are answers: a missing key, an existing key, another value and a conflict.
const ANSWERS: [u64; 4] = [20, 21, 22, 30];

impl Ended {
    /// Whether it has ended by itself, with an error.
    fn has_failed(&self) -> bool {
        self.how != Exit::Stopped && !self.has_succeeded()
    }

    pub(super) fn failed_assertion(&self) -> Option<&str> {
        self.assertions.failed(self.has_failed())
    }

    pub(super) fn has_aborted(&self) -> bool {
        match self.how {
            Exit::Own(Ending::Signaled(signal)) => ABORTS.contains(&signal),
            // This is how a shell passes on the signal of its child.
            Exit::Own(Ending::Exited(code)) => ABORTS.contains(&(i32::from(code) - 128)),
            Exit::Stopped => false,
        }
    }

    /// The failed tests of a command that has failed. Without any, its own error.
    pub(super) fn failures(&self, now: Time) -> Vec<Failure> {
        let found = &self.assertions.failures;
        if !found.of_tests().is_empty() {
            return found.of_tests().to_vec();
        }
        let of_program = self.printed.error(now).map(|error| found.chain_of(error));
        let unknown = || Failure::of(self.printed.last_line().map_or_else(|| self.how.to_string(), Into::into));
        vec![self.failed_assertion().map(Failure::of).or(of_program).unwrap_or_else(unknown)]
    }

    /// Its first error, without what differs from run to run.
    pub(super) fn error_in_words(&self, now: Time) -> String {
        no_panic::message(&without_ids(self.failures(now)[0].error()))
    }
}

impl Servers {
    /// The first failure of a command that faults do not explain. No fixture has to survive faults, and the tests behind
    /// a failed one may meet what it has left.
    pub(super) fn unexpected(&self, env: &World<'_>, ended: &Ended) -> Option<Failure> {
        let is_expected = |it: &Failure| match (&self.site.cluster.keys.expected_errors, it.stated()) {
            (Some(expected), Some(texts)) => texts.into_iter().any(|text| expected.has_assertion(text)),
            (Some(expected), None) => it.is(|error| expected.has(error)),
            (None, Some(_)) => false,
            (None, None) if faults_so_far(env) == 0 || ended.has_aborted() => false,
            (None, None) if ended.failed_assertion().is_some() => it.is_refusal(),
            (None, None) => it.may_be_of_fault(ended.follows_failed_call),
        };
        let abort = ended.has_aborted().then(|| Failure::of(ended.how.to_string()));
        let failures = ended.failures(self.now(env)).into_iter();
        let failures = failures.take_while(|it| !it.is_excused_fixture(ended.has_failed_call));
        abort.into_iter().chain(failures).find(|it| !is_expected(it))
    }

    /// The first error that has ended a thread of a command, and that faults do not explain.
    pub(super) fn error_of_thread<'a>(&self, env: &World<'_>, ended: &'a Ended) -> Option<&'a str> {
        let is_explained = |error: &str, follows_failed_call| match &self.site.cluster.keys.expected_errors {
            Some(expected) => expected.has(error),
            None => faults_so_far(env) > 0 && Failure::of(error).may_be_of_fault(follows_failed_call),
        };
        // An assertion has a name of its own, and Java reports the end of its main thread as that of any other.
        let is_own = |error: &str| {
            is_assertion(error) || ended.printed.error(self.now(env)) == Some(error) && ended.has_failed()
        };
        let mut errors = ended.errors_of_threads.iter().map(|(error, follows)| (&**error, *follows));
        errors.find(|(error, follows)| !is_own(error) && !is_explained(error, *follows)).map(|(error, _)| error)
    }

    /// Reports the failure of a command as a violation of an invariant.
    pub(super) fn report_failure(
        &self,
        env: &mut World<'_>,
        (invariant, expected): (&'static str, &str),
        subject: &str,
        ended: &Ended,
    ) {
        let (rule, hint, seen) = self.words_of_failure(env, invariant, subject, ended);
        env.violate((invariant, rule), format!("{expected}{hint}"), seen);
    }

    /// The rule that a failed command breaks, what to add to the expectation, and what was seen.
    pub(super) fn words_of_failure(
        &self,
        env: &World<'_>,
        invariant: &'static str,
        subject: &str,
        ended: &Ended,
    ) -> (&'static str, &'static str, String) {
        let now = self.now(env);
        self.site.run().sanitizer_reports.remove(&self.id);
        let has_phases = self.site.run().has_phases;
        let failure = self.unexpected(env, ended).filter(|_| has_phases);
        let is_of_driver = !self.site.cluster.keys.has_test();
        let of_thread = self.error_of_thread(env, ended).filter(|_| has_phases && is_of_driver);
        // A driver's error may be one that a server has sent as an answer.
        let may_be_expected = failure.as_ref().is_some_and(|it| {
            it.may_be_of_fault(ended.has_failed_call)
                || is_of_driver && it.assertion().is_none() && !ended.has_aborted()
        });
        let may_be_expected = may_be_expected && !failure.as_ref().is_some_and(|it| is_defect(it.error()));
        let hint = if may_be_expected { ", unless the error is listed under `expected_errors`" } else { "" };
        let (rule, seen) =
            match (failure.filter(|it| ended.assertions.failures.of_tests().contains(it)), ended.failed_assertion()) {
                (Some(failure), _) => {
                    let (name, error) =
                        (if failure.name.is_empty() { "a script" } else { &failure.name }, failure.error());
                    let rule = format!("`{}` failed with {}", rule_of(name), rule_of(error).trim_end());
                    // A failure file bounds the bytes of a rule.
                    let rule = rule.replace(|it: char| !matches!(it, ' '..='~'), "?");
                    (self.rule_of_failure(invariant, &rule), format!("in {subject}, `{name}` failed with `{error}`"))
                }
                (None, Some(text)) => {
                    (self.rule_of_failure(invariant, rule_of(text)), format!("{subject} failed with `{text}`"))
                }
                (None, None) if let Some(error) = of_thread => (
                    rule_of(&format!("a thread ended with {error}")),
                    format!("a thread of {subject} ended with `{error}`"),
                ),
                (None, None) => words_of_exit(env, invariant, [subject; 2], ended, now),
            };
        (rule, hint, seen)
    }

    /// The rule without the values that were compared.
    fn rule_of_failure(&self, invariant: &str, whole: &str) -> &'static str {
        let is_named = migrate::has_operands(&self.site.run().filter, invariant, whole);
        Name::new(&if is_named { whole.into() } else { without_operands(whole) }).as_str()
    }

    /// A client has replied with an error. One without a text is known by its code.
    pub(super) fn check_error_reply(&self, env: &mut World<'_>, reply: &Value) {
        if reply["code"].as_u64().is_none_or(|code| !ANSWERS.contains(&code)) {
            let error = reply["text"].as_str().map_or_else(|| format!("code {}", reply["code"]), Into::into);
            self.check_client_error(env, &Failure::of(error));
        }
    }

    pub(super) fn check_client_error(&self, env: &mut World<'_>, failure: &Failure) {
        if self.site.cluster.keys.expected_errors.as_ref().is_some_and(|all| !failure.is(|error| all.has(error))) {
            let seen = format!("a client got `{:.300}`", failure.error());
            let expected = "an error that is listed under `expected_errors`".into();
            env.violate((ExpectedErrors::NAME, rule_of(failure.error())), expected, seen);
        }
    }
}

/// Whether Rust panics with this message for a mistake in the code, which nobody should list as an expected error.
fn is_defect(error: &str) -> bool {
    const PANICS: [&str; 7] = [
        "not yet implemented",
        "not implemented",
        "entered unreachable code",
        "index out of bounds",
        "out of range for slice",
        "with overflow",
        "attempt to divide by zero",
    ];
    PANICS.iter().any(|words| error.contains(words))
}
