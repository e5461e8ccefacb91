//! Executable files: ELF programs for x86-64 and scripts. Puts a program into an address space, as `execve` does.

use std::fs::File;
use std::os::fd::AsFd;
use std::os::unix::fs::FileExt;

use libc::{MAP_ANONYMOUS, MAP_FIXED, MAP_FIXED_NOREPLACE, MAP_PRIVATE, PROT_EXEC, PROT_NONE, PROT_READ, PROT_WRITE};
use rustix::io::Errno;

use super::protocol::LOADER;
use super::{Context, PAGE, Request, STACK_END, Space};

/// Where a position-independent program goes. Its heap grows from its end.
const PROGRAM_BASE: u64 = 0x5555_0000_0000;
const HEADER_BYTES: u64 = 56;
/// Linux reads so many bytes of a script's first line.
const FIRST_LINE_MAX: usize = 256;
const AT_MINSIGSTKSZ: u64 = 51;

pub(crate) enum Format {
    Elf(Elf),
    /// The first line names an interpreter, and at most one argument.
    Script(Vec<u8>, Option<Vec<u8>>),
}

struct Segment {
    address: u64,
    offset: u64,
    file_bytes: u64,
    memory_bytes: u64,
    protection: i32,
}

pub(crate) struct Elf {
    file: File,
    is_relocatable: bool,
    entry: u64,
    /// The address and the number of the program headers.
    headers: (u64, u64),
    segments: Vec<Segment>,
    /// The path of its dynamic linker.
    pub interpreter: Option<Vec<u8>>,
}

/// What a new program finds on its stack.
pub(crate) struct Invocation<'a> {
    pub path: &'a [u8],
    pub arguments: &'a [Vec<u8>],
    pub environment: &'a [Vec<u8>],
    pub random: [u64; 2],
    /// The real and the effective user, and the same for the group.
    pub ids: [u32; 4],
    pub stack_bytes: u64,
}

impl Format {
    /// The most scripts that can be interpreters of one another.
    pub(crate) const SCRIPTS_MAX: u32 = 5;

    /// The error completes a sentence that begins with the file's name.
    pub(crate) fn of(file: File) -> Result<Format, &'static str> {
        let mut start = [0; FIRST_LINE_MAX];
        let length = file.read_at(&mut start, 0).map_err(|_| "cannot be read")?;
        let Some(rest) = start[..length].strip_prefix(b"#!") else { return Elf::parse(file).map(Format::Elf) };
        let line = rest.split(|byte| matches!(byte, b'\n' | 0)).next().unwrap_or_default().trim_ascii();
        let (interpreter, argument) =
            line.split_at(line.iter().position(u8::is_ascii_whitespace).unwrap_or(line.len()));
        if interpreter.is_empty() {
            return Err("is a script that names no interpreter");
        }
        Ok(Format::Script(interpreter.into(), (!argument.is_empty()).then(|| argument.trim_ascii().into())))
    }
}

