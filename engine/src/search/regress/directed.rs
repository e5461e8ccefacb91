//! The search of a comparison of libraries. An input whose runs differ between the builds is a *parent*, and most further
//! inputs go on from its first differing observation. That needs no instrumentation.
//!
//! Without a parent, the inputs are random fault schedules. So they are if most runs differ, since a difference then points nowhere.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use scenarios::Draw;
use sim::observers::coverage::Moment;

use super::{Builds, Side};
use crate::base::error::Error;
use crate::process::replay_worker::{Answer, Ended, TRACED};
use crate::search::fuzzing::INPUT_BYTES_MAX;
use crate::search::mutator::{Difference, Mutator};
use crate::search::targets::Target;

/// The children of a parent resume from its snapshots, so it gets so many in a row.
const CHILDREN: u32 = 12;

struct Parent<'a> {
    target: &'a Target,
    input: Vec<u8>,
    /// The events of its children. Of two parents, the one with fewer is taken.
    spent: u64,
    /// Its first difference, once that has been looked for.
    moment: OnceCell<Option<Difference>>,
}

pub(super) struct Directed<'a> {
    /// The target of the random fault schedules.
    target: &'a Target,
    mutators: BTreeMap<&'a str, Mutator>,
    parents: Vec<Parent<'a>>,
    /// The parent in use, its first difference, and how many more children it gets.
    current: Option<(usize, Option<Difference>, u32)>,
    /// Whether the last input repeats the difference of its parent, and so tells of no other one.
    is_branch: bool,
    can_trace: bool,
    draw: Draw,
}

impl<'a> Directed<'a> {
    pub(super) fn new(target: &'a Target, seed: u64) -> Self {
        let (mutators, parents, current, is_branch, can_trace) = Default::default();
        Directed { target, mutators, parents, current, is_branch, can_trace, draw: Draw::new(seed, "directed") }
    }

    /// Takes in the runs of an input.
    pub(super) fn saw(&mut self, target: &'a Target, input: &[u8], [before, now]: &[Answer; 2]) {
        self.can_trace |= before.course.is_some();
        self.charge(target, now.judged.events);
        if before.judged.digest != now.judged.digest && !self.is_branch && !matches!(now.judged.ended, Ended::Died(_)) {
            // Only a case that the earlier build passes can flip.
            let spent = now.judged.events * if before.judged.is_clean { 1 } else { 100 };
            self.parents.push(Parent { target, input: input.to_vec(), spent, moment: OnceCell::new() });
        }
    }

    /// Takes in the length of the last input's run.
    pub(super) fn charge(&mut self, target: &Target, events: u64) {
        match self.current {
            Some((parent, ..)) => self.parents[parent].spent += events,
            None => self.mutators.get_mut(&*target.name).into_iter().for_each(|it| it.saw_length(events)),
        }
    }

    pub(super) fn has_parents(&self) -> bool {
        !self.parents.is_empty()
    }

    /// Whether the last input repeats the difference of its parent.
    pub(super) fn is_branch(&self) -> bool {
        self.is_branch
    }

    /// Whether the last input came from a parent.
    pub(super) fn is_following(&self) -> bool {
        self.current.is_some()
    }

    /// The next input. With `follows`, it comes from a parent if there is one.
    pub(super) fn next(&mut self, builds: &mut Builds<'_>, follows: bool) -> Result<(&'a Target, Vec<u8>), Error> {
        self.current = match self.current {
            Some((parent, moment, left @ 1..)) => Some((parent, moment, left - 1)),
            _ if follows && self.has_parents() => {
                let [one, other] = [(); 2].map(|()| self.draw.below(self.parents.len() as u64) as usize);
                let parent = std::cmp::min_by_key(one, other, |it| self.parents[*it].spent);
                Some((parent, self.first_difference(builds, parent)?, CHILDREN - 1))
            }
            _ => None,
        };
        let target = self.current.map_or(self.target, |(parent, ..)| self.parents[parent].target);
        let mutator = self.mutators.entry(&target.name).or_insert_with(|| Mutator::without_feedback(&target.choice));
        let moment = self.current.and_then(|(_, moment, _)| moment).filter(|_| self.draw.chance(75));
        self.is_branch = moment.is_some();
        if let Some((parent, ..)) = self.current {
            return Ok((target, mutator.child(&self.parents[parent].input, moment, &mut self.draw)));
        }
        let mut data = [0; INPUT_BYTES_MAX];
        let size = mutator.mutate(&mut data, 0, INPUT_BYTES_MAX, self.draw.below(1 << 32) as u32, None);
        Ok((target, data[..size].to_vec()))
    }

    /// `None` if it comes after the faults, or the earlier build cannot tell.
    fn first_difference(&self, builds: &mut Builds<'_>, parent: usize) -> Result<Option<Difference>, Error> {
        if !self.can_trace {
            return Ok(None);
        }
        let parent = &self.parents[parent];
        if let Some(moment) = parent.moment.get() {
            return Ok(*moment);
        }
        let case = parent.target.case(&[], &parent.input);
        let cases = [Side::Before, Side::Now].map(|side| builds.case(side, &case));
        builds.judges.iter_mut().zip(&cases).try_for_each(|(judge, case)| judge.hand_over(case, &[TRACED]))?;
        let mut answers = [builds.judges[0].answer()?, builds.judges[1].answer()?];
        let rounds = std::mem::take(&mut answers[1].rounds);
        let [before, now] = answers.map(|it| it.course.unwrap_or_default());
        let first = before.into_iter().zip(now).find(|(before, now)| before != now);
        let first = first.map(|(before, now)| if before.0 < now.0 { before } else { now });
        let difference = first.map(|(at, replica, _)| Difference {
            moment: Moment { at, replica, faults: 0 },
            round: rounds.iter().rfind(|(began, _)| *began <= at).map(|(_, action)| *action),
        });
        Ok(*parent.moment.get_or_init(|| difference))
    }
}
