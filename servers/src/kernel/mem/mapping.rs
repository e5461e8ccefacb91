//! Mapped files. For a simulated one, Linux maps a mirror: a file in memory with the content of the cache.
//!
//! Writes go to both. What a process stores in the mirror is found by comparing the two, before anything depends on it, and
//! becomes a write of each changed page. Left out: the range of `msync`, which syncs the whole file.

use std::fs::File;
use std::ops::Range;
use std::os::fd::AsFd;
use std::os::unix::fs::FileExt;

use libc::{MS_ASYNC, MS_INVALIDATE, MS_SYNC, O_ACCMODE, O_RDONLY, O_RDWR, O_WRONLY, PROT_WRITE};
use rustix::fs::{MemfdFlags, SeekFrom, memfd_create, seek};
use rustix::io::Errno;

use crate::functions::Executable;
use crate::kernel::operands::{Address, Fd, Flags};
use crate::kernel::races::native::Placement;
use crate::kernel::{Answer, Kind, Machine, refused};
use crate::model::files::{Content, Inode, Scope};
use crate::process::{Object, Request, Source, file_in_memory};

const PAGE: usize = 4096;
/// Each mirror takes one of vopr's own descriptors.
const MIRRORS_MAX: usize = 512;
pub(in crate::kernel) const WHOLE: Range<usize> = 0..usize::MAX;

pub(in crate::kernel) struct Mirror {
    pub file: File,
    /// Whether a process can store in it, now or after `mprotect`.
    pub is_writable: bool,
}

impl Mirror {
    fn new(content: &Content) -> std::io::Result<Mirror> {
        let file = File::from(memfd_create("vopr-file", MemfdFlags::CLOEXEC)?);
        file.set_len(content.len() as u64)?;
        for (start, page) in content.data() {
            file.write_all_at(page, start as u64)?;
        }
        Ok(Mirror { file, is_writable: false })
    }

    /// Where it differs from the cache within a range, with its bytes there.
    fn stores(&self, cache: &Content, range: Range<usize>) -> std::io::Result<Vec<(usize, Vec<u8>)>> {
        let (mut stores, mut next, end) = (Vec::new(), range.start / PAGE * PAGE, range.end.min(cache.len()));
        // Logs are allocated in advance, so most of a large file is a hole.
        while let Some(start) = seek(&self.file, SeekFrom::Data(next as u64)).ok().filter(|start| *start < end as u64) {
            next = (seek(&self.file, SeekFrom::Hole(start))? as usize).min(end);
            let (start, mut bytes) = (start as usize, vec![0; next - start as usize]);
            self.file.read_exact_at(&mut bytes, start as u64)?;
            let cached = cache.read(start, bytes.len());
            let pages = (start..).step_by(PAGE).zip(bytes.chunks(PAGE).zip(cached.chunks(PAGE)));
            for (start, (new, old)) in pages.filter(|(_, (new, old))| new != old) {
                let mut changed = (0..new.len()).filter(|at| new[*at] != old[*at]);
                let first = changed.next().unwrap_or(0);
                stores.push((start + first, new[first..=changed.next_back().unwrap_or(first)].into()));
            }
        }
        Ok(stores)
    }
}

fn failed<T>(why: impl std::fmt::Display) -> Answer<T> {
    refused(format!(" (cannot map a file: {why})"))
}

impl Machine {
    /// A file of the host is open for reading only. That is how libraries are loaded.
    pub(in crate::kernel) fn map_file(&mut self, request: Request, fd: Fd, is_shared: bool) -> Answer {
        let id = self.usable(fd)?;
        let mode = self.opens[&id].flags & O_ACCMODE;
        if mode == O_WRONLY || mode == O_RDONLY && is_shared && request.protection & PROT_WRITE != 0 {
            return Err(Errno::ACCESS.into());
        }
        let image = self.task().image;
        let made_up;
        let (file, source) = match self.opens[&id].kind {
            Kind::Host(ref file) => (&*file.file, None),
            Kind::Text(ref text) => {
                made_up = file_in_memory("vopr-text", text).or_else(failed)?;
                (&made_up, None)
            }
            Kind::File(inode) => {
                self.mirror(inode)?.is_writable |= is_shared && mode == O_RDWR;
                let source = Source { object: Object::File(inode), offset: request.offset, is_shared };
                (&self.mirrors[&inode].file, Some(source))
            }
            Kind::Zero { is_full: false } => return self.map_memory(request, is_shared),
            _ => return Err(Errno::NODEV.into()),
        };
        let image = self.images.get_mut(&image).expect("a process has memory");
        let start = image.space.map(request, Some(file.as_fd()), source)?;
        if let Kind::Host(library) = &self.opens[&id].kind
            && request.protection & libc::PROT_EXEC != 0
            && !is_shared
        {
            let placement = Placement::Mapped(start..start + request.length, request.offset);
            image.points.add(Executable::with_points(&library.path, || Some(library.file.clone())), placement);
        }
        Ok(start as i64)
    }

