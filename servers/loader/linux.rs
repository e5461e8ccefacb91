//! The loader's own system calls, and the seccomp filter that lets no others reach Linux.

use core::arch::{asm, global_asm};

use super::protocol::failure;

pub mod call {
    pub const READ: u64 = 0;
    pub const CLOSE: u64 = 3;
    pub const MMAP: u64 = 9;
    pub const MPROTECT: u64 = 10;
    pub const MUNMAP: u64 = 11;
    pub const SIGACTION: u64 = 13;
    pub const SIGPROCMASK: u64 = 14;
    pub const SIGRETURN: u64 = 15;
    pub const WRITEV: u64 = 20;
    pub const MREMAP: u64 = 25;
    pub const MADVISE: u64 = 28;
    pub const DUP2: u64 = 33;
    pub const NANOSLEEP: u64 = 35;
    pub const SETITIMER: u64 = 38;
    pub const RECVMSG: u64 = 47;
    pub const CLONE: u64 = 56;
    pub const SIGALTSTACK: u64 = 131;
    pub const PRCTL: u64 = 157;
    pub const ARCH_PRCTL: u64 = 158;
    pub const SETRLIMIT: u64 = 160;
    pub const FUTEX: u64 = 202;
    pub const CLOCK_GETTIME: u64 = 228;
    pub const CLOCK_NANOSLEEP: u64 = 230;
    pub const EXIT_GROUP: u64 = 231;
    pub const EPOLL_WAIT: u64 = 232;
    pub const EPOLL_PWAIT: u64 = 281;
    pub const SECCOMP: u64 = 317;
}

/// What the loader still needs once the filter is installed. None of these opens a file or a socket.
const ALLOWED: [u64; 14] = {
    use call::{CLONE, CLOSE, DUP2, EXIT_GROUP, MADVISE, MMAP, MREMAP, MUNMAP, PRCTL, READ, RECVMSG, WRITEV};
    let (timer, sigreturn) = (call::SETITIMER, call::SIGRETURN);
    [READ, WRITEV, MMAP, MUNMAP, MREMAP, MADVISE, RECVMSG, CLOSE, CLONE, DUP2, PRCTL, timer, sigreturn, EXIT_GROUP]
};

// The filter knows the loader's calls by the address of this one instruction.
global_asm!(
    ".globl return_from_signal, real_syscall, after_real_syscall",
    "return_from_signal: mov eax, {sigreturn}",
    "real_syscall: syscall",
    "after_real_syscall: ret",
    sigreturn = const call::SIGRETURN,
);

unsafe extern "C" {
    pub fn return_from_signal();
    fn after_real_syscall();
}

/// Makes a real system call. The caller vouches for the arguments.
pub unsafe fn syscall<const N: usize>(number: u64, arguments: [u64; N]) -> i64 {
    let at = |index: usize| arguments.get(index).copied().unwrap_or(0);
    let result;
    // SAFETY: `syscall` overwrites only the registers that are named.
    unsafe {
        asm!("call real_syscall", inlateout("rax") number => result, in("rdi") at(0), in("rsi") at(1), in("rdx") at(2),
            in("r10") at(3), in("r8") at(4), in("r9") at(5), lateout("rcx") _, lateout("r11") _);
    }
    result
}

pub fn exit(code: u64) -> ! {
    loop {
        // SAFETY: the call has no pointers.
        unsafe { syscall(call::EXIT_GROUP, [code]) };
    }
}

/// Ends the process with this exit code if a call has failed.
pub fn must(result: i64, code: u64) {
    if result < 0 {
        exit(code);
    }
}

/// Takes one or two descriptors from the socket.
pub fn receive_descriptors<const N: usize>() -> [u64; N] {
    let (mut byte, mut rights) = (0_u8, [0_u64; 3]);
    let part = [&raw mut byte as u64, 1];
    let mut message = [0, 0, part.as_ptr() as u64, 1, rights.as_mut_ptr() as u64, size_of_val(&rights) as u64, 0];
    // SAFETY: `message` is a `msghdr` that points to live locals.
    must(unsafe { syscall(call::RECVMSG, [2, message.as_mut_ptr() as u64]) }, failure::SET_UP);
    // The length in the `cmsghdr` says how many have arrived.
    if rights[0] != 16 + 4 * N as u64 {
        exit(failure::SET_UP);
    }
    core::array::from_fn(|index| rights[2] >> (32 * index) & 0xFFFF_FFFF)
}

/// Every call raises SIGSYS, except those of the loader, `mprotect`, and `madvise` with `MADV_DONTNEED`.
pub fn install_filter() {
    const LOAD: u64 = 0x20;
    const EQUALS: u64 = 0x15;
    const RETURN: u64 = 0x06;
    // The offsets in `seccomp_data`.
    const NUMBER: u64 = 0;
    const ARCHITECTURE: u64 = 4;
    const ADDRESS: u64 = 8;
    const THIRD_ARGUMENT: u64 = 32;
    // The places of the last two steps.
    const TRAP: usize = 12 + ALLOWED.len();
    const ALLOW: usize = TRAP + 1;

    let load = |offset: u64| LOAD | offset << 32;
    // A jump counts the steps that it skips.
    let jump = |place: usize, value: u64, yes: usize, no: usize| {
        EQUALS | ((yes - place - 1) as u64) << 16 | ((no - place - 1) as u64) << 24 | value << 32
    };
    let mut program = [0; ALLOW + 1];
    program[..12].copy_from_slice(&[
        load(ARCHITECTURE),
        jump(1, 0xC000_003E, 2, TRAP),
        load(NUMBER),
        jump(3, call::MPROTECT, ALLOW, 4),
        jump(4, call::MADVISE, 5, 7),
        load(THIRD_ARGUMENT),
        jump(6, 4, ALLOW, 7),
        load(ADDRESS),
        jump(8, after_real_syscall as *const () as u64, 9, TRAP),
        load(ADDRESS + 4),
        jump(10, 0, 11, TRAP),
        load(NUMBER),
    ]);
    for (place, number) in (12..).zip(ALLOWED) {
        program[place] = jump(place, number, ALLOW, place + 1);
    }
    (program[TRAP], program[ALLOW]) = (RETURN | 0x0003_0000 << 32, RETURN | 0x7FFF_0000 << 32);
    let header = [program.len() as u64, program.as_ptr() as u64];
    // SAFETY: `header` is a `sock_fprog` that points to `program`.
    unsafe {
        // PR_SET_NO_NEW_PRIVS, then SECCOMP_SET_MODE_FILTER with SECCOMP_FILTER_FLAG_SPEC_ALLOW.
        must(syscall(call::PRCTL, [38, 1]), failure::SECCOMP);
        must(syscall(call::SECCOMP, [1, 4, header.as_ptr() as u64]), failure::SECCOMP);
    }
}
