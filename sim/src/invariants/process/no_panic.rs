//! No panic: a correct replica never panics, whatever messages it receives and whatever its disk returns.
//!
//! Always owed. Source: this project's first rule (a message that contradicts itself is refused, and costs no more than
//! a lost one). The world catches the panic and constructs the violation with its message; `Checkers` only counts the
//! checks.
//! Not checked: a liar's own panics, and processes that abort without unwinding.

use std::collections::BTreeSet;
use std::sync::Mutex;

use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::invariants::diagnosis;
use crate::invariants::migrate::was_named;
use crate::invariants::support::{Invariant, Violation, kinds, set};
use crate::protocol::observation::MessageKind;

/// The invariant's name.
pub const NAME: &str = "no_panic";
/// Each message that a correct replica receives counts as a check.
const INTERESTS: u128 = kinds::DELIVERED;

/// The invariant; it has no state.
#[derive(Clone, Debug, Default)]
pub(in crate::invariants) struct NoPanic;

impl Invariant for NoPanic {
    const NAME: &'static str = NAME;
    const SENTENCE: &'static str =
        "No panic: a correct replica never panics, whatever messages it receives and whatever its disk returns.";
    const INTERESTS: u128 = INTERESTS;
    const MESSAGES: &'static [MessageKind] = &[];
}

/// The violation for a panic of `replica` with this message, at this place in the source.
pub fn violation(at: Time, event: u64, replica: ReplicaId, words: &str, place: &str) -> Violation {
    Violation {
        invariant: NAME,
        rule: rule(words, place),
        at,
        event,
        replicas: set([replica]),
        expected: "a replica that goes on whatever it receives".to_owned(),
        seen: words.to_owned(),
    }
}

/// The rule that any panic breaks.
pub const ANY: &str = "panicked";
/// No more rules are kept, so that a system which panics everywhere cannot fill the memory.
const RULES_MAX: usize = 1_000;
/// A longer message is cut off, in characters.
const WORDS_MAX: usize = 100;
/// So many characters of a message tell panics apart.
const STABLE_WORDS_MAX: usize = 80;

/// The rule that a panic breaks. Assertions are how Rust code states invariants, so each place with its message is a rule of
/// its own. Numbers in the message depend on the run and are left out.
fn rule(words: &str, place: &str) -> &'static str {
    if place.is_empty() { ANY } else { kept(format!("{ANY} at {place}: {}", message(words))) }
}

/// The same text for the rest of the program, or [`ANY`] if there are too many.
#[doc(hidden)]
pub fn kept(rule: String) -> &'static str {
    static RULES: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let Ok(mut rules) = RULES.lock() else { return ANY };
    match rules.get(rule.as_str()) {
        Some(known) => known,
        None if rules.len() < RULES_MAX => {
            let rule = String::leak(rule);
            rules.insert(rule);
            rule
        }
        None => ANY,
    }
}

/// The first line of a panic's message, without its numbers.
pub fn message(words: &str) -> String {
    let mut message = String::new();
    for symbol in words.lines().next().unwrap_or_default().chars() {
        let symbol = match symbol {
            '0'..='9' => '#',
            ' '..='~' => symbol,
            _ if symbol.is_alphanumeric() => symbol,
            _ => '?',
        };
        if symbol != '#' || !message.ends_with('#') {
            message.push(symbol);
        }
    }
    // Cut last, or the length of a number would move the end.
    message.chars().take(WORDS_MAX).collect()
}

/// The rule of a panic without what changes from build to build: the line, and the version in the name of the crate's folder.
pub fn stable(rule: &str) -> String {
    let (panic, diagnosis) = rule.split_at(diagnosis::split(rule).0.len());
    stable_panic(panic) + diagnosis
}

fn stable_panic(rule: &str) -> String {
    let Some((file, rest)) = rule.split_once(".rs:") else { return rule.to_owned() };
    let words = rest.split_once(": ").filter(|(line, _)| line.parse::<u32>().is_ok());
    let words = words.map_or_else(|| rest.trim_start(), |(_, words)| words);
    // Earlier releases cut the message before they left its numbers out.
    let words: String = words.chars().take(STABLE_WORDS_MAX).collect();
    let words = words.trim_end();
    let Some((folder, below)) = file.split_once("/src/") else { return format!("{file}.rs: {words}") };
    let is_version = |text: &str| text.split_once('.').is_some_and(|(major, _)| major.parse::<u32>().is_ok());
    let version = folder.match_indices('-').map(|(at, _)| at).find(|at| is_version(&folder[at + 1..]));
    format!("{}/src/{below}.rs: {words}", &folder[..version.unwrap_or(folder.len())])
}

/// Whether two rules can be about the same panic. The rule `panicked` has no place, and stands for any panic.
/// If the first rule has no diagnosis, that of the second does not count.
pub fn is_same(one: &str, other: &str) -> bool {
    let other = if diagnosis::split(one).1.is_none() { diagnosis::split(other).0 } else { other };
    one == ANY || other == ANY || stable(one) == stable(other) || was_named(one, other) || was_named(other, one)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_assertion_is_a_rule() {
        let of = |words, place| violation(7, 3, ReplicaId(2), words, place);
        let one = of("index 17 out of 5\nmore", "raft/src/log.rs:12");
        assert_eq!((one.invariant, one.at, one.event), (NAME, 7, 3));
        assert_eq!(one.rule, "panicked at raft/src/log.rs:12: index # out of #");
        assert!(one.replicas.has(ReplicaId(2)) && one.seen.contains("index 17 out of 5"));
        assert_eq!(one.rule, of("index 3 out of 2", "raft/src/log.rs:12").rule);
        let moved = of("index 3 out of 2", "raft/src/log.rs:19").rule;
        assert!(one.rule != moved && is_same(one.rule, moved) && is_same(one.rule, "panicked"));
        assert!(!is_same(one.rule, of("another", "raft/src/log.rs:12").rule));
    }

    #[test]
    fn the_former_name_of_the_ending_of_a_server_still_matches() {
        let matches = |line: &str, error: &str| {
            let former = rule(&format!("a node ended with exit code 1: {line}"), "door/src/system/replica.rs:7");
            is_same(&stable(former), &message(&format!("a node ended with exit code 1{error}")))
        };
        assert!(matches("KeyError: 7", ": KeyError: 8") && matches("log gap", ": raft/src/log.rs: log gap"));
        assert!(matches("\t/a.go:1 +0x2", ": panic: log gap") && matches("bye", ""));
        assert!(!matches("KeyError: 7", ": ValueError: 7"));
    }

    #[test]
    fn a_panic_is_the_same_in_a_published_crate_and_in_its_checkout() {
        let wanted = "panicked at raft-2pc/src/a/log.rs: left: #";
        for place in ["raft-2pc-0.6.0-alpha.3/src/a/log.rs:12", "raft-2pc/src/a/log.rs:7"] {
            assert_eq!(stable(rule("left: 4", place)), wanted);
        }
        assert_eq!(stable(wanted), wanted);
        let long = |number: u64| rule(&format!("{number} {}", "words ".repeat(30)), "a/src/b.rs:1");
        assert_eq!(long(7), long(u64::MAX));
        assert_ne!(stable(rule("left: 4", "raft-2pc/src/a/vote.rs:7")), wanted);
    }
}
