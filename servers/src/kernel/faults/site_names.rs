//! The names of sites. They leave out what differs between runs: numbers, times and addresses.
//!
//! Scenario files and failure files have these names, so a change here changes what they mean.

use scenarios::log_lines::{behind_prefix, plain_words};

use crate::kernel::{DATA, TEMPORARY};

/// The most words of a log line in a name.
const WORDS_MAX: usize = 8;
/// The longest word that is taken for the type of a message.
const WORD_MAX: usize = 24;

fn has_digit(word: &str) -> bool {
    word.bytes().any(|byte| byte.is_ascii_digit())
}

/// A path of the disk with `N` for each part that has a digit. `None` for a file of assertions, which is vopr's own, and for one
/// in memory.
pub(in crate::kernel) fn kind_of_file(path: &[u8]) -> Option<String> {
    let path = String::from_utf8_lossy(path);
    if path.strip_prefix(TEMPORARY).is_some_and(|name| name.starts_with("/antithesis-")) || path.starts_with("/dev/shm")
    {
        return None;
    } else if path == DATA {
        return Some("the data folder".into());
    }
    let path = path.strip_prefix(DATA).and_then(|rest| rest.strip_prefix('/')).unwrap_or(&path);
    let parts = path.split_inclusive(|symbol: char| !symbol.is_ascii_alphanumeric());
    let part = |part: &str| {
        let end = part.trim_start_matches(|symbol: char| symbol.is_ascii_alphanumeric());
        if has_digit(part) { format!("N{end}") } else { part.into() }
    };
    Some(format!("`{}`", parts.map(part).collect::<String>()))
}

/// The first words of a log line that have no digit: those of its message, and those with the logger's prefix, which
/// stored plans have. In a structured line, both begin at its message.
pub(in crate::kernel) fn of_line(line: &str) -> Option<[String; 2]> {
    let message = ["\"msg\":", "\"message\":", " msg="].iter().find_map(|key| Some(line.split_once(key)?.1));
    let name = |text| {
        let words: Vec<_> = plain_words(text).take(WORDS_MAX).collect();
        (!words.is_empty()).then(|| format!("the line `{}`", words.join(" ")))
    };
    let whole = name(message.unwrap_or(line))?;
    Some([name(message.unwrap_or_else(|| behind_prefix(line))).unwrap_or_else(|| whole.clone()), whole])
}

/// A send, with the first word of its bytes if they begin like a line of a text protocol.
pub(in crate::kernel) fn of_send(bytes: &[u8]) -> String {
    let bytes = &bytes[..bytes.len().min(WORD_MAX + 1)];
    let length = bytes.iter().take_while(|byte| byte.is_ascii_alphabetic() || b"_-".contains(byte)).count();
    match bytes.get(length) {
        Some(b' ' | b'\n' | b'\r') if length > 1 => format!("the send of `{}`", bytes[..length].escape_ascii()),
        _ => "the send".into(),
    }
}

/// The type of a message of Maelstrom's protocol, and whether it goes to a node. The bytes may be only the beginning of its line.
pub(in crate::kernel) fn of_maelstrom(bytes: &[u8]) -> Option<(String, bool)> {
    let text = String::from_utf8_lossy(bytes);
    let value = |key: &str| text.split_once(key)?.1.trim_start_matches([':', ' ']).strip_prefix('"')?.split('"').next();
    let is_node = |name: &str| name.strip_prefix('n').is_some_and(has_digit);
    Some((value("\"type\"")?.chars().take(WORD_MAX).collect(), value("\"dest\"").is_none_or(is_node)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_that_differ_in_numbers_are_of_one_kind() {
        let kind = |path: &str| kind_of_file(path.as_bytes());
        assert_eq!(kind("/vopr/data/snap/00000a-17.db").unwrap(), "`snap/N-N.db`");
        assert_eq!(kind("/vopr/database").unwrap(), "`/vopr/database`");
        assert_eq!(
            (kind("/vopr/data").unwrap(), kind("/vopr/tmp/antithesis-1.jsonl")),
            ("the data folder".into(), None)
        );
    }

    #[test]
    fn a_line_is_named_by_its_words() {
        let plain = "2000-01-01 00:00:01.5 I | raft: 8e9e05c5 became leader at term 2";
        assert_eq!(of_line(plain).unwrap()[0], "the line `raft became leader at term`");
        assert_eq!(
            of_line(r#"{"level":"info","msg":"saved snapshot","n":3}"#).unwrap()[0],
            "the line `saved snapshot`"
        );
        assert_eq!(of_line("12 34 -"), None);
    }

    #[test]
    fn a_send_is_named_by_the_type_of_its_message_if_that_is_text() {
        assert_eq!([of_send(b"VOTE 3 1\n"), of_send(b"ab\x00\x01")], ["the send of `VOTE`", "the send"]);
        let line = br#"{"src": "n1", "dest": "c4", "body": {"type": "read_ok", "val"#;
        assert_eq!((of_maelstrom(line), of_maelstrom(b"\n")), (Some(("read_ok".into(), false)), None));
    }
}
