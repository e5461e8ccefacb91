//! `flock`, and the record locks of `fcntl`.
//!
//! The lock of an open file ends when that file is closed. The locks of a process on a file end when the process closes any
//! descriptor of that file.

use std::collections::BTreeMap;

use libc::{F_GETLK, F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW, F_RDLCK, F_SETLKW, F_UNLCK, F_WRLCK, O_ACCMODE};
use rustix::io::Errno;

use crate::kernel::open::OpenId;
use crate::kernel::operands::{Address, Fd, Flags, field};
use crate::kernel::{Answer, Id, Machine, Stop, Wait};
use crate::model::locks::{Lock, Locks, Owner};
use crate::model::ready::RETRY;

const WHOLE_FILE: std::ops::Range<u64> = 0..u64::MAX;

/// A device and an inode.
type FileId = (u64, u64);

#[derive(Clone, Default)]
pub(in crate::kernel) struct LockTable {
    files: BTreeMap<FileId, Locks>,
    /// For each thread that has waited in `F_SETLKW`: the process that held the lock.
    holders: BTreeMap<Id, Id>,
}

impl Machine {
    fn file_id(&self, open: OpenId) -> Answer<FileId> {
        self.status_of_open(open).map(|status| (status.device, status.inode))
    }

    /// The locks of a file whose owners still exist.
    fn locks_of(&mut self, open: OpenId) -> Answer<&mut Locks> {
        let file = self.file_id(open)?;
        let locks = self.locks.files.entry(file).or_default();
        locks.retain(|owner| match owner {
            Owner::Flock(open) | Owner::Open(open) => self.opens.contains_key(&open),
            Owner::Process(process) => self.tasks.contains_key(&process),
        });
        Ok(locks)
    }

    /// The current process closes a descriptor.
    pub(in crate::kernel) fn drop_record_locks(&mut self, open: OpenId) {
        if self.locks.files.is_empty() {
            return;
        }
        let owner = Owner::Process(self.thread().process);
        if let Ok(locks) = self.locks_of(open) {
            locks.unlock(owner, &WHOLE_FILE);
        }
        self.locks.files.retain(|_, locks| !locks.is_empty());
    }

    pub(in crate::kernel) fn flock(
        &mut self,
        fd: Fd,
        operation: Flags<{ libc::LOCK_SH | libc::LOCK_EX | libc::LOCK_UN | libc::LOCK_NB }>,
    ) -> Answer {
        let kind @ (libc::LOCK_SH | libc::LOCK_EX | libc::LOCK_UN) = operation.0 & !libc::LOCK_NB else {
            return Err(Errno::INVAL.into());
        };
        let open = self.usable(fd)?;
        let lock = Lock { owner: Owner::Flock(open), bytes: WHOLE_FILE, is_exclusive: kind == libc::LOCK_EX };
        // A conversion gives the old lock up first, even if it then has to wait.
        if self.locks_of(open)?.unlock(lock.owner, &lock.bytes) {
            self.retry_all();
        }
        let locks = self.locks_of(open)?;
        match locks.conflict(&lock) {
            _ if kind == libc::LOCK_UN => {}
            None => locks.lock(lock),
            Some(_) if operation.has(libc::LOCK_NB) => return Err(Errno::AGAIN.into()),
            Some(_) => return Err(Stop::Wait(Wait::Ready(vec![(open, RETRY)]))),
        }
        Ok(0)
    }

    pub(in crate::kernel) fn record_lock(&mut self, fd: Fd, command: i32, address: Address) -> Answer {
        let (open, process) = (self.usable(fd)?, self.thread().process);
        let mut flock = self.memory().read(address, size_of::<libc::flock>())?;
        let [kind, whence] = [0, 2].map(|at| i32::from(i16::from_le_bytes(field(&flock, at))));
        let [start, length] = [8, 16].map(|at| i64::from_le_bytes(field(&flock, at)));
        let is_of_open = matches!(command, F_OFD_GETLK | F_OFD_SETLK | F_OFD_SETLKW);
        let base = match whence {
            libc::SEEK_SET => 0,
            libc::SEEK_CUR => self.opens[&open].position,
            libc::SEEK_END => self.status_of_open(open)?.size,
            _ => return Err(Errno::INVAL.into()),
        };
        let start = start.checked_add_unsigned(base).ok_or(Errno::OVERFLOW)?;
        let first = u64::try_from(start.saturating_add(length.min(0))).map_err(|_| Errno::INVAL)?;
        let bytes = first..if length == 0 { u64::MAX } else { first + length.unsigned_abs() };
        if ![F_RDLCK, F_WRLCK, F_UNLCK].contains(&kind) || is_of_open && field(&flock, 24) != [0; 4] {
            return Err(Errno::INVAL.into());
        }
        let owner = if is_of_open { Owner::Open(open) } else { Owner::Process(process) };
        let lock = Lock { owner, bytes, is_exclusive: kind == F_WRLCK };
        let conflict = self.locks_of(open)?.conflict(&lock).cloned();
        let mode = self.opens[&open].flags & O_ACCMODE;
        match (command, kind, conflict) {
            (F_GETLK | F_OFD_GETLK, F_UNLCK, _) => return Err(Errno::INVAL.into()),
            (F_GETLK | F_OFD_GETLK, _, conflict) => {
                describe(&mut flock, conflict);
                return Ok(self.memory().write(address, &flock).map(|()| 0)?);
            }
            (_, F_UNLCK, _) => drop(self.locks_of(open)?.unlock(owner, &lock.bytes)),
            _ if mode == if lock.is_exclusive { libc::O_RDONLY } else { libc::O_WRONLY } => {
                return Err(Errno::BADF.into());
            }
            (_, _, None) => self.locks_of(open)?.lock(lock),
            (F_SETLKW | F_OFD_SETLKW, _, Some(held)) => {
                self.locks.holders.remove(&self.current);
                if let (F_SETLKW, Owner::Process(holder)) = (command, held.owner) {
                    if self.waits_for(holder, process) {
                        return Err(Errno::DEADLK.into());
                    }
                    self.locks.holders.insert(self.current, holder);
                }
                return Err(Stop::Wait(Wait::Ready(vec![(open, RETRY)])));
            }
            _ => return Err(Errno::AGAIN.into()),
        }
        self.locks.holders.remove(&self.current);
        self.retry_all();
        Ok(0)
    }

    /// Whether a chain of waits for record locks leads from one process to another. Linux, too, follows ten links.
    fn waits_for(&self, waiter: Id, holder: Id) -> bool {
        let next = |process: &Id| {
            let waits = |thread: Id| self.awaits_retry(thread) && self.threads[&thread].process == *process;
            self.locks.holders.iter().find(|(thread, _)| waits(**thread)).map(|(_, holder)| *holder)
        };
        std::iter::successors(next(&waiter), next).take(10).any(|process| process == holder)
    }
}

/// Puts the answer of `F_GETLK` into a `struct flock`.
fn describe(flock: &mut [u8], conflict: Option<Lock>) {
    let Some(Lock { owner, bytes, is_exclusive }) = conflict else {
        return flock[..2].copy_from_slice(&(F_UNLCK as u16).to_le_bytes());
    };
    let kind = if is_exclusive { F_WRLCK } else { F_RDLCK };
    let length = if bytes.end == u64::MAX { 0 } else { bytes.end - bytes.start };
    let process = if let Owner::Process(process) = owner { process } else { u32::MAX };
    flock.copy_from_slice([kind as u64, bytes.start, length, process.into()].map(u64::to_le_bytes).as_flattened());
}
