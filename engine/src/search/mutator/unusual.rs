//! Recent inputs whose runs were unusual: they reached many states that few runs had reached.
//!
//! Late in a search, hardly any run reaches a new state. Runs still differ in how rare their states are, and changes of the most
//! unusual ones lead away from what is known.

use std::collections::VecDeque;
use std::rc::Rc;

use scenarios::Draw;
use sim::plan::RECORD_BYTES;

/// How many of the last inputs are kept. The states of older ones have become more common since.
const KEPT: usize = 1_000;
/// So many inputs are drawn, and the most unusual one is taken.
const DRAWN: usize = 30;
/// An input with so many actions counts half. Otherwise plans grow until the cluster does no work between its faults.
const ACTIONS_HALF: u64 = 30;

/// The last inputs, each with a score.
#[derive(Debug, Default)]
pub struct Unusual(VecDeque<(u64, Rc<[u8]>)>);

impl Unusual {
    /// Records an input, with the rarity of its states (`Frontier::saw`).
    pub fn saw(&mut self, input: Rc<[u8]>, rarity: u64) {
        if self.0.len() == KEPT {
            self.0.pop_front();
        }
        self.0.push_back((rarity * ACTIONS_HALF / (ACTIONS_HALF + (input.len() / RECORD_BYTES) as u64), input));
    }

    /// One of the most unusual inputs; `None` before the first run.
    pub fn pick(&self, draw: &mut Draw) -> Option<&[u8]> {
        let drawn = (0..DRAWN).filter_map(|_| self.0.get(draw.below(self.0.len().max(1) as u64) as usize));
        drawn.max_by_key(|(score, _)| score).map(|(_, input)| &**input)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_input_with_rare_states_is_preferred_until_it_is_old() {
        let (mut unusual, mut draw) = (Unusual::default(), Draw::new(1, "unusual"));
        assert_eq!(unusual.pick(&mut draw), None);
        unusual.saw(Rc::from(*b"common"), 10);
        unusual.saw(Rc::from(*b"rare"), 100);
        unusual.saw(Rc::from([0; 60 * RECORD_BYTES]), 200);
        assert!((0..20).all(|_| unusual.pick(&mut draw) == Some(b"rare")));
        (0..KEPT).for_each(|_| unusual.saw(Rc::from(*b"newer"), 1));
        assert!((0..200).all(|_| unusual.pick(&mut draw) == Some(b"newer")));
    }
}
