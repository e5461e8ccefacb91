//! Damage to durable records, reads that return wrong content, and the record of both: which records differ from their
//! last write.
//!
//! Damage affects one record of a zone, within the bytes of its last write: flipped bits, a truncated end, bytes that
//! were shifted, the loss of the last write, and a write to the wrong place. A wrong read is not damage: the disk
//! holds the right content, and returns a record's older content or another record.
//!
//! For each damaged record the right content is kept. There are few of them, and none in most runs.

use std::ops::Range;

use super::{Disk, Links, NONE, NothingWritten, Write};

/// The distance between two flipped bits of a record.
const BITS_APART: usize = 37;
/// The value of inserted bytes.
const PUSHED_IN: u8 = 0xA5;

/// A record whose content is not that of its last write.
#[derive(Clone, Debug)]
pub(super) struct WrongRecord {
    zone: usize,
    record: u32,
    /// The content of its last write.
    right: Vec<u8>,
}

impl Disk {
    /// Flips `count` bits of a durable record, from `bit` on. The record is the one `back` before the last written one
    /// of the zone, modulo their number.
    pub fn flip_bits(&mut self, zone: usize, back: u16, bit: u16, count: u8) -> Result<(), NothingWritten> {
        self.alter(zone, back, |bytes| {
            for bit in (0..count.max(1)).map(|i| usize::from(bit) + usize::from(i) * BITS_APART) {
                bytes[bit / 8 % bytes.len()] ^= 1 << (bit % 8);
            }
        })
    }

    /// Truncates a durable record: sets its end to 0, so that fewer bytes are left than were written.
    pub fn cut_off(&mut self, zone: usize, back: u16, keep: u16) -> Result<(), NothingWritten> {
        self.alter(zone, back, |bytes| {
            let length = bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
            let keep = usize::from(keep).checked_rem(length).unwrap_or(0);
            bytes[keep..].fill(0);
        })
    }

    /// Inserts `by` bytes into a durable record: the bytes after them are shifted, and its end is lost.
    pub fn push_in(&mut self, zone: usize, back: u16, from: u16, by: u8) -> Result<(), NothingWritten> {
        self.alter(zone, back, |bytes| {
            let length = bytes.len();
            let from = usize::from(from) % length;
            let by = usize::from(by.max(1)).min(length - from);
            bytes.copy_within(from..length - by, from + by);
            bytes[from..from + by].fill(PUSHED_IN);
        })
    }

    /// Restores the content of a durable record from before its last write, if that write was synced.
    pub fn lose_write(&mut self, zone: usize, back: u16) -> Result<(), NothingWritten> {
        let (zone, record) = self.find_synced(zone, back)?;
        let right = self.content(zone, record);
        self.restore(zone, record);
        self.compare(zone, record, right);
        Ok(())
    }

    /// Misdirects the last write of a durable record, if it was synced: its content goes to the record `away` before it
    /// (modulo their number), and its own place gets its earlier content back.
    ///
    /// If that is the record itself, the content goes to the record before it; if no other record was written, to the
    /// place after it.
    pub fn misdirect(&mut self, zone: usize, back: u16, away: u16) -> Result<(), NothingWritten> {
        let (zone, record) = self.find_synced(zone, back)?;
        let records = &self.zones[zone];
        let other = if records.written > 1 {
            let away = u32::from(away) % records.written;
            records.older_than(record, if away == 0 { 1 } else { away })
        } else {
            (record + 1) % records.count()
        };
        if other == record {
            return Err(NothingWritten);
        }
        let (content, other_content) = (self.content(zone, record), self.content(zone, other));
        if self.undoes_unsynced(zone, other, &content) {
            return Err(NothingWritten);
        }
        self.durable.write(self.zones[zone].offset(other), &content);
        self.restore(zone, record);
        self.compare(zone, record, content);
        self.compare(zone, other, other_content);
        Ok(())
    }

