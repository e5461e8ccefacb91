//! Makes the rule of a crash from its record: the way of the death, and the top frames of the system under test.
//!
//! What differs between two crashes at the same place is left out: addresses, lines, the frames of the C and Rust runtimes and of
//! the simulator, and what compilers add to names. A library without symbols has only offsets, which hold for one build of it.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use super::handler::{EXIT, FRAMES_MAX, OVERFLOW};
use super::symbols::{self, Function};
use crate::base::text;
use crate::cases::crash::CALLED_BY;

/// A rule has so many frames.
const TOP: usize = 3;
/// Longer names and assertions are cut, in bytes, so that a rule fits into a list of known bugs.
const NAME_MAX: usize = 48;
const ASSERTION_MAX: usize = 80;
/// A function that is on the stack so often is part of the recursion that overflowed it.
const RECURSIVE: usize = 4;

/// How the names of the runtimes' libraries begin.
const RUNTIME_LIBRARIES: &[&str] =
    &["libc.so", "libm.so", "libpthread", "libgcc_s", "libstdc++", "libc++", "ld-linux", "linux-vdso"];
const RUNTIME_CRATES: &[&str] = &["std", "core", "alloc", "hashbrown", "panic_abort", "panic_unwind", "__rustc"];
/// The crates that call a system under test, by their folders.
const SIMULATOR_CRATES: &[&str] = &["sim", "host", "c-host", "async-host"];

/// Whose code a frame is.
#[derive(Debug, PartialEq, Eq)]
enum Frame {
    Runtime,
    Simulator,
    /// Of a shared library, which is the system's.
    Library(String),
    /// Of the program. It is the system's if the simulator has called it.
    Program(String),
}

/// The rule of the crash in a record of `program`; `None` if the system under test is not on the stack.
pub(super) fn rule(record: &[u8], program: &Path) -> Option<String> {
    let (way, rest) = until_zero(record)?;
    let (message, mut rest) = until_zero(rest)?;
    let mut stack = Vec::new();
    while let Some((address, after)) = rest.split_first_chunk()
        && let Some((path, after)) = until_zero(after)
    {
        stack.push((Path::new(OsStr::from_bytes(path)), u64::from_le_bytes(*address)));
        rest = after;
    }
    let (way, message) = (String::from_utf8_lossy(way), String::from_utf8_lossy(message));
    // Above the C library's `exit` are the frames of the handler.
    let handler = stack.iter().take_while(|(path, _)| way == EXIT && path.as_os_str().is_empty()).count();
    let names = top(&frames(&stack[handler..], program), way == OVERFLOW, stack.len() == FRAMES_MAX)?;
    // glibc writes "PROGRAM: FILE:LINE: FUNCTION: Assertion `CONDITION' failed."
    let condition = message.split_once("Assertion `").and_then(|(_, rest)| rest.rsplit_once("' failed"));
    let way =
        condition.map_or(way.to_string(), |(condition, _)| format!("assertion `{}'", cut(condition, ASSERTION_MAX)));
    Some(format!("{way} in {}", names.join(CALLED_BY)))
}

fn until_zero(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    bytes.iter().position(|byte| *byte == 0).map(|end| (&bytes[..end], &bytes[end + 1..]))
}

/// The frames at these addresses, with those that were inlined. They may end once a rule has enough.
fn frames(stack: &[(&Path, u64)], program: &Path) -> Vec<Frame> {
    let mut frames = Vec::new();
    for same in stack.chunk_by(|one, other| one.0 == other.0) {
        let (path, addresses) = (same[0].0, same.iter().map(|(_, address)| *address).collect::<Vec<_>>());
        let library = path.file_name().map(OsStr::to_string_lossy);
        if library.as_ref().is_some_and(|name| RUNTIME_LIBRARIES.iter().any(|runtime| name.starts_with(runtime))) {
            continue;
        }
        // The program's debug information is large, and a library's frames may be enough.
        if library.is_none() && top(&frames, false, false).is_some_and(|names| names.len() == TOP) {
            break;
        }
        let found = symbols::functions(if library.is_some() { path } else { program }, &addresses);
        for (address, functions) in addresses.iter().zip(found) {
            frames.extend(functions.iter().map(|function| frame(function, library.is_some())));
            frames.extend(functions.is_empty().then(|| match &library {
                Some(library) => Frame::Library(format!("{}+{address:#x}", cut(library, NAME_MAX / 2))),
                // In a stripped program, nothing tells the system from the simulator.
                None => Frame::Simulator,
            }));
        }
    }
    frames
}

fn frame(Function { name, file }: &Function, is_library: bool) -> Frame {
    let of_name =
        name.trim_start_matches(['<', '&']).trim_start_matches("dyn ").split_once("::").map(|(first, _)| first);
    let of_name = of_name.filter(|first| !first.contains(['<', '>', '[', '(', '*', ' ']));
    let folder = file.rsplit_once("/src/").filter(|_| Path::new(file).extension().is_some_and(|it| it == "rs"));
    let of_file = folder.and_then(|(before, _)| before.rsplit('/').next());
    // A published crate's folder has the name of its package and its version.
    let is_folder_of = |folder: &str, name: &str| folder == name || folder.starts_with(&format!("vopr-{name}-"));
    let is_simulator = |name: &&str| match of_name {
        Some(first) => first.replace('_', "-") == *name,
        None => of_file.is_some_and(|folder| is_folder_of(folder, name)),
    };
    let short = short(name);
    // Without line tables, only its trait tells whose code `<T as alloc::Trait>::method` is.
    let of_trait = || Some(name.split_once(" as ").filter(|_| file.is_empty())?.1.split_once("::")?.0);
    // Only the standard library has methods of primitive types, such as `<[u8]>::to_vec`, and the traits within them.
    let is_of_primitive =
        name.starts_with('<') && of_name.is_none() && (!name.contains(" as ") || name.contains(" as <"));
    if of_name.or_else(of_trait).is_some_and(|first| RUNTIME_CRATES.contains(&first))
        || is_of_primitive
        || ["/rustc/", "/rust/deps/"].iter().any(|folder| file.starts_with(folder))
        || short.is_empty()
    {
        Frame::Runtime
    } else if is_library {
        Frame::Library(short)
    } else if SIMULATOR_CRATES.iter().any(is_simulator) {
        Frame::Simulator
    } else {
        Frame::Program(short)
    }
}