    fn mirror(&mut self, inode: Inode) -> Answer<&mut Mirror> {
        if !self.mirrors.contains_key(&inode) {
            if self.mirrors.len() == MIRRORS_MAX {
                self.drop_unmapped()?;
            }
            self.mirrors.insert(inode, Mirror::new(self.files.content(inode)).or_else(failed)?);
        }
        Ok(self.mirrors.get_mut(&inode).expect("it was just made"))
    }

    fn drop_unmapped(&mut self) -> Answer<()> {
        let sources = self.images.values().flat_map(|image| image.space.regions()).filter_map(|(_, source)| source);
        let mapped: Vec<Inode> = sources
            .filter_map(|source| if let Object::File(inode) = source.object { Some(inode) } else { None })
            .collect();
        for inode in self.mirrors.keys().copied().filter(|it| !mapped.contains(it)).collect::<Vec<_>>() {
            self.take_stores(inode, WHOLE)?;
            self.mirrors.remove(&inode);
        }
        if self.mirrors.len() < MIRRORS_MAX { Ok(()) } else { refused(format!(" for more than {MIRRORS_MAX} files")) }
    }

    /// Repeats a change of the cache in the file's mirror.
    pub(in crate::kernel) fn reflect(
        &self,
        inode: Inode,
        change: impl FnOnce(&File) -> std::io::Result<()>,
    ) -> Answer<()> {
        self.mirrors.get(&inode).map_or(Ok(()), |mirror| change(&mirror.file).or_else(failed))
    }

    /// Brings into the cache what processes have stored in a range of a file.
    pub(in crate::kernel) fn take_stores(&mut self, inode: Inode, range: Range<usize>) -> Answer<()> {
        let stored = self.copy_stores(inode, range)?;
        if stored == 0 { Ok(()) } else { self.store(stored) }
    }

    /// The same without an effect. Returns the number of bytes.
    pub(in crate::kernel) fn copy_stores(&mut self, inode: Inode, range: Range<usize>) -> Answer<usize> {
        let Some(mirror) = self.mirrors.get(&inode).filter(|mirror| mirror.is_writable) else { return Ok(0) };
        let mut stored = 0;
        for (start, bytes) in mirror.stores(self.files.content(inode), range).or_else(failed)? {
            stored += bytes.len();
            self.files.write(inode, start, bytes);
        }
        Ok(stored)
    }

    /// The same for all files, when the processes end.
    pub(crate) fn unmap_all(&mut self) {
        while let Some(inode) = self.mirrors.keys().next().copied() {
            // The limit of writes ends with them.
            let _ = self.take_stores(inode, WHOLE);
            self.mirrors.remove(&inode);
        }
    }

    /// Without `MS_SYNC`, Linux does nothing either.
    pub(in crate::kernel) fn msync(
        &mut self,
        address: Address,
        length: u64,
        flags: Flags<{ MS_SYNC | MS_ASYNC | MS_INVALIDATE }>,
    ) -> Answer {
        if flags.has(MS_SYNC) && flags.has(MS_ASYNC) {
            return Err(Errno::INVAL.into());
        }
        self.check_mapped(address, length)?;
        match self.image().space.source_at(address) {
            Some(Source { object: Object::File(inode), is_shared: true, .. }) if flags.has(MS_SYNC) => {
                self.sync_inode(inode, Scope::Data, 0)
            }
            _ => Ok(0),
        }
    }
}
