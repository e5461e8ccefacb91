//! The violations that a run ignores: it goes on as if they had not happened, and says which it saw.
//!
//! An entry is an invariant (`liveness`), one rule of it (`liveness: requests are not answered`), or a rule at one step
//! (`view_monotonic: a view decreased, on State while recovering`). If the filter names what is checked alone, the run
//! ignores every violation that none of those entries names.
//!
//! A panic ends the run, since its call cannot be resumed; the verdict then depends on what was observed until then. A run
//! that checks only some rules goes on without the replica instead.

use crate::invariants::check_filter::CheckFilter;
use crate::invariants::diagnosis;
use crate::invariants::number_classes::as_in;
use crate::invariants::process::no_panic;
use crate::invariants::support::Violation;
use crate::protocol::step::Step;

/// Separates a rule from its step.
const ON: &str = ", on ";

/// The entries, and which of them the run has seen.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ignored {
    entries: Vec<(String, bool)>,
    /// What the run checks alone.
    only: Vec<String>,
    is_brief: bool,
}

impl Ignored {
    /// Begins a new run.
    pub(crate) fn reset(&mut self, filter: &CheckFilter) {
        self.entries = filter.ignored().map(|name| (name.clone(), false)).collect();
        self.only = filter.only().map(|name| without_diagnosis(name)).collect();
        self.is_brief = filter.is_brief;
    }

    /// Whether the run checks only some rules.
    pub(crate) fn is_selective(&self) -> bool {
        !self.only.is_empty()
    }

    /// Whether the run may end soon after its faults.
    pub(crate) fn is_brief(&self) -> bool {
        self.is_brief
    }

    /// Whether the violation is ignored at every step; notes that it was seen.
    #[cold]
    pub(crate) fn covers(&mut self, violation: &Violation) -> bool {
        let is_named =
            |entry: &String| covers(entry, violation.invariant, violation.rule) || step_in(entry, violation).is_some();
        self.note(|entry| covers(entry, violation.invariant, violation.rule))
            || self.is_selective() && !self.only.iter().any(is_named)
    }

    /// Whether the violation is ignored at this step; notes that it was seen.
    #[cold]
    pub(crate) fn covers_at(&mut self, violation: &Violation, step: Option<Step>) -> bool {
        if self.covers(violation) {
            return true;
        }
        let step = step.map(|step| step.to_string());
        let is_at_step = |entry: &str| step.is_some() && step_in(entry, violation) == step.as_deref();
        let is_named = |entry: &String| covers(entry, violation.invariant, violation.rule) || is_at_step(entry);
        self.note(is_at_step) || self.is_selective() && !self.only.iter().any(is_named)
    }

    /// Whether an entry names the diagnosis that a violation has just got; notes that it was seen.
    pub(crate) fn covers_diagnosis(&mut self, violation: &Violation, step: Option<Step>) -> bool {
        let step = step.map(|step| step.to_string());
        let is_at_step = |entry: &str| step.is_some() && step_in(entry, violation) == step.as_deref();
        self.note(|entry| covers(entry, violation.invariant, violation.rule) || is_at_step(entry))
    }

    /// Marks the first entry that matches as seen. Returns whether there is one.
    fn note(&mut self, matches: impl Fn(&str) -> bool) -> bool {
        self.entries.iter_mut().find(|(entry, _)| matches(entry)).map(|(_, seen)| *seen = true).is_some()
    }

    /// The violation, unless it is ignored at every step.
    #[inline]
    pub(crate) fn unless_known(&mut self, violation: Option<Box<Violation>>) -> Option<Box<Violation>> {
        violation.filter(|violation| !self.covers(violation))
    }

    /// The entries that the run has seen.
    pub(crate) fn seen(&self) -> Vec<String> {
        self.entries.iter().filter(|(_, seen)| *seen).map(|(entry, _)| entry.clone()).collect()
    }
}

/// A violation has no diagnosis yet when the run decides whether it checks that rule.
fn without_diagnosis(entry: &str) -> String {
    match diagnosis::split(entry) {
        (rule, Some(rest)) => rest.rsplit_once(ON).map_or(rule.to_string(), |(_, step)| format!("{rule}{ON}{step}")),
        (rule, None) => rule.to_string(),
    }
}

