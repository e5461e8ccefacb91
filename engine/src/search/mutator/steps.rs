//! Mutates the steps of an input, steered by the code that each step has reached.
//!
//! Fresh steps come first. While they still reach much new code, every step looks rare, and variants only take the place of
//! the sequences that a fresh run builds from a few kinds of steps.
//!
//! A run costs much more than one of its steps. So a new input does not change one step of a known input, but has many
//! variants of the steps that have reached rare code, either behind the steps that led up to one of them or among fresh
//! ones. The other strategies see only plans. A plan that branches from a known run gets that run's steps back.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use scenarios::settings::scenario_of;
use scenarios::{Choice, Draw};
use sim::Plan;
use sim::base::steps::{InputStep, STEP_BYTES, STEPS_MAX};
use sim::plan::codec::steps::join_input;
use sim::plan::{RECORD_BYTES, codec};

use super::variants::{Kind, Yields};
use super::{any_seed, is_branch, open_ended};
use crate::systems::Engine;

/// Its name for `vopr bench --without`.
pub(super) const NAME: &str = "steps";
/// Without these, the same runs have fresh steps. That is the control for the feedback.
pub(super) const VARIANTS: &str = "step-variants";
/// The number of counters into which edges and sites are hashed.
const COUNTERS: usize = 1 << 22;
/// So many runs are kept with their steps, which takes at most 270 MB.
const KEPT_MAX: usize = 8_000;
/// The percentage of runs that are about steps alone: while they reach new code, and after so many runs without any.
const SHARES: [u64; 2] = [50, 20];
const PATIENCE: u64 = 200;
/// The rarest of so many random discoveries is varied.
const RIVALS: usize = 12;
/// A step is a discovery if it is among the first so many that reach some code. The first may owe that to a fault.
const WITNESSES: u16 = 2;
/// So many of its counters are kept.
const COUNTED_MAX: usize = 32;
/// A discovery whose variants miss its code would stay rare for ever, so this many uses count as twice the hits.
const USES_PER_DOUBLING: u32 = 8;
/// Variants begin once fewer than one in so many steps reach new code, among the last `WINDOW` or more.
const STEPS_PER_FIND: usize = 16;
const WINDOW: usize = 500;

/// A step that has reached new code.
struct Discovery {
    plan: Rc<[u8]>,
    steps: Arc<[InputStep]>,
    place: usize,
    counters: Vec<u32>,
    uses: Cell<u32>,
}

/// The start of a search, which has only fresh steps.
#[derive(Default)]
struct Opening {
    steps: usize,
    finds: usize,
    is_over: bool,
}

impl Opening {
    fn count(&mut self, steps: usize, finds: usize) {
        (self.steps, self.finds) = (self.steps + steps, self.finds + finds);
        if self.steps >= WINDOW {
            *self = Opening { is_over: self.is_over || self.finds * STEPS_PER_FIND < self.steps, ..Opening::default() };
        }
    }
}

#[derive(Default)]
pub(super) struct Steps {
    /// How often runs have reached each edge and site. Empty until the system has asked for a step.
    counters: Vec<u16>,
    discoveries: Vec<Discovery>,
    /// The steps of the inputs from which other strategies may branch, by the seed of their plan.
    by_seed: BTreeMap<u32, Arc<[InputStep]>>,
    kept: usize,
    barren_runs: u64,
    /// How many steps a library's clients have taken in one run; `None` for servers.
    taken_max: Option<usize>,
    /// The steps that were made last, each with the way in which it was varied.
    made: Vec<(InputStep, Option<Kind>)>,
    yields: Yields,
    opening: Opening,
}

impl Steps {
    pub(super) fn are_used(&self) -> bool {
        !self.counters.is_empty()
    }

    /// The number of edges that servers have reached. Their words are the odd ones.
    pub(super) fn edges(&self) -> usize {
        self.counters.iter().skip(1).step_by(2).filter(|hits| **hits > 0).count()
    }

