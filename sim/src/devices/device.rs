//! A replica's disk in operation: the writes that a sync covers, and the latencies and failures of reads and syncs.
//!
//! A write enters the disk's cache at once. A sync covers the writes before it and takes time; syncs may overtake each
//! other. A failed sync discards the writes that it covers, and so do syncs in progress that cover one of these
//! writes. A full disk makes the next sync fail. Each latency and each failure is drawn from (replica, number of the
//! read or sync).
//!
//! A disk with a bandwidth carries out its reads and syncs one after the other, in the order in which they were started.
//! A read in the background (of a scrubber) takes its turn like the others; how much later they end because of it is
//! measured against the same queue without it.
//!
//! A disk that reads wrong returns older content or another record; this is drawn for each record from (replica,
//! number of the read, record). Left out: partial reads, and priorities in the queue.

use std::ops::Range;

use educe::Educe;

use crate::base::ids::ReplicaId;
use crate::base::random::{Domain, Keys, below};
use crate::base::storage::{IoId, Zone};
use crate::base::time::{Time, transfer};
use crate::config::spec::{self};
use crate::devices::disk::{Disk, Fate};
use crate::faults::active::{Effects, Misread};

/// A disk and its reads and syncs in progress.
#[derive(Debug, Default, Educe)]
#[educe(Clone)]
pub struct Device {
    /// The disk itself.
    pub disk: Disk,
    /// The number of writes in the run, lost ones included.
    writes: u64,
    /// The number of reads and syncs in the run.
    ios: u32,
    /// The number of failed syncs.
    failures: u32,
    /// Whether a write since the last sync failed because the disk was full.
    met_full: bool,
    /// When the last read or sync that a slow disk delays will end.
    slow_until: Time,
    /// The number of bytes written since the last sync.
    unsynced: u64,
    /// When the queue will be empty, and when it would be without reads in the background.
    busy_until: Time,
    busy_without: Time,
}

/// A read or a sync that was started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Started {
    /// Its number.
    pub io: IoId,
    /// When it ends.
    pub end: Time,
    /// How much later that is because of reads in the background.
    pub held_up: Time,
}

/// What a read or a sync has to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Work {
    /// Make everything durable that was written since the last sync.
    Sync,
    /// Read this many bytes.
    Read(u64),
    /// Read this many bytes, for nobody who waits for them.
    BackgroundRead(u64),
}

/// A sync in progress.
#[derive(Clone, Copy, Debug)]
pub struct Sync {
    /// The sync makes all writes up to this number durable.
    upto: u64,
    /// The number of failed syncs when it was issued.
    failures: u32,
    /// Whether the disk was full at a write since the previous sync.
    full: bool,
}

impl Device {
    /// Resets everything for a run with these zones.
    pub fn reset(&mut self, zones: &[Zone]) {
        let disk = std::mem::take(&mut self.disk);
        *self = Device { disk, ..Device::default() };
        self.disk.reset(zones);
    }

    /// Writes to the cache. If the disk is `full`, the next sync fails.
    pub fn write(&mut self, full: bool, offset: u64, bytes: &[u8]) {
        self.met_full |= full;
        self.writes += 1;
        self.unsynced += bytes.len() as u64;
        self.disk.write(offset, bytes);
    }

    /// Takes note of a write whose bytes the replica keeps in files of its own.
    pub fn wrote(&mut self, full: bool) {
        self.met_full |= full;
    }

    /// Begins a sync of all writes so far.
    pub fn sync(&mut self) -> Sync {
        Sync { upto: self.writes, failures: self.failures, full: std::mem::take(&mut self.met_full) }
    }

    /// Ends a sync, which fails if `fails` is set or its writes were lost. Returns whether it succeeded.
    pub fn synced(&mut self, sync: Sync, fails: bool) -> bool {
        let is_quiescent = self.writes - self.disk.pending() as u64;
        let count = sync.upto.saturating_sub(is_quiescent) as usize;
        let fails = fails || sync.full || sync.failures != self.failures;
        if fails {
            self.disk.discard(count);
            self.failures += u32::from(count > 0);
        } else {
            self.disk.sync(count);
        }
        !fails
    }

    /// Reads a range, as the system would see it.
    pub fn read(&self, range: Range<u64>, into: &mut Vec<u8>) {
        into.clear();
        self.disk.read(range, into);
    }

