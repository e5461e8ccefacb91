//! `libvoidstar.so`, which the Antithesis SDKs load. It passes their events to vopr, and gets their random numbers from
//! the steps of the case (`src/kernel/steps.rs`).
#![cfg_attr(panic = "abort", no_std)]

const RANDOM: isize = 0x7680;
const EVENT: isize = 0x7681;
const INTERRUPTED: isize = -4;

#[unsafe(no_mangle)]
extern "C" fn fuzz_get_random() -> u64 {
    let mut number = 0;
    // SAFETY: vopr writes the eight bytes of a live local.
    while unsafe { syscall(RANDOM, &raw mut number as usize, 0) } == INTERRUPTED {}
    number
}

#[unsafe(no_mangle)]
extern "C" fn fuzz_getchar() -> i32 {
    (fuzz_get_random() & 0xFF) as i32
}

#[unsafe(no_mangle)]
extern "C" fn fuzz_json_data(text: usize, length: usize) {
    // SAFETY: vopr only reads there, and Linux checks the addresses.
    unsafe { syscall(EVENT, text, length) };
}

#[unsafe(no_mangle)]
extern "C" fn fuzz_flush() {}

/// The SDK for Go does not start without this function and the next.
#[unsafe(no_mangle)]
extern "C" fn init_coverage_module(_edges: usize, _symbols: usize) -> usize {
    0
}

/// Returns whether the edge is to be reported again.
#[unsafe(no_mangle)]
extern "C" fn notify_coverage(_edge: usize) -> bool {
    false
}

unsafe fn syscall(number: isize, first: usize, second: usize) -> isize {
    let result;
    // SAFETY: the caller vouches for the arguments; `syscall` overwrites only the registers that are named.
    unsafe {
        core::arch::asm!("syscall", inlateout("rax") number => result, in("rdi") first, in("rsi") second,
            lateout("rcx") _, lateout("r11") _, options(nostack));
    }
    result
}

#[cfg(panic = "abort")]
#[panic_handler]
fn panic(_: &core::panic::PanicInfo<'_>) -> ! {
    // SAFETY: the instruction ends the process.
    unsafe { core::arch::asm!("ud2", options(noreturn)) }
}
