//! The content of the disk's files: writes, lengths, positions and syncs.

use std::os::unix::fs::FileExt;

use libc::{O_ACCMODE, O_DIRECT, O_RDONLY, S_IFDIR, S_IFIFO, S_IFMT, S_IFREG, S_IFSOCK};
use rustix::io::Errno;
use sim::Time;

use super::metadata::DISK;
use crate::kernel::io::transfer::Transfer;
use crate::kernel::mem::mapping::WHOLE;
use crate::kernel::operands::{Fd, Flags, Offset, PathAt};
use crate::kernel::{Answer, Effect, Kind, Machine, Stop, Wait, refused};
use crate::model::files::{Inode, PAGE, SECTOR, Scope, Sync, WRITEBACK};

/// The most bytes that the files of a machine may take. Holes and durable pages of zeros take none.
const STORED_MAX: usize = 512 << 20;
/// The largest file of ext4.
const LENGTH_MAX: usize = (16 << 40) - 4096;

const WRITEBACK_FLAGS: u32 =
    libc::SYNC_FILE_RANGE_WAIT_BEFORE | libc::SYNC_FILE_RANGE_WRITE | libc::SYNC_FILE_RANGE_WAIT_AFTER;

impl Machine {
    /// With `O_DIRECT`, the position and the buffers have to be aligned. A write is still not durable before a sync, since the
    /// disk has a cache of its own.
    fn check_direct(&mut self, inode: Inode, flags: i32, start: usize, transfer: &Transfer) -> Answer<()> {
        if flags & O_DIRECT != 0 {
            let mut numbers =
                transfer.parts.iter().flat_map(|part| [part.address as usize, part.length]).chain([start]);
            if transfer.length() > 0 && !numbers.all(|number| number.is_multiple_of(SECTOR)) {
                return Err(Errno::INVAL.into());
            }
            self.drop_cache(inode);
        }
        Ok(())
    }

    /// Pages that are mapped stay in the cache.
    fn drop_cache(&mut self, inode: Inode) {
        if !self.mirrors.contains_key(&inode) {
            self.files.drop_cache(inode);
        }
    }

    pub(in crate::kernel) fn read_file(
        &mut self,
        inode: Inode,
        flags: i32,
        start: usize,
        most: usize,
        transfer: &Transfer,
    ) -> Answer<Vec<u8>> {
        if start < self.files.content(inode).len() {
            self.check_direct(inode, flags, start, transfer)?;
        }
        self.take_stores(inode, start..start.saturating_add(most))?;
        if flags & libc::O_NOATIME == 0 {
            self.files.note_access(inode);
        }
        Ok(self.files.content(inode).read(start, most))
    }

    pub(in crate::kernel) fn write_file(
        &mut self,
        inode: Inode,
        flags: i32,
        start: usize,
        bytes: &[u8],
        transfer: &Transfer,
    ) -> Answer<()> {
        self.check_direct(inode, flags, start, transfer)?;
        self.need_writable(inode)?;
        if start >= LENGTH_MAX {
            return Err(Errno::FBIG.into());
        } else if self.room_for(inode, &(start..start + bytes.len())) < bytes.len() {
            self.need_room()?;
        }
        self.before_change()?;
        let is_append = start == self.files.content(inode).len();
        self.store(if is_append { bytes.len() } else { bytes.len().max(PAGE) })?;
        self.reflect(inode, |mirror| mirror.write_all_at(bytes, start as u64))?;
        self.files.write(inode, start, bytes.into());
        Ok(())
    }

    /// Accounts for a change of a file that takes so many more bytes of memory.
    pub(in crate::kernel) fn store(&mut self, bytes: usize) -> Answer<()> {
        self.after_change(Effect::Wrote);
        self.reserve(bytes)
    }

    pub(in crate::kernel) fn reserve(&mut self, bytes: usize) -> Answer<()> {
        self.stored = self.stored.saturating_add(bytes);
        if self.stored > STORED_MAX {
            let open =
                self.opens.values().filter_map(|open| if let Kind::File(it) = open.kind { Some(it) } else { None });
            self.stored = self.files.collect(open.chain(self.mirrors.keys().copied()).collect()).saturating_add(bytes);
        }
        if self.stored > STORED_MAX {
            refused(format!(" for more than {} MiB of files", STORED_MAX >> 20))
        } else {
            Ok(())
        }
    }

