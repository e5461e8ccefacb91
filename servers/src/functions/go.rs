//! The functions of a Go program, from the table `.gopclntab`. The runtime needs that table, so a stripped program has it too.

use std::collections::BTreeMap;

use super::names::{self, FUNCTIONS_MAX, Function, TOO_MANY};

/// The hosts at which the second part of a path names the owner.
const FORGES: [&str; 6] = ["github.com", "gitlab.com", "bitbucket.org", "codeberg.org", "golang.org", "gopkg.in"];
const DAMAGED: &str = "its section `.gopclntab` is damaged";

/// Where the parts of the table are. Go has changed that in 1.16 and 1.18.
struct Header {
    count: u64,
    /// The list of functions: for each, its address and the place of its record, in numbers of `width` bytes.
    list: u64,
    width: u64,
    /// The places from which those of records and of names count.
    records: u64,
    names: u64,
    /// The address from which those of functions count. It is zero since Go 1.26, and before a relocation.
    text: u64,
}

fn number(table: &[u8], place: u64, width: u64) -> Option<u64> {
    let bytes = table.get(place as usize..)?.get(..width as usize)?;
    Some(bytes.iter().rev().fold(0, |all, byte| all << 8 | u64::from(*byte)))
}

impl Header {
    fn parse(table: &[u8]) -> Result<Header, &'static str> {
        let word = |index: u64| number(table, 8 * index, 8).ok_or(DAMAGED);
        let count = word(1)?;
        match word(0)? as u32 {
            0xFFFF_FFFB => Ok(Header { count, list: 16, width: 8, records: 0, names: 0, text: 0 }),
            0xFFFF_FFFA => Ok(Header { count, list: word(7)?, width: 8, records: word(7)?, names: word(3)?, text: 0 }),
            0xFFFF_FFF0 | 0xFFFF_FFF1 => {
                Ok(Header { count, list: word(8)?, width: 4, records: word(8)?, names: word(4)?, text: word(3)? })
            }
            _ => Err("its section `.gopclntab` is of an unknown version of Go"),
        }
    }

    /// The address of a function without `text`, and the place of its name.
    fn function(&self, table: &[u8], index: u64) -> Option<(u64, u64)> {
        let place = self.list.checked_add(2 * self.width * index)?;
        let address = number(table, place, self.width)?;
        let record = self.records.checked_add(number(table, place + self.width, self.width)?)?;
        Some((address, self.names.checked_add(number(table, record.checked_add(self.width)?, 4)?)?))
    }
}

/// The program's own functions. `build` is its section `.go.buildinfo`, and `start` is the address of `text`.
pub(super) fn functions(
    table: &[u8],
    build: &[u8],
    code: (u64, &[u8]),
) -> Result<BTreeMap<u64, Function>, &'static str> {
    let owner = owner_in(build);
    Ok(symbols(table, code)?.into_iter().filter_map(|(address, symbol)| Some((address, own(symbol, owner)?))).collect())
}

