//! Leaving a thread of the program by a signal, and entering one again.

use core::arch::{asm, naked_asm};
use core::sync::atomic::{AtomicBool, AtomicPtr, AtomicU64, Ordering::SeqCst};

use super::linux::{call, exit, must, return_from_signal, syscall};
use super::protocol::register::{EXCEPTION, FLAGS, FS, GS, RAX, RCX, RDX, RIP};
use super::protocol::{CONTEXTS, Context, EXTENDED_BYTES, LOADER, TRAP_FLAG, failure, report};
use super::{clocks, obey, processor, send, threads};

const SIGTRAP: i32 = 5;
const SIGSEGV: i32 = 11;
const SIGPROF: i32 = 27;
const SIGSYS: i32 = 31;
/// SIGILL, SIGBUS and SIGFPE are the others.
const CAUGHT: [i32; 6] = [4, SIGTRAP, 7, 8, SIGSEGV, SIGSYS];
/// The code of a general protection fault.
const SI_KERNEL: i32 = 0x80;

/// The state of x87, SSE, AVX, MPX, AVX-512 and APX, as far as the processor has them.
pub const FEATURES: u32 = 0x8_00FF;

/// The context of the thread that was entered last.
pub static RUNNING: AtomicPtr<Context> = AtomicPtr::new(core::ptr::null_mut());
/// Whether a thread of the program is running, as opposed to the loader.
static IN_PROGRAM: AtomicBool = AtomicBool::new(false);
/// Whether that thread runs only one instruction.
static IS_STEPPING: AtomicBool = AtomicBool::new(false);
/// The last processor exception that was no trap. Linux repeats the last one in each frame, where a signal handler of the program
/// would find that of a breakpoint.
static LAST_EXCEPTION: [AtomicU64; 3] = [const { AtomicU64::new(0) }; 3];

/// The start of a `siginfo_t`.
#[repr(C)]
struct Info {
    signal: i32,
    error: i32,
    code: i32,
    address: u64,
    call: i32,
    architecture: u32,
}

/// The start of a `ucontext_t`.
#[repr(C)]
struct Frame {
    header: [u64; 5],
    registers: [u64; 23],
    extended: *const u8,
}

pub fn context(slot: usize) -> *mut Context {
    (CONTEXTS as *mut Context).wrapping_add(slot)
}

pub fn catch_signals(stack: u64, bytes: u64) {
    // SA_SIGINFO, SA_RESTORER, SA_ONSTACK, SA_RESTART and SA_NODEFER. No signal is ever blocked, so `trap` need not return.
    const OPTIONS: u64 = 0x5C00_0004;
    let traps = CAUGHT.into_iter().map(|signal| (signal, trap as *const ()));
    // SAFETY: all pointers are to live locals, and the stack is a static.
    unsafe {
        must(syscall(call::SIGALTSTACK, [[stack, 0, bytes].as_ptr() as u64]), failure::SET_UP);
        for (signal, handler) in traps.chain([(SIGPROF, tick as *const ())]) {
            let action = [handler as u64, OPTIONS, return_from_signal as *const () as u64, 0];
            must(syscall(call::SIGACTION, [signal as u64, action.as_ptr() as u64, 0, 8]), failure::SET_UP);
        }
        // SIG_SETMASK.
        must(syscall(call::SIGPROCMASK, [2, [0_u64].as_ptr() as u64, 0, 8]), failure::SET_UP);
    }
}

unsafe extern "C" fn tick(_: i32, _: &Info, frame: &Frame) {
    if LOADER.contains(&frame.registers[RIP]) || IS_STEPPING.load(SeqCst) {
        return;
    }
    // SAFETY: only the running thread's context is referenced, and Linux has written the frame.
    unsafe { save(frame, &mut *context(threads::current())) };
    send([report::BUSY, threads::current() as u64, 0], &[]);
    obey();
}

/// Runs one instruction of the current thread.
pub fn step() -> ! {
    IS_STEPPING.store(true, SeqCst);
    // SAFETY: the slot is in the table.
    unsafe { (*context(threads::current())).registers[FLAGS] |= TRAP_FLAG };
    enter(threads::current())
}