/// A function's own name: without its path, its generic arguments, and a suffix such as `.constprop.0`. Debug information has only
/// that for an inlined function. It is empty for a closure.
fn short(name: &str) -> String {
    let mut depth = 0_usize;
    let name = name.replace("->", "");
    let outside = name.chars().filter(|symbol| {
        let before = depth;
        depth = (depth + usize::from(*symbol == '<')).saturating_sub(usize::from(*symbol == '>'));
        before == 0 && depth == 0
    });
    let outside: String = outside.collect();
    let last = outside.rsplit("::").find(|part| !part.is_empty()).unwrap_or_default();
    cut(last.split(['.', '{']).next().unwrap_or_default(), NAME_MAX)
}

fn cut(words: &str, bytes_max: usize) -> String {
    let words = text::printable(words);
    words[..words.floor_char_boundary(bytes_max)].to_string()
}

/// The names of the system's top frames. `is_cut`: the stack is deeper than its record.
fn top(frames: &[Frame], is_overflow: bool, is_cut: bool) -> Option<Vec<String>> {
    let own = frames.iter().filter(|frame| **frame != Frame::Runtime);
    // A system may crash in a function of the simulator that it calls.
    let own: Vec<_> = own.skip_while(|frame| **frame == Frame::Simulator).collect();
    let system = own.split(|frame| **frame == Frame::Simulator).next()?;
    if !(system.len() < own.len() || is_cut || matches!(system.first(), Some(Frame::Library(_)))) {
        return None;
    }
    let name = |frame: &&Frame| match frame {
        Frame::Library(name) | Frame::Program(name) => Some(name.clone()),
        Frame::Runtime | Frame::Simulator => None,
    };
    let mut names: Vec<_> = system.iter().filter_map(name).collect();
    // Where a recursion reaches the end of the stack is chance.
    let is_recursive = |name: &&String| is_overflow && names.iter().filter(|other| other == name).count() >= RECURSIVE;
    let recursive: BTreeSet<_> = names.iter().filter(is_recursive).cloned().collect();
    if !recursive.is_empty() {
        names = recursive.into_iter().collect();
    }
    names.dedup();
    names.truncate(TOP);
    Some(names).filter(|names| !names.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn top_of(functions: &[(&str, &str)], is_overflow: bool) -> Option<String> {
        let frame =
            |(name, file): &(&str, &str)| frame(&Function { name: (*name).into(), file: (*file).into() }, false);
        top(&functions.iter().map(frame).collect::<Vec<_>>(), is_overflow, is_overflow).map(|names| names.join(" "))
    }

    #[test]
    fn inlining_and_the_place_of_the_sources_change_nothing() {
        let called = [
            ("std::process::abort", ""),
            ("mine::log::Log<T>::append::{{closure}}", ""),
            ("mine::log::Log<T>::append", ""),
            ("<mine::Replica as sim::System>::deliver", ""),
            ("sim::world::World<S>::step", ""),
            ("main", ""),
        ];
        let inlined = [
            ("abort", "/rustc/0123/library/std/src/process.rs"),
            ("append<fn() -> sim::Time>", "/home/user/mine/src/log.rs"),
            ("deliver", "/home/user/mine/src/lib.rs"),
            ("step<mine::Replica>", "/registry/vopr-sim-0.1.0/src/world/mod.rs"),
            ("main", ""),
        ];
        assert_eq!(top_of(&called, false).as_deref(), Some("append deliver"));
        assert_eq!(top_of(&inlined, false), top_of(&called, false));
        assert_eq!(short("decode.constprop.0"), "decode");
    }

    #[test]
    fn a_method_of_a_primitive_type_is_the_systems_only_by_its_own_trait() {
        let top = |name| top_of(&[(name, ""), ("mine::append", ""), ("<sim::world::World>::live", "")], false);
        for name in [
            "<u8 as <[_]>::to_vec_in::ConvertVec>::to_vec::<alloc::alloc::Global>",
            "<[mine::Entry]>::sort",
            "<u64>::pow",
        ] {
            assert_eq!(top(name).as_deref(), Some("append"), "{name}");
        }
        for name in ["<[u8] as mine::Codec>::decode", "<dyn mine::Codec>::decode"] {
            assert_eq!(top(name).as_deref(), Some("decode append"), "{name}");
        }
    }

    #[test]
    fn a_crash_of_vopr_itself_has_no_cause() {
        assert_eq!(top_of(&[("sim::world::World<S>::step", ""), ("engine::systems::Engine::run", "")], false), None);
        assert_eq!(rule(b"", Path::new("vopr")), None);
    }

    #[test]
    fn a_recursion_has_one_cause_wherever_the_stack_ends() {
        let cycle = [("walk", ""), ("visit", "")].repeat(10);
        assert_eq!(top_of(&cycle, true).as_deref(), Some("visit walk"));
        assert_eq!(top_of(&[&[("leaf", "")], &cycle[1..]].concat(), true), top_of(&cycle, true));
    }
}