/// The address and the symbol of each function.
pub(super) fn symbols<'a>(table: &'a [u8], (start, text): (u64, &[u8])) -> Result<Vec<(u64, &'a str)>, &'static str> {
    let header = Header::parse(table)?;
    if header.count > FUNCTIONS_MAX as u64 {
        return Err(TOO_MANY);
    }
    let all: Vec<_> =
        (0..header.count).map(|index| header.function(table, index)).collect::<Option<_>>().ok_or(DAMAGED)?;
    // A breakpoint at a wrong address would corrupt an instruction. Go fills the gaps between functions with `int3`.
    let follows_gap = |address: u64| text.get(address.wrapping_sub(start).wrapping_sub(1) as usize) == Some(&0xCC);
    let gaps = |base: &u64| all.iter().filter(|it| follows_gap(base.wrapping_add(it.0))).count();
    let fits = |base: &u64| gaps(base) > all.len() * 3 / 4;
    // If a C linker has linked the program, the start-up code of C comes first. Go aligns its functions to 32 bytes.
    let behind_c = || (1..=128).map(|blocks| (start & !31).wrapping_add(32 * blocks)).max_by_key(gaps).filter(fits);
    let base = [header.text, start].into_iter().find(fits).or_else(behind_c);
    let base = base.ok_or("its section `.gopclntab` does not fit its code")?;
    Ok(all.iter().filter_map(|(address, name)| Some((base.wrapping_add(*address), names::at(table, *name)?))).collect())
}

/// The first parts of the main package's path, such as `go.etcd.io` or `github.com/nats-io`. Go states the path since 1.18.
fn owner_in(build: &[u8]) -> Option<&str> {
    let rest = &build[build.windows(5).position(|it| it == b"path\t")? + 5..];
    let path = str::from_utf8(rest.split(|byte| *byte == b'\n').next()?).ok()?;
    let parts = if FORGES.contains(&path.split('/').next()?) { 2 } else { 1 };
    let end = path.match_indices('/').nth(parts - 1).map_or(path.len(), |(end, _)| end);
    Some(&path[..end]).filter(|owner| *owner != "command-line-arguments")
}

/// The function of a symbol such as `a.org/b.(*C).d`, if its package is of this owner, or else not of the standard library.
fn own(symbol: &str, owner: Option<&str>) -> Option<Function> {
    // The arguments of a generic function have paths, too.
    let parts: Vec<&str> = symbol[..symbol.find(['[', '(']).unwrap_or(symbol.len())].split('/').collect();
    // So has a private method of another package, as in `a.org/b.C.d.org/e.f`.
    let last = (1..parts.len()).find(|index| parts[*index].matches('.').count() > 1).unwrap_or(parts.len() - 1);
    let short: usize = parts[..last].iter().map(|part| part.len() + 1).sum();
    let package = &symbol[..short + symbol[short..].find('.')?];
    let is_generated = symbol.starts_with("type:") || symbol.starts_with("type..");
    let is_own = match owner {
        _ if package == "main" => true,
        Some(owner) => package.strip_prefix(owner).is_some_and(|rest| rest.is_empty() || rest.starts_with('/')),
        None => !is_generated && package.split('/').next()?.contains('.'),
    };
    is_own.then(|| Function::new(package, &symbol[short..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SYMBOLS: [&str; 5] =
        ["runtime.main", "main.main", "a.org/b/store.(*Log).put[a.org/c.T]", "other.org/d.Get", "type:.eq.a.org/b.T"];
    const START: u64 = 0x1000;

    /// A table in the layout of this magic number, of functions with 32 bytes each.
    fn table(magic: u64) -> Vec<u8> {
        let (count, names) = (SYMBOLS.len() as u64, 400);
        let (mut words, width, base, records) = match magic {
            0xFB => (vec![count], 8, 0, 0),
            0xFA => (vec![count, 0, names, 0, 0, 0, 64], 8, 0, 64),
            _ => (vec![count, 0, START, names, 0, 0, 0, 72], 4, START, 72),
        };
        words.insert(0, 0xFFFF_FF00 | magic);
        let mut table: Vec<u8> = words.into_iter().flat_map(u64::to_le_bytes).collect();
        let list = table.len();
        table.resize(names as usize, 0);
        for (index, symbol) in SYMBOLS.iter().enumerate() {
            let (record, name) = (200 + 16 * index, table.len() as u64 - if magic == 0xFB { 0 } else { names });
            let mut put = |place: usize, value: u64| table[place..][..4].copy_from_slice(&value.to_le_bytes()[..4]);
            put(list + 2 * width * index, START - base + 32 * (index as u64 + 1));
            put(list + 2 * width * index + width, record as u64 - records);
            put(record + width, name);
            table.extend(symbol.bytes().chain([0]));
        }
        table
    }

    fn listed(table: &[u8], build: &str, text: &[u8]) -> Result<Vec<String>, &'static str> {
        let words = |(address, it): (u64, Function)| format!("{address:x} {} {}", it.package, it.name);
        Ok(functions(table, build.as_bytes(), (START, text))?.into_iter().map(words).collect())
    }

    #[test]
    fn each_layout_gives_the_packages_of_the_owner() {
        let all = ["1040 main main.main", "1060 a.org/b/store store.(*Log).put[a.org/c.T]", "1080 other.org/d d.Get"];
        for table in [0xFB, 0xFA, 0xF0, 0xF1].map(table) {
            assert_eq!(listed(&table, "", &[0xCC; 256]).unwrap(), all);
            assert_eq!(listed(&table, "..path\ta.org/b/cmd\n", &[0xCC; 256]).unwrap(), all[..2]);
        }
        assert_eq!(own("a.org/b.C.d.org/e.f", None), Some(Function::new("a.org/b", "b.C.d.org/e.f")));
        assert_eq!(owner_in(b"path\tgithub.com/nats-io/nats-server/v2\n"), Some("github.com/nats-io"));
    }

    #[test]
    fn a_table_without_its_address_is_found_behind_the_start_up_code_of_c() {
        let (mut table, mut text) = (table(0xF1), [0x90; 512]);
        table[24..32].fill(0);
        (1..=SYMBOLS.len()).for_each(|index| text[256 + 32 * index - 1] = 0xCC);
        assert_eq!(listed(&table, "", &text).unwrap()[0], "1140 main main.main");
    }

    #[test]
    fn a_table_that_is_cut_off_or_does_not_fit_the_code_is_refused() {
        let whole = table(0xF1);
        assert!(listed(&whole, "", &[0x90; 256]).unwrap_err().contains("does not fit"));
        assert!((0..270).all(|length| listed(&whole[..length], "", &[0xCC; 256]).is_err()));
    }
}
