//! Keeps the report of a project's suites within the width of a CI log.

use engine::base::terminal;

pub(crate) const COLUMNS: usize = 120;

pub(crate) fn of_table() -> usize {
    terminal::columns().map_or(COLUMNS, usize::from)
}

/// Breaks long lines between words. Indented lines are rows and commands, and stay whole.
pub(crate) fn wrapped(text: &str) -> String {
    let wrap = |line: &str| {
        if line.starts_with(' ') {
            return line.to_string();
        }
        engine::base::text::wrapped(line, textwrap::Options::new(COLUMNS).break_words(false).subsequent_indent("  "))
            .join("\n")
    };
    text.split('\n').map(wrap).collect::<Vec<_>>().join("\n")
}