    /// Takes in the engine's last run. Returns whether a branch of its plan would get the same steps.
    pub(super) fn learn(&mut self, (plan, has_own): (&[u8], bool), engine: &Engine, is_new_state: bool) -> bool {
        let feed = engine.step_feed();
        let Some(steps) = feed.steps() else { return true };
        self.counters.resize(COUNTERS, 0);
        let mut code = feed.code().to_vec();
        if !engine.system().is_described() {
            let taken = |at| feed.taken().partition_point(|it| *it <= at) as u16;
            code.extend(engine.reached().iter().zip(engine.moments()).map(|(slot, moment)| (*slot, taken(moment.at))));
            self.taken_max = self.taken_max.max(Some(feed.taken().len()));
        }
        // The variants of a step that ends its run would mostly end theirs, too.
        // A process makes its final checks after its last step, which does not deserve the credit for them.
        let places = feed.taken().len().saturating_sub(usize::from(!engine.has_passed() || self.taken_max.is_none()));
        // A run counts once for each word, with the first step that has reached it.
        code.sort_unstable();
        code.dedup_by_key(|(word, _)| *word);
        let mut found = BTreeMap::<usize, Vec<u32>>::new();
        for (word, taken) in code {
            let counter = word as usize % COUNTERS;
            if self.counters[counter] < WITNESSES && (1..=places).contains(&taken.into()) {
                let counters = found.entry(usize::from(taken) - 1).or_default();
                counters.extend((counters.len() < COUNTED_MAX).then_some(counter as u32));
            }
            self.counters[counter] = self.counters[counter].saturating_add(1);
        }
        let is_find = |counters: &Vec<u32>| counters.iter().any(|counter| self.counters[*counter as usize] == 1);
        self.opening.count(places, found.values().filter(|counters| is_find(counters)).count());
        for (place, (made, kind)) in self.made.drain(..).take(places).enumerate() {
            if let Some(kind) = kind.filter(|_| made.bytes == steps[place].bytes) {
                self.yields.count(kind, found.get(&place).is_some_and(is_find));
            }
        }
        self.barren_runs = if found.is_empty() { self.barren_runs + 1 } else { 0 };
        let seed = codec::decode(plan).seed;
        if (is_new_state || !found.is_empty()) && self.kept < KEPT_MAX {
            self.kept += 1;
            let plan = Rc::<[u8]>::from(plan);
            // Much of the new code in a run with faults is that of the faults.
            let uses = if engine.faults().0 > 0 { 2 * USES_PER_DOUBLING } else { 0 };
            let discovery = |(place, counters)| Discovery {
                plan: plan.clone(),
                steps: steps.clone(),
                place,
                counters,
                uses: uses.into(),
            };
            self.discoveries.extend(found.into_iter().map(discovery));
            if has_own {
                self.by_seed.entry(seed).or_insert_with(|| steps.clone());
            }
        }
        self.by_seed.get(&seed).map_or(!has_own, |kept| kept == steps)
    }

    /// The plan of a run that is about its steps, if one is due: that of a discovery, or for servers one without faults.
    /// A test is written to meet faults, so it gets few of those.
    pub(super) fn plan(&self, has_test: bool, draw: &mut Draw) -> Option<Plan> {
        let is_due = draw.chance(SHARES[usize::from(self.barren_runs > PATIENCE)]);
        let mut plan = open_ended(&self.rare(draw).filter(|_| is_due)?.plan);
        plan.actions.truncate(plan.actions.iter().position(is_branch).unwrap_or(usize::MAX));
        plan.actions.retain(|action| !super::traffic::is_costly(action));
        if self.taken_max.is_none() && draw.chance(if has_test { 10 } else { 70 }) {
            (plan.bare, plan.actions) = (true, Vec::new());
        }
        Some(Plan { seed: any_seed(draw), ..plan })
    }

    /// The input of a plan, with the steps that fit into `bytes_max`. Without any, the run draws them from its seed.
    pub(super) fn input(
        &mut self,
        bytes: &[u8],
        (choice, bytes_max): (&Choice, usize),
        (varies, has_variants): (bool, bool),
        draw: &mut Draw,
    ) -> Vec<u8> {
        let plan = codec::decode(bytes);
        let room = bytes_max.saturating_sub(bytes.len().max(1).next_multiple_of(RECORD_BYTES) + RECORD_BYTES);
        let room = STEPS_MAX.min(room / InputStep::RECORD_BYTES);
        let steps = match self.by_seed.get(&plan.seed) {
            _ if room == 0 => None,
            Some(kept) => Some(kept[..room.min(kept.len())].to_vec()),
            None if varies && !plan.actions.iter().any(is_branch) => {
                self.made = self.varied(room, has_variants && self.opening.is_over, draw);
                let mut steps: Vec<_> = self.made.iter().map(|(step, _)| *step).collect();
                let scenario = scenario_of(choice.pick(plan.scenario), &plan);
                InputStep::spread(&mut steps, plan.seed.into(), scenario.config.heal_at);
                Some(steps)
            }
            None => None,
        };
        join_input(bytes.into(), steps.as_deref())
    }

