//! The invariants of servers besides that of their workload: what the [observations](super::file::observations) of all nodes
//! have to agree on, also across crashes, and the findings that a machine reports itself.
//!
//! The first two hold of any subset of the observations, so a line that a server leaves out causes no false alarm.

use std::collections::BTreeMap;

use sim::base::name::Name;
use sim::invariants::process::property;
use sim::invariants::{diagnosis, liveness};
use sim::{
    Config, Context, CustomKind, Env, Invariant, Observation, ReplicaId, ReplicaSet, System, Time, Violation, kinds,
};

use super::deployment::Site;
use super::ending::rule_of;
use super::file::Cluster;
use super::file::observations::{COMMITS, LEADS};
use super::migrate;
use super::node::{Ended, Exit};
use super::recovery::{final_check, test};
use crate::kernel::Ending;

static FINAL_PASSED: CustomKind<0> = CustomKind::new("final check passed", []);
/// The cluster has gone back to older data, so terms and indices are used again.
static REWOUND: CustomKind<0> = CustomKind::new("cluster begins anew", []);
static TEST_PASSED: CustomKind<0> = CustomKind::new("test passed", []);

impl Cluster {
    /// Whether this invariant needs something that the file of the cluster does not name.
    pub(super) fn is_blind_to(&self, invariant: &str) -> bool {
        match invariant {
            OneLeader::NAME => !self.keys.observations.has_terms(),
            OneLog::NAME => self.keys.observations.commits.is_none(),
            // What a client prints may be its own mistake.
            ValidMessages::NAME => !self.keys.maelstrom,
            FinalCheck::NAME => self.keys.final_check.is_none(),
            DriverAssertions::NAME => self.keys.driver.is_none() || self.keys.is_test || self.keys.driver_may_fail,
            TestPasses::NAME => !self.keys.has_test(),
            ExpectedErrors::NAME => self.keys.expected_errors.is_none() || !self.keys.has_clients(),
            _ => false,
        }
    }

    /// Why this invariant has seen no data, if the reason is in the lines that processes print.
    pub(super) fn why_no_data(&self, invariant: &str) -> Option<&'static str> {
        match invariant {
            OneLeader::NAME => Some("no line matched the pattern `leads`"),
            OneLog::NAME => Some("no line matched the pattern `commits`"),
            DriverAssertions::NAME => Some("a plain assertion shows only when it fails; add a `final`"),
            property::NAME if self.keys.is_alone => {
                Some("no process reached one, and the file has no `client`, `driver` or `test` that checks the nodes")
            }
            property::NAME => Some("no process reached one"),
            _ => None,
        }
    }
}

/// The rule that the end of a process breaks, and what was seen. `subjects` name the process in these two.
pub(super) fn words_of_exit(
    env: &Env<'_, impl System>,
    invariant: &str,
    subjects: [&str; 2],
    ended: &Ended,
    now: Time,
) -> (&'static str, String) {
    let error = ended.printed.error(now);
    let how = error.map_or_else(|| ended.how.to_string(), |error| format!("{}: {error}", ended.how));
    let [words, seen] = subjects.map(|subject| format!("{subject} ended with {how}"));
    let former = env.deployment::<Site>().and_then(|site| migrate::ending(&site.run().filter, invariant, &words));
    let rule = former.unwrap_or_else(|| rule_of(&words));
    // A process does not announce a signal such as `SIGSEGV`, so an error before that is chance.
    let is_deliberate = matches!(ended.how, Exit::Own(Ending::Exited(_) | Ending::Signaled(libc::SIGABRT)));
    match (ended.printed.logged_error(now).filter(|_| is_deliberate), ended.printed.last_line()) {
        // As a diagnosis, the error leaves the rule as lists of known bugs have it.
        (Some(logged), _) => {
            let rule = format!("{rule}; {}: {}", diagnosis::NAME, rule_of(logged).trim_end());
            (Name::new(&rule).as_str(), format!("{seen} after `{logged}`"))
        }
        (None, Some(line)) if error.is_none() => (rule, format!("{seen}; its last line was `{line}`")),
        _ => (rule, seen),
    }
}

pub(super) fn report_spin(env: &mut Env<'_, impl System>, seen: String) {
    env.violate(
        (liveness::NAME, "a process spins for good after a fault"),
        "processes that wait for input".into(),
        seen,
    );
    env.run_away();
}

pub(super) const INVALID_MESSAGE: &str = "a node printed an invalid message";

pub(super) fn report_invalid(env: &mut Env<'_, impl System>, line: &str) {
    let expected = "one message of JSON in each line of the standard output".into();
    let seen = format!("a node printed `{line:.200}`, which is no message to a node, a client or a service");
    env.violate((ValidMessages::NAME, INVALID_MESSAGE), expected, seen);
}

