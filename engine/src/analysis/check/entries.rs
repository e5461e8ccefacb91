//! Splits a history file into its entries, whatever its notation is.
//!
//! The first character tells maps from the lines of a log. The first key of each map tells JSON from EDN.

use std::fmt::{self, Formatter};

use serde::de::{Deserializer, Error, MapAccess, Visitor};
use serde_json::{Map, Value};

use super::source::{Parsed, Problem, Source};

/// Takes the fields of an entry, and the line in which it begins. The error says what is wrong with the entry.
pub(super) type Take<'a> = dyn FnMut(Map<String, Value>, u64) -> Result<(), String> + 'a;

/// Passes each entry to `take`. Returns the number of lines of a log that are not entries.
pub(super) fn read(source: &mut Source<'_>, take: &mut Take<'_>) -> Parsed<u64> {
    match source.skip_blanks()? {
        Some(b'[' | b'(' | b'{' | b'#') => maps(source, take).map(|()| 0),
        _ => log(source, take),
    }
}

/// Maps one after the other, in one vector or list or without one.
fn maps(source: &mut Source<'_>, take: &mut Take<'_>) -> Parsed<()> {
    let end = match source.peek()? {
        Some(b'[') => Some(b']'),
        Some(b'(') => Some(b')'),
        _ => None,
    };
    let first_line = source.line;
    if end.is_some() {
        source.next()?;
    }
    loop {
        let next = source.skip_blanks()?;
        source.begin_entry();
        let entry = match next {
            _ if next == end => break,
            None => return Err(source.mistake(format!("the file ends inside the list of line {first_line}"))),
            Some(b'{') => {
                source.next()?;
                Some(if source.skip_blanks()? == Some(b'"') { json(source)? } else { source.map(0)? })
            }
            Some(_) => source.element(0)?,
        };
        let taken = match entry {
            None => Ok(()),
            Some(Value::Object(fields)) => take(fields, source.entry_line),
            Some(other) => {
                Err(format!("an entry has to be a map, and this is `{}`", super::quoted(&other.to_string())))
            }
        };
        taken.map_err(|mistake| Problem::Line(source.entry_line, mistake))?;
    }
    source.next()?;
    source.skip_blanks()?.map_or(Ok(()), |_| Err(source.mistake("the file goes on after the end of the history")))
}

/// The rest of a JSON object, after its `{`.
fn json(source: &mut Source<'_>) -> Parsed<Value> {
    let first_line = source.line;
    let (mut bytes, mut depth) = (vec![b'{'], 1_u64);
    let (mut is_string, mut is_escaped) = (false, false);
    while depth > 0 {
        let byte = source.next()?.ok_or_else(|| source.cut_off())?;
        bytes.push(byte);
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' if is_string => is_escaped = true,
            b'"' => is_string = !is_string,
            // No string has a line break, so the parser will name the mistake.
            b'\n' if is_string => break,
            b'{' if !is_string => depth += 1,
            b'}' if !is_string => depth -= 1,
            _ => {}
        }
    }
    serde_json::Deserializer::from_slice(&bytes).deserialize_map(Fields).map_err(|error| {
        let text = error.to_string();
        let what = text.split(" at line ").next().unwrap_or_default();
        // An error at a line break has column 0 of the next line.
        let line = (error.line() as u64).saturating_sub(1 + u64::from(error.column() == 0));
        Problem::Line(first_line + line, format!("malformed JSON: {what}"))
    })
}

/// Reads the fields of a JSON object. `Value` would silently drop the first of two equal keys.
struct Fields;

impl<'de> Visitor<'de> for Fields {
    type Value = Value;

    fn expecting(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some((key, value)) = object.next_entry::<String, Value>()? {
            if fields.contains_key(&key) {
                return Err(Error::custom(format!("the entry has the key `{}` twice", super::quoted(&key))));
            }
            fields.insert(key, value);
        }
        Ok(Value::Object(fields))
    }
}

