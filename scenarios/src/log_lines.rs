//! Reads the lines that programs print: which of them report an error, and what stays the same from run to run.

use sim::invariants::number_classes::{MORE, stands_alone};
use sim::invariants::process::no_panic;

/// Keeps the place of a number while others become `#`. It counts as a letter, and no program prints it.
const MARK: &str = "\u{2183}";
/// The levels of a log that mean an error.
const LEVELS: [&str; 9] = ["ERROR", "ERR", "FATAL", "FTL", "PANIC", "CRITICAL", "CRIT", "SEVERE", "EMERG"];
/// A shorter prefix leaves enough room for the message in the name of a site.
const PREFIX_WORDS_MIN: usize = 5;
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

/// The message of a line, if its logger puts several words before it: a level, a thread, the name of a class.
pub fn behind_prefix(line: &str) -> &str {
    const PLAIN_WORDS: &str = "TRACE DEBUG INFO NOTICE WARN WARNING ERROR FATAL UTC AM PM";
    let (mut rest, mut depth) = (line.trim_start(), 0_usize);
    while let Some((word, after)) = rest.split_once(char::is_whitespace) {
        let bare = word.trim_matches(|it: char| !it.is_alphanumeric());
        let is_name = bare.contains(['.', '/', ':', '@', '=']) || bare.contains(|it: char| it.is_ascii_digit());
        let is_plain = bare.is_empty() || PLAIN_WORDS.split(' ').any(|it| it.eq_ignore_ascii_case(bare));
        if depth == 0 && !word.starts_with('[') && !is_name && !is_plain {
            break;
        }
        depth = (depth + word.matches('[').count()).saturating_sub(word.matches(']').count());
        rest = after.trim_start();
    }
    if plain_words(&line[..line.len() - rest.len()]).count() >= PREFIX_WORDS_MIN { rest } else { line }
}

/// The words of a line that have no digit.
pub fn plain_words(line: &str) -> impl Iterator<Item = &str> {
    let words = line.split(|symbol: char| !symbol.is_ascii_alphanumeric() && symbol != '_');
    words.filter(|word| word.len() > 1 && !word.contains(|it: char| it.is_ascii_digit()))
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

/// What tells the bug behind a message: its start, [without ids](without_ids), and with the [class](sim::invariants::number_classes) of
/// each number that stands alone. "Booked 2 times" and "booked 0 times" are two bugs.
pub fn signature(message: &str) -> String {
    let message = message.lines().next().unwrap_or_default();
    let (mut marked, mut classes, mut depth) = (String::new(), Vec::new(), 0_usize);
    let mut start = 0;
    for piece in message.as_bytes().chunk_by(|one, next| one.is_ascii_digit() == next.is_ascii_digit()) {
        let (before, rest) = message.split_at(start);
        let (piece, after) = rest.split_at(piece.len());
        start += piece.len();
        let is_number = piece.starts_with(|it: char| it.is_ascii_digit());
        // The items of a list are ids, and vopr's own words tell no bugs apart.
        if is_number && depth == 0 && stands_alone(before, after) && !before.ends_with("exit code ") {
            classes.push(if ["0", "1"].contains(&piece) { piece } else { MORE });
            marked.push_str(MARK);
        } else {
            depth = (depth + piece.matches(['[', '{']).count()).saturating_sub(piece.matches([']', '}']).count());
            marked.push_str(piece);
        }
    }
    let mut classes = classes.into_iter();
    let with_class = |part: &str| part.replace(MARK, classes.next().unwrap_or("#"));
    no_panic::message(&without_ids(&marked)).split_inclusive(MARK).map(with_class).collect()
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
    fn only_a_long_prefix_is_left_out() {
        for prefix in [
            "12:00:00,001 INFO [main worker pool] org.example.store.PeerState - ",
            "2027-01-08 12:00:00 [myid:1] - WARN  [QuorumPeer[myid=1](plain=disabled):o.a.z.s.q.Learner@12] - ",
            "2027-01-08T12:00:00Z  INFO store::server::quorum::peer: ",
        ] {
            assert_eq!(behind_prefix(&format!("{prefix}Truncating the log")), "Truncating the log");
        }
        assert_eq!(behind_prefix("12:00 INFO raft: became leader"), "12:00 INFO raft: became leader");
    }

    #[test]
    fn a_number_that_stands_alone_keeps_its_class() {
        for (message, expected) in [
            ("pay-7 was booked 0 times", "pay-# was booked 0 times"),
            ("count=1, not 20 (of 3).", "count=1, not N (of N)."),
            ("exit code 1: lost [1, 2, 3] at 12:00:01 after 1.5 s", "exit code #: lost [#] at #:#:# after #.# s"),
        ] {
            assert_eq!(signature(message), expected);
            assert_eq!(sim::invariants::number_classes::without(expected), no_panic::message(&without_ids(message)));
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
