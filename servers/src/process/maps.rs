//! The real mappings of a process, as Linux describes them in `proc_pid_maps(5)` and `proc_pid_statm(5)`.

use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::fd::AsFd;

use libc::{MAP_FIXED, MAP_NORESERVE, MAP_PRIVATE, MAP_SHARED, PROT_EXEC, PROT_READ, PROT_WRITE};

use super::{Format, PAGE, Process};

pub(crate) struct Mapping {
    pub range: Range<u64>,
    /// Such as `r-xp`.
    pub permissions: String,
    /// Where it begins in the file.
    pub offset: u64,
    /// Empty if it has no file.
    pub file: String,
}

impl Mapping {
    /// As `mprotect` takes it.
    pub(crate) fn protection(&self) -> i32 {
        let bits = [('r', PROT_READ), ('w', PROT_WRITE), ('x', PROT_EXEC)];
        bits.into_iter().filter(|(letter, _)| self.permissions.contains(*letter)).map(|(_, bit)| bit).sum()
    }
}

impl Process {
    /// Maps a file at an offset over a mapping of another file with the same content. Private changes are kept.
    pub(super) fn map_again(
        &mut self,
        range: Range<u64>,
        protection: i32,
        (file, offset): (&File, u64),
        is_shared: bool,
    ) -> io::Result<()> {
        let length = range.end - range.start;
        let map = |process: &mut Process, protection: i32, kind: i32| {
            let flags = kind | MAP_FIXED | MAP_NORESERVE;
            let arguments = [range.start, length, protection as u64, flags as u64, u64::MAX, offset];
            process.execute(libc::SYS_mmap, &arguments, Some(file.as_fd())).map(drop)
        };
        if is_shared {
            return Ok(map(self, protection, MAP_SHARED)?);
        }
        let protect = |process: &mut Process, protection: i32| {
            process.execute(libc::SYS_mprotect, &[range.start, length, protection as u64], None).map(drop)
        };
        // Nothing can be read behind the end of the file.
        let readable = file.metadata()?.len().saturating_sub(offset).next_multiple_of(PAGE).min(length) as usize;
        protect(self, PROT_READ)?;
        let before = self.read(range.start, readable)?;
        map(self, PROT_READ | PROT_WRITE, MAP_PRIVATE)?;
        let after = self.read(range.start, readable)?;
        let pages = before.chunks(PAGE as usize).zip(after.chunks(PAGE as usize));
        for (address, (page, _)) in range.clone().step_by(PAGE as usize).zip(pages).filter(|(_, (old, new))| old != new)
        {
            self.write(address, page)?;
        }
        Ok(protect(self, protection)?)
    }

    pub(crate) fn mappings(&self) -> io::Result<Vec<Mapping>> {
        let number = |word: &str| u64::from_str_radix(word, 16).ok();
        let parse = |line: &str| {
            let (file, mut words) = (line.find('/').map_or("", |start| &line[start..]).into(), line.split(' '));
            let ((start, end), permissions) = (words.next()?.split_once('-')?, words.next()?.into());
            Some(Mapping { range: number(start)?..number(end)?, permissions, offset: number(words.next()?)?, file })
        };
        let text = std::fs::read(format!("/proc/{}/maps", self.id.as_raw_pid()))?;
        Ok(String::from_utf8_lossy(&text).lines().filter_map(parse).collect())
    }

    /// The programs and libraries that it has mapped, each with the distance by which its addresses were moved.
    pub(crate) fn objects(&self) -> Vec<(String, u64)> {
        let mut objects: Vec<(String, u64)> = Vec::new();
        for Mapping { range, offset, file, .. } in self.mappings().unwrap_or_default() {
            if offset == 0
                && objects.iter().all(|(known, _)| *known != file)
                && let Ok(Ok(Format::Elf(elf))) = File::open(&file).map(Format::of)
            {
                objects.push((file, range.start.wrapping_sub(elf.first_address())));
            }
        }
        objects
    }

    /// The bytes of real memory that it has, without its mapped files. The number differs from run to run.
    pub(crate) fn resident_bytes(&self) -> u64 {
        let text = std::fs::read_to_string(format!("/proc/{}/statm", self.id.as_raw_pid())).unwrap_or_default();
        let pages = |field: usize| text.split(' ').nth(field).and_then(|it| it.parse::<u64>().ok()).unwrap_or(0);
        pages(1).saturating_sub(pages(2)) * PAGE
    }
}
