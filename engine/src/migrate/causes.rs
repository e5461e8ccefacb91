//! The names that earlier releases gave to the end of a process. They had the letters of its ids, and each item of its lists.

use scenarios::described::MASK;
use scenarios::log_lines::{without_ids, without_operands};
use scenarios::remarks::CRASH_IN;
use sim::invariants::process::no_panic;
use sim::invariants::{diagnosis, ignored, number_classes};

const FINAL: &str = "the final command ended with ";
const STARTS: [&str; 3] = ["a node ended with ", "a sidecar ended with ", FINAL];
/// A rule was cut off after so many characters.
const LETTERS_MAX: usize = 100;

fn is_ending(rule: &str) -> bool {
    STARTS.iter().any(|start| rule.starts_with(start))
}

/// The name of the test and its error, if the rule has them.
fn failed_test(rule: &str) -> Option<(&str, &str)> {
    rule.strip_prefix('`')?.split_once("` failed with ")
}

/// A failed test was named by its exit code, by its error or the start of that, or in Go by its heading.
fn names_failed_test(former: &str, name: &str, error: &str) -> bool {
    match former.strip_prefix("the test ended with exit code #") {
        Some("") => !error.contains("Assertion"),
        Some(rest) => rest.split_once(": ").is_some_and(|(_, start)| error.contains(start.trim_end_matches("..."))),
        None => {
            [error, error.trim_start_matches("AssertionError: ")].contains(&former)
                || former.starts_with(&format!("--- FAIL: {name} "))
        }
    }
}

/// The rule without the function that has crashed, if that follows a logged error in its diagnosis.
pub(crate) fn without_function(rule: &str) -> Option<&str> {
    rule.split_once(CRASH_IN)?.0.strip_suffix("; ")
}

/// Whether a former name is this rule with a word in the place of each [`MASK`]. Either may have been cut off.
fn has_credentials(former: &str, rule: &str) -> bool {
    let Some((start, masked)) = rule.split_once(MASK) else { return false };
    let Some(mut rest) = former.strip_prefix(start) else { return false };
    let [is_former_cut, is_cut] = [former, rule].map(|it| it.chars().count() >= LETTERS_MAX - 1);
    for piece in masked.split(MASK) {
        let word = rest.find(' ').unwrap_or(rest.len());
        // The longest credential that fits. The text ends within the piece only if it was cut off.
        let fits = |length: &usize| {
            let after = &rest[*length..];
            after.starts_with(piece) || is_former_cut && piece.starts_with(after)
        };
        let lengths = || (1..=word).rev().filter(|length| rest.is_char_boundary(*length));
        let Some(length) = lengths().find(fits) else { return is_former_cut && rest.is_empty() };
        rest = rest[length..].strip_prefix(piece).unwrap_or_default();
    }
    rest.is_empty() || is_cut
}

/// Whether a stored `invariant: rule` is a former name of this rule.
pub(crate) fn covers(entry: &str, invariant: &str, rule: &str) -> bool {
    // No former name has the class of a number.
    number_classes::without(entry) == entry && covers_words(entry, invariant, &number_classes::without(rule))
}

fn covers_words(entry: &str, invariant: &str, rule: &str) -> bool {
    if let (Some((diagnosis::NAME, former)), Some(found)) = (entry.split_once(": "), diagnosis::split(rule).1) {
        return has_credentials(former, found)
            || without_function(rule).is_some_and(|it| ignored::covers(entry, invariant, it));
    }
    let former = entry.strip_prefix(invariant).and_then(|rest| rest.strip_prefix(": ")).map(without_operands);
    if former.as_deref().is_some_and(|former| former == rule || has_credentials(former, rule)) {
        return true;
    } else if let Some((name, error)) = failed_test(rule) {
        return former.is_some_and(|former| names_failed_test(&former, name, error));
    }
    if without_function(rule).is_some_and(|former| ignored::covers(entry, invariant, former)) {
        return true;
    }
    let Some((_, former)) = entry.split_once(": ").filter(|(of, _)| *of == invariant && is_ending(rule)) else {
        return false;
    };
    // Without its ids, more of a long message fits. The cut may have split a word, and a list loses a space at its end.
    let is_cut = former.chars().count() >= LETTERS_MAX - 1;
    let start = without_ids(former.trim_end_matches(|symbol: char| symbol.is_alphabetic() || "#-".contains(symbol)));
    ignored::covers(&without_ids(entry), invariant, rule)
        || is_cut && rule.starts_with(start.trim_end_matches([']', '}']))
}

