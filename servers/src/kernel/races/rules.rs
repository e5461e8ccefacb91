//! Decides at which visits of a point a thread is held, and for how long.
//!
//! A draw is keyed by the point and the number of its visit, so removing the rule of one function leaves the others as
//! they were. Failure files depend on all numbers here.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use sim::Time;
use sim::base::random::{below, prf};
use sim::base::time::{MICROSECOND, MILLISECOND};
use sim::plan::label::Label;

/// A visit costs a trap. So a point and a function each get a number of them at first, and some more in each epoch.
const OF_POINT: (u64, u64) = (64, 8);
const OF_FUNCTION: (u64, u64) = (256, 16);
/// Half of a point's first visits are held. Much is initialized only once.
const FIRST_VISITS: u64 = 3;
const EPOCH: Time = 100 * MILLISECOND;
/// A test has timeouts of its own. A hold of its threads is at most so long.
const OF_TEST_MAX: Time = 32 * MILLISECOND;
/// All of them together get so much, and two thirds of the time that passes.
const CREDIT_OF_TEST: Time = 100 * MILLISECOND;
/// Holds that would stall the work are so many times shorter. They still change the order of threads.
const SHORTENED: Time = 128;

/// What the plan has ordered.
#[derive(Clone, Default)]
pub(crate) struct Orders {
    /// For each function, the longest hold in the world's time.
    pub holds: BTreeMap<Label, Time>,
    pub watches: bool,
    /// The number of changes so far.
    pub version: u64,
}

#[derive(Clone, Default)]
pub(crate) struct Rules {
    pub orders: Orders,
    /// How many times as fast as the world's time the machine's clock runs.
    pub speed: Time,
    /// Whether the machine is that of a test or a driver.
    pub is_of_test: bool,
    /// The functions of the orders that a program was found to have, until the world is told.
    pub found: RefCell<BTreeSet<Label>>,
    pub(super) epoch: u64,
    seed: u64,
    began: Option<Time>,
    elapsed: Time,
    turns: u64,
    visits: BTreeMap<(Label, u64), u64>,
    /// The visits of each function, and the sum of its holds.
    of_functions: BTreeMap<Label, (u64, Time)>,
    held: Time,
}

impl Rules {
    pub(in crate::kernel) fn is_on(&self) -> bool {
        self.orders.version > 0
    }

    /// Epochs also pass with the work, since time stands still while threads compute.
    pub(super) fn begin_turn(&mut self, seed: u64, now: Time) {
        (self.seed, self.elapsed, self.turns) = (seed, now - *self.began.get_or_insert(now), self.turns + 1);
        self.epoch = self.elapsed / (EPOCH * self.speed) + self.turns.isqrt() / 8;
    }

    pub(super) fn has(&self, function: Label) -> bool {
        self.orders.holds.contains_key(&function)
    }

    /// A number below the bound. Purposes from 2 on belong to the visits.
    pub(super) fn draw(&self, (function, point): (Label, u64), purpose: u64, bound: u64) -> u64 {
        below(prf(self.seed, function.0.into(), point, purpose), bound)
    }

    /// Whether a point has had all its visits of this epoch.
    pub(super) fn is_spent(&self, point: (Label, u64)) -> bool {
        let (own, all) = (self.visits_of(point), self.of_functions.get(&point.0).map_or(0, |it| it.0));
        let allowed = |(first, more): (u64, u64)| first + more * self.epoch;
        own >= allowed(OF_POINT) || own > FIRST_VISITS && all >= allowed(OF_FUNCTION)
    }

    fn visits_of(&self, point: (Label, u64)) -> u64 {
        self.visits.get(&point).copied().unwrap_or(0)
    }

    /// How many visits of a point are left out, where counting them is cheap.
    pub(super) fn stride(&self, point: (Label, u64)) -> u64 {
        let visits = self.visits_of(point);
        if self.is_spent(point) { self.draw(point, 4 * visits + 2, 8 << (visits / 12).min(24)) } else { 0 }
    }

    /// A thread comes to a point. Returns for how long it is held.
    pub(super) fn visit(&mut self, point: (Label, u64)) -> Option<Time> {
        let most = self.orders.holds.get(&point.0)? * self.speed;
        self.found.get_mut().insert(point.0);
        let most = if self.is_of_test { most.min(OF_TEST_MAX) } else { most };
        let visit = *self.visits.entry(point).and_modify(|visits| *visits += 1).or_insert(1);
        self.of_functions.entry(point.0).or_default().0 += 1;
        let one_in = if visit <= FIRST_VISITS { 2 } else { 2 << self.draw(point, 1, 4) };
        if self.draw(point, 4 * visit, one_in) > 0 {
            return None;
        }
        // The others have to get through all of their holds within one of this thread, so spans differ widely.
        let mut span = most >> self.draw(point, 4 * visit + 1, 8);
        let of_function = &mut self.of_functions.entry(point.0).or_default().1;
        let credit = if visit <= FIRST_VISITS { 2 * CREDIT_OF_TEST } else { CREDIT_OF_TEST };
        if *of_function > 4 * most + self.elapsed / 2 || self.is_of_test && self.held > credit + self.elapsed * 2 / 3 {
            span /= SHORTENED;
        }
        (*of_function, self.held) = (*of_function + span, self.held + span);
        Some(span.max(MICROSECOND))
    }
}
