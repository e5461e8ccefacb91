//! The ways to vary a step, and how often each has lately reached new code.
//!
//! A generator reads a step from its start, so keeping the first bytes keeps its first choices. Which bytes matter differs
//! between generators, and a change of the others only repeats the step. So the search learns where to change steps.

use scenarios::Draw;
use sim::base::steps::{InputStep, STEP_BYTES};

use super::by_weight;

/// The bounds of the parts of a step.
const PARTS: [usize; 8] = [0, 3, 5, 7, 10, 14, 24, STEP_BYTES];
/// A fresh step, and for each part a new tail from there on, or a change of a few bytes.
const KINDS: usize = 1 + 2 * (PARTS.len() - 1);
/// All counts are halved after so many finds, since fresh steps find the most at first and little later.
const MEMORY: u64 = 150;
/// A kind begins as if it had made so many finds at the mean rate.
const PRIOR: u64 = 4;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Kind(usize);

impl Kind {
    pub(super) const FRESH: Kind = Kind(0);

    /// Not for [`Kind::FRESH`]. `before` is the step that the result will follow.
    pub(super) fn apply(self, mut step: InputStep, before: Option<&InputStep>, draw: &mut Draw) -> InputStep {
        let (part, random) = ((self.0 - 1) / 2, InputStep::uniform(draw.below(u64::MAX), 0));
        let place = PARTS[part] + draw.below((PARTS[part + 1] - PARTS[part]) as u64) as usize;
        let (bytes, some) = (&mut step.bytes, place..STEP_BYTES.min(place + (1 << draw.below(3))));
        match draw.below(8) {
            _ if self.0 % 2 == 1 => bytes[place..].copy_from_slice(&random.bytes[place..]),
            0 => bytes[some.clone()].copy_from_slice(&before.unwrap_or(&random).bytes[some]),
            1 => bytes[some].fill(if draw.chance(50) { 0 } else { u8::MAX }),
            2 => bytes[place] = bytes[place].wrapping_add_signed(if draw.chance(50) { 1 } else { -1 }),
            _ => bytes[some.clone()].copy_from_slice(&random.bytes[some]),
        }
        step
    }
}

#[derive(Debug, Default)]
pub(super) struct Yields {
    tries: [u64; KINDS],
    finds: [u64; KINDS],
}

impl Yields {
    pub(super) fn count(&mut self, kind: Kind, has_found: bool) {
        self.tries[kind.0] += 1;
        self.finds[kind.0] += u64::from(has_found);
        if self.finds.iter().sum::<u64>() > MEMORY {
            self.tries.iter_mut().chain(&mut self.finds).for_each(|count| *count /= 2);
        }
    }

    /// A kind's weight is the square of its rate of finds, relative to the mean.
    pub(super) fn pick(&self, draw: &mut Draw) -> Kind {
        let per_find = 1 + self.tries.iter().sum::<u64>() / (1 + self.finds.iter().sum::<u64>());
        let weight = |kind: usize| {
            let rate = 64 * (self.finds[kind] + PRIOR) * per_find / (self.tries[kind] + PRIOR * per_find);
            (Kind(kind), (1 + rate * rate) * if kind == 0 { 6 } else { 1 + kind as u64 % 2 })
        };
        by_weight((0..KINDS).map(weight), draw).unwrap_or(Kind::FRESH)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kind_that_finds_new_code_gets_many_turns_until_another_does() {
        let (mut yields, draw) = (Yields::default(), &mut Draw::new(1, ""));
        for good in [Kind::FRESH, Kind(6)] {
            for _ in 0..20_000 {
                let kind = yields.pick(draw);
                yields.count(kind, draw.chance(if kind == good { 20 } else { 1 }));
            }
            assert!((0..1_000).filter(|_| yields.pick(draw) == good).count() > 200, "{good:?}: {yields:?}");
        }
    }
}
