//! Which writes need room on the disk. A page has its block once it was written or allocated.

use std::ops::Range;

use super::{Files, Inode, Node, PAGE};

impl Files {
    /// Gives a range its blocks, as `fallocate` does.
    pub(crate) fn allocate(&mut self, inode: Inode, range: Range<usize>) {
        let mut new = range.start / PAGE * PAGE..range.end.next_multiple_of(PAGE);
        let count = self.count;
        let Node { allocated, last_change, last_allocation, .. } = self.node(inode);
        (*last_change, *last_allocation) = (count, count);
        allocated.retain(|old| {
            let touches = old.start <= new.end && new.start <= old.end;
            if touches {
                new = old.start.min(new.start)..old.end.max(new.end);
            }
            !touches
        });
        allocated.push(new);
    }

    /// A truncation frees the blocks behind the new length.
    pub(super) fn free_behind(&mut self, inode: Inode, length: usize) {
        self.node(inode).allocated.retain_mut(|range| {
            range.end = range.end.min(length.next_multiple_of(PAGE));
            range.start < range.end
        });
    }

    fn allocation_at(&self, inode: Inode, position: usize) -> Option<&Range<usize>> {
        self.nodes[&inode].allocated.iter().find(|range| range.contains(&position))
    }

    /// How many bytes at the start of a range have their blocks. A write on a full ext4 takes so many.
    pub(crate) fn room(&self, inode: Inode, range: &Range<usize>) -> usize {
        let mut end = range.start;
        while end < range.end {
            end = match self.allocation_at(inode, end) {
                Some(allocated) => allocated.end,
                None if self.content(inode).has_page_at(end) => (end + 1).next_multiple_of(PAGE),
                None => break,
            };
        }
        end.min(range.end) - range.start
    }

    /// How many bytes a write takes on a full disk. Unlike on ext4, an append fails even if it would leave room in the last
    /// page. Some later record of a log would need a new page, and a run is too short to wait for that one.
    pub(crate) fn taken_when_full(&self, inode: Inode, range: &Range<usize>) -> usize {
        let room = self.room(inode, range);
        let end = range.start + room;
        let ends_in_slack = end > self.content(inode).len() && !end.is_multiple_of(PAGE);
        if ends_in_slack && self.allocation_at(inode, end).is_none() { 0 } else { room }
    }
}
