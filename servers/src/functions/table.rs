//! The entries of a program's functions, by their addresses and by the names of their sites.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use scenarios::functions::Functions;
use sim::plan::label::Label;

use super::sections::Code;

/// The first instruction of a function. A generic function has several.
#[derive(Clone, Copy)]
pub(crate) struct FunctionEntry {
    /// Where it is linked.
    pub address: u64,
    /// The byte that a breakpoint replaces.
    pub byte: u8,
    /// The place of its function in the list.
    pub function: usize,
    pub site: Label,
}

pub(crate) struct Table {
    pub functions: Arc<Functions>,
    /// In the order of their addresses.
    pub entries: Vec<FunctionEntry>,
    by_site: BTreeSet<(Label, usize)>,
}

fn site_of(function: &str) -> String {
    format!("before the function `{function}`")
}

impl Table {
    pub(super) fn new(program: &Path, code: Result<Code, String>) -> Table {
        let mut functions = Functions { program: program.to_string_lossy().into(), ..Functions::default() };
        let mut entries = Vec::new();
        match code {
            Err(why) => functions.problem = Some(why),
            Ok(mut code) => {
                code.entries.sort_by(|one, other| one.2.cmp(&other.2));
                let mut digest = blake3::Hasher::new();
                digest.update(code.digest.as_bytes());
                for (address, byte, function) in code.entries {
                    // Texts are remembered only for the sites that runs come to.
                    let site = Label::without_text(&site_of(&function.name));
                    digest.update(&site.0.to_le_bytes());
                    let name = (function.package, function.name);
                    if functions.names.last() != Some(&name) {
                        functions.names.push(name);
                    }
                    entries.push(FunctionEntry { address, byte, function: functions.names.len() - 1, site });
                }
                entries.sort_by_key(|entry| entry.address);
                functions.digest = format!("{:.16}", digest.finalize().to_hex());
            }
        }
        let by_site = entries.iter().enumerate().map(|(index, entry)| (entry.site, index)).collect();
        Table { functions: Arc::new(functions), entries, by_site }
    }

    /// The place of the entry at this address.
    pub(crate) fn entry_at(&self, address: u64) -> Option<usize> {
        self.entries.binary_search_by_key(&address, |entry| entry.address).ok()
    }

    /// The places of the entries that are this site.
    pub(crate) fn entries_of(&self, site: Label) -> impl Iterator<Item = usize> {
        self.by_site.range((site, 0)..=(site, usize::MAX)).map(|(_, index)| *index)
    }

    /// The name of an entry's site.
    pub(crate) fn words(&self, entry: usize) -> String {
        site_of(&self.functions.names[self.entries[entry].function].1)
    }
}
