//! The first line of a finding, which says what happened.
//!
//! A rule cannot do that: it lacks the numbers and is cut to a fixed length, so that all failures of a bug share it.

use sim::invariants::process::{no_panic, property};
use sim::invariants::{diagnosis, number_classes};
use sim::recovery::deadline::DEADLINE_WAS;

use crate::base::format::printable;
use crate::cases::violation::Violation;

/// What happened, with its values, in one line. The violation is in the words of its system.
pub fn headline(violation: &Violation) -> String {
    let rule = diagnosis::split(&violation.rule).0;
    let parts: Vec<_> = violation.seen.split("; ").filter(|part| !part.starts_with(DEADLINE_WAS)).collect();
    let seen = parts.join("; ").split_whitespace().collect::<Vec<_>>().join(" ");
    let place = rule.split(": ").next().filter(|start| start.starts_with(no_panic::ANY));
    // The rule's last word may be cut off.
    let is_said = words(rule).all(|word| words(&seen).any(|said| said.starts_with(word)));
    printable(&match place {
        // The message of a property says what should have been so.
        _ if violation.invariant == property::NAME => {
            let details = if seen == "it does not" { String::new() } else { format!(": {seen}") };
            format!("the assertion \"{rule}\" failed{details}")
        }
        _ if seen.is_empty() => rule.to_string(),
        Some(place) => format!("{place}: {seen}"),
        None if has_numbers(rule) || is_said => seen,
        None => format!("{rule}: {seen}"),
    })
}

/// The rule, unless it quotes the system: it then lacks the numbers, and may be cut off.
pub fn title(violation: &Violation) -> String {
    let is_quotation = has_numbers(&violation.rule) || violation.invariant == no_panic::NAME;
    if is_quotation { headline(violation) } else { printable(&violation.rule) }
}

fn has_numbers(rule: &str) -> bool {
    number_classes::without(rule).contains('#')
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|symbol: char| !symbol.is_alphabetic())
}

/// How the deadline of a stall came about.
pub fn deadline(violation: &Violation) -> Option<String> {
    violation.seen.split("; ").find_map(|part| part.strip_prefix(DEADLINE_WAS)).map(|it| printable(it.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_has_the_values_and_the_end_that_the_rule_lacks_and_says_nothing_twice() {
        let long = "a node ended with exit code 1: Error: the file with the version is corrupted, so that the server cannot \
                    determine the format";
        let cut = no_panic::message(long);
        for (rule, seen, expected) in [
            (&*cut, long, long),
            (
                "AssertionError: lost",
                "the test failed with `AssertionError: lost`",
                "the test failed with `AssertionError: lost`",
            ),
            ("panicked at a.rs:3: op # is\nlost", "op 7 is\n  lost", "panicked at a.rs:3: op 7 is lost"),
            ("an element is lost; diagnosis: a", "it lacks {7}", "an element is lost: it lacks {7}"),
            ("a stall", "no answer; the deadline was 3 s", "a stall: no answer"),
        ] {
            let (invariant, rule, seen) = (String::new(), rule.into(), seen.into());
            let (at, event, replicas) = (0, 0, sim::ReplicaSet(0));
            assert_eq!(
                headline(&Violation { invariant, rule, at, event, replicas, expected: String::new(), seen }),
                expected
            );
        }
    }
}
