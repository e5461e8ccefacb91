//! The address space of a process. vopr chooses every address itself, so they are the same in each run although Linux
//! randomizes its own.
//!
//! Protections are not recorded here, because `mprotect` goes straight to Linux.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::fd::BorrowedFd;
use std::sync::Arc;

use libc::{MAP_32BIT, MAP_ANONYMOUS, MAP_FIXED, MAP_FIXED_NOREPLACE, MAP_NORESERVE, MAP_PRIVATE, MAP_TYPE};
use libc::{MREMAP_FIXED, MREMAP_MAYMOVE, PROT_READ, PROT_WRITE};
use rustix::io::Errno;

use super::Process;
use super::call_sites::CallSites;
use super::protocol::LOADER;

pub(crate) const PAGE: u64 = 4096;
/// The usual end of the first thread's stack. Linux has put the loader's first stack above it.
pub(crate) const STACK_END: u64 = 0x6000_0000_0000;
/// The addresses that a program can map.
const USER: Range<u64> = 0x1_0000..0x7FFF_FFFF_F000;
/// A fixed mapping of this size that reserves nothing is the shadow memory of a sanitizer.
const SHADOW_MIN: u64 = 8 << 30;
/// Where mappings with `MAP_32BIT` go.
const LOW: Range<u64> = 0x4000_0000..LOADER.start;

/// What several mappings can have in common.
#[derive(Clone)]
pub(crate) enum Object {
    /// A simulated file, by its inode.
    File(u64),
    /// Shared memory, by its number on the machine.
    Memory(u64, Arc<File>),
}

#[derive(Clone)]
pub(crate) struct Source {
    pub object: Object,
    /// Where the mapping begins in the object.
    pub offset: u64,
    pub is_shared: bool,
}

#[derive(Clone)]
struct Region {
    end: u64,
    /// Private memory and the host's files have none.
    source: Option<Source>,
}

impl Region {
    /// The part that begins so many bytes later.
    fn after(&self, bytes: u64) -> Region {
        let source = self.source.clone().map(|source| Source { offset: source.offset + bytes, ..source });
        Region { end: self.end, source }
    }
}

/// The arguments of `mmap`.
#[derive(Clone, Copy, Default)]
pub(crate) struct Request {
    pub address: u64,
    pub length: u64,
    pub protection: i32,
    pub flags: i32,
    pub offset: u64,
}

impl Request {
    /// For private memory at exactly these addresses.
    pub(crate) fn memory(range: Range<u64>) -> Request {
        let (protection, flags) = (PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE);
        Request { address: range.start, length: range.end - range.start, protection, flags, offset: 0 }
    }
}

pub(crate) struct Space {
    pub process: Process,
    /// By their first addresses.
    regions: BTreeMap<u64, Region>,
    /// What `brk` has allocated.
    pub heap: Range<u64>,
    pub stack_end: u64,
    pub call_sites: CallSites,
}

/// The whole pages from an address on, if a program may map them.
fn pages(address: u64, length: u64) -> Result<Range<u64>, Errno> {
    if !address.is_multiple_of(PAGE) || length == 0 {
        return Err(Errno::INVAL);
    }
    let end = length.checked_next_multiple_of(PAGE).and_then(|length| address.checked_add(length));
    let is_allowed =
        |end: &u64| address >= USER.start && *end <= USER.end && (*end <= LOADER.start || address >= LOADER.end);
    Ok(address..end.filter(is_allowed).ok_or(Errno::NOMEM)?)
}

impl Space {
    pub(crate) fn new() -> Result<Space, String> {
        Ok(Space {
            process: Process::spawn()?,
            regions: BTreeMap::new(),
            heap: 0..0,
            stack_end: STACK_END,
            call_sites: CallSites::default(),
        })
    }

    pub(crate) fn fork(&self) -> Result<Space, String> {
        Ok(Space {
            process: self.process.fork()?,
            regions: self.regions.clone(),
            heap: self.heap.clone(),
            stack_end: self.stack_end,
            call_sites: self.call_sites.clone(),
        })
    }

