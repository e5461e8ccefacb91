//! Finds a value however a program has escaped it. All ways of escaping leave letters and digits as they are.

use std::ops::Range;

use memchr::memmem::Finder;

/// A symbol that is escaped twice, such as a quote in JSON within JSON, has three backslashes before it.
const ESCAPES_PER_SYMBOL_MAX: usize = 4;

/// A value as its runs of letters and digits, each with the symbols that follow it.
#[derive(Debug)]
pub(super) struct Escapable {
    first: Finder<'static>,
    runs: Vec<(Vec<u8>, Vec<u8>)>,
}

impl Escapable {
    /// `None` if the value has nothing to escape, or nothing else.
    pub(super) fn of(value: &[u8]) -> Option<Escapable> {
        let start = value.iter().position(u8::is_ascii_alphanumeric)?;
        let pieces: Vec<_> =
            value[start..].chunk_by(|a, b| a.is_ascii_alphanumeric() == b.is_ascii_alphanumeric()).collect();
        let runs = pieces.chunks(2).map(|pair| (pair[0].to_vec(), pair[1..].concat())).collect();
        (pieces[0].len() < value.len()).then(|| Escapable { first: Finder::new(pieces[0]).into_owned(), runs })
    }

    /// The places of the value, each with at least one escape.
    pub(super) fn find<'a>(&'a self, bytes: &'a [u8]) -> impl Iterator<Item = Range<usize>> + 'a {
        self.first.find_iter(bytes).filter_map(|start| {
            let end = start + self.length_at(&bytes[start..])?;
            let before = (start.saturating_sub(ESCAPE_MAX)..start).find(|at| escape(&bytes[*at..]) == Some(start - at));
            let place = before.unwrap_or(start)..end;
            bytes[place.clone()].iter().any(|byte| b"%\\&+".contains(byte)).then_some(place)
        })
    }

    fn length_at(&self, bytes: &[u8]) -> Option<usize> {
        let mut rest = bytes;
        for (run, symbols) in &self.runs {
            rest = rest.strip_prefix(&run[..])?;
            let before = rest.len();
            for _ in 0..symbols.len() * ESCAPES_PER_SYMBOL_MAX {
                let stands_in =
                    |byte: &u8| symbols.contains(byte) || *byte == b'\\' || *byte == b'+' && symbols.contains(&b' ');
                let Some(length) = escape(rest).or_else(|| rest.first().is_some_and(stands_in).then_some(1)) else {
                    break;
                };
                rest = &rest[length..];
            }
            if !symbols.is_empty() && rest.len() == before {
                return None;
            }
        }
        Some(bytes.len() - rest.len())
    }
}

const ESCAPE_MAX: usize = "&#x10FFFF;".len();

/// The length of the escape of a URL, a string or XML with which these bytes begin.
fn escape(bytes: &[u8]) -> Option<usize> {
    let hexadecimal = |digits: Range<usize>| {
        let end = digits.end;
        bytes.get(digits)?.iter().all(u8::is_ascii_hexdigit).then_some(end)
    };
    match bytes {
        [b'%', ..] => hexadecimal(1..3),
        [b'\\', b'x', ..] => hexadecimal(2..4),
        [b'\\', b'u', ..] => hexadecimal(2..6),
        [b'\\', b'\\' | b'n' | b'r' | b't', ..] => Some(2),
        [b'&', name @ ..] => {
            let length = name.iter().take_while(|byte| byte.is_ascii_alphanumeric() || **byte == b'#').count();
            (length > 1 && length + 2 <= ESCAPE_MAX && name.get(length) == Some(&b';')).then_some(length + 2)
        }
        _ => None,
    }
}
