//! What vopr and the loader (`loader/`) agree on: the layout of the loader's memory, and the messages between the two.
//!
//! The loader reads orders from descriptor 0 and writes reports to descriptor 1. Descriptor 2 is a socket through which it
//! receives the descriptors that an order needs. Messages are arrays of words, so both sides read them without unsafe code.

/// The loader's memory, as in `loader/layout.ld`. It begins with the vDSO.
pub(crate) const LOADER: core::ops::Range<u64> = 0x7000_0000..0x7200_0000;
/// Room for the code to which rewritten call sites jump (`call_sites.rs`). The first stub is the loader's own. It takes the
/// place of `syscall`, and expects the address behind that instruction in `rcx`.
pub(super) const STUBS: u64 = 0x7000_1000;
pub(super) const STUB_BYTES: u64 = 16;
pub(super) const STUBS_MAX: u64 = 64;
/// The most threads of a process at one time. Each has a slot, which is its index in the two tables below.
pub(crate) const SLOTS: usize = 4096;
/// The address of a table with a [`Waiter`] for each slot.
pub(super) const WAITERS: u64 = 0x70F0_0000;
/// The address of a byte that is set when the program reads the wall clock with a finer resolution than seconds.
pub(super) const HAS_READ_WALL_CLOCK: u64 = 0x70FF_0000;
/// The address of a table with a [`Context`] for each slot.
pub(super) const CONTEXTS: u64 = 0x7100_0000;
/// The most events in one report, which then fits into an atomic write to a pipe.
pub(super) const EVENTS_MAX: usize = 56;
/// The bytes that are kept for the `xsave` area of a thread.
pub(crate) const EXTENDED_BYTES: usize = 3840;
/// The milliseconds of processor time after which a running program is reported as [`report::BUSY`].
pub(crate) const BUSY_MILLISECONDS: u64 = 10;
/// With this flag, the processor traps after each instruction.
pub(super) const TRAP_FLAG: u64 = 0x100;
/// A thread's turn ends at one in so many system calls.
pub(crate) const TURN_CALLS: u64 = 8;

/// Whether no other thread runs before this call returns: `mmap`, `munmap`, `brk`, `rt_sigprocmask`, `mremap` and `madvise`.
///
/// Allocators and garbage collectors make these calls while other threads may spin for them without any system call. It takes
/// milliseconds to find such a thread.
pub(crate) fn keeps_turn(call: u64) -> bool {
    matches!(call, 9 | 11 | 12 | 14 | 25 | 28)
}

/// The registers of a thread that is not running.
#[derive(Clone)]
#[repr(C, align(64))]
pub(crate) struct Context {
    /// Indexed by the constants of [`register`].
    pub registers: [u64; 32],
    pub extended: [u8; EXTENDED_BYTES],
}

/// The first 23 registers are those of Linux's `sigcontext`.
pub(crate) mod register {
    pub(crate) const R8: usize = 0;
    pub(crate) const R9: usize = 1;
    pub(crate) const R10: usize = 2;
    pub(crate) const RDI: usize = 8;
    pub(crate) const RSI: usize = 9;
    pub(crate) const RBX: usize = 11;
    pub(crate) const RDX: usize = 12;
    pub(crate) const RAX: usize = 13;
    pub(crate) const RCX: usize = 14;
    pub(crate) const RSP: usize = 15;
    pub(crate) const RIP: usize = 16;
    pub(crate) const FLAGS: usize = 17;
    /// The error code, the number and the address of the last processor exception.
    pub(crate) const EXCEPTION: [usize; 3] = [19, 20, 22];
    pub(crate) const FS: usize = 23;
    pub(crate) const GS: usize = 24;
}

/// What the loader knows about a waiting thread. All zeros mean that only vopr can resume the thread.
#[derive(Clone, Copy, Default)]
#[repr(C)]
pub(super) struct Waiter {
    /// The time of the monotonic clock from which the thread may run, plus one. Zero if the loader must not run it.
    pub due: u64,
    /// What its call returns then.
    pub result: i64,
    /// The private futex that it waits for, if `bits` is not zero.
    pub address: u64,
    pub bits: u64,
}

/// An order is its kind and its operands.
pub(super) type Order = [u64; 11];

pub(super) mod order {
    /// Runs threads. The operands are a [`super::Turn`].
    pub(crate) const RUN: u64 = 0;
    /// Makes a real system call. The operands are its number and its arguments.
    pub(crate) const EXECUTE: u64 = 1;
    /// The same for `mmap`, with a descriptor from the socket.
    pub(crate) const MAP_FILE: u64 = 2;
    /// Copies the process. The copy takes its two pipes from the socket.
    pub(crate) const FORK: u64 = 3;
    /// After [`super::report::TRAP`]: the thread goes on with the registers of its context.
    pub(crate) const GO_ON: u64 = 4;
    /// After that report: the turn ends, and only vopr resumes the thread.
    pub(crate) const END_TURN: u64 = 5;
    /// After [`super::report::BUSY`]: the thread runs one instruction. The report has the signal that ends it, and the signal's
    /// address.
    pub(crate) const STEP: u64 = 6;
}

/// The operands of [`order::RUN`].
#[derive(Clone, Copy)]
pub(crate) struct Turn {
    /// The thread to resume.
    pub slot: usize,
    /// The result of its system call. Without one, its registers stay as they are.
    pub result: Option<i64>,
    /// The monotonic clock and the wall clock.
    pub clocks: [u64; 2],
    /// How often the machine's clocks have been read. Each reading adds a nanosecond.
    pub readings: u64,
    /// What the processor's clock shows when the monotonic clock is zero.
    pub ticks_offset: u64,
    /// The seed of the loader's choices in this turn.
    pub seed: u64,
    /// How many slots may be in use.
    pub slots: usize,
    /// Whether the loader may switch to other threads by itself.
    pub may_switch: bool,
    /// The descriptor of an epoll that has no events.
    pub quiet_epoll: Option<u32>,
}

