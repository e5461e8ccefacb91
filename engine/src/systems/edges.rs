//! The flags that the compiler gives the edges of the crates in `--vopr-edges` (`.cargo/edges`): a byte each, which the code sets
//! when it takes the edge. All threads share them, so runs take turns.
#![allow(unsafe_code)]

use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use sim::observers::coverage::edges::{self, Edges};

use super::Engine;
use crate::base::error::Error;

/// So many flags are compared at once, and then so many of a block that has changed. Most calls of a replica set none.
const BLOCK: usize = 1_024;
const PART: usize = 32;
/// Comparing so many flags takes about a tenth of the time of an event.
const FLAGS_PER_EVENT: usize = 4_096;

struct Flags {
    start: *mut u8,
    count: usize,
    /// What they were when they were last read.
    known: Mutex<Vec<u8>>,
}

// SAFETY: the pointer is to static memory, and is only used during a [`turn`].
unsafe impl Send for Flags {}
// SAFETY: the same.
unsafe impl Sync for Flags {}

static FLAGS: OnceLock<Flags> = OnceLock::new();

/// Instrumented code calls this before `main`, with the flags of the whole program.
#[unsafe(no_mangle)]
extern "C" fn __sanitizer_cov_bool_flag_init(start: *mut u8, stop: *mut u8) {
    let count = stop.addr() - start.addr();
    edges::count(FLAGS.get_or_init(|| Flags { start, count, known: Mutex::new(vec![0; count]) }));
}

impl Edges for Flags {
    fn new_ones(&self, taken: &mut dyn FnMut(u32)) {
        let mut known = lock(&self.known);
        // SAFETY: there are so many flags, and no other run sets one during this turn. A thread that calls a chosen crate
        // outside of a run still may; at worst, that counts as an edge of this run.
        let flags = unsafe { std::slice::from_raw_parts(self.start, known.len()) };
        for (block, (flags, known)) in flags.chunks(BLOCK).zip(known.chunks_mut(BLOCK)).enumerate() {
            if flags == known {
                continue;
            }
            for (part, (flags, known)) in flags.chunks(PART).zip(known.chunks(PART)).enumerate() {
                if flags != known {
                    let new = (0..flags.len()).filter(|index| flags[*index] != known[*index]);
                    new.for_each(|index| taken((block * BLOCK + part * PART + index) as u32));
                }
            }
            known.copy_from_slice(flags);
        }
    }

    fn interval(&self) -> u64 {
        self.count.div_ceil(FLAGS_PER_EVENT).max(1) as u64
    }

    fn forget(&self) {
        let mut known = lock(&self.known);
        known.fill(0);
        // SAFETY: as above; the flags are writable.
        unsafe { self.start.write_bytes(0, known.len()) };
    }
}

/// Keeps the runs of other threads waiting.
pub(super) type Turn = MutexGuard<'static, ()>;

/// Waits until no other run of this process goes on.
pub(super) fn turn() -> Turn {
    static TURN: Mutex<()> = Mutex::new(());
    lock(&TURN)
}

/// Dropping the replicas of the last run takes edges, too.
impl Drop for Engine {
    fn drop(&mut self) {
        self.last_turn = Some(turn());
    }
}

/// A panic in a run leaves nothing behind that the next one relies on.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Fails if the build has instrumented nothing.
pub fn check() -> Result<(), Error> {
    let why = "this program has no crate that --vopr-edges names; build it with the name that `use` takes";
    FLAGS.get().map(|_| ()).ok_or_else(|| Error::usage(why))
}
