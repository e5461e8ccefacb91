//! Lets a thread of vopr trap `rdtsc` and `cpuid`, as its nodes do.
//!
//! If only one side traps them, Linux rewrites two registers at each switch between vopr and a node. A hypervisor
//! intercepts both writes, and a round trip then costs 25 µs instead of 5. vopr itself rarely executes these
//! instructions, as when the C library reads the clock. A signal handler then carries them out.
#![allow(unsafe_code)]

use std::arch::x86_64::{__cpuid_count, __rdtscp, _rdtsc};
use std::cell::{Cell, UnsafeCell};
use std::ffi::{c_int, c_void};
use std::mem::MaybeUninit;
use std::ptr;
use std::sync::{Mutex, PoisonError};

use libc::{REG_RAX, REG_RBX, REG_RCX, REG_RDX, REG_RIP, SIGSEGV, sigaction, siginfo_t, stack_t, ucontext_t};

const ARCH_SET_CPUID: c_int = 0x1012;
/// The stack that Rust gives a thread for signals has room for one handler, but another one may read the clock.
const STACK_BYTES: usize = 128 << 10;

thread_local! {
    static IS_TRAPPING: Cell<bool> = const { Cell::new(false) };
}

/// The number of threads that trap. The handler is installed only while there is one, so that no handler that is
/// installed between two runs, such as libFuzzer's, passes faults back to it.
static THREADS: Mutex<usize> = Mutex::new(0);
static EARLIER: Earlier = Earlier(UnsafeCell::new(MaybeUninit::uninit()));

/// What `SIGSEGV` did before.
struct Earlier(UnsafeCell<MaybeUninit<sigaction>>);

// SAFETY: it is written only under the lock of `THREADS` and before the handler is installed, and read only after that.
unsafe impl Sync for Earlier {}

/// This thread traps until this is dropped.
pub(super) struct Trapping {
    earlier_stack: stack_t,
    _stack: Box<[MaybeUninit<u8>]>,
}

impl Trapping {
    /// `None` if the thread traps already.
    pub(super) fn begin() -> Option<Trapping> {
        if IS_TRAPPING.get() {
            return None;
        }
        let mut memory = Box::new_uninit_slice(STACK_BYTES);
        let stack = stack_t { ss_sp: memory.as_mut_ptr().cast(), ss_flags: 0, ss_size: STACK_BYTES };
        let (mut earlier_stack, mut threads) = (stack, THREADS.lock().unwrap_or_else(PoisonError::into_inner));
        // SAFETY: all pointers are to live values, and `drop` takes the stack away before it is freed. Zeros are a valid
        // `sigaction`, and the handler has the type that SA_SIGINFO asks for.
        unsafe {
            if libc::sigaltstack(&raw const stack, &raw mut earlier_stack) != 0 {
                return None;
            }
            if *threads == 0 {
                let mut action: sigaction = std::mem::zeroed();
                action.sa_sigaction = at_fault as *const () as usize;
                action.sa_flags = libc::SA_SIGINFO | libc::SA_ONSTACK;
                // Another handler might read the clock, and no second `SIGSEGV` could be delivered.
                libc::sigfillset(&raw mut action.sa_mask);
                sigaction(SIGSEGV, ptr::null(), EARLIER.0.get().cast());
                sigaction(SIGSEGV, &raw const action, ptr::null_mut());
            }
        }
        *threads += 1;
        trap(true);
        Some(Trapping { earlier_stack, _stack: memory })
    }
}

impl Drop for Trapping {
    fn drop(&mut self) {
        trap(false);
        let mut threads = THREADS.lock().unwrap_or_else(PoisonError::into_inner);
        *threads -= 1;
        if *threads == 0 {
            restore_handler();
        }
        // SAFETY: this is the stack that the thread had. The raw pointer in it keeps `self` on that thread.
        unsafe { libc::sigaltstack(&raw const self.earlier_stack, ptr::null_mut()) };
    }
}

/// Starts a thread or a program. Either would inherit the trap of `rdtsc`, and outlive the handler or lack it.
pub(crate) fn untrapped<T>(start: impl FnOnce() -> T) -> T {
    if !IS_TRAPPING.get() {
        return start();
    }
    trap(false);
    let started = start();
    trap(true);
    started
}