impl Turn {
    pub(crate) fn encode(&self) -> Order {
        let Turn { slot, result, clocks: [monotonic, wall], readings, ticks_offset, seed, slots, .. } = *self;
        let flags = u64::from(result.is_some()) | u64::from(self.may_switch) << 1;
        let (result, epoll) = (result.unwrap_or(0) as u64, self.quiet_epoll.map_or(u64::MAX, u64::from));
        [order::RUN, slot as u64, flags, result, monotonic, wall, readings, ticks_offset, seed, slots as u64, epoll]
    }

    #[allow(dead_code, reason = "only the loader decodes")]
    pub(crate) fn decode(order: Order) -> Turn {
        let [_, slot, flags, result, monotonic, wall, readings, ticks_offset, seed, slots, epoll] = order;
        Turn {
            slot: slot as usize,
            result: (flags & 1 != 0).then_some(result as i64),
            clocks: [monotonic, wall],
            readings,
            ticks_offset,
            seed,
            slots: slots as usize,
            may_switch: flags & 2 != 0,
            quiet_epoll: u32::try_from(epoll).ok(),
        }
    }
}

/// A report begins with its kind, a value, and the number of events that follow.
pub(super) type Header = [u64; 3];

pub(super) mod report {
    /// An order is done. The value is its result, or after a turn the new number of readings.
    pub(crate) const DONE: u64 = 0;
    /// The thread whose slot is the value is still computing. The turn waits for an order, as after [`TRAP`].
    pub(crate) const BUSY: u64 = 1;
    /// A thread has got `SIGTRAP`, and the turn waits for an order. The value has the thread's slot in its lower half and the
    /// signal's code in the upper one. The signal's address takes the place of the number of events.
    pub(crate) const TRAP: u64 = 2;
}

/// The kind of an event plus 256 times the slot of its thread, a value, and a system call's number and arguments.
pub(super) type RawEvent = [u64; 9];

pub(super) mod event {
    /// The thread waits for vopr to answer its call.
    pub(crate) const CALL: u64 = 0;
    /// It sleeps or waits for a private futex. The value is its deadline, or `u64::MAX`.
    pub(crate) const PARKED: u64 = 1;
    /// The loader has answered its call with the value.
    pub(crate) const ANSWERED: u64 = 2;
    /// Another thread has woken its futex.
    pub(crate) const WOKEN: u64 = 3;
    /// It has returned from its call with the value, and runs.
    pub(crate) const RETURNED: u64 = 4;
    /// It has caused a fault. The value is the signal, and the first two arguments are its code and its address.
    pub(crate) const FAULT: u64 = 5;
}

/// The exit codes of a loader that cannot go on.
pub(super) mod failure {
    pub(crate) const SET_UP: u64 = 101;
    pub(crate) const SECCOMP: u64 = 102;
    pub(crate) const PROCESSOR: u64 = 103;
    pub(crate) const TICKS: u64 = 104;
    pub(crate) const SIGNAL: u64 = 105;
}

/// The trace function for Python (`loader/python.rs`). It asks by `int3`, with a question in `rax` and operands in the
/// registers of a call. It gets an answer in `rax`, a stamp in `rdi`, and in `rsi` how often it is not to ask again.
pub(crate) mod python {
    /// The code that installs it for a thread, as in `loader/layout.ld`.
    pub(crate) const ATTACH: u64 = 0x7000_1800;
    /// The address of a word that says where the thread goes on after that.
    pub(crate) const RESUME_AT: u64 = 0x70FF_1000;
    /// The address of the three current stamps. If the first is zero, the trace function removes itself.
    pub(crate) const STAMPS: u64 = 0x70FF_1008;
    /// The address of a table with the address of each function of [`Api`].
    pub(crate) const FUNCTIONS: u64 = 0x70FF_1020;

    macro_rules! api {
        ($($function:ident = $symbol:literal,)*) => {
            #[derive(Clone, Copy)]
            pub(crate) enum Api { $($function,)* }
            pub(crate) const SYMBOLS: &[&str] = &[$($symbol),*];
        };
    }

    api! {
        CodeOfFrame = "PyFrame_GetCode",
        LineOfFrame = "PyFrame_GetLineNumber",
        IsInitialized = "Py_IsInitialized",
        ErrorOccurred = "PyErr_Occurred",
        ClearError = "PyErr_Clear",
        SetTrace = "PyEval_SetTrace",
        SetProfile = "PyEval_SetProfile",
        SaveThread = "PyEval_SaveThread",
        RestoreThread = "PyEval_RestoreThread",
        IncRef = "Py_IncRef",
        DecRef = "Py_DecRef",
        Attribute = "PyObject_GetAttrString",
        Repr = "PyObject_Repr",
        Text = "PyUnicode_AsUTF8",
        Number = "PyLong_AsLong",
    }

    pub(crate) mod question {
        pub(crate) const ATTACHED: u64 = 1;
        /// With a code object, a line, and the kind of the event.
        pub(crate) const LINE: u64 = 2;
        /// With a code object, its name, its file, the names that it uses, and its flags.
        pub(crate) const FUNCTION: u64 = 3;
        /// With a code object and a line. The thread has given up the interpreter's lock, and can be held.
        pub(crate) const UNLOCKED: u64 = 4;
    }

    pub(crate) mod answer {
        pub(crate) const GO_ON: u64 = 0;
        pub(crate) const HOLD: u64 = 1;
        pub(crate) const MUTE_FUNCTION: u64 = 2;
        pub(crate) const DESCRIBE: u64 = 3;
    }
}
