//! The shares of the strategies of a library. Fresh plans get half.
//!
//! Other strategies reach more states, but in fewer kinds of runs, so shares that follow the new states find no more bugs.
//! A share is one of events, since a resumed run costs less than others.

use scenarios::Draw;

use super::strategy::{Strategy, WAYS};

/// The means are those of about so many plans.
const MEMORY: u64 = 64;
/// What a run costs besides its events, in events.
const START_COST: u64 = 300;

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
}

impl Ways {
    /// For a target that is `swarm` or not.
    pub fn new(is_swarm: bool) -> Self {
        Ways { last: None, is_swarm, all: 0, scripted: 0, costs: [1_000 * MEMORY; _] }
    }

    /// The way to make the next plan, one of the possible ones. A search toward a goal makes fewer fresh plans.
    pub fn pick(&mut self, is_possible: impl Fn(Strategy) -> bool, has_goal: bool, draw: &mut Draw) -> Strategy {
        if self.is_swarm && self.scripted < scripts_due(self.all) && is_possible(Strategy::Script) {
            return *self.last.insert(Strategy::Script);
        }
        let fresh = if has_goal { 34 } else { 50 };
        let share = |way| match way {
            _ if !is_possible(way) => 0,
            Strategy::Fresh => fresh,
            Strategy::Continue => 100 - fresh,
            Strategy::Bytes if !self.is_swarm => 4,
            _ => 0,
        };
        let weights = WAYS.into_iter().zip(self.costs).map(|(way, cost)| (way, (share(way) << 40) / cost));
        *self.last.insert(super::by_weight(weights, draw).unwrap_or(Strategy::Change))
    }

    /// Records how many events were simulated for the plan that was made last.
    pub fn charge(&mut self, simulated: u64) {
        let Some(way) = self.last.take() else { return };
        self.all += simulated;
        self.scripted += if way == Strategy::Script { simulated } else { 0 };
        let cost = &mut self.costs[WAYS.iter().position(|it| *it == way).unwrap_or(0)];
        *cost = *cost - *cost / MEMORY + simulated + START_COST;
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

    /// The percentages of the ways among the later plans, if a plan of each takes so many events.
    fn shares(is_swarm: bool, has_goal: bool, events: impl Fn(Strategy) -> u64) -> [usize; WAYS.len()] {
        let (mut ways, mut draw) = (Ways::new(is_swarm), Draw::new(1, "ways"));
        let pick = |_| {
            let way = ways.pick(|way| way != Strategy::Bytes, has_goal, &mut draw);
            ways.charge(events(way));
            way
        };
        let picked: Vec<_> = (0..60_000).map(pick).collect();
        WAYS.map(|way| picked[10_000..].iter().filter(|it| **it == way).count() / 500)
    }

    #[test]
    fn in_swarm_the_scripts_keep_an_eighth() {
        assert!(matches!(shares(true, false, |_| 1_000), [42..45, 42..45, 0, 12]));
    }

    #[test]
    fn what_costs_half_is_done_twice_as_often() {
        let events = |way| if way == Strategy::Continue { 1_000 } else { 2_000 } - START_COST;
        assert!(matches!(shares(false, false, events), [32..35, 65..68, 0, 0]));
    }

    #[test]
    fn fresh_plans_get_half_unless_there_is_a_goal() {
        assert!(matches!(
            [false, true].map(|has_goal| shares(false, has_goal, |_| 1_000)),
            [[49..51, ..], [33..35, ..]]
        ));
    }
}
