//! The bytes of a history file, read as a stream. Counts lines, and bounds the size of the file and of each entry.

use std::io::{self, BufRead, BufReader, Read};

/// The maximum size of a file.
pub(super) const FILE_BYTES_MAX: u64 = 1 << 30;
/// The maximum size of one entry. A read of a set with a million elements fits.
const ENTRY_BYTES_MAX: u64 = 16 << 20;

/// Why a file cannot be checked.
#[derive(Debug)]
pub(super) enum Problem {
    /// It cannot be read.
    Io(io::Error),
    /// This line has this mistake.
    Line(u64, String),
}

pub(super) type Parsed<T> = Result<T, Problem>;

pub(super) struct Source<'a> {
    reader: BufReader<Box<dyn Read + 'a>>,
    /// The line of the next byte.
    pub line: u64,
    /// The line in which the current entry began.
    pub entry_line: u64,
    previous: u8,
    offset: u64,
    /// The offset at which the current entry is too large.
    entry_end: u64,
}

impl<'a> Source<'a> {
    /// Reads UTF-8 with or without a byte order mark, or UTF-16 with one.
    pub(super) fn new(mut reader: impl Read + 'a) -> Parsed<Self> {
        let mut head = Vec::new();
        reader.by_ref().take(4).read_to_end(&mut head).map_err(Problem::Io)?;
        let after = |skipped: usize| io::Cursor::new(head[skipped..].to_vec()).chain(reader);
        let reader: Box<dyn Read> = match head[..] {
            [0xEF, 0xBB, 0xBF, ..] => Box::new(after(3)),
            [0xFF, 0xFE, ..] => Box::new(utf16(after(2), u16::from_le_bytes)),
            [0xFE, 0xFF, ..] => Box::new(utf16(after(2), u16::from_be_bytes)),
            [0x1F, 0x8B, ..] | [b'P', b'K', 3, 4] | [0x28, 0xB5, 0x2F, 0xFD] | [0xFD, b'7', b'z', b'X'] => {
                return Err(Problem::Line(1, "the file is compressed; unpack it first".into()));
            }
            _ => Box::new(after(0)),
        };
        Ok(Source::buffered(reader, 1 << 16))
    }

    /// Reads a line that is in memory.
    pub(super) fn of_line(line: &'a [u8]) -> Self {
        Source::buffered(Box::new(line), line.len().max(1))
    }

    fn buffered(reader: Box<dyn Read + 'a>, capacity: usize) -> Self {
        let reader = BufReader::with_capacity(capacity, reader);
        Source { reader, line: 1, entry_line: 1, previous: 0, offset: 0, entry_end: ENTRY_BYTES_MAX }
    }

    /// An entry begins at the next byte.
    pub(super) fn begin_entry(&mut self) {
        (self.entry_line, self.entry_end) = (self.line, self.offset + ENTRY_BYTES_MAX);
    }

    /// A mistake in the current line.
    pub(super) fn mistake(&self, what: impl Into<String>) -> Problem {
        Problem::Line(self.line, what.into())
    }

    #[inline]
    pub(super) fn peek(&mut self) -> Parsed<Option<u8>> {
        match self.reader.buffer().first() {
            Some(byte) => Ok(Some(*byte)),
            None => Ok(self.reader.fill_buf().map_err(Problem::Io)?.first().copied()),
        }
    }

    #[inline]
    pub(super) fn next(&mut self) -> Parsed<Option<u8>> {
        let Some(byte) = self.peek()? else { return Ok(None) };
        self.reader.consume(1);
        self.offset += 1;
        self.line += u64::from(byte == b'\r' || byte == b'\n' && self.previous != b'\r');
        self.previous = byte;
        if self.offset > self.entry_end.min(FILE_BYTES_MAX) {
            return Err(self.too_large());
        }
        Ok(Some(byte))
    }

    #[cold]
    fn too_large(&self) -> Problem {
        if self.offset > FILE_BYTES_MAX {
            return self.mistake(file_is_too_large());
        }
        Problem::Line(self.entry_line, format!("an entry is larger than the limit of {} MiB", ENTRY_BYTES_MAX >> 20))
    }

    /// Appends the next bytes to `bytes`, as long as they are `wanted`.
    #[inline]
    pub(super) fn take_while(&mut self, bytes: &mut Vec<u8>, wanted: impl Fn(u8) -> bool) -> Parsed<()> {
        while self.peek()?.is_some_and(&wanted) {
            bytes.extend(self.next()?);
        }
        Ok(())
    }
}

pub(super) fn file_is_too_large() -> String {
    format!("the file is larger than the limit of {} GiB; split the history by its keys", FILE_BYTES_MAX >> 30)
}

/// Converts UTF-16, which the shells of Windows write, to UTF-8.
fn utf16(reader: impl Read, unit: fn([u8; 2]) -> u16) -> impl Read {
    struct Bytes<I>(I);

    impl<I: Iterator<Item = io::Result<u8>>> Read for Bytes<I> {
        fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
            buffer.iter_mut().zip(&mut self.0).try_fold(0, |count, (place, byte)| {
                *place = byte?;
                Ok(count + 1)
            })
        }
    }

    let mut reader = BufReader::new(reader);
    let mut next_unit = move || {
        let mut pair = [0; 2];
        reader.read_exact(&mut pair).map(|()| unit(pair))
    };
    let symbols = std::iter::from_fn(move || {
        let units = next_unit().and_then(|first| {
            let is_pair = (0xD800..0xDC00).contains(&first);
            Ok([first, if is_pair { next_unit()? } else { 0 }])
        });
        match units {
            Ok(units) => Some(Ok(char::decode_utf16(units).next()?.unwrap_or(char::REPLACEMENT_CHARACTER))),
            Err(error) => (error.kind() != io::ErrorKind::UnexpectedEof).then_some(Err(error)),
        }
    });
    Bytes(symbols.flat_map(|symbol| match symbol {
        Ok(symbol) => symbol.to_string().bytes().map(Ok).collect(),
        Err(error) => vec![Err(error)],
    }))
}
