//! A simulated disk: sparse, copy on write, with a volatile cache in front of the durable content.
//!
//! A write enters the cache, in order. A sync makes the oldest writes of the cache durable. A crash keeps, loses or
//! tears each cached write independently, so later writes may survive earlier ones. Durable content stays, except for
//! the damage that faults do to single records of the system's zones, all of it silent (`disk/damage.rs`). Not
//! modelled: sectors, damage outside the zones, and damage that the disk itself detects (the world models failing
//! reads and syncs).
//!
//! In the steady state nothing is allocated: pages, the cache's arena and the tables of records are reused from run to
//! run.

use std::ops::Range;
use std::rc::Rc;

use educe::Educe;

use crate::base::storage::Zone;

mod damage;
mod sparse;

use sparse::Sparse;

const PAGE_BYTES: usize = 1024;
/// An access at or past this offset is a bug of the system under test.
const DISK_BYTES_MAX: u64 = 1 << 30;
/// The arena of the cache is compacted when more than this many bytes at its front are drained.
const CACHE_DRAINED_MAX: usize = 64 * 1024;
/// Marks a missing record or position in the arena.
const NONE: u32 = u32::MAX;

type Page = [u8; PAGE_BYTES];

/// A replica's disk.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub struct Disk {
    durable: Pages,
    cache: Cache,
    zones: Vec<ZoneRecords>,
    /// The records whose content is not that of their last write.
    wrong: Vec<damage::WrongRecord>,
}

/// What happens to an unsynced write in a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// The write reached the disk.
    Kept,
    /// The write is lost.
    Lost,
    /// Only the first bytes of the write reached the disk.
    Torn {
        /// The part that reached the disk, in thousandths of the write's length.
        per_mille: u16,
    },
}

/// The error of damage to a zone in which no suitable record was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NothingWritten;

impl Disk {
    /// Resets the disk to an empty one with these zones; keeps the allocations.
    pub fn reset(&mut self, zones: &[Zone]) {
        self.durable.clear();
        self.cache.clear();
        self.wrong.clear();
        self.zones.resize_with(zones.len(), ZoneRecords::default);
        for (records, zone) in self.zones.iter_mut().zip(zones) {
            records.reset(zone);
        }
    }

    /// Takes over the unused pages of a copy that is never written to.
    pub(crate) fn take_unused(&mut self, copy: &mut Disk) {
        self.durable.free.append(&mut copy.durable.free);
    }

    /// The memory that its content takes, in bytes.
    pub(crate) fn bytes(&self) -> usize {
        let earlier: usize = self.zones.iter().map(|zone| zone.before.len()).sum();
        self.durable.by_number.values().iter().flatten().count() * PAGE_BYTES + self.cache.arena.len() + earlier
    }

    /// Writes bytes to the cache.
    pub fn write(&mut self, offset: u64, bytes: &[u8]) {
        assert!(offset + bytes.len() as u64 <= DISK_BYTES_MAX, "a write at {offset} lies past the end of the disk");
        self.cache.push(offset, bytes);
    }

    /// The number of writes in the cache. A sync that is issued now makes this many durable when it ends.
    pub fn pending(&self) -> usize {
        self.cache.pending().len()
    }

    /// The zones in which the writes of the cache begin: a bit for each of the first seven, and one for all other places.
    pub fn pending_zones(&self) -> u8 {
        self.cache.pending().iter().fold(0, |zones, write| {
            let zone = self.zones.iter().position(|zone| write.offset.wrapping_sub(zone.start) < zone.length);
            zones | 1 << zone.map_or(7, |zone| zone.min(7))
        })
    }

    /// Makes the oldest `count` writes of the cache durable, after a successful sync.
    pub fn sync(&mut self, count: usize) {
        for i in 0..count.min(self.pending()) {
            self.persist(self.cache.pending()[i], true);
        }
        self.cache.drop_oldest(count);
    }

    /// Discards the oldest `count` writes of the cache, after a failed sync or on a full disk.
    pub fn discard(&mut self, count: usize) {
        self.cache.drop_oldest(count);
    }

    /// The replica crashes: `fate(i)` decides what happens to the i-th write of the cache, in order of issue.
    pub fn crash(&mut self, mut fate: impl FnMut(usize) -> Fate) {
        for i in 0..self.pending() {
            let whole = self.cache.pending()[i];
            let len = match fate(i) {
                Fate::Kept => whole.len,
                Fate::Lost => 0,
                Fate::Torn { per_mille } => whole.len * usize::from(per_mille.min(1000)) / 1000,
            };
            self.persist(Write { len, ..whole }, false);
            if !self.wrong.is_empty() {
                self.written_by_chance(whole);
            }
        }
        self.cache.clear();
    }

