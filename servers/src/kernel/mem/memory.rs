//! The calls about a process's memory. `mapping.rs` adds files, and `segments.rs` the shared memory of System V.

use std::os::fd::AsFd;
use std::sync::Arc;

use libc::{MAP_ANONYMOUS, MAP_PRIVATE, MAP_SHARED, MAP_SHARED_VALIDATE, MREMAP_FIXED, MREMAP_MAYMOVE};
use rustix::io::Errno;

use crate::kernel::operands::{Address, Flags};
use crate::kernel::{Answer, Kind, Machine};
use crate::process::{Object, PAGE, Request, Source, file_in_memory};

/// The flags of `mmap` that have their effect.
const PLACING: i32 = libc::MAP_TYPE | MAP_ANONYMOUS | libc::MAP_FIXED | libc::MAP_FIXED_NOREPLACE | libc::MAP_32BIT;
/// These change only when memory is committed or paged, or are ignored by Linux, too.
const PAGING: i32 = libc::MAP_NORESERVE | libc::MAP_POPULATE | libc::MAP_NONBLOCK | libc::MAP_LOCKED | libc::MAP_STACK;
const OBSOLETE: i32 = libc::MAP_DENYWRITE | libc::MAP_EXECUTABLE;

impl Machine {
    pub(in crate::kernel) fn mmap(
        &mut self,
        address: Address,
        length: u64,
        protection: i32,
        flags: i32,
        fd: i32,
        offset: u64,
    ) -> Answer {
        let is_shared = match flags & libc::MAP_TYPE {
            _ if length == 0 || !offset.is_multiple_of(PAGE) => return Err(Errno::INVAL.into()),
            MAP_PRIVATE => false,
            MAP_SHARED | MAP_SHARED_VALIDATE => true,
            _ => return Err(Errno::INVAL.into()),
        };
        match flags & !(PLACING | PAGING | OBSOLETE) {
            0 => {}
            // As on a machine without huge pages or persistent memory.
            others if others & libc::MAP_HUGETLB != 0 => return Err(Errno::NOMEM.into()),
            libc::MAP_SYNC => return Err(Errno::OPNOTSUPP.into()),
            _ if flags & libc::MAP_TYPE == MAP_SHARED_VALIDATE => return Err(Errno::OPNOTSUPP.into()),
            // Linux ignores unknown flags. With `MAP_GROWSDOWN`, the mapping is one that has no room to grow.
            _ => {}
        }
        self.note_allocation(length);
        let request = Request { address, length, protection, flags, offset };
        if flags & MAP_ANONYMOUS == 0 {
            self.map_file(request, fd, is_shared)
        } else {
            self.map_memory(request, is_shared)
        }
    }

    pub(in crate::kernel) fn map_memory(&mut self, request: Request, is_shared: bool) -> Answer {
        if is_shared {
            let object = self.new_shared_memory(request.length)?;
            self.map_shared_memory(Request { offset: 0, ..request }, &object)
        } else {
            Ok(self.image().space.map(request, None, None)? as i64)
        }
    }

    pub(in crate::kernel) fn new_shared_memory(&mut self, length: u64) -> Answer<Object> {
        let file = file_in_memory("vopr-shared", &[]).map_err(|_| Errno::NOMEM)?;
        file.set_len(length.checked_next_multiple_of(PAGE).ok_or(Errno::NOMEM)?).map_err(|_| Errno::NOMEM)?;
        self.last_object += 1;
        Ok(Object::Memory(self.last_object, Arc::new(file)))
    }

    pub(in crate::kernel) fn map_shared_memory(&mut self, request: Request, object: &Object) -> Answer {
        let Object::Memory(_, file) = object else { return Err(Errno::INVAL.into()) };
        let source = Source { object: object.clone(), offset: 0, is_shared: true };
        Ok(self.image().space.map(request, Some(file.as_fd()), Some(source))? as i64)
    }

    pub(in crate::kernel) fn munmap(&mut self, address: Address, length: u64) -> Answer {
        self.image().space.unmap(address, length)?;
        self.image().points.forget(address..address.saturating_add(length));
        Ok(0)
    }

    pub(in crate::kernel) fn mremap(
        &mut self,
        address: Address,
        old_length: u64,
        length: u64,
        flags: Flags<{ MREMAP_MAYMOVE | MREMAP_FIXED }>,
        target: Address,
    ) -> Answer {
        if flags.0 == MREMAP_FIXED {
            return Err(Errno::INVAL.into());
        }
        self.note_allocation(length.saturating_sub(old_length));
        let target = flags.has(MREMAP_FIXED).then_some(target);
        Ok(self.image().space.remap((address, old_length), length, flags.has(MREMAP_MAYMOVE), target)? as i64)
    }

    pub(in crate::kernel) fn brk(&mut self, end: Address) -> i64 {
        let before = self.image().space.heap.end;
        self.note_allocation(end.saturating_sub(before));
        self.image().space.set_break(end) as i64
    }

    /// Checks that a range of whole pages is mapped.
    pub(in crate::kernel) fn check_mapped(&mut self, address: Address, length: u64) -> Answer {
        match address.checked_add(length) {
            _ if !address.is_multiple_of(PAGE) => Err(Errno::INVAL.into()),
            Some(end) if self.image().space.is_mapped(address..end) => Ok(0),
            _ => Err(Errno::NOMEM.into()),
        }
    }

    /// `MADV_DONTNEED` goes straight to Linux.
    #[allow(clippy::match_same_arms, reason = "the advice is grouped by the reason")]
    pub(in crate::kernel) fn madvise(&mut self, address: Address, length: u64, advice: i32) -> Answer {
        self.check_mapped(address, length)?;
        match advice {
            // Linux would drop the pages at a time of its choosing.
            libc::MADV_FREE => Ok(self.image().space.advise(address, length, libc::MADV_DONTNEED).map(|()| 0)?),
            // Hints about paging, huge pages and core dumps, which no program can see the effect of.
            libc::MADV_NORMAL..=libc::MADV_WILLNEED | libc::MADV_MERGEABLE..=libc::MADV_DODUMP | 20..=23 => Ok(0),
            // A child gets these pages all the same, which only a program that expects a fault can tell.
            libc::MADV_DONTFORK | libc::MADV_DOFORK => Ok(0),
            // Libraries pass advice that does not exist, to see whether the answers mean anything.
            ..0 => Err(Errno::INVAL.into()),
            _ => self.lacks(&format!("`madvise` with advice {advice}"), Errno::INVAL, "EINVAL"),
        }
    }

    /// The machine has no swap, and all its files are cached.
    pub(in crate::kernel) fn mincore(&mut self, address: Address, length: u64, into: Address) -> Answer {
        self.check_mapped(address, length)?;
        Ok(self.memory().write(into, &vec![1; length.div_ceil(PAGE).min(1 << 28) as usize]).map(|()| 0)?)
    }

    pub(in crate::kernel) fn memfd_create(
        &mut self,
        name: Address,
        flags: Flags<{ (libc::MFD_CLOEXEC | libc::MFD_ALLOW_SEALING) as i32 }>,
    ) -> Answer {
        self.memory().text_within(name, 250)?.ok_or(Errno::INVAL)?;
        let inode = self.files.create_unnamed(libc::S_IFREG | 0o777);
        self.claim(inode, crate::model::files::ROOT);
        self.files.touch(inode).is_in_memory = true;
        let closes = if flags.has(libc::MFD_CLOEXEC as i32) { libc::O_CLOEXEC } else { 0 };
        self.install(Kind::File(inode), libc::O_RDWR | closes)
    }
}