    pub(in crate::kernel) fn resize(&mut self, inode: Inode, length: usize) -> Answer {
        if length > LENGTH_MAX {
            return Err(Errno::FBIG.into());
        } else if length != self.files.content(inode).len() {
            self.before_change()?;
            self.store(0)?;
            self.reflect(inode, |mirror| mirror.set_len(length as u64))?;
        }
        self.files.resize(inode, length);
        Ok(0)
    }

    pub(in crate::kernel) fn truncate(&mut self, fd: Fd, Offset(length): Offset) -> Answer {
        let id = self.usable(fd)?;
        match self.opens[&id].kind {
            Kind::File(inode) if self.opens[&id].flags & O_ACCMODE != O_RDONLY => self.resize(inode, length),
            _ => Err(Errno::INVAL.into()),
        }
    }

    pub(in crate::kernel) fn truncate_path(&mut self, at: PathAt, Offset(length): Offset) -> Answer {
        let status = self.status_for_change(at, Flags(0))?;
        match (status.mode & S_IFMT, status.on_disk()) {
            (S_IFDIR, _) => Err(Errno::ISDIR.into()),
            (S_IFREG, Some(inode)) => self.permit(inode, libc::S_IWUSR).and_then(|()| self.resize(inode, length)),
            (S_IFREG, None) => self.read_only(&self.memory().text(at.address)?),
            _ => Err(Errno::INVAL.into()),
        }
    }

    pub(in crate::kernel) fn allocate(
        &mut self,
        fd: Fd,
        mode: i32,
        Offset(start): Offset,
        Offset(length): Offset,
    ) -> Answer {
        let open = self.open_of(fd)?;
        let inode = match open.kind {
            _ if length == 0 => return Err(Errno::INVAL.into()),
            _ if open.flags & O_ACCMODE == O_RDONLY => return Err(Errno::BADF.into()),
            Kind::File(inode) => inode,
            Kind::Pipe { .. } | Kind::Output(_) => return Err(Errno::SPIPE.into()),
            _ => return Err(Errno::NODEV.into()),
        };
        let range = start..start.saturating_add(length);
        if mode & !libc::FALLOC_FL_KEEP_SIZE != 0 {
            // As on a file system without holes.
            return Err(Errno::OPNOTSUPP.into());
        } else if range.end > LENGTH_MAX {
            return Err(Errno::FBIG.into());
        } else if self.exact.is_disk_full && self.files.room(inode, &range) < length {
            self.need_room()?;
        }
        if mode == 0 {
            self.resize(inode, self.files.content(inode).len().max(range.end))?;
        }
        self.files.allocate(inode, range);
        Ok(0)
    }

    pub(in crate::kernel) fn seek(&mut self, fd: Fd, offset: i64, whence: i32) -> Answer {
        let status = self.usable(fd).and_then(|id| self.status_of_open(id))?;
        let (notes, open) = (self.steps.notes.each_ref().map(Vec::len), self.open_of(fd)?);
        let (reads_notes, size) = match open.kind {
            Kind::Notes { is_shared } if open.flags & O_ACCMODE == libc::O_RDWR => {
                (true, notes[usize::from(is_shared)] as i64)
            }
            _ => (false, status.size as i64),
        };
        let position = match whence {
            _ if !(libc::SEEK_SET..=libc::SEEK_HOLE).contains(&whence) => None,
            _ if matches!(status.mode & S_IFMT, S_IFIFO | S_IFSOCK) => return Err(Errno::SPIPE.into()),
            _ if !matches!(status.mode & S_IFMT, S_IFREG | S_IFDIR) && !reads_notes => Some(0),
            libc::SEEK_SET => Some(offset),
            libc::SEEK_CUR => offset.checked_add_unsigned(open.position),
            libc::SEEK_END => offset.checked_add(size),
            // As on a file system without holes.
            _ if !(0..size).contains(&offset) => return Err(Errno::NXIO.into()),
            libc::SEEK_DATA => Some(offset),
            _ => Some(size),
        };
        let position = position.filter(|position| (0..=LENGTH_MAX as i64).contains(position)).ok_or(Errno::INVAL)?;
        open.position = position as u64;
        Ok(position)
    }