    /// Replaces the content of some records in the result of a read of `range`, where `chance` returns true. The new
    /// content is the record's own from before its last write (`away` 0), or that of the record `away` before it in the order
    /// of last writes. Reports each record that differs now. Content that is only in the cache is never replaced, and no record
    /// reads as if a crash had lost its last write, if that was not synced.
    pub fn misread(
        &self,
        zone: usize,
        away: u8,
        range: &Range<u64>,
        found: &mut [u8],
        mut chance: impl FnMut(u32) -> bool,
        mut tell: impl FnMut(usize, u32),
    ) {
        let Some(zone) = zone.checked_rem(self.zones.len()) else { return };
        let records = &self.zones[zone];
        let bytes = records.record as u64;
        if records.written == 0 || range.end <= records.start {
            return;
        }
        let first = range.start.saturating_sub(records.start).div_ceil(bytes);
        let end = ((range.end - records.start) / bytes).min(records.count().into());
        for record in (first..end).map(|record| record as u32) {
            let place = records.offset(record)..records.offset(record) + bytes;
            let cached = |write: &Write| write.offset < place.end && place.start < write.offset + write.len as u64;
            if !records.links[record as usize].written || self.cache.pending().iter().any(cached) || !chance(record) {
                continue;
            }
            let answer = match records.links[record as usize].before {
                _ if away > 0 => self.content(zone, records.older_than(record, u32::from(away) % records.written)),
                NONE => vec![0; records.record],
                start => records.before[start as usize..start as usize + records.record].to_vec(),
            };
            let found = &mut found[(place.start - range.start) as usize..(place.end - range.start) as usize];
            if *found != answer[..] && !self.undoes_unsynced(zone, record, &answer) {
                found.copy_from_slice(&answer);
                tell(zone, record);
            }
        }
    }

    /// Whether the content of the durable record is not that of its last write.
    pub fn is_wrong(&self, zone: usize, record: u32) -> bool {
        self.wrong.iter().any(|wrong| wrong.zone == zone && wrong.record == record)
    }

    /// Whether each durable record has the content of its last write.
    pub fn is_intact(&self) -> bool {
        self.wrong.is_empty()
    }

    /// Reports each damaged record whose content in `found`, the result of a read of `range`, is not that of its last
    /// write.
    pub fn differences(&self, range: &Range<u64>, found: &[u8], mut tell: impl FnMut(usize, u32)) {
        for WrongRecord { zone, record, right } in &self.wrong {
            let offset = self.zones[*zone].offset(*record);
            let (start, end) = (offset.max(range.start), (offset + right.len() as u64).min(range.end));
            if start < end {
                let mut right = right[(start - offset) as usize..(end - offset) as usize].to_vec();
                self.overlay(&(start..end), &mut right);
                if right != found[(start - range.start) as usize..(end - range.start) as usize] {
                    tell(*zone, *record);
                }
            }
        }
    }

    /// A write became durable: the bytes that it covers are correct again.
    pub(super) fn written_over(&mut self, write: Write, synced: bool) {
        let mut wrong = std::mem::take(&mut self.wrong);
        for wrong in &mut wrong {
            let records = &mut self.zones[wrong.zone];
            let (offset, before) = (records.offset(wrong.record), records.links[wrong.record as usize].before);
            let covered = write.offset < offset + records.record as u64 && offset < write.offset + write.len as u64;
            if covered && !synced && before != NONE {
                // Without this write, the replica expects what it wrote before, and not the damage (see `undoes_unsynced`).
                records.before[before as usize..][..records.record].copy_from_slice(&wrong.right);
            }
            self.lay_over(wrong, write);
        }
        wrong.retain(|wrong| self.content(wrong.zone, wrong.record) != wrong.right);
        self.wrong = wrong;
    }

