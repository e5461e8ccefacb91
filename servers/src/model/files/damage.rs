//! Damage to what is durable. A record is one write that a sync has covered. The cache hides the damage until the power fails.

use std::collections::VecDeque;
use std::ops::Range;

use sim::ActionKind;

use super::{Content, Files, Inode};

/// So many of the last writes can be damaged.
const RECORDS_MAX: usize = 64;

#[derive(Clone, Debug)]
struct Record {
    inode: Inode,
    /// The last change that its sync has covered.
    sync: u64,
    place: Range<usize>,
    /// What it has replaced.
    before: Vec<u8>,
}

/// The last durable writes, newest first.
#[derive(Clone, Debug, Default)]
pub(super) struct Records(VecDeque<Record>);

impl Records {
    /// This place of a file is about to be overwritten.
    pub(super) fn add(&mut self, inode: Inode, sync: u64, place: Range<usize>, content: &Content) {
        if !place.is_empty() {
            let before = content.read(place.start, place.len());
            self.0.truncate(RECORDS_MAX - 1);
            self.0.push_front(Record { inode, sync, place, before });
        }
    }
}

impl Files {
    /// Damages a record, if there is one, and returns which bytes have changed, in words. `spares_last`: none of the last sync of
    /// its file, whose damage looks like a torn write.
    pub(crate) fn damage(&mut self, what: ActionKind, spares_last: bool) -> Option<String> {
        let all = &self.records.0;
        let is_last = |record: &Record| {
            all.iter().find(|newest| newest.inode == record.inode).is_some_and(|it| it.sync == record.sync)
        };
        let exists = |record: &Record| {
            self.durable_names.values().any(|inode| *inode == record.inode)
                && self.nodes[&record.inode].durable.len() >= record.place.end
        };
        let records: Vec<_> = all.iter().filter(|it| exists(it) && !(spares_last && is_last(it))).cloned().collect();
        let (number, away) = match what {
            ActionKind::BitFlip { record, .. }
            | ActionKind::FlippedBits { record, .. }
            | ActionKind::TruncatedRecord { record, .. }
            | ActionKind::ShiftedRecord { record, .. }
            | ActionKind::LostWrite { record, .. } => (record.into(), 0),
            ActionKind::MisdirectedWrite { record, away, .. } => (record.into(), usize::from(away.max(1))),
            ActionKind::StaleRead { away, .. } => (0, away.into()),
            _ => return None,
        };
        let number = usize::checked_rem(number, records.len())?;
        let bytes = &mut self.bytes_of(&records[number])[..];
        let (written, length) = (bytes.to_vec(), bytes.len());
        let mut flip = |bits: Range<usize>| bits.for_each(|bit| bytes[bit / 8 % length] ^= 1 << (bit % 8));
        match what {
            ActionKind::BitFlip { bit, .. } => flip(bit.into()..usize::from(bit) + 1),
            ActionKind::FlippedBits { bit, count, .. } => flip(bit.into()..usize::from(bit) + usize::from(count)),
            ActionKind::TruncatedRecord { keep, .. } => bytes[usize::from(keep) % length..].fill(0),
            ActionKind::ShiftedRecord { from, by, .. } => {
                let rest = &mut bytes[usize::from(from) % length..];
                let by = usize::from(by).clamp(1, rest.len());
                rest.rotate_right(by);
                rest[..by].fill(0);
            }
            _ => {
                bytes.fill(0);
                overwrite(bytes, &records[number].before);
            }
        }
        self.replace(&records[number], bytes);
        let mut changed = Vec::from_iter(self.changed(&records[number], &written));
        if away > 0 {
            let other = &records[(number + away) % records.len()];
            let before = self.bytes_of(other);
            self.replace(other, &written[..length.min(before.len())]);
            changed.extend(self.changed(other, &before));
        }
        Some(if changed.is_empty() { "no byte".into() } else { changed.join(" and ") })
    }