unsafe extern "C" fn trap(signal: i32, info: &Info, frame: &Frame) -> ! {
    // A process has sent it, so it comes from outside of the run.
    if info.code <= 0 {
        exit(failure::SIGNAL);
    }
    let has_stepped = IS_STEPPING.swap(false, SeqCst);
    if signal != SIGSYS && signal != SIGTRAP && !has_stepped {
        LAST_EXCEPTION.iter().zip(EXCEPTION).for_each(|(last, place)| last.store(frame.registers[place], SeqCst));
    }
    // The loader has followed a bad pointer in a call's arguments. vopr will answer with EFAULT.
    if !IN_PROGRAM.load(SeqCst) {
        threads::ask_vopr();
    }
    // SAFETY: only the running thread's context is referenced, and Linux has written the frame.
    let registers = unsafe { save(frame, &mut *context(threads::current())) };
    if has_stepped {
        registers[FLAGS] &= !TRAP_FLAG;
        send([report::DONE, signal as u64, info.address], &[]);
        obey();
    }
    if signal == SIGTRAP {
        // Only vopr knows whether it is one of its breakpoints.
        send([report::TRAP, threads::current() as u64 | (info.code as u64) << 32, info.address], &[]);
        obey();
    }
    if signal == SIGSYS {
        // A call through the interface for 32 bits gets a number that no call has.
        threads::on_call(if info.architecture == 0xC000_003E { i64::from(info.call) as u64 } else { u64::MAX });
    }
    // SAFETY: the processor has just fetched this instruction, and a byte is read only if those before it continue.
    let byte = |index: usize| unsafe { (registers[RIP] as *const u8).add(index).read_volatile() };
    let is_fetched = signal == SIGSEGV && info.code == SI_KERNEL && registers[RIP] >> 47 == 0;
    if is_fetched && byte(0) == 0x0F && byte(1) == 0xA2 {
        processor::answer(registers);
        enter(threads::current());
    }
    if is_fetched && byte(0) == 0x0F && (byte(1) == 0x31 || byte(1) == 0x01 && byte(2) == 0xF9) {
        // `rdtsc`, or `rdtscp`, which also returns the number of the processor.
        if byte(1) == 0x01 {
            (registers[RCX], registers[RIP]) = (0, registers[RIP] + 1);
        }
        let (ticks, is_reported) = clocks::ticks();
        (registers[RAX], registers[RDX], registers[RIP]) = (ticks & 0xFFFF_FFFF, ticks >> 32, registers[RIP] + 2);
        if is_reported {
            threads::on_fault(0, 0, 0);
        }
        enter(threads::current());
    }
    threads::on_fault(signal, info.code, info.address)
}

unsafe fn save<'a>(frame: &Frame, context: &'a mut Context) -> &'a mut [u64; 32] {
    context.registers[..23].copy_from_slice(&frame.registers);
    leave(&mut context.registers);
    // SAFETY: Linux describes its `xsave` area in bytes 464 to 511 of it: a magic number, and 16 bytes later the size.
    unsafe {
        let word = |offset: usize| frame.extended.add(offset).cast::<[u8; 4]>().read();
        let bytes = u32::from_le_bytes(word(480)) as usize;
        if word(464) != *b"SXPF" || bytes > EXTENDED_BYTES {
            exit(failure::PROCESSOR);
        }
        context.extended.as_mut_ptr().copy_from_nonoverlapping(frame.extended, bytes);
    }
    &mut context.registers
}

/// Notes that the loader is running, and completes the general registers of the thread.
pub fn leave(registers: &mut [u64; 32]) {
    IN_PROGRAM.store(false, SeqCst);
    LAST_EXCEPTION.iter().zip(EXCEPTION).for_each(|(last, place)| registers[place] = last.load(SeqCst));
    // SAFETY: `start` has checked that the processor has these instructions.
    unsafe { asm!("rdfsbase {}", "rdgsbase {}", out(reg) registers[FS], out(reg) registers[GS]) };
}

/// Runs the thread of a slot until its next signal or system call.
pub fn enter(slot: usize) -> ! {
    IN_PROGRAM.store(true, SeqCst);
    RUNNING.store(context(slot), SeqCst);
    // SAFETY: the loader never comes back to its stack.
    unsafe { load(context(slot)) }
}

#[unsafe(naked)]
unsafe extern "C" fn load(context: *const Context) -> ! {
    naked_asm!(
        "mov eax, {features}; xor edx, edx; xrstor64 [rdi + 256]",
        "mov rax, [rdi + 8 * {fs}]; wrfsbase rax; mov rax, [rdi + 8 * {gs}]; wrgsbase rax",
        // `iretq` sets the stack, the flags and the instruction pointer at once, without touching the thread's stack.
        "push 0x2B; push [rdi + 120]; push [rdi + 136]; push 0x33; push [rdi + 128]",
        "mov r8, [rdi]; mov r9, [rdi + 8]; mov r10, [rdi + 16]; mov r11, [rdi + 24]",
        "mov r12, [rdi + 32]; mov r13, [rdi + 40]; mov r14, [rdi + 48]; mov r15, [rdi + 56]",
        "mov rsi, [rdi + 72]; mov rbp, [rdi + 80]; mov rbx, [rdi + 88]; mov rdx, [rdi + 96]",
        "mov rax, [rdi + 104]; mov rcx, [rdi + 112]; mov rdi, [rdi + 64]",
        "iretq",
        features = const FEATURES,
        fs = const FS,
        gs = const GS,
    )
}
