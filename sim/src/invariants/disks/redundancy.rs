//! Rules 8 and 9 of `corruption_detection`: lost redundancy is restored before a second fault shows that it is missing.
//!
//! A start reads all that the replica needs ([`crate::System::needs_on_disk`]). So at the end of a run, unless its disk was damaged
//! after its last start, none of that is damaged, and all copies are equal. Not owed while writes are pending, within
//! `view_change_timeout` of a failure of the disk, after such a failure if the replica's clocks have been frozen, or by a replica that
//! may lack the content: one that has not executed its log, still recovers from a loss, or is no member.

use std::ops::Range;

use crate::base::ids::ReplicaId;
use crate::base::time::Time;
use crate::devices::disk::Disk;
use crate::invariants::disks::corruption_detection::NAME;
use crate::invariants::support::{Violation, set};

/// Checks the copies of something that a replica needs.
pub(crate) fn check(id: ReplicaId, disk: &Disk, copies: &[Range<u64>], at: Time, event: u64) -> Option<Box<Violation>> {
    if copies.len() < 2 && disk.is_intact() {
        return None;
    }
    let violation = |rule, expected, seen| {
        Some(Box::new(Violation { invariant: NAME, rule, at, event, replicas: set([id]), expected, seen }))
    };
    let mut first = None;
    for copy in copies {
        let (mut bytes, mut damaged) = (Vec::new(), None);
        disk.read(copy.clone(), &mut bytes);
        disk.differences(copy, &bytes, |zone, record| damaged = Some((zone, record)));
        if let Some((zone, record)) = damaged {
            return violation(
                "damage that a start has read is never repaired",
                format!("{id} writes record {record} of zone {zone} again, which it needs, and has read at its start"),
                "it is still damaged".to_owned(),
            );
        }
        if *first.get_or_insert_with(|| bytes.clone()) != bytes {
            return violation(
                "a copy is missing",
                format!("{id} has the same bytes at the offsets {} and {} of its disk", copies[0].start, copy.start),
                "they differ, so one more fault can lose them".to_owned(),
            );
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::storage::Zone;

    fn rule(disk: &Disk, copies: &[Range<u64>]) -> Option<&'static str> {
        check(ReplicaId(0), disk, copies, 0, 0).map(|violation| violation.rule)
    }

    #[test]
    fn copies_are_equal_and_intact() {
        let (mut disk, copies) = (Disk::default(), [0..4, 8..12]);
        disk.reset(&[Zone { name: "", start: 0, length: 16, record: 8 }]);
        let write = |disk: &mut Disk, offset| {
            disk.write(offset, b"viewxxxx");
            disk.sync(1);
        };
        write(&mut disk, 0);
        assert_eq!(rule(&disk, &copies), Some("a copy is missing"));
        write(&mut disk, 8);
        disk.flip_bits(0, 0, 40, 1).unwrap();
        assert_eq!(rule(&disk, &copies), None, "the damaged byte is not needed");
        disk.flip_bits(0, 0, 1, 1).unwrap();
        assert_eq!(rule(&disk, &copies[1..]), Some("damage that a start has read is never repaired"));
        write(&mut disk, 8);
        assert_eq!(rule(&disk, &copies), None);
    }
}
