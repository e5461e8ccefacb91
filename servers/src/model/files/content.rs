//! The bytes of a file, in pages. Holes take no memory, and copies share a page until one of them changes it.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, LazyLock};

use super::PAGE;

/// Servers fill their logs with zeros in advance. All those pages are this one.
static ZEROS: LazyLock<Arc<[u8; PAGE]>> = LazyLock::new(|| Arc::new([0; PAGE]));

#[derive(Clone, Debug, Default)]
pub(crate) struct Content {
    /// The pages that were written, by their numbers. They have only zeros behind the length.
    pages: BTreeMap<usize, Arc<[u8; PAGE]>>,
    length: usize,
}

/// The numbers of the pages that a range of bytes touches.
fn numbers(range: &Range<usize>) -> Range<usize> {
    range.start / PAGE..range.end.div_ceil(PAGE)
}

/// The part of a range that lies in a page: as positions in the page, and as positions in the range.
fn overlap(range: &Range<usize>, number: usize) -> (Range<usize>, Range<usize>) {
    let first = number * PAGE;
    let start = range.start.max(first);
    let end = range.end.min(first + PAGE);
    (start - first..end - first, start - range.start..end - range.start)
}

impl Content {
    pub(crate) fn len(&self) -> usize {
        self.length
    }

    /// The pages that may hold more than zeros, each with its position.
    pub(crate) fn data(&self) -> impl DoubleEndedIterator<Item = (usize, &[u8])> {
        let pages = self.pages.iter().filter(|(_, page)| !Arc::ptr_eq(page, &ZEROS));
        pages.map(|(number, page)| (number * PAGE, &page[..PAGE.min(self.length - number * PAGE)]))
    }

    /// The position behind which there are only zeros.
    pub(crate) fn end_of_data(&self) -> usize {
        self.data().next_back().map_or(0, |(start, page)| start + page.len())
    }

    pub(crate) fn bytes_in_memory(&self) -> usize {
        self.data().count() * PAGE
    }

    /// Whether a write of this range needs neither a new block nor a new length.
    pub(super) fn is_written(&self, range: &Range<usize>) -> bool {
        range.end <= self.length && self.pages.range(numbers(range)).count() == numbers(range).len()
    }

    pub(super) fn has_page_at(&self, position: usize) -> bool {
        self.pages.contains_key(&(position / PAGE))
    }

    /// At most so many bytes from a position on.
    pub(crate) fn read(&self, start: usize, most: usize) -> Vec<u8> {
        let range = start..start + most.min(self.length.saturating_sub(start));
        let mut bytes = vec![0; range.len()];
        for (number, page) in self.pages.range(numbers(&range)) {
            let (in_page, in_range) = overlap(&range, *number);
            bytes[in_range].copy_from_slice(&page[in_page]);
        }
        bytes
    }

    pub(super) fn write(&mut self, start: usize, bytes: &[u8]) {
        if bytes.is_empty() {
            return;
        }
        let range = start..start + bytes.len();
        self.length = self.length.max(range.end);
        for number in numbers(&range) {
            let (in_page, in_range) = overlap(&range, number);
            let page = self.pages.entry(number).or_insert_with(|| ZEROS.clone());
            if page[in_page.clone()] != bytes[in_range.clone()] {
                Arc::make_mut(page)[in_page].copy_from_slice(&bytes[in_range]);
            }
        }
    }

    pub(super) fn resize(&mut self, length: usize) {
        if length < self.length {
            self.pages.split_off(&length.div_ceil(PAGE));
            self.pages.entry(length / PAGE).and_modify(|page| Arc::make_mut(page)[length % PAGE..].fill(0));
        }
        self.length = length;
    }
}