/// The lines of Jepsen's `history.txt`, or those of its log, where the name of a logger precedes the same columns.
fn log(source: &mut Source<'_>, take: &mut Take<'_>) -> Parsed<u64> {
    let (mut bytes, mut others) = (Vec::new(), 0);
    let (mut first_other, mut has_loggers) = (None, false);
    // Whether the last entry has the text of an error, which may go on in the next lines.
    let mut is_in_error = false;
    while source.skip_blanks()?.is_some() {
        source.begin_entry();
        bytes.clear();
        source.take_while(&mut bytes, |byte| !matches!(byte, b'\n' | b'\r'))?;
        let line = source.entry_line;
        // A log also has results that span several lines, and only their first line names the logger.
        let Some(start) = start_of_columns(&bytes).filter(|start| *start > 0 || !has_loggers) else {
            if resembles_an_entry(&bytes) {
                return Err(Problem::Line(line, "this looks like an entry, but does not begin like one".into()));
            }
            others += 1;
            first_other = first_other.or((!is_in_error).then_some(line));
            continue;
        };
        has_loggers |= start > 0;
        let fields = columns(&bytes[start..]).map_err(|problem| match problem {
            Problem::Line(_, what) => format!("{what}; a line has a process, a type, a function and a value"),
            Problem::Io(error) => error.to_string(),
        });
        let (fields, rest) = fields.map_err(|mistake| Problem::Line(line, mistake))?;
        if resembles_an_entry(&rest) {
            return Err(Problem::Line(line, "the line has a second entry".into()));
        }
        is_in_error = !rest.trim_ascii().is_empty() && (fields["type"] == "info" || fields["type"] == "fail");
        take(fields, line).map_err(|mistake| Problem::Line(line, mistake))?;
    }
    // Only a log has other lines between its entries.
    match first_other.filter(|_| !has_loggers) {
        Some(line) => Err(Problem::Line(line, "this is not an entry of a history in EDN, JSON or Jepsen's log".into())),
        None => Ok(others),
    }
}

/// Whether a text has the type and the function of an entry, at its beginning or after a process.
fn resembles_an_entry(text: &[u8]) -> bool {
    let words: Vec<&[u8]> = text.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()).collect();
    words.windows(2).enumerate().any(|(place, pair)| {
        matches!(pair[0].strip_prefix(b":").unwrap_or(pair[0]), b"invoke" | b"ok" | b"fail" | b"info")
            && pair[1].starts_with(b":")
            && (place == 0 || words[place - 1].iter().any(u8::is_ascii_digit))
    })
}

/// The offset of the process in a line that is an entry.
fn start_of_columns(line: &[u8]) -> Option<usize> {
    let words = line.split(u8::is_ascii_whitespace).scan(0, |offset, word| {
        let start = std::mem::replace(offset, *offset + word.len() + 1);
        Some((start, word))
    });
    let mut words = words.filter(|(_, word)| !matches!(word, [] | [b'-'])).peekable();
    let mut may_begin = true;
    while let Some((start, word)) = words.next() {
        let is_process = word == b":nemesis" || word.iter().all(u8::is_ascii_digit);
        if may_begin && is_process && words.peek().map_or(start > 0, |(_, kind)| kind.starts_with(b":")) {
            return Some(start);
        }
        may_begin = word.starts_with(b"jepsen.");
    }
    None
}

/// The four columns of a line, and the rest. A fifth column has the text of an error, which is not EDN.
fn columns(line: &[u8]) -> Parsed<(Map<String, Value>, Vec<u8>)> {
    let mut source = Source::of_line(line);
    let mut fields = Map::new();
    for name in ["process", "type", "f", "value"] {
        fields.insert(name.to_string(), source.value(1)?);
    }
    let mut rest = Vec::new();
    source.take_while(&mut rest, |_| true)?;
    Ok((fields, rest))
}
