//! The steps of a run, and the choices in one. A zero or a missing byte is the simplest choice.

use std::fmt::Display;
use std::hash::{BuildHasher, RandomState};
use std::{env, fs, iter, thread};

use arbitrary::Unstructured;

use crate::verdict::tell;

/// vopr's steps. Without them, those of the seed in `SEED`, or of a random one.
pub fn all() -> Box<dyn Iterator<Item = Vec<u8>>> {
    if let Some(path) = env::var_os("VOPR_STEP") {
        let next = move || fs::read(&path).expect("vopr has a file of steps");
        return Box::new(iter::repeat_with(next).take_while(|bytes| !bytes.is_empty()));
    }
    let given = env::var("SEED").map(|seed| seed.parse().expect("SEED is a number"));
    // This thread has drawn its random keys in the set-up, which all runs share.
    let fresh = |_| thread::spawn(|| RandomState::new().hash_one(0)).join().expect("hashing does not panic");
    let mut random = fastrand::Rng::with_seed(given.unwrap_or_else(fresh));
    Box::new((0..random.usize(10..250)).map(move |_| noise(random.u64(..), 64)))
}

pub fn noise(seed: u64, length: usize) -> Vec<u8> {
    let mut bytes = vec![0; length];
    fastrand::Rng::with_seed(seed).fill(&mut bytes);
    bytes
}

/// Says what the test does next, for `vopr explain`.
pub fn announce(words: impl Display) {
    tell(&format!("step {words}"));
}

pub struct Step<'a>(Unstructured<'a>);

impl Step<'_> {
    pub fn new(bytes: &[u8]) -> Step<'_> {
        Step(Unstructured::new(bytes))
    }

    pub fn below(&mut self, end: usize) -> usize {
        self.0.choose_index(end).unwrap_or(0)
    }

    /// A place in a list whose length depends on other steps. It always takes one byte, and counts from the end.
    pub fn place(&mut self, length: usize) -> usize {
        length - 1 - self.below(256) % length
    }

    pub fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == count - 1
    }

    pub fn pick<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len())].clone()
    }

    /// More bytes than a step has, for bulk data.
    pub fn stretch(&mut self, length: usize) -> Vec<u8> {
        match self.below(1 << 16) {
            0 => Vec::new(),
            seed => noise(seed as u64, length),
        }
    }
}
