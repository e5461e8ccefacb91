//! The loader: the small static program that each process of a node really is. vopr maps the user's program into it.
//!
//! It has one real thread, which runs all threads of the program in turn. A seccomp filter turns each system call of the
//! program into a signal, and Linux does the same for `rdtsc`. The handler saves the thread's registers, answers the call
//! itself (`threads.rs`) or reports it to vopr, and loads the registers of the next thread. Frequent calls of some programs
//! come without a signal (`direct.rs`).
//!
//! `build.rs` compiles it without a C library. All of it is unsafe by nature. It confines honest programs, and is no defence
//! against hostile ones.
#![cfg_attr(not(clippy), no_std, no_main)]
#![allow(unsafe_code)]

mod clocks;
mod direct;
mod linux;
mod processor;
#[allow(dead_code, reason = "some of it is for vopr")]
#[path = "../src/process/protocol.rs"]
mod protocol;
mod python;
mod switch;
mod threads;

use core::arch::global_asm;
use core::ffi::CStr;
use core::sync::atomic::{AtomicBool, Ordering::Relaxed};

use self::linux::{call, exit, must, syscall};
use self::protocol::{BUSY_MILLISECONDS, Header, Order, RawEvent, Turn, failure, order, report};

const ORDERS: u64 = 0;
const REPORTS: u64 = 1;
const STACK_BYTES: usize = 128 << 10;

/// The names of the process. vopr's memory limit leaves out a copy that has never run.
const NODE: &CStr = c"vopr-node";
const COPY: &CStr = c"vopr-copy";
static IS_COPY: AtomicBool = AtomicBool::new(false);

/// The loader starts on this stack, and Linux delivers all signals on it. Nothing on it outlives the switch to a thread.
static mut STACK: [u128; STACK_BYTES / 16] = [0; STACK_BYTES / 16];

global_asm!(
    ".globl _start",
    "_start:",
    "mov rdi, rsp",
    "lea rsp, [rip + {stack} + {bytes}]",
    "call {start}",
    stack = sym STACK,
    bytes = const STACK_BYTES,
    start = sym start,
);

unsafe extern "C" fn start(arguments: *const u64) -> ! {
    // SAFETY: Linux passes one argument and no environment, so the auxiliary vector begins at the fifth word.
    unsafe {
        let entries = (0..).map(|index| arguments.add(4 + 2 * index).cast::<[u64; 2]>().read());
        // AT_HWCAP2 with HWCAP2_FSGSBASE.
        if !entries.take_while(|[key, _]| *key != 0).any(|[key, value]| key == 26 && value & 2 != 0) {
            exit(failure::PROCESSOR);
        }
    }
    // RLIMIT_CORE: a limit of one byte also stops dumps to a program.
    let limit = [1_u64; 2];
    // SAFETY: the pointer is to a live local.
    unsafe { syscall(call::SETRLIMIT, [4, limit.as_ptr() as u64]) };
    set_name(NODE);
    switch::catch_signals(&raw mut STACK as u64, STACK_BYTES as u64);
    // SAFETY: PR_SET_TSC with PR_TSC_SIGSEGV has no pointers.
    must(unsafe { syscall(call::PRCTL, [26, 2]) }, failure::TICKS);
    processor::hide();
    linux::install_filter();
    attach();
    done(0, &[]);
    obey()
}

fn set_name(name: &CStr) {
    // SAFETY: PR_SET_NAME reads a string that ends with a zero.
    unsafe { syscall(call::PRCTL, [15, name.as_ptr() as u64]) };
}

/// Sets up what a copy of the process does not inherit.
fn attach() {
    let period = [0, BUSY_MILLISECONDS * 1000, 0, BUSY_MILLISECONDS * 1000];
    // SAFETY: the only pointer is to a live local.
    unsafe {
        // PR_SET_PDEATHSIG with SIGKILL. If vopr is gone already, reading the next order fails.
        must(syscall(call::PRCTL, [1, 9]), failure::SET_UP);
        // ITIMER_PROF.
        must(syscall(call::SETITIMER, [2, period.as_ptr() as u64]), failure::SET_UP);
    }
}

fn send(header: Header, events: &[RawEvent]) {
    let parts =
        [header.as_ptr() as u64, size_of::<Header>() as u64, events.as_ptr() as u64, size_of_val(events) as u64];
    // SAFETY: both parts are live.
    must(unsafe { syscall(call::WRITEV, [REPORTS, parts.as_ptr() as u64, 2]) }, failure::SET_UP);
}

fn done(value: u64, events: &[RawEvent]) {
    send([report::DONE, value, events.len() as u64], events);
}

/// Carries out orders until one of them resumes a thread.
fn obey() -> ! {
    loop {
        let mut order = Order::default();
        // SAFETY: the buffer is a live local.
        if unsafe { syscall(call::READ, [ORDERS, order.as_mut_ptr() as u64, size_of::<Order>() as u64]) } <= 0 {
            exit(failure::SET_UP);
        }
        let [kind, number, first, second, third, fourth, fifth, sixth, ..] = order;
        // SAFETY: vopr orders only calls about the program's memory, and keeps them away from the loader's.
        let result = unsafe {
            match kind {
                order::RUN => {
                    if IS_COPY.swap(false, Relaxed) {
                        set_name(NODE);
                    }
                    threads::begin(Turn::decode(order))
                }
                order::MAP_FILE => {
                    let [file] = linux::receive_descriptors();
                    let result = syscall(number, [first, second, third, fourth, file, sixth]);
                    syscall(call::CLOSE, [file]);
                    result
                }
                order::GO_ON => switch::enter(threads::current()),
                order::END_TURN => threads::end_turn(),
                order::STEP => switch::step(),
                order::FORK => fork(),
                order::EXECUTE => syscall(number, [first, second, third, fourth, fifth, sixth]),
                _ => exit(failure::SET_UP),
            }
        };
        done(result as u64, &[]);
    }
}

/// Returns in both processes, each of which then reports to its own pipe.
fn fork() -> i64 {
    let [orders, reports] = linux::receive_descriptors();
    // SAFETY: no call has a pointer, and the process has one thread.
    unsafe {
        // CLONE_PARENT makes the copy a child of vopr, which can then read its memory and reap it.
        let child = syscall(call::CLONE, [0x8000]);
        if child == 0 {
            must(syscall(call::DUP2, [orders, ORDERS]), failure::SET_UP);
            must(syscall(call::DUP2, [reports, REPORTS]), failure::SET_UP);
            attach();
            set_name(COPY);
            IS_COPY.store(true, Relaxed);
        }
        syscall(call::CLOSE, [orders]);
        syscall(call::CLOSE, [reports]);
        child
    }
}

// The compiler calls these two functions of the C library.
#[cfg(not(clippy))]
global_asm!(
    ".globl memcpy, memset",
    "memcpy: mov rax, rdi; mov rcx, rdx; rep movsb; ret",
    "memset: mov r8, rdi; mov eax, esi; mov rcx, rdx; rep stosb; mov rax, r8; ret",
);

#[cfg(not(clippy))]
#[panic_handler]
fn panic(_: &core::panic::PanicInfo<'_>) -> ! {
    exit(failure::SET_UP)
}
