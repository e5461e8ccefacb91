//! Finds the functions of an ELF file. The file is untrusted, so all that is read is bounded.

use std::collections::BTreeMap;
use std::fs::File;

use gimli::{BaseAddresses, CieOrFde, EhFrame, UnwindSection};
use object::elf::{FileHeader64, Rela64, SHT_DYNSYM, SHT_SYMTAB, STT_FUNC, SectionHeader64, Sym64};
use object::read::elf::{FileHeader, SectionHeader, SectionTable, Sym};
use object::{LittleEndian as Le, ReadCache};

use super::go;
use super::names::{self, FUNCTIONS_MAX, Function, TOO_MANY};

const SECTION_BYTES_MAX: u64 = 512 << 20;

type Section = SectionHeader64<Le>;

/// The code of a program.
pub(super) struct Code {
    /// The address at which each of its own functions is linked, its first byte, and its name. The addresses ascend.
    pub entries: Vec<(u64, u8, Function)>,
    pub digest: blake3::Hash,
}

pub(super) struct Elf<'a> {
    file: &'a ReadCache<File>,
    sections: SectionTable<'a, FileHeader64<Le>, &'a ReadCache<File>>,
}

fn damaged(error: impl std::fmt::Display) -> String {
    format!("its tables are damaged ({error})")
}

/// The error completes the sentence "the program has no injection points in functions, since".
pub(super) fn read(file: File, program: &str) -> Result<Code, String> {
    let file = &ReadCache::new(file);
    let elf = Elf::parse(file)?;
    let (start, text) = elf.named(".text")?.ok_or("it has no section `.text`")?;
    let build = elf.named(".go.buildinfo")?.map(|(_, bytes)| bytes);
    let functions = match elf.named(".gopclntab")?.or(elf.named(".data.rel.ro.gopclntab")?) {
        Some((_, table)) => go::functions(table, build.unwrap_or_default(), (start, text))?,
        None if build.is_some() => return Err("it is a Go program without the section `.gopclntab`".into()),
        None => elf.native_functions(program)?,
    };
    let entry = |(address, function): (u64, Function)| match *text.get(address.checked_sub(start)? as usize..)? {
        // A single step over `pushf` or `syscall` would show the trap flag to the program, and `int3` traps anyway.
        [] | [0x9C | 0xCC, ..] | [0x0F, 0x05, ..] => None,
        [first, ..] => Some((address, first, function)),
    };
    let entries: Vec<_> = functions.into_iter().filter_map(entry).collect();
    if entries.is_empty() {
        return Err("neither symbols nor `.eh_frame` show a function of its own".into());
    }
    Ok(Code { entries, digest: blake3::hash(text) })
}

impl<'a> Elf<'a> {
    pub(super) fn parse(file: &'a ReadCache<File>) -> Result<Self, String> {
        let header = FileHeader64::<Le>::parse(file).map_err(damaged)?;
        if header.shnum(Le, file).map_err(damaged)? > u16::MAX.into() {
            return Err(damaged("too many sections"));
        }
        Ok(Elf { file, sections: header.sections(Le, file).map_err(damaged)? })
    }

    /// The address at which the byte at this offset of the file is linked.
    pub(super) fn address_of(&self, offset: u64) -> Option<u64> {
        self.sections.iter().find_map(|section| {
            let (start, bytes) = section.file_range(Le)?;
            section.sh_addr(Le).checked_add(offset.checked_sub(start).filter(|within| *within < bytes)?)
        })
    }