    /// Replaces records in the result of a read if the disk returns wrong content now. Reports each record whose
    /// content differs from its last write, because of that or because it is damaged.
    pub fn corrupt(
        &self,
        (keys, misread): (&Keys, Option<Misread>),
        (id, io): (ReplicaId, IoId),
        range: &Range<u64>,
        found: &mut [u8],
        wrong: &mut Vec<(usize, u32)>,
    ) {
        wrong.clear();
        if let Some(Misread { zone, away, share }) = misread {
            let chance = |record| keys.chance(Domain::Misread, (id.0.into(), io.0.into(), u64::from(record)), share);
            self.disk.misread(zone, away, range, found, chance, |zone, record| {
                if !self.disk.is_wrong(zone, record) {
                    wrong.push((zone, record));
                }
            });
        }
        self.disk.differences(range, found, |zone, record| wrong.push((zone, record)));
    }

    /// Starts the next read or sync `now`.
    pub fn begin(
        &mut self,
        (keys, effects): (&Keys, &Effects),
        spec: &spec::Disk,
        id: ReplicaId,
        now: Time,
        work: Work,
    ) -> Started {
        self.ios += 1;
        let (io, what) = (IoId(self.ios), (id.0.into(), self.ios.into(), 0));
        let mut takes = keys.uniform(Domain::DiskLatency, what, spec.latency_min, spec.latency_max);
        let extra = effects.disk_slow[id.index()];
        if extra > 0 {
            takes += keys.uniform(Domain::DiskExtra, what, 0, extra);
        }
        let (end, held_up) = match spec.bandwidth {
            0 => (now + takes, 0),
            bandwidth => self.queue(now, takes, work, bandwidth),
        };
        // What waits behind a delayed operation is delayed, too.
        if extra > 0 || (spec.bandwidth > 0 && self.held_up(now)) {
            self.slow_until = self.slow_until.max(end);
        }
        Started { io, end, held_up }
    }

    /// Puts an operation into the queue. Returns when it ends, and how much later that is because of reads in the
    /// background.
    fn queue(&mut self, now: Time, takes: Time, work: Work, bandwidth: u64) -> (Time, Time) {
        let bytes = match work {
            Work::Sync => std::mem::take(&mut self.unsynced),
            Work::Read(bytes) | Work::BackgroundRead(bytes) => bytes,
        };
        let takes = takes + transfer(bytes, bandwidth);
        self.busy_until = self.busy_until.max(now) + takes;
        if matches!(work, Work::BackgroundRead(_)) {
            return (self.busy_until, 0);
        }
        self.busy_without = self.busy_without.max(now) + takes;
        (self.busy_until, self.busy_until - self.busy_without)
    }

    /// When the last read or sync that was started on a slow disk ends.
    pub(crate) fn slow_until(&self) -> Time {
        self.slow_until
    }

    /// Whether a read or sync that was started on a slow disk is still in progress.
    pub fn held_up(&self, now: Time) -> bool {
        now < self.slow_until
    }

    /// Whether the read or sync that ends now fails because of a disk fault.
    pub fn fails(keys: &Keys, effects: &Effects, id: ReplicaId, io: IoId) -> bool {
        keys.chance(Domain::DiskError, (id.0.into(), io.0.into(), 0), effects.disk_error[id.index()])
    }

    /// The replica crashes: one half of its unsynced writes is kept, one quarter is lost, one quarter is torn.
    pub fn crash(&mut self, keys: &Keys, id: ReplicaId) {
        let is_quiescent = self.writes - self.disk.pending() as u64;
        self.met_full = false;
        (self.slow_until, self.busy_until, self.busy_without, self.unsynced) = (0, 0, 0, 0);
        self.disk.crash(|place| {
            let draw = |detail| keys.draw(Domain::DiskFate, id.0.into(), is_quiescent + place as u64, detail);
            match below(draw(0), 4) {
                0 => Fate::Lost,
                1 => Fate::Torn { per_mille: below(draw(1), 1000) as u16 },
                _ => Fate::Kept,
            }
        });
    }

    /// The number of reads and syncs so far.
    pub fn ios(&self) -> u32 {
        self.ios
    }

