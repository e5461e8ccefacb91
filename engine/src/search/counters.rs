//! The extra counters of libFuzzer: the coverage map in the ELF section that libFuzzer reads. libFuzzer clears them before each
//! input, and keeps an input if it gives a counter a value that no input has given it before.
//!
//! Two slots share a counter, with one bit each: libFuzzer tells the values 1, 2 and 3 apart, and it takes time to read more
//! counters. So no new slot is missed, and at most one input more is kept for each counter.
//!
//! libFuzzer reads this section on Linux only. On other systems, publishing does nothing.

use sim::observers::coverage::MAP_SIZE;

/// The number of counters.
const COUNT: usize = MAP_SIZE / 2;

#[cfg(target_os = "linux")]
mod section {
    use std::sync::atomic::AtomicU8;

    use super::COUNT;

    #[repr(C, align(64))]
    pub(super) struct Counters(pub(super) [AtomicU8; COUNT]);

    // Without `used`, the compiler would be free to remove the static. `link_section` counts as unsafe because the
    // linker or the loader may give a section a meaning. Only libFuzzer gives this one a meaning: it reads and clears
    // plain bytes. Atomic bytes have the layout of plain bytes, and writing a shared static of them needs no unsafe
    // code.
    #[allow(unsafe_code)]
    #[used]
    #[unsafe(link_section = "__libfuzzer_extra_counters")]
    pub(super) static COUNTERS: Counters = Counters([const { AtomicU8::new(0) }; COUNT]);
}

/// Reports the slots that a run reached to libFuzzer.
pub fn publish(slots: &[u32]) {
    #[cfg(target_os = "linux")]
    for slot in slots {
        use std::sync::atomic::Ordering::Relaxed;
        let counter = &section::COUNTERS.0[*slot as usize % COUNT];
        counter.store(counter.load(Relaxed) | 1 << (*slot as usize / COUNT), Relaxed);
    }
    #[cfg(not(target_os = "linux"))]
    let _ = (slots, COUNT);
}

#[cfg(test)]
#[cfg(target_os = "linux")]
mod tests {
    use std::sync::atomic::Ordering::Relaxed;

    use super::*;

    #[test]
    fn two_slots_of_one_counter_are_told_apart() {
        let (low, high) = (COUNT as u32 - 1, MAP_SIZE as u32 - 1);
        let values = [&[low][..], &[high], &[low, high]].map(|slots| {
            publish(slots);
            section::COUNTERS.0[COUNT - 1].swap(0, Relaxed)
        });
        assert_eq!(values, [1, 2, 3]);
    }
}
