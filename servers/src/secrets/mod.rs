//! Keeps the credentials of a cluster out of vopr's results, which are made to be sent to others.
//!
//! The values come from the cluster file, and from each file that a process opens. A node gets the true values. Its
//! machine masks them where it turns the node's bytes into text (`Machine::text`), so no later reader sees them.
//!
//! Not found: a credential that is only compiled into a program, and one that a process has encrypted or hashed.

mod apart;
mod escapes;
mod files;
mod looks;
mod scan;
mod syntax;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{PoisonError, RwLock};

use base64::Engine;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use memchr::memmem::{self, Finder};
use percent_encoding::percent_decode;
use scenarios::described::{MASK, Omission};

use escapes::Escapable;
pub(crate) use files::{CREDENTIALS, EXAMINED_MAX, FileKind};
use scan::Found;
use syntax::Syntax;

/// Fills the place of a value in a copy of a file. It means nothing in any syntax, and the file keeps its size.
const FILLER: u8 = b'X';
/// From this length on, a value is also masked inside a longer word.
const DISTINCT_LENGTH: usize = 8;
/// From this length on, the start or the end of a value is masked where a stream is cut.
const PIECE_LENGTH: usize = 4;

/// When a file is examined.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Moment {
    /// Before the first run, or after the last one.
    OutsideOfRuns,
    /// When a process opens it. Its values are masked in all later runs, too. So no plain word is learned, since
    /// a node might print that by chance, and a run must not depend on the runs before it.
    InRun,
}

/// The credentials that are known, by their values.
#[derive(Debug, Default)]
pub(crate) struct Secrets(RwLock<BTreeMap<Vec<u8>, Secret>>);

#[derive(Debug)]
struct Secret {
    /// The variable, the option or the file that has it.
    name: String,
    finder: Finder<'static>,
    escapable: Option<Escapable>,
}

impl Secrets {
    /// Learns from a variable of the cluster file.
    pub(crate) fn learn_variable(&self, name: &str, value: &str) {
        if looks::is_credential(name, value) || looks::is_random(value) {
            self.add(name, value.as_bytes());
        }
        let mut all = scan::credentials(value, Syntax::Shell);
        all.extend(scan::generated(value, Syntax::Shell));
        for found in all {
            self.add(name, value[found.range].as_bytes());
        }
    }

    /// Learns from the words of a command.
    pub(crate) fn learn_command(&self, words: &[String]) {
        // A word may have spaces and quotes, which would end a value in the joined text.
        let assigned = words.iter().filter_map(|word| word.split_once('=')).filter(|(name, _)| !name.contains(' '));
        let options = words.windows(2).map(|pair| (&*pair[0], &*pair[1]));
        let options =
            options.filter(|(name, value)| name.starts_with("--") && !name.contains('=') && !value.starts_with('-'));
        let is_script = words.iter().any(|word| word == "-c");
        for (name, value) in assigned.filter(|_| !is_script).chain(options) {
            if looks::is_credential(name, value) {
                self.add(name, value.as_bytes());
            }
        }
        self.learn_script(&words.join(" "));
    }

    /// Learns from a text with commands.
    pub(crate) fn learn_script(&self, text: &str) {
        for Found { name, range } in scan::credentials(text, Syntax::Shell) {
            self.add(name, text[range].as_bytes());
        }
    }

    /// Learns from the content of a file, or from its first [`EXAMINED_MAX`] bytes.
    pub(crate) fn learn_file(&self, kind: FileKind, path: &str, content: &[u8], moment: Moment) {
        let name = path.rsplit('/').next().unwrap_or(path);
        if kind.withheld == Some(files::KEY) && kind.syntax.is_none() {
            // A node may copy a binary key to its disk.
            self.add_as_is(name, content);
        }
        let Some(syntax) = kind.syntax else { return };
        let text = String::from_utf8_lossy(content);
        let mut all = scan::credentials(&text, syntax);
        all.extend(scan::generated(&text, syntax));
        if syntax == Syntax::Private {
            all.extend(scan::bare_values(&text, name));
        }
        for Found { name, range } in all {
            if moment == Moment::OutsideOfRuns || !looks::is_plain_word(text[range.clone()].as_bytes()) {
                self.add(name, text[range].as_bytes());
            }
        }
    }

    /// Adds a value in the forms in which programs print it.
    fn add(&self, name: &str, value: &[u8]) {
        let text = String::from_utf8_lossy(value);
        self.add_as_is(name, value);
        // A URL has its password escaped.
        let decoded = Cow::from(percent_decode(value));
        self.add_as_is(name, &decoded);
        // A program may print only a part of it.
        looks::parts(&text).filter(|part| looks::is_opaque(part)).for_each(|it| self.add_as_is(name, it.as_bytes()));
        let lines =
            text.lines().map(str::trim).filter(|line| line.len() >= DISTINCT_LENGTH && !line.starts_with("-----"));
        lines.for_each(|line| self.add_as_is(name, line.as_bytes()));
        // Amid other bytes, base64 has one of three alignments. The groups at the ends depend on those other bytes.
        for inner in (0..3).flat_map(|skipped| [value, &decoded].map(|it| it.get(skipped..))).flatten() {
            let encoded = BASE64_STANDARD_NO_PAD.encode(&inner[..inner.len() / 3 * 3]);
            if encoded.len() >= DISTINCT_LENGTH {
                self.add_as_is(name, encoded.as_bytes());
            }
        }
    }

