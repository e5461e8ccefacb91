//! What a command that a report prints takes over from the typed one. Variables and `vopr.toml` reach it by themselves.

use engine::base::text;

pub(super) fn words() -> impl Iterator<Item = String> {
    std::env::args_os().skip(1).map(|it| it.to_string_lossy().into_owned())
}

/// The lists of known bugs. Without them, a run ends at a known bug that it went past.
pub(super) fn known() -> String {
    options(words(), &["--known"])
}

/// All that decides whether a run dies.
pub(super) fn known_and_limits() -> String {
    options(words(), &["--known", "--time-limit", "--memory-limit"])
}

/// The options with these names and their values, each with a space before it.
fn options(mut words: impl Iterator<Item = String>, names: &[&str]) -> String {
    let mut kept = Vec::new();
    while let Some(word) = words.next() {
        if names.contains(&word.as_str()) {
            kept.push(word);
            kept.extend(words.next());
        } else if word.split_once('=').is_some_and(|(name, _)| names.contains(&name)) {
            kept.push(word);
        }
    }
    kept.iter().flat_map(|word| [" ".to_string(), text::quoted(word)]).collect()
}