    /// Maps other objects with the same contents in the place of those that are mapped now.
    pub(crate) fn replace_objects<'a>(
        &mut self,
        mut replacement: impl FnMut(&Object) -> io::Result<Object>,
        file_of: impl Fn(u64) -> Option<&'a File>,
    ) -> io::Result<()> {
        if self.regions.values().all(|region| region.source.is_none()) {
            return Ok(());
        }
        let mappings = self.process.mappings()?;
        for (start, Region { end, source }) in &mut self.regions {
            let Some(Source { object, offset, is_shared }) = source else { continue };
            *object = replacement(object)?;
            let file = match object {
                Object::File(inode) => file_of(*inode).ok_or(Errno::NOENT)?,
                Object::Memory(_, file) => &**file,
            };
            for mapping in &mappings {
                let range = mapping.range.start.max(*start)..mapping.range.end.min(*end);
                if !range.is_empty() {
                    let place = (file, *offset + (range.start - *start));
                    self.process.map_again(range, mapping.protection(), place, *is_shared)?;
                }
            }
        }
        Ok(())
    }

    pub(crate) fn regions(&self) -> impl Iterator<Item = (Range<u64>, Option<&Source>)> {
        self.regions.iter().map(|(start, region)| (*start..region.end, region.source.as_ref()))
    }

    /// The rest of the region that has this address.
    fn region_from(&self, address: u64) -> Option<Region> {
        let (start, region) = self.regions.range(..=address).next_back()?;
        (address < region.end).then(|| region.after(address - start))
    }

    /// What is mapped at an address, with the offset of that very byte.
    pub(crate) fn source_at(&self, address: u64) -> Option<Source> {
        self.region_from(address)?.source
    }

    pub(crate) fn is_mapped(&self, mut range: Range<u64>) -> bool {
        while let Some(region) = self.region_from(range.start).filter(|_| !range.is_empty()) {
            range.start = region.end;
        }
        range.is_empty()
    }

    /// Where mappings go, from the top down, if the program asks for no address. The gap leaves room for the stack.
    fn anywhere(&self) -> Range<u64> {
        1 << 32..self.stack_end - (1 << 30)
    }

    fn is_free(&self, range: &Range<u64>) -> bool {
        self.regions.range(..range.end).next_back().is_none_or(|(_, region)| region.end <= range.start)
    }

    /// The highest free addresses within a range.
    fn find_room(&self, length: u64, within: Range<u64>) -> Result<Range<u64>, Errno> {
        let (length, mut end) = (length.checked_next_multiple_of(PAGE).ok_or(Errno::NOMEM)?, within.end);
        for (start, region) in self.regions.range(..within.end).rev() {
            if end.saturating_sub(region.end) >= length {
                break;
            }
            end = *start;
        }
        pages(end.checked_sub(length).filter(|start| *start >= within.start).ok_or(Errno::NOMEM)?, length)
    }

    fn forget(&mut self, range: &Range<u64>) {
        if let Some(rest) = self.region_from(range.end) {
            self.regions.insert(range.end, rest);
        }
        if let Some((_, before)) = self.regions.range_mut(..range.start).next_back() {
            before.end = before.end.min(range.start);
        }
        self.regions.extract_if(range.clone(), |_, _| true).for_each(drop);
    }

    /// Neighbours without a source are joined, which keeps the table short.
    fn record(&mut self, mut range: Range<u64>, source: Option<Source>) {
        self.forget(&range);
        if source.is_none() {
            if let Some((_, next)) = self.regions.extract_if(range.end..=range.end, |_, it| it.source.is_none()).next()
            {
                range.end = next.end;
            }
            let before = self.regions.range(..range.start).next_back();
            range.start =
                before.filter(|(_, it)| it.end == range.start && it.source.is_none()).map_or(range.start, |it| *it.0);
        }
        self.regions.insert(range.start, Region { end: range.end, source });
    }

    pub(crate) fn map(
        &mut self,
        request: Request,
        file: Option<BorrowedFd<'_>>,
        source: Option<Source>,
    ) -> Result<u64, Errno> {
        let Request { address, length, protection, flags, offset } = request;
        let range = if flags & (MAP_FIXED | MAP_FIXED_NOREPLACE) != 0 {
            pages(address, length)?
        } else {
            let wish = pages(address / PAGE * PAGE, length)
                .ok()
                .filter(|it| self.is_free(it) && it.end <= self.anywhere().end);
            wish.map_or_else(|| self.find_room(length, if flags & MAP_32BIT == 0 { self.anywhere() } else { LOW }), Ok)?
        };
        if flags & MAP_FIXED_NOREPLACE != 0 && !self.is_free(&range) {
            return Err(Errno::EXIST);
        }
        if length >= SHADOW_MIN && protection & PROT_WRITE != 0 && !flags & (MAP_FIXED | MAP_NORESERVE) == 0 {
            self.process.limit_data(|limit| limit.saturating_add(length))?;
        }
        // Without MAP_NORESERVE, success would depend on the memory of the host.
        let flags = flags & MAP_TYPE | MAP_FIXED | MAP_NORESERVE | if file.is_none() { MAP_ANONYMOUS } else { 0 };
        let arguments = [range.start, length, protection as u64, flags as u64, u64::MAX, offset];
        self.process.execute(libc::SYS_mmap, &arguments, file)?;
        self.record(range.clone(), source);
        Ok(range.start)
    }

    pub(crate) fn unmap(&mut self, address: u64, length: u64) -> Result<(), Errno> {
        let range = pages(address, length).map_err(|_| Errno::INVAL)?;
        self.process.execute(libc::SYS_munmap, &[address, length], None)?;
        self.forget(&range);
        Ok(())
    }

    /// Resizes a mapping. It moves to `target`, or else only if it has to and `may_move`.
    pub(crate) fn remap(
        &mut self,
        old: (u64, u64),
        length: u64,
        may_move: bool,
        target: Option<u64>,
    ) -> Result<u64, Errno> {
        let old = pages(old.0, old.1).map_err(|_| Errno::INVAL)?;
        let source = self.region_from(old.start).ok_or(Errno::FAULT)?.source;
        let in_place = pages(old.start, length).and_then(|new| {
            if new.end <= old.end || self.is_free(&(old.end..new.end)) { Ok(new) } else { Err(Errno::NOMEM) }
        });
        let new = match (target, in_place) {
            (Some(target), _) => pages(target, length)?,
            (None, Err(Errno::NOMEM)) if may_move => self.find_room(length, self.anywhere())?,
            (None, in_place) => in_place?,
        };
        let flags = if new.start == old.start { 0 } else { MREMAP_MAYMOVE | MREMAP_FIXED };
        self.process.execute(
            libc::SYS_mremap,
            &[old.start, old.end - old.start, length, flags as u64, new.start],
            None,
        )?;
        self.forget(&old);
        self.record(new.clone(), source);
        Ok(new.start)
    }

    pub(crate) fn advise(&mut self, address: u64, length: u64, advice: i32) -> Result<(), Errno> {
        self.process.execute(libc::SYS_madvise, &[address, length, advice as u64], None).map(drop)
    }

    /// Moves the end of the heap, if that is possible. Returns the end.
    pub(crate) fn set_break(&mut self, end: u64) -> u64 {
        if (self.heap.start..USER.end).contains(&end) {
            let (old, new) = (self.heap.end.next_multiple_of(PAGE), end.next_multiple_of(PAGE));
            let moved = match new.cmp(&old) {
                std::cmp::Ordering::Greater => self.map(Request::memory(old..new), None, None).map(drop),
                std::cmp::Ordering::Less => self.unmap(new, old - new),
                std::cmp::Ordering::Equal => Ok(()),
            };
            self.heap.end = moved.map_or(self.heap.end, |()| end);
        }
        self.heap.end
    }
}
