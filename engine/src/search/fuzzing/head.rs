//! How a campaign renews the [head](crate::search::ranking) of its corpus. Each worker ranks its runs, and leaves the best
//! in a temporary file. The first worker also repeats the earlier head, whose coverage may have changed with the build.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::base::error::Error;
use crate::search::order;
use crate::search::ranking::{Ranking, read_head};

/// One in so many inputs is of the earlier head, so that a short campaign still searches.
const EVERY: u64 = 4;

/// The part of one worker.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct HeadPart {
    pub ranking: Ranking,
    /// The inputs of the earlier head that have not run yet, if this worker repeats them.
    earlier: Option<Vec<Vec<u8>>>,
}

impl HeadPart {
    /// The parent reports a head that cannot be read.
    pub(super) fn new(repeated: Option<&Path>) -> Self {
        let earlier = repeated.map(|head| read_head(head).unwrap_or_default().into_iter().rev().collect());
        HeadPart { ranking: Ranking::default(), earlier }
    }

    /// Writes an earlier input if it is the turn of one, and returns its length.
    pub(super) fn next(&mut self, runs: u64, data: &mut [u8]) -> Option<usize> {
        let input = self.earlier.as_mut().filter(|_| runs.is_multiple_of(EVERY))?.pop().filter(|it| !it.is_empty())?;
        data.get_mut(..input.len())?.copy_from_slice(&input);
        Some(input.len())
    }

    /// Without this file, the earlier head stays.
    pub(super) fn leave(&self, file: &Path) {
        let _ = order::encode(self).map(|bytes| std::fs::write(file, bytes));
    }
}

/// Ranks the parts that the workers have left. If they had no time for all of the earlier head, that stays in front.
pub(super) fn renew(head: &Path, files: impl Iterator<Item = PathBuf>) -> Result<(), Error> {
    let (mut all, mut is_repeated) = (Ranking::default(), false);
    for file in files {
        if let Ok((part, _)) = order::decode::<HeadPart>(&std::fs::read(&file).unwrap_or_default()) {
            is_repeated |= part.earlier.is_some_and(|left| left.is_empty());
            all.merge(part.ranking);
        }
        let _ = std::fs::remove_file(file);
    }
    let earlier = read_head(head);
    let first = earlier.as_ref().ok().filter(|_| !is_repeated).cloned().unwrap_or_default();
    all.write(head, first).map_err(|error| Error::io("write", head, &error, "make room for it"))?;
    earlier.map(drop)
}
