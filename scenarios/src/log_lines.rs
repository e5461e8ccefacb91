//! Reads the lines that programs print: which of them report an error, and what stays the same from run to run.

/// The levels of a log that mean an error.
const LEVELS: [&str; 9] = ["ERROR", "ERR", "FATAL", "FTL", "PANIC", "CRITICAL", "CRIT", "SEVERE", "EMERG"];
/// A shorter word of the letters a to f may be English.
const HEX_LETTERS_MIN: usize = 8;
/// A shorter word with several numbers may be a name, such as `x86v2`.
const MIXED_MIN: usize = 7;

/// The error that a line reports, without the time and the process that a log puts before it.
pub fn error_in(line: &str) -> Option<&str> {
    let mut start = 0;
    for piece in line.split_inclusive(|symbol: char| !symbol.is_ascii_alphanumeric() && symbol != '_') {
        let word = piece.trim_end_matches(|symbol: char| !symbol.is_ascii_alphanumeric());
        let (before, after) = (&line[..start], &line[start + word.len()..]);
        start += piece.len();
        let is_field = ["level=", "\"level\":\"", "\"level\": \""].iter().any(|key| before.ends_with(key));
        let is_marked = is_field || after.starts_with([':', ']']);
        let is_level = LEVELS.iter().any(|level| word == *level || is_marked && word.eq_ignore_ascii_case(level));
        let is_class = ["Error", "Exception"].iter().any(|end| word.ends_with(end)) && after.starts_with(": ");
        if is_level || is_class {
            let message = ["\"msg\":\"", "\"message\":\"", "msg=\""].iter().find_map(|key| line.split_once(key));
            let message = message.filter(|_| is_field).and_then(|(_, rest)| rest.split('"').next());
            return Some(message.unwrap_or(line[before.trim_end_matches('[').len()..].trim_end()));
        }
    }
    None
}

/// A message with `#` for each number and each id, and with one item for a list of like items.
pub fn without_ids(message: &str) -> String {
    let mut symbols: Vec<char> = message.chars().map(|it| if it.is_ascii_digit() { '#' } else { it }).collect();
    symbols.dedup_by(|next, last| (*next, *last) == ('#', '#'));
    // The first pass takes a UUID as one word, since a part of it may have no digit.
    let text = mask(&String::from_iter(symbols), "#-", is_hex);
    let is_mixed = |word: &str| word.len() >= MIXED_MIN && word.matches('#').count() > 1;
    without_repeats(&mask(&text, "#", |word| is_hex(word) || is_mixed(word)))
}

fn is_hex(word: &str) -> bool {
    let digits = word.strip_prefix("#x").unwrap_or(word);
    digits.chars().all(|symbol| symbol.is_ascii_hexdigit() || "#-".contains(symbol))
        && (word.contains('#') || word.len() >= HEX_LETTERS_MIN && !word.contains('-'))
}

/// Replaces each word that is an id. Words consist of letters and of these `signs`.
fn mask(text: &str, signs: &str, is_id: impl Fn(&str) -> bool) -> String {
    let ends_word = |symbol: char| !symbol.is_alphabetic() && !signs.contains(symbol);
    let mut masked = String::new();
    for piece in text.split_inclusive(ends_word) {
        let word = piece.trim_end_matches(ends_word);
        // An id may follow a name, as in `order-7f-ab`.
        let mut starts = std::iter::once(0).chain(word.match_indices('-').map(|(at, _)| at + 1));
        match starts.find(|start| is_id(&word[*start..])) {
            Some(start) => masked.extend([&word[..start], "#", &piece[word.len()..]]),
            None => masked.push_str(piece),
        }
    }
    masked
}

fn without_repeats(text: &str) -> String {
    let mut short = String::new();
    for piece in text.split_inclusive(['[', ']', '{', '}']) {
        let list = piece.trim_end_matches(['[', ']', '{', '}']);
        let separator = [", ", ","].into_iter().find(|it| list.contains(it)).unwrap_or(" ");
        let mut items: Vec<&str> = list.split(separator).collect();
        items.dedup_by(|next, last| next == last && last.contains('#'));
        match short.chars().last() {
            // The line was cut off inside of the list.
            Some(open @ ('[' | '{')) if list == piece && items.len() <= 2 && items[0].contains('#') => {
                short.extend([items[0], if open == '[' { "]" } else { "}" }]);
            }
            Some('[' | '{') => short.extend([&items.join(separator), &piece[list.len()..]]),
            _ => short.push_str(piece),
        }
    }
    short
}

/// A failed comparison with `#` for each quoted text. Other messages keep theirs, which are mostly names.
pub fn without_operands(message: &str) -> String {
    if ![" == ", " != "]
        .iter()
        .any(|operator| ['\'', '"'].iter().any(|it| message.contains(&format!("{it}{operator}"))))
    {
        return message.into();
    }
    let (mut plain, mut rest) = (String::new(), message);
    while let Some(at) = rest.find(['\'', '"']) {
        let (before, quote, after) = (&rest[..at], &rest[at..=at], &rest[at + 1..]);
        let is_apostrophe = before.trim_end_matches('b').ends_with(char::is_alphanumeric);
        plain.extend(if is_apostrophe { [before, quote] } else { [before, "#"] });
        rest = if is_apostrophe { after } else { after.split_once(quote).map_or("", |(_, rest)| rest) };
    }
    plain + rest
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_is_found_behind_its_time() {
        for (line, error) in [
            ("2023-11-14 22:13:20 UTC [7] ERROR:  no table", "ERROR:  no table"),
            ("22:13 [error] no table", "[error] no table"),
            ("tool: error: no table", "error: no table"),
            ("{\"level\":\"error\",\"ts\":1,\"msg\":\"no table\"}", "no table"),
            ("t=1 level=error msg=\"no table\" id=7", "no table"),
            ("sqlite3.OperationalError: no table", "OperationalError: no table"),
        ] {
            assert_eq!(error_in(line), Some(error));
        }
        for line in ["0 errors", "no error so far", "ON_ERROR_STOP=1", "    except OSError:", "größer → als"] {
            assert_eq!(error_in(line), None, "{line}");
        }
    }

    #[test]
    fn ids_and_the_length_of_a_list_are_left_out() {
        for (message, stable) in [
            ("lost ['a1f22b3cbf4e5', '77ab01']", "lost ['#']"),
            ("lost ['a#f#b#cbf#e#']", "lost ['#']"),
            ("lost [1, 2, 3", "lost [#]"),
            ("lost [1 2 3] of {4,5}", "lost [#] of {#}"),
            ("order-6f1e2d3c-abcd-4e5f-8a9b-0c1d2e3f4a5b is lost", "order-# is lost"),
            ("job_01HV7ZK3QW at 0x7ffe, -3", "job_# at #, #"),
            ("a bad sha256 in the facade of größe", "a bad sha# in the facade of größe"),
        ] {
            assert_eq!((&*without_ids(message), &*without_ids(stable)), (stable, stable));
        }
    }
}
