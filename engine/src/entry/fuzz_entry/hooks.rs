//! What libFuzzer calls in a target of cargo-fuzz. `libfuzzer_sys::fuzz_target!` has the same, but cannot add a flag.
#![allow(unsafe_code)]

use std::ffi::{CStr, c_char, c_int};
use std::path::PathBuf;
use std::sync::LazyLock;

use super::artifacts::{self, End};
use super::{Setup, merge, opening::Opening, pace, run, start, verdict, with_entry};
use crate::base::error::Error;
use crate::base::{exit, terminal};
use crate::search::counters;
use crate::search::ranking::head_file;
use crate::stored::by_system::system_folder;

// SAFETY: these are the signatures of the C library, and neither function has a condition on its argument.
unsafe extern "C" {
    safe fn atexit(handler: extern "C" fn()) -> c_int;
    safe fn _exit(code: c_int) -> !;
}

/// They come before those of the user, and of two flags the later one counts.
const FLAGS: [&CStr; 2] = [
    // The mutator chooses the inputs to change. Counting how rare their features are would take most of the time.
    c"-entropic=0",
    // The search keeps memory, so libFuzzer would look for a leak after most inputs. The sanitizer still does at the exit. OSS-Fuzz
    // and ClusterFuzzLite, whose builds have this variable, need the input that leaks.
    if option_env!("FUZZING_ENGINE").is_some() { c"-detect_leaks=1" } else { c"-detect_leaks=0" },
];

/// The file into which `cargo fuzz fmt` wants an input printed instead of run.
static PRINT_TO: LazyLock<Option<PathBuf>> =
    LazyLock::new(|| std::env::var_os(artifacts::PRINT_VARIABLE).map(PathBuf::from));

/// Whether libFuzzer minimizes a corpus, as in `cargo fuzz cmin`. It then needs the edges of each input alone.
static IS_MERGING: LazyLock<bool> =
    LazyLock::new(|| std::env::args_os().any(|argument| argument.as_encoded_bytes().starts_with(b"-merge_inner=")));

/// `LLVMFuzzerInitialize`: prepares the target and its seeds, and adds vopr's flags. At an error, it ends the process.
///
/// # Safety
/// The pointers are to the arguments of a C `main`, and may be written.
pub unsafe fn initialize(target: &str, setup: Setup, count: *mut c_int, arguments: *mut *mut *const c_char) {
    // libFuzzer tells crashes apart by their stacks, so a panic must not unwind. Those of replicas do not get here.
    let print = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        print(panic);
        std::process::abort();
    }));
    start(target, setup);
    let opening = Opening::of(target, std::env::args_os());
    or_exit(opening.and_then(|opening| with_entry(target, |entry| entry.opening = opening)));
    let mut flags = FLAGS.to_vec();
    let head = or_exit(with_entry(target, |entry| head_file(&system_folder(&entry.settings.directory), target)));
    if or_exit(pace::begin(&head)) {
        // libFuzzer would take the skipped inputs for those of another process, and run them after all.
        flags.push(c"-reload=0");
    } else if std::env::args_os().any(|argument| argument == "-merge=1") {
        // Otherwise, each input would stay that has one feature more than all shorter ones. A merge with a limit goes
        // without this, since it takes time in proportion to the square of the number of inputs.
        flags.push(c"-set_cover_merge=1");
    }
    // libFuzzer has no hook for the end of its runs.
    atexit(conclude_at_exit);
    // SAFETY: the caller's promise: there are so many pointers, the program's name first, and then a null pointer.
    unsafe {
        let mut all = std::slice::from_raw_parts(*arguments, *count as usize + 1).to_vec();
        all.splice(1..1, flags.iter().copied().map(CStr::as_ptr));
        *count += flags.len() as c_int;
        // libFuzzer keeps the pointer on its stack, where the leak sanitizer finds it.
        *arguments = all.leak().as_mut_ptr();
    }
}

/// Runs an input, or prints it. Returns what `LLVMFuzzerTestOneInput` does: -1 keeps an input out of the corpus.
pub fn test_input(target: &str, input: &[u8]) -> i32 {
    let Some(file) = &*PRINT_TO else {
        let is_skipped = !pace::admits(input);
        if is_skipped && !*IS_MERGING {
            return -1;
        } else if is_skipped {
            // A merge drops each input without a feature of its own, and nobody knows what this one reaches.
            counters::publish_unique();
        } else if *IS_MERGING {
            merge(target, input);
        } else if run(target, input) {
            conclude(false);
        } else {
            return -1;
        }
        return 0;
    };
    let mut plan = or_exit(with_entry(target, |entry| entry.plan(input)));
    let end = or_exit(artifacts::end_at_printed().map_err(|error| Error::Internal(format!("no replay: {error}"))));
    if end != End::Passes {
        plan = format!("{plan}\n{}", or_exit(with_entry(target, |entry| entry.save(input, &end))));
    }
    or_exit(std::fs::write(file, plan + "\n").map_err(|error| Error::io("write", file, &error, "make room for it")));
    -1
}

extern "C" fn conclude_at_exit() {
    pace::end();
    conclude(true);
}

/// Ends the process with a failure if its runs prove nothing. libFuzzer would take a plain `exit` for a crash at the
/// last input, and would start a merge again.
fn conclude(is_end: bool) {
    if verdict::conclude(is_end) && !*IS_MERGING {
        _exit(exit::VIOLATION.into());
    }
}

fn or_exit<T>(result: Result<T, Error>) -> T {
    result.unwrap_or_else(|error| {
        terminal::tell_error(&error);
        std::process::exit(error.exit_code().into())
    })
}
