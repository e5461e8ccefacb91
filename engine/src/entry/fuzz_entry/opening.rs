//! How a target of cargo-fuzz begins: its first mutations are the seeds of `vopr fuzz`, and libFuzzer keeps those that add to its
//! corpus. So no file is needed, and whatever mutates nothing, such as a replay or a merge, gets no seeds.
//!
//! Under `-fork` or ClusterFuzz, a new process follows each crash. So each takes the seeds in an order of its own, and
//! mutates in between: a seed that crashes, which no fuzzer can put into quarantine, then keeps no process from the rest.

use std::collections::{BTreeSet, VecDeque};
use std::ffi::OsString;

use scenarios::Draw;

use crate::base::error::Error;
use crate::search::fuzzing::{INPUT_BYTES_MAX, seed_corpus};

/// The percentage of mutations while there are seeds.
const MUTATIONS: u64 = 25;

/// The seeds that have not run yet, and the length of inputs.
#[derive(Default)]
pub(super) struct Opening {
    seeds: BTreeSet<Vec<u8>>,
    /// The inputs that come in the place of the seeds, the best first.
    head: VecDeque<Vec<u8>>,
    /// The limit of new inputs, if the user sets none. As a flag, it would also cut the inputs that are replayed or merged.
    bytes_max: Option<usize>,
}

impl Opening {
    /// That of a target with these arguments.
    pub(super) fn of(target: &str, mut arguments: impl Iterator<Item = OsString>) -> Result<Self, Error> {
        let seeds = seed_corpus::packed(target)?.into_iter().flat_map(|packed| packed.inputs.into_values());
        let has_limit = arguments.any(|argument| argument.as_encoded_bytes().starts_with(b"-max_len="));
        // libFuzzer accepts no empty mutation.
        let seeds = seeds.filter(|seed| !seed.is_empty()).collect();
        Ok(Opening { seeds, head: VecDeque::new(), bytes_max: (!has_limit).then_some(INPUT_BYTES_MAX) })
    }

    /// An input has run, so it is not needed as a seed.
    pub(super) fn ran(&mut self, input: &[u8]) {
        self.seeds.remove(input);
    }

    /// Gives these inputs, and no more seeds.
    pub(super) fn replace_seeds(&mut self, head: Vec<Vec<u8>>) {
        self.seeds.clear();
        self.head = head.into_iter().filter(|input| !input.is_empty()).collect();
    }

    /// The longest that a new input may be, if libFuzzer has room for so many bytes.
    pub(super) fn limit(&self, max_size: usize) -> usize {
        max_size.min(self.bytes_max.unwrap_or(max_size))
    }

    /// Writes a seed to `data`, as far as it fits, and returns its length. `None` if it is a mutation's turn.
    pub(super) fn next(&mut self, data: &mut [u8], random: u32) -> Option<usize> {
        let mut draw = Draw::new(random.into(), "seed");
        let seed = if self.seeds.is_empty() {
            self.head.pop_front()?
        } else if draw.chance(MUTATIONS) {
            return None;
        } else {
            let seed = self.seeds.iter().nth(draw.below(self.seeds.len() as u64) as usize)?.clone();
            self.seeds.take(&seed)?
        };
        let length = seed.len().min(data.len());
        data[..length].copy_from_slice(&seed[..length]);
        Some(length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn opening(target: &str, line: &str) -> Opening {
        Opening::of(target, line.split(' ').map(OsString::from)).unwrap()
    }

    #[test]
    fn each_seed_comes_once_unless_the_corpus_has_it() {
        let (mut opening, mut data) = (opening("clock", ""), [0; 4096]);
        let mut seeds: BTreeSet<_> = seed_corpus::packed("clock").unwrap().unwrap().inputs.into_values().collect();
        opening.ran(&seeds.pop_last().unwrap());
        let randoms = 0..2 * seeds.len() as u32 + 20;
        let mut given: Vec<_> =
            randoms.filter_map(|random| opening.next(&mut data, random).map(|size| data[..size].to_vec())).collect();
        given.sort();
        assert_eq!(given, Vec::from_iter(seeds));
    }

    #[test]
    fn processes_begin_with_other_seeds_or_with_a_mutation() {
        let mut data = [0; 4096];
        let mut first = |random| opening("clock", "").next(&mut data, random).map(|size| data[..size].to_vec());
        let firsts: BTreeSet<_> = (0..20).map(&mut first).collect();
        assert!(firsts.len() > 5 && firsts.contains(&None), "{}", firsts.len());
    }

    #[test]
    fn a_head_replaces_the_seeds_and_keeps_its_order() {
        let (mut opening, mut data) = (opening("clock", ""), [0; 8]);
        opening.replace_seeds(vec![vec![9], vec![], vec![2]]);
        let given: Vec<_> = std::iter::from_fn(|| opening.next(&mut data, 0).map(|_| data[0])).collect();
        assert_eq!(given, [9, 2]);
    }

    #[test]
    fn a_scenario_has_no_seeds_and_a_seed_is_cut_to_the_limit() {
        assert_eq!(opening("baseline", "").next(&mut [0; 8], 0), None);
        assert_eq!((0..9).find_map(|random| opening("clock", "").next(&mut [0; 8], random)), Some(8));
    }

    #[test]
    fn the_limit_of_the_user_counts() {
        assert_eq!(opening("clock", "clock corpus").limit(4096), INPUT_BYTES_MAX);
        assert_eq!(opening("clock", "clock -max_len=4096 corpus").limit(4096), 4096);
    }
}
