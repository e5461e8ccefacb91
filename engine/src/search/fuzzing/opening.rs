//! The opening of a search: its first runs, without libFuzzer.
//!
//! Most bugs are found within a few runs, and libFuzzer takes longer than that to start, since it clears tables for two
//! million features. So the first inputs are made and run here. Those that reached new states are the corpus with which
//! libFuzzer goes on. It runs each input of its corpus first; for these, it gets what the opening saw.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;
use std::path::Path;
use std::time::Duration;

use crate::base::stopwatch::Stopwatch;
use crate::cases::seeds;
use crate::execute::tally::Slots;
use crate::search::corpus::hash_name;
use crate::search::counters;
use crate::search::fuzzing::{Driver, Harness, Next, WITH_STEPS_MAX};
use crate::search::mutator::MutateBytes;

/// The number of runs of an opening.
const RUNS: u64 = 1_000;
/// After so many runs, the new inputs are written. A search that is over before does not need the files.
const WRITTEN_EVERY: u64 = 100;
/// The same after this time. A worker with slow runs may be killed before it has made that many.
const WRITTEN_AFTER: Duration = Duration::from_millis(500);

/// Runs the opening, which fills the empty folder `corpus`, and lets libFuzzer go on. Returns an exit code.
pub fn search(arguments: &[OsString], driver: Driver, mut harness: Box<dyn Harness>, seed: u32, corpus: &Path) -> i32 {
    let (mut slots, mut known, mut data) =
        (Slots::default(), Vec::<(Vec<u8>, Vec<u32>)>::new(), vec![0; WITH_STEPS_MAX]);
    let (mut written, mut since_written) = (0, Stopwatch::start());
    // Without a folder for its corpus, libFuzzer would not start.
    for run in (0..).take_while(|run| *run < RUNS || !corpus.is_dir()) {
        let seed = seeds::mix(seed.into(), "opening", run) as u32;
        let size = harness.mutate(&mut data, 0, WITH_STEPS_MAX, seed, None);
        let next = harness.test(&data[..size]);
        let reached = harness.reached();
        if reached.iter().fold(false, |new, slot| slots.insert(*slot) | new) {
            known.push((data[..size].to_vec(), reached.to_vec()));
        }
        if next != Next::Continue || (run + 1).is_multiple_of(WRITTEN_EVERY) || since_written.elapsed() > WRITTEN_AFTER
        {
            for (input, _) in &known[written..] {
                // As libFuzzer writes them. The parent reports a corpus that is not writable.
                let _ = fs::write(corpus.join(hash_name(input)), input);
            }
            (written, since_written) = (known.len(), Stopwatch::start());
        }
        if let Next::Leave(code) = next {
            return code;
        }
    }
    driver(arguments, Box::new(Opened { harness, known: known.into_iter().collect() }))
}

/// A harness that does not repeat the runs of the opening.
struct Opened {
    harness: Box<dyn Harness>,
    /// The inputs that libFuzzer has not read yet, with the slots of the coverage map that they reached.
    known: BTreeMap<Vec<u8>, Vec<u32>>,
}

impl Harness for Opened {
    fn test(&mut self, input: &[u8]) -> Next {
        match self.known.remove(input) {
            Some(reached) => {
                counters::publish(&reached);
                Next::Continue
            }
            None => self.harness.test(input),
        }
    }

    fn reached(&self) -> &[u32] {
        self.harness.reached()
    }

    fn mutate(&mut self, data: &mut [u8], size: usize, max: usize, seed: u32, bytes: Option<MutateBytes>) -> usize {
        self.harness.mutate(data, size, max, seed, bytes)
    }
}