    /// The bytes of a record that differ from those before, in words.
    fn changed(&self, record: &Record, before: &[u8]) -> Option<String> {
        let path = self.path_of(record.inode).unwrap_or_else(|| "a removed file".into());
        let bytes = record.place.clone().zip(self.bytes_of(record).into_iter().zip(before.iter().copied()));
        let mut offsets = bytes.filter(|(_, (now, before))| now != before).map(|(offset, _)| offset);
        Some(match (offsets.next()?, offsets.next_back()) {
            (only, None) => format!("byte {only} of {}", path.escape_ascii()),
            (first, Some(last)) => format!("bytes {first} to {last} of {}", path.escape_ascii()),
        })
    }

    fn bytes_of(&self, record: &Record) -> Vec<u8> {
        self.nodes[&record.inode].durable.read(record.place.start, record.place.len())
    }

    fn replace(&mut self, record: &Record, bytes: &[u8]) {
        self.node(record.inode).durable.write(record.place.start, bytes);
    }

    /// Forgets the cache, if the power has failed.
    pub(crate) fn reload(&mut self) {
        if self.survivor.is_some() {
            return;
        }
        self.nodes.values_mut().for_each(|node| node.cached.clone_from(&node.durable));
    }
}

fn overwrite(place: &mut [u8], bytes: &[u8]) {
    place.iter_mut().zip(bytes).for_each(|(old, new)| *old = *new);
}

#[cfg(test)]
mod tests {
    use sim::Target;

    use super::*;
    use crate::model::files::{ROOT, Scope};

    /// What a file of three synced writes holds before and after a restart, and the words for the damage.
    fn damaged(what: ActionKind, spares_last: bool) -> [String; 3] {
        let mut files = Files::default();
        let inode = files.create((ROOT, "a".into()), libc::S_IFREG).unwrap();
        for (start, bytes) in [(0, b"abcd"), (4, b"efgh"), (8, b"ijkl")] {
            files.write(inode, start, bytes.into());
            files.end_sync(files.begin_sync(inode, Scope::All), true);
        }
        let words = files.damage(what, spares_last).unwrap();
        let text = |files: &Files| String::from_utf8_lossy(&files.content(inode).read(0, 99)).replace('\0', ".");
        let cached = text(&files);
        files.reload();
        [cached, text(&files), words]
    }

    #[test]
    fn each_kind_of_damage_shows_after_a_restart() {
        let (target, zone, record) = (Target::Primary, 0, 1);
        for (what, expected) in [
            (ActionKind::BitFlip { target, zone, record, bit: 13 }, "abcdeFghijkl"),
            (ActionKind::FlippedBits { target, zone, record, bit: 0, count: 2 }, "abcdffghijkl"),
            (ActionKind::TruncatedRecord { target, zone, record, keep: 1 }, "abcde...ijkl"),
            (ActionKind::ShiftedRecord { target, zone, record, from: 1, by: 1 }, "abcde.fgijkl"),
            (ActionKind::LostWrite { target, zone, record }, "abcd....ijkl"),
            (ActionKind::MisdirectedWrite { target, zone, record, away: 1 }, "efgh....ijkl"),
        ] {
            assert_eq!(damaged(what, false)[..2], ["abcdefghijkl", expected], "{what}");
        }
        let words = |what| damaged(what, false)[2].clone();
        assert_eq!(words(ActionKind::BitFlip { target, zone, record, bit: 13 }), "byte 5 of /a");
        let misdirected = ActionKind::MisdirectedWrite { target, zone, record, away: 1 };
        assert_eq!(words(misdirected), "bytes 4 to 7 of /a and bytes 0 to 3 of /a");
    }

    #[test]
    fn the_last_sync_can_be_spared() {
        let lost = ActionKind::LostWrite { target: Target::Primary, zone: 0, record: 0 };
        assert_eq!([false, true].map(|spares| damaged(lost, spares)[1].clone()), ["abcdefgh....", "abcd....ijkl"]);
        assert_eq!(Files::default().damage(lost, false), None);
    }
}
