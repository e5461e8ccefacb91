//! The known violations that a run ignores: it goes on as if they had not happened, and says which it saw.
//!
//! An entry is an invariant (`liveness`) or one rule of it (`liveness: requests are not answered`). A panic still ends the run,
//! since its call cannot be resumed; the verdict then depends on what was observed until then.

use crate::invariants::process::no_panic;
use crate::invariants::support::Violation;

/// The entries, and which of them the run has seen.
#[derive(Clone, Debug, Default)]
pub(crate) struct Ignored {
    entries: Vec<(String, bool)>,
}

impl Ignored {
    /// Begins a new run.
    pub(crate) fn reset(&mut self, entries: &[String]) {
        self.entries.clear();
        self.entries.extend(entries.iter().map(|entry| (entry.clone(), false)));
    }

    /// Whether the violation is known; notes that it was seen.
    #[cold]
    pub(crate) fn covers(&mut self, violation: &Violation) -> bool {
        let known = self.entries.iter_mut().find(|(entry, _)| covers(entry, violation.invariant, violation.rule));
        known.map(|(_, seen)| *seen = true).is_some()
    }

    /// The violation, unless it is known.
    #[inline]
    pub(crate) fn unless_known(&mut self, violation: Option<Box<Violation>>) -> Option<Box<Violation>> {
        violation.filter(|violation| !self.covers(violation))
    }

    /// The entries that the run has seen.
    pub(crate) fn seen(&self) -> Vec<String> {
        self.entries.iter().filter(|(_, seen)| *seen).map(|(entry, _)| entry.clone()).collect()
    }
}

/// Whether an entry is about this rule of this invariant.
pub fn covers(entry: &str, invariant: &str, rule: &str) -> bool {
    match entry.split_once(": ") {
        None => entry == invariant,
        Some((of, known)) => {
            of == invariant && (known == rule || super::has_panics(of) && no_panic::is_same(known, rule))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::invariants::harness::Script;
    use crate::protocol::observation::Observation;

    #[test]
    fn an_entry_is_an_invariant_or_one_rule_of_it() {
        assert!(covers("liveness", "liveness", "any"));
        assert!(covers("liveness: not answered: twice", "liveness", "not answered: twice"));
        assert!(!covers("liveness: not answered", "liveness", "not converged"));
        assert!(!covers("live", "liveness", "any") && !covers("liveness: any", "durability", "any"));
        let (panic, moved) = ("panicked at a/src/b.rs:7: x", "panicked at a/src/b.rs:9: x");
        assert!(covers(&format!("no_panic: {panic}"), "no_panic", moved), "lines move");
    }

    /// One observation breaks two invariants: the known one does not hide the other.
    #[test]
    fn a_known_violation_hides_no_other() {
        let broken = |ignored: &[&str]| {
            let mut script = Script::new();
            script.checkers.ignored.reset(&ignored.iter().map(ToString::to_string).collect::<Vec<_>>());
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
