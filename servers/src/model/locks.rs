//! The advisory locks of one file: those of `flock`, and the record locks of `fcntl`. The two kinds do not see each other.

use std::ops::Range;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Owner {
    /// An open file, by `flock`.
    Flock(u64),
    /// An open file, by `F_OFD_SETLK`.
    Open(u64),
    /// A process, by `F_SETLK`.
    Process(u32),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Lock {
    pub owner: Owner,
    pub bytes: Range<u64>,
    pub is_exclusive: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Locks(Vec<Lock>);

impl Locks {
    /// A lock that stands in the way of this one.
    pub(crate) fn conflict(&self, wanted: &Lock) -> Option<&Lock> {
        let is_flock = |lock: &Lock| matches!(lock.owner, Owner::Flock(_));
        self.0.iter().find(|held| {
            let overlaps = held.bytes.start < wanted.bytes.end && wanted.bytes.start < held.bytes.end;
            let is_rival = held.owner != wanted.owner && is_flock(held) == is_flock(wanted);
            overlaps && is_rival && (held.is_exclusive || wanted.is_exclusive)
        })
    }

    /// Replaces what the owner holds of these bytes, and joins the lock with its neighbours of the same kind.
    pub(crate) fn lock(&mut self, mut new: Lock) {
        self.unlock(new.owner, &new.bytes);
        self.0.retain(|held| {
            let touches = held.bytes.end == new.bytes.start || held.bytes.start == new.bytes.end;
            let joins = touches && held.owner == new.owner && held.is_exclusive == new.is_exclusive;
            if joins {
                new.bytes = new.bytes.start.min(held.bytes.start)..new.bytes.end.max(held.bytes.end);
            }
            !joins
        });
        self.0.insert(self.0.partition_point(|held| held.bytes.start <= new.bytes.start), new);
    }

    /// Returns whether the owner had any lock.
    pub(crate) fn unlock(&mut self, owner: Owner, bytes: &Range<u64>) -> bool {
        let had_any = self.0.iter().any(|held| held.owner == owner);
        for held in std::mem::take(&mut self.0) {
            if held.owner == owner {
                let Range { start, end } = held.bytes;
                let rests = [start..end.min(bytes.start), start.max(bytes.end)..end].into_iter();
                self.0.extend(rests.filter(|rest| !rest.is_empty()).map(|bytes| Lock { bytes, ..held }));
            } else {
                self.0.push(held);
            }
        }
        had_any
    }

    pub(crate) fn retain(&mut self, mut stays: impl FnMut(Owner) -> bool) {
        self.0.retain(|lock| stays(lock.owner));
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
