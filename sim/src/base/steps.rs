//! The steps of an input: the bytes from which a driver, a test, a program or a workload makes its operations.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::base::ids::{ClientId, ReplicaId};
use crate::base::random::{below, prf};
use crate::base::time::{MICROSECOND, Time};

/// The length of each step.
pub const STEP_BYTES: usize = 64;
/// The most steps of a case.
pub const STEPS_MAX: usize = 512;
/// A process that prints this, and words, says what it makes of its step.
pub const STEP_LINE: &str = "vopr step ";
const TIME_UNIT: Time = 100 * MICROSECOND;
/// The bytes that choose the kind of an operation: the first, or the fourth for an enum that derives `Arbitrary`.
const KIND_BYTES: [usize; 2] = [0, 3];
/// A run reports no more code than this.
const CODE_MAX: usize = 1 << 20;

/// The choices of one operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InputStep {
    /// A process does not get it before this time of the plan, in units of 100 µs. So a step keeps its place among the
    /// faults when others are removed.
    pub at: u16,
    /// What the generator reads.
    #[serde(with = "step_bytes")]
    pub bytes: [u8; STEP_BYTES],
    /// A library's clients take the steps in turn, unless the minimizer has pinned each to its call.
    pub pin: Option<Pin>,
}

/// The call for which a step is taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pin {
    /// Who makes it.
    pub client: ClientId,
    /// Who gets it.
    pub node: ReplicaId,
    /// When it begins.
    pub at: Time,
}

/// serde has no arrays of this length.
mod step_bytes {
    use serde::de::Error;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub(super) fn serialize<S: Serializer>(bytes: &[u8], to: S) -> Result<S::Ok, S::Error> {
        bytes.serialize(to)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<[u8; super::STEP_BYTES], D::Error> {
        Vec::deserialize(from)?.try_into().map_err(|_| D::Error::custom("a step has another length"))
    }
}

impl InputStep {
    /// The length of [`InputStep::record`].
    pub const RECORD_BYTES: usize = 2 + STEP_BYTES;

    /// Missing bytes are 0.
    pub fn of_record(start: &[u8]) -> InputStep {
        let byte = |at: usize| start.get(at).copied().unwrap_or(0);
        InputStep {
            at: u16::from_le_bytes([byte(0), byte(1)]),
            bytes: std::array::from_fn(|at| byte(2 + at)),
            pin: None,
        }
    }

    /// As an input has it.
    pub fn record(&self) -> impl Iterator<Item = u8> + use<> {
        self.at.to_le_bytes().into_iter().chain(self.bytes)
    }

    /// A step whose bytes are all equally likely.
    pub fn uniform(seed: u64, number: u64) -> InputStep {
        let mut bytes = [0; STEP_BYTES];
        for (word, bytes) in (0..).zip(bytes.as_chunks_mut().0) {
            *bytes = prf(seed, number, word, 1).to_le_bytes();
        }
        InputStep { at: 0, bytes, pin: None }
    }

    /// The steps of one random run. Stored inputs without steps stand for these, so the draws must never change.
    pub fn drawn(seed: u64, count: usize) -> Vec<InputStep> {
        let draw = |topic, number, bound| below(prf(seed, topic, number, 2), bound);
        // With few values of its kind, a run lacks some operations, such as those that undo the others.
        let kinds = [3, 6, 12, 24, 48, u64::MAX][draw(0, 0, 6) as usize];
        let (zeros, echoes) = ([0, 0, 32, 96][draw(1, 0, 4) as usize], draw(2, 0, 3));
        let mut steps: Vec<InputStep> = Vec::with_capacity(count);
        for number in 0..count as u64 {
            let (mut step, chances) = (InputStep::uniform(seed, number), InputStep::uniform(!seed, number).bytes);
            step.bytes.iter_mut().zip(chances).filter(|(_, chance)| *chance < zeros).for_each(|(byte, _)| *byte = 0);
            // Random keys hardly ever meet, so some steps begin with the arguments of an earlier one.
            if number > 0 && draw(3, number, 4) < echoes {
                let shared = 4 << draw(4, number, 4);
                step.bytes[..shared].copy_from_slice(&steps[draw(5, number, number) as usize].bytes[..shared]);
            }
            // The last fifth has all kinds, so that something reads what the others have done.
            let kinds = if number < count as u64 * 4 / 5 { kinds } else { u64::MAX };
            for (topic, at) in (6..).zip(KIND_BYTES) {
                step.bytes[at] = prf(seed, topic, draw(topic, number, kinds), 3) as u8;
            }
            steps.push(step);
        }
        steps
    }

    /// Gives the steps times, singly or in bursts. About one in nine comes after the faults, which end at `heal_at`.
    pub fn spread(steps: &mut [InputStep], seed: u64, heal_at: Time) {
        let (span, burst) = ((heal_at / TIME_UNIT * 9 / 8).min(u16::MAX.into()), 1 << below(prf(seed, 0, 0, 4), 3));
        let mut times: Vec<_> =
            (0..steps.len() as u64).map(|it| below(prf(seed, it / burst, 0, 5), span + 1)).collect();
        times.sort_unstable();
        steps.iter_mut().zip(times).for_each(|(step, at)| step.at = at as u16);
    }