/// The step in an entry that names the rule of this violation at one step.
fn step_in<'a>(entry: &'a str, violation: &Violation) -> Option<&'a str> {
    let known = entry.strip_prefix(violation.invariant)?.strip_prefix(": ")?;
    let rest = known.strip_prefix(violation.rule).or_else(|| known.strip_prefix(&*as_in(violation.rule, known)));
    rest?.strip_prefix(ON)
}

/// Whether an entry is about this rule of this invariant.
pub fn covers(entry: &str, invariant: &str, rule: &str) -> bool {
    // A run past a known bug asks this for each entry at each of its many violations.
    if [invariant, diagnosis::NAME].iter().all(|name| name.bytes().next() != entry.bytes().next()) {
        return false;
    }
    match entry.split_once(": ") {
        None => entry == invariant,
        Some((diagnosis::NAME, known)) => {
            diagnosis::split(rule).1.is_some_and(|found| found == known || as_in(found, known) == known)
        }
        Some((of, known)) => {
            let names = |rule: &str| {
                known == rule
                    || known == diagnosis::split(rule).0
                    || super::has_panics(of) && no_panic::is_same(known, rule)
            };
            of == invariant && (names(rule) || known.contains('#') && names(&as_in(rule, known)))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::ids::ReplicaSet;
    use crate::invariants::harness::Script;
    use crate::protocol::observation::{Observation, Status};
    use crate::protocol::step::Handling;

    #[test]
    fn an_entry_is_an_invariant_or_one_rule_of_it() {
        assert!(covers("liveness", "liveness", "any"));
        assert!(covers("liveness: not answered: twice", "liveness", "not answered: twice"));
        assert!(!covers("liveness: not answered", "liveness", "not converged"));
        assert!(!covers("live", "liveness", "any") && !covers("liveness: any", "durability", "any"));
        let (panic, moved) = ("panicked at a/src/b.rs:7: x", "panicked at a/src/b.rs:9: x");
        assert!(covers(&format!("no_panic: {panic}"), "no_panic", moved), "lines move");
    }

    #[test]
    fn entries_can_name_a_step_and_what_is_still_checked() {
        let violation = |rule| Violation {
            invariant: "durability",
            rule,
            at: 0,
            event: 0,
            replicas: ReplicaSet(1),
            expected: String::new(),
            seen: String::new(),
        };
        let is_ignored = |entries: &[&str], rule, handling| {
            let mut ignored = Ignored::default();
            ignored.reset(&CheckFilter::of(entries));
            ignored.covers_at(&violation(rule), Some(Step { handling, status: Status::Normal }))
        };
        let at_start = ["durability: lost, on a start"];
        assert!(is_ignored(&at_start, "lost", Handling::Start) && !is_ignored(&at_start, "lost", Handling::Timer));
        let only = ["only: durability: lost", at_start[0]];
        assert!(is_ignored(&only, "gone", Handling::Timer) && is_ignored(&only, "lost", Handling::Start));
        assert!(!is_ignored(&only, "lost", Handling::Timer));
        let only = ["only: durability: lost, on a start"];
        assert!(is_ignored(&only, "lost", Handling::Timer) && !is_ignored(&only, "lost", Handling::Start));
    }

    /// One observation breaks two invariants: the known one does not hide the other.
    #[test]
    fn a_known_violation_hides_no_other() {
        let broken = |ignored: &[&str]| {
            let mut script = Script::new();
            script.checkers.ignored.reset(&CheckFilter::of(ignored));
            script.committed(&[0], 1..=1);
            let violation = script.say(1, Observation::Committed { op: 1, entry: 7 });
            (violation.map(|violation| violation.invariant), script.checkers.ignored.seen())
        };
        let (first, seen) = broken(&[]);
        assert!(first.is_some() && seen.is_empty());
        let (second, seen) = broken(&[first.unwrap(), "liveness"]);
        assert!(second.is_some() && second != first, "{second:?}");
        assert_eq!(seen, [first.unwrap()]);
    }
}
