//! The control of a benchmark: the fresh plans of the search, which learns nothing from their runs.

use scenarios::{Choice, Draw};

use crate::search::fuzzing::INPUT_BYTES_MAX;
use crate::search::mutator::Mutator;

/// Makes the inputs of one campaign.
pub struct Control {
    mutator: Mutator,
    draw: Draw,
}

impl Control {
    /// For the target with these scenarios.
    pub fn new(choice: &Choice, seed: u64) -> Self {
        Control { mutator: Mutator::without_feedback(choice), draw: Draw::new(seed, "inputs") }
    }

    /// The next input, after a run of so many events.
    pub fn next(&mut self, events: u64) -> Vec<u8> {
        let mut data = [0; INPUT_BYTES_MAX];
        self.mutator.saw_length(events);
        let size = self.mutator.mutate(&mut data, 0, INPUT_BYTES_MAX, self.draw.below(1 << 32) as u32, None);
        data[..size].to_vec()
    }
}
