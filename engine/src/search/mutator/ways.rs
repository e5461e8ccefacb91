//! The shares of the strategies of a library. Fresh plans come first, until they stop bringing new states.
//!
//! Fresh plans never get less than a third. Other strategies reach more states, but in fewer kinds of runs, so shares
//! that follow the new states of each find fewer bugs. A share is one of events, since a resumed run costs less than
//! others.

use scenarios::Draw;

use super::population::START_COST;
use super::strategy::{Strategy, WAYS};

/// A probability of one.
const CERTAIN: u64 = 1 << 20;
/// The means are those of about so many plans.
const MEMORY: u64 = 64;

#[derive(Debug)]
pub struct Ways {
    /// The way of the plan that runs next.
    last: Option<Strategy>,
    is_swarm: bool,
    /// The events of the whole search, and of its scripts.
    all: u64,
    scripted: u64,
    /// The mean cost of a plan of each way, times [`MEMORY`].
    costs: [u64; WAYS.len()],
    /// The probability that a fresh plan reaches a new state.
    novelty: u64,
}

impl Ways {
    /// For a target that is `swarm` or not.
    pub fn new(is_swarm: bool) -> Self {
        Ways { last: None, is_swarm, all: 0, scripted: 0, costs: [1_000 * MEMORY; _], novelty: CERTAIN / 4 }
    }

    /// The way to make the next plan, one of the possible ones. A search toward a goal does not wait for fresh plans.
    pub fn pick(&mut self, is_possible: impl Fn(Strategy) -> bool, has_goal: bool, draw: &mut Draw) -> Strategy {
        if self.is_swarm && self.scripted < scripts_due(self.all) && is_possible(Strategy::Script) {
            return *self.last.insert(Strategy::Script);
        }
        // Fresh plans of `swarm` differ far more than those of a named target, so they pay for longer.
        let (slope, most) = if self.is_swarm { (400, 94) } else { (200, 80) };
        let fresh = if has_goal { 34 } else { (34 + slope * self.novelty / CERTAIN).min(most) };
        let share = |way| match way {
            _ if !is_possible(way) => 0,
            Strategy::Fresh => fresh,
            Strategy::Continue | Strategy::Change => (100 - fresh) / 2,
            Strategy::Bytes if !self.is_swarm => 4,
            _ => 0,
        };
        let weights = WAYS.into_iter().zip(self.costs).map(|(way, cost)| (way, (share(way) << 40) / cost));
        *self.last.insert(super::by_weight(weights, draw).unwrap_or(Strategy::Change))
    }

    /// Records whether the plan that was made last led to a new state, and how many events were simulated for it.
    pub fn led(&mut self, to_a_new_state: bool, simulated: u64) {
        let Some(way) = self.last.take() else { return };
        self.all += simulated;
        self.scripted += if way == Strategy::Script { simulated } else { 0 };
        let cost = &mut self.costs[WAYS.iter().position(|it| *it == way).unwrap_or(0)];
        *cost = *cost - *cost / MEMORY + simulated + START_COST;
        if way == Strategy::Fresh {
            self.novelty = (self.novelty * (MEMORY - 1) + CERTAIN * u64::from(to_a_new_state)) / MEMORY;
        }
    }
}

/// The events that the scripts get out of so many, whatever they lead to, so that a search finds what `vopr run` finds: half of
/// the first few seconds, and an eighth later.
fn scripts_due(events: u64) -> u64 {
    (events / 2).min(1_000_000 + events / 8)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The percentages of the ways among the later plans, if `led` says what each leads to.
    fn shares(is_swarm: bool, has_goal: bool, led: impl Fn(Strategy) -> (bool, u64)) -> [usize; WAYS.len()] {
        let (mut ways, mut draw) = (Ways::new(is_swarm), Draw::new(1, "ways"));
        let pick = |_| {
            let way = ways.pick(|way| way != Strategy::Bytes, has_goal, &mut draw);
            ways.led(led(way).0, led(way).1);
            way
        };
        let picked: Vec<_> = (0..60_000).map(pick).collect();
        WAYS.map(|way| picked[10_000..].iter().filter(|it| **it == way).count() / 500)
    }

    #[test]
    fn scripts_keep_their_share_although_they_bring_nothing() {
        assert!(matches!(shares(true, false, |way| (way != Strategy::Script, 1_000)), [.., 12]));
    }

    #[test]
    fn in_swarm_fresh_plans_get_nearly_all_that_the_scripts_leave_at_first() {
        assert!(matches!(shares(true, false, |_| (true, 1_000)), [81..84, 2, 0, 2, 12]));
    }

    #[test]
    fn what_costs_half_is_done_twice_as_often() {
        let led = |way| (false, if way == Strategy::Continue { 1_000 } else { 2_000 } - START_COST);
        assert!(matches!(shares(false, false, led), [24..27, 48..51, 0, 23..26, 0]));
    }

    #[test]
    fn fresh_plans_get_most_while_they_bring_new_states_unless_there_is_a_goal() {
        let of = |has_goal, fruitful| shares(false, has_goal, |way| (way == fruitful, 1_000));
        assert!(matches!(of(false, Strategy::Fresh), [79..81, 9..11, 0, 9..11, 0]));
        assert!(matches!([of(false, Strategy::Change), of(true, Strategy::Fresh)], [[33..35, ..], [33..35, ..]]));
    }
}
