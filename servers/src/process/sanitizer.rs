//! What programs need that were built with the address sanitizer or the thread sanitizer.

use std::fs::File;
use std::os::fd::AsRawFd;

use object::elf::FileHeader64;
use object::read::elf::{FileHeader, SectionHeader};
use object::{LittleEndian, ReadCache};

/// No program has a larger section of names or constants.
const SECTION_MAX: u64 = 256 << 20;

#[derive(Clone, Copy)]
pub(crate) enum Sanitizer {
    Address,
    Thread,
}

impl Sanitizer {
    /// Looks at the names that a program imports. A runtime that is linked in runs before all else, and names its
    /// variable among the constants.
    pub(crate) fn of(program: &File) -> Option<Sanitizer> {
        // The cache seeks, and other workers may share the position of this file.
        let cache = ReadCache::new(File::open(format!("/proc/self/fd/{}", program.as_raw_fd())).ok()?);
        let sections = FileHeader64::<LittleEndian>::parse(&cache).ok()?.sections(LittleEndian, &cache).ok()?;
        let section = |name: &str| sections.section_by_name(LittleEndian, name.as_bytes()).map(|(_, it)| it);
        let search = |name, marks: [&str; 2]| {
            let section = section(name).filter(|it| it.sh_size(LittleEndian) <= SECTION_MAX)?;
            let text = String::from_utf8_lossy(section.data(LittleEndian, &cache).ok()?);
            marks.iter().position(|mark| text.contains(mark)).map(|it| [Sanitizer::Address, Sanitizer::Thread][it])
        };
        search(".dynstr", ["__asan_init\0", "__tsan_init\0"])
            .or_else(|| section(".preinit_array").and_then(|_| search(".rodata", ["ASAN_OPTIONS\0", "TSAN_OPTIONS\0"])))
    }

    /// Puts vopr's options before those of the user, which then override them.
    ///
    /// A report aborts the process, since an exit code could be taken for its answer to a fault. The search for leaks
    /// needs `ptrace`. vopr's own library is loaded first, and replaces no function that a sanitizer watches.
    pub(crate) fn configure(self, environment: &mut Vec<Vec<u8>>) {
        let (name, options) = match self {
            Sanitizer::Address => ("ASAN_OPTIONS=", "abort_on_error=1:detect_leaks=0:verify_asan_link_order=0:"),
            Sanitizer::Thread => ("TSAN_OPTIONS=", "abort_on_error=1:halt_on_error=1:"),
        };
        let start = [name, options].concat().into_bytes();
        match environment.iter_mut().find(|variable| variable.starts_with(name.as_bytes())) {
            Some(inherited) if inherited.starts_with(&start) => {}
            Some(own) => drop(own.splice(..name.len(), start)),
            None => environment.push(start),
        }
    }

    /// The thread sanitizer accepts memory only in a few ranges. This is the end of the one around the program.
    pub(crate) fn stack_end(self) -> Option<u64> {
        matches!(self, Sanitizer::Thread).then_some(0x5670_0000_0000)
    }
}

/// The kind of error and its function, if a line is the summary of a sanitizer's report. Paths and lines are left out.
pub(crate) fn sanitizer_report(line: &str) -> Option<String> {
    let (tool, rest) = line.strip_prefix("SUMMARY: ")?.split_once(": ").filter(|(it, _)| it.ends_with("Sanitizer"))?;
    let kind: Vec<_> =
        rest.split(' ').take_while(|word| *word != "in" && !word.contains(['/', ':', '(', '.'])).collect();
    Some(format!("{tool}: {}{}", kind.join(" "), rest.find(" in ").map_or("", |start| &rest[start..])))
}
