//! The flags that the compiler gives the edges of the crates in `--vopr-edges` (`.cargo/edges`): a byte each, which the code sets
//! when it takes the edge. All threads share them, so runs take turns.
#![allow(unsafe_code)]

use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

use sim::observers::coverage::edges::{self, Edges};

use super::Engine;
use crate::base::error::Error;

/// So many flags are compared at once. Most calls of a replica set none.
const BLOCK: usize = 512;

struct Flags {
    start: *mut u8,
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
    edges::count(FLAGS.get_or_init(|| Flags { start, known: Mutex::new(vec![0; stop.addr() - start.addr()]) }));
}

impl Edges for Flags {
    fn new_ones(&self, taken: &mut dyn FnMut(u32)) {
        let mut known = lock(&self.known);
        // SAFETY: there are so many flags, and no other run sets one during this turn. A thread that calls a chosen crate
        // outside of a run still may; at worst, that counts as an edge of this run.
        let flags = unsafe { std::slice::from_raw_parts(self.start, known.len()) };
        if *flags == **known {
            return;
        }
        for (block, (flags, known)) in flags.chunks(BLOCK).zip(known.chunks_mut(BLOCK)).enumerate() {
            if flags != known {
                let is_new = |index: &usize| flags[*index] != known[*index];
                (0..flags.len()).filter(is_new).for_each(|index| taken((block * BLOCK + index) as u32));
                known.copy_from_slice(flags);
            }
        }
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
