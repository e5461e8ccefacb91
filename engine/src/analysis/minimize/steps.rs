//! Removes the steps of a case, and lowers the bytes of those that remain.

use std::ops::Range;

use sim::Case;
use sim::base::steps::{InputStep, STEP_BYTES};

use super::shrink::{Shrink, Test};

/// More steps are not worth the runs that simplifying each would take.
const SIMPLIFIED_MAX: usize = 24;
/// Parts of this size are removed before any action, since that makes each further run shorter.
pub(super) const COARSE: usize = 16;

pub(super) fn with_steps(case: &Case, steps: &[InputStep]) -> Case {
    Case { steps: Some(steps.to_vec()), ..case.clone() }
}

/// The case whose triggers wait for so many observations less, as far as they can.
fn sooner(mut case: Case, by: impl Fn(usize) -> usize) -> Case {
    for action in &mut case.actions {
        if let Some(count) = action.when.count_mut() {
            *count = usize::from(*count).saturating_sub(by((*count).into())).max(1) as u8;
        }
    }
    case
}

impl<T: Test> Shrink<T> {
    fn steps(&self) -> Vec<InputStep> {
        self.best.steps.clone().unwrap_or_default()
    }

    fn remove_steps(&mut self, range: Range<usize>) {
        let (mut steps, removed) = (self.steps(), range.len());
        let (all, is_tail) = (steps.len(), range.end == steps.len());
        steps.drain(range);
        let mut candidates = vec![with_steps(&self.best, &steps)];
        // A fault at the n-th sync has to wait for fewer syncs once the steps with some of them are gone.
        let guesses: [&dyn Fn(usize) -> usize; 3] = [&|count| count * removed / all, &|_| removed, &|_| 2 * removed];
        for guess in guesses.into_iter().filter(|_| !is_tail) {
            let case = sooner(candidates[0].clone(), guess);
            if !candidates.contains(&case) {
                candidates.push(case);
            }
        }
        self.keep(candidates);
    }

    /// Removes halves, quarters and so on, each size from the end of the list, and no fewer than `least` at once.
    pub(crate) fn fewer_steps(&mut self, least: usize) {
        let mut size = self.steps().len();
        while size >= least {
            let mut end = self.steps().len();
            while end > 0 && !self.test.is_over() {
                self.remove_steps(end.saturating_sub(size)..end);
                end = end.saturating_sub(size);
            }
            size = if size == 1 { 0 } else { size.min(self.steps().len()).div_ceil(2) };
        }
    }

    /// Zero is a generator's simplest choice.
    pub(crate) fn simpler_steps(&mut self) {
        let count = self.steps().len();
        if count > SIMPLIFIED_MAX {
            return;
        }
        // Steps that share a key have to change together.
        for places in std::iter::once(0..count).chain((0..count).rev().filter(|_| count > 1).map(|it| it..it + 1)) {
            self.clear(&places, 0..STEP_BYTES);
        }
    }

    fn clear(&mut self, places: &Range<usize>, bytes: Range<usize>) {
        let mut steps = self.steps();
        steps[places.clone()].iter_mut().for_each(|step| step.bytes[bytes.clone()].fill(0));
        if self.test.is_over() || steps == self.steps() || self.keep(vec![with_steps(&self.best, &steps)]) {
            return;
        }
        if bytes.len() > 1 {
            let middle = bytes.start.midpoint(bytes.end);
            self.clear(places, middle..bytes.end);
            self.clear(places, bytes.start..middle);
        }
    }
}
