//! The input that a worker runs, in a file beside it. Whatever ends the worker (a stack overflow, no memory, `kill -9`), the
//! parent finds there what the worker was doing. A fuzzer that saves its input when it dies cannot do so in these cases.
//!
//! The file is not synced, since it has to survive the process and not the machine.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Seek, SeekFrom, Write};
use std::path::Path;

/// The place of the byte that [`has_stalled`] reads.
const STALLED: usize = 32;

/// The file from the view of the worker.
pub struct LastInput {
    file: File,
    buffer: Vec<u8>,
}

/// What a worker was doing when it died.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Left {
    /// The number of runs that it had begun.
    pub runs: u64,
    /// How many of them broke an invariant.
    pub violated: u64,
    /// Whether the last one was of an input of the corpus, which the next worker runs as well.
    pub of_corpus: bool,
    /// The input of the last one.
    pub input: Option<Vec<u8>>,
}

impl LastInput {
    /// Creates the file.
    pub fn create(path: &Path) -> io::Result<Self> {
        Ok(LastInput { file: File::create(path)?, buffer: Vec::new() })
    }

    /// Notes that a run begins. On a full disk the campaign goes on without the note.
    pub fn begin(&mut self, runs: u64, violated: u64, of_corpus: bool, input: &[u8]) {
        self.buffer.clear();
        for number in [runs, violated, of_corpus.into(), input.len() as u64, 0] {
            self.buffer.extend_from_slice(&number.to_le_bytes());
        }
        self.buffer.extend_from_slice(input);
        let _ = self.file.rewind().and_then(|()| self.file.write_all(&self.buffer));
    }

    /// A function that notes whether the present run has stalled.
    pub(crate) fn stall_note(&self) -> io::Result<impl Fn(bool) + use<>> {
        let file = self.file.try_clone()?;
        Ok(move |has_stalled: bool| {
            let _ = (&file).seek(SeekFrom::Start(STALLED as u64)).and_then(|_| (&file).write(&[has_stalled.into()]));
        })
    }
}

impl Left {
    /// Reads the file of a worker that has ended.
    pub fn read(path: &Path) -> Self {
        Left::decode(&std::fs::read(path).unwrap_or_default()).unwrap_or_default()
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let (numbers, rest) = bytes.split_at_checked(STALLED + 8)?;
        let number = |at: usize| Some(u64::from_le_bytes(numbers[at..at + 8].try_into().ok()?));
        // What follows is the end of an earlier and longer input.
        let input = rest.get(..usize::try_from(number(24)?).ok()?).map(<[u8]>::to_vec);
        Some(Left { runs: number(0)?, violated: number(8)?, of_corpus: number(16)? == 1, input })
    }
}

/// Whether the last run of a worker that has ended had stalled, and no longer run had cleared that.
pub(crate) fn has_stalled(path: &Path) -> bool {
    std::fs::read(path).is_ok_and(|bytes| bytes.get(STALLED) == Some(&1))
}

/// The hashes of the inputs of corpora at which workers died. No later worker runs them.
pub type Hashes = BTreeSet<[u8; 32]>;

/// Reads the hashes that the parent wrote for its workers.
pub fn read_hashes(path: &Path) -> Hashes {
    let bytes = std::fs::read(path).unwrap_or_default();
    bytes.as_chunks().0.iter().copied().collect()
}

/// The hash of an input.
pub fn hash(input: &[u8]) -> [u8; 32] {
    *blake3::hash(input).as_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_input_is_read_whatever_was_there_before() {
        let here = tempfile::tempdir().unwrap();
        let path = here.path().join("last");
        assert_eq!(Left::read(&path), Left::default());
        let mut last = LastInput::create(&path).unwrap();
        assert_eq!(Left::read(&path), Left::default());
        last.begin(1, 0, true, b"a long input");
        last.stall_note().unwrap()(true);
        assert!(has_stalled(&path));
        last.begin(2, 1, false, b"short");
        assert_eq!(Left::read(&path), Left { runs: 2, violated: 1, of_corpus: false, input: Some(b"short".to_vec()) });
        assert!(!has_stalled(&path));
        last.begin(3, 1, false, b"");
        assert_eq!(Left::read(&path).input, Some(Vec::new()));
    }
}
