//! Reads one value of EDN, as Clojure prints it, and returns it as JSON.
//!
//! Keywords, symbols and characters become strings. Lists and sets become arrays. A tag is dropped, so a record becomes its map.
//! The published EDN crates need the whole text in memory, and refuse some of what Clojure prints, such as `\u` escapes.

use serde_json::{Map, Value};

use super::source::{Parsed, Problem, Source};

/// The maximum depth of nested values.
const DEPTH_MAX: usize = 100;

fn is_blank(byte: u8) -> bool {
    byte.is_ascii_whitespace() || byte == b','
}

fn is_of_a_word(byte: u8) -> bool {
    byte > b' ' && !matches!(byte, b',' | b'(' | b')' | b'[' | b']' | b'{' | b'}' | b'"' | b';')
}

impl Source<'_> {
    /// Skips white space, commas and comments. Returns the next byte, and leaves it in the stream.
    pub(super) fn skip_blanks(&mut self) -> Parsed<Option<u8>> {
        let mut is_comment = false;
        while let Some(byte) = self.peek()? {
            is_comment = byte == b';' || is_comment && !matches!(byte, b'\n' | b'\r');
            if !is_comment && !is_blank(byte) {
                return Ok(Some(byte));
            }
            self.next()?;
        }
        Ok(None)
    }

    /// The next value.
    pub(super) fn value(&mut self, depth: usize) -> Parsed<Value> {
        loop {
            if let Some(value) = self.element(depth)? {
                return Ok(value);
            }
        }
    }

    /// The next value, or `None` if `#_` discards it.
    pub(super) fn element(&mut self, depth: usize) -> Parsed<Option<Value>> {
        if depth > DEPTH_MAX {
            return Err(self.mistake(format!("values are nested more than {DEPTH_MAX} deep")));
        }
        let first = self.skip_blanks()?.ok_or_else(|| self.cut_off())?;
        self.next()?;
        Ok(Some(match first {
            b'[' => Value::Array(self.elements(b']', depth)?),
            b'(' => Value::Array(self.elements(b')', depth)?),
            b'{' => self.map(depth)?,
            b'"' => Value::String(self.string(false)?),
            b':' => Value::String(self.word(&[])?),
            b'\\' => {
                let first = self.next()?.ok_or_else(|| self.cut_off())?;
                Value::String(self.word(&[first])?)
            }
            b'#' => return self.tagged(depth),
            _ if is_of_a_word(first) => atom(self.word(&[first])?),
            _ => return Err(self.mistake(format!("unexpected `{}`", first.escape_ascii()))),
        }))
    }

    /// What follows a `#`.
    fn tagged(&mut self, depth: usize) -> Parsed<Option<Value>> {
        let first = self.next()?.ok_or_else(|| self.cut_off())?;
        Ok(Some(match first {
            b'{' => Value::Array(self.elements(b'}', depth)?),
            b'_' => return self.value(depth + 1).map(|_| None),
            b'"' => Value::String(self.string(true)?),
            b'#' | b'\'' => Value::String(self.word(&[])?),
            _ if first.is_ascii_alphabetic() || first == b':' => {
                self.word(&[])?;
                self.value(depth + 1)?
            }
            _ => return Err(self.mistake(format!("unexpected `#{}`", first.escape_ascii()))),
        }))
    }

    /// The problem of a file that ends too early.
    pub(super) fn cut_off(&self) -> Problem {
        Problem::Line(self.entry_line, "the entry that begins here does not end".into())
    }

    fn elements(&mut self, end: u8, depth: usize) -> Parsed<Vec<Value>> {
        let mut elements = Vec::new();
        while self.skip_blanks()? != Some(end) {
            elements.extend(self.element(depth + 1)?);
        }
        self.next()?;
        Ok(elements)
    }

    /// The rest of a map, after its `{`.
    pub(super) fn map(&mut self, depth: usize) -> Parsed<Value> {
        let mut map = Map::new();
        while self.skip_blanks()? != Some(b'}') {
            let is_nested = self.peek()? == Some(b'{');
            let key = match self.element(depth + 1)? {
                None => continue,
                // The line before lacks its `}`, and this is the next entry.
                Some(Value::Object(next)) if depth == 0 && is_nested && next.contains_key("type") => {
                    return Err(self.cut_off());
                }
                Some(Value::String(key)) => key,
                // Without quotes, because each level of keys inside of keys would double their escapes.
                Some(other) => other.to_string().replace('"', ""),
            };
            if self.skip_blanks()? == Some(b'}') {
                return Err(self.mistake("a map has a key without a value"));
            }
            let value = self.value(depth + 1)?;
            if depth == 0 && map.contains_key(&key) {
                return Err(self.mistake(format!("the entry has the key `{}` twice", super::quoted(&key))));
            }
            map.insert(key, value);
        }
        self.next()?;
        Ok(Value::Object(map))
    }

    fn word(&mut self, first: &[u8]) -> Parsed<String> {
        let mut bytes = Vec::with_capacity(16);
        bytes.extend(first);
        self.take_while(&mut bytes, is_of_a_word)?;
        self.text(bytes)
    }

    fn text(&self, bytes: Vec<u8>) -> Parsed<String> {
        String::from_utf8(bytes).map_err(|_| self.mistake("the text is not UTF-8; save the file as UTF-8"))
    }

    /// The rest of a string or of a regular expression, after its first quote.
    fn string(&mut self, is_pattern: bool) -> Parsed<String> {
        let (mut bytes, mut units) = (Vec::new(), Vec::new());
        loop {
            let byte = self.next()?.ok_or_else(|| self.cut_off())?;
            let escaped = if byte == b'\\' { Some(self.next()?.ok_or_else(|| self.cut_off())?) } else { None };
            if escaped == Some(b'u') && !is_pattern {
                units.push(self.unit()?);
                continue;
            }
            if !units.is_empty() {
                bytes.extend(String::from_utf16_lossy(&std::mem::take(&mut units)).bytes());
            }
            bytes.push(match escaped {
                None if byte == b'"' => return self.text(bytes),
                None => byte,
                Some(b'n') => b'\n',
                Some(b'r') => b'\r',
                Some(b't') => b'\t',
                Some(b'b') => 0x08,
                Some(b'f') => 0x0C,
                Some(other) => other,
            });
        }
    }

    /// The four digits after `\u`.
    fn unit(&mut self) -> Parsed<u16> {
        (0..4).try_fold(0, |unit, _| {
            let digit = self.next()?.and_then(|byte| char::from(byte).to_digit(16));
            Ok(unit << 4 | digit.ok_or_else(|| self.mistake("`\\u` needs four hexadecimal digits"))? as u16)
        })
    }
}

/// A number, a constant or a symbol. A number that JSON cannot hold exactly, such as a ratio, stays a string.
fn atom(word: String) -> Value {
    let digits = word.strip_suffix(['N', 'M']).unwrap_or(&word);
    match word.as_str() {
        "nil" => Value::Null,
        "true" => Value::Bool(true),
        "false" => Value::Bool(false),
        _ if let Ok(number) = digits.parse::<u64>() => number.into(),
        _ if let Ok(number) = digits.parse::<i64>() => number.into(),
        _ if digits.contains('.')
            && let Some(number) = digits.parse().ok().and_then(serde_json::Number::from_f64) =>
        {
            Value::Number(number)
        }
        _ => Value::String(word),
    }
}
