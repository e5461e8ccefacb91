//! `sendfile`, `copy_file_range` and `splice` with its kin. Each peeks at its source, writes what fits, and then
//! consumes that much.
//!
//! The bytes are copied at once. Linux only lends the pages of a file, so there a later write to the file may still show.

use libc::{MSG_PEEK, O_ACCMODE, O_APPEND, O_RDONLY, S_IFDIR, S_IFIFO, S_IFMT, S_IFREG};
use rustix::io::Errno;

use super::socket_data::MessageFlags;
use super::transfer::{TRANSFER_MAX, Transfer};
use crate::kernel::operands::{Address, Buffer, Fd, Flags, Operand, Operands};
use crate::kernel::{Answer, Machine, Stop};
use crate::model::ready::{IN, OUT};

const NONBLOCK: i32 = libc::SPLICE_F_NONBLOCK as i32;
/// The other flags are hints about speed.
type SpliceFlags = Flags<{ NONBLOCK | (libc::SPLICE_F_MOVE | libc::SPLICE_F_MORE | libc::SPLICE_F_GIFT) as i32 }>;

/// A file, and the address of the offset to use instead of its position.
#[derive(Clone, Copy)]
pub(in crate::kernel) struct Side {
    fd: Fd,
    offset_at: Address,
}

impl Operand for Side {
    fn decode(operands: &mut Operands) -> Answer<Self> {
        Ok(Side { fd: operands.get()?, offset_at: operands.get()? })
    }
}

impl Machine {
    fn types_of(&mut self, source: Side, target: Side) -> Answer<[u32; 2]> {
        let types = [self.status_of(source.fd)?.mode & S_IFMT, self.status_of(target.fd)?.mode & S_IFMT];
        if self.open_of(target.fd)?.flags & O_ACCMODE == O_RDONLY { Err(Errno::BADF.into()) } else { Ok(types) }
    }

    fn appends(&mut self, side: Side) -> Answer<bool> {
        Ok(self.open_of(side.fd)?.flags & O_APPEND != 0)
    }

    pub(in crate::kernel) fn send_file(&mut self, target: Fd, source: Side, most: usize) -> Answer {
        let target = Side { fd: target, offset_at: 0 };
        match self.types_of(source, target)? {
            [_, S_IFIFO] => self.copy(source, target, most, false),
            [S_IFREG | libc::S_IFCHR, _] if !self.appends(target)? => self.copy(source, target, most, false),
            _ => Err(Errno::INVAL.into()),
        }
    }

    pub(in crate::kernel) fn copy_range(&mut self, source: Side, target: Side, most: usize, _: Flags<0>) -> Answer {
        match self.types_of(source, target)? {
            [S_IFDIR, _] => Err(Errno::ISDIR.into()),
            [S_IFREG, S_IFREG] if self.appends(target)? => Err(Errno::BADF.into()),
            [S_IFREG, S_IFREG] if self.status_of(source.fd)?.device != self.status_of(target.fd)?.device => {
                Err(Errno::XDEV.into())
            }
            [S_IFREG, S_IFREG] if !self.overlaps(source, target, most)? => self.copy(source, target, most, false),
            _ => Err(Errno::INVAL.into()),
        }
    }

    /// Whether a copy within one file would write bytes that it reads.
    fn overlaps(&mut self, source: Side, target: Side, most: usize) -> Answer<bool> {
        let mut start = |side: Side| -> Answer<usize> {
            Ok(self.transfer_at(side)?.offset.unwrap_or(self.open_of(side.fd)?.position as usize))
        };
        let (from, to, status) = (start(source)?, start(target)?, self.status_of(source.fd)?);
        let length = most.min((status.size as usize).saturating_sub(from));
        Ok(status.on_disk() == self.status_of(target.fd)?.on_disk() && from.abs_diff(to) < length)
    }

    pub(in crate::kernel) fn splice(&mut self, source: Side, target: Side, most: usize, flags: SpliceFlags) -> Answer {
        if !self.types_of(source, target)?.contains(&S_IFIFO) || self.appends(target)? {
            return Err(Errno::INVAL.into());
        }
        self.copy(source, target, most, flags.has(NONBLOCK))
    }

    pub(in crate::kernel) fn tee(&mut self, source: Fd, target: Fd, most: usize, flags: SpliceFlags) -> Answer {
        let [source, target] = [source, target].map(|fd| Side { fd, offset_at: 0 });
        let is_same = self.status_of(source.fd)?.inode == self.status_of(target.fd)?.inode;
        if self.types_of(source, target)? != [S_IFIFO; 2] || is_same {
            return Err(Errno::INVAL.into());
        }
        Ok(self.copy_peeked(source, target, most, flags.has(NONBLOCK))? as i64)
    }

    pub(in crate::kernel) fn vmsplice(&mut self, fd: Fd, parts: Buffer, flags: SpliceFlags) -> Answer {
        if self.status_of(fd)?.mode & S_IFMT != S_IFIFO {
            return Err(Errno::BADF.into());
        }
        let reads = self.open_of(fd)?.flags & O_ACCMODE == O_RDONLY;
        // Unlike a write, it returns once the pipe has taken any bytes.
        let transfer = Transfer { open_flags: libc::O_NONBLOCK, ..self.vector(parts)? };
        match if reads { self.read(fd, &transfer) } else { self.write(fd, &transfer) } {
            Err(Stop::Error(Errno::AGAIN)) => self.block(fd, if reads { IN } else { OUT }, flags.has(NONBLOCK)),
            answer => answer,
        }
    }

    fn transfer_at(&self, side: Side) -> Answer<Transfer> {
        let offset = (side.offset_at != 0).then(|| self.memory().words(side.offset_at)).transpose()?;
        if offset.is_some_and(|[offset]| (offset as i64) < 0) {
            return Err(Errno::INVAL.into());
        }
        Ok(Transfer { offset: offset.map(|[offset]| offset as usize), ..Transfer::default() })
    }

    /// Leaves the source as it is.
    fn copy_peeked(&mut self, source: Side, target: Side, most: usize, must_not_wait: bool) -> Answer<usize> {
        let (from, to) = (self.transfer_at(source)?, self.transfer_at(target)?);
        let peek = Transfer { flags: MessageFlags(MSG_PEEK), offset: from.offset, ..Transfer::default() };
        let bytes = match self.take(source.fd, &peek, most.min(TRANSFER_MAX / 16), false) {
            Err(Stop::Error(Errno::AGAIN)) => return self.block(source.fd, IN, must_not_wait),
            other => other?.bytes,
        };
        if bytes.is_empty() {
            return Ok(0);
        }
        match self.put(target.fd, &to, &bytes) {
            Err(Stop::Error(Errno::AGAIN)) => self.block(target.fd, OUT, must_not_wait),
            other => other,
        }
    }

    fn copy(&mut self, source: Side, target: Side, most: usize, must_not_wait: bool) -> Answer {
        let count @ 1.. = self.copy_peeked(source, target, most, must_not_wait)? else { return Ok(0) };
        let (from, to) = (self.transfer_at(source)?, self.transfer_at(target)?);
        self.take(source.fd, &from, count, false)?;
        for (side, transfer) in [(source, &from), (target, &to)] {
            if let Some(offset) = transfer.offset {
                self.memory().write_words(side.offset_at, &[(offset + count) as u64])?;
            }
        }
        self.finish_write(target.fd, &to, count)
    }
}
