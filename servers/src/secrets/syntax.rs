//! The kinds of texts that may hold credentials, and where their strings and words end.

pub(super) const QUOTES: [char; 2] = ['"', '\''];

/// How a text gives values to names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Syntax {
    /// Source code, in which only a quoted value is a literal.
    Code,
    /// Commands, in which a space ends a value.
    Shell,
    /// Settings, in which a value may reach to the end of its line.
    Settings,
    /// The same in a file that is there to hold credentials.
    Private,
}

/// The content of the string with which a text begins. Its quotes may be escaped, since it is within another string.
pub(super) fn quoted(text: &str) -> Option<&str> {
    let quote = ["\"", "'", "\\\""].into_iter().find(|quote| text.starts_with(quote))?;
    let content = &text[quote.len()..];
    let is_end = |(place, _): &(usize, &str)| !content[..*place].ends_with('\\');
    content.match_indices(quote).find(is_end).map(|(end, _)| &content[..end])
}

/// That, or else the first word of the text.
pub(super) fn word(text: &str) -> &str {
    let ends_word = |symbol: char| symbol.is_whitespace() || "\"'\\;&|,".contains(symbol);
    quoted(text).unwrap_or_else(|| text.split(ends_word).next().unwrap_or(text))
}

/// The quote of the string in which this start of a line ends.
pub(super) fn open_quote(start: &str) -> Option<char> {
    let quotes = start.match_indices(QUOTES).filter(|(place, _)| !start[..*place].ends_with('\\'));
    quotes.flat_map(|(_, quote)| quote.chars()).fold(None, |open, quote| match open {
        None => Some(quote),
        Some(open) => (open != quote).then_some(open),
    })
}
