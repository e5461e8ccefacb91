//! A table of which only the used parts take memory. Most of a disk is never written, and each snapshot of a run copies it.

use std::ops::{Index, IndexMut};

use educe::Educe;

/// The number of values that are added together.
const CHUNK: usize = 16;

/// A value for each index; the default one until it is changed.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub(super) struct Sparse<T> {
    /// Where each chunk ends in `values`; 0 if it is not there.
    ends: Vec<u32>,
    values: Vec<T>,
    default: T,
}

impl<T> Sparse<T> {
    /// All values that may have been changed.
    pub(super) fn values(&self) -> &[T] {
        &self.values
    }

    /// Removes and returns all values that may have been changed; keeps the allocations.
    pub(super) fn drain(&mut self) -> std::vec::Drain<'_, T> {
        self.ends.clear();
        self.values.drain(..)
    }

    #[inline]
    fn place(&self, index: usize) -> Option<usize> {
        Some((*self.ends.get(index / CHUNK)? as usize).checked_sub(CHUNK)? + index % CHUNK)
    }
}

impl<T: Clone> Sparse<T> {
    /// Adds the chunk of an index, and returns the place of its value.
    #[cold]
    fn add(&mut self, index: usize) -> usize {
        let start = self.values.len();
        self.values.resize(start + CHUNK, self.default.clone());
        self.ends.resize(self.ends.len().max(index / CHUNK + 1), 0);
        self.ends[index / CHUNK] = self.values.len() as u32;
        start + index % CHUNK
    }
}

impl<T> Index<usize> for Sparse<T> {
    type Output = T;

    #[inline]
    fn index(&self, index: usize) -> &T {
        self.place(index).map_or(&self.default, |place| &self.values[place])
    }
}

impl<T: Clone> IndexMut<usize> for Sparse<T> {
    #[inline]
    fn index_mut(&mut self, index: usize) -> &mut T {
        let place = self.place(index).unwrap_or_else(|| self.add(index));
        &mut self.values[place]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_chunks_of_changed_values_are_kept() {
        let (mut table, changed) = (Sparse::default(), [1_000, CHUNK, 0, CHUNK - 1]);
        for index in changed {
            table[index] = Some(index);
        }
        assert!((0..2_000).all(|index| table[index] == changed.contains(&index).then_some(index)));
        assert_eq!(table.drain().count(), 3 * CHUNK);
        assert_eq!(table[1_000], None);
    }
}