    /// Ends the effects of a full disk.
    pub fn heal(&mut self) {
        self.met_full = false;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::MILLISECOND;

    fn device(writes: &[u8]) -> Device {
        let mut device = Device::default();
        device.reset(&[Zone { name: "all", start: 0, length: 64, record: 8 }]);
        for byte in writes {
            device.write(false, u64::from(*byte), &[*byte]);
        }
        device
    }

    fn durable(device: &mut Device) -> Vec<u8> {
        device.disk.crash(|_| Fate::Lost);
        let mut bytes = Vec::new();
        device.read(0..4, &mut bytes);
        bytes
    }

    #[test]
    fn a_sync_covers_the_writes_before_it_in_whatever_order_syncs_end() {
        let mut device = device(&[1]);
        let first = device.sync();
        device.write(false, 2, &[2]);
        let second = device.sync();
        device.write(false, 3, &[3]);
        assert!(device.synced(second, false));
        assert!(device.synced(first, false));
        assert_eq!(durable(&mut device), [0, 1, 2, 0]);
    }

    #[test]
    fn a_failed_sync_takes_along_those_that_cover_its_writes() {
        let mut device = device(&[1]);
        let first = device.sync();
        device.write(false, 2, &[2]);
        let second = device.sync();
        assert!(!device.synced(first, true));
        assert!(!device.synced(second, false));
        device.write(false, 3, &[3]);
        let third = device.sync();
        assert!(device.synced(third, false), "written and synced after the failure");
        assert_eq!(durable(&mut device), [0, 0, 0, 3]);
    }

    #[test]
    fn what_began_on_a_slow_disk_holds_it_up_until_it_ends_or_a_crash_ends_it() {
        let (keys, spec, id) = (Keys::new(1), spec::Config::default().disk, ReplicaId(0));
        let mut slow = Effects::default();
        slow.disk_slow[0] = 1_000_000_000;
        let mut device = device(&[1]);
        let Started { end, .. } = device.begin((&keys, &Effects::default()), &spec, id, 5, Work::Sync);
        assert!(!device.held_up(5) && end <= 5 + spec.latency_max);
        let Started { end, .. } = device.begin((&keys, &slow), &spec, id, 5, Work::Sync);
        device.begin((&keys, &Effects::default()), &spec, id, 6, Work::Sync);
        assert!(device.held_up(end - 1) && !device.held_up(end));
        device.crash(&keys, id);
        assert!(!device.held_up(5));
    }

    /// A disk that takes 1 ms for each operation, and 1 ms for each 1000 bytes.
    fn busy() -> spec::Disk {
        spec::Disk { latency_min: MILLISECOND, latency_max: MILLISECOND, bandwidth: 1_000_000 }
    }

    #[test]
    fn a_disk_with_a_bandwidth_does_one_thing_after_the_other() {
        let (keys, effects, id) = (Keys::new(1), Effects::default(), ReplicaId(0));
        let mut device = device(&[]);
        device.write(false, 0, &[1; 500]);
        device.write(false, 500, &[1; 500]);
        let ends = |device: &mut Device, now, work| {
            let Started { end, held_up, .. } = device.begin((&keys, &effects), &busy(), id, now, work);
            (end / MILLISECOND, held_up / MILLISECOND)
        };
        assert_eq!(ends(&mut device, 0, Work::Sync), (2, 0));
        assert_eq!(ends(&mut device, 0, Work::Sync), (3, 0), "nothing was written since");
        assert_eq!(ends(&mut device, 0, Work::BackgroundRead(4000)), (8, 0));
        assert_eq!(
            ends(&mut device, 4 * MILLISECOND, Work::Read(1000)),
            (10, 4),
            "without the scrubber it ends at 6 ms"
        );
        assert_eq!(ends(&mut device, 5 * MILLISECOND, Work::Sync), (11, 4), "and this one at 7 ms");
        assert_eq!(ends(&mut device, 20 * MILLISECOND, Work::Sync), (21, 0));
        device.crash(&keys, id);
        assert_eq!(ends(&mut device, 20 * MILLISECOND, Work::Sync), (21, 0), "the queue is lost in a crash");
    }

    #[test]
    fn what_waits_behind_a_slow_operation_is_held_up_as_well() {
        let (keys, id) = (Keys::new(1), ReplicaId(0));
        let mut slow = Effects::default();
        slow.disk_slow[0] = 1_000_000_000;
        let mut device = device(&[]);
        let first = device.begin((&keys, &slow), &busy(), id, 0, Work::Sync);
        let second = device.begin((&keys, &Effects::default()), &busy(), id, 1, Work::Sync);
        assert_eq!(second.end, first.end + MILLISECOND);
        assert!(device.held_up(first.end) && !device.held_up(second.end));
    }

    #[test]
    fn a_full_disk_fails_the_next_sync_only() {
        let mut device = device(&[1]);
        device.write(true, 2, &[2]);
        let (first, nothing) = (device.sync(), device.sync());
        assert!(!device.synced(first, false));
        assert!(!device.synced(nothing, false), "it covers what the first one lost");
        device.write(false, 3, &[3]);
        let third = device.sync();
        assert!(device.synced(third, false));
    }
}