    /// A crash lost this write or a part of it. A damaged record that has the content of the whole write all the same is correct
    /// again.
    pub(super) fn written_by_chance(&mut self, write: Write) {
        let mut wrong = std::mem::take(&mut self.wrong);
        wrong.retain(|wrong| {
            let mut written = wrong.clone();
            self.lay_over(&mut written, write);
            self.content(wrong.zone, wrong.record) != written.right
        });
        self.wrong = wrong;
    }

    /// Puts what a write has for a damaged record into its right content.
    fn lay_over(&self, WrongRecord { zone, record, right }: &mut WrongRecord, write: Write) {
        let offset = self.zones[*zone].offset(*record);
        let start = offset.max(write.offset);
        let end = (offset + right.len() as u64).min(write.offset + write.len as u64);
        if start < end {
            let written = &self.cache.bytes(write)[(start - write.offset) as usize..(end - write.offset) as usize];
            right[(start - offset) as usize..(end - offset) as usize].copy_from_slice(written);
        }
    }

    /// The zone, and the record `back` before its last written one.
    fn find(&self, zone: usize, back: u16) -> Result<(usize, u32), NothingWritten> {
        let zone = zone.checked_rem(self.zones.len()).ok_or(NothingWritten)?;
        let records = &self.zones[zone];
        let back = u32::from(back).checked_rem(records.written).ok_or(NothingWritten)?;
        Ok((zone, records.older_than(records.newest, back)))
    }

    /// The same, if its last write was synced.
    fn find_synced(&self, zone: usize, back: u16) -> Result<(usize, u32), NothingWritten> {
        let (zone, record) = self.find(zone, back)?;
        if self.zones[zone].links[record as usize].synced { Ok((zone, record)) } else { Err(NothingWritten) }
    }

    /// Whether the record would look with this content as if a crash had lost its last write, which was not synced. A replica
    /// could not tell that from an intact disk.
    fn undoes_unsynced(&self, zone: usize, record: u32, content: &[u8]) -> bool {
        let records = &self.zones[zone];
        let Links { written, synced, before, .. } = records.links[record as usize];
        let as_before = before != NONE && records.before[before as usize..].starts_with(content);
        written && !synced && (as_before || content.iter().all(|byte| *byte == 0))
    }

    /// The durable content of a record.
    fn content(&self, zone: usize, record: u32) -> Vec<u8> {
        let records = &self.zones[zone];
        let mut content = vec![0; records.record];
        self.durable.read(records.offset(record), &mut content);
        content
    }

    /// Changes a durable record, up to the end of its last write. Does nothing if the content stays the same.
    fn alter(&mut self, zone: usize, back: u16, change: impl FnOnce(&mut [u8])) -> Result<(), NothingWritten> {
        let (zone, record) = self.find(zone, back)?;
        let right = self.content(zone, record);
        let mut content = right.clone();
        change(&mut content[..self.zones[zone].links[record as usize].end as usize]);
        if content == right || self.undoes_unsynced(zone, record, &content) {
            return Err(NothingWritten);
        }
        self.durable.write(self.zones[zone].offset(record), &content);
        self.compare(zone, record, right);
        Ok(())
    }

    /// Restores a record's content from before its last write.
    fn restore(&mut self, zone: usize, record: u32) {
        let records = &self.zones[zone];
        let (offset, bytes) = (records.offset(record), records.record);
        match records.links[record as usize].before {
            NONE => self.durable.write(offset, &vec![0; bytes]),
            start => self.durable.write(offset, &records.before[start as usize..start as usize + bytes]),
        }
    }

    /// Updates the list of wrong records after a change of a record that held `before`.
    fn compare(&mut self, zone: usize, record: u32, before: Vec<u8>) {
        let content = self.content(zone, record);
        if let Some(index) = self.wrong.iter().position(|wrong| wrong.zone == zone && wrong.record == record) {
            if self.wrong[index].right == content {
                self.wrong.swap_remove(index);
            }
        } else if content != before {
            self.wrong.push(WrongRecord { zone, record, right: before });
        }
    }
}