/// A host that refuses one of the calls refuses it to the nodes, too.
fn trap(is_on: bool) {
    IS_TRAPPING.set(is_on);
    // SAFETY: neither call has pointers.
    unsafe {
        libc::prctl(libc::PR_SET_TSC, if is_on { libc::PR_TSC_SIGSEGV } else { libc::PR_TSC_ENABLE });
        libc::syscall(libc::SYS_arch_prctl, ARCH_SET_CPUID, u64::from(!is_on));
    }
}

fn restore_handler() {
    // SAFETY: `Trapping::begin` has filled it in.
    unsafe { sigaction(SIGSEGV, EARLIER.0.get().cast(), ptr::null_mut()) };
}

extern "C" fn at_fault(_: c_int, info: *mut siginfo_t, context: *mut c_void) {
    // SAFETY: Linux passes both, and they are valid until the handler returns. After a fault of protection, the bytes of
    // the instruction can be read, and each is read only if those before it say that there is one more.
    unsafe {
        let (source, errno) = ((*info).si_code, *libc::__errno_location());
        let registers = &mut (*context.cast::<ucontext_t>()).uc_mcontext.gregs;
        let byte = |at| *(registers[REG_RIP as usize] as *const u8).add(at);
        let kind = (source == libc::SI_KERNEL && IS_TRAPPING.get() && byte(0) == 0x0F).then(|| byte(1));
        let [a, c] = [REG_RAX, REG_RCX].map(|name| registers[name as usize] as u32);
        let of_clock = |ticks: u64, core| [Some(ticks as u32), None, core, Some((ticks >> 32) as u32)];
        let (values, length) = match kind {
            Some(0x31) => (of_clock(untrapped(|| _rdtsc()), None), 2),
            Some(0x01) if byte(2) == 0xF9 => {
                let mut core = 0;
                (of_clock(untrapped(|| __rdtscp(&raw mut core)), Some(core)), 3)
            }
            Some(0xA2) => {
                let it = untrapped(|| __cpuid_count(a, c));
                ([it.eax, it.ebx, it.ecx, it.edx].map(Some), 2)
            }
            _ => {
                // A fault happens again under the earlier handler. A signal that was sent has to be sent again.
                restore_handler();
                if source <= 0 {
                    libc::raise(SIGSEGV);
                }
                return;
            }
        };
        for (name, value) in [REG_RAX, REG_RBX, REG_RCX, REG_RDX].into_iter().zip(values) {
            if let Some(value) = value {
                registers[name as usize] = value.into();
            }
        }
        registers[REG_RIP as usize] += length;
        *libc::__errno_location() = errno;
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;
    use std::process::Command;
    use std::time::Instant;

    use super::*;

    fn traps_the_clock() -> bool {
        let mut mode: c_int = 0;
        // SAFETY: the call writes one `int`.
        unsafe { libc::prctl(libc::PR_GET_TSC, &raw mut mode) };
        mode == libc::PR_TSC_SIGSEGV
    }

    #[test]
    fn a_thread_that_traps_reads_the_clock_and_the_processor_and_passes_no_trap_on() {
        let (start, processor) = (Instant::now(), __cpuid_count(7, 0));
        let trapping = Trapping::begin();
        assert!(trapping.is_some() && Trapping::begin().is_none() && traps_the_clock());
        assert!(start.elapsed().as_secs() < 60 && __cpuid_count(7, 0) == processor);
        assert!(untrapped(|| Command::new("/bin/true").status()).unwrap().success());
        assert!(!untrapped(|| std::thread::spawn(traps_the_clock)).join().unwrap() && traps_the_clock());
        drop(trapping);
        assert!(!traps_the_clock());
    }

    #[test]
    fn another_fault_reaches_the_earlier_handler() {
        const IS_CHILD: &str = "VOPR_TEST_OVERFLOWS";
        fn recurse(depth: u64) -> u64 {
            if std::hint::black_box(depth) == 0 { 0 } else { std::hint::black_box(recurse(depth + 1)) + 1 }
        }
        if std::env::var_os(IS_CHILD).is_some() {
            let _trapping = Trapping::begin();
            recurse(1);
        }
        let mut child = Command::new(std::env::current_exe().unwrap());
        let ended = child.arg("another_fault_reaches_the_earlier_handler").env(IS_CHILD, "1").output().unwrap();
        assert_eq!(ended.status.signal(), Some(libc::SIGABRT));
        assert!(String::from_utf8_lossy(&ended.stderr).contains("has overflowed its stack"));
    }
}