/// The rule that an earlier release saw in this run. A list may name its cause by the id, which no text can be compared with.
pub(crate) fn former_rule(outcome: &sim::Outcome) -> Option<String> {
    let sim::Verdict::Violated(violation) = &outcome.verdict else { return None };
    if let Some((_, error)) = failed_test(violation.rule) {
        return Some(number_classes::without(error).into());
    }
    let words = || violation.seen.replacen("the last attempt of `final` ended with ", FINAL, 1);
    is_ending(violation.rule).then(|| no_panic::message(&words()))
}

/// The rule of a failed comparison with its values, as 0.6.0 had it. Only its id needs that.
pub(crate) fn with_operands(violation: &sim::Violation) -> Option<String> {
    let (error, _) = violation.seen.split_once(" failed with `")?.1.rsplit_once('`')?;
    let error = no_panic::message(&without_ids(error));
    let of_test = failed_test(violation.rule).map(|(name, _)| format!("`{name}` failed with {}", error.trim_end()));
    let rule = number_classes::without(violation.rule);
    Some(of_test.unwrap_or(error)).filter(|it| *it != rule && without_operands(it) == rule)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_former_names_of_a_failed_test_cover_its_error_and_no_other() {
        for (former, error) in [
            ("the test ended with exit code #; diagnosis: TypeError: cannot u...", "TypeError: cannot unpack"),
            ("the test ended with exit code #: KeyError: #", "KeyError: #"),
            ("assert # == #", "AssertionError: assert # == #"),
        ] {
            let is_covered = |error| covers(&format!("test: {former}"), "test", &format!("`a` failed with {error}"));
            assert!(is_covered(error) && !is_covered("AssertionError: lost"), "{former}");
        }
    }

    #[test]
    fn a_former_name_with_a_password_covers_the_masked_error_and_no_other() {
        let is_covered = |former: &str, rule| covers(&format!("no_panic: {former}"), "no_panic", rule);
        assert!(is_covered("cannot reach db://app:hunter#@db/shop", "cannot reach db://app:***@db/shop"));
        assert!(!is_covered("cannot reach db://app:hunter#@db/shop", "cannot reach db://app:***@db/bank"));
        assert!(!is_covered("bad token and lost data", "bad ***"));
        let long = format!("key {}", "Q".repeat(96));
        assert!(is_covered(&long, "key *** is refused") && !is_covered(&long[..50], "key *** is refused"));
    }

    #[test]
    fn a_comparison_is_covered_by_its_former_name_with_any_values() {
        let rule = without_operands(r#"AssertionError: the user's b'h' != "it's" here"#);
        assert_eq!(rule, "AssertionError: the user's b# != # here");
        assert!(covers("test: AssertionError: the user's b'he' != 'x' here", "test", &rule));
        assert!(!covers("test: AssertionError: the order's b'he' != 'x' here", "test", &rule));
        assert_eq!(without_operands("KeyError: 'user'"), "KeyError: 'user'");
    }

    #[test]
    fn a_former_name_covers_its_error_wherever_it_was_cut_and_no_other_error() {
        for padding in 0..70 {
            let words =
                format!("{FINAL}exit code 1: E: {} lost ['a1f2b3c', 'ab4e'] of ab12cd34ef", "x".repeat(padding));
            let entry = format!("final_check: {}", no_panic::message(&words));
            let is_covered = |words: &str| covers(entry.trim(), "final_check", &no_panic::message(&without_ids(words)));
            assert!(is_covered(&words) && !is_covered(&words.replace("E:", "F:")), "{entry}");
        }
    }
}