impl Elf {
    fn parse(file: File) -> Result<Elf, &'static str> {
        let read = |offset: u64, length: u64| {
            let mut bytes = vec![0; length as usize];
            file.read_exact_at(&mut bytes, offset).map(|()| bytes).map_err(|_| "is cut off")
        };
        let number = |bytes: &[u8]| bytes.iter().rev().fold(0, |all, byte| all << 8 | u64::from(*byte));
        if read(0, 5).as_deref() != Ok(b"\x7fELF\x02") || number(&read(18, 2)?) != u64::from(libc::EM_X86_64) {
            return Err("is neither a program for Linux on x86-64 nor a script that begins with `#!`");
        }
        let start = read(0, 64)?;
        let (kind, table, count) = (number(&start[16..18]), number(&start[32..40]), number(&start[56..58]));
        let (mut segments, mut interpreter) = (Vec::new(), None);
        for header in read(table, count * HEADER_BYTES)?.chunks(HEADER_BYTES as usize) {
            let [offset, address, file_bytes, memory_bytes] = [8, 16, 32, 40].map(|at| number(&header[at..at + 8]));
            match number(&header[..4]) as u32 {
                libc::PT_INTERP => interpreter = Some(read(offset, file_bytes.clamp(1, PAGE) - 1)?),
                libc::PT_LOAD if (offset | address | memory_bytes) >= STACK_END || file_bytes > memory_bytes => {
                    return Err("has an invalid segment");
                }
                libc::PT_LOAD if memory_bytes > 0 => {
                    read((offset + file_bytes).saturating_sub(1), file_bytes.min(1))?;
                    let bits = [(libc::PF_R, PROT_READ), (libc::PF_W, PROT_WRITE), (libc::PF_X, PROT_EXEC)];
                    let protection =
                        bits.iter().filter(|(flag, _)| u32::from(header[4]) & flag != 0).map(|it| it.1).sum();
                    segments.push(Segment { address, offset, file_bytes, memory_bytes, protection });
                }
                _ => {}
            }
        }
        if segments.is_empty() || ![libc::ET_EXEC, libc::ET_DYN].contains(&(kind as u16)) {
            return Err("has no code to run");
        }
        let holder = segments.iter().find(|it| (it.offset..it.offset + it.file_bytes).contains(&table));
        let headers = (holder.map_or(0, |it| it.address + table - it.offset), count);
        let (is_relocatable, entry) = (kind == u64::from(libc::ET_DYN), number(&start[24..32]));
        Ok(Elf { file, is_relocatable, entry, headers, segments, interpreter })
    }

    /// The address at which its first segment is linked.
    pub(crate) fn first_address(&self) -> u64 {
        self.segments.iter().map(|it| it.address / PAGE * PAGE).min().unwrap_or(0)
    }

    /// Maps the segments, near `wish` if they can be moved. Returns how far they were moved, and where they end.
    fn map(&self, space: &mut Space, wish: u64) -> Result<(u64, u64), Errno> {
        let first = self.first_address();
        let end = self.segments.iter().map(|it| it.address + it.memory_bytes).max().unwrap_or(0).next_multiple_of(PAGE);
        let (address, fixed) = if self.is_relocatable { (wish, 0) } else { (first, MAP_FIXED_NOREPLACE) };
        let flags = MAP_PRIVATE | MAP_ANONYMOUS | fixed;
        let whole = Request { address, length: end - first, protection: PROT_NONE, flags, offset: 0 };
        let shift = space.map(whole, None, None)?.wrapping_sub(first);
        for &Segment { address, offset, file_bytes, memory_bytes, protection } in &self.segments {
            let (start, skipped) = (address.wrapping_add(shift), address % PAGE);
            let mut request = Request { address: start - skipped, protection, flags: MAP_PRIVATE | MAP_FIXED, ..whole };
            if file_bytes > 0 {
                let (length, offset) = (skipped + file_bytes, offset.checked_sub(skipped).ok_or(Errno::NOEXEC)?);
                space.map(Request { length, offset, ..request }, Some(self.file.as_fd()), None)?;
                request.address = (start + file_bytes).next_multiple_of(PAGE);
                if memory_bytes > file_bytes && protection & PROT_WRITE != 0 {
                    space
                        .process
                        .write(start + file_bytes, &vec![0; (request.address - start - file_bytes) as usize])?;
                }
            }
            if let Some(length @ 1..) = (start + memory_bytes).checked_sub(request.address) {
                space.map(Request { length, ..request }, None, None)?;
            }
        }
        Ok((shift, end.wrapping_add(shift)))
    }

    pub(crate) fn file(&self) -> &File {
        &self.file
    }

    /// Fills an empty address space. Returns the registers with which its first thread starts, and how far it was moved.
    pub(crate) fn load(
        &self,
        linker: Option<&Elf>,
        space: &mut Space,
        invocation: &Invocation<'_>,
    ) -> Result<(Context, u64), Errno> {
        let (shift, end) = self.map(space, PROGRAM_BASE)?;
        space.heap = end..end;
        let linker_shift = linker.map_or(Ok(0), |linker| linker.map(space, 0).map(|(shift, _)| shift))?;
        let entry = self.entry.wrapping_add(shift);
        space.map(Request::memory(space.stack_end - invocation.stack_bytes..space.stack_end), None, None)?;

        let random = invocation.random.map(u64::to_le_bytes);
        let words = invocation.arguments.iter().chain(invocation.environment).map(Vec::as_slice);
        let texts: Vec<&[u8]> = words.chain([invocation.path, b"x86_64", random.as_flattened()]).collect();
        let bytes: Vec<u8> = texts.iter().flat_map(|text| text.iter().copied().chain([0])).collect();
        let texts_start = space.stack_end - 8 - bytes.len() as u64;
        let mut addresses =
            texts.iter().scan(texts_start, |next, text| Some(std::mem::replace(next, *next + text.len() as u64 + 1)));

        let mut table = vec![invocation.arguments.len() as u64];
        for list in [invocation.arguments, invocation.environment] {
            table.extend(addresses.by_ref().take(list.len()).chain([0]));
        }
        table.extend(
            [libc::AT_EXECFN, libc::AT_PLATFORM, libc::AT_RANDOM].into_iter().zip(addresses).flat_map(<[_; 2]>::from),
        );
        let keys = [libc::AT_UID, libc::AT_EUID, libc::AT_GID, libc::AT_EGID];
        table.extend(keys.into_iter().zip(invocation.ids).flat_map(|(key, id)| [key, id.into()]));
        let others = [
            [libc::AT_SYSINFO_EHDR, LOADER.start],
            [libc::AT_PHDR, self.headers.0.wrapping_add(shift)],
            [libc::AT_PHENT, HEADER_BYTES],
            [libc::AT_PHNUM, self.headers.1],
            [libc::AT_BASE, linker_shift],
            [libc::AT_ENTRY, entry],
            [libc::AT_PAGESZ, PAGE],
            [libc::AT_CLKTCK, 100],
            // The features that every processor for x86-64 has, and FSGSBASE.
            [libc::AT_HWCAP, 0x078B_FBFF],
            [libc::AT_HWCAP2, 2],
            [AT_MINSIGSTKSZ, 4608],
            [libc::AT_SECURE, 0],
            [libc::AT_NULL, 0],
        ];
        table.extend(others.as_flattened());
        let stack = (texts_start - 8 * table.len() as u64) / 16 * 16;
        space
            .process
            .write(texts_start, &bytes)
            .and(space.process.write_words(stack, &table))
            .map_err(|_| Errno::TOOBIG)?;
        Ok((Context::new(linker.map_or(entry, |linker| linker.entry.wrapping_add(linker_shift)), stack), shift))
    }
}