    /// The symbol of the function that has this address.
    pub(super) fn symbol_at(&self, address: u64) -> Option<&'a str> {
        let (symbols, strings) = self.symbol_table().ok()?;
        let has_it =
            |it: &&Sym64<Le>| it.st_type() == STT_FUNC && address.wrapping_sub(it.st_value(Le)) < it.st_size(Le);
        names::at(strings, symbols.iter().find(has_it)?.st_name(Le).into())
    }

    fn bytes(&self, section: &Section) -> Result<&'a [u8], String> {
        if section.sh_size(Le) > SECTION_BYTES_MAX {
            return Err(format!("it has a section of more than {} MiB", SECTION_BYTES_MAX >> 20));
        }
        section.data(Le, self.file).map_err(damaged)
    }

    /// The address and the content of a section.
    pub(super) fn named(&self, name: &str) -> Result<Option<(u64, &'a [u8])>, String> {
        let section = self.sections.section_by_name(Le, name.as_bytes());
        section.map(|(_, section)| Ok((section.sh_addr(Le), self.bytes(section)?))).transpose()
    }

    /// Those of C, C++ and Rust. A function without a symbol is named by the program and its address.
    fn native_functions(&self, program: &str) -> Result<BTreeMap<u64, Function>, String> {
        let mut all = self.symbols(program)?;
        for address in self.frames()? {
            let unnamed = || Function { package: program.into(), name: format!("{program}+{address:#x}") };
            all.entry(address).or_insert_with(|| Some(unnamed()));
        }
        Ok(all.into_iter().filter_map(|(address, function)| Some((address, function?))).collect())
    }

    /// The symbols, and the strings that have their names.
    fn symbol_table(&self) -> Result<(&'a [Sym64<Le>], &'a [u8]), String> {
        let of_kind = |kind| self.sections.iter().find(|section| section.sh_type(Le) == kind);
        let Some(table) = of_kind(SHT_SYMTAB).or(of_kind(SHT_DYNSYM)) else { return Ok((&[], &[])) };
        let strings = self.bytes(self.sections.section(table.link(Le)).map_err(damaged)?)?;
        let symbols: &[Sym64<Le>] =
            object::pod::slice_from_all_bytes(self.bytes(table)?).map_err(|()| damaged("a symbol is cut off"))?;
        Ok((symbols, strings))
    }

    /// The place of a section in the file.
    pub(super) fn offset_of(&self, name: &str) -> Option<u64> {
        Some(self.sections.section_by_name(Le, name.as_bytes())?.1.sh_offset(Le))
    }

    /// The address and the symbol of each function that the file defines. One without a size has an empty symbol.
    pub(super) fn function_symbols(&self) -> Result<Vec<(u64, &'a str)>, String> {
        let (symbols, strings) = self.symbol_table()?;
        let name = |it: &Sym64<Le>| names::at(strings, it.st_name(Le).into()).filter(|_| it.st_size(Le) > 0);
        let defined = symbols.iter().filter(|it| it.st_type() == STT_FUNC && !it.is_undefined(Le));
        Ok(defined.take(FUNCTIONS_MAX).map(|it| (it.st_value(Le), name(it).unwrap_or_default())).collect())
    }

    /// The slots that the dynamic linker fills, each with its symbol.
    pub(super) fn imports(&self) -> Vec<(u64, &'a str)> {
        let bytes = |name| self.named(name).ok().flatten().unwrap_or_default().1;
        let symbols: &[Sym64<Le>] = object::pod::slice_from_all_bytes(bytes(".dynsym")).unwrap_or_default();
        let strings = bytes(".dynstr");
        let of = |name| object::pod::slice_from_all_bytes::<Rela64<Le>>(bytes(name)).unwrap_or_default();
        let import = |it: &Rela64<Le>| {
            let name = names::at(strings, symbols.get(it.r_sym(Le, false) as usize)?.st_name(Le).into())?;
            (!name.is_empty()).then(|| (it.r_offset.get(Le), name))
        };
        of(".rela.plt").iter().chain(of(".rela.dyn")).filter_map(import).take(FUNCTIONS_MAX).collect()
    }

    /// The addresses that have a symbol, each with its function if that is one of the program's own.
    fn symbols(&self, program: &str) -> Result<BTreeMap<u64, Option<Function>>, String> {
        let (symbols, strings) = self.symbol_table()?;
        let mut all = BTreeMap::new();
        for (count, symbol) in symbols.iter().filter(|it| it.st_type() == STT_FUNC).enumerate() {
            if count == FUNCTIONS_MAX {
                return Err(TOO_MANY.into());
            }
            // The code that starts and ends a program has symbols without a size.
            let name = names::at(strings, symbol.st_name(Le).into()).filter(|_| symbol.st_size(Le) > 0);
            let known: &mut Option<Function> = all.entry(symbol.st_value(Le)).or_default();
            *known = known.take().or_else(|| names::of_symbol(name?, program));
        }
        Ok(all)
    }

    /// The addresses at which the entries of `.eh_frame` begin.
    pub(super) fn frames(&self) -> Result<Vec<u64>, String> {
        let Some((address, bytes)) = self.named(".eh_frame")? else { return Ok(Vec::new()) };
        let (section, bases) =
            (EhFrame::new(bytes, gimli::LittleEndian), BaseAddresses::default().set_eh_frame(address));
        let (mut entries, mut starts) = (section.entries(&bases), Vec::new());
        for _ in 0..FUNCTIONS_MAX {
            match entries.next().map_err(damaged)? {
                None => return Ok(starts),
                Some(CieOrFde::Cie(_)) => {}
                Some(CieOrFde::Fde(partial)) => {
                    let frame = partial.parse(EhFrame::cie_from_offset).map_err(damaged)?;
                    // That of a signal's return begins one byte before an instruction.
                    starts.extend((frame.len() > 0 && !frame.is_signal_trampoline()).then(|| frame.initial_address()));
                }
            }
        }
        Err(TOO_MANY.into())
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use sim::base::random::prf;

    use super::*;
    use crate::process::file_in_memory;

    fn compiled() -> Vec<u8> {
        let here = tempfile::tempdir().unwrap();
        std::fs::write(here.path().join("a.c"), "static int one(void) { return 1; } int main() { return one(); }")
            .unwrap();
        assert!(Command::new("cc").args(["a.c", "-o", "a"]).current_dir(here.path()).status().unwrap().success());
        std::fs::read(here.path().join("a")).unwrap()
    }

    fn names_in(bytes: &[u8]) -> Result<Vec<String>, String> {
        let code = read(file_in_memory("program", bytes).unwrap(), "a")?;
        Ok(code.entries.into_iter().map(|(_, _, function)| function.name).collect())
    }

    #[test]
    fn a_program_has_only_its_own_functions_and_damage_is_no_panic() {
        let whole = compiled();
        assert_eq!(names_in(&whole).unwrap(), ["one", "main"]);
        assert!(names_in(&whole[..whole.len() / 2]).unwrap_err().starts_with("its tables are damaged"));
        let places: Vec<usize> = (0..whole.len()).filter(|place| whole[*place] != 0).collect();
        for round in 0..2_000 {
            let mut bytes = whole.clone();
            for word in (0..8).map(|number| prf(round, number, 0, 0) as usize) {
                bytes[(places[(word >> 16) % places.len()] + word % 8).min(whole.len() - 1)] = (word >> 8) as u8;
            }
            let _ = names_in(&bytes);
        }
    }
}
