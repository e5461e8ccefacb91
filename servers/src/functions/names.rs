//! The names of functions, and the packages that they are in. Copies of a generic function have one name.

use std::fmt::{self, Write};

use cpp_demangle::{DemangleOptions, Symbol};

/// The most functions of a program, with those of its libraries.
pub(super) const FUNCTIONS_MAX: usize = 1_000_000;
pub(super) const TOO_MANY: &str = "it has more than a million functions";
/// The most bytes of a symbol, mangled or not.
const SYMBOL_MAX: usize = 4_096;
/// A longer name is cut off, so that the name of its site fits into a label.
const NAME_MAX: usize = 136;
/// The standard libraries of C++ and Rust, with the crates that Rust's brings along.
#[rustfmt::skip]
const STANDARD: [&str; 12] = [
    "std", "core", "alloc", "addr2line", "adler2", "compiler_builtins", "gimli", "hashbrown", "miniz_oxide", "panic_unwind",
    "rustc_demangle", "std_detect",
];

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Function {
    /// Its package, module or namespace, or else the name of the program.
    pub package: String,
    pub name: String,
}

impl Function {
    pub(super) fn new(package: &str, name: &str) -> Function {
        let [package, name] = [package, name].map(|text| text.chars().take(NAME_MAX).collect());
        Function { package, name }
    }
}

/// The symbol that begins at this place of a table and ends at a zero.
pub(super) fn at(table: &[u8], place: u64) -> Option<&str> {
    let rest = table.get(place as usize..)?;
    str::from_utf8(rest[..rest.len().min(SYMBOL_MAX)].split(|byte| *byte == 0).next()?).ok()
}

/// A demangled name can be exponentially longer than its symbol.
#[derive(Default)]
struct Bounded(String);

impl Write for Bounded {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.0.push_str(text);
        if self.0.len() < SYMBOL_MAX { Ok(()) } else { Err(fmt::Error) }
    }
}

/// The function of a symbol of C, C++ or Rust, if it is one of the program's own.
pub(super) fn of_symbol(symbol: &str, program: &str) -> Option<Function> {
    let mut full = Bounded::default();
    if let Ok(rust) = rustc_demangle::try_demangle(symbol) {
        let _ = write!(full, "{rust:#}");
        return of_path(&full.0, program);
    }
    // Compilers append words to the copies and the pieces of a function. The cold piece has no entry.
    let (base, suffix) = symbol.split_once('.').unwrap_or((symbol, ""));
    let has = |word: &str| suffix.split('.').any(|it| it == word);
    if has("cold") {
        return None;
    } else if let Some(Ok(cpp)) = base.starts_with("_Z").then(|| Symbol::new(base)) {
        let _ = cpp.structured_demangle(&mut full, &DemangleOptions::new().no_params().no_return_type());
    } else {
        full.0 = base.into();
    }
    let function = of_path(&full.0, program)?;
    Some(if has("part") { Function::new(&function.package, &format!("{}.part", function.name)) } else { function })
}

fn of_path(path: &str, program: &str) -> Option<Function> {
    let Some((implementor, method)) = path.strip_prefix('<').map(split_at_bracket) else {
        let name = without_arguments(path);
        return Some(Function::new(&package_of(&name, program)?, &name));
    };
    // Rust's `<Type as Trait>::method` is the program's own if the type or the trait is.
    let (implementor, method) = (without_arguments(implementor), without_arguments(method));
    let has_trait = implementor.contains(" as ");
    let paths = implementor.split(|it: char| !it.is_alphanumeric() && it != '_' && it != ':');
    let package = paths.filter(|it| it.contains("::")).find_map(|it| package_of(&format!("{it}::_"), program))?;
    let name = if has_trait { format!("<{implementor}>{method}") } else { implementor + &method };
    Some(Function::new(&package, &name))
}

/// The text before the `>` that closes a bracket which is open, and the text after it.
fn split_at_bracket(text: &str) -> (&str, &str) {
    let mut depth = 1;
    for (place, symbol) in text.char_indices() {
        depth += i32::from(symbol == '<') - i32::from(symbol == '>' && !text[..place].ends_with('-'));
        if depth == 0 {
            return (&text[..place], &text[place + 1..]);
        }
    }
    (text, "")
}

fn without_arguments(mut path: &str) -> String {
    let mut plain = String::new();
    while let Some((before, rest)) = path.split_once('<').filter(|(before, _)| !before.ends_with("operator")) {
        plain.push_str(before.trim_end_matches("::"));
        path = split_at_bracket(rest).1;
    }
    plain + path
}

/// The modules or namespaces of a path, which end at the first type. `None` for the standard library and reserved names.
fn package_of(path: &str, program: &str) -> Option<String> {
    let mut scopes: Vec<&str> = path.split("::").take_while(|part| !part.starts_with('{')).collect();
    scopes.pop()?;
    if path.is_empty() || path.starts_with('_') || scopes.first().is_some_and(|first| STANDARD.contains(first)) {
        return None;
    }
    let is_module = |scope: &&&str| scope.starts_with(|it: char| it.is_ascii_lowercase()) && !scope.contains('(');
    Some(match scopes.iter().take_while(is_module).count() {
        0 if scopes.len() > 1 && !scopes[0].contains('(') => scopes[0].into(),
        0 => program.into(),
        modules => scopes[..modules].join("::"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn symbols_become_names_in_packages() {
        for (symbol, words) in [
            ("save", "db: save"),
            ("alloc", "db: alloc"),
            ("save.isra.0", "db: save"),
            ("save.part.0", "db: save.part"),
            ("save.isra.0.cold", ""),
            ("_start", ""),
            ("_ZN5store3wal3Log6appendEi", "store::wal: store::wal::Log::append"),
            ("_ZN2DB3LogIiE3putEv", "DB: DB::Log::put"),
            ("_ZN3LogltERKS_", "db: Log::operator<"),
            ("_ZNSt6vectorIiSaIiEE5clearEv", ""),
            (
                "_ZN5store3wal4sync28_$u7b$$u7b$closure$u7d$$u7d$17h0123456789abcdefE",
                "store::wal: store::wal::sync::{{closure}}",
            ),
            (
                "_ZN60_$LT$store..wal..Log$LT$T$GT$$u20$as$u20$core..ops..Drop$GT$4drop17h0123456789abcdefE",
                "store::wal: <store::wal::Log as core::ops::Drop>::drop",
            ),
            ("_ZN38_$LT$u8$u20$as$u20$core..ops..Drop$GT$4drop17h0123456789abcdefE", ""),
            ("_RNvMCs1_5storeNtB2_3Log3put", "store: store::Log::put"),
            ("_RINvCs1_5store3puthEB2_", "store: store::put"),
            ("_ZN4core3ptr4read17h0123456789abcdefE", ""),
        ] {
            let function = of_symbol(symbol, "db").map(|it| format!("{}: {}", it.package, it.name));
            assert_eq!(function.unwrap_or_default(), words, "{symbol}");
        }
    }
}