    pub(crate) fn time(&self) -> Time {
        Time::from(self.at) * TIME_UNIT
    }
}

/// What the steps of a case follow from if it stores none.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Recipe {
    pub seed: u64,
    pub count: usize,
    /// Further steps, which replace calls that have failed.
    pub spares: usize,
    pub heal_at: Time,
}

/// Hands out the steps of a run, and records what they have reached.
#[derive(Clone, Debug, Default)]
pub struct StepFeed {
    recipe: Recipe,
    /// Most systems take no steps, so they are drawn only when somebody asks.
    steps: Option<Arc<[InputStep]>>,
    is_asked: bool,
    /// When each step was taken.
    taken: Vec<Time>,
    /// For which call, if a client has taken it.
    calls: Vec<Pin>,
    code: Vec<(u32, u16)>,
}

impl StepFeed {
    pub(crate) fn new(recipe: Recipe, stored: Option<Vec<InputStep>>) -> StepFeed {
        StepFeed { recipe, steps: stored.map(Arc::from), ..StepFeed::default() }
    }

    pub(crate) fn ask(&mut self) -> &[InputStep] {
        let Recipe { seed, count, spares, heal_at } = self.recipe;
        self.is_asked = true;
        self.steps.get_or_insert_with(|| {
            let mut steps = InputStep::drawn(seed, count);
            InputStep::spread(&mut steps, seed, heal_at);
            steps.extend((count..STEPS_MAX).take(spares).map(|number| InputStep::uniform(seed, number as u64)));
            steps.into()
        })
    }

    pub(crate) fn peek(&mut self) -> Option<InputStep> {
        let next = self.taken.len();
        self.ask().get(next).copied()
    }

    pub(crate) fn take(&mut self, now: Time) -> Option<InputStep> {
        self.peek().inspect(|_| self.taken.push(now))
    }

    /// Whether the steps are pinned. Either all are, or none.
    pub(crate) fn is_pinned(&self) -> bool {
        self.steps.as_ref().and_then(|steps| steps.first()?.pin).is_some()
    }

    /// The next of the steps that are pinned to this client.
    pub(crate) fn next_of(&self, client: ClientId) -> Option<InputStep> {
        let steps = self.steps.as_ref().filter(|_| self.is_pinned())?;
        let taken = self.calls.iter().filter(|call| call.client == client).count();
        steps.iter().filter(|step| step.pin.is_some_and(|pin| pin.client == client)).nth(taken).copied()
    }

    pub(crate) fn take_for(&mut self, call: Pin) -> Option<InputStep> {
        let in_turn = self.peek();
        let step = if self.is_pinned() { self.next_of(call.client) } else { in_turn }?;
        self.taken.push(call.at);
        self.calls.push(call);
        Some(step)
    }

    /// The steps that clients have taken in turn, each pinned to its call.
    pub fn pinned(&self) -> Option<Vec<InputStep>> {
        let steps = self.steps().filter(|_| !self.is_pinned())?;
        Some(steps.iter().zip(&self.calls).map(|(step, call)| InputStep { pin: Some(*call), ..*step }).collect())
    }

    /// All steps of the run; `None` if nobody has asked for one.
    pub fn steps(&self) -> Option<&Arc<[InputStep]>> {
        self.steps.as_ref().filter(|_| self.is_asked)
    }

    /// When each step was taken.
    pub fn taken(&self) -> &[Time] {
        &self.taken
    }

    /// Whether steps were asked for, and none is left.
    pub fn is_used_up(&self) -> bool {
        self.steps().is_some_and(|steps| steps.len() == self.taken.len())
    }

    /// Records that a process has reached an edge, a site or a property, after so many steps had been taken.
    pub fn reach(&mut self, word: u64, taken: usize) {
        if self.is_asked && self.code.len() < CODE_MAX {
            self.code.push((word as u32, taken as u16));
        }
    }

    /// All that [`StepFeed::reach`] has got.
    pub fn code(&self) -> &[(u32, u16)] {
        &self.code
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::base::time::SECOND;

    /// Stored inputs and failure files without steps depend on them.
    #[test]
    fn the_drawn_steps_are_fixed() {
        let of_seed = |seed| StepFeed::new(Recipe { seed, count: 30, spares: 2, heal_at: SECOND }, None).ask().to_vec();
        let bytes: Vec<u8> = (0..20).flat_map(of_seed).flat_map(|step| step.record()).collect();
        expect_test::expect!["f341667b7e1f5b2b"]
            .assert_eq(&format!("{:016x}", bytes.iter().fold(0, |all, byte| prf(all, (*byte).into(), 0, 0))));
    }

    #[test]
    fn some_runs_have_all_kinds_and_some_only_a_few() {
        let by_hand: fn(&InputStep) -> u8 = |step| step.bytes[0] % 8;
        for kind in [by_hand, |step| step.bytes[3] / 32] {
            let kinds = |seed| InputStep::drawn(seed, 200)[..160].iter().map(kind).collect::<BTreeSet<_>>().len();
            let counts: BTreeSet<_> = (0..50).map(kinds).collect();
            assert!(counts.contains(&3) && counts.contains(&8), "{counts:?}");
        }
    }
}
