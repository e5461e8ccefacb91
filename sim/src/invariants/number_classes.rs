//! The numbers in a rule that quotes a program. One that stands alone has its class: `0`, `1`, or `N` for more. Any
//! other is an id, and has become `#`. In an entry of a list, `#` stands for all of them.

use std::borrow::Cow;

/// The class of the numbers above 1.
pub const MORE: &str = "N";

/// Whether the text between these two stands alone.
pub fn stands_alone(before: &str, after: &str) -> bool {
    let rest = after.strip_prefix([',', '.', ';', ':', ')', '!']).unwrap_or(after);
    (before.is_empty() || before.ends_with([' ', '=']))
        && (rest.is_empty() || rest.starts_with([' ', ',']) || rest == ".")
}

/// The places of the ids and the classes in a text, each with whether it is a class.
fn places(text: &str) -> impl Iterator<Item = (usize, bool)> {
    let found = text.match_indices(['#', '0', '1', 'N']).map(|(at, it)| (at, it != "#"));
    found.filter(|&(at, is_class)| !is_class || stands_alone(&text[..at], &text[at + 1..]))
}

/// The rule with `#` for each class in whose place the entry has one, or has ended.
pub fn as_in<'a>(rule: &'a str, entry: &str) -> Cow<'a, str> {
    let (mut of_entry, mut general) = (places(entry), Cow::from(rule));
    for (at, is_class) in places(rule) {
        if of_entry.next().is_none_or(|(_, is_own_class)| !is_own_class) && is_class {
            general.to_mut().replace_range(at..=at, "#");
        }
    }
    general
}

/// The rule with `#` for each class.
pub fn without(rule: &str) -> Cow<'_, str> {
    as_in(rule, "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_decides_which_classes_count() {
        let rule = "order 1 of pay-# was booked N times, not 0.";
        assert_eq!(without(rule), "order # of pay-# was booked # times, not #.");
        assert_eq!(as_in(rule, "order # of pay-# was booked 0 times, not 0."), rule.replace('1', "#"));
        assert_eq!(without("No 0x1 at a.rs:1: N/A"), "No 0x1 at a.rs:1: N/A");
    }
}
