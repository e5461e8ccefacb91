//! The functions at an address of a program or a shared library, from its own symbols and debug information.
//!
//! Separate debug files are not read, so that a cause does not depend on what else is installed.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use addr2line::gimli::{self, Dwarf, EndianSlice, NativeEndian};
use object::{Object, ObjectSection, ObjectSymbol, ReadCache, SymbolKind};

/// A function on the stack.
#[derive(Clone, Debug, Default)]
pub(super) struct Function {
    /// Its name; with its path if it is in Rust and not inlined.
    pub name: String,
    /// Its source file; empty if that is not known.
    pub file: String,
}

/// The functions at each of these addresses: those that were inlined there, the innermost first, and then the one that has the
/// address. There are none where the file has no symbol.
pub(super) fn functions(path: &Path, addresses: &[u64]) -> Vec<Vec<Function>> {
    // A campaign meets the same crash again and again, and the file may have hundreds of megabytes.
    static FOUND: Mutex<BTreeMap<PathBuf, BTreeMap<u64, Vec<Function>>>> = Mutex::new(BTreeMap::new());
    let mut found = FOUND.lock().unwrap_or_else(PoisonError::into_inner);
    let found = found.entry(path.to_path_buf()).or_default();
    let missing: Vec<u64> = addresses.iter().copied().filter(|address| !found.contains_key(address)).collect();
    if !missing.is_empty() {
        found.extend(missing.iter().copied().zip(look_up(path, &missing).unwrap_or_default()));
    }
    addresses.iter().map(|address| found.get(address).cloned().unwrap_or_default()).collect()
}

fn look_up(path: &Path, addresses: &[u64]) -> Option<Vec<Vec<Function>>> {
    let cache = ReadCache::new(File::open(path).ok()?);
    let file = object::File::parse(&cache).ok()?;
    let section = |id: gimli::SectionId| {
        let range = file.section_by_name(id.name()).and_then(|section| section.compressed_data().ok());
        let data = range.filter(|it| it.format == object::CompressionFormat::None).map_or(&[][..], |it| it.data);
        Ok::<_, gimli::Error>(EndianSlice::new(data, NativeEndian))
    };
    let debug = Dwarf::load(section).and_then(addr2line::Context::from_dwarf).ok();
    let code = file.symbols().chain(file.dynamic_symbols()).filter(|symbol| symbol.kind() == SymbolKind::Text);
    let symbols: Vec<_> = code.map(|symbol| (symbol.address(), symbol.size(), symbol)).collect();
    let at = |address: u64| {
        let mut functions = debug.as_ref().and_then(|debug| in_source(debug, address).ok()).unwrap_or_default();
        let symbol = symbols.iter().find(|(start, size, _)| address.wrapping_sub(*start) < *size);
        if let Some(name) = symbol.and_then(|(.., symbol)| symbol.name().ok()) {
            let outermost = functions.pop().unwrap_or_default();
            functions.push(Function { name: addr2line::demangle_auto(name.into(), None).into_owned(), ..outermost });
        }
        functions
    };
    Some(addresses.iter().copied().map(at).collect())
}

fn in_source(debug: &addr2line::Context<EndianSlice<'_, NativeEndian>>, address: u64) -> gimli::Result<Vec<Function>> {
    let (mut frames, mut functions) = (debug.find_frames(address).skip_all_loads()?, Vec::new());
    while let Some(frame) = frames.next()? {
        let file = frame.location.and_then(|location| location.file).unwrap_or_default().to_string();
        if let Some(function) = frame.function {
            functions.push(Function { name: function.demangle()?.into_owned(), file });
        }
    }
    Ok(functions)
}
