//! Recognizes the random words in the names of temporary files, so that all of them are one site.
//!
//! One random word in thirty looks like a chosen one. So a disk remembers between which texts it has had a random word of
//! which length, and takes each such word for random.

use std::collections::BTreeSet;

use super::site_names::kind_of_file;

const LENGTH_MIN: usize = 6;
const SHAPES_MAX: usize = 256;

fn is_in_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}

fn looks_random(word: &[u8]) -> bool {
    let is_mixed = |part: &[u8]| {
        let count = |is: fn(&u8) -> bool| part.iter().filter(|byte| is(byte)).count();
        let pairs = |is: fn(u8, u8) -> bool| part.windows(2).filter(|pair| is(pair[0], pair[1])).count();
        // `WiredTiger` has few capitals, each of which begins a syllable.
        let has_odd_capitals = count(u8::is_ascii_lowercase) > 0 && 3 * count(u8::is_ascii_uppercase) >= part.len();
        let inner_digits = pairs(|one, next| one.is_ascii_digit() && next.is_ascii_alphabetic());
        let is_consonant = |byte: &u8| byte.is_ascii_alphabetic() && !b"aeiouy".contains(&byte.to_ascii_lowercase());
        let is_unspeakable = part.windows(6).any(|run| run.iter().all(is_consonant));
        // A number has its `N`, in any base up to 16.
        part.len() >= LENGTH_MIN
            && count(|byte| !byte.is_ascii_hexdigit() && *byte != b'x') > 0
            && (has_odd_capitals || inner_digits > 1 || is_unspeakable)
    };
    // As the `tempfile` of Rust and that of Python make them.
    let is_temporary = word.len() == 9 && word.iter().any(u8::is_ascii_uppercase) || word.len() == 11;
    is_temporary && word.starts_with(b"tmp") || word.split(|byte| *byte == b'_').any(is_mixed)
}

/// The kind of a file with `*` for each random word, if it has one. `is_exclusive` says that it is created as by
/// `mkstemp`.
pub(in crate::kernel) fn kind_of(
    path: &[u8],
    is_exclusive: bool,
    shapes: &mut BTreeSet<(String, usize)>,
) -> Option<String> {
    let (mut general, mut rest) = (Vec::new(), path);
    for word in path.chunk_by(|one, next| is_in_word(*one) == is_in_word(*next)) {
        rest = &rest[word.len()..];
        let is_new = word.len() >= LENGTH_MIN && looks_random(word)
            || is_exclusive && rest.is_empty() && word.len() == LENGTH_MIN && !general.ends_with(b"/");
        if is_new || shapes.iter().any(|(_, length)| *length == word.len()) {
            let end = rest.split(|byte| *byte == b'/').next()?;
            let shape = (kind_of_file(&[&general, &b"*"[..], end].concat())?, word.len());
            if is_new || shapes.contains(&shape) {
                shapes.extend((shapes.len() < SHAPES_MAX).then_some(shape));
                general.push(b'*');
                continue;
            }
        }
        general.extend(word);
    }
    (general != path).then(|| kind_of_file(&general))?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_words_become_a_star_and_chosen_ones_stay() {
        let mut shapes = BTreeSet::new();
        for (name, kind) in [
            ("new.abcdef", ""),
            ("new.aXbQzr", "`new.*`"),
            ("new.abcdef", "`new.*`"),
            ("new.abcde7", "`new.*`"),
            ("tmpa_bcedif/7.log", "`*/N.log`"),
            (".tmpKewCrm", "`.*`"),
            ("state-k3j9xa_q.json", "`state-*.json`"),
            ("WiredTiger.turtle", ""),
            ("MANIFEST-000004", ""),
            ("wal/00000a1b2c-000000ff.wal", ""),
            ("pg_logical/replorigin_checkpoint.sqlite3", ""),
        ] {
            let path = format!("/vopr/data/{name}");
            assert_eq!(kind_of(path.as_bytes(), false, &mut shapes).unwrap_or_default(), kind, "{name}");
        }
    }
}
