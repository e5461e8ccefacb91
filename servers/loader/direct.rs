//! Leaving a thread by a jump from a rewritten call site. Its context is then as if `syscall` had raised a signal.

use core::arch::global_asm;

use super::linux::call;
use super::protocol::register::{RAX, RIP};
use super::protocol::{Context, STUB_BYTES, STUBS_MAX};
use super::{STACK, STACK_BYTES, switch, threads};

// `syscall` overwrites `rcx` and `r11`, so these two are free. Nothing here may touch the thread's stack, or change a flag
// before `pushfq`.
global_asm!(
    ".pushsection .stubs, \"ax\"",
    "jmp 2f",
    ".org {room}, 0xCC",
    "2: mov r11, [rip + {running}]",
    "mov [r11], r8; mov [r11 + 8], r9; mov [r11 + 16], r10",
    "mov [r11 + 32], r12; mov [r11 + 40], r13; mov [r11 + 48], r14; mov [r11 + 56], r15",
    "mov [r11 + 64], rdi; mov [r11 + 72], rsi; mov [r11 + 80], rbp; mov [r11 + 88], rbx; mov [r11 + 96], rdx",
    "mov [r11 + 104], rax; mov [r11 + 112], rcx; mov [r11 + 120], rsp; mov [r11 + 128], rcx",
    "lea rsp, [rip + {stack} + {bytes}]",
    "pushfq; pop rax; mov [r11 + 24], rax; mov [r11 + 136], rax; cld",
    "mov eax, {features}; xor edx, edx; xsave64 [r11 + 256]",
    "mov rdi, r11; call {on_jump}",
    ".popsection",
    room = const STUBS_MAX * STUB_BYTES,
    running = sym switch::RUNNING,
    stack = sym STACK,
    bytes = const STACK_BYTES,
    features = const switch::FEATURES,
    on_jump = sym on_jump,
);

unsafe extern "C" fn on_jump(context: *mut Context) -> ! {
    // SAFETY: only the running thread's context is referenced.
    let registers = unsafe { &mut (*context).registers };
    switch::leave(registers);
    // Linux reads only the lower half of the number.
    let number = i64::from(registers[RAX] as i32) as u64;
    // The seccomp filter may pass these on to Linux, so they go back to the two bytes of `syscall`.
    if matches!(number, call::MPROTECT | call::MADVISE) {
        registers[RIP] -= 2;
        switch::enter(threads::current());
    }
    threads::on_call(number)
}
