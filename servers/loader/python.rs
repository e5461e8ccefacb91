//! A trace function for `CPython`, by which vopr holds a thread at a line. The thread gives up the interpreter's lock
//! meanwhile, which no breakpoint could make it do. This code runs as a part of the program, on its stack.
//!
//! A trace function in Python would not do: up to 3.10, the interpreter writes stale values back to the variables of a
//! closure after one has slept.

use core::arch::asm;
use core::ffi::CStr;
use core::mem::transmute;

use super::protocol::python::{Api, FUNCTIONS, RESUME_AT, STAMPS, answer, question};

/// The events `PyTrace_LINE`, `PyTrace_RETURN` and `PyTrace_C_RETURN`.
const LINE: i32 = 2;
const RETURN: i32 = 3;
const C_RETURN: i32 = 6;
/// The place of `f_code` in a frame, before 3.9 got a function for it.
const CODE_IN_FRAME: u64 = 32;
/// After so many events a process runs at full speed again, and vopr can recognize a thread that spins.
const EVENTS_MAX: u64 = 8_000_000;
const MUTED_BITS: u32 = 15;

type Function = unsafe extern "C" fn(u64, u64, u64, u64) -> u64;

/// A function or a line of which vopr does not want to hear, so many times and while the stamp is current.
#[derive(Clone, Copy)]
struct Muted {
    key: u64,
    stamp: u64,
    times: u64,
}

static mut MUTED: [Muted; 1 << MUTED_BITS] = [Muted { key: 0, stamp: 0, times: 0 }; 1 << MUTED_BITS];
static mut EVENTS: u64 = 0;

fn word(address: u64) -> u64 {
    // SAFETY: the address is in the loader's memory, or in a live frame.
    unsafe { (address as *const u64).read_volatile() }
}

fn address_of(function: Api) -> u64 {
    word(FUNCTIONS + 8 * function as u64)
}

fn call(function: Api, first: u64, second: u64) -> u64 {
    // SAFETY: vopr has written the address of this function, which takes at most two words.
    unsafe { transmute::<u64, Function>(address_of(function))(first, second, 0, 0) }
}

fn ask(question: u64, [first, second, third, fourth, fifth]: [u64; 5]) -> [u64; 3] {
    let (kind, stamp, times);
    // SAFETY: vopr catches the trap, and changes only these three registers.
    unsafe {
        asm!("int3", inout("rax") question => kind, inout("rdi") first => stamp, inout("rsi") second => times,
            in("rdx") third, in("rcx") fourth, in("r8") fifth);
    }
    [kind, stamp, times]
}

/// vopr sends a thread here from the entry of a function that needs the interpreter's lock.
#[unsafe(no_mangle)]
#[unsafe(link_section = ".python")]
unsafe extern "C" fn vopr_attach(first: u64, second: u64, third: u64, fourth: u64) -> u64 {
    let entry = word(RESUME_AT);
    if call(Api::IsInitialized, 0, 0) as i32 != 0 && call(Api::ErrorOccurred, 0, 0) == 0 {
        ask(question::ATTACHED, [0; 5]);
        call(Api::SetTrace, trace as *const () as u64, 0);
        call(Api::SetProfile, profile as *const () as u64, 0);
    }
    // SAFETY: the thread was about to enter it with these arguments.
    unsafe { transmute::<u64, Function>(entry)(first, second, third, fourth) }
}

/// Only the linker script refers to it otherwise.
#[used]
static KEPT: Function = vopr_attach;

extern "C" fn trace(_: u64, frame: u64, event: i32, _: u64) -> i32 {
    if event == LINE || event == RETURN {
        visit(frame, event);
    }
    0
}

/// The end of a built-in call lies in the middle of a line such as `d[k] = d.get(k) + 1`.
extern "C" fn profile(_: u64, frame: u64, event: i32, _: u64) -> i32 {
    if event == C_RETURN {
        visit(frame, event);
    }
    0
}

/// The entry that has this key, or else the one that it would replace.
fn entry_of(key: u64) -> *mut Muted {
    let first = (key.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> (64 - MUTED_BITS)) as usize;
    let at = |step: usize| (&raw mut MUTED).cast::<Muted>().wrapping_add(first ^ step);
    // SAFETY: the index has no more bits than the table.
    (0..8).map(at).find(|entry| unsafe { (**entry).key == key || (**entry).key == 0 }).unwrap_or(at(0))
}

fn is_muted(key: u64) -> bool {
    // SAFETY: one thread runs at a time, and the reference ends with this function.
    let entry = unsafe { &mut *entry_of(key) };
    let is_muted = entry.key == key && entry.times > 0 && (0..3).any(|it| word(STAMPS + 8 * it) == entry.stamp);
    entry.times -= u64::from(is_muted);
    is_muted
}

fn visit(frame: u64, event: i32) {
    // SAFETY: one thread runs at a time.
    let events = unsafe {
        EVENTS += 1;
        EVENTS
    };
    if events > EVENTS_MAX || word(STAMPS) == 0 {
        if event == LINE {
            call(Api::SetProfile, 0, 0);
            call(Api::SetTrace, 0, 0);
        }
        return;
    }
    let code = code_of(frame);
    if is_muted(code) {
        return;
    }
    let line = u64::from(call(Api::LineOfFrame, frame, 0) as u32);
    let point = code ^ line << 47 ^ event as u64;
    while !is_muted(point) {
        let [kind, stamp, times] = ask(question::LINE, [code, line, event as u64, 0, 0]);
        if kind == answer::DESCRIBE {
            describe(code);
            continue;
        }
        let key = if kind == answer::MUTE_FUNCTION { code } else { point };
        // SAFETY: the entry is in the table.
        unsafe { entry_of(key).write(Muted { key, stamp, times }) };
        if kind == answer::HOLD {
            let state = call(Api::SaveThread, 0, 0);
            ask(question::UNLOCKED, [code, line, 0, 0, 0]);
            call(Api::RestoreThread, state, 0);
        }
        break;
    }
}

fn code_of(frame: u64) -> u64 {
    if address_of(Api::CodeOfFrame) == 0 {
        return word(frame + CODE_IN_FRAME);
    }
    let code = call(Api::CodeOfFrame, frame, 0);
    call(Api::DecRef, code, 0);
    code
}

fn describe(code: u64) {
    // Its address stands for it from now on, so it must never be freed.
    call(Api::IncRef, code, 0);
    let field = |name: &CStr| call(Api::Attribute, code, name.as_ptr() as u64);
    let apply = |function, object| if object == 0 { 0 } else { call(function, object, 0) };
    let (name, file, flags, names) = (field(c"co_name"), field(c"co_filename"), field(c"co_flags"), field(c"co_names"));
    let (used, text) = (apply(Api::Repr, names), |object| apply(Api::Text, object));
    ask(question::FUNCTION, [code, text(name), text(file), text(used), apply(Api::Number, flags)]);
    call(Api::ClearError, 0, 0);
    for object in [name, file, flags, names, used] {
        apply(Api::DecRef, object);
    }
}