    /// The monotonic clock advances, and Linux writes old changes back.
    pub(in crate::kernel) fn write_back(&mut self, before: Time, now: Time) {
        if before / WRITEBACK != now / WRITEBACK {
            for inode in self.mirrors.keys().copied().collect::<Vec<_>>() {
                // The next call on the file reports what went wrong.
                self.stored += self.copy_stores(inode, WHOLE).unwrap_or(0);
            }
        }
        self.files.age(before, now);
    }

    /// Asks the world's disk for a sync.
    pub(in crate::kernel) fn begin_sync(&mut self, inode: Inode, scope: Scope) -> Answer<Sync> {
        self.need_writable(inode)?;
        self.take_stores(inode, WHOLE)?;
        let sync = self.files.begin_sync(inode, scope);
        self.effects.push(Effect::Sync(sync));
        self.note_file_step(0, &self.files.path_of(inode).unwrap_or_default());
        Ok(sync)
    }

    /// Makes the call wait for a sync, and then return `result`.
    pub(in crate::kernel) fn sync_inode(&mut self, inode: Inode, scope: Scope, result: i64) -> Answer {
        if self.files.attributes(inode).is_in_memory {
            return Ok(result);
        }
        Err(Stop::Wait(Wait::Sync(self.begin_sync(inode, scope)?, result)))
    }

    pub(in crate::kernel) fn sync(&mut self, fd: Fd, scope: Scope) -> Answer {
        let id = self.usable(fd)?;
        match self.opens[&id].kind {
            Kind::File(inode) | Kind::Directory { inode: Some(inode), .. } => self.sync_inode(inode, scope, 0),
            Kind::Host(_) | Kind::Directory { .. } => Ok(0),
            _ => Err(Errno::INVAL.into()),
        }
    }

    /// `sync`, or `syncfs` for the file system of a descriptor.
    pub(in crate::kernel) fn sync_all(&mut self, fd: Option<Fd>) -> Answer {
        if fd.map(|fd| self.status_of(fd)).transpose()?.is_some_and(|status| status.device != DISK) {
            return Ok(0);
        }
        for inode in self.mirrors.keys().copied().collect::<Vec<_>>() {
            self.take_stores(inode, WHOLE)?;
        }
        let sync = self.files.begin_sync_of_all();
        self.effects.push(Effect::Sync(sync));
        Err(Stop::Wait(Wait::Sync(sync, 0)))
    }

    /// `sync_file_range` neither commits the journal nor flushes the disk's cache, so it makes nothing durable.
    pub(in crate::kernel) fn start_writeback(
        &mut self,
        fd: Fd,
        _start: Offset,
        _length: Offset,
        _: Flags<{ WRITEBACK_FLAGS as i32 }>,
    ) -> Answer {
        if matches!(self.status_of(fd)?.mode & S_IFMT, S_IFREG | S_IFDIR) { Ok(0) } else { Err(Errno::SPIPE.into()) }
    }

    /// Advice changes only the speed, except that the cache forgets what a failed sync has dropped.
    pub(in crate::kernel) fn advise(&mut self, fd: Fd, _start: i64, _length: Offset, advice: i32) -> Answer {
        let status = self.status_of(fd)?;
        match (advice, status.on_disk()) {
            _ if status.mode & S_IFMT == S_IFIFO => return Err(Errno::SPIPE.into()),
            (libc::POSIX_FADV_DONTNEED, Some(inode)) => self.drop_cache(inode),
            (libc::POSIX_FADV_NORMAL..=libc::POSIX_FADV_NOREUSE, _) => {}
            _ => return Err(Errno::INVAL.into()),
        }
        Ok(0)
    }
}
