//! Two functions that glibc's dynamic linker adds to each program of a node, because the simulated `/etc/ld.so.preload` names
//! this library. A program runs without them, too.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]
// As vopr-servers builds it. Cargo's profiles unwind, which needs the standard library.
#![cfg_attr(panic = "abort", no_std)]
#![allow(unsafe_code)]

// Cargo cannot build the loader and the library for the SDKs, but this lets rustfmt and clippy check them.
#[cfg(clippy)]
#[path = "../../loader/mod.rs"]
mod loader;
#[cfg(clippy)]
#[path = "../../voidstar.rs"]
mod voidstar;

/// The number of the call that says where the flags of a program's edges begin and end. No Linux has it.
const EDGES: usize = 0x7670;
const GETRANDOM: usize = 318;

/// Code that was compiled with LLVM's sancov pass calls this before `main`.
#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_bool_flag_init(start: usize, end: usize) {
    // SAFETY: vopr only reads there, and Linux checks the addresses.
    unsafe { syscall(EDGES, start, end) };
}

/// Replaces `std::random_device` of libstdc++, which would ask the processor.
#[unsafe(export_name = "_ZNSt13random_device9_M_getvalEv")]
extern "C" fn random_device(_this: usize) -> u32 {
    let mut number = 0;
    // SAFETY: vopr writes the four bytes of a live local.
    unsafe { syscall(GETRANDOM, &raw mut number as usize, 4) };
    number
}

unsafe fn syscall(number: usize, first: usize, second: usize) {
    // SAFETY: the caller vouches for the arguments; `syscall` overwrites only the registers that are named.
    unsafe {
        core::arch::asm!("syscall", inlateout("rax") number => _, in("rdi") first, in("rsi") second, in("rdx") 0,
            lateout("rcx") _, lateout("r11") _, options(nostack));
    }
}

#[cfg(panic = "abort")]
#[panic_handler]
fn panic(_: &core::panic::PanicInfo<'_>) -> ! {
    // SAFETY: the instruction ends the process.
    unsafe { core::arch::asm!("ud2", options(noreturn)) }
}