    fn add_as_is(&self, name: &str, value: &[u8]) {
        if !value.is_empty() {
            let new = || Secret {
                name: name.into(),
                finder: Finder::new(value).into_owned(),
                escapable: Escapable::of(value),
            };
            self.0.write().unwrap_or_else(PoisonError::into_inner).entry(value.into()).or_insert_with(new);
        }
    }

    /// Calls `found` with each place of a known value in these bytes.
    fn find(&self, bytes: &[u8], mut found: impl FnMut(Range<usize>, &str)) {
        let is_in_word =
            |place: Option<usize>| place.and_then(|it| bytes.get(it)).is_some_and(u8::is_ascii_alphanumeric);
        let known = self.0.read().unwrap_or_else(PoisonError::into_inner);
        for (value, secret) in known.iter().filter(|(value, _)| looks::stands_out(value)) {
            let exact = secret.finder.find_iter(bytes).map(|start| start..start + value.len());
            for Range { start, end } in exact.chain(secret.escapable.iter().flat_map(|it| it.find(bytes))) {
                let is_whole = !is_in_word(start.checked_sub(1)) && !is_in_word(Some(end));
                if (is_whole || value.len() >= DISTINCT_LENGTH) && !is_keyword(bytes, start..end) {
                    found(start..end, &secret.name);
                }
            }
        }
    }

    /// These bytes of a node with [`MASK`] for each known value, and for each value that they call a password.
    pub(crate) fn mask<'a>(&self, bytes: &'a [u8]) -> Cow<'a, [u8]> {
        self.mask_with(bytes, Vec::new())
    }

    /// The same for a piece of a stream, such as one write. A value may begin before it, or end after it.
    pub(crate) fn mask_piece<'a>(&self, bytes: &'a [u8]) -> Cow<'a, [u8]> {
        let mut ranges = Vec::new();
        for value in self.0.read().unwrap_or_else(PoisonError::into_inner).keys() {
            let mut lengths = (PIECE_LENGTH..value.len().min(bytes.len() + 1)).rev();
            let start = lengths.clone().find(|length| bytes.ends_with(&value[..*length]));
            ranges.extend(start.map(|length| bytes.len() - length..bytes.len()));
            ranges.extend(lengths.find(|length| bytes.starts_with(&value[value.len() - length..])).map(|end| 0..end));
        }
        self.mask_with(bytes, ranges)
    }

    fn mask_with<'a>(&self, bytes: &'a [u8], mut ranges: Vec<Range<usize>>) -> Cow<'a, [u8]> {
        ranges.extend(scan::stated_passwords(bytes));
        self.find(bytes, |range, _| ranges.push(range));
        if ranges.is_empty() {
            return bytes.into();
        }
        ranges.sort_by_key(|range| range.start);
        let (mut masked, mut done) = (Vec::new(), 0);
        for (number, range) in ranges.into_iter().enumerate() {
            if number == 0 || range.start > done {
                masked.extend(&bytes[done..range.start]);
                masked.extend(MASK.bytes());
            }
            done = done.max(range.end);
        }
        masked.extend(&bytes[done..]);
        masked.into()
    }

    /// The same as text.
    pub(crate) fn text(&self, bytes: &[u8]) -> String {
        String::from_utf8_lossy(&self.mask(bytes)).into_owned()
    }

    /// Overwrites the known values in the copy of a file. Returns their names, if it had any.
    pub(crate) fn blank(&self, content: &mut [u8]) -> Option<Omission> {
        let mut all = Vec::new();
        // A plain word in a program is rather a part of its code than the password.
        let is_program = content.starts_with(files::ELF);
        self.find(content, |range, name| {
            if !is_program || !looks::is_plain_word(&content[range.clone()]) {
                all.push((range, name.to_string()));
            }
        });
        // A short value is recognized only beside its name.
        if let Ok(text) = str::from_utf8(&content[..content.len().min(EXAMINED_MAX)]) {
            let known = self.0.read().unwrap_or_else(PoisonError::into_inner);
            for Found { range, .. } in scan::credentials(text, Syntax::Settings) {
                all.extend(known.get(&content[range.clone()]).map(|secret| (range, secret.name.clone())));
            }
        }
        for (range, _) in &all {
            content[range.clone()].fill(FILLER);
        }
        let names: BTreeSet<_> = all.into_iter().map(|(_, name)| name).collect();
        (!names.is_empty()).then_some(Omission::Values(names))
    }
}

/// Whether these bytes are a part of the word after `vopr`, as in `vopr always`. A mask there would hide a failed check.
fn is_keyword(bytes: &[u8], range: Range<usize>) -> bool {
    let is_letter = |byte: &u8| byte.is_ascii_lowercase() || *byte == b'_';
    let before = &bytes[..range.start];
    let word = before.iter().rposition(|byte| !is_letter(byte)).map_or(0, |last| last + 1);
    before[..word].ends_with(b"vopr ") && bytes[range].iter().all(is_letter)
}

fn contains(bytes: &[u8], part: &str) -> bool {
    memmem::find(bytes, part.as_bytes()).is_some()
}

#[cfg(test)]
mod tests;