pub(super) fn report_rewind(env: &mut Env<'_, impl System>) {
    env.observe(Observation::Custom { what: REWOUND.with([]) });
}

pub(super) fn report_test_pass(env: &mut Env<'_, impl System>) {
    env.observe(Observation::Custom { what: TEST_PASSED.with([]) });
}

pub(super) fn report_final_pass(env: &mut Env<'_, impl System>) {
    env.observe(Observation::Custom { what: FINAL_PASSED.with([]) });
}

/// A machine does the check.
#[derive(Clone, Debug, Default)]
pub(super) struct ValidMessages;

impl Invariant for ValidMessages {
    const NAME: &'static str = "valid_messages";
    const SENTENCE: &'static str = "Valid messages: each line of a node of Maelstrom's protocol is a message.";
    const INTERESTS: u128 = kinds::CUSTOM;
}

/// The driver's machine does the check.
#[derive(Clone, Debug, Default)]
pub(super) struct DriverAssertions;

impl Invariant for DriverAssertions {
    const NAME: &'static str = "driver";
    const SENTENCE: &'static str = "Driver: the command `driver` fails no assertion, and does not abort.";
    const INTERESTS: u128 = kinds::CUSTOM;
}

/// A machine does the check.
#[derive(Clone, Debug, Default)]
pub(super) struct ExpectedErrors;

impl Invariant for ExpectedErrors {
    const NAME: &'static str = "expected_errors";
    const SENTENCE: &'static str = "Expected errors: each error of a client is listed under `expected_errors`.";
    const INTERESTS: u128 = kinds::INVOKED;
}

/// The test's machine does the check.
#[derive(Clone, Debug, Default)]
pub(super) struct TestPasses;

impl Invariant for TestPasses {
    const NAME: &'static str = test::INVARIANT;
    const SENTENCE: &'static str = "Test: the command `test` runs to its end under faults, and exits with 0.";
    const INTERESTS: u128 = kinds::CUSTOM;
}

/// A machine does the check. The invariant only knows whether that has happened.
#[derive(Clone, Debug, Default)]
pub(super) struct FinalCheck(bool);

impl Invariant for FinalCheck {
    const NAME: &'static str = final_check::INVARIANT;
    const SENTENCE: &'static str = "Final check: the command `final` succeeds after the faults and quiescence.";
    const INTERESTS: u128 = kinds::CUSTOM;

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        self.0 = false;
    }

    fn has_data(&self) -> bool {
        self.0
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        self.0 |= matches!(&context.seen.what, Observation::Custom { what } if FINAL_PASSED.numbers(what).is_some());
        None
    }
}

/// The first leader of each term.
#[derive(Clone, Debug, Default)]
pub(super) struct OneLeader(BTreeMap<u64, ReplicaId>);

impl Invariant for OneLeader {
    const NAME: &'static str = "one_leader";
    const SENTENCE: &'static str = "One leader: no two nodes say that they lead the same term.";
    const INTERESTS: u128 = kinds::CUSTOM;

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        self.0.clear();
    }

    fn has_data(&self) -> bool {
        !self.0.is_empty()
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Observation::Custom { what } = &context.seen.what else { return None };
        if REWOUND.numbers(what).is_some() {
            self.0.clear();
        }
        let [term] = LEADS.numbers(what)?;
        let first = *self.0.entry(term).or_insert(context.id);
        if first == context.id {
            return None;
        }
        let (expected, seen) = (format!("only {first} leads term {term}"), format!("{} leads it, too", context.id));
        context.violation_with(first, Self::NAME, "two leaders of one term", expected, seen)
    }
}

/// The first entry that was committed at each index, and by whom.
#[derive(Clone, Debug, Default)]
pub(super) struct OneLog(BTreeMap<u64, (u64, ReplicaId)>);

impl Invariant for OneLog {
    const NAME: &'static str = "one_log";
    const SENTENCE: &'static str = "One log: all nodes that say what they commit at an index name the same entry.";
    const INTERESTS: u128 = kinds::CUSTOM;

    fn reset(&mut self, _: &Config, _: ReplicaSet) {
        self.0.clear();
    }

    fn has_data(&self) -> bool {
        !self.0.is_empty()
    }

    fn observe(&mut self, context: &Context<'_>) -> Option<Box<Violation>> {
        let Observation::Custom { what } = &context.seen.what else { return None };
        if REWOUND.numbers(what).is_some() {
            self.0.clear();
        }
        let [index, entry] = COMMITS.numbers(what)?;
        let (first, by) = *self.0.entry(index).or_insert((entry, context.id));
        if first == entry {
            return None;
        }
        let expected = format!("{} commits {first} at index {index}, as {by} did", context.id);
        context.violation_with(by, Self::NAME, "two entries at one index", expected, format!("it committed {entry}"))
    }
}