    /// Appends the content of the range to `into`: the durable bytes, overwritten by the cache; bytes that were never
    /// written are 0.
    pub fn read(&self, range: Range<u64>, into: &mut Vec<u8>) {
        assert!(range.end <= DISK_BYTES_MAX, "a read up to {} lies past the end of the disk", range.end);
        let base = into.len();
        into.resize(base + range.end.saturating_sub(range.start) as usize, 0);
        let found = &mut into[base..];
        self.durable.read(range.start, found);
        self.overlay(&range, found);
    }

    /// Copies what the cache holds of the range into `found`.
    fn overlay(&self, range: &Range<u64>, found: &mut [u8]) {
        for write in self.cache.pending() {
            let start = write.offset.max(range.start);
            let end = (write.offset + write.len as u64).min(range.end);
            if start < end {
                let bytes = &self.cache.bytes(*write)[(start - write.offset) as usize..(end - write.offset) as usize];
                found[(start - range.start) as usize..(end - range.start) as usize].copy_from_slice(bytes);
            }
        }
    }

    /// Makes one write durable, up to its length. `synced` tells a sync from a crash that happened to keep the write.
    fn persist(&mut self, write: Write, synced: bool) {
        if write.len == 0 {
            return;
        }
        for zone in &mut self.zones {
            zone.note(write.offset, write.len as u64, synced, &self.durable);
        }
        self.durable.write(write.offset, self.cache.bytes(write));
        if !self.wrong.is_empty() {
            self.written_over(write, synced);
        }
    }
}

/// Bytes in pages; a page is allocated at the first write to it.
#[derive(Debug, Default)]
struct Pages {
    /// Mostly empty: a log of its own begins at a place of its own.
    by_number: Sparse<Option<Rc<Page>>>,
    /// Unused pages of earlier runs.
    free: Vec<Rc<Page>>,
}

impl Clone for Pages {
    /// The copy has the same pages, and no unused ones.
    fn clone(&self) -> Self {
        Pages { by_number: self.by_number.clone(), free: Vec::new() }
    }

    fn clone_from(&mut self, source: &Self) {
        self.clear();
        self.by_number.clone_from(&source.by_number);
    }
}

impl Pages {
    fn clear(&mut self) {
        self.free.extend(self.by_number.drain().flatten().filter(|page| Rc::strong_count(page) == 1));
    }

    fn read(&self, mut offset: u64, mut into: &mut [u8]) {
        while !into.is_empty() {
            let (number, start) = (offset as usize / PAGE_BYTES, offset as usize % PAGE_BYTES);
            let (part, rest) = into.split_at_mut(into.len().min(PAGE_BYTES - start));
            match &self.by_number[number] {
                Some(page) => part.copy_from_slice(&page[start..start + part.len()]),
                None => part.fill(0),
            }
            offset += part.len() as u64;
            into = rest;
        }
    }

    fn write(&mut self, mut offset: u64, mut bytes: &[u8]) {
        while !bytes.is_empty() {
            let (number, start) = (offset as usize / PAGE_BYTES, offset as usize % PAGE_BYTES);
            let (part, rest) = bytes.split_at(bytes.len().min(PAGE_BYTES - start));
            let Pages { by_number, free } = self;
            let page = by_number[number].get_or_insert_with(|| match free.pop() {
                Some(mut page) => {
                    Rc::make_mut(&mut page).fill(0);
                    page
                }
                None => Rc::new([0; PAGE_BYTES]),
            });
            // The copy of a shared page takes an unused one, too. Otherwise, each run from a snapshot would add to these.
            if Rc::strong_count(page) > 1
                && let Some(mut copy) = free.pop()
            {
                *Rc::make_mut(&mut copy) = **page;
                *page = copy;
            }
            Rc::make_mut(page)[start..start + part.len()].copy_from_slice(part);
            offset += part.len() as u64;
            bytes = rest;
        }
    }
}

/// A write in the cache: its offset on the disk, and the position of its bytes in the arena.
#[derive(Clone, Copy, Debug)]
struct Write {
    offset: u64,
    start: usize,
    len: usize,
}

