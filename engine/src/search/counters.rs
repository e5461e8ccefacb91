//! The coverage map as counters of libFuzzer. libFuzzer clears them before each input, and keeps an input if it gives a counter a
//! value that no input has given it before.
//!
//! Two slots share a counter, with one bit each: libFuzzer tells the values 1, 2 and 3 apart, and it takes time to read more
//! counters. So no new slot is missed, and at most one input more is kept for each counter.
//!
//! On Linux, libFuzzer finds them by itself, in the section of its extra counters. Elsewhere, a program that embeds it has to
//! register the [`portable`] ones, as an instrumented library does with its own.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicUsize};

use sim::observers::coverage::MAP_SIZE;

/// The number of counters.
pub const COUNT: usize = MAP_SIZE / 2;

/// The environment variable that switches the extra counters off, so that Linux does what other platforms do.
const NO_EXTRA_COUNTERS: &str = "VOPR_NO_EXTRA_COUNTERS";

#[repr(C, align(64))]
struct Counters([AtomicU8; COUNT]);

// Without `used`, the compiler would be free to remove the static. `link_section` counts as unsafe because the
// linker or the loader may give a section a meaning. Only libFuzzer gives this one a meaning: it reads and clears
// plain bytes. Atomic bytes have the layout of plain bytes, and writing a shared static of them needs no unsafe
// code.
#[allow(unsafe_code)]
#[used]
#[cfg_attr(target_os = "linux", unsafe(link_section = "__libfuzzer_extra_counters"))]
static EXTRA: Counters = Counters([const { AtomicU8::new(0) }; COUNT]);

static PORTABLE: Counters = Counters([const { AtomicU8::new(0) }; COUNT]);
static IS_PORTABLE: AtomicBool = AtomicBool::new(false);

/// The counters that the caller has to register, if libFuzzer reads no extra counters. Slots are published there from now on.
pub fn portable() -> Option<&'static [AtomicU8; COUNT]> {
    let is_needed = !cfg!(target_os = "linux") || std::env::var_os(NO_EXTRA_COUNTERS).is_some();
    IS_PORTABLE.store(is_needed, Relaxed);
    is_needed.then_some(&PORTABLE.0)
}

/// Reports the slots that a run reached to libFuzzer.
pub fn publish(slots: &[u32]) {
    let counters = if IS_PORTABLE.load(Relaxed) { &PORTABLE } else { &EXTRA };
    for slot in slots {
        let counter = &counters.0[*slot as usize % COUNT];
        counter.store(counter.load(Relaxed) | 1 << (*slot as usize / COUNT), Relaxed);
    }
}

/// Reports a feature that no run has, and no other of some 300,000 calls. So libFuzzer keeps the input.
pub fn publish_unique() {
    /// One value of each class that libFuzzer tells apart, besides those of [`publish`].
    const VALUES: [u8; 5] = [4, 8, 16, 32, 128];
    static CALLS: AtomicUsize = AtomicUsize::new(0);
    // After a crash, a merge goes on in a new process.
    let number = CALLS.fetch_add(1, Relaxed).wrapping_add((std::process::id() as usize).wrapping_mul(COUNT - 1));
    let counters = if IS_PORTABLE.load(Relaxed) { &PORTABLE } else { &EXTRA };
    counters.0[number % COUNT].store(VALUES[number / COUNT % VALUES.len()], Relaxed);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_slots_of_one_counter_are_told_apart() {
        let (low, high) = (COUNT as u32 - 1, MAP_SIZE as u32 - 1);
        let values = [&[low][..], &[high], &[low, high]].map(|slots| {
            publish(slots);
            EXTRA.0[COUNT - 1].swap(0, Relaxed)
        });
        assert_eq!(values, [1, 2, 3]);
    }
}