    fn rare(&self, draw: &mut Draw) -> Option<&Discovery> {
        let count = self.discoveries.len().max(1) as u64;
        let rivals = (0..RIVALS).filter_map(|_| self.discoveries.get(draw.below(count) as usize));
        let hits = |it: &Discovery| it.counters.iter().map(|at| u32::from(self.counters[*at as usize])).min();
        let rarest = rivals.min_by_key(|it| {
            it.uses.get().saturating_add(USES_PER_DOUBLING * hits(it).and_then(u32::checked_ilog2).unwrap_or(0))
        })?;
        rarest.uses.update(|uses| uses.saturating_add(1));
        Some(rarest)
    }

    fn varied(&self, room: usize, has_variants: bool, draw: &mut Draw) -> Vec<(InputStep, Option<Kind>)> {
        let count = self.taken_max.unwrap_or_else(|| draw.between(64, 256) as usize).clamp(1, room);
        let (mut fresh, copy) = (InputStep::drawn(draw.below(u64::MAX), count), |step: &InputStep| (*step, None));
        let Some(main) = has_variants.then(|| self.rare(draw)).flatten() else {
            return fresh.iter().map(copy).collect();
        };
        let mut steps = Vec::new();
        if draw.chance(20) {
            // The way to the discovery has built the state that it needs. Thinning it leaves room for what follows.
            let (way, most) = (&main.steps[..main.place], count as u64 / 2);
            steps.extend(way.iter().filter(|_| draw.below(way.len() as u64) < most).map(copy));
            steps.push(copy(&main.steps[main.place]));
        }
        while steps.len() < count {
            let (kind, last) = (self.yields.pick(draw), steps.last().map(|(step, _)| *step));
            if kind == Kind::FRESH {
                steps.extend(fresh.pop().map(|step| (step, Some(kind))));
                continue;
            }
            let Discovery { steps: known, place, .. } =
                draw.chance(90).then(|| self.rare(draw)).flatten().unwrap_or(main);
            // The calls of a library's clients overlap, so the credit may belong to an earlier step.
            let place =
                place.saturating_sub(if self.taken_max.is_some() { draw.pick(&[0, 0, 0, 0, 0, 1, 1, 2]) } else { 0 });
            // Copies seldom reach new code, but they build up state.
            match draw.below(100) {
                0 | 1 => steps.extend(known[place.saturating_sub(draw.below(8) as usize)..=place].iter().map(copy)),
                2 if let Some(last) = last => steps.extend(repeated(last, draw).map(|step| copy(&step))),
                3..6 if !steps.is_empty() => steps.push(copy(&steps[draw.below(steps.len() as u64) as usize].0)),
                _ => steps.push((kind.apply(known[place], last.as_ref(), draw), Some(kind))),
            }
        }
        steps.truncate(count);
        steps
    }
}

/// A place in a step. Most generators read only the first bytes.
fn any_place(draw: &mut Draw) -> usize {
    let within = STEP_BYTES as u64 >> draw.below(4);
    draw.below(within) as usize
}

/// A step many times, with one of its bytes counting up.
fn repeated(mut step: InputStep, draw: &mut Draw) -> impl Iterator<Item = InputStep> + use<> {
    let (place, count) = (any_place(draw).max(1), 2 << draw.below(4));
    (0..count).map(move |_| {
        step.bytes[place] = step.bytes[place].wrapping_add(1);
        step
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variants_wait_until_fresh_steps_find_little() {
        let mut opening = Opening::default();
        // One run with few kinds of steps does not end the opening, and a rich one does not bring it back.
        for (finds, is_over) in [([40, 0, 40], false), ([0, 30, 30], false), ([5, 5, 5], true), ([90, 90, 90], true)] {
            for finds in finds {
                opening.count(200, finds);
            }
            assert_eq!(opening.is_over, is_over, "{finds:?}");
        }
    }
}