/// The writes that are not durable yet, oldest first.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
struct Cache {
    arena: Vec<u8>,
    writes: Vec<Write>,
    /// How many of the writes were removed already.
    drained: usize,
}

impl Cache {
    fn push(&mut self, offset: u64, bytes: &[u8]) {
        self.writes.push(Write { offset, start: self.arena.len(), len: bytes.len() });
        self.arena.extend_from_slice(bytes);
    }

    fn pending(&self) -> &[Write] {
        &self.writes[self.drained..]
    }

    fn bytes(&self, write: Write) -> &[u8] {
        &self.arena[write.start..write.start + write.len]
    }

    fn clear(&mut self) {
        self.arena.clear();
        self.writes.clear();
        self.drained = 0;
    }

    fn drop_oldest(&mut self, count: usize) {
        self.drained = self.writes.len().min(self.drained + count);
        let Some(first) = self.pending().first().copied() else { return self.clear() };
        if first.start > CACHE_DRAINED_MAX {
            self.arena.drain(..first.start);
            self.writes.drain(..self.drained);
            self.drained = 0;
            for write in &mut self.writes {
                write.start -= first.start;
            }
        }
    }
}

/// The written records of a zone: the order of their last writes, and their earlier contents.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
struct ZoneRecords {
    start: u64,
    length: u64,
    record: usize,
    links: Sparse<Links>,
    /// The record that was written last.
    newest: u32,
    /// The number of written records.
    written: u32,
    /// The contents of records before their last writes.
    before: Vec<u8>,
}

/// A record's position in the order of last writes, as a linked list.
#[derive(Clone, Copy, Debug)]
struct Links {
    written: bool,
    /// Whether the last write was synced. The loss of an unsynced write that a crash kept is no damage, since the crash
    /// could have lost it as well.
    synced: bool,
    newer: u32,
    older: u32,
    /// Where the last write ended in the record; the bytes after it are unused.
    end: u32,
    /// Where in the arena the content before the last write is; `NONE` stands for zeros.
    before: u32,
}

impl Default for Links {
    fn default() -> Self {
        Links { written: false, synced: false, newer: NONE, older: NONE, end: 0, before: NONE }
    }
}

impl ZoneRecords {
    fn reset(&mut self, zone: &Zone) {
        let count = zone.length.checked_div(zone.record).unwrap_or(0);
        self.links.drain();
        self.before.clear();
        (self.start, self.length, self.record) = (zone.start, zone.record * count, zone.record as usize);
        (self.newest, self.written) = (NONE, 0);
    }

    fn count(&self) -> u32 {
        self.length.checked_div(self.record as u64).unwrap_or(0) as u32
    }

    fn offset(&self, record: u32) -> u64 {
        self.start + u64::from(record) * self.record as u64
    }

    /// The record `steps` before `record` in the order of last writes, which wraps around.
    fn older_than(&self, mut record: u32, steps: u32) -> u32 {
        for _ in 0..steps {
            record = match self.links[record as usize].older {
                NONE => self.newest,
                older => older,
            };
        }
        record
    }

    /// Records a write that is about to become durable.
    fn note(&mut self, offset: u64, len: u64, synced: bool, durable: &Pages) {
        let first = offset.max(self.start);
        let last = (offset + len).min(self.start + self.length);
        if first >= last {
            return;
        }
        let record = self.record as u64;
        for touched in (first - self.start) / record..=(last - 1 - self.start) / record {
            let end = (last - self.start - touched * record).min(record);
            self.note_record(touched as u32, end as u32, durable);
            self.links[touched as usize].synced = synced;
        }
    }

    fn note_record(&mut self, record: u32, end: u32, durable: &Pages) {
        let offset = self.offset(record);
        let Links { written, newer, older, mut before, .. } = self.links[record as usize];
        if written {
            if before == NONE {
                before = self.before.len() as u32;
                self.before.resize(self.before.len() + self.record, 0);
            }
            durable.read(offset, &mut self.before[before as usize..before as usize + self.record]);
            if record == self.newest {
                (self.links[record as usize].before, self.links[record as usize].end) = (before, end);
                return;
            }
            self.links[newer as usize].older = older;
            if older != NONE {
                self.links[older as usize].newer = newer;
            }
        } else {
            self.written += 1;
        }
        if self.newest != NONE {
            self.links[self.newest as usize].newer = record;
        }
        self.links[record as usize] =
            Links { written: true, synced: true, newer: NONE, older: self.newest, end, before };
        self.newest = record;
    }
}

#[cfg(test)]
mod tests;
