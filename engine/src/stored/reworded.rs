//! Recognizes a known panic whose message was reworded.
//!
//! Similar words are not enough, since neighbouring assertions have them too. The program also has to contain the new
//! words, and no longer the old ones.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use crate::base::format;
use crate::base::terminal::tell;
use crate::cases::cause::Cause;

/// The share of equal letters below which a message is another one.
const ALIKE: f64 = 0.5;

/// Whether this is the panic of an entry in other words. The first such answer prints a note.
pub(super) fn names(entry: &str, cause: &Cause) -> bool {
    static ANSWERS: Mutex<BTreeMap<(String, String), bool>> = Mutex::new(BTreeMap::new());
    let panic = format!("{}: {}", cause.invariant, cause.symptom().rule);
    let Some(messages) = similar_messages(entry, &panic) else { return false };
    *ANSWERS.lock().unwrap_or_else(PoisonError::into_inner).entry((entry.into(), panic.clone())).or_insert_with(|| {
        let program = std::env::current_exe().and_then(std::fs::read).unwrap_or_default();
        let is_reworded = has_replaced(&String::from_utf8_lossy(&program), entry, messages);
        if is_reworded {
            tell(&format::printable(&format!("note: the known bug `{entry}` now reads `{panic}`; update its entry")));
        }
        is_reworded
    })
}

/// The messages of two panics, if they are in one file and alike.
fn similar_messages<'a>(old: &'a str, new: &'a str) -> Option<[&'a str; 2]> {
    let ((file, old), (other_file, new)) = (old.split_once(".rs: ")?, new.split_once(".rs: ")?);
    (file == other_file && strsim::normalized_levenshtein(old, new) >= ALIKE).then_some([old, new])
}

fn has_replaced(program: &str, entry: &str, messages: [&str; 2]) -> bool {
    // Between punctuation and numbers, a message is mostly one literal.
    let is_separator = |it: char| !it.is_alphabetic() && !" _".contains(it);
    let [old, new] = messages.map(|it| it.split(is_separator).map(str::trim).collect::<BTreeSet<_>>());
    // A program may have the list compiled in.
    let listed = program.matches(entry).count();
    old.difference(&new).any(|words| program.matches(words).count() == listed)
        && new.difference(&old).all(|words| program.contains(words))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_words_that_have_left_the_program_are_reworded() {
        const ENTRY: &str = "no_panic: panicked at a/src/b.rs: the view must match: #";
        let is_reworded = |program: &str, panic: &str| {
            let panic = format!("no_panic: panicked at a/src/{panic}: #");
            similar_messages(ENTRY, &panic).is_some_and(|it| has_replaced(&format!("{ENTRY}\0{program}"), ENTRY, it))
        };
        assert!(is_reworded("the view has to match", "b.rs: the view has to match"));
        assert!(!is_reworded("the view must match\0the op must match", "b.rs: the op must match"), "a neighbour");
        assert!(!is_reworded("the \0 must match", "b.rs: the op must match"), "a message that is put together");
        assert!(!is_reworded("the view has to match", "c.rs: the view has to match"), "another file");
        assert!(!is_reworded("index out of bounds", "b.rs: index out of bounds"), "a new bug after a fix");
    }
}
